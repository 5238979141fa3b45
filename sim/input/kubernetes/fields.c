/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Normalizes objects and reports their fields by the table in fields.def, and prints that table.
 * The table's own depth limits all recursion. */
#include "sim/input/kubernetes/fields.h"

#include "sim/base/base.h"
#include "sim/input/kubernetes/manifests.h"
#include "sim/input/kubernetes/system.h"
#include "sim/input/kubernetes/value.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define REQUIRED "(required)"

enum support { APPLIED, HARMLESS, UNENFORCED, REFUSED };

enum type {
    ANY,
    TEXT,
    INTEGER,
    BOOLEAN,
    QUANTITY,
    NUMBER_OR_TEXT,
    TEXTS,
    INTEGERS,
    LABELS, /* a mapping of strings */
    MAP,
    LIST,
    HEADING, /* the row starts a section */
};

static const struct kind {
    const char *names;
    const char *groups;
    const char *section;
    enum support support;
    const char *text;
} kinds[] = {
#define KIND(names, groups, section, support, text)                                                \
    {(names), (groups), (section), (support), (text)},
#define SECTION(name, title)
#define FIELD(path, type, allowed, initial, support, text)
#define OTHER(path, support, text)
#include "sim/input/kubernetes/fields.def"
};

static const struct row {
    const char *path; /* its last key may be `*`, or have alternatives */
    const char *allowed;
    const char *initial;
    const char *text;
    enum type type;
    enum support support;
} rows[] = {
#define KIND(names, groups, section, support, text)
#define SECTION(name, title) {(name), NULL, NULL, (title), HEADING, APPLIED},
#define FIELD(path, type, allowed, initial, support, text)                                         \
    {(path), (allowed), (initial), (text), (type), (support)},
#define OTHER(path, support, text) {(path), NULL, NULL, (text), ANY, (support)},
#include "sim/input/kubernetes/fields.def"
    {"", NULL, NULL, NULL, HEADING, APPLIED},
};

/* ------------------------------------------------------------------------------------ messages */

const struct yaml_node *kubernetes_fail(struct kubernetes_report *report,
                                        const struct yaml_node *node, struct err_kind kind,
                                        const char *format, ...)
{
    char text[1024];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    diag_error(report->diag, node->place, node->width, kind, "%s", text);
    report->has_failed = true;
    return NULL;
}

void kubernetes_refuse(struct kubernetes_report *report, const struct yaml_node *node,
                       const char *key, const char *reason)
{
    if (!convert_is_ignored(&report->ignored, key)) {
        diag_error(report->diag, node->place, node->width, MISTAKE_UNSUPPORTED_MANIFEST_KEY,
                   "squall cannot simulate this '%s'. %s To run without it, list '%s' under "
                   "'system.kubernetes.ignore'",
                   key, reason, key);
    }
}

void kubernetes_warn(struct kubernetes_report *report, const struct yaml_node *node,
                     const char *key, const char *reason)
{
    if (convert_needs_warning(&report->ignored, key)) {
        diag_warn(report->diag, node->place, node->width, MISTAKE_UNENFORCED_MANIFEST_KEY,
                  "squall does not enforce '%s'. %s To silence this warning, list '%s' under "
                  "'system.kubernetes.ignore'",
                  key, reason, key);
    }
}

/* ----------------------------------------------------------------------------------- the table */

static const struct kind *kind_of(const struct yaml_node *object)
{
    const char *version = convert_text(object, "apiVersion");
    char group[32];
    (void)snprintf(group, sizeof(group), "%.*s", (int)strcspn(version, "/"), version);
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (kubernetes_is_one_of(convert_text(object, "kind"), kinds[i].names) &&
            (kinds[i].groups == NULL || kubernetes_is_one_of(group, kinds[i].groups))) {
            return &kinds[i];
        }
    }
    return NULL;
}

bool kubernetes_is_applied(const struct yaml_node *object)
{
    const struct kind *kind = kind_of(object);
    return kind != NULL && kind->section != NULL;
}

bool kubernetes_is_kind(const struct yaml_node *object, const char *names)
{
    return kubernetes_is_one_of(convert_text(object, "kind"), names) && kind_of(object) != NULL;
}

/* The fields of one mapping: the rows of a section whose paths start with a prefix. */
struct scope {
    const struct row *first;
    const char *prefix; /* "", or it ends with a dot */
};

static struct scope scope_of(const char *section)
{
    const struct row *row = rows;
    while (row->type != HEADING || strcmp(row->path, section) != 0) {
        ASSERT(*row->path != '\0');
        row++;
    }
    return (struct scope){row + 1, ""};
}

/* The rest of the row's path. NULL: the row is outside the scope. */
static const char *rest_of(struct scope scope, const struct row *row)
{
    const size_t length = strlen(scope.prefix);
    return strncmp(row->path, scope.prefix, length) == 0 ? row->path + length : NULL;
}

static const struct row *find_own_row(struct scope scope, const char *key)
{
    static const struct row parent = {.type = MAP}; /* of fields that have longer paths */
    const size_t length = strlen(key);
    for (const struct row *row = scope.first; row->type != HEADING; row++) {
        const char *rest = rest_of(scope, row);
        if (rest != NULL && strchr(rest, '.') == NULL &&
            (*rest == '*' || kubernetes_is_one_of(key, rest))) {
            return row;
        }
        if (rest != NULL && strcspn(rest, ".") == length && strncmp(rest, key, length) == 0 &&
            rest[length] == '.') {
            return &parent;
        }
    }
    return NULL;
}

/* NULL: the field is unknown. */
static const struct row *find_row(struct scope scope, const char *key)
{
    const struct row *row = find_own_row(scope, key);
    const bool is_object =
        *scope.prefix == '\0' && kubernetes_is_one_of(scope.first->path, "spec|data");
    return row == NULL && is_object ? find_own_row(scope_of("object"), key) : row;
}

static struct scope scope_below(struct arena *arena, struct scope scope, const struct row *row,
                                const char *key)
{
    return row->allowed != NULL
               ? scope_of(row->allowed)
               : (struct scope){scope.first, arena_printf(arena, "%s%s.", scope.prefix, key)};
}

/* --------------------------------------------------------------------------------- normalizing */

/* A field that is being normalized. */
struct field {
    struct kubernetes_report *report;
    struct scope scope;
    const struct row *row;
    const char *key;
};

static const struct yaml_node *plain_of(struct arena *arena, const struct yaml_node *origin,
                                        const char *text)
{
    struct yaml_node *node = collection_string(arena, origin, text);
    node->is_plain = true;
    return node;
}

static const struct yaml_node *refuse_type(const struct field *field, const struct yaml_node *node,
                                           const char *wanted)
{
    return kubernetes_fail(field->report, node, MISTAKE_WRONG_TYPE,
                           "Kubernetes rejects this value: '%s%s' takes %s", field->scope.prefix,
                           field->key, wanted);
}

static const struct yaml_node *normalize_text(const struct field *field,
                                              const struct yaml_node *node)
{
    const char *allowed = field->row->allowed;
    if (!kubernetes_is_string(node)) {
        return refuse_type(
            field, node, node->kind == YAML_SCALAR ? "a string, so put it in quotes" : "a string");
    }
    if (allowed != NULL && !kubernetes_is_one_of(node->text, allowed)) {
        return kubernetes_fail(field->report, node, MISTAKE_UNKNOWN_VALUE,
                               "squall takes only %s for '%s%s', not '%s'", allowed,
                               field->scope.prefix, field->key, node->text);
    }
    return collection_string(field->report->arena, node, yaml_is_null(node) ? "" : node->text);
}

static const struct yaml_node *normalize_integer(const struct field *field,
                                                 const struct yaml_node *node)
{
    struct arena *arena = field->report->arena;
    const char *least = field->row->type == NUMBER_OR_TEXT ? "0" : field->row->allowed;
    int64_t value = 0;
    if (!kubernetes_integer(node, &value)) {
        return refuse_type(field, node, "an integer without quotes");
    }
    if (least != NULL && value < strtoll(least, NULL, 10)) {
        return kubernetes_fail(field->report, node, MISTAKE_TOO_SMALL, "'%s%s' must be at least %s",
                               field->scope.prefix, field->key, least);
    }
    return plain_of(arena, node, arena_printf(arena, "%" PRId64, value));
}

static const struct yaml_node *normalize_quantity(const struct field *field,
                                                  const struct yaml_node *node)
{
    struct arena *arena = field->report->arena;
    int64_t value = 0;
    const char *text = kubernetes_integer(node, &value) ? arena_printf(arena, "%" PRId64, value)
                                                        : convert_text(node, "");
    return kubernetes_quantity(text, &value)
               ? collection_string(arena, node, text)
               : refuse_type(field, node, "a quantity such as 500m, 2 or 64Mi");
}

static const struct yaml_node *normalize_map(struct kubernetes_report *report, struct scope scope,
                                             const struct yaml_node *node);

/* Normalizes a value that is no list, or an item of a list. NULL after a report. */
static const struct yaml_node *normalize_one(const struct field *field,
                                             const struct yaml_node *node)
{
    struct arena *arena = field->report->arena;
    bool flag = false;
    switch (field->row->type) {
    case TEXT:
    case TEXTS:
    case LABELS:
        return normalize_text(field, node);
    case INTEGER:
    case INTEGERS:
        return normalize_integer(field, node);
    case NUMBER_OR_TEXT:
        return kubernetes_is_string(node) && node->text[strspn(node->text, "0123456789")] != '\0'
                   ? normalize_text(field, node)
                   : normalize_integer(field, node);
    case BOOLEAN:
        return kubernetes_boolean(node, &flag) ? plain_of(arena, node, flag ? "true" : "false")
                                               : refuse_type(field, node, "true or false");
    case QUANTITY:
        return normalize_quantity(field, node);
    case MAP:
    case LIST:
        return node->kind != YAML_MAPPING
                   ? refuse_type(field, node, "a mapping")
                   : normalize_map(field->report,
                                   scope_below(arena, field->scope, field->row, field->key), node);
    case ANY:
    case HEADING:
        break;
    }
    return node;
}

static const struct yaml_node *normalize_value(const struct field *field,
                                               const struct yaml_node *node)
{
    const enum type type = field->row->type;
    if (type != LABELS && type != TEXTS && type != INTEGERS && type != LIST) {
        return normalize_one(field, node);
    }
    if (node->kind != (type == LABELS ? YAML_MAPPING : YAML_SEQUENCE)) {
        return refuse_type(field, node, type == LABELS ? "a mapping" : "a list");
    }
    struct collection items;
    collection_init(&items, field->report->arena, node);
    for (uint32_t i = 0; i < node->count; i++) {
        items.values[i] = normalize_one(field, node->items[i]);
    }
    return type == LABELS ? collection_mapping(&items, node) : collection_sequence(&items, node);
}

/* The API server cannot tell an empty string or list from an absent one. */
static bool is_absent(const struct row *row, const struct yaml_node *node)
{
    const bool is_text = row != NULL && (row->type == TEXT || row->type == NUMBER_OR_TEXT);
    const bool is_list = row != NULL && (row->type == TEXTS || row->type == LIST);
    return node == NULL || yaml_is_null(node) ||
           (is_text && node->kind == YAML_SCALAR && node->text[0] == '\0') ||
           (is_list && node->kind == YAML_SEQUENCE && node->count == 0);
}

static const struct yaml_node *normalize_map(struct kubernetes_report *report, struct scope scope,
                                             const struct yaml_node *node)
{
    struct arena *arena = report->arena;
    struct collection entries;
    collection_init(&entries, arena, node);
    for (uint32_t i = 0; i < node->count; i++) {
        const char *key = node->keys[i]->text;
        const struct field field = {report, scope, find_row(scope, key), key};
        entries.values[i] = is_absent(field.row, node->items[i]) ? NULL
                            : field.row == NULL ? node->items[i]
                                                : normalize_value(&field, node->items[i]);
    }
    for (const struct row *row = scope.first; row->type != HEADING; row++) {
        const struct field field = {report, scope, row, rest_of(scope, row)};
        if (row->initial == NULL || field.key == NULL || strchr(field.key, '.') != NULL ||
            !is_absent(row, yaml_find(node, field.key))) {
            continue;
        }
        if (strcmp(row->initial, REQUIRED) == 0) {
            kubernetes_fail(report, node, MISTAKE_MISSING_KEY,
                            "Kubernetes rejects this mapping: it needs '%s'", field.key);
            continue;
        }
        const struct yaml_node *initial = row->type == MAP
                                              ? yaml_mapping_new(arena, node->place, NULL, NULL, 0)
                                              : plain_of(arena, node, row->initial);
        collection_put(&entries, collection_string(arena, node, field.key),
                       normalize_value(&field, initial));
    }
    return collection_mapping(&entries, node);
}

const struct yaml_node *kubernetes_normalize(struct kubernetes_report *report,
                                             const struct yaml_node *object)
{
    return normalize_map(report, scope_of(kind_of(object)->section), object);
}

/* ----------------------------------------------------------------------------------- reporting */

/* Does the value ask for nothing, such as `hostNetwork: false` or `seLinuxOptions: {}`? */
static bool is_default(const char *key, const struct yaml_node *node)
{
    bool flag = false;
    if (kubernetes_boolean(node, &flag)) {
        return flag == (strcmp(key, "hostUsers") == 0);
    }
    return node->kind != YAML_SCALAR ? node->count == 0 : kubernetes_is_one_of(node->text, "|0");
}

static void refuse_unknown(struct kubernetes_report *report, struct scope scope,
                           const struct yaml_node *key)
{
    const char *names[ARRAY_COUNT(rows)];
    uint32_t count = 0;
    for (const struct row *row = scope.first; row->type != HEADING; row++) {
        const char *rest = rest_of(scope, row);
        if (rest != NULL) {
            names[count++] = arena_strndup(report->arena, rest, strcspn(rest, ".|"));
        }
    }
    const char *nearest = text_nearest(key->text, names, count);
    if (nearest == NULL) {
        kubernetes_refuse(report, key, key->text, "squall does not know the field here.");
    } else if (!convert_is_ignored(&report->ignored, key->text)) {
        diag_error(report->diag, key->place, key->width, err_suggest(MISTAKE_UNKNOWN_KEY, nearest),
                   "unknown field '%s%s'; did you mean '%s'?", scope.prefix, key->text, nearest);
    }
}

static void report_support(struct kubernetes_report *report, const struct yaml_node *name,
                           enum support support, const char *text)
{
    if (support == REFUSED) {
        kubernetes_refuse(report, name, name->text, text);
    } else if (support == UNENFORCED) {
        kubernetes_warn(report, name, name->text, text);
    }
}

static void check_map(struct kubernetes_report *report, struct scope scope,
                      const struct yaml_node *node)
{
    for (uint32_t i = 0; i < node->count; i++) {
        const struct yaml_node *key = node->keys[i];
        const struct yaml_node *value = node->items[i];
        const struct row *row = find_row(scope, key->text);
        if (row == NULL) {
            refuse_unknown(report, scope, key);
        } else if (row->type == MAP) {
            check_map(report, scope_below(report->arena, scope, row, key->text), value);
        } else if (row->type == LIST && (row->allowed == NULL ||
                                         !kubernetes_is_one_of(row->allowed, "container|volume"))) {
            const struct scope below = scope_below(report->arena, scope, row, key->text);
            for (uint32_t k = 0; k < value->count; k++) {
                check_map(report, below, value->items[k]);
            }
        } else if (!is_default(key->text, value)) {
            report_support(report, key, row->support, row->text);
        }
    }
}

void kubernetes_check_object(struct kubernetes_report *report, const struct yaml_node *object)
{
    const struct kind *kind = kind_of(object);
    const struct yaml_node *name = yaml_find(object, "kind");
    const char *version = convert_text(object, "apiVersion");
    if (kind != NULL && kind->section != NULL) {
        check_map(report, scope_of(kind->section), object);
    } else if (kind != NULL) {
        report_support(report, name, kind->support, kind->text);
    } else if (!text_glob("*.*/*", version)) {
        /* The group of a custom kind has a dot. */
        kubernetes_refuse(
            report, name, name->text,
            arena_printf(report->arena,
                         "squall knows no such kind in '%s'. Check the spelling of both.",
                         version));
    } else {
        kubernetes_warn(report, name, name->text,
                        "No operator or webhook runs, so the object has no effect.");
    }
}

void kubernetes_check_part(struct kubernetes_report *report, const char *section,
                           const struct yaml_node *part)
{
    check_map(report, scope_of(section), part);
}

/* ------------------------------------------------------------------------------------ the page */

static void print_row(FILE *out, const char *names, enum support support, const char *text)
{
    static const char *const words[] = {"applied", "harmless", "not enforced", "refused"};
    fputs("| `", out);
    for (const char *at = names; *at != '\0'; at++) {
        fputs(*at == '|' ? "`, `" : (char[]){*at, '\0'}, out);
    }
    fprintf(out, "` | %s | %s", words[support], text);
}

void kubernetes_keys_page(FILE *out)
{
    fputs("This page lists what squall does with each kind and field of a "
          "[Kubernetes manifest](pods.md#manifests).\n\n"
          "| Support | Meaning |\n|---|---|\n"
          "| applied | It takes effect. |\n"
          "| harmless | It cannot change what the programs do in the simulation. |\n"
          "| not enforced | squall warns, and runs the pods without it. So it does with any custom "
          "kind "
          "that this page does not list. |\n"
          "| refused | The scenario is rejected. So is any field or built-in kind that this page "
          "does not list. "
          "|\n\n"
          "`system.kubernetes.ignore` lists kinds and fields to run without, and silences their "
          "messages. It takes the last part of a field's path.\n\n"
          "## Kinds\n\n| Kind | Support | Behavior |\n|---|---|---|\n",
          out);
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        print_row(out, kinds[i].names, kinds[i].support, kinds[i].text);
        fputs(" |\n", out);
    }
    for (const struct row *row = rows; *row->path != '\0'; row++) {
        if (row->text != NULL && row->type == HEADING) {
            fprintf(out, "\n## %s\n\n| Field | Support | Behavior |\n|---|---|---|\n", row->text);
        } else if (row->text != NULL) {
            print_row(out, row->path, row->support, row->text);
            if (row->initial != NULL && strcmp(row->initial, REQUIRED) != 0) {
                fprintf(out, " The default is %s.", row->initial);
            }
            fputs(" |\n", out);
        }
    }
}
