/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Plans the test of a deployment: which services get a load, with which requests, and whose data is
 * checked. The first plan is a guess from the groups' options, and each survey corrects it. */
#ifndef SQUALL_IMPORT_DEPLOYMENT_H
#define SQUALL_IMPORT_DEPLOYMENT_H

#include "sim/import/deployment/dependencies.h"
#include "sim/import/deployment/store.h"
#include "sim/import/survey.h"
#include "sim/import/web/journey.h"

/* An annotation of a workload: the host outside the cluster that it replaces. */
#define DEPLOYMENT_STAND_IN "squall/stands-for"

#define SERVICE_PATHS_MAX     2 /* the root and that of the health check */
#define SERVICE_FOUND_MAX     4
#define SERVICE_ROUTES_MAX    16
#define SERVICE_REDIRECTS_MAX 3

enum page_check { PAGE_TEXT, PAGE_END, PAGE_LENGTH, PAGE_CHECKS };

struct service_request {
    const char *path;
    const char *host; /* NULL: that of the service */
    uint32_t redirects;
    /* What a survey has seen. */
    uint32_t status; /* 0: nothing */
    uint64_t body_bytes;
    const char *title;      /* NULL: none */
    const char *end;        /* likewise */
    const char *body;       /* its start, if it has no title; likewise */
    uint32_t stable_checks; /* bits of enum page_check: no response of a long survey failed them */
};

/* How users address a service: by a port of the host, or by a rule of an Ingress. */
struct service_route {
    uint16_t port;
    const char *host; /* NULL: any */
    const char *path; /* NULL: it is a port */
    bool is_stripped; /* the service gets a request without that prefix */
};

struct service {
    const char *name;
    const struct yaml_node *group;
    const char *found_cluster; /* by its name and image; NULL: none */
    const char *cluster;       /* in the test; NULL: none */
    struct store store;
    const char *pod; /* the group of its pods' main container; NULL: it is no pod */
    bool is_job;
    bool is_unreachable; /* it publishes ports, but only on internal networks */
    bool is_published;   /* it publishes a port that users can reach */
    bool is_public;      /* users of the deployment call it */
    bool has_data_outside_volumes;
    bool has_broken_health_check; /* it never passes, and no service waits for it */

    uint16_t ports[SURVEY_PORTS_MAX]; /* that may speak HTTP, the most likely first */
    uint32_t port_count;
    uint16_t tls_port;    /* a published port that is usual for HTTPS; 0: none */
    bool uses_tls;        /* on ports[0] */
    bool has_moved;       /* to that port, during the latest survey */
    uint16_t health_port; /* 0: the health check has no HTTP URL of the service itself */
    const char *health_path;
    const char *caller; /* these three are as in struct survey_node */
    int64_t calls;
    int64_t requests_received;
    uint16_t closed_port; /* published, but a survey found no listener; 0: none */
    uint16_t
        awaited_port; /* such a port, which may open late, so the start waits for it; 0: none */
    bool was_awaited_in_vain;
    uint16_t listening_port; /* the lowest that a survey has seen; 0: none */
    struct service_request requests[SERVICE_PATHS_MAX]; /* to ports[0] */
    uint32_t request_count;

    struct service_route routes[SERVICE_ROUTES_MAX];
    uint32_t route_count;
    const char *host;                /* the first one of its routes; NULL: none */
    const struct yaml_node *aliases; /* the names of its Services; NULL: none */
    const char *stands_for;          /* NULL: it is no stand-in */
    const char *primary_service; /* selects the only one of its pods that has its own; or NULL */
    uint32_t primary_pod;        /* the index of that pod */
    bool has_replicas;           /* its pods replicate one of them */
    const struct service *proxy; /* gets the load of this store; NULL: none */
    uint64_t callees;            /* a set of dependencies.h */
    const char *refuser; /* it exited after this service refused its only connections; or NULL */

    /* start_race.h sets these. */
    uint64_t raced;      /* the stores for which it must wait, although its file does not */
    uint16_t ready_port; /* of either party to a race; 0: none */

    /* explore.h sets these. */
    uint16_t asked_port; /* for an OpenAPI document */
    bool is_explored;
    bool is_pasted; /* a curl command names it */
    struct service_request found[SERVICE_FOUND_MAX];
    uint32_t found_count;
    struct journey *journeys;  /* a list */
    uint64_t reached;          /* by its requests */
    const char *broken_path;   /* it reaches further services, but has the status 5xx; NULL: none */
    const char *refused_write; /* "POST /notes with the status 403", unless an insert works */

    const char *no_load;  /* the reason; NULL: it or its cluster gets a load */
    bool has_lost_load;   /* a survey showed that squall cannot call it */
    bool has_failed_load; /* no request to this store succeeded in a survey that otherwise worked */
    bool is_confirmed;    /* a survey has seen its load succeed */
};

struct deployment {
    struct arena *arena;
    struct service *services;
    uint32_t service_count;
    struct survey survey; /* the latest; without nodes if there was none */
    const char *date;     /* for time.date; NULL: the default */
    bool will_survey;
    bool has_pods;
    bool installs_stores_first;
    bool is_curve;
    bool has_new_stores; /* their loads must be planned again */
};

/* `groups` is the sequence `system.groups`. */
void deployment_init(struct deployment *deployment, const struct yaml_node *groups,
                     struct arena *arena);
/* Users can reach this TCP port of the service's containers. Call it before deployment_guess. */
void deployment_publish(struct deployment *deployment, const char *name, uint16_t port);
/* Its HTTP load goes to this port, with TLS. */
void deployment_use_tls(struct service *service, uint16_t port);
/* The service publishes ports that no user can reach. Call it before deployment_guess. */
void deployment_hide(struct deployment *deployment, const char *name);
void deployment_add_route(struct deployment *deployment, const char *name,
                          struct service_route route);
/* NULL: there is none. */
struct service *deployment_find(const struct deployment *deployment, const char *name);
/* True for a database's console, such as pgAdmin. */
bool deployment_is_console(const struct deployment *deployment, const struct service *service);
/* The node's most likely HTTP port; 0: it has none. */
uint16_t deployment_http_port(const struct service *service, const struct survey_node *node);
/* True for an error that still shows a working server, if the request always gets it. */
static inline bool deployment_is_steady(uint32_t status)
{
    return status == 401 || status == 403 || status == 404;
}
/* The same for a page of the service. If other requests work, any redirect or refusal will do.
 */
static inline bool deployment_accepts(const struct service *service, uint32_t status)
{
    return deployment_is_steady(status) ||
           (service->journeys != NULL && status >= 300 && status < 429);
}
void deployment_guess(struct deployment *deployment);
/* Corrects the plan. True: it has new guesses, which another survey should test. */
bool deployment_learn(struct deployment *deployment, const struct survey *survey);
/* Takes the result of deployment_write_page_survey. */
void deployment_learn_content(struct deployment *deployment, const struct survey *survey);

/* True for the service that stands for its load: the first one of a cluster. */
bool deployment_leads_load(const struct deployment *deployment, const struct service *service);
/* The name of the load that surveys a request, or the service's store. */
const char *deployment_survey_load(const struct deployment *deployment,
                                   const struct service *service, uint32_t request);

/* deployment_write.c. These add to a scenario that has `system` already. */
void deployment_write_survey(const struct deployment *deployment, struct outline *scenario);
/* A survey that is as long as a case, with a load for each check of a page. False: there is none.
 */
bool deployment_write_page_survey(const struct deployment *deployment, struct outline *scenario);
/* The options of the groups, the loads and their client, without checks. */
void deployment_write_traffic(const struct deployment *deployment, struct outline *scenario);
/* The CPU limit, and the causes of UNKNOWN that the survey has shown to be harmless. */
void deployment_write_limits(const struct deployment *deployment, struct outline *scenario);
void deployment_write_test(const struct deployment *deployment, struct outline *scenario);
/* The path of the set-up page that the service shows instead of its application, or NULL. */
const char *deployment_installer(const struct service *service);
/* The stores behind the HTTP loads that none of their requests has reached. NULL: there is none. */
const char *deployment_unreached(const struct deployment *deployment);
/* Appends comments on the services that get no load or no durability check. */
void deployment_write_gaps(const struct deployment *deployment, struct text *out);

#endif
