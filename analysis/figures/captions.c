/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Looks up captions, and renames cells with them. */
#include "analysis/figures/captions.h"

#include "analysis/figures/setting_names.h"
#include "analysis/outcome/label.h"
#include "sim/spec/lookup.h"
#include "sim/spec/threshold.h"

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

const char *captions_of_check(const struct asked *asked, const char *check)
{
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct run_spec *spec = asked->cells[i].spec;
        bool is_taken = spec_find_fault(spec, check) != NULL;
        for (uint32_t k = 0; k < spec->threshold_count; k++) {
            is_taken |= strcmp(spec->thresholds[k].text, check) == 0;
        }
        if (is_taken) {
            return NULL;
        }
    }
    return captions_find(asked, check);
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
