/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shared declarations for the files that define the scenario format. Each branch's schema rows (its
 * objects, innermost first, each a list of keys) are in one file with the builder that reads them,
 * build_NAME.c. build.c has the root. Retry presets have their own table (preset.c).
 *
 * Sources of the terms: k6 (load), Chaos Mesh (faults), gRPC A6 and the AWS SDKs (retries),
 * Maelstrom (error names), SimGrid (network, disk), YCSB (workload), Antithesis (checks). */
#ifndef SQUALL_INPUT_LANGUAGE_H
#define SQUALL_INPUT_LANGUAGE_H

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/schema.h"

#define HOUR    (3600 * NS_PER_S)
#define DAY     (24 * HOUR)
#define CENTURY (36500 * DAY)
/* About 290 years, or 2.5 million hours. No longer time fits into nanoseconds. */
#define MTTF_MAX             (106000 * DAY)
#define OBJECT(name_, keys_) {.name = (name_), .keys = (keys_), .key_count = ARRAY_COUNT(keys_)}
#define OBJECT_SHORT(name_, keys_, short_)                                                         \
    {.name = (name_), .keys = (keys_), .key_count = ARRAY_COUNT(keys_), .short_key = (short_)}
/* Distributions of a latency with jitter, in the order that build_jitter reads. */
#define JITTER_DISTRIBUTIONS "none|uniform|exponential|lognormal|pareto"

/* "|ok|timeout|..." */
extern const char language_statuses[];
/* Without "ok": the index of a choice is the status minus 1. */
#define FAILURES (language_statuses + sizeof("|ok|") - 1)
/* gRPC's statuses, each followed by the closest squall status. */
#define GRPC_STATUSES                                                                              \
    "UNAVAILABLE|temporarily-unavailable|DEADLINE_EXCEEDED|timeout|RESOURCE_EXHAUSTED|overloaded|" \
    "ABORTED|abort|INTERNAL|EIO|UNIMPLEMENTED|not-supported|INVALID_ARGUMENT|malformed-request|"   \
    "NOT_FOUND|key-does-not-exist|ALREADY_EXISTS|key-already-exists|"                              \
    "FAILED_PRECONDITION|precondition-failed"

extern const struct schema_object law_object;
extern const struct schema_object mean_law_object; /* a plain duration is the mean */
extern const struct schema_object retry_object;
extern const struct schema_object client_object;
extern const struct schema_object connection_object;
extern const struct schema_object system_object;
extern const struct schema_object region_object;
extern const struct schema_object restart_object;
extern const struct schema_object network_object;
extern const struct schema_object disk_object;
extern const struct schema_object workload_object;
extern const struct schema_object load_object;
extern const struct schema_object selector_object;
extern const struct schema_object event_object;
extern const struct schema_object swarm_object;
extern const struct schema_object delay_object;
extern const struct schema_object fault_loss_object;
extern const struct schema_object corrupt_object;
extern const struct schema_object fault_duplicate_object;
extern const struct schema_object fault_object;
extern const struct schema_object always_object;
extern const struct schema_object check_object;
extern const struct schema_object expect_object;
extern const struct schema_object known_object;
extern const struct schema_object availability_object;
extern const struct schema_object metastability_object;
extern const struct schema_object baseline_object;
extern const struct schema_object regression_object;

#endif
