/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Captions change no run, so they are read from the scenario's text. */
#include "analysis/outcome/captions.h"

#include "analysis/outcome/label.h"
#include "analysis/outcome/question_build.h"
#include "sim/base/text.h"
#include "sim/input/yaml.h"

const struct yaml_node *captions_of(const struct asked *asked, struct arena *arena)
{
    const bool may_have_any = asked->yaml != NULL && strstr(asked->yaml, "\ncaptions:") != NULL;
    return may_have_any ? yaml_find(yaml_parse_own(asked->yaml, arena), "captions") : NULL;
}

const char *captions_find(const struct yaml_node *captions, const char *subject)
{
    const struct yaml_node *caption = yaml_find(captions, subject);
    return caption == NULL ? NULL : caption->text;
}

void captions_apply(const struct yaml_node *captions, const char *label, struct outcome_cell *cell,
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
            const char *caption = captions_find(captions, arena_strndup(arena, start, length));
            if (caption != NULL) {
                setting.value = arena_one_line(arena, caption);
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
        cell->name = question_settings_name(arena, cell, 0, kept);
    }
}
