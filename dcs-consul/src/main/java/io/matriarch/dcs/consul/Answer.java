package io.matriarch.dcs.consul;

import java.util.Locale;

/**
 * What the agent answered.
 *
 * @param index of the state that was read, from {@code X-Consul-Index}; 0 if it says none
 * @param doubtful whether an earlier attempt of the same request may have taken effect
 */
record Answer(int status, String text, long index, boolean doubtful) {
    Answer doubtful(boolean before) {
        return new Answer(status, text, index, before);
    }

    boolean ok() {
        return status == 200;
    }

    boolean missing() {
        return status == 404;
    }

    /** Whether a session is the reason; such an error is for the caller to act on. */
    boolean aboutASession() {
        return text.toLowerCase(Locale.ROOT).contains("invalid session");
    }

    /**
     * Whether the session was to depend on a health check that nobody registered. Consul tells that
     * as if its servers had failed, and will tell it again.
     */
    boolean lacksACheck() {
        return text.contains("Missing check");
    }

    /** Rights that are missing, or a token that is unknown. */
    boolean forbidden() {
        return status == 401 || status == 403;
    }

    /** Whether the servers could not do it now. */
    boolean busy() {
        return status == 429 || status >= 500;
    }

    /** Whether the data center that was asked for is unknown, or not reached now. */
    boolean withoutPath() {
        return text.contains("No path to datacenter");
    }

    /** Whether the agent reaches no server. */
    boolean withoutServers() {
        return busy()
                && (text.contains("No known Consul servers")
                        || text.contains("connection refused"));
    }

    /** Whether the servers have elected nobody. */
    boolean withoutLeader() {
        return text.contains("No cluster leader");
    }

    /** Whether a change surely had no effect: nobody was there to take it, or it was put off. */
    boolean surelyWithoutEffect() {
        return status == 429 || withoutPath() || withoutLeader();
    }

    @Override
    public String toString() {
        String line = text.strip().replaceAll("\\s+", " ");
        return "HTTP " + status + (line.isEmpty() ? "" : " " + shortened(line));
    }

    private static String shortened(String line) {
        return line.length() > 200 ? line.substring(0, 200) + " ..." : line;
    }
}
