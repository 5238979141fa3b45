/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * POSIX extended regular expressions from the options, matched against log lines. */
#ifndef SQUALL_PROCESS_PATTERN_H
#define SQUALL_PROCESS_PATTERN_H

#include <stdbool.h>

/* Returns NULL if the pattern is valid, else the reason. The text is valid until the next call. */
const char *pattern_error(const char *pattern);
/* True if the pattern matches a part of the line. An invalid pattern matches nothing. */
bool pattern_matches(const char *pattern, const char *line);

#endif
