/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs the linearizability search only if another checker gave up. */
#include "analysis/history/stronger.h"

#include "analysis/history/linearizability.h"

static void say_why(struct finding *finding, enum finding_verdict strongest)
{
    struct text text;
    text_init(&text);
    text_printf(&text, "this workload can be checked only if it is linearizable, and %s: %s",
                strongest == FINDING_VIOLATED ? "it is not" : "that is undecided",
                text_of(&finding->text));
    text_release(&finding->text);
    finding->text = text;
}

void stronger_settle(const struct op_history *op_history, bool is_strict, struct finding *finding)
{
    const bool is_open = finding->verdict == FINDING_UNKNOWN ||
                         (finding->verdict == FINDING_NONE && finding->compared == 0);
    const struct linearizability_options usual = {.step_budget = LINEARIZABILITY_STEPS,
                                                  .initial = OP_HISTORY_NIL};
    struct finding strongest;
    if (!is_open) {
        return;
    }
    finding_init(&strongest);
    linearizability_judge(op_history, &usual, &strongest);
    const bool is_kept = strongest.verdict == FINDING_NONE && strongest.compared > 0;
    if (is_kept || (is_strict && strongest.verdict == FINDING_VIOLATED)) {
        finding_release(finding);
        *finding = strongest;
        return;
    }
    if (finding->verdict == FINDING_UNKNOWN) {
        say_why(finding, strongest.verdict);
    }
    finding_release(&strongest);
}
