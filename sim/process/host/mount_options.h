/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the option `mountOptions`, whose values have the form of mount(8)'s option -o. */
#ifndef SQUALL_PROCESS_MOUNT_OPTIONS_H
#define SQUALL_PROCESS_MOUNT_OPTIONS_H

#include "sim/host/fs/fs.h"

/* What a mount is. An option applies to some of these. */
enum mount_options_kind {
    MOUNT_OPTIONS_IMAGE = 1 << 0,
    MOUNT_OPTIONS_TMPFS = 1 << 1,
    MOUNT_OPTIONS_VOLUME = 1 << 2,
    MOUNT_OPTIONS_BIND = 1 << 3,
    MOUNT_OPTIONS_SHARED_VOLUME = 1 << 4,
    MOUNT_OPTIONS_SHARED_BIND = 1 << 5,
    MOUNT_OPTIONS_CLAIM = 1 << 6,
    MOUNT_OPTIONS_EMPTY = 1 << 7,
    MOUNT_OPTIONS_PROJECTED = 1 << 8,
    MOUNT_OPTIONS_OTHER = 1 << 9,
};

/* True for a relative path without empty components, `.` and `..`. */
bool mount_options_is_plain_path(const char *path);

/* Applies the options in order. `point->subpath` then points into `text`. Returns NULL, or a
 * message that is valid until the next call. */
const char *mount_options_read(const char *text, enum mount_options_kind kind,
                               struct fs_point *point);

#endif
