/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/traffic/steps.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/core/world.h"

#include <string.h>

#define HOP_KINDS_MAX 32 /* with an object, which may be a value that looks like a word */

static struct step_kind *find(struct steps *steps, const struct step_kind *wanted, uint32_t *others)
{
    for (struct step_kind *kind = steps->kinds; kind < steps->kinds + steps->kind_count; kind++) {
        if (kind->hop == wanted->hop && strcmp(kind->name, wanted->name) == 0) {
            return kind;
        }
        *others += kind->hop == wanted->hop;
    }
    return NULL;
}

struct step_kind *steps_kind(struct steps *steps, const struct traffic_hop *hop, const char *name)
{
    struct step_kind wanted = {.hop = hop};
    uint32_t others = 0;
    ASSERT(strlen(name) < sizeof(wanted.name));
    memcpy(wanted.name, name, strlen(name) + 1);
    struct step_kind *kind = find(steps, &wanted, &others);
    if (kind == NULL && others >= HOP_KINDS_MAX) {
        wanted.name[strcspn(name, " ")] = '\0';
        kind = find(steps, &wanted, &others);
    }
    if (kind == NULL && steps->kind_count < STEPS_KINDS_MAX) {
        kind = &steps->kinds[steps->kind_count++];
        *kind = wanted;
    }
    if (!hop->is_load && hop->caller != hop->callee) {
        steps->calls_others[hop->caller] = true;
    }
    return kind;
}

struct step steps_at(struct steps *steps, uint32_t number)
{
    ASSERT(number < steps->kind_count * STEPS_PER_KIND);
    return (struct step){&steps->kinds[number / STEPS_PER_KIND],
                         number % STEPS_PER_KIND >= STEP_POINTS,
                         (enum step_point)(number % STEP_POINTS)};
}

uint32_t steps_number(const struct steps *steps, struct step step)
{
    return ((uint32_t)(step.kind - steps->kinds) * STEPS_PER_KIND) +
           (step.is_callee ? STEP_POINTS : 0) + step.point;
}

static bool is_reply(struct step step)
{
    return step_is_send(step.point) == step.is_callee;
}

uint64_t steps_occurrences(struct step step)
{
    return step.kind->hop->is_load && !step.is_callee ? 0 : step.kind->messages[is_reply(step)];
}

uint32_t steps_group(struct step step)
{
    ASSERT(step.is_callee || !step.kind->hop->is_load);
    return step.is_callee ? step.kind->hop->callee : step.kind->hop->caller;
}

void steps_add_expiry(struct step_expiries *expiries, uint32_t ms)
{
    ASSERT(ms > 0 && ms <= STEP_EXPIRY_MS_MAX);
    uint32_t *longest_ms = &expiries->ms[31 - __builtin_clz(ms)];
    *longest_ms = max_u32(*longest_ms, ms);
}

int64_t steps_expiry_ns(const struct step_expiries *expiries, int64_t limit_ns)
{
    int64_t longest_ns = 0;
    for (uint32_t i = 0; i < STEPS_EXPIRY_CLASSES; i++) {
        const int64_t ns = expiries->ms[i] * NS_PER_MS;
        longest_ns = ns < limit_ns ? max_i64(longest_ns, ns) : longest_ns;
    }
    return longest_ns;
}

const char *steps_describe(struct world *world, struct step step, const char *subject)
{
    const struct run_spec *spec = world->spec;
    const struct traffic_hop *hop = step.kind->hop;
    const bool is_send = step_is_send(step.point);
    const bool is_before = step.point == STEP_BEFORE_SEND || step.point == STEP_BEFORE_RECEIVE;
    const char *peer = hop->is_load ? spec->loads[hop->caller].name
                                    : spec->groups[step.is_callee ? hop->caller : hop->callee].name;
    return arena_printf(&world->arena, "%s %s %s %s'%s' %s %s", is_before ? "before" : "after",
                        subject, is_send ? "sends" : "receives",
                        is_reply(step) ? "the reply to " : "", step.kind->name,
                        is_send ? "to" : "from", peer);
}
