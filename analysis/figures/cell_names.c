/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Readable names of cells. A label numbers the values that are too long or nested to show:
 * "arguments=#1:n1". The name replaces that number by the words of the value that not all cells
 * have: "always". If that does not tell all cells apart, the labels are the names. A key that
 * says nothing alone, such as "type", gets the keys above it. */
#include "analysis/figures/captions.h"
#include "analysis/figures/loading.h"
#include "analysis/outcome/label.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/text.h"

#define VALUE_LENGTH_MAX 40
#define PUNCTUATION      " \t\n{}[],\"'"

struct naming {
    struct loading *loading;
    struct map counts; /* (setting's key, word) -> cells that have it */
    struct map seen;   /* words of the current value */
};

/* Does the path of an override end with the key of this setting? */
static bool has_key(const char *set, const char *setting)
{
    const size_t key = strcspn(setting, "=");
    const size_t path = strcspn(set, "=");
    return path >= key && strncmp(set + path - key, setting, key + 1) == 0 &&
           (path == key || set[path - key - 1] == '.');
}

/* The override behind a setting of the label; "": not known. An alias is found by its value. */
static const char *set_of(const struct asked_cell *cell, const char *setting)
{
    const size_t key = strcspn(setting, "=");
    const size_t value = label_setting_length(setting) - key;
    const char *aliased = "";
    for (uint32_t i = 0; i < cell->set_count && setting[key] == '='; i++) {
        const char *set = cell->sets[i];
        const size_t path = strcspn(set, "=");
        if (has_key(set, setting)) {
            return set;
        }
        const bool is_nested = set[path] == '=' && strspn(set + path + 1, "{[") > 0;
        const bool has_value =
            setting[key + 1] == '#'
                ? is_nested
                : strlen(set + path) == value && strncmp(set + path, setting + key, value) == 0;
        aliased = has_value && *aliased == '\0' ? set : aliased;
    }
    return aliased;
}

/* The value of the swept key that a numbered setting stands for; NULL: it is not numbered. */
static const char *numbered_value(const struct asked_cell *cell, const char *setting)
{
    const size_t key = strcspn(setting, "=");
    if (setting[key] != '=' || setting[key + 1] != '#' || setting[key + 2] < '1' ||
        setting[key + 2] > '9') {
        return NULL;
    }
    const char *value = strchr(set_of(cell, setting), '=');
    return value == NULL ? NULL : value + 1;
}

static bool is_among(const char *word, const char *const *words)
{
    while (*words != NULL && strcmp(*words, word) != 0) {
        words++;
    }
    return *words != NULL;
}

/* "retry.budget" for client.retry.budget.type, and "repair.mean" for availability.repair.mean. */
static const char *clear_key(struct arena *arena, const char *key, const char *set, bool has_loads)
{
    static const char *const switches[] = {"type", "enabled", NULL};
    static const char *const vague[] = {"count", "mean",  "share", "value",    "every",  "limit",
                                        "at",    "after", "kind",  "duration", "factor", NULL};
    static const char *const sections[] = {"client", "options", "availability", "faults",
                                           "load",   "host",    "system",       NULL};
    const bool is_switch = is_among(key, switches);
    const bool is_vague = is_among(key, vague) || text_glob("*disk.*.latency=*", set) ||
                          (has_loads && text_glob("load.*.rate=*", set));
    char *path = arena_strndup(arena, set, strcspn(set, "="));
    char *dot = strrchr(path, '.');
    if (dot == NULL || strcmp(dot + 1, key) != 0 || !(is_switch || is_vague)) {
        return key;
    }
    const char *clear = is_switch ? "" : key;
    for (uint32_t parts = is_switch ? 0 : 1; parts < 2 && dot != NULL; parts++) {
        *dot = '\0';
        dot = strrchr(path, '.');
        const char *parent = dot == NULL ? path : dot + 1;
        if (is_among(parent, sections) || strchr(parent, '[') != NULL) {
            break;
        }
        clear = arena_printf(arena, "%s%s%s", parent, *clear == '\0' ? "" : ".", clear);
    }
    return *clear == '\0' ? key : clear;
}

/* Returns the next word of a flow value, or NULL. A scalar stays with its key, "limit:5", and a
 * number with its flag, "--port 80". */
static const char *next_word(struct arena *arena, const char **at)
{
    const char *start = *at + strspn(*at, PUNCTUATION ":");
    const size_t length = strcspn(start, PUNCTUATION);
    const char *end = start + length;
    if (length == 0) {
        return NULL;
    }
    const bool is_key = end[-1] == ':' || (*end != '\0' && end[1] == ':');
    const char *next = end + strspn(end, is_key ? " :\"'" : " ,\"'");
    const size_t more = strcspn(next, PUNCTUATION);
    const int own = (int)length - (end[-1] == ':' ? 1 : 0);
    if (more > 0 && (is_key || (*start == '-' && *next >= '0' && *next <= '9'))) {
        *at = next + more;
        return arena_printf(arena, "%.*s%c%.*s", own, start, is_key ? ':' : ' ', (int)more, next);
    }
    *at = end;
    return arena_printf(arena, "%.*s", own, start);
}

/* Counts the words of a value, or with `out` appends those that not all cells have. */
static void visit_words(struct naming *naming, const char *setting, const char *value,
                        struct text *out)
{
    struct arena *arena = &naming->loading->outcome->arena;
    const uint64_t key =
        hash_text(arena_printf(arena, "%.*s", (int)strcspn(setting, "="), setting));
    map_clear(&naming->seen);
    for (const char *word; (word = next_word(arena, &value)) != NULL;) {
        const uint64_t id = hash_mix(key, hash_text(word));
        const uint64_t *count = map_find(&naming->counts, id);
        if (map_find(&naming->seen, id) != NULL) {
            continue;
        }
        map_put(&naming->seen, id, 0);
        if (out == NULL) {
            map_put(&naming->counts, id, count == NULL ? 1 : *count + 1);
        } else if (*count < naming->loading->asked->cell_count) {
            text_printf(out, "%s%s", out->length > 0 ? "," : "", word);
        }
    }
}

/* "mean 99h, shape 3" for the words "mean:99h,shape:3", and "budget#2" for the label "#2:budget".
 */
static const char *readable_value(struct arena *arena, const char *value)
{
    const char *colon = strchr(value, ':');
    if (*value == '#' && colon != NULL) {
        return arena_printf(arena, "%s%.*s", colon + 1, (int)(colon - value), value);
    }
    if (strchr(value, ',') == NULL) {
        return value;
    }
    static const struct text_escape spaced[] = {{',', ", "}, {':', " "}, {0, NULL}};
    struct text text;
    text_init(&text);
    text_add_escaped(&text, value, spaced);
    return text_finish(&text, arena);
}

/* "a, b" for the list ["a", b], and "none" for an empty one. Other values stay as they are. */
static const char *without_brackets(struct arena *arena, const char *value)
{
    if (*value != '[' || value[strlen(value) - 1] != ']') {
        return value;
    }
    static const struct text_escape unquoted[] = {{'"', ""}, {0, NULL}};
    struct text text;
    text_init(&text);
    text_add_escaped(&text, arena_strndup(arena, value + 1, strlen(value) - 2), unquoted);
    const char *items = text_finish(&text, arena);
    return *items == '\0' ? "none" : items;
}

/* Sets the names and the settings. `has_words`: numbered values and lists are replaced. */
static void name_cell(struct naming *naming, uint32_t index, bool has_words)
{
    struct arena *arena = &naming->loading->outcome->arena;
    const struct asked_cell *asked = &naming->loading->asked->cells[index];
    struct outcome_cell *cell = &naming->loading->outcome_cells[index];
    struct text words;
    text_init(&words);
    cell->name = cell->plain_name = "";
    cell->setting_count = 0;
    for (const char *at = asked->label; *at != '\0'; at = label_next(at)) {
        cell->setting_count++;
    }
    cell->settings = arena_alloc_array(arena, cell->setting_count + 1, sizeof(*cell->settings));
    struct outcome_setting *setting = cell->settings;
    for (const char *at = asked->label; *at != '\0'; at = label_next(at), setting++) {
        const char *whole = arena_strndup(arena, at, label_setting_length(at));
        const char *key = arena_strndup(arena, whole, strcspn(whole, "="));
        const char *rest = whole + strlen(key);
        const char *nested = has_words ? numbered_value(asked, at) : NULL;
        text_clear(&words);
        if (nested != NULL) {
            visit_words(naming, at, nested, &words);
        }
        const bool is_replaced = words.length > 0 && words.length <= VALUE_LENGTH_MAX;
        const char *plain = is_replaced ? arena_printf(arena, "=%s", text_of(&words)) : rest;
        setting->set = set_of(asked, whole);
        setting->key = clear_key(arena, key, setting->set, asked->spec->load_count > 1);
        setting->value = nested == NULL ? rest + (*rest == '=') : readable_value(arena, plain + 1);
        setting->value = has_words ? without_brackets(arena, setting->value) : setting->value;
        const char *space = at == asked->label ? "" : " ";
        cell->name = arena_printf(arena, "%s%s%s%s%s", cell->name, space, setting->key,
                                  *rest == '=' ? "=" : "", setting->value);
        /* Released names keep the numbers of a key with an alias. */
        const bool is_alias = !has_key(setting->set, whole);
        cell->plain_name =
            arena_printf(arena, "%s%s%s%s", cell->plain_name, space, key, is_alias ? rest : plain);
        if (is_replaced && cell->setting_count == 1 && !is_alias) {
            cell->plain_name = plain + 1;
            cell->name = strchr(plain, ',') == NULL ? setting->value : cell->name;
        }
    }
    text_release(&words);
}

void load_cell_names(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    struct outcome_cell *cells = loading->outcome_cells;
    struct naming naming = {.loading = loading};
    struct map names;
    map_init(&naming.counts);
    map_init(&naming.seen);
    map_init(&names);
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        for (const char *at = asked->cells[i].label; *at != '\0'; at = label_next(at)) {
            const char *value = numbered_value(&asked->cells[i], at);
            if (value != NULL) {
                visit_words(&naming, at, value, NULL);
            }
        }
    }
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        name_cell(&naming, i, true);
        map_put(&names, hash_text(cells[i].name), 0);
    }
    for (uint32_t i = 0; i < asked->cell_count && names.count < asked->cell_count; i++) {
        name_cell(&naming, i, false);
    }
    for (uint32_t i = 0; i < asked->cell_count && asked->caption_count > 0; i++) {
        captions_apply(asked, asked->cells[i].label, &cells[i], &loading->outcome->arena);
    }
    map_release(&names);
    map_release(&naming.seen);
    map_release(&naming.counts);
}
