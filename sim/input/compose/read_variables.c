/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interpolates variables in Compose files, and reads env files. */
#include "sim/base/host_view.h"
#include "sim/input/compose/read.h"
#include "sim/input/redaction.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define VALUE_BYTES_MAX ((size_t)1 << 20)
#define NESTING_MAX     32

#define DIGITS  "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_"
#define BLANKS  " \t\v\f\r"

const char *reading_variable(const struct reading_scope *scope, const char *name)
{
    const char *text = NULL;
    for (; scope != NULL; scope = scope->outer) {
        const struct yaml_node *value = collection_find(&scope->values, name);
        if (value != NULL && scope->used != NULL) {
            collection_put_text(scope->used, value, name, "");
        }
        text = value == NULL || yaml_is_null(value) ? text : value->text;
    }
    return text;
}

/* ------------------------------------------------------------------------------- interpolation */

struct template {
    struct reading *reading;
    const struct reading_scope *scope;
    const struct yaml_node *origin;
    struct text out;
    uint32_t nesting;
};

static size_t name_length(const char *at)
{
    return strspn(at, LETTERS) > 0 ? strspn(at, LETTERS DIGITS) : 0;
}

static void add_variable(struct template *template, const char *name)
{
    struct reading *reading = template->reading;
    const struct yaml_node *origin = template->origin;
    const char *value = reading_variable(template->scope, name);
    if (value != NULL) {
        text_add(&template->out, value);
    } else if (collection_find(&reading->unset, name) == NULL) {
        collection_put_text(&reading->unset, origin, name, "");
        diag_warn(reading->diag, origin->place, origin->width, MISTAKE_MISSING_VALUE,
                  "the variable '%s' is not set, so it is empty: set it in .env or in the scenario "
                  "(squall does not read the shell's variables)",
                  name);
    }
}

/* Finds the brace that closes the one at `open`. Compose stays in the line, and settles for the
 * line's last closing brace if the braces are unbalanced. */
static const char *closing_brace(const char *open)
{
    const char *last = NULL;
    uint32_t depth = 0;
    for (const char *at = open; *at != '\0' && *at != '\n'; at++) {
        depth += *at == '{' ? 1 : 0;
        if (*at == '}') {
            last = at;
            if (--depth == 0) {
                break;
            }
        }
    }
    return last;
}

static bool substitute(struct template *template, const char *text);

/* `operation` is the text between the name and the closing brace, such as ":-default". */
static bool apply_operator(struct template *template, const char *name, const char *operation)
{
    const char *value = reading_variable(template->scope, name);
    const bool has_colon = operation[0] == ':';
    const char sign = operation[has_colon ? 1 : 0];
    const char *argument = operation + (has_colon ? 2 : 1);
    const bool is_set = value != NULL && (!has_colon || value[0] != '\0');
    if (sign == '+') {
        return !is_set || substitute(template, argument);
    }
    if (is_set) {
        text_add(&template->out, value);
        return true;
    }
    if (sign == '-') {
        return substitute(template, argument);
    }
    text_clear(&template->out);
    if (substitute(template, argument)) {
        reading_fail(template->reading, template->origin, MISTAKE_MISSING_VALUE,
                     "the required variable '%s' has no value%s%s", name,
                     argument[0] == '\0' ? "" : ": ", text_of(&template->out));
    }
    return false;
}

/* Expands the `${...}` whose brace is at `open`. Returns the text after it, or NULL. */
static const char *substitute_braced(struct template *template, const char *open)
{
    struct arena *arena = template->reading->arena;
    const size_t length = name_length(open + 1);
    const char *after = open + 1 + length;
    const char *close = closing_brace(open);
    const bool has_operator = strspn(after + (*after == ':' ? 1 : 0), "-+?") > 0;
    if (length == 0 || close == NULL || (after != close && !has_operator)) {
        const bool is_secret = template->origin->text == NULL; /* a statement of an env file */
        reading_fail(template->reading, template->origin, MISTAKE_INVALID_VALUE,
                     "invalid interpolation at '$%.*s': write '${NAME}' or '${NAME:-default}', or "
                     "'$$' for a dollar sign",
                     (int)(is_secret       ? 1
                           : close == NULL ? strcspn(open, " \n")
                                           : (size_t)(close + 1 - open)),
                     open);
        return NULL;
    }
    const char *name = arena_strndup(arena, open + 1, length);
    if (!has_operator) {
        add_variable(template, name);
        return close + 1;
    }
    if (template->nesting == NESTING_MAX) {
        reading_fail(template->reading, template->origin, MISTAKE_TOO_MANY,
                     "variables are nested more than %d deep", NESTING_MAX);
        return NULL;
    }
    template->nesting++;
    const bool is_valid =
        apply_operator(template, name, arena_strndup(arena, after, (size_t)(close - after)));
    template->nesting--;
    return is_valid ? close + 1 : NULL;
}

/* NESTING_MAX limits the recursion. */
static bool substitute(struct template *template, const char *text)
{
    const char *at = text;
    while (at != NULL && *at != '\0' && reading_spend(template->reading, template->origin)) {
        const size_t length = *at == '$' ? name_length(at + 1) : strcspn(at, "$");
        if (*at != '$') {
            text_add_bytes(&template->out, at, length);
            at += length;
        } else if (at[1] == '{') {
            at = substitute_braced(template, at + 1);
        } else if (length > 0) {
            add_variable(template, arena_strndup(template->reading->arena, at + 1, length));
            at += 1 + length;
        } else {
            text_add(&template->out, "$");
            at += at[1] == '$' ? 2 : 1;
        }
        if (at != NULL && template->out.length > VALUE_BYTES_MAX) {
            reading_fail(template->reading, template->origin, MISTAKE_TOO_LARGE,
                         "the value has more than %zu bytes after interpolation", VALUE_BYTES_MAX);
            return false;
        }
    }
    return at != NULL;
}

/* Returns "" after an error. */
static const char *interpolate(struct reading *reading, const struct reading_scope *scope,
                               const struct yaml_node *origin, const char *text)
{
    struct template template = {.reading = reading, .scope = scope, .origin = origin};
    text_init(&template.out);
    const char *result =
        substitute(&template, text) ? arena_strdup(reading->arena, text_of(&template.out)) : "";
    text_release(&template.out);
    return result;
}

/* ------------------------------------------------------------------------------- plain scalars */

/* YAML integers have the prefixes 0x, 0o, 0b and 0. */
static const char *spell_integer(struct arena *arena, const char *text)
{
    const bool is_negative = text[0] == '-';
    const char *digits = text + (is_negative || text[0] == '+' ? 1 : 0);
    const bool has_prefix = digits[0] == '0' && strspn(digits + 1, "oObB") > 0;
    const int base = !has_prefix ? 0 : strspn(digits + 1, "oO") > 0 ? 8 : 2;
    digits += has_prefix ? 2 : 0;
    char *end = NULL;
    errno = 0;
    const uint64_t value = strtoull(digits, &end, base);
    if (strspn(digits, DIGITS) == 0 || *end != '\0' || errno != 0) {
        return NULL;
    }
    return arena_printf(arena, "%s%" PRIu64, is_negative && value > 0 ? "-" : "", value);
}

/* Go prints the shortest digits that identify the value, with an exponent from 1e+06. */
static const char *spell_float(struct arena *arena, const char *text)
{
    char *end = NULL;
    errno = 0;
    const double value = strtod(text, &end);
    if (text[strspn(text, DIGITS "+-.eE")] != '\0' || *end != '\0' || errno != 0) {
        return NULL;
    }
    char digits[40];
    int precision = 0;
    for (;; precision++) {
        (void)snprintf(digits, sizeof(digits), "%.*e", precision, value);
        const double parsed = strtod(digits, NULL);
        if (precision == 16 || (parsed <= value && parsed >= value)) {
            break;
        }
    }
    const int exponent = (int)strtol(strchr(digits, 'e') + 1, NULL, 10);
    if (exponent < -4 || exponent >= 6) {
        return arena_strdup(arena, digits);
    }
    return arena_printf(arena, "%.*f", precision > exponent ? precision - exponent : 0, value);
}

/* Compose parses an unquoted value and prints it again, so a program sees `1.10` as "1.1". */
static const char *spell_plain(struct arena *arena, const char *text)
{
    if (reading_is_one_of(text, "True|TRUE|False|FALSE|Null|NULL")) {
        return text[0] == 'T' ? "true" : text[0] == 'F' ? "false" : "null";
    }
    if (strspn(text, DIGITS "+-.") == 0) {
        return text;
    }
    char *bare = arena_strdup(arena, text);
    size_t used = 0;
    for (const char *at = text; *at != '\0'; at++) {
        bare[used] = *at;
        used += *at == '_' ? 0 : 1;
    }
    bare[used] = '\0';
    const char *number = spell_integer(arena, bare);
    number = number != NULL ? number : spell_float(arena, bare);
    return number != NULL ? number : text;
}

static const struct yaml_node *interpolate_scalar(struct reading *reading,
                                                  const struct yaml_node *node)
{
    if (node->kind != YAML_SCALAR || node->tag == YAML_TAG_RESET) {
        return node;
    }
    struct yaml_node *copy = arena_memdup(reading->arena, node, sizeof(*node));
    if (strchr(node->text, '$') != NULL) {
        copy->text = interpolate(reading, reading->scope, node, node->text);
        copy->is_plain = false;
    } else if (node->is_plain) {
        copy->text = spell_plain(reading->arena, node->text);
    }
    return copy;
}

const struct yaml_node *reading_interpolate(struct reading *reading, const struct yaml_node *node)
{
    static const struct reading_rule rules[] = {{"**", interpolate_scalar}, {NULL, NULL}};
    return reading_rewrite(reading, node, rules);
}

/* ------------------------------------------------------------------------------- env files */

struct env_file {
    struct reading *reading;
    struct reading_scope *scope;
    const char *at;
    const char *counted;        /* `statement` has the line of this position */
    struct yaml_node statement; /* the place of the current statement */
};

/* Skips blank lines and comments. Returns false at the end of the file. */
static bool find_statement(struct env_file *file)
{
    file->at += strspn(file->at, BLANKS "\n");
    while (*file->at == '#') {
        file->at += strcspn(file->at, "\n");
        file->at += strspn(file->at, BLANKS "\n");
    }
    for (; file->counted < file->at; file->counted++) {
        file->statement.place.line += *file->counted == '\n' ? 1 : 0;
    }
    return *file->at != '\0';
}

static char *trimmed(struct arena *arena, const char *text, size_t length)
{
    while (length > 0 && strchr(BLANKS, text[length - 1]) != NULL) {
        length--;
    }
    return arena_strndup(arena, text, length);
}

/* Adds the escape sequence of a value in double quotes, and returns its length. */
static size_t add_escape(struct text *out, const char *at)
{
    static const char names[] = "abfnrtv\\";
    static const char bytes[] = "\a\b\f\n\r\t\v\\";
    const char *name = strchr(names, at[1]);
    if (at[1] == '$') {
        text_add(out, "$$");
    } else if (name != NULL) {
        text_add_bytes(out, &bytes[name - names], 1);
    } else if (at[1] == '0' && strspn(at + 2, "01234567") >= 3 && at[2] <= '1' &&
               strncmp(at + 2, "000", 3) != 0) {
        text_printf(out, "%c", (at[2] - '0') * 64 + (at[3] - '0') * 8 + (at[4] - '0'));
        return 5;
    } else {
        text_add_bytes(out, at, 2);
    }
    return 2;
}

static const char *read_quoted(struct env_file *file)
{
    const char quote = *file->at++;
    struct text out;
    text_init(&out);
    while (*file->at != '\0' && *file->at != quote) {
        const char *at = file->at;
        if (at[0] != '\\' || at[1] == '\0') {
            text_add_bytes(&out, file->at++, 1);
        } else if (at[1] == quote || quote == '\'') {
            text_add_bytes(&out, at[1] == quote ? at + 1 : at, at[1] == quote ? 1 : 2);
            file->at += 2;
        } else {
            file->at += add_escape(&out, at);
        }
    }
    const char *value = text_finish(&out, file->reading->arena);
    if (*file->at == '\0') {
        reading_fail(file->reading, &file->statement, MISTAKE_INVALID_VALUE,
                     "the value has no closing quote");
        return "";
    }
    file->at++;
    return quote == '"' ? interpolate(file->reading, file->scope, &file->statement, value) : value;
}

static const char *read_value(struct env_file *file)
{
    file->at += strspn(file->at, BLANKS);
    if (*file->at == '"' || *file->at == '\'') {
        return read_quoted(file);
    }
    const char *start = file->at;
    size_t length = 0;
    file->at += strcspn(start, "\n");
    while (start + length < file->at && strncmp(start + length, " #", 2) != 0) {
        length++;
    }
    return interpolate(file->reading, file->scope, &file->statement,
                       trimmed(file->reading->arena, start, length));
}

static bool is_valid_name(const char *name)
{
    for (const char *at = name; *at != '\0'; at++) {
        if ((unsigned char)*at < 0x80 && strchr(LETTERS DIGITS ".-[]", *at) == NULL) {
            return false;
        }
    }
    return true;
}

static void read_statement(struct env_file *file, bool is_raw)
{
    struct arena *arena = file->reading->arena;
    if (!is_raw && strncmp(file->at, "export", 6) == 0 && strspn(file->at + 6, BLANKS) > 0) {
        file->at += 6 + strspn(file->at + 6, BLANKS);
    }
    const size_t length = strcspn(file->at, is_raw ? "=\n" : "=:\n");
    const char *name = trimmed(arena, file->at, length);
    if (is_raw ? strpbrk(name, BLANKS) != NULL : !is_valid_name(name)) {
        reading_fail(file->reading, &file->statement, MISTAKE_INVALID_NAME,
                     "the line does not begin with a variable name: write NAME=VALUE");
        return;
    }
    file->at += length;
    const char *value = NULL;
    if (*file->at == '\n' || *file->at == '\0') {
        value = reading_variable(file->scope, name);
    } else if (is_raw) {
        const size_t size = strcspn(++file->at, "\n");
        value = arena_strndup(arena, file->at, size - (file->at[size - 1] == '\r' ? 1 : 0));
        file->at += size;
    } else {
        file->at++;
        value = read_value(file);
    }
    if (value != NULL && name[0] != '\0') {
        redaction_add(arena_printf(arena, "%s/%s", basename(file->statement.place.file), name),
                      value, arena);
        collection_put_text(&file->scope->values, &file->statement, name, value);
    }
}

/* A file without line feeds ends its lines with carriage returns. In any other file, Compose would
 * make the rest of such a line a part of a value or comment. */
static void repair_line_ends(struct env_file *file, struct text *content)
{
    const char *feed = strchr(text_of(content), '\n');
    const bool has_feeds = feed != NULL && feed[1] != '\0';
    struct yaml_node line = file->statement;
    bool is_blank = true;
    for (size_t i = 0; i < content->length; i++) {
        char *at = content->data + i;
        if (*at == '\r' && !has_feeds) {
            *at = '\n';
        } else if (*at == '\r' && !is_blank &&
                   strchr("\r\n", at[1 + strspn(at + 1, " \t")]) == NULL) {
            reading_fail(file->reading, &line, MISTAKE_INVALID_ENCODING,
                         "this line has a carriage return without a line feed: give all lines of "
                         "the file the same ending");
            return;
        }
        line.place.line += *at == '\n';
        is_blank = *at == '\n' || (is_blank && strchr(BLANKS, *at) != NULL);
    }
}

void reading_load_variables(struct reading *reading, const struct yaml_node *path, bool is_raw,
                            struct reading_scope *scope)
{
    struct stat status;
    if (strcmp(path->text, "/dev/null") == 0 || !reading_spend(reading, path)) {
        return;
    }
    if (stat(host_view_examine(path->text), &status) != 0) {
        reading_fail(reading, path, MISTAKE_UNREADABLE_FILE, "cannot read the env file '%s': %s",
                     path->text, strerror(errno));
        return;
    }
    struct text content;
    text_init(&content);
    if (source_load(path->text, CONVERT_FILE_BYTES_MAX, &content, reading->diag)) {
        struct env_file file = {.reading = reading,
                                .scope = scope,
                                .at = text_of(&content),
                                .counted = text_of(&content),
                                .statement = {.place = {path->text, 1, 1}, .width = 1}};
        reading->visit_count += content.length / 64;
        repair_line_ends(&file, &content);
        while (!reading->has_failed && find_statement(&file) && reading_spend(reading, path)) {
            read_statement(&file, is_raw);
        }
    } else {
        reading->has_failed = true;
    }
    text_release(&content);
}
