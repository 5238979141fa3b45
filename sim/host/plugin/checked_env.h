/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of struct sq_env for plugins. They check each argument before it reaches the engine,
 * whose assertions are about squall's own code. An invalid argument crashes the calling node, with
 * a message that names the call. Built-in models use the engine's tables directly. */
#ifndef SQUALL_SIM_CHECKED_ENV_H
#define SQUALL_SIM_CHECKED_ENV_H

#include "squall.h"

/* The engine's tables (env.c). The other members are zero. */
extern const struct sq_env env_unchecked;
extern const struct sq_env checked_env;

#endif
