/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Escapes terminal output, so that text from users, models and files cannot control the
 * terminal. */
#ifndef SQUALL_CLI_TERMINAL_H
#define SQUALL_CLI_TERMINAL_H

/* From now on stdout and stderr show control characters as text, "\x1b", except newlines and
 * tabs. */
void terminal_guard(void);

#endif
