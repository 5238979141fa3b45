/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * POSIX extended regular expressions from the options, matched against log lines. */
#ifndef SQUALL_PROCESS_PATTERN_H
#define SQUALL_PROCESS_PATTERN_H

/* True if the pattern matches a part of the line. An invalid pattern matches nothing. */
bool pattern_matches(const char *pattern, const char *line);

#endif
