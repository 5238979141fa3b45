/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads.
 *
 * Rates come in two spellings: with a unit ("200/s"), or as k6 writes them, a bare number for each
 * timeUnit; without one these have got a unit before (expand.h). */
#include "sim/input/build/build.h"

#include "sim/input/table/access_log.h"
#include "sim/input/build/build_coordination.h"
#include "sim/input/build/build_http.h"
#include "sim/input/build/build_values.h"
#include "sim/input/language.h"
#include "sim/input/lint/no_effect.h"
#include "sim/spec/client_group.h"
#include "sim/spec/model.h"

#include <inttypes.h>
#include <string.h>

#define NO_RATE INT64_MIN
#define VUS_MAX 1000000

struct rates {
    int64_t unit_ns; /* of bare numbers */
    bool used_unit;
};

/* Per 1000 s; NO_RATE when the key is absent. */
static int64_t read_rate(struct build *build, struct view view, const char *key,
                         struct rates *rates)
{
    if (!view_has(view, key)) {
        return NO_RATE;
    }
    int64_t rate = view_number(view, key, 0);
    if (rate < 0) {
        int64_t milli = -1 - rate;
        if (milli == 0) {
            return 0;
        }
        rates->used_unit = true;
        unsigned __int128 scaled = (unsigned __int128)milli * NS_PER_S / (uint64_t)rates->unit_ns;
        rate = scaled > LOAD_RATE_MAX ? LOAD_RATE_MAX + 1 : (int64_t)scaled;
    }
    if (rate > LOAD_RATE_MAX) {
        build_complain(build, view, key, MISTAKE_TOO_LARGE, "%s: the maximum is %" PRId64 "/s", key,
                       LOAD_RATE_MAX / 1000);
        return LOAD_RATE_MAX;
    }
    return rate;
}

struct executor_row {
    const char *name;
    const char *needed; /* keys, each between blanks */
    const char *allowed;
};

/* In the order of the choices of load.executor, which is that of enum spec_executor. */
static const struct executor_row executor_rows[] = {
    {"constant-arrival-rate", " rate ", " rate utilization timeUnit duration "},
    {"ramping-arrival-rate", " stages ", " startRate stages timeUnit "},
    {"constant-vus", " vus ", " vus thinkTime duration "},
    {"ramping-vus", " stages ", " startVUs stages thinkTime "},
    {"burst", " operations ", " operations "},
    {"replay", " replay ", " replay duration "},
};

/* A ramp has its own keys for the level at which it starts. */
static const char *advice_for(const char *spaced_key, const struct executor_row *row)
{
    if (strcmp(spaced_key, " rate ") == 0 && strstr(row->allowed, " startRate ") != NULL) {
        return ": write 'startRate' for the rate before the first stage";
    }
    if (strcmp(spaced_key, " vus ") == 0 && strstr(row->allowed, " startVUs ") != NULL) {
        return ": write 'startVUs' for the users before the first stage";
    }
    return "";
}

static void check_executor_keys(struct build *build, struct view load,
                                const struct executor_row *row)
{
    static const char *const keys[] = {"rate",       "timeUnit",  "duration",   "startRate",
                                       "vus",        "thinkTime", "stages",     "startVUs",
                                       "operations", "replay",    "utilization"};
    for (uint32_t index = 0; index < ARRAY_COUNT(keys); index++) {
        char spaced[32];
        snprintf(spaced, sizeof(spaced), " %s ", keys[index]);
        bool is_there = view_has(load, keys[index]);
        if (is_there && strstr(row->allowed, spaced) == NULL) {
            build_complain(build, load, keys[index], MISTAKE_INAPPLICABLE_KEY,
                           "'%s' is not valid for the executor '%s'%s", keys[index], row->name,
                           advice_for(spaced, row));
        }
        const bool is_replaced = index == 0 && view_has(load, "utilization");
        if (is_there && is_replaced) {
            build_complain(build, load, "rate", MISTAKE_CONFLICTING_KEYS,
                           "give either 'rate' or 'utilization', not both");
        }
        if (!is_there && !is_replaced && strstr(row->needed, spaced) != NULL) {
            build_complain(build, load, NULL, MISTAKE_MISSING_KEY, "the executor '%s' needs '%s'",
                           row->name, keys[index]);
        }
    }
}

/* A number of users: written as a rate is, but without a unit. */
static uint32_t read_users(struct build *build, struct view stage)
{
    int64_t milli = -1 - view_number(stage, "target", -1);
    if (milli < 0 || milli % 1000 != 0 || milli / 1000 > VUS_MAX) {
        build_complain(build, stage, "target", MISTAKE_INVALID_VALUE,
                       "the number of virtual users must be an integer of at most %d", VUS_MAX);
        return 0;
    }
    return (uint32_t)(milli / 1000);
}

static void read_replay(struct build *build, struct view view, struct spec_load *load)
{
    struct view replay = view_at(view, "replay");
    const char *requests = view_text(replay, "requests");
    if (view_has(replay, "file")) {
        build_complain(build, replay, "file", MISTAKE_INAPPLICABLE_KEY,
                       "'file' cannot be set alone: set the whole 'replay', '{file: access.log}'");
        return;
    }
    if (requests == NULL) {
        build_complain(build, view, "replay", MISTAKE_MISSING_KEY,
                       "the access log is missing: write 'replay: {file: access.log}'");
        return;
    }
    load->accesses = access_log_read(requests, view_number(replay, "speed", 1000), build->arena,
                                     &load->access_count);
    if (load->accesses == NULL) {
        load->access_count = 0;
        build_complain(build, replay, "requests", MISTAKE_INVALID_VALUE,
                       "invalid request list: expected entries such as '0r0 1500u1+812'");
        return;
    }
    const int64_t end_ns = load->accesses[load->access_count - 1].at_ns + 1;
    load->duration_ns = end_ns < load->duration_ns ? end_ns : load->duration_ns;
}

/* Rates and times. */
static void read_executor(struct build *build, struct view view, struct spec_load *load)
{
    struct rates rates = {.unit_ns = view_number(view, "timeUnit", NS_PER_S)};
    check_executor_keys(build, view, &executor_rows[load->executor]);
    bool has_users = load->executor == SPEC_RAMPING_VUS;
    bool is_ramp = load->executor == SPEC_RAMPING_ARRIVAL_RATE || has_users;
    int64_t rate = read_rate(build, view, is_ramp ? "startRate" : "rate", &rates);
    load->rate_per_1000s = rate == NO_RATE ? 0 : rate;
    if (view_has(view, "utilization")) {
        load->utilization = view_number(view, "utilization", 0);
        load->utilization_place = view_node(view, "utilization")->place;
        load->rate_per_1000s = 1000;
    }
    uint32_t count = view_count(view, "stages");
    struct spec_stage *stages = arena_alloc_array(build->arena, count + 1, sizeof(*stages));
    int64_t total = 0;
    for (uint32_t index = 0; index < count; index++) {
        struct view stage = view_item(view, "stages", index);
        if (has_users) {
            stages[index].target_per_1000s = read_users(build, stage);
        } else {
            int64_t target = read_rate(build, stage, "target", &rates);
            stages[index].target_per_1000s = target == NO_RATE ? 0 : target;
        }
        stages[index].duration_ns = view_number(stage, "duration", 0);
        if (!has_users && stages[index].duration_ns > LOAD_STAGE_NS_MAX) {
            build_complain(build, stage, "duration", MISTAKE_TOO_LARGE,
                           "duration: a rate ramp can last at most %" PRId64 " days",
                           LOAD_STAGE_NS_MAX / (86400 * NS_PER_S));
        }
        total += stages[index].duration_ns;
        if (total > INT64_MAX / 2) {
            build_complain(build, view, "stages", MISTAKE_TOO_LARGE,
                           "the total duration of the stages is too long");
            break;
        }
    }
    load->stages = stages;
    load->stage_count = count;
    load->duration_ns = is_ramp ? total : view_number(view, "duration", INT64_MAX);
    if (load->executor == SPEC_REPLAY) {
        read_replay(build, view, load);
    }
    if (load->executor == SPEC_BURST) {
        load->operation_count = (uint32_t)view_number(view, "operations", 1);
        load->duration_ns = 1;
    }
    if (is_ramp && view_has(view, "stages") && total == 0) {
        build_complain(build, view, "stages", MISTAKE_TOO_SMALL,
                       "the total duration of the stages is 0");
    }
    if (view_has(view, "timeUnit") && !rates.used_unit) {
        build_complain(build, view, "timeUnit", MISTAKE_INAPPLICABLE_KEY,
                       "timeUnit applies only to rates without a unit");
    }
}

/* Share of a proportion in millionths; 0 when it is absent. False when it is no such share. */
static bool read_share(struct view view, const char *key, int64_t *millionths)
{
    const char *text = view_text(view, key);
    *millionths = 0;
    return text == NULL || units_ratio(text, millionths, NULL);
}

static void read_proportions(struct build *build, struct view view, struct spec_load *load)
{
    static const char *const keys[] = {"readProportion", "updateProportion", "insertProportion",
                                       "scanProportion", "readModifyWriteProportion"};
    load->update_proportion = (uint64_t)view_number(view, keys[1], 0);
    load->insert_proportion = (uint64_t)view_number(view, keys[2], 0);
    load->scan_proportion = (uint64_t)view_number(view, keys[3], 0);
    load->modify_proportion = (uint64_t)view_number(view, keys[4], 0);
    int64_t total = 0;
    bool is_exact = true;
    struct text sum;
    text_init(&sum);
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        int64_t share = 0;
        is_exact = read_share(view, keys[i], &share) && is_exact;
        total += share;
        if (view_has(view, keys[i])) {
            text_printf(&sum, "%s%s", i > 0 ? " + " : "", view_text(view, keys[i]));
        }
        if (i > 1 && share > 0 && load->workload != SPEC_WORKLOAD_REGISTER) {
            build_complain(build, view, keys[i], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires the type register", keys[i]);
        }
    }
    if (sum.length > 0 && (!is_exact || total != 1000000)) { /* else the load itself is invalid */
        build_complain(build, view, "updateProportion", MISTAKE_INCONSISTENT_VALUES,
                       "readProportion and updateProportion%s must sum to 100%%, not %s",
                       load->insert_proportion + load->scan_proportion + load->modify_proportion > 0
                           ? " and the other proportions"
                           : "",
                       text_of(&sum));
    }
    text_release(&sum);
}

/* What the other types than register have. */
static void read_steps(struct build *build, struct view view, struct spec_load *load)
{
    static const char *const keys[] = {"minSteps", "maxSteps"};
    const struct spec_workload_row *row = spec_workload_row(load->workload);
    const int64_t writes = view_number(view, "writesPerKey", row->writes);
    load->writes_per_key = writes == SCHEMA_WORD ? 0 : (uint32_t)writes;
    load->scan_max = (uint32_t)view_number(view, "maxScanLength", 100);
    load->steps_min = (uint32_t)view_number(view, keys[0], 1);
    load->steps_max =
        (uint32_t)view_number(view, keys[1], load->steps_min > 4 ? load->steps_min : 4);
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        if (view_has(view, keys[i]) && !spec_workload_is_transaction(load->workload) &&
            load->workload != SPEC_WORKLOAD_WATCH) {
            build_complain(build, view, keys[i], MISTAKE_MISSING_PREREQUISITE,
                           "'%s' requires the type list-append, rw-register or watch", keys[i]);
        }
    }
    if (load->steps_min > load->steps_max) {
        build_complain(build, view, "minSteps", MISTAKE_REVERSED_RANGE,
                       "minSteps is greater than maxSteps");
    }
    const bool is_bank = load->workload == SPEC_WORKLOAD_BANK;
    if (view_has(view, "writesPerKey") && (is_bank || load->workload == SPEC_WORKLOAD_REGISTER ||
                                           spec_workload_is_coordination(load->workload))) {
        build_complain(build, view, "writesPerKey", MISTAKE_INAPPLICABLE_KEY,
                       "'writesPerKey' is not valid for the type %s, which never replaces its keys",
                       row->word);
    }
    if (is_bank && (load->record_count < 2 || load->record_count > SQ_STEPS_MAX)) {
        build_complain(build, view, "recordCount", MISTAKE_OUT_OF_RANGE,
                       "a bank must have 2 to %d accounts", SQ_STEPS_MAX);
        load->record_count = 2;
    }
}

static void read_read_back(struct build *build, struct view view, struct spec_load *load)
{
    const bool overwrites = load->workload == SPEC_WORKLOAD_REGISTER ||
                            (spec_workload_steps(load->workload) >> SQ_STEP_WRITE & 1) != 0;
    load->read_back_count =
        (uint32_t)view_number(view, "readBack", overwrites ? SPEC_READ_BACK_USUAL : 0);
    if (!overwrites && load->read_back_count > 0) {
        build_complain(build, view, "readBack", MISTAKE_MISSING_PREREQUISITE,
                       "'readBack' requires a workload that overwrites values, such as register");
    }
}

static void read_workload(struct build *build, struct view view, struct spec_load *load)
{
    enum { UNIFORM, ZIPFIAN, LATEST, YCSB };
    const int64_t law = view_number(view, "requestDistribution", YCSB);
    load->workload = (enum spec_workload)view_number(view, "type", SPEC_WORKLOAD_REGISTER);
    load->record_count = (uint32_t)view_number(view, "recordCount", 1);
    load->zipf_theta_milli = law == UNIFORM ? 0 : (uint32_t)view_number(view, "zipfTheta", 0);
    load->is_latest = law == LATEST;
    load->is_scrambled = law == YCSB && view_number(view, "scrambled", 0) == 1;
    load->is_permuted = law == ZIPFIAN && view_number(view, "scrambled", 0) == 1;
    if (load->is_scrambled && load->zipf_theta_milli >= 1000) {
        build_complain(build, view, "zipfTheta", MISTAKE_TOO_LARGE,
                       "zipfTheta: YCSB's distribution needs a value below 1: write "
                       "'requestDistribution: zipfian' to use a larger skew");
    }
    if (load->is_latest && load->workload != SPEC_WORKLOAD_REGISTER) {
        build_complain(build, view, "requestDistribution", MISTAKE_MISSING_PREREQUISITE,
                       "'latest' requires the type register");
    }
    load->value_bytes = (uint32_t)view_number(view, "valueSize", 0);
    load->value_format = (enum spec_value_format)view_number(view, "valueFormat", SPEC_VALUES_AUTO);
    load->delete_share = (uint64_t)view_number(view, "deletes", 0);
    read_read_back(build, view, load);
    load->is_paired = view_number(view, "order", 0) == 1;
    load->is_listed = view_number(view, "order", 0) == 2;
    if (load->is_paired && !spec_load_is_closed(load)) {
        build_complain(build, view, "order", MISTAKE_MISSING_PREREQUISITE,
                       "update-then-read needs virtual users: the executor must be constant-vus or "
                       "ramping-vus");
    }
    if (load->is_paired && load->workload != SPEC_WORKLOAD_REGISTER) {
        build_complain(build, view, "order", MISTAKE_MISSING_PREREQUISITE,
                       "'update-then-read' requires the type register");
    }
    if (load->executor == SPEC_REPLAY && load->workload != SPEC_WORKLOAD_REGISTER) {
        build_complain(build, view, "type", MISTAKE_UNSUPPORTED_WORKLOAD,
                       "an access log has only reads and updates: use the type register");
    }
    read_proportions(build, view, load);
    read_steps(build, view, load);
}

/* ", a model that does: a, b"; "" when there is none. */
static const char *who_knows(const struct build *build, uint32_t steps)
{
    const struct catalog *catalog = build->catalog;
    const char *list = "";
    for (uint32_t i = 0; catalog->model_names != NULL && catalog->model_names[i] != NULL; i++) {
        const struct sq_model *model =
            catalog->find_model(catalog->context, catalog->model_names[i], build->folder, NULL);
        if (model != NULL && (model->steps & steps) == steps) {
            list = arena_printf(build->arena, "%s%s%s", list, *list == '\0' ? ": use " : ", ",
                                model->name);
        }
    }
    return list;
}

/* Does the model that gets the load know what it is asked? */
static void check_steps(struct build *build, struct view view, const struct spec_load *load)
{
    static const struct {
        const char *name;
        uint32_t bit;
    } steps[] = {
#define STEP(code, number, name) {name, UINT32_C(1) << (number)},
        SPEC_STEP_MAP(STEP)
#undef STEP
    };
    const uint32_t group = load->client.target_group;
    const struct sq_model *model =
        group < build->spec->group_count ? build->spec->groups[group].model : NULL;
    /* Version 0: it is not there, and old results are only read again. */
    uint32_t missing =
        model == NULL || model->abi_version == 0 ? 0 : spec_load_steps(load) & ~model->steps;
    if (missing != 0 && spec_is_client_group(&build->spec->groups[group])) {
        missing &= ~(UINT32_C(1) << SQ_STEP_SCAN); /* no other protocol of programs has scans */
    }
    const char *names = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(steps); i++) {
        if ((missing & steps[i].bit) != 0) {
            names = arena_printf(build->arena, "%s%s'%s'", names, *names == '\0' ? "" : ", ",
                                 steps[i].name);
        }
    }
    if (missing != 0) {
        const bool is_scan = load->workload == SPEC_WORKLOAD_REGISTER;
        build_complain(build, view, is_scan ? "scanProportion" : "type",
                       MISTAKE_UNSUPPORTED_WORKLOAD,
                       "the model '%s' does not support the steps of this workload, %s%s",
                       model->name, names, who_knows(build, spec_load_steps(load)));
    }
}

/* May an operation of one of so many virtual users end in no time? */
static bool may_end_at_once(const struct spec_client *client, uint32_t vus)
{
    const struct spec_limits *limits = &client->limits;
    uint64_t room = (uint64_t)client->concurrency_max + client->queue_limit;
    uint64_t places = (uint64_t)limits->connections + limits->pending;
    bool is_dropped = client->concurrency_max > 0 && vus > room;
    bool is_refused = limits->connections > 0 && limits->pending > 0 && vus > places;
    /* What the breaker does not permit is tried again after a back-off, or ends. */
    bool backs_off = client->backoff != SPEC_BACKOFF_NONE && client->attempts_max > 1 &&
                     (client->retry_on >> SQ_E_UNAVAILABLE & 1) != 0;
    bool is_stopped = client->breaker.is_enabled && !client->breaker.only_retries && !backs_off;
    return is_dropped || is_refused || is_stopped ||
           (limits->requests > 0 && vus > limits->requests);
}

/* A closed loop of such operations would turn for ever at one instant. */
static void check_loop(struct build *build, struct view view, const struct spec_load *load)
{
    bool has_pause = load->think.kind != DIST_CONSTANT || load->think.a > 0;
    if (load->executor == SPEC_CONSTANT_VUS && !has_pause &&
        may_end_at_once(&load->client, load->vus)) {
        build_complain(build, view, "vus", MISTAKE_ZERO_TIME_LOOP,
                       "a client that can reject operations immediately (circuitBreaker, limits, "
                       "maxConcurrency) needs virtual users with a thinkTime");
    }
}

/* Can the keys be dealt out to so many groups? */
static void check_shards(struct build *build, struct view view, const struct spec_load *load)
{
    const struct spec_client *client = &load->client;
    const char *several = spec_workload_is_transaction(load->workload) ? "transactions"
                          : load->workload == SPEC_WORKLOAD_BANK       ? "transfers"
                          : load->scan_proportion > 0                  ? "scans"
                                                                       : NULL;
    const bool is_growing = load->writes_per_key > 0 || load->insert_proportion > 0;
    if (client->copies > 1 && several != NULL) {
        build_complain(build, view, load->scan_proportion > 0 ? "scanProportion" : "type",
                       MISTAKE_INVALID_TARGET,
                       "%s span several keys, but the keys are sharded over the %" PRIu32
                       " copies of '%s': write 'target: %s-1'",
                       several, client->copies, client->target, client->target);
    } else if (load->record_count < client->copies && !is_growing) {
        build_complain(build, view, "recordCount", MISTAKE_INCONSISTENT_VALUES,
                       "%" PRIu32 " key%s for %" PRIu32
                       " copies of '%s': some copies get no key; write 'recordCount: %" PRIu32 "'",
                       load->record_count, load->record_count == 1 ? "" : "s", client->copies,
                       client->target, client->copies);
    }
}

/* The group that it calls, the first one unless it says another; its copies share the keys. */
static void read_target(struct build *build, struct view view, struct spec_load *load)
{
    const struct build_entry target =
        view_has(view, "target") ? build_find_groups(build, view, "target") : build->entries[0];
    if (target.count > 0) {
        load->client.target = target.name;
        load->client.target_group = target.first;
        load->client.copies = target.has_copies ? target.count : 0;
        check_shards(build, view_at(view, "workload"), load);
    }
}

static void build_load(struct build *build, struct view view, const char *name,
                       struct spec_load *load)
{
    *load = (struct spec_load){
        .name = name,
        .executor = (enum spec_executor)view_number(view, "executor", 0),
        .arrivals = (enum spec_arrivals)view_number(view, "arrivals", 0),
        .start_ns = view_number(view, "startTime", 0),
        .vus = (uint32_t)view_number(view, "vus", 0),
    };
    if (load->executor == SPEC_RAMPING_VUS) {
        load->vus = (uint32_t)view_number(view, "startVUs", 1);
    }
    ASSERT(load->executor < ARRAY_COUNT(executor_rows));
    read_executor(build, view, load);
    build_law(build, view, "thinkTime", 0, &load->think);
    read_workload(build, view_at(view, "workload"), load);
    struct view client = view_at(view, "client");
    build_client(build, client, &load->client);
    if (view_has(client, "target")) {
        build_complain(build, client, "target", MISTAKE_MISPLACED_KEY,
                       "'target' belongs to the load, not to its client");
    }
    read_target(build, view, load);
    build_http_requests(build, view, load);
    build_values_check_load(build, view_at(view, "workload"), load);
    check_steps(build, view_at(view, "workload"), load);
    build_coordination(build, view_at(view, "workload"), load);
    load->region = build_find_region(build, view, "region") + 1;
    check_loop(build, view, load);
    if (load->start_ns >= build->spec->limit_ns) {
        build_complain(build, view, "startTime", MISTAKE_PAST_END,
                       "the load starts after the end of the run");
    }
    no_effect_check_load(build, view, load);
}

void build_loads(struct build *build)
{
    struct run_spec *spec = build->spec;
    uint32_t count = view_count(build->root, "load");
    spec->loads = arena_alloc_array(build->arena, count + 1, sizeof(*spec->loads));
    if (count > SPEC_LOADS_MAX) {
        build_complain(build, build->root, "load", MISTAKE_TOO_MANY, "more than %d loads",
                       SPEC_LOADS_MAX);
        return;
    }
    spec->load_count = count;
    for (uint32_t index = 0; index < count; index++) {
        const char *name = view_node(build->root, "load")->keys[index]->text;
        build_load(build, view_item(build->root, "load", index), name, &spec->loads[index]);
    }
    struct view client = view_at(build->root, "client");
    if (view_has(client, "target")) {
        build_complain(build, client, "target", MISTAKE_MISPLACED_KEY,
                       "'target' belongs to a load, or to the client of a group");
    }
    /* Checked even when no load uses it. */
    struct spec_client unused;
    build_client(build, client, &unused);
}
