/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The paths in an archive. */
#ifndef SQUALL_IMAGE_PATH_H
#define SQUALL_IMAGE_PATH_H

#include "sim/image/pack.h"

/* Removes ".", ".." and extra slashes without looking at any file. The result is relative to the
 * root, which it cannot leave. The root itself is "". False: the path or a name is too long, and
 * the result is "". */
bool image_path_clean(const char *path, char clean[PACK_PATH_MAX + 1]);

#endif
