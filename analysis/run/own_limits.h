/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether squall itself may have caused a run's failed requests. A verdict on those
 * requests is then UNKNOWN, in every mode. The reach and family of a doubt decide (doubt.def). */
#ifndef SQUALL_ANALYSIS_OWN_LIMITS_H
#define SQUALL_ANALYSIS_OWN_LIMITS_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

enum own_limits_effect {
    OWN_LIMITS_NONE,
    OWN_LIMITS_REQUESTS, /* each count of the note is a request that squall has failed */
    OWN_LIMITS_SERVICE,  /* squall may have taken a server away */
};

struct own_limits_counts {
    uint64_t rejected; /* by notes with OWN_LIMITS_REQUESTS */
    uint64_t failed;
    uint64_t timeouts;
};

/* True if squall has failed all requests that failed. A system that lets requests time out also
 * keeps squall's clients busy, so it has caused their rejections. */
bool own_limits_cover(struct own_limits_counts counts);
/* The effect of a note with this kind and subject. An accepted doubt has none. */
enum own_limits_effect own_limits_effect_of(const struct run_spec *spec, const char *word,
                                            const char *subject);
/* True if a note of the result has OWN_LIMITS_SERVICE. */
bool own_limits_took_server(const struct run_spec *spec, const struct run_result *result);
/* True if own_limits_took_server or own_limits_cover is true. */
bool own_limits_explain(const struct run_spec *spec, const struct run_result *result);

#endif
