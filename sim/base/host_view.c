/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The records go to a file, because runs fork, and the code under test may end the process. */
#include "sim/base/host_view.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/rooted_path.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static_assert(ROOTED_PATH_SIZE == PATH_MAX, "a result fits a caller's buffer");

static struct host_view current = {.root = ""};
static int records = -1;
static char first_lacking[PATH_MAX];
static bool is_lacking;

void host_view_record(int file)
{
    records = file;
}

void host_view_enter(const struct host_view *view)
{
    ASSERT(view->root[0] == '/' && strlen(view->root) <= HOST_VIEW_ROOT_MAX);
    current = *view;
}

const char *host_view_root(void)
{
    return current.root;
}

bool host_view_is_rooted(void)
{
    return current.root[0] != '\0';
}

bool host_view_is_watched(void)
{
    return records >= 0 || host_view_is_rooted();
}

bool host_view_needs_calls(void)
{
    return records >= 0 || current.knows_omissions;
}

uint64_t host_view_checksum(void)
{
    return current.checksum;
}

const char *host_view_name(const char *file)
{
    return host_view_is_rooted() ? current.name : file;
}

char *host_view_getcwd(char directory[PATH_MAX])
{
    if (!host_view_is_rooted()) {
        return getcwd(directory, PATH_MAX);
    }
    (void)snprintf(directory, PATH_MAX, "%s", current.directory);
    return directory;
}

/* False: the path is empty or too long, so it names no file. */
static bool make_absolute(const char *path, char absolute[PATH_MAX])
{
    absolute[0] = '\0';
    if (path[0] == '\0' || (path[0] != '/' && host_view_getcwd(absolute) == NULL)) {
        return false;
    }
    const size_t used = strlen(absolute);
    return (size_t)snprintf(absolute + used, PATH_MAX - used, "%s%s", used > 0 ? "/" : "", path) <
           PATH_MAX - used;
}

/* A plugin's node may be running, and write(2) would then go to its disk. */
static void append(enum host_record kind, const char *text)
{
    const char letter = (char)kind;
    const long size = (long)strlen(text) + 1;
    if (syscall(SYS_write, records, &letter, 1) != 1 ||
        syscall(SYS_write, records, text, size) != size) {
        machine_refused("cannot record the files for the bundle: %s", strerror(errno));
    }
}

static long read_link(void *, const char *path, char *target, size_t size)
{
    const ssize_t length = readlink(path, target, size);
    return length < 0 ? -errno : length;
}

/* A failing lookup ends at the entry that is missing. */
static bool lacks(enum host_record use, const char *path)
{
    char real[PATH_MAX + 1];
    char rest[PATH_MAX];
    (void)rooted_path_resolve(
        &(struct rooted_lookup){current.root, use != HOST_LINK, read_link, NULL}, path, real, rest);
    const char *name = rooted_path_inside(current.root, real);
    const uint64_t *entry = map_find(&current.lacking, hash_text(name));
    const size_t length = strlen(real);
    const bool is_listing = use == HOST_LISTED || use == HOST_MOUNTED;
    if (length == 0 || real[length - 1] == '/') {
        return is_listing && entry != NULL;
    }
    if (entry != NULL) {
        return *entry == HOST_EXAMINED || use == HOST_READ;
    }
    memcpy(real + length, "/", 2);
    return is_listing && map_find(&current.lacking, hash_text(name)) != NULL;
}

void host_view_note(enum host_record use, const char *path)
{
    char absolute[PATH_MAX];
    if (!host_view_is_watched() ||
        !make_absolute(rooted_path_inside(current.root, path), absolute)) {
        return;
    }
    if (records >= 0) {
        append(use, absolute);
    } else if (!is_lacking && lacks(use, absolute)) {
        is_lacking = true;
        memcpy(first_lacking, absolute, strlen(absolute) + 1);
    }
}

const char *host_view_take_lacking(void)
{
    const bool was_lacking = is_lacking;
    is_lacking = false;
    return was_lacking ? first_lacking : NULL;
}

static const char *locate(const char *path)
{
    static char real[PATH_MAX];
    char rest[PATH_MAX];
    if (!host_view_is_rooted()) {
        return path;
    }
    if (!make_absolute(path, rest)) {
        return "";
    }
    (void)rooted_path_resolve(&(struct rooted_lookup){current.root, true, read_link, NULL}, rest,
                              real, rest);
    return real;
}

const char *host_view_examine(const char *path)
{
    host_view_note(HOST_EXAMINED, path);
    return locate(path);
}

const char *host_view_read(const char *path)
{
    host_view_note(HOST_READ, path);
    return locate(path);
}

const char *host_view_probe(const char *path)
{
    return records >= 0 ? host_view_examine(path) : locate(path);
}

static char *resolve(const char *located, char resolved[PATH_MAX])
{
    if (realpath(located, resolved) == NULL) {
        return NULL;
    }
    const char *inside = rooted_path_inside(current.root, resolved);
    return memmove(resolved, inside, strlen(inside) + 1);
}

char *host_view_realpath(const char *name, char resolved[PATH_MAX])
{
    return resolve(host_view_examine(name), resolved);
}

bool host_view_directory(const char *name, char directory[PATH_MAX])
{
    const bool is_found = name != NULL && resolve(host_view_probe(name), directory) != NULL;
    if (!is_found || strcmp(directory, "/") == 0) {
        directory[0] = '\0';
    }
    return is_found;
}

struct fixed_place host_view_follow(const char *directory, const char *path, char real[PATH_MAX])
{
    char room[PATH_MAX];
    return fixed_path_follow(&(struct rooted_lookup){current.root, true, read_link, NULL},
                             directory, path, real, room);
}

const char *host_view_fixed(const char *directory, const char *path, char fixed[PATH_MAX])
{
    char joined[PATH_MAX];
    if (path[0] == '/' || snprintf(joined, PATH_MAX, "%s/%s", directory, path) >= PATH_MAX) {
        return NULL;
    }
    const struct fixed_place place = host_view_follow(directory, joined, fixed);
    return place.rest != NULL ? fixed_path_of(place, fixed) : NULL;
}

const char *host_view_value(enum host_record name, const char *own)
{
    ASSERT(name == HOST_SEARCH_PATH || name == HOST_OWN_DIRECTORY);
    if (host_view_is_rooted()) {
        return name == HOST_SEARCH_PATH ? current.search_path : current.own_directory;
    }
    if (records >= 0 && own != NULL) {
        append(name, own);
    }
    return own;
}
