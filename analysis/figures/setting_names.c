/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/setting_names.h"

#include "analysis/figures/captions.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <stdlib.h>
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

/* `family` NULL: a plain number, which a noun may follow. */
static bool read_number(const char *text, const enum units_family *family, double *value)
{
    struct err ignored = {0};
    int64_t number = 0;
    char *end = NULL;
    if (family != NULL) {
        const bool is_read = units_read(*family, text, NULL, &number, NULL, &ignored);
        *value = (double)number;
        return is_read;
    }
    *value = strtod(text, &end);
    return strspn(text, "-0123456789") > 0 && end > text &&
           (*end == '\0' || (*end == ' ' && strpbrk(end + 1, " =0123456789") == NULL));
}

static bool are_numbers(const char *const *names, uint32_t count, double *values)
{
    static const enum units_family families[] = {UNITS_DURATION, UNITS_RATIO,     UNITS_RATE,
                                                 UNITS_SIZE,     UNITS_BANDWIDTH, UNITS_PPM,
                                                 UNITS_FACTOR};
    const char *equals = strchr(names[0], '=');
    const size_t key = equals != NULL ? (size_t)(equals + 1 - names[0]) : 0;
    for (uint32_t kind = 0; kind <= ARRAY_COUNT(families); kind++) {
        uint32_t read = 0;
        while (
            read < count && strncmp(names[read], names[0], key) == 0 &&
            read_number(names[read] + key, kind > 0 ? &families[kind - 1] : NULL, &values[read])) {
            read++;
        }
        if (read == count) {
            return true;
        }
    }
    return false;
}

const uint32_t *names_order(struct arena *arena, const char *const *names, uint32_t count)
{
    double *values = arena_alloc_array(arena, count, sizeof(*values));
    uint32_t *order = arena_alloc_array(arena, count, sizeof(*order));
    if (!are_numbers(names, count, values)) {
        return NULL;
    }
    for (uint32_t i = 0; i < count; i++) {
        uint32_t at = i;
        for (; at > 0 && values[order[at - 1]] > values[i]; at--) {
            order[at] = order[at - 1];
        }
        order[at] = i;
        if (at > 0 && values[order[at - 1]] == values[i]) {
            return NULL;
        }
    }
    return order;
}
