/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the HTTP calls of a k6 function (script.h) to the `requests` of a load. */
#ifndef SQUALL_IMPORT_K6_REQUEST_H
#define SQUALL_IMPORT_K6_REQUEST_H

#include "sim/import/import.h"

/* `calls` may be NULL. */
void k6_request_read(struct import *import, const struct yaml_node *calls, struct outline *load);

#endif
