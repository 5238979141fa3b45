/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The inputs of the runs show which programs and libraries were used, including those that scripts
 * start. A campaign begins by deleting the runs with changed inputs. An input that has not changed
 * since then therefore has its stored state, and need not be read again. */
#include "sim/campaign/software.h"

#include "analysis/results/software_rows.h"
#include "models/models.h"
#include "sim/base/architecture.h"
#include "sim/base/diagnostics.h"
#include "sim/base/host_view.h"
#include "sim/base/mistakes.h"
#include "sim/spec/program_paths.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/packages.h"
#include "sim/worker/software/host_cpu.h"
#include "sim/worker/software/programs.h"

#include <gnu/libc-version.h>
#include <inttypes.h>
#include <libgen.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

const char *software_host_version(const char *name, struct arena *arena)
{
    struct utsname host;
    if (strcmp(name, "kernel") == 0 && uname(&host) == 0) {
        return arena_printf(arena, "%s %s %s", host.sysname, host.release, host.machine);
    }
    return strcmp(name, "architecture") == 0 ? architecture_own()->name
           : strcmp(name, "host-cpu") == 0   ? host_cpu_read(arena)
           : strcmp(name, "glibc") == 0      ? gnu_get_libc_version()
           : strcmp(name, "sqlite") == 0     ? software_rows_sqlite_version()
                                             : NULL;
}

const char *software_directory(const struct run_spec *spec, struct arena *arena)
{
    char path[PATH_MAX];
    if (spec->paths != NULL) {
        return spec->paths->directory;
    }
    const char *directory = dirname(arena_strdup(arena, spec->file));
    return realpath(directory, path) != NULL ? arena_strdup(arena, path) : directory;
}

bool software_record_host(struct results *results, int64_t shard_id, const struct plan *plan,
                          struct err *err)
{
    static const char *const names[] = {"kernel", "glibc", "sqlite", "architecture", "host-cpu"};
    struct arena arena;
    bool is_fine = true;
    arena_init(&arena);
    for (uint32_t i = 0; i < ARRAY_COUNT(names) && is_fine; i++) {
        const char *version = software_host_version(names[i], &arena);
        is_fine =
            version == NULL || software_rows_add_host(results, shard_id, names[i], version, err);
    }
    /* The files of a bundle keep their paths. */
    if (is_fine && plan->cell_count > 0 && !host_view_is_rooted()) {
        is_fine = software_rows_add_host(results, shard_id, "directory",
                                         software_directory(&plan->cells[0].spec, &arena), err);
    }
    arena_release(&arena);
    return is_fine;
}

/* -------------------------------------------------------------------------------------- images */

/* group, kind, name */
static bool warn_of_image(void *context, const struct results_row *row)
{
    bool *has_warned = context;
    diagnostics_warn(MISTAKE_CHANGED_IMAGE,
                     "the %s '%s' of '%s' has changed, so the stored runs are not reused",
                     row->values[1].text, row->values[2].text, row->values[0].text);
    *has_warned = true;
    return false;
}

bool software_record_images(struct results *results, const struct run_spec *spec, int64_t cell_id,
                            struct err *err)
{
    static const char changed_sql[] =
        "SELECT group_name, kind, name FROM cell_image new JOIN cell c USING(cell_id) WHERE "
        "cell_id=CAST(?1 AS INTEGER) AND NOT EXISTS (SELECT 1 FROM run WHERE run.cell_id="
        "c.cell_id) AND (SELECT min(old.digest<>new.digest) FROM cell_image old JOIN cell o "
        "USING(cell_id) WHERE o.label=c.label AND (old.group_name, old.kind, old.name)="
        "(new.group_name, new.kind, new.name) AND EXISTS (SELECT 1 FROM run WHERE run.cell_id="
        "o.cell_id)) ORDER BY ord";
    static bool has_warned;
    struct vec images;
    char id[24];
    bool is_fine = true;
    vec_init(&images, sizeof(struct software_image), UINT32_MAX);
    programs_list_images(spec, &images);
    for (uint32_t i = 0; i < images.count && is_fine; i++) {
        is_fine = software_rows_set_image(results, cell_id, vec_at(&images, i), i, err);
    }
    if (is_fine && images.count > 0 && !has_warned) {
        (void)snprintf(id, sizeof(id), "%" PRId64, cell_id);
        is_fine = results_query(results, changed_sql, (const char *const[]){id}, 1, warn_of_image,
                                &has_warned, err);
    }
    vec_release(&images);
    return is_fine;
}

/* ------------------------------------------------------------------------------------ programs */

struct recording {
    struct arena arena;
    const struct timespec *began;
    const struct spec_paths *paths; /* of the cells with programs */
    struct vec inputs;              /* struct software_input */
    struct vec programs;            /* struct named_program, of all cells in order */
    uint32_t *ends;                 /* for each cell: the end of its part of `programs` */
    struct package_file *files;     /* for `inputs`, and then for `programs` */
    struct vec rows;                /* struct software_program, of one cell */
};

static const char *kind_of(const char *path, const struct stat *status)
{
    const char *name = strrchr(path, '/');
    if (!S_ISREG(status->st_mode) || text_glob("*.py", name)) {
        return "file"; /* many modules of Python's library are executable */
    }
    return text_glob("*.so", name) || text_glob("*.so.*", name) ? "library"
           : (status->st_mode & S_IXUSR) != 0                   ? "program"
                                                                : "file";
}

/* path, state */
static bool take_input(void *context, const struct results_row *row)
{
    struct recording *recording = context;
    const struct timespec *began = recording->began;
    char room[PATH_MAX];
    const char *name = row->values[0].text;
    const char *path = spec_paths_locate(recording->paths, name, room);
    struct stat status;
    if (path[0] == '/' && stat(path, &status) == 0 &&
        (status.st_ctim.tv_sec != began->tv_sec ? status.st_ctim.tv_sec < began->tv_sec
                                                : status.st_ctim.tv_nsec <= began->tv_nsec)) {
        vec_append(&recording->inputs,
                   &(struct software_input){.path = arena_strdup(&recording->arena, name),
                                            .state = row->values[1].integer,
                                            .kind = kind_of(path, &status)});
    }
    return true;
}

static bool list_files(struct recording *recording, struct results *results,
                       const struct plan *plan, const int64_t *cell_ids, struct err *err)
{
    struct text sql;
    struct vec programs;
    text_init(&sql);
    vec_init(&programs, sizeof(struct named_program), UINT32_MAX);
    text_add(&sql, "SELECT DISTINCT path, state FROM input WHERE set_id IN (SELECT set_id FROM run "
                   "JOIN run_input USING(run_id) WHERE cell_id IN (0");
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (cell_ids[i] != 0) {
            text_printf(&sql, ",%" PRId64, cell_ids[i]);
            vec_clear(&programs);
            programs_list(&plan->cells[i].spec, &programs, &recording->arena);
            for (uint32_t k = 0; k < programs.count; k++) {
                vec_append(&recording->programs, vec_at(&programs, k));
            }
        }
        recording->ends[i] = recording->programs.count;
    }
    text_add(&sql, ")) ORDER BY path");
    const bool is_fine = results_query(results, text_of(&sql), NULL, 0, take_input, recording, err);
    vec_release(&programs);
    text_release(&sql);
    return is_fine;
}

static void find_packages(struct recording *recording)
{
    const struct software_input *inputs = recording->inputs.items;
    const struct named_program *programs = recording->programs.items;
    const uint32_t first = recording->inputs.count;
    const uint32_t count = first + recording->programs.count;
    recording->files = arena_alloc_array(&recording->arena, count, sizeof(*recording->files));
    for (uint32_t i = 0; i < count; i++) {
        char room[PATH_MAX];
        const char *path = i < first ? inputs[i].path : programs[i - first].path;
        recording->files[i].path =
            arena_strdup(&recording->arena, spec_paths_locate(recording->paths, path, room));
    }
    packages_find(recording->files, count, &recording->arena);
}

static struct software_file file_at(const struct recording *recording, uint32_t index)
{
    const struct package_file *file = &recording->files[index];
    return (struct software_file){file->real_path, file->package, file->version};
}

static bool record_inputs(struct recording *recording, struct results *results, struct err *err)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < recording->inputs.count && is_fine; i++) {
        struct software_input *input = vec_at(&recording->inputs, i);
        input->file = file_at(recording, i);
        if (input->file.package[0] != '\0' || strcmp(input->kind, "file") != 0) {
            is_fine = software_rows_set_input(results, input, err);
        }
    }
    return is_fine;
}

/* path, real_path, package, version */
static bool take_looked_up(void *context, const struct results_row *row)
{
    struct recording *recording = context;
    struct arena *arena = &recording->arena;
    const struct results_value *values = row->values;
    const struct software_program program = {
        .name = arena_strdup(arena, strrchr(values[0].text, '/') + 1),
        .other = programs_find_other(values[0].text, arena),
        .file = {arena_strdup(arena, values[1].text), arena_strdup(arena, values[2].text),
                 arena_strdup(arena, values[3].text)}};
    for (uint32_t i = 0; i < recording->rows.count; i++) {
        const struct software_program *known = vec_at(&recording->rows, i);
        if (strcmp(known->name, program.name) == 0) {
            return true;
        }
    }
    vec_append(&recording->rows, &program);
    return true;
}

/* A script has searched the system directories for a program if it has tried the first of them.
 * Of several programs with that name, such as a wrapper and its target, it has found the first. */
static bool list_looked_up(struct recording *recording, struct results *results, int64_t cell_id,
                           struct err *err)
{
    static const char sql[] =
        "WITH used AS MATERIALIZED (SELECT DISTINCT path, state FROM input WHERE set_id IN (SELECT "
        "set_id FROM run JOIN run_input USING(run_id) WHERE cell_id=CAST(?1 AS INTEGER))) "
        "SELECT p.path, p.real_path, p.package, p.version FROM used JOIN input_package p "
        "USING(path, state) JOIN used tried ON tried.path GLOB ?2||'/*' AND substr(p.path, "
        "length(?2)-length(tried.path))=substr(tried.path, length(?2)+1) WHERE p.kind='program' "
        "ORDER BY ifnull(nullif(instr(':'||?3||':', ':'||substr(p.path, 1, length(p.path)+"
        "length(?2)-length(tried.path))||':'), 0), length(?3)), p.path";
    const char *const parameters[] = {
        arena_printf(&recording->arena, "%" PRId64, cell_id),
        arena_strndup(&recording->arena, MODELS_SYSTEM_PATH, strcspn(MODELS_SYSTEM_PATH, ":")),
        MODELS_SYSTEM_PATH};
    return results_query(results, sql, parameters, 3, take_looked_up, recording, err);
}

static bool record_cell(struct recording *recording, struct results *results, uint32_t cell,
                        int64_t cell_id, struct err *err)
{
    struct vec *rows = &recording->rows;
    vec_clear(rows);
    for (uint32_t i = cell > 0 ? recording->ends[cell - 1] : 0; i < recording->ends[cell]; i++) {
        const struct named_program *program = vec_at(&recording->programs, i);
        const char *other =
            program->is_selected ? "" : programs_find_other(program->path, &recording->arena);
        vec_append(rows,
                   &(struct software_program){program->name, true, other,
                                              file_at(recording, recording->inputs.count + i)});
    }
    return list_looked_up(recording, results, cell_id, err) &&
           software_rows_set_programs(results, cell_id, rows->items, rows->count, err);
}

bool software_record_programs(struct results *results, const struct plan *plan,
                              const int64_t *cell_ids, const struct timespec *began,
                              struct err *err)
{
    struct recording recording = {.began = began};
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        recording.paths = catalog_runs_programs(spec) ? spec_paths_of(spec) : recording.paths;
    }
    if (recording.paths == NULL) {
        return true;
    }
    arena_init(&recording.arena);
    vec_init(&recording.inputs, sizeof(struct software_input), UINT32_MAX);
    vec_init(&recording.programs, sizeof(struct named_program), UINT32_MAX);
    vec_init(&recording.rows, sizeof(struct software_program), UINT32_MAX);
    recording.ends = arena_alloc_array(&recording.arena, plan->cell_count, sizeof(uint32_t));
    bool is_fine = list_files(&recording, results, plan, cell_ids, err);
    find_packages(&recording);
    is_fine = is_fine && record_inputs(&recording, results, err);
    for (uint32_t i = 0; i < plan->cell_count && is_fine; i++) {
        is_fine = cell_ids[i] == 0 || record_cell(&recording, results, i, cell_ids[i], err);
    }
    vec_release(&recording.rows);
    vec_release(&recording.programs);
    vec_release(&recording.inputs);
    arena_release(&recording.arena);
    return is_fine;
}
