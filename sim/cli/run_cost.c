/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/run_cost.h"

#include "reports/text/wrap.h"
#include "sim/worker/catalog.h"

void run_cost_print(const struct cpu_account *account, const struct plan *plan, FILE *out)
{
    static const char *const names[] = {[CPU_RUNS] = "runs",
                                        [CPU_BOOTS] = "shared boots",
                                        [CPU_REFERENCES] = "runs without faults, and longer runs",
                                        [CPU_CONTROLS] = "control runs",
                                        [CPU_REPETITIONS] =
                                            "repetitions that confirm, recheck or explain"};
    for (uint32_t i = 0; i < CPU_OTHER && catalog_runs_programs(&plan->cells[0].spec); i++) {
        if (account->counts[i] > 0) {
            (void)fprintf(out, "  CPU time %7.1f s  %s: %u\n", (double)account->ns[i] / 1e9,
                          names[i], account->counts[i]);
        }
    }
    if (account->ns[CPU_OTHER] > 0) {
        (void)fprintf(
            out, "  CPU time %7.1f s  other work: starts and exits of processes, setup, episodes\n",
            (double)account->ns[CPU_OTHER] / 1e9);
    }
}

void run_cost_suggest(const struct boot_cost *cost, const struct plan *plan,
                      uint32_t recheck_percent, FILE *out)
{
    const double speedup = boot_cost_speedup(cost, plan, recheck_percent);
    if (speedup > 0) {
        wrap_printf(out,
                    "  booting took %.0f%% of the CPU time: `seedsPerBoot: %d` would be %.1f times "
                    "faster, with wider CIs\n",
                    100 * (double)cost->boot_ns / (double)cost->total_ns, BOOT_COST_SEEDS, speedup);
    }
}
