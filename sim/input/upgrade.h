/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Upgrade: the text of a scenario in the newest language, meaning the same. */
#ifndef SQUALL_INPUT_UPGRADE_H
#define SQUALL_INPUT_UPGRADE_H

#include "sim/input/scenario.h"

/* `text` is that of `file`, a sound scenario. Appends it as the newest language has it; comments,
 * order, quotes and layout stay. What has no effect is taken out. False (ERR_INPUT): `err` says
 * what its author has to decide first, and where. */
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
