/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The packs that a group's options name: its image, and the host files in `mounts`.
 * models_load_images imports them before the first run, and workers inherit them. A pack stays
 * open, at one address, until squall exits. */
#ifndef SQUALL_PROCESS_IMAGES_H
#define SQUALL_PROCESS_IMAGES_H

#include "sim/image/pack.h"
#include "sim/spec/program.h"

/* The pack of the option `image`. NULL: the group has no image. */
const struct pack *images_root(const struct spec_program *options);
/* The same for `upgradeImage`. While a node is upgraded, the two options are swapped. */
const struct pack *images_upgrade(const struct spec_program *options);
/* True if a value in `mounts` names a path of the host. */
bool images_is_host_path(const char *source);
/* The number of the simulated device that a value of `mounts` names, such as /dev/null; 0: none. */
uint32_t images_device(const char *source);
/* The pack for a value in `mounts`, such as "/host/path" or "shared:/host/path". NULL: the value
 * names no host path. The pack's files have one fixed time. Without `keeps_permissions`,
 * directories and executable files have the mode 0755, and other files 0644. */
const struct pack *images_mount(const char *source, bool keeps_permissions);
/* Mixes the digests of the image and the bind mounts into `hash`. Without any, returns `hash`. */
uint64_t images_hash(const struct spec_program *options, uint64_t hash);

#endif
