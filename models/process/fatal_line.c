/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Among recent lines, the first with the highest rank wins, because later ones report consequences.
 * Servers also log FATAL for a single refused session, so of those lines the latest wins. */
#include "fatal_line.h"
#include "../../sim/base/json.h"

#include <stdio.h>

#define RECENT_NS INT64_C(1000000000)

enum { RANK_FATAL = 1, RANK_SIGNAL, RANK_PANIC };

static const struct {
    const char *text;
    uint32_t rank;
    bool is_start; /* the explanation begins with this text */
} markers[] = {
    {"panic: ", RANK_PANIC, true},               /* Go */
    {"fatal error: ", RANK_PANIC, true},         /* Go's runtime */
    {"panicked at ", RANK_PANIC, true},          /* Rust */
    {"Assertion `", RANK_PANIC, true},           /* glibc */
    {"Assertion failed", RANK_PANIC, true},      /* musl */
    {"AssertionError", RANK_PANIC, true},        /* Python, Java */
    {"Exception in thread ", RANK_PANIC, true},  /* Java */
    {"terminate called ", RANK_PANIC, true},     /* C++ */
    {"PANIC: ", RANK_PANIC, true},               /* PostgreSQL */
    {"TRAP: ", RANK_PANIC, true},                /* PostgreSQL */
    {"Guru Meditation: ", RANK_PANIC, true},     /* redis-server */
    {"' is not true", RANK_PANIC, false},        /* redis-server */
    {"\"level\":\"panic\"", RANK_PANIC, false},  /* zap, logrus */
    {"\"level\":\"fatal\"", RANK_SIGNAL, false}, /* zap, logrus */
    {"crashed by signal", RANK_SIGNAL, true},    /* redis-server */
    {"[FTL] ", RANK_SIGNAL, true},               /* NATS */
    {"FATAL", RANK_FATAL, true},
};

/* A JSON line has its timestamp and fields around the message. */
static void keep(struct fatal_line *fatal, const char *line)
{
    const char *message = *line == '{' && json_is_valid(line) ? json_find(line, "msg") : NULL;
    const char *error = message != NULL ? json_find(line, "error") : NULL;
    if (message == NULL) {
        size_t length = strnlen(line, sizeof(fatal->text) - 1);
        while (length > 0 && ((unsigned char)line[length] & 0xc0) == 0x80) {
            length--; /* do not split a character */
        }
        (void)snprintf(fatal->text, sizeof(fatal->text), "%.*s", (int)length, line);
        return;
    }
    json_display(message, fatal->text, sizeof(fatal->text));
    const size_t length = strlen(fatal->text);
    if (error != NULL && length + 16 < sizeof(fatal->text)) {
        memcpy(fatal->text + length, ": ", sizeof(": "));
        json_display(error, fatal->text + length + 2, sizeof(fatal->text) - length - 2);
    }
}

void fatal_line_read(struct fatal_line *fatal, const char *line, sq_time now)
{
    for (size_t i = 0; i < sizeof(markers) / sizeof(markers[0]); i++) {
        const char *at = strstr(line, markers[i].text);
        if (at == NULL) {
            continue;
        }
        if (fatal_line_of(fatal, now) == NULL || markers[i].rank > fatal->rank ||
            fatal->rank == RANK_FATAL) {
            keep(fatal, markers[i].is_start && *line != '{' ? at : line);
            fatal->rank = markers[i].rank;
            fatal->time = now;
        }
        return;
    }
}

const char *fatal_line_of(const struct fatal_line *fatal, sq_time now)
{
    return fatal->rank > 0 && now - fatal->time <= RECENT_NS ? fatal->text : NULL;
}
