/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/url.h"

#include <stdlib.h>
#include <string.h>

#define UNRESERVED "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~"

/* The rest of "SCHEME://HOST..." or "//HOST...". NULL: the URL names no host. */
static const char *after_host(const char *url)
{
    const char *slashes = url + strcspn(url, "/?#");
    const bool has_host = strncmp(slashes, "//", 2) == 0 && (slashes == url || slashes[-1] == ':');
    return has_host ? slashes + 2 + strcspn(slashes + 2, "/?#") : NULL;
}

/* The number of bytes of `base` that precede a reference without a host. */
static size_t inherited_length(const char *reference, const char *base)
{
    if (*reference == '/') {
        return 0;
    }
    if (*reference == '\0' || *reference == '#') {
        return strcspn(base, "#");
    }
    size_t length = strcspn(base, "?#");
    const bool replaces_last_segment = *reference != '?';
    while (replaces_last_segment && length > 0 && base[length - 1] != '/') {
        length--;
    }
    return length;
}

/* Removes the segments `.` and `..` from an absolute path (RFC 3986, 5.2.4). */
static void remove_dot_segments(char *path)
{
    char *end = path;
    const char *at = path;
    while (*at == '/') {
        const size_t length = 1 + strcspn(at + 1, "/?#");
        const bool is_dots = (length == 2 || length == 3) && strncmp(at, "/..", length) == 0;
        if (!is_dots) {
            memmove(end, at, length);
            end += length;
        } else if (length == 3) {
            while (end > path && *--end != '/') {
            }
        }
        at += length;
        if (is_dots && *at != '/') {
            *end++ = '/';
        }
    }
    memmove(end, at, strlen(at) + 1);
}

void url_add_target(struct text *target, const char *url, const char *base)
{
    const size_t start = target->length;
    const char *rest = after_host(url);
    const char *reference = rest != NULL ? rest : url;
    const size_t inherited = rest != NULL ? 0 : inherited_length(reference, base);
    if (inherited > 0) {
        text_add_bytes(target, base, inherited);
    } else if (*reference != '/') {
        text_add(target, "/");
    }
    for (const char *at = reference; *at != '\0' && *at != '#'; at++) {
        if (*at == ' ') {
            text_add(target, "%20");
        } else {
            text_add_bytes(target, at, 1);
        }
    }
    remove_dot_segments(target->data + start);
    target->length = start + strlen(target->data + start);
}

void url_add_encoded(struct text *out, const char *text)
{
    for (; *text != '\0'; text++) {
        if (strchr(UNRESERVED, *text) != NULL) {
            text_add_bytes(out, text, 1);
        } else {
            text_printf(out, "%%%02X", (unsigned char)*text);
        }
    }
}

void url_add_decoded(struct text *out, const char *text)
{
    for (; *text != '\0'; text++) {
        char byte = *text;
        if (byte == '%' && strspn(text + 1, "0123456789abcdefABCDEF") >= 2) {
            byte = (char)strtol((const char[]){text[1], text[2], '\0'}, NULL, 16);
            text += 2;
        }
        text_add_bytes(out, &byte, 1);
    }
}
