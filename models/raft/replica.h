/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replica: what the models on libraft share. It boots an instance of the library on its io (io.h),
 * feeds it messages, ticks and requests, and answers clients; the state machine behind it is the
 * model's, a struct raft_fsm and two functions.
 *
 * A request becomes a log entry (the bytes of struct sq_kv_request with its padding) and is
 * answered when it has been applied. Answers and processor time are settled at the end of each
 * event, outside of raft.
 *
 * With `groupCommit`, the leader holds requests back while an entry of its term is uncommitted, and
 * then proposes them all at once. A held request is in no log, so it can still be refused.
 *
 * Reads: through the log, or, with `reads: lease`, from the leader's state while it holds a lease.
 * The lease: a majority, itself included, answered AppendEntries that it sent less than 90 % of an
 * election timeout ago (its own clock; the rest is for drift), and a barrier of its term has been
 * applied. A follower that heard from a leader refuses votes until its election timer runs out, so
 * no other leader can exist; one that restarts has forgotten, and therefore ignores requests for
 * votes during its first election timeout. */
#ifndef SQUALL_MODELS_RAFT_REPLICA_H
#define SQUALL_MODELS_RAFT_REPLICA_H

#include <raft.h>

#include "../boltlog/bolt.h"
#include "io.h"
#include "stall.h"

/* The first options of every model on a replica, in this order. */
enum {
    REPLICA_ELECTION_TIMEOUT,
    REPLICA_HEARTBEAT_TIMEOUT,
    REPLICA_SNAPSHOT_THRESHOLD,
    REPLICA_SNAPSHOT_TRAILING,
    REPLICA_PRE_VOTE,
    REPLICA_SEGMENT_SIZE,
    REPLICA_READS,
    REPLICA_EMPTY_DISK,
    REPLICA_LOG_STORE,
    REPLICA_APPEND_BYTES,
    REPLICA_NO_FREELIST_SYNC,
    REPLICA_NO_SYNC,
    REPLICA_AGED_NODES,
    REPLICA_AGED_PAGES,
    REPLICA_COMMIT_COST,
    REPLICA_LIST_COST,
    REPLICA_TICK_INTERVAL,
    REPLICA_FOUNDERS,
    REPLICA_CATCH_UP_ROUNDS,
    REPLICA_CATCH_UP_ROUND_DURATION,
    REPLICA_INSTALL_SNAPSHOT_TIMEOUT,
    REPLICA_GROUP_COMMIT,
    REPLICA_OPTION_COUNT,
};

/* What a replica shows, whatever its state machine is. */
#define REPLICA_NAMES                                                                              \
    {SQ_NAME_GAUGE, "raft.commit-us",                                                              \
     "with `logStore: bolt`, time from the proposal of an entry to its commit, in microseconds"},  \
        {SQ_NAME_PROBE, "raft.lease-read",                                                         \
         "a leader served a read under its lease, without contacting other nodes"},                \
        {SQ_NAME_PROBE, "raft.restored-snapshot", "a node restored a snapshot"},                   \
        {SQ_NAME_PROBE, "snapshot.installed", "a follower installed a snapshot from the leader"},  \
        {SQ_NAME_PROBE, "raft.torn-tail",                                                          \
         "a node found a torn write at the end of its log when it started"},                       \
        {SQ_NAME_INVARIANT, "raft.applies-its-log",                                                \
         "entries are applied in log order, without gaps"},                                        \
        {SQ_NAME_INVARIANT, "raft.append-follows-log",                                             \
         "each entry has the same index on disk as in memory"},                                    \
        {SQ_NAME_INVARIANT, "raft.stays-available",                                                \
         "the Raft library must not shut a node down (state RAFT_UNAVAILABLE) unless a disk "      \
         "operation has failed"},                                                                  \
        BOLT_NAMES

#define REPLICA_OPTIONS                                                                            \
    {"electionTimeout", SQ_OPTION_DURATION, "1s", NULL,                                            \
     "minimum election timeout. Each actual timeout is random between 1 and 2 times this value, "  \
     "and libraft notices an expired timeout at its next timer tick (`tickInterval`)"},            \
        {"heartbeatTimeout", SQ_OPTION_DURATION, "100ms", "1ms..<electionTimeout",                 \
         "time between the heartbeats of an idle leader. This value is also the default of "       \
         "`tickInterval`"},                                                                        \
        {"snapshotThreshold", SQ_OPTION_COUNT, "1024", "1..",                                      \
         "number of log entries applied between two snapshots"},                                   \
        {"snapshotTrailing", SQ_OPTION_COUNT, "2048", NULL,                                        \
         "number of entries that remain in the log after a snapshot. With 0, saving a snapshot "   \
         "deletes the whole log on disk. Entries that arrived while the snapshot was being "       \
         "written are then in neither the snapshot nor the log on disk, so a power loss loses "    \
         "them"},                                                                                  \
        {"preVote", SQ_OPTION_BOOLEAN, "false", NULL,                                              \
         "run a pre-vote round before starting an election"},                                      \
        {"segmentSize", SQ_OPTION_SIZE, "1MiB", NULL,                                              \
         "size at which a new log segment file is started"},                                       \
        {"reads", SQ_OPTION_CHOICE, "log", "log|lease",                                            \
         "with `log`, reads go through the Raft log. With `lease`, the leader serves reads from "  \
         "its own copy while it holds a lease"},                                                   \
        {"emptyDisk", SQ_OPTION_CHOICE, "join", "join|bootstrap",                                  \
         "behaviour of a node that restarts with an empty disk: wait for the leader (join), or "   \
         "recreate the initial cluster configuration as on its first boot (bootstrap)"},           \
        {"logStore", SQ_OPTION_CHOICE, "segments", "segments|bolt",                                \
         "how the Raft log is stored: in append-only segment files, or (`bolt`) in one B+tree "    \
         "file with a list of free pages, as in BoltDB"},                                          \
        {"appendBytes", SQ_OPTION_SIZE, "0B", NULL,                                                \
         "maximum number of bytes in one write to the leader's log. With 0B, one write includes "  \
         "all pending entries"},                                                                   \
        {"noFreelistSync", SQ_OPTION_BOOLEAN, "false", NULL,                                       \
         "with `logStore: bolt`, do not write the list of free pages to disk, like the option "    \
         "NoFreelistSync of the Go library bbolt"},                                                \
        {"noSync", SQ_OPTION_BOOLEAN, "false", NULL,                                               \
         "enables a deliberate bug: log entries are acknowledged once written, and are never "     \
         "synced. With `logStore: bolt`, the Raft term and vote are not synced either, as with "   \
         "BoltDB's NoSync"},                                                                       \
        {"agedNodes", SQ_OPTION_COUNT, "0", "..nodes",                                             \
         "with `logStore: bolt`, the number of nodes that start with an aged log file, counted "   \
         "from the first node. An aged file was once large and now has `agedPages` free pages"},   \
        {"agedPages", SQ_OPTION_COUNT, "100000", NULL,                                             \
         "number of free pages that an aged BoltDB log file starts with. An aged file imitates a " \
         "large log that was truncated. This option applies only with `logStore: bolt` and "       \
         "`agedNodes` above 0"},                                                                   \
        {"commitCost", SQ_OPTION_DURATION, "20us", NULL,                                           \
         "with `logStore: bolt`, CPU time per BoltDB transaction"},                                \
        {"listCost", SQ_OPTION_DURATION, "600ns", NULL,                                            \
         "with `logStore: bolt`, additional CPU time per transaction for every 1,000 free pages"}, \
        {"tickInterval", SQ_OPTION_DURATION, "0s", NULL,                                           \
         "time between the timer ticks at which libraft checks for expired timeouts. With 0, the " \
         "interval equals `heartbeatTimeout`, which is libraft's own choice"},                     \
        {"founders", SQ_OPTION_COUNT, "0", "..nodes",                                              \
         "number of nodes that form the initial cluster, counted from the first node. Any other "  \
         "node joins only when a fault with `signal: add` tells the leader to add it. With 0, "    \
         "all nodes form the initial cluster"},                                                    \
        {"maxCatchUpRounds", SQ_OPTION_COUNT, "10", "1..",                                         \
         "maximum number of log replication rounds that a node gets to catch up before the "       \
         "leader gives up promoting it to voter"},                                                 \
        {"catchUpRoundDuration", SQ_OPTION_DURATION, "5s", "1ms..",                                \
         "maximum duration of one round of log replication to a node that is being promoted to "   \
         "voter"},                                                                                 \
        {"installSnapshotTimeout", SQ_OPTION_DURATION, "30s", "1ms..",                             \
         "time without a response after which the leader resends a snapshot"},                     \
        {"groupCommit", SQ_OPTION_BOOLEAN, "true", NULL,                                           \
         "the leader collects requests until its previous entries are committed, and then "        \
         "proposes them together. A request waits for up to one more round trip. This avoids "     \
         "the commit stall of libraft 0.15"}

/* Leases need clocks that keep running. The target of a leadership transfer ignores them, and the
 * quorum that grants them must not change. */
#define REPLICA_FAULT_MODEL                                                                        \
    "tolerates: [kill, power-loss, pause, partition, delay, loss, duplicate, slow-disk,\n"         \
    "  slow-cpu, load, clock, disk-error, full-disk, malloc]\n"                                    \
    "aimsAtStorage: false\n" \
    "timeout: electionTimeout\n"                                                                   \
    "options:\n"                                                                                   \
    "  electionTimeout: [150ms, 200ms]\n"                                                          \
    "  heartbeatTimeout: 50ms\n"                                                                   \
    "  installSnapshotTimeout: 1s\n"                                                               \
    "  catchUpRoundDuration: [100ms, 1s]\n"                                                        \
    "  snapshotThreshold: 4..64\n"                                                                 \
    "  snapshotTrailing: 2..32\n"                                                                  \
    "  preVote: [false, true]\n"                                                                   \
    "  reads: [log, log, lease]\n"                                                                 \
    "actions:\n"                                                                                   \
    "- {signal: stop}\n"                                                                           \
    "- {signal: compact}\n"                                                                        \
    "- {signal: transfer, role: leader, every: 2, unless: reads=lease}\n" REPLICA_MEMBERSHIP(      \
        "remove", "10") REPLICA_MEMBERSHIP("add", "2") REPLICA_MEMBERSHIP("assign", "2")           \
        REPLICA_MEMBERSHIP("assign-standby", "20") REPLICA_MEMBERSHIP("assign-spare", "20")
#define REPLICA_MEMBERSHIP(signal, every)                                                          \
    "- {name: membership, signal: " signal ", value: node, role: leader, every: " every            \
    ", unless: reads=lease}\n"

struct replica;
struct replica_operation;
struct replica_held;

/* What the state machine adds to its struct raft_fsm. */
struct replica_machine {
    /* The command of a client has been committed and fsm->apply has returned `result`: answer now
     * or later. NULL with `submit`. */
    void (*on_applied)(struct replica *replica, struct sq_reply_to to, void *result);
    /* A request that only looks, under a lease: all entries committed so far have been given to
     * fsm->apply. */
    void (*read)(struct replica *replica, const struct sq_request *request,
                 const struct sq_kv_request *decoded);
    /* The process ends in order, and libraft is closed: finish what was committed (blocks). NULL:
     * there is nothing to do. */
    void (*stop)(struct replica *replica);
    /* A request for the leader that is to go through the log. NULL: its bytes are the entry. */
    void (*submit)(struct replica *replica, const struct sq_request *request,
                   const struct sq_kv_request *decoded);
    /* The end of an event, outside of raft. NULL: there is nothing to do. */
    void (*go_on)(struct replica *replica);
    bool takes_steps; /* requests of the kind SQ_KV_STEPS, too */
};

struct replica_answer {
    struct sq_reply_to to;
    enum sq_status status;
    struct sq_kv_reply reply;
    struct sq_kv_reply *whole; /* the reply with its words, in env->mem; NULL: it has none */
};

struct replica {
    struct sq_env *env;
    struct raft raft;
    struct raft_fsm fsm; /* data: the replica */
    struct raft_tracer tracer;
    struct io io;
    const struct replica_machine *machine;
    sq_time booted; /* monotonic */
    sq_time election_timeout;
    bool has_lease_reads;
    raft_term barrier_term; /* of the last barrier submitted */
    raft_term lease_term;   /* of the last barrier applied */
    struct stall stall;
    bool has_group_commit;
    struct replica_held *first_held; /* requests that wait for the next group, oldest first */
    struct replica_held *last_held;
    struct replica_operation *free_operations;
    struct replica_answer *answers;
    uint32_t answer_count;
    uint32_t answer_capacity;
    uint32_t charged_operations; /* processor time owed for this event */
    size_t charged_bytes;
};

/* Starts the node (blocks). `fsm` is copied; its data becomes the replica. What fsm->restore and
 * fsm->apply need must be ready. Anything but SQ_OK ends the boot. */
enum sq_status replica_boot(struct replica *replica, struct sq_env *env, const struct raft_fsm *fsm,
                            const struct replica_machine *machine);
/* For the model's table, as they are: env->state begins with the replica. */
void replica_deliver(struct sq_env *env, sq_node from, const void *data, size_t size);
void replica_request(struct sq_env *env, const struct sq_request *request);
void replica_timer(struct sq_env *env, uint64_t tag);
/* What an operator asks for (operator.h), or `compact`, which copies the log's file anew with
 * logStore bolt. Others mean nothing. */
void replica_signal(struct sq_env *env, const char *name, int64_t value);
#define REPLICA_SIGNAL_COUNT 9
extern const struct sq_signal replica_signals[REPLICA_SIGNAL_COUNT];

/* For the state machine: */

/* Answers a request at the end of the current event, after its processor time. Main fiber only. */
void replica_answer(struct replica *replica, struct sq_reply_to to, enum sq_status status,
                    uint64_t value);
/* The same for any answer, whose words are the replica's from now on. */
void replica_answer_with(struct replica *replica, const struct replica_answer *answer);
/* What a client gets whose entry was given up with `result`, a code of libraft's: it may be
 * committed all the same. */
enum sq_status replica_status(int result);
/* Owes processor time for an operation. */
void replica_charge(struct replica *replica, size_t bytes);
/* To be called first in fsm->apply: index of the command being applied, which libraft does not
 * pass, and its entry's hash. */
uint64_t replica_applying(struct replica *replica, const struct raft_buffer *buffer,
                          uint64_t *hash);
/* To be called at the end of an event of the model's own on the main fiber. */
void replica_settle(struct replica *replica);

#endif
