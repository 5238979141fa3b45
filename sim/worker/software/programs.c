/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model `process` resolves the names. This file combines the results for all groups. */
#include "sim/worker/software/programs.h"

#include "analysis/results/software_rows.h"
#include "models/models.h"
#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/model.h"
#include "sim/spec/program.h"
#include "sim/spec/versions.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/packages.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PROGRAM_PATH_BYTES_MAX 2048 /* the node's PATH must have room for the other directories */

struct listing {
    struct vec *programs;
    struct arena *arena;
    bool wants_required;
};

static void add_program(void *context, const struct models_program *found)
{
    struct listing *listing = context;
    for (uint32_t i = 0; i < listing->programs->count; i++) {
        const struct named_program *known = vec_at(listing->programs, i);
        if (strcmp(known->name, found->name) == 0 && strcmp(known->path, found->path) == 0) {
            return;
        }
    }
    if ((found->to_install != NULL) == listing->wants_required) {
        vec_append(listing->programs,
                   &(struct named_program){found->name, arena_strdup(listing->arena, found->path),
                                           found->to_install, found->is_selected});
    }
}

void programs_list(const struct run_spec *spec, struct vec *programs, struct arena *arena)
{
    for (uint32_t pass = 0; pass < 2; pass++) {
        struct listing listing = {programs, arena, pass == 0};
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            if (at.part->program != NULL) {
                models_list_programs(at.part->program, add_program, &listing);
            }
        }
    }
}

struct image_listing {
    struct vec *images;
    const char *group;
};

static void add_image(void *context, const struct models_image *image)
{
    const struct image_listing *listing = context;
    vec_append(listing->images,
               &(struct software_image){listing->group, image->is_mount ? "mount" : "image",
                                        image->name, image->digest});
}

void programs_list_images(const struct run_spec *spec, struct vec *images)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (at.part->program != NULL) {
            models_list_images(at.part->program, add_image,
                               &(struct image_listing){images, at.part->name});
        }
    }
}

/* -------------------------------------------------------------------------------------- checks */

static bool provides_program(const char *directory, const struct vec *programs, struct arena *arena)
{
    for (uint32_t i = 0; i < programs->count; i++) {
        const struct named_program *program = vec_at(programs, i);
        if (strcmp(program->path, arena_printf(arena, "%s/%s", directory, program->name)) == 0) {
            return true;
        }
    }
    return false;
}

/* Why a directory of `programPath` selects nothing; NULL: it selects a program. */
static const char *refuse_directory(const char *directory, const struct vec *programs,
                                    struct arena *arena)
{
    struct stat status;
    if (strchr(directory, ':') != NULL) {
        return "contains a colon. Write several directories as a list: [/first, /second]";
    }
    if (directory[0] != '/' && directory[0] != '.') {
        return "must begin with '/', or with './' if it is relative to the scenario file";
    }
    if (directory[0] != '/' || stat(host_view_examine(directory), &status) != 0 ||
        !S_ISDIR(status.st_mode)) {
        return "is not a directory";
    }
    return provides_program(directory, programs, arena)
               ? NULL
               : "provides none of the programs in 'requires', 'command' and 'setup'. Name the "
                 "directory that contains the server, and list the server in 'requires'";
}

static bool check_program_path(const struct run_spec *spec, const struct spec_group *group,
                               const struct listing *listing, struct diag *diag)
{
    const struct spec_place place = {spec->file, 0, 0};
    const struct spec_texts directories = group->program->program_path;
    size_t size = 0;
    for (uint32_t i = 0; i < directories.count; i++) {
        const char *directory = directories.items[i];
        size += strlen(directory) + 1;
        const char *reason = size - 1 > PROGRAM_PATH_BYTES_MAX
                                 ? "makes the list longer than 2048 bytes"
                                 : refuse_directory(directory, listing->programs, listing->arena);
        if (reason != NULL) {
            return diag_error(diag, place, 1, MISTAKE_MISSING_PROGRAM, "programPath: '%.200s' %s",
                              directory, reason);
        }
    }
    return directories.count == 0 || spec_find_entry(group->program->environment, "PATH") == NULL ||
           diag_error(diag, place, 1, MISTAKE_CONFLICTING_KEYS,
                      "programPath: the group '%s' overrides it with PATH in 'environment'. Remove "
                      "that variable",
                      group->name);
}

bool programs_check(const struct run_spec *spec, struct diag *diag)
{
    struct arena arena;
    struct vec programs;
    bool is_fine = true;
    arena_init(&arena);
    vec_init(&programs, sizeof(struct named_program), UINT32_MAX);
    programs_list(spec, &programs, &arena);
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at) && is_fine;) {
        is_fine =
            at.part->program == NULL ||
            check_program_path(spec, at.part, &(struct listing){&programs, &arena, false}, diag);
    }
    for (uint32_t i = 0; i < programs.count; i++) {
        const struct named_program *program = vec_at(&programs, i);
        if (program->path[0] == '\0' && program->to_install != NULL) {
            is_fine =
                diag_error(diag, (struct spec_place){spec->file, 0, 0}, 1, MISTAKE_MISSING_PROGRAM,
                           "requires: %.400s is not installed. Install %.400s", program->name,
                           program->to_install);
        }
    }
    vec_release(&programs);
    arena_release(&arena);
    return is_fine;
}

/* ------------------------------------------------------------------------------------ versions */

static const char *last_component(const char *path)
{
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

void programs_add_versions(const struct spec_group *group, struct text *text)
{
    struct arena arena;
    struct vec programs;
    if (group->program == NULL) {
        return;
    }
    arena_init(&arena);
    vec_init(&programs, sizeof(struct named_program), UINT32_MAX);
    models_list_programs(group->program, add_program, &(struct listing){&programs, &arena, true});
    const struct named_program *items = programs.items;
    struct package_file *files = arena_alloc_array(&arena, programs.count, sizeof(*files));
    for (uint32_t i = 0; i < programs.count; i++) {
        files[i].path = items[i].path;
    }
    packages_find(files, programs.count, &arena);
    for (uint32_t i = 0; i < programs.count; i++) {
        const char *version = versions_upstream(files[i].version, &arena);
        if (version[0] != '\0') {
            text_printf(text, "%s%s %s", text->length > 0 ? ", " : "",
                        last_component(items[i].name), version);
        }
    }
    vec_release(&programs);
    arena_release(&arena);
}

/* The versions of all groups' programs. Reading the package databases is slow, and the
 * configurations of a sweep usually have the same programs, so the last result is kept. */
static const char *versions_of_all(const struct run_spec *spec)
{
    static struct text versions;
    static uint64_t kept_hash;
    struct arena arena;
    struct vec programs;
    uint64_t hash = 1;
    arena_init(&arena);
    vec_init(&programs, sizeof(struct named_program), UINT32_MAX);
    programs_list(spec, &programs, &arena);
    for (uint32_t i = 0; i < programs.count; i++) {
        const struct named_program *program = vec_at(&programs, i);
        if (program->to_install != NULL) {
            hash = hash_mix(hash_mix(hash, hash_text(program->name)), hash_text(program->path));
        }
    }
    vec_release(&programs);
    arena_release(&arena);
    if (hash != kept_hash) {
        (kept_hash == 0 ? text_init : text_clear)(&versions);
        kept_hash = hash;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            programs_add_versions(at.part, &versions);
        }
    }
    return text_of(&versions);
}

static bool names_model(const struct run_spec *spec, const char *library)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const char *version = spec->groups[i].model->version;
        if (version != NULL && versions_compare(version, library) != VERSIONS_UNKNOWN) {
            return true;
        }
    }
    return false;
}

void programs_match_known(const struct run_spec *spec, struct diag *diag)
{
    for (uint32_t i = 0; i < spec->known_count && catalog_runs_programs(spec); i++) {
        struct spec_known *known = &spec->known[i];
        if (known->library == NULL) {
            continue;
        }
        const char *versions = versions_of_all(spec);
        const enum versions_result result = versions_compare(versions, known->library);
        known->matches_programs = result == VERSIONS_MATCH;
        if (result == VERSIONS_UNKNOWN && !names_model(spec, known->library)) {
            diag_warn(diag, (struct spec_place){spec->file, 0, 0}, 1, MISTAKE_UNKNOWN_LIBRARY,
                      "knownDefects: the entry for %.200s does not apply, because squall does not "
                      "know that program's version (known versions: %.200s). To accept the bug "
                      "anyway, remove the entry's 'library'",
                      known->library, versions[0] != '\0' ? versions : "none");
        }
    }
}

/* After the tested program, PATH usually lists the system's own copy. The user prefers the tested
 * one then, so that copy is not reported. */
const char *programs_find_other(const char *path, struct arena *arena)
{
    const char *variable = getenv("PATH");
    char *rest = arena_strdup(arena, variable != NULL ? variable : "");
    bool has_passed_tested = false;
    struct stat tested;
    while (rest != NULL && stat(path, &tested) == 0) {
        const char *directory = strsep(&rest, ":");
        const char *other = arena_printf(arena, "%s/%s", directory, last_component(path));
        struct stat status;
        if (directory[0] != '/' || access(other, X_OK) != 0 || stat(other, &status) != 0 ||
            !S_ISREG(status.st_mode)) {
            continue;
        }
        if (status.st_dev == tested.st_dev && status.st_ino == tested.st_ino) {
            has_passed_tested = true;
        } else if (!has_passed_tested || strstr(":" MODELS_SYSTEM_PATH ":",
                                                arena_printf(arena, ":%s:", directory)) == NULL) {
            return other;
        }
    }
    return "";
}

/* The versions of the code that a group runs, as "NAME VERSION, NAME VERSION". */
static void versions_of(const struct spec_group *group, struct text *versions)
{
    programs_add_versions(group, versions);
    text_add(versions, versions->length == 0 ? group->model->version : "");
}

const char *programs_tested_versions(struct plan *plan)
{
    const char *all = "";
    for (uint32_t cell = 0; cell < plan->cell_count; cell++) {
        const struct run_spec *spec = &plan->cells[cell].spec;
        for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
            struct text versions;
            text_init(&versions);
            versions_of(at.part, &versions);
            if (strstr(all, text_of(&versions)) == NULL) {
                all = arena_printf(&plan->arena, "%s%s%s", all, all[0] != '\0' ? ", " : "",
                                   text_of(&versions));
            }
            text_release(&versions);
        }
    }
    return all;
}

/* Appends each item of the list "A, B" that `all` lacks. */
static const char *with_items(struct arena *arena, const char *all, const char *list)
{
    while (*list != '\0') {
        const char *end = strstr(list, ", ");
        const char *item =
            arena_strndup(arena, list, end != NULL ? (size_t)(end - list) : strlen(list));
        if (strstr(arena_printf(arena, ", %s, ", all), arena_printf(arena, ", %s, ", item)) ==
            NULL) {
            all = arena_printf(arena, "%s%s%s", all, *all != '\0' ? ", " : "", item);
        }
        list = end != NULL ? end + 2 : "";
    }
    return all;
}

/* "etcd 3.4.23", or only the name. `versions` is such a list. */
static const char *with_version(struct arena *arena, const char *versions, const char *name)
{
    const char *at =
        strstr(arena_printf(arena, ", %s", versions), arena_printf(arena, ", %s ", name));
    return at != NULL ? arena_strndup(arena, at + 2, strcspn(at + 2, ",")) : name;
}

static bool has_path(const struct vec *programs, const char *path)
{
    bool is_found = false;
    for (uint32_t i = 0; i < programs->count; i++) {
        is_found |= strcmp(((const struct named_program *)vec_at(programs, i))->path, path) == 0;
    }
    return is_found;
}

/* Adds a group's image, or else the required programs that it starts directly. If it starts none of
 * them, as with a script, it adds all required programs, or else its commands. */
static const char *with_programs(struct arena *arena, const char *all, const struct run_spec *spec,
                                 const struct spec_group *group)
{
    struct vec required;
    struct vec commands;
    struct vec images;
    vec_init(&required, sizeof(struct named_program), UINT32_MAX);
    vec_init(&commands, sizeof(struct named_program), UINT32_MAX);
    vec_init(&images, sizeof(struct software_image), UINT32_MAX);
    models_list_programs(group->program, add_program, &(struct listing){&required, arena, true});
    models_list_programs(group->program, add_program, &(struct listing){&commands, arena, false});
    models_list_images(group->program, add_image, &(struct image_listing){&images, group->name});
    const struct software_image *image = images.count > 0 ? vec_at(&images, 0) : NULL;
    const bool has_image = image != NULL && strcmp(image->kind, "image") == 0;
    const struct vec *programs = required.count > 0 ? &required : &commands;
    const struct named_program *first = commands.count > 0 ? vec_at(&commands, 0) : NULL;
    const bool starts_one = first != NULL && has_path(&required, first->path) &&
                            !text_glob("python*", last_component(first->name));
    for (uint32_t i = 0; i < programs->count && !has_image; i++) {
        const struct named_program *program = vec_at(programs, i);
        const char *name = last_component(program->name);
        /* The client library `redis` must not pass for the server. */
        const char *kind = strstr(program->name, "/python3/") != NULL ? "python3-" : "";
        if (!starts_one || has_path(&commands, program->path)) {
            name = with_version(arena, versions_of_all(spec), name);
            all = with_items(arena, all, arena_printf(arena, "%s%s", kind, name));
        }
    }
    all = has_image ? with_items(arena, all, image->name) : all;
    vec_release(&required);
    vec_release(&commands);
    vec_release(&images);
    return all;
}

/* The parts of the tested system, as lists. */
struct description {
    const char *real;
    const char *models;
    const char *libraries; /* inside the models */
};

static void describe_part(struct description *all, const struct run_spec *spec,
                          const struct spec_group *part, struct arena *arena)
{
    const char *version = part->model->version != NULL ? part->model->version : "";
    if (part->program != NULL) {
        all->real = with_programs(arena, all->real, spec, part);
    } else if (spec_is_plugin(part->model_name)) {
        all->real =
            with_items(arena, all->real, arena_printf(arena, "%s (%s)", part->model_name, version));
    } else {
        all->models = with_items(arena, all->models, part->model_name);
        /* A model's own number says nothing to a user. */
        all->libraries =
            with_items(arena, all->libraries, version + strspn(version, "0123456789, "));
    }
}

const char *programs_describe(const struct plan *plan, struct arena *arena)
{
    struct description all = {"", "", ""};
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        const struct run_spec *spec = &plan->cells[i].spec;
        /* The cases of an outage test share their groups. */
        const bool is_new = i == 0 || spec->groups != plan->cells[i - 1].spec.groups;
        for (struct spec_parts at = {.spec = spec}; is_new && spec_next_part(&at);) {
            describe_part(&all, spec, at.part, arena);
        }
    }
    if (*all.models == '\0') {
        return all.real;
    }
    return arena_printf(arena, "%s%ssquall's model%s %s%s%s", all.real,
                        *all.real != '\0' ? " and " : "",
                        strchr(all.models, ',') != NULL ? "s" : "", all.models,
                        *all.libraries != '\0' ? " on " : "", all.libraries);
}
