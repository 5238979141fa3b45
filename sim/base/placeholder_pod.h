/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The placeholders that exist only in the containers of pods, for Kubernetes' downward API. */
#ifndef SQUALL_BASE_PLACEHOLDER_POD_H
#define SQUALL_BASE_PLACEHOLDER_POD_H

#include "sim/base/placeholder.h"

struct placeholder_pod {
    const char *name;
    uint32_t generation; /* tells the pod from earlier ones with its name */
    uint32_t machine;
};

/* As placeholder_expand. If `pod` is NULL, the node's own name stands for that of its pod. */
void placeholder_expand_in_pod(const char *text, const struct placeholder_scope *scope,
                               const struct placeholder_pod *pod, struct text *out,
                               struct placeholder_report *report);

#endif
