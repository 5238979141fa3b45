/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/recording.h"

#include "sim/base/cpu_recording.h"
#include "sim/base/hash.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/program.h"

/* The segment at the start counts as full, so the first slice asks for a real one. */
void recording_begin(struct process *process)
{
    const struct spec_program *program = program_options(process->env);
    struct shm_recording *recording = &process->shm->recording;
    if (!program->measures_cpu) {
        return;
    }
    SHM_ASSERT(process->segment == NULL && program->cpu_speed > 0);
    recording->is_on = true;
    recording->is_preemptive = cpu_recording_is_preemptive();
    recording->scale = (uint64_t)RECORDING_SCALE_ONE * SPEC_SPEED_ONE / program->cpu_speed;
    if (program->cpu_reference_ns > 0) {
        SHM_ASSERT(cpu_recording_host_ns() > 0);
        recording->scale = recording->scale * (uint64_t)program->cpu_reference_ns /
                           (uint64_t)cpu_recording_host_ns();
    }
    recording->segment.size = CPU_SEGMENT_BYTES;
    recording->segment.key =
        hash_mix(hash_mix(hash_text(process->env->name), process->env->incarnation),
                 hash_mix(program_boot_seed(process->env), program->cpu_speed));
}

/* Another run from the same snapshot may have extended the segment. */
void recording_before_turn(struct process *process)
{
    struct cpu_segment *copy = &process->shm->recording.segment;
    if (process->segment != NULL && process->segment->slices != copy->slices) {
        SHM_ASSERT(process->segment->key == copy->key && process->segment->slices > copy->slices);
        *copy = *process->segment;
    }
}

void recording_after_turn(struct process *process)
{
    if (process->segment != NULL) {
        struct shm_misorder *misorder = &process->shm->compute.misorder;
        cpu_recording_extend(process->segment, &process->shm->recording.segment);
        backlog_on_measured_turn(process->env);
        backlog_add_misorder(process->env, COMPUTATION_INTERRUPT_MAX, misorder->late_ns);
        backlog_add_misorder(process->env, COMPUTATION_DEADLINES, misorder->deadlines);
        backlog_add_misorder(process->env, COMPUTATION_EARLY_MAX, misorder->early_ns_max);
        backlog_add_misorder(process->env, COMPUTATION_EARLY, misorder->early_ns);
        backlog_add_misorder(process->env, COMPUTATION_EARLY_SENDS, misorder->early_sends);
        backlog_add_misorder(process->env, COMPUTATION_SKIPPED, misorder->skipped_ns);
        backlog_add_misorder(process->env, COMPUTATION_OVERLAPS, misorder->overlaps);
        *misorder = (struct shm_misorder){0};
    }
}

bool recording_change_segment(struct process *process)
{
    struct shm_recording *recording = &process->shm->recording;
    recording_after_turn(process);
    process->segment = cpu_recording_segment(recording->next_key);
    if (process->segment == NULL) {
        return false;
    }
    recording->segment = *process->segment;
    recording->slice = recording->gap = recording->at = 0;
    return true;
}
