/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies repositories from a simulated disk. That disk has no directories, but git requires its
 * standard ones even when they are empty. */
#include "sim/debug/git_bare.h"

#include "sim/base/directory.h"
#include "sim/base/outfile.h"
#include "sim/campaign/folder.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#define PIECE_BYTES 65536
#define LINE_BYTES  256

bool git_bare_is_on(struct disk *disk)
{
    static const char objects[] = "objects/";
    const char *name = NULL;
    bool is_there = false;
    if (disk_exists(disk, "HEAD") && disk_exists(disk, "config")) {
        for (uint32_t i = 0; !is_there && (name = disk_list(disk, i)) != NULL; i++) {
            is_there = strncmp(name, objects, strlen(objects)) == 0;
        }
    }
    return is_there;
}

/* The first line of a short file; false: it is not there. */
static bool read_line(const struct disk *disk, const char *name, char line[LINE_BYTES])
{
    struct disk_glance glance = {.data = (uint8_t *)line, .size = LINE_BYTES - 1};
    const bool is_there = disk_glance(disk, name, &glance);
    line[is_there ? glance.got : 0] = '\0';
    line[strcspn(line, "\n")] = '\0';
    return is_there;
}

bool git_bare_tip(struct disk *disk, char tip[GIT_BARE_NAME_SIZE])
{
    static const char link[] = "ref: ";
    char line[LINE_BYTES];
    char ref[LINE_BYTES];
    if (!git_bare_is_on(disk) || !read_line(disk, "HEAD", line)) {
        return false;
    }
    if (strncmp(line, link, strlen(link)) == 0) {
        (void)snprintf(ref, sizeof(ref), "%s", line + strlen(link));
        if (!read_line(disk, ref, line)) {
            return false;
        }
    }
    (void)snprintf(tip, GIT_BARE_NAME_SIZE, "%.40s", line);
    return strspn(tip, "0123456789abcdef") == GIT_BARE_NAME_SIZE - 1;
}

/* Does the name stay inside the directory? A simulated disk accepts any name. */
static bool is_inside(const char *name)
{
    bool is_fine = true;
    for (const char *at = name; is_fine && at != NULL; at = strchr(at, '/')) {
        at += at != name ? 1 : 0;
        const size_t length = strcspn(at, "/");
        is_fine = length > 0 && strncmp(at, "..", length) != 0; /* neither "." */
    }
    return is_fine;
}

/* A failed write stays in the error flag of `to`. */
static void copy_content(const struct disk *disk, const char *name, FILE *to)
{
    uint8_t piece[PIECE_BYTES];
    struct disk_glance glance = {.data = piece, .size = sizeof(piece)};
    while (disk_glance(disk, name, &glance) && glance.got > 0) {
        if (fwrite(piece, glance.got, 1, to) != 1) {
            return;
        }
        glance.offset += glance.got;
    }
}

static bool copy_file(const struct disk *disk, const char *name, const char *folder,
                      struct err *err)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof(path), "%.3000s/%.300s", folder, name);
    char *end = strrchr(path, '/');
    *end = '\0';
    if (!folder_exists(path) && !directory_create(path, 0777, err)) {
        return false;
    }
    *end = '/';
    struct outfile file;
    if (!outfile_open(&file, path, OUTFILE_NEW, err)) {
        return false;
    }
    copy_content(disk, name, file.stream);
    return outfile_commit(&file, err);
}

bool git_bare_copy(struct disk *disk, const char *folder, struct err *err)
{
    static const char *const folders[] = {"objects", "refs"};
    const char *name = NULL;
    bool is_fine = true;
    for (uint32_t i = 0; i < 2 && is_fine; i++) {
        char path[PATH_MAX];
        (void)snprintf(path, sizeof(path), "%.3000s/%s", folder, folders[i]);
        is_fine = directory_create(path, 0777, err);
    }
    for (uint32_t i = 0; is_fine && (name = disk_list(disk, i)) != NULL; i++) {
        is_fine = !is_inside(name) || copy_file(disk, name, folder, err);
    }
    return is_fine;
}
