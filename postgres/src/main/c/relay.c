/*
 * matriarch-relay keeps a log reader that hangs, such as journald, from blocking PostgreSQL or a script. Decision 0092 has the reasons.
 *
 *     matriarch-relay PROGRAM ARGUMENT...
 *
 * becomes PROGRAM, with the same process ID. Its standard error goes through a pipe to a detached process, which passes it on. That process
 * does not depend on the daemon, and exits after the last writer.
 *
 *     matriarch-relay --running PID
 *
 * is for a server that was started without the relay. If its standard error is a socket, a write to that full socket fails after
 * SEND_TIMEOUT_MICROS instead of blocking. PostgreSQL ignores that error.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

/* Linux 5.6 has both; the headers may be older than the kernel. */
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_pidfd_getfd
#define SYS_pidfd_getfd 438
#endif

#define SEND_TIMEOUT_MICROS 20000
#define BUFFER_BYTES (4 << 20)
#define CHUNK_BYTES (64 << 10)
#define NOTICE_BYTES 200
/* If the buffer is full, the writers wait this long for the reader to take RESUME_BYTES. A slower reader loses lines. */
#define WAIT_SECONDS 1
#define RESUME_BYTES (256 << 10)
/* How long the rest of the buffer is kept after the last writer has exited. systemd restarts a hung journald after 3 minutes. */
#define LINGER_SECONDS 600

/* A ring buffer. The mutex protects the variables below it. */
static char buffer[BUFFER_BYTES];
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed;
static size_t start, used, dropped_lines;
static bool dropping, input_ended, within_line;

static void append(const char *bytes, size_t count) {
    size_t end = (start + used) % BUFFER_BYTES;
    size_t first = count < BUFFER_BYTES - end ? count : BUFFER_BYTES - end;
    memcpy(buffer + end, bytes, first);
    memcpy(buffer, bytes + first, count - first);
    used += count;
    within_line = bytes[count - 1] != '\n';
}

static void end_dropping(void) {
    char notice[NOTICE_BYTES];
    int length = snprintf(notice, sizeof notice, "%smatriarch-relay: %zu lines of this log were lost here, because the log destination was too slow\n",
                          within_line ? "\n" : "", dropped_lines);
    append(notice, (size_t)length);
    dropping = false;
    dropped_lines = 0;
}

static void accept_input(const char *bytes, size_t count) {
    if (!dropping && used + count > BUFFER_BYTES) {
        struct timespec deadline;
        clock_gettime(CLOCK_MONOTONIC, &deadline);
        deadline.tv_sec += WAIT_SECONDS;
        while (used > BUFFER_BYTES - RESUME_BYTES && pthread_cond_timedwait(&changed, &mutex, &deadline) == 0) continue;
        dropping = used > BUFFER_BYTES - RESUME_BYTES;
    }
    if (dropping) {
        for (size_t i = 0; i < count; i++) dropped_lines += bytes[i] == '\n';
    } else {
        append(bytes, count);
    }
}

static void *read_input(void *unused) {
    static char chunk[CHUNK_BYTES];
    for (bool ended = false; !ended;) {
        ssize_t count = read(STDIN_FILENO, chunk, sizeof chunk);
        ended = count == 0 || (count < 0 && errno != EINTR);
        pthread_mutex_lock(&mutex);
        if (count > 0) accept_input(chunk, (size_t)count);
        input_ended = ended;
        pthread_cond_broadcast(&changed);
        pthread_mutex_unlock(&mutex);
    }
    alarm(LINGER_SECONDS);
    return unused;
}

/* Returns how many bytes are done with. Bytes for a destination that is gone are discarded. */
static size_t write_some(const char *bytes, size_t count) {
    /* The daemon writes to the same destination, and its lines should not land inside one of these. */
    const char *line_end = memrchr(bytes, '\n', count);
    if (line_end) count = (size_t)(line_end - bytes) + 1;
    ssize_t written = write(STDERR_FILENO, bytes, count);
    if (written >= 0) return (size_t)written;
    if (errno == EAGAIN) poll(&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, -1);
    else if (errno != EINTR) return count;
    return 0;
}

static void write_output(void) {
    pthread_mutex_lock(&mutex);
    while (used > 0 || !input_ended) {
        if (used == 0) {
            /* An idle relay touches only the first pages of the buffer. */
            start = 0;
            pthread_cond_wait(&changed, &mutex);
            continue;
        }
        size_t count = used < BUFFER_BYTES - start ? used : BUFFER_BYTES - start;
        pthread_mutex_unlock(&mutex);
        count = write_some(buffer + start, count < PIPE_BUF ? count : PIPE_BUF);
        pthread_mutex_lock(&mutex);
        start = (start + count) % BUFFER_BYTES;
        used -= count;
        if (dropping && used <= BUFFER_BYTES / 2) end_dropping();
        pthread_cond_broadcast(&changed);
    }
    pthread_mutex_unlock(&mutex);
}

/* Writes one byte to "ready" when it relays. Signals for the whole service must not end the log before the server. */
static int relay(const int ends[2], int ready, char **command) {
    /* A search for the command line of the server must not find this process. */
    for (; *command; command++) memset(*command, 0, strlen(*command));
    static const int ignored[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGPIPE};
    for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++) signal(ignored[i], SIG_IGN);
    pthread_condattr_t attributes;
    pthread_t reader;
    if (setsid() < 0 || chdir("/") < 0 || dup2(ends[0], STDIN_FILENO) < 0 || close(ends[1]) < 0 || pthread_condattr_init(&attributes) ||
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC) || pthread_cond_init(&changed, &attributes) ||
        pthread_create(&reader, NULL, read_input, NULL) || write(ready, "", 1) != 1) {
        return 1;
    }
    close(STDOUT_FILENO);
    write_output();
    return 0;
}

/* Forks twice, because a postmaster would take an unknown child for a backend. */
static bool start_relay(const struct stat *destination, char **command) {
    int ends[2], ready[2];
    if (pipe2(ends, O_CLOEXEC) < 0 || pipe2(ready, O_CLOEXEC) < 0) return false;
    pid_t child = fork();
    if (child == 0) _exit(fork() == 0 ? relay(ends, ready[1], command) : 0);
    close(ready[1]);
    char byte;
    if (child < 0 || waitpid(child, NULL, 0) < 0 || read(ready[0], &byte, 1) != 1) return false;
    struct stat output;
    bool shared = fstat(STDOUT_FILENO, &output) == 0 && output.st_dev == destination->st_dev && output.st_ino == destination->st_ino;
    return dup2(ends[1], STDERR_FILENO) >= 0 && (!shared || dup2(ends[1], STDOUT_FILENO) >= 0);
}

static int limit_running(int pid) {
    struct timeval timeout = {.tv_usec = SEND_TIMEOUT_MICROS};
    int process = (int)syscall(SYS_pidfd_open, pid, 0);
    int output = process < 0 ? -1 : (int)syscall(SYS_pidfd_getfd, process, STDERR_FILENO, 0);
    if (output >= 0 && setsockopt(output, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) == 0) return 0;
    fprintf(stderr, "%s\n", strerror(errno));
    return 1;
}

int main(int count, char **arguments) {
    if (count < 2) {
        fputs("matriarch-relay: the matriarch daemon starts this program. Do not run it manually.\n", stderr);
        return 2;
    }
    if (count == 3 && strcmp(arguments[1], "--running") == 0) return limit_running(atoi(arguments[2]));
    struct stat destination;
    if (fstat(STDERR_FILENO, &destination) == 0 && !start_relay(&destination, arguments + 1)) {
        fputs("matriarch-relay: could not start the relay process; the output goes directly to the log\n", stderr);
    }
    execvp(arguments[1], arguments + 1);
    fprintf(stderr, "matriarch-relay: could not run \"%s\": %s\n", arguments[1], strerror(errno));
    return 127;
}
