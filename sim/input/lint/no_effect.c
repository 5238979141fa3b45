/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each client policy block has a switch that is off by default. Setting only the block's other
 * keys is probably a mistake. An explicit switch, as in normalised files, is taken as intended. */
#include "sim/input/lint/no_effect.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/judging.h"

#include <inttypes.h>
#include <string.h>

/* Returns true if the user wrote the key. A default has the position of its mapping, and a preset
 * has no position. */
static bool is_written(struct view view, const char *key)
{
    const struct yaml_node *node = view_node(view, key);
    if (node == NULL || node->place.line == 0) {
        return false;
    }
    const struct spec_place *own = &node->place;
    const struct spec_place *owner = &view.node->place;
    return own->line != owner->line || own->column != owner->column || own->file != owner->file;
}

/* Returns the first key of a NULL-terminated list that the user wrote, or NULL. */
static const char *first_written(struct view view, const char *const *keys)
{
    while (*keys != NULL && !is_written(view, *keys)) {
        keys++;
    }
    return *keys;
}

/* Like first_written, for all keys of the block except its switch, which is the first key. */
static const char *first_of_block(struct view view)
{
    uint32_t index = 1;
    while (index < view.object->key_count && !is_written(view, view.object->keys[index].name)) {
        index++;
    }
    return index < view.object->key_count ? view.object->keys[index].name : NULL;
}

/* ------------------------------------------------------------------------------- clients */

static const char *const backoff_keys[] = {
    "initialBackoff", "throttlingBackoff", "maxBackoff", "backoffMultiplier", "jitter", NULL};
static const char *const retry_keys[] = {
    "backoff", "initialBackoff", "throttlingBackoff", "maxBackoff", "backoffMultiplier",
    "jitter",  "retryOn",        "redirects",         "budget",     NULL};
static const char *const pacing_keys[] = {"beta", "scaleConstant", "smoothing", "minRate", NULL};
static const char *const throttling_keys[] = {"multiplier", "window", NULL};

struct idle_switch {
    const char *key;
    const char *on;            /* the value that enables the block */
    const char *const *others; /* keys of the same block that need it; NULL: all */
};
static const struct idle_switch retry_switch = {"maxAttempts", "3", retry_keys};
static const struct idle_switch backoff_switch = {"backoff", "exponential", backoff_keys};
static const struct idle_switch pacing_switch = {"type", "adaptive", pacing_keys};
static const struct idle_switch throttling_switch = {"type", "throttling", throttling_keys};
static const struct idle_switch block_switch = {"enabled", "true", NULL};

/* Reports the first dependent key if the switch is off by default. */
static void check_switch(struct build *build, struct view view, const struct idle_switch *what,
                         bool is_on)
{
    const char *other =
        what->others != NULL ? first_written(view, what->others) : first_of_block(view);
    if (other == NULL || (!is_on && is_written(view, what->key))) {
        return;
    }
    struct diag_thing *outer = diag_begin(build->diag, view.node->place);
    if (!is_on) {
        build_report(build, view, other, diag_demand, MISTAKE_NO_EFFECT,
                     "'%s' has no effect without '%s: %s'", other, what->key, what->on);
    }
    diag_end(build->diag, outer);
}

/* Reports a key that the user wrote and that the route does not use. */
static void check_route(struct build *build, struct view view, const char *key, bool is_used,
                        const char *routes)
{
    if (!is_written(view, key)) {
        return;
    }
    struct diag_thing *outer = diag_begin(build->diag, view_node(view, key)->place);
    if (!is_used) {
        build_report(build, view, key, diag_demand, MISTAKE_NO_EFFECT,
                     "'%s' has no effect without 'route: %s'", key, routes);
    }
    diag_end(build->diag, outer);
}

static void check_balancing(struct build *build, struct view client)
{
    struct view outlier = view_at(client, "outlierDetection");
    const enum spec_route route = (enum spec_route)view_number(client, "route", 0);
    const bool is_least = route == SPEC_ROUTE_LEAST_REQUESTS;
    const bool is_balanced =
        is_least || route == SPEC_ROUTE_RANDOM || route == SPEC_ROUTE_ROUND_ROBIN;
    const bool is_on = view_number(outlier, "enabled", 0) != 0;
    check_switch(build, outlier, &block_switch, is_on);
    /* Every normalised text contains the default. */
    const bool is_default = view_number(client, "choiceCount", 2) == 2;
    check_route(build, client, "choiceCount", is_least || is_default, "least-requests");
    struct view retry = view_at(client, "retry");
    const bool is_elsewhere = view_number(retry, "elsewhere", 0) != 0;
    check_route(build, retry, "elsewhere", is_balanced || !is_elsewhere, "round-robin");
    check_route(build, outlier, "enabled", is_balanced || !is_on, "round-robin");
}

void no_effect_check_client(struct build *build, struct view client)
{
    struct view retry = view_at(client, "retry");
    struct view hedging = view_at(client, "hedging");
    struct view breaker = view_at(client, "circuitBreaker");
    struct view limiter = view_at(client, "rateLimiter");
    struct view connection = view_at(client, "connection");
    const bool is_hedged = view_number(hedging, "enabled", 0) == 1;
    const bool is_repeated = view_number(retry, "maxAttempts", 1) != 1 || is_hedged;
    const bool has_backoff = view_number(retry, "backoff", 0) != SPEC_BACKOFF_NONE;
    check_switch(build, hedging, &block_switch, is_hedged);
    check_switch(build, breaker, &block_switch, view_number(breaker, "enabled", 0) != 0);
    check_switch(build, connection, &block_switch, view_number(connection, "enabled", 0) != 0);
    check_switch(build, limiter, &pacing_switch, view_number(limiter, "type", 0) == 1);
    check_switch(build, limiter, &throttling_switch, view_number(limiter, "type", 0) == 2);
    check_balancing(build, client);
    /* A preset, even `none` in a cell of a sweep, sets the switch explicitly. */
    if (is_written(retry, "preset")) {
        return;
    }
    if (is_repeated && first_written(retry, backoff_keys) != NULL) {
        check_switch(build, retry, &backoff_switch, has_backoff);
    } else {
        check_switch(build, retry, &retry_switch, is_repeated);
    }
}

/* ------------------------------------------------------------------------------- loads */

void no_effect_check_load(struct build *build, struct view view, const struct spec_load *load)
{
    int64_t start_ns = load->start_ns;
    bool is_over = false;
    for (uint32_t index = 0; index < load->stage_count && !is_over; index++) {
        struct view stage = view_item(view, "stages", index);
        struct diag_thing *outer = diag_begin(build->diag, stage.node->place);
        is_over = index > 0 && start_ns >= build->spec->limit_ns;
        if (is_over) {
            char at[32];
            char end[32];
            char whole[32];
            build_report(
                build, stage, NULL, diag_demand, MISTAKE_PAST_END,
                "stage %" PRIu32 " begins at %s, but the run ends at %s: write 'time: {limit: %s}'",
                index + 1, units_format_duration(start_ns, at, sizeof(at)),
                units_format_duration(build->spec->limit_ns, end, sizeof(end)),
                units_format_duration(load->start_ns + load->duration_ns, whole, sizeof(whole)));
        }
        diag_end(build->diag, outer);
        start_ns += load->stages[index].duration_ns;
    }
}

/* ------------------------------------------------------------------------------- groups */

static bool calls_group(const struct spec_client *client, const struct build_entry *groups,
                        bool is_connected)
{
    return client->target_group < groups->first + groups->count &&
           groups->first < client->target_group + spec_copies(client) &&
           (client->connection.is_enabled || !is_connected);
}

/* Returns true if a client calls one of the groups. With `is_connected`, only clients that open
 * connections count. */
static bool is_called(const struct run_spec *spec, const struct build_entry *groups,
                      bool is_connected)
{
    bool is_any = false;
    for (uint32_t load = 0; load < spec->load_count; load++) {
        is_any |= calls_group(&spec->loads[load].client, groups, is_connected);
    }
    for (uint32_t other = 0; other < spec->group_count; other++) {
        for (uint32_t i = 0; i < spec->groups[other].client_count; i++) {
            is_any |= calls_group(&spec->groups[other].clients[i], groups, is_connected);
        }
    }
    return is_any;
}

/* Returns true if calls to the groups open connections, initially or under a fault's policy. */
static bool is_connected(const struct run_spec *spec, const struct build_entry *groups)
{
    bool is_any = is_called(spec, groups, true);
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        for (uint32_t load = 0; fault->load_policies != NULL && load < spec->load_count; load++) {
            is_any |= fault->loads[load] && calls_group(&fault->load_policies[load], groups, true);
        }
        for (uint32_t j = 0; fault->group_policies != NULL && j < spec->group_count; j++) {
            const uint32_t count = fault->groups[j] ? spec->groups[j].client_count : 0;
            for (uint32_t client = 0; client < count; client++) {
                is_any |= calls_group(&fault->group_policies[j][client], groups, true);
            }
        }
    }
    return is_any;
}

/* Reports a host's connection settings if no client opens connections. */
static void check_host(struct build *build, struct view host, bool is_needed)
{
    struct view cpu = view_at(host, "cpu");
    /* Every normalised text contains the defaults. */
    const bool is_limit = is_written(host, "connections") &&
                          view_number(host, "connections", SCHEMA_WORD) != SCHEMA_WORD;
    const bool is_cost =
        is_written(cpu, "perConnection") && view_number(cpu, "perConnection", 0) > 0;
    if (!is_limit && !is_cost) {
        return;
    }
    struct view view = is_limit ? host : cpu;
    const char *key = is_limit ? "connections" : "perConnection";
    struct diag_thing *outer = diag_begin(build->diag, view_node(view, key)->place);
    if (!is_needed) {
        build_report(build, view, key, diag_demand, MISTAKE_MISSING_PREREQUISITE,
                     "no client opens connections: write 'client: {connection: {enabled: true}}'");
    }
    diag_end(build->diag, outer);
}

/* Reports a host's memory settings if they limit no process. `is_used`: a fault takes its `size`
 * from this memory. */
static void check_memory(struct build *build, struct view host, bool is_counted, bool is_used)
{
    /* Every normalised text contains the defaults. */
    const bool is_limit = !is_used && is_written(host, "memory") &&
                          view_number(host, "memory", 0) != INT64_C(4) << 30;
    const bool is_failure =
        is_written(host, "outOfMemory") && view_number(host, "outOfMemory", 0) != 0;
    if (!is_limit && !is_failure) {
        return;
    }
    const char *key = is_limit ? "memory" : "outOfMemory";
    struct diag_thing *outer = diag_begin(build->diag, view_node(host, key)->place);
    if (!is_counted) {
        build_report(
            build, host, key, diag_demand, MISTAKE_NO_EFFECT,
            "'%s' has no effect, because only a fault limits the memory of a real program: "
            "%s",
            key,
            is_limit ? "add a StressChaos fault with 'action: memory' and a 'size'"
                     : "write it in a StressChaos fault with 'action: memory'");
    }
    diag_end(build->diag, outer);
}

void no_effect_check_hosts(struct build *build)
{
    const struct run_spec *spec = build->spec;
    struct view system = view_at(build->root, "system");
    bool is_any = false;
    bool is_any_counted = false;
    bool is_any_used = false;
    for (uint32_t index = 0; index < build->entry_count && build->diag->count == 0; index++) {
        const struct build_entry *entry = &build->entries[index];
        const bool is_needed = is_connected(spec, entry);
        const bool is_counted = build->catalog->is_program == NULL ||
                                !build->catalog->is_program(spec->groups[entry->first].model);
        bool is_used = false;
        for (uint32_t copy = 0; copy < entry->count; copy++) {
            is_used |= build_memory_is_used(spec, &spec->groups[entry->first + copy]);
        }
        is_any |= is_needed;
        is_any_counted |= is_counted;
        is_any_used |= is_used;
        for (uint32_t part = 0; entry->items != NULL && part < entry->item_count; part++) {
            struct view host = view_at(build_part_view(build, index, part), "host");
            check_host(build, host, is_needed);
            check_memory(build, host, is_counted, is_used);
        }
    }
    if (build->diag->count == 0) {
        check_host(build, view_at(system, "host"), is_any);
        check_memory(build, view_at(system, "host"), is_any_counted, is_any_used);
    }
}

void no_effect_check_groups(struct build *build)
{
    const struct run_spec *spec = build->spec;
    struct view system = view_at(build->root, "system");
    if (!view_has(system, "groups") || build->diag->count > 0) {
        return;
    }
    for (uint32_t index = 0; index < build->entry_count; index++) {
        const struct build_entry *entry = &build->entries[index];
        struct view group = build_entry_view(build, index);
        struct diag_thing *outer = diag_begin(build->diag, group.node->place);
        /* Programs call each other over sockets, which the scenario does not show. */
        const bool is_program = build->catalog->is_program != NULL &&
                                build->catalog->is_program(spec->groups[entry->first].model);
        if (spec->load_count > 0 && spec->groups[entry->first].client_count == 0 && !is_program &&
            !is_called(spec, entry, false)) {
            build_report(build, group, "name", diag_demand, MISTAKE_UNCALLED_GROUP,
                         "no load or group calls the group '%s'", entry->name);
        }
        diag_end(build->diag, outer);
    }
}

static bool has_transactions(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (load->workload == SPEC_WORKLOAD_BANK || load->workload == SPEC_WORKLOAD_LIST_APPEND ||
            load->workload == SPEC_WORKLOAD_RW_REGISTER || load->scan_proportion > 0) {
            return true;
        }
    }
    return false;
}

static bool has_reads(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (load->workload != SPEC_WORKLOAD_REGISTER ||
            load->update_proportion + load->insert_proportion < RNG_ALWAYS) {
            return true;
        }
    }
    return false;
}

void no_effect_check_consistency(struct build *build)
{
    static const char *const levels[] = {"strict-serializable", "serializable",
                                         "snapshot-isolation",  "repeatable-read",
                                         "read-committed",      "read-uncommitted"};
    const struct run_spec *spec = build->spec;
    for (uint32_t i = 0; build->diag->count == 0 && i < spec->check_count; i++) {
        if (strcmp(spec->checks[i].name, "linearizable") == 0 && spec->load_count > 0) {
            diag_effect(build->diag, spec->checks[i].place, 1, MISTAKE_WEAK_CHECK, "linearizable",
                        has_reads(spec) ? NULL
                                        : "no load reads, so this check sees only the final reads "
                                          "and cannot find a stale read; add reads to a load");
        }
        for (uint32_t level = 0; level < ARRAY_COUNT(levels); level++) {
            if (strcmp(spec->checks[i].name, levels[level]) == 0) {
                diag_effect(
                    build->diag, spec->checks[i].place, 1, MISTAKE_WEAK_CHECK, levels[level],
                    has_transactions(spec)
                        ? NULL
                        : "no load has multi-key transactions, so this check cannot find isolation "
                          "anomalies; set 'workload.type' to list-append, rw-register or bank");
            }
        }
    }
}

void no_effect_check_lost_fsync(struct build *build)
{
    const struct run_spec *spec = build->spec;
    bool has_power_loss = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has_power_loss = has_power_loss || spec_is_power_loss(spec->faults[i].action);
    }
    for (uint32_t i = 0; build->diag->count == 0 && i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->action == SPEC_ACTION_LOST_FSYNC && !fault->is_swarm) {
            diag_effect(build->diag, fault->place, 1, MISTAKE_WEAK_CHECK, "lostFsync",
                        has_power_loss ? NULL
                                       : "'lostFsync' cannot lose data without a 'power-loss' "
                                         "fault; a killed process keeps the page cache");
        }
    }
}
