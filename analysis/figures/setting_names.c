/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/setting_names.h"

#include "analysis/figures/captions.h"
#include "sim/base/text.h"

#include <string.h>

const char *names_join_words(struct arena *arena, const char *left, const char *right)
{
    return *left == '\0'    ? right
           : *right == '\0' ? left
                            : arena_printf(arena, "%s %s", left, right);
}

/* True for a name that is one phrase in quotes. */
static bool is_phrase(const char *name)
{
    const size_t length = strlen(name);
    return length > 2 && name[0] == '\'' && name[length - 1] == '\'' && strstr(name, "' ") == NULL;
}

const char *names_join(struct arena *arena, const char *left, const char *right)
{
    return is_phrase(left) && is_phrase(right)
               ? arena_printf(arena, "%.*s, %s", (int)strlen(left) - 1, left, right + 1)
               : names_join_words(arena, left, right);
}

const char *names_unquoted(struct arena *arena, const char *name)
{
    return is_phrase(name) ? arena_strndup(arena, name + 1, strlen(name) - 2) : name;
}

const char *names_of_setting(struct arena *arena, const struct outcome_setting *setting)
{
    const bool is_number = strspn(setting->value, "0123456789") > 0;
    if (strcmp(setting->set, CAPTIONS_SET) == 0 ||
        (text_glob("labels.*", setting->set) && !is_number)) {
        return arena_printf(arena, "'%s'", setting->value);
    }
    return arena_printf(arena, strchr(setting->value, ' ') != NULL ? "%s='%s'" : "%s=%s",
                        setting->key, setting->value);
}

const char *names_of_settings(struct arena *arena, const struct outcome_cell *cell, uint32_t first,
                              uint32_t end)
{
    const char *name = "";
    for (uint32_t i = first; i < end && i < cell->setting_count; i++) {
        const bool has_key = cell->name != cell->settings[i].value;
        name = names_join(arena, name,
                          has_key ? names_of_setting(arena, &cell->settings[i])
                                  : arena_printf(arena, "'%s'", cell->name));
    }
    return name;
}
