/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Records where the processes of a run crash or hang, such that a rerun can stop there. */
#ifndef SQUALL_PROCESS_DEBUG_SURVEY_H
#define SQUALL_PROCESS_DEBUG_SURVEY_H

#include "sim/base/vec.h"
#include "sim/process/debug/debugger.h"
#include "sim/process/host/process.h"

#define SURVEY_FAULTS 64

/* A REPORT_FAULT or a REPORT_END. */
struct survey_point {
    uint64_t number; /* among all reports of the run, from 1 */
    sq_node node;
    uint32_t life;
    int32_t pid;
    int32_t tid;
    int signal; /* 0: the process has exited */
    bool is_crash;
    int64_t time_ns;
    uint64_t event;
};

/* The latest stretch in which a node ran without a system call. */
struct survey_hang {
    sq_node node;
    uint64_t event;
    uint64_t calls;
    int64_t length_ns; /* of real time; 0: it was short */
};

struct survey {
    const char *process;                       /* only its ends count; NULL: those of any process */
    struct survey_point faults[SURVEY_FAULTS]; /* a ring */
    uint64_t fault_count;
    struct vec ends; /* struct survey_point; `number` is that of the fault, if one caused the end */
    struct survey_hang hang;
};

/* True if the process has this pid, name or executable. */
bool survey_matches(const struct shm_process *process, const char *wanted);

void survey_init(struct survey *survey, const char *process);
void survey_release(struct survey *survey);
void survey_on_report(struct survey *survey, struct process *process, uint64_t number);
/* The node has run for this much longer. 0: its turn begins. */
void survey_on_running(struct survey *survey, struct process *process, int64_t length_ns);
/* The number of the report at which the failure began, or 0. */
uint64_t survey_find_crash(const struct survey *survey, const struct debugger_failure *failure);

#endif
