/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares and rewrites snapshots. A file has one section per test, sorted by name:
 *
 *     == test_name
 *     > the first line of a text
 *     | its next line
 *     > the next text
 *
 * Tests of one module may run in separate processes. A writer therefore locks the directory,
 * replaces only its own section, and renames the new file into place. */
#include "tests/unit/snapshot.h"

#include "sim/base/base.h"
#include "sim/base/text.h"
#include "tests/unit/harness.h"

#include <CUnit/TestRun.h>
#include <ctype.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#define HEADING       "== "
#define GAP           " ... "
#define EXCERPT_STOPS "<>\n"
#define ADVICE        "If this is intended, run `make snapshots`."

static struct {
    struct text stored; /* the running test's section, without its heading */
    size_t compared;    /* bytes of `stored` */
    struct text seen;   /* the section that the test has produced so far */
} running;

static bool is_updating(void)
{
    const char *value = getenv("SQUALL_UPDATE_SNAPSHOTS");
    return value != NULL && strcmp(value, "1") == 0;
}

static void report(bool is_good, struct text *message, const char *file, int line)
{
    CU_assertImplementation(is_good ? CU_TRUE : CU_FALSE, (unsigned)line, text_of(message), file,
                            "", CU_FALSE);
    text_release(message);
}

static void path_of(const char *module, char path[PATH_MAX])
{
    snprintf(path, PATH_MAX, SNAPSHOT_DIRECTORY "/%s.txt", module);
}

/* A module without a file has no snapshots. */
static struct text read_module(const char *module)
{
    char path[PATH_MAX];
    path_of(module, path);
    struct text content = {0};
    FILE *in = fopen(path, "r");
    if (in != NULL) {
        char block[4096];
        while (!feof(in) && !ferror(in)) {
            text_add_bytes(&content, block, fread(block, 1, sizeof(block), in));
        }
        CHECK(!ferror(in));
        fclose(in);
    }
    return content;
}

static const char *next_line(const char *at)
{
    at += strcspn(at, "\n");
    return *at == '\0' ? at : at + 1;
}

/* The next line after the one at `at` that starts with `mark`, or the end of the text. */
static const char *next_marked(const char *at, char mark)
{
    do {
        at = next_line(at);
    } while (*at != '\0' && *at != mark);
    return at;
}

static void name_of(const char *heading, char name[NAME_MAX])
{
    heading += strspn(heading, HEADING);
    snprintf(name, NAME_MAX, "%.*s", (int)strcspn(heading, "\n"), heading);
}

struct section {
    const char *heading; /* where the section is or belongs */
    const char *body;
    const char *end;
};

static struct section find_section(const char *content, const char *test)
{
    const char *at = content;
    for (; *at != '\0'; at = next_marked(at, '=')) {
        char name[NAME_MAX];
        name_of(at, name);
        int order = strcmp(name, test);
        if (order == 0) {
            return (struct section){at, next_line(at), next_marked(at, '=')};
        }
        if (order > 0) {
            break;
        }
    }
    return (struct section){at, at, at};
}

static bool write_module(const char *module, const struct text *content)
{
    char path[PATH_MAX];
    path_of(module, path);
    if (content->length == 0) {
        return unlink(path) == 0;
    }
    const char *draft = SNAPSHOT_DIRECTORY "/.draft";
    FILE *out = fopen(draft, "w");
    if (out == NULL) {
        return false;
    }
    bool is_written = fputs(text_of(content), out) >= 0;
    return fclose(out) == 0 && is_written && rename(draft, path) == 0;
}

/* An empty body removes the section. */
static void write_section(const char *module, const char *test, const struct text *body)
{
    int lock = open(SNAPSHOT_DIRECTORY, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    REQUIRE(lock >= 0);
    CHECK(flock(lock, LOCK_EX) == 0);
    struct text before = read_module(module);
    struct section section = find_section(text_of(&before), test);
    struct text after = {0};
    text_add_bytes(&after, text_of(&before), (size_t)(section.heading - text_of(&before)));
    if (body->length > 0) {
        text_printf(&after, HEADING "%s\n%s", test, text_of(body));
    }
    text_add(&after, section.end);
    CHECK(write_module(module, &after));
    text_release(&before);
    text_release(&after);
    close(lock);
}

/* Control characters, malformed UTF-8 and a space that ends a line are stored as \xNN. */
static void add_entry(struct text *section, const char *text)
{
    text_add(section, ">");
    bool is_line_start = true;
    for (const char *at = text; *at != '\0';) {
        if (*at == '\n') {
            text_add(section, "\n|");
            is_line_start = true;
            at++;
            continue;
        }
        text_add(section, is_line_start ? " " : "");
        is_line_start = false;
        size_t size = text_character(at);
        bool is_last_space = *at == ' ' && (at[1] == '\n' || at[1] == '\0');
        if (size == 0 || (unsigned char)*at < ' ' || is_last_space) {
            text_printf(section, "\\x%02x", (unsigned char)*at++);
        } else {
            text_add_bytes(section, at, size);
            at += size;
        }
    }
    text_add(section, "\n");
}

static bool splits_number(const char *text, const char *at)
{
    return at > text && isdigit((unsigned char)at[-1]) && isdigit((unsigned char)at[0]);
}

/* Matches `data` from `at` on, and returns the end of the match or NULL. Its first part must start
 * at `at`. No gap between its parts may contain a character of `stops`. */
static const char *match(const char *text, const char *at, const char *data, const char *stops)
{
    const char *latest = at;
    for (;;) {
        const char *gap = strstr(data, GAP);
        const size_t length = gap != NULL ? (size_t)(gap - data) : strlen(data);
        while (strncmp(at, data, length) != 0 || splits_number(text, at) ||
               splits_number(text, at + length)) {
            if (at++ == latest) {
                return NULL;
            }
        }
        at += length;
        if (gap == NULL) {
            return at;
        }
        data = gap + strlen(GAP);
        latest = at + strcspn(at, stops);
    }
}

struct span {
    const char *start;
    const char *end; /* NULL: there is no match */
};

static struct span find(const char *text, const char *from, const char *data, const char *stops)
{
    struct span span = {from, match(text, from, data, stops)};
    while (span.end == NULL && *span.start != '\0') {
        span.start++;
        span.end = *span.start == *data ? match(text, span.start, data, stops) : NULL;
    }
    return span;
}

bool snapshot_mentions(const char *text, const char *data)
{
    return find(text, text, data, "").end != NULL;
}

bool snapshot_has_excerpt(const char *document, const char *data)
{
    return find(document, document, data, EXCERPT_STOPS).end != NULL;
}

void snapshot_check_excerpt(const char *document, const char *data, const char *file, int line)
{
    const struct span span = find(document, document, data, EXCERPT_STOPS);
    struct text text = {0};
    if (span.end == NULL) {
        text_printf(&text, "the document lacks \"%s\"", data);
        report(false, &text, file, line);
        return;
    }
    text_add_bytes(&text, span.start, (size_t)(span.end - span.start));
    snapshot_check((const char *const[]){text_of(&text), NULL}, file, line);
    text_release(&text);
}

void snapshot_check_data(const char *const *arguments, const char *file, int line)
{
    const char *text = arguments[0] != NULL ? arguments[0] : "";
    struct text message = {0};
    text_add(&message, text[0] == '\0' ? "the text is empty" : "");
    const char *at = text;
    for (const char *const *data = arguments + 1; message.length == 0 && *data != NULL; data++) {
        at = find(text, at, *data, "").end;
        if (at == NULL) {
            text_printf(&message, "\"%s\" is missing or out of order in \"%s\"", *data, text);
        }
    }
    report(message.length == 0, &message, file, line);
}

void snapshot_check(const char *const *arguments, const char *file, int line)
{
    snapshot_check_data(arguments, file, line);
    size_t start = running.seen.length;
    add_entry(&running.seen, arguments[0] != NULL ? arguments[0] : "");
    if (is_updating()) {
        return;
    }
    const char *seen = text_of(&running.seen) + start;
    const char *stored = text_of(&running.stored) + running.compared;
    size_t length = (size_t)(next_marked(stored, '>') - stored);
    running.compared += length;
    struct text message = {0};
    text_printf(&message, "the text differs from its snapshot\nstored:\n%.*s%sfound:\n%s" ADVICE,
                (int)length, stored, length == 0 ? "(none)\n" : "", seen);
    report(strlen(seen) == length && memcmp(seen, stored, length) == 0, &message, file, line);
}

void snapshot_begin(void)
{
    ASSERT(running.seen.length == 0 && running.stored.length == 0);
    struct text content = read_module(CU_get_current_suite()->pName);
    struct section section = find_section(text_of(&content), CU_get_current_test()->pName);
    text_add_bytes(&running.stored, section.body, (size_t)(section.end - section.body));
    text_release(&content);
}

void snapshot_end(void)
{
    const char *module = CU_get_current_suite()->pName;
    if (!is_updating()) {
        char path[PATH_MAX];
        path_of(module, path);
        struct text message = {0};
        text_printf(&message, "the test did not produce these snapshots\n%s" ADVICE,
                    text_of(&running.stored) + running.compared);
        report(running.compared == running.stored.length, &message, path, 1);
    } else if (strcmp(text_of(&running.seen), text_of(&running.stored)) != 0) {
        write_section(module, CU_get_current_test()->pName, &running.seen);
    }
    text_release(&running.stored);
    text_release(&running.seen);
    memset(&running, 0, sizeof(running));
}

void snapshot_check_stale(const char *module, bool (*exists)(const char *module, const char *test))
{
    struct text content = read_module(module);
    for (const char *at = text_of(&content); *at != '\0'; at = next_marked(at, '=')) {
        char test[NAME_MAX];
        name_of(at, test);
        if (exists(module, test)) {
            continue;
        }
        if (is_updating()) {
            write_section(module, test, &(struct text){0});
            continue;
        }
        char path[PATH_MAX];
        path_of(module, path);
        struct text message = {0};
        text_printf(&message, "the test %s no longer exists. " ADVICE, test);
        report(false, &message, path, 1);
    }
    text_release(&content);
}
