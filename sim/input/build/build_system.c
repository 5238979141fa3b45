/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The words of a system; its zones, runs of nodes in the order of the file; and the selectors that
 * the other parts use too. Groups are built in build_group.c. */
#include "sim/input/build/build.h"

#include "sim/input/compose/system.h"
#include "sim/input/kubernetes/system.h"
#include "sim/input/build/build_controller.h"
#include "sim/input/build/build_derived_costs.h"
#include "sim/input/build/build_labels.h"
#include "sim/input/language.h"
#include "sim/input/mix.h"
#include "sim/spec/cluster.h"
#include "sim/spec/pod.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

/* Where to complain: at the value of `key`, or at the view; NULL: the view is bad already. */
static const struct yaml_node *find_place(const struct build *build, struct view view,
                                          const char *key)
{
    const struct yaml_node *node = key == NULL ? NULL : view_node(view, key);
    const struct yaml_node *owner = view.node != NULL ? view.node : build->root.node;
    /* What comes from a default or a preset has no place of its own. */
    if (node == NULL || node->place.line == 0) {
        node = owner->place.line != 0 ? owner : build->root.node;
    }
    return owner->is_bad ? NULL : node;
}

void build_complain(struct build *build, struct view view, const char *key, struct err_kind kind,
                    const char *format, ...)
{
    const struct yaml_node *node = find_place(build, view, key);
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (node != NULL) {
        diag_error(build->diag, node->place, node->width, kind, "%s", text);
    }
}

void build_report(struct build *build, struct view view, const char *key, diag_report *report,
                  struct err_kind kind, const char *format, ...)
{
    const struct yaml_node *node = find_place(build, view, key);
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    if (node != NULL) {
        report(build->diag, node->place, node->width, kind, "%s", text);
    }
}

void build_check_unique(struct build *build, struct view view, const char *key,
                        const char *const *names, uint32_t count)
{
    for (uint32_t index = 0; index < count; index++) {
        for (uint32_t before = 0; before < index; before++) {
            if (strcmp(names[index], names[before]) != 0) {
                continue;
            }
            const struct yaml_node *node = view_node(view, key)->items[index];
            const struct yaml_node *name = yaml_find(node, "name");
            node = name != NULL ? name : node;
            diag_error(build->diag, node->place, node->width, MISTAKE_DUPLICATE_NAME,
                       "the name '%s' is used twice in '%s'", names[index], key);
            break;
        }
    }
}

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key host_queue_keys[] = {
    {.name = "limit",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .initial = "unlimited",
     .min = 1,
     .max = 1000000000,
     .description =
         "Maximum number of queued messages, requests and timers. An unlimited queue that "
         "reaches 1,000,000 of them gives UNKNOWN, because they need memory",
     .example = "20000"},
    {.name = "onFull",
     .type = SCHEMA_CHOICE,
     .choices = "drop|reject",
     .initial = "drop",
     .description =
         "What happens to a request that arrives when the host's queue is full. With 'drop', the "
         "host discards the request. With 'reject', the host responds with the error 'overloaded'",
     .example = "reject"},
};
static const struct schema_object host_queue_object = OBJECT("hostQueue", host_queue_keys);

static const struct schema_key cpu_keys[] = {
    {.name = "perMessage",
     .type = SCHEMA_DURATION,
     .initial = "10us",
     .max = HOUR,
     .description = "CPU time per message or request",
     .example = "200us"},
    {.name = "perByte",
     .type = SCHEMA_FINE,
     .initial = "1ns",
     .max = 1000000000,
     .description = "CPU time per byte of a message, with picosecond precision",
     .example = "250ps"},
    {.name = "perOperation",
     .type = SCHEMA_DURATION,
     .initial = "20us",
     .max = HOUR,
     .description = "CPU time that a simulated node spends on each storage operation",
     .example = "100us"},
    {.name = "perTimer",
     .type = SCHEMA_DURATION,
     .initial = "1us",
     .max = HOUR,
     .description = "CPU time per timer",
     .example = "5us"},
    {.name = "perConnection",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = HOUR,
     .description = "CPU time to accept a client connection. This time represents work such as a "
                    "TLS handshake (see client.connection). The work waits for the CPU in the same "
                    "queue as messages and requests",
     .example = "1ms"},
};
static const struct schema_object cpu_object = OBJECT("cpu", cpu_keys);

static const struct schema_key clock_keys[] = {
    {.name = "offset",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = 365 * DAY,
     .description = "Maximum wall-clock offset of a node, in either direction",
     .example = "10ms"},
    {.name = "drift",
     .type = SCHEMA_PPM,
     .initial = "0ppm",
     .min = 0,
     .max = 100000,
     .description = "Maximum clock drift of a node, in either direction",
     .example = "50ppm"},
};
static const struct schema_object clock_object = OBJECT("clock", clock_keys);

static const struct schema_key host_keys[] = {
    {.name = "cores",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .min = 1,
     .max = 1024,
     .description = "Number of CPU cores per host",
     .example = "4"},
    {.name = "queue",
     .form = SCHEMA_OBJECT,
     .object = &host_queue_object,
     .initial = "{}",
     .description = "Input queue of each node"},
    {.name = "connections",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .initial = "unlimited",
     .min = 1,
     .max = 100000000,
     .description = "Maximum number of client connections per node. A node completes the handshake "
                    "of an excess connection and then refuses it, as PostgreSQL does at "
                    "max_connections. In contrast, nginx refuses before the handshake. The section "
                    "'client.connection' configures handshakes",
     .example = "100"},
    {.name = "memory",
     .type = SCHEMA_SIZE,
     .initial = "4GiB",
     .min = INT64_C(1) << 20,
     .max = INT64_C(4) << 30,
     .description = "Memory limit per process. A process that allocates more than the memory limit "
                    "is killed, as by the OOM killer. The metric 'process.memory' reports usage "
                    "with a resolution of 1/64 of this limit. For a real program, this is the "
                    "memory from which a fault with 'action: memory' takes its 'size'",
     .example = "512MiB"},
    {.name = "outOfMemory",
     .type = SCHEMA_CHOICE,
     .initial = "kill",
     .choices = "kill|fail",
     .description =
         "Behavior when a process exceeds 'memory'. With 'kill', the process is killed.\n      "
         "With 'fail', malloc returns NULL (ENOMEM), as with ulimit -v or vm.overcommit_memory=2. "
         "Allocations also fail inside libraft and SQLite, which some built-in models use. If an "
         "allocation fails in code that cannot handle the error, the process is killed",
     .example = "fail"},
    {.name = "cpu",
     .form = SCHEMA_OBJECT,
     .object = &cpu_object,
     .initial = "{}",
     .description = "CPU cost of each kind of work"},
    {.name = "clock",
     .form = SCHEMA_OBJECT,
     .object = &clock_object,
     .initial = "{}",
     .description = "Clock skew and drift"},
    {.name = "restart",
     .form = SCHEMA_OBJECT,
     .object = &restart_object,
     .description = "Process supervisor. The supervisor restarts a process that crashed, called "
                    "exit() or failed to boot. Without a supervisor, a process that exits on its "
                    "own stays down"},
};
static const struct schema_object host_object = OBJECT("host", host_keys);

#define REGION_KEY                                                                                 \
    {                                                                                              \
        .name = "region", .form = SCHEMA_ONE_OR_MANY, .type = SCHEMA_NAME,                         \
        .description = "Regions in which the nodes run, chosen from the names defined under "      \
                       "'regions'. With several regions, the nodes are split evenly among the "    \
                       "regions, in order. Default: all regions",                                  \
        .example = "[virginia, ireland]"                                                           \
    }

#define SPARES_KEY                                                                                 \
    {                                                                                              \
        .name = "spares", .type = SCHEMA_COUNT, .max = NODE_SET_MAX,                               \
        .description = "Number of spare nodes, in addition to 'nodes' and numbered after them. A " \
                       "spare is not started and is not a member of the cluster until a fault "    \
                       "with 'action: join' selects it. Spares need real programs. Default: 0",    \
        .example = "1"                                                                             \
    }

static const struct schema_key group_keys[] = {
    {.name = "name",
     .type = SCHEMA_HOST,
     .is_required = true,
     .description = "Unique name of the group",
     .example = "store"},
    {.name = "model",
     .type = SCHEMA_TEXT,
     .is_required = true,
     .description = "Software that the nodes run: the name of a built-in model, or the path of a "
                    "plugin. A plugin's code runs as soon as squall reads the scenario, even in "
                    "'squall check'. The option --no-plugins forbids plugins",
     .example = "raft"},
    {.name = "nodes",
     .type = SCHEMA_COUNT,
     .is_required = true,
     .min = 1,
     .max = NODE_SET_MAX,
     .description = "Number of nodes in the group",
     .example = "3"},
    {.name = "copies",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = NODE_SET_MAX,
     .description =
         "Number of shards. Each shard is a separate copy of this group of nodes. With several "
         "shards, a group named 'store' becomes the groups store-1, store-2 and so on. The nodes "
         "of store-1 are store-1-1, store-1-2 and so on. The name 'store' then refers to all "
         "shards, and 'store-2' to one. A request goes to the shard that owns its data key. With "
         "10 shards, the first owns the keys 0, 10, 20 and so on. A configured request rate is the "
         "total over all shards. Clients keep separate connections, retry budgets, circuit "
         "breakers and limits for each shard",
     .example = "333"},
    {.name = "cluster",
     .type = SCHEMA_HOST,
     .description =
         "Name of the cluster that this group belongs to. Groups of real programs with the same "
         "'cluster' act as one group of that name, for example in selectors, as the target of a "
         "load and in 'faultMix'. Each of them keeps its own options, hosts and node names",
     .example = "etcd"},
    SPARES_KEY,
    {.name = "nodesPerHost",
     .type = SCHEMA_COUNT,
     .initial = "1",
     .min = 1,
     .max = NODE_SET_MAX,
     .description = "Number of nodes per host. The nodes of a host share its CPU and power "
                    "supply",
     .example = "1"},
    REGION_KEY,
    {.name = "options",
     .form = SCHEMA_OPTIONS,
     .initial = "{}",
     .description = "Options of the model",
     .example = "{electionTimeout: 1s}"},
    {.name = "allowCalls",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Functions that a plugin may call although squall does not simulate them. The "
                    "listed functions run on the real machine, outside the simulation",
     .example = "[socket]"},
    {.name = "host",
     .form = SCHEMA_OBJECT,
     .object = &host_object,
     .initial = "{}",
     .is_inherited = true,
     .description = "Settings of the hosts (machines) of this group. Host settings that the group "
                    "omits are inherited from 'system.host'"},
    {.name = "client",
     .form = SCHEMA_OBJECT,
     .object = &client_object,
     .is_inherited = true,
     .description = "Client settings, such as timeouts and retries, for the calls that this group "
                    "makes to another group. Client settings omitted here are inherited from the "
                    "scenario's top-level 'client' section"},
    {.name = "clients",
     .form = SCHEMA_LIST,
     .object = &client_object,
     .is_inherited = true,
     .description = "Client settings, such as timeouts and retries, for each of the groups that "
                    "this group calls. Use this list instead of the group's 'client' section",
     .example = "[{target: cache, timeout: 50ms}, {target: store}]"},
    MIX_FAULT_MODEL_KEY,
};
static const struct schema_object group_object = OBJECT("group", group_keys);

static const struct schema_key zone_keys[] = {
    {.name = "name",
     .type = SCHEMA_NAME,
     .is_required = true,
     .description = "Unique name of the zone",
     .example = "a"},
    {.name = "nodes",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = NODE_SET_MAX,
     .description = "Number of nodes in the zone. The first zone gets the first nodes, the second "
                    "zone the next nodes, and so on. Zones that do not set 'nodes' split the "
                    "remaining nodes evenly",
     .example = "2"},
};
static const struct schema_object zone_object = OBJECT("zone", zone_keys);

static const struct schema_key system_keys[] = {
    {.name = "model",
     .type = SCHEMA_TEXT,
     .description = "Software that the nodes run: the name of a built-in model, or the path of a "
                    "plugin ('./mine.so'). A plugin's code runs as soon as squall reads the "
                    "scenario, even in 'squall check'. The option --no-plugins forbids plugins",
     .example = "raft"},
    {.name = "nodes",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = NODE_SET_MAX,
     .description = "Number of nodes, named n1, n2, and so on. Default: 3",
     .example = "5"},
    SPARES_KEY,
    {.name = "nodesPerHost",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = NODE_SET_MAX,
     .description = "Number of nodes per host. The nodes of a host share its CPU and power "
                    "supply. Default: 1",
     .example = "1"},
    REGION_KEY,
    {.name = "options",
     .form = SCHEMA_OPTIONS,
     .description = "Options of the software that the nodes run ('model'). The command 'squall "
                    "explain model.NAME' lists a model's options",
     .example = "{electionTimeout: 1s}"},
    {.name = "compose",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_TEXT,
     .object = &compose_object,
     .description = "Docker Compose file that describes the system. Each service becomes a group "
                    "of nodes that run its image. 'groups' then changes services and clusters by "
                    "name, as in '{db: {options: {protocol: redis}}, grafana: null}'",
     .example = "./compose.yaml"},
    {.name = "kubernetes",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_TEXT,
     .object = &kubernetes_object,
     .description = "Rendered Kubernetes manifests that describe the system. Each workload becomes "
                    "a group of pods. 'groups' then changes workloads by name, as in '{db: {nodes: "
                    "5, options: {protocol: redis}}, grafana: null}'",
     .example = "./manifests.yaml"},
    {.name = "groups",
     .form = SCHEMA_LIST,
     .object = &group_object,
     .merges_by_name = true,
     .description =
         "Groups of nodes that run different software. Use 'groups' instead of 'model'. "
         "Nodes are named after their group: store-1, store-2, and so on. Those of a single group "
         "are n1, n2, and so on. With 'extends', write a "
         "mapping such as '{db: {nodes: 5}}' to change groups of the base scenario by name"},
    {.name = "allowCalls",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "Functions that a plugin may call although squall does not simulate them. The "
                    "listed functions run on the real machine, outside the simulation",
     .example = "[socket]"},
    {.name = "directory",
     .type = SCHEMA_TEXT,
     .description = "The directory at which the scenario's relative paths start, and which "
                    "programs see at the fixed path. By default it is that of the scenario file. "
                    "`squall shrink` sets it if it writes a scenario with programs to another "
                    "directory",
     .example = ".."},
    {.name = "programPath",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Directories that are searched first for the programs of all groups with "
                    "'model: process'. They select the build of a server and of its tools, also "
                    "in shell scripts and in 'setup'. A directory begins with '/', or with './' "
                    "if it is relative to the scenario file",
     .example = "/opt/postgresql-18/bin"},
    {.name = "settle",
     .type = SCHEMA_DURATION,
     .max = 3600 * NS_PER_S,
     .description = "Time for which the real programs run without load and faults before time 0, "
                    "once they are all ready. Set-up jobs can then complete, and servers without a "
                    "health check can start. After 35s, the default disk has written back the "
                    "files of the first boot",
     .example = "40s"},
    {.name = "healedExits",
     .type = SCHEMA_CHOICE,
     .choices = "fail|tolerate",
     .description = "Whether a real program may exit with an error if its restart policy restarts "
                    "it. By default, the check process.runs fails. With 'tolerate', the summary "
                    "lists such exits. A crash by a signal still fails, and so does a program that "
                    "keeps exiting after the faults",
     .example = "tolerate"},
    {.name = "cpuCosts",
     .type = SCHEMA_TEXT,
     .description = "File with the CPU costs of the real programs, relative to the scenario file. "
                    "'squall calibrate' measures the costs and writes this file. An option such "
                    "as 'cpuPerRequest' in the scenario overrides the file's value",
     .example = "./costs.yaml"},
    {.name = SPEC_DERIVED_COSTS_KEY,
     .form = SCHEMA_LIST,
     .object = &derived_cost_object,
     .description = "The CPU costs that 'squall run' has derived from the programs' real CPU time. "
                    "It writes this key into results and printed commands. A verdict on timing "
                    "must also hold at half and double these costs",
     .example = "[{group: main, cpuPerRequest: 20ms}]"},
    {.name = "cpuTime",
     .type = SCHEMA_CHOICE,
     .choices = "declared|measured",
     .description = "How much virtual time the computation of real programs takes. By default, it "
                    "takes only fixed costs, such as 'cpuPerRequest'. With 'measured', it "
                    "takes the CPU time that the programs really use. Each run then has a "
                    "recording of that time, from which it replays",
     .example = "measured"},
    {.name = "cpuSpeed",
     .type = SCHEMA_RATIO,
     .min = SPEC_SPEED_ONE / 100,
     .max = INT64_C(100) * SPEC_SPEED_ONE,
     .description =
         "The speed of the programs' CPUs. It scales fixed costs such as 'cpuPerRequest', and "
         "measured CPU time. At 50%, all computation takes twice as long. The default is 100%",
     .example = "150%"},
    {.name = "cpuReference",
     .type = SCHEMA_DURATION,
     .min = 100 * NS_PER_US,
     .max = NS_PER_S,
     .description = "With 'cpuTime: measured', the time of the reference benchmark on a production "
                    "machine, which 'squall doctor --cpu-reference' prints there. squall scales "
                    "the measured time to that machine. By default, it is as fast as the host",
     .example = "8.5ms"},
    {.name = "host",
     .form = SCHEMA_OBJECT,
     .object = &host_object,
     .initial = "{}",
     .description = "Host settings for all nodes"},
    {.name = "zones",
     .form = SCHEMA_LIST,
     .object = &zone_object,
     .description = "Named ranges of consecutive nodes, which faults can select. The nodes of a "
                    "shard (see 'copies') are consecutive too, so one zone can contain a whole "
                    "shard. To spread every shard over racks, list the racks under 'regions' "
                    "instead: squall divides each shard's nodes evenly among the regions",
     .example = "[{name: a, nodes: 2}, {name: b, nodes: 1}]"},
    {.name = "disruptionBudgets",
     .form = SCHEMA_LIST,
     .object = &build_budget_object,
     .description = "Kubernetes' PodDisruptionBudgets, which limit the evictions of the fault "
                    "action 'drain'",
     .example = "[{name: db, selector: {labels: {app: db}}, maxUnavailable: 1}]"},
    MIX_FAULT_MODEL_KEY,
};
const struct schema_object system_object = OBJECT("system", system_keys);

static const struct schema_key selector_keys[] = {
    {.name = "node",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_HOST,
     .description = "Select the nodes with these names. The name of a group with one real program "
                    "also selects its node",
     .example = "n1"},
    {.name = "zone",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_NAME,
     .description = "Select the nodes in these zones",
     .example = "a"},
    {.name = "region",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_NAME,
     .description = "Select the nodes in these regions. A network fault also affects the clients "
                    "in a region if two conditions hold. The fault must affect all nodes of the "
                    "region, and 'region' must be the selector's only key",
     .example = "ireland"},
    {.name = "group",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_HOST,
     .description = "Select the nodes in these groups or clusters",
     .example = "store"},
    {.name = "labels",
     .form = SCHEMA_MAP,
     .type = SCHEMA_TEXT,
     .description = "Select the nodes that have all these labels (see the option 'labels')",
     .example = "{app: db}"},
    {.name = "expressions",
     .form = SCHEMA_LIST,
     .object = &build_expression_object,
     .description = "Select the nodes whose labels meet all these conditions, as with Kubernetes' "
                    "matchExpressions",
     .example = "[{key: app, operator: In, values: [db, cache]}]"},
    {.name = "namespace",
     .form = SCHEMA_ONE_OR_MANY,
     .type = SCHEMA_TEXT,
     .description = "Select the nodes in these Kubernetes namespaces",
     .example = "default"},
    {.name = "role",
     .type = SCHEMA_CHOICE,
     .choices = "follower|candidate|leader",
     .description = "Select the nodes that have this role when the fault is injected",
     .example = "leader"},
    {.name = "as",
     .type = SCHEMA_NAME,
     .description = "Name of another fault. squall selects the nodes that the named fault affected "
                    "most recently. If this fault waits for an event ('when'), such as a node "
                    "becoming leader, 'as: event' selects the node on which the event happened",
     .example = "deaf"},
    {.name = "except",
     .type = SCHEMA_NAME,
     .description = "Name of another fault, or 'event'. squall leaves out the nodes that 'as' "
                    "would select with this value",
     .example = "deaf"},
};
const struct schema_object selector_object = OBJECT("selector", selector_keys);

/* ------------------------------------------------------------------------------- zones */

/* Nodes for each zone: what it states, or its part of what is left. */
static void build_zones(struct build *build, struct view system)
{
    struct run_spec *spec = build->spec;
    uint32_t count = view_count(system, "zones");
    spec->zones = arena_alloc_array(build->arena, count + 1, sizeof(*spec->zones));
    const char **names = arena_alloc_array(build->arena, count + 1, sizeof(*names));
    uint32_t stated = 0;
    uint32_t open = 0; /* zones without a number */
    for (uint32_t index = 0; index < count; index++) {
        struct view zone = view_item(system, "zones", index);
        names[index] = view_text(zone, "name");
        stated += (uint32_t)view_number(zone, "nodes", 0);
        open += view_has(zone, "nodes") ? 0 : 1;
    }
    build_check_unique(build, system, "zones", names, count);
    bool is_full = open > 0 ? stated + open <= spec->node_count : stated == spec->node_count;
    if (count > 0 && !is_full) {
        build_complain(build, system, "zones", MISTAKE_INCONSISTENT_VALUES,
                       "the zones cover %s%" PRIu32 " nodes, but the system has %" PRIu32 "%s",
                       open > 0 ? "at least " : "", stated + open, spec->node_count,
                       open > 0 ? "" : "; zones without 'nodes' split the remaining nodes");
        for (uint32_t index = 0; index < count; index++) { /* so that their names are known */
            spec->zones[index] = (struct spec_zone){names[index], 0, spec->node_count};
        }
        spec->zone_count = count;
        return;
    }
    uint32_t rest = spec->node_count - stated;
    uint32_t first = 0;
    for (uint32_t index = 0; index < count; index++) {
        uint32_t share = open == 0 ? 0 : (rest + open - 1) / open;
        struct view zone = view_item(system, "zones", index);
        uint32_t nodes = (uint32_t)view_number(zone, "nodes", share);
        if (!view_has(zone, "nodes")) {
            rest -= share;
            open--;
        }
        spec->zones[index] = (struct spec_zone){names[index], first, nodes};
        first += nodes;
    }
    spec->zone_count = count;
    ASSERT(count == 0 || first == spec->node_count);
}

void build_system(struct build *build)
{
    struct view system = view_at(build->root, "system");
    build_groups(build, system);
    build_zones(build, system);
}

/* ------------------------------------------------------------------------------- selectors */

bool build_is_selected(const struct spec_selector *selector, const struct spec_group *group)
{
    const struct node_set members = node_set_range(group->first, group->count);
    return node_set_meets(&selector->nodes, &members);
}

static bool is_in_zones(const struct build *build, const struct spec_group *group)
{
    const struct view view = view_at(build->root, "availability");
    bool is_found = group == build->spec->groups;
    for (uint32_t i = 0; i < view_count(view, "nodeGroups"); i++) {
        const struct view item = view_item(view, "nodeGroups", i);
        is_found |= view_number(item, "inZones", 0) != 0 &&
                    strcmp(view_text(item, "name"), group->name) == 0;
    }
    return is_found;
}

/* A zone of `availability.zones`. It has the same nodes as in the estimate: those of the first
 * group and of those with `inZones`, round robin. False: there is no such zone. */
static bool find_failing_zone(const struct build *build, uint32_t index, const char **name,
                              struct node_set *nodes)
{
    const struct view zones = view_at(view_at(build->root, "availability"), "zones");
    const uint32_t count = (uint32_t)view_number(zones, "count", 0);
    if (index >= count || build->spec->group_count == 0) {
        return false;
    }
    *name = arena_printf(build->arena, "%c", 'a' + (int)index);
    *nodes = (struct node_set){0};
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct spec_group *group = &build->spec->groups[i];
        for (uint32_t node = index; node < group->count && is_in_zones(build, group);
             node += count) {
            node_set_add(nodes, group->first + node);
        }
    }
    return true;
}

/* What a selector may name. */
enum domain { DOMAIN_NODE, DOMAIN_ZONE, DOMAIN_GROUP, DOMAIN_REGION };
static const char *const domains[] = {"node", "zone", "group", "region"};

/* The index-th name of a domain but groups, and its nodes; false past the end. */
static bool candidate_at(const struct build *build, uint32_t domain, uint32_t index,
                         const char **name, struct node_set *nodes)
{
    const struct run_spec *spec = build->spec;
    ASSERT(domain < ARRAY_COUNT(domains));
    if (domain == DOMAIN_NODE && index < spec->node_count) {
        *name = build->node_names[index];
        *nodes = node_set_range(index, 1);
        return true;
    }
    if (domain == DOMAIN_ZONE && index < spec->zone_count) {
        *name = spec->zones[index].name;
        *nodes = node_set_range(spec->zones[index].first, spec->zones[index].count);
        return true;
    }
    if (domain == DOMAIN_ZONE && spec->zone_count == 0) {
        return find_failing_zone(build, index, name, nodes);
    }
    if (domain == DOMAIN_REGION && index < spec->region_count) {
        *name = spec->regions[index].name;
        *nodes = spec->regions[index].nodes;
        return true;
    }
    return false;
}

static struct node_set nodes_of_groups(const struct build *build, const char *name)
{
    const struct build_entry groups = build_named_groups(build, name);
    const struct spec_group *first = &build->spec->groups[groups.first];
    return groups.count > 0 ? node_set_range(first->first, groups.count * first->count)
                            : (struct node_set){{0}};
}

/* "; it is a region: write 'region: rack-1'" where the name is one of another domain, or "". */
static const char *find_elsewhere(const struct build *build, const char *wanted)
{
    const char *name = NULL;
    struct node_set nodes;
    for (uint32_t domain = 0; domain < ARRAY_COUNT(domains); domain++) {
        bool is_one = domain == DOMAIN_GROUP && (build_named_groups(build, wanted).count > 0 ||
                                                 spec_find_part(build->spec, wanted) != NULL);
        for (uint32_t i = 0; !is_one && candidate_at(build, domain, i, &name, &nodes); i++) {
            is_one = strcmp(name, wanted) == 0;
        }
        if (is_one) {
            return arena_printf(build->arena, "; it is a %s: write '%s: %s'", domains[domain],
                                domains[domain], wanted);
        }
    }
    return "";
}

/* Nodes of a name, none after a complaint at `node`; so many has a region of clients, too. */
static struct node_set find_nodes(struct build *build, struct view view,
                                  const struct yaml_node *node, uint32_t domain, const char *wanted)
{
    const char *names[NODE_SET_MAX];
    uint32_t count = 0;
    const char *name = NULL;
    struct node_set nodes = {{0}};
    if (domain == DOMAIN_GROUP && build_named_groups(build, wanted).count > 0) {
        return nodes_of_groups(build, wanted);
    }
    for (uint32_t index = 0; candidate_at(build, domain, index, &name, &nodes); index++) {
        if (strcmp(name, wanted) == 0) {
            return nodes;
        }
        if (count < NODE_SET_MAX) {
            names[count++] = name;
        }
    }
    const struct spec_group *only = &build->spec->groups[0];
    for (uint32_t i = 0; domain == DOMAIN_NODE && build->spec->group_count == 1 && i < only->count;
         i++) { /* its nodes are n1 and so on, but also GROUP-1 */
        if (only->part_count == 0 && spec_runs_programs(only) && !spec_is_container(only) &&
            strcmp(wanted, arena_printf(build->arena, "%s-%u", only->name, i + 1)) == 0) {
            return node_set_range(i, 1);
        }
    }
    const struct spec_group *part = spec_find_part(build->spec, wanted);
    if (part != NULL && (domain == DOMAIN_GROUP ||
                         (domain == DOMAIN_NODE && spec_runs_programs(part) &&
 (spec_is_container(part) ? part->count - part->spare_count : part->count) == 1))) {
        return node_set_range(part->first, part->count);
    }
    if ((view.node != NULL && view.node->is_bad) || view_at(build->root, "system").node == NULL ||
        view_at(build->root, "system").node->is_bad) {
        return (struct node_set){{0}};
    }
    const char *nearest = text_nearest(wanted, names, count);
    const struct err_kind kinds[] = {MISTAKE_UNKNOWN_NODE, MISTAKE_UNKNOWN_ZONE,
                                     MISTAKE_UNKNOWN_GROUP, MISTAKE_UNKNOWN_REGION};
    const char *elsewhere = find_elsewhere(build, wanted);
    if (*elsewhere != '\0') {
        diag_demand(build->diag, node->place, node->width, kinds[domain], "unknown %s '%s'%s",
                    domains[domain], wanted, elsewhere);
    } else if (domain == DOMAIN_GROUP) {
        diag_demand(build->diag, node->place, node->width, build_unknown_group_kind(build, wanted),
                    "%s", build_unknown_group(build, wanted));
    } else if (nearest != NULL) {
        diag_demand(build->diag, node->place, node->width, err_suggest(kinds[domain], nearest),
                    "unknown %s '%s'; did you mean '%s'?", domains[domain], wanted, nearest);
    } else {
        diag_demand(build->diag, node->place, node->width, kinds[domain], "unknown %s '%s'%s",
                    domains[domain], wanted,
                    count == 0 && domain == DOMAIN_REGION ? ": the scenario defines no 'regions'"
                    : count == 0 ? ": the system has none"
                                 : schema_name_few(build->arena, names, count));
    }
    return (struct node_set){{0}};
}

void build_selector(struct build *build, struct view view, struct spec_selector *selector)
{
    static const enum sq_role roles[] = {SQ_ROLE_FOLLOWER, SQ_ROLE_CANDIDATE, SQ_ROLE_LEADER};
    *selector = (struct spec_selector){.nodes = node_set_all(), .role = SQ_ROLE_NONE};
    bool is_found = true;
    for (uint32_t domain = 0; domain < ARRAY_COUNT(domains); domain++) {
        if (!view_has(view, domains[domain])) {
            continue;
        }
        struct node_set named = {{0}};
        for (uint32_t index = 0; index < view_count(view, domains[domain]); index++) {
            const struct yaml_node *node = view_node(view, domains[domain])->items[index];
            const struct node_set found = find_nodes(build, view, node, domain, node->text);
            const uint64_t region =
                domain == DOMAIN_REGION ? build_region_bit(build->spec, node->text) : 0;
            is_found = is_found && (!node_set_is_empty(&found) || region != 0);
            node_set_join(&named, &found);
            selector->regions |= region;
        }
        node_set_keep(&selector->nodes, &named);
    }
    build_labels(build, view, &selector->nodes);
    if (view_has(view, "node") || view_has(view, "zone") || view_has(view, "group") ||
        view_has(view, "role") || build_is_relative(view) || build_has_labels(view)) {
        selector->regions = 0;
    }
    if (is_found && node_set_is_empty(&selector->nodes) && selector->regions == 0) {
        build_report(build, view, NULL, diag_demand, MISTAKE_EMPTY_SELECTION,
                     "the selector matches no node");
    }
    int64_t role = view_number(view, "role", -1);
    if (role >= 0) {
        ASSERT(role < (int64_t)ARRAY_COUNT(roles));
        selector->role = roles[role];
    }
}

struct node_set build_nodes(struct build *build, struct view view, const char *key,
                            const char *text)
{
    for (uint32_t domain = 0; domain < ARRAY_COUNT(domains); domain++) {
        size_t length = strlen(domains[domain]);
        if (strncmp(text, domains[domain], length) == 0 && text[length] == '=') {
            return find_nodes(build, view, view_node(view, key), domain, text + length + 1);
        }
    }
    if (build->spec->region_count > 0 && strchr(text, '=') == NULL) {
        return find_nodes(build, view, view_node(view, key), DOMAIN_REGION, text);
    }
    build_complain(build, view, key, MISTAKE_EMPTY_SELECTION,
                   "'%s' matches no nodes: write for example 'zone=a', 'node=n1' or 'group=store'",
                   text);
    return (struct node_set){{0}};
}
