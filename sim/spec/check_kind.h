/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The traits of a check, by its name (check_kinds.def). Code that handles several checks asks
 * for a trait, and lists no names. For example, a node has died if it violated a check with
 * CHECK_DEATH, whether that is crash:SIGSEGV in a plugin or process.runs in a program. */
#ifndef SQUALL_SPEC_CHECK_KIND_H
#define SQUALL_SPEC_CHECK_KIND_H

#include <stdint.h>

#define SPEC_CRASH_PREFIX        "crash:" /* the signal follows, or the name of a checker */
#define SPEC_EXIT_PREFIX         "exit:"  /* the exit status follows */
#define SPEC_RUNS_CHECK          "process.runs"
#define SPEC_AGREES_CHECK        "process.agrees"
#define SPEC_VALUES_CHECK        "process.values"
#define SPEC_REPLIES_CHECK       "process.replies"
#define SPEC_ANTITHESIS          "antithesis"
#define SPEC_TEMPLATES_CHECK     "antithesis.commands"
#define SPEC_REPLICAS_CHECK      "replicas-agree"
#define SPEC_FAILOVER_CHECK      "fails-over"
#define SPEC_LOST_WRITES_CHECK   "no-lost-acked-write"
#define SPEC_LOST_WRITES_COUNTER "client.lost-writes"
#define SPEC_OUTAGE_CHECK        "requests-recover"
#define SPEC_RECOVERS_CHECK      "recovers" /* an `eventually` without a name */
/* An episode that does not recover violates the first. If a repair ends its outage, it violates the
 * second instead (sim/worker/episode/episode_run.h). */
#define EPISODE_CHECK         "metastable-candidate"
#define EPISODE_CHECK_LASTING "outage-until-repair"

enum check_trait {
    CHECK_DEATH = 1 << 0,       /* the code under test has ended or hung */
    CHECK_OF_PROGRAM = 1 << 1,  /* only real programs have it */
    CHECK_CORRUPTION = 1 << 2,  /* a node has itself found its data corrupt */
    CHECK_OF_REPLICAS = 1 << 3, /* for real programs, the reads of the replicas decide it */
    CHECK_OF_RECOVERY = 1 << 4, /* it has nothing to judge in a run without a fault */
    CHECK_OF_ARMS = 1 << 5,     /* the arms of a recovery test decide it */
    CHECK_OF_EPISODE = 1 << 6,  /* an episode of an availability estimate did not recover */
    CHECK_NEVER = 1 << 7,       /* it is named after what must never occur */
    CHECK_SHOWN = 1 << 8,       /* results list it even if the scenario does not */
    CHECK_DIAGNOSED = 1 << 9,   /* the arms can fail it without the key `metastability` */
};

/* The order in which checks are named: what clients can see comes before a protocol's rules. */
enum check_rank { CHECK_RANK_LOSS, CHECK_RANK_VISIBLE, CHECK_RANK_INTERNAL, CHECK_RANK_COUNT };

struct check_kind {
    const char *name; /* NULL: the check has no row */
    enum check_rank rank;
    uint32_t traits;
};

/* Never NULL. A check without a row, such as a plugin's own, has no traits. It is internal if its
 * name has a dot. */
const struct check_kind *check_kind_of(const char *name);
/* True if the check has any of these traits. */
bool check_has(const char *name, uint32_t traits);
/* True if a model or plugin has died. Unlike a program, it runs inside squall's own process. */
bool check_is_model_death(const char *name);
/* What follows the prefix, such as "SIGSEGV" in crash:SIGSEGV. It is "" for all other checks. */
const char *check_variant_of(const char *name);
/* The trait with this word in SQL, such as "death"; 0: there is none. */
uint32_t check_trait_named(const char *word);

#endif
