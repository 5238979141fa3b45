/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * HTTP requests in the form of a scenario's `requests`, and a session that tries them in a survey.
 * It treats placeholders, captures and cookies as the client of a load does. */
#ifndef SQUALL_IMPORT_WEB_H
#define SQUALL_IMPORT_WEB_H

#include "sim/import/outline.h"
#include "sim/import/survey.h"

#define WEB_PAIRS_MAX 32
#define WEB_BOUNDARY  "squall-boundary"
#define WEB_MULTIPART "multipart/form-data; boundary=" WEB_BOUNDARY
#define WEB_PARTS_END "--" WEB_BOUNDARY "--\r\n"

/* Headers or placeholders. Names match regardless of case. */
struct web_pairs {
    const char *names[WEB_PAIRS_MAX];
    const char *values[WEB_PAIRS_MAX];
    uint32_t count;
};

/* Absent texts are NULL. */
struct web_request {
    const char *method; /* NULL: GET */
    const char *path;
    struct web_pairs headers;
    const char *body;
    const char *contains;   /* in the response; a trial does not check it */
    const char *capture;    /* the name of a placeholder */
    const char *source;     /* of its value, such as "json:id" */
    const char *key_header; /* in which OpenAPI expects a token */
    /* The values of these keys, as YAML. */
    const char *operation;
    const char *success;
    const char *pages;
    const char *unknown_id;
    const char *restarted; /* afterRestartOf */
};

/* A field of a multipart form. */
struct web_part {
    const char *name;
    const char *value;
    const char *file; /* NULL: it is no file */
    const char *type; /* NULL: none */
};

struct web_response {
    uint32_t status;     /* 0: there was none */
    const char *headers; /* lines */
    const char *body;
    size_t size;
    const bool *reached; /* as in struct survey_reply */
    /* The URL of a redirect to HTTPS, which counts as no response; NULL: it is none. */
    const char *upgrade;
};

struct web_session {
    struct arena *arena;
    struct survey_visit *visit;
    const struct survey_node *node;
    uint16_t port;
    bool uses_tls;
    const char *host;    /* for requests without that header; NULL: localhost */
    const char *cookies; /* a jar (cookies.h); NULL: none */
    struct web_pairs values;
};

/* "": there is none. */
const char *web_get(const struct web_pairs *pairs, const char *name);
/* A NULL value removes the name. False: there is no room. */
bool web_set(struct web_pairs *pairs, const char *name, const char *value);
/* Does the text match one of the patterns "a*|*b", in lower case? */
bool web_matches(const char *text, const char *patterns);
/* A request's path cannot have blanks, and braces would be placeholders. */
bool web_is_plain_path(const char *path);
/* The part of a URL after its host. Any other text is returned as it is. */
const char *web_path_of(const char *url);
/* The path of a link on the page `base`. */
const char *web_resolve(struct arena *arena, const char *url, const char *base);
/* The path without its query. */
const char *web_bare_path(struct arena *arena, const char *path);
/* Both ignore a final slash and the query. */
const char *web_last_segment(struct arena *arena, const char *path);
const char *web_with_last_segment(struct arena *arena, const char *path, const char *text);
const char *web_replace(struct arena *arena, const char *text, const char *old,
                        const char *replacement);
const char *web_encode(struct arena *arena, const char *text);
const char *web_decode(struct arena *arena, const char *text);
/* The last part must be followed by WEB_PARTS_END. */
void web_add_part(struct arena *arena, struct text *body, struct web_part part);
/* Sets the body and its type to JSON or to a form. */
void web_set_body(struct arena *arena, struct web_request *request, const struct web_pairs *fields,
                  bool is_json);

/* The Cookie header for a request with its own cookies `written`. A NULL target gets all. */
const char *web_cookies(const struct web_session *session, const char *written, const char *target);
struct web_response web_send(struct web_session *session, const struct web_request *request);
/* "": there is none. */
const char *web_header(struct arena *arena, const struct web_response *response, const char *name);
/* The value that `source` would capture; "": none. */
const char *web_capture(const struct web_session *session, const struct web_response *response,
                        const char *source);
/* Appends the request to a scenario's list, and returns the item. */
struct outline *web_put(const struct web_request *request, struct outline *list);

#endif
