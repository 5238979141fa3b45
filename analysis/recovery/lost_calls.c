/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses which names to report when a service has stopped making some calls to another one. The
 * names form a tree: "GET flags" is a child of "GET", which is a child of "all calls". One dead
 * loop can make all three look lost, but should be reported once.
 *
 * 1. A lost name is listed if no name below it is lost.
 * 2. A parent such as "GET" is listed too if most of its other calls are also missing, and there
 *    are enough of them to tell.
 * 3. If such a parent has stopped altogether and has over 8 children, it is listed instead of them.
 *    Their names probably contain data, which would differ between seeds.
 *
 * Example: a worker stops sending "GET flags", but still sends "GET jobs". The rate of "GET" has
 * halved, but its remaining calls are all there. Only "GET flags" is listed. */
#include "analysis/recovery/lost_calls.h"

#include "analysis/recovery/call_review.h"
#include "sim/spec/verdict.h"

#define NAMES_MAX 8 /* more kinds below a silent one are taken for data, such as users' names */

struct lost_kind {
    struct call_deficit deficit;
    bool has_many_names;
    bool is_distinct;
};

static const struct call_kind *kind_of(const struct lost_kind *lost)
{
    return lost->deficit.finding.kind;
}

static bool is_proven(const struct lost_kind *lost)
{
    return lost->deficit.finding.answer.state == RECOVERY_NEVER;
}

static bool is_below(const struct lost_kind *inner, const struct lost_kind *outer)
{
    return kind_of(inner)->level > kind_of(outer)->level &&
           call_kind_is_within(kind_of(inner), kind_of(outer));
}

/* The calls of a kind in the time of the deficit. A second of a subscription counts as one call. */
static int64_t count_calls(const struct call_deficit *deficit, const struct flows *run,
                           const struct call_kind *kind)
{
    struct call_selection selection = deficit->question.after;
    selection.kind = kind;
    selection.from_ns = deficit->finding.calls.from_ns;
    const struct call_pulse pulse =
        call_pulse_of(recovery_twin(run, deficit->question.hop), selection);
    return pulse.count + (pulse.held_ns / NS_PER_S);
}

/* ----------------------------------------------------------------------------------- the order */

/* A proof comes first, then a silence, and then a call that a worker waits in, because its other
 * calls depend on that one. Only names break ties, since counts and times vary with the seed. */
static int compare_deficits(const void *left, const void *right)
{
    const struct call_deficit *a = left;
    const struct call_deficit *b = right;
    const int64_t keys[][2] = {
        {b->finding.answer.state, a->finding.answer.state},
        {b->finding.calls.is_silent, a->finding.calls.is_silent},
        {b->finding.calls.usual.held_ns > 0, a->finding.calls.usual.held_ns > 0},
        {strcmp(a->finding.kind->name, b->finding.kind->name), 0},
        {b->question.after.measure, a->question.after.measure},
        {a->finding.filter.label == FLOW_NODE, b->finding.filter.label == FLOW_NODE},
        {a->finding.filter.value, b->finding.filter.value}};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (keys[i][0] != keys[i][1]) {
            return keys[i][0] < keys[i][1] ? -1 : 1;
        }
    }
    return 0;
}

static bool has_kind(const struct vec *all, const struct call_kind *kind)
{
    for (uint32_t i = 0; i < all->count; i++) {
        if (kind_of(vec_at(all, i)) == kind) {
            return true;
        }
    }
    return false;
}

/* -------------------------------------------------------------------------- the distinct kinds */

static bool has_many_names(const struct call_deficit *deficit)
{
    const struct request_flow *usual =
        recovery_twin(deficit->question.usual, deficit->question.hop);
    const struct call_kind *kind = hop_kind_like(usual, deficit->finding.kind);
    if (kind == NULL || kind->level == CALL_LEVEL_HOP || !deficit->finding.calls.is_silent) {
        return false;
    }
    uint32_t count = 0;
    for (kind = hop_kind_at(usual, kind->first_child); kind != NULL;
         kind = hop_kind_at(usual, kind->next_sibling)) {
        count += count_calls(deficit, deficit->question.usual, kind) > 0;
    }
    return count > NAMES_MAX;
}

/* Rule 3. A kind that has only lost its useful replies cannot stand for one that has lost all. */
static bool is_data(const struct vec *all, const struct lost_kind *lost)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct lost_kind *wider = vec_at(all, i);
        if (wider->has_many_names && is_proven(wider) && is_below(lost, wider) &&
            wider->deficit.question.after.measure >= lost->deficit.question.after.measure) {
            return true;
        }
    }
    return false;
}

/* True if a proven and distinct kind lies above `bottom`, and below `top` unless that is NULL. */
static bool is_covered(const struct vec *all, const struct lost_kind *bottom,
                       const struct lost_kind *top)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct lost_kind *wider = vec_at(all, i);
        if (wider->is_distinct && is_proven(wider) && is_below(bottom, wider) &&
            (top == NULL || is_below(wider, top))) {
            return true;
        }
    }
    return false;
}

/* Rules 1 and 2. The narrower kinds must have been decided. */
static bool has_own_loss(const struct vec *all, const struct lost_kind *lost)
{
    const struct call_deficit *deficit = &lost->deficit;
    int64_t usual = count_calls(deficit, deficit->question.usual, kind_of(lost));
    int64_t own = count_calls(deficit, deficit->question.own, kind_of(lost));
    bool has_narrower = false;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct lost_kind *narrower = vec_at(all, i);
        if (narrower->is_distinct && is_proven(narrower) && is_below(narrower, lost) &&
            !is_covered(all, narrower, lost)) {
            has_narrower = true;
            usual -= count_calls(deficit, deficit->question.usual, kind_of(narrower));
            own -= count_calls(deficit, deficit->question.own, kind_of(narrower));
        }
    }
    const bool is_whole_hop =
        kind_of(lost)->level == CALL_LEVEL_HOP; /* its rest is only pings and the like */
    return !has_narrower || (!is_whole_hop && usual >= VERDICT_SAMPLE_MIN && 2 * own < usual);
}

void lost_calls_list(const struct recovery_terms *terms, const struct request_flow *hop,
                     struct vec *findings)
{
    struct vec deficits;
    struct vec all; /* struct lost_kind: the most telling deficit of each kind */
    vec_init(&deficits, sizeof(struct call_deficit), UINT32_MAX);
    vec_init(&all, sizeof(struct lost_kind), CALL_KINDS_MAX);
    call_review_deficits(terms, hop, &deficits);
    vec_sort(&deficits, compare_deficits);
    for (uint32_t i = 0; i < deficits.count; i++) {
        const struct call_deficit *deficit = vec_at(&deficits, i);
        if (!has_kind(&all, deficit->finding.kind)) {
            vec_append(&all,
                       &(struct lost_kind){*deficit, .has_many_names = has_many_names(deficit)});
        }
    }
    for (uint32_t level = CALL_LEVELS; level-- > 0;) {
        for (uint32_t i = 0; i < all.count; i++) {
            struct lost_kind *lost = vec_at(&all, i);
            if (kind_of(lost)->level == level) {
                lost->is_distinct = !is_data(&all, lost) && has_own_loss(&all, lost);
            }
        }
    }
    for (uint32_t i = 0; i < all.count; i++) {
        const struct lost_kind *lost = vec_at(&all, i);
        if (lost->is_distinct && (is_proven(lost) || !is_covered(&all, lost, NULL))) {
            vec_append(findings, &lost->deficit.finding);
        }
    }
    vec_release(&all);
    vec_release(&deficits);
}
