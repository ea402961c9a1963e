/*
 * slow-fsync DELAY_FILE COMMAND...
 *
 * Runs the command, and delays the fsync and fdatasync calls of it and of its descendants. The file
 * has the line "MILLISECONDS PREFIX", and is read at each call. Only a call on a path that begins
 * with the prefix is delayed. Needs root and Linux 5.19.
 *
 * This uses seccomp_unotify(2) rather than LD_PRELOAD, because etcd does not call the C library.
 * The process that serves the calls outlives the command, and must be killed.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <limits.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <pthread.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static const char *delay_file;
static int listener;

static void intercept_calls(void) {
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF),
    };
    struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
    /* As on a slow disk, a signal handler does not interrupt the wait. */
    unsigned flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    listener = syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &program);
    if (listener < 0) {
        err(1, "could not install the seccomp filter");
    }
}

/* False if the caller was killed, or if it has passed a bad descriptor. */
static int has_prefix(const struct seccomp_notif *call, const char *prefix) {
    char link[64];
    char path[PATH_MAX] = "";
    snprintf(link, sizeof link, "/proc/%u/fd/%d", call->pid, (int) call->data.args[0]);
    return readlink(link, path, sizeof path - 1) > 0 && strncmp(path, prefix, strlen(prefix)) == 0;
}

static void *delay_call(void *argument) {
    struct seccomp_notif *call = argument;
    long millis;
    char prefix[1024];
    FILE *file = fopen(delay_file, "r");
    if (file == NULL || fscanf(file, "%ld %1023[^\n]", &millis, prefix) != 2) {
        err(1, "could not read \"%s\"", delay_file);
    }
    fclose(file);
    if (millis > 0 && has_prefix(call, prefix)) {
        struct timespec delay = {millis / 1000, millis % 1000 * 1000000};
        nanosleep(&delay, NULL);
    }
    struct seccomp_notif_resp response = {.id = call->id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
    /* ENOENT means that the caller was killed. */
    if (ioctl(listener, SECCOMP_IOCTL_NOTIF_SEND, &response) != 0 && errno != ENOENT) {
        err(1, "could not continue a call");
    }
    free(call);
    return NULL;
}

static _Noreturn void serve_calls(void) {
    for (;;) {
        struct seccomp_notif *call = calloc(1, sizeof *call);
        pthread_t thread;
        if (ioctl(listener, SECCOMP_IOCTL_NOTIF_RECV, call) != 0) {
            if (errno != ENOENT && errno != EINTR) {
                err(1, "could not receive a call");
            }
            free(call);
        } else if (pthread_create(&thread, NULL, delay_call, call) != 0 || pthread_detach(thread) != 0) {
            errx(1, "could not start a thread");
        }
    }
}

int main(int argc, char **argv) {
    if (argc < 3) {
        errx(2, "usage: slow-fsync DELAY_FILE COMMAND...");
    }
    delay_file = argv[1];
    intercept_calls();
    /* Two forks, so that the command keeps this process ID and gets no unknown child. */
    pid_t child = fork();
    if (child == 0) {
        pid_t server = fork();
        if (server == 0) {
            serve_calls();
        }
        _exit(server < 0);
    }
    int status;
    if (child < 0 || waitpid(child, &status, 0) < 0 || status != 0) {
        errx(1, "could not fork");
    }
    execvp(argv[2], argv + 2);
    err(1, "could not run \"%s\"", argv[2]);
}
