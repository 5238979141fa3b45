/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario parser replaces ./NAME in a shell command with an expression that falls back to the
 * file next to the scenario (sim/input/shell_scripts.h). */
#ifndef SQUALL_BASE_SCRIPT_MARK_H
#define SQUALL_BASE_SCRIPT_MARK_H

/* This text precedes the file's absolute path, which is in single quotes. */
#define SCRIPT_MARK " || printf %s "

#endif
