/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * No container of a pod runs ahead of another node (sim/host/program/lookahead.c), so its sockets
 * are those of the present. */
#include "sim/process/host/net/siblings.h"

#include "sim/host/program/networks.h"
#include "sim/host/program/program_load.h"
#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/tcp_accept.h"
#include "sim/process/shm/shm_claim.h"
#include "sim/process/shm/shm_udp.h"

#include <stdio.h>
#include <sys/shm.h>

/* NULL: the container is not running. */
static struct process *running_process(struct sq_env *env)
{
    return networks_is_running(env, env->self) && env->state != NULL && process_of(env)->shm != NULL
               ? process_of(env)
               : NULL;
}

/* Iterates over the running containers of a node's pod. `at` starts at 0. */
static struct process *next_container(const struct process *process, sq_node node, uint32_t *at)
{
    for (struct sq_env *env; (env = networks_container(process->env, node, (*at)++)) != NULL;) {
        if (running_process(env) != NULL) {
            return process_of(env);
        }
    }
    return NULL;
}

static sq_node otherwise(const struct process *process, sq_node node)
{
    return networks_is_same_pod(process->env, node) ? process->env->self : node;
}

static bool is_alone(const struct process *process, sq_node node)
{
    return node == SHM_SOME_NODE || networks_container(process->env, node, 1) == NULL;
}

sq_node siblings_find_listener(const struct process *process, sq_node node, struct shm_endpoint to)
{
    if (is_alone(process, node)) {
        return node;
    }
    sq_node found = otherwise(process, node);
    uint32_t best = 0;
    uint32_t at = 0;
    for (const struct process *other; (other = next_container(process, node, &at)) != NULL;) {
        const uint32_t match = tcp_accept_match(other, to);
        found = match > best ? other->env->self : found;
        best = match > best ? match : best;
    }
    return found;
}

sq_node siblings_find_receiver(const struct process *process, sq_node node, struct shm_endpoint to)
{
    if (is_alone(process, node)) {
        return node;
    }
    uint32_t at = 0;
    for (const struct process *other; (other = next_container(process, node, &at)) != NULL;) {
        if (shm_udp_has_socket(other->shm, to)) {
            return other->env->self;
        }
    }
    return otherwise(process, node);
}

void siblings_report(struct process *process, const char *what)
{
    char text[256];
    (void)snprintf(text, sizeof(text), "%s, in the group", what);
    program_interfere(process->env, INTERFERENCE_UNSHARED_NETWORK, text);
}

static bool excludes(struct process *other, const struct shm_socket *socket,
                     const struct shm_neighbor_request *request)
{
    const struct shm_claim claim = {socket, request->ends.own, request->reuses_address,
                                    request->reuses_port};
    shm_ports_expire(&other->shm->ports, kernel_monotonic(other->env));
    return shm_address_is_any(request->ends.peer.address)
               ? shm_claim_is_taken(other->shm, &claim)
               : shm_claim_blocks_connection(other->shm, socket, &request->ends);
}

static bool has_server(const struct shm *shm, uint32_t transport)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (socket->state != SOCKET_FREE && socket->transport == transport &&
            socket->inet.is_port_bound && !socket->inet.is_port_automatic) {
            return true;
        }
    }
    return false;
}

bool siblings_answer(struct process *process, const struct shm_neighbor_request *request)
{
    SHM_ASSERT(request->socket < SHM_SOCKETS);
    bool is_found = false;
    uint32_t at = 0;
    for (struct process *other;
         (other = next_container(process, process->env->self, &at)) != NULL;) {
        if (other != process && !is_found) {
            is_found = request->op == NEIGHBOR_LIST
                           ? has_server(other->shm, request->transport)
                           : excludes(other, &process->shm->net.socket[request->socket], request);
        }
    }
    if (is_found && request->op == NEIGHBOR_LIST) {
        siblings_report(process, "a program listed the sockets in /proc/net, which lacks those of "
                                 "the pod's other containers");
    }
    return is_found;
}

void siblings_share_settings(struct process *process)
{
    const struct sysctls *settings = &process->shm->settings;
    uint32_t at = 0;
    for (struct sq_env *env;
         (env = networks_container(process->env, process->env->self, at++)) != NULL;) {
        kept_state_set_settings(env, settings);
        if (env != process->env && running_process(env) != NULL) {
            process_of(env)->shm->settings = *settings;
        }
    }
}

/* A segment outlives its container. One that is marked for removal ends with it. */
static bool has_segment(struct sq_env *env, const struct shm_neighbor_request *request)
{
    const struct process *process = running_process(env);
    const struct shm_segment *all =
        process != NULL ? process->shm->files.segment : kept_state_of(env)->segments;
    for (uint32_t i = 0; all != NULL && i < SHM_SEGMENTS; i++) {
        if (all[i].file != 0 && (process != NULL || (all[i].mode & SHM_DEST) == 0) &&
            (request->op == NEIGHBOR_SEGMENT_KEY ? all[i].key : all[i].id) == request->segment) {
            return true;
        }
    }
    return false;
}

void siblings_check_segment(struct process *process, const struct shm_neighbor_request *request)
{
    uint32_t at = 0;
    for (struct sq_env *env;
         (env = networks_container(process->env, process->env->self, at++)) != NULL;) {
        if (env != process->env && has_segment(env, request)) {
            program_interfere(process->env, INTERFERENCE_SHARED_IPC,
                              "a program looked for the System V segment of another container of "
                              "its pod, in the group");
        }
    }
}
