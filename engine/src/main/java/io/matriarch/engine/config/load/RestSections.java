package io.matriarch.engine.config.load;

import io.matriarch.engine.config.CtlConfig;
import io.matriarch.engine.config.RestApiConfig;
import io.matriarch.engine.config.schema.ConfigSection;
import io.matriarch.engine.config.value.ConfigException;
import io.matriarch.engine.config.value.GucNumber;
import io.matriarch.engine.config.value.HostPort;
import io.matriarch.engine.config.value.Words;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Reads the sections {@code restapi} and {@code ctl}. */
final class RestSections {

    private RestSections() {}

    /** From {@code authentication}, or from the older {@code auth: user:password}. */
    private record Login(Optional<String> username, Optional<String> password) {}

    private static RestApiConfig restapi(ConfigSection section) {
        HostPort listen = listen(section);
        Login login = login(section);
        Optional<String> certificate = section.text("certfile");
        Map<String, String> headers = new LinkedHashMap<>(section.texts("http_extra_headers"));
        if (certificate.isPresent()) {
            headers.putAll(section.texts("https_extra_headers"));
        }
        return new RestApiConfig(
                listen,
                section.optional("connect_address", HostPort.class).orElse(listen),
                login.username,
                login.password,
                certificate,
                section.text("keyfile"),
                section.text("keyfile_password"),
                section.text("cafile"),
                section.text("ciphers"),
                section.word("verify_client"),
                section.list("allowlist"),
                section.flag("allowlist_include_members"),
                headers,
                section.textOrDefault("server_tokens"),
                (int) section.integer("request_queue_size"),
                (int) section.integer("thread_pool_size"),
                section.flag("status_page"),
                seconds(section, "handshake_timeout"),
                seconds(section, "request_timeout"));
    }

    /** The section of a member, which also checks settings that depend on each other. */
    static RestApiConfig ofMember(ConfigSection section) {
        RestApiConfig config = restapi(section);
        boolean verifies = !config.verifyClient().equals("none");
        if (verifies && config.certFile().isEmpty()) {
            // Only a warning, because such a file runs in Patroni and in earlier releases.
            section.warnAbout(
                    "verify_client",
                    " has no effect because restapi.certfile is not set, so the REST API accepts every client; set certfile and cafile");
        } else if (verifies && config.caFile().isEmpty()) {
            // Without a CA file, Java would trust every public CA.
            throw section.refused(
                    "verify_client",
                    " needs restapi.cafile; set it to the certificate of the CA that signs the client certificates");
        }
        if (config.password().filter(String::isEmpty).isPresent()) {
            section.warnAbout(
                    "authentication",
                    ": the password is empty, so the user name alone gives access; set a password");
        }
        if (config.connectAddress().isEveryAddress()) {
            section.warnAbout(
                    "connect_address",
                    " is %s, which other members cannot connect to; set it to a host:port of this node"
                            .formatted(config.connectAddress()));
        }
        return config;
    }

    /** Unlike in other integers, a leading zero in a string makes these octal, as in Patroni. */
    private static Optional<Duration> seconds(ConfigSection section, String key) {
        return section.optional(key, Long.class)
                .flatMap(valid -> GucNumber.integer(section.values().get(key).toString(), "s"))
                .map(Duration::ofSeconds);
    }

    /**
     * {@code matriarchctl} may get any file, so it ignores a section that the daemon would refuse.
     */
    static Optional<RestApiConfig> ofCtl(ConfigSection section) {
        try {
            return section.has("listen") ? Optional.of(restapi(section)) : Optional.empty();
        } catch (ConfigException e) {
            return Optional.empty();
        }
    }

    private static HostPort listen(ConfigSection section) {
        Object written = section.values().get("listen");
        if (Words.isScalar(written) && !section.parsed("listen").usable()) {
            throw new ConfigException(
                    section.pathOf("listen"),
                    "Invalid \"restapi\" config: expected <HOST>:<PORT> for \"listen\", but got \"%s\""
                            .formatted(written));
        }
        return section.optional("listen", HostPort.class)
                .orElseThrow(() -> section.missing("listen", "host:port"));
    }

    static CtlConfig ctl(ConfigSection ctl, ConfigSection restapi) {
        Login own = login(ctl);
        Login login = own.username.isPresent() ? own : login(restapi);
        return new CtlConfig(
                ctl.flag("insecure"),
                ctl.text("cacert").or(() -> restapi.text("cafile")),
                ctl.text("certfile"),
                ctl.text("keyfile"),
                ctl.text("keyfile_password"),
                login.username,
                login.password,
                ctl.list("members"));
    }

    private static Login login(ConfigSection section) {
        ConfigSection authentication = section.section("authentication");
        Optional<String> username = authentication.text("username");
        boolean emptyPassword =
                username.isPresent() && "".equals(authentication.values().get("password"));
        Optional<String> password =
                emptyPassword ? Optional.of("") : authentication.text("password");
        if (username.isPresent() != password.isPresent()) {
            throw section.refused(
                    "authentication", " needs both username and password; add the missing one");
        }
        Optional<String> pair = section.text("auth").filter(text -> text.contains(":"));
        if (username.isEmpty() && pair.isPresent()) {
            int colon = pair.get().indexOf(':');
            return new Login(
                    Optional.of(pair.get().substring(0, colon)),
                    Optional.of(pair.get().substring(colon + 1)));
        }
        return new Login(username, password);
    }
}
