/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Output files that hold the values of Secrets and env files, because a replay needs them. */
#ifndef SQUALL_CLI_PRIVATE_FILE_H
#define SQUALL_CLI_PRIVATE_FILE_H

#include "sim/base/outfile.h"

/* As outfile_open and outfile_write. If squall has read such values, only the owner can read the
 * file, and a message says so. */
[[nodiscard]] bool private_file_open(struct outfile *file, const char *path, enum outfile_kind kind,
                                     struct err *err);
[[nodiscard]] bool private_file_write(const char *path, enum outfile_kind kind,
                                      const struct text *text, struct err *err);

#endif
