/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/run_head.h"

#include "analysis/outcome/asked.h"
#include "reports/text/wrap.h"
#include "sim/search/corpus.h"
#include "sim/worker/software/programs.h"

void run_head_print(const struct plan *plan, uint32_t regressions, const char *usual_seeds,
                    const struct shard *shard, FILE *out)
{
    bool is_estimate = true;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        is_estimate = is_estimate && asked_is_estimate(&plan->cells[i].spec);
    }
    struct arena arena;
    struct text head;
    arena_init(&arena);
    text_init(&head);
    text_printf(&head, "%s  %s", plan->name,
                is_estimate ? "a calculation that runs no code" : programs_describe(plan, &arena));
    const char *size = arena_printf(&arena, "  %u %s × %llu %s", plan->cell_count,
                                    plan->cell_count == 1 ? "configuration" : "configurations",
                                    (unsigned long long)plan->seed_count,
                                    plan->seed_count == 1 ? "seed" : "seeds");
    const bool fits = wrap_columns(text_of(&head)) + wrap_columns(size) <= wrap_width();
    text_printf(&head, "%s%s", fits ? "" : "\n", size);
    if (regressions > 0) {
        text_printf(&head, ": %u %s from " CORPUS_FILE ", then %s", regressions,
                    regressions == 1 ? "saved seed" : "saved seeds", usual_seeds);
    }
    if (shard->of > 0) {
        text_printf(&head, ", shard %u/%u", shard->index, shard->of);
    }
    wrap_printf(out, "%s\n", text_of(&head));
    text_release(&head);
    arena_release(&arena);
    (void)fflush(out);
}
