/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checking and completing trees with the schema table.
 *
 * A completed tree holds only keys of the table, in its order, and only scalars that schema_read
 * accepts, so a reader of it cannot fail. */
#include "sim/input/schema_scalar.h"

#include "sim/base/base.h"
#include "sim/input/guess.h"

#include <inttypes.h>
#include <string.h>

/* Which defaults are filled in. */
enum filling {
    FILL_ALL,
    FILL_WRITTEN, /* none inside inherited objects */
    FILL_NONE,    /* inside such an object */
};

struct completion {
    struct arena *arena;
    struct diag *diag;
    enum filling filling;
    const char *example; /* of the object that is completed, "{mean: 1000h}"; or NULL */
};

static const struct yaml_node *complete_object(const struct completion *completion,
                                               const struct schema_object *object,
                                               const struct yaml_node *node, const char *path);

static const struct yaml_node *complete_key(const struct completion *completion,
                                            const struct schema_key *key,
                                            const struct yaml_node *node, const char *path);

static const char *path_of(const struct completion *completion, const char *path, const char *name)
{
    if (path[0] == '\0') {
        return name;
    }
    char *joined = arena_alloc_raw(completion->arena, strlen(path) + strlen(name) + 2);
    stpcpy(stpcpy(stpcpy(joined, path), "."), name); /* much faster than arena_printf */
    return joined;
}

/* One form for one value: "1000ms" and "1s", "0x10" and "16". */
static const char *normalise(const struct completion *completion, const struct schema_key *key,
                             const char *text, const char *plain, int64_t number)
{
    char buffer[64];
    if (number != SCHEMA_WORD && (key->type == SCHEMA_DURATION || key->type == SCHEMA_COUNT)) {
        return arena_strdup(completion->arena, units_format(schema_family_of(key->type), number,
                                                            buffer, sizeof(buffer)));
    }
    return *plain != '\0' ? arena_strdup(completion->arena, plain) : text;
}

static const struct yaml_node *wrong_shape(const struct completion *completion,
                                           const struct schema_key *key,
                                           const struct yaml_node *node, const char *path,
                                           const char *wanted)
{
    if (diag_has(completion->diag, node->place)) {
        return NULL; /* inherited: it was reported where it is written */
    }
    if (yaml_is_null(node)) {
        diag_error(completion->diag, node->place, node->width, MISTAKE_MISSING_VALUE,
                   "'%s' has no value", path);
    } else if (key->example != NULL) {
        const bool are_values = node->kind == YAML_SEQUENCE && node->count > 0 &&
                                node->items[0]->kind == YAML_SCALAR && key->form == SCHEMA_ONE &&
                                key->type != SCHEMA_TEXT;
        diag_error(completion->diag, node->place, node->width, MISTAKE_WRONG_TYPE,
                   "'%s' must be %s, such as '%s'%s", path, wanted, key->example,
                   are_values ? "; use 'sweep' to try several values" : "");
    } else {
        diag_error(completion->diag, node->place, node->width, MISTAKE_WRONG_TYPE,
                   "'%s' must be %s", path, wanted);
    }
    return NULL;
}

/* The key with the value that it has in the example of its object: the same keys describe how long
 * a request takes and how long a machine lives. */
static struct schema_key with_example(const struct completion *completion,
                                      const struct schema_key *key)
{
    struct schema_key own = *key;
    if (completion->example != NULL && completion->example[0] == '{') {
        const struct yaml_node *example = yaml_parse_own(completion->example, completion->arena);
        const struct yaml_node *value = yaml_find(example, key->name);
        if (value != NULL && value->kind == YAML_SCALAR) {
            own.example = value->text;
            own.initial = NULL;
        }
    }
    return own;
}

/* NULL when the scalar is wrong; the error is reported. */
static const struct yaml_node *complete_scalar(const struct completion *completion,
                                               const struct schema_key *key,
                                               const struct yaml_node *node, const char *path)
{
    if (key->has_pairs && node->kind == YAML_MAPPING && node->count == 1 &&
        node->items[0]->kind == YAML_SCALAR) {
        node = yaml_scalar_new(
            completion->arena, node->place,
            arena_printf(completion->arena, "%s: %s", node->keys[0]->text, node->items[0]->text));
    }
    if (node->kind != YAML_SCALAR || yaml_is_null(node)) {
        return wrong_shape(completion, key, node, path, "a single value");
    }
    int64_t number = 0;
    struct err err = {0};
    char plain[UNITS_BYTES];
    if (!schema_read_scalar(key, node->text, &number, plain, &err)) {
        const struct schema_key own = with_example(completion, key);
        (void)schema_read_scalar(&own, node->text, &number, plain, &err);
        if (!diag_has(completion->diag, node->place)) { /* a comma that ends it was reported */
            diag_error(completion->diag, node->place, node->width,
                       err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s: %s", key->name, err.text);
        }
        return NULL;
    }
    const char *text = normalise(completion, key, node->text, plain, number);
    struct yaml_node *copy = yaml_scalar_new(completion->arena, node->place, text);
    copy->width = node->width;
    copy->is_plain = node->is_plain;
    return copy;
}

/* A list of seeds, "[1, 5..9]", as the one text that it is elsewhere. */
static const struct yaml_node *join_items(const struct completion *completion,
                                          const struct schema_key *key,
                                          const struct yaml_node *node, const char *path)
{
    const char *text = "";
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *item = complete_scalar(completion, key, node->items[index], path);
        if (item == NULL) {
            return NULL;
        }
        const struct yaml_node *before = index == 0 ? item : node->items[index - 1];
        const bool is_apart = item->place.column != before->place.column + before->width + 1;
        text = arena_printf(completion->arena, "%s%s%s", text,
                            index == 0 ? ""
                            : is_apart ? ", "
                                       : ",",
                            item->text);
    }
    return yaml_scalar_new(completion->arena, node->place, text);
}

/* Reports a scalar among the mappings of a list. Among checks, it is the name of one. */
static void report_bare_item(const struct completion *completion, const struct schema_key *key,
                             const struct yaml_node *node, const char *path)
{
    const struct schema_key *always = schema_find_key(key->object, "always");
    struct schema_key own = *key;
    if (always != NULL) {
        int64_t number = 0;
        const bool is_model =
            schema_read(schema_key_of(always->object, "consistency"), node->text, &number, NULL);
        own.example = arena_printf(completion->arena, "always: {%s: %.64s}",
                                   is_model ? "consistency" : "invariant", node->text);
    } else if (key->example != NULL && key->example[0] == '[') {
        own.example = arena_strndup(completion->arena, key->example + 1, strlen(key->example) - 2);
    } else {
        own.example =
            arena_printf(completion->arena, "%s: %.64s", key->object->keys[0].name, node->text);
    }
    wrong_shape(completion, &own, node, path, "a mapping of keys to values");
}

/* Items of a sequence; what is wrong is left out. */
static const struct yaml_node *complete_items(const struct completion *completion,
                                              const struct schema_key *key,
                                              const struct yaml_node *node, const char *path)
{
    const struct yaml_node **items =
        arena_alloc_array(completion->arena, node->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    bool is_bad = false;
    for (uint32_t index = 0; index < node->count; index++) {
        const char *item_path = arena_printf(completion->arena, "%s[%" PRIu32 "]", path, index);
        if (key->object != NULL && node->items[index]->kind == YAML_SCALAR) {
            report_bare_item(completion, key, node->items[index], item_path);
        }
        const struct yaml_node *item =
            key->object != NULL
                ? complete_object(completion, key->object, node->items[index], item_path)
                : complete_scalar(completion, key, node->items[index], item_path);
        is_bad = is_bad || item == NULL || item->is_bad;
        if (item != NULL) {
            items[count++] = item;
        }
    }
    struct yaml_node *copy = yaml_sequence_new(completion->arena, node->place, items, count);
    copy->is_bad = is_bad;
    return copy;
}

static const struct yaml_node *complete_list(const struct completion *completion,
                                             const struct schema_key *key,
                                             const struct yaml_node *node, const char *path)
{
    if (node->kind == YAML_SEQUENCE) {
        return complete_items(completion, key, node, path);
    }
    if (key->form == SCHEMA_ONE_OR_MANY && key->object != NULL) {
        return node->kind == YAML_MAPPING
                   ? complete_object(completion, key->object, node, path)
                   : wrong_shape(completion, key, node, path, "a mapping, or a list of them");
    }
    bool may_be_one = key->form == SCHEMA_ONE_OR_MANY || key->form == SCHEMA_MAP_OF_LISTS;
    if (!may_be_one || node->kind != YAML_SCALAR) {
        return wrong_shape(completion, key, node, path, "a list");
    }
    const struct yaml_node *item = complete_scalar(completion, key, node, path);
    if (item == NULL) {
        return NULL;
    }
    const struct yaml_node **items =
        arena_alloc_array(completion->arena, 1, sizeof(const struct yaml_node *));
    items[0] = item;
    return yaml_sequence_new(completion->arena, node->place, items, 1);
}

/* Values of a map, of which the user chose the keys. */
static const struct yaml_node *complete_map(const struct completion *completion,
                                            const struct schema_key *key,
                                            const struct yaml_node *node, const char *path)
{
    if (node->kind != YAML_MAPPING) {
        return wrong_shape(completion, key, node, path, "a map of names to values");
    }
    if (key->form == SCHEMA_OPTIONS || key->form == SCHEMA_SWEEP) {
        return node; /* checked by those who know the model, and the paths */
    }
    static const struct schema_key name_key = {.name = "name", .type = SCHEMA_NAME};
    const struct yaml_node **values =
        arena_alloc_array(completion->arena, node->count, sizeof(const struct yaml_node *));
    const struct yaml_node **keys =
        arena_alloc_array(completion->arena, node->count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    bool is_bad = false;
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *name = node->keys[index];
        const struct yaml_node *value = node->items[index];
        const char *value_path = path_of(completion, path, name->text);
        if (key->object != NULL) {
            bool is_name = complete_scalar(completion, &name_key, name, value_path) != NULL;
            is_bad = is_bad || !is_name;
            value = complete_object(completion, key->object, value, value_path);
        } else if (key->form == SCHEMA_MAP_OF_LISTS) {
            value = complete_list(completion, key, value, value_path);
        } else {
            value = complete_scalar(completion, key, value, value_path);
        }
        is_bad = is_bad || value == NULL || value->is_bad;
        if (value != NULL) {
            keys[count] = name;
            values[count] = value;
            count++;
        }
    }
    struct yaml_node *copy = yaml_mapping_new(completion->arena, node->place, keys, values, count);
    copy->is_bad = is_bad;
    return copy;
}

static const struct yaml_node *complete_key(const struct completion *completion,
                                            const struct schema_key *key,
                                            const struct yaml_node *node, const char *path)
{
    struct completion inner = *completion;
    if (key->object != NULL) {
        inner.example = key->example;
        completion = &inner;
    }
    switch (key->form) {
    case SCHEMA_ONE:
        return complete_scalar(completion, key, node, path);
    case SCHEMA_EITHER:
        if (node->kind == YAML_SCALAR) {
            return complete_scalar(completion, key, node, path);
        }
        if (node->kind == YAML_SEQUENCE && key->type == SCHEMA_SEEDS) {
            return join_items(completion, key, node, path);
        }
        if (node->kind == YAML_SEQUENCE) {
            return wrong_shape(completion, key, node, path, "a single value or a mapping");
        }
        return complete_object(completion, key->object, node, path);
    case SCHEMA_OBJECT:
        return node->kind == YAML_MAPPING
                   ? complete_object(completion, key->object, node, path)
                   : wrong_shape(completion, key, node, path, "a mapping of keys to values");
    case SCHEMA_LIST:
    case SCHEMA_ONE_OR_MANY:
        return complete_list(completion, key, node, path);
    case SCHEMA_MAP:
    case SCHEMA_MAP_OF_LISTS:
    case SCHEMA_OPTIONS:
    case SCHEMA_SWEEP:
        return complete_map(completion, key, node, path);
    }
    UNREACHABLE();
}

/* The default of a key as a complete node at `place`, or NULL. */
static const struct yaml_node *default_of(const struct completion *completion,
                                          const struct schema_key *key, struct spec_place place,
                                          const char *path)
{
    if (key->initial == NULL) {
        return NULL;
    }
    char first = key->initial[0];
    if (first != '{' && first != '[') {
        int64_t number = 0;
        char plain[UNITS_BYTES];
        const char *text = key->initial; /* the caller reports a plugin's invalid default */
        if (schema_read_scalar(key, text, &number, plain,
                               NULL)) { /* stored scenarios must read back */
            text = normalise(completion, key, text, plain, number);
        }
        return yaml_scalar_new(completion->arena, place, text);
    }
    struct diag diag;
    diag_init(&diag);
    const struct yaml_node *raw = yaml_parse_own(key->initial, NULL);
    struct completion inner = {completion->arena, &diag, completion->filling, NULL};
    const struct yaml_node *complete = complete_key(&inner, key, raw, path);
    ASSERT(complete != NULL);
    ASSERT(diag.count == 0);
    diag_release(&diag);
    struct yaml_node *node = arena_alloc(completion->arena, sizeof(*node));
    *node = *complete;
    node->place = place;
    return node;
}

/* "groups[].copies": where the word is a key of the items of a list, or NULL. */
static const char *find_in_lists(const struct completion *completion,
                                 const struct schema_object *object, const char *word)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        const bool is_list = key->form == SCHEMA_LIST && key->object != NULL;
        for (uint32_t at = 0; is_list && at < key->object->key_count; at++) {
            if (strcmp(key->object->keys[at].name, word) == 0) {
                return arena_printf(completion->arena, "%s[].%s", key->name, word);
            }
        }
    }
    return NULL;
}

/* "default.latency": a key one level below that may be meant by a word, or NULL. */
static const char *nearest_below(const struct completion *completion,
                                 const struct schema_object *object, const char *word)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        const bool is_one =
            key->form == SCHEMA_OBJECT || (key->form == SCHEMA_ONE_OR_MANY && key->object != NULL);
        if (!is_one || key->is_inherited) {
            continue;
        }
        const char *names[KEYS_MAX];
        for (uint32_t at = 0; at < key->object->key_count; at++) {
            names[at] = key->object->keys[at].name;
        }
        const char *nearest = text_nearest(word, names, key->object->key_count);
        if (nearest != NULL) {
            const char *listed =
                strcmp(word, nearest) == 0 ? NULL : find_in_lists(completion, object, word);
            return listed != NULL ? listed
                                  : arena_printf(completion->arena, "%s.%s", key->name, nearest);
        }
    }
    return find_in_lists(completion, object, word);
}

/* "{recordCount: 1,000}" is YAML for a count of 1 and a key '000': says so at the value. */
static bool report_comma(const struct completion *completion, const struct schema_object *object,
                         const struct yaml_node *node, uint32_t index)
{
    const struct yaml_node *rest = node->keys[index];
    const struct yaml_node *value = index == 0 ? NULL : node->items[index - 1];
    const size_t length = value == NULL || value->kind != YAML_SCALAR ? 0 : strlen(value->text);
    uint32_t at = 0;
    while (length > 0 && at < object->key_count &&
           strcmp(object->keys[at].name, node->keys[index - 1]->text) != 0) {
        at++;
    }
    if (length == 0 || at == object->key_count || !yaml_is_null(node->items[index]) ||
        strpbrk(rest->text, "0123456789") != rest->text ||
        strpbrk(value->text + length - 1, "0123456789") == NULL) {
        return false;
    }
    const struct schema_key *key = &object->keys[at];
    const char *text = arena_printf(completion->arena, "%s,%s", value->text, rest->text);
    char plain[UNITS_BYTES];
    int64_t number = 0;
    struct err err = {0};
    if (schema_read_scalar(key, text, &number, plain, &err)) {
        diag_error(completion->diag, value->place, value->width, MISTAKE_COMMA_IN_NUMBER,
                   "%s: the comma in '%s' ends the value: write '%s'", key->name, text,
                   *plain != '\0' ? plain : arena_printf(completion->arena, "\"%s\"", text));
    } else {
        diag_error(completion->diag, value->place, value->width,
                   err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s: %s", key->name, err.text);
    }
    return true;
}

/* "{rate:10/s}" and "rate = 10/s" are YAML for a long key without a value. */
static bool report_colon(const struct completion *completion, const struct schema_object *object,
                         const struct yaml_node *key)
{
    const size_t sign = strcspn(key->text, ":=");
    size_t length = sign;
    while (length > 0 && key->text[length - 1] == ' ') {
        length--;
    }
    for (uint32_t index = 0; key->text[sign] != '\0' && index < object->key_count; index++) {
        const char *name = object->keys[index].name;
        if (strlen(name) == length && memcmp(name, key->text, length) == 0) {
            const char *value = key->text + sign + 1;
            diag_error(completion->diag, key->place, key->width, MISTAKE_MISSING_SPACE,
                       "'%s' has no value: write '%s: %s'", name, name, value + strspn(value, " "));
            return true;
        }
    }
    return false;
}

/* Names the key to write, or else the command that lists the keys. */
static void report_unknown(const struct completion *completion, const struct schema_object *object,
                           const struct yaml_node *key, const char *const *names, const char *path)
{
    struct arena *arena = completion->arena;
    const char *plain = guess_plain_path(path, arena);
    const char *inside = path[0] == '\0' ? "" : arena_printf(arena, " in '%s'", path);
    struct guess guess = guess_term(plain, key->text, arena);
    const char *nearest = text_nearest(key->text, names, object->key_count);
    nearest = nearest != NULL ? nearest : schema_meant(object, key->text);
    nearest = nearest != NULL ? nearest : nearest_below(completion, object, key->text);
    const bool is_same_key = nearest != NULL && text_is_same_word(key->text, nearest);
    if (nearest != NULL && (guess.key == NULL || is_same_key)) {
        guess = (struct guess){nearest, arena_printf(arena, "did you mean '%s'?", nearest)};
    }
    guess = guess.key != NULL ? guess : guess_elsewhere(plain, key->text, arena);
    if (guess.key != NULL) {
        diag_error(completion->diag, key->place, key->width,
                   err_suggest(MISTAKE_UNKNOWN_KEY, guess.key), "unknown key '%s'%s; %s", key->text,
                   inside, guess.advice);
    } else {
        diag_error(completion->diag, key->place, key->width, MISTAKE_UNKNOWN_KEY,
                   "unknown key '%s'%s: see 'squall explain%s%s'", key->text, inside,
                   path[0] == '\0' ? "" : " ", plain);
    }
}

static bool report_unknown_keys(const struct completion *completion,
                                const struct schema_object *object, const struct yaml_node *node,
                                const char *path)
{
    const char *names[KEYS_MAX];
    ASSERT(object->key_count <= KEYS_MAX);
    for (uint32_t index = 0; index < object->key_count; index++) {
        names[index] = object->keys[index].name;
    }
    bool is_fine = true;
    for (uint32_t index = 0; index < node->count; index++) {
        const struct yaml_node *key = node->keys[index];
        uint32_t at = 0;
        while (at < object->key_count && strcmp(names[at], key->text) != 0) {
            at++;
        }
        if (at < object->key_count) {
            continue;
        }
        is_fine = false;
        if (diag_has(completion->diag, key->place) ||
            report_comma(completion, object, node, index) ||
            (yaml_is_null(node->items[index]) && report_colon(completion, object, key))) {
            continue; /* inherited keys were reported where they are written */
        }
        report_unknown(completion, object, key, names, path);
    }
    return is_fine;
}

/* The key's value in a complete mapping, or NULL; sets *is_bad when something was reported. */
static const struct yaml_node *complete_member(const struct completion *completion,
                                               const struct schema_key *key,
                                               const struct yaml_node *node, const char *path,
                                               bool *is_bad)
{
    const struct yaml_node *value = yaml_find(node, key->name);
    const char *value_path = path_of(completion, path, key->name);
    struct completion inner = *completion;
    if (key->is_overlay || (key->is_inherited && completion->filling == FILL_WRITTEN)) {
        inner.filling = FILL_NONE;
    }
    if (value != NULL) {
        value = complete_key(&inner, key, value, value_path);
        *is_bad = *is_bad || value == NULL || value->is_bad;
    } else if (key->is_required) {
        const bool has_example = key->example != NULL && strpbrk(key->example, "{[") == NULL;
        diag_error(completion->diag, node->place, node->width, MISTAKE_MISSING_KEY,
                   "'%s' is missing%s", value_path,
                   !has_example ? ""
                                : arena_printf(completion->arena, ": write for example '%s: %s'",
                                               key->name, key->example));
        *is_bad = true;
    }
    if (value != NULL || inner.filling == FILL_NONE) {
        return value;
    }
    return default_of(completion, key, node->place, value_path);
}

static const struct yaml_node *complete_object(const struct completion *completion,
                                               const struct schema_object *object,
                                               const struct yaml_node *node, const char *path)
{
    struct arena *arena = completion->arena;
    const struct yaml_node empty = {.kind = YAML_MAPPING, .width = 1};
    bool is_bad = false;
    if (node != NULL && node->kind != YAML_MAPPING) {
        const struct schema_key nameless = {.name = "", .example = NULL};
        if (path[0] == '\0') {
            diag_error(completion->diag, node->place, node->width, MISTAKE_WRONG_TYPE,
                       "a scenario must be a mapping of keys");
        } else {
            wrong_shape(completion, &nameless, node, path, "a mapping of keys to values");
        }
        is_bad = true;
        node = NULL;
    }
    const struct yaml_node *from = node == NULL ? &empty : node;
    is_bad = !report_unknown_keys(completion, object, from, path) || is_bad;
    const struct yaml_node **keys =
        arena_alloc_array(arena, object->key_count, sizeof(const struct yaml_node *));
    const struct yaml_node **values =
        arena_alloc_array(arena, object->key_count, sizeof(const struct yaml_node *));
    uint32_t count = 0;
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        if (is_bad && node == NULL && key->is_required) {
            continue; /* one error is enough for a value of the wrong shape */
        }
        const struct yaml_node *value = complete_member(completion, key, from, path, &is_bad);
        if (value != NULL) {
            keys[count] = yaml_scalar_new(arena, value->place, key->name);
            values[count] = value;
            count++;
        }
    }
    struct yaml_node *complete = yaml_mapping_new(arena, from->place, keys, values, count);
    complete->is_bad = is_bad;
    return complete;
}

const struct yaml_node *schema_complete(const struct schema_object *object,
                                        const struct yaml_node *node, const char *path,
                                        enum schema_fill fill, struct arena *arena,
                                        struct diag *diag)
{
    ASSERT(object != NULL);
    ASSERT(path != NULL);
    struct completion completion = {arena, diag, fill == SCHEMA_FILL_ALL ? FILL_ALL : FILL_WRITTEN,
                                    NULL};
    return complete_object(&completion, object, node, path);
}

void schema_report_unknown(const struct schema_object *object, const struct yaml_node *node,
                           const char *path, struct arena *arena, struct diag *diag)
{
    report_unknown_keys(&(struct completion){.arena = arena, .diag = diag}, object, node, path);
}
