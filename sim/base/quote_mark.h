/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The delimiter between the message of a violation and the program's output that follows it. */
#ifndef SQUALL_BASE_QUOTE_MARK_H
#define SQUALL_BASE_QUOTE_MARK_H

/* Starts each quoted line. */
#define PROGRAM_QUOTE_MARK "\n      | "

#endif
