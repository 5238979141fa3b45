/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds regressions and improvements against the baseline, pairing runs by cell and seed. Random
 * streams are named, so a difference between paired runs is caused by the code.
 *
 * BASELINE_RISK is the probability of reporting any change between equivalent builds. It is divided
 * so that a rare bug can be detected. If no baseline run failed, n failing seeds have a probability
 * of 2^-n. A bug that shows in 1% of the seeds shows in at least 5 of 1,000 with a probability of
 * 97%. The test "is any check violated more often?" therefore gets 2^-5. It is one sign test over
 * the seeds, for all checks together. Only if it is significant are single checks named, by tests
 * at the same level (closed testing: Marcus, Peritz and Gabriel, Biometrika 63, 1976). The
 * remaining 1.875% covers all measured quantities in all cells, and checks that are violated less
 * often (permutation_test.h).
 *
 * Cells share a seed's randomness, so seeds are counted, and not runs. Seeds that share a boot
 * count as one.
 *
 * Fewer than 7 seeds make no change significant. A quantity is then worse if each of at least 3
 * seeds shows a similar and large change, such as twice the latency. Any other change of its mean
 * by a quarter, or by a tenth for a share or a rate, leaves the comparison undecided.
 *
 * An availability estimate has its own confidence interval, so one seed is enough to compare it. */
#include "analysis/claims/pairs.h"
#include "analysis/figures/downtime.h"
#include "analysis/figures/replay_commands.h"
#include "analysis/measure/threshold.h"
#include "analysis/statistics/permutation_test.h"
#include "sim/base/base.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define RISK_CHECKS     (1.0 / 32)
#define RISK_MEASURED   (BASELINE_RISK - RISK_CHECKS)
#define SEEDS_MIN       7    /* fewest seeds for a significant difference: 2 / 2^7 */
#define SEEDS_EVIDENT   3    /* fewest seeds for a change that needs no test */
#define HINT            .05  /* a difference that is so rare by itself is worth more seeds, ... */
#define HINT_CHECKS     .25  /* ... as are two seeds that violate a check where none did */
#define DEFECTS_SEEN    9.15 /* mean count that gives at least 5 in 19 of 20 cases */
#define SCORE_LOST      1.65 /* a score is lower by no more than that 19 of 20 times */
#define SCORE_RARE      3.0  /* where so few seeds differ that none is rare */
#define OBSTACLES_NAMED 3
#define DRAWS_MAX       20000000
#define DRAWN_MIN       200
#define DRAWN_MAX       1000

enum word { WORD_SAME, WORD_WORSE, WORD_BETTER, WORD_UNCLEAR };
static const char *const words[] = {"same", "worse", "better", "unclear"};

/* The result of comparing one quantity. */
struct change {
    enum word word;
    double chance; /* p-value for equivalent builds */
    double value;  /* by how much: of a share the difference, else relative to what it was */
    struct interval interval;
    uint64_t needed; /* seeds that would tell; 0: it is told */
    bool is_evident; /* it is worse without a test */
    bool may_matter; /* it is unclear, and too large to pass */
};

struct changes {
    struct judging *judging;
    struct pairs pairs;
    uint64_t more; /* seeds that violate more checks than before, and those that violate fewer */
    uint64_t fewer;
    double chance_more; /* probability of at least this many for equivalent builds */
    struct permutation_test_answer *answers; /* of all that is compared */
    struct permutation_test_answer *named;   /* of the checks: are they violated more often? */
    double critical;                         /* score that is rare enough */
    struct change *list;                     /* of all that is compared */
};

/* ---------------------------------------------------------------------------------------- tests */

/* Converts the first `count` differences of all seeds to integers, each with nine digits of its
 * largest value. */
static int64_t *whole_differences(const struct pairs *pairs, uint32_t count)
{
    const size_t width = pairs->compared.count;
    int64_t *whole = calloc((size_t)pairs->seeds.count * count + 1, sizeof(*whole));
    int *exponents = calloc(count + 1, sizeof(*exponents));
    ASSERT(whole != NULL && exponents != NULL);
    for (uint32_t k = 0; k < count; k++) {
        double largest = 0;
        for (uint32_t i = 0; i < pairs->seeds.count; i++) {
            largest = fmax(largest, fabs(pairs->differences[i * width + k]));
        }
        frexp(largest, &exponents[k]);
    }
    for (uint32_t i = 0; i < pairs->seeds.count; i++) {
        for (uint32_t k = 0; k < count; k++) {
            whole[(size_t)i * count + k] =
                llrint(ldexp(pairs->differences[i * width + k], 30 - exponents[k]));
        }
    }
    free(exponents);
    return whole;
}

static double test_first(const struct pairs *pairs, uint32_t count, bool is_one_sided,
                         struct permutation_test_answer *answers)
{
    int64_t *whole = whole_differences(pairs, count);
    const struct permutation_test flips = {.differences = whole,
                                           .item_count = pairs->seeds.count,
                                           .quantity_count = count,
                                           .is_one_sided = is_one_sided};
    const double critical = permutation_test_run(&flips, RISK_MEASURED, answers);
    free(whole);
    return critical;
}

static void test(struct changes *changes)
{
    const struct pairs *pairs = &changes->pairs;
    for (uint32_t i = 0; i < pairs->seeds.count; i++) {
        const double *row = pairs->differences + (size_t)i * pairs->compared.count;
        double sum = 0;
        for (uint32_t k = 0; k < pairs->check_count; k++) {
            sum += row[k];
        }
        changes->more += sum > 0 ? 1 : 0;
        changes->fewer += sum < 0 ? 1 : 0;
    }
    changes->chance_more = sign_test(changes->more, changes->fewer);
    changes->critical = test_first(pairs, pairs->compared.count, false, changes->answers);
    if (pairs->check_count > 0) {
        test_first(pairs, pairs->check_count, true, changes->named);
    }
}

/* ---------------------------------------------------------------------------------- by how much */

/* Lists the differences of a check. An item is a seed with all its runs. */
static void list_check(const struct pairs *pairs, uint32_t place, struct boot_sample *sample)
{
    const uint64_t count = pairs->seeds.count + pairs->alike;
    for (uint64_t i = 0; i < count; i++) {
        const double difference =
            i < pairs->seeds.count ? pairs->differences[i * pairs->compared.count + place] : 0;
        boot_sample_add(sample, BOOT_UNSHARED, difference,
                        (double)pairs->sum.pairs / (double)count);
    }
}

/* Value and interval of what has changed. */
static void measure(const struct changes *changes, uint32_t place, struct change *change)
{
    const struct compared *compared = vec_at(&changes->pairs.compared, place);
    struct boot_sample sample;
    boot_sample_init(&sample);
    if (compared->quantity == NULL) {
        list_check(&changes->pairs, place, &sample);
    } else {
        pairs_list(&changes->pairs, compared, &sample);
    }
    const uint64_t count = sample.parts.count;
    const uint64_t most = DRAWS_MAX / (count + 1);
    const uint32_t drawn = most > DRAWN_MAX   ? DRAWN_MAX
                           : most < DRAWN_MIN ? DRAWN_MIN
                                              : (uint32_t)most;
    if (count >= 2) {
        const struct mean mean = bootstrap(boot_sample_resampled, &sample, count, drawn, 0, .95);
        change->value = mean.mean;
        change->interval = mean.interval;
    }
    boot_sample_release(&sample);
}

/* -------------------------------------------------------------------------------------- changes */

static bool is_worse(const struct compared *compared)
{
    const bool is_more = compared->now > compared->before;
    return compared->quantity != NULL && compared->quantity->is_more_better ? !is_more : is_more;
}

/* The values differ, and with so few seeds no difference can be significant. */
static bool is_too_few(const struct changes *changes, const struct compared *compared)
{
    const uint64_t seeds = changes->pairs.seeds.count + changes->pairs.alike;
    return compared->now != compared->before && (seeds < SEEDS_MIN || compared->pairs < SEEDS_MIN);
}

/* The worsening of one run that counts as large. A recovery often takes no time at all. */
static double large_step(const struct compared *compared)
{
    const double mean = compared->before / (double)compared->pairs;
    const bool is_recovery = compared->quantity->allowed == SPEC_BASELINE_RECOVERY;
    return compared->quantity->is_more_better
               ? mean * VERDICT_CHANGE_ONE_IN / VERDICT_MILD_ONE_IN
               : fmax(mean, is_recovery ? VERDICT_CHANGE_ONE_IN * (double)VERDICT_RELAPSE_NS : 0);
}

static bool is_evident(const struct changes *changes, uint32_t place)
{
    const struct pairs *pairs = &changes->pairs;
    const struct compared *compared = vec_at(&pairs->compared, place);
    const double runs = (double)compared->pairs / pairs->seeds.count; /* of one seed */
    double least = INFINITY;
    double most = 0;
    for (uint32_t i = 0; i < pairs->seeds.count; i++) {
        const double rise = pairs->differences[((size_t)i * pairs->compared.count) + place] / runs;
        const double step = compared->quantity->is_more_better ? -rise : rise;
        least = fmin(least, step);
        most = fmax(most, step);
    }
    return pairs->seeds.count >= SEEDS_EVIDENT && pairs->alike == 0 &&
           least >= large_step(compared) && VERDICT_UNUSUAL_FACTOR * least >= most;
}

static struct change change_of(const struct changes *changes, uint32_t place)
{
    const struct compared *compared = vec_at(&changes->pairs.compared, place);
    const struct permutation_test_answer *answer = &changes->answers[place];
    struct change change = {.chance = answer->together, .value = NAN, .interval = {NAN, NAN}};
    if (compared->quantity == NULL && changes->chance_more <= RISK_CHECKS &&
        changes->named[place].together <= RISK_CHECKS) {
        change.word = WORD_WORSE;
        change.chance = changes->chance_more;
    } else if (answer->together <= RISK_MEASURED) {
        change.word = is_worse(compared) ? WORD_WORSE : WORD_BETTER;
    } else if (is_too_few(changes, compared)) {
        const double step = fabs(compared->now - compared->before) / (double)compared->pairs;
        change.may_matter = compared->quantity != NULL && is_worse(compared) &&
                            VERDICT_CHANGE_ONE_IN * step >= large_step(compared);
        change.is_evident = change.may_matter && is_evident(changes, place);
        change.word = change.is_evident ? WORD_WORSE : WORD_UNCLEAR;
        change.needed = change.is_evident ? 0 : SEEDS_MIN * changes->pairs.block;
    } else if (compared->quantity != NULL && answer->alone <= HINT && is_worse(compared)) {
        const double rare = isfinite(changes->critical) ? changes->critical : SCORE_RARE;
        const double factor = fmax(rare + SCORE_LOST, answer->score) / answer->score;
        change.word = WORD_UNCLEAR;
        change.needed = (uint64_t)ceil((double)compared->pairs * factor * factor);
    }
    if (change.word != WORD_SAME) {
        measure(changes, place, &change);
    }
    return change;
}

/* --------------------------------------------------------------------------------------- claims */

static int status_of_worse(const struct judging *judging)
{
    return judging->asked->baseline->has_other_engine ? EXIT_UNKNOWN : EXIT_THRESHOLD;
}

static const char *write_value(struct arena *arena, const struct compared *compared, double sum)
{
    char text[64];
    return arena_strdup(arena, threshold_format(&compared->quantity->as,
                                                sum / (double)compared->pairs, text, sizeof(text)));
}

/* The boots of this many consecutive seeds, or 0 if they share none. */
static uint64_t boots_of(const struct changes *changes, uint64_t seeds)
{
    const uint64_t block = changes->pairs.block;
    return block > 1 ? (seeds + block - 1) / block : 0;
}

/* "+5.3%", or "+28700%" in place of an exponent. */
static const char *write_percent(struct arena *arena, double change)
{
    const double percent = 100 * change;
    return fabs(percent) >= 100 ? arena_printf(arena, "%+.0f%%", percent)
                                : arena_printf(arena, "%+.3g%%", percent);
}

/* ": +5.3% (95% CI +2.1% to +8%), p = 0.0005" */
static const char *write_change(const struct changes *changes, const struct change *change)
{
    struct arena *arena = &changes->judging->outcome->arena;
    const char *amount = "";
    if (change->word == WORD_SAME) {
        return "";
    }
    if (change->is_evident) {
        return isfinite(change->value)
                   ? arena_printf(arena, ": %s, in every seed", write_percent(arena, change->value))
                   : ", in every seed";
    }
    /* The interval ignores the other comparisons and is too narrow for a few seeds, so it can
     * exclude 0 although the change is not significant. */
    if (isfinite(change->value) && change->word == WORD_UNCLEAR) {
        amount = arena_printf(arena, " %s,", write_percent(arena, change->value));
    } else if (isfinite(change->value) && isfinite(change->interval.low) &&
               isfinite(change->interval.high)) {
        amount = arena_printf(arena, " %s (95%% CI %s to %s),", write_percent(arena, change->value),
                              write_percent(arena, change->interval.low),
                              write_percent(arena, change->interval.high));
    }
    return change->word == WORD_UNCLEAR
               ? arena_printf(arena, ":%s not significant, about %s are needed", amount,
                              outcome_needed_text(arena, change->needed, "seeds",
                                                  boots_of(changes, change->needed)))
               : arena_printf(arena, ":%s p = %.2g", amount, change->chance);
}

/* The command that repeats a run which violates the check now, and did not before. */
static const char *write_replay(struct judging *judging, const struct compared *check)
{
    char seed[24];
    snprintf(seed, sizeof(seed), "0x%016llx", (unsigned long long)check->example_seed);
    return check->has_example ? query_replay(judging->query, check->example_cell, seed) : "";
}

static void claim(const struct changes *changes, uint32_t place)
{
    const struct compared *compared = vec_at(&changes->pairs.compared, place);
    const struct change change = changes->list[place];
    struct judging *judging = changes->judging;
    struct arena *arena = &judging->outcome->arena;
    const char *amount = write_change(changes, &change);
    bool is_allowed = false;
    const char *observed;
    if (compared->quantity == NULL) {
        observed = arena_printf(arena, "failed in %.0f of %llu runs, %.0f before%s", compared->now,
                                (unsigned long long)compared->pairs, compared->before, amount);
    } else {
        const int64_t allowed = judging->asked->cells[compared->cell]
                                    .spec->baseline_allows[compared->quantity->allowed];
        const double whole = threshold_is_share(&compared->quantity->as) ? (double)compared->pairs
                                                                         : compared->before;
        const double value =
            isnan(change.value) ? (compared->now - compared->before) / whole : change.value;
        is_allowed = allowed == INT64_MAX || fabs(value) <= (double)allowed / 1e6;
        observed = arena_printf(arena, "%s (mean of the runs), %s before%s",
                                write_value(arena, compared, compared->now),
                                write_value(arena, compared, compared->before), amount);
    }
    const bool is_bad = change.word == WORD_WORSE;
    judging_claim(judging, (struct outcome_claim){
                               .kind = OUTCOME_BASELINE,
                               .cell = compared->cell,
                               .topic = words[change.word],
                               .name = query_text(judging->query, compared->name),
                               .observed = observed,
                               .value = change.value,
                               .interval = change.interval,
                               .needed = change.needed,
                               .boots_needed = boots_of(changes, change.needed),
                               .status = is_allowed          ? EXIT_HELD
                                         : is_bad            ? status_of_worse(judging)
                                         : change.may_matter ? EXIT_UNKNOWN
                                                             : EXIT_HELD,
                               .is_expected = is_bad && is_allowed,
                               .is_open = change.word == WORD_UNCLEAR,
                               .replay = is_bad ? write_replay(judging, compared) : "",
                           });
}

/* Adds a claim about all checks together, if no single check explains the change. */
static void claim_checks(const struct changes *changes)
{
    struct judging *judging = changes->judging;
    struct arena *arena = &judging->outcome->arena;
    const unsigned long long seeds = changes->pairs.seeds.count + changes->pairs.alike;
    const bool is_worse = changes->chance_more <= RISK_CHECKS;
    bool is_said = changes->more < changes->fewer + 2 || changes->chance_more > HINT_CHECKS;
    for (uint32_t i = 0; i < changes->pairs.check_count; i++) {
        is_said |= changes->list[i].word == WORD_WORSE;
    }
    if (is_said) {
        return;
    }
    struct change change = {.word = is_worse ? WORD_WORSE : WORD_UNCLEAR,
                            .chance = changes->chance_more,
                            .value = NAN,
                            .interval = {NAN, NAN}};
    if (!is_worse) {
        change.needed =
            changes->pairs.block *
            (uint64_t)ceil((double)seeds * DEFECTS_SEEN / (double)(changes->more - changes->fewer));
    }
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_BASELINE,
            .cell = OUTCOME_WHOLE,
            .topic = words[change.word],
            .name = "all checks together",
            .observed = arena_printf(
                arena, "%llu of %llu %s fail more checks than before, and %llu fail fewer%s",
                (unsigned long long)changes->more, seeds,
                changes->pairs.block > 1 ? "boots" : "seeds", (unsigned long long)changes->fewer,
                write_change(changes, &change)),
            .value = NAN,
            .interval = {NAN, NAN},
            .needed = change.needed,
            .boots_needed = boots_of(changes, change.needed),
            .status = is_worse ? status_of_worse(judging) : EXIT_HELD,
            .is_open = !is_worse,
        });
}

/* ------------------------------------------------------------------------------------- downtime */

static bool estimates_downtime(const struct run_spec *spec)
{
    return spec->fleet.is_asked && !spec->fleet.placement.is_asked;
}

/* Are the seeds too few to compare single runs, in a campaign whose subject is downtime? */
static bool compares_only_downtime(const struct changes *changes)
{
    const struct asked *asked = changes->judging->asked;
    bool is_so = changes->pairs.seeds.count + changes->pairs.alike < SEEDS_MIN;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        is_so &= estimates_downtime(asked->cells[i].spec);
    }
    return is_so;
}

static const struct outcome_downtime *find_before(const struct baseline *baseline,
                                                  const struct outcome_downtime *now)
{
    for (uint32_t i = 0; i < baseline->downtime_count; i++) {
        const struct outcome_downtime *row = &baseline->downtimes[i];
        if (row->cell == now->cell && strcmp(row->service, now->service) == 0) {
            return row;
        }
    }
    return NULL;
}

/* An estimate without an observed outage counts as 0, with its bound as the interval. */
static struct outcome_range rise_of(struct outcome_range now, struct outcome_range before)
{
    const struct outcome_downtime from = {
        .seconds = now.is_bound ? (struct outcome_range){.high = now.high} : now};
    const struct outcome_downtime to = {
        .seconds = before.is_bound ? (struct outcome_range){.high = before.high} : before};
    return downtime_difference(&from, &to);
}

/* Do both campaigns have an estimate with an interval for each service of the cell? */
static bool has_downtimes(const struct judging *judging, uint32_t cell)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < judging->outcome->downtime_count; i++) {
        const struct outcome_downtime *now = &judging->outcome->downtimes[i];
        const struct outcome_downtime *before =
            now->cell == cell ? find_before(judging->asked->baseline, now) : NULL;
        if (before != NULL) {
            const struct outcome_range rise = rise_of(downtime_sampled(now), before->seconds);
            count += rise.value <= 0 || !isnan(rise.low);
        }
    }
    return count >= judging->asked->cells[cell].spec->fleet.service_count;
}

static void claim_downtime(struct judging *judging, const struct outcome_downtime *now)
{
    const struct outcome_downtime *before = find_before(judging->asked->baseline, now);
    if (before == NULL) {
        return;
    }
    struct arena *arena = &judging->outcome->arena;
    const struct outcome_range rise = rise_of(downtime_sampled(now), before->seconds);
    const double rounding_s = fmax(before->seconds.value, 0) / VERDICT_DOWNTIME_RESOLUTION;
    const double year_s = downtime_s_per_year(1);
    const enum word word = rise.low > rounding_s     ? WORD_WORSE
                           : rise.high < -rounding_s ? WORD_BETTER
                           : rise.value > rounding_s ? WORD_UNCLEAR
                                                     : WORD_SAME;
    const int64_t allowed =
        judging->asked->cells[now->cell].spec->baseline_allows[SPEC_BASELINE_AVAILABILITY];
    const bool is_allowed = rise.value / year_s <= (double)allowed / 1e6;
    const char *observed = arena_printf(
        arena, "%s%s per year, %s%s before%s", now->seconds.is_bound ? "at most " : "",
        downtime_words(arena, now->seconds.value), before->seconds.is_bound ? "at most " : "",
        downtime_words(arena, before->seconds.value),
        word == WORD_SAME ? ""
                          : arena_printf(arena, " (%s%s)", downtime_change_text(arena, -rise.value),
                                         word == WORD_UNCLEAR ? ", not significant" : ""));
    judging_claim(
        judging,
        (struct outcome_claim){
            .kind = OUTCOME_BASELINE,
            .cell = now->cell,
            .topic = words[word],
            .name = arena_printf(arena, "downtime of %s", now->service),
            .observed = observed,
            .value = rise.value / year_s,
            .interval = {rise.low / year_s, rise.high / year_s},
            .status = word == WORD_WORSE && !is_allowed ? status_of_worse(judging) : EXIT_HELD,
            .is_expected = word == WORD_WORSE && is_allowed,
            .is_open = word == WORD_UNCLEAR,
        });
}

/* ------------------------------------------------------------------------- what can be compared */

/* Why a cell cannot be compared, or not all of it; "": it can. */
static const char *obstacle_of(const struct changes *changes, uint32_t cell)
{
    const struct baseline *baseline = changes->pairs.baseline;
    const struct paired_cell *counts = &changes->pairs.cells[cell];
    const struct asked *asked = changes->judging->asked;
    struct arena *arena = &changes->judging->outcome->arena;
    const uint64_t only_before = baseline->is_chosen ? 0 : counts->only_before;
    const bool is_enough = baseline->is_sequential[cell] || asked->cells[cell].spared > 0 ||
                           (asked->runs_min > 0 && counts->pairs >= asked->runs_min);
    if (baseline->obstacles[cell][0] != '\0') {
        return baseline->obstacles[cell];
    }
    if (counts->pairs == 0) {
        return "no seed in common";
    }
    const struct run_spec *spec = asked->cells[cell].spec;
    if (estimates_downtime(spec) && !has_downtimes(changes->judging, cell)) {
        return "one of the campaigns has no downtime estimate with a confidence interval";
    }
    if (spec->fleet.placement.is_asked && counts->same < counts->pairs) {
        return "the estimates differ, and they depend on the version of squall, not on your code";
    }
    return is_enough || only_before + counts->only_now == 0
               ? ""
               : arena_printf(
                     arena, "%llu seeds are only in this campaign and %llu only in the baseline",
                     (unsigned long long)counts->only_now, (unsigned long long)only_before);
}

#define SEPARATOR "; "

/* "; nodes=7: no seed in common", and so on; "": nothing stands in the way. */
static const char *list_obstacles(const struct changes *changes)
{
    const struct asked *asked = changes->judging->asked;
    struct arena *arena = &changes->judging->outcome->arena;
    const char *alone = changes->pairs.baseline->alone;
    const char *list =
        alone[0] == '\0' ? "" : arena_printf(arena, SEPARATOR "only the baseline has %s", alone);
    uint32_t found = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const char *obstacle = obstacle_of(changes, i);
        const char *label = changes->judging->outcome->cells[i].name;
        found += obstacle[0] != '\0' ? 1 : 0;
        if (obstacle[0] != '\0' && found <= OBSTACLES_NAMED) {
            list = arena_printf(arena, "%s" SEPARATOR "%s%s%s", list, label,
                                label[0] == '\0' ? "" : ": ", obstacle);
        }
    }
    return found <= OBSTACLES_NAMED ? list
                                    : arena_printf(arena, "%s" SEPARATOR "%u more configurations",
                                                   list, found - OBSTACLES_NAMED);
}

static void claim_pairs(const struct changes *changes)
{
    const struct pairs *pairs = &changes->pairs;
    struct arena *arena = &changes->judging->outcome->arena;
    const uint64_t seeds = pairs->seeds.count + pairs->alike;
    const char *obstacles = list_obstacles(changes);
    changes->judging->outcome->baseline_obstacles =
        obstacles[0] != '\0' ? obstacles + strlen(SEPARATOR) : NULL;
    const bool tests_runs = pairs->seeds.count > 0 && !compares_only_downtime(changes);
    const bool is_few = tests_runs && seeds < SEEDS_MIN;
    const char *power =
        is_few ? arena_printf(arena,
                              "Only a large change of a metric is detected with fewer than %d %s.",
                              SEEDS_MIN, pairs->block > 1 ? "boots" : "seeds")
        : !tests_runs ? ""
        : (double)seeds <= DEFECTS_SEEN
            ? "With so few seeds, only a bug that affects nearly all of them is detected."
            : arena_printf(
                  arena,
                  "A bug that affects %.3g%% of the seeds is detected with 95%% probability. For "
                  "equivalent builds, the probability of reporting any change is at most %.0f%%.",
                  fmin(100, 100 * DEFECTS_SEEN / (double)seeds), 100 * BASELINE_RISK);
    judging_claim(
        changes->judging,
        (struct outcome_claim){
            .kind = OUTCOME_BASELINE,
            .cell = OUTCOME_WHOLE,
            .topic = "runs",
            .name = "both have the same cells and seeds",
            .observed = arena_printf(arena, "%llu runs compared, %llu of them identical%s",
                                     (unsigned long long)pairs->sum.pairs,
                                     (unsigned long long)pairs->sum.same, obstacles),
            .value = NAN,
            .interval = {NAN, NAN},
            .needed = is_few ? SEEDS_MIN * pairs->block : 0,
            .boots_needed = is_few && pairs->block > 1 ? SEEDS_MIN : 0,
            .status =
                obstacles[0] != '\0' || (is_few && changes->more > 0) ? EXIT_UNKNOWN : EXIT_HELD,
            .is_open = is_few,
            .message = power,
        });
}

/* --------------------------------------------------------------------------------------- public */

void judge_baseline(struct judging *judging)
{
    struct changes changes = {.judging = judging};
    if (judging->asked->baseline == NULL || !judging->query->is_fine) {
        return;
    }
    if (!pairs_open(&changes.pairs, judging)) {
        judging->query->is_fine = false;
        return;
    }
    const uint32_t count = changes.pairs.compared.count;
    changes.answers = calloc(count, sizeof(*changes.answers));
    changes.named = calloc(count, sizeof(*changes.named));
    changes.list = calloc(count, sizeof(*changes.list));
    ASSERT(changes.answers != NULL && changes.named != NULL && changes.list != NULL);
    test(&changes);
    for (uint32_t i = 0; i < count; i++) {
        changes.list[i] = change_of(&changes, i);
    }
    claim_pairs(&changes);
    claim_checks(&changes);
    for (uint32_t i = 0; i < judging->outcome->downtime_count; i++) {
        claim_downtime(judging, &judging->outcome->downtimes[i]);
    }
    const uint32_t claimed = compares_only_downtime(&changes) ? changes.pairs.check_count : count;
    for (uint32_t i = 0; i < claimed && changes.pairs.sum.pairs > 0; i++) {
        if (((struct compared *)vec_at(&changes.pairs.compared, i))->pairs > 0) {
            claim(&changes, i);
        }
    }
    free(changes.answers);
    free(changes.named);
    free(changes.list);
    pairs_release(&changes.pairs);
}
