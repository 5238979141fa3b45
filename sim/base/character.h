/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * UTF-8 encoding of a code point. */
#ifndef SQUALL_BASE_CHARACTER_H
#define SQUALL_BASE_CHARACTER_H

#include <stddef.h>
#include <stdint.h>

/* Writes the code point as 1 to 4 bytes of UTF-8, without a NUL. Returns the number of bytes. */
static inline size_t character_encode(uint32_t code, char *out)
{
    static const unsigned char leads[] = {0, 0, 0xc0, 0xe0, 0xf0};
    const size_t length = code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    for (size_t at = length - 1; at > 0; at--) {
        out[at] = (char)(0x80 | (code & 0x3f));
        code >>= 6;
    }
    out[0] = (char)(leads[length == 1 ? 0 : length] | code);
    return length;
}

#endif
