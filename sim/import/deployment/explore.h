/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks for HTTP requests that reach the services behind a deployment's front, at the end of a
 * survey. Every request goes to a node of the simulation, whatever host a link or command names. */
#ifndef SQUALL_IMPORT_EXPLORE_H
#define SQUALL_IMPORT_EXPLORE_H

#include "sim/import/deployment/deployment.h"
#include "sim/import/web/curl.h"
#include "sim/import/web/openapi.h"

#define EXPLORE_PATHS_MAX     48
#define EXPLORE_LOGINS_MAX    14
#define EXPLORE_DOCUMENTS_MAX 8
/* A request to such a path may damage the application, or is no work of its users. */
#define EXPLORE_AVOIDED                                                                            \
    "*log*out*|*sign*out*|*delete*|*remove*|*reset*|*/clear*|*/drop*|*destroy*|*shutdown*|*/"      \
    "flush*|*/purge*|*/crash*|*/kill*|*/exit*|*/quit*|*/panic*|*/stop*|*restart*|*/seed*|*/"       \
    "init*|*/install*|*migrate*|*metrics*|*dump*|*/debug/*|*socket.io*"

struct explore_paths {
    const char *items[EXPLORE_PATHS_MAX];
    uint32_t count;
};

/* What one service offers to users. */
struct explore_site {
    struct service *service;
    bool skips_ingress;          /* curl commands keep their whole paths */
    struct web_session session;  /* it stays without cookies */
    struct web_response unknown; /* for a path that does not exist */
    struct explore_paths links;  /* its pages, and the links on them */
    struct vec operations;       /* struct web_request: those of OpenAPI, with their whole paths */
};

/* The caller sets the members up to `document_path`, and may add a document. */
struct explore {
    struct deployment *deployment;
    struct curl_commands commands;
    const char *document_path; /* at which a service serves OpenAPI; NULL: unknown */
    struct explore_document {
        const struct openapi *api;
        const struct service *owner; /* NULL: unknown */
        bool is_named;               /* by the user */
        bool is_used;
    } documents[EXPLORE_DOCUMENTS_MAX];
    uint32_t document_count;
    const char *unread_document; /* why the first served one could not be used; NULL: none */
    struct explore_paths calls;  /* in the scripts of any service, which may call another one */
    struct explore_use {
        bool is_used;
        const char *problem; /* NULL: none is known */
    } uses[CURL_COMMANDS_MAX];
    uint32_t serial;
};

/* Adds requests and journeys to the services that have not been explored yet. */
void explore_run(struct explore *explore, struct survey_visit *visit);
/* Ignores a known path, and any beyond the limit. */
void explore_add_path(struct explore_paths *paths, const char *path);
/* The path that the service gets from its Ingress. */
const char *explore_inner_path(const struct service *service, const char *path);

/* explore_journeys.c */
void explore_commands(struct explore *explore, struct explore_site *site);
void explore_operations(struct explore *explore, struct explore_site *site);

/* explore_logins.c */
struct explore_login {
    struct web_request steps[JOURNEY_SAMPLES_MAX];
    uint32_t count;
    bool is_pasted;
    bool keeps_credentials;
};

/* The logins to try. The caller may set `pasted`. */
struct explore_logins {
    struct explore_login pasted;
    struct explore_login items[EXPLORE_LOGINS_MAX];
    uint32_t count;
    enum {
        EXPLORE_LOGIN_PASTED,
        EXPLORE_LOGIN_COMPLETED,
        EXPLORE_LOGIN_DOCUMENTED,
        EXPLORE_LOGIN_FORMS,
        EXPLORE_LOGIN_GUESSED,
        EXPLORE_LOGIN_END,
    } next;          /* the source of further ones */
    bool is_settled; /* the first one has worked, and is the only one for later requests */
};

/* Looks for further logins that the request may need. False: there are none. */
bool explore_add_logins(const struct explore_site *site, struct explore_logins *logins,
                        const struct web_request *request);
/* Registers the account, and looks for its login. The path is NULL if there is none. */
struct web_request explore_login_of(const struct explore_site *site,
                                    const struct web_request *registration);
bool explore_is_login(const struct web_request *request);

#endif
