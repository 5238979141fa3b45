/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The settings of the metastability test, part of run_spec. */
#ifndef SQUALL_SPEC_METASTABILITY_H
#define SQUALL_SPEC_METASTABILITY_H

#include "sim/spec/place.h"

/* The four-arm recovery test (analysis/metastability/metastability.h): whether a run that its
 * trigger has overloaded recovers on its own. */
enum spec_probe {
    SPEC_PROBE_RETRIES_OFF, /* clients send every operation once */
    SPEC_PROBE_SHED,        /* loads start only a fraction of their operations */
    SPEC_PROBE_RESTART,     /* every node is killed and started again, once */
    SPEC_PROBE_NONE,        /* no probe arm; runs that do not recover are undecided */
};

/* The load that remains if squall chooses the mitigation, out of 2^32. */
#define SPEC_OWN_SHED_TO ((UINT64_C(1) << 32) / 10)

struct spec_metastability {
    bool is_asked; /* the scenario has the block */
    /* This is an arm of a diagnosis (sim/worker/run/diagnosis.h). It must repeat its run's events,
     * starts no fault after `watch_ns`, and ends at its time limit. */
    bool is_implied;
    bool is_repetition; /* at another CPU speed; the kind of a failure does not matter */
    int64_t watch_ns;   /* the scenario's time limit, after which the arms measure replica lag */
    enum spec_probe probe;
    uint64_t shed_to;         /* SHED: fraction of operations that are still started, out of 2^32 */
    int64_t probe_ns;         /* how long the probe lasts */
    int64_t ratio_millionths; /* recovered: this fraction of requests succeeds in time ... */
    /* ... and at most this fraction of attempts times out, out of 2^32 ... */
    uint64_t timeouts_max;
    int64_t hold_ns;         /* ... for this long */
    int64_t within_ns;       /* a run that recovers this soon after the trigger is not extended */
    bool is_within_required; /* the scenario states it, so a later recovery fails */
    bool has_own_terms;      /* it states a deadline or a tolerance */
    struct spec_place within_place; /* line 0: the default */
    int64_t left_ns; /* scheduled run time after the trigger; random timing may use more */
    /* a sequential test over the seeds decides the cells that must be stable: P(stuck) <=
     * gate_accept against >= gate_reject, both out of 2^32, with error probability gate_error for
     * either decision */
    bool has_gate;
    uint64_t gate_accept;
    uint64_t gate_reject;
    uint64_t gate_error;
    struct spec_place place;
};

#endif
