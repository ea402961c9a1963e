package io.matriarch.backend;

import java.util.concurrent.ThreadFactory;

/** The threads of a backend, none of which may keep the process alive (rule S5). */
public final class Daemons {
    private Daemons() {}

    /** Not started yet. */
    public static Thread thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    public static ThreadFactory named(String name) {
        return work -> thread(name, work);
    }
}
