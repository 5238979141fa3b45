/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A disk image: the files, directories and links of a simulated disk as one block of bytes. Disks
 * that start from an image share its memory, and copy a page when they first change it. The format
 * is private to one build of squall. */
#ifndef SQUALL_SIM_DISK_IMAGE_H
#define SQUALL_SIM_DISK_IMAGE_H

#include "squall.h"

#include <stdio.h>

/* Writes what the page cache of the node's disk holds, synced or not. Returns the size of the
 * image. `stream` may be NULL. */
uint64_t disk_image_write(struct sq_env *env, FILE *stream);
/* True if the node's disk is new or was wiped, and has not been mounted since. */
bool disk_image_is_blank(struct sq_env *env);
/* Fills a blank disk, durably and in no virtual time. The image must come from disk_image_write,
 * and must outlive the run. False: it exceeds the disk's capacity. */
bool disk_image_install(struct sq_env *env, const void *data, size_t size);
/* Durably removes a file of a newly installed image, if it exists. */
void disk_image_remove(struct sq_env *env, const char *path);

#endif
