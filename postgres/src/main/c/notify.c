/*
 * matriarch-notify: passes each line of its standard input on to the service manager, as one message to the socket that NOTIFY_SOCKET
 * names. Java cannot send to such a socket. The daemon starts it, and it ends with its input.
 */
#define _GNU_SOURCE
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

int main(void) {
    struct sockaddr_un manager = {.sun_family = AF_UNIX};
    const char *name = getenv("NOTIFY_SOCKET");
    size_t length = name ? strlen(name) : 0;
    if (length < 2 || length >= sizeof manager.sun_path || (name[0] != '/' && name[0] != '@')) {
        fputs("matriarch-notify: NOTIFY_SOCKET is not a socket address. The matriarch daemon starts this program. Do not run it manually.\n", stderr);
        return 2;
    }
    memcpy(manager.sun_path, name, length);
    /* Such a name is in no file system. */
    if (name[0] == '@') manager.sun_path[0] = '\0';
    socklen_t size = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length);
    int to = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (to < 0) {
        perror("matriarch-notify: could not create socket");
        return 1;
    }
    char line[256];
    while (fgets(line, sizeof line, stdin)) {
        /* Nobody waits for a manager that does not read: one that is lost is followed by the next. */
        if (sendto(to, line, strcspn(line, "\n"), MSG_NOSIGNAL | MSG_DONTWAIT, (struct sockaddr *)&manager, size) < 0) perror("matriarch-notify: could not notify the service manager");
    }
    return 0;
}
