/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ticks and thresholds of probes, after the kubelet's prober/worker.go. A probe ticks at a
 * fixed rate from the creation of its pod. A tick that comes during a run waits for its end. */
#include "sim/host/pod/pod_state.h"

#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"

static const struct {
    const char *name;
    const char *cause; /* of a kill */
} kinds[SPEC_PROBE_KINDS] = {
    [SPEC_PROBE_STARTUP] = {"startup", PHRASE_STARTUP_PROBE},
    [SPEC_PROBE_READINESS] = {"readiness", NULL},
    [SPEC_PROBE_LIVENESS] = {"liveness", PHRASE_LIVENESS_PROBE},
};

static struct spec_entries settings_of(const struct container *container, enum spec_probe_kind kind)
{
    return spec_probe_of(container->node->program, kind);
}

static void set_ready(struct container *container, bool is_ready)
{
    struct sq_env *env = &container->node->env;
    if (container->is_ready == is_ready) {
        return;
    }
    container->is_ready = is_ready;
    container_log(container, LOG_KUBELET, "the container is %s", is_ready ? "ready" : "not ready");
    env->trace->sometimes(env, is_ready ? "process.healthy" : "process.unhealthy");
    if (is_ready) {
        container->ops->on_ready(env);
        pod_watch_on_step(container);
    }
}

/* The kubelet now triggers the readiness probe, which moves its ticks. */
static void set_started(struct container *container)
{
    container->has_started = true;
    container->has_initialized |= container->kind == SPEC_CONTAINER_SIDECAR;
    container->probes[SPEC_PROBE_READINESS].tick_ns = pod_now(container->node->world);
    if (container->kind != SPEC_CONTAINER_INIT &&
        settings_of(container, SPEC_PROBE_READINESS).count == 0) {
        set_ready(container, true);
    }
}

void pod_probes_begin(struct container *container)
{
    if (settings_of(container, SPEC_PROBE_STARTUP).count == 0) {
        set_started(container);
    }
}

/* -------------------------------------------------------------------------------------- results */

static void take_effect(struct container *container, enum spec_probe_kind kind)
{
    struct pod_probe *probe = &container->probes[kind];
    struct sq_env *env = &container->node->env;
    const bool has_failed = probe->result == POD_FAILURE;
    if (has_failed && probe->action.excuse != NULL &&
        (kind != SPEC_PROBE_READINESS || container->is_ready)) {
        program_violate(env, probe->text,
                        program_sign_refusal("failed a probe that", probe->action.excuse));
    }
    if (kind == SPEC_PROBE_READINESS) {
        /* The change makes the kubelet sync the pod, which triggers the probe if it has failed. */
        if (has_failed && container->is_ready && container->step == CONTAINER_RUNNING) {
            probe->tick_ns = pod_now(container->node->world);
            pod_watch_on_unready(container);
        }
        set_ready(container, !has_failed);
    } else if (has_failed) {
        probe->streak = 0;
        env->trace->sometimes(env, "process.unhealthy");
        container_kill(container, kinds[kind].cause, &probe->action);
    } else if (kind == SPEC_PROBE_STARTUP) {
        probe->streak = 0;
        container_log(container, LOG_KUBELET, "the startup probe has succeeded");
        set_started(container);
    }
}

/* The other probes then keep the pod from becoming ready, but this one would just never kill. */
static void report_error(const struct container *container, enum spec_probe_kind kind)
{
    struct world *world = container->node->world;
    const char *text = container->probes[kind].text;
    container_log(container, LOG_KUBELET, "the %s probe does not count, because it %s",
                  kinds[kind].name, text);
    if (kind == SPEC_PROBE_LIVENESS && !container->probes[kind].action.awaits_body) {
        notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, container->node->index, "livenessProbe",
                  arena_printf(&world->arena, "the liveness probe could not run: it %s", text));
    }
}

static void report_success(const struct container *container, enum spec_probe_kind kind)
{
    const struct pod_probe *probe = &container->probes[kind];
    const struct spec_entries settings = settings_of(container, kind);
    const int64_t failures = probe->result == POD_FAILURE ? probe->streak : 0;
    const struct backlog_probe success = {
        .kind = kind == SPEC_PROBE_STARTUP                             ? BACKLOG_PROBE_STARTUP
                : kind == SPEC_PROBE_LIVENESS && !container->was_live  ? BACKLOG_PROBE_FIRST
                : !container->is_ready && kind == SPEC_PROBE_READINESS ? BACKLOG_PROBE_READY
                                                                       : BACKLOG_PROBE_LATER,
        .failures_left = spec_probe_number(settings, SPEC_PROBE_FAILURES) - failures - 1,
        .period_ns = spec_probe_number(settings, SPEC_PROBE_PERIOD),
        .timeout_ns = spec_probe_number(settings, SPEC_PROBE_TIMEOUT)};
    backlog_on_probe(&container->node->env, &success);
}

static void count_result(struct container *container, enum spec_probe_kind kind)
{
    struct pod_probe *probe = &container->probes[kind];
    const enum pod_result result = probe->action.result;
    const bool is_news = probe->latest != result || strcmp(probe->text, probe->action.text) != 0;
    const uint32_t threshold = (uint32_t)spec_probe_number(
        settings_of(container, kind),
        result == POD_SUCCESS ? SPEC_PROBE_SUCCESSES : SPEC_PROBE_FAILURES);
    if (result == POD_SUCCESS) {
        report_success(container, kind);
    }
    probe->latest = result;
    container->was_live |= kind == SPEC_PROBE_LIVENESS && result == POD_SUCCESS;
    if (result != POD_SUCCESS) {
        memcpy(probe->text, probe->action.text, sizeof(probe->text));
    }
    if (result == POD_ERROR) {
        if (is_news) {
            report_error(container, kind);
        }
        return;
    }
    probe->streak = probe->result == result ? probe->streak + 1 : 1;
    probe->result = result;
    if (result == POD_FAILURE && (probe->streak <= threshold || is_news)) {
        container_log(container, kind == SPEC_PROBE_READINESS ? LOG_KUBELET : LOG_FAILED_PROBE,
                      "the %s probe failed (%u of %u): it %s", kinds[kind].name,
                      min_u32(probe->streak, threshold), threshold, probe->text);
    }
    if (probe->streak >= threshold) {
        take_effect(container, kind);
    }
}

/* ---------------------------------------------------------------------------------------- ticks */

/* Only the readiness probe continues while the container is stopping. */
static bool applies(const struct container *container, enum spec_probe_kind kind)
{
    if (settings_of(container, kind).count == 0 || container->node->state == NODE_DOWN ||
        container->has_started == (kind == SPEC_PROBE_STARTUP)) {
        return false;
    }
    return container->step == CONTAINER_RUNNING ||
           (kind == SPEC_PROBE_READINESS && container_is_stopping(container));
}

static void skip_ticks(struct pod_probe *probe, struct spec_entries settings, int64_t until_ns)
{
    const int64_t period_ns = spec_probe_number(settings, SPEC_PROBE_PERIOD);
    if (probe->tick_ns < until_ns) {
        probe->tick_ns += (until_ns - probe->tick_ns + period_ns - 1) / period_ns * period_ns;
    }
}

static void sync_probe(struct container *container, enum spec_probe_kind kind)
{
    struct pod_probe *probe = &container->probes[kind];
    const struct spec_entries settings = settings_of(container, kind);
    const int64_t now_ns = pod_now(container->node->world);
    if (applies(container, kind) && !probe->is_ticking) {
        const int64_t delay_ns = spec_probe_number(settings, SPEC_PROBE_INITIAL_DELAY);
        skip_ticks(probe, settings, max_i64(now_ns, time_add(container->start_ns, delay_ns)));
        probe->is_ticking = true;
    }
    while (applies(container, kind)) {
        if (!probe->action.is_active) {
            if (!pod_has_reached(container->pod, probe->tick_ns)) {
                return;
            }
            skip_ticks(probe, settings, now_ns + 1);
            pod_action_begin(&probe->action, container->node,
                             &(struct pod_action_options){
                                 .handler = settings,
                                 .timeout_ns = spec_probe_number(settings, SPEC_PROBE_TIMEOUT)});
        }
        if (pod_action_poll(&probe->action) == POD_PENDING) {
            return;
        }
        if (applies(container, kind)) { /* the container may have ended during the run */
            count_result(container, kind);
        }
    }
    probe->is_ticking = false;
    pod_action_cancel(&probe->action);
}

void pod_probes_sync(struct container *container)
{
    for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        sync_probe(container, kind);
    }
}

int64_t pod_probes_allowance_ns(const struct container *container)
{
    int64_t total_ns = 0;
    for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        const struct spec_entries settings = settings_of(container, kind);
        const int64_t run_ns = max_i64(spec_probe_number(settings, SPEC_PROBE_PERIOD),
                                       spec_probe_number(settings, SPEC_PROBE_TIMEOUT));
        const int64_t runs = 1 + max_i64(spec_probe_number(settings, SPEC_PROBE_FAILURES),
                                         spec_probe_number(settings, SPEC_PROBE_SUCCESSES));
        if (settings.count > 0) {
            total_ns = time_add(total_ns, spec_probe_number(settings, SPEC_PROBE_INITIAL_DELAY));
            total_ns = time_add(total_ns, time_scale(run_ns, runs, 1));
        }
    }
    return total_ns;
}
