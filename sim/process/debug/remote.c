/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The socket lies in a private directory, which exists only until gdb has connected. */
#include "sim/process/debug/remote.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/vec.h"
#include "sim/process/arch/debug.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define INTERRUPT  3 /* the byte for Ctrl-C */
#define POLL_MS    100
#define NOT_FOUND  127
#define DIRECTORY  3 /* the descriptor through which gdb finds the socket */
#define SOCKET_END "gdb"

static const char digits[] = "0123456789abcdef";

/* ------------------------------------------------------------------------------------------ gdb */

/* The pipe hides a line for each file that gdb reads. */
[[noreturn]] static void become_gdb(const struct remote *remote, int directory,
                                    const char *const *commands)
{
    const char *const setup[] = {"set pagination off",
                                 "set confirm off",
                                 remote->has_local_files ? "set sysroot" : "set sysroot target:",
                                 "set remotetimeout 600",
                                 "set breakpoint pending on",
                                 "set print thread-events off",
                                 "pipe target remote /proc/self/fd/3/gdb | cat >/dev/null"};
    struct vec words;
    vec_init(&words, sizeof(char *), UINT32_MAX);
    vec_append_all(&words, (const char *[]){"gdb", "-q"}, 2);
    for (size_t i = 0; i < ARRAY_COUNT(setup); i++) {
        vec_append_all(&words, (const char *[]){"-ex", setup[i]}, 2);
    }
    for (; *commands != NULL; commands++) {
        vec_append_all(&words, (const char *[]){"-ex", *commands}, 2);
    }
    vec_push(&words);
    debug_allow_counter();
    (void)signal(SIGINT, SIG_DFL);
    if (dup2(directory, DIRECTORY) == DIRECTORY && fcntl(DIRECTORY, F_SETFD, 0) == 0) {
        closefrom(DIRECTORY + 1);
        execvp("gdb", words.items);
    }
    _exit(NOT_FOUND);
}

static bool accept_gdb(struct remote *remote, int listener, struct err *err)
{
    struct pollfd ready = {listener, POLLIN, 0};
    int status = 0;
    while (poll(&ready, 1, POLL_MS) <= 0) {
        if (waitpid(remote->gdb, &status, WNOHANG) != 0) {
            remote->gdb = 0;
            return err_system(err, MISTAKE_MISSING_TOOL,
                              WIFEXITED(status) && WEXITSTATUS(status) == NOT_FOUND
                                  ? "cannot start gdb. Install it with `apt-get install gdb`"
                                  : "gdb has exited before it connected to squall");
        }
    }
    remote->socket = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
    return remote->socket >= 0 ||
           err_system(err, MISTAKE_MISSING_TOOL, "cannot connect to gdb: %s", strerror(errno));
}

/* The path through /proc fits into a socket address, however long TMPDIR is. */
static bool start_in(struct remote *remote, int directory, const char *const *commands,
                     struct err *err)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    (void)snprintf(address.sun_path, sizeof(address.sun_path), "/proc/self/fd/%d/" SOCKET_END,
                   directory);
    const int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    bool is_started = listener >= 0 &&
                      bind(listener, (const struct sockaddr *)&address, sizeof(address)) == 0 &&
                      listen(listener, 1) == 0;
    (void)fflush(NULL);
    (void)signal(SIGINT, SIG_IGN);
    remote->gdb = is_started ? fork() : -1;
    if (remote->gdb == 0) {
        become_gdb(remote, directory, commands);
    }
    is_started = remote->gdb > 0 ? accept_gdb(remote, listener, err)
                                 : err_system(err, MISTAKE_MISSING_TOOL, "cannot start gdb: %s",
                                              strerror(errno));
    if (listener >= 0) {
        close(listener);
    }
    unlinkat(directory, SOCKET_END, 0);
    return is_started;
}

bool remote_open(struct remote *remote, const char *const *commands, struct err *err)
{
    const char *temporary = getenv("TMPDIR");
    char path[PATH_MAX];
    temporary = temporary != NULL && temporary[0] != '\0' ? temporary : "/tmp";
    (void)snprintf(path, sizeof(path), "%s/squall-gdb-XXXXXX", temporary);
    remote->socket = -1;
    remote->acknowledges = true;
    const int directory =
        mkdtemp(path) != NULL ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1;
    if (directory < 0) {
        return err_system(err, MISTAKE_MISSING_TOOL, "cannot create a socket for gdb in %s: %s",
                          temporary, strerror(errno));
    }
    const bool is_started = start_in(remote, directory, commands, err);
    close(directory);
    rmdir(path);
    return is_started;
}

void remote_close(struct remote *remote)
{
    struct text empty;
    text_init(&empty);
    (void)fflush(NULL);
    (void)signal(SIGINT, SIG_IGN);
    while (remote_receive(remote) != NULL) {
        remote_send(remote, &empty);
    }
    text_release(&empty);
    while (remote->gdb > 0 && waitpid(remote->gdb, NULL, 0) < 0 && errno == EINTR) {
    }
    remote->gdb = 0;
}

/* -------------------------------------------------------------------------------------- packets */

/* -1: nothing has arrived, or the connection has ended. */
static int next_byte(struct remote *remote, int flags)
{
    while (remote->input_at == remote->input_size && remote->socket >= 0) {
        const ssize_t size = recv(remote->socket, remote->input, sizeof(remote->input), flags);
        if (size > 0) {
            remote->input_at = 0;
            remote->input_size = (size_t)size;
        } else if (size < 0 && errno == EAGAIN) {
            break;
        } else if (size == 0 || errno != EINTR) {
            close(remote->socket);
            remote->socket = -1;
        }
    }
    return remote->input_at < remote->input_size ? (uint8_t)remote->input[remote->input_at++] : -1;
}

static void send_all(const struct remote *remote, const char *data, size_t size)
{
    while (size > 0 && remote->socket >= 0) {
        const ssize_t sent = send(remote->socket, data, size, MSG_NOSIGNAL);
        if (sent < 0 && errno != EINTR) {
            return;
        }
        data += sent > 0 ? sent : 0;
        size -= sent > 0 ? (size_t)sent : 0;
    }
}

/* The socket corrupts nothing, so checksums are not compared. */
const char *remote_receive(struct remote *remote)
{
    size_t size = 0;
    int byte = 0;
    while (byte >= 0 && byte != '$') {
        byte = next_byte(remote, 0);
        remote->is_interrupted = remote->is_interrupted || byte == INTERRUPT;
    }
    while ((byte = next_byte(remote, 0)) >= 0 && byte != '#') {
        remote->packet[size] = (char)byte;
        size += size < REMOTE_PACKET_BYTES ? 1 : 0;
    }
    remote->packet[size] = '\0';
    (void)next_byte(remote, 0);
    if (next_byte(remote, 0) < 0) {
        return NULL;
    }
    send_all(remote, "+", remote->acknowledges ? 1 : 0);
    return remote->packet;
}

void remote_send(struct remote *remote, const struct text *packet)
{
    const char *data = text_of(packet);
    const size_t size = strlen(data);
    uint8_t sum = 0;
    for (size_t i = 0; i < size; i++) {
        sum = (uint8_t)(sum + (uint8_t)data[i]);
    }
    const char end[] = {'#', digits[sum >> 4], digits[sum & 15]};
    send_all(remote, "$", 1);
    send_all(remote, data, size);
    send_all(remote, end, sizeof(end));
}

bool remote_is_interrupted(struct remote *remote)
{
    int byte = remote->is_interrupted ? INTERRUPT : 0;
    remote->is_interrupted = false;
    while (byte >= 0 && byte != INTERRUPT) {
        byte = next_byte(remote, MSG_DONTWAIT);
    }
    return byte == INTERRUPT || remote->socket < 0;
}

void remote_add_hex(struct text *packet, const void *data, size_t size)
{
    for (const uint8_t *at = data; size > 0; at++, size--) {
        const char pair[] = {digits[*at >> 4], digits[*at & 15]};
        text_add_bytes(packet, pair, sizeof(pair));
    }
}

/* Zeros are escaped too, so that a packet is a C string. */
void remote_add_binary(struct text *packet, const void *data, size_t size)
{
    char chunk[4096];
    size_t used = 0;
    for (const uint8_t *at = data; size > 0; at++, size--) {
        const bool is_escaped = *at == 0 || *at == '#' || *at == '$' || *at == '}' || *at == '*';
        chunk[used] = '}';
        used += is_escaped ? 1 : 0;
        chunk[used++] = (char)(is_escaped ? *at ^ 0x20 : *at);
        if (size == 1 || used >= sizeof(chunk) - 1) {
            text_add_bytes(packet, chunk, used);
            used = 0;
        }
    }
}

uint64_t remote_take_number(const char **at)
{
    char *end = NULL;
    const uint64_t number = strtoull(*at, &end, 16);
    *at = *end != '\0' ? end + 1 : end;
    return number;
}

size_t remote_take_hex(const char **at, void *data, size_t size)
{
    size_t count = 0;
    for (; count < size && isxdigit((uint8_t)(*at)[0]) && isxdigit((uint8_t)(*at)[1]); *at += 2) {
        const char pair[] = {(*at)[0], (*at)[1], '\0'};
        ((uint8_t *)data)[count++] = (uint8_t)strtoul(pair, NULL, 16);
    }
    *at += **at != '\0' ? 1 : 0;
    return count;
}

bool remote_take(const char **at, const char *prefix)
{
    const bool has_prefix = strncmp(*at, prefix, strlen(prefix)) == 0;
    *at += has_prefix ? strlen(prefix) : 0;
    return has_prefix;
}
