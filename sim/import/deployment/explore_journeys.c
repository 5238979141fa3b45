/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the samples of journeys: first from the curl commands that the user has pasted, and then
 * from the operations of OpenAPI. Each candidate request gets the reads that may return its record,
 * and is tried with one login after another. The service keeps the journeys that work. */
#include "sim/import/deployment/explore.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/import/web/web_fields.h"
#include "sim/input/yaml_text.h"
#include "sim/spec/installer.h"

#include <stdlib.h>
#include <string.h>

#define DOCUMENTED_MAX 6 /* reads from OpenAPI for one write */
#define LINKS_MIN      8 /* links for which the other reads always leave room */
#define READS_MAX      (CURL_COMMANDS_MAX + DOCUMENTED_MAX + LINKS_MIN)
#define WRITES_MAX     6 /* operations that are tried */
#define HTTP_PORT      80
#define SETUP_PATHS    "*/init*|*/setup*|*/install*|*/migrat*|*/seed*|*create*table*|*create*db*"
#define WRITE_PATHS                                                                                \
    "*/add*=*|*/set?*=*|*/insert*=*|*/create*=*|*/save*=*|*/shorten*=*|*/add/?*|*/set/?*"
#define WRITE_LOOKALIKES "*/addr*|*/sett*|*/saved*" /* such as /address and /settings */

/* ------------------------------------------------------------------------------------ journeys */

static bool has_succeeded(const struct journey *journey)
{
    return journey->request.path != NULL;
}

/* Only such a journey can detect lost data. */
static bool finds_records(const struct journey *journey)
{
    return journey->find.path != NULL;
}

/* The set of services that the journey's request has reached. */
static uint64_t reached_by(const struct explore *explore, const struct explore_site *site,
                           const struct journey *journey)
{
    return dependencies_of_nodes(explore->deployment, site->session.visit->survey,
                                 journey->reached);
}

/* The kubelet may leave the container of a bare Pod stopped. */
static bool is_restartable(const struct deployment *deployment, const struct service *service)
{
    const struct service *main =
        service->pod != NULL ? deployment_find(deployment, service->pod) : service;
    const char *policy = yaml_find_text(yaml_find(main->group, "options"), "restartPolicy");
    return !service->is_job && (policy == NULL || strcmp(policy, "Always") == 0);
}

/* The services that may hold a record in memory on its way to a store, as YAML. NULL: none does. */
static const char *holders_of(const struct explore *explore, const struct explore_site *site,
                              const struct journey *journey)
{
    const struct deployment *deployment = explore->deployment;
    const uint64_t reached =
        reached_by(explore, site, journey) | dependencies_bit(deployment, site->service);
    const char *names = NULL;
    for (uint32_t i = 0; i < deployment->service_count && !deployment->is_curve; i++) {
        const struct service *service = &deployment->services[i];
        const bool is_store = service->store.is_server || service->store.protocol != NULL;
        if ((reached & dependencies_bit(deployment, service)) != 0 && !is_store &&
            is_restartable(deployment, service)) {
            const char *name = outline_quote(deployment->arena, service->name);
            names = names != NULL ? arena_printf(deployment->arena, "%s, %s", names, name) : name;
        }
    }
    return names != NULL ? arena_printf(deployment->arena, "[%s]", names) : NULL;
}

static void keep(const struct explore *explore, const struct explore_site *site,
                 const struct journey *journey)
{
    ASSERT(has_succeeded(journey));
    ASSERT(journey->next == NULL);
    struct journey **last = &site->service->journeys;
    while (*last != NULL) {
        last = &(*last)->next;
    }
    *last = arena_memdup(site->session.arena, journey, sizeof(*journey));
    (*last)->find.restarted = holders_of(explore, site, journey);
    site->service->reached |= reached_by(explore, site, journey);
    site->service->is_pasted |= journey->is_pasted;
}

/* --------------------------------------------------------------------------------------- reads */

/* The requests that may return the record of a write, with the likeliest first. */
struct reads {
    struct web_request items[READS_MAX];
    uint32_t count;
    uint32_t commands[READS_MAX]; /* for each pasted read, the index of its command */
    uint32_t pasted_count;        /* they precede the others */
};

static void add_read(struct reads *reads, struct web_request read)
{
    ASSERT(reads->count < READS_MAX);
    reads->items[reads->count++] = read;
}

static void add_pasted_read(struct reads *reads, struct web_request read, uint32_t command)
{
    ASSERT(reads->pasted_count == reads->count);
    add_read(reads, read);
    reads->commands[reads->pasted_count++] = command;
}

/* The examples are for a write to /api/notes or /api/notes/{id}. */
enum distance {
    DISTANCE_BELOW,  /* /api/notes/recent */
    DISTANCE_BESIDE, /* /api/search */
    DISTANCE_FAR,    /* /about */
};

static enum distance distance_of(const struct web_request *read, const char *write_path)
{
    ASSERT(write_path[0] == '/');
    size_t collection_length = strcspn(write_path, "?{");
    if (write_path[collection_length - 1] == '/') {
        collection_length--;
    }
    if (strncmp(read->path, write_path, collection_length) == 0) {
        return DISTANCE_BELOW;
    }
    const char *parent_end = memrchr(write_path, '/', collection_length);
    const size_t parent_length = (size_t)(parent_end - write_path);
    return strncmp(read->path, write_path, parent_length) == 0 ? DISTANCE_BESIDE : DISTANCE_FAR;
}

static void add_documented_reads(struct reads *reads, const struct explore_site *site,
                                 const char *write_path)
{
    const uint32_t end = reads->count + DOCUMENTED_MAX;
    for (enum distance distance = DISTANCE_BELOW; distance < DISTANCE_FAR; distance++) {
        for (uint32_t i = 0; i < site->operations.count && reads->count < end; i++) {
            const struct web_request *read = vec_at(&site->operations, i);
            const bool is_get = read->method == NULL;
            if (is_get && distance_of(read, write_path) == distance &&
                !web_matches(read->path, EXPLORE_AVOIDED)) {
                add_read(reads, *read);
            }
        }
    }
}

static void add_links(struct reads *reads, const struct explore_site *site)
{
    for (uint32_t i = 0; i < site->links.count && reads->count < READS_MAX; i++) {
        add_read(reads, (struct web_request){.path = site->links.items[i]});
    }
}

/* -------------------------------------------------------------------------------------- logins */

/* No other login could improve it. A read has no record to find, and a list that is cut for one
 * user is cut for all.
 */
static bool is_final(const struct journey *journey)
{
    return has_succeeded(journey) &&
           (finds_records(journey) || journey_is_read(&journey->request) || journey->has_cut_list);
}

static bool has_credentials(const struct web_request *request)
{
    for (uint32_t i = 0; i < request->headers.count; i++) {
        if (web_matches(request->headers.names[i], WEB_CREDENTIALS)) {
            return true;
        }
    }
    return false;
}

static bool may_need_login(const struct journey *journey, const struct web_request *request)
{
    /* Pasted credentials belong to another installation. A form that lacks its session may fail
     * with any status, even 200, so only "201 Created" clears them. */
    const bool suspects_credentials = has_credentials(request) && journey->status != 201;
    return !is_final(journey) && (journey->is_rejected || suspects_credentials);
}

static bool is_better(const struct journey *journey, const struct journey *best)
{
    if (has_succeeded(best)) {
        return is_final(journey);
    }
    /* Of two failures, one that got past the login tells the user more than a rejection. */
    const bool has_sent_request = journey->reached != NULL;
    return has_succeeded(journey) || (best->is_rejected && has_sent_request);
}

/* The search for further logins sends requests, so it waits until the known ones have failed. */
static bool find_login(const struct explore_site *site, struct explore_logins *logins,
                       uint32_t index, const struct web_request *request)
{
    ASSERT(index <= logins->count);
    const bool is_known = index < logins->count;
    return is_known || (!logins->is_settled && explore_add_logins(site, logins, request));
}

/* Returns the best journey. One of the logins has no steps, for applications that need none. */
static struct journey try_logins(const struct explore_site *site, struct journey_samples samples,
                                 struct explore_logins *logins)
{
    const struct web_request *request = samples.request;
    struct web_session session = site->session;
    const char *host = web_get(&request->headers, "host");
    if (*host != '\0') {
        session.host = host;
    }
    struct journey best = {.is_rejected = true}; /* so that the first login is tried */
    struct explore_login best_login = {0};
    for (uint32_t i = 0; may_need_login(&best, request) && find_login(site, logins, i, request);
         i++) {
        const struct explore_login *login = &logins->items[i];
        samples.login = login->steps;
        samples.login_count = login->count;
        samples.keeps_credentials = login->keeps_credentials;
        const struct journey journey = journey_try(&session, &samples);
        if (is_better(&journey, &best)) {
            best = journey;
            best_login = *login;
        }
    }
    const bool has_logged_in = has_succeeded(&best) && best_login.count > 0;
    if (has_logged_in) { /* later requests use only this login */
        logins->items[0] = best_login;
        logins->count = 1;
        logins->is_settled = true;
    }
    best.host = session.host;
    return best;
}

/* -------------------------------------------------------------------- the service of a command */

/* How well a URL matches a route. Between these two, it is the length of an Ingress rule's path. */
#define MATCH_NONE     0
#define MATCH_OWN_PORT SIZE_MAX

static size_t route_match(const struct service_route *route, const struct web_request *request)
{
    const char *host = web_get(&request->headers, "host");
    const char *colon = strrchr(host, ':');
    const unsigned long port = colon != NULL ? strtoul(colon + 1, NULL, 10) : HTTP_PORT;
    const bool is_ingress = route->path != NULL;
    if (!is_ingress) {
        return route->port == port ? MATCH_OWN_PORT : MATCH_NONE;
    }
    /* An unusual port may be forwarded to a Service, so a rule for any host cannot claim it. */
    const bool matches_host = route->host != NULL
                                  ? strncmp(host, route->host, strlen(route->host)) == 0
                                  : port == HTTP_PORT;
    const bool matches_path = strncmp(request->path, route->path, strlen(route->path)) == 0;
    return matches_host && matches_path ? strlen(route->path) : MATCH_NONE;
}

static size_t service_match(const struct service *service, const struct web_request *request)
{
    const bool takes_load = service->no_load == NULL;
    size_t best = MATCH_NONE;
    for (uint32_t i = 0; takes_load && i < service->route_count; i++) {
        best = max_u64(best, route_match(&service->routes[i], request));
    }
    return best;
}

static const struct web_request *command_at(const struct explore *explore, uint32_t index)
{
    ASSERT(index < explore->commands.count);
    return &explore->commands.items[index].request;
}

/* True unless another service matches better. So a URL that matches none, as one of `kubectl
 * port-forward`, is tried on each. */
static bool is_for_site(const struct explore *explore, const struct explore_site *site,
                        uint32_t index)
{
    const struct web_request *request = command_at(explore, index);
    const size_t own = service_match(site->service, request);
    for (uint32_t i = 0; i < explore->deployment->service_count; i++) {
        if (service_match(&explore->deployment->services[i], request) > own) {
            return false;
        }
    }
    return true;
}

/* The command as the service would receive it. */
static struct web_request request_for_site(const struct explore *explore,
                                           const struct explore_site *site, uint32_t index)
{
    struct web_request request = *command_at(explore, index);
    const bool passes_ingress =
        !site->skips_ingress && service_match(site->service, &request) != MATCH_OWN_PORT;
    if (passes_ingress) {
        request.path = explore_inner_path(site->service, request.path);
    }
    const char *origin = web_get(&request.headers, "origin");
    if (!site->service->uses_tls && *origin != '\0') { /* a proxy in front of it ends TLS */
        (void)web_set(&request.headers, "Origin",
                      web_replace(site->session.arena, origin, "https:", "http:"));
    }
    if (request.body != NULL) { /* a selection of GraphQL is no placeholder */
        request.body = web_replace(site->session.arena, request.body, "{id}", "{ id }");
    }
    return request;
}

/* ----------------------------------------------------------------------- the role of a command */

/* Some applications write or log in with GET. A request without a method counts as a read, so these
 * get an explicit one. */
static void mark_writing_gets(struct curl_commands *commands)
{
    for (uint32_t i = 0; i < commands->count; i++) {
        struct web_request *request = &commands->items[i].request;
        const bool sends_password = web_matches(request->path, "*passw*=*");
        const bool names_write = web_matches(request->path, WRITE_PATHS) &&
                                 !web_matches(request->path, WRITE_LOOKALIKES);
        if (request->method == NULL && (sends_password || names_write)) {
            request->method = "GET";
        }
    }
}

/* Some installers are at the root, and ask for the database. */
static bool submits_installer(const struct web_request *request)
{
    return request->body != NULL &&
           (installer_has_path(request->path) ||
            (strcmp(request->path, "/") == 0 && web_matches(request->body, "*db?host*|*dbhost*")));
}

/* The form of an installer is no load, so the application's first page follows it. */
static void add_first_page(struct curl_commands *commands)
{
    if (commands->count == 1 && submits_installer(&commands->items[0].request)) {
        struct web_request page = {.path = "/"};
        (void)web_set(&page.headers, "Host", web_get(&commands->items[0].request.headers, "host"));
        commands->items[1] = commands->items[0];
        commands->items[commands->count++].request = page;
    }
}

/* The form of an installer, or a request such as GET /init, which creates the schema. */
static bool is_setup(const struct explore *explore, uint32_t index)
{
    const struct web_request *request = command_at(explore, index);
    const bool is_first_of_several = index == 0 && explore->commands.count > 1;
    const bool has_data = request->body != NULL && *request->body != '\0';
    return is_first_of_several &&
           (submits_installer(request) || (!has_data && web_matches(request->path, SETUP_PATHS)));
}

static bool is_read(const struct explore *explore, uint32_t index)
{
    const struct web_request *request = command_at(explore, index);
    const bool is_last_of_several = index > 0 && index + 1 == explore->commands.count;
    /* No command needs a final login, so its purpose is to find the account of a registration. */
    const bool reads_account = is_last_of_several && explore_is_login(request) &&
                               web_has_password(explore->deployment->arena, request);
    return journey_is_read(request) || reads_account;
}

static bool precedes_write(const struct explore *explore, uint32_t index)
{
    for (uint32_t i = index + 1; i < explore->commands.count; i++) {
        if (!is_read(explore, i)) {
            return true;
        }
    }
    return false;
}

/* A registration or login that later commands need. A registration that only reads follow is
 * instead the write under test. */
static bool is_login_step(const struct explore *explore, uint32_t index)
{
    const struct web_request *request = command_at(explore, index);
    const bool identifies_user = web_has_password(explore->deployment->arena, request) ||
                                 web_matches(request->path, "*/login*|*/token");
    const bool is_last = index + 1 == explore->commands.count;
    const bool opens_session = web_matches(request->path, JOURNEY_LOGIN_PATHS);
    const bool is_needed = opens_session ? !is_last : precedes_write(explore, index);
    return identifies_user && is_needed && !journey_is_read(request) && !is_setup(explore, index);
}

/* ---------------------------------------------------------------------- the trial of a command */

/* Adds the pasted reads for `request`, which is the command at `index`. */
static void add_pasted_reads(struct reads *reads, const struct explore *explore,
                             const struct explore_site *site, const struct web_request *request,
                             uint32_t index)
{
    bool has_login = false;
    for (uint32_t i = 0; i < explore->commands.count; i++) {
        if (is_read(explore, i) && !is_setup(explore, i) && is_for_site(explore, site, i)) {
            has_login |= explore_is_login(command_at(explore, i));
            add_pasted_read(reads, request_for_site(explore, site, i), i);
        }
    }
    /* The record of a registration is an account, which a login can find. */
    const bool is_registration = web_matches(request->path, JOURNEY_SIGNUP_PATHS) &&
                                 web_has_password(site->session.arena, request);
    if (is_registration && !has_login) {
        const struct web_request login = explore_login_of(site, request);
        if (login.path != NULL) {
            add_pasted_read(reads, login, index);
        }
    }
}

/* Why the command does not test all that it could. NULL: it does. */
static const char *problem_of(const struct explore_site *site, const struct journey *journey)
{
    if (!has_succeeded(journey)) {
        if (journey->status == 0) {
            return "it got no response";
        }
        const char *advice = ". The test starts with a new installation, so paste the commands "
                             "that register and log in before it";
        return arena_printf(site->session.arena, "'%s' answered it with the status %u%s",
                            site->service->name, journey->status,
                            journey->is_rejected ? advice : "");
    }
    if (finds_records(journey) || journey_is_read(&journey->request)) {
        return NULL;
    }
    if (journey->has_cut_list) {
        return "the list returns only some of its records. Paste a command that reads one record";
    }
    return "no read returned each of its records in a new session. Paste a command that "
           "reads one record";
}

/* A front end may answer every path with its page, also for the command of another service. */
static bool is_fallback_page(const struct explore *explore, const struct explore_site *site,
                             uint32_t index, const struct journey *journey)
{
    ASSERT(has_succeeded(journey));
    const bool answers_every_path = site->unknown.status / 100 == 2;
    const bool is_addressed =
        service_match(site->service, command_at(explore, index)) != MATCH_NONE;
    const bool has_effect = finds_records(journey) || reached_by(explore, site, journey) != 0;
    return answers_every_path && !is_addressed && !has_effect;
}

static void try_command(struct explore *explore, const struct explore_site *site, uint32_t index,
                        struct explore_logins *logins)
{
    const struct web_request request = request_for_site(explore, site, index);
    const struct web_request first = request_for_site(explore, site, 0);
    struct explore_use *use = &explore->uses[index];
    ASSERT(!use->is_used);
    struct reads reads = {0};
    add_pasted_reads(&reads, explore, site, &request, index);
    add_documented_reads(&reads, site, request.path);
    add_links(&reads, site);
    const struct journey_samples samples = {.request = &request,
                                            .setup = is_setup(explore, 0) ? &first : NULL,
                                            .reads = reads.items,
                                            .read_count = reads.count,
                                            .pasted_count = reads.pasted_count,
                                            .is_thorough = true,
                                            .serial = &explore->serial};
    struct journey journey = try_logins(site, samples, logins);
    journey.is_pasted = true;
    journey.installs = samples.setup != NULL && submits_installer(samples.setup);
    if (!has_succeeded(&journey)) {
        /* A 404 likely comes from the wrong service, so an earlier problem says more. */
        const bool knows_better_reason = use->problem != NULL && journey.status == 404;
        if (!knows_better_reason) {
            use->problem = problem_of(site, &journey);
        }
        return;
    }
    if (is_fallback_page(explore, site, index, &journey)) {
        return;
    }
    keep(explore, site, &journey);
    *use = (struct explore_use){.is_used = true, .problem = problem_of(site, &journey)};
    if (samples.setup != NULL) {
        explore->uses[0].is_used = true;
    }
    const bool uses_pasted_read = finds_records(&journey) && journey.read != UINT32_MAX;
    if (uses_pasted_read) {
        ASSERT(journey.read < reads.pasted_count);
        explore->uses[reads.commands[journey.read]] = (struct explore_use){.is_used = true};
    }
}

static bool needs_own_journey(const struct explore *explore, const struct explore_site *site,
                              uint32_t index)
{
    const bool prepares_others = is_setup(explore, index) || is_login_step(explore, index);
    return !prepares_others && !explore->uses[index].is_used && is_for_site(explore, site, index);
}

static void try_commands(struct explore *explore, const struct explore_site *site)
{
    const uint32_t count = explore->commands.count;
    struct explore_login pasted = {.is_pasted = true};
    uint32_t step_commands[JOURNEY_SAMPLES_MAX];
    for (uint32_t i = 0; i < count && pasted.count < JOURNEY_SAMPLES_MAX; i++) {
        if (is_login_step(explore, i) && is_for_site(explore, site, i)) {
            step_commands[pasted.count] = i;
            pasted.steps[pasted.count++] = request_for_site(explore, site, i);
        }
    }
    struct explore_logins logins = {.pasted = pasted};
    /* Writes come first, because a read that finds their records needs no journey of its own. */
    for (uint32_t i = 0; i < count; i++) {
        if (!is_read(explore, i) && needs_own_journey(explore, site, i)) {
            try_command(explore, site, i, &logins);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        if (is_read(explore, i) && needs_own_journey(explore, site, i)) {
            try_command(explore, site, i, &logins);
        }
    }
    const bool has_pasted_login_worked = logins.is_settled && logins.items[0].is_pasted;
    for (uint32_t i = 0; i < pasted.count; i++) {
        struct explore_use *use = &explore->uses[step_commands[i]];
        use->is_used |= has_pasted_login_worked;
        use->problem =
            use->is_used ? NULL : "this login failed, or no later command succeeded with it";
    }
}

static bool has_unused_rewritten_command(const struct explore *explore,
                                         const struct explore_site *site)
{
    for (uint32_t i = 0; i < explore->commands.count; i++) {
        const bool is_rewritten =
            strcmp(request_for_site(explore, site, i).path, command_at(explore, i)->path) != 0;
        if (is_rewritten && !explore->uses[i].is_used) {
            return true;
        }
    }
    return false;
}

void explore_commands(struct explore *explore, struct explore_site *site)
{
    ASSERT(explore->commands.count <= CURL_COMMANDS_MAX);
    ASSERT(site->session.node != NULL);
    ASSERT(!site->skips_ingress);
    mark_writing_gets(&explore->commands);
    add_first_page(&explore->commands);
    try_commands(explore, site);
    /* A forwarded port bypasses the Ingress, and only some controllers rewrite its paths. */
    if (has_unused_rewritten_command(explore, site)) {
        site->skips_ingress = true;
        try_commands(explore, site);
    }
}

/* ------------------------------------------------------------------------------------- OpenAPI */

/* The order in which operations are tried. */
enum rank {
    RANK_POST,
    RANK_POST_ACCOUNT, /* hashing a password takes much CPU time */
    RANK_PUT_WITH_ID,  /* it may only update a record */
    RANK_POST_WITH_ID, /* it usually needs a parent record */
    RANK_NEVER,
};

static enum rank rank_of(struct arena *arena, const struct web_request *request)
{
    const bool may_damage = web_matches(request->path, EXPLORE_AVOIDED);
    const bool manages_login = web_matches(request->path, JOURNEY_LOGIN_PATHS "|*passw*");
    if (journey_is_read(request) || may_damage || manages_login) {
        return RANK_NEVER;
    }
    const bool has_id = strchr(request->path, '{') != NULL;
    if (strcmp(request->method, "PUT") == 0) { /* without an id, it overwrites a single record */
        return has_id ? RANK_PUT_WITH_ID : RANK_NEVER;
    }
    if (has_id) {
        return RANK_POST_WITH_ID;
    }
    return web_has_password(arena, request) ? RANK_POST_ACCOUNT : RANK_POST;
}

/* The search for inserts, which are writes whose records a read finds. */
struct insert_search {
    struct explore_logins logins;
    uint64_t untested_stores; /* those behind the service that no insert reaches */
    uint32_t tried_count;
    bool has_insert;
    bool has_cut_list;
};

static void note_insert(struct insert_search *search, uint64_t reached)
{
    search->has_insert = true;
    search->untested_stores &= ~reached;
}

/* The first insert may have any rank. Only the best rank is worth its time for further stores. */
static bool wants_rank(const struct insert_search *search, enum rank rank)
{
    const bool may_test_further_store = search->untested_stores != 0 && rank == RANK_POST;
    return search->tried_count < WRITES_MAX && (!search->has_insert || may_test_further_store);
}

static void try_operation(struct explore *explore, const struct explore_site *site,
                          const struct web_request *write, struct insert_search *search)
{
    ASSERT(!journey_is_read(write));
    struct reads reads = {0};
    add_documented_reads(&reads, site, write->path);
    /* The trial of a list takes hundreds of writes. That is too much for a further insert, for an
     * application that is known to cut its lists, and for writes that hash a password. */
    const bool skips_lists = search->has_insert || search->has_cut_list ||
                             web_has_password(explore->deployment->arena, write);
    const struct journey_samples samples = {.request = write,
                                            .reads = reads.items,
                                            .read_count = reads.count,
                                            .skips_lists = skips_lists,
                                            .serial = &explore->serial};
    const struct journey journey = try_logins(site, samples, &search->logins);
    search->tried_count++;
    search->has_cut_list |= journey.has_cut_list;
    const bool is_refused = journey.status >= 400 && journey.status != 404;
    if (is_refused && !search->has_insert && site->service->refused_write == NULL) {
        site->service->refused_write = arena_printf(site->session.arena, "%s %s with the status %u",
                                                    write->method, write->path, journey.status);
    }
    if (!finds_records(&journey)) {
        return;
    }
    site->service->refused_write = NULL;
    const uint64_t reached = reached_by(explore, site, &journey);
    const bool tests_further_store = (reached & search->untested_stores) != 0;
    if (!search->has_insert || tests_further_store) {
        keep(explore, site, &journey);
        note_insert(search, reached);
    }
}

void explore_operations(struct explore *explore, struct explore_site *site)
{
    ASSERT(site->session.node != NULL);
    const struct deployment *deployment = explore->deployment;
    if (deployment->is_curve) { /* an estimate of downtime does not look for lost data */
        return;
    }
    struct insert_search search = {
        .untested_stores =
            dependencies_behind(deployment, site->service) & dependencies_stores(deployment),
    };
    for (const struct journey *kept = site->service->journeys; kept != NULL; kept = kept->next) {
        if (finds_records(kept)) {
            note_insert(&search, reached_by(explore, site, kept));
        }
    }
    for (enum rank rank = RANK_POST; rank < RANK_NEVER; rank++) {
        for (uint32_t i = 0; i < site->operations.count && wants_rank(&search, rank); i++) {
            const struct web_request *operation = vec_at(&site->operations, i);
            if (rank_of(deployment->arena, operation) == rank) {
                try_operation(explore, site, operation, &search);
            }
        }
    }
}
