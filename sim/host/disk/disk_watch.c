/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/disk/disk_watch.h"

#include "sim/host/disk/disk_state.h"

void disk_watch_set(struct disk *disk, struct disk_watch *watch)
{
    if (disk->power.watch != NULL) {
        disk_filter_remove(disk, &disk->power.watch->filter);
        disk->power.watch = NULL;
    }
    if (watch != NULL) {
        disk_filter_add(disk, &watch->filter);
        disk->power.watch = watch;
    }
}
