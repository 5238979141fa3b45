/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names are compared in their shortest form. */
#include "sim/image/name.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <string.h>

#define NAME_BYTES_MAX 512
#define ALPHANUMERIC   "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

bool image_name_is_valid(const char *name)
{
    return strspn(name, ALPHANUMERIC "[") > 0 && strlen(name) <= NAME_BYTES_MAX &&
           strspn(name, ALPHANUMERIC "._-+/:@[]") == strlen(name) &&
           (strchr(name, '@') == NULL || image_name_digest(name) != NULL);
}

bool image_name_is_digest(const char *text)
{
    return strncmp(text, "sha256:", 7) == 0 && strspn(text + 7, "0123456789abcdef") == 64 &&
           text[7 + 64] == '\0';
}

const char *image_name_digest(const char *name)
{
    const char *at = strchr(name, '@');
    return at != NULL && image_name_is_digest(at + 1) ? at + 1 : NULL;
}

/* Advances `name` to its shortest form, and returns that form's length. */
static size_t shorten(const char **name)
{
    static const char *const prefixes[] = {"localhost/", "docker.io/", "index.docker.io/",
                                           "registry-1.docker.io/", "library/"};
    for (uint32_t i = 0; i < ARRAY_COUNT(prefixes); i++) {
        const size_t length = strlen(prefixes[i]);
        *name += strncmp(*name, prefixes[i], length) == 0 ? length : 0;
    }
    return strlen(*name) - (text_glob("*:latest", *name) ? strlen(":latest") : 0);
}

bool image_name_matches(const char *one, const char *other)
{
    const size_t length = shorten(&one);
    return length > 0 && shorten(&other) == length && memcmp(one, other, length) == 0;
}
