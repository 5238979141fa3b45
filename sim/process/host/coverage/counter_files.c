/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * gcov adds its counters to those that a file already has, so the content at the open is subtracted
 * again. Go writes each file once, under a temporary name. */
#include "sim/process/host/coverage/counter_files.h"

#include "sim/base/hash.h"
#include "sim/host/fs/fs.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/stacks.h"
#include "sim/process/host/coverage/coverage.h"
#include "sim/process/host/coverage/gcda.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME_KEPT   220 /* bytes at the end of a path */
#define BUILDS_MAX  16  /* that write to one path */
#define GO_HASH     32  /* digits that identify a build */
#define GO_META     "tmp.covmeta."
#define GO_COUNTERS "tmp.covcounters."
#define GO_FOOTER   16 /* bytes at the end of a file of counters */

struct counter_file {
    struct counter_file *next;
    uint32_t file;
    struct text before; /* both contents are in the node's heap */
    struct text after;
    int error;
    char path[];
};

static const char *base_name(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

/* Opens and locks a file in a directory of the coverage. NULL: errno has the cause. */
static FILE *open_kept(const char *directory, const char *name)
{
    char path[PATH_SIZE];
    (void)snprintf(path, sizeof(path), "%s/%s", coverage_directory(), directory);
    (void)mkdir(path, 0777);
    (void)snprintf(path, sizeof(path), "%s/%s/%s", coverage_directory(), directory, name);
    FILE *file = fopen(path, "a+e");
    if (file != NULL) {
        (void)flock(fileno(file), LOCK_EX);
    }
    return file;
}

/* Replaces the content, and closes the file. Returns 0 or an errno. */
static int replace(FILE *file, const struct text *content)
{
    const bool is_written = ftruncate(fileno(file), 0) == 0 &&
                            fwrite(content->data, 1, content->length, file) == content->length;
    return fclose(file) == 0 && is_written ? 0 : errno;
}

/* ----------------------------------------------------------------------------------------- gcov */

/* gcov needs the compiler's .gcno file next to the counters. GCOV_PREFIX may precede its path. */
static void link_notes(const char *path, const char *name)
{
    char notes[PATH_SIZE + 1];
    char link[PATH_SIZE];
    (void)snprintf(notes, sizeof(notes), "/%.*sno", (int)(strlen(path) - strlen("da")), path);
    (void)snprintf(link, sizeof(link), "%s/gcov/%.*sno", coverage_directory(),
                   (int)(strlen(name) - strlen("da")), name);
    const char *at = notes + (path[0] == '/' ? 1 : 0);
    while (at != NULL && (access(at, R_OK) != 0 || symlink(at, link) != 0)) {
        at = strchr(at + 1, '/');
    }
}

/* Returns 0, an errno, or EEXIST if the file has the counters of another build. */
static int add_to(const char *name, const struct text *counters)
{
    FILE *file = open_kept("gcov", name);
    struct text content;
    struct text sum;
    char part[4096];
    if (file == NULL) {
        return errno;
    }
    text_init(&content);
    for (size_t size; (size = fread(part, 1, sizeof(part), file)) > 0;) {
        text_add_bytes(&content, part, size);
    }
    const bool is_first = !gcda_expand(&sum, &content);
    int error = EEXIST;
    if (is_first || gcda_add(&sum, counters, 1)) {
        error = replace(file, is_first ? counters : &sum);
    } else {
        (void)fclose(file);
    }
    text_release(&sum);
    text_release(&content);
    return error;
}

static int keep_gcov(const struct counter_file *own)
{
    struct text counters;
    struct text before;
    if (!gcda_expand(&counters, &own->after)) {
        return 0;
    }
    if (gcda_expand(&before, &own->before)) {
        (void)gcda_add(&counters, &before, -1);
    }
    const size_t length = strlen(own->path);
    const char *tail = own->path + (length > NAME_KEPT ? length - NAME_KEPT : 0);
    char name[NAME_KEPT + 16];
    int error = EEXIST;
    for (uint32_t build = 0; build < BUILDS_MAX && error == EEXIST; build++) {
        (void)snprintf(name, sizeof(name), "%.0u%s%s", build, build > 0 ? "-" : "",
                       tail + strspn(tail, "/"));
        for (char *at = name; (at = strchr(at, '/')) != NULL;) {
            *at = '#';
        }
        error = add_to(name, &counters);
    }
    link_notes(own->path, name);
    text_release(&before);
    text_release(&counters);
    return error;
}

/* ------------------------------------------------------------------------------------------- Go */

/* A file of metadata states its size, and one of counters ends with a footer. */
static int keep_go(const struct counter_file *own)
{
    const struct text *content = &own->after;
    const char *given = base_name(own->path);
    char name[128];
    uint64_t size = 0;
    if (content->length < GO_FOOTER) {
        return 0;
    }
    memcpy(&size, content->data + sizeof(size), sizeof(size));
    if (text_glob(GO_META "*", given) && size == content->length) {
        (void)snprintf(name, sizeof(name), "covmeta.%.*s", GO_HASH, given + strlen(GO_META));
    } else if (text_glob(GO_COUNTERS "*", given) &&
               memcmp(content->data + content->length - GO_FOOTER, "\0cwm", 4) == 0) {
        (void)snprintf(name, sizeof(name), "covcounters.%.*s.1.%" PRIu64, GO_HASH,
                       given + strlen(GO_COUNTERS),
                       hash_bytes(content->data, content->length) >> 1);
    } else {
        return 0;
    }
    FILE *file = open_kept("go", name);
    return file != NULL ? replace(file, content) : errno;
}

/* --------------------------------------------------------------------------------------- events */

static void keep(void *context)
{
    struct counter_file *own = context;
    own->error = text_glob("*.gcda", own->path) ? keep_gcov(own) : keep_go(own);
}

static struct text read_content(struct sq_env *env, uint32_t file)
{
    struct text content = {.length = fs_peek(env, file, NULL, 0)};
    content.data = env->mem->alloc(env, content.length + 1);
    (void)fs_peek(env, file, content.data, content.length);
    return content;
}

/* An unnamed file has its name in `other_path` (preload/fs/host_file.c). */
void counter_files_on_open(struct process *process, const struct fs_call *call, uint32_t file)
{
    struct sq_env *env = process->env;
    const char *path = call->other_path != NULL ? call->other_path : call->path;
    if (path == NULL || (call->flags & O_ACCMODE) == O_RDONLY ||
        (!text_glob("*.gcda", path) && !text_glob("tmp.cov*", base_name(path)))) {
        return;
    }
    if (process->shm->coverage.directory[0] == '\0') {
        program_interfere(env, INTERFERENCE_UNKEPT_COVERAGE,
                          "squall discarded the coverage files of the group");
        return;
    }
    struct counter_file *own = env->mem->alloc(env, sizeof(*own) + strlen(path) + 1);
    *own = (struct counter_file){
        .next = process->counter_files, .file = file, .before = read_content(env, file)};
    memcpy(own->path, path, strlen(path) + 1);
    process->counter_files = own;
}

void counter_files_on_close(struct process *process, uint32_t file)
{
    struct sq_env *env = process->env;
    struct counter_file **link = &process->counter_files;
    while (*link != NULL && (*link)->file != file) {
        link = &(*link)->next;
    }
    struct counter_file *own = *link;
    if (own == NULL) {
        return;
    }
    *link = own->next;
    own->after = read_content(env, file);
    stacks_call_outside(env, keep, own);
    if (own->error != 0) {
        note_host_error(process, "cannot keep a file of the coverage", strerror(own->error));
    }
    env->mem->free(env, own->after.data);
    env->mem->free(env, own->before.data);
    env->mem->free(env, own);
}
