/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A scenario is recognised without a parser, because one with a syntax error deserves protection
 * too. Only the beginning of the file is read. */
#include "sim/base/file_type.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define HEAD_BYTES 65536

/* Drops zero bytes and byte order marks, which makes the ASCII text of UTF-16 readable. */
static void keep_ascii(char *text, size_t size)
{
    size_t length = 0;
    for (size_t i = 0; i < size; i++) {
        if (text[i] != '\0' && (unsigned char)text[i] < 0x80) {
            text[length++] = text[i];
        }
    }
    text[length] = '\0';
}

/* Skips blank lines, comments, directives and the marker of a document. */
static const char *skip_preamble(const char *at)
{
    for (;;) {
        at += strspn(at, " \t\r\n");
        if (strncmp(at, "---", 3) == 0) {
            at += 3;
        } else if (*at == '#' || *at == '%') {
            at += strcspn(at, "\r\n");
        } else {
            return at;
        }
    }
}

/* The value of the key at `at`; NULL: no key is there. `key`: the name it must have, or NULL. */
static const char *value_of(const char *at, const char *key)
{
    at += strspn(at, "\"'");
    const size_t length = strspn(at, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ$_-");
    if (length == 0 || (key != NULL && (strlen(key) != length || strncmp(at, key, length) != 0))) {
        return NULL;
    }
    at += length + strspn(at + length, "\"' ");
    return *at == ':' ? at + 1 + strspn(at + 1, " \t") : NULL;
}

static bool is_scenario_key(const char *at)
{
    const char *version = value_of(at, "squall");
    if (version == NULL) {
        return value_of(at, "extends") != NULL;
    }
    const size_t digits = strspn(version, "0123456789");
    const char *after = version + digits + strspn(version + digits, " \t");
    return digits > 0 && strchr("#,}\r\n", *after) != NULL;
}

static bool is_scenario(const char *text)
{
    const char *at = skip_preamble(text);
    const bool is_flow = *at == '{';
    if (!is_flow && value_of(at, NULL) == NULL) {
        return false;
    }
    const char *separators = is_flow ? "{,\r\n\t " : "\r\n";
    while (*at != '\0') {
        at += strspn(at, separators);
        if (is_scenario_key(at)) {
            return true;
        }
        at += strcspn(at, separators);
    }
    return false;
}

/* Returns the size; a zero byte follows the content. */
static size_t read_head(const char *path, char head[HEAD_BYTES + 1])
{
    struct stat status;
    FILE *file = stat(path, &status) == 0 && S_ISREG(status.st_mode) ? fopen(path, "rbe") : NULL;
    const size_t size = file != NULL ? fread(head, 1, HEAD_BYTES, file) : 0;
    if (file != NULL) {
        (void)fclose(file);
    }
    head[size] = '\0';
    return size;
}

bool file_starts_with(const char *path, const char *prefix)
{
    char head[HEAD_BYTES + 1];
    return read_head(path, head) > 0 && strncmp(head, prefix, strlen(prefix)) == 0;
}

enum file_type file_type_of(const char *path)
{
    static const char sqlite[] = "SQLite format 3";
    char head[HEAD_BYTES + 1];
    const size_t size = read_head(path, head);
    if (size >= sizeof(sqlite) && memcmp(head, sqlite, sizeof(sqlite)) == 0) {
        return FILE_TYPE_DATABASE;
    }
    if (strncmp(head, "\177ELF", 4) == 0 || strncmp(head, "#!", 2) == 0) {
        return FILE_TYPE_PROGRAM;
    }
    keep_ascii(head, size);
    return is_scenario(head) ? FILE_TYPE_SCENARIO : FILE_TYPE_OTHER;
}
