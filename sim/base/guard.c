/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The control characters of ISO 6429 are the bytes below 0x20, 0x7f, and in UTF-8 the pairs 0xc2
 * 0x80 to 0xc2 0x9f. A carriage return before a newline passes, because Windows ends lines that
 * way. Unicode's bidirectional controls and line separators would reorder or break a line, so they
 * count as well. Writing allocates no memory, because the code under test prints through a guard
 * too. */
#include "sim/base/guard.h"

#include "sim/base/base.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#define PAIR_FIRST   0xc2
#define TRIPLE_FIRST 0xe2 /* of U+2000 to U+2FFF */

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

static bool is_layout_control(uint32_t code)
{
    return code == 0x200e || code == 0x200f || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

/* Holds the first two bytes of a character that may be a layout control. */
static void filter_byte(struct guard *guard, unsigned char byte)
{
    const bool continues = guard->triple_size > 0 && (byte & 0xc0) == 0x80;
    if (continues && guard->triple_size == 1) {
        guard->triple[guard->triple_size++] = byte;
        return;
    }
    const uint32_t code = 0x2000U | (guard->triple[1] & 0x3fU) << 6 | (byte & 0x3fU);
    const bool is_shown = continues && is_layout_control(code);
    char shown[8] = "";
    if (is_shown) {
        (void)snprintf(shown, sizeof(shown), "\\u%04x", (unsigned)code);
    }
    const unsigned char *held = is_shown ? (const unsigned char *)shown : guard->triple;
    for (size_t i = 0; i < (is_shown ? strlen(shown) : guard->triple_size); i++) {
        put_byte(guard, held[i]);
    }
    guard->triple[0] = byte;
    guard->triple_size = byte == TRIPLE_FIRST;
    if (!is_shown && byte != TRIPLE_FIRST) {
        put_byte(guard, byte);
    }
}

static ssize_t on_write(void *cookie, const char *data, size_t size)
{
    struct guard *guard = cookie;
    guard->is_fine = true;
    for (size_t i = 0; i < size; i++) {
        filter_byte(guard, (unsigned char)data[i]);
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
