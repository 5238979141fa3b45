/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * When squall waits for a program to become ready. The engine and the lints both ask here. */
#ifndef SQUALL_SPEC_READINESS_H
#define SQUALL_SPEC_READINESS_H

#include "sim/spec/lifecycle.h"

/* True if the node runs a health check. `has_image_check` tells whether its image has one. */
static inline bool spec_has_health_check(const struct spec_program *program, bool has_image_check)
{
    const struct spec_texts test = program->healthcheck.test;
    return test.count > 0 ? strcmp(test.items[0], "NONE") != 0 : has_image_check;
}

/* ------------------------------------------------------------------------------ the first start */

/* True for a workload that starts at time 0, after the startup phase. */
static inline bool spec_starts_late(const struct spec_group *group, struct spec_order order)
{
    const struct spec_program *program = spec_program_of(group);
    return order.is_workload && order.awaited == 0 && program->ready.count == 0 &&
           program->initial_copies == 0;
}

/* True if the startup phase lasts until the group's node is ready. */
static inline bool spec_is_awaited_at_start(const struct spec_group *group, struct spec_order order)
{
    const struct spec_program *program = spec_program_of(group);
    return program->ready.count > 0 || program->initial_copies > 0 ||
           (order.is_service && group->client_count == 0 && !spec_starts_late(group, order));
}

/* ---------------------------------------------------------------------------------- every start */

enum spec_start {
    SPEC_START_FIRST, /* in the startup phase, or the join of a spare */
    SPEC_START_RESTART,
    SPEC_START_NEW_VERSION, /* after an upgrade or a downgrade */
};

/* What makes a node ready after one start. */
struct spec_readiness {
    struct spec_entries conditions;
    bool needs_health; /* the health check is a further condition */
    bool is_lenient;   /* the conditions were written for the first start of this version */
    bool is_awaited;   /* after time 0, the run lasts until the node is ready or late */
};

/* `has_waiter`: the start of another group is waiting for this node to become ready. */
static inline struct spec_readiness spec_readiness_of(const struct spec_program *program,
                                                      enum spec_start start, bool has_image_check,
                                                      bool has_waiter)
{
    if (program->pod[0] != '\0') { /* its probes decide */
        return (struct spec_readiness){.is_awaited = true};
    }
    if (start != SPEC_START_FIRST && program->ready_after_restart.count > 0) {
        return (struct spec_readiness){program->ready_after_restart, .is_awaited = true};
    }
    /* A job often shares the image of a server, and never passes that image's health check. */
    const bool needs_health =
        spec_has_health_check(program, has_image_check) && (!spec_is_job(program) || has_waiter);
    const bool is_lenient = start == SPEC_START_RESTART;
    /* A client has no program that could hang at its start. */
    const bool can_hang = !is_lenient || program->protocol != SPEC_PROTOCOL_CLIENT;
    return (struct spec_readiness){program->ready, needs_health, is_lenient,
                                   (program->ready.count > 0 || needs_health) && can_hang};
}

/* ------------------------------------------------------------------------------- before any run */

/* `squall check` loads no images, so these functions assume that an image has a health check. */

static inline bool spec_can_become_ready(const struct spec_program *program)
{
    return spec_readiness_of(program, SPEC_START_FIRST, spec_has_image(program), true).is_awaited;
}

/* A new version is awaited whenever a restart or a join is. */
static inline bool spec_may_be_awaited_later(const struct spec_program *program)
{
    return spec_readiness_of(program, SPEC_START_NEW_VERSION, spec_has_image(program), false)
        .is_awaited;
}

/* True if any start of a node with these options may be awaited. */
static inline bool spec_may_be_awaited(const struct run_spec *spec,
                                       const struct spec_program *program)
{
    struct spec_order orders[NODE_SET_MAX + 1] = {{0}};
    bool is_awaited = spec_may_be_awaited_later(program);
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        spec_add_order(spec, at.part, at.part->first, orders);
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        is_awaited |= at.part->program == program &&
                      spec_is_awaited_at_start(at.part, orders[at.part->first]);
    }
    return is_awaited;
}

#endif
