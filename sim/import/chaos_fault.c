/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts Chaos Mesh fault specs. Most keys have the same name in squall. The differences are
 * that, in Chaos Mesh, percentages have no % sign, "1mbps" means megabytes, errors are numbers, a
 * fault affects all traffic of a pod including client traffic, and stress is a number of workers
 * rather than a slowdown. */
#include "sim/import/chaos_fault.h"

#include "sim/base/base.h"
#include "sim/base/units.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define POD_RESTART "5s"

struct fault {
    struct import *import;
    const struct yaml_node *spec;
    const struct chaos_time *time;
    struct outline *draft;
};

/* ------------------------------------------------------------------------------- who and when */

/* Pods of a StatefulSet, "etcd-0", as nodes; what is no such pod is named. */
static void put_pods(struct import *import, const struct yaml_node *pods, struct outline *selector)
{
    struct text nodes;
    text_init(&nodes);
    for (uint32_t i = 0; i < pods->count; i++) {
        const struct yaml_node *names = pods->items[i];
        map_put(&import->taken, (uintptr_t)names, 1);
        for (uint32_t j = 0; j < names->count; j++) {
            const char *name = names->items[j]->kind == YAML_SCALAR ? names->items[j]->text : "";
            const char *dash = strrchr(name, '-');
            const long ordinal =
                dash == NULL || !isdigit((unsigned char)dash[1]) ? -1 : strtol(dash + 1, NULL, 10);
            if (ordinal < 0 || ordinal >= 1000) {
                import_miss(import, names->items[j], "the pod '%s': no node has this name", name);
                continue;
            }
            text_printf(&nodes, "%sn%ld", nodes.length > 0 ? ", " : "", ordinal + 1);
            import->nodes =
                ordinal + 1 > (long)import->nodes ? (uint32_t)ordinal + 1 : import->nodes;
        }
    }
    if (nodes.length > 0) {
        outline_put(selector, "node", arena_printf(import->arena, "[%s]", text_of(&nodes)), NULL);
    }
    text_release(&nodes);
}

static void put_selector(struct import *import, const struct yaml_node *from, struct outline *to)
{
    const struct yaml_node *selector = import_take(import, from, "selector");
    import_skip(import, selector, "namespaces");
    const struct yaml_node *pods = import_take(import, selector, "pods");
    if (pods != NULL && pods->kind == YAML_MAPPING) {
        put_pods(import, pods, outline_at(to, "selector"));
    }
}

/* Mode, nodes, begin and duration. */
static void put_common(const struct fault *fault)
{
    struct import *import = fault->import;
    char text[32];
    const char *mode = import_take_text(import, fault->spec, "mode");
    const struct yaml_node *value = import_take(import, fault->spec, "value");
    if (mode != NULL) {
        outline_put_text(fault->draft, "mode", mode);
    }
    if (value != NULL && mode != NULL && value->kind == YAML_SCALAR && *value->text != '\0') {
        const char *number = import_value(
            import, value, strstr(mode, "percent") != NULL ? IMPORT_PERCENT : IMPORT_COUNT, NULL);
        if (number != NULL) {
            outline_put(fault->draft, "value", number, NULL);
        }
    }
    put_selector(import, fault->spec, fault->draft);
    const bool is_repeated = fault->time->every_ns > 0;
    units_format_duration(is_repeated ? fault->time->every_ns : fault->time->at_ns, text,
                          sizeof(text));
    outline_put(fault->draft, is_repeated ? "every" : "at", text, NULL);
    const int64_t duration_ns =
        import_duration(import, fault->spec, "duration", fault->time->duration_ns);
    if (outline_find(fault->draft, "duration") != NULL) {
        /* a pod that is killed is back when the next one runs */
    } else if (duration_ns > 0) {
        units_format_duration(duration_ns, text, sizeof(text));
        outline_put(fault->draft, "duration", text, NULL);
    } else {
        outline_put(fault->draft, "duration", "forever", "no duration given: lasts until deleted");
    }
    import_until(import, fault->time->at_ns + duration_ns);
    import_skip(import, fault->spec, "containerNames");
}

static void begin(struct fault *fault, const char *kind, const char *action)
{
    struct import *import = fault->import;
    fault->draft = outline_item(outline_list(import->draft, "faults"));
    const char *name = fault->time->name == NULL ? action : fault->time->name;
    outline_put(fault->draft, "name", import_name(import, name, "fault"), NULL);
    outline_put(fault->draft, "kind", kind, NULL);
    outline_put(fault->draft, "action", action, NULL);
}

/* ------------------------------------------------------------------------------- network */

/* tc's words: "1mbps" are megabytes a second, "1mbit" megabits. */
static const char *bandwidth_of(struct import *import, const struct yaml_node *node)
{
    static const struct {
        const char *theirs;
        const char *ours;
    } units[] = {{"tbps", "000GB/s"}, {"gbps", "GB/s"}, {"mbps", "MB/s"}, {"kbps", "KB/s"},
                 {"gbit", "gbit"},    {"mbit", "mbit"}, {"kbit", "kbit"}, {"bps", "B/s"}};
    const char *text = node->kind == YAML_SCALAR ? node->text : "";
    const size_t digits = strspn(text, "0123456789");
    const char *unit = text + digits + strspn(text + digits, " ");
    for (uint32_t i = 0; digits > 0 && i < ARRAY_COUNT(units); i++) {
        if (strcasecmp(unit, units[i].theirs) == 0) {
            return arena_printf(import->arena, "%.*s%s", (int)digits, text, units[i].ours);
        }
    }
    import_miss(import, node, "'%s' is not a valid tc bandwidth", text);
    return NULL;
}

static void put_sides(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *target = import_take(import, fault->spec, "target");
    const char *direction = import_take_text(import, fault->spec, "direction");
    if (direction != NULL) {
        outline_put_text(fault->draft, "direction", direction);
    }
    if (target == NULL) {
        outline_put(fault->draft, "clients", "true", "all outgoing traffic of the pods");
        return;
    }
    const struct yaml_node *mode = import_take(import, target, "mode");
    if (mode != NULL && (mode->kind != YAML_SCALAR || strcmp(mode->text, "all") != 0)) {
        import_miss(import, mode, "the target's mode: all targets are used");
    }
    struct outline *side = outline_new(import->arena);
    put_selector(import, target, side);
    const struct outline *selector = outline_find(side, "selector");
    const struct outline *nodes = selector == NULL ? NULL : outline_find(selector, "node");
    if (nodes != NULL) {
        outline_put(outline_at(fault->draft, "target"), "node", nodes->value, NULL);
    }
}

/* Those keys of netem that the action has. */
static void put_netem(const struct fault *fault, const char *action)
{
    static const struct import_field delays[] = {{"latency", "latency", IMPORT_DURATION},
                                                 {"jitter", "jitter", IMPORT_DURATION},
                                                 {"correlation", "correlation", IMPORT_PERCENT}};
    static const struct import_field reorders[] = {{"reorder", "reorder", IMPORT_PERCENT},
                                                   {"gap", "gap", IMPORT_COUNT},
                                                   {"correlation", "correlation", IMPORT_PERCENT}};
    struct import *import = fault->import;
    const struct yaml_node *from = import_take(import, fault->spec, action);
    struct outline *to = outline_at(fault->draft, action);
    if (strcmp(action, "delay") == 0) {
        import_fields(import, from, to, delays, ARRAY_COUNT(delays));
        import_fields(import, import_take(import, from, "reorder"), outline_at(to, "reorder"),
                      reorders, ARRAY_COUNT(reorders));
    } else if (strcmp(action, "bandwidth") == 0) {
        const struct yaml_node *rate = import_take(import, from, "rate");
        const char *value = rate == NULL ? NULL : bandwidth_of(import, rate);
        outline_put(to, "rate", value == NULL ? "1mbit" : value,
                    value == NULL ? "placeholder" : NULL);
    } else {
        const struct import_field share[] = {{action, action, IMPORT_PERCENT},
                                             {"correlation", "correlation", IMPORT_PERCENT}};
        import_fields(import, from, to, share, ARRAY_COUNT(share));
    }
}

static bool read_network(struct fault *fault)
{
    static const char *const netem[] = {"delay", "loss", "duplicate", "corrupt", "bandwidth"};
    struct import *import = fault->import;
    const char *action = import_take_text(import, fault->spec, "action");
    import_skip(import, fault->spec, "device|targetDevice");
    if (action != NULL && strcmp(action, "partition") == 0) {
        begin(fault, "NetworkChaos", action);
        put_common(fault);
        put_sides(fault);
        return true;
    }
    bool is_any = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(netem); i++) {
        const bool is_asked =
            action == NULL || strcmp(action, "netem") == 0 || strcmp(action, netem[i]) == 0;
        if (is_asked && import_find(fault->spec, netem[i]) != NULL) {
            begin(fault, "NetworkChaos", netem[i]);
            put_common(fault);
            put_sides(fault);
            put_netem(fault, netem[i]);
            is_any = true;
        }
    }
    return is_any;
}

/* ------------------------------------------------------------------------------- disk */

static void put_methods(const struct fault *fault)
{
    static const struct {
        const char *theirs;
        const char *ours;
    } calls[] = {{"read", "read"},       {"write", "write"},      {"fsync", "fsync"},
                 {"fsyncdir", "fsync"},  {"open", "open"},        {"create", "open"},
                 {"mkdir", "directory"}, {"unlink", "directory"}, {"rename", "directory"},
                 {"rmdir", "directory"}, {"link", "directory"}};
    struct import *import = fault->import;
    const struct yaml_node *methods = import_take(import, fault->spec, "methods");
    struct text words;
    text_init(&words);
    for (uint32_t i = 0; methods != NULL && i < methods->count; i++) {
        const struct yaml_node *item = methods->items[i];
        const char *ours = NULL;
        for (uint32_t j = 0; item->kind == YAML_SCALAR && j < ARRAY_COUNT(calls); j++) {
            ours = strcasecmp(item->text, calls[j].theirs) == 0 ? calls[j].ours : ours;
        }
        if (ours == NULL) {
            import_miss(import, item, "the method '%s'",
                        item->kind == YAML_SCALAR ? item->text : "");
        } else if (words.length == 0 || strstr(text_of(&words), ours) == NULL) {
            text_printf(&words, "%s%s", words.length > 0 ? ", " : "", ours);
        }
    }
    if (words.length > 0) {
        outline_put(fault->draft, "methods", arena_printf(import->arena, "[%s]", text_of(&words)),
                    NULL);
    }
    text_release(&words);
}

/* Files are known by their names here, without folders. */
static void put_path(const struct fault *fault)
{
    struct import *import = fault->import;
    import_skip(import, fault->spec, "volumePath");
    const struct yaml_node *path = import_take(import, fault->spec, "path");
    const char *slash = path == NULL || path->kind != YAML_SCALAR ? NULL : strrchr(path->text, '/');
    const char *name = slash == NULL ? (path == NULL ? "" : path->text) : slash + 1;
    if (name != NULL && *name != '\0' && strspn(name, "*") != strlen(name)) {
        outline_put_text(fault->draft, "path", name);
    }
}

static void put_errno(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *error = import_take(import, fault->spec, "errno");
    const char *text = error == NULL || error->kind != YAML_SCALAR ? "5" : error->text;
    const long number = strtol(text, NULL, 10);
    const bool is_known = number == EIO || number == ENOSPC;
    outline_put(fault->draft, "errno", number == ENOSPC ? "ENOSPC" : "EIO", NULL);
    if (!is_known) {
        import_miss(import, error, "errno %s: EIO is used instead", text);
    }
}

static bool read_io(struct fault *fault)
{
    static const struct import_field shares[] = {{"percent", "percent", IMPORT_PERCENT}};
    static const struct import_field delays[] = {{"delay", "delay", IMPORT_DURATION}};
    struct import *import = fault->import;
    const char *action = import_take_text(import, fault->spec, "action");
    const bool is_latency = action != NULL && strcmp(action, "latency") == 0;
    if (!is_latency && (action == NULL || strcmp(action, "fault") != 0)) {
        return false;
    }
    begin(fault, "IOChaos", action);
    put_common(fault);
    put_methods(fault);
    put_path(fault);
    import_fields(import, fault->spec, fault->draft, shares, ARRAY_COUNT(shares));
    if (is_latency) {
        import_fields(import, fault->spec, fault->draft, delays, ARRAY_COUNT(delays));
    } else {
        put_errno(fault);
    }
    return true;
}

/* ------------------------------------------------------------------------------- the others */

static bool read_time(struct fault *fault)
{
    static const struct import_field offsets[] = {{"timeOffset", "timeOffset", IMPORT_DURATION}};
    struct import *import = fault->import;
    begin(fault, "TimeChaos", "clock");
    put_common(fault);
    import_fields(import, fault->spec, fault->draft, offsets, ARRAY_COUNT(offsets));
    const struct yaml_node *clocks = import_take(import, fault->spec, "clockIds");
    struct text ids;
    text_init(&ids);
    for (uint32_t i = 0; clocks != NULL && i < clocks->count; i++) {
        const struct yaml_node *id = clocks->items[i];
        if (id->kind == YAML_SCALAR &&
            (strcmp(id->text, "CLOCK_REALTIME") == 0 || strcmp(id->text, "CLOCK_MONOTONIC") == 0)) {
            text_printf(&ids, "%s%s", ids.length > 0 ? ", " : "", id->text);
        } else {
            import_miss(import, id, "a clock other than CLOCK_REALTIME and CLOCK_MONOTONIC");
        }
    }
    if (ids.length > 0) {
        outline_put(fault->draft, "clockIds", arena_printf(import->arena, "[%s]", text_of(&ids)),
                    NULL);
    }
    text_release(&ids);
    return true;
}

/* Workers that take `load` percent of a processor each leave a process of one thread its fair
 * share. */
static bool read_stress(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *stressors = import_take(import, fault->spec, "stressors");
    const struct yaml_node *cpu = import_take(import, stressors, "cpu");
    if (cpu == NULL) {
        return false;
    }
    const struct yaml_node *workers = import_take(import, cpu, "workers");
    const struct yaml_node *load = import_take(import, cpu, "load");
    const char *count = workers == NULL ? "1" : import_value(import, workers, IMPORT_COUNT, NULL);
    const char *share = load == NULL ? "100" : import_value(import, load, IMPORT_COUNT, NULL);
    const int64_t percent = strtol(count == NULL ? "1" : count, NULL, 10) *
                            strtol(share == NULL ? "100" : share, NULL, 10);
    begin(fault, "StressChaos", "cpu");
    put_common(fault);
    const int64_t slow = percent < 1 ? 101 : percent > 99000 ? 99100 : 100 + percent;
    outline_put(fault->draft, "slowdown",
                arena_printf(import->arena, "%" PRId64 ".%02" PRId64 "x", slow / 100, slow % 100),
                arena_printf(import->arena, "one CPU, shared with %s workers at %s%%",
                             count == NULL ? "1" : count, share == NULL ? "100" : share));
    return true;
}

static bool read_pod(struct fault *fault)
{
    struct import *import = fault->import;
    const char *action = import_take_text(import, fault->spec, "action");
    if (action == NULL) {
        return false;
    }
    begin(fault, "NodeChaos", "kill");
    const bool is_away = strcmp(action, "pod-failure") == 0;
    if (!is_away) {
        outline_put(fault->draft, "duration", POD_RESTART,
                    "placeholder: time until the replacement pod runs");
    }
    put_common(fault);
    return true;
}

bool chaos_fault_read(struct import *import, const char *kind, const struct yaml_node *spec,
                      const struct chaos_time *time)
{
    static const struct {
        const char *kind;
        bool (*read)(struct fault *fault);
    } kinds[] = {{"NetworkChaos", read_network},
                 {"IOChaos", read_io},
                 {"TimeChaos", read_time},
                 {"StressChaos", read_stress},
                 {"PodChaos", read_pod}};
    struct fault fault = {.import = import, .spec = spec, .time = time};
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (text_is_same_word(kind, kinds[i].kind)) {
            return kinds[i].read(&fault);
        }
    }
    return false;
}
