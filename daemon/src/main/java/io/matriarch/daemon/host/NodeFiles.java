package io.matriarch.daemon.host;

import io.matriarch.engine.host.Fact;
import io.matriarch.engine.host.HostProtocol;
import io.matriarch.engine.host.Marker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The configuration directory of a node, such as {@code /etc/matriarch}. */
record NodeFiles(Path directory) {
    static final String CONFIG = "matriarch.yml";

    Path config() {
        return directory.resolve(CONFIG);
    }

    Path keyPair() {
        return directory.resolve("member.pem");
    }

    Path of(Marker marker) {
        return directory.resolve(marker.fileName());
    }

    boolean has(Marker marker) {
        return Files.exists(of(marker));
    }

    String read(Marker marker) throws IOException {
        return TextFiles.read(of(marker));
    }

    void write(Marker marker, String text) throws IOException {
        TextFiles.write(of(marker), text, TextFiles.PRIVATE);
    }

    void delete(Marker marker) throws IOException {
        Files.deleteIfExists(of(marker));
    }

    void report(Report report) throws IOException {
        report.add(Fact.REVISION, read(Marker.REVISION));
        report.add(Fact.PASSWORDS_CHECKSUM, HostProtocol.checksum(read(Marker.PASSWORDS)));
        report.add(Fact.CLUSTER_FILE, read(Marker.CLUSTER_FILE));
        report.add(Fact.BOOTSTRAP, read(Marker.BOOTSTRAP));
        report.add(Fact.TAKEOVER, has(Marker.TAKEOVER));
        String config = TextFiles.read(config());
        // The packages come with a sample that has no cluster name.
        if (config.isEmpty() || !TextFiles.find("^(scope: .#FIXME)", config).isEmpty()) {
            return;
        }
        report.add(Fact.CONFIG, config);
        String installed = TextFiles.read(directory.resolve(".matriarch.yml.sha256"));
        report.add(Fact.MODIFIED, !installed.startsWith(HostProtocol.checksum(config)));
        report.add(Fact.CA, TextFiles.read(directory.resolve("ca.crt")));
        TextFiles.find(
                        "(-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----)",
                        TextFiles.read(keyPair()))
                .forEach(certificate -> report.add(Fact.CERTIFICATE, certificate));
        report.add(Fact.RELOAD_DUE, has(Marker.RELOAD_DUE));
        report.add(Fact.PARAMETERS_DUE, read(Marker.PARAMETERS_DUE));
        report.add(Fact.PAUSED, has(Marker.PAUSED));
    }

    /** Runs the {@code install.sh} among these files, which operators without SSH use too. */
    void install(Map<String, String> files, boolean overwrite) throws IOException {
        try (Scratch scratch = Scratch.create()) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                scratch.write(file.getKey(), file.getValue());
            }
            Program.of(
                            "sh",
                            scratch.directory().resolve("install.sh").toString(),
                            overwrite ? "--overwrite" : "")
                    .output();
        }
        if (!TextFiles.read(config()).equals(files.get(CONFIG))) {
            throw new IOException(config() + " was edited after the plan was made");
        }
    }
}
