/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A run reads its registers back if a fault could lose them, unless a check or threshold already
 * judges them. The load's stores are the groups at which its calls end. If the scenario gives one
 * of them `mayLoseWrites`, a loss is only reported. If its model declares that, nothing is counted.
 *
 * Example: a load writes through `proxy` to `sqlite-single`. A kill makes its writes count, and a
 * pause of the only database does not. */
#include "sim/input/build/build_writes.h"

#include "sim/input/build/cluster.h"
#include "sim/input/mix.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/client_group.h"
#include "sim/spec/judging.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/spec/threshold.h"

bool build_load_reads(const struct spec_load *load)
{
    bool reads =
        load->requests == nullptr && load->update_proportion + load->insert_proportion < RNG_ALWAYS;
    for (uint32_t i = 0; load->requests != nullptr && i < load->request_count; i++) {
        reads |= load->requests[i].operation == SPEC_HTTP_READ;
    }
    return reads;
}

/* Any trouble of a node can start a failover, if the system has another node. */
static bool has_harmful_fault(const struct run_spec *spec)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct fault_traits *traits = &fault_traits[spec->faults[i].action];
        const bool keeps_state =
            (traits->life == FAULT_LIFE_NONE || traits->life == FAULT_LIFE_FREEZE) &&
            traits->strains == FAULT_STRAINS_NOTHING && traits->leaves == FAULT_LEAVES_NOTHING;
        is_found |= !keeps_state || (spec->node_count > 1 && traits->scope != FAULT_SCOPE_CALLERS);
    }
    return is_found;
}

static bool judges_writes(const struct run_spec *spec)
{
    bool is_found = spec->fleet.is_asked || spec_has_check(spec, SPEC_LOST_WRITES_CHECK) ||
                    spec_has_check(spec, "linearizable") ||
                    spec_has_check(spec, "strict-serializable");
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const char *counter = spec->thresholds[i].gauge.name;
        is_found |= counter != nullptr && strcmp(counter, SPEC_LOST_WRITES_COUNTER) == 0;
    }
    return is_found;
}

static enum spec_loss promise_of(struct build *build, uint32_t entry)
{
    if (view_number(mix_fault_model(build, entry), "mayLoseWrites", 0) == 0) {
        return SPEC_LOSS_FAILS;
    }
    const struct view own = view_at(cluster_view_with(build, entry, "faultModel"), "faultModel");
    return view_has(own, "mayLoseWrites") ? SPEC_LOSS_REPORTED : SPEC_LOSS_UNCOUNTED;
}

/* A client process may call any group. Each round passes a promise on to the direct callers. */
static enum spec_loss *find_promises(struct build *build)
{
    const struct run_spec *spec = build->spec;
    enum spec_loss *promises =
        arena_alloc_array(build->arena, spec->group_count, sizeof(*promises));
    enum spec_loss weakest = SPEC_LOSS_FAILS;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct build_entry *entry = &build->entries[i];
        const enum spec_loss own = promise_of(build, i);
        const bool forwards = spec->groups[entry->first].client_count > 0;
        for (uint32_t copy = 0; copy < entry->count; copy++) {
            promises[entry->first + copy] =
                forwards && own == SPEC_LOSS_UNCOUNTED ? SPEC_LOSS_FAILS : own;
        }
        weakest = own < weakest ? own : weakest;
    }
    for (bool has_changed = true; has_changed;) {
        has_changed = false;
        for (uint32_t i = 0; i < spec->group_count; i++) {
            const struct spec_group *group = &spec->groups[i];
            enum spec_loss behind = spec_is_client_group(group) ? weakest : SPEC_LOSS_FAILS;
            for (uint32_t k = 0; k < group->client_count; k++) {
                const enum spec_loss called = promises[group->clients[k].target_group];
                behind = called < behind ? called : behind;
            }
            has_changed |= behind < promises[i];
            promises[i] = behind < promises[i] ? behind : promises[i];
        }
    }
    return promises;
}

void build_write_counts(struct build *build)
{
    struct run_spec *spec = build->spec;
    if (build->diag->count > 0 || !has_harmful_fault(spec) || judges_writes(spec)) {
        return;
    }
    const enum spec_loss *promises = find_promises(build);
    spec->loads = arena_memdup(build->arena, spec->loads, spec->load_count * sizeof(*spec->loads));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        struct spec_load *load = &spec->loads[i];
        /* HTTP requests or a user's client that only write may be unable to read. */
        const bool can_read = build_load_reads(load) ||
                              (load->requests == nullptr &&
                               !spec_is_client_group(&spec->groups[load->client.target_group]));
        if (can_read && spec_load_writes_registers(load)) {
            load->loss = promises[load->client.target_group];
            spec->counts_writes |= load->loss != SPEC_LOSS_UNCOUNTED;
        }
    }
}
