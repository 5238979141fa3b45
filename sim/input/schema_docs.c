/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The schema table as documentation: `squall explain` for people. */
#include "sim/input/schema.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/input/build/build_program.h"
#include "sim/input/option.h"
#include "sim/input/filesystem.h"
#include "sim/input/preset.h"
#include "sim/input/schema_scalar.h"
#include "sim/spec/model.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define OBJECTS_MAX 128
#define PATH_BYTES  256
#define TAILS_SHOWN 4

/* Of a screen. */
#define SCREEN_LINES   40
#define SCREEN_COLUMNS 100
#define HEAD_LINES     20 /* of the entry above a list of names */
#define GIST_BYTES     56 /* of a line */
#define LIST_BYTES     60

/* ------------------------------------------------------------------------------- types */

struct type_row {
    const char *name;    /* for people */
    const char *example; /* of a value, when the key has none */
    const char *json;    /* for editors */
};

#define JSON_PERCENT "{\"type\": \"string\", \"pattern\": \"^[0-9]+(\\\\.[0-9]+)?%$\"}"
#define JSON_DURATION                                                                              \
    "{\"anyOf\": [{\"type\": \"string\", \"pattern\": "                                            \
    "\"^-?([0-9]+(\\\\.[0-9]+)?(ns|us|ms|s|m|h|d|y))+$\"}, {\"enum\": [0, \"0\"]}]}"

static const struct type_row type_rows[] = {
    [SCHEMA_NONE] = {"mapping", "", "{\"type\": \"object\"}"},
    [SCHEMA_TEXT] = {"text", "text", "{\"type\": [\"string\", \"number\", \"boolean\"]}"},
    [SCHEMA_NAME] = {"name (a-z, 0-9, -)", "name",
                     "{\"type\": [\"string\", \"integer\", \"boolean\"], \"pattern\": "
                     "\"^[a-z0-9][a-z0-9-]*$\"}"},
    [SCHEMA_HOST] = {"name (letters, digits, -, _, .)", "name",
                     "{\"type\": [\"string\", \"number\", \"boolean\"], \"pattern\": "
                     "\"^[A-Za-z0-9_][A-Za-z0-9_.-]*$\"}"},
    [SCHEMA_COUNT] = {"integer", "1", NULL},
    [SCHEMA_BOOLEAN] = {"true or false", "true", "{\"type\": \"boolean\"}"},
    [SCHEMA_CHOICE] = {"one of", "", NULL},
    [SCHEMA_DURATION] = {"duration (ns, us, ms, s, m, h, d, y)", "5ms", JSON_DURATION},
    [SCHEMA_FINE] =
        {"duration (ps, ns, us, ms, s)", "250ps",
         "{\"anyOf\": [{\"type\": \"string\", \"pattern\": "
         "\"^([0-9]+(\\\\.[0-9]+)?(ps|ns|us|ms|s|m|h|d))+$\"}, {\"enum\": [0, \"0\"]}]}"},
    [SCHEMA_PERCENT] = {"percentage (%)", "1%", JSON_PERCENT},
    [SCHEMA_RATIO] = {"percentage (%), also above 100%", "150%", JSON_PERCENT},
    [SCHEMA_SIZE] = {"size (B, KB, MB, GB, KiB, MiB, GiB)", "4KiB",
                     "{\"type\": [\"string\", \"integer\"], \"pattern\": "
                     "\"^[0-9]+(\\\\.[0-9]+)?(B|[KMGT]i?B)$\"}"},
    [SCHEMA_BANDWIDTH] = {"bandwidth (kbit, mbit, gbit; KB/s, MB/s, GB/s, KiB/s, ...)", "100mbit",
                          "{\"type\": \"string\", \"pattern\": "
                          "\"^[0-9]+(\\\\.[0-9]+)?([kmgt]?bit|[KMGT]?i?B/s)$\"}"},
    [SCHEMA_RATE] = {"rate (/s, /m, /h), or a number per timeUnit", "200/s",
                     "{\"anyOf\": [{\"type\": \"string\", \"pattern\": "
                     "\"^[0-9]+(\\\\.[0-9]+)?(/s|/m|/h)?$\"}, {\"type\": \"number\", "
                     "\"minimum\": 0}]}"},
    [SCHEMA_PPM] = {"parts per million (ppm)", "50ppm",
                    "{\"type\": \"string\", \"pattern\": \"^-?[0-9]+(\\\\.[0-9]+)?ppm$\"}"},
    [SCHEMA_FACTOR] = {"factor (x)", "3x",
                       "{\"type\": \"string\", \"pattern\": \"^[0-9]+(\\\\.[0-9]+)?x$\"}"},
    [SCHEMA_DECIMAL] = {"decimal number", "0.99", "{\"type\": \"number\"}"},
    [SCHEMA_SHARE] = {"integer or percentage (%)", "20%",
                      "{\"anyOf\": [{\"type\": \"integer\"}, " JSON_PERCENT "]}"},
    [SCHEMA_JITTER] =
        {"one of none, full, equal, decorrelated, decorrelated-v2, proportional(20%)", "full",
         "{\"type\": \"string\", \"pattern\": "
         "\"^(none|full|equal|decorrelated(-v2)?|proportional\\\\([0-9.]+%\\\\))$\"}"},
    [SCHEMA_SEEDS] = {"seeds (42, 1..1000, 1000@1, lists with commas)", "1..1000",
                      "{\"type\": [\"string\", \"integer\"]}"},
};

const char *schema_spellings(enum schema_type type)
{
    static const char *const spellings[] = {
        [SCHEMA_COUNT] = "10_000|10,000|1e4|10k|0x2710",
        [SCHEMA_BOOLEAN] = "True|yes|off",
        [SCHEMA_DURATION] = "10 ms|500\xc2\xb5s|5min|1 hour, 30 minutes|.5s|PT1S|@every 30s",
        [SCHEMA_FINE] = "250 ps|1.5 nanoseconds",
        [SCHEMA_PERCENT] = "1 %|1 percent|0,5%",
        [SCHEMA_RATIO] = "150 %|150 percent",
        [SCHEMA_SIZE] = "4 KiB|4Ki|100 bytes",
        [SCHEMA_BANDWIDTH] = "10 Gbit/s|10Gbit|100 MB per second",
        [SCHEMA_RATE] = "200 per second|100/min|200 rps|10k/s",
        [SCHEMA_PPM] = "50 ppm",
        [SCHEMA_FACTOR] = "3|3 times|3 \xc3\x97",
        [SCHEMA_DECIMAL] = ".99|0,99",
        [SCHEMA_SHARE] = "20 %|20 percent",
        [SCHEMA_SEEDS] = "1-1000|1 .. 1000",
    };
    const char *text = (size_t)type < ARRAY_COUNT(spellings) ? spellings[type] : NULL;
    return text == NULL ? "" : text;
}

const char *schema_json_type(enum schema_type type)
{
    return type_rows[type].json;
}

void schema_add_choices(struct text *out, const char *choices, const char *quote,
                        const char *separator)
{
    for (const char *at = choices; *at != '\0';) {
        size_t length = strcspn(at, "|");
        text_add(out, quote);
        text_add_bytes(out, at, length);
        text_add(out, quote);
        at += length;
        if (*at == '|') {
            text_add(out, separator);
            at++;
        }
    }
}

/* ------------------------------------------------------------------------------- explaining */

/* Forms that hold objects one level below. */
static bool is_container(const struct schema_key *key)
{
    return key->form == SCHEMA_LIST || key->form == SCHEMA_MAP;
}

void schema_add_linked_type(struct text *out, const struct schema_key *key, const char *mapping)
{
    bool is_object = key->object != NULL && key->form != SCHEMA_EITHER;
    const char *before = key->form == SCHEMA_LIST           ? "list of: "
                         : key->form == SCHEMA_MAP          ? "map of names to: "
                         : key->form == SCHEMA_MAP_OF_LISTS ? "map to lists of: "
                         : key->form == SCHEMA_SWEEP        ? "map of paths to lists of values"
                         : key->form == SCHEMA_OPTIONS      ? "map of options to values"
                                                            : "";
    text_add(out, before);
    if (key->form == SCHEMA_SWEEP || key->form == SCHEMA_OPTIONS) {
        return;
    }
    if (is_object) {
        text_printf(out, key->form == SCHEMA_ONE_OR_MANY ? "%s, or a list of them" : "%s", mapping);
        return;
    }
    text_add(out, type_rows[key->type].name);
    if (key->type == SCHEMA_CHOICE) {
        text_add(out, " ");
        schema_add_choices(out, key->choices, "", ", ");
    }
    if (key->word != NULL) {
        text_printf(out, ", or %s", key->word);
    }
    if (key->form == SCHEMA_ONE_OR_MANY) {
        text_add(out, ", or a list of them");
    } else if (key->form == SCHEMA_EITHER) {
        text_printf(out, ", or a %s", mapping);
    }
}

void schema_add_type(struct text *out, const struct schema_key *key)
{
    schema_add_linked_type(out, key, "mapping");
}

void schema_add_range(struct text *out, const struct schema_key *key, const char *before)
{
    char low[40];
    char high[40];
    if (key->min == 0 && key->max == 0) {
        return;
    }
    if (key->type == SCHEMA_DURATION) {
        units_format_duration(key->min, low, sizeof(low));
        units_format_duration(key->max, high, sizeof(high));
        text_printf(out, "%s%s to %s", before, low, high);
    } else if (key->type == SCHEMA_COUNT || key->type == SCHEMA_PPM) {
        const char *unit = key->type == SCHEMA_PPM ? "ppm" : "";
        text_printf(out, "%s%" PRId64 "%s to %" PRId64 "%s", before, key->min, unit, key->max,
                    unit);
    } else if (key->type == SCHEMA_DECIMAL || key->type == SCHEMA_FACTOR) {
        const char *unit = key->type == SCHEMA_FACTOR ? "x" : "";
        text_printf(out, "%s%" PRId64 ".%03d%s to %" PRId64 ".%03d%s", before, key->min / 1000,
                    (int)(key->min % 1000), unit, key->max / 1000, (int)(key->max % 1000), unit);
    }
}

static void explain_key(struct text *out, const struct schema_key *key, const char *path)
{
    text_printf(out, "%s: ", path);
    schema_add_type(out, key);
    text_add(out, key->is_required ? " (required)\n" : "\n");
    if (key->description != NULL) {
        text_printf(out, "    %s\n", key->description);
    }
    if (key->initial != NULL && strcmp(key->initial, "{}") != 0 && key->initial[0] != '\0') {
        text_printf(out, "    default: %s\n", key->initial);
    }
    const size_t length = out->length;
    schema_add_range(out, key, "    range: ");
    text_add(out, out->length > length ? "\n" : "");
    if (key->example != NULL) {
        text_printf(out, "    example: %s: %s\n", key->name, key->example);
    }
}

/* Only of a key that is asked for by itself: they are the same for all keys of its type. */
static void explain_spellings(struct text *out, const struct schema_key *key)
{
    const char *spellings = key->object == NULL ? schema_spellings(key->type) : "";
    if (*spellings != '\0') {
        text_add(out, "    also accepted: ");
        schema_add_choices(out, spellings, "", "; ");
        text_add(out, "\n");
    }
}

/* The mappings that were printed, and where. */
struct printed {
    const struct schema_object *objects[OBJECTS_MAX];
    char paths[OBJECTS_MAX][PATH_BYTES];
    uint32_t count;
};

/* Recursive over the table, which ends. A mapping that occurs again is only referred to. */
static void explain_object(struct text *out, const struct schema_object *object, const char *path,
                           struct printed *printed)
{
    for (uint32_t index = 0; index < printed->count; index++) {
        if (printed->objects[index]->keys == object->keys) {
            text_printf(out, "    keys: the same as in %s\n", printed->paths[index]);
            return;
        }
    }
    ASSERT(printed->count < OBJECTS_MAX);
    printed->objects[printed->count] = object;
    snprintf(printed->paths[printed->count++], PATH_BYTES, "%s", path);
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        char below[PATH_BYTES];
        snprintf(below, sizeof(below), "%s%s%s", path, path[0] == '\0' ? "" : ".", key->name);
        explain_key(out, key, below);
        if (key->object == NULL || key->is_inherited) {
            continue;
        }
        if (is_container(key)) {
            snprintf(below, sizeof(below), "%s%s%s%s", path, path[0] == '\0' ? "" : ".", key->name,
                     key->form == SCHEMA_MAP ? ".*" : "[]");
        }
        explain_object(out, key->object, below, printed);
    }
}

/* The types of workloads that the model can answer, where it says that it knows steps. */
static void explain_workloads(const struct sq_model *model, struct text *out)
{
    const uint32_t known = model->steps;
    const char *before = "    workloads: ";
    for (uint32_t type = 0; known != 0 && type < SPEC_WORKLOAD_COUNT; type++) {
        if ((spec_workload_steps((enum spec_workload)type) & ~known) == 0) {
            text_printf(out, "%s%s", before, spec_workload_row((enum spec_workload)type)->word);
            before = ", ";
        }
    }
    text_add(out, known != 0 ? "\n" : "");
}

static void explain_option(struct text *out, const struct sq_option *option,
                           const struct schema_key *key, const char *path)
{
    explain_key(out, key, path);
    if (option->choices != NULL && option->type != SQ_OPTION_CHOICE) {
        text_printf(out, "    range: %s\n", option->choices);
    }
    if (key->object != NULL) {
        explain_object(out, key->object, path, &(struct printed){.count = 0});
    }
}

static bool explain_model(const char *name, const struct catalog *catalog, struct text *out,
                          struct err *err)
{
    const struct sq_model *model = catalog->find_model(catalog->context, name, ".", err);
    if (model == NULL) {
        return false;
    }
    text_printf(out, "model %s (%s)\n    %s\n", model->name, model->version, model->description);
    explain_workloads(model, out);
    for (uint32_t index = 0; index < model->option_count; index++) {
        const struct schema_key key = option_documented_key(model, index);
        char path[PATH_BYTES];
        snprintf(path, sizeof(path), "options.%s", key.name);
        explain_option(out, &model->options[index], &key, path);
    }
    for (uint32_t index = 0; index < model->signal_count; index++) {
        const struct sq_signal *signal = &model->signals[index];
        text_printf(out, "signal %s\n    %s\n", signal->name,
                    signal->description != NULL ? signal->description : "");
        if (signal->option != NULL) {
            text_printf(out, "    only with: %s: %s\n", signal->option, signal->choice);
        }
    }
    for (uint32_t index = 0; index < model->name_count; index++) {
        static const char *const kinds[] = {"gauge", "counter", "probe", "invariant"};
        const struct sq_name *shown = &model->names[index];
        text_printf(out, "%s %s\n    %s\n", kinds[shown->kind], shown->name,
                    shown->description != NULL ? shown->description : "");
    }
    return true;
}

static const struct schema_key *find_key(const struct schema_object *object, const char *name)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        if (strcmp(object->keys[index].name, name) == 0) {
            return &object->keys[index];
        }
    }
    return NULL;
}

/* The key that may be meant, or NULL. */
static const char *find_meant(const struct schema_object *object, const char *name)
{
    const char *names[256];
    ASSERT(object->key_count <= ARRAY_COUNT(names));
    for (uint32_t index = 0; index < object->key_count; index++) {
        names[index] = object->keys[index].name;
    }
    const char *nearest = text_nearest(name, names, object->key_count);
    return nearest != NULL ? nearest : schema_meant(object, name);
}

static bool unknown_key(const struct schema_object *object, const char *name, struct err *err)
{
    const char *nearest = find_meant(object, name);
    return nearest != NULL ? err_input(err, err_suggest(MISTAKE_UNKNOWN_KEY, nearest),
                                       "unknown key '%s'; did you mean '%s'?", name, nearest)
                           : err_input(err, MISTAKE_UNKNOWN_KEY, "unknown key '%s'", name);
}

/* Full paths that end with what was asked for: "client.retry.pushback" for "retry.pushback". */
struct tails {
    const char *asked;
    struct text list;
    char last[PATH_BYTES];
    uint32_t count;
};

/* Recursive over the table, which ends. */
static void find_tails(struct tails *tails, const struct schema_object *object, const char *path)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        char below[PATH_BYTES];
        snprintf(below, sizeof(below), "%s%s%s", path, path[0] == '\0' ? "" : ".", key->name);
        const size_t size = strlen(below);
        const size_t length = strlen(tails->asked);
        if (size > length && below[size - length - 1] == '.' &&
            strcmp(below + size - length, tails->asked) == 0) {
            tails->count++;
            memcpy(tails->last, below, size + 1);
            text_printf(&tails->list, "%s'%s'", tails->count == 1 ? "" : ", ", below);
        }
        if (key->object != NULL && !key->is_inherited) {
            find_tails(tails, key->object, below);
        }
    }
}

/* Puts what the path may be the end of in the place of the complaint, if it is any. */
static void suggest_tails(const char *path, struct err *err)
{
    struct tails tails = {.asked = path};
    text_init(&tails.list);
    find_tails(&tails, schema_root(), "");
    if (tails.count > 0 && tails.count <= TAILS_SHOWN) {
        *err = (struct err){0};
        err_input(err, err_suggest(MISTAKE_UNKNOWN_KEY, tails.count == 1 ? tails.last : NULL),
                  "unknown key '%s'; %s %s%s", path,
                  tails.count == 1 ? "did you mean" : "there are", text_of(&tails.list),
                  tails.count == 1 ? "?" : "");
    }
    text_release(&tails.list);
}

/* Follows a path from key to key. Names in maps and places in lists may be there or not:
 * "faults.at" and "faults[0].at" are the same key. The last part is a key or "*", unless
 * `is_prefix`. */
static bool walk(const char *path, bool is_prefix, const struct schema_key **found, struct err *err)
{
    const struct schema_object *object = schema_root();
    const struct schema_key *key = NULL;
    bool may_name = false; /* the next part may be a name in a map or list */
    for (const char *at = path; *at != '\0';) {
        size_t length = strcspn(at, ".[");
        char part[PATH_BYTES];
        snprintf(part, sizeof(part), "%.*s", (int)(length < 255 ? length : 255), at);
        at += length;
        if (*at == '[') {
            at += strcspn(at, "]");
            at += *at == ']' ? 1 : 0;
        }
        at += *at == '.' ? 1 : 0;
        if (object == NULL && (key->form == SCHEMA_MAP_OF_LISTS || key->form == SCHEMA_SWEEP)) {
            break; /* the rest is a name of the scenario's, with anything in it */
        }
        if (object == NULL) {
            return err_input(err, MISTAKE_INVALID_PATH,
                             key->form == SCHEMA_OPTIONS
                                 ? "'%s' is a model option; see `squall explain model.NAME`"
                                 : "'%s' continues after a key that has no subkeys",
                             path);
        }
        const struct schema_key *next = find_key(object, part);
        if (next == NULL && may_name && (is_prefix || *at != '\0' || strcmp(part, "*") == 0)) {
            may_name = false;
            continue;
        }
        if (next == NULL) {
            return unknown_key(object, part, err);
        }
        key = next;
        object = key->object;
        may_name = is_container(key) || (key->form == SCHEMA_ONE_OR_MANY && key->object != NULL);
    }
    *found = key;
    return true;
}

/* What stands below a key; NULL: the whole file. A path that ends in a container goes on with its
 * items. */
static void add_below(char *below, size_t size, const char *path, const struct schema_key *key)
{
    const size_t length = key == NULL ? 0 : strlen(key->name);
    const size_t whole = strlen(path);
    const bool is_open = key != NULL && is_container(key) && whole >= length &&
                         strcmp(path + whole - length, key->name) == 0;
    snprintf(below, size, "%s%s", path, !is_open ? "" : key->form == SCHEMA_MAP ? ".*" : "[]");
}

static bool explain_path(struct text *out, const char *path, const struct schema_key **key,
                         struct err *err)
{
    if (!walk(path, false, key, err)) {
        suggest_tails(path, err);
        return false;
    }
    if (*key != NULL) {
        explain_key(out, *key, path);
        explain_spellings(out, *key);
    }
    if (*key == NULL || (*key)->object != NULL) {
        char below[PATH_BYTES];
        add_below(below, sizeof(below), path, *key);
        struct printed printed = {.count = 0};
        explain_object(out, *key == NULL ? schema_root() : (*key)->object, below, &printed);
    }
    return true;
}

/* Explains an option of a program, or a key inside one: "ready.port", "process.ready" or
 * "system.options.ready". A single word is left to the search. `err` changes only if the path names
 * such an option. */
static bool explain_program(struct text *out, const char *path, struct err *err)
{
    const char *options = strstr(path, "options.");
    const char *rest = options != NULL                      ? options + strlen("options.")
                       : text_glob("model.process.*", path) ? path + strlen("model.process.")
                       : text_glob("process.*", path)       ? path + strlen("process.")
                                                            : path;
    const char *dot = strchr(rest, '.');
    char name[PATH_BYTES];
    snprintf(name, sizeof(name), "%.*s", (int)strcspn(rest, "."), rest);
    const struct schema_object *program = build_program_object();
    const struct schema_key *key = find_key(program, name);
    if (key == NULL || strchr(path, '.') == NULL || (dot != NULL && key->form == SCHEMA_ONE)) {
        return false;
    }
    *err = (struct err){0};
    if (dot == NULL || key->object == NULL) {
        explain_option(out, &spec_program_options[key - program->keys], key, path);
    } else if (find_key(key->object, dot + 1) != NULL) {
        explain_key(out, find_key(key->object, dot + 1), path);
        explain_spellings(out, find_key(key->object, dot + 1));
    } else {
        return unknown_key(key->object, dot + 1, err);
    }
    text_add(out, "    only with: model: process\n");
    return true;
}

bool schema_explain(const char *path, const struct catalog *catalog, FILE *out, struct err *err)
{
    ASSERT(path != NULL);
    ASSERT(out != NULL);
    static const char model[] = "model.";
    static const char preset[] = "preset.";
    static const char filesystem[] = "filesystem.";
    if (strcmp(path, "filesystem") == 0) {
        return filesystem_explain(NULL, out, err);
    }
    if (strncmp(path, filesystem, sizeof(filesystem) - 1) == 0) {
        return filesystem_explain(path + sizeof(filesystem) - 1, out, err);
    }
    if (strcmp(path, "preset") == 0) {
        return preset_explain(NULL, out, err);
    }
    if (strncmp(path, preset, sizeof(preset) - 1) == 0) {
        return preset_explain(path + sizeof(preset) - 1, out, err);
    }
    struct text text;
    const struct schema_key *key = NULL;
    text_init(&text);
    const bool is_model = strncmp(path, model, sizeof(model) - 1) == 0;
    ASSERT(!is_model || catalog != NULL);
    const bool is_fine = (is_model ? explain_model(path + sizeof(model) - 1, catalog, &text, err)
                                   : explain_path(&text, path, &key, err)) ||
                         explain_program(&text, path, err);
    fputs(text_of(&text), out);
    text_release(&text);
    return is_fine;
}

/* ------------------------------------------------------------------------------- on a screen */

/* As much of a description as says what the key is for, and fits a line. */
static void add_gist(struct text *out, const char *description)
{
    const char *end = strstr(description, ". ");
    size_t length = strcspn(description, ";");
    if (end != NULL && length > (size_t)(end - description)) {
        length = (size_t)(end - description);
    }
    const bool is_cut = length > GIST_BYTES;
    for (length = is_cut ? GIST_BYTES : length; is_cut && description[length] != ' '; length--) {
    }
    text_add_bytes(out, description, length);
    text_add(out, is_cut ? " ..." : "");
}

static void add_gists(struct text *out, const struct schema_object *object, bool is_whole)
{
    for (uint32_t index = 0; index < object->key_count; index++) {
        const struct schema_key *key = &object->keys[index];
        if (is_whole || key->is_usual) {
            text_printf(out, "  %-17s ", key->name);
            add_gist(out, key->description != NULL ? key->description : "");
            text_add(out, "\n");
        }
    }
}

static void add_overview(struct text *out)
{
    const struct schema_object *root = schema_root();
    size_t column = LIST_BYTES;
    text_add(out, "A scenario is a YAML file. These are the most common keys:\n\n");
    add_gists(out, root, false);
    text_add(out, "\nThe other keys are:");
    for (uint32_t index = 0; index < root->key_count; index++) {
        const struct schema_key *key = &root->keys[index];
        if (!key->is_usual) {
            column += strlen(key->name) + 1;
            text_add(out, column > LIST_BYTES ? "\n  " : " ");
            text_add(out, key->name);
            column = column > LIST_BYTES ? strlen(key->name) : column;
        }
    }
    text_add(out, "\n\n"
                  "  squall new               creates a scenario from a template\n"
                  "  squall explain load      describes a key and its subkeys\n"
                  "  squall explain timeout   searches for a word\n"
                  "  squall explain --all     describes all keys\n"
                  "  squall list scenarios    lists the examples\n");
}

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n' ? 1 : 0);
}

/* The first line that does not fit into these rows of a screen, or the end of the text. */
static const char *after_rows(const char *text, size_t rows)
{
    for (size_t used = 0; *text != '\0'; text = next_line(text)) {
        used += 1 + strcspn(text, "\n") / SCREEN_COLUMNS;
        if (used > rows) {
            break;
        }
    }
    return text;
}

/* Lists the names of the entries, which are the unindented lines, without those of subkeys. */
static void add_entry_names(struct text *out, const char *entries)
{
    const char *parent = "";
    size_t parent_length = 0;
    size_t column = SCREEN_COLUMNS;
    for (const char *line = entries; *line != '\0'; line = next_line(line)) {
        if (*line == ' ' || *line == '\n' ||
            (strncmp(line, parent, parent_length) == 0 && strspn(line + parent_length, ".[") > 0)) {
            continue;
        }
        text_add(out, parent_length > 0 ? "," : "");
        parent = line;
        parent_length = strcspn(line, ":\n");
        size_t start = strcspn(line, ": \n");
        while (start > 0 && line[start - 1] != '.') {
            start--;
        }
        const size_t width = parent_length - start + strlen(", ");
        if (column + width >= SCREEN_COLUMNS) {
            text_add(out, "\n ");
            column = 1;
        }
        text_printf(out, " %.*s", (int)(parent_length - start), line + start);
        column += width;
    }
    text_add(out, parent_length > 0 ? "\n" : "");
}

/* Shortens the `whole` explanation of a path to its own entry and an outline of the others. */
static void add_outline(struct text *out, const char *path, const char *whole)
{
    /* The entries of a plain list, such as the presets, have only a name in their first line. */
    const char *rest = whole[strcspn(whole, " \n")] == ' ' ? next_line(whole) : whole;
    while (*rest == ' ' && rest < after_rows(whole, HEAD_LINES)) {
        rest = next_line(rest);
    }
    text_add_bytes(out, whole, (size_t)(rest - whole));
    const struct schema_key *key = NULL;
    const uint32_t room = SCREEN_LINES - 3; /* without two empty lines and the advice */
    if (walk(path, false, &key, NULL) && key != NULL && key->object != NULL &&
        key->object->key_count < room && after_rows(whole, room - key->object->key_count) >= rest) {
        text_add(out, "\n");
        add_gists(out, key->object, true);
    } else {
        add_entry_names(out, rest);
    }
    const bool has_paths = key != NULL ? key->object != NULL : rest == whole;
    text_printf(out, "\nFor details, run `squall explain %s%sNAME`, or add --all.\n",
                has_paths ? path : "", has_paths ? "." : "");
}

bool schema_brief(const char *path, const struct catalog *catalog, FILE *out, struct err *err)
{
    ASSERT(path != NULL);
    ASSERT(out != NULL);
    char *whole = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&whole, &size);
    ASSERT(stream != NULL);
    const bool is_fine = schema_explain(path, catalog, stream, err);
    fclose(stream);
    struct text text;
    text_init(&text);
    if (*path == '\0') {
        add_overview(&text);
    } else if (*after_rows(whole, SCREEN_LINES) == '\0') {
        text_add(&text, whole);
    } else {
        add_outline(&text, path, whole);
    }
    fputs(text_of(&text), out);
    text_release(&text);
    free(whole);
    return is_fine;
}

void schema_continue(const char *typed,
                     void (*on_path)(void *context, const char *path, const struct schema_key *key),
                     void *context)
{
    char before[PATH_BYTES];
    const char *dot = strrchr(typed, '.');
    const size_t length = dot == NULL ? 0 : (size_t)(dot - typed);
    const struct schema_key *key = NULL;
    if (length >= sizeof(before)) {
        return;
    }
    memcpy(before, typed, length);
    before[length] = '\0';
    if (!walk(before, true, &key, NULL) || (key != NULL && key->object == NULL)) {
        return;
    }
    const struct schema_object *object = key == NULL ? schema_root() : key->object;
    for (uint32_t index = 0; index < object->key_count; index++) {
        char path[2 * PATH_BYTES];
        snprintf(path, sizeof(path), "%s%s%s", before, length == 0 ? "" : ".",
                 object->keys[index].name);
        if (strncmp(path, typed, strlen(typed)) == 0) {
            on_path(context, path, &object->keys[index]);
        }
    }
}
