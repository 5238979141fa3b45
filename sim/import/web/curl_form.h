/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the argument of curl's option -F, such as `name="a;b";type=text/plain`. */
#ifndef SQUALL_IMPORT_CURL_FORM_H
#define SQUALL_IMPORT_CURL_FORM_H

#include "sim/import/web/web.h"

/* With `is_literal`, as for --form-string. Returns why it cannot be imported, or NULL. */
const char *curl_form_read(struct arena *arena, const char *argument, bool is_literal,
                           struct web_part *part);

#endif
