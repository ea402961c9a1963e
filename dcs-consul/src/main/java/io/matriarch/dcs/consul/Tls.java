package io.matriarch.dcs.consul;

import io.matriarch.backend.KeyStores;
import io.matriarch.backend.PemFiles;
import io.matriarch.spi.tls.TrustEveryone;
import java.nio.file.attribute.FileTime;
import java.util.List;
import javax.net.ssl.SSLContext;

/**
 * TLS from PEM files, which are read for each new set of connections, so that rotated certificates
 * need no restart. Belongs to one {@link Connections}, which guards it.
 */
final class Tls {
    private final PemFiles files;
    private final boolean verifies;
    private List<FileTime> read = List.of();

    Tls(ConsulSettings.TlsFiles named) {
        this.files = new PemFiles(named.authority(), named.certificate(), named.key());
        this.verifies = named.verify();
    }

    boolean verifies() {
        return verifies;
    }

    /** Whether a file was replaced since {@link #context} read it. */
    boolean changed() {
        return !read.equals(files.times());
    }

    SSLContext context() {
        read = files.times();
        return PemFiles.usable(
                "Consul",
                () ->
                        KeyStores.context(
                                files.identity(), verifies ? files.trust() : new TrustEveryone()));
    }
}
