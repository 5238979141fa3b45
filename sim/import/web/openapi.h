/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes sample requests from a document of OpenAPI 3 or Swagger 2. */
#ifndef SQUALL_IMPORT_OPENAPI_H
#define SQUALL_IMPORT_OPENAPI_H

#include "sim/import/web/web.h"

/* The account of all samples, so that a login fits a registration. */
#define OPENAPI_USER     "squalluser"
#define OPENAPI_EMAIL    "squall@example.com"
#define OPENAPI_PASSWORD "Gale-force_9!"

struct openapi {
    const char *base; /* the path of its first server, without a final slash */
    /* GET, POST and PUT with at most one parameter in the path, which is {id}. */
    struct web_request *requests;
    uint32_t count;
};

/* Also finds the document in the script of swagger-ui-express. NULL: `diag` has the reason. */
const struct openapi *openapi_parse(const char *file, const char *text, struct arena *arena,
                                    struct diag *diag);
/* A value for a text field of which only the name is known. */
const char *openapi_sample(struct arena *arena, const char *name);

#endif
