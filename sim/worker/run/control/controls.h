/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A control repeats a finished run with one change, to show whether squall itself has caused the
 * result. It only returns a finding, which controls_apply applies. controls.def is their table.
 *
 * Three other kinds of repetition are no controls. The checks read the reference run before a
 * result exists (reference_run.h), and a campaign samples other CPU speeds (speed_variants.h). The
 * repetition of a run that a known bug has spoiled replaces that run (../repetition.h). */
#ifndef SQUALL_WORKER_CONTROLS_H
#define SQUALL_WORKER_CONTROLS_H

#include "sim/spec/interference.h"
#include "sim/worker/run/runner.h"

/* Runs the same seed with another spec in the runner's own world, without controls. */
typedef void control_retest_fn(void *context, const struct run_spec *spec,
                               struct run_result *result);

/* The run that the controls test. */
struct control_subject {
    struct runner *runner; /* its world has just finished the run */
    const struct cell *cell;
    const struct run_result *result;
    control_retest_fn *retest; /* NULL: the world must keep the run */
    void *context;
};

enum control_effect {
    CONTROL_VOIDS_RUN,       /* the run is UNKNOWN, and keeps no violation or measurement */
    CONTROL_WITHDRAWS_CHECK, /* one check's violations become a lack of evidence */
    CONTROL_ADDS_DOUBT,      /* the outcome weighs it, as sim/spec/doubt.def says */
    CONTROL_ADDS_METRIC,
};

struct control_finding {
    struct result_note note; /* the doubt; a withdrawal uses only its text */
    const char *name;        /* of the check or the metric */
    double value;            /* of the metric */
    bool voids_digest;       /* the seed alone does not decide the run's events */
};

struct control_ops {
    /* It is asked after every run, so it must be cheap. */
    bool (*is_needed)(const struct control_subject *subject);
    /* Makes the changed runs, and compares them with the subject. False: there is no finding. */
    bool (*compare)(const struct control_subject *subject, struct control_finding *finding);
};

#define CONTROL(name, effect) extern const struct control_ops name##_control;
#include "sim/worker/run/control/controls.def"
#undef CONTROL

/* Makes the controls that the subject needs, and applies their findings to its result. */
void controls_apply(const struct control_subject *subject, struct run_result *result);
/* The note of a doubt about a node, without its text. */
struct result_note controls_note(enum interference_kind kind, const struct node *node);

#endif
