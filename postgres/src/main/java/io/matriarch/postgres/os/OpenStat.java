package io.matriarch.postgres.os;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The kernel's line about one process, held open because it is read many times a second. The file
 * belongs to the process and not to its pid: when that is used again, this one still tells that the
 * process is gone. Not thread-safe.
 */
public final class OpenStat implements AutoCloseable {
    /** The name has 15 bytes at most, and each of the 51 numbers 20 digits and a sign. */
    private static final int LONGEST = 1500;

    private final long pid;

    /** Not a channel: an interrupt of its reader would close that. */
    private final RandomAccessFile file;

    private final byte[] line = new byte[LONGEST];

    private OpenStat(long pid, RandomAccessFile file) {
        this.pid = pid;
        this.file = file;
    }

    /**
     * @throws IOException if the process is gone, or its line cannot be opened
     */
    public static OpenStat of(long pid) throws IOException {
        return new OpenStat(pid, new RandomAccessFile(ProcFs.of(pid, "stat").toFile(), "r"));
    }

    /**
     * The kernel's word for a process that is gone is passed on by Java as a text in the language
     * of the machine. So a line that cannot be read is looked for anew.
     *
     * @return empty if there is no such process any more
     * @throws ProcFs.Unreadable if that cannot be told
     */
    public Optional<ProcFs.Stat> read() {
        try {
            file.seek(0);
            int length = Math.max(0, file.read(line));
            return ProcFs.Stat.parse(new String(line, 0, length, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            return ProcFs.stat(pid);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
