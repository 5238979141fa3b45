/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves links and redirections to the target of an HTTP request (RFC 3986, 5.2). */
#ifndef SQUALL_BASE_URL_H
#define SQUALL_BASE_URL_H

#include "sim/base/text.h"

/* Appends the path and query of `url`, which may be relative to the request target `base`. Any text
 * is allowed. Its host and fragment are dropped, and its spaces are escaped. */
void url_add_target(struct text *target, const char *url, const char *base);

#endif
