/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the HTTP calls of a k6 function (script.h) to the `requests` of a load, and tags those
 * that a threshold selects. */
#ifndef SQUALL_IMPORT_K6_REQUEST_H
#define SQUALL_IMPORT_K6_REQUEST_H

#include "sim/import/import.h"

struct k6_scenario {
    const char *name;
    const struct yaml_node *tags; /* may be NULL */
};

/* The requests of all loads. */
struct k6_requests {
    struct import *import;
    const struct yaml_node *tags; /* of the options; may be NULL */
    struct k6_request *latest;
    struct k6_selection *selections;
};

/* `calls` may be NULL. */
void k6_request_read(struct k6_requests *requests, const struct yaml_node *calls,
                     const struct k6_scenario *scenario, struct outline *load);
/* Gives a tag to the requests that match k6's `selector`, such as "name:login,method:POST", and
 * returns it. NULL: `*problem` has the reason. */
const char *k6_request_select(struct k6_requests *requests, const char *selector,
                              const char **problem);
/* Ends the import, because the scenario would not send the requests that k6 sends. */
void k6_request_refuse(struct import *import, const struct yaml_node *place, const char *reason);

#endif
