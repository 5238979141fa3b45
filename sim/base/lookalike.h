/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unicode lookalikes that keyboards, office programs and web pages substitute for ASCII: no-break
 * spaces, typographic quotes, dashes, full-width letters. */
#ifndef SQUALL_BASE_LOOKALIKE_H
#define SQUALL_BASE_LOOKALIKE_H

#include <stddef.h>
#include <stdint.h>

struct lookalike {
    uint32_t code;    /* code point */
    size_t size;      /* length in bytes */
    const char *name; /* "no-break space" */
    char ascii[4];    /* ASCII equivalent; "" for an invisible character */
};

/* Is there a lookalike at `at`? */
bool lookalike_at(const char *at, struct lookalike *found);
/* Copies `text`, replacing each lookalike with its ASCII equivalent. False: the result does not fit
 * in `size` bytes. */
bool lookalike_fold(const char *text, char *out, size_t size);
/* As lookalike_fold, and also strips surrounding spaces and quotation marks. Returns a pointer into
 * `out`, or `text` itself if nothing changes or the result does not fit. */
const char *lookalike_tidy(const char *text, char *out, size_t size);

#endif
