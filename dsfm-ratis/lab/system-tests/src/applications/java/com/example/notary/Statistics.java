package com.example.notary;

import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.LongAdder;
import javax.management.JMException;
import javax.management.ObjectName;

/** A singleton MBean. The JVM refuses a second one with the same name. */
public final class Statistics implements StatisticsMBean {

    static final Statistics INSTANCE = new Statistics();

    private final LongAdder requests = new LongAdder();

    private Statistics() {
        try {
            ManagementFactory.getPlatformMBeanServer().registerMBean(this, new ObjectName("notary:type=Statistics"));
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    void onRequest() {
        requests.increment();
    }

    @Override
    public long getRequests() {
        return requests.sum();
    }
}
