/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks up captions, and renames cells with them. */
#include "analysis/figures/captions.h"

#include "analysis/figures/setting_names.h"
#include "analysis/outcome/label.h"

#include <string.h>

const char *captions_find(const struct asked *asked, const char *subject)
{
    for (uint32_t i = 0; i < asked->caption_count; i++) {
        if (strcmp(asked->captions[i].subject, subject) == 0) {
            return asked->captions[i].text;
        }
    }
    return NULL;
}

void captions_apply(const struct asked *asked, const char *label, struct outcome_cell *cell,
                    struct arena *arena)
{
    uint32_t kept = 0;
    bool has_caption = false;
    for (uint32_t next = 0; next < cell->setting_count;) {
        struct outcome_setting setting = cell->settings[next++];
        const char *const start = label;
        uint32_t end = next;
        label = label_next(start);
        /* The longest sequence of settings with a caption wins. */
        for (const char *last = start; *last != '\0'; last = label_next(last), end++) {
            const size_t length = (size_t)(last - start) + label_setting_length(last);
            const char *caption = captions_find(asked, arena_strndup(arena, start, length));
            if (caption != NULL) {
                setting.value = caption;
                setting.set = CAPTIONS_SET;
                has_caption = true;
                next = end;
                label = label_next(last);
            }
        }
        cell->settings[kept++] = setting;
    }
    cell->setting_count = kept;
    if (has_caption) {
        cell->name = names_of_settings(arena, cell, 0, kept);
    }
}
