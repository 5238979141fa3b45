/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two intervals beside each other say little of a difference when both cells had the same seeds;
 * so it has an interval of its own. Only the first pairs are printed: a sweep over many values is
 * for the report. */
#include "reports/text/compare.h"

#include "analysis/figures/compare.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>

#define LINES_SHOWN 16

struct printing {
    const struct asked *asked;
    const struct outcome *outcome;
    FILE *out;
    uint32_t lines;
    uint32_t left; /* of the pair that has its heading */
    uint32_t right;
};

static void print_fleet(const struct compare_pair *pair, double half, FILE *out)
{
    const struct paired *paired = &pair->paired;
    char mean[32];
    char width[32];
    const double mean_s = downtime_s_per_year(paired->difference.mean);
    downtime_format(mean_s < 0 ? -mean_s : mean_s, mean, sizeof(mean));
    downtime_format(downtime_s_per_year(half), width, sizeof(width));
    fprintf(out,
            "    %-14s %s%s +- %s downtime per year, unavailability %.4g +- %.2g (95%% CI, %llu "
            "paired seeds",
            pair->service, mean_s < 0 ? "-" : "", mean, width, paired->difference.mean, half,
            (unsigned long long)paired->difference.count);
}

/* Of placements: there is no year in it. */
static void print_loss(const struct compare_pair *pair, double half, FILE *out)
{
    fprintf(
        out,
        "    %-14s probability of loss %.4g +- %.2g percentage points (95%% CI, %llu paired seeds",
        pair->service, 100 * pair->paired.difference.mean, 100 * half,
        (unsigned long long)pair->paired.difference.count);
}

static void print_clients(const struct outcome *outcome, const struct compare_pair *pair,
                          double half, FILE *out)
{
    const double mean = pair->paired.difference.mean;
    fprintf(out,
            "    With %s, the clients' unavailability is %.4g +- %.3g percentage points %s "
            "(95%% CI, %llu paired %s",
            outcome->cells[pair->left].name, 100 * fabs(mean), 100 * half,
            mean < 0 ? "lower" : "higher", (unsigned long long)pair->paired.difference.count,
            outcome->boots < outcome->runs ? "boots" : "seeds");
}

static void print_pair(void *context, const struct compare_pair *pair)
{
    struct printing *printing = context;
    const struct interval *interval = &pair->paired.difference.interval;
    const double half = (interval->high - interval->low) / 2;
    const bool is_equal =
        pair->paired.difference.mean == 0 && pair->paired.difference.deviation == 0;
    if (is_equal || printing->lines++ >= LINES_SHOWN) {
        return;
    }
    if (printing->lines == 1 || printing->left != pair->left || printing->right != pair->right) {
        fprintf(printing->out, "%s  DIFFERENCE  %s minus %s\n", printing->lines == 1 ? "\n" : "",
                printing->outcome->cells[pair->left].name,
                printing->outcome->cells[pair->right].name);
        printing->left = pair->left;
        printing->right = pair->right;
    }
    if (pair->service[0] == '\0') {
        print_clients(printing->outcome, pair, half, printing->out);
    } else if (printing->asked->cells[pair->left].spec->fleet.placement.is_asked) {
        print_loss(pair, half, printing->out);
    } else {
        print_fleet(pair, half, printing->out);
    }
    fputs(")\n", printing->out);
}

bool text_differences(struct results *results, const struct asked *asked,
                      const struct outcome *outcome, FILE *out, struct err *err)
{
    struct printing printing = {.asked = asked, .outcome = outcome, .out = out};
    int64_t *ids = calloc(asked->cell_count, sizeof(*ids));
    ASSERT(ids != NULL);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        ids[i] = asked->cells[i].id;
    }
    const bool is_fine = compare_cells(results, ids, asked->cell_count, print_pair, &printing, err);
    free(ids);
    if (!is_fine) {
        return false;
    }
    if (printing.lines > LINES_SHOWN) {
        fprintf(out, "    and %u more in the report\n", printing.lines - LINES_SHOWN);
    }
    return true;
}
