/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Does what scenarios/servers/storage_client.py does, in a fraction of its CPU time. races.py uses
 * it for the many seeds of the repaired servers. */
#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#define LINE_SIZE  256
#define TIMEOUT_US 200000

static uint64_t member(const char *operation, const char *name)
{
    const char *at = strstr(operation, name);
    return at != NULL ? strtoull(at + strlen(name), NULL, 10) : 0;
}

/* Replaces the request in `line` with the response. Returns the type of the outcome. */
static const char *call(int connection, const struct addrinfo *server, char line[LINE_SIZE])
{
    const struct timeval timeout = {.tv_usec = TIMEOUT_US};
    setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
    setsockopt(connection, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
    if (connect(connection, server->ai_addr, server->ai_addrlen) != 0) {
        return errno == ECONNREFUSED ? "fail" : "info";
    }
    ssize_t got = send(connection, line, strlen(line), MSG_NOSIGNAL);
    memset(line, 0, LINE_SIZE);
    for (size_t length = 0; got > 0 && strchr(line, '\n') == NULL; length += (size_t)got) {
        got = read(connection, line + length, LINE_SIZE - 1 - length);
    }
    return got > 0 ? "ok" : "info";
}

int main(void)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    struct addrinfo *server = NULL;
    char operation[LINE_SIZE];
    if (getaddrinfo("db-1", "7000", &hints, &server) != 0) {
        return 1;
    }
    while (fgets(operation, sizeof(operation), stdin) != NULL) {
        const bool is_write = strstr(operation, "\"write\"") != NULL;
        const uint64_t key = member(operation, "\"key\":");
        char line[LINE_SIZE];
        if (is_write) {
            (void)snprintf(line, sizeof(line), "SET %" PRIu64 " %" PRIu64 "\n", key,
                           member(operation, "\"value\":"));
        } else {
            (void)snprintf(line, sizeof(line), "GET %" PRIu64 "\n", key);
        }
        const int connection = socket(AF_INET, SOCK_STREAM, 0);
        const char *type = call(connection, server, line);
        close(connection);
        const bool has_value = !is_write && strcmp(type, "ok") == 0 && strcmp(line, "nil\n") != 0;
        line[strcspn(line, "\n")] = '\0';
        printf("{\"id\":%" PRIu64 ",\"type\":\"%s\",\"value\":%s}\n", member(operation, "\"id\":"),
               type, has_value ? line : "null");
        (void)fflush(stdout);
    }
    freeaddrinfo(server);
    return 0;
}
