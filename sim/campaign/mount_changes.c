/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Results have only the digest of a mount. The files that differ are therefore looked for on this
 * machine, by the time of their last change. */
#include "sim/campaign/mount_changes.h"

#include "analysis/results/results.h"
#include "sim/base/mistakes.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

#include <fts.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define FILES_SHOWN 5

struct input {
    int64_t cell;
    const char *group;
    const char *kind; /* "image" or "mount" */
    const char *name; /* of the image, or the mount's path in the container */
    const char *digest;
    const char *started_at; /* of the shard */
};

struct listing {
    struct arena *arena;
    struct vec inputs; /* struct input */
};

static bool take_input(void *context, const struct results_row *row)
{
    struct listing *listing = context;
    struct arena *arena = listing->arena;
    const struct results_value *values = row->values;
    vec_append(
        &listing->inputs,
        &(struct input){values[0].integer, arena_strdup(arena, values[1].text),
                        arena_strdup(arena, values[2].text), arena_strdup(arena, values[3].text),
                        arena_strdup(arena, values[4].text), arena_strdup(arena, values[5].text)});
    return true;
}

/* A file that cannot be read has no inputs. */
static struct vec inputs_of(const char *path, struct arena *arena)
{
    static const char sql[] =
        "SELECT o.ord, group_name, kind, name, digest, (SELECT started_at FROM shard ORDER BY "
        "shard_id DESC LIMIT 1) FROM outcome_cell o JOIN cell_image i USING(cell_id) ORDER BY "
        "o.ord, i.ord";
    struct listing listing = {.arena = arena};
    struct err ignored = {0};
    vec_init(&listing.inputs, sizeof(struct input), UINT32_MAX);
    struct results *results = results_open(path, RESULTS_READ, &ignored);
    if (results != NULL) {
        (void)results_query(results, sql, NULL, 0, take_input, &listing, &ignored);
    }
    results_close(results, NULL); /* nothing was written */
    return listing.inputs;
}

/* The host's path of a mount, or NULL. */
static const char *source_of(const struct plan *plan, const struct input *mount)
{
    if (mount->cell < 0 || mount->cell >= plan->cell_count) {
        return NULL;
    }
    for (struct spec_parts at = {.spec = &plan->cells[mount->cell].spec}; spec_next_part(&at);) {
        const char *source = spec_find_entry(spec_program_of(at.part)->mounts, mount->name);
        if (source != NULL && strcmp(at.part->name, mount->group) == 0) {
            return strchr(source, '/'); /* after "shared:" */
        }
    }
    return NULL;
}

static int compare_names(const FTSENT **left, const FTSENT **right)
{
    return strcmp((*left)->fts_name, (*right)->fts_name);
}

/* True for the files that the merge has just created (folder.h). */
static bool is_of_merge(const char *name)
{
    return strcmp(name, ".lock") == 0 || text_glob("results.sqlite*", name);
}

/* A sentence that names the files below `source` that have changed since then, or "". */
static const char *list_changes(const char *source, const char *since, struct arena *arena)
{
    struct tm parts = {0};
    char *const roots[] = {arena_strdup(arena, source), NULL};
    FTS *walk = strptime(since, "%Y-%m-%dT%H:%M:%SZ", &parts) != NULL
                    ? fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, compare_names)
                    : NULL;
    if (walk == NULL) {
        return "";
    }
    const time_t start = timegm(&parts);
    const char *names = "";
    uint32_t count = 0;
    for (FTSENT *file = fts_read(walk); file != NULL; file = fts_read(walk)) {
        if (file->fts_info == FTS_D && file->fts_level > 0 &&
            access(arena_printf(arena, "%s/results.sqlite", file->fts_path), F_OK) == 0) {
            (void)fts_set(walk, file, FTS_SKIP); /* mounts leave results out */
        } else if (file->fts_info == FTS_F && file->fts_statp->st_mtim.tv_sec >= start &&
                   !is_of_merge(file->fts_name) && count++ < FILES_SHOWN) {
            const char *name = file->fts_level > 0 ? file->fts_path + strlen(source) : source;
            names = arena_printf(arena, "%s%s'%.80s'", names, count > 1 ? ", " : "",
                                 arena_one_line(arena, name + (*name == '/' && name != source)));
        }
    }
    (void)fts_close(walk);
    return count == 0 ? ""
                      : arena_printf(arena, " Changed here since the earlier shard began: %s%s.",
                                     names, count > FILES_SHOWN ? ", and more" : "");
}

static void report(const struct plan *plan, const struct input *one, const struct input *two,
                   struct arena *arena, struct err *err)
{
    if (strcmp(one->kind, "mount") != 0) {
        err_input(err, MISTAKE_DIFFERENT_CAMPAIGN,
                  "the image '%.200s' of '%s' differs. Give every shard the same image", one->name,
                  one->group);
        return;
    }
    const char *source = source_of(plan, one);
    const char *since = (strcmp(one->started_at, two->started_at) < 0 ? one : two)->started_at;
    err_input(err, MISTAKE_DIFFERENT_CAMPAIGN,
              "the files in the mount '%.150s%s%.100s' of '%s' differ.%s Every file of a mount "
              "counts, even if no program reads it. Keep logs and other output outside the mount",
              source != NULL ? source : "", source != NULL ? ":" : "", one->name, one->group,
              source != NULL ? list_changes(source, since, arena) : "");
}

void mount_changes_explain(const struct plan *plan, const char *first, const char *other,
                           struct err *err)
{
    struct arena arena;
    arena_init(&arena);
    struct vec ones = inputs_of(first, &arena);
    struct vec others = inputs_of(other, &arena);
    for (uint32_t i = 0; i < ones.count && i < others.count; i++) {
        const struct input *one = vec_at(&ones, i);
        const struct input *two = vec_at(&others, i);
        if (strcmp(one->group, two->group) != 0 || strcmp(one->name, two->name) != 0) {
            break; /* the scenarios differ */
        }
        if (strcmp(one->digest, two->digest) != 0) {
            report(plan, one, two, &arena, err);
            err_wrap(err, "cannot merge '%s' with '%s'", other, first);
            break;
        }
    }
    vec_release(&others);
    vec_release(&ones);
    arena_release(&arena);
}
