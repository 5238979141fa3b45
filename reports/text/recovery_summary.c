/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Formats recovery summaries. "unknown" follows the known results, or stands alone without
 * any. */
#include "reports/text/recovery_summary.h"
#include "sim/base/order.h"

struct recovery_summary recovery_summary_of_cell(const struct outcome_cell *cell, const char *mean)
{
    /* The recovery test extends a run, and so can see a recovery after the run's end. */
    const int64_t recovered =
        max_i64(cell->recovered, min_i64(cell->arms.verdicts[OUTCOME_STABLE], cell->struck));
    const int64_t unclear = min_i64(cell->unclear, cell->struck - recovered);
    return (struct recovery_summary){.recovered = recovered,
                                     .unrecovered = cell->struck - recovered - unclear,
                                     .unclear = unclear,
                                     .mean = mean};
}

struct recovery_summary recovery_summary_of_row(const struct table_recovery *runs, const char *mean)
{
    return (struct recovery_summary){.recovered = runs->recovered,
                                     .unrecovered = runs->struck - runs->recovered - runs->unclear,
                                     .unclear = runs->unclear,
                                     .mean = mean};
}

void recovery_summary_add(struct text *out, const struct recovery_summary *summary)
{
    const int64_t known = summary->recovered + summary->unrecovered;
    const char *comma = "";
    if (summary->unrecovered > 0) {
        text_printf(out, "no recovery in %lld of %lld runs%s%s", (long long)summary->unrecovered,
                    (long long)known, summary->observed != NULL ? " within " : "",
                    summary->observed != NULL ? summary->observed : "");
        comma = ", ";
    }
    if (summary->recovered > 0) {
        text_printf(out, "%s%s%s", comma, summary->mean,
                    summary->unrecovered > 0 ? " in the rest" : "");
        comma = ", ";
    }
    if (summary->unclear > 0 && known > 0) {
        text_printf(out, "%sunknown in %lld other %s", comma, (long long)summary->unclear,
                    summary->unclear == 1 ? "run" : "runs");
    } else if (known == 0) {
        text_add(out, summary->unclear > 0 ? "unknown" : "-");
    }
}

const char *recovery_summary_text(struct arena *arena, const struct recovery_summary *summary)
{
    struct text text;
    text_init(&text);
    recovery_summary_add(&text, summary);
    return text_finish(&text, arena);
}

double recovery_summary_mean_s(const struct outcome_cell *cell)
{
    return cell->arms.verdicts[OUTCOME_STABLE] > 0 ? cell->arms.recovery_s : cell->recovery_s;
}
