/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A sample does not say which fields are free text, must be unique, or allow only a few values. So
 * the variants of a write mark different fields, and the likely ones come first. */
#include "sim/import/web/journey.h"

#include "sim/import/web/web_fields.h"

#include <string.h>

#define NUMBER_LENGTH 9 /* of {key} and {value} */
#define SINGLES_MAX   12
#define UUID          "???????\?-???\?-???\?-???\?-????????????"
#define SERIALS       "*phone*|*mobile*|*isbn*|*number|*code|*_no"

struct marking {
    struct arena *arena;
    const struct web_request *sample;
    struct web_fields fields;
    struct vec *variants;
};

/* The sets have one bit for each field. */
struct choice {
    uint64_t values;
    uint64_t keys;       /* by which a read asks for the record */
    const char *segment; /* "key" or "value" for the end of the path; NULL: it stays */
};

/* A text that has the placeholder, and keeps the form and the length that a server may check. */
static const char *similar(struct arena *arena, const char *old, const char *name)
{
    const size_t length = strlen(web_decode(arena, old));
    if (text_glob(UUID, old)) {
        return arena_printf(arena, "%.24saaa{%s}", old, name);
    }
    if (length > 0 && old[strspn(old, "0123456789.-")] == '\0') {
        return arena_printf(arena, "{%s}", name);
    }
    if (web_matches(old, "http*|www.*")) {
        return arena_printf(arena, "%s/{%s}", old, name);
    }
    const char *domain = strchr(old, '@') != NULL ? strchr(old, '@') : strstr(old, "%40");
    const size_t used = strlen("sq") + NUMBER_LENGTH;
    char *padding = memset(arena_alloc(arena, length + 1), 'x', length > used ? length - used : 0);
    return arena_printf(arena, "sq{%s}%s", name, domain != NULL ? domain : padding);
}

/* A long number, such as that of a telephone, cannot show the value, but can be unique. */
static bool is_serial(const struct web_field *field)
{
    const size_t length = strlen(field->value);
    return length > NUMBER_LENGTH &&
           strspn(field->value + length - NUMBER_LENGTH, "0123456789") == NUMBER_LENGTH;
}

static bool mark_path(struct arena *arena, struct journey_variant *variant, const char *name)
{
    const char *path = variant->write.path;
    const char *last = web_last_segment(arena, path);
    if (strstr(path, "{id}") != NULL) {
        variant->key = "{key}";
        variant->write.path = web_replace(arena, path, "{id}", variant->key);
    } else if (name != NULL) {
        const char *text = similar(arena, last, name);
        variant->write.path = web_with_last_segment(arena, path, text);
        if (strcmp(name, "value") == 0) {
            return true;
        }
        variant->key = text;
        variant->old_key = last;
    }
    return false;
}

static void add_variant(const struct marking *marking, struct choice choice)
{
    struct arena *arena = marking->arena;
    struct web_fields fields = marking->fields;
    struct journey_variant variant = {.write = *marking->sample};
    bool has_value = false;
    for (uint32_t i = 0; i < fields.count; i++) {
        struct web_field *field = &fields.items[i];
        if ((choice.keys >> i & 1) != 0) {
            variant.key = field->replacement = similar(arena, field->value, "key");
            variant.old_key = field->value;
        } else if ((choice.values >> i & 1) != 0) {
            field->replacement =
                is_serial(field)
                    ? arena_printf(arena, "%.*s{key}", (int)strlen(field->value) - NUMBER_LENGTH,
                                   field->value)
                    : similar(arena, field->value, "value");
            has_value |= !is_serial(field);
        }
    }
    web_fields_apply(&fields, &variant.write);
    for (uint32_t i = 0; i < variant.write.headers.count; i++) {
        const char **value = &variant.write.headers.values[i];
        *value = web_matches(variant.write.headers.names[i], "*idempoten*")
                     ? similar(arena, *value, "value")
                     : *value;
    }
    bool is_useful = mark_path(arena, &variant, choice.segment) || has_value;
    for (uint32_t i = 0; i < marking->variants->count; i++) {
        const struct journey_variant *old = vec_at(marking->variants, i);
        is_useful &=
            strcmp(old->write.path, variant.write.path) != 0 ||
            (variant.write.body != NULL && strcmp(old->write.body, variant.write.body) != 0);
    }
    if (is_useful) {
        vec_append(marking->variants, &variant);
    }
}

static bool is_asked_for(struct arena *arena, const struct journey_samples *samples,
                         const char *value)
{
    bool is_found = false;
    for (uint32_t i = 0; i < samples->pasted_count; i++) {
        struct web_request read = samples->reads[i];
        is_found |= web_fields_substitute(arena, &read, value, "");
    }
    return is_found;
}

void journey_variants(struct arena *arena, const struct web_request *write,
                      const struct journey_samples *samples, struct vec *variants)
{
    const struct marking marking = {arena, write, web_fields_of(arena, write), variants};
    struct {
        uint64_t own_id, ids, natural_key, usual, texts, all;
    } sets = {0};
    for (uint32_t i = 0; i < marking.fields.count; i++) {
        const struct web_field *field = &marking.fields.items[i];
        const uint64_t bit = UINT64_C(1) << i;
        const bool is_set = *field->value != '\0' && strcmp(field->value, "0") != 0;
        if (web_matches(field->path, "id|_id|uuid|key") && is_set) {
            sets.own_id |= bit;
        } else if (web_is_id(field->name) || text_glob(UUID, field->value)) {
            sets.ids |= is_set ? bit : 0;
        } else if (!web_matches(field->name, WEB_CREDENTIALS "|_*|operationname|*confirm*") &&
                   !web_matches(field->value, "???\?-?\?-??*")) {
            sets.all |= bit;
            sets.texts |= is_set && !field->is_number && !web_matches(field->name, "submit*|action")
                              ? bit
                              : 0;
            sets.usual |=
                web_matches(field->name, is_serial(field) ? SERIALS : WEB_TEXTS) ? bit : 0;
            if (sets.natural_key == 0 && strlen(field->value) > 1 &&
                is_asked_for(arena, samples, field->value)) {
                sets.natural_key = bit;
            }
        }
    }
    const bool is_nested = text_glob("/*/?*", web_bare_path(arena, write->path));
    const char *segment = strcmp(write->method, "PUT") == 0 && is_nested ? "key" : NULL;
    const uint64_t likely = sets.usual != 0 ? sets.usual : sets.texts;
    add_variant(&marking, (struct choice){likely, sets.own_id | sets.natural_key, segment});
    add_variant(&marking, (struct choice){sets.texts, sets.own_id | sets.natural_key, segment});
    add_variant(&marking, (struct choice){likely, sets.own_id, NULL});
    if (is_asked_for(arena, samples, web_last_segment(arena, write->path))) {
        add_variant(&marking, (struct choice){likely, sets.own_id, "key"});
    }
    for (uint32_t i = 0; i < 3 * SINGLES_MAX; i++) {
        const uint64_t bit = UINT64_C(1) << i % SINGLES_MAX;
        const struct choice singles[] = {
            {sets.all & bit, sets.own_id, segment},
            {likely ^ (sets.all & bit), sets.own_id | (sets.ids & bit), segment},
            {sets.texts & ~bit, sets.own_id, segment}};
        add_variant(&marking, singles[i / SINGLES_MAX]);
    }
    if (sets.all == 0 && is_nested) {
        add_variant(&marking, (struct choice){.segment = "value"});
    }
}
