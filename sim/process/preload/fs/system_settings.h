/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of the kernel settings (sim/spec/sysctl.def) below /proc/sys. */
#ifndef SQUALL_PRELOAD_SYSTEM_SETTINGS_H
#define SQUALL_PRELOAD_SYSTEM_SETTINGS_H

#include "sim/process/preload/fs/system_file.h"

#define SYSTEM_SETTINGS "/proc/sys/"

/* Generates the content of such a file. */
void system_write_setting(struct system_text *text);
/* write(2) at the start of such a file. Returns the size or -errno. */
long system_change_setting(const char *path, const struct fd_io *io);

#endif
