package io.matriarch.packages;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.engine.codec.Product;
import io.matriarch.packages.Library.Artifact;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * What the packages contain.
 *
 * @param javaVersion of the bundled runtime
 * @param glibcVersion of the C library that is linked into the C programs
 */
record BillOfMaterials(List<Library> libraries, String javaVersion, String glibcVersion) {
    private static final String OWN_LICENSE = "Apache-2.0";
    private static final String JAVA_LICENSE = "GPL-2.0-only WITH Classpath-exception-2.0";
    private static final String GLIBC_LICENSE = "LGPL-2.1-or-later";
    private static final List<String> C_PROGRAMS =
            List.of("bin/matriarch-guardian", "bin/matriarch-notify", "bin/matriarch-watch");

    /** The list for people: the file {@code CONTENTS}, or the package's {@code copyright}. */
    String text() {
        String jars =
                libraries.stream()
                        .flatMap(jar -> jar.paths().stream().map(at -> at + ": " + jar.license()))
                        .sorted()
                        .collect(Collectors.joining("\n"));
        return """
               The components of this package, and their licenses as SPDX expressions. Each jar contains its own notices.

               runtime/: OpenJDK %s, %s; notices in runtime/legal
               %s: %s, linked with the GNU C library, %s
               %s
               """
                .formatted(
                        javaVersion,
                        JAVA_LICENSE,
                        String.join(", ", C_PROGRAMS),
                        OWN_LICENSE,
                        GLIBC_LICENSE,
                        jars);
    }

    /** The SBOM in the JSON format of CycloneDX 1.6. The same input gives the same text. */
    String cycloneDx(Instant built) {
        ObjectNode bom = JsonNodeFactory.instance.objectNode();
        bom.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
        ObjectNode metadata = bom.putObject("metadata").put("timestamp", built.toString());
        ObjectNode product = metadata.putObject("component");
        identify(product, "application", "matriarch", Product.version());
        license(product, OWN_LICENSE);

        ArrayNode components = bom.putArray("components");
        ObjectNode java = components.addObject();
        identify(java, "platform", "openjdk", javaVersion);
        java.put("cpe", "cpe:2.3:a:oracle:openjdk:" + javaVersion + ":*:*:*:*:*:*:*");
        license(java, JAVA_LICENSE);
        locate(java, List.of("runtime"));
        ObjectNode glibc = components.addObject();
        identify(glibc, "library", "glibc", glibcVersion);
        glibc.put("cpe", "cpe:2.3:a:gnu:glibc:" + glibcVersion + ":*:*:*:*:*:*:*");
        license(glibc, GLIBC_LICENSE);
        locate(glibc, C_PROGRAMS);
        libraries.forEach(library -> describe(components.addObject(), library));

        UUID serial = UUID.nameUUIDFromBytes(bom.toString().getBytes(StandardCharsets.UTF_8));
        return bom.put("serialNumber", "urn:uuid:" + serial).toPrettyString() + "\n";
    }

    private static void describe(ObjectNode component, Library library) {
        identify(component, library.artifact());
        component
                .putArray("hashes")
                .addObject()
                .put("alg", "SHA-256")
                .put("content", library.sha256());
        license(component, library.license());
        locate(component, library.paths());
        for (Artifact shaded : library.shaded()) {
            identify(component.withArrayProperty("components").addObject(), shaded);
        }
    }

    private static void identify(ObjectNode component, Artifact artifact) {
        identify(component, "library", artifact.name(), artifact.version());
        component.put("group", artifact.group()).put("purl", artifact.purl());
    }

    private static void identify(ObjectNode component, String type, String name, String version) {
        component.put("type", type).put("name", name).put("version", version);
    }

    private static void license(ObjectNode component, String expression) {
        component.putArray("licenses").addObject().put("expression", expression);
    }

    private static void locate(ObjectNode component, List<String> paths) {
        ArrayNode occurrences = component.putObject("evidence").putArray("occurrences");
        paths.forEach(path -> occurrences.addObject().put("location", path));
    }
}
