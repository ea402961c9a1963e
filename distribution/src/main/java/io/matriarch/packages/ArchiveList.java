package io.matriarch.packages;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Completes the list from which Java makes its archive of classes. Java generates a class for each
 * lambda when it is first reached, which for a daemon is often the moment of a failover; a lambda
 * that the list names is generated ahead. The product's own are read from its jars, so that none is
 * missing and no list of them can be out of date.
 */
final class ArchiveList {
    private static final String OWN_JARS = "matriarch-{spi,engine,postgres,daemon,cli}-*.jar";

    /**
     * The lines that are left out:
     *
     * <ul>
     *   <li>Classes of plug-ins, which have a source. They belong in the second archive.
     *   <li>Constants to resolve, and picocli's lambdas. For these, Java 25 links classes of
     *       picocli, and then omits them because their bytecode is too old.
     *   <li>TLS. The whole archive becomes resident, also in a daemon that uses no TLS.
     * </ul>
     */
    private static final Pattern OMITTED =
            Pattern.compile(
                    " source: |^@cp |^@.*picocli/"
                            + "|sun/security/(ssl|ec|rsa|x509|pkcs12|util/math)/|com/sun/crypto/");

    /** What Java calls the ways to reach the body of a lambda. */
    private static final Map<Integer, String> KINDS =
            Map.of(
                    Opcodes.H_INVOKEVIRTUAL, "REF_invokeVirtual",
                    Opcodes.H_INVOKESTATIC, "REF_invokeStatic",
                    Opcodes.H_INVOKESPECIAL, "REF_invokeSpecial",
                    Opcodes.H_NEWINVOKESPECIAL, "REF_newInvokeSpecial",
                    Opcodes.H_INVOKEINTERFACE, "REF_invokeInterface");

    private ArchiveList() {}

    /**
     * @param arguments the class lists of the training runs in one file, which is replaced; the
     *     directory of the jars
     */
    public static void main(String[] arguments) throws IOException {
        Path list = Path.of(arguments[0]);
        Path lib = Path.of(arguments[1]);
        Set<String> lines = new LinkedHashSet<>();
        // Newer releases number the classes, and refuse one that comes again without its number.
        Files.readAllLines(list).forEach(line -> lines.add(line.replaceFirst(" id: \\d+$", "")));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, OWN_JARS)) {
            for (Path jar : jars) {
                lines.addAll(ofJar(jar));
            }
        }
        lines.removeIf(OMITTED.asPredicate());
        // Lambdas come after the classes that they stand in.
        Files.write(
                list,
                lines.stream().sorted(Comparator.comparing(line -> line.startsWith("@"))).toList());
    }

    private static List<String> ofJar(Path jar) throws IOException {
        List<String> lines = new ArrayList<>();
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (entry.getName().endsWith(".class") && !entry.getName().contains("-")) {
                    try (InputStream in = file.getInputStream(entry)) {
                        lines.addAll(ofClass(new ClassReader(in)));
                    }
                }
            }
        }
        return lines;
    }

    /** Its name, and a line for each of its lambdas as {@code -XX:DumpLoadedClassList} has it. */
    private static List<String> ofClass(ClassReader reader) {
        List<String> lines = new ArrayList<>(List.of(reader.getClassName()));
        MethodVisitor lambdas =
                new MethodVisitor(Opcodes.ASM9) {
                    @Override
                    public void visitInvokeDynamicInsn(
                            String name, String type, Handle maker, Object... parts) {
                        if (maker.getName().equals("metafactory")) {
                            lines.add(lambda(reader.getClassName(), name, type, parts));
                        }
                    }
                };
        reader.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] thrown) {
                        return lambdas;
                    }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return lines;
    }

    /**
     * @param parts the last three arguments of {@link
     *     java.lang.invoke.LambdaMetafactory#metafactory}
     */
    private static String lambda(String owner, String name, String type, Object[] parts) {
        Handle body = (Handle) parts[1];
        return String.join(
                " ",
                "@lambda-proxy",
                owner,
                name,
                type,
                parts[0].toString(),
                KINDS.get(body.getTag()),
                body.getOwner(),
                body.getName(),
                body.getDesc(),
                parts[2].toString());
    }
}
