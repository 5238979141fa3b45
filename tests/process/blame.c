/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Takes the steps that its arguments name, for tests of who is blamed for a failure. */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void use_socket(int is_server)
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(80),
                                        .sin_addr = {is_server ? 0 : htonl(0x0a000001)}};
    const int file = socket(AF_INET, SOCK_STREAM, 0);
    if (is_server ? bind(file, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
                        listen(file, 1) != 0
                  : connect(file, (const struct sockaddr *)&address, sizeof(address)) != 0) {
        exit(2);
    }
}

static void take(const char *step)
{
    if (strcmp(step, "call") == 0) {
        syscall(SYS_msgget, 0, 0);
    } else if (step[0] == '/') {
        (void)fopen(step, "r");
    } else if (strcmp(step, "work") == 0) {
        for (int i = 0; i < 500; i++) {
            (void)access(".", F_OK);
        }
    } else if (strcmp(step, "sleep") == 0) {
        sleep(1);
    } else if (strcmp(step, "listen") == 0 || strcmp(step, "connect") == 0) {
        use_socket(step[0] == 'l');
    } else if (strcmp(step, "hang") == 0) {
        pause();
    } else if (strcmp(step, "abort") == 0) {
        abort();
    } else {
        perror(step);
    }
}

int main(int count, char **steps)
{
    for (int i = 1; i < count; i++) {
        if (strcmp(steps[i], "again") == 0) {
            i = 0;
        } else if (strcmp(steps[i], "succeed") == 0) {
            return 0;
        } else {
            take(steps[i]);
        }
    }
    return 1;
}
