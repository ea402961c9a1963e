package io.matriarch.conformance.clock;

import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Rewrites a class so that it reads the wall clock through {@link ShiftedTime}. */
final class ClockRewriter extends MethodVisitor {
    private static final String TARGET = Type.getInternalName(ShiftedTime.class);

    private static final Set<String> REPLACEMENTS =
            Arrays.stream(ShiftedTime.class.getDeclaredMethods())
                    .map(method -> method.getName() + Type.getMethodDescriptor(method))
                    .collect(Collectors.toSet());

    private ClockRewriter(MethodVisitor next) {
        super(Opcodes.ASM9, next);
    }

    static byte[] rewrite(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access,
                            String name,
                            String descriptor,
                            String signature,
                            String[] exceptions) {
                        return new ClockRewriter(
                                super.visitMethod(access, name, descriptor, signature, exceptions));
                    }
                },
                0);
        return writer.toByteArray();
    }

    /** For {@code Instant.now}, this is {@code instantNow}. */
    private static Optional<String> replacement(String owner, String name, String descriptor) {
        if (!owner.startsWith("java/")) {
            return Optional.empty();
        }
        String type = owner.substring(owner.lastIndexOf('/') + 1);
        return Optional.of(
                        Character.toLowerCase(type.charAt(0))
                                + type.substring(1)
                                + Character.toUpperCase(name.charAt(0))
                                + name.substring(1))
                .filter(method -> REPLACEMENTS.contains(method + descriptor));
    }

    @Override
    public void visitMethodInsn(
            int opcode, String owner, String name, String descriptor, boolean isInterface) {
        Optional<String> replacement = replacement(owner, name, descriptor);
        if (replacement.isPresent()) {
            super.visitMethodInsn(opcode, TARGET, replacement.get(), descriptor, false);
        } else if (owner.equals("java/util/Date")
                && name.equals("<init>")
                && descriptor.equals("()V")) {
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, TARGET, "systemCurrentTimeMillis", "()J", false);
            super.visitMethodInsn(opcode, owner, name, "(J)V", false);
        } else {
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }
    }

    /** A method reference, such as {@code Instant::now}, is an argument of this instruction. */
    @Override
    public void visitInvokeDynamicInsn(
            String name, String descriptor, Handle bootstrap, Object... arguments) {
        super.visitInvokeDynamicInsn(
                name,
                descriptor,
                bootstrap,
                Arrays.stream(arguments).map(ClockRewriter::redirect).toArray());
    }

    private static Object redirect(Object argument) {
        if (!(argument instanceof Handle handle)) {
            return argument;
        }
        return replacement(handle.getOwner(), handle.getName(), handle.getDesc())
                .map(name -> new Handle(handle.getTag(), TARGET, name, handle.getDesc(), false))
                .orElse(handle);
    }

    /** The argument that {@code new Date()} gets needs two more slots on the stack. */
    @Override
    public void visitMaxs(int stack, int locals) {
        super.visitMaxs(stack + 2, locals);
    }
}
