/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A package is listed only if one of its files that the run has read has changed. Only programs
 * depend on the CPU's features, the kernel and the directory. */
#include "sim/campaign/differences.h"

#include "analysis/results/input_rows.h"
#include "analysis/results/software_rows.h"
#include "analysis/outcome/asked.h"
#include "sim/base/architecture.h"
#include "sim/campaign/identity.h"
#include "sim/campaign/software.h"
#include "sim/core/engine.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/cpu_features.h"
#include "sim/worker/software/host_cpu.h"
#include "sim/worker/software/inputs.h"
#include "sim/worker/machine.h"
#include "sim/worker/software/packages.h"
#include "sim/worker/software/programs.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define GENERATED_CPUID "cpuid in generated code"

/* A changed input, or a program that the scenario names, as it was stored. */
struct stored_file {
    const char *name;
    struct package_file then;
    const char *change; /* an input's "changed", "missing" or "present"; NULL: a named program */
};

struct search {
    const struct run_spec *spec;
    struct arena *arena;
    struct vec *differences;
    struct vec files;               /* struct stored_file */
    struct vec programs;            /* struct named_program */
    struct map hashes;              /* for inputs_state */
    const char *directory;          /* directory of the scenario file */
    const char *stored_directory;   /* the same for the stored run; NULL: unknown */
    const char *recorded_directory; /* the same, if the results have recorded it */
};

const char *differences_kind_name(enum difference_kind kind)
{
    static const char *const names[] = {
        "architecture", "scenario", "squall",  "model",     "program",    "image",
        "mount",        "code",     "package", "file",      "cpu",        "recording",
        "kernel",       "host-cpu", "glibc",   "directory", "instruction"};
    static_assert(ARRAY_COUNT(names) == DIFFERENCE_KIND_COUNT, "a name for each kind");
    return names[kind];
}

/* Adds it, unless the two sides are equal or it is listed already. */
static void add(struct search *search, struct difference difference)
{
    for (uint32_t i = 0; i < search->differences->count; i++) {
        const struct difference *known = vec_at(search->differences, i);
        if (known->kind == difference.kind && strcmp(known->name, difference.name) == 0) {
            return;
        }
    }
    if (strcmp(difference.stored, difference.current) != 0) {
        difference.name = arena_strdup(search->arena, difference.name);
        difference.stored = arena_strdup(search->arena, difference.stored);
        difference.package = difference.package != NULL ? difference.package : "";
        vec_append(search->differences, &difference);
    }
}

/* Builds of one release should give the same runs, unless their engine versions differ. */
static void compare_squall(struct search *search, const char *version, bool has_other_engine)
{
    add(search, (struct difference){DIFFERENCE_SQUALL, "squall", version, build_version(), "",
                                    !has_other_engine && text_glob(SQUALL_VERSION " *", version)});
}

/* The row has the version of the build that made the run, and the engine's number or 0. */
static bool compare_build(void *context, const struct results_row *row)
{
    struct search *search = context;
    const int64_t engine = row->values[1].integer;
    compare_squall(search, row->values[0].text,
                   engine != 0 && engine != ENGINE_NUMBER && !asked_is_estimate(search->spec));
    return true;
}

/* model, its version */
static bool compare_model(void *context, const struct results_row *row)
{
    struct search *search = context;
    const struct results_value *values = row->values;
    for (uint32_t i = 0; i < search->spec->group_count; i++) {
        const struct sq_model *model = search->spec->groups[i].model;
        if (strcmp(model->name, values[0].text) == 0) {
            add(search, (struct difference){DIFFERENCE_MODEL, model->name, values[1].text,
                                            model->version, "", false});
        }
    }
    return true;
}

static void add_instruction(struct search *search, const char *name)
{
    add(search,
        (struct difference){DIFFERENCE_INSTRUCTION, name, "that host", "this host", "", true});
}

/* `stored` is "" if the condition was not recorded. */
static void compare_condition(struct search *search, enum difference_kind kind, const char *stored)
{
    const bool has_programs = catalog_runs_programs(search->spec);
    const char *name = differences_kind_name(kind);
    const char *current = kind == DIFFERENCE_DIRECTORY ? search->directory
                                                       : software_host_version(name, search->arena);
    if (kind == DIFFERENCE_DIRECTORY && stored[0] != '\0') {
        search->recorded_directory = arena_strdup(search->arena, stored);
    }
    if (kind == DIFFERENCE_HOST_CPU && has_programs && text_glob("*" HOST_CPU_UNTRAPPED, stored)) {
        add_instruction(search, GENERATED_CPUID);
    }
    if (stored[0] != '\0' && current != NULL &&
        (has_programs || (kind != DIFFERENCE_KERNEL && kind != DIFFERENCE_DIRECTORY))) {
        add(search, (struct difference){kind, name, stored, current, "",
                                        kind != DIFFERENCE_ARCHITECTURE || !has_programs});
    }
}

/* name, version. Earlier releases have the architecture only as the last word of the kernel. */
static bool compare_host(void *context, const struct results_row *row)
{
    static const enum difference_kind kinds[] = {DIFFERENCE_ARCHITECTURE, DIFFERENCE_KERNEL,
                                                 DIFFERENCE_HOST_CPU, DIFFERENCE_GLIBC,
                                                 DIFFERENCE_DIRECTORY};
    struct search *search = context;
    const char *name = row->values[0].text;
    const char *stored = row->values[1].text;
    for (uint32_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (strcmp(name, differences_kind_name(kinds[i])) == 0) {
            compare_condition(search, kinds[i], stored);
        }
    }
    const char *space = strcmp(name, "kernel") == 0 ? strrchr(stored, ' ') : NULL;
    const struct architecture *architecture = space != NULL ? architecture_find(space + 1) : NULL;
    if (architecture != NULL) {
        compare_condition(search, DIFFERENCE_ARCHITECTURE, architecture->name);
    }
    return true;
}

void differences_add_note(const char *subject, struct arena *arena, struct vec *differences)
{
    if (text_glob("cpuid in *", subject) || text_glob("rdrand or rdseed in *", subject) ||
        text_glob("mrs of * in *", subject)) {
        add_instruction(&(struct search){.arena = arena, .differences = differences}, subject);
    }
}

void differences_add_exposure(const struct run_spec *spec, struct arena *arena,
                              struct vec *differences)
{
    struct search search = {.arena = arena, .differences = differences};
    if (!catalog_runs_programs(spec)) {
        return;
    }
    if ((cpu_features_of_run(spec) & VIRTUAL_CPU) == 0) {
        add_instruction(&search, "any query of the CPU with cpuModel: host");
    } else if (host_cpu_exposes_cpuid()) {
        add_instruction(&search, GENERATED_CPUID);
    }
}

/* subject */
static bool take_note(void *context, const struct results_row *row)
{
    struct search *search = context;
    differences_add_note(row->values[0].text, search->arena, search->differences);
    return true;
}

static void compare_cpu(struct search *search, uint64_t stored)
{
    const uint64_t host = cpu_features_of_run(search->spec);
    for (uint32_t bit = 0; cpu_features_name(bit) != NULL; bit++) {
        add(search, (struct difference){DIFFERENCE_CPU, cpu_features_name(bit),
                                        (stored >> bit & 1) != 0 ? "present" : "missing",
                                        (host >> bit & 1) != 0 ? "present" : "missing", "", false});
    }
}

/* `values`: name, real_path, package, version */
static void add_file(struct search *search, const struct results_value *values, const char *path,
                     const char *change)
{
    struct arena *arena = search->arena;
    vec_append(&search->files,
               &(struct stored_file){
                   arena_strdup(arena, values[0].text),
                   {arena_strdup(arena, path), arena_strdup(arena, values[1].text),
                    arena_strdup(arena, values[2].text), arena_strdup(arena, values[3].text)},
                   change});
}

/* The rest of a path after the directory, from its slash; NULL: the path is elsewhere. */
static const char *below(const char *directory, const char *path)
{
    const size_t length = strlen(directory);
    return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0')
               ? path + length
               : NULL;
}

/* If a list option of the group names the stored path relative to the scenario file, this returns
 * the scenario's directory at that time. Else it returns NULL. */
static const char *find_directory(struct search *search, const struct spec_group *group,
                                  const char *path)
{
    for (uint32_t i = 0; i < group->model->option_count; i++) {
        const bool is_list = group->model->options[i].type == SQ_OPTION_LIST;
        const char *word = NULL;
        for (uint32_t k = 0; is_list && (word = spec_option_text(group, i, k)) != NULL; k++) {
            /* The path of a missing file stays relative. */
            const char *rest = below(word[0] == '.' ? "." : search->directory, word);
            if (rest != NULL && rest[0] == '/' && strlen(path) > strlen(rest) &&
                strcmp(path + strlen(path) - strlen(rest), rest) == 0) {
                return arena_strndup(search->arena, path, strlen(path) - strlen(rest));
            }
        }
    }
    return NULL;
}

/* The row has one column, the path. A checkout on a laptop has another directory than in CI, and
 * the results of squall 0.4.0 have no fixed paths. */
static bool locate_scenario(void *context, const struct results_row *row)
{
    struct search *search = context;
    for (struct spec_parts at = {.spec = search->spec}; spec_next_part(&at);) {
        const char *found = find_directory(search, at.part, row->values[0].text);
        if (found != NULL &&
            (search->stored_directory == NULL || strcmp(found, search->directory) == 0)) {
            search->stored_directory = found;
        }
    }
    return true;
}

/* path, real_path, package, version, kind, state */
static bool compare_input(void *context, const struct results_row *row)
{
    struct search *search = context;
    const struct results_value *values = row->values;
    const uint64_t stored = (uint64_t)values[5].integer;
    if (strcmp(values[0].text, INPUT_CPU_FEATURES) == 0) {
        compare_cpu(search, stored);
        return true;
    }
    const struct spec_paths *paths = spec_paths_of(search->spec);
    const bool is_fixed = fixed_path_split(values[0].text).rest != NULL;
    const char *rest = search->stored_directory != NULL && !is_fixed
                           ? below(search->stored_directory, values[0].text)
                           : NULL;
    const char *path = rest != NULL ? arena_printf(search->arena, "%s%s", search->directory, rest)
                                    : values[0].text;
    const struct result_input input = {
        .kind = input_rows_kind(values[4].text), .state = stored, .path = path};
    if (!inputs_seem_same(&search->hashes, paths, &input)) {
        const uint64_t current = inputs_state(&search->hashes, paths, input.kind, path, NULL);
        char room[PATH_MAX];
        add_file(search, values, arena_strdup(search->arena, spec_paths_locate(paths, path, room)),
                 inputs_is_missing(current) == inputs_is_missing(stored) ? "changed"
                 : inputs_is_missing(current)                            ? "missing"
                                                                         : "present");
    }
    return true;
}

/* The row has the columns name, real_path, package and version. Groups can have different programs
 * of the same name, so an unchanged one is preferred. */
static bool take_program(void *context, const struct results_row *row)
{
    struct search *search = context;
    const char *path = NULL;
    for (uint32_t i = 0; i < search->programs.count; i++) {
        const struct named_program *program = vec_at(&search->programs, i);
        if (strcmp(program->name, row->values[0].text) == 0 &&
            (path == NULL || strcmp(program->path, row->values[1].text) == 0)) {
            path = program->path;
        }
    }
    if (path != NULL) {
        add_file(search, row->values, path, NULL);
    }
    return true;
}

static const char *describe_program(const struct package_file *file, struct arena *arena)
{
    return file->package[0] == '\0'
               ? file->real_path
               : arena_printf(arena, "%s (%s %s)", file->real_path, file->package, file->version);
}

/* True if a program has moved with the checkout. */
static bool has_moved(const struct search *search, const char *then, const char *now)
{
    if (search->recorded_directory == NULL) {
        return false;
    }
    const struct fixed_place before = fixed_path_place(search->recorded_directory, then);
    const struct fixed_place after = fixed_path_place(search->directory, now);
    return before.rest != NULL && after.rest != NULL && before.level == after.level &&
           strcmp(before.rest, after.rest) == 0;
}

static void compare_file(struct search *search, const struct stored_file *file,
                         const struct package_file *now)
{
    const struct package_file *then = &file->then;
    if (file->change == NULL) {
        if (strcmp(then->real_path, now->real_path) != 0 &&
            !has_moved(search, then->real_path, now->real_path)) {
            add(search, (struct difference){DIFFERENCE_PROGRAM, file->name,
                                            describe_program(then, search->arena),
                                            describe_program(now, search->arena), "", false});
        }
        return;
    }
    const bool is_upgraded =
        then->package[0] != '\0' && now->package[0] != '\0' &&
        (strcmp(then->package, now->package) != 0 || strcmp(then->version, now->version) != 0);
    if (is_upgraded) {
        add(search, (struct difference){
                        DIFFERENCE_PACKAGE, then->package, then->version,
                        strcmp(then->package, now->package) == 0
                            ? now->version
                            : arena_printf(search->arena, "%s %s", now->package, now->version),
                        "", false});
    }
    add(search, (struct difference){DIFFERENCE_FILE, then->path,
                                    strcmp(file->change, "present") == 0 ? "missing" : "present",
                                    file->change, then->package, false});
}

static void compare_files(struct search *search)
{
    const struct stored_file *files = search->files.items;
    struct package_file *now = arena_alloc_array(search->arena, search->files.count, sizeof(*now));
    for (uint32_t i = 0; i < search->files.count; i++) {
        now[i].path = files[i].then.path;
    }
    packages_find(now, search->files.count, search->arena);
    for (uint32_t i = 0; i < search->files.count; i++) {
        compare_file(search, &files[i], &now[i]);
    }
}

/* hash of the code. It covers squall's part of a node too, so any file or version explains it. */
static bool compare_code(void *context, const struct results_row *row)
{
    struct search *search = context;
    const bool has_programs = catalog_runs_programs(search->spec);
    char hex[IDENTITY_HASH_SIZE];
    for (uint32_t i = 0; i < search->differences->count; i++) {
        const enum difference_kind kind =
            ((const struct difference *)vec_at(search->differences, i))->kind;
        if (kind == DIFFERENCE_MODEL || kind == DIFFERENCE_PROGRAM || kind == DIFFERENCE_FILE ||
            kind == DIFFERENCE_IMAGE || kind == DIFFERENCE_MOUNT ||
            (kind == DIFFERENCE_SQUALL && has_programs)) {
            return false;
        }
    }
    identity_code(search->spec, hex);
    add(search, (struct difference){DIFFERENCE_CODE, "code under test", row->values[0].text,
                                    arena_strdup(search->arena, hex), "", false});
    return false;
}

/* group, kind, name, digest. A group has one image, whose name may have changed. */
static bool compare_image(void *context, const struct results_row *row)
{
    struct search *search = context;
    const struct results_value *values = row->values;
    const bool is_mount = strcmp(values[1].text, "mount") == 0;
    struct vec images;
    vec_init(&images, sizeof(struct software_image), UINT32_MAX);
    programs_list_images(search->spec, &images);
    for (uint32_t i = 0; i < images.count; i++) {
        const struct software_image *image = vec_at(&images, i);
        if (strcmp(image->group, values[0].text) == 0 && strcmp(image->kind, values[1].text) == 0 &&
            (!is_mount || strcmp(image->name, values[2].text) == 0)) {
            add(search, (struct difference){is_mount ? DIFFERENCE_MOUNT : DIFFERENCE_IMAGE,
                                            is_mount ? arena_printf(search->arena, "%s:%s",
                                                                    image->group, image->name)
                                                     : image->name,
                                            values[3].text, image->digest, "", false});
        }
    }
    vec_release(&images);
    return true;
}

bool differences_find_images(struct results *results, int64_t run_id, const struct run_spec *spec,
                             struct arena *arena, struct vec *differences, struct err *err)
{
    const char *const parameters[] = {arena_printf(arena, "%" PRId64, run_id)};
    struct search search = {.spec = spec, .arena = arena, .differences = differences};
    return results_query(results,
                         "SELECT group_name, kind, name, digest FROM run JOIN cell_image "
                         "USING(cell_id) WHERE run_id=CAST(?1 AS INTEGER) ORDER BY kind, ord",
                         parameters, 1, compare_image, &search, err);
}

/* Files without a package come first: they are the user's own. */
static int compare_differences(const void *left, const void *right)
{
    const struct difference *one = left;
    const struct difference *other = right;
    return one->kind != other->kind ? (int)one->kind - (int)other->kind
                                    : (one->package[0] != '\0') - (other->package[0] != '\0');
}

/* All files, packages and CPU features differ for the programs of another architecture. */
static void finish(struct vec *differences)
{
    vec_sort(differences, compare_differences);
    const struct difference *first = differences->items;
    if (differences->count > 0 && first->kind == DIFFERENCE_ARCHITECTURE && !first->is_candidate) {
        differences->count = 1;
    }
}

void differences_find_in_bundle(const struct run_bundle *bundle, const struct run_spec *spec,
                                struct arena *arena, struct vec *differences)
{
    struct search search = {.spec = spec, .arena = arena, .differences = differences};
    compare_squall(&search, bundle->version, bundle->engine != ENGINE_NUMBER);
    compare_condition(&search, DIFFERENCE_ARCHITECTURE, bundle->architecture);
    compare_condition(&search, DIFFERENCE_KERNEL, bundle->kernel);
    compare_condition(&search, DIFFERENCE_HOST_CPU, bundle->host_cpu);
    compare_condition(&search, DIFFERENCE_GLIBC, bundle->glibc);
    if (catalog_runs_programs(spec)) {
        compare_cpu(&search, bundle->cpu_features);
    }
    finish(differences);
}

bool differences_find(struct results *results, int64_t run_id, const struct run_spec *spec,
                      struct arena *arena, struct vec *differences, struct err *err)
{
#define OF_RUN " WHERE run_id=CAST(?1 AS INTEGER)"
    static const struct {
        const char *sql;
        bool (*on_row)(void *context, const struct results_row *row);
    } queries[] = {
        {"SELECT m.key, m.value FROM run JOIN cell USING(cell_id) JOIN build b USING(build_id) "
         "JOIN json_each(b.models) m" OF_RUN,
         compare_model},
        {"SELECT name, version FROM run_cost JOIN shard_host USING(shard_id)" OF_RUN, compare_host},
        {"SELECT subject FROM note" OF_RUN " ORDER BY ord", take_note},
        {"SELECT name, real_path, package, version FROM run JOIN cell_program USING(cell_id)" OF_RUN
         " AND named ORDER BY ord",
         take_program},
        {"SELECT path FROM run_input JOIN input USING(set_id)" OF_RUN " ORDER BY path",
         locate_scenario},
        {"SELECT i.path, p.real_path, p.package, p.version, i.kind, i.state FROM run_input JOIN "
         "input i USING(set_id) LEFT JOIN input_package p USING(path, state)" OF_RUN
         " ORDER BY i.path",
         compare_input},
    };
    /* A cell shows the newest build that has reused its runs, which may not have made this one. */
    static const char build_sql[] =
        "SELECT b.version, (SELECT engine FROM cell_identity i WHERE i.cell_id=c.cell_id) FROM run "
        "JOIN cell c USING(cell_id) JOIN build b ON b.build_id IN (c.build_id, (SELECT build_id "
        "FROM run_cost k JOIN shard_plan USING(shard_id) WHERE k.run_id=run.run_id))" OF_RUN;
    static const char code_sql[] = "SELECT code FROM run JOIN cell_identity USING(cell_id)" OF_RUN;
#undef OF_RUN
    const char *const parameters[] = {arena_printf(arena, "%" PRId64, run_id)};
    struct search search = {.spec = spec, .arena = arena, .differences = differences};
    search.directory = software_directory(spec, arena);
    vec_init(&search.files, sizeof(struct stored_file), UINT32_MAX);
    vec_init(&search.programs, sizeof(struct named_program), UINT32_MAX);
    map_init(&search.hashes);
    programs_list(spec, &search.programs, arena);
    bool is_fine = results_query(results, build_sql, parameters, 1, compare_build, &search, err);
    for (uint32_t i = 0; i < ARRAY_COUNT(queries) && is_fine; i++) {
        is_fine =
            results_query(results, queries[i].sql, parameters, 1, queries[i].on_row, &search, err);
    }
    compare_files(&search);
    is_fine = is_fine && differences_find_images(results, run_id, spec, arena, differences, err);
    is_fine =
        is_fine && results_query(results, code_sql, parameters, 1, compare_code, &search, err);
    finish(differences);
    map_release(&search.hashes);
    vec_release(&search.programs);
    vec_release(&search.files);
    return is_fine;
}
