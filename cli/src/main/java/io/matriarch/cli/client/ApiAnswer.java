package io.matriarch.cli.client;

/** What a member answered: status code and body. */
public record ApiAnswer(int status, String body) {
    /** The body for printing. An HTML or empty body becomes one line of plain text. */
    public String text() {
        return ErrorBody.of(status, body);
    }

    boolean isGood() {
        return status >= 200 && status < 300;
    }
}
