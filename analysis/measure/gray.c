/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The detector's view is a list of the instants at which it changed its mind; the clients' is that
 * of the availability windows. The table is one walk along both.
 *
 * Not here: detectors that suspect more or less (phi accrual); whoever has one shows it as a gauge
 * and says from which value on it means "down". */
#include "analysis/measure/gray.h"

#include "analysis/measure/measure.h"
#include "sim/base/base.h"

#include <string.h>

#define CHANGES_MAX (UINT32_C(1) << 24)

static void init(void *state)
{
    struct gray *gray = state;
    *gray = (struct gray){0};
    vec_init(&gray->changes, sizeof(int64_t), CHANGES_MAX);
}

static void release(void *state)
{
    struct gray *gray = state;
    vec_release(&gray->changes);
}

static bool begin(struct measure *measure)
{
    struct gray *gray = measure->state;
    gray->detector = &measure->run->spec->availability.detector;
    gray->streak = 0;
    vec_clear(&gray->changes);
    return gray->detector->is_asked;
}

static void say(struct gray *gray, bool is_up, int64_t now)
{
    const bool was_up = gray->changes.count % 2 == 0;
    if (is_up != was_up && gray->changes.count < CHANGES_MAX) {
        vec_append(&gray->changes, &now);
    }
}

static void on_complete(struct measure *measure, const struct sq_operation *operation)
{
    struct gray *gray = measure->state;
    const struct spec_detector *detector = gray->detector;
    if (!detector->is_asked || detector->load != operation->load) {
        return;
    }
    const bool is_good = sq_is_answered(operation);
    gray->streak = is_good ? 0 : gray->streak + 1;
    if (is_good || gray->streak >= detector->failures) {
        say(gray, is_good, operation->completed);
    }
}

static void on_seen(struct measure *measure, const struct sq_seen *seen)
{
    struct gray *gray = measure->state;
    const struct spec_detector *detector = gray->detector;
    if (detector->is_asked && detector->gauge != NULL && seen->what == SQ_SEE_GAUGE &&
        seen->text != NULL && strcmp(seen->text, detector->gauge) == 0) {
        say(gray, seen->a >= detector->gauge_min, seen->time);
    }
}

struct gray_table gray_table(const struct gray *gray, const struct metrics *metrics)
{
    struct gray_table table = {0};
    const int64_t *changes = gray->changes.items;
    uint32_t at = 0;
    struct metrics_stretch window;
    for (uint32_t i = 0; gray->detector->is_asked && metrics_stretch(metrics, i, &window); i++) {
        for (int64_t from = window.from_ns; window.is_evidence && from < window.until_ns;) {
            while (at < gray->changes.count && changes[at] <= from) {
                at++;
            }
            const bool is_cut = at < gray->changes.count && changes[at] < window.until_ns;
            const int64_t until = is_cut ? changes[at] : window.until_ns;
            const bool is_up = at % 2 == 0;
            int64_t *cell = is_up          ? window.is_up ? &table.up_up : &table.up_down
                            : window.is_up ? &table.down_up
                                           : &table.down_down;
            *cell += until - from;
            from = until;
        }
    }
    return table;
}

static void finish(struct measure *measure, sq_time now, struct run_result *result)
{
    (void)now;
    const struct gray_table table = gray_table(measure->state, &measure->run->metrics);
    const int64_t sum = table.up_up + table.up_down + table.down_up + table.down_down;
    if (sum > 0) {
        result_add_metric(result, "gray", (double)table.up_down / (double)sum);
        result_add_metric(result, "gray_up_up_s", (double)table.up_up / 1e9);
        result_add_metric(result, "gray_up_down_s", (double)table.up_down / 1e9);
        result_add_metric(result, "gray_down_up_s", (double)table.down_up / 1e9);
        result_add_metric(result, "gray_down_down_s", (double)table.down_down / 1e9);
    }
}

const struct measure_ops measure_gray = {
    .state_size = sizeof(struct gray),
    .sees = 1u << SQ_SEE_GAUGE,
    .init = init,
    .release = release,
    .begin = begin,
    .on_complete = on_complete,
    .on_seen = on_seen,
    .finish = finish,
};
