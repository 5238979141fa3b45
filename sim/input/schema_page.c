/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the schema as Markdown or as a man page: a section per mapping, in reading order, and a
 * row per key. A mapping that occurs in several places is described once. */
#include "sim/input/schema.h"

#include "sim/base/base.h"
#include "sim/input/filesystem.h"
#include "sim/input/preset.h"
#include "sim/base/text.h"

#include <ctype.h>
#include <string.h>

#define SECTIONS_MAX 128
#define PLACES_SHOWN 3
#define PATH_BYTES   256

/* Characters that are Markdown syntax in a table cell. */
static const struct text_escape escapes[] = {
    {'|', "\\|"}, {'*', "\\*"}, {'_', "\\_"}, {'<', "&lt;"}, {'\n', " "}, {0, NULL},
};
static const struct text_escape code_escapes[] = {{'|', "\\|"}, {'\n', " "}, {0, NULL}};

struct section {
    const struct schema_object *object;
    struct text places;
    uint32_t place_count;
};

struct page {
    struct section sections[SECTIONS_MAX];
    uint32_t count;
};

static struct section *section_of(struct page *page, const struct schema_object *object)
{
    uint32_t index = 0;
    while (index < page->count && page->sections[index].object != object) {
        index++;
    }
    if (index == page->count) {
        ASSERT(page->count < SECTIONS_MAX);
        page->sections[page->count++] = (struct section){.object = object};
        text_init(&page->sections[index].places);
    }
    return &page->sections[index];
}

/* Recurses over the schema, which is finite. It skips mappings that it has already visited. */
static void collect(struct page *page, const struct schema_object *object, const char *path)
{
    struct section *section = section_of(page, object);
    const bool is_new = section->place_count == 0;
    if (section->place_count++ < PLACES_SHOWN) {
        text_printf(&section->places, "%s`%s`", is_new ? "" : ", ", path);
    }
    for (uint32_t index = 0; is_new && index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        char below[PATH_BYTES];
        snprintf(below, sizeof(below), "%s%s%s%s", path, path[0] == '\0' ? "" : ".", key->name,
                 key->form == SCHEMA_MAP    ? ".*"
                 : key->form == SCHEMA_LIST ? "[]"
                                            : "");
        if (key->object != NULL) {
            collect(page, key->object, below);
        }
    }
}

static void add_code(struct text *text, const char *code)
{
    text_add(text, "`");
    text_add_escaped(text, code, code_escapes);
    text_add(text, "`");
}

static void add_link(struct text *text, const struct schema_object *object)
{
    text_printf(text, "[%s](#", object->name);
    for (const char *at = object->name; *at != '\0'; at++) {
        const char small = (char)tolower((unsigned char)*at);
        text_add_bytes(text, &small, 1);
    }
    text_add(text, ")");
}

static void add_value(struct text *text, const struct schema_key *key)
{
    struct text link;
    text_init(&link);
    if (key->object != NULL) {
        text_add(&link, key->form == SCHEMA_EITHER ? "mapping of " : "");
        add_link(&link, key->object);
        text_add(&link, key->form == SCHEMA_EITHER ? " keys" : "");
    }
    struct text type;
    text_init(&type);
    schema_add_linked_type(&type, key, text_of(&link));
    text_add_escaped(text, text_of(&type), escapes);
    text_release(&type);
    text_release(&link);
    schema_add_range(text, key, ", ");
}

/* The line "      kill: ..." of a description explains one value, which Markdown shows as code. */
static void add_description(struct text *text, const char *description)
{
    struct text line;
    text_init(&line);
    for (const char *at = description; *at != '\0';) {
        const size_t length = strcspn(at, "\n");
        const size_t word = strcspn(at, " :\n");
        const bool is_value = at != description && at[word] == ':';
        text_clear(&line);
        text_add_bytes(&line, at + (is_value ? word : 0), length - (is_value ? word : 0));
        text_add(text, at == description ? "" : " ");
        if (is_value) {
            text_printf(text, "Value `%.*s`", (int)word, at);
        }
        text_add_escaped(text, text_of(&line), escapes);
        at += length + strspn(at + length, "\n ");
    }
    text_release(&line);
}

static void add_row(struct text *text, const struct schema_key *key)
{
    const bool has_default =
        key->initial != NULL && key->initial[0] != '\0' && strcmp(key->initial, "{}") != 0;
    text_add(text, "| ");
    add_code(text, key->name);
    text_add(text, " | ");
    add_value(text, key);
    text_add(text, " | ");
    if (has_default) {
        add_code(text, key->initial);
    } else if (key->is_required) {
        text_add(text, "**required**");
    }
    text_add(text, " | ");
    add_description(text, key->description != NULL ? key->description : "");
    if (key->example != NULL) {
        text_add(text, key->description != NULL ? ". Example: " : "Example: ");
        struct text example;
        text_init(&example);
        text_printf(&example, "%s: %s", key->name, key->example);
        add_code(text, text_of(&example));
        text_release(&example);
    }
    text_add(text, " |\n");
}

static void add_section(struct text *text, const struct section *section)
{
    text_printf(text, "\n## %s\n\n", section->object->name);
    if (section->object != schema_root()) {
        text_printf(text, "Used at %s%s.\n\n", text_of(&section->places),
                    section->place_count > PLACES_SHOWN ? " and elsewhere" : "");
    }
    text_add(text, "| Key | Type | Default | Description |\n|---|---|---|---|\n");
    for (uint32_t index = 0; index < section->object->key_count; index++) {
        add_row(text, &section->object->keys[index]);
    }
}

/* Appends each type's alternative spellings. */
static void add_spellings(struct text *text)
{
    text_add(text,
             "\n## Spellings of values\n\n"
             "Any unambiguous spelling is accepted. Words may have any case, and `_` or a space "
             "may replace `-`. An ambiguous value such as `1,000/s` is an error that shows both "
             "readings. `squall check --normalise` prints the standard spelling.\n\n"
             "| Type | Also accepted |\n|---|---|\n");
    for (int type = 0; type <= SCHEMA_SEEDS; type++) {
        const struct schema_key key = {.type = (enum schema_type)type, .choices = ""};
        const char *at = schema_spellings(key.type);
        if (*at == '\0') {
            continue;
        }
        text_add(text, "| ");
        schema_add_type(text, &key);
        for (const char *before = " | "; *at != '\0'; before = ", ") {
            const size_t length = strcspn(at, "|");
            text_printf(text, "%s`%.*s`", before, (int)length, at);
            at += length + (at[length] == '|' ? 1 : 0);
        }
        text_add(text, " |\n");
    }
}

/* Appends the client libraries that `retry: {preset: ...}` can name. */
static void add_presets(struct text *text)
{
    text_add(text, "\n## Retry presets\n\n"
                   "These are the values of `retry.preset` in a [client](#client). `squall explain "
                   "preset.NAME` prints all settings of a preset. Without a list of statuses, a "
                   "preset retries those whose [error](checks.md#http-errors) is in its `retryOn`. "
                   "`maxAttempts` limits all retries.\n\n"
                   "| Preset | Behavior | Retried HTTP statuses | Source |\n|---|---|---|---|\n");
    const struct preset *preset = NULL;
    for (uint32_t index = 0; (preset = preset_at(index)) != NULL; index++) {
        text_printf(text, "| `%s` | %c", preset->name, toupper((unsigned char)preset->rule[0]));
        text_add_escaped(text, preset->rule + 1, escapes);
        const char *statuses = preset_http_statuses(preset);
        text_printf(text, ". | %s | ",
                    statuses == NULL    ? "By `retryOn`"
                    : *statuses == '\0' ? "None"
                                        : statuses);
        text_add_escaped(text, preset->source, escapes);
        text_add(text, " |\n");
    }
}

void schema_page(FILE *out)
{
    ASSERT(out != NULL);
    struct page page = {.count = 0};
    struct text text;
    text_init(&text);
    collect(&page, schema_root(), "");
    text_printf(&text,
                "A scenario is a YAML file. This page lists every key of format version %d, "
                "beginning with the [top-level keys](#scenario). It ends with the [retry "
                "presets](#retry-presets), the accepted [spellings of "
                "values](#spellings-of-values) and the [file systems](#file-systems).\n\n"
                "Model options are in [models.md](models.md). Checks, metrics, faults and "
                "workloads are in [checks.md](checks.md). `squall explain KEY` prints one key, and "
                "`squall check --schema` prints a JSON Schema for editors.\n",
                SCHEMA_VERSION);
    for (uint32_t index = 0; index < page.count; index++) {
        add_section(&text, &page.sections[index]);
        text_release(&page.sections[index].places);
    }
    add_presets(&text);
    add_spellings(&text);
    fputs(text_of(&text), out);
    filesystem_page(out);
    text_release(&text);
}

/* ------------------------------------------------------------------------------- the manual */

/* Characters that are troff syntax. */
static const struct text_escape manual_escapes[] = {
    {'\\', "\\e"},  {'-', "\\-"},   {'\'', "\\(aq"}, {'`', "\\(ga"},
    {'^', "\\(ha"}, {'~', "\\(ti"}, {'\n', " "},     {0, NULL},
};

static void add_manual_row(struct text *text, const struct schema_key *key)
{
    struct text row;
    text_init(&row);
    schema_add_type(&row, key);
    schema_add_range(&row, key, ", ");
    if (key->object != NULL) {
        text_printf(&row, " (%s)", key->object->name);
    }
    text_printf(text, ".TP\n\\fB%s\\fR: ", key->name);
    text_add_escaped(text, text_of(&row), manual_escapes);
    text_clear(&row);
    text_add(&row, key->description != NULL ? key->description : "");
    if (key->is_required) {
        text_add(&row, " (required)");
    } else if (key->initial != NULL && key->initial[0] != '\0' && strcmp(key->initial, "{}") != 0) {
        text_printf(&row, ". Default: %s", key->initial);
    }
    if (key->example != NULL) {
        text_printf(&row, ". Example: %s: %s", key->name, key->example);
    }
    text_add(text, "\n\\&"); /* a leading dot would be a command */
    text_add_escaped(text, text_of(&row), manual_escapes);
    text_add(text, "\n");
    text_release(&row);
}

void schema_manual(FILE *out)
{
    ASSERT(out != NULL);
    struct page page = {.count = 0};
    struct text text;
    text_init(&text);
    collect(&page, schema_root(), "");
    text_printf(
        &text,
        ".TH SQUALL\\-SCENARIO 5 \"\" \"squall\" \"File formats\"\n"
        ".SH NAME\nsquall\\-scenario \\- the scenario format of the squall simulator\n"
        ".SH DESCRIPTION\n"
        "A scenario is a YAML file. This page lists every key of format version %d, beginning "
        "with the top\\-level keys. \\fBsquall explain\\fR describes one key, "
        "\\fBsquall new\\fR creates a scenario, and \\fBsquall check\\fR validates one.\n",
        SCHEMA_VERSION);
    for (uint32_t index = 0; index < page.count; index++) {
        const struct schema_object *object = page.sections[index].object;
        text_add(&text, ".SH ");
        text_add_escaped(&text, object->name, manual_escapes);
        text_add(&text, "\n");
        for (uint32_t row = 0; row < object->key_count; row++) {
            add_manual_row(&text, &object->keys[row]);
        }
        text_release(&page.sections[index].places);
    }
    text_add(&text, ".SH SEE ALSO\n\\fBsquall\\fR(1)\n");
    fputs(text_of(&text), out);
    text_release(&text);
}
