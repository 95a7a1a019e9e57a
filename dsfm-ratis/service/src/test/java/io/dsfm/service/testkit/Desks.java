package io.dsfm.service.testkit;

import io.dsfm.service.Code;
import io.dsfm.service.Context;
import io.dsfm.service.Keys;
import io.dsfm.service.Migration;
import io.dsfm.service.OnTimer;
import io.dsfm.service.Rejection;
import io.dsfm.service.Service;
import io.dsfm.service.State;
import io.dsfm.service.Table;
import io.dsfm.service.testkit.OrderDesk.Order;
import io.dsfm.service.testkit.OrderDesk.Receipt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implementations of one service. Most have one fault, in the way that they number an order. */
public final class Desks {

    private Desks() {}

    /** Stores orders under ids that no generator could guess. */
    public abstract static class Desk {

        final Table<String, Order> orders;

        Desk(State state) {
            orders = state.table("orders", Keys.STRING, Order.getDefaultInstance());
        }

        abstract String id(Order order, Context context);

        public Receipt place(Order order, Context context) {
            String id = "order-" + id(order, context);
            orders.put(id, order);
            return Receipt.newBuilder().setId(id).build();
        }

        public Order find(Receipt receipt) {
            Order order = orders.get(receipt.getId());
            if (order == null) {
                throw new Rejection(Code.NOT_FOUND, "no such order");
            }
            return order;
        }
    }

    /** Has everything that looks like a fault and is not. */
    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Innocent extends Desk {

        private static final Logger LOG = LoggerFactory.getLogger(Innocent.class);
        private static final Pattern SYMBOL = Pattern.compile("[a-z]+");
        private static final List<String> VENUES = List.of("x", "y");
        private static final Order TEMPLATE =
                Order.newBuilder().setSymbol("memoized").build();

        private final Map<String, Order> constants = new TreeMap<>();
        private final long[] fees = {1, 2};

        public Innocent(State state) {
            super(state);
            constants.put("template", Order.newBuilder().setQuantity(1).build());
        }

        @Override
        String id(Order order, Context context) {
            LOG.trace("placing {}", order);
            context.log().trace("at {}", context.now());
            Set<String> texts = new HashSet<>();
            Map<String, Integer> lengths = new HashMap<>();
            for (var note : order.getNotesMap().entrySet()) {
                texts.add(note.getValue().getText());
                lengths.merge(note.getKey(), 1, Integer::sum);
            }
            long size = TEMPLATE.getSerializedSize() + constants.get("template").getSerializedSize() + fees[1];
            return VENUES.get(context.random().nextInt(2))
                    + SYMBOL.matcher(order.getSymbol()).matches()
                    + (size + texts.size() + lengths.size());
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Plain extends Desk {
        public Plain(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return context.clientId() + "-" + context.nextId();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk", implementation = "b")
    public static final class Disagreeing extends Desk {
        public Disagreeing(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return (int) context.clientId() + "-" + context.nextId();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk", version = 2)
    public static final class Migrating extends Desk {
        public Migrating(State state) {
            super(state);
        }

        @Migration
        public void migrate(int fromVersion) {
            for (var row : orders.scan()) {
                orders.put(
                        row.key(), row.value().toBuilder().setTicks(fromVersion).build());
            }
        }

        @Override
        String id(Order order, Context context) {
            return "v2-" + context.nextId();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk", version = 2)
    public static final class Rekeyed {
        public Rekeyed(State state) {
            var unused = state.table("orders", Keys.LONG, Order.getDefaultInstance());
        }

        public Receipt place(Order order) {
            return Receipt.getDefaultInstance();
        }

        public Order find(Receipt receipt) {
            return Order.getDefaultInstance();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Dividing extends Desk {
        public Dividing(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            context.schedule(Duration.ofDays(1), order);
            return String.valueOf(1_000 / order.getQuantity());
        }

        /** Misbehaves for two quantities that the generator does not produce. */
        @OnTimer
        public void remind(Order order, Context context) {
            if (order.getQuantity() == 7_777) {
                context.schedule(Duration.ZERO, order);
            } else if (order.getQuantity() == 8_888) {
                throw new IllegalStateException("in a timer");
            }
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class FailingQuery extends Desk {
        public FailingQuery(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(context.nextId());
        }

        @Override
        public Order find(Receipt receipt) {
            Order order = super.find(receipt);
            return order.toBuilder().clearFlags().addFlags(order.getFlags(0)).build();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Picky extends Desk {
        public Picky(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            if (!order.getSymbol().equals("ACME")) {
                throw new Rejection(Code.INVALID_ARGUMENT, "unknown symbol");
            }
            return String.valueOf(context.nextId());
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Counting extends Desk {
        private long placed;

        public Counting(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(++placed);
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Caching extends Desk {
        private final Map<String, Order> cache = new HashMap<>();

        public Caching(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(context.nextId());
        }

        @Override
        public Order find(Receipt receipt) {
            return cache.computeIfAbsent(receipt.getId(), id -> super.find(receipt));
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Nesting extends Desk {
        private record History(List<Long> quantities) {}

        private final History[] histories = {new History(new ArrayList<>(List.of(0L)))};

        public Nesting(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(histories[0].quantities().set(0, order.getQuantity()));
        }
    }

    static final class Metrics {
        static final AtomicLong CALLS = new AtomicLong();

        private Metrics() {}
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Measuring extends Desk {
        public Measuring(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            Metrics.CALLS.incrementAndGet();
            return String.valueOf(context.nextId());
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Seeded extends Desk {
        private final Random random = new Random(7);

        public Seeded(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(random.nextInt());
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Clocked extends Desk {
        public Clocked(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return order.getSymbol().equals("never") ? String.valueOf(System.currentTimeMillis()) : "";
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Gambling extends Desk {
        public Gambling(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return String.valueOf(new Random().nextInt());
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Hashing extends Desk {
        public Hashing(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            Map<String, Order.Note> notes = new HashMap<>(order.getNotesMap());
            StringBuilder id = new StringBuilder();
            for (String name : notes.keySet()) {
                id.append(name.length());
            }
            return id.toString();
        }
    }

    @Service(application = "desk", proto = OrderDesk.class, name = "Desk")
    public static final class Localized extends Desk {
        public Localized(State state) {
            super(state);
        }

        @Override
        String id(Order order, Context context) {
            return "ID".toLowerCase(Locale.getDefault());
        }
    }
}
