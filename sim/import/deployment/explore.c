/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each service keeps a few pages that together reach the most other services. The limits count
 * requests, so that the result does not depend on the host's speed. */
#include "sim/import/deployment/explore.h"

#include "sim/spec/http.h"

#include <stdlib.h>
#include <string.h>

#define TRIES_MAX      64 /* pages of one service */
#define SCRIPTS_MAX    12
#define LINKS_MAX      12
#define OPERATIONS_MAX 24
#define SILENCES_MAX   3 /* each takes seconds of virtual time */
#define LINK_BYTES_MAX 160
#define SCRIPTS        "*.js|*.mjs|*.jsx|*.ts|*.tsx|*.vue|*.svelte"
#define LIBRARIES      "*_modules*|/@*|*vendor*|*polyfill*|*jquery*|*bootstrap*|*swagger*|*redoc*"
#define HEALTH         "*health*|*ready*|*/live*|*/ping|*/status"

static const char *const document_paths[] = {"/openapi.json",
                                             "/v3/api-docs",
                                             "/api/v1/openapi.json",
                                             "/api/openapi.json",
                                             "/swagger.json",
                                             "/swagger/doc.json",
                                             "/api/schema/",
                                             "/api-docs/swagger-ui-init.js",
                                             "/docs/swagger-ui-init.js",
                                             "/api/docs/swagger-ui-init.js",
                                             "/v1/docs/swagger-ui-init.js",
                                             "/swagger/swagger-ui-init.js",
                                             "/documentation/json",
                                             "/docs/json",
                                             "/apispec_1.json",
                                             "/q/openapi",
                                             "/api-json",
                                             "/docs-json",
                                             "/v2/api-docs",
                                             "/swagger/v1/swagger.json",
                                             "/swagger/?format=openapi",
                                             "/openapi.yaml"};
static const char *const usual_paths[] = {
    "/api/",      "/api/v1/",      "/api/users", "/api/items", "/api/todos",  "/api/tasks",
    "/api/posts", "/api/products", "/users",     "/items",     "/todos",      "/tasks",
    "/posts",     "/products",     "/health",    "/healthz",   "/api/health", "/actuator/health",
    "/ready",     "/readyz",       "/status",    "/ping"};

struct search {
    struct explore *explore;
    struct explore_site *site;
    struct arena *arena;
    struct explore_paths scripts;
    struct page {
        struct service_request request;
        uint64_t reached;
    } pages[TRIES_MAX];
    uint32_t page_count;
    uint32_t silences;
    uint64_t wanted; /* the services behind it that no working page has reached */
    bool has_page;   /* with the status 2xx */
};

static struct web_response fetch(struct web_session session, const char *path)
{
    return web_send(&session, &(struct web_request){.path = path});
}

static uint64_t reached_by(const struct search *search, const struct web_response *response)
{
    return dependencies_of_nodes(search->explore->deployment, search->site->session.visit->survey,
                                 response->reached);
}

/* A single-page application answers any path with its page. */
static bool is_fallback(const struct explore_site *site, const struct web_response *response)
{
    return response->status / 100 == 2 && response->status == site->unknown.status &&
           strcmp(response->body, site->unknown.body) == 0;
}

/* --------------------------------------------------------------------------------------- links */

void explore_add_path(struct explore_paths *paths, const char *path)
{
    bool is_new = paths->count < EXPLORE_PATHS_MAX;
    for (uint32_t i = 0; i < paths->count; i++) {
        is_new &= strcmp(paths->items[i], path) != 0;
    }
    if (is_new) {
        paths->items[paths->count++] = path;
    }
}

static void add_link(struct search *search, const char *path, bool is_call)
{
    const char *bare = web_bare_path(search->arena, path);
    if (!web_is_plain_path(path) || strpbrk(bare, ":*<>,;|[^=") != NULL || strlen(bare) < 3 ||
        web_matches(bare, LIBRARIES "|" EXPLORE_AVOIDED)) {
        return;
    }
    if (web_matches(bare, SCRIPTS)) {
        explore_add_path(&search->scripts, path);
    } else if (strchr(strrchr(bare, '/'), '.') == NULL ||
               web_matches(bare, "*.php|*.html|*.jsp|*.cgi")) {
        explore_add_path(is_call ? &search->explore->calls : &search->site->links, path);
    }
}

/* Takes the paths in attributes and in strings, also after a variable, as in `${API}/notes`. */
static void scan(struct search *search, const char *base, const char *text)
{
    for (const char *at = strpbrk(text, "\"'`}"); at != NULL; at = strpbrk(at + 1, "\"'`}")) {
        const size_t length = strcspn(at + 1, "\"'`${}\\# \n");
        const bool is_attribute =
            at - text > 4 && (strncmp(at - 5, "href=", 5) == 0 || strncmp(at - 4, "src=", 4) == 0);
        if (length == 0 || length > LINK_BYTES_MAX ||
            !(is_attribute || at[1] == '/' || strncmp(at + 1, "http:", 5) == 0 ||
              strncmp(at + 1, "api/", 4) == 0)) {
            continue;
        }
        const char *url = arena_strndup(search->arena, at + 1, length);
        const char *host = search->site->session.host;
        if ((strchr(url, ':') == NULL && !text_glob("//*", url)) ||
            web_matches(url, "http://localhost*|http://127.0.0.1*") ||
            (host != NULL && strstr(url, host) != NULL)) {
            add_link(search, web_resolve(search->arena, url, is_attribute ? base : "/"),
                     !is_attribute);
        }
    }
}

/* --------------------------------------------------------------------------------------- pages */

/* A repetition removes the calls that only coincided with the request, or that filled a cache. */
static void confirm(struct search *search, struct page *page, const struct web_session *session)
{
    struct service_request *request = &page->request;
    const struct web_response again = fetch(*session, request->path);
    page->reached &= reached_by(search, &again);
    request->status = again.status == request->status ? again.status : 0;
    request->end = strstr(again.body, "</html>") != NULL ? "</html>" : NULL;
    request->stable_checks =
        again.size == request->body_bytes ? 1U << PAGE_END | 1U << PAGE_LENGTH : 0;
    request->body_bytes = again.size > 0 ? request->body_bytes : 0;
}

/* Returns the path to which the page redirects, or NULL. */
static const char *try_page(struct search *search, const struct web_session *session,
                            const char *path)
{
    bool is_new = search->page_count < TRIES_MAX && search->silences < SILENCES_MAX &&
                  (search->wanted != 0 || !search->has_page) && web_is_plain_path(path) &&
                  !web_matches(path, EXPLORE_AVOIDED);
    for (uint32_t i = 0; i < search->page_count; i++) {
        is_new &= strcmp(search->pages[i].request.path, path) != 0 ||
                  search->pages[i].request.host != session->host;
    }
    if (!is_new) {
        return NULL;
    }
    const struct web_response response = fetch(*session, path);
    struct page *page = &search->pages[search->page_count++];
    *page = (struct page){{.path = path,
                           .host = session->host,
                           .status = response.status,
                           .body_bytes = response.size},
                          reached_by(search, &response)};
    search->silences += response.status == 0;
    const uint64_t known = search->page_count > 1 ? search->pages[0].reached : 0;
    const bool is_page = response.status / 100 == 2 &&
                         (search->page_count == 1 || !is_fallback(search->site, &response));
    if (is_page || (response.status != 0 && (page->reached & ~known) != 0)) {
        confirm(search, page, session);
    }
    if (is_page) {
        add_link(search, path, false);
        scan(search, path, response.body);
        search->has_page = true;
        search->wanted &= web_matches(path, HEALTH) ? UINT64_MAX : ~page->reached;
    }
    return response.status / 100 == 3
               ? web_resolve(search->arena, web_header(search->arena, &response, "location"), path)
               : NULL;
}

static void try_path(struct search *search, const char *path, const char *host)
{
    struct web_session session = search->site->session;
    session.host = host != NULL ? host : session.host;
    for (uint32_t i = 0; i <= SERVICE_REDIRECTS_MAX && path != NULL; i++) {
        path = try_page(search, &session, path);
    }
}

const char *explore_inner_path(const struct service *service, const char *path)
{
    for (uint32_t i = 0; i < service->route_count; i++) {
        const char *prefix = service->routes[i].is_stripped ? service->routes[i].path : "";
        const size_t length = strlen(prefix) - text_glob("*/", prefix);
        if (length > 0 && strncmp(path, prefix, length) == 0 && strchr("/", path[length]) != NULL) {
            return path[length] != '\0' ? path + length : "/";
        }
    }
    return path;
}

/* A script often joins a base such as "/api" with the rest. */
static void try_calls(struct search *search)
{
    const struct explore_paths *calls = &search->explore->calls;
    const char *base = "";
    for (uint32_t i = 0; i < calls->count; i++) {
        base = web_matches(calls->items[i], "*/api|*/api/|*/v?|*/v?/") ? calls->items[i] : base;
        if (web_matches(calls->items[i], "*api*")) {
            try_path(search, explore_inner_path(search->site->service, calls->items[i]), NULL);
        }
    }
    for (uint32_t i = 0; i < calls->count && i < LINKS_MAX; i++) {
        if (!web_matches(calls->items[i], "*api*")) {
            try_path(search,
                     explore_inner_path(search->site->service,
                                        arena_printf(search->arena, "%s%s", base,
                                                     calls->items[i] + text_glob("*/", base))),
                     NULL);
            try_path(search, calls->items[i], NULL);
        }
    }
}

static void try_operations(struct search *search)
{
    const struct vec *operations = &search->site->operations;
    for (uint32_t i = 0, tried = 0; i < 2 * operations->count && tried < OPERATIONS_MAX; i++) {
        const struct web_request *request = vec_at(operations, i % operations->count);
        if (request->method == NULL &&
            (strchr(request->path, '{') != NULL) == (i >= operations->count)) {
            try_path(search, web_replace(search->arena, request->path, "{id}", "1"), NULL);
            tried++;
        }
    }
}

/* Work of users comes before health checks, and these before a steady error. -1: it is unusable. */
static int rank_of(const struct service_request *request)
{
    return request->status / 100 == 2              ? web_matches(request->path, HEALTH)
           : deployment_is_steady(request->status) ? 2
                                                   : -1;
}

/* `first` is the page to which the root leads. The load has it anyway. */
static void keep_pages(struct search *search, const struct page *first)
{
    struct service *service = search->site->service;
    bool has_page = first->request.status / 100 == 2;
    uint64_t covered = has_page ? first->reached : 0;
    for (int rank = 0; rank <= 2 && service->found_count < SERVICE_FOUND_MAX;) {
        const struct page *best = NULL;
        int most = has_page || rank == 2 ? 0 : -1;
        for (const struct page *page = search->pages; page < search->pages + search->page_count;
             page++) {
            const int gain = __builtin_popcountll(page->reached & ~covered &
                                                  (rank == 2 ? ~service->reached : UINT64_MAX));
            if (rank_of(&page->request) == rank && gain > most) {
                best = page;
                most = gain;
            }
        }
        rank += best == NULL;
        if (best != NULL) {
            service->found[service->found_count++] = best->request;
            covered |= best->reached;
            has_page = true;
        }
    }
    service->reached |= covered;
    for (uint32_t i = 0; i < search->page_count && service->broken_path == NULL; i++) {
        const struct page *page = &search->pages[i];
        service->broken_path =
            page->request.status / 100 == 5 && (page->reached & ~service->reached) != 0
                ? page->request.path
                : NULL;
    }
}

/* ------------------------------------------------------------------------------------- OpenAPI */

/* A page of Swagger UI has the same words. */
static bool is_document(const char *body)
{
    return body[strspn(body, " \t\r\n")] != '<' && strstr(body, "paths") != NULL &&
           (strstr(body, "openapi") != NULL || strstr(body, "swagger") != NULL);
}

static void find_document(struct explore *explore, const struct service *owner,
                          const struct web_session *session)
{
    const struct openapi *api = NULL;
    for (uint32_t i = explore->document_path == NULL;
         i <= ARRAY_COUNT(document_paths) && api == NULL &&
         explore->document_count < EXPLORE_DOCUMENTS_MAX;
         i++) {
        const char *path = i == 0 ? explore->document_path : document_paths[i - 1];
        const struct web_response response = fetch(*session, path);
        if (response.status == 0) {
            return;
        }
        struct diag unread;
        diag_init(&unread);
        api = response.status == 200 && strstr(response.body, "paths") != NULL
                  ? openapi_parse("openapi.yaml", response.body, session->arena, &unread)
                  : NULL;
        const char *reason = unread.count > 0 && (i == 0 || is_document(response.body))
                                 ? unread.entries[0].text
                             : i == 0 && response.status != 200 && response.status != 404
                                 ? arena_printf(session->arena, "the status is %u", response.status)
                                 : NULL;
        if (reason != NULL && explore->unread_document == NULL) {
            explore->unread_document = arena_printf(
                session->arena, "cannot use the OpenAPI document at %s of the service '%s': %s",
                path, owner->name, reason);
        }
        diag_release(&unread);
        if (api != NULL) {
            explore->documents[explore->document_count++] =
                (struct explore_document){api, owner, .is_named = i == 0};
        }
    }
}

/* Does the site serve one of the document's first paths below the prefix? */
static bool serves(struct search *search, const struct explore_document *document,
                   const char *prefix)
{
    const bool is_own = document->owner == NULL || document->owner == search->site->service;
    for (uint32_t i = 0, tried = 0; i < 2 * document->api->count && tried < 3; i++) {
        const struct web_request *request = &document->api->requests[i % document->api->count];
        if ((request->method == NULL) != (i < document->api->count) || request->path[1] == '\0' ||
            strchr(request->path, '{') != NULL || web_matches(request->path, EXPLORE_AVOIDED)) {
            continue;
        }
        struct web_session session = search->site->session;
        const struct web_response response =
            web_send(&session, &(struct web_request){.method = request->method,
                                                     .path = arena_printf(search->arena, "%s%s",
                                                                          prefix, request->path)});
        if (response.status != 0 && response.status != 404 && response.status != 405 &&
            !is_fallback(search->site, &response) &&
            (is_own || (reached_by(search, &response) &
                        dependencies_bit(search->explore->deployment, document->owner)) != 0)) {
            return true;
        }
        tried++;
    }
    return false;
}

/* A proxy may serve the API of another service below a prefix. */
static void adopt_document(struct search *search, struct explore_document *document)
{
    const struct service *owner = document->owner;
    const char *base = document->api->base;
    struct explore_paths prefixes = {{base}, 1};
    explore_add_path(&prefixes, "");
    explore_add_path(&prefixes, arena_printf(search->arena, "/api%s", base));
    explore_add_path(&prefixes, arena_printf(search->arena, "/%s%s",
                                             owner != NULL ? owner->name : "api/v1", base));
    uint32_t at = 0;
    while (at < prefixes.count && !serves(search, document, prefixes.items[at])) {
        at++;
    }
    for (uint32_t i = 0;
         i < document->api->count && (at < prefixes.count || owner == search->site->service); i++) {
        struct web_request request = document->api->requests[i];
        request.path =
            arena_printf(search->arena, "%s%s", prefixes.items[at % prefixes.count], request.path);
        vec_append(&search->site->operations, &request);
        document->is_used = true;
    }
}

/* --------------------------------------------------------------------------------------- sites */

/* Its node is NULL if the service has no port that may speak HTTP. */
static struct web_session session_for(const struct explore *explore, struct survey_visit *visit,
                                      const struct service *service)
{
    struct web_session session = {
        .arena = explore->deployment->arena, .visit = visit, .host = service->host};
    const bool is_server = service->store.is_server && service->no_load != NULL;
    for (uint32_t i = 0; i < visit->survey->node_count && session.node == NULL &&
                         service->store.protocol == NULL && !is_server;
         i++) {
        const struct survey_node *node = &visit->survey->nodes[i];
        session.port =
            service->no_load == NULL ? service->ports[0] : deployment_http_port(service, node);
        session.uses_tls = service->no_load == NULL && service->uses_tls;
        session.node = session.port != 0 && strcmp(node->group, service->name) == 0 ? node : NULL;
    }
    return session;
}

static void explore_site(struct explore *explore, struct explore_site *site)
{
    const struct service *service = site->service;
    /* An image may name a service that no connection has shown yet. */
    const uint64_t behind = dependencies_behind(explore->deployment, service) |
                            dependencies_unused(explore->deployment);
    struct search search = {explore, site, explore->deployment->arena, .wanted = behind};
    try_path(&search, "/", NULL);
    const struct page *first = &search.pages[search.page_count - 1];
    for (uint32_t i = 0; i < service->route_count; i++) {
        try_path(&search, service->routes[i].is_stripped ? "/" : service->routes[i].path,
                 service->routes[i].host);
    }
    for (uint32_t i = 0; i < explore->document_count; i++) {
        struct explore_document *document = &explore->documents[i];
        if (document->owner == service ||
            (!document->is_used && (document->owner == NULL || document->owner->no_load != NULL))) {
            adopt_document(&search, document);
        }
    }
    try_operations(&search);
    for (uint32_t i = 0;
         i < search.scripts.count && i < SCRIPTS_MAX && explore->deployment->service_count > 1;
         i++) {
        scan(&search, search.scripts.items[i], fetch(site->session, search.scripts.items[i]).body);
    }
    try_calls(&search);
    for (uint32_t i = 0; i < site->links.count && i < LINKS_MAX; i++) {
        try_path(&search, site->links.items[i], NULL);
    }
    try_path(&search, service->health_port == service->ports[0] ? service->health_path : NULL,
             NULL);
    for (uint32_t i = 0; i < ARRAY_COUNT(usual_paths); i++) {
        try_path(&search, usual_paths[i], NULL);
        try_calls(&search); /* the root of an API may list its paths */
    }
    explore_commands(explore, site);
    explore_operations(explore, site);
    keep_pages(&search, first);
}

static bool listens_on(const struct survey_node *node, unsigned long port)
{
    bool is_found = false;
    for (uint32_t i = 0; i < node->port_count; i++) {
        is_found |= node->ports[i] == port;
    }
    return is_found;
}

/* A redirect names the port that users see, which Docker may publish under another number. */
static void follow_to_tls(struct explore *explore, struct survey_visit *visit,
                          struct service *service)
{
    const struct web_session session = session_for(explore, visit, service);
    const bool is_open = service->no_load == NULL && !service->is_explored && !service->uses_tls;
    const char *url = is_open && session.node != NULL ? fetch(session, "/").upgrade : NULL;
    if (url == NULL) {
        return;
    }
    const char *host = url + strlen("https://");
    const size_t length = strcspn(host, ":/?#");
    const unsigned long named =
        host[length] == ':' ? strtoul(host + length + 1, NULL, 10) : SPEC_HTTP_TLS_PORT;
    const uint16_t port = listens_on(session.node, named) ? (uint16_t)named : service->tls_port;
    if (!listens_on(session.node, port)) {
        service->no_load = "it redirects to HTTPS, which none of its ports speaks";
        service->has_lost_load = true;
        return;
    }
    deployment_use_tls(service, port);
    service->has_moved = true;
    host = arena_strndup(session.arena, host, length);
    service->host = service->host != NULL || strcmp(host, "localhost") == 0 ? service->host : host;
}

void explore_run(struct explore *explore, struct survey_visit *visit)
{
    struct deployment *deployment = explore->deployment;
    const uint32_t count = deployment->service_count;
    uint64_t asked = 0; /* numbered servers share their document */
    for (uint32_t i = 0; i < count; i++) {
        struct service *service = &deployment->services[i];
        follow_to_tls(explore, visit, service);
        const struct web_session session = session_for(explore, visit, service);
        const uint64_t bit = dependencies_bit(deployment, service);
        if (session.node != NULL && service->asked_port != session.port && (asked & bit) == 0 &&
            deployment_http_port(service, session.node) != 0) {
            service->asked_port = session.port;
            find_document(explore, service, &session);
        }
        asked |= bit;
    }
    /* Front ends come first, because their scripts name the paths of the others. */
    for (uint32_t i = 0; i < 2 * count; i++) {
        struct service *service = &deployment->services[i % count];
        struct explore_site site = {.service = service,
                                    .session = session_for(explore, visit, service)};
        if (service->no_load != NULL || service->is_explored || site.session.node == NULL ||
            ((service->callees & dependencies_stores(deployment)) != 0) != (i >= count)) {
            continue;
        }
        site.unknown = fetch(site.session, "/squall-unknown-page");
        service->is_explored = site.unknown.status != 0 || fetch(site.session, "/").status != 0;
        vec_init(&site.operations, sizeof(struct web_request), UINT32_MAX);
        if (service->is_explored) {
            explore_site(explore, &site);
        }
        vec_release(&site.operations);
    }
}
