/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An acknowledged write is not lost: a read that was invoked after a client had been told that its
 * update of the key took effect returns that update or something newer; never nothing, never a
 * value whose own write had been completed before the acknowledged update was even invoked, and
 * never a value that no client wrote to that key.
 *
 * That is the part of linearizability which durability owes: it needs no search, is decided at each
 * read, and its message names one lost update. The closing audit of every run reads all written
 * keys back, so that every acknowledged update is looked for at least once. What an update means to
 * others before it is acknowledged is left to `linearizable`.
 *
 * What counts as lost is what freshness.h calls stale. Each read that has an acknowledged
 * update before it counts as one comparison. With `exceptLast`, a read may miss the updates of
 * loss_window.h.
 *
 * If the scenario does not ask for the check (`counts_writes`), only the last final read of each
 * key can violate it, and only if the run without faults keeps those writes. */
#include "analysis/check/brief_time.h"
#include "analysis/check/check.h"

#include "analysis/check/loss_window.h"
#include "analysis/check/losses.h"
#include "analysis/check/missed_writes.h"
#include "analysis/measure/freshness.h"
#include "analysis/run/result.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/spec/http_session.h"

#include <inttypes.h>
#include <stdio.h>

struct stale_read {
    struct sq_operation operation;
    struct freshness_verdict verdict;
};

struct lost_write {
    struct freshness freshness;
    /* Hashes of (key, value) that any load wrote through any group: a tier in front of a store
     * returns what other loads wrote to that store. The value 0 marks a key that is added to. */
    struct map written;
    struct map visited; /* for freshness_count_missed */
    struct losses losses;
    struct loss_windows windows;
    struct missed_writes missed;
    struct vec stale_reads; /* struct stale_read: final ones, with `counts_writes` */
    struct map last_reads;  /* object -> the id of its last final read */
    bool is_begun;
    uint32_t unseen; /* bits by workload: its acknowledged updates are not register writes */
};

static void release(struct check *check)
{
    struct lost_write *state = check->state;
    if (state->is_begun) {
        freshness_release(&state->freshness);
        map_release(&state->written);
        map_release(&state->visited);
        losses_release(&state->losses);
        loss_windows_release(&state->windows);
        missed_writes_release(&state->missed);
        vec_release(&state->stale_reads);
        map_release(&state->last_reads);
    }
}

static void begin(struct check *check)
{
    struct lost_write *state = check->state;
    if (!state->is_begun) {
        freshness_init(&state->freshness);
        map_init(&state->written);
        map_init(&state->visited);
        losses_init(&state->losses);
        loss_windows_init(&state->windows);
        missed_writes_init(&state->missed);
        vec_init(&state->stale_reads, sizeof(struct stale_read), UINT32_MAX);
        map_init(&state->last_reads);
        state->is_begun = true;
    }
    freshness_begin(&state->freshness);
    state->unseen = 0;
    map_clear(&state->written);
    map_clear(&state->visited);
    vec_clear(&state->stale_reads);
    map_clear(&state->last_reads);
    loss_windows_begin(&state->windows, check->asked != NULL ? check->asked->except_last_ns : 0);
    losses_begin(&state->losses, check->run->spec);
    missed_writes_begin(&state->missed);
    check->missed_writes = 0;
    check->loss_windows = CHECK_WINDOWS_NONE;
}

const struct losses *losses_of(const struct check *check)
{
    return &((const struct lost_write *)check->state)->losses;
}

const struct missed_writes *missed_writes_of(const struct check *check)
{
    return &((const struct lost_write *)check->state)->missed;
}

static void on_life(struct check *check, const struct sq_life_event *life)
{
    struct lost_write *state = check->state;
    losses_on_life(&state->losses, life);
    loss_windows_on_life(&state->windows, check->run, life);
}

static void on_probe(struct check *check, sq_node node, const char *name)
{
    loss_windows_on_probe(&((struct lost_write *)check->state)->windows, node, name);
}

static void on_fault(struct check *check)
{
    loss_windows_on_fault(&((struct lost_write *)check->state)->windows, check->run);
}

static void on_invoke(struct check *check, const struct sq_operation *operation)
{
    struct lost_write *state = check->state;
    freshness_on_invoke(&state->freshness, &check->run->history, operation->id);
    if (operation->kind == SQ_KV_UPDATE) {
        map_put(&state->written, hash_mix(operation->key + 1, operation->argument), 1);
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (step->kind == SQ_STEP_WRITE || step->kind == SQ_STEP_COMPARE) {
            map_put(&state->written, hash_mix(step->key + 1, step->value), 1);
        } else if (step->kind == SQ_STEP_ADD) {
            map_put(&state->written, hash_mix(step->key + 1, 0), 1);
        }
    }
}

static bool is_unwritten(const struct lost_write *state, const struct sq_operation *read)
{
    return read->result != 0 &&
           map_find(&state->written, hash_mix(read->key + 1, read->result)) == NULL &&
           map_find(&state->written, hash_mix(read->key + 1, 0)) == NULL;
}

/* NULL: the operation concerns no record of an HTTP load. An imported history has no loads. */
static const struct spec_load *load_of_record(const struct run_spec *spec,
                                              const struct sq_operation *operation)
{
    if (operation->key < SPEC_RECORD_KEYS || spec->load_count == 0) {
        return NULL;
    }
    const struct spec_load *load = &spec->loads[operation->load % spec->load_count];
    return load->session != NULL && load->session->insert != NULL ? load : NULL;
}

/* A read is stale only if it misses an update that no crash may lose. */
static struct freshness_verdict judge_read(struct lost_write *state,
                                           const struct kv_history *history,
                                           const struct sq_operation *operation)
{
    struct freshness_verdict verdict =
        freshness_on_complete(&state->freshness, history, operation->id);
    if (operation->kind == SQ_KV_UPDATE && operation->outcome == SQ_OUTCOME_OK) {
        loss_windows_on_ack(&state->windows, operation->completed);
    }
    if (verdict.is_stale && state->windows.length_ns > 0) {
        const uint64_t missed = freshness_find_missed(&state->freshness, history, operation->id,
                                                      loss_windows_have, &state->windows);
        verdict.is_stale = missed != UINT64_MAX;
        verdict.update = verdict.is_stale ? missed : verdict.update;
    }
    return verdict;
}

/* The values of further loads have their load's number in the high bits. */
#define VALUE_SHOWN_MAX UINT32_MAX

static const char *name_update(const struct kv_operation *update, uint64_t id, char name[64])
{
    if (update->value == 0) {
        (void)snprintf(name, 64, "delete #%" PRIu64, id);
    } else if (update->value > VALUE_SHOWN_MAX) {
        (void)snprintf(name, 64, "update #%" PRIu64, id);
    } else {
        (void)snprintf(name, 64, "update #%" PRIu64 " (value %" PRIu64 ")", id, update->value);
    }
    return name;
}

static void report(struct check *check, const struct sq_operation *operation,
                   struct freshness_verdict verdict)
{
    struct lost_write *state = check->state;
    const struct run_spec *spec = check->run->spec;
    const struct kv_history *history = &check->run->history;
    const struct kv_operation *mine = kv_history_at(history, operation->id);
    check->missed_writes +=
        freshness_count_missed(&state->freshness, history, operation->id, &state->visited);
    const struct kv_operation *update = kv_history_at(history, verdict.update);
    const uint32_t ids[] = {(uint32_t)verdict.update, (uint32_t)operation->id};
    struct check_place place = {.time = operation->completed,
                                .event = RESULT_EVENT_NONE,
                                .node = operation->replied_by,
                                .operations = ids,
                                .operation_count = ARRAY_COUNT(ids)};
    char acknowledged[32];
    char invoked[32];
    (void)brief_time(update->completed, acknowledged, sizeof(acknowledged));
    (void)brief_time(operation->invoked, invoked, sizeof(invoked));
    const struct spec_load *load = load_of_record(spec, operation);
    if (load != NULL) {
        const struct spec_http_session *session = load->session;
        check_violate(check, &place,
                      "the load '%s' lost the record %" PRIu64
                      ": %s %.60s was acknowledged at %s, but "
                      "%s %.60s did not return it after %s%s",
                      load->name, update->value, session->insert->method, session->insert->path,
                      acknowledged, session->find->method, session->find->path, invoked,
                      session->restarted_count > 0
                          ? ", following a restart of the application (afterRestartOf)"
                          : "");
        return;
    }
    const char *remark = !verdict.is_stale  ? ", which no client wrote to that key"
                         : mine->value == 0 ? " (no such key)"
                                            : "";
    char name[64];
    char value[64] = "an older value";
    if (!verdict.is_stale || mine->value <= VALUE_SHOWN_MAX) {
        (void)snprintf(value, sizeof(value), "%s%" PRIu64,
                       verdict.is_stale ? "the older value " : "", mine->value);
    }
    check_violate(
        check, &place,
        "key %" PRIu64 ": %s was acknowledged at %s, but read #%" PRIu64
        ", invoked at %s, returned %s%s%s",
        operation->key, name_update(update, verdict.update, name), acknowledged, operation->id,
        invoked, value, remark,
        spec->counts_writes
            ? ". If the store may lose writes, give its group 'faultModel: {mayLoseWrites: true}'"
            : "");
}

static void on_complete(struct check *check, const struct sq_operation *operation)
{
    struct lost_write *state = check->state;
    const struct kv_history *history = &check->run->history;
    const struct freshness_verdict verdict = judge_read(state, history, operation);
    check->comparisons += verdict.is_judged;
    const struct run_spec *spec = check->run->spec;
    losses_on_complete(&state->losses, operation, verdict);
    if (operation->step_count > 0 && operation->outcome == SQ_OUTCOME_OK) {
        const struct spec_load *load = &spec->loads[operation->load % spec->load_count];
        const bool is_unseen =
            load->workload != SPEC_WORKLOAD_REGISTER && load->update_proportion > 0;
        state->unseen |= (uint32_t)is_unseen << load->workload;
    }
    if (!verdict.is_judged) {
        return;
    }
    const struct kv_operation *mine = kv_history_at(history, operation->id);
    missed_writes_on_read(&state->missed, history, mine, verdict);
    const bool is_foreign = is_unwritten(state, operation);
    state->missed.unwritten += is_foreign && !verdict.is_stale;
    state->missed.written += !is_foreign && operation->result != 0;
    if (!spec->counts_writes && (verdict.is_stale || is_foreign)) {
        report(check, operation, verdict);
    } else if (spec->counts_writes && spec_is_final_read(spec, operation->load) &&
               spec->loads[operation->load % spec->load_count].loss == SPEC_LOSS_FAILS) {
        map_put(&state->last_reads, mine->object, operation->id);
        if (verdict.is_stale) {
            vec_append(&state->stale_reads, &(struct stale_read){*operation, verdict});
        }
    }
}

static void report_settled(struct check *check)
{
    const struct lost_write *state = check->state;
    for (uint32_t i = 0; i < state->stale_reads.count; i++) {
        const struct stale_read *read = vec_at(&state->stale_reads, i);
        const uint32_t object = kv_history_at(&check->run->history, read->operation.id)->object;
        if (*map_find(&state->last_reads, object) == read->operation.id) {
            report(check, &read->operation, read->verdict);
        }
    }
}

/* A check that finds the lost updates of the workload. The workload's own check may not. */
static const char *durability_check(enum spec_workload workload)
{
    static const char *const own[] = {
#define WORKLOAD(type, word, read, update, other, keys, writes, check, description) check,
#include "sim/spec/workload.def"
    };
    return workload == SPEC_WORKLOAD_WATCH   ? "revisions"
           : workload == SPEC_WORKLOAD_MIXED ? "linearizable"
                                             : own[workload];
}

static bool finds_losses(const char *name, enum spec_workload workload)
{
    const uint32_t merged = 1U << SPEC_WORKLOAD_APPEND | 1U << SPEC_WORKLOAD_SET |
                            1U << SPEC_WORKLOAD_COUNTER | 1U << SPEC_WORKLOAD_QUEUE |
                            1U << SPEC_WORKLOAD_LOG | 1U << SPEC_WORKLOAD_BANK |
                            1U << SPEC_WORKLOAD_LIST_APPEND;
    if (strcmp(name, durability_check(workload)) == 0) {
        return true;
    }
    if (strcmp(name, "linearizable") == 0 || strcmp(name, "strict-serializable") == 0) {
        return !spec_workload_is_coordination(workload);
    }
    return (strcmp(name, "sound-by-type") == 0 && (merged >> workload & 1) != 0) ||
           (strcmp(name, "counter") == 0 && workload == SPEC_WORKLOAD_BANK) ||
           (strcmp(name, "log") == 0 && workload == SPEC_WORKLOAD_APPEND);
}

static bool is_covered(const struct run_spec *spec, enum spec_workload workload)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_ALWAYS && finds_losses(spec->checks[i].name, workload)) {
            return true;
        }
    }
    return false;
}

void missed_writes_report_settled(struct check *check)
{
    if (check->ops == &check_no_lost_acked_write && check->run->end >= 0) {
        report_settled(check);
    }
}

/* Only register writes are followed. Each other workload needs a durability check of its own. */
static void finish(struct check *check)
{
    const struct lost_write *state = check->state;
    const struct run_spec *spec = check->run->spec;
    if (spec->counts_writes) {
        return;
    }
    if (state->windows.windows.count > 0) {
        check->loss_windows =
            state->windows.has_older_write ? CHECK_WINDOWS_TESTED : CHECK_WINDOWS_TOO_LONG;
    }
    for (uint32_t i = 0; i < spec->load_count && check->comparisons > 0; i++) {
        const struct spec_load *load = &spec->loads[i];
        if ((state->unseen >> load->workload & 1) != 0 && !is_covered(spec, load->workload)) {
            check_lacks_evidence(check,
                                 "this check follows only register writes, and the load '%s' has "
                                 "another workload; add a check for it, such as %s",
                                 load->name, durability_check(load->workload));
        }
    }
}

const struct check_ops check_no_lost_acked_write = {
    .state_size = sizeof(struct lost_write),
    .release = release,
    .begin = begin,
    .on_life = on_life,
    .on_probe = on_probe,
    .on_fault = on_fault,
    .on_invoke = on_invoke,
    .on_complete = on_complete,
    .finish = finish,
};
