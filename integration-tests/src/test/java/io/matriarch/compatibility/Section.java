package io.matriarch.compatibility;

/** A table of the page, in its order. */
enum Section {
    REST(
            "REST API",
            "Route",
            "The [REST API reference](rest-api.md) describes these routes. Each `GET` route was"
                    + " also tested with `HEAD` and `OPTIONS`, on all members. `/anything-else` stands"
                    + " for an unknown path."),
    TOOL(
            "Command-line tool",
            "Command or option",
            "`matriarchctl` accepts the commands and options of `patronictl`. In the table, an"
                    + " option belongs to the last command before it in its row."),
    DAEMON("The daemon's command line", "Option", "`matriarch FILE` replaces `patroni FILE`."),
    STORE(
            "Keys in the DCS",
            "Key",
            "The keys are under `NAMESPACE/SCOPE/`. Matriarch and Patroni members can share them.");

    private final String title;
    private final String subject;
    private final String introduction;

    Section(String title, String subject, String introduction) {
        this.title = title;
        this.subject = subject;
        this.introduction = introduction;
    }

    String title() {
        return title;
    }

    /** What a row is about. */
    String subject() {
        return subject;
    }

    String introduction() {
        return introduction;
    }
}
