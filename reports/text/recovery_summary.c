/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Formats recovery summaries. "unknown" follows the known results, or stands alone without
 * any. */
#include "reports/text/recovery_summary.h"

struct comebacks comebacks_of(const struct outcome_cell *cell, const char *mean)
{
    return (struct comebacks){.back = cell->recovered,
                              .never = cell->struck - cell->recovered - cell->unclear,
                              .unclear = cell->unclear,
                              .mean = mean};
}

struct comebacks comebacks_of_row(const struct table_recovery *runs, const char *mean)
{
    return (struct comebacks){.back = runs->recovered,
                              .never = runs->struck - runs->recovered - runs->unclear,
                              .unclear = runs->unclear,
                              .mean = mean};
}

void comebacks_add(struct text *out, const struct comebacks *comebacks)
{
    const int64_t known = comebacks->back + comebacks->never;
    const char *comma = "";
    if (comebacks->never > 0) {
        text_printf(out, "no recovery in %lld of %lld runs%s%s", (long long)comebacks->never,
                    (long long)known, comebacks->looked != NULL ? " within " : "",
                    comebacks->looked != NULL ? comebacks->looked : "");
        comma = ", ";
    }
    if (comebacks->back > 0) {
        text_printf(out, "%s%s%s", comma, comebacks->mean,
                    comebacks->never > 0 ? " in the rest" : "");
        comma = ", ";
    }
    if (comebacks->unclear > 0 && known > 0) {
        text_printf(out, "%sunknown in %lld other %s", comma, (long long)comebacks->unclear,
                    comebacks->unclear == 1 ? "run" : "runs");
    } else if (known == 0) {
        text_add(out, comebacks->unclear > 0 ? "unknown" : "-");
    }
}

double comebacks_mean_s(const struct outcome_cell *cell)
{
    return cell->arms.verdicts[OUTCOME_STABLE] > 0 ? cell->arms.recovery_s : cell->recovery_s;
}
