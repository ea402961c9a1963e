package io.matriarch.engine.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.engine.config.declared.Declarations;
import io.matriarch.engine.config.declared.Setting;
import io.matriarch.engine.config.declared.Setting.Effect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The reference part of the manual's page on settings is what the code declares. */
class SettingsPageTest {
    private static final Path PAGE = Path.of("..", "docs", "settings.md");
    private static final String BEGIN = "## All settings\n";

    /** These have the settings of another section, whose table says so. */
    private static final List<String> ALIKE =
            List.of(
                    "ctl.authentication",
                    "postgresql.authentication.replication",
                    "postgresql.authentication.rewind");

    /** The row of this section says that it is not supported. */
    private static final String UNSUPPORTED = "citus";

    /** The page describes these under "Settings per role". */
    private static final Pattern PER_ROLE =
            Pattern.compile(
                    "(parameters|pg_hba|pg_ident|pg_hosts)_(primary|replica|standby_leader)");

    /** Text above the table of a section. */
    private static final Map<String, String> NOTES =
            Map.of(
                    "restapi.authentication",
                    "`ctl.authentication` has the same settings.",
                    "postgresql",
                    "These settings can also be set in the dynamic configuration, except those from"
                            + " `listen` to `authentication`. `parameters`, `pg_hba`, `pg_ident` and"
                            + " `pg_hosts` have [a variant for each role](#settings-per-role), such as"
                            + " `pg_hba_replica`.",
                    "postgresql.authentication.superuser",
                    "The sections `replication` and `rewind` have the same settings.",
                    "bootstrap.dcs",
                    "This is the dynamic configuration. The file's values are only the initial ones."
                            + " In a running cluster, change them with `matriarchctl edit-config`,"
                            + " without the prefix `bootstrap.dcs`.",
                    "bootstrap.dcs.postgresql.parameters",
                    "You can set any PostgreSQL parameter here. The following ones are read only"
                            + " from the dynamic configuration, and are ignored in a member's"
                            + " `postgresql.parameters`.");

    @Test
    void saysWhatIsDeclared() throws IOException {
        String page = Files.readString(PAGE);
        String written = page.substring(page.indexOf(BEGIN));
        String declared = BEGIN + reference();
        if (Boolean.getBoolean("settings.write")) {
            Files.writeString(PAGE, page.replace(written, declared));
            return;
        }
        assertThat(written)
                .as(
                        "docs/settings.md is out of date; regenerate it with mvn -pl engine -am"
                                + " test -Dtest=SettingsPageTest -Dsettings.write=true"
                                + " -Dsurefire.failIfNoSpecifiedTests=false")
                .isEqualTo(declared);
    }

    private static String reference() {
        StringBuilder text =
                new StringBuilder(
                        "\nThis chapter is generated from the source code. The settings of each DCS are on"
                                + " the page of that DCS.\n");
        for (String section : Declarations.sections()) {
            boolean shared = section.startsWith(Declarations.DYNAMIC + ".postgresql");
            boolean controlled = section.endsWith(".parameters");
            if (!Declarations.stores().contains(section)
                    && !ALIKE.contains(section)
                    && !section.equals(UNSUPPORTED)
                    && (!shared || controlled)) {
                table(section, text);
            }
        }
        return text.toString();
    }

    private static void table(String section, StringBuilder text) {
        text.append("\n### ").append(section.isEmpty() ? "Top level" : "`" + section + "`");
        if (NOTES.containsKey(section)) {
            text.append("\n\n").append(NOTES.get(section));
        }
        List<Setting> settings =
                Declarations.section(section).values().stream()
                        .filter(setting -> !PER_ROLE.matcher(setting.key()).matches())
                        .toList();
        // The top level mostly has sections, whose own tables say when a change takes effect.
        Optional<Effect> shared = section.isEmpty() ? Optional.empty() : sharedEffect(settings);
        if (shared.isPresent()) {
            boolean exceptions = settings.stream().anyMatch(each -> differs(each, shared.get()));
            text.append("\n\nA change takes effect ").append(shared.get().text());
            text.append(exceptions ? ", unless the description says otherwise." : ".");
            text.append("\n\n| Setting | Type | Default | Description |\n|---|---|---|---|\n");
        } else {
            text.append("\n\n| Setting | Type | Default | A change takes effect | Description |\n");
            text.append("|---|---|---|---|---|\n");
        }
        settings.forEach(setting -> text.append(row(setting, shared)).append('\n'));
    }

    /** When a change takes effect, if that is the same for at least three settings in four. */
    private static Optional<Effect> sharedEffect(List<Setting> settings) {
        return settings.stream()
                .map(Setting::effect)
                .filter(when -> when != Effect.EACH)
                .filter(
                        when ->
                                4 * settings.stream().filter(each -> differs(each, when)).count()
                                        <= settings.size())
                .findFirst();
    }

    private static boolean differs(Setting setting, Effect when) {
        return setting.effect() != when && setting.effect() != Effect.EACH;
    }

    private static String row(Setting setting, Optional<Effect> shared) {
        String usual = setting.defaultValue().isEmpty() ? "" : "`" + setting.defaultValue() + "`";
        String when = setting.effect() == Effect.EACH ? "" : setting.effect().text();
        String rest = setting.description();
        if (shared.isEmpty()) {
            rest = when + " | " + rest;
        } else if (differs(setting, shared.get())) {
            rest += " A change takes effect " + when + ".";
        }
        return "| `%s` | %s | %s | %s |"
                .formatted(
                        setting.key(),
                        setting.type().allowed(),
                        setting.required() ? "required" : usual,
                        rest)
                .replace("|  |", "| |")
                .replace("|  |", "| |");
    }
}
