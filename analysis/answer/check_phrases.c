/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The plain meaning of a pass and of a failure, for each built-in check. A row of check.def or
 * check_kinds.def without its PHRASES here does not compile. Each phrase is a clause that "in 13 of
 * 20 runs" can follow. */
#include "analysis/answer/check_phrases.h"

#include "sim/base/base.h"
#include "sim/spec/check_kind.h"

#include <string.h>

#define PHRASES(symbol, passed, failed, runs)                                                      \
    static const struct check_phrases phrases_##symbol = {passed, failed, runs}

PHRASES(antithesis, "the assertions in the code held", "an assertion in the code failed",
        "with a failed assertion");
PHRASES(bank, "the account balances stayed valid", "the account balances were wrong",
        "with wrong balances");
PHRASES(causal, "reads were causally consistent", "a read violated causal consistency",
        "not causally consistent");
PHRASES(causal_convergence, "clients saw writes in one causal order",
        "clients did not see writes in one causal order", "without one causal order");
PHRASES(causal_delivery, "replicas applied updates in causal order",
        "a replica applied an update before its dependencies", "with updates out of causal order");
PHRASES(causal_islands, "each side of a partition was causally consistent",
        "one side of a partition was not causally consistent", "with an inconsistent side");
PHRASES(causal_memory, "each client saw writes in a stable causal order",
        "a client did not see writes in a stable causal order", "without a stable causal order");
PHRASES(confluence, "the delivery order of updates did not affect the results",
        "the delivery order of updates affected the results", "that depend on delivery order");
PHRASES(convergence, "the replicas converged", "the replicas diverged", "with diverged replicas");
PHRASES(counter, "every counter value was possible", "a counter had an impossible value",
        "with an impossible count");
PHRASES(leader_stays, "the final leader was stable", "there was no stable leader at the end",
        "without a stable leader");
PHRASES(lease, "leases lasted for their time to live", "a lease ended too early or too late",
        "with a wrong lease time");
PHRASES(linearizable, "the history was linearizable", "the history was not linearizable",
        "not linearizable");
PHRASES(lock, "each lock excluded other clients", "a lock did not exclude other clients",
        "with a broken lock");
PHRASES(log, "the log kept every acknowledged record at its offset",
        "log records were lost, moved, skipped or repeated", "with a wrong log");
PHRASES(members_caught_up, "every cluster member caught up with the committed log",
        "a cluster member did not catch up with the committed log", "with a member left behind");
PHRASES(model_always, "the model's own invariants held", "an invariant of the model was violated",
        "with a violated invariant");
PHRASES(monotonic_reads, "reads were monotonic", "a client read an older value after a newer one",
        "with reads that go back");
PHRASES(monotonic_writes, "each client's writes took effect in order",
        "a client's writes took effect out of order", "with reordered writes");
PHRASES(no_lost_acked_write, "no acknowledged write was lost", "acknowledged writes were lost",
        "with lost writes");
PHRASES(pram, "the history was PRAM consistent", "the history was not PRAM consistent",
        "not PRAM consistent");
PHRASES(queue, "the queue delivered every acknowledged element once",
        "the queue lost, duplicated or invented elements", "with wrong queue elements");
PHRASES(raft_commit_current_term, "leaders counted replicas only for their own term",
        "a leader committed an entry of an earlier term by counting replicas",
        "with a commit for an old term");
PHRASES(raft_committed_durable, "committed entries were durable on a majority",
        "an entry was committed before it was durable on a majority",
        "with a commit not yet durable");
PHRASES(raft_election_safety, "no term had two leaders", "a term had two leaders",
        "with two leaders in a term");
PHRASES(raft_leader_append_only, "leaders only appended to their logs",
        "a leader overwrote or deleted its own log entries", "with a leader's log rewritten");
PHRASES(raft_leader_completeness, "every leader had all committed entries",
        "a leader lacked a committed entry", "with a leader missing entries");
PHRASES(raft_log_matching, "the Raft logs matched", "the Raft logs did not match",
        "with mismatched logs");
PHRASES(raft_no_stray_message, "nodes sent messages only to Raft cluster members",
        "a node sent a message to a non-member of its Raft cluster", "with a stray message");
PHRASES(raft_vote_once, "no node voted twice in a term", "a node voted twice in a term",
        "with a double vote");
PHRASES(read_committed, "transactions satisfied read committed",
        "transactions violated read committed", "violating read committed");
PHRASES(read_uncommitted, "transactions satisfied read uncommitted",
        "transactions violated read uncommitted", "violating read uncommitted");
PHRASES(read_your_writes, "clients read their own writes", "a client did not read its own write",
        "with an own write unseen");
PHRASES(repeatable_read, "transactions satisfied repeatable read",
        "transactions violated repeatable read", "violating repeatable read");
PHRASES(revisions, "revisions increased, and reads matched their revisions",
        "a revision did not increase, or a read did not match its revision",
        "with a wrong revision");
PHRASES(sequential, "the history was sequentially consistent",
        "the history was not sequentially consistent", "not sequentially consistent");
PHRASES(serializable, "transactions were serializable", "transactions were not serializable",
        "not serializable");
PHRASES(set, "the set kept every acknowledged element",
        "the set lost, duplicated or invented elements", "with wrong set elements");
PHRASES(snapshot_isolation, "transactions satisfied snapshot isolation",
        "transactions violated snapshot isolation", "violating snapshot isolation");
PHRASES(sound_by_type, "the replicated data ended with the correct value",
        "the replicated data ended with a wrong value", "with a wrong final value");
PHRASES(sqlite_integrity, "no database was found corrupt", "a database was corrupt",
        "with a corrupt database");
PHRASES(state_machine_agreement, "the replicas applied the same commands",
        "replicas applied different commands or reached different states",
        "with replicas that disagree");
PHRASES(stays_writable, "the store accepted updates after the last fault",
        "the store accepted no more updates", "that stay unwritable");
PHRASES(strict_serializable, "transactions were strictly serializable",
        "transactions were not strictly serializable", "not strictly serializable");
PHRASES(unique_ids, "all IDs were unique", "an ID was issued twice", "with a duplicate ID");
PHRASES(watch, "watches delivered every change once and in order",
        "a watch reported wrong events or progress, or missed a change", "with wrong watch events");
PHRASES(writes_follow_reads, "writes followed the reads before them",
        "a write became visible without the data that its client had read",
        "with a write before its reads");

/* The other rows of check_kinds.def. */
PHRASES(crash, "no process crashed", "a process crashed", "with a crash");
PHRASES(exit, "no process called exit", "a process called exit", "with a call of exit");
PHRASES(metastable, "no failure was metastable", "the system recovered only after a mitigation",
        "with a metastable failure");
PHRASES(permanent, "no failure was permanent", "the system did not recover despite a mitigation",
        "with a permanent failure");
PHRASES(degraded, "no recovery was only partial", "the system recovered only partly",
        "with a partial recovery");
PHRASES(unstable, "the system served its load without a trigger",
        "the system was overloaded even without a trigger", "overloaded without a trigger");
PHRASES(did_not_recover, "the system recovered in time", "the system did not recover in time",
        "without a recovery in time");
PHRASES(verdict, "the recovery test gave the expected verdict",
        "the recovery test gave an unexpected verdict", "with an unexpected verdict");
PHRASES(episode, "the service recovered in every episode",
        "the service did not recover in an episode", "with an unrecovered episode");
PHRASES(lasting_episode, "no outage lasted until the repair", "an outage lasted until the repair",
        "with an outage until the repair");
PHRASES(commands, "the test commands succeeded", "a test command failed", "with a failed command");
PHRASES(outages, "the requests of each load succeeded again in time",
        "a load or the calls between programs did not recover in time", "with a lasting outage");
PHRASES(recovers, "goodput recovered in time", "goodput did not recover in time",
        "without timely recovery");
PHRASES(replicas, "the compared replicas had the final data", "a replica lacked the final data",
        "with a broken replica");
PHRASES(failover, "another member took over from a dead leader", "the store did not fail over",
        "without a failover");
PHRASES(runs, "no program stopped by itself", "a program stopped running",
        "with a stopped program");
PHRASES(agrees, "the compared nodes had the same data", "the compared nodes had different data",
        "with nodes that differ");
PHRASES(values, "every value was read back intact", "a read returned a corrupt value",
        "with corrupt values");
PHRASES(replies, "every reply was valid", "a program sent an invalid reply",
        "with an invalid reply");
PHRASES(echoes, "every echo equaled its request", "an echo differed from its request",
        "with a wrong echo");
PHRASES(compacts, "every compaction of the log succeeded", "a compaction of the log failed",
        "with a failed compaction");
PHRASES(understood, "the Datalog text was valid", "the Datalog text was invalid",
        "with invalid Datalog");
PHRASES(failure_reminded, "each undelivered query result was sent again",
        "an undelivered query result was not sent again", "with a result not sent again");
PHRASES(published_once, "no subscriber accepted a query result twice",
        "a subscriber accepted a query result twice", "with a result accepted twice");
PHRASES(result_is_sum, "each published sum was correct", "a published sum was wrong",
        "with a wrong sum");
PHRASES(merge_laws, "the merge function obeyed its laws", "the merge function broke a law",
        "with a broken law of merging");
PHRASES(well_formed, "the primary's messages were complete",
        "a message from the primary was truncated", "with a truncated message");
PHRASES(append_follows_log, "each entry had the same index on disk and in memory",
        "an entry had another index on disk than in memory", "with a misplaced entry");
PHRASES(applies_its_log, "entries were applied in log order",
        "an entry was applied out of log order", "with entries out of order");
PHRASES(stays_available, "libraft kept running", "libraft stopped permanently on a node",
        "in which libraft stopped");
PHRASES(watch_told, "watchers learned of every change", "a watcher missed a change",
        "with a missed change");
PHRASES(view_is_fold, "each view matched its change log", "a view did not match its change log",
        "with a wrong view");
PHRASES(no_ghost, "no user of a restarted server stayed listed",
        "a user of a restarted server stayed listed", "with ghost users");

const struct check_phrases *check_phrases_find(const char *name)
{
    static const struct {
        const char *name;
        const struct check_phrases *phrases;
    } rows[] = {
#define CHECK(symbol, name, evidence, description) {name, &phrases_##symbol},
#include "analysis/check/check.def"
#undef CHECK
#define CHECK_KIND(symbol, name, rank, traits) {name, &phrases_##symbol},
#include "sim/spec/check_kinds.def"
#undef CHECK_KIND
    };
    const char *kind = check_kind_of(name)->name;
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strcmp(rows[i].name, kind != NULL ? kind : name) == 0) {
            return rows[i].phrases;
        }
    }
    return NULL;
}

const char *check_phrases_with_variant(struct arena *arena, const char *phrase, const char *name)
{
    const char *variant = check_variant_of(name);
    return variant[0] != '\0' ? arena_printf(arena, "%s (%s)", phrase, variant) : phrase;
}
