/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Engine services for the built-in model whose nodes are real processes of the host. */
#ifndef SQUALL_SIM_PROGRAM_H
#define SQUALL_SIM_PROGRAM_H

#include "sim/base/signature.h"
#include "squall.h"

struct spec_program;

/* Counts real CPU time of a node's processes toward time.cpuLimit. False: the limit is exceeded,
 * and the run ends after the current event. */
bool program_charge_cpu(struct sq_env *env, int64_t ns);
struct program_cpu_use {
    int64_t used_ns; /* by all programs of the run */
    int64_t limit_ns;
};
struct program_cpu_use program_cpu_use(struct sq_env *env);
/* Ends the run after the current event, as if it had reached time.cpuLimit. */
void program_spend_cpu_limit(struct sq_env *env);
/* True if squall's own CPU time is near the limit, so that program_charge_cpu should not wait. */
bool program_is_cpu_due(struct sq_env *env);
/* In a fiber: spends simulated CPU time for a thread of a program. `slot` is the thread's index
 * among the node's threads, and `id` tells it from earlier threads with that index. */
void program_work(struct sq_env *env, int64_t ns, uint32_t slot, int32_t id);
/* The node's programs have incurred these costs (sim/spec/cpu_cost.h). */
void program_pay(struct sq_env *env, uint32_t costs);
/* The node has used as much of `cpuQuota` as it gets in this time. */
void program_use_quota(struct sq_env *env, int64_t ns);
/* The CPU time that a message costs the node. It is 0 for a program with its own costs. */
int64_t program_message_cost_ns(struct sq_env *env);
/* The virtual time of the run, which no clock fault changes. */
sq_time program_now(struct sq_env *env);
/* The seed of the run until time 0. */
uint64_t program_boot_seed(struct sq_env *env);
/* How often the node has been paused in this run. */
uint32_t program_pauses(struct sq_env *env);
/* The name of any node of the system; NULL: there is no such node. */
const char *program_node_name(const struct sq_env *env, sq_node node);
/* The latest IPv4 address of any node, in host order (sim/base/node_address.h). A node gets a new
 * address only when it boots. */
uint32_t program_node_address(const struct sq_env *env, sq_node node);
/* How many new addresses the node has had. */
uint32_t program_address_generation(const struct sq_env *env, sq_node node);
/* False if the node is a spare, or has left its cluster. */
bool program_is_member(const struct sq_env *env, sq_node node);
/* True for a container of a pod, unless it is running its `setup`. */
bool program_is_in_pod(struct sq_env *env);
/* The options of any node, with their placeholders. NULL: it runs no program. */
const struct spec_program *program_node_options(const struct sq_env *env, sq_node node);
/* The model of a node that runs no program; NULL: it runs one. */
const char *program_other_model(const struct sq_env *env, sq_node node);

#define PROGRAM_ESCAPED_SIZE(size) (4 * (size) + 1)
/* Copies a program's output as a string that is safe on a terminal: control characters other than
 * tabs, and malformed UTF-8, become \xNN. `out` has PROGRAM_ESCAPED_SIZE(size) bytes. */
void program_escape(const char *data, size_t size, char *out);
/* Adds an escaped line to the node's log. */
void program_print(struct sq_env *env, const char *line);

/* Copies the start of a file on the node's disk, without any effect on the run. Returns the size of
 * the file, or 0 if there is none. The path is relative to the disk's root. */
size_t program_peek_file(struct sq_env *env, const char *path, void *data, size_t size);

/* False while the nodes of a finished run are removed. Their options may be gone by then. */
bool program_is_observed(struct sq_env *env);
/* Hits a probe without triggering the faults that wait for it. */
void program_count_probe(struct sq_env *env, const char *name);

/* Report a violation of process.runs. program_fail also crashes the node. */
void program_violate(struct sq_env *env, const char *text, struct signature signature);
[[noreturn]] void program_fail(struct sq_env *env, const char *text, struct signature signature);

#endif
