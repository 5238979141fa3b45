/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps a latency histogram per load. With a shared one, all in-flight operations of a slow load
 * next to a fast one would count as failed. */
#include "analysis/measure/cut_off.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#define SILENT_INTERVALS 20
#define SILENT_LATENCIES 10

void cut_off_init(struct cut_off *cut_off)
{
    ASSERT(cut_off != NULL);
    *cut_off = (struct cut_off){0};
    vec_init(&cut_off->answers, sizeof(struct histogram), UINT32_MAX);
    vec_init(&cut_off->lasts, sizeof(int64_t), UINT32_MAX);
    vec_init(&cut_off->waits, sizeof(int64_t), UINT32_MAX);
}

void cut_off_release(struct cut_off *cut_off)
{
    ASSERT(cut_off != NULL);
    vec_release(&cut_off->answers);
    vec_release(&cut_off->lasts);
    vec_release(&cut_off->waits);
}

void cut_off_begin(struct cut_off *cut_off, const struct run_spec *spec)
{
    ASSERT(spec != NULL);
    cut_off->spec = spec;
    vec_clear(&cut_off->answers);
    vec_clear(&cut_off->lasts);
    vec_clear(&cut_off->waits);
    for (uint32_t load = 0; load == 0 || load < spec->load_count; load++) {
        histogram_clear(vec_push(&cut_off->answers));
        *(int64_t *)vec_push(&cut_off->lasts) = 0;
    }
}

void cut_off_on_answer(struct cut_off *cut_off, uint32_t load, int64_t intended_ns, int64_t now)
{
    ASSERT(now >= intended_ns);
    const uint32_t index = cut_off->spec->load_count > 0 ? load : 0;
    int64_t *last_ns = vec_at(&cut_off->lasts, index);
    histogram_record(vec_at(&cut_off->answers, index), (uint64_t)(now - intended_ns));
    *last_ns = now > *last_ns ? now : *last_ns;
}

/* The longest wait that is not a failure, for a load that had responses. */
static int64_t excused_ns(const struct histogram *answers, int64_t last_ns, int64_t end_ns)
{
    const int64_t slow_ns = (int64_t)histogram_upper(answers, 990);
    const int64_t usual_ns = SILENT_LATENCIES * (int64_t)histogram_upper(answers, 100);
    const int64_t silence_ns = end_ns - last_ns;
    const bool is_silent =
        silence_ns > usual_ns && silence_ns / SILENT_INTERVALS > last_ns / (int64_t)answers->count;
    return is_silent && usual_ns < slow_ns ? usual_ns : slow_ns;
}

void cut_off_end(struct cut_off *cut_off, int64_t sim_ns, struct histogram *all)
{
    const struct run_spec *spec = cut_off->spec;
    cut_off->end_ns = sim_ns;
    histogram_clear(all);
    for (uint32_t load = 0; load < cut_off->answers.count; load++) {
        const struct histogram *answers = vec_at(&cut_off->answers, load);
        const int64_t patience_ns =
            load < spec->load_count ? spec->loads[load].client.timeout_ns : NS_PER_S;
        const int64_t *last_ns = vec_at(&cut_off->lasts, load);
        const int64_t wait_ns =
            answers->count > 0 ? excused_ns(answers, *last_ns, sim_ns) : patience_ns - 1;
        vec_append(&cut_off->waits, &wait_ns);
        histogram_merge(all, answers);
    }
}

bool cut_off_has(const struct cut_off *cut_off, uint32_t load, int64_t intended_ns)
{
    const int64_t *wait_ns = vec_at(&cut_off->waits, cut_off->spec->load_count > 0 ? load : 0);
    return cut_off->end_ns - intended_ns <= *wait_ns;
}
