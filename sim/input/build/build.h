/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Build: from a completed tree to a run spec. Each build_* part reads its branch of the tree
 * through views and fills
 * its branch of the spec; what the schema cannot see (keys that need or exclude each other, names
 * that must exist) is
 * reported here. A branch in which the schema found an error is read but not complained about
 * again. */
#ifndef SQUALL_INPUT_BUILD_H
#define SQUALL_INPUT_BUILD_H

#include "sim/base/globe.h"
#include "sim/input/view.h"

/* The groups of the spec that an item of system.groups, a cluster of several items, or a system
 * without groups stands for. */
struct build_entry {
    const char *name;
    uint32_t first;
    uint32_t count;
    bool has_copies; /* they are called name-1, name-2, ... */
    bool is_cluster;
    const uint32_t *items; /* indices in system.groups; NULL: the system has no groups */
    uint32_t item_count;   /* one for each part of the group (sim/spec/cluster.h) */
};

struct build {
    struct arena *arena;
    struct diag *diag;
    const struct catalog *catalog;
    const char *folder; /* of the scenario: plug-ins are relative to it */
    struct run_spec *spec;
    struct view root;
    struct build_entry *entries;
    uint32_t entry_count;
    const char *node_names[NODE_SET_MAX];
    const struct globe_point **places; /* of the regions; NULL: it is not said */
    bool sweeps_timeout;               /* an axis of the sweep sets a client's timeout */
};

/* Completes the options of all models in the tree: the result is the tree to build from and to
 * print. Errors go to the diag. */
const struct yaml_node *build_options(const struct yaml_node *tree, const struct catalog *catalog,
                                      const char *folder, struct arena *arena, struct diag *diag);
/* These fill `spec` (but canonical and file). The first reads what does not depend on the faults.
 * The second may continue several copies of the build and its spec. */
struct build build_begin(const struct yaml_node *tree, const struct catalog *catalog,
                         const char *folder, struct arena *arena, struct run_spec *spec,
                         struct diag *diag);
void build_finish(struct build build);

/* The parts, in this order. */
void build_system(struct build *build);
void build_regions(struct build *build);
void build_network(struct build *build);
void build_disk(struct build *build);
void build_loads(struct build *build);
void build_faults(struct build *build);
/* build_membership.c. Call the second one when the faults and the estimates have been read. */
void build_membership_fault(struct build *build, struct view view, struct spec_fault *fault);
void build_check_spares(struct build *build);
void build_checks(struct build *build);
void build_judging(struct build *build);
void build_baseline(struct build *build);
void build_regression(struct build *build);
void build_accept(struct build *build);
void build_availability(struct build *build); /* this and the next by build_judging */
void build_thresholds(struct build *build);

/* Reports at the value of `key` (or at the view itself when the key is absent) unless the view is
 * bad already. */
void build_complain(struct build *build, struct view view, const char *key, struct err_kind kind,
                    const char *format, ...) __attribute__((format(printf, 5, 6)));
/* The same for what is no plain error: by diag_demand or diag_warn. */
void build_report(struct build *build, struct view view, const char *key, diag_report *report,
                  struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 6, 7)));
/* Law of durations under `key`, a constant `otherwise` when absent; false after a complaint. */
bool build_law(struct build *build, struct view view, const char *key, int64_t otherwise,
               struct dist *dist);
/* {jitter, distribution} of a latency: the fixed part and the law that is added to it. */
void build_jitter(struct build *build, struct view view, int64_t *latency_ns, struct dist *jitter);
/* {latency, jitter, distribution} of a link on which light takes `floor_ns` one way; 0: nobody
 * knows. */
void build_latency(struct build *build, struct view view, int64_t floor_ns, struct spec_link *link);
/* The same as one law. */
void build_delay(struct build *build, struct view view, struct dist *law);
/* Blocks of a client besides `retry`, NULL-terminated. Presets write them, and who names a preset
 * does not inherit them. */
extern const char *const build_policies[];
/* Its other keys that presets write, NULL-terminated: who has them in writing means them with any
 * preset. */
extern const char *const build_waits[];
/* Policy of a caller but its target. */
void build_client(struct build *build, struct view view, struct spec_client *client);
/* Its `retry`. */
void build_retry(struct build *build, struct view retry, struct spec_client *client);
/* Exact millionths of a percentage; a million when it is absent. */
uint32_t build_share(struct build *build, struct view view, const char *key);
/* Mask of the statuses of a list; its choices are the statuses without SQ_OK. */
uint64_t build_statuses(struct view view, const char *key);
/* Its connections. */
void build_connection(struct view view, struct spec_connection *connection);
/* Of a LoadChaos: `loads`. Of a ClientChaos: `loads`, `groups` and their policies. */
void build_scale(struct build *build, struct view view, struct spec_fault *fault);
void build_policy(struct build *build, struct view view, struct spec_fault *fault);
/* Of a TimeChaos: `clockIds`. Of a slowdown: is there something to slow down? */
void build_host_fault(struct build *build, struct view view, struct spec_fault *fault);
/* Reads `size` of the action `memory`. */
void build_stall_fault(struct build *build, struct view view, struct spec_fault *fault);
void build_memory_fault(struct build *build, struct view view, struct spec_fault *fault);
/* Warns if a fault with the action `malloc` selects real programs. */
void build_memory_check_malloc(struct build *build, struct view view,
                               const struct spec_fault *fault);
/* True if a fault takes its `size` from the group's `host.memory`. */
bool build_memory_is_used(const struct run_spec *spec, const struct spec_group *group);
/* `view`: system.host.restart, which may be absent. */
void build_restart(struct build *build, struct view view, struct spec_restart *restart);
/* Groups, their nodes' names and the policies of their calls. */
void build_groups(struct build *build, struct view system);
/* Where the index-th of build->entries is written: its first part, or any part. */
struct view build_entry_view(const struct build *build, uint32_t index);
struct view build_part_view(const struct build *build, uint32_t index, uint32_t part);
/* The groups of that name: all copies or one of them, "store-7". None: count is 0, ... */
struct build_entry build_named_groups(const struct build *build, const char *name);
/* ... and this is what to say then. */
const char *build_unknown_group(const struct build *build, const char *name);
struct err_kind build_unknown_group_kind(const struct build *build, const char *name);
/* Those that stand under `key`; none after a complaint. */
struct build_entry build_find_groups(struct build *build, struct view view, const char *key);
/* {node, zone, region, group, role} */
void build_selector(struct build *build, struct view view, struct spec_selector *selector);
/* Does the selector mean a node of the group? */
bool build_is_selected(const struct spec_selector *selector, const struct spec_group *group);
/* The same and 'as', of the view of a fault; demands that a selected node can have the role. */
void build_victims(struct build *build, struct view fault, struct view view,
                   struct spec_selector *selector);
/* What a fault does to packets, and `delay`, which disks have as well. */
void build_packets(struct build *build, struct view view, struct spec_fault *fault);
void build_delayed(struct build *build, struct view view, struct spec_fault *fault);
/* Reads `ports`, and checks that the nodes have the sockets that the network fault needs. */
void build_ports(struct build *build, struct view view, struct spec_fault *fault);
/* The faults that `swarm` adds: how many, and into this array. */
uint32_t build_swarm_size(const struct build *build);
void build_swarm(struct build *build, struct spec_fault *faults);
/* `when` of a fault. */
void build_event(struct build *build, struct view fault, struct spec_event *event);
/* The I/O or the steps that 'crashAt' stands for, of nodes that the fault selects. */
void build_crash(struct build *build, struct view view, struct spec_fault *fault);
/* Completes a fault that is aimed at messages, after its other keys. */
void build_steps(struct build *build, struct view view, struct spec_fault *fault);
/* The nodes of one selector of a link, "zone=a" or a region's name alone; none after a
 * complaint. */
struct node_set build_nodes(struct build *build, struct view view, const char *key,
                            const char *text);
/* The region that an end of a link names, "ireland" or "region=ireland"; NULL: something else. */
const char *build_region_name(const char *text);
/* Its bit; 0: there is none. */
uint64_t build_region_bit(const struct run_spec *spec, const char *text);
/* Light in fibre between two regions, one way; 0: it is not said where both are. */
int64_t build_region_floor(const struct build *build, uint32_t one, uint32_t other);
/* Do clients stand in one of the regions? */
bool build_has_clients(const struct run_spec *spec, uint64_t regions);
/* Do clients stand on the other side of the regions that a network fault names? */
bool build_meets_clients(const struct run_spec *spec, const struct spec_fault *fault);
/* A region that only clients stand in has no node to strike: then the nodes of the other side are
 * struck (`all`: those of the system), on their links to it. */
void build_turn_round(const struct node_set *all, struct spec_fault *fault);
/* Index of a region, or UINT32_MAX when there is no such key or after a complaint. */
uint32_t build_find_region(struct build *build, struct view view, const char *key);
/* Demands that somebody in the scenario can show the name (NULL: none was given) that stands at
 * `node`. */
void build_check_shown(struct build *build, const struct yaml_node *node, enum sq_name_kind kind,
                       const char *name);
/* Adds the checks that a pattern, "raft.*", or the name of an invariant means and the spec does not
 * have yet; false: there are none. */
bool build_take_checks(struct build *build, const struct spec_check *pattern);
/* An upper bound of the invariants that the models of the scenario declare. */
uint32_t build_count_invariants(const struct build *build);
/* `view`: an `always`. */
void build_always(struct build *build, struct view view, struct spec_check *check);
/* Complains when two of `count` names are the same; `key` is the list they come from. */
void build_check_unique(struct build *build, struct view view, const char *key,
                        const char *const *names, uint32_t count);

/* True if the nodes of this selector depend on another fault or on an event. */
static inline bool build_is_relative(struct view selector)
{
    return view_has(selector, "as") || view_has(selector, "except");
}

#endif
