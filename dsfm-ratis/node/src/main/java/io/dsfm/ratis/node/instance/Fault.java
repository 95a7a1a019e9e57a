package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.proto.InstanceFault;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A call that a state machine has failed or not finished, and where in the application that happened.
 *
 * @param cause the exception, or one that has the stack of a stalled thread
 */
public record Fault(Kind kind, MachineCall call, Throwable cause) {

    private static final int FRAMES_MAX = 24;

    /** The service library's own exceptions. In any other message, {@code method=} may precede the application's data. */
    private static final Pattern METHOD = Pattern.compile("(?:io\\.dsfm\\.service\\.\\w+\\.(?:Aborted|Overrun): .*?"
            + "|java\\.lang\\.IllegalStateException: the (?:handler returned null|group failed the call[^:]*): )"
            + "method=((?:reply:)?[\\w.$]{1,100})");

    /** A line of a printed stack trace, as opposed to one of a message that merely starts like it. */
    private static final Pattern FRAME =
            Pattern.compile("\tat \\S+\\.[^\\s.(]+\\((?:[\\w$.-]+(?::\\d+)?|Native Method|Unknown Source)\\)");

    private static final Pattern NOT_APPLICATION = Pattern.compile("(java|jdk|sun|com\\.google\\.protobuf"
            + "|io\\.dsfm\\.(service|shaded|ratis\\.(core|application|support|node\\.[a-z]+)))\\.");

    public enum Kind {
        /** The call has lasted for {@code arbiter.stall}. */
        STALLED("stalled in"),
        /** The call threw, which stopped the instance. */
        THREW("threw in"),
        /** The host process exited or was killed during the call. */
        LOST("lost its process in"),
        /** The call ran out of stack or memory, or tried to end the process. It was undone, and has no output yet. */
        ABORTED("was aborted in"),
        /** The node's previous process ended during the call. */
        CRASHED("crashed the node in"),
        /** The call was undone, and has a fallback output. */
        FAILED("failed on");

        private final String phrase;

        Kind(String phrase) {
            this.phrase = phrase;
        }
    }

    /** Returns an exception that has a thread's current stack. */
    public static Throwable stackOf(Thread thread) {
        Throwable stack = new Throwable("the stack of " + thread.getName());
        stack.setStackTrace(thread.getStackTrace());
        return stack;
    }

    /** Whether a thread has called {@link System#exit}, which waits for the node to shut down. */
    static boolean isExiting(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    /** Describes a call in which the previous process ended. Where it was is not known. */
    static Fault crashed(MachineCall call) {
        Throwable cause = new Throwable("the previous process ended in this call");
        cause.setStackTrace(new StackTraceElement[0]);
        return new Fault(Kind.CRASHED, call, cause);
    }

    /** Returns the output limit that the call has exceeded before it threw, or 0. */
    public int exceededOutputBytes() {
        return kind == Kind.THREW && call.isSkippable() ? OutputLimit.exceededIn(cause) : 0;
    }

    /** The method that the service library names or, failing that, the application's outermost method on the stack. */
    public String method() {
        // The message of a host process's failure starts with the original exception.
        return Stream.of(cause.toString(), String.valueOf(cause.getMessage()))
                .map(METHOD::matcher)
                .filter(Matcher::lookingAt)
                .map(named -> named.group(1))
                .findFirst()
                .orElseGet(() -> methodOnStack(cause));
    }

    public static String methodOnStack(Throwable cause) {
        List<String> frames = frames(cause);
        int outermost = outermost(frames);
        if (outermost < 0) {
            return "unknown";
        }
        String name = frames.get(outermost).replaceFirst("\\(.*", "");
        return name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1);
    }

    /** The frames from the innermost to the application's outermost. The middle of a long stack is left out. */
    public List<String> stack() {
        List<String> frames = frames(cause);
        int outermost = outermost(frames);
        List<String> shown = new ArrayList<>(outermost < 0 ? frames : frames.subList(0, outermost + 1));
        if (shown.size() > FRAMES_MAX) {
            shown.subList(FRAMES_MAX / 2, shown.size() - FRAMES_MAX / 2).clear();
            shown.add(FRAMES_MAX / 2, "...");
        }
        return shown;
    }

    /** A host process sends its frames as part of the message. */
    private static List<String> frames(Throwable cause) {
        List<String> remote = String.valueOf(cause.getMessage())
                .lines()
                .filter(FRAME.asMatchPredicate())
                .map(line -> line.substring("\tat ".length()))
                .toList();
        Stream<String> frames =
                remote.isEmpty() ? Arrays.stream(cause.getStackTrace()).map(String::valueOf) : remote.stream();
        return frames.filter(frame -> !frame.contains("/0x")) // the hidden classes of lambdas and method handles
                .map(frame -> frame.replaceFirst("^[^(]*/", "")) // the class loader and the module
                .toList();
    }

    private static int outermost(List<String> frames) {
        int at = frames.size() - 1;
        while (at >= 0 && NOT_APPLICATION.matcher(frames.get(at)).lookingAt()) {
            at--;
        }
        return at;
    }

    /** Omits the exception's message, which may hold the application's data. */
    public InstanceFault toStatus() {
        return InstanceFault.newBuilder()
                .setKind(lowerCase(kind))
                .setCall(lowerCase(call.kind()))
                .setMethod(method())
                .setSequence(call.sequence())
                .setTerm(call.term())
                .setIndex(call.index())
                .setPosition(call.position())
                .setCause(hasException() ? cause.getClass().getName() : "")
                .addAllStack(stack())
                .setDescription(toString())
                .build();
    }

    /** Whether the cause was thrown, and is not just a carrier for a stack. */
    private boolean hasException() {
        return kind != Kind.STALLED && kind != Kind.CRASHED;
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** For example, {@code stalled in an input: method=Ledger.open, sequence=7, index=12}. */
    @Override
    public String toString() {
        return kind.phrase + (call.kind() == MachineCall.Kind.INPUT ? " an " : " a ") + lowerCase(call.kind())
                + ": method=" + method() + (call.isSkippable() ? ", sequence=" : ", afterSequence=") + call.sequence()
                + ", index=" + call.index();
    }
}
