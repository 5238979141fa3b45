/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `always: {plugin: ...}`: checker plugins receive all observer events, in the same order. */
#ifndef SQUALL_ANALYSIS_CHECK_PLUGIN_H
#define SQUALL_ANALYSIS_CHECK_PLUGIN_H

#include "analysis/check/check.h"

/* One observer call: its kind and its arguments. */
struct plugin_event {
    enum {
        PLUGIN_SEEN, /* the kinds before PLUGIN_INVOKE have an event number */
        PLUGIN_LIFE,
        PLUGIN_ALWAYS,
        PLUGIN_LOOK,
        PLUGIN_INVOKE,
        PLUGIN_ATTEMPT,
        PLUGIN_COMPLETE,
        PLUGIN_FAULT,
        PLUGIN_SOMETIMES,
        PLUGIN_TIMEOUT,
        PLUGIN_UNWANTED,
        PLUGIN_DROPPED,
        PLUGIN_HELD,
        PLUGIN_ROLE, /* `thing` is the enum sq_role */
    } kind;
    const void *thing; /* struct sq_operation, sq_seen, ... */
    sq_time time;
    uint64_t event;
    sq_node node;
    uint32_t load;
    const char *name;
    const char *text;
};

struct plugins {
    struct check *checks[SPEC_OWN_CHECKS_MAX];
    uint32_t count;
};

void plugins_pass(const struct plugins *plugins, const struct plugin_event *event);

/* True if any of them sets sq_observer.wants_updates. */
bool plugins_want_updates(const struct plugins *plugins);

static inline void plugins_tell(const struct plugins *plugins, struct plugin_event event)
{
    if (plugins->count > 0) {
        plugins_pass(plugins, &event);
    }
}

#endif
