/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the messages that sim/worker/fatal_signal.c, sim/process/deploy/operate.c and
 * sim/host/assertions.c write. A message in another form is normalized as a whole. */
#include "analysis/check/signature.h"

#include "analysis/result.h"
#include "sim/base/hash.h"
#include "sim/base/text.h"
#include "sim/spec/judging.h"

#include <string.h>

#define DIGITS        "0123456789"
#define WORD_BYTES    DIGITS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define FRAME_BYTES   WORD_BYTES "_+$"
#define HEX_ID_MIN    8   /* so many hexadecimal letters in a row are an ID */
#define LINE_MAX_KEPT 160 /* bytes of a normalized line */

struct span {
    const char *at;
    const char *end;
};

static struct span span_of(const char *text)
{
    return (struct span){text, text + strcspn(text, "\n")};
}

static const char *find(struct span span, const char *text)
{
    return memmem(span.at, (size_t)(span.end - span.at), text, strlen(text));
}

static bool skip(struct span *span, const char *prefix)
{
    const bool has_prefix = find(*span, prefix) == span->at;
    span->at += has_prefix ? strlen(prefix) : 0;
    return has_prefix;
}

/* Ends the span before `separator`, and returns what follows it. That is empty if it is absent. */
static struct span split(struct span *span, const char *separator)
{
    const char *at = find(*span, separator);
    const struct span rest = {at != NULL ? at + strlen(separator) : span->end, span->end};
    span->end = at != NULL ? at : span->end;
    return rest;
}

static size_t run_of(struct span span, const char *bytes)
{
    const size_t length = strspn(span.at, bytes);
    return length < (size_t)(span.end - span.at) ? length : (size_t)(span.end - span.at);
}

static bool is_variable(struct span word)
{
    const size_t length = (size_t)(word.end - word.at);
    return strcspn(word.at, DIGITS) < length ||
           (length >= HEX_ID_MIN && run_of(word, "abcdef") == length);
}

/* Neighboring variable words, as in a date, an address or a list, become one N. */
static void add_normalized(struct text *out, struct span span)
{
    const size_t start = out->length;
    size_t after_variable = 0; /* the length after the last N, while only separators follow it */
    while (span.at < span.end && out->length - start < LINE_MAX_KEPT) {
        const size_t word = run_of(span, WORD_BYTES);
        const size_t character = text_character(span.at);
        const size_t length = word > 0 ? word : character > 0 ? character : 1;
        const bool is_space = *span.at == ' ' || *span.at == '\t';
        if (word > 0 && is_variable((struct span){span.at, span.at + word})) {
            out->length = after_variable > 0 ? after_variable - 1 : out->length;
            text_add(out, "N");
            after_variable = out->length;
        } else if (is_space) {
            text_add(out, out->length > 0 && out->data[out->length - 1] == ' ' ? "" : " ");
        } else {
            const bool is_control = (unsigned char)*span.at < ' ' || *span.at == 0x7f;
            text_add_bytes(out, is_control || character == 0 ? "?" : span.at, length);
            after_variable = strchr(".,:-/", *span.at) != NULL ? after_variable : 0;
        }
        span.at += length;
    }
}

/* -------------------------------------------------------------------------------------- crashes */

static void add_function(struct text *out, struct span frames)
{
    const size_t length = run_of(frames, FRAME_BYTES);
    if (*frames.at != '+') {
        text_add_bytes(out, frames.at, length);
        return;
    }
    uint64_t hash = hash_bytes(frames.at, length);
    text_add(out, "unnamed-");
    for (int i = 0; i < 4; i++, hash /= 26) {
        text_printf(out, "%c", (char)('a' + hash % 26));
    }
}

/* "f in libx.so.2, called by g, h". Deeper frames depend on the path to the bug. */
static void add_frames(struct text *out, struct span frames)
{
    const struct span callers = split(&frames, ", called by ");
    struct span file = split(&frames, " in ");
    const char *version = find(file, ".so.");
    file.end = version != NULL ? version + strlen(".so") : file.end;
    text_add(out, " in ");
    add_function(out, frames);
    if (!skip(&file, "the model")) {
        text_printf(out, " (%.*s)", (int)(file.end - file.at), file.at);
    }
    if (callers.at < callers.end) {
        text_add(out, " from ");
        add_function(out, callers);
    }
}

/* The last ": FUNCTION in FILE". An asserted expression may contain a colon too. */
static struct span split_frames(struct span *what)
{
    struct span frames = {what->end, what->end};
    const char *end = what->end;
    for (const char *at = what->at; (at = find((struct span){at, end}, ": ")) != NULL; at++) {
        struct span rest = {at + 2, end};
        const size_t function = run_of(rest, FRAME_BYTES);
        rest.at += function;
        if (function > 0 && skip(&rest, " in ")) {
            frames.at = at + 2;
            what->end = at;
        }
    }
    return frames;
}

/* "NODE WHAT: FRAMES" */
static void add_crash(struct text *out, struct span what)
{
    const struct span frames = split_frames(&what);
    if (skip(&what, "stack overflow in ")) {
        text_add(out, " stack overflow"); /* the innermost function is any of the cycle */
        return;
    }
    struct span node = what;
    what = split(&node, " ");
    if (skip(&what, "failed an assertion, ")) {
        const char *place = memrchr(what.at, '(', (size_t)(what.end - what.at));
        what.end = place != NULL && what.end[-1] == ')' ? place : what.end;
        text_add(out, " assertion ");
        add_normalized(out, what);
    } else if (!skip(&what, "died of SIG") && !skip(&what, "aborted") &&
               !skip(&what, "called exit(")) {
        text_add(out, " ");
        add_normalized(out, what);
    }
    while (out->data[out->length - 1] == ' ') {
        out->data[--out->length] = '\0';
    }
    if (frames.at < frames.end) {
        add_frames(out, frames);
    }
}

/* ------------------------------------------------------------------------------------- programs */

/* Drops a log line's prefix up to its time of day, which may hold a process's ID and role. */
static void skip_timestamp(struct span *line)
{
    for (const char *at = line->at; line->end - at > 8 && at - line->at < 48; at++) {
        if (strspn(at, DIGITS) == 2 && at[2] == ':' && strspn(at + 3, DIGITS) == 2 &&
            at[5] == ':') {
            struct span time = {at, line->end};
            *line = find(time, " ") != NULL ? split(&time, " ") : *line;
            return;
        }
    }
}

/* "NODE ENDING; its error: LINE; its last output: LINE", where both lines are optional. */
static void add_program(struct text *out, struct span ending)
{
    const struct span last = split(&ending, "; its last output: ");
    struct span line = split(&ending, "; its error: ");
    struct span node = ending;
    ending = split(&node, " ");
    text_add(out, " ");
    const bool has_status = skip(&ending, "exited with status ");
    if (has_status) {
        const size_t digits = run_of(ending, DIGITS);
        text_printf(out, "exited with status %.*s", (int)digits, ending.at);
        ending.at += digits;
    }
    add_normalized(out, ending);
    /* A program explains its exit or abort. Another signal interrupts it after any line. */
    if (line.at == line.end && (has_status || find(ending, "SIGABRT") != NULL)) {
        line = last;
    }
    skip_timestamp(&line);
    if (line.at < line.end && !(line.end - line.at == 4 && skip(&line, "none"))) {
        text_add(out, ": ");
        add_normalized(out, line);
    }
}

/* These checks start each message with the name of an anomaly and a colon. */
static bool names_anomalies(const char *check)
{
    return strcmp(check, "watch") == 0 || strcmp(check, "revisions") == 0 ||
           strcmp(check, "lease") == 0 || strcmp(check, "lock") == 0;
}

void signature_of(const char *check, const char *message, char signature[SIGNATURE_SIZE])
{
    const bool is_crash = strncmp(check, "crash:SIG", 9) == 0 || strncmp(check, "exit:", 5) == 0;
    const bool is_program = strcmp(check, "process.runs") == 0;
    struct span span = span_of(message);
    split(&span, SIGNATURE_EPISODE_HINT);
    const bool has_anomaly = names_anomalies(check) && message[strcspn(message, ": ")] == ':';
    if (*message == '\0' ||
        (!is_crash && !is_program && !has_anomaly && strcmp(check, SPEC_ANTITHESIS) != 0)) {
        result_copy_text(signature, SIGNATURE_SIZE, check);
        return;
    }
    struct text out;
    text_init(&out);
    text_add(&out, check);
    if (is_crash) {
        add_crash(&out, span);
    } else if (is_program) {
        add_program(&out, span);
    } else if (has_anomaly) {
        text_printf(&out, " %.*s", (int)strcspn(message, ":"), message);
    } else { /* An assertion's message is a constant, so its numbers stay. */
        split(&span, skip(&span, "the assertion '") ? "' failed" : " (the line: ");
        text_printf(&out, " %.*s", (int)(span.end - span.at), span.at);
    }
    while (out.data[out.length - 1] == ' ') {
        out.data[--out.length] = '\0';
    }
    result_copy_text(signature, SIGNATURE_SIZE, text_of(&out));
    text_release(&out);
}

bool signature_is_among(const struct vec *violations, const char *check, const char *message,
                        bool is_known)
{
    char stored[RESULT_MESSAGE_SIZE];
    char own[SIGNATURE_SIZE];
    char other[SIGNATURE_SIZE];
    result_copy_text(stored, sizeof(stored), message);
    signature_of(check, stored, own);
    for (uint32_t i = 0; i < violations->count; i++) {
        const struct result_violation *violation = vec_at(violations, i);
        if (strcmp(violation->check, check) != 0 || (violation->is_known && !is_known)) {
            continue;
        }
        signature_of(check, violation->message, other);
        if (strcmp(own, other) == 0) {
            return true;
        }
    }
    return false;
}

bool signature_has_room(const struct vec *violations, bool is_known)
{
    return violations->count + (is_known ? 1 : 0) < RESULT_VIOLATIONS_MAX;
}

bool signature_matches(const char *pattern, const char *signature)
{
    return strcmp(pattern, signature) == 0 || text_glob(pattern, signature);
}

bool signature_is_consequence(const struct spec_known *known, const char *signature)
{
    for (uint32_t i = 0; i < known->consequence_count; i++) {
        if (signature_matches(known->consequences[i], signature)) {
            return true;
        }
    }
    return false;
}
