/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The question of a campaign that runs code. Its metrics are the failed checks, the recovery test
 * and the metrics of the thresholds. A scenario with none of these asks how its requests fared. The
 * axis is the last one of the sweep. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/answer/stale_reads.h"
#include "analysis/figures/captions.h"
#include "analysis/figures/setting_names.h"
#include "analysis/measure/threshold.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/spec/check_kind.h"

#include <math.h>
#include <string.h>

#define NARROW_COLUMNS 3
#define SHORT_ROWS     3
#define SUCCESS_RATE   "success rate"
#define AMPLIFICATION  "number of attempts per request"
#define LATENCY_SPREAD 1.5 /* the factor between latencies that is worth a sentence */

/* True if the cells are all pairs of their settings before `split` with those from there on. */
static bool try_axes(struct question *question, const struct answering *answering, uint32_t split)
{
    const struct outcome *outcome = answering->outcome;
    uint32_t positions = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        const char *variant = names_of_settings(answering->arena, cell, 0, split);
        const char *position = names_of_settings(answering->arena, cell, split, UINT32_MAX);
        if (i == 0 || (positions == i && strcmp(variant, question->variants[0]) == 0)) {
            question->positions[positions++] = position;
        }
        if (i % positions == 0) {
            question->variants[i / positions] = variant;
        }
        if (strcmp(variant, question->variants[i / positions]) != 0 ||
            strcmp(position, question->positions[i % positions]) != 0) {
            return false;
        }
    }
    ASSERT(positions > 0);
    question->position_count = positions;
    question->variant_count = outcome->cell_count / positions;
    return outcome->cell_count % positions == 0 && (positions > 1 || split == 0);
}

/* ------------------------------------------------------------------------ checks and recovery */

bool question_is_exhaustive(const struct answering *answering, uint32_t cell)
{
    const struct outcome_cell *own = &answering->outcome->cells[cell];
    return asked_has_crashes(answering->asked->cells[cell].spec) && own->struck > 0 &&
           own->runs > own->struck && own->fail <= own->struck && own->missing == 0 &&
           own->pass + own->fail == own->runs;
}

int64_t question_runs_tested(const struct answering *answering, uint32_t cell)
{
    const struct outcome_cell *own = &answering->outcome->cells[cell];
    return question_is_exhaustive(answering, cell)
               ? own->struck
               : own->runs - (answering->figures->cells[cell].tolerates_inconclusive
                                  ? own->inconclusive
                                  : 0);
}

static struct question_figure share_figure(const struct answering *answering, uint32_t cell,
                                           int64_t count, int64_t runs)
{
    return (struct question_figure){.text = runs == 0
                                                ? NULL
                                                : arena_printf(answering->arena, "%lld of %lld",
                                                               (long long)count, (long long)runs),
                                    .value = runs == 0 ? 0 : (double)count / (double)runs,
                                    .cell = cell,
                                    .is_failed = count > 0};
}

static struct question_figure runs_figure(const struct answering *answering, uint32_t cell,
                                          int64_t count)
{
    return share_figure(answering, cell, count, question_runs_tested(answering, cell));
}

static const char *check_title(struct answering *answering, const char *name)
{
    struct arena *arena = answering->arena;
    const struct check_phrases *phrases = stale_reads_phrases(answering->outcome, name);
    if (phrases == NULL) {
        return arena_printf(arena, "runs failing %s", name);
    }
    return names_join_words(arena, "runs", check_phrases_with_variant(arena, phrases->runs, name));
}

bool question_repeats_recovery(const struct answering *answering, const char *check)
{
    bool repeats = strcmp(check, SPEC_RECOVERS_CHECK) == 0;
    for (uint32_t cell = 0; cell < answering->outcome->cell_count && repeats; cell++) {
        const struct check_row *row = figures_check(answering->figures, cell, check);
        repeats =
            row == NULL || row->violated + row->known <= answering->outcome->cells[cell].arms.stuck;
    }
    return repeats;
}

static void add_check(struct question *question, struct answering *answering,
                      const struct outcome_check *check)
{
    const struct outcome *outcome = answering->outcome;
    struct question_metric *metric = question_metric(question, answering->arena, QUESTION_CHECK,
                                                     check_title(answering, check->name));
    for (uint32_t cell = 0; cell < outcome->cell_count; cell++) {
        const struct check_row *row = figures_check(answering->figures, cell, check->name);
        struct question_figure *figure = &metric->figures[cell];
        /* A check that every run has, such as that for crashes, has a row only if it failed. */
        if (row != NULL ? !row->is_idle : !check->is_asked) {
            *figure = runs_figure(answering, cell, row == NULL ? 0 : row->violated + row->known);
        }
        const bool is_doubted =
            outcome->cells[cell].status == EXIT_UNKNOWN || (row != NULL && row->unknown > 0);
        if (row != NULL && row->is_idle) {
            *figure = (struct question_figure){.text = "not tested", .value = NAN, .cell = cell};
        } else if (figure->text != NULL && !figure->is_failed && is_doubted) {
            figure->text = names_join_words(answering->arena, figure->text, "(inconclusive)");
        } else if (figure->text != NULL && row != NULL && row->unknown > 0) {
            figure->text = arena_printf(answering->arena, "%s (%lld undecided)", figure->text,
                                        (long long)row->unknown);
        }
        figure->is_open = row != NULL && (row->is_idle || row->unknown > 0);
        figure->withdrawn_by = outcome_withdrawn_by(outcome, cell, check->name);
    }
}

static void add_checks(struct question *question, struct answering *answering)
{
    for (enum check_rank rank = 0; rank < CHECK_RANK_COUNT; rank++) {
        for (uint32_t i = 0; i < answering->outcome->check_count; i++) {
            const struct outcome_check *check = &answering->outcome->checks[i];
            if (check_kind_of(check->name)->rank == rank && check->violated + check->known > 0 &&
                !check_has(check->name, CHECK_OF_ARMS) &&
                !question_repeats_recovery(answering, check->name)) {
                add_check(question, answering, check);
            }
        }
    }
}

bool question_recovers_late(const struct answering *answering, uint32_t cell)
{
    const struct spec_metastability *asked = &answering->asked->cells[cell].spec->metastability;
    const struct outcome_cell *own = &answering->outcome->cells[cell];
    return asked->is_within_required && own->fail > 0 &&
           own->arms.recovery_s * 1e9 > (double)asked->within_ns;
}

static void add_recovery(struct question *question, struct answering *answering, uint32_t cell)
{
    struct arena *arena = answering->arena;
    const struct outcome_arms *arms = &answering->outcome->cells[cell].arms;
    const char *text = answer_verdicts(arena, &answering->outcome->cells[cell]);
    const bool is_failed = arms->stuck + arms->verdicts[OUTCOME_UNSTABLE] > 0;
    if (text != NULL) {
        struct question_metric *metric =
            question_metric(question, arena, QUESTION_RECOVERY, "time to recover");
        metric->is_duration = true;
        metric->figures[cell] = (struct question_figure){
            .text = text,
            .value = is_failed ? (double)INFINITY : arms->recovery_s,
            .cell = cell,
            .is_failed = is_failed || question_recovers_late(answering, cell),
            .is_open = arms->verdicts[OUTCOME_UNDECIDED] > 0,
            .withdrawn_by = arms->standing.doubt};
    }
}

/* --------------------------------------------------------------------------------- thresholds */

static bool is_in_microseconds(const struct spec_threshold *threshold)
{
    return threshold->limit.metric == THRESHOLD_GAUGE && text_glob("*-us", threshold->gauge.name);
}

/* The mean of a gauge whose samples are 0 or 1, or the share of runs that have a duration. */
static bool is_fraction(const struct spec_threshold *threshold)
{
    const char *name = threshold->gauge.name;
    if (threshold_rule(&threshold->limit)->kind == VALUE_DURATION) {
        return threshold->limit.aggregation == THRESHOLD_RATE;
    }
    return name != NULL && threshold->limit.aggregation == THRESHOLD_AVG &&
           (strcmp(name, "client.stale") == 0 || strcmp(name, "client.taken-again") == 0);
}

static const char *noun_of(struct arena *arena, const struct spec_threshold *threshold)
{
    static const char *const nouns[THRESHOLD_METRIC_COUNT] = {
        [THRESHOLD_RECOVERY] = "recovery time",
        [THRESHOLD_AMPLIFICATION] = AMPLIFICATION,
        [THRESHOLD_VISIBILITY] = "time until a write is visible",
        [THRESHOLD_DROPPED] = "unsent requests",
        [THRESHOLD_ABANDONED] = "abandoned requests",
        [THRESHOLD_IN_FLIGHT] = "number of in-flight requests"};
    static const char *const rates[THRESHOLD_METRIC_COUNT] = {
        [THRESHOLD_RECOVERY] = "share of runs that recovered",
        [THRESHOLD_SUCCESS] = SUCCESS_RATE,
        [THRESHOLD_FAILURES] = "failure rate",
        [THRESHOLD_DROPPED] = "share of unsent requests",
        [THRESHOLD_METASTABLE] = "share of runs without recovery",
        [THRESHOLD_VIOLATIONS] = "share of failed runs",
        [THRESHOLD_GRAY] = "time in gray failure",
        [THRESHOLD_MCR] = "uptime in the worst window",
        [THRESHOLD_WORST_SHARD] = "worst shard's success rate",
        [THRESHOLD_SHARDS_OUT] = "share of unavailable shards",
        [THRESHOLD_REQUESTS] = "request rate",
        [THRESHOLD_CONNECTIONS] = "connection rate",
        [THRESHOLD_ABANDONED] = "share of abandoned requests"};
    const enum threshold_metric metric = threshold->limit.metric;
    if (metric == THRESHOLD_GAUGE || metric == THRESHOLD_COUNTER) {
        static const char *const common[][2] = {{"client.lost-writes", "lost writes"},
                                                {"client.behind-us", "staleness of reads"},
                                                {"client.stale", "share of stale reads"},
                                                {"quorum.read-latency-us", "read latency"},
                                                {"quorum.write-latency-us", "write latency"},
                                                {"raft.commit-us", "commit time"},
                                                {"raft.election-time-us", "election time"},
                                                {"raft.split-votes", "split votes"},
                                                {"nodes.agreed-after-us", "time to converge"}};
        const char *name = threshold->gauge.name;
        for (uint32_t i = 0; i < ARRAY_COUNT(common); i++) {
            if (strcmp(name, common[i][0]) == 0) {
                return common[i][1];
            }
        }
        return arena_strndup(arena, name,
                             strlen(name) - (is_in_microseconds(threshold) ? strlen("-us") : 0));
    }
    const char *noun =
        (threshold_is_share(&threshold->limit) || threshold->limit.aggregation == THRESHOLD_RATE
             ? rates
             : nouns)[metric];
    return noun != NULL ? noun : threshold->metric;
}

static const char *aggregated(struct arena *arena, const struct threshold *limit, const char *noun)
{
    switch (limit->aggregation) {
    case THRESHOLD_AVG:
        return names_join_words(arena, "mean", noun);
    case THRESHOLD_MIN:
        return names_join_words(arena, "minimum", noun);
    case THRESHOLD_MAX:
        return names_join_words(arena, "maximum", noun);
    case THRESHOLD_MED:
        return names_join_words(arena, "median", noun);
    case THRESHOLD_LAST:
        return names_join_words(arena, "final", noun);
    case THRESHOLD_PERCENTILE:
        return arena_printf(arena, "p%g %s", limit->percentile_milli / 1e3, noun);
    case THRESHOLD_COUNT:
        return arena_printf(arena, "number of %s per run", noun);
    case THRESHOLD_RATE:
    case THRESHOLD_VALUE:
        break;
    }
    return limit->metric == THRESHOLD_COUNTER ? arena_printf(arena, "number of %s per second", noun)
                                              : noun;
}

/* The caption of the threshold's key, or else of its gauge; NULL: none. A gauge can have the name
 * of a metric, as `harvest` does, and the caption then belongs to the metric. */
static const char *caption_of(const struct asked *asked, const struct spec_threshold *threshold)
{
    const struct run_spec *spec = asked->cells[0].spec;
    const char *own = captions_find(asked, threshold->text);
    const char *gauge = own == NULL ? threshold->gauge.name : NULL;
    for (uint32_t i = 0; i < spec->threshold_count && gauge != NULL; i++) {
        gauge = strcmp(spec->thresholds[i].text, gauge) == 0 ? NULL : gauge;
    }
    return gauge != NULL ? captions_find(asked, gauge) : own;
}

/* True if a threshold with the same key has another aggregation. A minimum does not count. With a
 * `gauge`, its captioned thresholds count too, because readers compare their figures. */
static bool has_sibling(const struct answering *answering, const struct spec_threshold *own,
                        const char *gauge)
{
    for (uint32_t i = 0; i < answering->outcome->measurement_count; i++) {
        const struct spec_threshold *other = answering->outcome->measurements[i].threshold;
        const bool is_compared = gauge != NULL && other->gauge.name != NULL &&
                                 strcmp(other->gauge.name, gauge) == 0 &&
                                 captions_find(answering->asked, other->text) != NULL;
        if (other->limit.aggregation != THRESHOLD_MIN &&
            (is_compared || strcmp(other->text, own->text) == 0) &&
            (other->limit.aggregation != own->limit.aggregation ||
             other->limit.percentile_milli != own->limit.percentile_milli)) {
            return true;
        }
    }
    return false;
}

/* "region ireland until 5s": the threshold's tags that narrow what it measures. */
static const char *scope_of(struct arena *arena, const struct spec_threshold *threshold,
                            bool wants_only_times)
{
    const char *scope = "";
    for (const char *at = threshold->text + strcspn(threshold->text, "{"); *at == '{' || *at == ',';
         at += strcspn(at, ",}")) {
        at += 1 + strspn(at + 1, " ");
        char *tag = arena_strndup(arena, at, strcspn(at, ",}"));
        char *colon = strchr(tag, ':');
        const bool is_time =
            threshold->hop.to == NULL && (text_glob("from:*", tag) || text_glob("until:*", tag));
        if (colon != NULL && !text_glob("cell:*", tag) && !text_glob("name:*", tag) &&
            (is_time || !wants_only_times)) {
            *colon = ' ';
            scope = names_join_words(arena, scope, tag);
        }
    }
    return scope;
}

/* "p99 latency (region ireland)". Thresholds with the same title measure the same. No caption hides
 * that a figure covers only a part of the run. */
static const char *title_of(const struct answering *answering,
                            const struct spec_threshold *threshold)
{
    struct arena *arena = answering->arena;
    const char *own = captions_find(answering->asked, threshold->text);
    const char *scope = scope_of(arena, threshold, own != NULL);
    const char *caption = caption_of(answering->asked, threshold);
    const char *noun = caption != NULL ? caption : noun_of(arena, threshold);
    const bool is_whole = own != NULL ? !has_sibling(answering, threshold, threshold->gauge.name)
                                      : is_fraction(threshold);
    const char *title = is_whole ? noun : aggregated(arena, &threshold->limit, noun);
    return *scope == '\0' ? title : arena_printf(arena, "%s (%s)", title, scope);
}

/* The seconds in one unit of the threshold's values; 0: they are no durations. */
static double unit_s_of(const struct spec_threshold *threshold)
{
    const bool is_duration =
        threshold_rule(&threshold->limit)->kind == VALUE_DURATION && !is_fraction(threshold);
    return is_duration ? 1e-9 : is_in_microseconds(threshold) ? 1e-6 : 0;
}

static const char *value_text(struct arena *arena, const struct spec_threshold *threshold,
                              double value)
{
    const struct threshold *limit = &threshold->limit;
    if (isinf(value)) {
        return "unbounded";
    }
    if (threshold_is_share(limit) || is_fraction(threshold)) {
        return question_percent(arena, value);
    }
    if (unit_s_of(threshold) > 0) {
        return question_duration(arena, value * unit_s_of(threshold));
    }
    const char *gauge = threshold->gauge.name;
    if (gauge != NULL && (text_glob("*-bytes", gauge) || text_glob("*.bytes*", gauge)) &&
        value >= 1e3) {
        const bool is_large = value >= 1e6;
        const double count = value / (is_large ? 1e6 : 1e3);
        return arena_printf(arena, count < 100 ? "%.3g %s" : "%.0f %s", count,
                            is_large ? "MB" : "kB");
    }
    const bool is_rate =
        threshold_rule(limit)->kind == VALUE_RATE && limit->aggregation != THRESHOLD_COUNT;
    return arena_printf(arena, fabs(value) < 100 ? "%.3g%s" : "%.0f%s", value, is_rate ? "/s" : "");
}

const char *question_requirement(struct arena *arena, const struct spec_threshold *threshold)
{
    const char *expression = threshold->expression;
    if (threshold->gauge.name == NULL) {
        return expression;
    }
    const char *value = value_text(arena, threshold, threshold->limit.value);
    const bool has_unit = value[strspn(value, "-0123456789.e+")] != '\0';
    const size_t comparison = strcspn(expression, "<>=!");
    const size_t length = comparison + strspn(expression + comparison, "<>=! ");
    return has_unit ? arena_printf(arena, "%.*s%s", (int)length, expression, value) : expression;
}

bool question_is_shared(const struct asked *asked, const struct spec_threshold *threshold)
{
    bool is_in_all = true;
    for (uint32_t i = 0; i < asked->cell_count && is_in_all; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        is_in_all = false;
        for (uint32_t k = 0; k < spec->threshold_count; k++) {
            is_in_all |= strcmp(spec->thresholds[k].text, threshold->text) == 0 &&
                         strcmp(spec->thresholds[k].expression, threshold->expression) == 0;
        }
    }
    return is_in_all;
}

static void add_measurement(struct question *question, const struct answering *answering,
                            const struct measurement *measured)
{
    struct arena *arena = answering->arena;
    const struct spec_threshold *threshold = measured->threshold;
    struct question_metric *metric =
        question_metric(question, arena, QUESTION_MEASURED, title_of(answering, threshold));
    struct question_figure *figure = &metric->figures[measured->cell];
    metric->has_caption = caption_of(answering->asked, threshold) != NULL;
    metric->is_share = threshold_is_share(&threshold->limit) || is_fraction(threshold);
    metric->is_duration = unit_s_of(threshold) > 0;
    const double unit = metric->is_duration ? unit_s_of(threshold) : 1;
    if (question_lacks_limit(metric, threshold, unit) &&
        question_is_shared(answering->asked, threshold)) {
        question_add_limit(metric, arena, threshold, unit);
    }
    const char *text = value_text(arena, threshold, measured->value);
    /* A rate that is rounded to the limit of its threshold would contradict the verdict. */
    const double distance = 100 * fabs(measured->value - threshold->limit.value);
    if (!threshold->is_elsewhere && threshold_is_share(&threshold->limit) && distance > 1e-9 &&
        strcmp(text, value_text(arena, threshold, threshold->limit.value)) == 0) {
        figure->text = arena_printf(arena, "%.*f%%", (int)fmax(1, ceil(-log10(distance))),
                                    100 * measured->value);
    } else if (measured->is_lower_bound) {
        figure->text = names_join_words(arena, "at least", text);
    } else if (figure->text == NULL) {
        figure->text = text;
    }
    figure->value = measured->value * unit;
    figure->is_rough = measured->is_lower_bound;
    figure->is_open |= measured->is_open;
    figure->cell = measured->cell;
    /* Of two thresholds on one figure, a crossing that holds outranks a withdrawn one. */
    if (measured->is_crossed && (!figure->is_failed || figure->withdrawn_by != NULL)) {
        figure->is_failed = true;
        figure->crossed = threshold;
        figure->withdrawn_by = measured->standing.doubt;
    }
}

enum rank { CROSSED, CAPTIONED, USUAL, OMITTED };

static bool is_crossed_anywhere(const struct answering *answering, const struct spec_threshold *own)
{
    for (uint32_t i = 0; i < answering->outcome->measurement_count; i++) {
        const struct measurement *other = &answering->outcome->measurements[i];
        if (other->is_crossed && strcmp(other->threshold->text, own->text) == 0) {
            return true;
        }
    }
    return false;
}

/* A minimum next to another aggregation only brackets it. A scenario that has words for some
 * metrics keeps the others for its own checking. */
static enum rank rank_of(const struct answering *answering, const struct measurement *measured,
                         bool has_captions)
{
    const struct spec_threshold *threshold = measured->threshold;
    const bool has_caption = caption_of(answering->asked, threshold) != NULL;
    const bool is_minor = (threshold->limit.aggregation == THRESHOLD_MIN &&
                           has_sibling(answering, threshold, NULL)) ||
                          (has_captions && !has_caption);
    return measured->is_crossed                                     ? CROSSED
           : is_minor && !is_crossed_anywhere(answering, threshold) ? OMITTED
           : has_caption                                            ? CAPTIONED
                                                                    : USUAL;
}

static void add_thresholds(struct question *question, struct answering *answering)
{
    bool has_captions = false;
    for (uint32_t i = 0; i < answering->outcome->measurement_count; i++) {
        const struct measurement *measured = &answering->outcome->measurements[i];
        has_captions |= caption_of(answering->asked, measured->threshold) != NULL;
    }
    /* Within a rank, the metrics keep the scenario's order. */
    for (enum rank rank = CROSSED; rank < OMITTED; rank++) {
        for (uint32_t i = 0; i < answering->outcome->measurement_count; i++) {
            const struct measurement *measured = &answering->outcome->measurements[i];
            if (rank == rank_of(answering, measured, has_captions)) {
                add_measurement(question, answering, measured);
            }
        }
    }
}

/* Runs store a gauge only where a threshold asks for it, and one figure compares nothing. Such a
 * metric is a detail, which a large table leaves to the list of thresholds. */
static void demote_lone_figures(struct question *question)
{
    const uint32_t points = question_point_count(question);
    uint32_t column = 0;
    for (struct question_metric **link = &question->metrics; *link != NULL && points > 1;
         column++) {
        struct question_metric *metric = *link;
        uint32_t count = 0;
        for (uint32_t i = 0; i < points; i++) {
            count += metric->figures[i].text != NULL;
        }
        const bool is_lone = count == 1 && column > 0 && metric->source == QUESTION_MEASURED;
        metric->source = is_lone ? QUESTION_DETAIL : metric->source;
        if (is_lone && (column >= NARROW_COLUMNS || points > SHORT_ROWS)) {
            *link = metric->next;
        } else {
            link = &metric->next;
        }
    }
}

/* ----------------------------------------------------------------------------------- requests */

static void add_success(struct question *question, const struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (cell->offered > 0 && !isnan(cell->success.value)) {
            const double success = (double)cell->ok / (double)cell->offered;
            struct question_metric *metric =
                question_metric(question, answering->arena, QUESTION_MEASURED, SUCCESS_RATE);
            metric->is_share = true;
            metric->figures[i] =
                (struct question_figure){.text = question_percent(answering->arena, success),
                                         .value = success,
                                         .cell = i,
                                         .withdrawn_by = cell->standing.doubt};
        }
    }
}

/* The users of a closed load send fewer requests to a slower system, which no success rate shows.
 */
static void add_goodput(struct question *question, const struct answering *answering)
{
    bool is_closed = false;
    for (uint32_t i = 0; i < answering->outcome->cell_count; i++) {
        const struct run_spec *spec = answering->asked->cells[i].spec;
        for (uint32_t k = 0; k < spec->load_count; k++) {
            is_closed |= spec_load_is_closed(&spec->loads[k]);
        }
    }
    for (uint32_t i = 0; i < answering->outcome->cell_count && is_closed; i++) {
        const struct outcome_cell *cell = &answering->outcome->cells[i];
        const struct cell_figures *figures = &answering->figures->cells[i];
        const double measured_s = (figures->down.whole + figures->gaps_ns) / 1e9;
        if (measured_s > 0) {
            const double rate = (double)cell->ok / measured_s;
            question_metric(question, answering->arena, QUESTION_MEASURED, "goodput")->figures[i] =
                (struct question_figure){
                    .text = arena_printf(answering->arena, rate < 100 ? "%.3g/s" : "%.0f/s", rate),
                    .value = rate,
                    .cell = i,
                    .withdrawn_by = cell->standing.doubt};
        }
    }
}

/* Adds the median or p99 of the latency of successful requests, if the configurations differ in it.
 */
static void add_latency(struct question *question, struct answering *answering, bool is_tail,
                        const char *title)
{
    const struct outcome *outcome = answering->outcome;
    struct question_figure *figures =
        arena_alloc_array(answering->arena, outcome->cell_count, sizeof(*figures));
    struct interval range = {INFINITY, 0};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const double seconds = is_tail ? outcome->cells[i].p99_s : outcome->cells[i].median_s;
        if (isfinite(seconds)) {
            figures[i] = (struct question_figure){
                .text = question_duration(answering->arena, seconds), .value = seconds, .cell = i};
            range = (struct interval){fmin(range.low, seconds), fmax(range.high, seconds)};
        }
    }
    if (range.high > LATENCY_SPREAD * range.low) {
        struct question_metric *metric =
            question_metric(question, answering->arena, QUESTION_MEASURED, title);
        answering->has_latencies = true;
        metric->figures = figures;
        metric->is_duration = true;
    }
}

/* True if the success rates differ by less than 5 percentage points. */
static bool has_even_success(const struct outcome *outcome)
{
    struct interval range = {1, 0};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        const double success = cell->offered > 0 ? (double)cell->ok / (double)cell->offered : 0;
        range = (struct interval){fmin(range.low, success), fmax(range.high, success)};
    }
    return range.high - range.low < 0.05;
}

/* The columns that only some sweeps need. */
static void add_details(struct question *question, const struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    struct arena *arena = answering->arena;
    bool has_open = false;
    bool has_retries = false;
    bool has_amplification = false; /* a threshold's column then has the attempts */
    for (const struct question_metric *own = question->metrics; own != NULL; own = own->next) {
        has_amplification |= strcmp(own->title, AMPLIFICATION) == 0;
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        has_open |= outcome->cells[i].unknown + outcome->cells[i].error > 0;
        has_retries |= 10 * outcome->cells[i].attempts > 11 * outcome->cells[i].offered;
    }
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (has_open) {
            question_metric(question, arena, QUESTION_DETAIL, "runs without a verdict")
                ->figures[i] = share_figure(
                answering, i, cell->unknown + cell->error,
                cell->inconclusive > 0 ? cell->runs : question_runs_tested(answering, i));
        }
        if (has_retries && !has_amplification && cell->offered > 0) {
            struct question_metric *metric =
                question_metric(question, arena, QUESTION_DETAIL, "attempts");
            const double attempts = (double)cell->attempts / (double)cell->offered;
            metric->is_row = true;
            metric->figures[i] = (struct question_figure){
                .text = arena_printf(arena, "%.2f", attempts), .value = attempts, .cell = i};
        }
    }
}

/* Sentences, the table and the charts all take the text, so none can omit the mark of a withdrawn
 * figure. No figure of a configuration without a verdict passes. */
static void mark_doubted(struct question *question, const struct outcome *outcome,
                         struct arena *arena)
{
    for (struct question_metric *metric = question->metrics; metric != NULL;
         metric = metric->next) {
        for (uint32_t i = 0; i < question_point_count(question); i++) {
            struct question_figure *figure = &metric->figures[i];
            if (figure->withdrawn_by != NULL && figure->text != NULL) {
                figure->text =
                    arena_printf(arena, "%s" STANDING_MARK, figure->text, figure->withdrawn_by);
                figure->is_failed = false;
            }
            figure->is_open =
                !figure->is_failed && (figure->is_open || figure->withdrawn_by != NULL ||
                                       outcome->cells[i].status == EXIT_UNKNOWN);
        }
    }
}

struct question *question_of_runs(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    struct arena *arena = answering->arena;
    struct question *question = arena_alloc_array(arena, 1, sizeof(*question));
    question->positions = arena_alloc_array(arena, outcome->cell_count, sizeof(const char *));
    question->variants = arena_alloc_array(arena, outcome->cell_count, sizeof(const char *));
    for (uint32_t split = outcome->cells[0].setting_count; !try_axes(question, answering, split);
         split--) {
        ASSERT(split > 0);
    }
    add_checks(question, answering);
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        add_recovery(question, answering, i);
    }
    add_thresholds(question, answering);
    demote_lone_figures(question);
    const bool names_nothing = question->metrics == NULL && !outcome->is_estimate;
    if (names_nothing && !has_even_success(outcome)) {
        add_success(question, answering);
    }
    if (names_nothing && outcome->cell_count > 1) {
        add_goodput(question, answering);
        add_latency(question, answering, false, "median latency of successes");
        add_latency(question, answering, true, "p99 latency of successes");
    }
    if (names_nothing) {
        add_success(question, answering);
    }
    add_details(question, answering);
    mark_doubted(question, outcome, arena);
    return question;
}
