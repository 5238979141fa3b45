/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * It recurses over a parse tree, whose depth YAML_DEPTH_MAX limits. */
#include "sim/input/build/build_paths.h"

#include "sim/base/host_view.h"
#include "sim/base/vec.h"
#include "sim/input/option.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"
#include "sim/spec/program_paths.h"

struct collecting {
    struct build *build;
    const char *directory;
    struct vec items; /* struct spec_path */
};

static void collect(struct collecting *collecting, const struct yaml_node *node)
{
    struct arena *arena = collecting->build->arena;
    char fixed[PATH_MAX];
    if (node->kind != YAML_SCALAR) {
        for (uint32_t i = 0; i < node->count && !option_has_image(node); i++) {
            collect(collecting, node->items[i]);
        }
        return;
    }
    const char *real = option_resolve_file(collecting->build->folder, node->text, arena);
    if (real != node->text && host_view_fixed(collecting->directory, node->text, fixed) != NULL) {
        vec_append(&collecting->items, &(struct spec_path){real, arena_strdup(arena, fixed)});
    }
}

/* git creates every file with the same umask, so the scenario's own file shows it. The umask 077
 * is not undone, because servers reject a private key that others can read. */
static uint32_t umask_of(const char *file)
{
    struct stat status;
    const bool is_found =
        file != NULL && stat(host_view_probe(file), &status) == 0 && S_ISREG(status.st_mode);
    const uint32_t unreadable = is_found ? ~status.st_mode & (S_IRGRP | S_IROTH) : 0;
    return unreadable == (S_IRGRP | S_IROTH) ? 0 : unreadable | unreadable >> 2;
}

void build_paths(struct build *build)
{
    char directory[PATH_MAX];
    bool has_programs = false;
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        has_programs |= at.part->program != NULL;
    }
    if (!has_programs || !host_view_directory(build->folder, directory)) {
        return;
    }
    struct spec_paths paths = {.directory = arena_strdup(build->arena, directory)};
    struct collecting collecting = {.build = build, .directory = directory};
    vec_init(&collecting.items, sizeof(struct spec_path), UINT32_MAX);
    if (spec_runs_host_programs(build->spec)) {
        collect(&collecting, view_node(build->root, "system"));
        paths.umask = umask_of(build->root.node->place.file);
    }
    paths.count = collecting.items.count;
    if (paths.count > 0) {
        paths.items =
            arena_memdup(build->arena, collecting.items.items, paths.count * sizeof(*paths.items));
    }
    vec_release(&collecting.items);
    build->spec->paths = arena_memdup(build->arena, &paths, sizeof(paths));
}
