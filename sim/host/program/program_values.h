/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives the client protocols the values that they write, and checks the invariant process.values
 * for those that they read (sim/client/values.h). A protocol must send each value that it gets. */
#ifndef SQUALL_SIM_PROGRAM_VALUES_H
#define SQUALL_SIM_PROGRAM_VALUES_H

#include "sim/client/values.h"

/* In the history, this number stands for a corrupt value that has none. No load writes it. */
#define PROGRAM_VALUE_UNREADABLE UINT64_C(999999999999999)

/* The value of a step for Redis, PostgreSQL or etcd, padded to `size` bytes. */
struct value program_value_padded(struct sq_env *env, const struct sq_step *step, uint32_t size);
/* The same for an own client or an HTTP request. False: the step's load sends bare numbers. */
bool program_value_as_text(struct sq_env *env, const struct sq_step *step, struct value *value);
/* True if any load has `valueFormat: text`. */
bool program_values_have_text(struct sq_env *env);
/* True for a write that deletes its key. */
bool program_value_is_delete(struct sq_env *env, const struct sq_step *step);
/* True if the text holds a value with random letters. */
bool program_value_is_within(const char *text);
/* Checks the bytes that a read of the key has returned, and sets the number for the history.
 * False: they are foreign data without a number. */
bool program_value_read(struct sq_env *env, uint64_t key, struct sq_buffer bytes, uint64_t *number);
/* The same for a valid JSON value, which must be a string or an integer. `server` is the node from
 * which an own client has read it, or NULL. */
bool program_value_read_json(struct sq_env *env, const char *server, uint64_t key, const char *json,
                             uint64_t *number);

#endif
