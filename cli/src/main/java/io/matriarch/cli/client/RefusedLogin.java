package io.matriarch.cli.client;

import io.matriarch.cli.terminal.Console;
import io.matriarch.engine.client.RestResponse;

/** Tells the operator which keys of the configuration hold the credentials. */
public final class RefusedLogin {
    private RefusedLogin() {}

    public static void explain(Console console, RestResponse answer) {
        if (answer.status() == 401) {
            console.errorLine(
                    "The REST API requires a valid user name and password: set"
                            + " ctl.authentication (or"
                            + " restapi.authentication) in the configuration file.");
        }
    }
}
