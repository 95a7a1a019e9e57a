package io.dsfm.ratis.faults.random;

import com.google.protobuf.BytesValue;
import io.dsfm.ratis.faults.Journal;
import io.dsfm.ratis.faults.random.Plan.Trait;
import io.dsfm.service.Services;
import io.dsfm.service.client.ServiceCodec;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.VariantSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * A plan's variants and versions, and the encoding of their calls.
 *
 * <p>Threading: any thread.
 */
final class Application implements AutoCloseable {

    /** The instance setting that tells a machine its node. A machine without it belongs to a restore, and has no bug. */
    static final String NODE = "node";

    private static final int LARGE_INPUT_BYTES = 24_000;
    private static final ServiceCodec CODEC = ServiceCodec.of(JournalService.Proto.class);
    private static final List<StateMachineProvider> SERVICES = List.of(
            Services.variant(JournalService.class, "heap"), Services.variant(JournalService.Next.class, "heap"));

    private final Plan plan;
    private final Bugs bugs;
    private final String property = "dsfm.random." + UUID.randomUUID();

    /** The journal in the restore that has ended last. */
    volatile List<Long> restored = List.of();

    Application(Plan plan, Bugs bugs) {
        this.plan = plan;
        this.bugs = bugs;
    }

    List<StateMachineProvider> variants(int version) {
        StateMachineProvider correct =
                plan.has(Trait.SERVICE) ? SERVICES.get(version - 1) : new JournalMachine.Provider(version);
        return Layout.VARIANTS.stream().map(variant -> named(variant, correct)).toList();
    }

    private StateMachineProvider named(String variant, StateMachineProvider correct) {
        return (StateMachineProvider) Proxies.of(
                List.of(StateMachineProvider.class), (method, arguments) -> switch (method.getName()) {
                    case "variant" -> variant;
                    case "allowsSecondMachine" -> true; // for the refill of missing results
                    case "create" ->
                        arguments.length > 0 && ((Map<?, ?>) arguments[0]).get(NODE) instanceof String node
                                ? FaultyMachine.create(correct, plan, bugs.of(node, variant))
                                : observed(correct.create());
                    default -> method.invoke(correct, arguments);
                });
    }

    /** Reads the journal when the restore takes its digest, which is its last step. */
    private Object observed(StateMachine machine) {
        return Proxies.of(List.of(machine.getClass().getInterfaces()), (method, arguments) -> {
            if (method.getName().equals("digest")) {
                restored = Journal.numbersOf(decode(machine.query(ByteBuffer.wrap(query(0, Call.PROBE)))));
            }
            return method.invoke(machine, arguments);
        });
    }

    /** Writes the jar of version 2. */
    Path writeJar(Path file) throws IOException {
        System.getProperties().put(property, variants(2));
        String source = DeployedSource.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(file));
                InputStream in = DeployedSource.class.getResourceAsStream("/" + source)) {
            out.putNextEntry(new JarEntry(source));
            in.transferTo(out);
            out.putNextEntry(new JarEntry("META-INF/services/" + VariantSource.class.getName()));
            out.write(DeployedSource.class.getName().getBytes(StandardCharsets.UTF_8));
            out.putNextEntry(new JarEntry(DeployedSource.PROPERTY_FILE));
            out.write(property.getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    byte[] input(Call call) {
        return encode("Append", call.bytes(plan.has(Trait.LARGE_INPUTS) ? LARGE_INPUT_BYTES : 512));
    }

    /** The number makes queries differ, so that the ban of one does not refuse all. */
    byte[] query(long number, int flags) {
        return encode("Read", new Call(number, flags, 0, 0, 0).bytes(Call.BYTES));
    }

    private byte[] encode(String method, byte[] call) {
        return plan.has(Trait.SERVICE) ? CODEC.encode(method, JournalService.message(call)) : call;
    }

    /** Returns the journal's reply or answer. Throws for a call that has failed. */
    byte[] decode(byte[] reply) {
        return plan.has(Trait.SERVICE)
                ? CODEC.reply(reply, BytesValue.class).getValue().toByteArray()
                : reply;
    }

    /** Returns nothing for a timer, and for a call that was failed or skipped. */
    Optional<Journal.Reply> replyOf(byte[] reply) {
        try {
            return Optional.of(Journal.Reply.of(decode(reply)));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        System.getProperties().remove(property);
    }
}
