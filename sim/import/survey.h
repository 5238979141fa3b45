/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A survey is what one short run of a deployment without faults has shown. The importer writes the
 * scenario of that run, and the command that called it runs the scenario. */
#ifndef SQUALL_IMPORT_SURVEY_H
#define SQUALL_IMPORT_SURVEY_H

#include "sim/base/arena.h"
#include "sim/input/diag.h"

#define SURVEY_PORTS_MAX 32
#define SURVEY_SECONDS   4
#define SURVEY_HTTP_RATE 10 /* requests per second */

struct survey_node {
    const char *group;  /* for a cluster, its part */
    const char *caller; /* the group that has sent it the most HTTP requests; NULL: none */
    int64_t calls;      /* their number */
    int64_t requests;   /* those of all groups and loads */
    bool has_completed;
    bool *callees;           /* by node: it has connected to it */
    const char *refuser;     /* a group to which it could not connect; NULL: none */
    uint16_t *refused_ports; /* by node: a port to which it could not connect; 0: none */
    bool has_failed;         /* it violated process.runs */
    bool was_never_healthy;
    bool is_follower;
    bool has_rejected_login;
    bool has_data_outside_volumes;
    bool is_loopback_only;            /* it refused a load, because it listens only on loopback */
    bool sent_bad_reply;              /* it does not speak the protocol of its load */
    uint16_t ports[SURVEY_PORTS_MAX]; /* on which other nodes can connect, ascending */
    uint32_t port_count;
};

struct survey_load {
    const char *name;
    uint64_t sent;
    uint64_t succeeded;
    bool has_wrong_content; /* in some response */
    /* The most frequent HTTP response. Absent texts are "". */
    uint32_t status; /* 0: there was none */
    uint64_t body_bytes;
    const char *location;
    const char *title;
    const char *body; /* its start, if there is no title */
    const char *end;  /* the closing tag of a complete page */
};

struct survey_lookup {
    const char *name;
    bool is_fatal; /* a program that looked it up has failed */
};

struct survey {
    const char *failure; /* why the run ended early or a program failed; NULL: neither */
    const char *invalid_certificate; /* the text of that doubt; NULL: the run has none */
    struct survey_node *nodes;
    uint32_t node_count;
    struct survey_load *loads;
    uint32_t load_count;
    struct survey_lookup *lookups; /* names outside the deployment that programs looked up */
    uint32_t lookup_count;
    int64_t cpu_ns;
};

struct survey_reply {
    const char *data;    /* with a final NUL */
    size_t size;         /* 0: there was no complete reply in time */
    bool has_ended_node; /* some program has exited meanwhile */
    const bool *reached; /* by node: another program has sent it data meanwhile */
};

/* The deployment at the end of a survey, while it still runs. */
struct survey_visit {
    const struct survey *survey; /* it has only its nodes so far */
    /* Sends HTTP or Redis requests on a new connection, and simulates until they are answered. */
    struct survey_reply (*send)(struct survey_visit *visit, const struct survey_node *node,
                                uint16_t port, bool uses_tls, const char *request);
    void (*wait)(struct survey_visit *visit, int64_t ns);
    int64_t date_shift_ns; /* as in struct run_spec */
};

struct survey_request {
    const char *scenario;
    uint64_t seed;
    void (*on_visit)(void *context, struct survey_visit *visit); /* may be NULL */
    void *context;
};

/* Runs the scenario, whose paths are relative to the working directory. The survey lives in
 * `arena`. False: it could not run, and `diag` has the reason. */
typedef bool survey_runner(const struct survey_request *request, struct arena *arena,
                           struct survey *survey, struct diag *diag);

#endif
