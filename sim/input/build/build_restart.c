/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the supervisor policy that restarts a process after it exits (system.host.restart). */
#include "sim/input/build/build.h"

#include "sim/input/language.h"

#define POLICY_ALWAYS 2 /* index among the choices of `policy` */

static const struct schema_key restart_keys[] = {
    {.name = "policy",
     .type = SCHEMA_CHOICE,
     .choices = "never|on-failure|always|unless-stopped",
     .initial = "on-failure",
     .description = "Whether the supervisor restarts a dead process. If 'system.host' turns "
                    "restarts on for all nodes, a group of nodes can opt out with 'never'. "
                    "'always' and 'unless-stopped' also restart a one-shot program that has "
                    "completed, and a container that has exited with status 0",
     .example = "never"},
    {.name = "delay",
     .type = SCHEMA_DURATION,
     .initial = "100ms",
     .min = 1,
     .max = DAY,
     .description = "Delay before a dead process is restarted (systemd: RestartSec=)",
     .example = "10s"},
    {.name = "maxDelay",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = DAY,
     .description =
         "Maximum restart delay. If 'maxDelay' is set, the delay doubles with each restart, up to "
         "'maxDelay'. The delay resets once a process has run for 'resetAfter'. Kubernetes "
         "works this way, with delays from 10s to 5m. Default: a constant delay",
     .example = "5m"},
    {.name = "resetAfter",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = DAY,
     .description = "Uptime after which a growing restart delay returns to 'delay'. Docker uses "
                    "10s. Default: twice 'maxDelay'",
     .example = "10s"},
    {.name = "maxRetries",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000,
     .description = "Maximum number of restarts by the supervisor, as in Docker's 'on-failure:N'. "
                    "The count resets when a fault restarts the node. Default: no maximum",
     .example = "3"},
    {.name = "limit",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .initial = "5",
     .min = 1,
     .max = 1000000,
     .description =
         "Maximum number of times that a process may start within the time window 'interval'. "
         "Every start counts, including the first start and restarts after injected faults. A "
         "process that exceeds the limit on starts is not restarted (systemd: StartLimitBurst=)",
     .example = "unlimited"},
    {.name = "interval",
     .type = SCHEMA_DURATION,
     .initial = "10s",
     .min = 1,
     .max = DAY,
     .description =
         "Time window in which the starts of a process are counted toward the maximum that 'limit' "
         "sets. The window opens when the process starts (systemd: StartLimitIntervalSec=)",
     .example = "30s"},
};
const struct schema_object restart_object = OBJECT("restart", restart_keys);

void build_restart(struct build *build, struct view view, struct spec_restart *restart)
{
    const int64_t limit = view_number(view, "limit", SCHEMA_WORD);
    const int64_t delay_ns = view_number(view, "delay", 1);
    *restart = (struct spec_restart){
        .is_on = view.node != NULL && view_number(view, "policy", 0) != 0,
        .is_never = view.node != NULL && view_number(view, "policy", 0) == 0,
        .delay_ns = delay_ns,
        .delay_max_ns = view_number(view, "maxDelay", delay_ns),
        .limit = limit == SCHEMA_WORD ? 0 : (uint32_t)limit,
        .interval_ns = view_number(view, "interval", 1),
        .is_always = view.node != NULL && view_number(view, "policy", 0) >= POLICY_ALWAYS,
        .reset_ns = view_number(view, "resetAfter", 0),
        .retries_max = (uint32_t)view_number(view, "maxRetries", 0),
    };
    if (restart->delay_max_ns < delay_ns) {
        build_complain(build, view, "maxDelay", MISTAKE_REVERSED_RANGE,
                       "'maxDelay' is shorter than 'delay'");
    }
}
