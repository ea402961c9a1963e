package io.matriarch.cli.terminal;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/** What is typed at a terminal is not shown while this is there, nor left so by an interrupt. */
final class Echo implements AutoCloseable {
    private final boolean on;
    private final Thread atExit = new Thread(() -> stty("echo"));

    private Echo(boolean on) {
        this.on = on;
    }

    /** Does nothing where standard input is no terminal. */
    static Echo off() {
        Echo echo = new Echo(stty("-echo"));
        if (echo.on) {
            Runtime.getRuntime().addShutdownHook(echo.atExit);
        }
        return echo;
    }

    private static boolean stty(String mode) {
        try {
            return new ProcessBuilder("stty", mode)
                            .redirectInput(Redirect.INHERIT)
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false; // then it is shown, as by any program without stty
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        if (on) {
            Runtime.getRuntime().removeShutdownHook(atExit);
            stty("echo");
        }
    }
}
