package io.dsfm.service.meter;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.IincInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/**
 * Inserts the calls of the {@link Meter} into one method. Each stretch of straight code adds its steps to a local variable,
 * which a backward jump or a return passes on. Two more new variables hold the meter and the caller's depth.
 */
final class MeteredMethod {

    private static final String METER = Type.getInternalName(Meter.class);
    private static final String M = "L" + METER + ";";
    private static final String OBJECT = "Ljava/lang/Object;";

    /** By the operand of NEWARRAY, from T_BOOLEAN on. */
    private static final int[] ELEMENT_BYTES = {1, 2, 4, 8, 1, 2, 4, 8};

    private final MethodNode method;
    private final InsnList code;
    private final int meterSlot;
    private final int depthSlot;
    private final int stepsSlot;

    MeteredMethod(MethodNode method) {
        this.method = method;
        this.code = method.instructions;
        this.meterSlot = method.maxLocals;
        this.depthSlot = meterSlot + 1;
        this.stepsSlot = meterSlot + 2;
    }

    /** Rewrites the method, given the number of instance fields that its class declares. */
    void rewrite(long fields) {
        if (method.name.equals("<clinit>")) {
            suspendMeter();
            return;
        }
        Set<LabelNode> handlers = new HashSet<>();
        method.tryCatchBlocks.forEach(block -> handlers.add(block.handler));
        Set<LabelNode> earlier = new HashSet<>();
        int steps = 0;
        boolean isHandler = false;
        for (AbstractInsnNode next : code.toArray()) {
            int opcode = next.getOpcode();
            if (next instanceof FrameNode frame) {
                addLocals(frame);
            } else if (next instanceof LabelNode label) {
                addSteps(label, steps);
                steps = 0;
                earlier.add(label);
                isHandler |= handlers.contains(label);
            } else if (opcode >= 0) {
                if (isHandler && opcode != Opcodes.NEW) { // frames refer to a NEW by its label
                    code.insertBefore(next, call("onCaught", M + "I", meter(), depth()));
                }
                isHandler = false;
                steps += next instanceof MethodInsnNode call ? LibraryCall.stepsOf(call) : 1;
                List<LabelNode> targets = targets(next);
                if (!targets.isEmpty() || isReturn(opcode) || opcode == Opcodes.ATHROW) {
                    addSteps(next, steps);
                    steps = 0;
                }
                if (targets.stream().anyMatch(earlier::contains)) {
                    code.insertBefore(next, call("onLoop", M + "I", meter(), pendingSteps()));
                    code.insertBefore(next, clear(stepsSlot));
                }
                meterInstruction(next);
            }
        }
        code.insert(entry(fields));
    }

    private void suspendMeter() {
        for (AbstractInsnNode next : code.toArray()) {
            if (next instanceof FrameNode frame) {
                addLocals(frame);
            } else if (next.getOpcode() == Opcodes.RETURN) {
                code.insertBefore(next, call("resume", M, meter()));
            }
        }
        code.insert(clear(stepsSlot));
        code.insert(clear(depthSlot));
        code.insert(list(invoke("suspend", "()" + M), new VarInsnNode(Opcodes.ASTORE, meterSlot)));
    }

    private void addSteps(AbstractInsnNode before, int steps) {
        if (steps > 0) {
            code.insertBefore(before, new IincInsnNode(stepsSlot, Math.min(steps, Short.MAX_VALUE)));
        }
    }

    private static boolean isReturn(int opcode) {
        return opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN;
    }

    private InsnList entry(long fields) {
        InsnList entry = list(
                invoke("current", "()" + M),
                new VarInsnNode(Opcodes.ASTORE, meterSlot),
                meter(),
                invoke("enter", "(" + M + ")I"),
                new VarInsnNode(Opcodes.ISTORE, depthSlot));
        entry.add(clear(stepsSlot));
        if (method.name.equals("<init>")) {
            entry.add(allocation(Costs.HEADER_BYTES + fields * Costs.REFERENCE_BYTES));
        } else if (method.name.startsWith("lambda$")
                && Type.getReturnType(method.desc).getSort() == Type.OBJECT) {
            entry.add(allocation(Costs.HEADER_BYTES)); // a stream may collect the results
        }
        return entry;
    }

    private void addLocals(FrameNode frame) {
        List<Object> locals = new ArrayList<>(frame.local);
        int slots = 0;
        for (Object local : locals) {
            slots += Opcodes.LONG.equals(local) || Opcodes.DOUBLE.equals(local) ? 2 : 1;
        }
        for (; slots < meterSlot; slots++) {
            locals.add(Opcodes.TOP);
        }
        locals.add(METER);
        locals.add(Opcodes.INTEGER);
        locals.add(Opcodes.INTEGER);
        frame.local = locals;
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

    private void meterInstruction(AbstractInsnNode next) {
        int opcode = next.getOpcode();
        if (isReturn(opcode)) {
            code.insertBefore(next, call("leave", M + "II", meter(), depth(), pendingSteps()));
        } else if (opcode == Opcodes.NEWARRAY) {
            code.insertBefore(next, array(ELEMENT_BYTES[((IntInsnNode) next).operand - Opcodes.T_BOOLEAN]));
        } else if (opcode == Opcodes.ANEWARRAY) {
            code.insertBefore(next, array(Costs.REFERENCE_BYTES));
        } else if (next instanceof MultiANewArrayInsnNode array) {
            AbstractInsnNode bytes = new LdcInsnNode(array.desc.equals("[[B") ? 1 : Costs.REFERENCE_BYTES);
            code.insertBefore(
                    next,
                    array.dims == 1
                            ? array(Costs.REFERENCE_BYTES)
                            : call("onMatrix", "II" + M + "I", new InsnNode(Opcodes.DUP2), meter(), bytes));
        } else if (opcode == Opcodes.NEW && ((TypeInsnNode) next).desc.startsWith("java/")) {
            code.insert(next, allocation(Costs.ELEMENT_BYTES));
        } else if (next instanceof InvokeDynamicInsnNode dynamic) {
            if (dynamic.name.startsWith("makeConcat")) {
                code.insert(next, created());
            } else if (dynamic.bsm.getOwner().endsWith("/LambdaMetafactory") && !dynamic.desc.startsWith("()")) {
                code.insert(next, allocation(Costs.HEADER_BYTES)); // a lambda that captures values
            }
        } else if (next instanceof MethodInsnNode call) {
            meterCall(call);
        }
    }

    private void meterCall(MethodInsnNode call) {
        LibraryCall kind = LibraryCall.of(call);
        InsnNode copy = new InsnNode(Opcodes.DUP);
        LdcInsnNode factor = new LdcInsnNode(LibraryCall.factorOf(call));
        InsnList before = switch (kind) {
            case ORDINARY, GUARDS_LOG -> new InsnList();
            case LOGS -> list(invoke("suspend", "()" + M), new InsnNode(Opcodes.POP));
            case APPENDS -> allocation(Costs.DIGITS_BYTES);
            case INSERTS -> insertion();
            case DELETES -> call("onShifted", OBJECT + "I" + M, new InsnNode(Opcodes.DUP2), meter());
            case MOVES -> call("onMoved", "I" + M, copy, meter());
            case SEARCHES ->
                call("onSearched", OBJECT + M, new InsnNode(Opcodes.DUP2), new InsnNode(Opcodes.POP), meter());
            case GROWS -> allocation(Costs.ELEMENT_BYTES);
            case STORES -> call("onStored", OBJECT + M, copy, meter());
            case COPIES -> call("onCopied", OBJECT + M + "I", copy, meter(), factor);
            case RESERVES_BYTES -> array(1);
            case RESERVES_ELEMENTS -> array(Costs.REFERENCE_BYTES);
            case VISITS_LAST -> call("onVisited", OBJECT + M + "I", copy, meter(), factor);
            case VISITS_FIRST ->
                call(
                        "onVisited",
                        OBJECT + M + "I",
                        new InsnNode(Opcodes.DUP2),
                        new InsnNode(Opcodes.POP),
                        meter(),
                        factor);
            case SLOW -> steps(Costs.SLOW_CALL_STEPS);
            case PRINTS -> steps(Costs.OUTPUT_STEPS);
            case SLEEPS -> call("onSleep", "J" + M, new InsnNode(Opcodes.DUP2), meter());
        };
        code.insertBefore(call, before);
        if (kind == LibraryCall.LOGS) {
            code.insert(call, call("resume", M, meter()));
        } else if (kind == LibraryCall.GUARDS_LOG) {
            code.insert(call, list(meter(), invoke("isLogged", "(Z" + M + ")Z")));
        } else if (LibraryCall.createsResult(call)) {
            code.insert(call, created());
        } else if (LibraryCall.removesResult(call)) {
            code.insert(call, call("onRemoved", OBJECT + M, new InsnNode(Opcodes.DUP), meter()));
        }
    }

    /** The stack holds a list, an index and an element. The element waits in a spare variable. */
    private InsnList insertion() {
        int spareSlot = stepsSlot + 1;
        InsnList steps = call("onStored", OBJECT + M, new InsnNode(Opcodes.DUP), meter());
        steps.add(new VarInsnNode(Opcodes.ASTORE, spareSlot));
        steps.add(call("onShifted", OBJECT + "I" + M, new InsnNode(Opcodes.DUP2), meter()));
        steps.add(new VarInsnNode(Opcodes.ALOAD, spareSlot));
        return steps;
    }

    private InsnList steps(long steps) {
        return call("step", M + "J", meter(), new LdcInsnNode(steps));
    }

    private InsnList allocation(long bytes) {
        return call("allocate", M + "J", meter(), new LdcInsnNode(bytes));
    }

    private InsnList array(int elementBytes) {
        return call("onArray", "I" + M + "I", new InsnNode(Opcodes.DUP), meter(), new LdcInsnNode(elementBytes));
    }

    private InsnList created() {
        return call("onCreated", OBJECT + M, new InsnNode(Opcodes.DUP), meter());
    }

    private AbstractInsnNode meter() {
        return new VarInsnNode(Opcodes.ALOAD, meterSlot);
    }

    private AbstractInsnNode depth() {
        return new VarInsnNode(Opcodes.ILOAD, depthSlot);
    }

    private AbstractInsnNode pendingSteps() {
        return new VarInsnNode(Opcodes.ILOAD, stepsSlot);
    }

    private static InsnList clear(int slot) {
        return list(new InsnNode(Opcodes.ICONST_0), new VarInsnNode(Opcodes.ISTORE, slot));
    }

    private static InsnList call(String name, String parameters, AbstractInsnNode... arguments) {
        InsnList call = list(arguments);
        call.add(invoke(name, "(" + parameters + ")V"));
        return call;
    }

    private static AbstractInsnNode invoke(String name, String descriptor) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, METER, name, descriptor);
    }

    private static InsnList list(AbstractInsnNode... instructions) {
        InsnList list = new InsnList();
        for (AbstractInsnNode instruction : instructions) {
            list.add(instruction);
        }
        return list;
    }
}
