/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and replaces the values in JSON, GraphQL, a form, or the query of a path. */
#ifndef SQUALL_IMPORT_WEB_FIELDS_H
#define SQUALL_IMPORT_WEB_FIELDS_H

#include "sim/import/web/web.h"

#define WEB_FIELDS_MAX 64

/* Patterns of names, for web_matches. */
#define WEB_PASSWORDS "*passw*|pass|pwd"
#define WEB_CSRF      "*csrf*|*xsrf*|_token|authenticity_token|*verificationtoken"
#define WEB_CREDENTIALS                                                                            \
    WEB_PASSWORDS                                                                                  \
    "|" WEB_CSRF                                                                                   \
    "|authorization|cookie|*token*|*secret*|*api*key*|*-key|*jwt*|auth|*-auth*|*session*"
#define WEB_TEXTS                                                                                  \
    "*name|*title|*mail|slug|sku|text|content|description|message|body|comment|note|value|task|"   \
    "todo|item|*url|link"

struct web_field {
    const char *name;
    const char *path;  /* with the names of its parents, as a capture has them */
    const char *value; /* as it is written, without quotes */
    size_t start;
    bool is_number;          /* of JSON */
    const char *replacement; /* the caller sets it; NULL: none */
};

struct web_fields {
    struct arena *arena;
    const char *text;
    struct web_field items[WEB_FIELDS_MAX]; /* in the order of the text */
    uint32_t count;
};

/* Any other text is one field without a name. */
struct web_fields web_fields_parse(struct arena *arena, const char *text);
/* Those of the body, or else of the query. */
struct web_fields web_fields_of(struct arena *arena, const struct web_request *request);
/* The first whose name matches, or NULL. */
struct web_field *web_fields_find(struct web_fields *fields, const char *patterns);
/* Writes the replacements into the request from which the fields come. */
void web_fields_apply(const struct web_fields *fields, struct web_request *request);
/* The field's value without its escapes. */
const char *web_fields_text(const struct web_fields *fields, const struct web_field *field);
/* Replaces the fields that equal `old`, or else such a segment of the path. False: there is none.
 */
bool web_fields_substitute(struct arena *arena, struct web_request *request, const char *old,
                           const char *replacement);
bool web_has_password(struct arena *arena, const struct web_request *request);
bool web_is_id(const char *name);

#endif
