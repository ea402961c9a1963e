/*
 * matriarch-notify PROGRAM ARGUMENT...: becomes PROGRAM, with standard input connected to the socket that NOTIFY_SOCKET names.
 *
 * By default, systemd accepts notifications only from a service's main process. Java cannot open a Unix datagram socket, and the only
 * inherited descriptors that it can write to are the three standard ones.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int connect_stdin(const char *name) {
    struct sockaddr_un manager = {.sun_family = AF_UNIX};
    size_t length = strlen(name);
    if (length < 2 || length >= sizeof manager.sun_path || (name[0] != '/' && name[0] != '@')) {
        errno = EINVAL;
        return -1;
    }
    memcpy(manager.sun_path, name, length);
    /* An address in the abstract namespace. */
    if (name[0] == '@') manager.sun_path[0] = '\0';
    socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
    int to = socket(AF_UNIX, SOCK_DGRAM, 0);
    if (to < 0 || connect(to, (struct sockaddr *)&manager, size) < 0 || dup2(to, STDIN_FILENO) < 0) return -1;
    return to == STDIN_FILENO ? 0 : close(to);
}

int main(int count, char **arguments) {
    const char *name = getenv("NOTIFY_SOCKET");
    if (count < 2 || !name) {
        fputs("matriarch-notify: the matriarch launcher starts this program. Do not run it manually.\n", stderr);
        return 2;
    }
    if (connect_stdin(name) < 0) {
        fprintf(stderr, "matriarch-notify: could not connect to NOTIFY_SOCKET \"%s\": %s\n", name, strerror(errno));
        unsetenv("NOTIFY_SOCKET");
    }
    execv(arguments[1], arguments + 1);
    fprintf(stderr, "matriarch-notify: could not run \"%s\": %s\n", arguments[1], strerror(errno));
    return 1;
}
