package io.dsfm.ratis.cli.connect;

import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.Welcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Detects two groups under one name. */
public final class GroupIds {

    /** A node has another group id than the command expects. */
    static final class MismatchException extends Exception {
        private static final long serialVersionUID = 1;

        MismatchException(String message) {
            super(message);
        }
    }

    private GroupIds() {}

    static final class Converter implements ITypeConverter<String> {
        @Override
        public String convert(String value) {
            if (!value.matches("[0-9a-fA-F]{16}")) {
                throw new TypeConversionException(
                        "found '" + value + "'; accepted: 16 hexadecimal digits, as 'dsfm status' shows them");
            }
            return value.toLowerCase(Locale.ROOT);
        }
    }

    /** Returns why a node must not be asked, or null if either id is unknown or they are equal. */
    public static @Nullable String mismatch(Welcome welcome, String expected) {
        String found = welcome.getGroupIdentity();
        return found.isEmpty() || expected.isEmpty() || found.equals(expected)
                ? null
                : "belongs to another group of this name: groupId=" + found + ", accepted: " + expected;
    }

    /** Whether a node belongs to another group than expected, or than the node that sent {@code first}. */
    static boolean isForeign(NodeAnswer<Welcome> answer, Welcome first) {
        Welcome welcome = answer.value();
        return welcome == null
                ? answer.failure() instanceof MismatchException
                : mismatch(welcome, first.getGroupIdentity()) != null;
    }

    /** Fails if these nodes report different group ids, or another than expected. Nodes that do not know theirs are ignored. */
    public static void requireOne(List<NodeAnswer<Status>> answers) throws CommandException {
        Map<String, List<String>> nodes = new TreeMap<>();
        for (NodeAnswer<Status> answer : answers) {
            if (answer.failure() instanceof MismatchException) {
                throw CommandException.failed("group id mismatch: " + answer.address() + " " + answer.reason());
            }
            Status status = answer.value();
            if (status != null && !status.getGroupIdentity().isEmpty()) {
                nodes.computeIfAbsent(status.getGroupIdentity(), id -> new ArrayList<>())
                        .add(status.getNode());
            }
        }
        if (nodes.size() > 1) {
            throw CommandException.failed(
                    "group id mismatch: these nodes belong to different groups, whose results contradict each other: "
                            + nodes.entrySet().stream()
                                    .map(group -> group.getKey() + " on " + String.join(", ", group.getValue()))
                                    .collect(Collectors.joining("; "))
                            + ". Stop the nodes that lack the results your clients have seen, and keep their data");
        }
    }
}
