/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/mount_options.h"

#include "sim/base/base.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MEMORY_BYTES (INT64_C(4) << 30) /* twice the default size of a tmpfs, as on Linux */
#define BYTES_MAX    (INT64_C(1) << 50)
#define PAGE_BYTES   4096
#define ANY_FILES    (MOUNT_OPTIONS_OTHER - 1)
#define OF_POD       (MOUNT_OPTIONS_CLAIM | MOUNT_OPTIONS_EMPTY | MOUNT_OPTIONS_PROJECTED)

enum word { EXEC, NOEXEC, SIZE, MODE, UID, GID, TMPFS, NOCOPY, REDIRECT, SUBPATH };

static const struct {
    const char *text; /* a value follows a final '=' */
    uint32_t kinds;
    const char *needs;
} words[] = {
    [EXEC] = {"exec", ANY_FILES, "a mount with files"},
    [NOEXEC] = {"noexec", ANY_FILES, "a mount with files"},
    [SIZE] = {"size=", MOUNT_OPTIONS_TMPFS | MOUNT_OPTIONS_CLAIM | MOUNT_OPTIONS_EMPTY,
              "a tmpfs, a claim or 'pod:NAME', and a size such as 64m"},
    [MODE] = {"mode=", MOUNT_OPTIONS_TMPFS | OF_POD,
              "a tmpfs or a pod's volume, and an octal mode. A tmpfs outside a pod's volumes also "
              "takes 'image'"},
    [UID] = {"uid=", MOUNT_OPTIONS_TMPFS | OF_POD, "a tmpfs or a pod's volume, and a number"},
    [GID] = {"gid=", MOUNT_OPTIONS_TMPFS | OF_POD, "a tmpfs or a pod's volume, and a number"},
    [TMPFS] = {"tmpfs", MOUNT_OPTIONS_SHARED_VOLUME | MOUNT_OPTIONS_EMPTY,
               "'shared:NAME' or 'pod:NAME'"},
    [NOCOPY] = {"nocopy", MOUNT_OPTIONS_VOLUME | MOUNT_OPTIONS_SHARED_VOLUME, "a volume"},
    [REDIRECT] = {"redirect_dir=on", MOUNT_OPTIONS_IMAGE, "the path '/'"},
    [SUBPATH] = {"subpath=", MOUNT_OPTIONS_SHARED_BIND | OF_POD,
                 "'shared:PATH' or a pod's volume, and a relative path without '..'"},
};

/* Reads "65536", "64m", "1.5GB" or "50%". All units are binary, as in Docker. */
static bool read_size(const char *text, const char *end, int64_t *bytes)
{
    static const char units[] = "kmgt";
    int64_t whole = 0;
    int64_t thousandths = 0;
    int64_t unit = 1;
    const char *at = text;
    for (; isdigit((unsigned char)*at) && whole < BYTES_MAX; at++) {
        whole = whole * 10 + (*at - '0');
    }
    const bool has_digits = at > text;
    for (int64_t weight = *at == '.' ? 1000 : -1;
         weight == 1000 || (weight >= 0 && isdigit((unsigned char)*at)); weight /= 10, at++) {
        thousandths += weight < 1000 ? weight * (*at - '0') : 0;
    }
    at += *at == ' ';
    const char *letter = at < end ? strchr(units, tolower((unsigned char)*at)) : NULL;
    if (letter != NULL) {
        unit <<= 10 * (letter - units + 1);
        at += 1 + (tolower((unsigned char)at[1]) == 'i');
    } else if (*at == '%') {
        unit = MEMORY_BYTES / 100;
        at++;
    }
    at += tolower((unsigned char)*at) == 'b';
    if (!has_digits || at != end || whole > BYTES_MAX / unit) {
        return false;
    }
    const int64_t exact = (whole * unit) + (thousandths * unit / 1000);
    *bytes = exact == 0 ? INT64_MAX : (exact + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    return true;
}

static bool read_number(const char *text, const char *end, int base, uint32_t *number)
{
    char *rest = NULL;
    const unsigned long value = strtoul(text, &rest, base);
    *number = (uint32_t)value;
    return isdigit((unsigned char)*text) && rest == end &&
           value <= (base == 8 ? 07777 : UINT32_MAX - 1);
}

bool mount_options_is_plain_path(const char *path)
{
    for (const char *at = path;; at += strcspn(at, "/") + 1) {
        const size_t length = strcspn(at, "/");
        if (length <= 2 && strspn(at, ".") >= length) {
            return false;
        }
        if (at[length] == '\0') {
            return true;
        }
    }
}

static bool apply(enum word word, const char *value, const char *end, struct fs_point *point)
{
    switch (word) {
    case EXEC:
    case NOEXEC:
        point->is_noexec = word == NOEXEC;
        return true;
    case SIZE:
        return read_size(value, end, &point->capacity_bytes);
    case MODE:
        point->has_covered_mode = end - value == 5 && strncmp(value, "image", 5) == 0;
        return point->has_covered_mode || read_number(value, end, 8, &point->mode);
    case UID:
        return read_number(value, end, 10, &point->owner.user);
    case GID:
        return read_number(value, end, 10, &point->owner.group);
    case TMPFS:
        point->is_temporary = true;
        return true;
    case NOCOPY:
        point->starts_empty = true;
        return true;
    case REDIRECT:
        point->moves_directories = true;
        return true;
    case SUBPATH:
        point->subpath = value;
        return mount_options_is_plain_path(value);
    }
    UNREACHABLE();
}

static uint32_t find_word(const char *text, size_t length)
{
    uint32_t i = 0;
    for (; i < ARRAY_COUNT(words); i++) {
        const size_t own = strlen(words[i].text);
        if (strncmp(text, words[i].text, own) == 0 && (own == length || text[own - 1] == '=')) {
            break;
        }
    }
    return i;
}

const char *mount_options_read(const char *text, enum mount_options_kind kind,
                               struct fs_point *point)
{
    static char message[256];
    for (text += strspn(text, ", "); *text != '\0'; text += strspn(text, ", ")) {
        const uint32_t word = find_word(text, strcspn(text, ","));
        /* A path may contain commas, so `subpath` takes the rest of the text. */
        const size_t length = word == SUBPATH ? strlen(text) : strcspn(text, ",");
        const int shown = length < 80 ? (int)length : 80;
        if (word == ARRAY_COUNT(words)) {
            (void)snprintf(message, sizeof(message),
                           "'%.*s' is unknown; the options are exec, noexec, size=, mode=, uid=, "
                           "gid=, tmpfs, nocopy, redirect_dir=on and subpath=",
                           shown, text);
            return message;
        }
        if ((words[word].kinds & (kind | (point->is_temporary ? MOUNT_OPTIONS_TMPFS : 0))) == 0 ||
            !apply((enum word)word, text + strlen(words[word].text), text + length, point) ||
            (point->has_covered_mode && (kind & OF_POD) != 0)) {
            (void)snprintf(message, sizeof(message), "'%.*s' needs %s", shown, text,
                           words[word].needs);
            return message;
        }
        text += length;
    }
    return NULL;
}
