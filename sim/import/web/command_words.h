/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits pasted commands into words, with the quoting of bash, PowerShell or Windows' cmd. It runs
 * and expands nothing. */
#ifndef SQUALL_IMPORT_COMMAND_WORDS_H
#define SQUALL_IMPORT_COMMAND_WORDS_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

/* Appends the words of the first command to `words` (const char *), and moves `*text` behind it.
 * Returns why the command cannot be read, or NULL. Lines must end with '\n' alone. */
const char *command_words_next(const char **text, struct vec *words, struct arena *arena);

#endif
