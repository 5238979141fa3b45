/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fills in the forms of an HTML page, with the sample values of openapi.h. */
#ifndef SQUALL_IMPORT_WEB_FORM_H
#define SQUALL_IMPORT_WEB_FORM_H

#include "sim/import/web/web.h"

/* Reads the next form of the page at `path`, and moves `*html` past it. False: there is none. */
bool web_form_next(struct arena *arena, const char **html, const char *path,
                   struct web_request *request);

#endif
