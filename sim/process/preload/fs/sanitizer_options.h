/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adjusts the options of a sanitizer's runtime, which includes Go's race detector. A runtime reads
 * its options from /proc/self/environ, so the program's own environment stays as it is.
 *
 * Reports go to the node's log, wherever the program sends its standard error. The leak check is
 * off, because it stops the program's threads with ptrace(2). */
#ifndef SQUALL_PRELOAD_SANITIZER_OPTIONS_H
#define SQUALL_PRELOAD_SANITIZER_OPTIONS_H

#include "sim/process/preload/fs/system_file.h"

/* Starts the calling process's /proc/self/environ. Writes nothing if it has no sanitizer. */
void sanitizer_options_write(struct system_text *text);
/* Is this the file that a runtime opens for its reports? */
bool sanitizer_options_is_log(const char *path);

#endif
