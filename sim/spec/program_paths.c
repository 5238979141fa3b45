/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A path that the scenario has written as an absolute one stays as it is, even inside the
 * scenario's directory. In /tmp, for example, it may name a file of the node. */
#include "sim/spec/program_paths.h"

#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

const struct spec_paths *spec_paths_of(const struct run_spec *spec)
{
    static const struct spec_paths empty = {.directory = ""};
    return spec->paths != NULL ? spec->paths : &empty;
}

bool spec_runs_host_programs(const struct run_spec *spec)
{
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        is_found |= at.part->program != NULL && !spec_has_image(at.part->program);
    }
    return is_found;
}

const char *spec_paths_show(const struct spec_paths *paths, const char *text)
{
    for (uint32_t i = 0; i < paths->count; i++) {
        if (strcmp(paths->items[i].real, text) == 0) {
            return paths->items[i].fixed;
        }
    }
    return text;
}

const char *spec_paths_locate(const struct spec_paths *paths, const char *path,
                              char out[ROOTED_PATH_SIZE])
{
    return fixed_path_to_host((struct fixed_roots){paths->directory, ""}, path, out);
}
