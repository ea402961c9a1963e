package io.matriarch.cli.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Standard input, output and error of one run. Questions go to the output without a line end, as
 * programs that drive the tool expect them.
 */
public final class Console {
    private static final DateTimeFormatter LOG_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss,SSS");
    private static final String HOME = "\u001b[H";
    private static final String CLEAR = "\u001b[2J";
    private static final String CLEAR_LINE = "\u001b[K";
    private static final String CLEAR_BELOW = "\u001b[J";
    private static final List<String> YES = List.of("y", "yes");
    private static final List<String> NO = List.of("n", "no", "");

    private final BufferedReader in;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean terminal;

    /** Collects what is printed while it is there. */
    private Optional<StringBuilder> picture = Optional.empty();

    private boolean drawn;
    private Optional<Path> outputPath = Optional.empty();

    /**
     * @param terminal whether a person sits in front: both input and output are a terminal
     */
    public Console(InputStream in, PrintStream out, PrintStream err, boolean terminal) {
        this.in =
                new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder()));
        this.out = out;
        this.err = err;
        this.terminal = terminal;
    }

    /** Tells it that the output is that of this process. */
    public void usesProcessOutput() {
        outputPath = Optional.of(Path.of("/proc/self/fd/1"));
    }

    /** Where the output goes, which can be a file, a pipe or a terminal. */
    public Optional<Path> outputPath() {
        return outputPath;
    }

    /** For text that somebody else lays out. */
    public PrintWriter writer() {
        return new PrintWriter(out, true, StandardCharsets.UTF_8);
    }

    public boolean isTerminal() {
        return terminal;
    }

    public void line(String text) {
        if (picture.isPresent()) {
            picture.get().append(text).append('\n');
            return;
        }
        out.print(text + "\n");
        out.flush();
    }

    public void errorLine(String text) {
        if (picture.isPresent()) {
            line(text);
            return;
        }
        out.flush();
        err.print(text + "\n");
        err.flush();
    }

    /** Whether whoever read the output has gone, so that nobody sees what is printed. */
    public boolean isUnread() {
        return out.checkError();
    }

    /** A line as a logger would write it. */
    public void warn(Clock clock, String text) {
        errorLine(LocalDateTime.now(clock).format(LOG_TIME) + " - WARNING - " + text);
    }

    /** For who asked for it by {@code --debug}. */
    public void trace(Throwable thrown) {
        thrown.printStackTrace(err);
        err.flush();
    }

    /**
     * Puts what is printed meanwhile where the last such picture stands, without a moment of an
     * empty screen. Where nobody sits in front it is printed as ever.
     */
    public void inPlace(Runnable printing) {
        if (!terminal) {
            printing.run();
            return;
        }
        StringBuilder lines = new StringBuilder();
        picture = Optional.of(lines);
        try {
            printing.run();
        } finally {
            picture = Optional.empty();
            draw(lines.toString());
        }
    }

    private void draw(String lines) {
        if (!lines.isEmpty()) {
            out.print(drawn ? HOME : CLEAR + HOME);
            out.print(lines.replace("\n", CLEAR_LINE + "\n") + CLEAR_BELOW);
            out.flush();
            drawn = true;
        }
    }

    /** Asks until something is typed. */
    public String prompt(String question) {
        String answer;
        do {
            answer = ask(question + ": ");
        } while (answer.isEmpty());
        return answer;
    }

    /** Asks once; an empty line means the default, which the question shows. */
    public String prompt(String question, String otherwise) {
        String answer = ask(question + " [" + otherwise + "]: ");
        return answer.isEmpty() ? otherwise : answer;
    }

    /** Asks until the answer is a yes or a no; an empty line is a no. */
    public boolean confirm(String question) {
        while (true) {
            String answer = ask(question + " [y/N]: ").strip().toLowerCase(Locale.ROOT);
            if (YES.contains(answer)) {
                return true;
            }
            if (NO.contains(answer)) {
                return false;
            }
            line("Error: invalid input");
        }
    }

    /** Asks until something is typed, which a terminal does not show. */
    public String secret(String question) {
        java.io.Console device = terminal ? System.console() : null;
        if (device == null) {
            return hidden(question);
        }
        while (true) {
            char[] answer = device.readPassword("%s: ", question);
            if (answer == null) {
                throw new Aborted();
            }
            if (answer.length > 0) {
                return new String(answer);
            }
        }
    }

    /**
     * Where only the output is a pipe somebody still sits in front: the question is no part of the
     * output, and the answer is not shown.
     */
    private String hidden(String question) {
        out.flush();
        err.print(question + ": ");
        err.flush();
        Echo echo = Echo.off();
        try {
            String answer = readLine();
            if (answer == null) {
                throw new Aborted();
            }
            // What was typed did not end the line, and what comes next would stand beside the
            // question.
            err.println();
            return answer;
        } finally {
            echo.close();
        }
    }

    private String ask(String question) {
        out.print(question);
        out.flush();
        String answer = readLine();
        if (answer == null) {
            throw new Aborted();
        }
        return answer;
    }

    private String readLine() {
        try {
            return in.readLine();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read standard input", e);
        }
    }

    /** Everything that is left on standard input. */
    public String rest() {
        try {
            StringWriter text = new StringWriter();
            in.transferTo(text);
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read standard input", e);
        }
    }

    /** Like {@link #rest()}, but stops reading as soon as the text is longer than the limit. */
    public String rest(int limit) {
        try {
            StringBuilder text = new StringBuilder();
            char[] buffer = new char[8192];
            int count = 0;
            while (count >= 0 && text.append(buffer, 0, count).length() <= limit) {
                count = in.read(buffer);
            }
            return text.toString();
        } catch (IOException e) {
            throw new UncheckedIOException("could not read standard input", e);
        }
    }
}
