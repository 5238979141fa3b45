/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The objects `watch` and `lock` have no default of their own, so they appear only in the scenarios
 * that set them. Their keys' defaults are therefore read from the tables here. */
#include "sim/input/build/build_coordination.h"

#include "sim/base/rng.h"
#include "sim/input/language.h"
#include "sim/spec/client_group.h"
#include "sim/spec/program.h"

#include <inttypes.h>

static const struct schema_key watch_keys[] = {
    {.name = "watchers",
     .type = SCHEMA_COUNT,
     .initial = "4",
     .min = 1,
     .max = 10000,
     .description = "Number of clients that each keep one watch open. A watcher resumes a broken "
                    "watch after the last revision that it received",
     .example = "16"},
    {.name = "pollProportion",
     .type = SCHEMA_PERCENT,
     .initial = "30%",
     .description = "Percentage of operations that open, poll or cancel a watch. Compactions take "
                    "another percentage ('compactProportion'). The remaining operations are split "
                    "by 'readProportion' and 'updateProportion'",
     .example = "10%"},
    {.name = "compactProportion",
     .type = SCHEMA_PERCENT,
     .initial = "2%",
     .description = "Percentage of operations that discard the store's history before a recent "
                    "revision (compactions)",
     .example = "10%"},
    {.name = "compactAtDelete",
     .type = SCHEMA_PERCENT,
     .initial = "50%",
     .description = "Percentage of compactions whose cutoff is the revision at which a key was "
                    "last deleted. As in etcd, every change to the store gets a revision number, "
                    "and a compaction discards the revisions before a cutoff. If no key was "
                    "deleted after the previous cutoff, the new cutoff is a random recent revision",
     .example = "100%"},
    {.name = "deleteProportion",
     .type = SCHEMA_PERCENT,
     .initial = "30%",
     .description = "Percentage of writes that delete a key. The other writes are puts. An update "
                    "transaction can contain several writes",
     .example = "0%"},
    {.name = "pastReads",
     .type = SCHEMA_PERCENT,
     .initial = "50%",
     .description =
         "Percentage of reads that request an earlier version (revision) of the store's data",
     .example = "0%"},
    {.name = "pastReadsInUpdates",
     .type = SCHEMA_PERCENT,
     .initial = "10%",
     .description = "Percentage of updates that also read a key at a past revision in the same "
                    "transaction. The whole transaction must fail if that revision is compacted",
     .example = "50%"},
    {.name = "allKeys",
     .type = SCHEMA_PERCENT,
     .initial = "50%",
     .description = "Percentage of watches that are on all keys instead of one key",
     .example = "100%"},
    {.name = "fromPast",
     .type = SCHEMA_PERCENT,
     .initial = "40%",
     .description =
         "Percentage of watches that start at a past revision (an earlier version of the store's "
         "data, as in etcd). Half of them start at the oldest revision that the store still keeps",
     .example = "80%"},
    {.name = "fromFuture",
     .type = SCHEMA_PERCENT,
     .initial = "20%",
     .description = "Percentage of watches that start at a revision (version of the store's data) "
                    "that does not exist yet. Watches covered by neither 'fromFuture' nor "
                    "'fromPast' start at the next change",
     .example = "0%"},
    {.name = "progress",
     .type = SCHEMA_PERCENT,
     .initial = "20%",
     .description = "Probability that a watcher also requests a progress notification when it "
                    "opens or polls a watch",
     .example = "100%"},
    {.name = "maxDistance",
     .type = SCHEMA_COUNT,
     .initial = "20",
     .min = 1,
     .max = 1000000000,
     .description = "Maximum number of revisions between the store's latest revision and the one "
                    "that squall picks for a read, a watch or a compaction",
     .example = "1000"},
    {.name = "duration",
     .type = SCHEMA_DURATION,
     .initial = "2s",
     .min = 1,
     .max = 365 * DAY,
     .description = "Time after which a watcher cancels its watch and opens one with a new key "
                    "and start revision",
     .example = "100ms"},
    {.name = "node",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000,
     .description = "Node that gets all watches, counted from 1 within the target group. By "
                    "default, each watch goes to a random node",
     .example = "2"},
};
const struct schema_object watch_object = OBJECT("watch", watch_keys);

static const struct schema_key lock_keys[] = {
    {.name = "contenders",
     .type = SCHEMA_COUNT,
     .initial = "5",
     .min = 1,
     .max = 10000,
     .description =
         "Number of clients that compete for the locks. 'recordCount' is the number of locks. All "
         "contenders share the configured request rate. Set that rate high enough for each "
         "contender to send several operations before its lease expires ('ttl')",
     .example = "20"},
    {.name = "ttl",
     .type = SCHEMA_DURATION,
     .initial = "2s",
     .min = 1000000,
     .max = DAY,
     .description = "Time to live that a contender requests for its lease. If the store grants a "
                    "different time, the lock and lease checks use the granted time",
     .example = "100ms"},
    {.name = "holdTime",
     .type = SCHEMA_DURATION,
     .initial = "500ms",
     .min = 1,
     .max = 365 * DAY,
     .description = "Time for which a contender holds a lock. The holder alternates between "
                    "renewing its lease and writing to the resource that the lock protects, and "
                    "writes at least twice",
     .example = "50ms"},
    {.name = "pauseProportion",
     .type = SCHEMA_PERCENT,
     .initial = "10%",
     .description = "Percentage of lock holders that pause, like a process in a long garbage "
                    "collection. A holder pauses after it renews the lock's lease and before its "
                    "next write. The pause lasts twice as long as the lease",
     .example = "100%"},
    {.name = "fencing",
     .type = SCHEMA_BOOLEAN,
     .initial = "true",
     .description = "Send the lock's fencing token with each write to the protected resource. "
                    "Without fencing, a holder that pauses can still write after it has lost the "
                    "lock. The check 'lock' then fails, even if the store is correct",
     .example = "false"},
};
const struct schema_object lock_object = OBJECT("lock", lock_keys);

static int64_t number_of(struct view view, const char *name)
{
    const struct schema_key *key = schema_key_of(view.object, name);
    int64_t initial = 0;
    const bool is_valid = key->initial == NULL || schema_read(key, key->initial, &initial, NULL);
    ASSERT(is_valid);
    return view_number(view, name, initial);
}

/* Each proportion may have been rounded up. */
static void check_sum(struct build *build, struct view view, const char *first, const char *second)
{
    if ((uint64_t)(number_of(view, first) + number_of(view, second)) > RNG_ALWAYS + 2) {
        build_complain(build, view, NULL, MISTAKE_INCONSISTENT_VALUES,
                       "'%s' (default %s) and '%s' (default %s) add up to more than 100%%: lower "
                       "one of them",
                       first, schema_key_of(view.object, first)->initial, second,
                       schema_key_of(view.object, second)->initial);
    }
}

static void read_watch(struct build *build, struct view view, struct spec_load *load)
{
    const struct spec_group *group = &build->spec->groups[load->client.target_group];
    load->watch = (struct spec_watch){
        .poll_proportion = (uint64_t)number_of(view, "pollProportion"),
        .compact_proportion = (uint64_t)number_of(view, "compactProportion"),
        .at_delete_proportion = (uint64_t)number_of(view, "compactAtDelete"),
        .delete_proportion = (uint64_t)number_of(view, "deleteProportion"),
        .past_read_proportion = (uint64_t)number_of(view, "pastReads"),
        .guarded_proportion = (uint64_t)number_of(view, "pastReadsInUpdates"),
        .all_keys_proportion = (uint64_t)number_of(view, "allKeys"),
        .past_proportion = (uint64_t)number_of(view, "fromPast"),
        .future_proportion = (uint64_t)number_of(view, "fromFuture"),
        .progress_proportion = (uint64_t)number_of(view, "progress"),
        .duration_ns = number_of(view, "duration"),
        .distance_max = (uint32_t)number_of(view, "maxDistance"),
        .watcher_count = (uint32_t)number_of(view, "watchers"),
        .node = (uint32_t)number_of(view, "node"),
    };
    check_sum(build, view, "fromPast", "fromFuture");
    check_sum(build, view, "pollProportion", "compactProportion");
    if (load->watch.node > group->count) {
        build_complain(build, view, "node", MISTAKE_UNKNOWN_NODE,
                       "node: the group '%s' has %" PRIu32 " node%s: choose one of them",
                       group->name, group->count, group->count == 1 ? "" : "s");
    }
}

/* The checks compare the operations of all loads of a type, so these must use the same store. */
static void check_target(struct build *build, struct view view, const struct spec_load *load)
{
    const char *type = spec_workload_row(load->workload)->word;
    if (load->client.copies > 1) {
        build_complain(build, view, "type", MISTAKE_INVALID_TARGET,
                       "the type %s needs a single store, but '%s' has %" PRIu32
                       " copies: write 'target: %s-1'",
                       type, load->client.target, load->client.copies, load->client.target);
    }
    for (const struct spec_load *other = build->spec->loads; other < load; other++) {
        if (other->workload == load->workload &&
            other->client.target_group != load->client.target_group) {
            build_complain(build, view, "type", MISTAKE_INCONSISTENT_VALUES,
                           "the loads '%s' and '%s' of the type %s have different targets: give "
                           "them the same target, or use two scenarios",
                           other->name, load->name, type);
            return;
        }
    }
}

/* The model `process` declares the steps of all its protocols together. */
static void check_protocol(struct build *build, struct view view, const struct spec_load *load)
{
    const struct spec_group *group = &build->spec->groups[load->client.target_group];
    if (group->program != NULL && !protocol_traits[spec_program_of(group)->protocol].coordinates) {
        build_complain(build, view, "type", MISTAKE_UNSUPPORTED_WORKLOAD,
                       "the protocol '%s' does not support the type %s: use the protocol 'client' "
                       "or 'etcd'",
                       group->options[SPEC_ROW_protocol].text,
                       spec_workload_row(load->workload)->word);
    }
}

void build_coordination(struct build *build, struct view view, struct spec_load *load)
{
    if (!spec_workload_is_coordination(load->workload) ||
        load->client.target_group >= build->spec->group_count) {
        return;
    }
    check_target(build, view, load);
    check_protocol(build, view, load);
    if (load->workload == SPEC_WORKLOAD_WATCH) {
        read_watch(build, view_at(view, "watch"), load);
        return;
    }
    const struct view lock = view_at(view, "lock");
    load->lock = (struct spec_lock){
        .ttl_ns = number_of(lock, "ttl"),
        .hold_ns = number_of(lock, "holdTime"),
        .pause_proportion = (uint64_t)number_of(lock, "pauseProportion"),
        .contender_count = (uint32_t)number_of(lock, "contenders"),
        .is_fenced = number_of(lock, "fencing") == 1,
    };
}
