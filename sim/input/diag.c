/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Errors of the user's input, all at once. They arrive in the order in which the input layer walks
 * over trees, which
 * is not the order of the lines, and some arrive again for every cell of a sweep. So each error is
 * kept once, and all
 * are sorted by file (in order of first reading), line and column when they are printed.
 *
 * What a terminal would obey is made harmless on the way out: control characters of the file, and
 * of error texts that
 * quote it, print as '?', tabs as one space (so that the caret stays below its column). Lines too
 * long for a screen
 * are shown as a window around the column. */
#include "sim/input/diag.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/secrets.h"
#include "sim/base/vec.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define TEXT_SIZE      1200
#define SOURCES_MAX    1024
#define WINDOW_COLUMNS 100 /* of a source line shown */
#define WINDOW_BEFORE  40  /* of these, before the error when the line is cut */

void diag_init(struct diag *diag)
{
    ASSERT(diag != NULL);
    *diag = (struct diag){0};
    arena_init(&diag->arena);
    map_init(&diag->things);
}

void diag_release(struct diag *diag)
{
    ASSERT(diag != NULL);
    arena_release(&diag->arena);
    map_release(&diag->things);
    *diag = (struct diag){0};
}

static const struct diag_source *find_source(const struct diag *diag, const char *file)
{
    for (uint32_t index = 0; index < diag->source_count; index++) {
        if (strcmp(diag->sources[index].file, file) == 0) {
            return &diag->sources[index];
        }
    }
    return NULL;
}

void diag_add_source(struct diag *diag, const char *file, const char *text, size_t size)
{
    ASSERT(file != NULL);
    ASSERT(text != NULL || size == 0);
    if (find_source(diag, file) != NULL || diag->source_count == SOURCES_MAX) {
        return;
    }
    if (diag->source_count == diag->source_capacity) {
        uint32_t capacity = diag->source_capacity == 0 ? 8 : diag->source_capacity * 2;
        struct diag_source *grown =
            arena_alloc_array(&diag->arena, capacity, sizeof(*diag->sources));
        if (diag->source_count > 0) {
            memcpy(grown, diag->sources, diag->source_count * sizeof(*grown));
        }
        diag->sources = grown;
        diag->source_capacity = capacity;
    }
    diag->sources[diag->source_count++] = (struct diag_source){
        .file = arena_strdup(&diag->arena, file),
        .text = arena_memdup(&diag->arena, text, size),
        .size = size,
    };
}

static bool is_control(char character)
{
    unsigned char byte = (unsigned char)character;
    return byte < 0x20 || byte == 0x7f;
}

static bool is_same_place(struct spec_place left, struct spec_place right)
{
    bool is_same_file = left.file == right.file || (left.file != NULL && right.file != NULL &&
                                                    strcmp(left.file, right.file) == 0);
    return is_same_file && left.line == right.line && left.column == right.column;
}

bool diag_has(const struct diag *diag, struct spec_place place)
{
    ASSERT(diag != NULL);
    for (uint32_t index = 0; index < diag->kept; index++) {
        if (is_same_place(diag->entries[index].place, place)) {
            return true;
        }
    }
    return false;
}

static void render(char text[TEXT_SIZE], const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

static void render(char text[TEXT_SIZE], const char *format, va_list arguments)
{
    ASSERT(format != NULL);
    int length = vsnprintf(text, TEXT_SIZE, format, arguments);
    ASSERT(length >= 0);
    for (char *at = text; *at != '\0'; at++) {
        if (is_control(*at)) {
            *at = '?';
        }
    }
}

/* A copy that lasts as long as the diag. */
static struct diag_entry keep(struct diag *diag, struct diag_entry entry)
{
    if (entry.place.file != NULL) {
        entry.place.file = arena_strdup(&diag->arena, entry.place.file);
    }
    ASSERT(entry.kind.id != NULL);
    if (entry.kind.suggestion != NULL) {
        entry.kind.suggestion = arena_strdup(&diag->arena, entry.kind.suggestion);
    }
    entry.width = entry.width == 0 ? 1 : entry.width;
    entry.text = arena_strdup(&diag->arena, secrets_mask(entry.text));
    return entry;
}

/* Adds what is new to errors or warnings. */
static void add(struct diag *diag, bool is_warning, struct diag_entry entry)
{
    struct diag_entry *entries = is_warning ? diag->warnings : diag->entries;
    uint32_t *kept = is_warning ? &diag->warnings_kept : &diag->kept;
    uint32_t *count = is_warning ? &diag->warning_count : &diag->count;
    for (uint32_t index = 0; index < *kept; index++) {
        if (is_same_place(entries[index].place, entry.place) &&
            strcmp(entries[index].text, entry.text) == 0) {
            return;
        }
    }
    (*count)++;
    if (*kept < DIAG_MAX) {
        entries[(*kept)++] = keep(diag, entry);
    }
}

bool diag_error(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                const char *format, ...)
{
    ASSERT(diag != NULL);
    char text[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    render(text, format, arguments);
    va_end(arguments);
    add(diag, false,
        (struct diag_entry){.place = place, .width = width, .kind = kind, .text = text});
    return false;
}

bool diag_warn(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
               const char *format, ...)
{
    ASSERT(diag != NULL);
    char text[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    render(text, format, arguments);
    va_end(arguments);
    if (!diag->ignores_demands) {
        add(diag, true,
            (struct diag_entry){.place = place, .width = width, .kind = kind, .text = text});
    }
    return true;
}

/* ------------------------------------------------------------------------------- demands */

bool diag_demand(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                 const char *format, ...)
{
    char text[TEXT_SIZE];
    va_list arguments;
    va_start(arguments, format);
    render(text, format, arguments);
    va_end(arguments);
    const struct diag_entry entry = {.place = place, .width = width, .kind = kind, .text = text};
    struct diag_thing *thing = diag->thing;
    if (thing != NULL) {
        thing->demand = thing->demand.text == NULL ? keep(diag, entry) : thing->demand;
        thing->is_idle = true;
    } else if (!diag->ignores_demands) {
        add(diag, false, entry);
    }
    return thing != NULL || diag->ignores_demands;
}

static struct diag_thing *thing_at(struct diag *diag, struct spec_place place, const char *topic)
{
    const uint64_t file = place.file == NULL ? 0 : hash_text(place.file);
    const uint64_t key =
        hash_mix(hash_mix(file, hash_text(topic)), (uint64_t)place.line << 32 | place.column);
    if (map_find(&diag->things, key) == NULL) {
        map_put(&diag->things, key,
                (uint64_t)(uintptr_t)arena_alloc(&diag->arena, sizeof(*diag->thing)));
    }
    return (struct diag_thing *)(uintptr_t)*map_find(&diag->things, key);
}

void diag_effect(struct diag *diag, struct spec_place place, uint32_t width, struct err_kind kind,
                 const char *topic, const char *text)
{
    ASSERT(topic[0] != '\0');
    if (diag->ignores_effects || diag->ignores_demands) {
        return;
    }
    struct diag_thing *thing = thing_at(diag, place, topic);
    thing->is_advisory = true;
    thing->has_effect |= text == NULL;
    if (!thing->has_effect && thing->demand.text == NULL) {
        thing->demand = keep(
            diag, (struct diag_entry){.place = place, .width = width, .kind = kind, .text = text});
    }
}

/* Adds the warning of diag_effect, unless it repeats the place or the text of another message. */
static void advise(struct diag *diag, const struct diag_entry *entry)
{
    bool is_new = true;
    for (uint32_t index = 0; index < diag->warnings_kept; index++) {
        const struct diag_entry *other = &diag->warnings[index];
        is_new = is_new && !is_same_place(other->place, entry->place) &&
                 strcmp(other->text, entry->text) != 0;
    }
    if (is_new) {
        diag_warn(diag, entry->place, entry->width, entry->kind, "%s", entry->text);
    }
}

struct diag_thing *diag_begin(struct diag *diag, struct spec_place place)
{
    struct diag_thing *outer = diag->thing;
    diag->thing = thing_at(diag, place, "");
    diag->thing->is_idle = false;
    return outer;
}

void diag_end(struct diag *diag, struct diag_thing *outer)
{
    ASSERT(diag->thing != NULL);
    diag->thing->has_effect |= !diag->thing->is_idle;
    diag->thing = outer;
}

void diag_settle(struct diag *diag)
{
    ASSERT(diag->thing == NULL);
    const struct map_entry *item = NULL;
    for (uint32_t at = 0; (item = map_next(&diag->things, &at)) != NULL;) {
        const struct diag_thing *thing = (const struct diag_thing *)(uintptr_t)item->value;
        if (!thing->has_effect && !thing->is_advisory && !diag->ignores_demands) {
            add(diag, false, thing->demand);
        }
    }
    for (uint32_t at = 0; diag->count == 0 && (item = map_next(&diag->things, &at)) != NULL;) {
        const struct diag_thing *thing = (const struct diag_thing *)(uintptr_t)item->value;
        if (!thing->has_effect && thing->is_advisory) {
            advise(diag, &thing->demand);
        }
    }
    map_clear(&diag->things);
}

/* ------------------------------------------------------------------------------- printing */

/* The text of a line, without its end; *size is 0 when there is no such line. */
static const char *find_line(const struct diag_source *source, uint32_t line, size_t *size)
{
    const char *at = source->text;
    const char *end = source->text + source->size;
    for (uint32_t number = 1; number < line && at < end; number++) {
        const char *newline = memchr(at, '\n', (size_t)(end - at));
        at = newline == NULL ? end : newline + 1;
    }
    const char *newline = at < end ? memchr(at, '\n', (size_t)(end - at)) : NULL;
    const char *stop = newline == NULL ? end : newline;
    if (stop > at && stop[-1] == '\r') {
        stop--;
    }
    *size = (size_t)(stop - at);
    return at;
}

const char *diag_line(const struct diag *diag, const char *file, uint32_t line, size_t *size)
{
    const struct diag_source *source = find_source(diag, file);
    *size = 0;
    return source == NULL ? "" : find_line(source, line, size);
}

/* Bytes of the character at `at`; a byte that is not UTF-8 counts as one character. */
static size_t character_size(const char *at, size_t size)
{
    unsigned char lead = (unsigned char)*at;
    size_t length = lead < 0xc2 || lead > 0xf4 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    for (size_t index = 1; index < length; index++) {
        if (index >= size || ((unsigned char)at[index] & 0xc0) != 0x80) {
            return 1;
        }
    }
    return length;
}

static uint32_t count_columns(const char *text, size_t size)
{
    uint32_t columns = 0;
    for (size_t at = 0; at < size; at += character_size(text + at, size - at)) {
        columns++;
    }
    return columns;
}

/* What a terminal would obey, or cannot show, becomes '?'; a tab takes one column. */
static void print_character(const char *at, size_t length, FILE *out)
{
    unsigned char lead = (unsigned char)*at;
    bool is_c1 = lead == 0xc2 && length == 2 && (unsigned char)at[1] < 0xa0;
    if (length == 1 && (is_control(*at) || lead >= 0x80)) {
        fputc(*at == '\t' ? ' ' : '?', out);
    } else if (is_c1) {
        fputc('?', out);
    } else {
        fwrite(at, 1, length, out);
    }
}

/* The line with line number and, below it, the caret. */
static void print_line(const struct diag_entry *entry, const char *line, size_t size, FILE *out)
{
    uint32_t columns = count_columns(line, size);
    uint32_t column = entry->place.column - 1; /* from 0 */
    column = column > columns ? columns : column;
    bool is_cut = columns > WINDOW_COLUMNS && column > WINDOW_BEFORE;
    uint32_t first = is_cut ? column - WINDOW_BEFORE : 0;
    fprintf(out, "%5" PRIu32 " | %s", entry->place.line, first > 0 ? "..." : "");
    size_t length = 0;
    uint32_t index = 0;
    for (size_t at = 0; at < size; at += length, index++) {
        length = character_size(line + at, size - at);
        if (index >= first && index < first + WINDOW_COLUMNS) {
            print_character(line + at, length, out);
        }
    }
    fprintf(out, "%s\n      | ", columns > first + WINDOW_COLUMNS ? "..." : "");
    uint32_t indent = column - first + (first > 0 ? 3 : 0);
    uint32_t rest = columns > column ? columns - column : 1;
    uint32_t width = entry->width < rest ? entry->width : rest;
    uint32_t room = first + WINDOW_COLUMNS - column;
    width = width < room ? width : room;
    for (uint32_t at = 0; at < indent; at++) {
        fputc(' ', out);
    }
    fputc('^', out);
    for (uint32_t at = 1; at < width; at++) {
        fputc('~', out);
    }
    fputc('\n', out);
}

static bool declares_secret(const char *line)
{
    for (const char *at = strstr(line, "kind"); at != NULL; at = strstr(at, "kind")) {
        at += strlen("kind");
        at += strspn(at, "\"': \t");
        if (strncmp(at, "Secret", strlen("Secret")) == 0 &&
            !isalpha((unsigned char)at[strlen("Secret")])) {
            return true;
        }
    }
    return false;
}

/* True if the line's YAML document has a Kubernetes Secret. After a syntax error, its values are
 * unknown. */
static bool is_in_secret(const struct diag_source *source, uint32_t line)
{
    struct text all;
    struct text own;
    bool is_found = false;
    text_init(&all);
    text_init(&own);
    text_add_bytes(&all, source->text, source->size);
    const char *rest = text_of(&all);
    for (uint32_t number = 1; text_next_line(&rest, &own); number++) {
        const bool starts_document = strncmp(text_of(&own), "---", 3) == 0;
        if (starts_document && number > line) {
            break;
        }
        is_found = (is_found && !starts_document) || declares_secret(text_of(&own));
    }
    text_release(&own);
    text_release(&all);
    return is_found;
}

static void print_entry(const struct diag *diag, const struct diag_entry *entry, const char *kind,
                        FILE *out)
{
    if (entry->place.file == NULL) {
        fprintf(out, "%s: %s\n", kind, entry->text);
        return;
    }
    for (const char *at = entry->place.file; *at != '\0'; at++) {
        fputc(is_control(*at) ? '?' : *at, out);
    }
    if (entry->place.line == 0) {
        fprintf(out, ": %s: %s\n", kind, entry->text);
        return;
    }
    fprintf(out, ":%" PRIu32 ":%" PRIu32 ": %s: %s\n", entry->place.line, entry->place.column, kind,
            entry->text);
    const struct diag_source *source = find_source(diag, entry->place.file);
    if (source != NULL && !is_in_secret(source, entry->place.line)) {
        size_t size = 0;
        const char *line = find_line(source, entry->place.line, &size);
        struct text copy;
        text_init(&copy);
        text_add_bytes(&copy, line, size);
        if (secrets_mask(text_of(&copy)) == text_of(&copy)) {
            print_line(entry, line, size, out);
        }
        text_release(&copy);
    }
}

/* An entry and where its file stands among the sources. */
struct ranked {
    const struct diag_entry *entry;
    bool is_warning;
    uint32_t file;
};

static int compare_ranked(const void *left, const void *right)
{
    const struct ranked *a = left;
    const struct ranked *b = right;
    const uint32_t ours[] = {a->file, a->entry->place.line, a->entry->place.column};
    const uint32_t theirs[] = {b->file, b->entry->place.line, b->entry->place.column};
    for (uint32_t index = 0; index < ARRAY_COUNT(ours); index++) {
        if (ours[index] != theirs[index]) {
            return ours[index] < theirs[index] ? -1 : 1;
        }
    }
    return 0;
}

static void rank(const struct diag *diag, const struct diag_entry *entries, uint32_t count,
                 bool is_warning, struct ranked *ranked)
{
    for (uint32_t index = 0; index < count; index++) {
        const struct diag_entry *entry = &entries[index];
        const struct diag_source *source =
            entry->place.file == NULL ? NULL : find_source(diag, entry->place.file);
        const uint32_t file = source == NULL ? 0 : (uint32_t)(source - diag->sources) + 1;
        ranked[index] = (struct ranked){entry, is_warning, file};
    }
}

/* "2 errors", "25 errors, the first 20 shown"; nothing for none. */
static void print_count(uint32_t count, uint32_t kept, const char *kind, FILE *out)
{
    if (count > kept) {
        fprintf(out, "%" PRIu32 " %ss, the first %" PRIu32 " shown\n", count, kind, kept);
    } else if (count > 0) {
        fprintf(out, "%" PRIu32 " %s%s\n", count, kind, count == 1 ? "" : "s");
    }
}

void diag_print(const struct diag *diag, FILE *out)
{
    ASSERT(diag != NULL);
    ASSERT(diag->kept <= diag->count);
    ASSERT(diag->warnings_kept <= diag->warning_count);
    struct ranked ranked[2 * DIAG_MAX];
    const uint32_t count = diag->kept + diag->warnings_kept;
    rank(diag, diag->entries, diag->kept, false, ranked);
    rank(diag, diag->warnings, diag->warnings_kept, true, ranked + diag->kept);
    sort_stable(ranked, count, sizeof(ranked[0]), compare_ranked);
    for (uint32_t index = 0; index < count; index++) {
        const struct diag_entry *entry = ranked[index].entry;
        print_entry(diag, entry, ranked[index].is_warning ? "warning" : "error", out);
        diagnostics_record(&(struct diagnostic){
            .is_warning = ranked[index].is_warning,
            .id = entry->kind.id,
            .message = entry->text,
            .file = entry->place.file,
            .line = entry->place.line,
            .column = entry->place.column,
            .suggestion = entry->kind.suggestion,
        });
    }
    print_count(diag->warning_count, diag->warnings_kept, "warning", out);
    print_count(diag->count, diag->kept, "error", out);
}
