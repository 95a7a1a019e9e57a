package io.dsfm.service.guard;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Inserts the calls of {@link Guard} into one method. It adds no variables or branches, so the frames stay valid. */
final class GuardedMethod {

    private static final String GUARD = Type.getInternalName(Guard.class);
    private static final String OBJECT = "Ljava/lang/Object;";

    private final MethodNode method;
    private final InsnList code;
    private final boolean isInitializer;

    GuardedMethod(MethodNode method) {
        this.method = method;
        this.code = method.instructions;
        this.isInitializer = method.name.equals("<clinit>");
    }

    /** Rewrites the method. The caller of a callback may be JDK code that swallows errors, such as a future. */
    void rewrite(boolean isCallback) {
        method.tryCatchBlocks.stream().map(block -> block.handler).distinct().forEach(this::reportCaught);
        Set<LabelNode> earlier = new HashSet<>();
        for (AbstractInsnNode next : code.toArray()) {
            if (next instanceof LabelNode label) {
                earlier.add(label);
            } else if (next instanceof MethodInsnNode call) {
                redirect(call);
            } else if (isInitializer && next.getOpcode() == Opcodes.RETURN) {
                code.insertBefore(next, guard("leaveInitializer", "()V"));
            } else if (targets(next).stream().anyMatch(earlier::contains)) {
                code.insertBefore(next, guard("poll", "()V"));
            }
        }
        if (isInitializer) {
            code.insert(guard("enterInitializer", "()V"));
            reportUncaught(code.getFirst());
        } else {
            code.insert(guard("enter", "()V"));
            if (isCallback) {
                code.insert(new LabelNode());
                reportUncaught(code.getFirst());
            }
        }
    }

    /**
     * A handler of {@code finally} or {@code synchronized} may cover its own beginning, where a call that overflows the
     * stack would repeat for ever. The first kind reports just after that range. The second kind always rethrows, and
     * stays as it is, because the JIT refuses a method that may leave with a monitor held.
     */
    private void reportCaught(LabelNode handler) {
        AbstractInsnNode first = instructionFrom(handler);
        List<TryCatchBlockNode> covering = method.tryCatchBlocks.stream()
                .filter(block -> block.handler.equals(handler)
                        && code.indexOf(block.start) <= code.indexOf(first)
                        && code.indexOf(first) < code.indexOf(block.end))
                .toList();
        InsnList report = new InsnList();
        if (covering.isEmpty() && first.getOpcode() != Opcodes.NEW) { // frames refer to a NEW by its label
            report.add(new InsnNode(Opcodes.DUP));
            report.add(onCaught());
            code.insertBefore(first, report);
        } else if (first instanceof VarInsnNode store
                && store.getOpcode() == Opcodes.ASTORE
                && covering.stream().allMatch(block -> code.indexOf(block.end) < code.indexOf(after(store)))) {
            LabelNode end = new LabelNode();
            covering.forEach(block -> block.end = end);
            report.add(end);
            report.add(new VarInsnNode(Opcodes.ALOAD, store.var));
            report.add(onCaught());
            code.insert(store, report);
        }
    }

    /** Adds a handler for all that follows an instruction. It comes last, so the method's own handlers go first. */
    private void reportUncaught(AbstractInsnNode previous) {
        LabelNode start = new LabelNode();
        LabelNode handler = new LabelNode();
        code.insert(previous, start);
        code.add(handler);
        method.visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
        if (isInitializer) {
            code.add(guard("leaveInitializer", "()V"));
        }
        code.add(new InsnNode(Opcodes.DUP));
        code.add(onCaught());
        code.add(new InsnNode(Opcodes.ATHROW));
        method.tryCatchBlocks.add(new TryCatchBlockNode(start, handler, handler, null));
    }

    private void redirect(MethodInsnNode call) {
        switch (call.owner + "." + call.name + call.desc) {
            case "java/lang/System.exit(I)V" -> code.set(call, guard("exit", "(I)V"));
            case "java/lang/Runtime.exit(I)V", "java/lang/Runtime.halt(I)V" ->
                code.set(call, guard(call.name, "(Ljava/lang/Runtime;I)V"));
            default -> {
                if (returnsParallelStream(call)) {
                    String stream = Type.getReturnType(call.desc).getInternalName();
                    code.insert(call, new TypeInsnNode(Opcodes.CHECKCAST, stream));
                    code.insert(call, guard("sequential", "(" + OBJECT + ")" + OBJECT));
                }
            }
        }
    }

    private static boolean returnsParallelStream(MethodInsnNode call) {
        return call.name.startsWith("parallel")
                && call.owner.startsWith("java/")
                && call.desc.matches(".*\\)Ljava/util/stream/\\w*Stream;");
    }

    private static AbstractInsnNode after(AbstractInsnNode instruction) {
        return instructionFrom(instruction.getNext());
    }

    /** Skips labels, line numbers and frames. */
    private static AbstractInsnNode instructionFrom(AbstractInsnNode node) {
        AbstractInsnNode next = node;
        while (next.getOpcode() < 0) {
            next = next.getNext();
        }
        return next;
    }

    private static List<LabelNode> targets(AbstractInsnNode instruction) {
        List<LabelNode> targets = new ArrayList<>();
        if (instruction instanceof JumpInsnNode jump) {
            targets.add(jump.label);
        } else if (instruction instanceof TableSwitchInsnNode table) {
            targets.addAll(table.labels);
            targets.add(table.dflt);
        } else if (instruction instanceof LookupSwitchInsnNode lookup) {
            targets.addAll(lookup.labels);
            targets.add(lookup.dflt);
        }
        return targets;
    }

    private static AbstractInsnNode onCaught() {
        return guard("onCaught", "(" + OBJECT + ")V");
    }

    private static AbstractInsnNode guard(String name, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, GUARD, name, descriptor);
    }
}
