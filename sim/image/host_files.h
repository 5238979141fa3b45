/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies a file or directory of the host into a tree, for a bind mount. The copy depends only on
 * the names, the contents, the targets of links, and whether a file's owner may execute it,
 * unless it keeps the host's owners and modes. */
#ifndef SQUALL_IMAGE_HOST_FILES_H
#define SQUALL_IMAGE_HOST_FILES_H

#include "sim/image/tree.h"

#define HOST_FILES_DEPTH_MAX 100

/* Fills a new tree, sets its digest, and finishes it. Sockets, devices and directories with
 * squall's results are left out. A missing path gives an empty directory of root, as in Docker,
 * and a warning. */
[[nodiscard]] bool host_files_pack(const char *path, bool keeps_permissions, struct tree *tree,
                                   struct err *err);

#endif
