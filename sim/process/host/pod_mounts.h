/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the options that describe a pod's volumes, for the mount table of root.c. */
#ifndef SQUALL_PROCESS_POD_MOUNTS_H
#define SQUALL_PROCESS_POD_MOUNTS_H

#include "sim/host/fs/fs.h"
#include "sim/spec/program.h"

/* The mode of a point that `mountOptions` has not set. */
#define POD_MOUNTS_NO_MODE UINT32_MAX

/* The kind of volume that a value of `mounts` names. */
enum fs_pod_kind pod_mounts_kind(const char *source);
/* Returns NULL if the options are valid, else a message that is valid until the next call. */
const char *pod_mounts_check(const struct spec_program *options);
/* True if the `mountOptions` of two points describe the same volume. */
bool pod_mounts_agree(enum fs_pod_kind kind, const struct fs_point *one,
                      const struct fs_point *other);
/* Completes a point that has its `mountOptions`. Its memory lasts until the node crashes. */
void pod_mounts_describe(struct sq_env *env, const char *source, struct fs_point *point);
/* The mount of the option `serviceAccount`. */
struct fs_point pod_mounts_service_account(struct sq_env *env);

#endif
