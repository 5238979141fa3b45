/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/signature.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"

#include <stdio.h>
#include <string.h>

#define DIGITS          "0123456789"
#define WORD_BYTES      DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define FRAME_BYTES     WORD_BYTES "_+$"
#define HEX_ID_MIN      8     /* this many hexadecimal letters in a row are an ID */
#define LINE_MAX_KEPT   160   /* bytes of a normalized line */
#define TIME_MAX_AT     48    /* a log line's time of day starts within this many bytes */
#define TOKEN_MIN       12    /* letters of a random ID without a digit */
#define CHOSEN_PORT_MIN 32768 /* from here on, the kernel may have chosen a port */

/* It is longer than a signature, because normalizing may shorten it again. */
struct draft {
    char text[4 * SIGNATURE_SIZE];
    size_t length;
};

static void add_bytes(struct draft *draft, const char *bytes, size_t count)
{
    const size_t room = sizeof(draft->text) - 1 - draft->length;
    memcpy(draft->text + draft->length, bytes, count < room ? count : room);
    draft->length += count < room ? count : room;
}

static void add(struct draft *draft, const char *text)
{
    add_bytes(draft, text, strlen(text));
}

static void trim(struct draft *draft)
{
    while (draft->length > 0 && draft->text[draft->length - 1] == ' ') {
        draft->length--;
    }
}

/* A text that is too long ends before a whole character. */
static struct signature finish(struct draft *draft)
{
    struct signature signature = {.text = ""};
    trim(draft);
    size_t length = draft->length;
    if (length >= SIGNATURE_SIZE) {
        length = SIGNATURE_SIZE - 1;
        length = text_boundary(draft->text, length);
    }
    memcpy(signature.text, draft->text, length);
    return signature;
}

static bool is_variable(const char *word, size_t length)
{
    return strcspn(word, DIGITS) < length ||
           (length >= HEX_ID_MIN && strspn(word, "abcdef") >= length);
}

/* Adds the first line. Neighboring variable words, as in a date, an address or a list, become one
 * N. */
static void add_normalized(struct draft *draft, const char *at)
{
    const size_t start = draft->length;
    size_t after_variable = 0; /* the length after the last N, while only separators follow it */
    ASSERT(start > 0);
    while (*at != '\0' && *at != '\n' && draft->length - start < LINE_MAX_KEPT) {
        const size_t word = strspn(at, WORD_BYTES);
        const size_t character = text_character(at);
        const size_t length = word > 0 ? word : character > 0 ? character : 1;
        if (word > 0 && is_variable(at, word)) {
            draft->length = after_variable > 0 ? after_variable - 1 : draft->length;
            add(draft, "N");
            after_variable = draft->length;
        } else if (*at == ' ' || *at == '\t') {
            add(draft, draft->text[draft->length - 1] == ' ' ? "" : " ");
        } else {
            const bool is_control = (unsigned char)*at < ' ' || *at == 0x7f;
            add_bytes(draft, is_control || character == 0 ? "?" : at, length);
            after_variable = strchr(".,:-/", *at) != NULL ? after_variable : 0;
        }
        at += length;
    }
}

/* -------------------------------------------------------------------------------------- crashes */

static void add_function(struct draft *draft, const char *function)
{
    const size_t length = strspn(function, FRAME_BYTES);
    if (function[0] != '+') {
        add_bytes(draft, function, length);
        return;
    }
    uint64_t hash = hash_bytes(function, length);
    add(draft, "unnamed-");
    for (int i = 0; i < 4; i++, hash /= 26) {
        add_bytes(draft, &(char){(char)('a' + hash % 26)}, 1);
    }
}

/* Frames beyond the caller depend on the path to the bug. */
static void add_frames(struct draft *draft, const struct signature_crash *crash)
{
    add(draft, " in ");
    add_function(draft, crash->function);
    if (crash->file != NULL) {
        const char *version = strstr(crash->file, ".so.");
        add(draft, " (");
        add_bytes(draft, crash->file,
                  version != NULL ? (size_t)(version - crash->file) + strlen(".so")
                                  : strlen(crash->file));
        add(draft, ")");
    }
    if (crash->caller != NULL) {
        add(draft, " from ");
        add_function(draft, crash->caller);
    }
}

struct signature signature_of_crash(const struct signature_crash *crash)
{
    struct draft draft = {.length = 0};
    add(&draft, crash->check);
    if (crash->has_overflowed) { /* the innermost function is any of the cycle */
        add(&draft, " stack overflow");
        return finish(&draft);
    }
    add(&draft, crash->assertion != NULL ? " assertion " : " ");
    add_normalized(&draft, crash->assertion != NULL ? crash->assertion
                           : crash->phrase != NULL  ? crash->phrase
                                                    : "");
    trim(&draft);
    if (crash->function != NULL) {
        add_frames(&draft, crash);
    }
    return finish(&draft);
}

/* ------------------------------------------------------------------------------------- programs */

/* Drops a log line's prefix up to its time of day, which may hold a process's ID and role. */
static const char *skip_timestamp(const char *line)
{
    const char *end = line + strcspn(line, "\n");
    for (const char *at = line; end - at > 8 && at - line < TIME_MAX_AT; at++) {
        if (strspn(at, DIGITS) == 2 && at[2] == ':' && strspn(at + 3, DIGITS) == 2 &&
            at[5] == ':') {
            const char *space = memchr(at, ' ', (size_t)(end - at));
            return space != NULL ? space + 1 : line;
        }
    }
    return line;
}

struct signature signature_of_program(const struct signature_program *program)
{
    struct draft draft = {.length = 0};
    char status[32];
    add(&draft, "process.runs ");
    if (program->has_exited) {
        (void)snprintf(status, sizeof(status), PHRASE_EXITED, program->exit_status);
        add(&draft, status);
    }
    add_normalized(&draft, program->phrase != NULL ? program->phrase : "");
    const char *line = program->error != NULL ? program->error : "";
    /* A program explains its exit or abort. Another signal interrupts it after any line. */
    if (*line == '\0' && program->last_line != NULL &&
        (program->has_exited || program->has_aborted)) {
        line = program->last_line;
    }
    line = skip_timestamp(line);
    if (*line != '\0' && strcmp(line, PHRASE_NO_OUTPUT) != 0) {
        add(&draft, ": ");
        add_normalized(&draft, line);
    }
    return finish(&draft);
}

struct signature signature_of_command(const char *check, const struct signature_command *command)
{
    struct draft draft = {.length = 0};
    add(&draft, check);
    add(&draft, " ");
    add(&draft, command->name);
    add(&draft, " ");
    add(&draft, command->ending);
    if (command->error[0] != '\0') {
        add(&draft, ": ");
        add_normalized(&draft, skip_timestamp(command->error));
    }
    return finish(&draft);
}

struct signature signature_of_name(const char *check, const char *name, size_t length)
{
    struct draft draft = {.length = 0};
    const char *line_end = memchr(name, '\n', length);
    add(&draft, check);
    add(&draft, " ");
    add_bytes(&draft, name, line_end != NULL ? (size_t)(line_end - name) : length);
    return finish(&draft);
}

/* ---------------------------------------------------------------------------------------- calls */

/* True for a word that may be an ID or a masked secret. The version of an API is none. */
static bool is_value(const char *word, size_t length)
{
    size_t capitals = 0;
    size_t small = 0;
    for (size_t i = 0; i < length; i++) {
        capitals += word[i] >= 'A' && word[i] <= 'Z';
        small += word[i] >= 'a' && word[i] <= 'z';
    }
    const bool is_version = length == 2 && word[0] == 'v';
    const bool has_random_case = length >= TOKEN_MIN && small > 0 && 4 * capitals > length;
    return (is_variable(word, length) && !is_version) || has_random_case ||
           memchr(word, '*', length) != NULL;
}

struct signature signature_of_calls(const struct signature_calls *calls)
{
    struct draft draft = {.length = 0};
    char port[16] = ":N ";
    if (calls->port < CHOSEN_PORT_MIN) {
        (void)snprintf(port, sizeof(port), ":%u ", calls->port);
    }
    add(&draft, calls->stem);
    add(&draft, calls->phrase);
    add(&draft, calls->caller);
    add(&draft, "/");
    add(&draft, calls->callee);
    add(&draft, port);
    for (const char *word = calls->kind; *word != '\0';) {
        const size_t length = strcspn(word, calls->separators);
        const size_t gap = strspn(word + length, calls->separators);
        const bool is_hidden = is_value(word, length);
        add_bytes(&draft, is_hidden ? "N" : word, is_hidden ? 1 : length);
        add_bytes(&draft, word + length, gap);
        word += length + gap;
    }
    return finish(&draft);
}

size_t signature_stem_length(const char *text)
{
    static const char *const phrases[] = {PHRASE_MISSING_CALLS, PHRASE_FEWER_CALLS,
                                          PHRASE_FAILED_CALLS};
    for (size_t i = 0; i < ARRAY_COUNT(phrases); i++) {
        const char *phrase = strstr(text, phrases[i]);
        if (phrase != NULL) {
            return (size_t)(phrase - text);
        }
    }
    return strlen(text);
}
