/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/controls.h"

#include "analysis/run/run_verdict.h"
#include "sim/host/node.h"
#include "sim/worker/run/limit_note.h"

static const struct {
    const struct control_ops *ops;
    enum control_effect effect;
} rows[] = {
#define CONTROL(name, effect) {&name##_control, effect},
#include "sim/worker/run/control/controls.def"
#undef CONTROL
};

static void apply(const struct run_spec *spec, enum control_effect effect,
                  const struct control_finding *finding, struct run_result *result)
{
    const char *word = note_kind_name(finding->note.kind);
    switch (effect) {
    case CONTROL_VOIDS_RUN:
        if (interference_reach_of(word) != REACH_VOID ||
            !spec_accepts(spec, word, finding->note.subject)) {
            limit_note_void(result, interference_find(word));
        }
        result_add_note(result, &finding->note);
        break;
    case CONTROL_WITHDRAWS_CHECK:
        run_verdict_withdraw(result, finding->name, finding->note.text);
        break;
    case CONTROL_ADDS_DOUBT:
        result_add_note(result, &finding->note);
        break;
    case CONTROL_ADDS_METRIC:
        result_add_metric(result, finding->name, finding->value);
        break;
    }
    if (finding->voids_digest) {
        result->digest = RUNNER_NO_DIGEST;
    }
}

void controls_apply(const struct control_subject *subject, struct run_result *result)
{
    ASSERT(subject->result == result);
    ASSERT(subject->runner->cell == NULL); /* no run is in progress */
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (rows[i].ops->is_needed(subject)) {
            struct control_finding finding = {0};
            if (rows[i].ops->compare(subject, &finding)) {
                apply(&subject->cell->spec, rows[i].effect, &finding, result);
            }
        }
    }
}

struct result_note controls_note(enum interference_kind kind, const struct node *node)
{
    struct result_note note = {.kind = interference_note(kind), .count = 1};
    result_copy_text(note.node, sizeof(note.node), node->env.name);
    result_copy_text(note.subject, sizeof(note.subject), node->group->name);
    return note;
}
