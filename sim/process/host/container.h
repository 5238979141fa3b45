/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Combines an image's configuration with the options that replace parts of it, by Docker's rules.
 * The user, the directory and the program are looked up later, on the node
 * (preload/core/enter.c). */
#ifndef SQUALL_PROCESS_CONTAINER_H
#define SQUALL_PROCESS_CONTAINER_H

#include "sim/image/pack.h"
#include "sim/process/host/process.h"

#define CONTAINER_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* These return NULL, or why the options are invalid. Only the second one reads the image. */
const char *container_check_options(const struct spec_program *options);
const char *container_refuse(const struct spec_program *options);

/* Counts the words of the node's entrypoint and command. Stores them in `words`, unless that is
 * NULL. Without an image, they are the option `command`. */
uint32_t container_command(const struct spec_program *options, const char **words);
/* The image's "NAME=VALUE" entries. Without an image, there are none. */
struct pack_list container_environment(const struct spec_program *options);
/* The number of the signal that stops the program. */
int container_stop_signal(const struct spec_program *options);
/* Writes the settings of the container to the new shared memory. */
void container_begin(struct process *process);

#endif
