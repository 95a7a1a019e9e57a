package com.example.notary;

/** The management interface of {@link Statistics}. */
public interface StatisticsMBean {

    long getRequests();
}
