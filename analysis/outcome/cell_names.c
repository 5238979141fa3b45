/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Readable names of cells. A label numbers the values that are too long or nested to show:
 * "arguments=#1:n1". The name replaces that number by the words of the value that not all cells
 * have: "always". If that does not tell all cells apart, the labels are the names. */
#include "analysis/outcome/judging.h"

#include "analysis/outcome/label.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#define VALUE_LENGTH_MAX 40
#define PUNCTUATION      " \t\n{}[],\"'"

struct naming {
    struct judging *judging;
    struct map counts; /* (setting's key, word) -> cells that have it */
    struct map seen;   /* words of the current value */
};

/* The value of the swept key that a numbered setting stands for; NULL: it is not numbered. */
static const char *numbered_value(const struct asked_cell *cell, const char *setting)
{
    const size_t key = strcspn(setting, "=");
    if (setting[key] != '=' || setting[key + 1] != '#' || setting[key + 2] < '1' ||
        setting[key + 2] > '9') {
        return NULL;
    }
    for (uint32_t i = 0; i < cell->set_count; i++) {
        const char *set = cell->sets[i];
        const size_t path = strcspn(set, "=");
        if (path >= key && strncmp(set + path - key, setting, key + 1) == 0 &&
            (path == key || set[path - key - 1] == '.')) {
            return set + path + 1;
        }
    }
    return NULL;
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
    struct arena *arena = &naming->judging->outcome->arena;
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
        } else if (*count < naming->judging->asked->cell_count) {
            text_printf(out, "%s%s", out->length > 0 ? "," : "", word);
        }
    }
}

static const char *name_of(struct naming *naming, const struct asked_cell *cell)
{
    const bool is_alone = *label_next(cell->label) == '\0';
    struct text name;
    struct text words;
    text_init(&name);
    text_init(&words);
    for (const char *at = cell->label; *at != '\0'; at = label_next(at)) {
        const char *value = numbered_value(cell, at);
        text_clear(&words);
        if (value != NULL) {
            visit_words(naming, at, value, &words);
        }
        text_add(&name, at == cell->label ? "" : " ");
        if (words.length == 0 || words.length > VALUE_LENGTH_MAX) {
            text_add_bytes(&name, at, label_setting_length(at));
        } else {
            text_add_bytes(&name, at, is_alone ? 0 : strcspn(at, "=") + 1);
            text_add(&name, text_of(&words));
        }
    }
    text_release(&words);
    return text_finish(&name, &naming->judging->outcome->arena);
}

void judge_names(struct judging *judging)
{
    const struct asked *asked = judging->asked;
    struct outcome_cell *cells = judging->outcome->cells;
    struct naming naming = {.judging = judging};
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
        cells[i].name = name_of(&naming, &asked->cells[i]);
        map_put(&names, hash_text(cells[i].name), 0);
    }
    for (uint32_t i = 0; i < asked->cell_count && names.count < asked->cell_count; i++) {
        cells[i].name = cells[i].label;
    }
    map_release(&names);
    map_release(&naming.seen);
    map_release(&naming.counts);
}
