/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Expands and reads the options of a pod's container. */
#ifndef SQUALL_SPEC_PROGRAM_POD_H
#define SQUALL_SPEC_PROGRAM_POD_H

#include "sim/base/placeholder_pod.h"
#include "sim/spec/program.h"

/* Returns a copy whose texts have their placeholders expanded. `pod` may be NULL. */
struct spec_program *spec_program_expand_in_pod(const struct spec_program *program,
                                                const struct placeholder_scope *scope,
                                                const struct placeholder_pod *pod,
                                                struct arena *arena);

#define SPEC_SHARED_CLAIM "shared-claim:" /* starts a value of `mounts` */

bool spec_mounts_shared_claim(const struct spec_program *program, const char *name);

#endif
