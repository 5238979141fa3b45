/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of an input is a hash of all that a program can learn from its path: the target of each
 * symbolic link on the way, the error or the status (host_status.h), the right to read and execute,
 * and the contents of a file or the names and types in a listed directory. Inode numbers are not
 * part of it. */
#include "sim/worker/software/inputs.h"

#include "analysis/results/input_rows.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/host/fs/host_status.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/code_hash.h"
#include "sim/worker/software/cpu_features.h"
#include "sim/base/order.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LINKS_MAX 40 /* in one lookup, as in Linux */
/* The upper bits of the state of a failed lookup. */
#define MISSING_TAG (UINT64_C(0xffffff) << 40)

enum {
    STATE_UNSTABLE, /* it changed during the run; no file has this state */
    STATE_MISSING,
    STATE_UNREADABLE,
    STATE_DIRECTORY,
    STATE_SPECIAL, /* a device, pipe or socket, which is never opened here */
    STATE_EMPTY,
};

/* ---------------------------------------------------------------------------------------- states
 */

static bool ends_with(const char *name, const char *suffix)
{
    const size_t length = strlen(name);
    return length >= strlen(suffix) && strcmp(name + length - strlen(suffix), suffix) == 0;
}

static bool is_module(const char *name)
{
    return ends_with(name, ".py") || ends_with(name, ".pyc") || ends_with(name, ".so");
}

static bool is_package(DIR *parent, const char *name)
{
    const int file = strchr(name, '.') != NULL
                         ? -1
                         : openat(dirfd(parent), name, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    DIR *directory = file < 0 ? NULL : fdopendir(file);
    if (directory == NULL) {
        return false;
    }
    const struct dirent *entry = readdir(directory);
    while (entry != NULL && !is_module(entry->d_name)) {
        entry = readdir(directory);
    }
    const bool has_module = entry != NULL;
    closedir(directory);
    return has_module;
}

static uint64_t type_of(DIR *directory, const struct dirent *entry)
{
    struct stat status;
    return entry->d_type == DT_UNKNOWN &&
                   fstatat(dirfd(directory), entry->d_name, &status, AT_SYMLINK_NOFOLLOW) == 0
               ? IFTODT(status.st_mode)
               : entry->d_type;
}

/* Sums, so that the order of the names does not matter. The types are added to `types`. */
static uint64_t state_of_listing(const char *path, bool is_for_modules, uint64_t *types)
{
    DIR *directory = opendir(path);
    if (directory == NULL) {
        return STATE_UNREADABLE;
    }
    uint64_t state = STATE_EMPTY;
    for (const struct dirent *entry = readdir(directory); entry != NULL;
         entry = readdir(directory)) {
        if (!is_for_modules || is_module(entry->d_name) || is_package(directory, entry->d_name)) {
            state += hash_text(entry->d_name);
            *types += hash_mix(hash_text(entry->d_name), type_of(directory, entry));
        }
    }
    closedir(directory);
    return state;
}

static uint64_t state_of_file(struct map *hashes, const char *path, const struct stat *status)
{
    const int64_t version[] = {(int64_t)status->st_dev, (int64_t)status->st_ino, status->st_size,
                               status->st_ctim.tv_sec, status->st_ctim.tv_nsec};
    const uint64_t key = hash_bytes(version, sizeof(version));
    const uint64_t *known = map_find(hashes, key);
    if (known != NULL) {
        return *known;
    }
    const uint64_t state =
        access(path, R_OK) != 0 ? STATE_UNREADABLE : code_hash_file(path) + STATE_EMPTY;
    map_put(hashes, key, state);
    return state;
}

static bool is_later(const struct timespec *left, const struct timespec *right)
{
    return left->tv_sec != right->tv_sec ? left->tv_sec > right->tv_sec
                                         : left->tv_nsec > right->tv_nsec;
}

static bool is_changed(const struct stat *status, const struct timespec *since)
{
    return since != NULL && is_later(&status->st_ctim, since);
}

/* readlink(2). `plain` remembers the paths that are no links, and may be NULL. A runtime such as
 * Erlang looks for 50,000 files in a few directories. */
static ssize_t read_link(struct map *plain, const char *path, char target[PATH_MAX])
{
    const uint64_t key = hash_bytes(path, strlen(path));
    if (plain != NULL && map_find(plain, key) != NULL) {
        return -1;
    }
    const ssize_t length = readlink(path, target, PATH_MAX);
    if (plain != NULL && length <= 0) {
        map_put(plain, key, 0);
    }
    return length;
}

/* Resolves the path as the kernel does, and adds each symbolic link to `hash`. False: one of them
 * has changed after `since`. */
static bool hash_links(struct map *plain, const char *path, const struct timespec *since,
                       uint64_t *hash)
{
    char name[2 * PATH_MAX];
    char target[2 * PATH_MAX];
    size_t start = 0; /* of the next component; those before it are no links */
    (void)snprintf(name, sizeof(name), "%s", path);
    for (uint32_t links = 0;
         links < LINKS_MAX && name[start += strspn(name + start, "/")] != '\0';) {
        const size_t end = start + strcspn(name + start, "/");
        const char separator = name[end];
        struct stat status;
        name[end] = '\0';
        const ssize_t length = read_link(separator == '/' ? plain : NULL, name, target);
        if (length > 0 && lstat(name, &status) == 0 && is_changed(&status, since)) {
            return false;
        }
        name[end] = separator;
        if (length <= 0) {
            start = end;
            continue;
        }
        links++;
        (void)snprintf(target + length, sizeof(target) - (size_t)length, "%s", name + end);
        *hash = hash_mix(hash_mix(*hash, strlen(name + end)), hash_bytes(target, (size_t)length));
        start = target[0] == '/' ? 0 : start;
        (void)snprintf(name + start, sizeof(name) - start, "%s", target);
    }
    return true;
}

static uint64_t hash_status(const char *path, struct stat status)
{
    host_status_normalize(&status, host_view_is_rooted());
    const int64_t seen[] = {status.st_mode,        (int64_t)status.st_nlink, status.st_uid,
                            status.st_gid,         (int64_t)status.st_rdev,  status.st_size,
                            status.st_blksize,     status.st_blocks,         status.st_atim.tv_sec,
                            status.st_mtim.tv_sec, status.st_ctim.tv_sec,    access(path, R_OK),
                            access(path, X_OK)};
    return hash_bytes(seen, sizeof(seen));
}

/* squall 0.3.0 stored `contents` alone. */
struct state {
    uint64_t contents;
    uint64_t whole;
};

/* All members but the first may be NULL. */
struct lookup {
    struct map *hashes;
    const struct spec_paths *paths;
    const struct timespec *since;
    struct map *plain;
};

static struct state state_of(const struct lookup *lookup, enum sq_input kind, const char *name)
{
    char room[PATH_MAX];
    const char *path = lookup->paths != NULL ? spec_paths_locate(lookup->paths, name, room) : name;
    const struct timespec *since = lookup->since;
    struct stat status;
    uint64_t rest = 0;
    uint64_t contents = STATE_SPECIAL;
    if (!hash_links(lookup->plain, path, since, &rest)) {
        return (struct state){STATE_UNSTABLE, STATE_UNSTABLE};
    }
    if (stat(path, &status) != 0) {
        return (struct state){STATE_MISSING, MISSING_TAG | hash_mix(rest, (uint64_t)errno)};
    }
    /* Python's listing ignores most entries, so the directory's time says nothing about it. */
    if ((S_ISREG(status.st_mode) || kind == SQ_INPUT_LISTING) && is_changed(&status, since)) {
        return (struct state){STATE_UNSTABLE, STATE_UNSTABLE};
    }
    if (path != name) {
        status.st_mode = fixed_path_mode(status.st_mode, lookup->paths->umask);
    }
    if (S_ISREG(status.st_mode)) {
        contents = state_of_file(lookup->hashes, path, &status);
    } else if (S_ISDIR(status.st_mode)) {
        contents = kind == SQ_INPUT_FILE
                       ? STATE_DIRECTORY
                       : state_of_listing(path, kind == SQ_INPUT_PYTHON_MODULES, &rest);
    }
    return (struct state){contents, hash_mix(hash_mix(contents, rest), hash_status(path, status))};
}

static uint64_t whole_state(const struct lookup *lookup, enum sq_input kind, const char *path)
{
    /* The files of a bundle never change. */
    return host_view_is_rooted() ? STATE_SPECIAL : state_of(lookup, kind, path).whole;
}

uint64_t inputs_state(struct map *hashes, const struct spec_paths *paths, enum sq_input kind,
                      const char *path, const struct timespec *since)
{
    return whole_state(&(struct lookup){hashes, paths, since, NULL}, kind, path);
}

bool inputs_seem_same(struct map *hashes, const struct spec_paths *paths,
                      const struct result_input *stored)
{
    const struct state state =
        state_of(&(struct lookup){.hashes = hashes, .paths = paths}, stored->kind, stored->path);
    return host_view_is_rooted() || stored->state == state.whole || stored->state == state.contents;
}

uint64_t inputs_contents(struct map *hashes, const char *path)
{
    return state_of(&(struct lookup){.hashes = hashes}, SQ_INPUT_FILE, path).contents;
}

bool inputs_find_contents(struct map *hashes, const struct spec_paths *paths,
                          const struct result_input *input, uint64_t *contents)
{
    if (host_view_is_rooted() || strcmp(input->path, INPUT_CPU_FEATURES) == 0) {
        return false;
    }
    if (inputs_is_missing(input->state)) {
        *contents = STATE_MISSING;
        return true;
    }
    const struct state state =
        state_of(&(struct lookup){.hashes = hashes, .paths = paths}, input->kind, input->path);
    const bool is_stable = state.whole == input->state || state.contents == STATE_DIRECTORY;
    *contents = is_stable ? state.contents : STATE_UNSTABLE;
    return state.contents != STATE_SPECIAL;
}

bool inputs_have_contents(struct map *hashes, const char *path, uint64_t contents)
{
    const uint64_t now = inputs_contents(hashes, path);
    uint64_t types = 0;
    return now == contents ||
           (now == STATE_DIRECTORY && (state_of_listing(path, false, &types) == contents ||
                                       state_of_listing(path, true, &types) == contents));
}

bool inputs_is_missing(uint64_t state)
{
    return state == STATE_MISSING || (state & MISSING_TAG) == MISSING_TAG;
}

/* ------------------------------------------------------------------------------------- new runs */

void inputs_init(struct inputs *inputs)
{
    vec_init(&inputs->paths, 1, UINT32_MAX);
    map_init(&inputs->hashes);
}

void inputs_begin(struct inputs *inputs, const struct run_spec *spec)
{
    inputs->checkout = spec_paths_of(spec);
    vec_clear(&inputs->paths);
    clock_gettime(CLOCK_REALTIME, &inputs->began);
}

void inputs_add(struct inputs *inputs, const struct vec *paths)
{
    if (paths->count > 0) {
        vec_append_all(&inputs->paths, paths->items, paths->count);
    }
}

void inputs_finish(struct inputs *inputs, struct run_result *result)
{
    const char *paths = inputs->paths.items;
    struct vec sorted; /* const char *; runs with the same inputs share their rows */
    if (inputs->paths.count == 0) {
        return;
    }
    struct map plain;
    map_init(&plain);
    const struct lookup lookup = {&inputs->hashes, inputs->checkout, &inputs->began, &plain};
    vec_init(&sorted, sizeof(const char *), UINT32_MAX);
    for (const char *at = paths; at < paths + inputs->paths.count; at += strlen(at) + 1) {
        vec_append(&sorted, &at);
    }
    vec_sort(&sorted, compare_strings);
    const char *const *entries = sorted.items;
    for (uint32_t i = 0; i < sorted.count; i++) {
        if (i == 0 || strcmp(entries[i - 1], entries[i]) != 0) {
            struct result_input input = {.kind = (enum sq_input)(entries[i][0] - '0'),
                                         .path = entries[i] + 1};
            input.state = whole_state(&lookup, input.kind, input.path);
            result_add_input(result, &input);
        }
    }
    map_release(&plain);
    vec_release(&sorted);
}

void inputs_add_cpu_features(const struct run_spec *spec, struct run_result *result)
{
    result_add_input(result, &(struct result_input){SQ_INPUT_FILE, cpu_features_of_run(spec),
                                                    INPUT_CPU_FEATURES});
}

/* ---------------------------------------------------------------------------------- stored runs */

struct comparison {
    const struct spec_paths *paths;
    struct map hashes;
    struct text changed; /* the first path that has changed */
    struct text other_cpu;
};

static void comparison_init(struct comparison *comparison)
{
    map_init(&comparison->hashes);
    text_init(&comparison->changed);
    text_init(&comparison->other_cpu);
}

static void comparison_release(struct comparison *comparison)
{
    text_release(&comparison->changed);
    text_release(&comparison->other_cpu);
    map_release(&comparison->hashes);
}

/* `context` is a text, which gets the first difference. */
static bool has_other_cpu(void *context, const struct result_input *input)
{
    struct text *difference = context;
    const bool differs = strcmp(input->path, INPUT_CPU_FEATURES) == 0 &&
                         input->state != cpu_features_like(input->state);
    if (differs && difference->length == 0) {
        cpu_features_describe(input->state, cpu_features_like(input->state), difference);
    }
    return differs;
}

static bool has_changed(void *context, const struct result_input *input)
{
    struct comparison *comparison = context;
    if (strcmp(input->path, INPUT_CPU_FEATURES) == 0) {
        return has_other_cpu(&comparison->other_cpu, input);
    }
    const bool is_same = inputs_state(&comparison->hashes, comparison->paths, input->kind,
                                      input->path, NULL) == input->state;
    if (!is_same && comparison->changed.length == 0) {
        char room[PATH_MAX];
        text_add(&comparison->changed, spec_paths_locate(comparison->paths, input->path, room));
    }
    return !is_same;
}

bool inputs_drop_stale(struct results *results, const struct plan *plan,
                       const struct results_found *found, struct err *err)
{
    struct comparison comparison;
    uint64_t total = 0;
    bool is_fine = true;
    comparison_init(&comparison);
    const struct input_test test = {has_changed, &comparison};
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        uint64_t dropped = 0;
        comparison.paths = spec_paths_of(&plan->cells[i].spec);
        if (found[i].cell_id != 0) {
            is_fine = input_rows_drop(results, found[i].cell_id, &test,
                                      catalog_runs_programs(&plan->cells[i].spec), &dropped, err);
        }
        total += dropped;
    }
    if (is_fine && comparison.other_cpu.length > 0) {
        diagnostics_warn(MISTAKE_CHANGED_CPU,
                         "CPU features differ (%s); rerunning %" PRIu64 " stored %s of '%s'",
                         text_of(&comparison.other_cpu), total, total == 1 ? "run" : "runs",
                         plan->name);
    } else if (is_fine && comparison.changed.length > 0) {
        diagnostics_warn(
            MISTAKE_CHANGED_INPUT, "'%s' has changed; rerunning %" PRIu64 " stored %s of '%s'",
            text_of(&comparison.changed), total, total == 1 ? "run" : "runs", plan->name);
    }
    comparison_release(&comparison);
    return is_fine;
}

bool inputs_are_stale(const struct run_spec *spec, const struct run_result *result)
{
    struct comparison comparison = {.paths = spec_paths_of(spec)};
    struct result_input input;
    bool is_stale = false;
    comparison_init(&comparison);
    for (uint32_t at = 0; !is_stale && result_next_input(result, &at, &input);) {
        is_stale = has_changed(&comparison, &input);
    }
    comparison_release(&comparison);
    return is_stale;
}

bool inputs_have_changed(struct results *results, const struct run_spec *spec, int64_t run_id,
                         bool *have_changed, struct err *err)
{
    struct comparison comparison = {.paths = spec_paths_of(spec)};
    comparison_init(&comparison);
    const bool is_fine = input_rows_test(
        results, run_id, &(struct input_test){has_changed, &comparison}, have_changed, err);
    comparison_release(&comparison);
    return is_fine;
}

bool inputs_compare_cpu_features(struct results *results, int64_t run_id, struct text *difference,
                                 struct err *err)
{
    bool differs = false;
    return input_rows_test(results, run_id, &(struct input_test){has_other_cpu, difference},
                           &differs, err);
}

static bool adopt_cpu(void *, const struct result_input *input)
{
    if (strcmp(input->path, INPUT_CPU_FEATURES) == 0) {
        virtual_cpu_adopt(input->state);
    }
    return false;
}

bool inputs_adopt_cpu(struct results *results, int64_t run_id, struct err *err)
{
    bool differs = false;
    return input_rows_test(results, run_id, &(struct input_test){adopt_cpu, NULL}, &differs, err);
}
