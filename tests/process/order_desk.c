/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A small HTTP service in two tiers, for the tests of stories. `order_desk back` takes 150 ms per
 * request, and appends its request line to the file "orders". `order_desk front` passes each
 * request on to back-1, and answers 502 if that fails. If the variable REPAIRED is 1, the front
 * retries, and the back stores each line only once. */
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define MESSAGE_SIZE 1024
#define TAIL         "\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"

static bool is_front;
static bool is_repaired;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static bool read_message(int fd, char message[MESSAGE_SIZE])
{
    size_t length = 0;
    message[0] = '\0';
    while (strstr(message, "\r\n\r\n") == NULL) {
        const ssize_t size = read(fd, message + length, MESSAGE_SIZE - 1 - length);
        if (size <= 0) {
            return false;
        }
        length += (size_t)size;
        message[length] = '\0';
    }
    return true;
}

static bool write_message(int fd, const char *message)
{
    return write(fd, message, strlen(message)) == (ssize_t)strlen(message);
}

static bool forward(const char *request)
{
    const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
    struct addrinfo *address = NULL;
    char response[MESSAGE_SIZE];
    if (getaddrinfo("back-1", "8080", &hints, &address) != 0) {
        return false;
    }
    const int fd = socket(AF_INET, SOCK_STREAM, 0);
    const bool is_done = connect(fd, address->ai_addr, address->ai_addrlen) == 0 &&
                         write_message(fd, request) && read_message(fd, response);
    close(fd);
    freeaddrinfo(address);
    return is_done;
}

static bool store(const char *request)
{
    const int length = (int)strcspn(request, "\r");
    char line[MESSAGE_SIZE];
    bool is_known = false;
    pthread_mutex_lock(&lock);
    FILE *file = fopen("orders", "a+");
    while (file != NULL && is_repaired && fgets(line, sizeof(line), file) != NULL) {
        is_known = is_known || strncmp(line, request, (size_t)length) == 0;
    }
    const bool is_stored =
        file != NULL && (is_known || fprintf(file, "%.*s\n", length, request) > 0);
    const bool is_closed = file != NULL && fclose(file) == 0;
    pthread_mutex_unlock(&lock);
    usleep(150000);
    return is_stored && is_closed;
}

static void *serve(void *argument)
{
    const int fd = *(int *)argument;
    char request[MESSAGE_SIZE];
    free(argument);
    if (read_message(fd, request)) {
        bool is_done = is_front ? forward(request) : store(request);
        while (!is_done && is_front && is_repaired) {
            usleep(20000);
            is_done = forward(request);
        }
        (void)write_message(fd, is_done ? "HTTP/1.1 200 OK" TAIL : "HTTP/1.1 502 Bad Gateway" TAIL);
    }
    close(fd);
    return NULL;
}

int main(int argc, char **argv)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(8080)};
    const char *repaired = getenv("REPAIRED");
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    is_front = argc > 1 && strcmp(argv[1], "front") == 0;
    is_repaired = repaired != NULL && strcmp(repaired, "1") == 0;
    if (signal(SIGPIPE, SIG_IGN) == SIG_ERR ||
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
        bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 64) != 0) {
        return 1;
    }
    for (;;) {
        pthread_t thread;
        int *fd = malloc(sizeof(*fd));
        if (fd == NULL) {
            return 1;
        }
        *fd = accept(listener, NULL, NULL);
        if (pthread_create(&thread, NULL, serve, fd) != 0) {
            free(fd);
            return 1;
        }
        pthread_detach(thread);
    }
}
