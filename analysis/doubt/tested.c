/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the parts of each cell, lets each kind look for its observation, and reports the parts that
 * stay untested (tested_part.h). */
#include "analysis/outcome/tested.h"

#include "analysis/doubt/interference.h"
#include "analysis/doubt/tested_part.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>

static const struct {
    void (*list)(struct testing *testing, const struct run_spec *spec);
    void (*observe)(struct testing *testing, struct part *part, const struct run_spec *spec);
} kinds[] = {
#define PART(noun, kind, ...) {list_##noun, observe_##noun},
#include "sim/spec/doubt.def"
};

/* The contents of testing.index */
enum list { LIST_OBSERVATIONS, LIST_NOTES, LIST_CLAIMS, LIST_CLEARED, LIST_TOTALS };

struct key {
    enum list list;
    uint32_t kind;
    uint32_t cell;
    const char *name;
};

static uint64_t hash_of(struct key key)
{
    return hash_mix(hash_mix(hash_mix(key.list, key.kind), key.cell), hash_text(key.name));
}

static void *find(const struct testing *testing, const struct vec *list, struct key key)
{
    const uint64_t *index = map_find(&testing->index, hash_of(key));
    return index != NULL ? vec_at(list, (uint32_t)*index) : NULL;
}

/* ----------------------------------------------------------------------------- the stored runs */

/* cell, metric, sum, max, passing runs, their minimum */
static void take_observation(struct judging *judging, struct testing *testing,
                             const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const char *noun = values[1].text + strlen(PART_METRIC_PREFIX);
    const size_t length = strcspn(noun, ":");
    for (enum part_kind kind = 0; kind < PART_KIND_COUNT && noun[length] != '\0'; kind++) {
        if (strlen(part_noun(kind)) != length || strncmp(noun, part_noun(kind), length) != 0) {
            continue;
        }
        const struct observation observation = {query_text(judging->query, noun + length + 1),
                                                row->cell,
                                                kind,
                                                values[2].integer,
                                                values[3].integer,
                                                values[4].integer,
                                                values[5].integer};
        map_put(&testing->index,
                hash_of((struct key){LIST_OBSERVATIONS, kind, row->cell, observation.name}),
                testing->observations.count);
        vec_append(&testing->observations, &observation);
    }
}

/* cell, kind, subject, runs, passing runs, seed, text */
static void take_note(struct judging *judging, struct testing *testing,
                      const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const enum part_kind kind = part_of_interference(interference_find(values[1].text));
    if (kind != PART_KIND_COUNT) {
        const struct part_note note = {values[3].integer, values[4].integer,
                                       query_text(judging->query, values[6].text),
                                       query_text(judging->query, values[5].text + 1)};
        map_put(&testing->index, hash_of((struct key){LIST_NOTES, kind, row->cell, values[2].text}),
                testing->notes.count);
        vec_append(&testing->notes, &note);
    }
}

static bool is_observed(const struct asked *asked)
{
    uint32_t i = 0;
    while (i < asked->cell_count && !part_has_user_code(asked->cells[i].spec)) {
        i++;
    }
    return i < asked->cell_count;
}

static void load(struct testing *testing)
{
    struct judging *judging = testing->judging;
    /* With min() as the only such aggregate, SQLite takes `text` from the row of that minimum. */
    struct query_rows row =
        query_select(judging->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, t.kind, t.subject, count(DISTINCT run_id), "
                     "count(DISTINCT iif(r.verdict='pass', run_id, NULL)), "
                     "min((r.verdict<>'pass')||r.seed), t.text FROM note t CROSS JOIN run r "
                     "USING(run_id) GROUP BY 1, 2, 3");
    while (query_next(&row)) {
        take_note(judging, testing, &row);
    }
    if (is_observed(judging->asked) || testing->notes.count > 0) {
        row = query_select(
            judging->query, OUTCOME_WHOLE,
            "SELECT r.cell_id, m.name, CAST(total(m.value) AS INTEGER), "
            "CAST(max(m.value) AS INTEGER), sum(r.verdict='pass'), "
            "CAST(min(iif(r.verdict='pass', m.value, NULL)) AS INTEGER) FROM run r CROSS "
            "JOIN metric m ON m.run_id=r.run_id AND m.name GLOB '" PART_METRIC_PREFIX "*' "
            "GROUP BY 1, 2 ORDER BY 1, 2");
        while (query_next(&row)) {
            take_observation(judging, testing, &row);
        }
    }
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        map_put(&testing->index,
                hash_of((struct key){LIST_CLAIMS, claim->kind, claim->cell, claim->name}), i);
    }
}

/* ------------------------------------------------------------------------ for the kinds of part */

void testing_add(struct testing *testing, struct part part)
{
    ASSERT(part.state == PART_UNTESTED && part.name != NULL);
    vec_append(&testing->parts, &part);
}

const struct observation *testing_observation(const struct testing *testing,
                                              const struct part *part)
{
    return find(testing, &testing->observations,
                (struct key){LIST_OBSERVATIONS, part->kind, part->cell, part->name});
}

struct outcome_claim *testing_claim(const struct testing *testing, enum outcome_kind kind,
                                    uint32_t cell, const char *name)
{
    return find(testing, &testing->judging->claims, (struct key){LIST_CLAIMS, kind, cell, name});
}

const struct part_note *testing_explain(struct testing *testing, struct part *part)
{
    const struct part_note *note = find(
        testing, &testing->notes, (struct key){LIST_NOTES, part->kind, part->cell, part->name});
    const long long all = testing->judging->outcome->cells[part->cell].runs;
    if (note != NULL) {
        part->seed = note->seed;
        part->gap = all == 1 ? note->text
                             : arena_printf(testing->arena, "%s (in %lld of %lld runs)", note->text,
                                            (long long)note->runs, all);
    }
    return note;
}

bool testing_has_observations(const struct testing *testing, uint32_t cell)
{
    const struct part scenario = {.kind = PART_NOTHING_CHECKED, .cell = cell, .name = ""};
    return testing_observation(testing, &scenario) != NULL;
}

void testing_adopt(struct part *part, struct outcome_claim *claim, bool is_seen)
{
    part->claim = claim;
    part->state = is_seen                         ? PART_CLEARED
                  : claim->status == EXIT_UNKNOWN ? PART_UNTESTED
                                                  : PART_EXCUSED;
}

/* -------------------------------------------------------------------------------------- claims */

static uint64_t cleared_key(const struct part *part)
{
    return hash_of((struct key){LIST_CLEARED, part->kind, OUTCOME_WHOLE, part->name});
}

/* A cell that fails, or is meant to, needs no further doubt. Neither does one without a pass. */
static bool could_pass(const struct judging *judging, uint32_t index)
{
    const struct asked_cell *asked = &judging->asked->cells[index];
    const struct outcome_cell *cell = &judging->outcome->cells[index];
    if (asked->spec->verdicts_expected != 0) {
        return cell->arms.verdicts[OUTCOME_STABLE] > 0;
    }
    return cell->pass > 0 && cell->fail + cell->error == 0 && !expects_violations(asked);
}

/* Lets `accept` tolerate a claim that another module has made. */
static void offer_acceptance(struct testing *testing, const struct part *part)
{
    const struct outcome_claim *claims = testing->judging->claims.items;
    const struct judging_doubt doubt = {
        .found = {.kind = part_interference(part->kind), .subject = part->name},
        .cell = part->cell,
        .claim = (uint32_t)(part->claim - claims),
        .is_adopted = true};
    vec_append(&testing->judging->doubts, &doubt);
}

static void claim_untested(struct testing *testing, const struct part *part)
{
    const char *gap = part->gap != NULL ? part->gap
                                        : arena_printf(testing->arena,
                                                       "no run showed that the %s '%s' was tested",
                                                       part_noun(part->kind), part->name);
    judging_interference(testing->judging, part->cell,
                         &(struct interference){.kind = part_interference(part->kind),
                                                .subject = part->name,
                                                .text = gap,
                                                .seed = part->seed,
                                                .remedy = part->remedy,
                                                .line = part->line});
}

/* New claims may move the existing ones, so those come first. */
static void claim_parts(struct testing *testing)
{
    for (uint32_t i = 0; i < testing->parts.count; i++) {
        struct part *part = vec_at(&testing->parts, i);
        if (part->state == PART_UNTESTED && !judging_has_waited(part->claim) &&
            ((part->is_shared && map_find(&testing->index, cleared_key(part)) != NULL) ||
             (part->claim != NULL && judging_is_excused(testing->judging, part->claim)))) {
            part->state = PART_EXCUSED;
        }
        if (part->state == PART_UNTESTED && part->claim != NULL) {
            offer_acceptance(testing, part);
        }
    }
    for (uint32_t i = 0; i < testing->parts.count; i++) {
        const struct part *part = vec_at(&testing->parts, i);
        if (part->state == PART_UNTESTED && part->claim == NULL &&
            could_pass(testing->judging, part->cell)) {
            claim_untested(testing, part);
        }
    }
}

/* --------------------------------------------------------------------------------------- public */

static struct outcome_tested *tested_of(struct outcome *outcome)
{
    if (outcome->tested == NULL) {
        outcome->tested = arena_alloc(&outcome->arena, sizeof(*outcome->tested));
    }
    return outcome->tested;
}

void judging_observation(struct judging *judging, const char *topic, const char *text)
{
    struct outcome_tested *tested = tested_of(judging->outcome);
    ASSERT(tested->line_count < TESTED_LINES_MAX);
    tested->lines[tested->line_count++] =
        (struct tested_line){query_text(judging->query, topic), query_text(judging->query, text)};
}

static void sum_parts(struct testing *testing, struct outcome_tested *tested)
{
    struct vec totals;
    vec_init(&totals, sizeof(struct tested_part), UINT32_MAX);
    for (uint32_t i = 0; i < testing->parts.count; i++) {
        const struct part *part = vec_at(&testing->parts, i);
        const struct key key = {LIST_TOTALS, part->kind, OUTCOME_WHOLE, part->name};
        if (find(testing, &totals, key) == NULL) {
            const bool is_cleared = map_find(&testing->index, cleared_key(part)) != NULL;
            map_put(&testing->index, hash_of(key), totals.count);
            vec_append(&totals,
                       &(struct tested_part){part_noun(part->kind), part->name, is_cleared});
        }
        struct tested_part *total = find(testing, &totals, key);
        total->is_tested = total->is_tested && part->state != PART_UNTESTED;
    }
    tested->part_count = totals.count;
    tested->parts =
        arena_memdup(testing->arena, totals.items, totals.count * sizeof(*tested->parts));
    vec_release(&totals);
}

/* The lines of other modules follow those of the parts. */
static void describe(struct testing *testing, struct outcome_tested *tested)
{
    const struct outcome_tested earlier = *tested;
    tested->line_count = 0;
    testing_describe(testing);
    for (uint32_t i = 0; i < earlier.line_count; i++) {
        judging_observation(testing->judging, earlier.lines[i].topic, earlier.lines[i].text);
    }
}

/* An availability estimate replaces the scenario's faults and checks by its episodes, and reviews
 * the requests itself (sim/worker/episode/episode_run.h). */
static bool is_part_of_estimate(enum part_kind kind)
{
    return kind == PART_UNTESTED_SERVICE || kind == PART_UNFINISHED_WORKLOAD ||
           kind == PART_NOTHING_CHECKED;
}

static void observe_cell(struct testing *testing, uint32_t cell)
{
    const struct run_spec *spec = testing->judging->asked->cells[cell].spec;
    const struct outcome_cell *counts = &testing->judging->outcome->cells[cell];
    if (asked_is_estimate(spec) || counts->runs == counts->error) {
        return;
    }
    testing->cell = cell;
    for (enum part_kind kind = 0; kind < PART_KIND_COUNT; kind++) {
        const uint32_t first = testing->parts.count;
        if (!spec->fleet.is_asked || is_part_of_estimate(kind)) {
            kinds[kind].list(testing, spec);
        }
        for (uint32_t i = first; i < testing->parts.count; i++) {
            struct part *part = vec_at(&testing->parts, i);
            part->kind = kind;
            part->cell = cell;
            kinds[kind].observe(testing, part, spec);
            if (part->state == PART_CLEARED) {
                map_put(&testing->index, cleared_key(part), 0);
            }
        }
    }
}

void judge_tested(struct judging *judging)
{
    struct testing testing = {.judging = judging, .arena = &judging->outcome->arena};
    vec_init(&testing.parts, sizeof(struct part), UINT32_MAX);
    vec_init(&testing.observations, sizeof(struct observation), UINT32_MAX);
    vec_init(&testing.notes, sizeof(struct part_note), UINT32_MAX);
    map_init(&testing.index);
    load(&testing);
    for (uint32_t i = 0; i < judging->asked->cell_count && judging->query->is_fine; i++) {
        observe_cell(&testing, i);
    }
    claim_parts(&testing);
    sum_parts(&testing, tested_of(judging->outcome));
    describe(&testing, tested_of(judging->outcome));
    vec_release(&testing.parts);
    vec_release(&testing.observations);
    vec_release(&testing.notes);
    map_release(&testing.index);
}
