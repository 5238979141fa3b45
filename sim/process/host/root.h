/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The root file system of a container: its image, the options `mounts` and `readOnly`, and what
 * Docker adds to every container. */
#ifndef SQUALL_PROCESS_ROOT_H
#define SQUALL_PROCESS_ROOT_H

#include "sim/process/host/process.h"

/* Returns NULL if `mounts`, `readOnly` and `files` are valid, else a message that is valid until
 * the next call. It reads no image. */
const char *root_check_options(const struct spec_program *options);
/* Compares the mounts of pods' volumes in the valid options of two groups, or of one. */
const char *root_check_volumes(const struct spec_program *one, const struct spec_program *other);
/* As root_check_options, and it checks that each mount fits the image. */
const char *root_refuse(const struct spec_program *options);
/* Warns of mounts that Docker would refuse, once for each. */
void root_warn(const struct spec_program *options);
/* Turns the mounted disk into the container's root directory. Returns true if the container is new
 * or was recreated. A failure is a host error, which does not return. */
bool root_mount(struct process *process);

#endif
