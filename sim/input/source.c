/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file is UTF-8, or UTF-16 with a byte order mark. Any other encoding is refused, because a file
 * does not identify it.
 *
 * Lookalikes of YAML's syntax characters make the parser fail at a later position, without naming
 * them. The line of an error is therefore rescanned, but only where such a character changes the
 * structure: at the start of a key or value, or as a syntax character. Inside a string it is
 * harmless. */
#include "sim/input/source.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/base/lookalike.h"
#include "sim/base/outfile.h"
#include "sim/base/text.h"

#include <errno.h>
#include <iconv.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ------------------------------------------------------------------------------- encodings */

/* iconv takes the byte order from the mark, and drops it. Returns false after reporting an error.
 */
static bool decode_utf16(const char *file, struct source *source, struct arena *arena,
                         struct diag *diag)
{
    size_t left = source->size;
    size_t room = source->size / 2 * 3;
    char *from = arena_memdup(arena, source->text, source->size);
    char *text = arena_alloc(arena, room + 1);
    char *end = text;
    iconv_t decoder = iconv_open("UTF-8", "UTF-16");
    if ((intptr_t)decoder != -1) {
        (void)iconv(decoder, &from, &left, &end, &room); /* it stops at an error */
        iconv_close(decoder);
    }
    *source = (struct source){text, (size_t)(end - text)};
    struct spec_place place = {file, 1, 1};
    for (const char *at = text; left > 0 && at < end; at += text_character(at)) {
        place.line += *at == '\n' ? 1 : 0;
        place.column = *at == '\n' ? 1 : place.column + 1;
    }
    return left == 0 || diag_error(diag, place, 1, MISTAKE_INVALID_ENCODING,
                                   "incomplete UTF-16 character: save the file as UTF-8");
}

/* Length of the valid UTF-8 character at `at` that YAML allows, 0 if there is none. */
static size_t character_length(const char *at, size_t size)
{
    char own[5] = ""; /* avoids reading past the end */
    memcpy(own, at, size < 4 ? size : 4);
    const unsigned char lead = (unsigned char)own[0];
    const unsigned char next = (unsigned char)own[1];
    const bool is_control = lead < 0x20
                                ? lead != '\t' && lead != '\n' && lead != '\r'
                                : lead == 0x7f || (lead == 0xc2 && next < 0xa0 && next != 0x85);
    return is_control ? 0 : text_character(own);
}

/* The `&&` and `2>&1` of scripts, and the `&` in a URL, are none. */
static bool may_be_anchor(const struct source *source, size_t at)
{
    const unsigned char *bytes = (const unsigned char *)source->text;
    return bytes[at] == '&' && (at + 1 == source->size || strchr("& \n", bytes[at + 1]) == NULL) &&
           (at == 0 || bytes[at - 1] >= 0x80 || strchr(" \t\r\n[{,:?", bytes[at - 1]) != NULL);
}

static bool check_characters(const char *file, const struct source *source, struct diag *diag)
{
    const unsigned char *bytes = (const unsigned char *)source->text;
    struct spec_place place = {file, 1, 1};
    uint32_t anchors = 0;
    for (size_t at = 0; at < source->size;) {
        size_t length = character_length(source->text + at, source->size - at);
        if (length == 0) {
            return diag_error(diag, place, 1, MISTAKE_INVALID_ENCODING,
                              bytes[at] < 0x80 ? "the control character 0x%02x is not allowed"
                                               : "the byte 0x%02x is not UTF-8: save the file as "
                                                 "UTF-8",
                              bytes[at]);
        }
        anchors += may_be_anchor(source, at) ? 1 : 0;
        place.column++;
        if (bytes[at] == '\n') {
            place.line++;
            place.column = 1;
        }
        at += length;
    }
    if (anchors > SOURCE_ANCHORS_MAX) {
        place.line = 0;
        return diag_error(diag, place, 1, MISTAKE_FILE_TOO_LARGE,
                          "the file has %" PRIu32 " '&' characters (YAML anchors); the limit is %d",
                          anchors, SOURCE_ANCHORS_MAX);
    }
    return true;
}

static bool begins_with(const struct source *source, const char *mark)
{
    return source->size >= strlen(mark) && memcmp(source->text, mark, strlen(mark)) == 0;
}

bool source_decode(const char *file, struct source *source, struct arena *arena, struct diag *diag)
{
    ASSERT(source->text != NULL || source->size == 0);
    if (begins_with(source, "\xff\xfe") || begins_with(source, "\xfe\xff")) {
        if (!decode_utf16(file, source, arena, diag)) {
            return false;
        }
    } else if (begins_with(source, "\xef\xbb\xbf")) {
        source->text += 3;
        source->size -= 3;
    }
    /* Readers take a NUL for the end, so they would lose the whole text of such an encoding. */
    return source->size < 2 || memchr(source->text, '\0', 2) == NULL ||
           diag_error(diag, (struct spec_place){file, 1, 1}, 1, MISTAKE_INVALID_ENCODING,
                      "the file is neither UTF-8 nor UTF-16 with a byte order mark: save it as "
                      "UTF-8");
}

/* Returns false after reporting an error. */
static bool load(FILE *in, struct spec_place place, size_t limit, struct text *content,
                 struct diag *diag)
{
    char buffer[16384];
    size_t got = 0;
    errno = 0;
    while (content->length <= limit && (got = fread(buffer, 1, sizeof(buffer), in)) > 0) {
        text_add_bytes(content, buffer, got);
    }
    if (ferror(in) && errno == EISDIR) {
        return diag_error(diag, place, 1, MISTAKE_NOT_A_FILE,
                          "this is a directory, not a file; to read results, use `squall gate`, "
                          "`report`, `trace` or `shrink`");
    }
    if (ferror(in)) {
        return diag_error(diag, place, 1, MISTAKE_UNREADABLE_FILE, "cannot read the file: %s",
                          strerror(errno));
    }
    if (strncmp(text_of(content), "SQLite format 3", 15) == 0) {
        return diag_error(diag, place, 1, MISTAKE_NOT_TEXT,
                          "this is a database, not a text file; to read results, use `squall "
                          "gate`, `report`, `trace` or `shrink`");
    }
    if (strncmp(text_of(content), "\x1f\x8b", 2) == 0 ||
        strcmp(text_of(content), "squall-bundle.json") == 0) {
        return diag_error(diag, place, 1, MISTAKE_NOT_TEXT,
                          "this is a bundle or another compressed file, not a text file; only "
                          "`squall replay`, `trace`, `run`, `shrink`, `pinpoint` and `doctor` take "
                          "a bundle");
    }
    return content->length <= limit ||
           diag_error(diag, place, 1, MISTAKE_FILE_TOO_LARGE,
                      "the file has more than %zu bytes: split it, or remove a part", limit);
}

bool source_load(const char *file, size_t limit, struct text *content, struct diag *diag)
{
    ASSERT(content->length == 0);
    const struct spec_place place = {file, 0, 0};
    outfile_protect(file);
    FILE *in = fopen(host_view_read(file), "rb");
    if (in == NULL) {
        return diag_error(diag, place, 1, MISTAKE_UNREADABLE_FILE, "cannot open the file: %s",
                          strerror(errno));
    }
    bool is_fine = load(in, place, limit, content, diag);
    fclose(in);
    struct arena arena;
    struct source source = {text_of(content), content->length};
    arena_init(&arena);
    is_fine = is_fine && source_decode(file, &source, &arena, diag);
    if (source.text != text_of(content)) {
        struct text decoded;
        text_init(&decoded);
        text_add_bytes(&decoded, source.text, source.size);
        text_release(content);
        *content = decoded;
    }
    arena_release(&arena);
    return is_fine;
}

bool source_read(const char *file, struct source *source, struct arena *arena, struct diag *diag)
{
    ASSERT(file != NULL);
    if (source->size > SOURCE_BYTES_MAX) {
        const struct spec_place place = {file, 0, 1};
        return diag_error(diag, place, 1, MISTAKE_FILE_TOO_LARGE,
                          "the file has %zu bytes, more than %zu: split it, or remove a part",
                          source->size, SOURCE_BYTES_MAX);
    }
    if (!source_decode(file, source, arena, diag)) {
        return false;
    }
    diag_add_source(diag, file, source->text, source->size);
    return check_characters(file, source, diag);
}

/* ------------------------------------------------------------------------------- explaining */

/* Reports the character at `place` and its replacement. */
static bool report(struct spec_place place, const struct lookalike *found, struct diag *diag)
{
    const char *ascii = found->ascii;
    const bool is_quote = *ascii == '"' || *ascii == '\'';
    const bool is_sign = *ascii != '\0' && *ascii != ' ' && !is_quote;
    const bool is_vowel = strchr("aeiou", found->name[0]) != NULL;
    diag_error(diag, place, 1, MISTAKE_LOOKALIKE_CHARACTER, "%s %s (U+%04" PRIX32 "): %s%s%s",
               is_vowel ? "an" : "a", found->name, found->code,
               *ascii == '\0'  ? "remove it"
               : *ascii == ' ' ? "write a plain space"
               : is_quote      ? "write an ASCII one"
                               : "write '",
               is_sign ? ascii : "", is_sign ? "'" : "");
    return true;
}

static bool explain_indentation(const char *line, size_t size, struct spec_place place,
                                struct diag *diag)
{
    for (size_t at = 0; at < size && (line[at] == ' ' || line[at] == '\t'); at++) {
        if (line[at] == '\t') {
            place.column = (uint32_t)at + 1;
            diag_error(diag, place, 1, MISTAKE_TAB_INDENTATION,
                       "this line is indented with a tab: use spaces");
            return true;
        }
    }
    return false;
}

/* Returns true if the character may have caused the parse error. `may_begin`: a key or a value
 * begins here. */
static bool is_structural(const struct lookalike *found, bool may_begin)
{
    return found->ascii[0] == '\0' || strchr(" '\"", found->ascii[0]) != NULL
               ? may_begin
               : strchr(":,[]{}", found->ascii[0]) != NULL;
}

bool source_explain_key(struct spec_place place, const char *text, struct diag *diag)
{
    struct lookalike found;
    if (lookalike_at(text, &found) && (found.ascii[0] == '\0' || found.ascii[0] == ' ')) {
        return report(place, &found, diag);
    }
    const char *colon = strstr(text, "\xef\xbc\x9a"); /* full width */
    for (const char *at = text; colon != NULL && at < colon; at++) {
        place.column += ((unsigned char)*at & 0xc0) != 0x80 ? 1 : 0;
    }
    return colon != NULL && lookalike_at(colon, &found) && report(place, &found, diag);
}

/* Reports the first lookalike character that changes the line's structure. */
static bool explain_line(const char *line, size_t size, struct spec_place place, struct diag *diag)
{
    bool may_begin = true;
    char quote = '\0';
    size_t length = 1;
    place.column = 1;
    for (size_t at = 0; at < size; at += length, place.column++) {
        const char character = line[at];
        struct lookalike found;
        length = character_length(line + at, size - at);
        if (quote != '\0') {
            if (character == quote) {
                quote = '\0';
            }
            continue;
        }
        if (lookalike_at(line + at, &found) && is_structural(&found, may_begin)) {
            return report(place, &found, diag);
        }
        if (character == '#' && may_begin) {
            return false;
        }
        if (character == ':' && at + 1 < size && strchr("{[", line[at + 1]) != NULL) {
            diag_error(diag, place, 1, MISTAKE_MISSING_SPACE, "add a space after the colon");
            return true;
        }
        if (may_begin && (character == '"' || character == '\'')) {
            quote = character;
        }
        may_begin = strchr(":,[{-?", character) != NULL || (may_begin && character == ' ');
    }
    return false;
}

/* Returns the byte offset of a column. */
static size_t offset_of(const char *line, size_t size, uint32_t column)
{
    size_t at = 0;
    for (uint32_t before = 1; before < column && at < size; before++) {
        at += character_length(line + at, size - at);
    }
    return at;
}

/* Reports a first colon that has no space after it, as in "seeds:5". */
static bool explain_colon(const char *line, size_t size, struct spec_place place, struct diag *diag)
{
    const char *colon = size == 0 ? NULL : memchr(line, ':', size);
    if (colon == NULL || colon + 1 == line + size || colon[1] == ' ' ||
        (unsigned char)colon[1] >= 0x80) {
        return false;
    }
    for (const char *at = line; at < colon; at++) {
        place.column += ((unsigned char)*at & 0xc0) != 0x80 ? 1 : 0;
    }
    diag_error(diag, place, 1, MISTAKE_MISSING_SPACE, "add a space after the colon");
    return true;
}

/* Explains the character that the parser rejected, as in "@every 30s" or "`x`", or a lookalike
 * of a space. */
static bool explain_character(const char *line, size_t size, struct spec_place place,
                              struct diag *diag)
{
    const size_t at = offset_of(line, size, place.column);
    struct lookalike found;
    if (at < size && lookalike_at(line + at, &found)) {
        return report(place, &found, diag);
    }
    if (at + 3 <= size && memcmp(line + at, "```", 3) == 0) {
        diag_error(diag, place, 3, MISTAKE_CODE_FENCE,
                   "this line is a Markdown code fence: remove it");
        return true;
    }
    if (at >= size || strchr("@`%", line[at]) == NULL) {
        return false;
    }
    diag_error(diag, place, 1, MISTAKE_MISSING_QUOTES, "a value that begins with '%c' needs quotes",
               line[at]);
    return true;
}

/* Returns true if no ": " precedes the column, so the line continues the previous line's
 * value. */
static bool is_continuation(const char *line, size_t size, uint32_t column)
{
    const size_t end = offset_of(line, size, column);
    size_t at = 0;
    while (at + 1 < end && (line[at] != ':' || line[at + 1] != ' ')) {
        at++;
    }
    return at + 1 >= end;
}

/* Finds the line's first column, and the column of its first key after any list dashes. Returns
 * false for an empty line or a comment. */
static bool find_columns(const char *line, size_t size, uint32_t *begin, uint32_t *key)
{
    size_t at = 0;
    while (at < size && line[at] == ' ') {
        at++;
    }
    *begin = (uint32_t)at + 1;
    while (at + 1 < size && line[at] == '-' && line[at + 1] == ' ') {
        at++;
        while (at < size && line[at] == ' ') {
            at++;
        }
    }
    *key = (uint32_t)at + 1;
    return at < size && line[at] != '#' && line[at] != '\r';
}

/* Returns true for "key: value", which cannot continue on the next line as "key:" and "key: {"
 * can. */
static bool has_plain_value(const char *line, size_t size)
{
    const char *colon = memchr(line, ':', size);
    const char *at = colon == NULL ? line + size : colon + 1;
    while (at < line + size && *at == ' ') {
        at++;
    }
    return at < line + size && strchr("#\r|>&!{[\"'", *at) == NULL;
}

/* Reports a key whose column lies between the columns of the keys above it. */
static bool explain_column(struct spec_place place, struct diag *diag)
{
    size_t size = 0;
    uint32_t own = 0;
    uint32_t above = 0;
    uint32_t ignored = 0;
    const char *line = diag_line(diag, place.file, place.line, &size);
    if (!find_columns(line, size, &own, &ignored) || memchr(line, ':', size) == NULL) {
        return false;
    }
    for (uint32_t at = place.line - 1; at > 0; at--) {
        uint32_t begin = 0;
        uint32_t key = 0;
        line = diag_line(diag, place.file, at, &size);
        if (!find_columns(line, size, &begin, &key)) {
            continue;
        }
        if (above == 0 && !has_plain_value(line, size)) {
            return false; /* its value continues below */
        }
        above = above == 0 ? key : above;
        if (begin == own || key == own) {
            return false;
        }
        if (begin < own) {
            break;
        }
    }
    place.column = own;
    return above != 0 && !diag_error(diag, place, 1, MISTAKE_MISALIGNED_KEY,
                                     "this line starts in column %u, but the key above starts in "
                                     "column %u: align the keys of a mapping",
                                     own, above);
}

bool source_explain(struct spec_place place, const char *problem, struct diag *diag)
{
    size_t size = 0;
    const char *line = diag_line(diag, place.file, place.line, &size);
    /* The parser detects a missing colon only in the next line. */
    const bool is_late = strstr(problem, "expected ':'") != NULL ||
                         (strstr(problem, "mapping values are not allowed") != NULL &&
                          is_continuation(line, size, place.column));
    for (uint32_t back = 0; back < (is_late ? 2 : 1) && place.line > back; back++) {
        const struct spec_place at = {place.file, place.line - back, 1};
        line = diag_line(diag, place.file, at.line, &size);
        if ((back == 1 && explain_colon(line, size, at, diag)) ||
            explain_indentation(line, size, at, diag) || explain_line(line, size, at, diag) ||
            (back == 0 && explain_character(line, size, place, diag))) {
            return true;
        }
    }
    return explain_column(place, diag);
}
