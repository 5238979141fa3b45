/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sentences that name the feedback loop of real programs: the hops that multiply the load, the
 * saturated resource and the work for callers that had given up. Each states a measurement, and is
 * omitted without one. */
#include "analysis/answer/answering.h"
#include "analysis/run/usage_names.h"
#include "analysis/tables/feedback_table.h"

#include <math.h>
#include <string.h>

#define HOPS_NAMED    3
#define ABANDONED_MIN 0.1
#define GROWTH_MIN    1.5 /* of the bytes per second */

/* The rows of one cell. */
struct hops {
    const union table_value *rows[TRAFFIC_HOPS_MAX];
    uint32_t count;
};

/* "api -> db", with the port only if the two groups have several hops. */
static const char *name_of(struct answering *answering, const struct hops *hops,
                           const union table_value *row)
{
    const char *caller = row[FEEDBACK_COLUMN_CALLER].text;
    const char *callee = row[FEEDBACK_COLUMN_CALLEE].text;
    for (uint32_t i = 0; i < hops->count; i++) {
        const union table_value *other = hops->rows[i];
        if (other != row && strcmp(other[FEEDBACK_COLUMN_CALLER].text, caller) == 0 &&
            strcmp(other[FEEDBACK_COLUMN_CALLEE].text, callee) == 0) {
            return row[FEEDBACK_COLUMN_HOP].text;
        }
    }
    return arena_printf(answering->arena, "%s -> %s", caller, callee);
}

/* The row with the highest value in a column, or NULL if all are unknown. */
static const union table_value *highest(const struct hops *hops, enum feedback_column column)
{
    const union table_value *best = NULL;
    for (uint32_t i = 0; i < hops->count; i++) {
        const double value = hops->rows[i][column].number;
        if (!isnan(value) && (best == NULL || value > best[column].number)) {
            best = hops->rows[i];
        }
    }
    return best;
}

static const char *ratio_text(struct answering *answering, double ratio)
{
    return arena_printf(answering->arena, ratio < 0.95 ? "%.2f" : "%.1f", ratio);
}

/* Returns the hop with the highest multiplier, or NULL. */
static const union table_value *say_multipliers(struct answering *answering,
                                                const struct hops *hops, const char *with)
{
    const union table_value *first = highest(hops, FEEDBACK_COLUMN_MULTIPLIER);
    uint32_t named = 0;
    for (uint32_t i = 0; first != NULL && i <= hops->count && named < HOPS_NAMED; i++) {
        const union table_value *row = i == 0 ? first : hops->rows[i - 1];
        if ((i > 0 && row == first) || isnan(row[FEEDBACK_COLUMN_MULTIPLIER].number)) {
            continue;
        }
        answer_say(answering,
                   named == 0 ? "%sthe hop %s multiplied the load: %s requests out per request in, "
                                "against %s without the trigger"
                              : "%sso did %s: %s against %s",
                   named == 0 ? with : "", name_of(answering, hops, row),
                   ratio_text(answering, row[FEEDBACK_COLUMN_RATIO_AFTER].number),
                   ratio_text(answering, row[FEEDBACK_COLUMN_RATIO_BEFORE].number));
        named++;
    }
    return first;
}

/* Among the hops without counted requests. */
static void say_byte_growth(struct answering *answering, const struct hops *hops, const char *with)
{
    struct hops uncounted = {.count = 0};
    for (uint32_t i = 0; i < hops->count; i++) {
        if (isnan(hops->rows[i][FEEDBACK_COLUMN_RATE_AFTER].number)) {
            uncounted.rows[uncounted.count++] = hops->rows[i];
        }
    }
    const union table_value *sender = highest(&uncounted, FEEDBACK_COLUMN_SENT_GROWTH);
    const union table_value *receiver = highest(&uncounted, FEEDBACK_COLUMN_RECEIVED_GROWTH);
    if (sender == NULL || receiver == NULL) {
        return;
    }
    const double sent = sender[FEEDBACK_COLUMN_SENT_GROWTH].number;
    const double growth = fmax(sent, receiver[FEEDBACK_COLUMN_RECEIVED_GROWTH].number);
    const bool is_sent = sent >= growth;
    if (growth >= GROWTH_MIN) {
        answer_say(
            answering,
            "%sthe group %s kept sending %.1f times as many bytes to %s as without the trigger",
            with,
            is_sent ? sender[FEEDBACK_COLUMN_CALLER].text : receiver[FEEDBACK_COLUMN_CALLEE].text,
            growth,
            is_sent ? sender[FEEDBACK_COLUMN_CALLEE].text : receiver[FEEDBACK_COLUMN_CALLER].text);
    }
}

static void say_saturated(struct answering *answering, const struct hops *hops)
{
    const union table_value *busy = highest(hops, FEEDBACK_COLUMN_UTILIZATION);
    const union table_value *pinned = highest(hops, FEEDBACK_COLUMN_QUEUE);
    if (busy != NULL && busy[FEEDBACK_COLUMN_UTILIZATION].number >= USAGE_SATURATED) {
        answer_saturated(answering, busy[FEEDBACK_COLUMN_CALLEE].text,
                         busy[FEEDBACK_COLUMN_RESOURCE_KIND].text,
                         arena_printf(answering->arena, "%.0f%% busy",
                                      100 * busy[FEEDBACK_COLUMN_UTILIZATION].number));
    }
    if (pinned != NULL) {
        answer_say(answering,
                   "in-flight requests of %s stayed at a limit of %.0f, while those in its caller "
                   "grew to %.0f",
                   name_of(answering, hops, pinned), pinned[FEEDBACK_COLUMN_LIMIT].number,
                   pinned[FEEDBACK_COLUMN_QUEUE].number);
    }
}

/* Prefers the hop that multiplied the load, because its abandoned requests cause the retries. */
static void say_abandoned(struct answering *answering, const struct hops *hops,
                          const union table_value *multiplier)
{
    const union table_value *row =
        multiplier != NULL && multiplier[FEEDBACK_COLUMN_ABANDONED].number >= ABANDONED_MIN
            ? multiplier
            : highest(hops, FEEDBACK_COLUMN_ABANDONED);
    if (row != NULL && row[FEEDBACK_COLUMN_ABANDONED].number >= ABANDONED_MIN) {
        answer_say(answering, "the caller gave up on %.0f%% of the requests of %s",
                   floor((100 * row[FEEDBACK_COLUMN_ABANDONED].number) + 1e-9),
                   name_of(answering, hops, row));
    }
}

static void say_uncounted(struct answering *answering, const struct hops *hops)
{
    const char *names[HOPS_NAMED + 1];
    uint32_t count = 0;
    for (uint32_t i = 0; i < hops->count && count <= HOPS_NAMED; i++) {
        if (isnan(hops->rows[i][FEEDBACK_COLUMN_RATE_AFTER].number)) {
            names[count] = count < HOPS_NAMED ? name_of(answering, hops, hops->rows[i]) : "others";
            count++;
        }
    }
    if (count > 0) {
        answer_say(answering, "requests were not counted on %s, whose traffic could not be parsed",
                   answer_list(answering, names, count));
    }
}

void answer_feedback(struct answering *answering, uint32_t cell)
{
    const struct outcome *outcome = answering->outcome;
    struct hops hops = {.count = 0};
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        const struct outcome_table *table = &outcome->tables[i];
        for (const struct table_row *row = table->schema == &feedback_table ? table->first : NULL;
             row != NULL && hops.count < TRAFFIC_HOPS_MAX; row = row->next) {
            if (row->cell == cell) {
                hops.rows[hops.count++] = row->values;
            }
        }
    }
    if (hops.count == 0) {
        return;
    }
    const char *with = answer_with(answering, cell);
    const union table_value *multiplier = say_multipliers(answering, &hops, with);
    const bool has_other_loop = multiplier == NULL && answering->figures->cells[cell].has_loop;
    if (multiplier == NULL && !has_other_loop) {
        say_byte_growth(answering, &hops, with);
    }
    if (!has_other_loop) {
        say_uncounted(answering, &hops);
    }
    say_saturated(answering, &hops);
    say_abandoned(answering, &hops, multiplier);
}
