/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The control characters of ISO 6429 are the bytes below 0x20, 0x7f, and in UTF-8 the pairs 0xc2
 * 0x80 to 0xc2 0x9f. A carriage return before a newline passes, because Windows ends lines that
 * way. Writing allocates no memory, because the code under test prints through a guard too. */
#include "sim/base/guard.h"

#include "sim/base/base.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#define PAIR_FIRST 0xc2

static void flush_buffer(struct guard *guard)
{
    const char *at = guard->buffer;
    if (guard->target != NULL) {
        guard->is_fine = fwrite(at, 1, guard->length, guard->target) == guard->length;
        guard->length = 0;
    }
    while (guard->length > 0 && guard->is_fine) {
        const ssize_t wrote = write(guard->descriptor, at, guard->length);
        if (wrote > 0) {
            at += wrote;
            guard->length -= (size_t)wrote;
        } else {
            guard->is_fine = wrote < 0 && errno == EINTR;
        }
    }
    guard->length = 0;
}

static void put(struct guard *guard, const char *bytes, size_t size)
{
    if (guard->length + size > sizeof(guard->buffer)) {
        flush_buffer(guard);
    }
    memcpy(guard->buffer + guard->length, bytes, size);
    guard->length += size;
}

static bool is_control(unsigned char byte)
{
    return (byte < 0x20 && byte != '\n' && byte != '\t') || byte == 0x7f;
}

static void show(struct guard *guard, unsigned char byte)
{
    char shown[8];
    (void)snprintf(shown, sizeof(shown), "\\x%02x", (unsigned)byte);
    put(guard, shown, strlen(shown));
}

static void put_byte(struct guard *guard, unsigned char byte)
{
    const unsigned char held = guard->held;
    const bool is_pair = held == PAIR_FIRST && byte >= 0x80 && byte < 0xa0;
    guard->held = byte == PAIR_FIRST || byte == '\r' ? byte : 0;
    if (held == '\r' && byte != '\n') {
        show(guard, held);
    } else if (held != 0 && !is_pair) {
        put(guard, (const char *)&held, 1);
    }
    if (guard->held != 0) {
        return;
    }
    if (is_pair || is_control(byte)) {
        show(guard, byte);
    } else {
        put(guard, (const char *)&byte, 1);
    }
}

static ssize_t on_write(void *cookie, const char *data, size_t size)
{
    struct guard *guard = cookie;
    guard->is_fine = true;
    for (size_t i = 0; i < size; i++) {
        put_byte(guard, (unsigned char)data[i]);
    }
    flush_buffer(guard);
    return guard->is_fine ? (ssize_t)size : 0;
}

FILE *guard_open(struct guard *guard, int buffering)
{
    const cookie_io_functions_t functions = {.write = on_write};
    FILE *file = fopencookie(guard, "w", functions);
    ASSERT(file != NULL);
    (void)setvbuf(file, NULL, buffering, buffering == _IONBF ? 0 : BUFSIZ);
    return file;
}
