/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the samples of journeys from curl commands and from OpenAPI. */
#include "sim/import/deployment/explore.h"

#include "sim/base/order.h"
#include "sim/import/web/web_fields.h"

#include <stdlib.h>
#include <string.h>

#define DOCUMENTED_MAX 6 /* reads of one write */
#define READS_MAX      (CURL_COMMANDS_MAX + DOCUMENTED_MAX + 8)
#define WRITES_MAX     6 /* operations that are tried */
#define SETUP_PATHS    "*/init*|*/setup*|*/install*|*/migrat*|*/seed*|*create*table*|*create*db*"
#define WRITE_PATHS                                                                                \
    "*/add*=*|*/set?*=*|*/insert*=*|*/create*=*|*/save*=*|*/shorten*=*|*/add/?*|*/set/?*"

/* Adds the documented reads below the write's path, or next to it. */
static uint32_t add_reads(const struct explore_site *site, const char *path,
                          struct web_request *reads, uint32_t count)
{
    size_t lengths[2] = {strcspn(path, "?{")};
    lengths[0] -= path[lengths[0] - 1] == '/';
    for (size_t i = 0; i < lengths[0]; i++) {
        lengths[1] = path[i] == '/' ? i : lengths[1];
    }
    const uint32_t end = count + DOCUMENTED_MAX;
    for (uint32_t i = 0; i < 2 * site->operations.count && count < end; i++) {
        const struct web_request *read = vec_at(&site->operations, i % site->operations.count);
        if (read->method == NULL && strncmp(read->path, path, lengths[1]) == 0 &&
            (strncmp(read->path, path, lengths[0]) == 0) == (i < site->operations.count) &&
            !web_matches(read->path, EXPLORE_AVOIDED)) {
            reads[count++] = *read;
        }
    }
    return count;
}

static bool is_final(const struct journey *journey)
{
    return journey->request.path != NULL && (journey->find.path != NULL || journey->has_cut_list ||
                                             journey_is_read(&journey->request));
}

/* With pasted credentials, any failure may be due to the login, as with a form that lacks its
 * session. */
static bool may_need_login(const struct journey *journey, const struct web_request *request)
{
    bool has_credentials = false;
    for (uint32_t i = 0; i < request->headers.count; i++) {
        has_credentials |= web_matches(request->headers.names[i], WEB_CREDENTIALS);
    }
    return !is_final(journey) &&
           (journey->is_rejected || (has_credentials && journey->status != 201));
}

static struct journey try_logins(const struct explore_site *site, struct journey_samples samples,
                                 struct explore_logins *logins)
{
    struct journey best = {.is_rejected = true};
    struct web_session session = site->session;
    const char *host = web_get(&samples.request->headers, "host");
    session.host = *host != '\0' ? host : session.host;
    struct explore_login chosen = {0};
    for (uint32_t i = 0; may_need_login(&best, samples.request) &&
                         (i < logins->count || (!logins->is_settled &&
                                                explore_add_logins(site, logins, samples.request)));
         i++) {
        samples.login = logins->items[i].steps;
        samples.login_count = logins->items[i].count;
        samples.keeps_credentials = logins->items[i].keeps_credentials;
        const struct journey journey = journey_try(&session, &samples);
        if (is_final(&journey) ||
            (best.request.path == NULL &&
             (journey.request.path != NULL || (best.is_rejected && journey.reached != NULL)))) {
            best = journey;
            chosen = logins->items[i];
        }
    }
    if (best.request.path != NULL && chosen.count > 0) {
        logins->items[0] = chosen;
        logins->count = 1;
        logins->is_settled = true;
    }
    best.host = session.host;
    return best;
}

static uint64_t reached_by(const struct explore *explore, const struct explore_site *site,
                           const struct journey *journey)
{
    return dependencies_of_nodes(explore->deployment, site->session.visit->survey,
                                 journey->reached);
}

static void keep(const struct explore *explore, const struct explore_site *site,
                 const struct journey *journey)
{
    struct journey **last = &site->service->journeys;
    while (*last != NULL) {
        last = &(*last)->next;
    }
    *last = arena_memdup(site->session.arena, journey, sizeof(*journey));
    site->service->reached |= reached_by(explore, site, journey);
    site->service->is_pasted |= journey->is_pasted;
}

/* ---------------------------------------------------------------------------------------- curl */

/* The length of the route that leads the request to the service; 0: there is none. SIZE_MAX: the
 * port is its own. Any other unusual port may be forwarded to the Ingress or to a Service. */
static size_t route_length(const struct service *service, const struct web_request *request)
{
    const char *host = web_get(&request->headers, "host");
    const unsigned long port =
        strchr(host, ':') != NULL ? strtoul(strrchr(host, ':') + 1, NULL, 10) : 80;
    size_t longest = 0;
    for (uint32_t i = 0; i < service->route_count && service->no_load == NULL; i++) {
        const struct service_route *route = &service->routes[i];
        const char *path = route->path;
        if (path == NULL) {
            longest = route->port == port ? SIZE_MAX : longest;
        } else if (route->host == NULL ? port == 80
                                       : strncmp(route->host, host, strlen(route->host)) == 0) {
            longest = max_u64(longest,
                              strncmp(request->path, path, strlen(path)) == 0 ? strlen(path) : 0);
        }
    }
    return longest;
}

/* A URL that selects no service, as one of `kubectl port-forward`, is tried on each. */
static bool is_for(const struct explore *explore, const struct service *service,
                   const struct web_request *request)
{
    bool is_best = true;
    for (uint32_t i = 0; i < explore->deployment->service_count; i++) {
        is_best &= route_length(&explore->deployment->services[i], request) <=
                   route_length(service, request);
    }
    return is_best;
}

/* A request without data that precedes the others, such as GET /init. NULL: there is none. */
static const struct web_request *setup_of(const struct explore *explore)
{
    const struct web_request *first = &explore->commands.items[0].request;
    return explore->commands.count > 1 && (first->body == NULL || *first->body == '\0') &&
                   web_matches(first->path, SETUP_PATHS)
               ? first
               : NULL;
}

/* A login that no command follows reads the account of a registration. */
static bool is_read(const struct explore *explore, uint32_t index)
{
    const struct web_request *request = &explore->commands.items[index].request;
    return journey_is_read(request) ||
           (index > 0 && index + 1 == explore->commands.count && explore_is_login(request) &&
            web_has_password(explore->deployment->arena, request));
}

/* A request that creates a user is a write, unless a later request needs that user. */
static bool is_login_step(const struct explore *explore, uint32_t index)
{
    const struct curl_commands *commands = &explore->commands;
    const struct web_request *request = &commands->items[index].request;
    bool is_needed = index + 1 < commands->count && web_matches(request->path, JOURNEY_LOGIN_PATHS);
    for (uint32_t i = index + 1; i < commands->count; i++) {
        is_needed |= !is_read(explore, i);
    }
    return is_needed && !journey_is_read(request) &&
           (web_has_password(explore->deployment->arena, request) ||
            web_matches(request->path, "*/login*|*/token"));
}

static const char *problem_of(const struct explore_site *site, const struct journey *journey)
{
    if (journey->request.path == NULL) {
        return journey->status == 0
                   ? "it got no response"
                   : arena_printf(site->session.arena, "'%s' answered it with the status %u%s",
                                  site->service->name, journey->status,
                                  journey->is_rejected
                                      ? ". The test starts with a new installation, so paste the "
                                        "commands that register and log in before it"
                                      : "");
    }
    return journey->find.path != NULL || journey_is_read(&journey->request) ? NULL
           : journey->has_cut_list
               ? "the list returns only some of its records. Paste a command that reads one record"
               : "no read returned each of its records in a new session. Paste a command that "
                 "reads one record";
}

static struct web_request command_for(const struct explore *explore,
                                      const struct explore_site *site, uint32_t index)
{
    struct web_request request = explore->commands.items[index].request;
    if (!site->skips_ingress && route_length(site->service, &request) != SIZE_MAX) {
        request.path = explore_inner_path(site->service, request.path);
    }
    if (request.body != NULL) { /* a selection of GraphQL is no placeholder */
        request.body = web_replace(site->session.arena, request.body, "{id}", "{ id }");
    }
    return request;
}

/* The pasted reads, the login of a pasted registration, and then documented reads and known pages.
 */
static void set_reads(const struct explore *explore, const struct explore_site *site,
                      struct journey_samples *samples, struct web_request *reads, uint32_t *indexes)
{
    bool has_login = false;
    for (uint32_t i = setup_of(explore) != NULL; i < explore->commands.count; i++) {
        const struct web_request *read = &explore->commands.items[i].request;
        if (is_read(explore, i) && is_for(explore, site->service, read)) {
            has_login |= explore_is_login(read);
            indexes[samples->pasted_count] = i;
            reads[samples->pasted_count++] = command_for(explore, site, i);
        }
    }
    if (!has_login && web_matches(samples->request->path, JOURNEY_SIGNUP_PATHS) &&
        web_has_password(site->session.arena, samples->request)) {
        reads[samples->pasted_count] = explore_login_of(site, samples->request);
        samples->pasted_count += reads[samples->pasted_count].path != NULL;
    }
    samples->reads = reads;
    samples->read_count = add_reads(site, samples->request->path, reads, samples->pasted_count);
    for (uint32_t i = 0; i < site->links.count && samples->read_count < READS_MAX; i++) {
        reads[samples->read_count++] = (struct web_request){.path = site->links.items[i]};
    }
}

static void try_command(struct explore *explore, const struct explore_site *site, uint32_t index,
                        struct explore_logins *logins)
{
    const struct curl_commands *commands = &explore->commands;
    struct web_request reads[READS_MAX];
    uint32_t indexes[READS_MAX]; /* of their commands */
    for (uint32_t i = 0; i < READS_MAX; i++) {
        indexes[i] = index;
    }
    const struct web_request request = command_for(explore, site, index);
    const struct web_request setup = command_for(explore, site, 0);
    struct journey_samples samples = {.request = &request,
                                      .setup = setup_of(explore) != NULL ? &setup : NULL,
                                      .is_thorough = true,
                                      .serial = &explore->serial};
    set_reads(explore, site, &samples, reads, indexes);
    struct journey journey = try_logins(site, samples, logins);
    journey.is_pasted = true;
    /* A front end that answers every path is not the server of the command. */
    if (journey.request.path != NULL && journey.find.path == NULL &&
        site->unknown.status / 100 == 2 &&
        route_length(site->service, &commands->items[index].request) == 0 &&
        reached_by(explore, site, &journey) == 0) {
        return;
    }
    if (journey.request.path != NULL || explore->uses[index].problem == NULL ||
        journey.status != 404) {
        explore->uses[index] =
            (struct explore_use){journey.request.path != NULL, problem_of(site, &journey)};
    }
    if (journey.request.path != NULL) {
        keep(explore, site, &journey);
        explore->uses[0].is_used |= samples.setup != NULL;
    }
    if (journey.find.path != NULL && journey.read != UINT32_MAX) {
        explore->uses[indexes[journey.read]] = (struct explore_use){.is_used = true};
    }
}

static void try_commands(struct explore *explore, struct explore_site *site)
{
    const uint32_t count = explore->commands.count;
    struct explore_login pasted = {.is_pasted = true};
    uint32_t steps[JOURNEY_SAMPLES_MAX];
    for (uint32_t i = 0; i < count; i++) { /* only a read has no method */
        struct web_request *request = &explore->commands.items[i].request;
        if (request->method == NULL &&
            (web_matches(request->path, "*passw*=*") ||
             (web_matches(request->path, WRITE_PATHS) &&
              !web_matches(request->path, "*/addr*|*/sett*|*/saved*")))) {
            request->method = "GET";
        }
    }
    for (uint32_t i = 0; i < count && pasted.count < JOURNEY_SAMPLES_MAX; i++) {
        if (is_login_step(explore, i) &&
            is_for(explore, site->service, &explore->commands.items[i].request)) {
            steps[pasted.count] = i;
            pasted.steps[pasted.count++] = command_for(explore, site, i);
        }
    }
    struct explore_logins logins = {.pasted = pasted};
    for (uint32_t i = 0; i < 2 * count; i++) { /* the writes take their reads first */
        const struct web_request *request = &explore->commands.items[i % count].request;
        if (is_read(explore, i % count) == (i >= count) && request != setup_of(explore) &&
            !explore->uses[i % count].is_used && !is_login_step(explore, i % count) &&
            is_for(explore, site->service, request)) {
            try_command(explore, site, i % count, &logins);
        }
    }
    for (uint32_t i = 0; i < pasted.count; i++) {
        struct explore_use *use = &explore->uses[steps[i]];
        use->is_used |= logins.is_settled && logins.items[0].is_pasted;
        use->problem =
            use->is_used ? NULL : "this login failed, or no later command succeeded with it";
    }
}

/* A forwarded port bypasses the Ingress, and only some controllers rewrite its paths. */
void explore_commands(struct explore *explore, struct explore_site *site)
{
    try_commands(explore, site);
    for (uint32_t i = 0; i < explore->commands.count && !site->skips_ingress; i++) {
        site->skips_ingress =
            !explore->uses[i].is_used && strcmp(command_for(explore, site, i).path,
                                                explore->commands.items[i].request.path) != 0;
    }
    if (site->skips_ingress) {
        try_commands(explore, site);
    }
}

/* ------------------------------------------------------------------------------------- OpenAPI */

/* Accounts come last, because hashing a password takes much CPU time. -1: it is no candidate. */
static int rank_of(struct arena *arena, const struct web_request *request)
{
    if (journey_is_read(request) ||
        web_matches(request->path, EXPLORE_AVOIDED "|" JOURNEY_LOGIN_PATHS "|*passw*")) {
        return -1;
    }
    const bool has_id = strchr(request->path, '{') != NULL;
    return strcmp(request->method, "PUT") == 0 ? (has_id ? 2 : -1)
           : has_id                            ? 3
                                               : web_has_password(arena, request);
}

void explore_operations(struct explore *explore, struct explore_site *site)
{
    const struct deployment *deployment = explore->deployment;
    const uint32_t count = site->operations.count;
    uint64_t wanted =
        dependencies_behind(deployment, site->service) & dependencies_stores(deployment);
    bool has_insert = false;
    bool has_cut_list = false;
    for (const struct journey *kept = site->service->journeys; kept != NULL; kept = kept->next) {
        has_insert |= kept->find.path != NULL;
        wanted &= kept->find.path != NULL ? ~reached_by(explore, site, kept) : UINT64_MAX;
    }
    struct explore_logins logins = {0};
    for (uint32_t i = 0, tried = 0; i < 4 * count && tried < WRITES_MAX && !deployment->is_curve &&
                                    (wanted != 0 || !has_insert);
         i++) {
        struct web_request reads[READS_MAX];
        struct journey_samples samples = {.request = vec_at(&site->operations, i % count),
                                          .reads = reads,
                                          .serial = &explore->serial};
        if (rank_of(deployment->arena, samples.request) != (int)(i / count) ||
            (has_insert && i >= count)) {
            continue;
        }
        tried++;
        samples.read_count = add_reads(site, samples.request->path, reads, 0);
        samples.skips_lists =
            has_insert || has_cut_list || web_has_password(deployment->arena, samples.request);
        const struct journey journey = try_logins(site, samples, &logins);
        has_cut_list |= journey.has_cut_list;
        if (journey.find.path != NULL &&
            (!has_insert || (reached_by(explore, site, &journey) & wanted) != 0)) {
            keep(explore, site, &journey);
            wanted &= ~reached_by(explore, site, &journey);
            has_insert = true;
        }
    }
}
