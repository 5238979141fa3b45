/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes a scenario that refers to a project: Compose files or Kubernetes manifests. These stay the
 * only description of the deployment. The scenario adds the test that deployment.h plans. */
#ifndef SQUALL_IMPORT_PROJECT_H
#define SQUALL_IMPORT_PROJECT_H

#include "sim/import/deployment/deployment.h"
#include "sim/import/import.h"
#include "sim/import/web/curl.h"

#define PROJECT_NAME_VARIABLE "COMPOSE_PROJECT_NAME"

struct project {
    const char *key;    /* of `system` */
    const char **files; /* with room for one more */
    uint32_t file_count;
    const struct import_options *options;
    const struct curl_commands *commands;
    bool shares_claims; /* several pods mount a ReadWriteOnce claim */
    const char *name;   /* of a Compose project that has only the name of its directory; or NULL */
};

/* An unreadable curl command is an error in the import's diag. */
struct project project_of(struct import *import, const struct import_options *options,
                          const char *key);
/* The text of a scenario that has only the project's key. */
const char *project_part(struct import *import, const struct project *project);
/* That scenario with its groups. Refused keys become notes, and count as missed. NULL: the project
 * has another error. */
const struct yaml_node *project_expand(struct import *import, struct project *project,
                                       uint32_t *missed);
void project_write_part(struct import *import, const struct project *project, struct text *out);
/* Surveys the deployment if the options allow it, and writes the whole scenario. A curve that is
 * impossible is an error in the import's diag. */
void project_write_test(struct import *import, const struct project *project,
                        struct deployment *deployment, struct text *out);

#endif
