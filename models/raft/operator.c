/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operator actions. As for any caller of libraft, a request lives until the library completes it.
 * If the call itself fails, the request is freed immediately.
 *
 * To stop, a node closes libraft, which fails pending requests and waits for the disk. Then the
 * process exits. raft_recover needs a stopped node, so it runs between those two steps. */
#include "operator.h"

#include <inttypes.h>

struct request {
    struct raft_change change;
    struct raft_transfer transfer;
    struct replica *replica;
    const char *name; /* the signal's name */
    raft_id id;
};

static void on_change(struct raft_change *change, int status)
{
    struct request *request = change->data;
    struct sq_env *env = request->replica->env;
    env->trace->log(env, "raft: %s of %llu: %s", request->name, request->id,
                    status == 0 ? "committed" : raft_strerror(status));
    if (status == 0) {
        env->trace->sometimes(env, "raft.membership-changed");
    }
    env->mem->free(env, request);
}

/* libraft reports the end of a transfer but not its result. Only this node's leadership can be
 * checked. */
static void on_transfer(struct raft_transfer *transfer)
{
    struct request *request = transfer->data;
    struct sq_env *env = request->replica->env;
    raft_id leader = 0;
    const char *address = NULL;
    raft_leader(&request->replica->raft, &leader, &address);
    const bool is_done = leader != 0 && (leader == request->id || request->id == 0) &&
                         library_state(&request->replica->raft) != RAFT_LEADER;
    env->trace->log(env, "raft: transfer to %llu over, %llu leads", request->id, leader);
    if (is_done) {
        env->trace->sometimes(env, "raft.transferred");
    }
    env->mem->free(env, request);
}

static int assign(struct request *request, int role)
{
    return raft_assign(&request->replica->raft, &request->change, request->id, role, on_change);
}

static int add(struct request *request)
{
    const struct replica *replica = request->replica;
    return raft_add(&request->replica->raft, &request->change, request->id,
                    replica->io.peers[request->id - 1].address, on_change);
}

static int take_out(struct request *request)
{
    return raft_remove(&request->replica->raft, &request->change, request->id, on_change);
}

static int make_voter(struct request *request)
{
    return assign(request, RAFT_VOTER);
}

static int make_standby(struct request *request)
{
    return assign(request, RAFT_STANDBY);
}

static int make_spare(struct request *request)
{
    return assign(request, RAFT_SPARE);
}

static int hand_over(struct request *request)
{
    return raft_transfer(&request->replica->raft, &request->transfer, request->id, on_transfer);
}

/* Abandons the other members. After its next start, this node is the whole group. */
static int recover(struct replica *replica)
{
    struct raft_configuration configuration;
    const raft_id id = replica->raft.id;
    raft_configuration_init(&configuration);
    int result =
        raft_configuration_add(&configuration, id, replica->io.peers[id - 1].address, RAFT_VOTER);
    if (result == 0) {
        result = raft_recover(&replica->raft, &configuration);
    }
    raft_configuration_close(&configuration);
    return result;
}

static void on_closed(struct raft *raft)
{
    const struct request *request = raft->data;
    struct replica *replica = request->replica;
    struct sq_env *env = replica->env;
    if (strcmp(request->name, "recover") == 0) {
        int result = recover(replica);
        env->trace->log(env, "raft: recover: %s", result == 0 ? "done" : raft_strerror(result));
    }
    if (replica->machine->stop != NULL) {
        replica->machine->stop(replica);
    }
    env->fiber->exit(env);
}

static int leave(struct request *request)
{
    struct replica *replica = request->replica;
    if (replica->io.on_closed != NULL) {
        return RAFT_CANCELED; /* the node is stopping */
    }
    replica->io.observer.is_started = false;
    replica->raft.data = request;
    raft_close(&replica->raft, on_closed);
    return 0;
}

static const struct {
    const char *name;
    int (*begin)(struct request *request);
    bool has_member; /* the value names a member */
} signals[] = {
    {"add", add, true},
    {"assign", make_voter, true},
    {"assign-standby", make_standby, true},
    {"assign-spare", make_spare, true},
    {"remove", take_out, true},
    {"transfer", hand_over, false},
    {"recover", leave, false},
    {"stop", leave, false},
};

bool operator_signal(struct replica *replica, const char *name, int64_t value)
{
    struct sq_env *env = replica->env;
    size_t i = 0;
    while (i < sizeof(signals) / sizeof(signals[0]) && strcmp(signals[i].name, name) != 0) {
        i++;
    }
    if (i == sizeof(signals) / sizeof(signals[0])) {
        return false;
    }
    if (value > env->group_size || value < signals[i].has_member) {
        env->trace->log(env, "raft: %s: there is no member %" PRId64, name, value);
        env->trace->refuse(env);
        return true;
    }
    struct request *request = env->mem->alloc(env, sizeof(*request));
    *request = (struct request){.replica = replica, .name = name, .id = (raft_id)value};
    request->change.data = request;
    request->transfer.data = request;
    int result = library_is_closed(&replica->raft) ? RAFT_SHUTDOWN : signals[i].begin(request);
    env->trace->log(env, "raft: %s of %" PRId64 ": %s", name, value,
                    result == 0 ? "begun" : raft_strerror(result));
    if (result != 0) {
        env->trace->refuse(env);
        env->mem->free(env, request);
    }
    return true;
}
