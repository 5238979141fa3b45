/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads curl commands, as a browser's "Copy as cURL" writes them. Their URLs only select a service
 * of the deployment. Messages never quote a value, because it may be a token. */
#ifndef SQUALL_IMPORT_CURL_H
#define SQUALL_IMPORT_CURL_H

#include "sim/import/web/web.h"

#define CURL_COMMANDS_MAX 16

struct curl_command {
    struct web_request request; /* with the URL's host as a header */
    struct spec_place place;
};

struct curl_commands {
    struct curl_command items[CURL_COMMANDS_MAX];
    uint32_t count;
};

/* `argument` is a file, "-" for standard input, or else the commands themselves. False: `diag`
 * has the reason. */
bool curl_read(const char *argument, struct curl_commands *commands, struct arena *arena,
               struct diag *diag);

#endif
