/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/hang.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/startup.h"
#include "sim/process/host/process.h"
#include "sim/process/host/stack/inspect.h"

#include <stdio.h>

/* A garbage collector's system calls move the clock a little. */
#define STANDSTILL_NS   (10 * NS_PER_MS)
#define POSSIBLE_NS     (250 * NS_PER_MS)
#define PATIENCE_NS_MIN (5 * NS_PER_S)
/* Of time.cpuLimit, so that raising that limit also permits a long computation. */
#define PATIENCE_PARTS 20

bool hang_is_possible(const struct process *process)
{
    return process->hang.cpu_ns >= POSSIBLE_NS;
}

bool hang_is_likely(const struct process *process)
{
    const int64_t earlier_ns = program_cpu_use(process->env).used_ns - process->hang.cpu_ns;
    return process->hang.cpu_ns > earlier_ns;
}

bool hang_watch(struct process *process, int64_t used_ns)
{
    struct sq_env *env = process->env;
    struct hang_watch *watch = &process->hang;
    const int64_t now_ns = __atomic_load_n(&process->shm->now_ns, __ATOMIC_SEQ_CST);
    const bool has_moved = now_ns - watch->since_ns > STANDSTILL_NS;
    watch->since_ns = has_moved ? now_ns : watch->since_ns;
    watch->cpu_ns = has_moved ? 0 : watch->cpu_ns + used_ns;
    if (!hang_is_possible(process) ||
        __atomic_load_n(&process->shm->holder, __ATOMIC_SEQ_CST) == SHM_THREADS) {
        return true;
    }
    if (!watch->is_announced) {
        char text[128];
        (void)snprintf(text, sizeof(text), "%.63s is computing, and virtual time has stalled",
                       env->name);
        startup_show_progress(env, text);
        watch->is_announced = true;
    }
    const int64_t patience_ns =
        max_i64(program_cpu_use(env).limit_ns / PATIENCE_PARTS, PATIENCE_NS_MIN);
    if (watch->cpu_ns < patience_ns || !hang_is_likely(process) || !program_has_had_fault(env)) {
        return true;
    }
    program_spend_cpu_limit(env);
    return false;
}

void hang_end_turn(struct process *process)
{
    if (process->hang.is_announced) {
        startup_show_progress(process->env, "");
        process->hang.is_announced = false;
    }
}

/* The signature names no function, because a loop may span several. */
void hang_record(struct process *process, const void *data)
{
    struct sq_env *env = process->env;
    uint32_t slot = 0;
    char text[192];
    memcpy(&slot, data, sizeof(slot));
    inspect_loop(process, slot);
    (void)snprintf(text, sizeof(text),
                   "%.63s " PHRASE_ENDLESS_LOOP
                   ": its state repeats, and it has no other thread or timer",
                   env->name);
    lifecycle_on_failure(env);
    program_violate(
        env, text,
        signature_of_program(&(struct signature_program){.phrase = PHRASE_ENDLESS_LOOP}));
}
