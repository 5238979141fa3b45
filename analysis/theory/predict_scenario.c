/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A scenario as theory sees it: one server, one kind of client, one trigger. Everything else the
 * scenario has is named as a limit of the prediction and not looked at. */
#include "analysis/theory/predict_scenario.h"

#include "analysis/theory/predict_laws.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <string.h>

#define PER_1000S 1000.0
#define NS_IN_A_S 1e9
#define MILLI     1000.0

/* The value of an option of the group's model; NULL when it has none of that name. */
static const struct sq_value *option_of(const struct spec_group *group, const char *name)
{
    for (uint32_t i = 0; i < group->model->option_count; i++) {
        if (strcmp(group->model->options[i].name, name) == 0) {
            return &group->options[i];
        }
    }
    return NULL;
}

static bool is_choice(const struct spec_group *group, const char *name, const char *choice)
{
    const struct sq_value *value = option_of(group, name);
    return value == NULL || value->text == NULL || strcmp(value->text, choice) == 0;
}

static void note_extras(const struct spec_group *group, struct text *notes)
{
    static const char *const extras[] = {"loadFactor", "errorCost", "gcHeap",   "holdTime",
                                         "pushback",   "rate",      "shedUntil"};
    for (uint32_t i = 0; i < ARRAY_COUNT(extras); i++) {
        const struct sq_value *value = option_of(group, extras[i]);
        if (value != NULL && value->number != 0) {
            text_printf(notes, "  - the server option %s is ignored\n", extras[i]);
        }
    }
    if (!is_choice(group, "target", "")) {
        text_add(notes, "  - the server's downstream group is ignored\n");
    }
}

static void read_server(const struct spec_group *group, struct predict_system *system,
                        struct text *notes)
{
    const struct sq_value *time = option_of(group, "serviceTime");
    const struct sq_value *servers = option_of(group, "servers");
    const struct sq_value *limit = option_of(group, "queueLimit");
    if (time == NULL) {
        text_printf(notes,
                    "  - the capacity of the model '%s' is not known from its options; "
                    "`squall predict` accepts it as --capacity\n",
                    group->model_name);
        return;
    }
    system->servers = servers == NULL || servers->number < 1 ? 1 : (uint32_t)servers->number;
    double per_request_s = (double)(time->number + group->host.per_message_ns);
    system->capacity_per_s = per_request_s > 0 ? system->servers * NS_IN_A_S / per_request_s : 0;
    system->queue_limit = limit == NULL ? 0 : (double)limit->number;
    if (is_choice(group, "serviceLaw", "deterministic")) {
        system->service = PREDICT_CONSTANT;
    } else if (!is_choice(group, "serviceLaw", "exponential")) {
        text_add(notes, "  - service times are assumed to be exponential\n");
    }
    if (group->count > 1) {
        text_add(notes,
                 "  - one node is assumed to receive all requests; load balancing is ignored\n");
    }
    if (!is_choice(group, "discipline", "fifo")) {
        text_add(notes, "  - requests are assumed to be served in FIFO order\n");
    }
    if (!is_choice(group, "cancellation", "none")) {
        text_add(notes, "  - the server is assumed not to cancel abandoned requests\n");
    }
    if (!is_choice(group, "limiter", "none")) {
        text_add(notes, "  - the concurrency limiter is ignored\n");
    }
    note_extras(group, notes);
    if (system->queue_limit > 0 && !is_choice(group, "onFull", "drop")) {
        text_add(notes, "  - a full queue is assumed to drop requests without a response\n");
    }
}

static void read_client(const struct spec_client *client, struct predict_request *request,
                        struct text *notes)
{
    struct predict_system *system = &request->system;
    system->timeout_s = (double)client->timeout_ns / NS_IN_A_S;
    system->retries = client->attempts_max == 0 ? 0 : client->attempts_max - 1;
    if (system->retries > PREDICT_RETRIES_MAX) {
        text_printf(notes, "  - at most %d retries are modeled\n", PREDICT_RETRIES_MAX);
        system->retries = PREDICT_RETRIES_MAX;
    }
    if (client->deadline_ns < INT64_MAX && client->timeout_ns > 0) {
        int64_t sends = (client->deadline_ns - 1) / client->timeout_ns + 1;
        if (sends - 1 < system->retries) {
            system->retries = (uint32_t)(sends - 1);
            text_printf(notes, "  - the deadline leaves time for %u retries\n", system->retries);
        }
    }
    if ((client->retry_on & (UINT64_C(1) << SQ_E_TIMEOUT)) == 0) {
        system->retries = 0;
    }
    if (client->backoff != SPEC_BACKOFF_NONE) {
        system->retry_delay_s = (double)client->backoff_initial_ns / NS_IN_A_S;
        if (client->backoff != SPEC_BACKOFF_FIXED || client->jitter != SPEC_JITTER_NONE) {
            text_add(notes, "  - every retry is assumed to wait for the initial backoff\n");
        }
    }
    if (system->retries > 0 && !client->ignores_late) {
        text_add(notes, "  - late responses are assumed to be ignored (client.lateAnswers)\n");
    }
    uint32_t cost = client->budget_timeout_cost;
    if (client->budget == SPEC_BUDGET_TOKENS && cost > 0) {
        const bool is_earned = client->budget_call_milli == 0;
        const double credit_milli =
            is_earned ? client->budget_success_milli : client->budget_call_milli;
        system->budget = credit_milli / MILLI / cost;
        system->is_budget_earned = is_earned;
        request->budget_burst = (double)client->budget_capacity / cost;
        if (!is_earned && client->budget_success_milli > 0) {
            text_add(notes,
                     "  - the retry budget is assumed to refill per request, not per success\n");
        }
    }
    bool is_other = client->budget != SPEC_BUDGET_NONE && client->budget != SPEC_BUDGET_TOKENS;
    if (is_other || client->hedging.is_enabled || client->breaker.is_enabled ||
        client->pacing.is_enabled || client->throttling.is_enabled || client->outlier.is_enabled ||
        client->limits.retries > 0 || client->concurrency_max > 0) {
        text_add(notes, "  - client policies other than timeout, retries, backoff and a token "
                        "bucket are ignored\n");
    }
}

static void read_trigger(const struct run_spec *spec, double load_per_s,
                         struct predict_request *request, struct text *notes)
{
    struct fluid_trigger *trigger = &request->trigger;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        bool is_pause = fault_traits[fault->action].life == FAULT_LIFE_FREEZE;
        if (fault->action == SPEC_ACTION_CAPACITY || fault->action == SPEC_ACTION_SCALE) {
            const double factor = (double)fault->factor / 1e6;
            const bool is_load = fault->action == SPEC_ACTION_SCALE;
            *trigger = (struct fluid_trigger){is_load ? 1 : factor, is_load ? factor : 1,
                                              (double)dist_mean(&fault->duration) / NS_IN_A_S};
            return;
        }
        if (is_pause || (fault->action == SPEC_ACTION_CPU && fault->slowdown_milli > 0)) {
            *trigger =
                (struct fluid_trigger){0, 1, (double)dist_mean(&fault->duration) / NS_IN_A_S};
            trigger->capacity_factor = is_pause ? 0 : MILLI / fault->slowdown_milli;
            return;
        }
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (load->is_trigger && load->duration_ns < INT64_MAX && load_per_s > 0) {
            double extra = (double)load->rate_per_1000s / PER_1000S;
            *trigger = (struct fluid_trigger){1, 1 + extra / load_per_s,
                                              (double)load->duration_ns / NS_IN_A_S};
            return;
        }
    }
    if (spec->fault_count > 0) {
        text_add(
            notes,
            "  - the faults are ignored because the fluid model does not support their kinds\n");
    }
}

/* A tier without a service time forwards requests, so its retries are what reach the server. */
static const struct spec_client *retrying_client(const struct run_spec *spec,
                                                 const struct spec_load *load, struct text *notes)
{
    const struct spec_group *group = &spec->groups[load->client.target_group];
    if (group->client_count != 1 || option_of(group, "serviceTime") != NULL ||
        group->clients[0].attempts_max == 1) {
        return &load->client;
    }
    if (load->client.attempts_max > 1) {
        text_printf(notes, "  - the prediction ignores the retries of the node group '%s'\n",
                    group->name);
        return &load->client;
    }
    text_printf(notes,
                "  - the prediction uses the timeout and retry policy of the node group '%s'\n",
                group->name);
    return &group->clients[0];
}

static void read_capacity(const struct run_spec *spec, const struct spec_load *load,
                          struct predict_system *system, struct text *notes)
{
    const struct spec_group *group = &spec->groups[load->client.target_group];
    const bool is_described = option_of(group, "serviceTime") != NULL && group->count == 1 &&
                              is_choice(group, "target", "");
    if (load->capacity_per_1000s == 0 || is_described) {
        read_server(group, system, notes);
        return;
    }
    const double per_s = (double)load->capacity_per_1000s / PER_1000S;
    system->capacity_per_s = per_s / spec_copies(&load->client);
    text_printf(notes,
                "  - the capacity of %.10g/s was measured without faults or retries\n"
                "  - the system is modeled as one queue with exponential service times\n",
                per_s);
}

bool predict_from_spec(const struct run_spec *spec, struct predict_request *request,
                       struct text *notes, struct err *err)
{
    const struct spec_load *load = NULL;
    for (uint32_t i = 0; i < spec->load_count && load == NULL; i++) {
        load = spec->loads[i].is_trigger ? NULL : &spec->loads[i];
    }
    if (load == NULL) {
        return err_input(err, MISTAKE_MISSING_LOAD,
                         "the scenario has only trigger loads; add a steady load");
    }
    ASSERT(load->client.target_group < spec->group_count);
    if (load->rate_per_1000s > 0) {
        request->load_per_s = (double)load->rate_per_1000s / PER_1000S;
    }
    if (load->stage_count > 0) {
        text_printf(notes, "  - the load '%s' varies; its first rate is used\n", load->name);
    }
    if (load->rate_per_1000s == 0) {
        text_printf(notes, "  - the load '%s' has no rate; specify one with --load\n", load->name);
    }
    read_capacity(spec, load, &request->system, notes);
    read_client(retrying_client(spec, load, notes), request, notes);
    read_trigger(spec, request->load_per_s, request, notes);
    if (load->client.copies > 1) {
        request->load_per_s /= load->client.copies;
        text_printf(notes,
                    "  - the load '%s' is shared by %u copies of '%s'; one copy is modeled\n",
                    load->name, load->client.copies, load->client.target);
    }
    return true;
}

/* How many nodes a partition cuts off; without one, a node that did something alone is meant. */
static uint32_t apart_of(const struct run_spec *spec, uint32_t nodes)
{
    uint32_t apart = 1;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->action == SPEC_ACTION_PARTITION) {
            apart = fault->shape == SPEC_SHAPE_HALVES ? nodes / 2
                    : fault->mode == SPEC_MODE_FIXED  ? fault->mode_value
                                                      : 1;
        }
    }
    return apart;
}

double predict_agreement_s(const struct run_spec *spec)
{
    const struct spec_group *group = &spec->groups[0];
    const bool is_known = spec->group_count == 1 && strcmp(group->model_name, "crdt") == 0 &&
                          is_choice(group, "topology", "all");
    const struct sq_value *interval = is_known ? option_of(group, "interval") : NULL;
    return interval == NULL ? -1
                            : law_gossip_rounds(group->count, apart_of(spec, group->count)) *
                                  (double)interval->number / NS_IN_A_S;
}
