/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_pod.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <arpa/inet.h>

#define PROBE_NS_MAX     (86400 * NS_PER_S)
#define PROBE_COUNT_MAX  1000000
#define PROBE_TEXT_BYTES 2000

/* --------------------------------------------------------------------------------------- probes */

#define TIME(least) .type = SCHEMA_DURATION, .min = (least), .max = PROBE_NS_MAX
#define RESULTS     .type = SCHEMA_COUNT, .min = 1, .max = PROBE_COUNT_MAX

static const struct schema_key probe_keys[] = {
    [SPEC_PROBE_COMMAND] = {.name = "command",
                            .form = SCHEMA_ONE_OR_MANY,
                            .type = SCHEMA_TEXT,
                            .description = "Program and arguments that run in the container, "
                                           "without a shell. The status 0 is a success",
                            .example = "[redis-cli, ping]"},
    [SPEC_PROBE_PATH] = {.name = "path",
                         .type = SCHEMA_TEXT,
                         .description = "Path of an HTTP GET request to 'port'. The statuses from "
                                        "200 to 399 are a success",
                         .example = "/healthz"},
    [SPEC_PROBE_HOST] = {.name = "host",
                         .type = SCHEMA_TEXT,
                         .description =
                             "A loopback address or 'localhost'. As in Kubernetes, it means the "
                             "machine and not the pod, so the connection is refused",
                         .example = "127.0.0.1"},
    [SPEC_PROBE_HEADERS] = {.name = "headers",
                            .form = SCHEMA_ONE_OR_MANY,
                            .type = SCHEMA_TEXT,
                            .description = "Headers of the HTTP request, each as 'NAME: VALUE'",
                            .example = "['Host: shop.example']"},
    [SPEC_PROBE_PORT] = {.name = "port",
                         .type = SCHEMA_COUNT,
                         .min = 1,
                         .max = UINT16_MAX,
                         .description = "TCP port. Without 'path', a connection is a success",
                         .example = "8080"},
    [SPEC_PROBE_INITIAL_DELAY] = {.name = "initialDelay",
                                  TIME(0),
                                  .initial = "0s",
                                  .description = "Time without probes after each start",
                                  .example = "30s"},
    [SPEC_PROBE_PERIOD] = {.name = "period",
                           TIME(NS_PER_MS),
                           .initial = "10s",
                           .description = "Time from the start of one probe to that of the next",
                           .example = "5s"},
    [SPEC_PROBE_TIMEOUT] = {.name = "timeout",
                            TIME(NS_PER_MS),
                            .initial = "1s",
                            .description = "Time after which a probe counts as failed",
                            .example = "5s"},
    [SPEC_PROBE_SUCCESSES] = {.name = "successes",
                              RESULTS,
                              .initial = "1",
                              .description = "Consecutive successes that make the container ready",
                              .example = "2"},
    [SPEC_PROBE_FAILURES] = {.name = "failures",
                             RESULTS,
                             .initial = "3",
                             .description = "Consecutive failures that take effect",
                             .example = "30"},
    [SPEC_PROBE_GRACE_PERIOD] = {.name = "gracePeriod",
                                 TIME(NS_PER_MS),
                                 .description = "Replaces 'stopGracePeriod' when this startup or "
                                                "liveness probe stops the container",
                                 .example = "5s"},
};

const struct schema_object build_probe_object = {.name = "podProbe",
                                                 .keys = probe_keys,
                                                 .key_count = ARRAY_COUNT(probe_keys),
                                                 .has_options = true};

static const char *refuse_text(const struct spec_entry *entry)
{
    struct in_addr address;
    if (strlen(entry->text) > PROBE_TEXT_BYTES || strpbrk(entry->text, "\r\n") != NULL) {
        return "write one line of at most 2000 bytes";
    }
    if (entry->kind == SPEC_PROBE_HEADERS && strchr(entry->text, ':') == NULL) {
        return "write 'NAME: VALUE'";
    }
    if (entry->kind == SPEC_PROBE_HOST && strcmp(entry->text, "localhost") != 0 &&
        (inet_pton(AF_INET, entry->text, &address) != 1 ||
         ntohl(address.s_addr) >> IN_CLASSA_NSHIFT != IN_LOOPBACKNET)) {
        return "squall simulates only a loopback address here; remove 'host' to probe the pod";
    }
    return NULL;
}

const char *build_probe_entry(const struct schema_key *key, struct spec_entry *entry,
                              struct arena *arena)
{
    if (entry->kind < SPEC_PROBE_PORT) {
        return entry->kind != SPEC_PROBE_COMMAND ? refuse_text(entry) : NULL;
    }
    const bool is_count = key->type == SCHEMA_COUNT;
    if (units_read(is_count ? UNITS_COUNT : UNITS_DURATION, entry->text, NULL, &entry->number, NULL,
                   NULL) &&
        entry->number >= key->min && entry->number <= key->max) {
        return NULL;
    }
    return is_count ? arena_printf(arena, "write a number from 1 to %lld", (long long)key->max)
                    : arena_printf(arena, "write a duration from %s to 24h",
                                   key->min > 0 ? "1ms" : "0s");
}

static const char *refuse_probe(struct spec_entries probe, enum spec_probe_kind kind)
{
    const bool has_port = spec_probe_entry(probe, SPEC_PROBE_PORT) != NULL;
    const bool has_path = spec_probe_entry(probe, SPEC_PROBE_PATH) != NULL;
    if (has_port == (spec_probe_entry(probe, SPEC_PROBE_COMMAND) != NULL)) {
        return "write either 'command' or 'port'";
    }
    if (!has_port && (has_path || spec_probe_entry(probe, SPEC_PROBE_HOST) != NULL)) {
        return "'path' and 'host' need 'port'";
    }
    if (!has_path && spec_probe_entry(probe, SPEC_PROBE_HEADERS) != NULL) {
        return "'headers' needs 'path'";
    }
    if (kind == SPEC_PROBE_READINESS) {
        return spec_probe_entry(probe, SPEC_PROBE_GRACE_PERIOD) != NULL
                   ? "this probe stops no container; remove 'gracePeriod'"
                   : NULL;
    }
    return spec_probe_number(probe, SPEC_PROBE_SUCCESSES) != 1
               ? "only a readiness probe can need several successes; remove 'successes'"
               : NULL;
}

/* --------------------------------------------------------------------------------------- groups */

struct view build_pod_sizer(const struct build *build, struct view group)
{
    const struct view system = view_at(build->root, "system");
    const struct yaml_node *options = view_node(group, "options");
    const struct yaml_node *pod = options != NULL ? yaml_find(options, "pod") : NULL;
    const uint32_t count =
        pod != NULL && pod->kind == YAML_SCALAR ? view_count(system, "groups") : 0;
    for (uint32_t i = 0; i < count; i++) {
        const char *name = view_text(view_item(system, "groups", i), "name");
        if (name != NULL && strcmp(name, pod->text) == 0) {
            return view_item(system, "groups", i);
        }
    }
    return group;
}

/* Reports each of the options that is set. */
static void refuse_options(struct build *build, struct view options,
                           const struct spec_program *program, const uint32_t *rows,
                           const char *reason)
{
    for (; *rows != SPEC_PROGRAM_OPTIONS; rows++) {
        const char *name = spec_program_options[*rows].name;
        if (spec_program_has(program, *rows)) {
            build_complain(build, options, name, MISTAKE_INVALID_OPTION, "%s: %s", name, reason);
        }
    }
}

#define ROWS(...) ((const uint32_t[]){__VA_ARGS__, SPEC_PROGRAM_OPTIONS})
#define PROBES    SPEC_ROW_startup_probe, SPEC_ROW_readiness_probe, SPEC_ROW_liveness_probe

static void check_main(struct build *build, struct view options, const struct spec_program *program)
{
    refuse_options(build, options, program, ROWS(SPEC_ROW_container),
                   "a pod's main container is of the kind 'app'; remove the option");
    if (program->one_shot == SPEC_ONE_SHOT_AUTO ||
        (spec_is_job(program) && program->restart_policy == SPEC_RESTART_ALWAYS)) {
        build_complain(build, options, "oneShot", MISTAKE_CONFLICTING_KEYS,
                       "oneShot: a pod that completes needs 'true' or 'setup', and the "
                       "'restartPolicy' OnFailure or Never");
    }
}

static void check_further(struct build *build, struct view view, struct view options,
                          const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    const struct spec_group *pod = spec_pod_of(build->spec, group);
    refuse_options(build, options, program,
                   ROWS(SPEC_ROW_after, SPEC_ROW_one_shot, SPEC_ROW_restart_policy),
                   "this option applies to the whole pod; move it to the main group");
    if (program->container == SPEC_CONTAINER_INIT) {
        refuse_options(build, options, program,
                       ROWS(PROBES, SPEC_ROW_post_start, SPEC_ROW_pre_stop),
                       "an init container has no probes or hooks; write 'container: sidecar'");
    }
    if (program->stop_grace_ns != 30 * NS_PER_S &&
        program->stop_grace_ns != spec_program_of(pod)->stop_grace_ns) {
        build_complain(build, options, "stopGracePeriod", MISTAKE_INVALID_OPTION,
                       "stopGracePeriod: this option applies to the whole pod; move it to the main "
                       "group");
    }
    if (view_has(view, "cluster") || view_number(view, "spares", 0) > 0) {
        build_complain(build, view, NULL, MISTAKE_CONFLICTING_KEYS,
                       "the group '%s' has a container in each pod of '%s'; remove its "
                       "'spares' and 'cluster'",
                       group->name, pod->name);
    }
}

static void check_hook(struct build *build, struct view options, const char *name,
                       struct spec_entries option)
{
    const struct spec_entries hook = spec_hook_of(option, build->arena);
    const bool sleeps = spec_probe_entry(hook, SPEC_PROBE_INITIAL_DELAY) != NULL;
    const char *wrong = NULL;
    for (uint32_t i = 0; i < hook.count && wrong == NULL; i++) {
        struct spec_entry *entry = &hook.items[i];
        const size_t length = strcspn(entry->name, ".");
        if (length != strcspn(hook.items[0].name, ".") ||
            strncmp(entry->name, hook.items[0].name, length) != 0) {
            wrong = "a pod's container can have only one such hook";
        } else if (entry->kind == SPEC_HOOK_UNKNOWN) {
            wrong = "in a pod, a hook's settings are '.sleep', '.port', '.path', '.host' and "
                    "'.headers'";
        } else {
            wrong = build_probe_entry(&probe_keys[entry->kind], entry, build->arena);
        }
    }
    if (wrong == NULL && hook.count > 0 && (!sleeps || hook.count > 1)) {
        wrong = sleeps ? "a hook with '.sleep' has no other entry"
                       : refuse_probe(hook, SPEC_PROBE_LIVENESS);
    }
    if (wrong != NULL) {
        build_complain(build, options, name, MISTAKE_INVALID_OPTION, "%s: %s", name, wrong);
    }
}

static void check_container(struct build *build, struct view view, struct view options,
                            const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    refuse_options(build, options, program,
                   ROWS(SPEC_ROW_healthcheck, SPEC_ROW_ready, SPEC_ROW_ready_after_restart),
                   "only probes decide whether a pod is ready; write 'readinessProbe'");
    check_hook(build, options, "postStart", program->post_start);
    check_hook(build, options, "preStop", program->pre_stop);
    if (program->cache_first_boot == SPEC_FIRST_BOOT_TRUE) {
        build_complain(
            build, options, "cacheFirstBoot", MISTAKE_CONFLICTING_KEYS,
            "cacheFirstBoot: the first boot of a pod cannot be cached; remove the option");
    }
    if (yaml_find(view.node, "copies") != NULL || group->nodes_per_host != 1 ||
        group->client_count > 0 || !protocol_traits[program->protocol].runs_in_pods) {
        build_complain(build, options, "pod", MISTAKE_CONFLICTING_KEYS,
                       "pod: a group of pods cannot have 'copies', 'nodesPerHost', 'client', or "
                       "the protocols 'client' and 'maelstrom'");
    }
    if (view_node(view_at(view, "host"), "restart") != NULL) {
        diag_warn(build->diag, view_node(options, "pod")->place, view_node(options, "pod")->width,
                  MISTAKE_NO_EFFECT,
                  "'host.restart' has no effect on a pod; the option 'restartPolicy' applies");
    }
    for (uint32_t kind = 0; kind < SPEC_PROBE_KINDS; kind++) {
        const struct spec_entries probe = spec_probe_of(program, kind);
        const char *name = spec_program_options[SPEC_ROW_startup_probe + kind].name;
        const char *wrong = probe.count > 0 ? refuse_probe(probe, kind) : NULL;
        if (wrong != NULL) {
            build_complain(build, options, name, MISTAKE_INVALID_OPTION, "%s: %s", name, wrong);
        }
    }
}

void build_check_pod(struct build *build, struct view view, struct view options,
                     const struct spec_group *group)
{
    const struct spec_program *program = spec_program_of(group);
    const struct spec_group *pod = spec_pod_of(build->spec, group);
    if (!spec_is_container(group)) {
        refuse_options(build, options, program,
                       ROWS(SPEC_ROW_container, SPEC_ROW_restart_policy, PROBES),
                       "this option applies only to a pod. Set 'pod', or remove it");
        return;
    }
    if (pod == NULL || pod->part_count > 0 || !spec_is_pod(pod)) {
        build_complain(build, options, "pod", MISTAKE_INVALID_OPTION,
                       "pod: '%.100s' is no group whose option 'pod' names itself; for a pod of "
                       "its own, write 'pod: %s'",
                       program->pod, group->name);
        return;
    }
    check_container(build, view, options, group);
    if (spec_is_pod(group)) {
        check_main(build, options, program);
    } else {
        check_further(build, view, options, group);
    }
}
