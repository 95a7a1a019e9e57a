package io.dsfm.ratis.faults;

import io.dsfm.ratis.config.NodeConfig.Release;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a protocol. Its text, such as {@code promote/1/committed/idle/configuration/leader/subject/1/cut-both},
 * repeats it.
 *
 * @param defect null if all variants are correct. In the text, it follows the protocol after a {@code +}
 * @param voters how many the group has before the protocol
 * @param isBusy whether a client writes all the time; reads never stop
 * @param point null for a run without a fault
 */
record Case(
        Protocol protocol,
        @Nullable Defect defect,
        int voters,
        Release release,
        boolean isBusy,
        @Nullable Point point,
        @Nullable Fault fault) {

    static Case withoutFault(Protocol protocol, int voters) {
        return withoutFault(protocol, null, voters);
    }

    /** Returns a protocol's runs without a fault. */
    static Stream<Case> allOf(Protocol protocol) {
        return protocol.sizes().stream()
                .flatMap(voters -> protocol.hasDefect()
                        ? protocol.defects().stream().map(defect -> withoutFault(protocol, defect, voters))
                        : Stream.of(withoutFault(protocol, voters)));
    }

    private static Case withoutFault(Protocol protocol, @Nullable Defect defect, int voters) {
        return new Case(protocol, defect, voters, Release.COMMITTED, false, null, null);
    }

    /** Adds a fault. The seed chooses the release level and the load. */
    Case with(Point at, Fault what, long seed) {
        Random random = new Random(seed * 31
                + new Case(protocol, defect, voters, release, isBusy, at, what)
                        .toString()
                        .hashCode());
        int choice = random.nextInt(1 << 16) % 4;
        // The crash of a majority may lose results at `covered`, and a sole voter is a majority.
        boolean hasSoleVoter = protocol.fewestVoters(voters) == 1;
        if (what == Fault.KILL_SENDER_UNFLUSHED) { // only `covered` delays the flush
            return new Case(protocol, defect, voters, Release.COVERED, !hasSoleVoter && choice % 2 == 0, at, what);
        }
        Release level = hasSoleVoter || what == Fault.KILL_ALL || choice < 2 ? Release.COMMITTED : Release.COVERED;
        return new Case(protocol, defect, voters, level, choice % 2 == 0, at, what);
    }

    static Case parse(String text) {
        String[] parts = text.split("/", -1);
        if (parts.length != 4 && parts.length != 9) {
            throw new IllegalArgumentException("invalid case: '" + text
                    + "', accepted: PROTOCOL/VOTERS/RELEASE/LOAD, optionally followed by /KIND/FROM/TO/NTH/FAULT");
        }
        String[] names = parts[0].split("\\+", 2);
        boolean hasFault = parts.length == 9;
        return new Case(
                parse(Protocol.class, names[0]),
                names.length > 1 ? Defect.parse(names[1]) : null,
                Integer.parseInt(parts[1]),
                parse(Release.class, parts[2]),
                parts[3].equals("busy"),
                hasFault
                        ? new Point(parse(Kind.class, parts[4]), parts[5], parts[6], Integer.parseInt(parts[7]))
                        : null,
                hasFault ? parse(Fault.class, parts[8]) : null);
    }

    static <E extends Enum<E>> E parse(Class<E> type, String text) {
        return Stream.of(type.getEnumConstants())
                .filter(value -> name(value).equals(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("invalid " + type.getSimpleName() + ": '" + text
                        + "', accepted: "
                        + Stream.of(type.getEnumConstants()).map(Case::name).collect(Collectors.joining(", "))));
    }

    static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public String toString() {
        String run = name(protocol) + (defect == null ? "" : "+" + defect) + "/" + voters + "/" + name(release) + "/"
                + (isBusy ? "busy" : "idle");
        return point == null
                ? run
                : String.join("/", run, name(point.kind()), point.from(), point.to(), "" + point.nth(), name(fault));
    }
}
