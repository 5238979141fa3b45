/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Groups the failures of all runs, so that the report lists each distinct failure (a finding) once.
 * Two failures are one finding if they agree in all of these:
 *
 * - Their signature, a short text that identifies a failure across seeds.
 * - How they count: as a real failure, as expected by the scenario, as possibly caused by squall
 *   itself, or as a bug that `knownDefects` accepts.
 * - Whether the check has read a value that no client wrote. Such corruption comes first.
 *
 * Each finding names one run to replay. Runs in which it was the first failure are preferred,
 * because a later failure may be a mere consequence. Among those, the outage of a single service is
 * preferred, then a configuration next to one without the failure, and then the shortest run.
 *
 * Example: 8 runs crash in one function and then lose a write, and 1 run only loses a write. That
 * gives two findings. The run to replay for the lost write is the one without a crash.
 *
 * A search also divides each finding's runs into groups, by the faults before the failure. */
#include "analysis/check/signature.h"
#include "analysis/check/write_counts.h"
#include "analysis/claims/judging.h"
#include "analysis/figures/replay_commands.h"
#include "analysis/outcome/findings.h"
#include "analysis/results/facts.h"
#include "analysis/run/prior_faults.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/image_defect.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage.h"

#include <limits.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The fault mix shows some known bugs only once in hundreds of seeds. */
#define MIXED_RUNS_FOR_ABSENCE 1000

struct grouping {
    struct vec items; /* struct outcome_finding */
    struct map index; /* hash of the signature, acceptance and standing -> index in `items` */
    struct map runs;  /* the pairs of a finding and a run that were counted */
};

enum {
    AT_CELL,
    AT_SEED,
    AT_EVENTS,
    AT_CHECK,
    AT_MESSAGE,
    AT_TIME,
    AT_KNOWN,
    AT_FIRST,
    AT_VERDICT,
    AT_SIGNATURE,
    AT_STACK,
    AT_SPOILED, /* the digest of the run that this known bug spoiled, or NULL */
    AT_RUN,
    AT_ORD
};

/* Violations are ordered by time. Of simultaneous ones, the known ones come first, and then the
 * order of discovery decides. A run whose process died has no row for that. The known bugs of a
 * spoiled run do not precede the failures of its repetition. */
static const char violations_sql[] =
    "SELECT r.cell_id, r.seed, r.events, v.invariant, v.message, v.sim_ns/1e9, v.known, "
    "NOT EXISTS (SELECT 1 FROM violation w WHERE w.run_id=v.run_id AND iif(w.known=v.known, "
    "(w.sim_ns, w.ord)<(v.sim_ns, v.ord), w.sim_ns<v.sim_ns+w.known AND NOT EXISTS (SELECT 1 "
    "FROM note n WHERE n.run_id=v.run_id AND n.kind='" NOTE_SPOILED_WORD "'))), r.verdict, "
    "json_extract(v.detail, '$.signature'), ifnull(json_extract(v.detail, '$.stack'), ''), "
    "iif(v.known, (SELECT n.text FROM note n WHERE n.run_id=v.run_id AND "
    "n.kind='" NOTE_SPOILED_WORD "' AND "
    "instr(json_extract(v.detail, '$.signature'), n.subject)=1), NULL), r.run_id, v.ord "
    "FROM violation v CROSS JOIN run r "
    "USING(run_id) UNION ALL SELECT cell_id, seed, events, reason, '', NULL, 0, NOT EXISTS (SELECT "
    "1 FROM violation w WHERE w.run_id=r.run_id), verdict, NULL, '', NULL, run_id, 0 "
    "FROM run r "
    "WHERE verdict<>'pass' AND verdict='error'";

static bool is_expected(const struct judging *judging, uint32_t cell, const char *check,
                        bool is_death)
{
    const struct asked_cell *asked = &judging->asked->cells[cell];
    const struct check_row *row = figures_check(judging->figures, cell, check);
    return asked_is_meant(asked, check) ||
           (expects_violations(asked) && !is_death && row != NULL && row->is_late);
}

static bool has_corrupt_read(struct judging *judging, const struct query_rows *violation)
{
    const char *check = violation->values[AT_CHECK].text;
    return judging->outcome->cells[violation->cell].writes.corrupt_runs > 0 &&
           (strcmp(check, SPEC_LOST_WRITES_CHECK) == 0 || strcmp(check, "linearizable") == 0) &&
           query_sum(query_select(
               judging->query, violation->cell,
               "SELECT count(*) FROM metric WHERE run_id=%lld AND name='" WRITES_METRIC_CORRUPT "'",
               (long long)violation->values[AT_RUN].integer)) > 0;
}

/* `like` has the members that tell findings apart. */
static struct outcome_finding *finding_for(struct judging *judging, struct grouping *grouping,
                                           const struct outcome_finding *like)
{
    const uint64_t key = hash_mix(hash_text(like->signature), (uint64_t)like->is_corruption << 3 |
                                                                  (uint64_t)like->is_accepted << 2 |
                                                                  like->example.standing.kind);
    const uint64_t *index = map_find(&grouping->index, key);
    if (index != NULL) {
        return vec_at(&grouping->items, (uint32_t)*index);
    }
    map_put(&grouping->index, key, grouping->items.count);
    struct outcome_finding *finding = vec_push(&grouping->items);
    *finding = *like;
    finding->signature = query_text(judging->query, like->signature);
    return finding;
}

/* True if a neighbor in the sweep has no failure. The failure is least obvious there. */
static bool is_at_edge(const struct judging *judging, uint32_t cell)
{
    const struct outcome *outcome = judging->outcome;
    return judging->asked->cells[cell].spec->outage == NULL &&
           ((cell > 0 && outcome->cells[cell - 1].fail == 0) ||
            (cell + 1 < outcome->cell_count && outcome->cells[cell + 1].fail == 0));
}

/* Prefers a run on a Linux file system, then one at the edge, and then the shorter one. */
static bool is_clearer(const struct judging *judging, const struct outcome_failure *a,
                       const struct outcome_failure *b)
{
    const struct asked *asked = judging->asked;
    const bool is_b_weak = asked_has_weak_disk(&asked->cells[b->cell], b->seed);
    if (asked_has_weak_disk(&asked->cells[a->cell], a->seed) != is_b_weak) {
        return is_b_weak;
    }
    if (is_at_edge(judging, a->cell) != is_at_edge(judging, b->cell)) {
        return is_at_edge(judging, a->cell);
    }
    return a->events != b->events ? a->events < b->events
           : a->seed != b->seed   ? a->seed < b->seed
                                  : a->cell < b->cell;
}

/* A run whose process died has no time of failure, so all its faults count. The stored faults of a
 * spoiled run are those of its repetition, so that run has a fact instead. */
static uint32_t faults_before(struct judging *judging, const struct query_rows *violation)
{
    struct query *query = judging->query;
    const struct results_value *time = &violation->values[AT_TIME];
    const long long run_id = violation->values[AT_RUN].integer;
    const long long time_ns = time->type == RESULTS_NULL ? LLONG_MAX : llround(time->real * 1e9);
    size_t fact = 0;
    if (violation->values[AT_SPOILED].type != RESULTS_NULL && query->is_fine) {
        const struct fact_key key = {run_id, FACT_SPOILED_FAULTS,
                                     arena_printf(query->arena, "%lld", time_ns)};
        query->is_fine = facts_read(query->results, key, &fact, query->err);
    }
    if (fact > 0) {
        return (uint32_t)fact - 1;
    }
    uint32_t bits = 0;
    struct query_rows row =
        query_select(query, violation->cell,
                     "SELECT DISTINCT kind, action FROM fault WHERE run_id=%lld AND start_ns<=%lld",
                     run_id, time_ns);
    while (query_next(&row)) {
        bits |= prior_faults_of(row.values[0].text, row.values[1].text);
    }
    return bits;
}

static enum finding_cause cause_of(struct judging *judging, const struct query_rows *violation)
{
    const uint32_t bits = faults_before(judging, violation);
    const bool has_lost_power = (bits & PRIOR_POWER_LOSS) != 0;
    if ((bits & PRIOR_DISK_FAULT) != 0) {
        return has_lost_power ? FINDING_AFTER_BOTH : FINDING_AFTER_DISK_FAULT;
    }
    if ((bits & PRIOR_CRASH) != 0) {
        return has_lost_power ? FINDING_AFTER_POWER_LOSS : FINDING_AFTER_CRASH;
    }
    return FINDING_AFTER_NONE;
}

static const char *replay_of(struct judging *judging, const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const char *replay = query_replay_violation(judging->query, row->cell, values[AT_SEED].text,
                                                (uint32_t)values[AT_ORD].integer);
    if (values[AT_SPOILED].type == RESULTS_NULL || replay[0] == '\0') {
        return replay;
    }
    /* The digest selects the seed's first run. */
    return arena_printf(&judging->outcome->arena, "%s --seed %s --expect-hash %s",
                        judging->asked->cells[row->cell].replay, values[AT_SEED].text,
                        values[AT_SPOILED].text);
}

static void add_to_group(struct judging *judging, struct outcome_finding *finding,
                         const struct query_rows *row, const struct outcome_failure *run)
{
    struct finding_group *group = &finding->groups[cause_of(judging, row)];
    finding->group_count += group->runs == 0;
    if (group->runs++ == 0 || is_clearer(judging, run, &group->example)) {
        group->example = *run;
        group->example.replay = replay_of(judging, row);
    }
}

static void take_violation(struct judging *judging, struct grouping *grouping,
                           const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const char *check = values[AT_CHECK].text;
    const bool is_accepted = values[AT_KNOWN].integer != 0;
    const bool is_first = values[AT_FIRST].integer != 0;
    const bool is_death = values[AT_TIME].type == RESULTS_NULL;
    /* A death or an episode's failure has no signature apart from the name of its check. */
    const char *signature =
        values[AT_SIGNATURE].type == RESULTS_NULL ? check : values[AT_SIGNATURE].text;
    const struct standing standing =
        is_accepted ? (struct standing){0}
                    : judging_standing(judging, row->cell, check,
                                       is_expected(judging, row->cell, check, is_death));
    struct outcome_finding *finding = finding_for(
        judging, grouping,
        &(struct outcome_finding){.signature = signature,
                                  .is_accepted = is_accepted,
                                  .is_corruption = !is_accepted && has_corrupt_read(judging, row),
                                  .example.standing = standing});
    struct outcome_failure run = {.cell = row->cell,
                                  .seed = strtoull(values[AT_SEED].text, NULL, 16),
                                  .at_s = values[AT_TIME].real,
                                  .events = values[AT_EVENTS].integer,
                                  .standing = standing};
    const struct spec_outage *outage = judging->asked->cells[row->cell].spec->outage;
    const bool has_one_outage = is_first && outage != NULL && outage->service != NULL;
    const bool is_better =
        finding->runs == 0 || (is_first != (finding->first_in > 0) ? is_first
                               : has_one_outage != finding->has_one_outage
                                   ? has_one_outage
                                   : is_clearer(judging, &run, &finding->example));
    /* Several episodes of one run can have the same failure. */
    const uint64_t pair = hash_mix(
        hash_mix((uint64_t)(finding - (struct outcome_finding *)grouping->items.items), row->cell),
        run.seed);
    const bool is_new_run = map_find(&grouping->runs, pair) == NULL;
    const bool has_spoiled = values[AT_SPOILED].type != RESULTS_NULL;
    finding->runs += is_new_run;
    finding->spoiled_runs += is_new_run && has_spoiled;
    map_put(&grouping->runs, pair, 0);
    finding->first_in += is_first;
    if (is_first && judging->asked->cells[row->cell].spec->mix != NULL) {
        add_to_group(judging, finding, row, &run);
    }
    if (is_better) {
        run.verdict = query_text(judging->query, values[AT_VERDICT].text);
        run.reason = query_text(judging->query, check);
        run.message = query_text(judging->query, values[AT_MESSAGE].text);
        run.replay = replay_of(judging, row);
        finding->example = run;
        finding->has_one_outage = has_one_outage;
        finding->stack = query_text(judging->query, values[AT_STACK].text);
    }
}

static int compare_findings(const void *left, const void *right)
{
    const struct outcome_finding *a = left;
    const struct outcome_finding *b = right;
    const int64_t keys[][2] = {
        {a->is_accepted, b->is_accepted},     {a->example.standing.kind, b->example.standing.kind},
        {b->is_corruption, a->is_corruption}, {b->has_one_outage, a->has_one_outage},
        {b->first_in, a->first_in},           {b->runs, a->runs}};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (keys[i][0] != keys[i][1]) {
            return keys[i][0] < keys[i][1] ? -1 : 1;
        }
    }
    return strcmp(a->signature, b->signature);
}

/* ------------------------------------------------------------------------------- descriptions */

static bool is_listed(const struct spec_known *known, const struct outcome_finding *finding)
{
    return known->signature != NULL ? signature_matches(known->signature, finding->signature)
                                    : strcmp(known->check, finding->example.reason) == 0;
}

/* Its pattern matches many unrelated failures, and most campaigns never meet it. */
static bool is_of_image(const struct run_spec *spec, const struct spec_known *known)
{
    return known->after != NULL && image_defect_accepted(spec, known->after) != NULL;
}

static bool is_only_of_image(const struct run_spec *spec, const struct outcome_finding *finding)
{
    bool is_only = finding->is_accepted && spec->outage != NULL;
    for (uint32_t i = 0; i < spec->known_count; i++) {
        const struct spec_known *known = &spec->known[i];
        const bool accepts =
            is_listed(known, finding) || signature_is_consequence(known, finding->signature);
        is_only &= !accepts || is_of_image(spec, known);
    }
    return is_only;
}

static const char *conditions_of(struct judging *judging, const struct outcome_finding *finding)
{
    struct arena *arena = &judging->outcome->arena;
    const struct run_spec *spec = judging->asked->cells[finding->example.cell].spec;
    const char *all = "";
    for (uint32_t i = 0; i < spec->known_count && !finding->is_accepted; i++) {
        const struct spec_known *known = &spec->known[i];
        const bool is_own = is_listed(known, finding);
        const char *own = "";
        if (is_of_image(spec, known) ||
            (!is_own && !signature_is_consequence(known, finding->signature))) {
            continue;
        }
        if (known->library != NULL) {
            own = arena_printf(arena, " with %s", known->library);
        }
        if (!is_own) {
            own = arena_printf(arena, "%s after the failure '%s'", own,
                               known->signature != NULL ? known->signature : known->check);
        } else if (known->after != NULL) {
            own = arena_printf(arena, "%s after %s", own, known->after);
        }
        if (*own != '\0') {
            all = arena_printf(arena, "%s%s%s (%s)", all,
                               *all == '\0' ? "knownDefects accepts this failure only" : ", or",
                               own, known->reason);
        }
    }
    return all;
}

/* Results do not say which `after` event a run had, so the reasons of all such entries are given.
 */
static const char *reason_of(struct judging *judging, const struct outcome_finding *finding)
{
    struct arena *arena = &judging->outcome->arena;
    const struct run_spec *spec = judging->asked->cells[finding->example.cell].spec;
    const char *reasons = NULL;
    const char *cause = "";
    for (uint32_t i = 0; i < spec->known_count && finding->is_accepted; i++) {
        const struct spec_known *known = &spec->known[i];
        if (is_listed(known, finding)) {
            const char *own = known->after == NULL ? known->reason
                                                   : arena_printf(arena, "%s (after %s)",
                                                                  known->reason, known->after);
            reasons = reasons == NULL ? own : arena_printf(arena, "%s, or %s", reasons, own);
            if (known->after == NULL) {
                break;
            }
        } else if (*cause == '\0' && signature_is_consequence(known, finding->signature)) {
            cause = arena_printf(arena, "a consequence of '%s'",
                                 known->signature != NULL ? known->signature : known->check);
        }
    }
    return reasons != NULL ? reasons : cause;
}

static const char *counts_of(struct judging *judging, const struct outcome_finding *finding)
{
    struct arena *arena = &judging->outcome->arena;
    const long long later = finding->runs - finding->first_in;
    const char *runs = arena_printf(arena, "This failure occurred in %lld of %lld runs",
                                    (long long)finding->runs, (long long)judging->outcome->runs);
    return later == 0 ? runs
           : finding->first_in == 0
               ? arena_printf(arena, "%s, always after another failure", runs)
               : arena_printf(
                     arena, "%s. In %lld of those %lld runs, a different failure occurred earlier",
                     runs, later, (long long)finding->runs);
}

static void claim_finding(struct judging *judging, const struct outcome_finding *finding)
{
    struct arena *arena = &judging->outcome->arena;
    const struct outcome_failure *example = &finding->example;
    const bool is_check =
        strcmp(finding->signature, example->reason) == 0 && *example->message != 0;
    if (!finding->is_accepted && (standing_is_expected(example->standing) || is_check)) {
        return; /* the claim of its check says the same */
    }
    /* Where a violation is expected, the cell's expectation decides about a run that died. */
    const bool is_decisive =
        !finding->is_accepted &&
        (*example->message != '\0' || !expects_violations(&judging->asked->cells[example->cell]));
    judging_claim(judging, (struct outcome_claim){
                               .kind = OUTCOME_FINDING,
                               .cell = finding->is_accepted ? OUTCOME_WHOLE : example->cell,
                               .topic = finding->is_accepted ? "accepted" : "new",
                               .name = finding->is_accepted
                                           ? arena_printf(arena, "accepted %s", finding->signature)
                                           : finding->signature,
                               .observed = finding->is_accepted
                                               ? arena_printf(arena, "%s; known bug: %s",
                                                              finding->counts, finding->reason)
                                               : finding->counts,
                               .status = is_decisive ? EXIT_CHECK_FAILED : EXIT_HELD,
                               .message = example->message,
                               .replay = example->replay,
                           });
    if (standing_is_withdrawn(example->standing)) {
        judging_withdraw(judging, vec_at(&judging->claims, judging->claims.count - 1),
                         example->standing, NULL);
    }
}

/* ----------------------------------------------------------------------- unmatched signatures */

static bool is_matched(const struct outcome_findings *findings, const char *pattern)
{
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (signature_matches(pattern, finding->signature)) {
            return true;
        }
    }
    return false;
}

static void find_unmatched(struct judging *judging, struct outcome_findings *findings)
{
    struct vec patterns;
    struct map seen;
    vec_init(&patterns, sizeof(const char *), UINT32_MAX);
    map_init(&seen);
    findings->may_be_fixed = judging->asked->cells[0].spec->mix == NULL ||
                             judging->outcome->runs >= MIXED_RUNS_FOR_ABSENCE;
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->known_count; i++) {
            const char *pattern = spec->known[i].signature;
            if (pattern == NULL || is_of_image(spec, &spec->known[i]) ||
                map_find(&seen, hash_text(pattern)) != NULL) {
                continue;
            }
            map_put(&seen, hash_text(pattern), 0);
            if (is_matched(findings, pattern)) {
                continue;
            }
            vec_append(&patterns, (const void *)&pattern);
            judging_claim(
                judging,
                (struct outcome_claim){
                    .kind = OUTCOME_FINDING,
                    .cell = OUTCOME_WHOLE,
                    .topic = "unmatched",
                    .name = arena_printf(&judging->outcome->arena, "unmatched %s", pattern),
                    .observed = findings->may_be_fixed
                                    ? "no run showed this known bug; if it is fixed, remove it "
                                      "from knownDefects"
                                    : "no run showed this known bug",
                    .is_open = true});
        }
    }
    findings->unmatched_count = patterns.count;
    findings->unmatched = (const char **)arena_memdup(&judging->outcome->arena, patterns.items,
                                                      patterns.count * sizeof(const char *));
    map_release(&seen);
    vec_release(&patterns);
}

void judge_findings(struct judging *judging)
{
    struct arena *arena = &judging->outcome->arena;
    struct outcome_findings *findings = arena_alloc_array(arena, 1, sizeof(*findings));
    struct grouping grouping;
    vec_init(&grouping.items, sizeof(struct outcome_finding), UINT32_MAX);
    map_init(&grouping.index);
    map_init(&grouping.runs);
    struct query_rows row = query_select(judging->query, OUTCOME_WHOLE, "%s", violations_sql);
    while (query_next(&row)) {
        take_violation(judging, &grouping, &row);
    }
    vec_sort(&grouping.items, compare_findings);
    findings->count = grouping.items.count;
    findings->items =
        arena_memdup(arena, grouping.items.items, findings->count * sizeof(*findings->items));
    map_release(&grouping.index);
    map_release(&grouping.runs);
    vec_release(&grouping.items);
    uint32_t causes = 0;
    for (uint32_t i = 0; i < findings->count; i++) {
        struct outcome_finding *finding = &findings->items[i];
        finding->reason = reason_of(judging, finding);
        finding->is_of_image =
            is_only_of_image(judging->asked->cells[finding->example.cell].spec, finding);
        finding->conditions = conditions_of(judging, finding);
        finding->counts = counts_of(judging, finding);
        finding->example.struck =
            judging_drawn(judging, finding->example.cell, finding->example.seed);
        finding->example.struck = judging_with_reset(judging, &finding->example);
        judging_name_filesystem(judging, &finding->example);
        claim_finding(judging, finding);
        causes += finding->first_in > 0;
        findings->is_informative |= causes > 1 || finding->is_accepted ||
                                    *finding->conditions != '\0' || finding->group_count > 1 ||
                                    strcmp(finding->signature, finding->example.reason) != 0;
    }
    find_unmatched(judging, findings);
    judging->outcome->findings = findings;
}
