/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The evidence is derived from the operations that clients saw, not from the audit's own records.
 * An audit that skips a key therefore leaves that key unread here.
 *
 * A key must be read back if an update to it was acknowledged before the final reads began. Later
 * acknowledgements come after the last fault has healed, so no fault can have affected them. */
#include "analysis/check/evidence.h"

#include "analysis/history/record.h"
#include "analysis/run/result.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/spec/status.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define LOAD_SHIFT      48
#define REVISIONED_KEYS (UINT64_C(1) << 40) /* they are separate from the other keys */

/* These neither read nor change data. They need valid responses as each kind of update does. */
static const uint32_t auxiliary_steps =
    1U << SQ_STEP_COMPACT | 1U << SQ_STEP_WATCH | 1U << SQ_STEP_POLL | 1U << SQ_STEP_PROGRESS |
    1U << SQ_STEP_CANCEL | 1U << SQ_STEP_GRANT | 1U << SQ_STEP_REVOKE;

void evidence_init(struct evidence *evidence)
{
    *evidence = (struct evidence){.spec = NULL};
    map_init(&evidence->keys);
    map_init(&evidence->updated);
    map_init(&evidence->crashes.updates);
}

void evidence_release(struct evidence *evidence)
{
    map_release(&evidence->keys);
    map_release(&evidence->updated);
    map_release(&evidence->crashes.updates);
}

void evidence_begin(struct evidence *evidence, const struct run_spec *spec, uint32_t needs)
{
    map_clear(&evidence->keys);
    map_clear(&evidence->updated);
    map_clear(&evidence->crashes.updates);
    const struct map keys = evidence->keys;
    const struct map updated = evidence->updated;
    const struct map updates = evidence->crashes.updates;
    *evidence = (struct evidence){.spec = spec,
                                  .needs = needs,
                                  .keys = keys,
                                  .updated = updated,
                                  .crashes = {.updates = updates, .fault_start = -1}};
}

static bool is_final_read(const struct evidence *evidence, const struct sq_operation *operation)
{
    return spec_is_final_read(evidence->spec, operation->load);
}

void evidence_on_invoke(struct evidence *evidence, const struct sq_operation *operation)
{
    evidence->has_final_reads = evidence->has_final_reads || is_final_read(evidence, operation);
}

void evidence_on_leader(struct evidence *evidence)
{
    evidence->has_leader = true;
}

static void count(struct evidence_tally *tally, bool has_succeeded, uint32_t failure)
{
    tally->attempted++;
    tally->succeeded += has_succeeded ? 1 : 0;
    if (!has_succeeded && tally->failure == SQ_OK) {
        tally->failure = failure;
    }
}

/* A removal that finds nothing to remove changes nothing, so it is no evidence of updates. */
static bool is_empty_take(const struct sq_operation *operation)
{
    return operation->step_count == 1 && operation->steps[0].kind == SQ_STEP_TAKE &&
           operation->word_count == 1 && operation->words[0] == 0;
}

/* `take` reads a queue, but updates a set or a text. `id` both reads and updates. */
static void count_operation(struct evidence *evidence, const struct sq_operation *operation)
{
    const struct run_spec *spec = evidence->spec;
    const struct spec_load *load = &spec->loads[operation->load % spec->load_count];
    const bool is_unmapped = load->request_count > 0 && operation->key >= SPEC_HTTP_UNUSED_KEYS / 2;
    bool is_read = operation->kind == SQ_KV_READ && !is_unmapped;
    uint32_t updates = 0;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        const bool reads = step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST ||
                           step->kind == SQ_STEP_SCAN ||
                           step->kind == spec_workload_row_of(load->workload, step->key)->read;
        ASSERT(step->kind < EVIDENCE_STEP_KINDS);
        is_read = is_read || reads;
        if ((!reads || step->kind == SQ_STEP_ID) && (updates >> step->kind & 1) == 0) {
            updates |= 1U << step->kind;
            count(&evidence->steps[step->kind], sq_is_answered(operation),
                  status_failure_of(operation));
        }
    }
    const bool is_ok = operation->outcome == SQ_OUTCOME_OK;
    const bool writes_nothing =
        operation->kind == SQ_KV_UPDATE
            ? operation->argument == 0
            : updates == 1U << SQ_STEP_WRITE && operation->steps[0].value == 0;
    if (writes_nothing && load->delete_share > 0) {
        count(&evidence->steps[SQ_STEP_DELETE], is_ok, status_failure_of(operation));
        if (load->delete_share < RNG_ALWAYS) {
            return; /* it must not stand in for writes that all fail */
        }
    }
    if (is_read) {
        count(&evidence->reads, is_ok, status_failure_of(operation));
        evidence->malformed += is_ok && !record_is_whole(operation) ? 1 : 0;
    }
    if (operation->kind == SQ_KV_UPDATE ||
        ((updates & ~auxiliary_steps) != 0 && !is_empty_take(operation))) {
        count(&evidence->updates, is_ok, status_failure_of(operation));
    }
}

static void note_key(struct evidence *evidence, const struct sq_operation *operation, uint64_t key)
{
    ASSERT(key >> LOAD_SHIFT == 0);
    const uint64_t load = operation->load % evidence->spec->load_count;
    const uint64_t name = load << LOAD_SHIFT | key;
    const uint64_t *is_read = map_find(&evidence->keys, name);
    if (is_final_read(evidence, operation)) {
        if (is_read != NULL && *is_read == 0) {
            map_put(&evidence->keys, name, 1);
            evidence->read_back++;
        }
    } else if (is_read == NULL && !evidence->has_final_reads) {
        map_put(&evidence->keys, name, 0);
        evidence->acknowledged++;
    }
}

/* A queue is read back only when a `take` finds it empty. */
static void note_keys(struct evidence *evidence, const struct sq_operation *operation)
{
    const bool is_final = is_final_read(evidence, operation);
    if (operation->kind == (is_final ? SQ_KV_READ : SQ_KV_UPDATE)) {
        note_key(evidence, operation, operation->key);
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        const bool has_taken =
            step->kind == SQ_STEP_TAKE && operation->word_count > 0 && operation->words[0] > 0;
        const bool has_read = !has_taken && (auxiliary_steps >> step->kind & 1) == 0;
        if (is_final ? has_read : spec_step_is_storing(step->kind)) {
            note_key(evidence, operation, step->key);
        }
    }
}

static bool tracks_crashes(const struct evidence *evidence)
{
    return (evidence->needs & EVIDENCE_READ_AFTER_CRASH) != 0 && evidence->spec->load_count > 0 &&
           evidence->spec->fault_count > 0;
}

/* A fault is announced just before it is injected. Swarm faults differ from seed to seed. */
void evidence_on_fault(struct evidence *evidence, const struct sq_fault_event *fault)
{
    const struct run_spec *spec = evidence->spec;
    if (fault->end == INT64_MAX) {
        const bool is_tracked = spec->fault_count > 1 && fault->fault < spec->fault_count &&
                                fault->fault < EVIDENCE_FAULTS &&
                                !spec->faults[fault->fault].is_swarm;
        evidence->crashes.fault = fault->fault;
        evidence->crashes.fault_start = is_tracked ? fault->start : -1;
    }
}

void evidence_on_life(struct evidence *evidence, const struct sq_life_event *life)
{
    struct evidence_crashes *crashes = &evidence->crashes;
    if (life->what == SQ_LIFE_CRASH || life->what == SQ_LIFE_POWER || life->what == SQ_LIFE_WIPE) {
        crashes->total++;
        if (life->is_isolated && !node_set_has(&crashes->servers, life->node)) {
            return;
        }
        crashes->count++;
        crashes->last = life->time;
        crashes->late_count += crashes->updates.count > 0;
        if (crashes->updates.count > 0 && life->time == crashes->fault_start) {
            crashes->crashed_faults |= UINT64_C(1) << crashes->fault;
            crashes->counts[crashes->fault] = crashes->count;
        }
    }
}

void evidence_discount_crashes(struct evidence *evidence, uint32_t count)
{
    evidence->crashes.total -= min_u64(evidence->crashes.total, count);
    evidence->crashes.late_count -= min_u64(evidence->crashes.late_count, count);
}

bool evidence_is_storing(uint32_t kind)
{
    return spec_step_is_storing(kind) || kind == SQ_STEP_ID;
}

static bool is_reading(uint32_t kind)
{
    return !evidence_is_storing(kind) || kind == SQ_STEP_COMPARE || kind == SQ_STEP_ID;
}

/* A scan covers many keys, so any earlier update counts. */
static void note_update_access(struct evidence *evidence, const struct sq_operation *,
                               uint32_t kind, uint64_t key)
{
    if (is_reading(kind) && (kind == SQ_STEP_SCAN ? evidence->updated.count > 0
                                                  : map_find(&evidence->updated, key) != NULL)) {
        evidence->has_read_update = true;
    } else if (evidence_is_storing(kind)) {
        map_put(&evidence->updated, key, 1);
    }
}

static bool lacks_read_update(const struct evidence *evidence)
{
    return (evidence->needs & EVIDENCE_READ_AFTER_UPDATE) != 0 && evidence->spec->load_count > 0 &&
           !evidence->has_read_update;
}

/* A write replaces the data of its key. Other updates add to it, so a later read still depends on
 * the first of them. A read that began before the crash may have been served before it. */
static void note_crash_access(struct evidence *evidence, const struct sq_operation *operation,
                              uint32_t kind, uint64_t key)
{
    struct evidence_crashes *crashes = &evidence->crashes;
    if (operation->replied_by != SQ_NODE_NONE) {
        node_set_add(&crashes->servers, operation->replied_by);
    }
    const uint64_t *crashes_before = map_find(&crashes->updates, key);
    if (is_reading(kind) && crashes_before != NULL && *crashes_before < crashes->count &&
        operation->invoked >= crashes->last) {
        crashes->has_read = true;
        for (uint64_t unread = crashes->crashed_faults & ~crashes->read_faults; unread != 0;
             unread &= unread - 1) {
            const int fault = __builtin_ctzll(unread);
            crashes->read_faults |= (uint64_t)(*crashes_before < crashes->counts[fault]) << fault;
        }
    }
    if (kind == SQ_STEP_WRITE || kind == SQ_STEP_COMPARE || kind == SQ_STEP_PUT ||
        (evidence_is_storing(kind) && crashes_before == NULL)) {
        map_put(&crashes->updates, key, crashes->count);
    }
}

static void each_access(struct evidence *evidence, const struct sq_operation *operation,
                        void (*note)(struct evidence *evidence,
                                     const struct sq_operation *operation, uint32_t kind,
                                     uint64_t key))
{
    if (operation->kind == SQ_KV_READ || operation->kind == SQ_KV_UPDATE) {
        note(evidence, operation, operation->kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE,
             operation->key);
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (!spec_step_is_coordination(step->kind)) {
            note(evidence, operation, step->kind, step->key);
        } else if (step->kind == SQ_STEP_PUT || step->kind == SQ_STEP_GET) {
            note(evidence, operation, step->kind, REVISIONED_KEYS | step->key);
        }
    }
}

void evidence_add_metrics(const struct evidence *evidence, struct run_result *result)
{
    if (evidence->read_back > 0) {
        result_add_metric(result, EVIDENCE_METRIC_READ_BACK, (double)evidence->read_back);
    }
    if (lacks_read_update(evidence)) {
        result_add_metric(result, EVIDENCE_METRIC_UNREAD, 1);
    }
    if (tracks_crashes(evidence) && evidence->crashes.total > 0) {
        result_add_metric(result, EVIDENCE_METRIC_UPDATE, evidence->crashes.late_count > 0 ? 1 : 0);
        result_add_metric(result, EVIDENCE_METRIC_READ, evidence->crashes.has_read ? 1 : 0);
    }
    for (uint32_t i = 0; i < EVIDENCE_FAULTS; i++) {
        if ((evidence->crashes.crashed_faults >> i & 1) != 0) {
            char name[RESULT_METRIC_SIZE];
            (void)snprintf(name, sizeof(name), EVIDENCE_METRIC_FAULT "%s",
                           evidence->spec->faults[i].name);
            result_add_metric(result, name, (double)(evidence->crashes.read_faults >> i & 1));
        }
    }
}

void evidence_on_complete(struct evidence *evidence, const struct sq_operation *operation)
{
    const uint32_t needs = evidence->spec->load_count > 0 ? evidence->needs : 0;
    if ((needs & (EVIDENCE_UPDATE | EVIDENCE_READ)) != 0) {
        count_operation(evidence, operation);
    }
    if ((needs & EVIDENCE_READ_BACK) != 0 && operation->outcome == SQ_OUTCOME_OK) {
        note_keys(evidence, operation);
        evidence->failure_count = 0;
    } else if ((needs & EVIDENCE_READ_BACK) != 0 && !is_final_read(evidence, operation)) {
        evidence->failed_ns =
            evidence->failure_count == 0 ? operation->invoked : evidence->failed_ns;
        evidence->failure_count++;
        evidence->failure = status_failure_of(operation);
    }
    const bool is_settled = evidence->crashes.has_read && evidence->spec->fault_count == 1;
    if (tracks_crashes(evidence) && !is_settled && operation->outcome == SQ_OUTCOME_OK) {
        each_access(evidence, operation, note_crash_access);
    }
    if (lacks_read_update(evidence) && operation->outcome == SQ_OUTCOME_OK) {
        each_access(evidence, operation, note_update_access);
    }
}

static bool has_only_failures(const struct evidence_tally *tally, const char *noun, char *why,
                              size_t size)
{
    if (tally->attempted == 0 || tally->succeeded > 0) {
        return false;
    }
    (void)snprintf(why, size, "0 of %" PRIu64 " %s succeeded (first error: %s)", tally->attempted,
                   noun, status_failure_label(tally->failure));
    const size_t length = strlen(why);
    const char *label = status_failure_label(tally->failure);
    if (text_glob("http-3*", label) || text_glob("http-5*", label)) {
        (void)snprintf(why + length, size - length,
                       ". If followers reject requests with that status, list it in 'notLeader'");
    }
    return true;
}

static bool lacks_update(const struct evidence *evidence, char *why, size_t size)
{
    static const char *const nouns[EVIDENCE_STEP_KINDS] = {
#define STEP_NOUN(kind, number, name) [kind] = "'" name "' operations",
        SPEC_STEP_MAP(STEP_NOUN)
#undef STEP_NOUN
    };
    if (evidence->malformed > 0) {
        (void)snprintf(why, size,
                       "%" PRIu64 " of %" PRIu64 " successful reads had a malformed response",
                       evidence->malformed, evidence->reads.succeeded);
        return true;
    }
    bool lacks = has_only_failures(&evidence->updates, "updates", why, size);
    for (uint32_t kind = 0; kind < EVIDENCE_STEP_KINDS && !lacks; kind++) {
        lacks = evidence->steps[kind].attempted >= VERDICT_SAMPLE_MIN &&
                has_only_failures(&evidence->steps[kind], nouns[kind], why, size);
    }
    return lacks;
}

/* Without a mapping, HTTP requests may have changed data, but the history has no writes. */
static bool lacks_http_writes(const struct evidence *evidence, char *why, size_t size)
{
    for (uint32_t i = 0; i < evidence->spec->load_count && evidence->updates.attempted == 0; i++) {
        if (evidence->spec->loads[i].request_count > 0) {
            (void)snprintf(why, size,
                           "no HTTP request was a write; set 'operation' in the load's 'requests'");
            return true;
        }
    }
    return false;
}

static bool lacks_read(const struct evidence *evidence, char *why, size_t size)
{
    if (lacks_http_writes(evidence, why, size)) {
        return true;
    }
    if (evidence->reads.attempted == 0 && evidence->updates.attempted > 0) {
        (void)snprintf(why, size, "no client read anything; add reads to a load");
        return true;
    }
    return has_only_failures(&evidence->reads, "reads", why, size);
}

static bool lacks_read_back(const struct evidence *evidence, char *why, size_t size)
{
    ASSERT(evidence->read_back <= evidence->acknowledged);
    if (evidence->read_back == evidence->acknowledged) {
        return lacks_http_writes(evidence, why, size);
    }
    struct text text;
    char time[UNITS_BYTES];
    text_init(&text);
    if (evidence->failure_count >= VERDICT_SAMPLE_MIN) {
        units_format_instant(evidence->failed_ns / NS_PER_S * NS_PER_S, time, sizeof(time));
        text_printf(&text, "every request failed from %s on, last with %s, and ", time,
                    status_failure_label(evidence->failure));
    }
    text_printf(&text,
                "the final reads got no value for %" PRIu64 " of %" PRIu64
                " keys with acknowledged writes%s",
                evidence->acknowledged - evidence->read_back, evidence->acknowledged,
                evidence->has_final_reads ? "" : ": the run had no final reads");
    if (evidence->final_error != NULL && evidence->final_error[0] != '\0') {
        text_printf(&text, ". The server replied `%s`", evidence->final_error);
    }
    result_copy_text(why, size, text_of(&text));
    text_release(&text);
    return true;
}

static bool lacks_leader(const struct evidence *evidence, char *why, size_t size)
{
    if (!evidence->has_leader) {
        (void)snprintf(why, size, "no node reported that it became leader");
    }
    return !evidence->has_leader;
}

/* In the order in which they are tested: the first message is the closest to the cause. */
static const struct {
    enum evidence_kind kind;
    const char *name;
    bool (*lacks)(const struct evidence *evidence, char *why, size_t size); /* NULL: not per run */
} kinds[] = {
    {EVIDENCE_COMPARISON, "comparison", NULL},
    {EVIDENCE_LEADER, "leader", lacks_leader},
    {EVIDENCE_UPDATE, "update", lacks_update},
    {EVIDENCE_READ_BACK, "read-back", lacks_read_back},
    {EVIDENCE_READ, "read", lacks_read},
    {EVIDENCE_READ_AFTER_UPDATE, "read-after-update", NULL},
    {EVIDENCE_READ_AFTER_CRASH, "read-after-crash", NULL},
    {EVIDENCE_HANDOVER, "handover", NULL},
    {EVIDENCE_EXPIRY, "expiry", NULL},
};

bool evidence_is_missing(const struct evidence *evidence, uint32_t needs, char *why, size_t size)
{
    ASSERT((needs & EVIDENCE_COMPARISON) != 0);
    ASSERT((needs & ~evidence->needs) == 0);
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        char reason[RESULT_MESSAGE_SIZE];
        if ((needs & kinds[i].kind) != 0 && kinds[i].lacks != NULL &&
            kinds[i].lacks(evidence, reason, sizeof(reason))) {
            (void)snprintf(why, size, "%s%s", EVIDENCE_PREFIX, reason);
            return true;
        }
    }
    return false;
}

/* Malformed responses, unread keys and a load without reads or writes are no matter of luck. */
enum gap_kind evidence_gap(const struct evidence *evidence, uint32_t needs)
{
    char why[RESULT_MESSAGE_SIZE];
    if (evidence->malformed > 0 || lacks_http_writes(evidence, why, sizeof(why)) ||
        ((needs & EVIDENCE_READ_BACK) != 0 && evidence->read_back < evidence->acknowledged)) {
        return GAP_OTHER;
    }
    if ((needs & EVIDENCE_LEADER) != 0 && !evidence->has_leader) {
        return GAP_NO_LEADER;
    }
    if ((needs & EVIDENCE_UPDATE) != 0 && lacks_update(evidence, why, sizeof(why))) {
        return GAP_NO_UPDATE;
    }
    return has_only_failures(&evidence->reads, "reads", why, sizeof(why)) ? GAP_NO_READ : GAP_OTHER;
}

void evidence_describe(uint32_t needs, char *text, size_t size)
{
    ASSERT(size > 0);
    text[0] = '\0';
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        const size_t length = strlen(text);
        if ((needs & kinds[i].kind) != 0) {
            (void)snprintf(text + length, size - length, "%s%s", length > 0 ? ", " : "",
                           kinds[i].name);
        }
    }
}
