/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Readiness alone does not prove that initialization is over. The entrypoints of PostgreSQL, MySQL
 * and MongoDB run a temporary server, which passes the usual health checks. That server listens
 * only on a Unix socket or on the loopback interface. */
#include "sim/process/deploy/trial.h"

#include "sim/base/units.h"
#include "sim/host/program/first_boot.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/startup.h"
#include "sim/process/host/images.h"

#define SERVING_NS NS_PER_S /* for which a program must listen before it is stopped */

[[noreturn]] static void park(struct sq_env *env)
{
    for (;;) {
        env->fiber->park(env);
    }
}

const char *trial_refuse(const struct spec_program *options)
{
    return options->cache_first_boot == SPEC_FIRST_BOOT_TRUE && options->setup.count > 0
               ? "cacheFirstBoot: the option 'setup' already prepares the disk; remove one of them"
               : NULL;
}

/* A program without any sign of a server may be a workload, whose trial would be slow. */
static bool may_serve(const struct spec_program *options)
{
    const struct pack *image = images_root(options);
    return options->ready.count > 0 || options->healthcheck.is_declared ||
           (image != NULL &&
            (image->config.ports.count > 0 || image->config.health_test.count > 0));
}

void trial_begin(struct process *process)
{
    struct sq_env *env = process->env;
    const char *reason = NULL;
    if (process->is_client || process->has_console) {
        reason = "squall drives the node's program";
    } else if (lifecycle_has_shared_volume(env)) {
        reason = "the node has a shared volume";
    } else if (!first_boot_is_demanded(env) && !may_serve(program_options(env))) {
        reason = "the node has no exposed port and no readiness condition";
    }
    if (reason != NULL) {
        first_boot_decline(env, reason);
        park(env);
    }
}

static bool is_serving(const struct shm *shm)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (socket->state == SOCKET_LISTENING && shm_is_tcp(socket) &&
            !shm_address_is_loopback(socket->inet.own.address)) {
            return true;
        }
    }
    return false;
}

bool trial_is_due(struct process *process, sq_time *serving_ns)
{
    struct sq_env *env = process->env;
    const sq_time now_ns = env->clock->monotonic(env);
    if (startup_is_late(env)) {
        first_boot_decline(
            env, process->stop_signal != 0
                     ? "the node did not stop on its stop signal"
                     : "the node did not listen on a TCP port that other nodes can reach");
        return false;
    }
    *serving_ns = !is_serving(process->shm) ? 0 : *serving_ns != 0 ? *serving_ns : now_ns;
    const bool is_due =
        process->stop_signal == 0 && *serving_ns != 0 && now_ns - *serving_ns >= SERVING_NS;
    if (is_due && first_boot_is_abrupt()) {
        trial_end(process, true);
    }
    return is_due;
}

void trial_end(struct process *process, bool is_orderly)
{
    if (is_orderly) {
        startup_ready(process->env);
    } else {
        first_boot_decline(process->env, "the node did not stop cleanly");
    }
    park(process->env);
}
