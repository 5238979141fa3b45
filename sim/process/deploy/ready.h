/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `ready` and `readyAfterRestart`: tests a node until all its conditions hold, during
 * the startup phase of a run (sim/host/program/startup.h) and after a restart
 * (sim/host/program/operator_ready.h).
 */
#ifndef SQUALL_PROCESS_READY_H
#define SQUALL_PROCESS_READY_H

#include "sim/host/program/operator.h"
#include "sim/process/host/process.h"

/* Starts the tests, if this start of the node must become ready. */
void ready_begin(struct process *process);
/* The program has logged a line. */
void ready_see_line(struct process *process, const char *line);
#define READY_NAME_SIZE 160
/* Writes the node's name as the subject of a sentence, with a group that waits for it, if any. */
void ready_name_waiter(struct sq_env *env, char *text, size_t size);
/* Reports a violation that consists of `what` and the node's last lines of output. In the startup
 * phase, it also ends the run. `refusal` is a verdict of blame.h. */
void ready_fail(struct process *process, const char *what, struct signature_program cause,
                const char *refusal);

/* The member `report` of struct pod_ops. */
void ready_report_pod(struct sq_env *env, const char *what, struct signature signature);

/* The members of struct operator_ops. */
struct operator_readiness ready_observe(struct sq_env *env);
bool ready_is_listening(struct sq_env *env);
void ready_list_ports(struct sq_env *env, void (*on_port)(void *context, uint16_t port),
                      void *context);
void ready_report_timeout(struct sq_env *env);
void ready_run_command(struct sq_env *env, void *unused);

#endif
