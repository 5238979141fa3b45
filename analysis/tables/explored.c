/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Estimates the number of possible runs and the seeds' coverage of them. One second of a cell's
 * client load gives the number of possible runs, and digests give the number of distinct runs seen.
 * Seeds are random samples, so unseen behaviour is bounded. A kind of run absent from n runs has a
 * probability of at most 1 - 0.05^(1/n), about 3 / n, with 95% confidence. Runs seen once are as
 * frequent as those still unseen (Good, "The population frequencies of species", Biometrika 40,
 * 1953). Seeds that enumerate crashes are not random samples, and estimates have no events. */
#include "analysis/tables/tabling.h"
#include "analysis/theory/exploration.h"

#include <math.h>

/* The runs that the seeds sampled, over all cells. */
struct seen {
    int64_t runs;
    int64_t least; /* boots of the cell with the fewest */
    int64_t different;
    int64_t once; /* of the different ones, those that one run only was */
};

static void add_cell(struct seen *seen, const struct cell_figures *sums)
{
    const struct vec *runs = &sums->digests;
    const uint64_t *digests = runs->items;
    const uint32_t count = runs->count;
    if (count == 0) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        const bool is_first = i == 0 || digests[i - 1] != digests[i];
        const bool is_last = i + 1 == count || digests[i + 1] != digests[i];
        seen->different += is_first;
        seen->once += is_first && is_last;
    }
    seen->least =
        seen->runs == 0 || sums->boots_ended < seen->least ? sums->boots_ended : seen->least;
    seen->runs += count;
}

/* The number of distinct requests (key and operation). The load with the fewest counts. */
static double values_of(const struct run_spec *spec)
{
    double least = INFINITY;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        const uint64_t other = load->update_proportion + load->insert_proportion +
                               load->scan_proportion + load->modify_proportion;
        const int kinds = (load->update_proportion > 0) + (load->insert_proportion > 0) +
                          (load->scan_proportion > 0) + (load->modify_proportion > 0) +
                          (other < RNG_ALWAYS);
        least = fmin(least, fmax(1, load->record_count) * kinds);
    }
    return least;
}

/* Appends what one second allows in the cell in which it allows most; nothing without clients. */
static void add_window(const struct tabling *tabling, struct text *text)
{
    struct exploration most = {0};
    double height = 0;
    for (uint32_t i = 0; i < tabling->asked->cell_count; i++) {
        const double seconds = tabling->figures->cells[i].down.whole / 1e9;
        const double sent = round((double)tabling->outcome->cells[i].attempts / seconds);
        if (!(seconds > 0) || sent < 1) {
            continue;
        }
        const struct exploration window = {sent, log2(values_of(tabling->asked->cells[i].spec)),
                                           sent, 1};
        const double logarithm = exploration_log10(window);
        if (logarithm > height) {
            most = window;
            height = logarithm;
        }
    }
    if (height > 0) {
        text_printf(text,
                    "Clients make %s%.0f attempts per second, each one of %.0f combinations of key "
                    "and operation. If any attempt can be lost and they can arrive in any order, "
                    "one second allows (2 \xc3\x97 %.0f)^%.0f \xc3\x97 %.0f! = ",
                    tabling->asked->cell_count > 1 ? "up to " : "", most.numbers, exp2(most.bits),
                    exp2(most.bits), most.numbers, most.numbers);
        exploration_add_number(text, height);
        text_add(text, " different runs. ");
    }
}

const char *explored_text(struct tabling *tabling)
{
    struct seen seen = {0};
    for (uint32_t i = 0; i < tabling->asked->cell_count; i++) {
        const struct run_spec *spec = tabling->asked->cells[i].spec;
        if (!asked_is_estimate(spec) && !asked_has_crashes(spec) && !spec->has_one_history) {
            add_cell(&seen, &tabling->figures->cells[i]);
        }
    }
    if (seen.least == 0) {
        return "";
    }
    struct text text;
    text_init(&text);
    add_window(tabling, &text);
    text_printf(
        &text,
        "The campaign has %lld run%s: %lld distinct, %lld of them seen only once. About %.3g%% of "
        "further runs would be new. With 95%% confidence, a behavior that occurs in more than "
        "%.2g%% of the runs%s was seen at least once. Rarer behavior may have been missed",
        (long long)seen.runs, seen.runs == 1 ? "" : "s", (long long)seen.different,
        (long long)seen.once, 100.0 * (double)seen.once / (double)seen.runs,
        100 * bound_upper(0, (uint64_t)seen.least, .95),
        tabling->asked->cell_count > 1 ? " of a configuration" : "");
    return text_finish(&text, tabling->arena);
}
