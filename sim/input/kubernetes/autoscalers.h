/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A HorizontalPodAutoscaler moves its target's replicas into its range without any metric. */
#ifndef SQUALL_INPUT_KUBERNETES_AUTOSCALERS_H
#define SQUALL_INPUT_KUBERNETES_AUTOSCALERS_H

#include "sim/input/kubernetes/fields.h"

/* Returns the objects with those replicas. */
const struct yaml_node *kubernetes_autoscale(struct kubernetes_report *report,
                                             const struct yaml_node *objects,
                                             const char *default_namespace);

#endif
