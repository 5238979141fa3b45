/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file is read in pieces of a multiple of three bytes, so that only the last one is padded. */
#include "reports/html/data_uri.h"

#include "sim/base/base.h"
#include "sim/base/order.h"

#include <errno.h>
#include <resolv.h>
#include <stdio.h>
#include <string.h>

#define PIECE 3072 /* bytes */

void base64_add(struct text *out, const unsigned char *bytes, size_t size)
{
    ASSERT(bytes != NULL || size == 0);
    for (size_t at = 0; at < size; at += PIECE) {
        char encoded[PIECE / 3 * 4 + 1];
        const int length =
            b64_ntop(bytes + at, min_u64(size - at, PIECE), encoded, sizeof(encoded));
        ASSERT(length > 0);
        text_add_bytes(out, encoded, (size_t)length);
    }
}

bool data_uri_add(struct text *out, const char *type, const char *path, struct err *err)
{
    unsigned char piece[PIECE];
    FILE *file = fopen(path, "rb");
    if (file == NULL) {
        return err_set(err, ERR_SYSTEM, "reading '%.700s': %s", path, strerror(errno));
    }
    text_printf(out, "data:%s;base64,", type);
    size_t size = fread(piece, 1, sizeof(piece), file);
    while (size > 0) {
        base64_add(out, piece, size);
        size = fread(piece, 1, sizeof(piece), file);
    }
    const bool is_read = ferror(file) == 0;
    (void)fclose(file);
    return is_read || err_set(err, ERR_SYSTEM, "reading '%.700s' failed", path);
}
