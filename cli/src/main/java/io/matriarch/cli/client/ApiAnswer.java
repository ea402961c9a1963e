package io.matriarch.cli.client;

/** What a member answered: status code and body. */
public record ApiAnswer(int status, String body) {
    boolean isGood() {
        return status >= 200 && status < 300;
    }
}
