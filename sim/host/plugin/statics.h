/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Per-process copies of a plugin's static variables. A new process sees their values as loaded, and
 * nodes do not share them. The variables have one location in memory, which holds the set of the
 * process that ran last. The other sets are saved copies. */
#ifndef SQUALL_SIM_STATICS_H
#define SQUALL_SIM_STATICS_H

#include "sim/base/arena.h"

/* The memory ranges of the static variables of a plugin and its libraries. */
struct statics;

/* Finds the ranges of the plugin just loaded. `is_constructed`: constructors run in each
 * process. */
struct statics *statics_new(bool is_constructed);
/* Runs the constructors; call it from the code of a new process. False: none need to run. */
bool statics_construct(const struct statics *statics);

/* One process's copy of the variables. */
struct statics_set {
    struct statics *of; /* NULL: the code is built in and has no static variables */
    char *copy;
    struct arena memory;
};

void statics_set_init(struct statics_set *set);
void statics_set_release(struct statics_set *set);
/* Selects the plugin that later processes run; NULL: none. */
void statics_set_use(struct statics_set *set, struct statics *of);
/* Resets the variables for a new process. */
void statics_set_renew(struct statics_set *set);
/* Swaps the set in. Call it before the process's code runs. */
static inline void statics_set_enter(struct statics_set *set);

/* private */
void statics_put_in_place(struct statics_set *set);

static inline void statics_set_enter(struct statics_set *set)
{
    if (set->of != NULL) {
        statics_put_in_place(set);
    }
}

#endif
