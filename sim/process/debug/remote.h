/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Starts gdb, and exchanges the packets of its remote protocol over a Unix socket. */
#ifndef SQUALL_PROCESS_DEBUG_REMOTE_H
#define SQUALL_PROCESS_DEBUG_REMOTE_H

#include "sim/base/err.h"
#include "sim/base/text.h"

#include <sys/types.h>

#define REMOTE_PACKET_BYTES 0x20000

struct remote {
    pid_t gdb;            /* 0: it has not started */
    int socket;           /* -1: the connection has ended */
    bool has_local_files; /* set before remote_open; false: gdb reads all files through squall */
    bool acknowledges;
    bool is_interrupted; /* Ctrl-C has crossed a stop, such as that of a false condition */
    size_t input_at;
    size_t input_size;
    char input[4096];
    char packet[REMOTE_PACKET_BYTES + 1];
};

/* gdb connects, runs the commands, and reads further ones from standard input. `commands` ends with
 * NULL. squall ignores Ctrl-C from now on. */
[[nodiscard]] bool remote_open(struct remote *remote, const char *const *commands, struct err *err);
/* Ends the connection after gdb has, and waits until gdb exits. */
void remote_close(struct remote *remote);
/* Waits for a packet, which is valid until the next call. NULL: gdb has disconnected. */
const char *remote_receive(struct remote *remote);
void remote_send(struct remote *remote, const struct text *packet);
/* While the process runs: has the user pressed Ctrl-C, or has gdb disconnected? */
bool remote_is_interrupted(struct remote *remote);

void remote_add_hex(struct text *packet, const void *data, size_t size);
void remote_add_binary(struct text *packet, const void *data, size_t size);
/* These read from `*at`, and skip one separator. remote_take_hex returns the number of bytes. */
uint64_t remote_take_number(const char **at);
size_t remote_take_hex(const char **at, void *data, size_t size);
/* Skips the prefix, if the text has it. */
bool remote_take(const char **at, const char *prefix);

#endif
