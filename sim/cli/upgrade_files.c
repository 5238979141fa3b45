/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Files that extend another are written first. Each then states its own version, so it keeps its
 * meaning even if the command is interrupted before its base is written.
 *
 * Files that the user did not name are parsed as YAML only, so none of their plugins is loaded. */
#include "sim/cli/upgrade_files.h"

#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/cli/cli.h"
#include "sim/input/upgrade.h"
#include "sim/input/version.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

struct file {
    const char *path;
    const char *old;
    const char *new;  /* NULL: it is not written */
    const char *base; /* path of the file that it extends, or NULL */
    bool has_version;
};

void upgrade_files_init(struct upgrade_files *batch)
{
    arena_init(&batch->arena);
    vec_init(&batch->files, sizeof(struct file), UINT32_MAX);
}

void upgrade_files_release(struct upgrade_files *batch)
{
    vec_release(&batch->files);
    arena_release(&batch->arena);
}

/* Returns the directory with its final slash, or "" for the current directory. */
static const char *directory_of(const char *path, struct arena *arena)
{
    const char *slash = strrchr(path, '/');
    return slash == NULL ? "" : arena_strndup(arena, path, (size_t)(slash + 1 - path));
}

static struct file read_file(const char *path, struct arena *arena)
{
    struct file file = {.path = arena_strdup(arena, path), .old = ""};
    struct stat status;
    struct text text;
    struct diag diag;
    text_init(&text);
    diag_init(&diag);
    if (stat(path, &status) == 0 && S_ISREG(status.st_mode) && yaml_read(path, &text, &diag)) {
        file.old = arena_strdup(arena, text_of(&text));
        const struct yaml_node *tree = yaml_parse(file.path, file.old, text.length, arena, &diag);
        const struct yaml_node *extends = yaml_find(tree, "extends");
        file.has_version = yaml_find(tree, "squall") != NULL;
        if (extends != NULL && extends->kind == YAML_SCALAR) {
            const char *directory = extends->text[0] == '/' ? "" : directory_of(path, arena);
            file.base = arena_printf(arena, "%s%s", directory, extends->text);
        }
    }
    diag_release(&diag);
    text_release(&text);
    return file;
}

void upgrade_files_add(struct upgrade_files *batch, const char *path, const char *text)
{
    struct file file = read_file(path, &batch->arena);
    file.new = text != NULL ? arena_strdup(&batch->arena, text) : NULL;
    vec_append(&batch->files, &file);
}

static bool is_changed(const struct file *file)
{
    return file->new != NULL && strcmp(file->old, file->new) != 0;
}

static bool extends(const struct file *child, const struct file *base)
{
    return child->base != NULL && is_same_file(child->base, base->path);
}

/* Do the files of the batch that extend `base` keep their meaning? */
static bool check_children(const struct upgrade_files *batch, const struct file *base,
                           struct err *err)
{
    for (uint32_t i = 0; i < batch->files.count; i++) {
        const struct file *child = vec_at(&batch->files, i);
        if (!extends(child, base)) {
            continue;
        }
        const struct upgrade_pair pair = {child->path, child->new, base->path, base->old,
                                          base->new};
        if (child->new == NULL) {
            return err_input(
                err, MISTAKE_UPGRADE_BLOCKED,
                "%s is not upgraded, because '%s' extends it and could not be upgraded", base->path,
                child->path);
        }
        if (!upgrade_keeps_child(&pair, catalog_get())) {
            return err_input(err, MISTAKE_UPGRADE_CHANGES_MEANING,
                             "%s is not upgraded, because that would change the meaning of '%s'; "
                             "move the keys that only that file needs into it",
                             base->path, child->path);
        }
    }
    return true;
}

static bool is_in_batch(const struct upgrade_files *batch, const char *path)
{
    for (uint32_t i = 0; i < batch->files.count; i++) {
        if (is_same_file(((const struct file *)vec_at(&batch->files, i))->path, path)) {
            return true;
        }
    }
    return false;
}

static int is_scenario_name(const struct dirent *entry)
{
    return text_glob("*.yaml", entry->d_name) || text_glob("*.yml", entry->d_name) ||
           text_glob("*.json", entry->d_name);
}

/* Adds the scenarios of a directory that are not in the batch. */
static void read_neighbours(struct upgrade_files *batch, const char *directory, struct vec *others)
{
    struct dirent **entries = NULL;
    const int count =
        scandir(directory[0] != '\0' ? directory : ".", &entries, is_scenario_name, alphasort);
    for (int i = 0; i < count; i++) {
        const char *path = arena_printf(&batch->arena, "%s%s", directory, entries[i]->d_name);
        if (!is_in_batch(batch, path)) {
            *(struct file *)vec_push(others) = read_file(path, &batch->arena);
        }
        free(entries[i]);
    }
    free((void *)entries);
}

static void warn_about_neighbours(struct upgrade_files *batch, const struct file *base)
{
    struct vec others;
    vec_init(&others, sizeof(struct file), UINT32_MAX);
    read_neighbours(batch, directory_of(base->path, &batch->arena), &others);
    for (uint32_t i = 0; i < others.count; i++) {
        const struct file *other = vec_at(&others, i);
        if (extends(other, base) && other->has_version) {
            diagnostics_print(
                stderr, MISTAKE_UPGRADED_BASE,
                "%s: warning: it extends '%s', which was upgraded; check that it needs "
                "no key that the upgrade removed",
                other->path, base->path);
        } else if (extends(other, base)) {
            diagnostics_print(stderr, MISTAKE_UPGRADE_CHANGES_MEANING,
                              "%s: warning: it extends '%s' and is now read as version %d; add "
                              "'squall: 1' to keep its meaning",
                              other->path, base->path, VERSION_NEWEST);
        }
    }
    vec_release(&others);
}

static int write_file(struct upgrade_files *batch, struct file *file)
{
    struct err err = {0};
    struct text bytes;
    if (!is_changed(file)) {
        printf("%s: already in version %d\n", file->path, VERSION_NEWEST);
        return EXIT_HELD;
    }
    text_init(&bytes);
    source_encode_like(file->path, file->new, &bytes);
    const bool is_written = check_children(batch, file, &err) &&
                            outfile_write(file->path, OUTFILE_EDIT, bytes.data, bytes.length, &err);
    text_release(&bytes);
    if (!is_written) {
        file->new = NULL;
        return fail(&err);
    }
    printf("%s: upgraded to version %d\n", file->path, VERSION_NEWEST);
    warn_about_neighbours(batch, file);
    return EXIT_HELD;
}

int upgrade_files_write(struct upgrade_files *batch)
{
    int status = EXIT_HELD;
    for (uint32_t pass = 0; pass < 2; pass++) {
        for (uint32_t i = 0; i < batch->files.count; i++) {
            struct file *file = vec_at(&batch->files, i);
            if (file->new != NULL && (file->base != NULL) == (pass == 0)) {
                status = exit_worse(status, write_file(batch, file));
            }
        }
    }
    return status;
}
