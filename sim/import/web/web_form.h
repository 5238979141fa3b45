/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fills in the forms of an HTML page, with the sample values of openapi.h. */
#ifndef SQUALL_IMPORT_WEB_FORM_H
#define SQUALL_IMPORT_WEB_FORM_H

#include "sim/base/vec.h"
#include "sim/import/web/web.h"

/* Appends a struct web_request for each form of the page at `path`. */
void web_form_fill_all(struct arena *arena, const char *html, const char *path,
                       struct vec *requests);

#endif
