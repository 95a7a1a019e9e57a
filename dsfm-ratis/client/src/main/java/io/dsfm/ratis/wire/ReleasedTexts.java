package io.dsfm.ratis.wire;

import io.dsfm.ratis.proto.DisputeReport;
import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.Refusal;
import io.dsfm.ratis.proto.RefusalCause;
import io.dsfm.ratis.proto.Status;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads the codes in a node's messages. Nodes up to version 1.1 send none, so an absent code is derived from the text. Clients of
 * those versions match the same texts, so nodes must keep sending them.
 */
public final class ReleasedTexts {

    /** How the earliest peer protocol rejects an unknown request. */
    public static final String UNSUPPORTED_REQUEST = "not a request: PROGRESS";

    private ReleasedTexts() {}

    public static String waitReason(Status status) {
        return waitReason(status.getWaitReason(), status.getReadyReason());
    }

    public static String waitReason(DisputeReport report) {
        return waitReason(report.getWaitReason(), report.getProblem());
    }

    public static String waitReason(Refusal refusal) {
        return waitReason(refusal.getWaitReason(), refusal.getDetail());
    }

    /** Derives only the reasons that may need a decision, and returns an empty string for the others. */
    private static String waitReason(String code, String text) {
        if (!code.isEmpty()) {
            return code;
        }
        if (text.contains("halted: ")) {
            return text.contains("none has a majority") ? "tied" : "halted";
        }
        if (text.contains("waiting for missing instances") || text.contains("because states differ")) {
            return "undecided";
        }
        return text.contains("; see 'dsfm dispute'") ? "no_agreement" : "";
    }

    public static RefusalCause causeOfTransfer(Refusal refusal) {
        String text = refusal.getDetail();
        if (hasCause(refusal) || !text.contains("cannot transfer leadership to ")) {
            return refusal.getCause();
        }
        if (text.contains("it is not a voter")) {
            return RefusalCause.TARGET_NOT_A_VOTER;
        }
        return text.contains("it is not connected") ? RefusalCause.TARGET_NOT_CONNECTED : RefusalCause.TARGET_BEHIND;
    }

    public static RefusalCause causeOfChange(Refusal refusal, MemberRequest request) {
        if (hasCause(refusal)) {
            return refusal.getCause();
        }
        String text = refusal.getDetail();
        if (text.contains("it is not certain that the members have changed")) {
            return RefusalCause.CHANGE_UNCERTAIN;
        }
        if (text.contains("one of its members that an earlier leader began")) {
            return RefusalCause.INHERITED_CHANGE_IN_PROGRESS;
        }
        if (text.contains("is not level with the leader yet")) {
            return RefusalCause.TARGET_BEHIND;
        }
        if (text.contains("the others could not elect another")) {
            return RefusalCause.TOO_FEW_VOTERS;
        }
        return inProgress(request).matcher(text).find() ? RefusalCause.SAME_CHANGE_IN_PROGRESS : refusal.getCause();
    }

    private static boolean hasCause(Refusal refusal) {
        return refusal.getCause() != RefusalCause.REFUSAL_CAUSE_UNSPECIFIED;
    }

    private static Pattern inProgress(MemberRequest request) {
        String verb = switch (request.getAction()) {
            case ADD_MEMBER -> "add";
            case PROMOTE_MEMBER -> "promote";
            case REMOVE_MEMBER -> "remove";
            case SET_MEMBER -> "move";
            default -> throw new IllegalArgumentException("unknown membership change: action=" + request.getAction());
        };
        return Pattern.compile("another change of the group is under way: " + verb + " "
                + Pattern.quote(request.getNode()) + "(?![A-Za-z0-9._-])");
    }

    public static List<String> rejections(Status status) {
        return status.getRejectionsCount() > 0
                ? status.getRejectionsList()
                : status.getWarningsList().stream()
                        .filter(warning -> warning.contains("rejects this node"))
                        .toList();
    }

    public static boolean isUnsupportedRequest(Throwable peersFailure) {
        String text = String.valueOf(peersFailure.getMessage());
        return text.contains(UNSUPPORTED_REQUEST) || text.contains("not a question: PROGRESS");
    }

    public static boolean isMemberUnreachable(Goodbye goodbye) {
        return goodbye.getMemberUnreachable() || goodbye.getDetail().startsWith("cannot connect");
    }
}
