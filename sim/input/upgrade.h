/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rewrites a scenario's text in the newest format version, with the same meaning. */
#ifndef SQUALL_INPUT_UPGRADE_H
#define SQUALL_INPUT_UPGRADE_H

#include "sim/input/scenario.h"

/* `text` is the content of `file`, a valid scenario. Appends it in the newest format, preserving
 * comments, order, quotes and layout. Settings without effect are removed. On failure (ERR_INPUT),
 * `err` names the decision that the author must make first, and its location. */
bool upgrade_text(const char *file, const char *text, const struct catalog *catalog,
                  struct text *out, struct err *err);
/* A file and the base that it extends. */
struct upgrade_pair {
    const char *file;
    const char *text;
    const char *base_file;
    const char *base_old;
    const char *base_new; /* from upgrade_text */
};
/* Does the file mean the same over both texts of its base? */
bool upgrade_keeps_child(const struct upgrade_pair *pair, const struct catalog *catalog);

#endif
