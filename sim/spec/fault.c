/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The traits of the actions, and the compiler's check that fault.def is complete. */
#include "sim/spec/fault.h"

const struct fault_traits fault_traits[] = {
#define FAULT_TRAITS(action, blocks, course, strains, life, scope, duration, needs, leaves)        \
    [SPEC_ACTION_##action] = {FAULT_BLOCKS_##blocks,   FAULT_COURSE_##course,                      \
                              FAULT_STRAINS_##strains, FAULT_LIFE_##life,                          \
                              FAULT_SCOPE_##scope,     FAULT_DURATION_##duration,                  \
                              FAULT_NEEDS_##needs,     FAULT_LEAVES_##leaves},
#include "sim/spec/fault.def"
};

/* Each row declares a name, so the compiler reports a missing or repeated row by that name. */
enum {
#define FAULT_ITEMS(kind, ...)    FAULT_ITEMS_OF_##kind = 1,
#define FAULT_EFFECT(action, ...) FAULT_EFFECT_OF_##action = 1,
#define FAULT_TRAITS(action, ...) FAULT_TRAITS_OF_##action = 1,
#define FAULT_HOOKS(action, ...)  FAULT_HOOKS_OF_##action = 1,
#define FAULT_FILTER(action, ...) FAULT_FILTER_OF_##action = 1,
#define FAULT_LOOKUP(action, ...) FAULT_LOOKUP_OF_##action = 1,
#include "sim/spec/fault.def"
};

#define FAULT_KIND(kind, ...) static_assert(FAULT_ITEMS_OF_##kind, "a row is missing");
#define FAULT(action, ...)                                                                         \
    static_assert(FAULT_EFFECT_OF_##action + FAULT_TRAITS_OF_##action + FAULT_HOOKS_OF_##action == \
                      3,                                                                           \
                  "a row is missing");
#include "sim/spec/fault.def"

/* NOLINTBEGIN(bugprone-macro-parentheses,misc-redundant-expression): each row is a term of a sum */
enum {
    MISSING_HELP = 0
#define FAULT(...)       +1
#define FAULT_HELP(text) -1
#include "sim/spec/fault.def"
    ,
    MISSING_FILTERS = 0
#define FAULT(action, kind, ...) +(SPEC_##kind == SPEC_NETWORK_CHAOS)
#define FAULT_FILTER(...)        -1
#include "sim/spec/fault.def"
    ,
    MISSING_LOOKUPS = 0
#define FAULT(action, kind, ...) +(SPEC_##kind == SPEC_DNS_CHAOS)
#define FAULT_LOOKUP(...)        -1
#include "sim/spec/fault.def"
    ,
    MISSING_LETTERS = 0
#define FAULT(action, kind, word, ...)       +(int)sizeof(word ",")
#define FAULT_KIND(kind, name, actions, ...) -(int)sizeof(actions ",")
#include "sim/spec/fault.def"
};
/* NOLINTEND(bugprone-macro-parentheses,misc-redundant-expression) */

static_assert(MISSING_HELP == 0, "each action needs a FAULT_HELP");
static_assert(MISSING_FILTERS == 0, "each action of NetworkChaos needs a FAULT_FILTER");
static_assert(MISSING_LOOKUPS == 0, "each action of DNSChaos needs a FAULT_LOOKUP");
static_assert(MISSING_LETTERS == 0, "each FAULT_KIND must list the words of its actions");
