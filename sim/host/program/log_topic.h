/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's own lines in the log of a node. Each has a topic, by which stories and filters select
 * it. The topic is the `extra` of the line's trace record. */
#ifndef SQUALL_SIM_LOG_TOPIC_H
#define SQUALL_SIM_LOG_TOPIC_H

#include "squall.h"

enum log_topic {
    LOG_OTHER,
    LOG_REFUSAL,      /* squall has refused a call */
    LOG_SHORT_IO,     /* the fault `short-io` has cut a call */
    LOG_ROLE,         /* the result of `roleCommand` */
    LOG_FAILOVER,     /* squall leaves the leader down */
    LOG_EXIT,         /* the main program has ended */
    LOG_FAILED_PROBE, /* a startup or liveness probe has failed */
    LOG_KUBELET_KILL, /* the kubelet stops a container that has failed */
    LOG_KUBELET,      /* any other act of the kubelet */
};

/* As program_print. */
void log_topic_print(struct sq_env *env, enum log_topic topic, const char *line);
/* As sq_trace_ops.log. */
__attribute__((format(printf, 3, 4))) void log_topic_say(struct sq_env *env, enum log_topic topic,
                                                         const char *format, ...);

#endif
