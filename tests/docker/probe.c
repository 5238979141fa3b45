/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes one kind of system call in a container, and prints the result or the name of the error.
 * BusyBox's commands hide error codes, retry, and fall back to other calls. */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/io_uring.h>
#include <netdb.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PATIENCE_MS 15000

static char text[4096];

static const char *outcome(bool is_ok)
{
    return is_ok ? "ok" : strerrorname_np(errno);
}

static struct addrinfo *look_up(const char *name, const char *port, int family)
{
    const struct addrinfo hints = {.ai_family = family, .ai_socktype = SOCK_STREAM};
    struct addrinfo *found = NULL;
    return getaddrinfo(name, port, &hints, &found) == 0 ? found : NULL;
}

static bool await(int descriptor, short events, int timeout_ms)
{
    return poll(&(struct pollfd){.fd = descriptor, .events = events}, 1, timeout_ms) == 1;
}

static const char *receive(int descriptor, int timeout_ms)
{
    if (!await(descriptor, POLLIN, timeout_ms)) {
        return "silent";
    }
    const ssize_t size = read(descriptor, text, sizeof(text) - 1);
    if (size <= 0) {
        return size == 0 ? "end-of-file" : outcome(false);
    }
    text[size] = '\0';
    return text;
}

/* Tries only the first address. The result is the server's greeting, or the error. */
static const char *greet(char **words, int timeout_ms, int *descriptor)
{
    const struct addrinfo *first = look_up(words[0], words[1], AF_UNSPEC);
    if (first == NULL) {
        return "unknown-name";
    }
    *descriptor = socket(first->ai_family, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (connect(*descriptor, first->ai_addr, first->ai_addrlen) != 0 && errno != EINPROGRESS) {
        return outcome(false);
    }
    return await(*descriptor, POLLOUT, timeout_ms) ? receive(*descriptor, timeout_ms) : "no-answer";
}

/* connect HOST PORT MILLISECONDS */
static const char *probe_connect(char **words)
{
    int descriptor = -1;
    return greet(words, (int)strtol(words[2], NULL, 10), &descriptor);
}

/* hold HOST PORT FILE: creates the file once it is connected, and tells how the connection ends. */
static const char *probe_hold(char **words)
{
    int descriptor = -1;
    const char *greeting = greet(words, PATIENCE_MS, &descriptor);
    return greeting == text && creat(words[2], 0600) >= 0 ? receive(descriptor, -1) : greeting;
}

/* serve ADDRESS PORT GREETING: leaves all connections open. */
static const char *probe_serve(char **words)
{
    const struct addrinfo *own = look_up(words[0], words[1], AF_INET);
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (own == NULL || bind(listener, own->ai_addr, own->ai_addrlen) != 0 ||
        listen(listener, 64) != 0) {
        return outcome(false);
    }
    for (int peer = 0; peer >= 0;) {
        peer = accept(listener, NULL, NULL);
        (void)send(peer, words[2], strlen(words[2]), MSG_NOSIGNAL);
    }
    return outcome(false);
}

/* bind ADDRESS PORT */
static const char *probe_bind(char **words)
{
    const struct addrinfo *own = look_up(words[0], words[1], AF_UNSPEC);
    if (own == NULL) {
        return "unknown-name";
    }
    return outcome(bind(socket(own->ai_family, SOCK_STREAM, 0), own->ai_addr, own->ai_addrlen) ==
                   0);
}

/* resolve NAME: all addresses, in the order of getaddrinfo. */
static const char *probe_resolve(char **words)
{
    const struct addrinfo *all = look_up(words[0], NULL, AF_UNSPEC);
    for (const struct addrinfo *one = all; one != NULL; one = one->ai_next) {
        if (getnameinfo(one->ai_addr, one->ai_addrlen, text, sizeof(text), NULL, 0,
                        NI_NUMERICHOST) == 0) {
            puts(text);
        }
    }
    return all == NULL ? "unknown-name" : NULL;
}

/* reverse NAME: the name of its first address. */
static const char *probe_reverse(char **words)
{
    const struct addrinfo *first = look_up(words[0], NULL, AF_INET);
    const bool is_found = first != NULL && getnameinfo(first->ai_addr, first->ai_addrlen, text,
                                                       sizeof(text), NULL, 0, NI_NAMEREQD) == 0;
    return is_found ? text : "unknown-name";
}

/* read PATH, where `-` is standard input. */
static const char *probe_read(char **words)
{
    const int descriptor = strcmp(words[0], "-") == 0 ? STDIN_FILENO : open(words[0], O_RDONLY);
    return descriptor < 0 ? outcome(false) : receive(descriptor, 500);
}

/* write PATH KIB: appends zeros. */
static const char *probe_write(char **words)
{
    static char zeros[1 << 20];
    const int descriptor = open(words[0], O_WRONLY | O_CREAT | O_APPEND, 0644);
    ssize_t size = descriptor;
    for (size_t left = strtoul(words[1], NULL, 10) * 1024; size >= 0 && left > 0;
         left -= (size_t)size) {
        size = write(descriptor, zeros, left < sizeof(zeros) ? left : sizeof(zeros));
    }
    return outcome(size >= 0);
}

/* execute PATH: the program prints the result. */
static const char *probe_execute(char **words)
{
    return outcome(execv(words[0], words) == 0);
}

/* rename OLD NEW */
static const char *probe_rename(char **words)
{
    return outcome(rename(words[0], words[1]) == 0);
}

/* nice VALUE */
static const char *probe_nice(char **words)
{
    return outcome(setpriority(PRIO_PROCESS, 0, (int)strtol(words[0], NULL, 10)) == 0);
}

/* ring ENTRIES: creates an io_uring. */
static const char *probe_ring(char **words)
{
    struct io_uring_params parameters = {0};
    return outcome(syscall(SYS_io_uring_setup, strtoul(words[0], NULL, 10), &parameters) >= 0);
}

/* files MOST: the highest descriptor that it can open, and why there is no higher one. */
static const char *probe_files(char **words)
{
    const long most = strtol(words[0], NULL, 10);
    int highest = -1;
    int next = 0;
    while (highest < most && (next = open("/dev/null", O_RDONLY)) >= 0) {
        highest = next;
    }
    (void)snprintf(text, sizeof(text), "%d %s", highest, outcome(next >= 0));
    return text;
}

int main(int count, char **words)
{
    static const struct {
        const char *name;
        int arguments;
        const char *(*run)(char **words);
    } probes[] = {
        {"connect", 3, probe_connect}, {"hold", 3, probe_hold},       {"serve", 3, probe_serve},
        {"bind", 2, probe_bind},       {"resolve", 1, probe_resolve}, {"reverse", 1, probe_reverse},
        {"read", 1, probe_read},       {"write", 2, probe_write},     {"execute", 1, probe_execute},
        {"rename", 2, probe_rename},   {"nice", 1, probe_nice},       {"ring", 1, probe_ring},
        {"files", 1, probe_files},
    };
    for (size_t i = 0; i < sizeof(probes) / sizeof(probes[0]); i++) {
        if (count == probes[i].arguments + 2 && strcmp(words[1], probes[i].name) == 0) {
            const char *result = probes[i].run(words + 2);
            return result != NULL && puts(result) < 0;
        }
    }
    return 2;
}
