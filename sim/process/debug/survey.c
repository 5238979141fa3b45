/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A handler of a fault often prints a report and then ends the process, as in Go. Other
 * faults are normal, as in a JVM. A fault therefore counts only if an end soon follows it. */
#include "sim/process/debug/survey.h"

#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/process/shm/shm_signal.h"

#include <stdlib.h>
#include <sys/wait.h>

#define ENDS_MAX  (1U << 20)
#define RECENT_NS NS_PER_S /* from a cause to its effect */

bool survey_matches(const struct shm_process *process, const char *wanted)
{
    const char *slash = strrchr(process->program, '/');
    if (strspn(wanted, "0123456789") == strlen(wanted)) {
        return process->pid == strtoll(wanted, NULL, 10);
    }
    return strcmp(process->name, wanted) == 0 || strcmp(process->program, wanted) == 0 ||
           (slash != NULL && strcmp(slash + 1, wanted) == 0);
}

void survey_init(struct survey *survey, const char *process)
{
    *survey = (struct survey){.process = process, .hang = {.node = SQ_NODE_NONE}};
    vec_init(&survey->ends, sizeof(struct survey_point), ENDS_MAX);
}

void survey_release(struct survey *survey)
{
    vec_release(&survey->ends);
}

static const struct survey_point *find_fault(const struct survey *survey,
                                             const struct survey_point *end)
{
    for (uint64_t age = 1; age <= SURVEY_FAULTS && age <= survey->fault_count; age++) {
        const struct survey_point *fault =
            &survey->faults[(survey->fault_count - age) % SURVEY_FAULTS];
        if (fault->node == end->node && fault->life == end->life && fault->pid == end->pid &&
            (fault->tid == end->tid || fault->signal == end->signal) &&
            llabs(end->time_ns - fault->time_ns) <= RECENT_NS) {
            return fault;
        }
    }
    return NULL;
}

static void add_end(struct survey *survey, struct survey_point end, int status, bool is_wanted)
{
    end.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    const bool has_failed = end.signal != 0 ? shm_is_crash_signal(end.signal) : status != 0;
    const struct survey_point *fault = has_failed ? find_fault(survey, &end) : NULL;
    end.is_crash = fault != NULL || shm_is_crash_signal(end.signal);
    end.number = fault != NULL ? fault->number : end.number;
    if ((end.is_crash || is_wanted) && survey->ends.count < ENDS_MAX) {
        vec_append(&survey->ends, &end);
    }
}

void survey_on_report(struct survey *survey, struct process *process, uint64_t number)
{
    const struct shm *shm = process->shm;
    const struct shm_report *report = &shm->debug.report;
    const struct node *node = node_of(process->env);
    const struct shm_process *own = &shm->process[shm->thread[report->slot].process];
    const struct survey_point point = {.number = number,
                                       .node = node->index,
                                       .life = node->life,
                                       .pid = own->pid,
                                       .tid = shm->thread[report->slot].tid,
                                       .signal = (int)report->value,
                                       .time_ns = world_now(node->world),
                                       .event = world_event(node->world)};
    if (own->auxiliary_vector == 0 ||
        (survey->process != NULL && !survey_matches(own, survey->process))) {
        return;
    }
    if (report->kind == REPORT_FAULT) {
        survey->faults[survey->fault_count++ % SURVEY_FAULTS] = point;
    } else if (report->kind == REPORT_END) {
        add_end(survey, point, (int)report->value,
                survey->process != NULL || own->pid == shm->main_pid);
    }
}

void survey_on_running(struct survey *survey, struct process *process, int64_t length_ns)
{
    const struct node *node = node_of(process->env);
    struct survey_hang *hang = &survey->hang;
    const uint64_t calls = __atomic_load_n(&process->shm->calls, __ATOMIC_SEQ_CST);
    const bool continues = length_ns != 0 && hang->calls == calls;
    *hang = (struct survey_hang){node->index, world_event(node->world), calls,
                                 (continues ? hang->length_ns : 0) + length_ns};
}

/* A crash of a child explains more than the exit of the shell that has started it. */
uint64_t survey_find_crash(const struct survey *survey, const struct debugger_failure *failure)
{
    const struct survey_point *found = NULL;
    for (uint32_t i = 0; i < survey->ends.count; i++) {
        const struct survey_point *end = vec_at(&survey->ends, i);
        const bool is_recent =
            end->event <= failure->event && llabs(failure->time_ns - end->time_ns) <= RECENT_NS;
        const bool has_crash = found != NULL && found->is_crash && found->life == end->life;
        if (end->node == failure->node && is_recent &&
            (end->is_crash || (failure->is_exit && !has_crash))) {
            found = end;
        }
    }
    return found != NULL ? found->number : 0;
}
