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

/* The node's program and its arguments are `entrypoint`, followed by `command`. */
struct container_command {
    struct pack_list entrypoint;
    struct pack_list command;
};

static inline bool container_has_image(const struct sq_value *options)
{
    return options[OPTION_IMAGE].text[0] != '\0';
}

/* These return NULL, or why the options are invalid. Only the second one reads the image. */
const char *container_check_options(const struct sq_value *options);
const char *container_refuse(const struct sq_value *options);

/* Without an image, it is the option `command`. */
struct container_command container_command(const struct sq_value *options);
/* The image's "NAME=VALUE" entries. Without an image, there are none. */
struct pack_list container_environment(const struct sq_value *options);
/* The number of the signal that stops the program. */
int container_stop_signal(const struct sq_value *options);
/* Writes the settings of the container to the new shared memory. */
void container_begin(struct process *process);

#endif
