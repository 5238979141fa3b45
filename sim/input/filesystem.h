/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file systems of `disk.default.filesystem`: the data that each keeps after a power loss, with
 * sources. One table is used to build disks and to print `squall explain filesystem`. */
#ifndef SQUALL_INPUT_FILESYSTEM_H
#define SQUALL_INPUT_FILESYSTEM_H

#include "sim/base/err.h"
#include "sim/spec/run.h"

#include <stdio.h>

/* The key's choices, in table order. */
#define FILESYSTEMS "posix|ext4|xfs|btrfs"

/* Applies the rules of the index-th file system to the disk. */
void filesystem_apply(uint32_t index, struct spec_disk *disk);
/* `squall explain filesystem` (name NULL: all of them) and `filesystem.NAME`. */
[[nodiscard]] bool filesystem_explain(const char *name, FILE *out, struct err *err);
/* Prints the section of the reference, as Markdown. */
void filesystem_page(FILE *out);

#endif
