package io.dsfm.service.meter;

import java.util.ArrayList;
import java.util.Collections;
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
    private static final String STREAMS = Type.getInternalName(MeteredStreams.class);
    private static final String SIZED = Type.getInternalName(SizedCall.class);
    private static final String[] BOXES = "Boolean Character Byte Short Integer Float Long Double".split(" ");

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
        locals.addAll(Collections.nCopies(meterSlot - slots, Opcodes.TOP));
        locals.addAll(List.of(METER, Opcodes.INTEGER, Opcodes.INTEGER));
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
            code.insertBefore(next, new LdcInsnNode(array.desc.equals("[[B") ? 1 : Costs.REFERENCE_BYTES));
            code.insertBefore(next, charge(SizedCall.MATRIX, "(" + "I".repeat(array.dims + 1) + ")V"));
            code.insertBefore(next, new InsnNode(Opcodes.POP));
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
            case ORDINARY, GUARDS_LOG, GENERATES, DEDUPLICATES, COLLECTS, PARALLELIZES -> new InsnList();
            case LOGS -> list(invoke("suspend", "()" + M), new InsnNode(Opcodes.POP));
            case APPENDS -> allocation(Costs.DIGITS_BYTES);
            case BUFFERS -> buffering(call);
            case GROWS -> allocation(Costs.ELEMENT_BYTES);
            case STORES -> call("onStored", OBJECT + M, copy, meter());
            case COPIES -> call("onCopied", OBJECT + M + "I", copy, meter(), factor);
            case RESERVES_BYTES -> array(1);
            case RESERVES_ELEMENTS -> array(Costs.REFERENCE_BYTES);
            case SLOW -> steps(Costs.SLOW_CALL_STEPS);
            case PRINTS -> steps(Costs.OUTPUT_STEPS);
        };
        code.insertBefore(call, before);
        String operands = call.getOpcode() == Opcodes.INVOKESTATIC ? call.desc : "(" + OBJECT + call.desc.substring(1);
        SizedCall.of(call).ifPresent(sized -> code.insertBefore(call, charge(sized, operands)));
        String result = Type.getReturnType(call.desc).getInternalName();
        TypeInsnNode cast = new TypeInsnNode(Opcodes.CHECKCAST, result);
        InsnList after = switch (kind) {
            case GENERATES -> counted(0, result);
            case DEDUPLICATES -> counted(Costs.ELEMENT_BYTES, result);
            case PARALLELIZES -> list(streams("sequential", OBJECT), cast);
            case COLLECTS -> list(streams("collecting", "L" + result + ";"), cast);
            case LOGS -> call("resume", M, meter());
            case GUARDS_LOG -> list(meter(), invoke("isLogged", "(Z" + M + ")Z"));
            default -> LibraryCall.createsResult(call) ? created() : new InsnList();
        };
        if (LibraryCall.removesResult(call)) {
            after.add(call("onRemoved", OBJECT + M, new InsnNode(Opcodes.DUP), meter()));
        }
        code.insert(call, after);
    }

    /** The stack holds a stream, and at most one argument. */
    private static InsnList buffering(MethodInsnNode call) {
        InsnList wrap = counted(2 * Long.BYTES, call.owner);
        if (!call.desc.startsWith("()")) {
            wrap.insert(new InsnNode(Opcodes.SWAP));
            wrap.add(new InsnNode(Opcodes.SWAP));
        }
        return wrap;
    }

    private static InsnList counted(int kept, String type) {
        return list(new LdcInsnNode(kept), streams("counted", OBJECT + "I"), new TypeInsnNode(Opcodes.CHECKCAST, type));
    }

    private static AbstractInsnNode streams(String name, String parameters) {
        return new MethodInsnNode(Opcodes.INVOKESTATIC, STREAMS, name, "(" + parameters + ")" + OBJECT);
    }

    /** Passes the top of the stack, which a method descriptor describes, as an array. It waits in spare variables. */
    private InsnList charge(SizedCall sized, String descriptor) {
        Type[] types = Type.getArgumentTypes(descriptor);
        MethodNode out = new MethodNode();
        InsnList reload = new InsnList();
        out.visitFieldInsn(Opcodes.GETSTATIC, SIZED, sized.name(), "L" + SIZED + ";");
        out.visitLdcInsn(types.length);
        out.visitTypeInsn(Opcodes.ANEWARRAY, "java/lang/Object");
        for (int i = 0; i < types.length; i++) {
            int slot = stepsSlot + 1 + 2 * i;
            out.instructions.insert(new VarInsnNode(types[i].getOpcode(Opcodes.ISTORE), slot));
            reload.add(new VarInsnNode(types[i].getOpcode(Opcodes.ILOAD), slot));
            out.visitInsn(Opcodes.DUP);
            out.visitLdcInsn(i);
            out.visitVarInsn(types[i].getOpcode(Opcodes.ILOAD), slot);
            if (types[i].getSort() < Type.ARRAY) {
                String box = "java/lang/" + BOXES[types[i].getSort() - Type.BOOLEAN];
                out.visitMethodInsn(Opcodes.INVOKESTATIC, box, "valueOf", "(" + types[i] + ")L" + box + ";", false);
            }
            out.visitInsn(Opcodes.AASTORE);
        }
        out.instructions.add(meter());
        out.visitMethodInsn(Opcodes.INVOKEVIRTUAL, SIZED, "charge", "([" + OBJECT + M + ")V", false);
        out.instructions.add(reload);
        return out.instructions;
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
        List.of(instructions).forEach(list::add);
        return list;
    }
}
