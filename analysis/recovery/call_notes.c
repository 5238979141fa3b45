/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records what a user should know about the calls from one service to another, when those calls did
 * not fail the recovery check:
 *
 * - A slow recovery: the calls resumed only long after the faults. The delay becomes a metric.
 * - Untested calls: squall cannot parse them, or they are too rare to have been seen again.
 * - Lost redundancy: a node answered a share of the calls before the faults. It answers none
 *   although it has been back for 75 s, and no new node has taken its place.
 *
 * Example: a proxy spread its requests over web-1 and web-2. After a restart of web-2, it sends all
 * of them to web-1. Every request succeeds, but squall reports `lost-redundancy`. */
#include "analysis/recovery/call_notes.h"

#include "analysis/recovery/call_review.h"
#include "sim/base/order.h"
#include "sim/spec/interference.h"
#include "sim/spec/node_names.h"
#include "sim/spec/outage.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <stdio.h>

static const struct flow_filter whole = {FLOW_WHOLE, 0};

struct noting {
    const struct recovery_terms *terms;
    const struct request_flow *hop;
    struct call_selection late; /* the second half of the time after the faults */
    struct run_result *result;
    struct text text;
};

/* Takes the text. */
static void add_note(struct noting *noting, enum interference_kind kind)
{
    const struct spec_group *groups = noting->terms->spec->groups;
    struct result_note note = {.kind = interference_note(kind), .count = 1};
    (void)snprintf(note.subject, sizeof(note.subject), "%s/%s", groups[noting->hop->caller].name,
                   groups[noting->hop->callee].name);
    result_copy_text(note.text, sizeof(note.text), text_of(&noting->text));
    result_add_note(noting->result, &note);
    text_clear(&noting->text);
}

static void add_name(struct noting *noting, const struct call_kind *kind)
{
    const struct recovery_finding calls = {.flow = noting->hop, .filter = whole, .kind = kind};
    recovery_name(noting->terms->spec, &calls, &noting->text);
}

/* ------------------------------------------------------------------------------ untested calls */

static void note_untested(struct noting *noting, const struct call_review *review)
{
    static const struct call_kind any_kind;
    static const struct call_kind unparsed = {.name = CALL_VERB_UNPARSED, .level = CALL_LEVEL_VERB};
    const struct recovery_terms *terms = noting->terms;
    const struct spec_outage *outage = terms->spec->outage;
    /* The seed that runs to its full length decides what is too rare. */
    const bool is_brief =
        outage != NULL && outage->may_end_early && terms->flows->seed != outage->full_seed;
    struct text *text = &noting->text;
    if (hop_kind_like(noting->hop, &unparsed) != NULL) {
        add_name(noting, &any_kind);
        text_add(text, " uses TLS or an unknown protocol, so its replies were not checked");
    } else if (review->rare_count > 0 && !is_brief) {
        text_add(text, "too rare to evaluate, and not seen again after the faults: ");
        for (uint32_t i = 0; i < min_u32(review->rare_count, CALL_REVIEW_RARE_MAX); i++) {
            text_add(text, i > 0 ? ", " : "");
            recovery_name_kind(review->rare[i], text);
        }
        text_add(text, review->rare_count > CALL_REVIEW_RARE_MAX ? " and others" : "");
    } else if (review->is_unused && !is_brief) {
        add_name(noting, &any_kind);
        text_add(text, " was too rare to evaluate, and was not seen again after the faults");
    }
    if (text->length > 0) {
        add_note(noting, INTERFERENCE_UNTESTED_CALLS);
    }
}

/* --------------------------------------------------------------------------------- lost shares */

struct sharing {
    int64_t replies;
    uint32_t members; /* the nodes that sent one, counted once for each port */
};

/* Of the selected calls from the hop's caller to any callee. */
static struct sharing sharing_of(const struct noting *noting, struct call_selection selection)
{
    const struct flows *flows = noting->terms->flows;
    struct sharing sharing = {0};
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *hop = vec_at(&flows->items, i);
        const struct spec_group *group = &noting->terms->spec->groups[hop->callee];
        const bool is_of_caller = hop->role == FLOW_HOP && hop->caller == noting->hop->caller;
        for (uint32_t k = 0; is_of_caller && k < group->count; k++) {
            selection.callee = (struct flow_filter){FLOW_NODE, group->first + k};
            const int64_t replies = call_pulse_of(hop, selection).replies;
            sharing.replies += replies;
            sharing.members += replies > 0;
        }
    }
    return sharing;
}

/* The percentage of a kind that the node answered before the faults, if it has lost all of that.
 * Otherwise 0. After a failover, as many members serve the kind as before. */
static int64_t lost_percent(const struct noting *noting, const struct call_kind *kind, sq_node node)
{
    const int64_t start_ns = noting->terms->start_ns;
    struct call_selection late = noting->late;
    late.kind = kind;
    late.callee = (struct flow_filter){FLOW_NODE, node};
    const struct call_selection early = call_during(late, start_ns / 2, start_ns);
    const struct call_pulse own = call_pulse_of(noting->hop, early);
    if (own.busy_s < VERDICT_FAILURES_MIN || call_pulse_of(noting->hop, late).replies > 0) {
        return 0;
    }
    const struct sharing before = sharing_of(noting, early);
    const struct sharing after = sharing_of(noting, late);
    const bool is_lost =
        after.members < before.members &&
        recovery_is_worse((struct recovery_count){after.replies, 0},
                          (struct recovery_count){before.replies, own.replies},
                          recovery_odds(VERDICT_ODDS_DEAD, noting->terms->flows->seed));
    return is_lost ? 100 * own.replies / before.replies : 0;
}

/* A balancer gets the usual time to take a member back. The narrowest kinds come last. */
static void note_lost_share(struct noting *noting, sq_node node)
{
    const struct recovery_terms *terms = noting->terms;
    const struct request_flow *hop = noting->hop;
    const struct spec_group *groups = terms->spec->groups;
    const int64_t back_ns = max_i64(terms->end_ns, terms->flows->up_since_ns[node]);
    const bool has_had_time = back_ns <= noting->late.until_ns - VERDICT_WITHIN_NS;
    for (uint32_t i = hop->kinds.count; i > CALL_ANY_KIND + 1 && has_had_time; i--) {
        const struct call_kind *kind = vec_at(&hop->kinds, i - 1);
        const int64_t percent = hop_kind_is_value(hop, kind) ? 0 : lost_percent(noting, kind, node);
        if (percent > 0) {
            char name[SPEC_NODE_NAME_SIZE];
            text_printf(&noting->text, "%s answered %" PRId64 "%% of ",
                        spec_node_name(terms->spec, &groups[hop->callee], node, name), percent);
            recovery_name_kind(kind, &noting->text);
            text_printf(&noting->text,
                        " from %s before the faults, and still none %" PRId64 "s after them",
                        groups[hop->caller].name, (noting->late.until_ns - back_ns) / NS_PER_S);
            add_note(noting, INTERFERENCE_LOST_REDUNDANCY);
            return;
        }
    }
}

/* ------------------------------------------------------------------------------------ the hops */

static void note_hop(struct noting *noting)
{
    const struct recovery_terms *terms = noting->terms;
    const struct call_review review = call_review_of(terms, noting->hop);
    const struct spec_group *callee = &terms->spec->groups[noting->hop->callee];
    if (review.finding.answer.state != RECOVERY_IN_TIME) {
        return;
    }
    if (review.slowest != NULL) {
        text_add(&noting->text, CALL_METRIC_RESUMED);
        add_name(noting, review.slowest);
        result_add_metric(noting->result, text_of(&noting->text),
                          (double)(review.resumed_ns - terms->end_ns));
        text_clear(&noting->text);
    }
    note_untested(noting, &review);
    const bool is_of_this_run = recovery_twin(terms->flows, noting->hop) == noting->hop;
    for (uint32_t i = 0; i < callee->count && is_of_this_run; i++) {
        note_lost_share(noting, callee->first + i);
    }
}

void call_notes_add(const struct recovery_terms *terms, struct run_result *result)
{
    struct noting noting = {.terms = terms, .result = result};
    text_init(&noting.text);
    for (uint32_t at = 0; (noting.hop = recovery_next_flow(terms, &at)) != NULL;) {
        const int64_t until_ns = recovery_loads_end_ns(terms);
        noting.late = (struct call_selection){.measure = CALLS_ALIVE,
                                              .caller = whole,
                                              .from_ns = (terms->end_ns + until_ns) / 2,
                                              .until_ns = until_ns};
        if (noting.hop->role == FLOW_HOP) {
            note_hop(&noting);
        }
    }
    text_release(&noting.text);
}

void call_notes_add_latency(const struct recovery_terms *terms,
                            const struct recovery_finding *finding, struct run_result *result)
{
    if (finding->slow_until_ns > terms->end_ns) {
        char name[RESULT_METRIC_SIZE];
        (void)snprintf(name, sizeof(name), CALL_METRIC_RESUMED "fast responses to the load '%s'",
                       terms->spec->loads[finding->flow->caller].name);
        result_add_metric(result, name, (double)(finding->slow_until_ns - terms->end_ns));
    }
}
