/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps a latency histogram per load. With a shared one, all in-flight operations of a slow load
 * next to a fast one would count as failed. */
#include "analysis/measure/cut_off.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#define SILENT_INTERVALS 20
#define SILENT_LATENCIES 10
#define GAPS_KEPT        3

struct response_gaps {
    int64_t last_ns;               /* time of the last response; 0: none yet */
    int64_t longest_ns[GAPS_KEPT]; /* between responses, in descending order */
};

void cut_off_init(struct cut_off *cut_off)
{
    ASSERT(cut_off != NULL);
    *cut_off = (struct cut_off){0};
    vec_init(&cut_off->answers, sizeof(struct histogram), UINT32_MAX);
    vec_init(&cut_off->gaps, sizeof(struct response_gaps), UINT32_MAX);
    vec_init(&cut_off->waits, sizeof(int64_t), UINT32_MAX);
}

void cut_off_release(struct cut_off *cut_off)
{
    ASSERT(cut_off != NULL);
    vec_release(&cut_off->answers);
    vec_release(&cut_off->gaps);
    vec_release(&cut_off->waits);
}

void cut_off_begin(struct cut_off *cut_off, const struct run_spec *spec)
{
    ASSERT(spec != NULL);
    cut_off->spec = spec;
    vec_clear(&cut_off->answers);
    vec_clear(&cut_off->gaps);
    vec_clear(&cut_off->waits);
    for (uint32_t load = 0; load == 0 || load < spec->load_count; load++) {
        histogram_clear(vec_push(&cut_off->answers));
        *(struct response_gaps *)vec_push(&cut_off->gaps) = (struct response_gaps){0};
    }
}

void cut_off_on_answer(struct cut_off *cut_off, uint32_t load, int64_t intended_ns, int64_t now)
{
    ASSERT(now >= intended_ns);
    const uint32_t index = cut_off->spec->load_count > 0 ? load : 0;
    struct response_gaps *gaps = vec_at(&cut_off->gaps, index);
    histogram_record(vec_at(&cut_off->answers, index), (uint64_t)(now - intended_ns));
    int64_t gap_ns = gaps->last_ns > 0 ? now - gaps->last_ns : 0;
    for (uint32_t i = 0; i < GAPS_KEPT && gap_ns > gaps->longest_ns[GAPS_KEPT - 1]; i++) {
        if (gap_ns > gaps->longest_ns[i]) {
            const int64_t shorter_ns = gaps->longest_ns[i];
            gaps->longest_ns[i] = gap_ns;
            gap_ns = shorter_ns;
        }
    }
    gaps->last_ns = now > gaps->last_ns ? now : gaps->last_ns;
}

/* The longest wait that is not a failure, for a load that had responses. */
static int64_t excused_ns(const struct histogram *answers, const struct response_gaps *gaps,
                          int64_t end_ns)
{
    const int64_t slow_ns = (int64_t)histogram_upper(answers, 990);
    const int64_t usual_ns = SILENT_LATENCIES * (int64_t)histogram_upper(answers, 100);
    const int64_t silence_ns = end_ns - gaps->last_ns;
    const bool is_silent =
        silence_ns > usual_ns &&
        silence_ns / SILENT_INTERVALS > gaps->last_ns / (int64_t)answers->count &&
        silence_ns / 2 > gaps->longest_ns[GAPS_KEPT - 1];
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
        const struct response_gaps *gaps = vec_at(&cut_off->gaps, load);
        const int64_t wait_ns =
            answers->count > 0 ? excused_ns(answers, gaps, sim_ns) : patience_ns - 1;
        vec_append(&cut_off->waits, &wait_ns);
        histogram_merge(all, answers);
    }
}

bool cut_off_has(const struct cut_off *cut_off, uint32_t load, int64_t intended_ns)
{
    const int64_t *wait_ns = vec_at(&cut_off->waits, cut_off->spec->load_count > 0 ? load : 0);
    return cut_off->end_ns - intended_ns <= *wait_ns;
}
