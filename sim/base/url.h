/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves links and redirections to the target of an HTTP request (RFC 3986, 5.2), and encodes
 * the parts of a URL. */
#ifndef SQUALL_BASE_URL_H
#define SQUALL_BASE_URL_H

#include "sim/base/text.h"

/* Appends the path and query of `url`, which may be relative to the request target `base`. Any text
 * is allowed. Its host and fragment are dropped, and its spaces are escaped. */
void url_add_target(struct text *target, const char *url, const char *base);

/* Appends the text with %XX for each byte that is not unreserved (RFC 3986, 2.3). */
void url_add_encoded(struct text *out, const char *text);
/* The inverse. A plus sign stays. */
void url_add_decoded(struct text *out, const char *text);

#endif
