/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The words and identifiers for the results of an outage test. */
#include "analysis/tables/outage_review.h"

#include "sim/base/units.h"

#include <math.h>
#include <string.h>

#define LIST_MAX 6

const char *outage_kind_noun(enum spec_outage_kind kind)
{
    static const char *const nouns[] = {
        [OUTAGE_KILL] = "kill",
        [OUTAGE_PARTITION] = "partition",
        [OUTAGE_POWER_LOSS] = "power loss",
        [OUTAGE_RECREATE] = "recreation",
        [OUTAGE_RESTART] = "short restart",
        [OUTAGE_FAILOVER] = "kill of the leader",
        [OUTAGE_DELETE] = "deletion",
        [OUTAGE_ROLLOUT] = "rollout",
        [OUTAGE_DRAIN] = "drain",
        [OUTAGE_NODE_LOSS] = "node loss",
        [OUTAGE_RESET] = "resets of busy connections",
        [OUTAGE_FRESH] = "power loss just after installation",
        [OUTAGE_RANDOM] = "random faults",
    };
    return nouns[kind];
}

const char *outage_case_noun(const struct outage_case *outage)
{
    return outage->kind == OUTAGE_RANDOM && strcmp(outage->spec->outage->name, "random") != 0
               ? "scenario's own faults"
               : outage_kind_noun(outage->kind);
}

const char *outage_seconds(struct arena *arena, int64_t ns)
{
    return arena_printf(arena, "%.*fs", ns < 10 * NS_PER_S ? 1 : 0,
                        fmax((double)ns / NS_PER_S, 0.1));
}

static const char *error_phrase(struct arena *arena, int64_t error)
{
    static const char *const phrases[][2] = {
        {"timeout", "timeouts"},
        {"connection-refused", "refused"},
        {"temporarily-unavailable", "unavailable"},
        {"wrong-content", "wrong content"},
        {"changed-content", "changed page"},
        {"waited", "hung"},
        {"crash", "errors"},
    };
    const char *name = outage_error_name(error);
    for (uint32_t i = 0; i < ARRAY_COUNT(phrases); i++) {
        if (strcmp(name, phrases[i][0]) == 0) {
            return phrases[i][1];
        }
    }
    return strncmp(name, "http-", strlen("http-")) == 0
               ? arena_printf(arena, "HTTP %s", name + strlen("http-"))
               : name;
}

/* A percentage would round such failures up, and a duration would include the time before them. */
static bool has_few_failures(const struct load_outage *outage)
{
    if (outage->impact == IMPACT_FAILOVER) {
        return outage->away_failed == 1 || 2 * outage->first_failure_ns > outage->failover_ns;
    }
    return outage->impact == IMPACT_PARTIAL && 100 * outage->away_failed < outage->away;
}

const char *outage_away_phrase(struct arena *arena, const struct load_outage *outage)
{
    if (outage->recovery == RECOVERY_UNHEALTHY) {
        return "failed before";
    }
    if (outage->away_failed > 0 && has_few_failures(outage)) {
        return arena_printf(arena, "%lld of %lld %s", (long long)outage->away_failed,
                            (long long)outage->away, error_phrase(arena, outage->error));
    }
    const long long errors = outage->away_failed - outage->away_hung;
    if (outage->impact >= IMPACT_PARTIAL && errors > 0 && outage->away_hung > errors) {
        return arena_printf(arena, "%.0f%% hung, %lld failed",
                            100.0 * (double)outage->away_hung / (double)outage->away, errors);
    }
    if (outage->impact >= IMPACT_PARTIAL && outage->away > 0) {
        return arena_printf(arena, "%.0f%% %s",
                            fmax(100.0 * (double)outage->away_failed / (double)outage->away, 1),
                            error_phrase(arena, outage->error));
    }
    if (outage->impact == IMPACT_FAILOVER) {
        return arena_printf(arena, "%s for %s", error_phrase(arena, outage->error),
                            outage_seconds(arena, outage->failover_ns));
    }
    if (outage->impact == IMPACT_SLOWER) {
        return arena_printf(arena, "slower, up to %s", outage_seconds(arena, outage->slowest_ns));
    }
    return outage->impact == IMPACT_NONE ? "no effect" : "no request";
}

const char *outage_recovery_phrase(struct arena *arena, const struct outage_load *load)
{
    const int64_t recovery = load != NULL ? load->worst.recovery : RECOVERY_UNDECIDED;
    if (recovery == RECOVERY_IN_TIME || recovery == RECOVERY_LATE) {
        return load->worst.recovery_ns == 0
                   ? "immediate"
                   : arena_printf(arena, "%s%s", outage_seconds(arena, load->worst.recovery_ns),
                                  recovery == RECOVERY_LATE ? ", late" : "");
    }
    return recovery == RECOVERY_NEVER ? "never" : "unknown";
}

const char *outage_list(struct arena *arena, struct vec *items)
{
    const uint32_t count = items->count;
    const uint32_t shown = count > LIST_MAX ? LIST_MAX - 1 : count;
    const char *list = "";
    for (uint32_t i = 0; i < shown; i++) {
        list = arena_printf(arena, "%s%s%s", list,
                            i == 0           ? ""
                            : i + 1 == count ? " and "
                                             : ", ",
                            *(const char **)vec_at(items, i));
    }
    vec_clear(items);
    return shown < count ? arena_printf(arena, "%s and %u more", list, count - shown) : list;
}

const char *outage_data_word(enum outage_data data)
{
    static const char *const words[] = {[DATA_NOT_TESTED] = "not-tested",
                                        [DATA_KEPT] = "kept",
                                        [DATA_UNKNOWN] = "unknown",
                                        [DATA_DAMAGED] = "damaged",
                                        [DATA_LOST] = "lost"};
    return words[data];
}

/* The values of these two come from a results file. */
const char *outage_impact_word(enum outage_impact impact)
{
    static const char *const words[] = {
        [IMPACT_NO_REQUEST] = "unknown", [IMPACT_NONE] = "none",       [IMPACT_SLOWER] = "slower",
        [IMPACT_FAILOVER] = "failover",  [IMPACT_PARTIAL] = "partial", [IMPACT_DOWN] = "down"};
    return (size_t)impact < ARRAY_COUNT(words) ? words[impact] : "unknown";
}

const char *outage_recovery_word(const struct outage_load *load)
{
    static const char *const words[] = {[RECOVERY_IN_TIME] = "in-time",
                                        [RECOVERY_UNDECIDED] = "unknown",
                                        [RECOVERY_UNHEALTHY] = "failed-before",
                                        [RECOVERY_LATE] = "late",
                                        [RECOVERY_NEVER] = "never"};
    return load != NULL && (uint64_t)load->worst.recovery < ARRAY_COUNT(words)
               ? words[load->worst.recovery]
               : "unknown";
}
