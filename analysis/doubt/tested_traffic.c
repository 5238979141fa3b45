/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parts that send or receive requests: loads, their kinds of request, called groups and client
 * policies. The claims for those that sent or received nothing come from calls.c. */
#include "analysis/doubt/tested_part.h"
#include "analysis/figures/stores.h"
#include "sim/spec/installer.h"
#include "sim/spec/lookup.h"
#include "sim/spec/note_field.h"
#include "sim/spec/reached.h"
#include "sim/spec/verdict.h"

#include <string.h>

#define OUTAGE_REMEDY "replay the run to see why. If the system needs longer, raise time.limit"

/* --------------------------------------------------------------------------------------- loads */

void list_load(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (!spec_is_detector(spec, i)) {
            testing_add(testing, (struct part){.name = spec->loads[i].name, .index = i});
        }
    }
}

struct calls {
    int64_t sent;
    int64_t succeeded;
};

/* The attempts of a load after the warm-up. */
static struct calls calls_of(struct judging *judging, const struct part *part,
                             const struct run_spec *spec)
{
    const struct outcome_cell *cell = &judging->outcome->cells[part->cell];
    struct calls calls = {0};
    if (spec->load_count == 1) {
        return (struct calls){cell->offered + cell->cut_off, cell->ok};
    }
    struct query_rows row = query_select(judging->query, part->cell,
                                         "SELECT sent, ok FROM call_count WHERE "
                                         "cell_id=CAST(?1 AS INTEGER) AND is_load=1 AND caller=%s",
                                         query_literal(judging->query, part->name));
    while (query_next(&row)) {
        calls.sent += row.values[0].integer;
        calls.succeeded += row.values[1].integer;
    }
    return calls;
}

static int64_t longest_of(struct testing *testing, const struct part *part,
                          const struct spec_load *load, enum part_outage outage)
{
    const char *suffix = part_outage_suffix(outage);
    const struct observation *seen = testing_observation(
        testing, &(struct part){.kind = PART_UNTESTED_LOAD,
                                .cell = part->cell,
                                .name = arena_printf(testing->arena, "%s%s", load->name, suffix)});
    return seen != NULL ? seen->max : 0;
}

/* True if a passing run ended in an outage of these requests that no threshold measures, and that
 * no other run excuses. */
static bool has_stopped(struct testing *testing, struct part *part, const struct spec_load *load)
{
    const struct part_note *note = testing_explain(testing, part);
    const struct run_spec *spec = testing->judging->asked->cells[part->cell].spec;
    for (enum part_outage i = 0; note != NULL && note->passes > 0 && i <= PART_OUTAGE_LASTING;
         i++) {
        const int64_t value = longest_of(testing, part, load, i);
        const bool is_measured =
            i <= PART_OUTAGE_VISIBLE && part_measures_failures(spec, load, i == PART_OUTAGE_HIDDEN);
        if (i > PART_OUTAGE_ENDED
                ? value > 0 && !part_tolerates(spec, load, i, value)
                : !is_measured &&
                      part_outlasts(value, longest_of(testing, part, load, PART_OUTAGE_ENDED))) {
            part->remedy = i == PART_OUTAGE_VISIBLE || i > PART_OUTAGE_ENDED ? OUTAGE_REMEDY
                               ", or add a threshold that allows this"
                                                                             : OUTAGE_REMEDY;
            return true;
        }
    }
    return false;
}

/* True for a spike on top of another load, which is meant to overload their target. */
static bool is_spike(const struct run_spec *spec, uint32_t index)
{
    bool shares_target = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        shares_target = shares_target || (i != index && spec->loads[i].client.target_group ==
                                                            spec->loads[index].client.target_group);
    }
    return spec->loads[index].is_trigger || (shares_target && spec_load_is_surge(spec, index));
}

/* True if faults at times that squall chose may have met all of these few requests. */
static bool may_be_unlucky(const struct outcome_cell *cell, const struct run_spec *spec,
                           int64_t requests)
{
    bool is_drawn = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        is_drawn = is_drawn || !spec->faults[i].has_at;
    }
    return is_drawn && cell->struck == cell->runs && requests < VERDICT_KIND_FAILURES_MIN;
}

/* node, status, text */
static void take_response(struct judging *judging, struct part *part, const struct query_rows *row)
{
    struct arena *arena = &judging->outcome->arena;
    const char *node = row->values[0].text;
    const char *text = row->values[2].text;
    const char *ports = note_field(text, "listening", arena);
    if (strcmp(row->values[1].text, "refused") == 0 && ports[0] != '\0') {
        part->gap = arena_printf(arena, "%s; %s listens on port %s, and not on %s", part->gap, node,
                                 ports, note_field(text, "port", arena));
        part->remedy = "set the option 'port' of the load's target";
    } else {
        part->gap = arena_printf(arena, "%s; %s responded with: %.120s", part->gap, node, text);
    }
}

/* Adds the most frequent response to the gap of an HTTP load or request. */
static void add_response(struct judging *judging, struct part *part)
{
    const char *name = query_literal(judging->query, part->name);
    struct query_rows row =
        query_select(judging->query, part->cell,
                     "SELECT node, status, text FROM (SELECT r.seed, t.*, substr(subject, 1, "
                     "instr(subject, ' ')-1) AS status, substr(subject, instr(subject, ' ')+1) AS "
                     "request FROM note t CROSS JOIN run r USING(run_id) WHERE r.cell_id=CAST(?1 "
                     "AS INTEGER) AND t.kind='" NOTE_HTTP_RESPONSE_WORD "') WHERE request=%s OR "
                     "(instr(%s, '/')=0 AND instr(request, %s||'/')=1) ORDER BY n DESC, seed, ord "
                     "LIMIT 1",
                     name, name, name);
    while (query_next(&row)) {
        take_response(judging, part, &row);
    }
}

static bool has_any_success(const struct outcome *outcome)
{
    bool has_any = false;
    for (uint32_t i = 0; i < outcome->cell_count && !has_any; i++) {
        has_any = outcome->cells[i].ok > 0;
    }
    return has_any;
}

static bool is_installer(const struct spec_http_request *request)
{
    return installer_has_path(request->path) ||
           (request->is_guessed && request->contains_count > 0 &&
            installer_has_title(request->contains[0]));
}

/* The load's set-up page in an outage test, unless some load logs in or writes to its target. Other
 * pages prove nothing, because health checks and static files work before an installation. */
static const char *find_installer(const struct run_spec *spec, const struct spec_load *own)
{
    const char *path = NULL;
    for (uint32_t i = 0; i < spec->load_count && spec->outage != NULL; i++) {
        const struct spec_load *load = &spec->loads[i];
        const bool has_same_target = load->client.target_group == own->client.target_group;
        for (uint32_t k = 0; has_same_target && k < load->request_count; k++) {
            const struct spec_http_request *request = &load->requests[k];
            if (load->session != NULL || strcmp(request->method, "GET") != 0) {
                return NULL;
            }
            /* A root that is served shows the application itself. */
            if (strcmp(request->path, "/") == 0 && !is_installer(request)) {
                return NULL;
            }
            path = load == own && is_installer(request) ? request->path : path;
        }
    }
    return path;
}

void observe_load(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    const struct spec_load *load = &spec->loads[part->index];
    const struct outcome_cell *cell = &testing->judging->outcome->cells[part->cell];
    struct outcome_claim *silent = testing_claim(testing, OUTCOME_LOAD, part->cell, part->name);
    const struct observation *seen = testing_observation(testing, part);
    const struct calls calls = calls_of(testing->judging, part, spec);
    const char *installer = find_installer(spec, load);
    if (silent != NULL && strcmp(silent->topic, "load") == 0) {
        testing_adopt(part, silent, false);
    } else if (installer != NULL) {
        part->gap =
            arena_printf(testing->arena, "'%s' is not installed, and only shows its set-up page %s",
                         spec->groups[load->client.target_group].name, installer);
        part->remedy = "submit that form in a browser, choose 'Copy as cURL' in the network panel, "
                       "and import again with --curl FILE";
    } else if (calls.succeeded > 0 || (calls.sent == 0 && seen != NULL && seen->sum > 0)) {
        part->state = has_stopped(testing, part, load) ? PART_UNTESTED : PART_CLEARED;
    } else if ((calls.sent == 0 && seen == NULL) || is_spike(spec, part->index) ||
               testing->judging->figures->cells[part->cell].warmup_ns > 0 ||
               may_be_unlucky(cell, spec, calls.sent) ||
               part_measures_failures(spec, load, cell->ok > 0)) {
        part->state = PART_EXCUSED; /* without any attempt, it ended in the warm-up */
    } else {
        testing_explain(testing, part);
        part->gap =
            arena_printf(testing->arena, "no request of the load '%s' succeeded%s", part->name,
                         seen != NULL && seen->sum > 0 ? " after the warm-up" : "");
        if (cell->ok == 0) {
            part->gap = arena_printf(testing->arena, "%s (most frequent error: %s)", part->gap,
                                     outcome_commonest_error(cell, 1));
            part->remedy = has_any_success(testing->judging->outcome)
                               ? "other configurations serve requests, so this one may be "
                                 "overloaded; measure it with a threshold on 'success'"
                               : part->remedy;
        }
        add_response(testing->judging, part);
    }
}

/* ------------------------------------------------------------------------------------ requests */

/* These parts have their gap from the start. */
static void list_cached_reads(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count && testing->observations.count > 0; i++) {
        const char *group = spec->groups[i].name;
        struct part part = {.kind = PART_UNTESTED_GROUP,
                            .cell = testing->cell,
                            .name = arena_printf(testing->arena, "%s" REACHED_UNREAD, group)};
        if (testing_observation(testing, &part) != NULL) {
            part.name = arena_printf(testing->arena, "%s/final-reads", group);
            part.gap = arena_printf(
                testing->arena,
                "final reads did not reach '%s', so a cache may hide that it lost data", group);
            part.remedy =
                "read with a request that bypasses the cache, or restart the cache after the store";
            testing_add(testing, part);
        }
    }
}

void list_request(struct testing *testing, const struct run_spec *spec)
{
    list_cached_reads(testing, spec);
    for (uint32_t i = 0; i < spec->load_count && testing->observations.count > 0; i++) {
        for (uint32_t k = 0; k < part_request_count(&spec->loads[i]); k++) {
            char name[PART_NAME_SIZE];
            part_request_name(&spec->loads[i], k, name);
            const struct observation *seen = testing_observation(
                testing,
                &(struct part){.kind = PART_UNTESTED_REQUEST, .cell = testing->cell, .name = name});
            if (seen != NULL && !spec_is_detector(spec, i)) {
                testing_add(testing, (struct part){.name = seen->name, .index = i});
            }
        }
    }
}

void observe_request(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    if (part->gap != NULL) {
        return;
    }
    const struct spec_load *load = &spec->loads[part->index];
    const struct observation *seen = testing_observation(testing, part);
    const struct observation *whole = testing_observation(
        testing,
        &(struct part){.kind = PART_UNTESTED_LOAD, .cell = part->cell, .name = load->name});
    const struct outcome_cell *cell = &testing->judging->outcome->cells[part->cell];
    const bool is_down = has_stopped(testing, part, load);
    if (seen->max > 0) {
        part->state = is_down ? PART_UNTESTED : PART_CLEARED;
    } else if (whole == NULL || whole->sum == 0 || part_measures_failures(spec, load, true) ||
               testing->judging->figures->cells[part->cell].warmup_ns > 0 ||
               (!is_down && -seen->sum < (cell->struck > 0 ? VERDICT_KIND_FAILURES_MIN : 1))) {
        part->state = PART_EXCUSED; /* without any success, the load itself is untested */
    } else {
        part->gap = arena_printf(testing->arena, "the request '%s' never succeeded", part->name);
        part->remedy = NULL;
        add_response(testing->judging, part);
    }
}

/* ------------------------------------------------------------------------------- called groups */

/* The indexes of the stores behind HTTP loads follow those of the calling groups. */
void list_group(struct testing *testing, const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (testing->observations.count > 0 && stores_dependent(spec, i, testing->arena) != NULL) {
            testing_add(testing, (struct part){.name = spec->groups[i].name,
                                               .index = spec->group_count + i});
        }
        for (uint32_t k = 0; k < spec->groups[i].client_count; k++) {
            const struct spec_client *client = &spec->groups[i].clients[k];
            const char *name =
                client->copies > 0 ? client->target : spec->groups[client->target_group].name;
            testing_add(testing, (struct part){.name = name, .index = i});
        }
    }
}

static void observe_store(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    if (stores_is_unreached(testing->judging->query, part->name)) {
        const struct spec_load *load =
            stores_dependent(spec, part->index - spec->group_count, testing->arena);
        part->gap =
            arena_printf(testing->arena, "no HTTP request reached '%s', on which '%s' depends",
                         part->name, spec->groups[load->client.target_group].name);
        part->remedy = arena_printf(
            testing->arena,
            "add the line `- {path: /PAGE}` to load.%s.requests, for a page that uses '%s'",
            load->name, part->name);
    } else {
        part->state = testing_observation(testing, part) != NULL ? PART_CLEARED : PART_EXCUSED;
    }
}

void observe_group(struct testing *testing, struct part *part, const struct run_spec *spec)
{
    struct outcome_claim *silent = testing_claim(testing, OUTCOME_LOAD, part->cell, part->name);
    if (part->index >= spec->group_count) {
        observe_store(testing, part, spec);
    } else if (silent != NULL && strcmp(silent->topic, "group") == 0) {
        testing_adopt(part, silent, false);
    } else {
        part->state =
            judging_has_effect(testing->judging, "group", part->name) ? PART_CLEARED : PART_EXCUSED;
    }
}

/* ------------------------------------------------------------------------------------ policies */

static bool repeats_requests(const struct spec_client *client)
{
    return client->attempts_max > 1 || client->hedging.is_enabled;
}

/* A fault can change any policy. Timeouts, limits and routing apply to every request. */
void list_policy(struct testing *testing, const struct run_spec *spec)
{
    const bool has_changes = spec_has_action(spec, SPEC_ACTION_POLICY);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (has_changes || repeats_requests(&spec->loads[i].client)) {
            testing_add(testing, (struct part){.name = spec->loads[i].name});
        }
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        bool repeats = false;
        for (uint32_t k = 0; k < spec->groups[i].client_count; k++) {
            repeats = repeats || has_changes || repeats_requests(&spec->groups[i].clients[k]);
        }
        if (repeats) {
            testing_add(testing, (struct part){.name = spec->groups[i].name});
        }
    }
}

/* The client notes each request that it exempts from the policy. */
void observe_policy(struct testing *testing, struct part *part, const struct run_spec *)
{
    if (testing_explain(testing, part) == NULL) {
        part->state =
            testing->judging->outcome->cells[part->cell].attempts > 0 ? PART_CLEARED : PART_EXCUSED;
    }
}
