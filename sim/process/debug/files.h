/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files that gdb reads through the packets vFile. A program or library has the content that the
 * process has mapped, whether it came from the host, an image, a mount or the node's disk. */
#ifndef SQUALL_PROCESS_DEBUG_FILES_H
#define SQUALL_PROCESS_DEBUG_FILES_H

#include "sim/base/text.h"
#include "sim/process/debug/tracee.h"
#include "sim/process/host/process.h"

struct files {
    struct process *process;
    const struct tracee *tracee;
    struct vec open; /* by gdb's descriptor */
};

void files_init(struct files *files, struct process *process, const struct tracee *tracee);
void files_release(struct files *files);
/* `request` follows "vFile:". Only reading is possible. */
void files_answer(struct files *files, const char *request, struct text *reply);

#endif
