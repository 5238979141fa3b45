/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The plain meaning of a pass and of a failure, for each built-in check. A row of check.def without
 * its PHRASES here does not compile. Each phrase is a clause that "in 13 of 20 runs" can follow. */
#include "analysis/outcome/answer.h"

#include "sim/base/base.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/templates.h"

#include <string.h>

#define PHRASES(symbol, passed, failed)                                                            \
    static const struct check_phrases phrases_##symbol = {passed, failed}

PHRASES(antithesis, "the assertions in the code held", "an assertion in the code failed");
PHRASES(bank, "the account balances stayed valid", "the account balances were wrong");
PHRASES(causal, "reads were causally consistent", "a read violated causal consistency");
PHRASES(causal_convergence, "clients saw writes in one causal order",
        "clients did not see writes in one causal order");
PHRASES(causal_delivery, "replicas applied updates in causal order",
        "a replica applied an update before its dependencies");
PHRASES(causal_islands, "each side of a partition was causally consistent",
        "one side of a partition was not causally consistent");
PHRASES(causal_memory, "each client saw writes in a stable causal order",
        "a client did not see writes in a stable causal order");
PHRASES(confluence, "the delivery order of updates did not affect the results",
        "the delivery order of updates affected the results");
PHRASES(convergence, "the replicas converged", "the replicas diverged");
PHRASES(counter, "every counter value was possible", "a counter had an impossible value");
PHRASES(leader_stays, "the final leader was stable", "there was no stable leader at the end");
PHRASES(lease, "leases lasted for their time to live", "a lease ended too early or too late");
PHRASES(linearizable, "the history was linearizable", "the history was not linearizable");
PHRASES(lock, "each lock excluded other clients", "a lock did not exclude other clients");
PHRASES(log, "the log kept every acknowledged record at its offset",
        "log records were lost, moved, skipped or repeated");
PHRASES(members_caught_up, "every cluster member caught up with the committed log",
        "a cluster member did not catch up with the committed log");
PHRASES(model_always, "the model's own invariants held", "an invariant of the model was violated");
PHRASES(monotonic_reads, "reads were monotonic", "a client read an older value after a newer one");
PHRASES(monotonic_writes, "each client's writes took effect in order",
        "a client's writes took effect out of order");
PHRASES(no_lost_acked_write, "no acknowledged write was lost", "acknowledged writes were lost");
PHRASES(pram, "the history was PRAM consistent", "the history was not PRAM consistent");
PHRASES(queue, "the queue delivered every acknowledged element once",
        "the queue lost, duplicated or invented elements");
PHRASES(raft_commit_current_term, "leaders counted replicas only for their own term",
        "a leader committed an entry of an earlier term by counting replicas");
PHRASES(raft_committed_durable, "committed entries were durable on a majority",
        "an entry was committed before it was durable on a majority");
PHRASES(raft_election_safety, "no term had two leaders", "a term had two leaders");
PHRASES(raft_leader_append_only, "leaders only appended to their logs",
        "a leader overwrote or deleted its own log entries");
PHRASES(raft_leader_completeness, "every leader had all committed entries",
        "a leader lacked a committed entry");
PHRASES(raft_log_matching, "the Raft logs matched", "the Raft logs did not match");
PHRASES(raft_no_stray_message, "nodes sent messages only to Raft cluster members",
        "a node sent a message to a non-member of its Raft cluster");
PHRASES(raft_vote_once, "no node voted twice in a term", "a node voted twice in a term");
PHRASES(read_committed, "transactions satisfied read committed",
        "transactions violated read committed");
PHRASES(read_uncommitted, "transactions satisfied read uncommitted",
        "transactions violated read uncommitted");
PHRASES(read_your_writes, "clients read their own writes", "a client did not read its own write");
PHRASES(repeatable_read, "transactions satisfied repeatable read",
        "transactions violated repeatable read");
PHRASES(revisions, "revisions increased, and reads matched their revisions",
        "a revision did not increase, or a read did not match its revision");
PHRASES(sequential, "the history was sequentially consistent",
        "the history was not sequentially consistent");
PHRASES(serializable, "transactions were serializable", "transactions were not serializable");
PHRASES(set, "the set kept every acknowledged element",
        "the set lost, duplicated or invented elements");
PHRASES(snapshot_isolation, "transactions satisfied snapshot isolation",
        "transactions violated snapshot isolation");
PHRASES(sound_by_type, "the replicated data ended with the correct value",
        "the replicated data ended with a wrong value");
PHRASES(sqlite_integrity, "no database was found corrupt", "a database was corrupt");
PHRASES(state_machine_agreement, "the replicas applied the same commands",
        "replicas applied different commands or reached different states");
PHRASES(stays_writable, "the store accepted updates after the last fault",
        "the store accepted no more updates");
PHRASES(strict_serializable, "transactions were strictly serializable",
        "transactions were not strictly serializable");
PHRASES(unique_ids, "all IDs were unique", "an ID was issued twice");
PHRASES(watch, "watches delivered every change once and in order",
        "a watch delivered wrong events or missed a change");
PHRASES(writes_follow_reads, "writes followed the reads before them",
        "a write became visible without the data that its client had read");
PHRASES(commands, "the test commands succeeded", "a test command failed");
PHRASES(outages, "the requests of each load succeeded again in time",
        "a load or the calls between programs did not recover in time");
PHRASES(recovers, "goodput recovered in time", "goodput did not recover in time");

const struct check_phrases *check_phrases_find(const char *name)
{
    static const struct {
        const char *name;
        const struct check_phrases *phrases;
    } rows[] = {
#define CHECK(symbol, name, evidence, description) {name, &phrases_##symbol},
#include "analysis/check/check.def"
#undef CHECK
        {SPEC_TEMPLATES_CHECK, &phrases_commands},
        {SPEC_OUTAGE_CHECK, &phrases_outages},
        {"recovers", &phrases_recovers},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return rows[i].phrases;
        }
    }
    return NULL;
}
