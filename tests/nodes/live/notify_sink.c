/* SPDX-License-Identifier: Apache-2.0 */
/* Plays systemd in tests: prints each datagram that arrives at the Unix socket
 * /PATH or @NAME. */
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

int
main(int argc, char **argv)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, SOCK_DGRAM, 0);
    char text[256] = "listening";
    size_t length;

    snprintf(address.sun_path, sizeof address.sun_path, "%s", argv[argc - 1]);
    length = offsetof(struct sockaddr_un, sun_path) + strlen(address.sun_path);
    if (address.sun_path[0] == '@') {
        address.sun_path[0] = '\0';
    }
    if (bind(fd, (struct sockaddr *)&address, (socklen_t)length) != 0) {
        perror("notify_sink");
        return 1;
    }
    for (ssize_t size = (ssize_t)strlen(text); size >= 0;
         size = recv(fd, text, sizeof text, 0)) {
        printf("%.*s\n", (int)size, text);
        fflush(stdout);
    }
    return 1;
}
