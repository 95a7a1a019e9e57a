package io.dsfm.sample.matching.orderentry;

/** The bytes of a {@link Step}: its code, and then its fields in order. */
final class StepCodec {

    private static final int ATTACH = 1;
    private static final int LOGON = 2;
    private static final int DISCONNECT = 3;
    private static final int DAY = 4;
    private static final int CONFIRM = 5;
    private static final int EXECUTE = 6;
    private static final int START_IMPORT = 7;
    private static final int IMPORT_NAME = 8;
    private static final int IMPORT_REPORT = 9;
    private static final int IMPORT_EVENT = 10;
    private static final int FINISH_IMPORT = 11;

    private StepCodec() {}

    static void write(Step step, Encoder out) {
        if (step instanceof Step.Execute execute) {
            execute.request().write(out.code(EXECUTE));
            out.number(execute.resetMillis()).number(execute.sequence()).flag(execute.isWithdrawn());
        } else if (step instanceof Step.Attach) {
            out.code(ATTACH);
        } else if (step instanceof Step.Logon logon) {
            out.code(LOGON).flag(logon.cancelsOnDisconnect());
        } else if (step instanceof Step.Disconnect) {
            out.code(DISCONNECT);
        } else if (step instanceof Step.Day day) {
            out.code(DAY).number(day.nowNanos()).number(day.endNanos());
        } else if (step instanceof Step.Confirm confirm) {
            out.code(CONFIRM).number(confirm.reportsEnd());
        } else {
            writeImport(step, out);
        }
    }

    private static void writeImport(Step step, Encoder out) {
        if (step instanceof Step.StartImport start) {
            out.code(START_IMPORT).number(start.firstReport());
        } else if (step instanceof Step.ImportName name) {
            out.code(IMPORT_NAME).text(name.clOrdId()).flag(name.order() != null);
            if (name.order() != null) {
                name.order().write(out);
            }
        } else if (step instanceof Step.ImportReport report) {
            out.code(IMPORT_REPORT).text(report.report());
        } else if (step instanceof Step.ImportEvent event) {
            out.code(IMPORT_EVENT)
                    .number(event.timestampNanos())
                    .code(event.type())
                    .bytes(event.payload());
        } else {
            out.code(FINISH_IMPORT);
        }
    }

    static Step read(Decoder in) {
        return switch (in.code()) {
            case ATTACH -> new Step.Attach();
            case LOGON -> new Step.Logon(in.flag());
            case DISCONNECT -> new Step.Disconnect();
            case DAY -> new Step.Day(in.number(), in.number());
            case CONFIRM -> new Step.Confirm(in.number());
            case EXECUTE -> new Step.Execute(Request.read(in), in.number(), in.number(), in.flag());
            case START_IMPORT -> new Step.StartImport(in.number());
            case IMPORT_NAME -> new Step.ImportName(in.text(), in.flag() ? OrderState.read(in) : null);
            case IMPORT_REPORT -> new Step.ImportReport(in.text());
            case IMPORT_EVENT -> new Step.ImportEvent(in.number(), in.code(), in.bytes());
            case FINISH_IMPORT -> new Step.FinishImport();
            default -> throw Decoder.invalid("code");
        };
    }
}
