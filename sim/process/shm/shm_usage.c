/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The load average follows Linux's kernel/sched/loadavg.c. */
#include "sim/process/shm/shm_usage.h"

#include "sim/process/shm/shm.h"

#define SAMPLE_NS INT64_C(5004000000) /* 5 s and a tick, so that it follows no periodic job */
#define LOAD_ONE  (UINT64_C(1) << LOAD_SHIFT)

/* A delayed thread computes, is in a busy loop, or is stalled. The workers of asynchronous I/O
 * stand for requests, which Linux does not count. */
struct shm_activity shm_activity_of(const struct shm *shm)
{
    struct shm_activity activity = {0, 0};
    uint32_t computing = 0;
    uint32_t due = 0;
    for (uint32_t slot = 0; slot < shm->threads; slot++) {
        const struct shm_thread *thread = &shm->thread[slot];
        if (!shm_is_visible(thread) || thread->is_stopped != 0) {
            continue;
        }
        computing += thread->state == THREAD_DELAYED;
        if (thread->state != THREAD_BLOCKED || thread->is_spinning) {
            activity.running++;
        } else if (thread->awaits_disk != 0) {
            activity.blocked++;
        } else {
            due += shm_is_due(shm, thread);
        }
    }
    /* With a free CPU, such a thread has only just become due. */
    activity.running += shm->compute.is_full || computing >= shm->files.cpus ? due : 0;
    return activity;
}

void shm_load_sample(struct shm_load *load, int64_t now_ns, uint32_t active)
{
    static const uint64_t decays[LOAD_AVERAGES] = {1884, 2014, 2037};
    const uint64_t target = active * LOAD_ONE;
    for (; load->sample_ns <= now_ns; load->sample_ns += SAMPLE_NS) {
        for (uint32_t i = 0; i < LOAD_AVERAGES; i++) {
            const uint64_t sum = (load->average[i] * decays[i]) + (target * (LOAD_ONE - decays[i]));
            load->average[i] = (sum + (target >= load->average[i] ? LOAD_ONE - 1 : 0)) / LOAD_ONE;
        }
    }
}

void shm_load_advance(struct shm *shm, int64_t now_ns)
{
    if (shm->load.sample_ns == 0) { /* the node starts */
        shm->load.sample_ns = now_ns + SAMPLE_NS;
    } else if (shm->load.sample_ns <= now_ns) {
        const struct shm_activity activity = shm_activity_of(shm);
        shm_load_sample(&shm->load, now_ns, activity.running + activity.blocked);
    }
}
