/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model's side of sim/host/program/operator.h: operator commands and orderly stops.
 * Also decides whether the exit of a program violates process.runs. */
#ifndef SQUALL_PROCESS_OPERATE_H
#define SQUALL_PROCESS_OPERATE_H

#include "sim/process/host/process.h"

/* Returns NULL if the options are valid, else the reason. The text is valid until the next call. */
const char *operate_refuse(const struct spec_program *options);
/* The part of operate_refuse that needs no installed program. */
const char *operate_check_options(const struct spec_program *options);
/* Call at boot, before anything reads the option `command`. */
void operate_begin(struct process *process);
void operate_read_line(struct process *process, const char *line);
/* Handles the incomplete lines of a node that goes down, or whose run ends. */
void operate_end(struct sq_env *env);
/* Ends the node, whose program has ended. */
[[noreturn]] void operate_exit(struct process *process);
/* Sends the stop signal, and runs the program. Call it on the main fiber. */
void operate_stop(struct sq_env *env, void *unused);

#endif
