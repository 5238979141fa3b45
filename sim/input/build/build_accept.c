/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads `accept`: each entry is a kind of doubt, optionally followed by ": SUBJECT". */
#include "sim/input/build/build.h"

#include "sim/base/base.h"
#include "sim/spec/interference.h"

#include <string.h>

static const char *const words[] = {
#define DOUBT(kind, word, ...) word,
#include "sim/spec/doubt.def"
};

/* A DNS query does not show whether the program wrote its name with a final dot. */
static const char *relative_name(struct build *build, const char *name)
{
    const size_t length = strlen(name);
    return length > 1 && name[length - 1] == '.' ? arena_strndup(build->arena, name, length - 1)
                                                 : name;
}

/* False after an error message. */
static bool read_entry(struct build *build, const struct yaml_node *node, struct spec_accept *entry)
{
    const size_t length = strcspn(node->text, ":");
    const char *word = arena_strndup(build->arena, node->text, length);
    const char *subject = node->text[length] == ':' ? node->text + length + 1 : "*";
    subject += strspn(subject, " ");
    for (uint32_t kind = 0; kind < ARRAY_COUNT(words); kind++) {
        if (text_is_same_word(word, words[kind])) {
            *entry = (struct spec_accept){words[kind], kind == INTERFERENCE_REFUSED_LOOKUP
                                                           ? relative_name(build, subject)
                                                           : subject};
            return *subject != '\0' ||
                   diag_error(build->diag, node->place, node->width, MISTAKE_MISSING_VALUE,
                              "accept: '%s' has no subject: add one, or remove the colon", word);
        }
    }
    const char *nearest = text_nearest(word, words, ARRAY_COUNT(words));
    return diag_error(build->diag, node->place, node->width,
                      err_suggest(MISTAKE_UNKNOWN_VALUE, nearest), "accept: unknown kind '%s'%s",
                      word,
                      nearest != NULL ? arena_printf(build->arena, "; did you mean '%s'?", nearest)
                                      : schema_name_few(build->arena, words, ARRAY_COUNT(words)));
}

void build_accept(struct build *build)
{
    struct run_spec *spec = build->spec;
    const uint32_t count = view_count(build->root, "accept");
    spec->accepted = arena_alloc_array(build->arena, count + 1, sizeof(*spec->accepted));
    for (uint32_t index = 0; index < count; index++) {
        const struct yaml_node *node = view_node(build->root, "accept")->items[index];
        if (read_entry(build, node, &spec->accepted[spec->accepted_count])) {
            spec->accepted_count++;
        }
    }
}
