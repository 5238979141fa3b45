/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts of a scenario (doubt.def), and how a run records what it saw of them.
 *
 * An observation is a metric of the run, named by part_metric. A run that sees why a part stays
 * untested also adds a note of the kind part_interference(kind). Neither enters the digest. */
#ifndef SQUALL_SPEC_PART_H
#define SQUALL_SPEC_PART_H

#include "sim/base/units.h"
#include "sim/spec/interference.h"
#include "sim/spec/run.h"
#include "sim/spec/threshold.h"
#include "sim/spec/verdict.h"

enum part_kind {
#define PART(noun, kind, ...) PART_##kind,
#include "sim/spec/doubt.def"
    PART_KIND_COUNT
};

#define PART_METRIC_PREFIX "tested."
#define PART_METRIC_SIZE   192
#define PART_NAME_SIZE     128

/* Further observations of a load, in nanoseconds without a fault. The first three are outages with
 * which a run ended. Thresholds can be edited without a new run, so the run does not apply them. */
enum part_outage {
    PART_OUTAGE_HIDDEN,  /* other requests hide it from a threshold on all requests */
    PART_OUTAGE_VISIBLE, /* such a threshold measures it */
    PART_OUTAGE_RETRIED, /* retries hide it from every threshold */
    PART_OUTAGE_ENDED,   /* the longest one that a success has ended */
    /* States that lasted, which a threshold must tolerate: */
    PART_OUTAGE_SLOW,        /* the latency of the slow requests */
    PART_OUTAGE_MOSTLY_SLOW, /* the same, if they are the majority */
    PART_OUTAGE_LASTING,     /* the millionths of the requests that failed */
};
/* The length of a partial outage, which no other one excuses. */
#define PART_LOAD_DEGRADED (INT64_C(1) << 62)

/* It follows the load's name. */
static inline const char *part_outage_suffix(enum part_outage outage)
{
    static const char *const suffixes[] = {" stopped", " failing",     " retried", " ended",
                                           " slow",    " mostly slow", " lasting"};
    return suffixes[outage];
}

/* An outage proves nothing if it is hardly longer than one from which the system has recovered. */
static inline bool part_outlasts(int64_t stopped_ns, int64_t ended_ns)
{
    return stopped_ns / (VERDICT_CHANGE_ONE_IN + 1) > ended_ns / VERDICT_CHANGE_ONE_IN;
}

/* The observation of a service: the lowest value among the group's nodes. */
enum part_service {
    SERVICE_BROKEN,
    SERVICE_QUIT,    /* it exited with 0 after a fault, as a job or a broken worker may */
    SERVICE_RUNNING, /* or stopped on purpose */
    SERVICE_COMPLETED,
};

/* Receives the observations of a run. */
struct part_observer {
    void (*observe)(void *context, enum part_kind kind, const char *name, int64_t value);
    void *context;
};

/* "load", "fault", ... */
const char *part_noun(enum part_kind kind);
/* The kind under which an untested part is noted, reported and accepted. */
enum interference_kind part_interference(enum part_kind kind);
/* The inverse; PART_KIND_COUNT: this kind of interference is no part. */
enum part_kind part_of_interference(enum interference_kind kind);
void part_metric(enum part_kind kind, const char *name, char metric[PART_METRIC_SIZE]);
/* True if parts are derived from this top-level key, or if it needs no observation. */
bool part_knows_key(const char *key);

/* True if a group runs programs or a plugin. Only such runs store an observation of each part. */
bool part_has_user_code(const struct run_spec *spec);

/* A load's requests are counted by their entry in `requests`, or else by the kind of operation.
 * The requests of an access log are not told apart. */
uint32_t part_request_count(const struct spec_load *load);
/* "users/GET /cart", "ops/update" */
void part_request_name(const struct spec_load *load, uint32_t index, char name[PART_NAME_SIZE]);

/* True if a threshold measures the failures of the load. `is_hidden`: other requests succeed, so a
 * threshold on all requests counts only if it demands failures. */
bool part_measures_failures(const struct run_spec *spec, const struct spec_load *load,
                            bool is_hidden);
bool part_has_threshold(const struct run_spec *spec, enum threshold_metric metric);
/* True if the scenario has an `eventually` check, a recovery test or an outage test. */
bool part_checks_recovery(const struct run_spec *spec);
/* True if a run that may not have recovered gets the arms of a recovery test unasked. */
bool part_has_diagnosis(const struct run_spec *spec);
/* The share of its successes that a system must regain. Only an `eventually` check lowers it. */
int64_t part_kept_millionths(const struct run_spec *spec);
/* True if thresholds measure that state of the load, and would still hold if it lasted forever. */
bool part_tolerates(const struct run_spec *spec, const struct spec_load *load,
                    enum part_outage state, int64_t value);
/* False if this threshold alone tolerates no harm that the rule for recovery can find. */
bool part_may_tolerate(const struct run_spec *spec, const struct spec_threshold *threshold);

#endif
