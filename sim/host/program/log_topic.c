/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/log_topic.h"

#include "sim/host/node.h"

#include <stdarg.h>
#include <stdio.h>

static void tell(struct sq_env *env, enum trace_source source, enum log_topic topic,
                 const char *line)
{
    struct world *world = node_of(env)->world;
    if (world->trace.sinks != NULL) {
        trace_about(&world->trace, line);
        trace_tell(&world->trace,
                   &(struct trace_record){world_now(world), TRACE_LOG, env->self, source, topic});
    }
}

void log_topic_print(struct sq_env *env, enum log_topic topic, const char *line)
{
    tell(env, TRACE_OUTPUT, topic, line);
}

void log_topic_say(struct sq_env *env, enum log_topic topic, const char *format, ...)
{
    if (node_of(env)->world->trace.sinks == NULL) {
        return;
    }
    char line[512];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(line, sizeof(line), format, arguments);
    va_end(arguments);
    tell(env, TRACE_SAID, topic, line);
}
