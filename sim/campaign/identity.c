/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cell identity. A stored run is reused if this campaign would store the same rows. Besides the
 * seed, five things determine them:
 *
 *   spec    the cell's normalised scenario, without the parts that only describe or evaluate: name,
 *           description, labels, expectations, thresholds, baseline, precision, gate, seeds, other
 *           cells of the sweep. Checks, availability windows and the arms of `metastability` are
 *           included, because they work during a run and their results are in its rows. So is the
 *           cell's expected verdict, which is one of those checks, and whatever adds episodes.
 *   code    the bytes of the code under test (code_hash.h), and of the bundle that holds it. A
 *           fleet estimate runs none.
 *   engine  the engine number (sim/core/engine.h). An estimate needs none either.
 *   judge   the judge number (analysis/run/judge.h) and the bytes of checker plugins, so that a
 *           cell's rows never mix two definitions of success or recovery. Fleet estimates have
 *           none.
 *   asks    metrics that are stored only because thresholds use them. A cell with more of them than
 *           needed is reusable. Once runs with fewer are added, the cell has fewer.
 *
 * They are stored in the table `cell_identity`, which is never hashed. Its cells keep their ids
 * when campaigns with other texts, labels or builds reuse them, and always show the newest.
 *
 * `spec` is the current build's normalisation, and a new scenario key changes the text of all
 * scenarios. The first campaign of another build therefore parses the stored scenarios again, like
 * user input: a missing key gets its default, and a former default is explicit in them.
 * reuse_check.h
 * verifies the reuse by repeating some of the runs. */
#include "sim/campaign/identity.h"

#include "analysis/doubt/speed_question.h"
#include "analysis/fleet/episode.h"
#include "analysis/run/judge.h"
#include "analysis/measure/threshold.h"
#include "analysis/outcome/asked.h"
#include "models/models.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/core/engine.h"
#include "sim/input/shell_scripts.h"
#include "sim/spec/cluster.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/model.h"
#include "sim/spec/outage.h"
#include "sim/spec/part.h"
#include "sim/spec/replicas.h"
#include "sim/worker/catalog.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/software/code_hash.h"
#include "sim/worker/machine.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ENGINE_UNNUMBERED 1 /* of an estimate, which needs no engine */
#define JUDGE_UNNUMBERED  1
#define POINT_AXES_MAX    16

/* ------------------------------------------------- identities of a plan */

/* Keys of a normalised scenario that only describe it, evaluate its runs or list other cases, each
 * with its parent mapping. */
static const struct {
    const char *mapping;
    const char *key;
} judging[] = {{"", "name"},
               {"", "formerName"},
               {"", "summary"},
               {"", "captions"},
               {"", "description"},
               {"", "labels"},
               {"", "expect"},
               {"", "thresholds"},
               {"", "baseline"},
               {"", "accept"},
               {"availability", "precision"},
               {"outages", "kill"},
               {"outages", "partition"},
               {"outages", "powerLoss"},
               {"outages", "recreate"},
               {"outages", "restart"},
               {"outages", "delete"},
               {"outages", "rollout"},
               {"outages", "drain"},
               {"outages", "nodeLoss"},
               {"outages", "reset"},
               {"outages", "freshPowerLoss"},
               {"outages", "extraSeed"},
               {"metastability", "gate"}};

static bool is_key(const char *line, const char *key)
{
    const size_t length = strlen(key);
    return strncmp(line, key, length) == 0 && line[length] == ':';
}

/* True if the top-level key at this line accepts a cause that otherwise voids a run
 * (sim/worker/run/limit_note.h). Such an `accept` does change the stored results. */
static bool accepts_voiding_cause(const char *line)
{
    const char *end = strchr(line, '\n');
    while (end != NULL && (end[1] == ' ' || end[1] == '-')) {
        end = strchr(end + 1, '\n');
    }
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        const struct interference_row *row = interference_row_of(kind);
        const char *found = row->reach == REACH_VOID ? strstr(line, row->word) : NULL;
        if (found != NULL && (end == NULL || found < end)) {
            return true;
        }
    }
    return false;
}

/* Does the line start one of those keys? `mapping` is the line of its parent mapping. */
static bool is_evaluation_key(const char *line, const char *mapping)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(judging); i++) {
        const bool is_inside = judging[i].mapping[0] != '\0';
        if (is_inside == (mapping != NULL) && is_key(line, judging[i].key) &&
            (!is_inside || is_key(mapping, judging[i].mapping))) {
            return !is_key(line, "accept") || !accepts_voiding_cause(line);
        }
    }
    return false;
}

/* Iterates over the lines that determine a run's stored results. squall wrote the text, so each
 * level is indented by two spaces, and a value is indented more than its key. */
struct deciding {
    const char *next;
    const char *top; /* line of the enclosing top-level key */
    const char *line;
    size_t length;
    size_t depth;
};

static bool next_relevant_line(struct deciding *deciding)
{
    size_t left_out = SIZE_MAX; /* depth of the key that is being left out */
    while (*deciding->next != '\0') {
        const char *line = deciding->next;
        const size_t length = strcspn(line, "\n");
        const size_t depth = strspn(line, " ");
        deciding->next += length + (line[length] == '\n' ? 1 : 0);
        if (depth > left_out) {
            continue;
        }
        const bool is_top = depth == 0;
        ASSERT(is_top || deciding->top != NULL);
        const bool is_out =
            depth <= 2 && is_evaluation_key(line + depth, is_top ? NULL : deciding->top);
        left_out = is_out ? depth : SIZE_MAX;
        deciding->top = is_top ? line : deciding->top;
        if (!is_out) {
            deciding->line = line;
            deciding->length = length;
            deciding->depth = depth;
            return true;
        }
    }
    return false;
}

/* In an outage test, the scenario's own faults concern only the last case. */
static uint64_t hash_relevant_lines(const struct run_spec *spec)
{
    const bool has_faults = spec->outage == NULL || spec->outage->kind == OUTAGE_RANDOM;
    uint64_t hash = 0;
    for (struct deciding at = {.next = spec->canonical}; next_relevant_line(&at);) {
        if (has_faults ||
            !(is_key(at.top, "faults") || is_key(at.top, "faultMix") || is_key(at.top, "swarm"))) {
            hash = hash_mix(hash, hash_bytes(at.line, at.length));
        }
    }
    return hash;
}

/* ------------------------------------------------- comparison of two scenarios */

#define LEVELS_MAX 16

/* Advances to the next line outside `system` and `client`. */
static bool next_test_line(struct deciding *deciding)
{
    bool is_there;
    do {
        is_there = next_relevant_line(deciding);
    } while (is_there && (is_key(deciding->top, "system") || is_key(deciding->top, "client")));
    return is_there;
}

/* Adds "load.steady.rate"; keys within a list are left out. */
static void add_path(struct text *path, const char *const lines[LEVELS_MAX], size_t level)
{
    for (size_t i = 0; i <= level && i < LEVELS_MAX && lines[i] != NULL && lines[i][0] != '-';
         i++) {
        text_add(path, i == 0 ? "" : ".");
        text_add_bytes(path, lines[i], strcspn(lines[i], ":\n"));
    }
}

bool identity_asks_otherwise(const struct run_spec *left, const struct run_spec *right,
                             struct text *key)
{
    struct deciding one = {.next = left->canonical};
    struct deciding other = {.next = right->canonical};
    const char *lines[LEVELS_MAX] = {NULL};
    bool has_one;
    bool has_other;
    do {
        has_one = next_test_line(&one);
        has_other = next_test_line(&other);
        const struct deciding *at = has_one ? &one : &other;
        if ((has_one || has_other) && at->depth / 2 < LEVELS_MAX) {
            lines[at->depth / 2] = at->line + at->depth;
        }
    } while (has_one && has_other && one.length == other.length &&
             memcmp(one.line, other.line, one.length) == 0);
    if (has_one || has_other) {
        add_path(key, lines, (has_one ? &one : &other)->depth / 2);
    }
    return has_one || has_other;
}

static void add_variant_asks(const struct run_spec *spec, enum speed speed, struct text *asks)
{
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        char name[RESULT_METRIC_SIZE];
        speed_metric_name(&at, speed, name);
        text_printf(asks, "%s\n", name);
    }
}

/* Metrics that the runs of this cell have only for its thresholds or speed variants, a line each.
 */
static void add_asks(const struct run_spec *spec, struct text *asks)
{
    if (speed_is_confirmed(spec)) {
        add_variant_asks(spec, SPEED_HALF, asks);
    }
    if (speed_may_preempt(spec)) {
        add_variant_asks(spec, SPEED_PREEMPTED, asks);
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        char name[RESULT_METRIC_SIZE];
        if (strcmp(asked->metric, "visibility") == 0) {
            text_add(asks, "visibility\n");
        }
        if (strcmp(asked->metric, "outage") == 0) {
            text_add(asks, "outage_ns\n");
        }
        if (asked->request != NULL) {
            text_printf(asks, "%s\n", asked->scope);
        }
        if (asked->window_ns > 0) {
            threshold_mcr_name(asked->window_ns, name, sizeof(name));
            text_printf(asks, "%s\n", name);
        }
        if (asked->gauge.name != NULL) { /* its windows may be worked out in all cells */
            text_printf(asks, "gauge %s\n", asked->gauge.name);
        }
        if (asked->gauge.name != NULL && !asked->is_elsewhere) {
            threshold_metric_name(&asked->limit, asked->text, name, sizeof(name));
            text_printf(asks, "%s\n", name);
        }
    }
}

/* A cache of code hashes. */
struct codes {
    struct vec models; /* const struct sq_model * */
    struct vec hashes; /* uint64_t */
};

static uint64_t code_of(struct codes *codes, const struct sq_model *model)
{
    for (uint32_t i = 0; i < codes->models.count; i++) {
        if (*(const struct sq_model **)vec_at(&codes->models, i) == model) {
            return *(const uint64_t *)vec_at(&codes->hashes, i);
        }
    }
    const uint64_t hash = code_hash(model);
    vec_append(&codes->models, &model);
    vec_append(&codes->hashes, &hash);
    return hash;
}

static uint64_t code_of_groups(const struct run_spec *spec, struct codes *codes)
{
    uint64_t code = host_view_checksum();
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at) && !asked_is_estimate(spec);) {
        const struct spec_group *group = at.part;
        const uint64_t more = group->program != NULL ? models_hash_program(group->program)
                                                     : spec_code(group->model, group->options);
        code = hash_mix(code, code_of(codes, group->model));
        code = more == 0 ? code : hash_mix(code, more);
    }
    const uint32_t scripts = asked_is_estimate(spec) ? 0 : shell_scripts_count(spec);
    return scripts == 0 ? code : hash_mix(code, scripts);
}

static void codes_init(struct codes *codes)
{
    vec_init(&codes->models, sizeof(const struct sq_model *), UINT32_MAX);
    vec_init(&codes->hashes, sizeof(uint64_t), UINT32_MAX);
}

static void codes_release(struct codes *codes)
{
    vec_release(&codes->models);
    vec_release(&codes->hashes);
}

void identity_code(const struct run_spec *spec, char hex[IDENTITY_HASH_SIZE])
{
    struct codes codes;
    codes_init(&codes);
    snprintf(hex, IDENTITY_HASH_SIZE, "%016" PRIx64, code_of_groups(spec, &codes));
    codes_release(&codes);
}

uint64_t identity_scenario(const struct run_spec *spec)
{
    return hash_relevant_lines(spec);
}

bool identity_has_same_runs(const struct run_spec *left, const struct run_spec *right)
{
    return hash_relevant_lines(left) == hash_relevant_lines(right);
}

static bool is_exemption(enum interference_kind kind)
{
    return kind == INTERFERENCE_UNTESTED_LOAD || kind == INTERFERENCE_UNTESTED_REQUEST ||
           kind == INTERFERENCE_UNTESTED_SERVICE || kind == INTERFERENCE_WRONG_QUORUM;
}

/* A run gets no diagnosis for a harm that its scenario allows. The usual thresholds allow none, and
 * can change without a new run. */
static uint64_t with_allowances(const struct run_spec *spec, uint64_t hash)
{
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        if (part_may_tolerate(spec, &spec->thresholds[i])) {
            hash = hash_mix(hash_mix(hash, hash_text(spec->thresholds[i].text)),
                            hash_text(spec->thresholds[i].expression));
        }
    }
    for (uint32_t i = 0; i < spec->accepted_count; i++) {
        if (is_exemption(interference_find(spec->accepted[i].word))) {
            hash = hash_mix(hash_mix(hash, hash_text(spec->accepted[i].word)),
                            hash_text(spec->accepted[i].subject));
        }
    }
    return hash;
}

static int64_t analysis_version_of(const struct run_spec *spec)
{
    uint64_t judge = part_has_diagnosis(spec) ? with_allowances(spec, JUDGE_NUMBER) : JUDGE_NUMBER;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_checker *checker = spec->checks[i].checker;
        judge = checker != NULL ? hash_mix(judge, code_hash_of_checker(checker->table)) : judge;
    }
    return (int64_t)(judge & INT64_MAX);
}

/* A check of recovery leaves out what `accept` lists (analysis/recovery/recovery_review.h). An
 * accepted refusal or limit excuses no failure of a program (program_excuse_failure). */
static uint64_t with_exemptions(const struct run_spec *spec, uint64_t hash)
{
    const bool has_loops =
        spec->mix != NULL || (spec->fault_count > 0 && spec_examines_replicas(spec));
    const bool is_checked = part_checks_recovery(spec) || episodes_are_asked(spec) ||
                            (has_loops && part_has_diagnosis(spec));
    for (uint32_t i = 0; i < spec->accepted_count; i++) {
        const enum interference_kind kind = interference_find(spec->accepted[i].word);
        const bool is_excuse = kind == INTERFERENCE_REFUSED_LOOKUP ||
                               kind == INTERFERENCE_FATAL_REFUSAL ||
                               (interference_reach_of(spec->accepted[i].word) == REACH_SERVICE &&
                                interference_row_of(kind)->family == FAMILY_LIMIT);
        if ((is_checked && is_exemption(kind)) || (is_excuse && catalog_runs_programs(spec))) {
            hash = hash_mix(hash_mix(hash, hash_text(spec->accepted[i].word)),
                            hash_text(spec->accepted[i].subject));
        }
    }
    return hash;
}

/* A threshold on lost data adds episodes, spreads their failures, and may ask for final reads. */
static uint64_t with_loss_limit(const struct run_spec *spec, uint64_t hash)
{
    return episode_has_loss_limit(spec) ? hash_mix(hash, hash_text("data-loss")) : hash;
}

/* A confidence level or a precision changes which episodes a seed runs, but not their results. */
static uint64_t with_interval(const struct run_spec *spec, uint64_t hash)
{
    const bool adds_episodes =
        spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE && spec->fleet.episodes.asks_interval;
    return adds_episodes ? hash_mix(hash, hash_text("interval")) : hash;
}

/* True for a key below `availability` that only weighs or counts episodes. The times in
 * `episodes` are hashed by value, because the key may be absent. */
static bool is_weight(const char *line)
{
    static const char *const keys[] = {"mttf",     "mttr",        "life",         "repair",
                                       "each",     "every",       "episodes",     "crews",
                                       "validate", "maintenance", "dependencies", "objective",
                                       "pauses",   "partitions",  "lostDisks"};
    bool is_found = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        is_found |= is_key(line, keys[i]);
    }
    return is_found;
}

uint64_t identity_of_episodes(const struct run_spec *spec, const struct results_identity *identity)
{
    const struct spec_episodes *asked = &spec->fleet.episodes;
    const int64_t times[] = {asked->is_settle_automatic ? 0 : asked->settle_ns, asked->phase_ns,
                             asked->is_window_automatic ? 0 : asked->window_ns, asked->wait_ns,
                             identity->judge};
    uint64_t hash = hash_mix(hash_text(identity->code), hash_mix(ENGINE_NUMBER, NOTE_KIND_COUNT));
    /* A record has the kinds of its notes as numbers. */
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        hash = hash_mix(hash, hash_text(interference_row_of(kind)->word));
    }
    size_t left_out = SIZE_MAX;
    for (struct deciding at = {.next = spec->canonical}; next_relevant_line(&at);) {
        if (at.depth <= left_out) {
            left_out = is_key(at.top, "availability") && is_weight(at.line + at.depth) ? at.depth
                                                                                       : SIZE_MAX;
            hash = left_out == SIZE_MAX ? hash_mix(hash, hash_bytes(at.line, at.length)) : hash;
        }
    }
    hash = with_loss_limit(spec, hash_mix(hash, hash_bytes(times, sizeof(times))));
    return with_exemptions(spec, hash);
}

static void identify(const struct run_spec *spec, struct codes *codes, struct arena *arena,
                     struct results_identity *identity)
{
    const uint64_t verdicts = with_loss_limit(
        spec, with_exemptions(spec, spec->metastability.is_asked ? spec->verdicts_expected : 0));
    const uint64_t lines = with_interval(spec, hash_relevant_lines(spec));
    const uint64_t code = code_of_groups(spec, codes);
    struct text asks;
    text_init(&asks);
    add_asks(spec, &asks);
    *identity = (struct results_identity){
        .spec = arena_printf(arena, "%016" PRIx64, hash_mix(lines, verdicts)),
        .code = arena_printf(arena, "%016" PRIx64, code),
        .engine = asked_is_estimate(spec) ? ENGINE_UNNUMBERED : ENGINE_NUMBER,
        .variant = "",
        .asks = arena_strdup(arena, text_of(&asks)),
        .judge = asked_is_estimate(spec) ? JUDGE_UNNUMBERED : analysis_version_of(spec),
    };
    text_release(&asks);
}

/* Cells that differ only in their evaluation have the same runs, so later ones get a distinguishing
 * number. Points of an experiment keep other series, so they also get their own identities. */
const struct results_identity *identity_of_plan(struct plan *plan)
{
    ASSERT(plan != NULL);
    struct results_identity *identities =
        arena_alloc_array(&plan->arena, plan->cell_count, sizeof(*identities));
    struct codes codes;
    struct map seen;
    codes_init(&codes);
    map_init(&seen);
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        struct results_identity *identity = &identities[i];
        identify(&plan->cells[i].spec, &codes, &plan->arena, identity);
        const uint64_t key = hash_mix(hash_text(identity->spec), hash_text(identity->code));
        const uint64_t *found = map_find(&seen, key);
        const uint64_t number = found == NULL ? 0 : *found + 1;
        map_put(&seen, key, number);
        identity->variant = arena_printf(&plan->arena, "%s%" PRIu64,
                                         plan->is_experiment ? "experiment " : "", number);
    }
    map_release(&seen);
    codes_release(&codes);
    return identities;
}

/* ------------------------------------------------- identities of stored cells */

/* A stored cell of another build. */
struct stored {
    int64_t cell_id;
    int64_t scenario_id;
    const char *yaml; /* NULL: that of the row before */
    const char *label;
};

struct reading {
    struct results *results;
    const struct plan *plan;
    struct arena arena;
    struct vec rows; /* struct stored, by scenario */
    struct err *err;
};

static bool on_cell(void *context, const struct results_row *row)
{
    struct reading *reading = context;
    const struct results_value *values = row->values;
    const struct stored *last =
        reading->rows.count == 0 ? NULL : vec_at(&reading->rows, reading->rows.count - 1);
    const bool is_next = last != NULL && last->scenario_id == values[1].integer;
    struct stored stored = {
        .cell_id = values[0].integer,
        .scenario_id = values[1].integer,
        .yaml = is_next ? NULL : arena_strdup(&reading->arena, values[2].text),
        .label = arena_strdup(&reading->arena, values[3].text),
    };
    vec_append(&reading->rows, &stored);
    return true;
}

/* Builds the plan of a stored scenario. Returns false if this build cannot read it. */
static bool build_stored(const struct reading *reading, const char *yaml,
                         const struct plan_options *options, struct scenario **scenario,
                         struct plan *plan)
{
    struct diag diag;
    diag_init(&diag);
    diag.ignores_demands = true;
    *scenario =
        scenario_parse(reading->plan->cells[0].spec.file, yaml, strlen(yaml), catalog_get(), &diag);
    const bool is_built = *scenario != NULL && plan_build(plan, *scenario, options, &diag);
    diag_release(&diag);
    if (!is_built) {
        scenario_free(*scenario);
    }
    return is_built;
}

struct point {
    struct arena *arena;
    struct plan_axis axes[POINT_AXES_MAX];
    uint32_t count;
};

static bool on_axis(void *context, const struct results_row *row)
{
    struct point *point = context;
    const char **value = arena_alloc_array(point->arena, 1, sizeof(*value));
    *value = arena_strdup(point->arena, row->values[1].text);
    point->axes[point->count++] =
        (struct plan_axis){arena_strdup(point->arena, row->values[0].text), value, 1};
    return point->count < POINT_AXES_MAX;
}

/* A cell that the scenario does not have is a point of an experiment: its parameters are axes. */
static bool read_point(struct reading *reading, const struct stored *stored, const char *yaml)
{
    static const char sql[] =
        "SELECT name, value FROM cell_param WHERE cell_id=CAST(?1 AS INTEGER)";
    struct point point = {.arena = &reading->arena};
    const char *const id = arena_printf(&reading->arena, "%" PRId64, stored->cell_id);
    if (!results_query(reading->results, sql, &id, 1, on_axis, &point, reading->err)) {
        return false;
    }
    const struct plan_options options = {.axes = point.axes, .axis_count = point.count};
    struct scenario *scenario;
    struct plan plan;
    if (point.count == 0 || !build_stored(reading, yaml, &options, &scenario, &plan)) {
        return true;
    }
    const bool is_fine =
        plan.cell_count != 1 || results_identify_cell(reading->results, stored->cell_id,
                                                      identity_of_plan(&plan), reading->err);
    plan_release(&plan);
    scenario_free(scenario);
    return is_fine;
}

/* Reads all rows of one scenario. */
static bool read_cells(struct reading *reading, const struct stored *rows, uint32_t count)
{
    struct scenario *scenario;
    struct plan plan;
    if (!build_stored(reading, rows[0].yaml, &(struct plan_options){0}, &scenario, &plan)) {
        return true;
    }
    const struct results_identity *identities = identity_of_plan(&plan);
    struct map labels;
    map_init(&labels);
    for (uint32_t i = 0; i < plan.cell_count; i++) {
        map_put(&labels, hash_text(plan.cells[i].label), i);
    }
    bool is_fine = true;
    for (uint32_t i = 0; i < count && is_fine; i++) {
        const uint64_t *index = map_find(&labels, hash_text(rows[i].label));
        is_fine = index != NULL ? results_identify_cell(reading->results, rows[i].cell_id,
                                                        &identities[*index], reading->err)
                                : read_point(reading, &rows[i], rows[0].yaml);
    }
    map_release(&labels);
    plan_release(&plan);
    scenario_free(scenario);
    return is_fine;
}

bool identity_read_stored(struct results *results, const struct plan *plan, struct err *err)
{
    static const char sql[] =
        "SELECT c.cell_id, c.scenario_id, s.yaml, c.label FROM cell c JOIN scenario s "
        "USING(scenario_id) JOIN build b USING(build_id) JOIN cell_identity i USING(cell_id) "
        "WHERE b.version<>?1 AND i.engine<>0 ORDER BY c.scenario_id, c.cell_id";
    ASSERT(results != NULL);
    ASSERT(plan != NULL);
    struct reading reading = {.results = results, .plan = plan, .err = err};
    arena_init(&reading.arena);
    vec_init(&reading.rows, sizeof(struct stored), UINT32_MAX);
    const char *const version = build_version();
    bool is_fine = results_query(results, sql, &version, 1, on_cell, &reading, err);
    const struct stored *rows = reading.rows.items;
    for (uint32_t i = 0, end = 0; i < reading.rows.count && is_fine; i = end) {
        for (end = i + 1; end < reading.rows.count && rows[end].yaml == NULL;) {
            end++;
        }
        is_fine = read_cells(&reading, rows + i, end - i);
    }
    vec_release(&reading.rows);
    arena_release(&reading.arena);
    return is_fine;
}
