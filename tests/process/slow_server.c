/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A server for tests/cli/verdicts/programs_recovery.sh. A child process answers Redis GET commands
 * on one connection, in order. The argument is the time per command, in milliseconds. */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define PORT 6379

static int serve(int connection, long service_ms)
{
    static const char nil[] = "$-1\r\n";
    FILE *commands = fdopen(connection, "r");
    char line[64];
    while (commands != NULL && fgets(line, sizeof(line), commands) != NULL) {
        usleep((useconds_t)service_ms * 1000);
        if (write(connection, nil, sizeof(nil) - 1) < 0) {
            break;
        }
    }
    return 1;
}

int main(int count, char **words)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (count != 2 || listener < 0 ||
        bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 1) != 0) {
        return 2;
    }
    if (fork() == 0) {
        const int connection = accept(listener, NULL, NULL);
        return connection < 0 ? 2 : serve(connection, strtol(words[1], NULL, 10));
    }
    wait(NULL);
    return 1;
}
