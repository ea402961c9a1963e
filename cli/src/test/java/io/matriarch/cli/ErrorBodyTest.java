package io.matriarch.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An HTML or empty error response is printed as one plain line. */
class ErrorBodyTest {
    private static final String MEMBER_PAGE =
            """
            <!DOCTYPE HTML>
            <html lang="en">
            <head><meta charset="utf-8"><title>Error response</title></head>
            <body>
            <h1>Error response</h1>
            <p>Error code: 503</p>
            <p>Message: Service Unavailable.</p>
            </body>
            </html>
            """;

    private static final String PROXY_PAGE =
            "<html><body><h1>503 Service Unavailable</h1>\nNo server.\n</body></html>\n";

    @ParameterizedTest
    @CsvSource({
        "PATCH /config, pause",
        "PATCH /config, demote-cluster --host other --force",
        "POST /restart, restart demo pg2 --force",
        "POST /reload, reload demo pg2 --force",
        "POST /reinitialize, reinit demo pg2 --force",
        "POST /switchover, switchover --candidate pg2 --force",
        "POST /failover, failover --candidate pg2 --force",
        "DELETE /switchover, flush demo switchover",
        "POST /explain, switchover --dry-run",
        "GET /explain, explain",
        "GET /patroni, version demo pg2",
    })
    void everyCommandPrintsTheReason(String request, String arguments) throws IOException {
        for (String body : List.of(MEMBER_PAGE, PROXY_PAGE, "", " \r\n")) {
            try (CtlRun ctl = new CtlRun().threeMembers().answers(request, 503, body)) {
                ctl.key("failover", "{\"leader\":\"pg1\",\"scheduled_at\":\"2030-01-01T00:00Z\"}");
                CtlRun.Result result = ctl.run("", arguments.split(" "));
                assertThat(result.out() + result.err())
                        .containsPattern("(?m)503,? \\(?Service Unavailable\\)?$")
                        .doesNotContain("<");
            }
        }
    }

    @Test
    void pauseKeepsItsFormatAndExitCode() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers().calledAs("matriarchctl")) {
            CtlRun.Result result = ctl.answers("PATCH /config", 503, MEMBER_PAGE).run("", "pause");
            assertThat(result.out())
                    .isEqualTo(
                            "Failed: pause cluster management status code=503, (Service"
                                    + " Unavailable)\n");
            assertThat(result.code()).isEqualTo(3);
        }
    }

    @Test
    void rejectedConfigurationCheck() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            ctl.answers("POST /config-check", 422, "<html><body>No</body></html>");
            assertThat(ctl.run("", "edit-config", "-q", "--pg", "work_mem=8MB", "--force").err())
                    .isEqualTo("Error: Unprocessable Content\n");
        }
    }

    @Test
    void messageOfThePageIsKept() throws IOException {
        try (CtlRun ctl = new CtlRun().threeMembers()) {
            String page =
                    MEMBER_PAGE.replace("Service Unavailable", "Unsupported method ('PATCH')");
            assertThat(ctl.answers("PATCH /config", 501, page).run("", "pause").out())
                    .endsWith("status code=501, (Unsupported method ('PATCH'))\n");
        }
    }
}
