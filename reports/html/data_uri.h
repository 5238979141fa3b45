/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Embeds an image as a data URI (RFC 2397), so that the page is a single file. */
#ifndef SQUALL_REPORTS_DATA_URI_H
#define SQUALL_REPORTS_DATA_URI_H

#include "sim/base/err.h"
#include "sim/base/text.h"

/* "image/png" and a file's bytes as "data:image/png;base64,...". */
[[nodiscard]] bool data_uri_add(struct text *out, const char *type, const char *path,
                                struct err *err);
/* Adds bytes in base64 (RFC 4648), padded. */
void base64_add(struct text *out, const unsigned char *bytes, size_t size);

#endif
