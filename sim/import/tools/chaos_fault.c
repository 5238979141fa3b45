/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Most keys have the same name in squall. The differences are that, in Chaos Mesh, percentages have
 * no % sign, "1mbps" means megabytes, errors are numbers, a fault affects all traffic of a pod
 * including client traffic, and stress is a number of workers rather than a slowdown. Source files
 * in the comments are in Chaos Mesh's api/v1alpha1. */
#include "sim/import/tools/chaos_fault.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/import/tools/chaos_machine.h"
#include "sim/import/tools/chaos_pods.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct fault {
    struct import *import;
    const struct yaml_node *spec;
    const struct chaos_time *time;
    struct outline *draft;
    const char *leader; /* the first fault of the same spec, which chooses the nodes; or NULL */
};

static const struct import_field delays[] = {{"latency", "latency", IMPORT_DURATION},
                                             {"jitter", "jitter", IMPORT_DURATION},
                                             {"correlation", "correlation", IMPORT_PERCENT}};

static const char *with_word(struct import *import, const char *list, const char *word)
{
    return arena_printf(import->arena, "%s%s%s", list, *list == '\0' ? "" : ", ", word);
}

/* ------------------------------------------------------------------------------- target, time */

/* Sets `key` to the nodes that a selector chooses. False: it chooses all. */
static bool put_nodes(struct fault *fault, const struct yaml_node *from, const char *key)
{
    return chaos_pods_select(fault->import, import_mapping(fault->import, from, "selector"),
                             outline_at(fault->draft, key));
}

static void put_victims(struct fault *fault)
{
    static const char *const modes[] = {"one", "all", "fixed", "fixed-percent",
                                        "random-max-percent"};
    struct import *import = fault->import;
    if (fault->leader != NULL) {
        outline_put(fault->draft, "mode", "all", NULL);
        outline_put(outline_at(fault->draft, "selector"), "as", fault->leader, NULL);
        return;
    }
    const struct yaml_node *value = import_find(fault->spec, "value");
    const int32_t mode = import_choice(import, import_find(fault->spec, "mode"),
                                       "one|all|fixed|fixed-percent|random-max-percent");
    if (mode >= 0) {
        outline_put(fault->draft, "mode", modes[mode], NULL);
    }
    if (mode >= 2) {
        import_copy(import, fault->draft, "value", value,
                    mode == 2 ? IMPORT_COUNT : IMPORT_PERCENT);
        chaos_pods_need_nodes(import, mode == 2 ? import_number(import, value, IMPORT_COUNT) : 0);
    }
    import_ignore(import, fault->spec, "value|containerNames");
    const struct yaml_node *pods = import_find(import_find(fault->spec, "selector"), "pods");
    uint32_t count = 0;
    for (uint32_t i = 0; i < import_length(pods); i++) {
        count += pods->items[i]->count;
    }
    if (!put_nodes(fault, fault->spec, "selector") && mode == 1 && count > 0) {
        outline_put(fault->draft, "mode", "fixed", "as many nodes as the selector has pods");
        outline_put(fault->draft, "value", arena_printf(import->arena, "%" PRIu32, count), NULL);
        chaos_pods_need_nodes(import, count);
    }
}

static void put_start(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct chaos_time *time = fault->time;
    const char *at = import_format_ns(import, time->at_ns);
    if (time->every_ns == 0) {
        outline_put(fault->draft, "at", at, NULL);
        return;
    }
    outline_put(fault->draft, "every", import_format_ns(import, time->every_ns), time->cron);
    if (time->is_in_workflow) {
        const char *until = time->until_ns == CHAOS_NEVER
                                ? import_format_ns(import, time->at_ns + 4 * time->every_ns)
                                : import_format_ns(import, time->until_ns);
        outline_put(fault->draft, "between", arena_printf(import->arena, "[%s, %s]", at, until),
                    time->until_ns == CHAOS_NEVER ? "placeholder: the step has no deadline" : NULL);
    }
}

static void put_duration(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct chaos_time *time = fault->time;
    const struct yaml_node *node = import_find(fault->spec, "duration");
    const int64_t left_ns = time->until_ns == CHAOS_NEVER ? -1 : time->until_ns - time->at_ns;
    int64_t ns = import_number(import, node, IMPORT_DURATION);
    if (left_ns >= 0 && (ns <= 0 || ns > left_ns)) {
        import_miss(import, node, "the deadline of the workflow step ends the fault earlier");
        ns = left_ns;
    }
    if (ns > 0) {
        outline_put(fault->draft, "duration", import_format_ns(import, ns), NULL);
    } else {
        outline_put(fault->draft, "duration", "forever",
                    "without a duration, the fault lasts until its manifest is deleted");
    }
    import_until(import, time->at_ns + (ns > 0 ? ns : 0));
}

/* Adds a fault with its name, nodes and start. */
static void begin(struct fault *fault, const char *kind, const char *action)
{
    struct import *import = fault->import;
    const char *name =
        import_name(import, *fault->time->name ? fault->time->name : action, "fault");
    fault->draft = outline_item(outline_list(import->draft, "faults"));
    fault->draft->origin = fault->spec;
    outline_put(fault->draft, "name", name, NULL);
    outline_put(fault->draft, "kind", kind, NULL);
    outline_put(fault->draft, "action", action, NULL);
    put_victims(fault);
    put_start(fault);
    fault->leader = fault->leader != NULL ? fault->leader : name;
}

/* ------------------------------------------------------------------------------- network */

/* In tc's units, "1mbps" is a megabyte per second, and "1mbit" is a megabit. */
static const char *bandwidth_of(struct import *import, const struct yaml_node *node)
{
    static const char *const theirs[] = {"tbps", "gbps", "mbps", "kbps", "bps",
                                         "tbit", "gbit", "mbit", "kbit"};
    static const char *const ours[] = {"000GB/s", "GB/s", "MB/s", "KB/s", "B/s",
                                       "000gbit", "gbit", "mbit", "kbit"};
    const char *text = import_value(import, node, IMPORT_TEXT);
    const size_t digits = text == NULL ? 0 : strspn(text, "0123456789");
    for (uint32_t i = 0; digits > 0 && i < ARRAY_COUNT(theirs); i++) {
        if (strcasecmp(text + digits + strspn(text + digits, " "), theirs[i]) == 0) {
            return arena_printf(import->arena, "%.*s%s", (int)digits, text, ours[i]);
        }
    }
    if (text != NULL) {
        import_miss(import, node, "'%s' is not a bandwidth such as '1mbps' or '8mbit'", text);
    }
    return NULL;
}

/* Only PhysicalMachineChaos names ports, as in "80,8001:8010". */
static void put_ports(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *node = import_find(fault->spec, "ports");
    const char *text = import_value(import, node, IMPORT_TEXT);
    if (text == NULL) {
        return;
    }
    if (text[strspn(text, "0123456789,: ")] != '\0') {
        import_miss(import, node, "'%s' is not a list of ports such as '80,8001:8010'", text);
        return;
    }
    char *list = arena_strdup(import->arena, text);
    for (char *colon = strchr(list, ':'); colon != NULL; colon = strchr(colon, ':')) {
        *colon = '-';
    }
    import_put(import, fault->draft, "ports", import_unique(import, list), node)->remark =
        "squall matches the source port and the destination port";
    import->needs_programs = true;
}

static void begin_network(struct fault *fault, const char *action)
{
    static const char *const directions[] = {"to", "from", "both"};
    struct import *import = fault->import;
    const struct yaml_node *target = import_mapping(import, fault->spec, "target");
    const struct yaml_node *mode = import_find(target, "mode");
    const int32_t direction =
        import_choice(import, import_find(fault->spec, "direction"), "to|from|both");
    begin(fault, "NetworkChaos", action);
    put_duration(fault);
    put_ports(fault);
    outline_put(fault->draft, "direction", direction < 0 ? "to" : directions[direction],
                direction < 0 ? "Chaos Mesh's default (networkchaos_types.go)" : NULL);
    if (target == NULL) {
        outline_put(fault->draft, "clients", "true", "without a target, all traffic is affected");
        return;
    }
    if (strcmp(import_peek(target, "mode"), "all") == 0) {
        (void)import_value(import, mode, IMPORT_TEXT);
    } else {
        import_miss(import, mode, "the fault affects the links to all target nodes");
    }
    const bool has_target = put_nodes(fault, target, "target");
    const struct outline *own = outline_find(fault->draft, "mode");
    if (!has_target && own != NULL && strcmp(own->value, "all") == 0 &&
        outline_is_empty(outline_at(fault->draft, "selector")) &&
        strcmp(action, "partition") == 0) {
        outline_put(fault->draft, "mode", "one",
                    "placeholder: select the nodes on one side of the partition");
    }
}

/* Adds a fault for one section of the spec, if it has that section. */
static void read_netem(struct fault *fault, const char *key)
{
    static const struct import_field reorders[] = {{"reorder", "reorder", IMPORT_PERCENT},
                                                   {"gap", "gap", IMPORT_COUNT},
                                                   {"correlation", "correlation", IMPORT_PERCENT}};
    const struct import_field shares[] = {{key, key, IMPORT_PERCENT},
                                          {"correlation", "correlation", IMPORT_PERCENT}};
    struct import *import = fault->import;
    const struct yaml_node *from = import_mapping(import, fault->spec, key);
    if (from == NULL) {
        return;
    }
    if (strcmp(key, "rate") == 0 || strcmp(key, "bandwidth") == 0) {
        const struct yaml_node *rate = import_find(from, "rate");
        const char *value = bandwidth_of(import, rate);
        if (value != NULL) {
            begin_network(fault, "bandwidth");
            import_put(import, outline_at(fault->draft, "bandwidth"), "rate", value, rate);
        }
        return;
    }
    begin_network(fault, key);
    struct outline *to = outline_at(fault->draft, key);
    if (strcmp(key, "delay") == 0) {
        import_fields(import, from, to, delays, ARRAY_COUNT(delays));
        import_fields(import, import_find(from, "reorder"), outline_at(to, "reorder"), reorders,
                      ARRAY_COUNT(reorders));
    } else {
        import_fields(import, from, to, shares, ARRAY_COUNT(shares));
    }
}

/* All netem actions are equivalent: each applies all sections of the spec (mergeNetem). */
static void read_network(struct fault *fault)
{
    static const char *const netem[] = {"delay", "loss", "duplicate", "corrupt", "rate"};
    struct import *import = fault->import;
    const struct yaml_node *external = import_find(fault->spec, "externalTargets");
    if (external != NULL && import_find(fault->spec, "target") == NULL) {
        import_miss(import, fault->spec,
                    "the fault affects only externalTargets, which are not simulated. Remove that "
                    "key to affect all traffic");
        return;
    }
    const int32_t action = import_choice(import, import_find(fault->spec, "action"),
                                         "partition|bandwidth|netem|delay|loss|duplicate|corrupt");
    import_ignore(import, fault->spec, "device|targetDevice");
    if (action == 0) {
        begin_network(fault, "partition");
    } else if (action == 1) {
        read_netem(fault, "bandwidth");
    }
    for (uint32_t i = 0; action > 1 && i < ARRAY_COUNT(netem); i++) {
        read_netem(fault, netem[i]);
    }
    if (action >= 0 && fault->draft == NULL) {
        import_miss(import, fault->spec, "the spec has no valid settings for its action");
    }
}

/* ------------------------------------------------------------------------------- disk */

/* "[write, fsync]"; NULL: squall simulates none of the listed calls. */
static const char *methods_of(struct import *import, const struct yaml_node *methods)
{
    static const char *const ours[] = {"read", "write", "fsync", "fsync", "open", "open"};
    const char *list = "";
    for (uint32_t i = 0; i < methods->count; i++) {
        const int32_t choice =
            import_choice(import, methods->items[i],
                          "read|write|fsync|fsyncdir|open|create|mkdir|unlink|rename|rmdir|link");
        if (choice >= 0) {
            list = with_word(import, list,
                             choice < (int32_t)ARRAY_COUNT(ours) ? ours[choice] : "directory");
        }
    }
    return *list == '\0' ? NULL : import_unique(import, list);
}

/* squall's pattern applies to file names, without their directories. */
static void put_path(const struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *node = import_find(fault->spec, "path");
    const char *volume = import_peek(fault->spec, "volumePath");
    const char *path = import_peek(fault->spec, "path");
    const char *slash = strrchr(path, '/');
    const char *name = slash == NULL ? path : slash + 1;
    const char *below = path + (strncmp(path, volume, strlen(volume)) == 0 ? strlen(volume) : 0);
    import_ignore(import, fault->spec, "volumePath");
    (void)import_value(import, node, IMPORT_TEXT);
    if (below + strspn(below, "/*") < name) {
        import_miss(import, node, "the fault affects files in all directories, not only '%s'",
                    path);
    }
    if (name[strspn(name, "*")] != '\0') {
        import_put(import, fault->draft, "path", outline_quote(import->arena, name), node);
    }
}

static void read_io(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *methods = import_list(import, fault->spec, "methods");
    const struct yaml_node *error = import_find(fault->spec, "errno");
    const int32_t action =
        import_choice(import, import_find(fault->spec, "action"), "latency|fault");
    const char *calls = import_length(methods) == 0 ? "[read, write, fsync, open, directory]"
                                                    : methods_of(import, methods);
    if (action < 0 || calls == NULL) {
        import_miss(import, fault->spec, "the fault is left out");
        return;
    }
    begin(fault, "IOChaos", action == 0 ? "latency" : "fault");
    put_duration(fault);
    outline_put(fault->draft, "methods", calls,
                import_length(methods) == 0 ? "Chaos Mesh's default (iochaos_types.go)" : NULL);
    put_path(fault);
    import_copy(import, fault->draft, "percent", import_find(fault->spec, "percent"),
                IMPORT_PERCENT);
    if (action == 0) {
        import_copy(import, fault->draft, "delay", import_find(fault->spec, "delay"),
                    IMPORT_DURATION);
        return;
    }
    const int64_t number = import_number(import, error, IMPORT_COUNT);
    outline_put(fault->draft, "errno", number == ENOSPC ? "ENOSPC" : "EIO",
                number == ENOSPC || number == EIO ? NULL : "placeholder");
    if (number >= 0 && number != EIO && number != ENOSPC) {
        import_miss(import, error, "squall has only EIO (5) and ENOSPC (28), not %" PRId64, number);
    }
}

/* Delays the requests to a block device. */
static void read_block(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *delay = import_mapping(import, fault->spec, "delay");
    if (import_choice(import, import_find(fault->spec, "action"), "delay") < 0 || delay == NULL) {
        import_miss(import, fault->spec, "the fault is left out");
        return;
    }
    begin(fault, "IOChaos", "latency");
    put_duration(fault);
    outline_put(fault->draft, "methods", "[fsync]",
                "add read and write if the program bypasses the page cache");
    import_fields(import, delay, outline_at(fault->draft, "delay"), delays, ARRAY_COUNT(delays));
    import_ignore(import, fault->spec, "volumeName");
}

/* ------------------------------------------------------------------------------- the others */

static void read_time(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *clocks = import_list(import, fault->spec, "clockIds");
    const char *list = "";
    for (uint32_t i = 0; i < import_length(clocks); i++) {
        const int32_t id =
            import_choice(import, clocks->items[i], "CLOCK_REALTIME|CLOCK_MONOTONIC");
        list =
            id < 0 ? list : with_word(import, list, id == 0 ? "CLOCK_REALTIME" : "CLOCK_MONOTONIC");
    }
    if (import_length(clocks) > 0 && *list == '\0') {
        import_miss(import, fault->spec, "the fault is left out");
        return;
    }
    begin(fault, "TimeChaos", "clock");
    put_duration(fault);
    import_copy(import, fault->draft, "timeOffset", import_find(fault->spec, "timeOffset"),
                IMPORT_DURATION);
    if (*list != '\0') {
        outline_put(fault->draft, "clockIds", import_unique(import, list), NULL);
    }
}

/* Each worker takes `load` percent of a CPU. A process with one thread gets its fair share. */
static void read_cpu(struct fault *fault, const struct yaml_node *cpu)
{
    struct import *import = fault->import;
    int64_t workers = import_number(import, import_find(cpu, "workers"), IMPORT_COUNT);
    int64_t load = import_number(import, import_find(cpu, "load"), IMPORT_COUNT);
    workers = workers < 0 ? 1 : workers;
    load = load < 0 ? 100 : load;
    const __int128 percent = (__int128)workers * load;
    const int64_t slow = percent < 1 ? 101 : percent > 99000 ? 99100 : 100 + (int64_t)percent;
    begin(fault, "StressChaos", "cpu");
    put_duration(fault);
    outline_put(fault->draft, "slowdown",
                arena_printf(import->arena, "%" PRId64 ".%02" PRId64 "x", slow / 100, slow % 100),
                arena_printf(import->arena,
                             "check this: 1 CPU, shared with %" PRId64 " workers at %" PRId64 "%%",
                             workers, load));
}

/* Without a size, the stressor takes all memory. */
static void read_memory(struct fault *fault, const struct yaml_node *memory)
{
    struct import *import = fault->import;
    const struct yaml_node *size = import_find(memory, "size");
    const char *text = import_value(import, size, IMPORT_TEXT);
    begin(fault, "StressChaos", "memory");
    put_duration(fault);
    outline_put(fault->draft, "size", "100%", "Chaos Mesh's default (stresschaos_types.go)");
    if (text != NULL) {
        import_put(import, fault->draft, "size", outline_quote(import->arena, text), size)->remark =
            "set system.host.memory to the pod's memory limit";
    }
    if (import_number(import, import_find(memory, "workers"), IMPORT_COUNT) > 1) {
        import_miss(import, import_find(memory, "workers"), "the fault takes 'size' only once");
    }
    import->needs_programs = true;
}

static void read_stress(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *stressors = import_find(fault->spec, "stressors");
    const struct yaml_node *cpu = import_mapping(import, stressors, "cpu");
    const struct yaml_node *memory = import_mapping(import, stressors, "memory");
    if (cpu != NULL) {
        read_cpu(fault, cpu);
    }
    if (memory != NULL) {
        read_memory(fault, memory);
    }
    if (fault->draft == NULL) {
        import_miss(import, fault->spec, "of StressChaos, squall imports only 'stressors'");
    }
}

static void read_dns(struct fault *fault)
{
    struct import *import = fault->import;
    const struct yaml_node *patterns = import_list(import, fault->spec, "patterns");
    const struct yaml_node *node = import_find(fault->spec, "action");
    const int32_t action = node == NULL ? 0 : import_choice(import, node, "error|random");
    if (action < 0) {
        import_miss(import, fault->spec, "the fault is left out");
        return;
    }
    begin(fault, "DNSChaos", action == 0 ? "error" : "random");
    put_duration(fault);
    for (uint32_t i = 0; i < import_length(patterns); i++) {
        const char *pattern = import_value(import, patterns->items[i], IMPORT_TEXT);
        if (pattern != NULL) {
            import_put(import, outline_list(fault->draft, "patterns"), NULL,
                       outline_quote(import->arena, pattern), patterns->items[i]);
        }
    }
    import->needs_programs = true;
}

static void read_pod(struct fault *fault)
{
    struct import *import = fault->import;
    const int32_t action = import_choice(import, import_find(fault->spec, "action"),
                                         "pod-failure|pod-kill|container-kill");
    if (action < 0) {
        import_miss(import, fault->spec, "the fault is left out");
        return;
    }
    if (action == 2) {
        import_miss(import, import_find(fault->spec, "containerNames"),
                    "the fault kills each pod's main container. To kill another one, select its "
                    "group");
    }
    begin(fault, "NodeChaos", action == 0 ? "kill" : action == 1 ? "delete" : "restart");
    if (action == 0) {
        put_duration(fault);
        return;
    }
    if (action == 1) {
        outline_put(fault->draft, "gracePeriod", "0s", "Chaos Mesh's default (podchaos_types.go)");
        import_copy(import, fault->draft, "gracePeriod", import_find(fault->spec, "gracePeriod"),
                    IMPORT_DURATION);
        chaos_pods_need(import);
    }
    import_ignore(import, fault->spec, "duration");
    import_until(import, fault->time->at_ns + 5 * NS_PER_S);
}

void chaos_fault_read(struct import *import, const char *kind, const struct yaml_node *spec,
                      const struct chaos_time *time)
{
    static const struct {
        const char *kind;
        void (*read)(struct fault *fault);
    } kinds[] = {{"NetworkChaos", read_network}, {"IOChaos", read_io},
                 {"BlockChaos", read_block},     {"TimeChaos", read_time},
                 {"StressChaos", read_stress},   {"DNSChaos", read_dns},
                 {"PodChaos", read_pod}};
    struct fault fault = {.import = import, .spec = spec, .time = time};
    if (text_is_same_word(kind, "PhysicalMachineChaos")) {
        fault.spec = chaos_machine_rewrite(import, spec, &kind);
        if (fault.spec == NULL) {
            return;
        }
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (text_is_same_word(kind, kinds[i].kind)) {
            kinds[i].read(&fault);
            return;
        }
    }
    import_miss(import, spec, "squall does not import %s", kind);
}
