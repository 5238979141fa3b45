/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unlike the identity of a cell, the origin of a recording leaves out squall's own build and the
 * place of the project. A recording in version control thus applies in every checkout. */
#include "sim/campaign/recordings.h"

#include "analysis/outcome/asked.h"
#include "analysis/results/input_rows.h"
#include "analysis/results/software_rows.h"
#include "sim/base/diagnostics.h"
#include "sim/base/host_view.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/campaign/identity.h"
#include "sim/spec/program.h"
#include "sim/worker/software/cpu_file.h"
#include "sim/worker/software/inputs.h"
#include "sim/worker/software/programs.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SUFFIX ".cpu"

static struct {
    uint64_t seed;
    const void *bytes;
    size_t size;
} bundled;

bool recordings_are_needed(const struct run_spec *spec)
{
    return spec_measures_cpu(spec) && !asked_is_estimate(spec);
}

/* Each large program is read only once in a process. */
static struct map *file_hashes(void)
{
    static struct map hashes;
    if (hashes.slots == NULL) {
        map_init(&hashes);
    }
    return &hashes;
}

/* A name in the scenario may resolve to another program, while the old one still exists. */
static uint64_t hash_programs(const struct run_spec *spec)
{
    uint64_t hash = host_view_checksum();
    struct arena arena;
    struct vec programs;
    struct vec images;
    if (host_view_is_rooted()) {
        return hash;
    }
    arena_init(&arena);
    vec_init(&programs, sizeof(struct named_program), UINT32_MAX);
    vec_init(&images, sizeof(struct software_image), UINT32_MAX);
    programs_list(spec, &programs, &arena);
    programs_list_images(spec, &images);
    for (uint32_t i = 0; i < programs.count; i++) {
        const struct named_program *program = vec_at(&programs, i);
        hash = hash_mix(hash, inputs_contents(file_hashes(), program->path));
    }
    for (uint32_t i = 0; i < images.count; i++) {
        const struct software_image *image = vec_at(&images, i);
        hash = hash_mix(hash, hash_text(image->digest));
    }
    vec_release(&images);
    vec_release(&programs);
    arena_release(&arena);
    return hash;
}

void recordings_pack(const struct run_spec *spec, const struct run_result *result, struct vec *kept)
{
    const struct cpu_origin origin = {identity_scenario(spec), hash_programs(spec), result->seed,
                                      result->digest};
    cpu_file_pack(&origin, spec_paths_of(spec), result, file_hashes(), kept);
}

/* Returns why the file does not apply, or NULL. The text may be in `room`. */
static const char *find_change(const struct cpu_file *file, const struct run_spec *spec,
                               uint64_t seed, struct text *room)
{
    if (file->origin.seed != seed) {
        return "it is of another seed";
    }
    if (file->origin.scenario != identity_scenario(spec)) {
        return "the scenario or its settings have changed";
    }
    if (cpu_file_find_change(file, spec_paths_of(spec)->directory, file_hashes(), room)) {
        text_add(room, " has changed");
        return text_of(room);
    }
    return file->origin.programs != hash_programs(spec) ? "a program or image has changed" : NULL;
}

bool recordings_unpack(const struct cell *cell, uint64_t seed, const struct vec *kept,
                       const char *name, struct vec *recording, struct err *err)
{
    struct cpu_file file;
    struct text room;
    cpu_file_init(&file);
    text_init(&room);
    vec_clear(recording);
    const bool is_whole = cpu_file_unpack(&file, kept, err) || err_wrap(err, "'%.300s'", name);
    const char *change = is_whole ? find_change(&file, &cell->spec, seed, &room) : NULL;
    if (change != NULL) {
        diagnostics_warn(MISTAKE_OUTDATED_RECORDING,
                         "the recording in '%s' does not apply, because %s. The CPU time of seed "
                         "0x%" PRIx64 " is measured again",
                         name, change, seed);
    } else if (is_whole) {
        vec_append_all(recording, file.recording.items, file.recording.count);
    }
    text_release(&room);
    cpu_file_release(&file);
    return is_whole;
}

void recordings_add_path(struct text *path, const char *scenario, const char *label, uint64_t seed)
{
    text_add(path, scenario);
    if (label[0] != '\0') {
        text_printf(path, ".%08" PRIx32, (uint32_t)hash_text(label));
    }
    text_printf(path, ".0x%" PRIx64 SUFFIX, seed);
}

bool recordings_read(const char *path, struct vec *kept, struct err *err)
{
    char chunk[16384];
    size_t got = 0;
    vec_clear(kept);
    outfile_protect(path);
    FILE *file = fopen(path, "rb");
    while (file != NULL && kept->count <= CPU_FILE_BYTES_MAX &&
           (got = fread(chunk, 1, sizeof(chunk), file)) > 0) {
        vec_append_all(kept, chunk, (uint32_t)got);
    }
    const bool is_read =
        (file != NULL && ferror(file) == 0) ||
        err_input(err, MISTAKE_UNREADABLE_FILE, "cannot read '%.300s': %s", path, strerror(errno));
    if (file != NULL) {
        (void)fclose(file);
    }
    return is_read;
}

void recordings_set_bundled(uint64_t seed, const void *bytes, size_t size)
{
    bundled.seed = seed;
    bundled.bytes = bytes;
    bundled.size = size;
}

/* The file next to the scenario for one seed. */
struct own_file {
    struct text path;
    struct vec kept;
    bool is_read;
};

/* False: there is no such file, and nothing to close. `err` says why one is not read. */
static bool own_file_open(struct own_file *own, const struct cell *cell, uint64_t seed,
                          struct err *err)
{
    text_init(&own->path);
    recordings_add_path(&own->path, host_view_name(cell->spec.file), cell->label, seed);
    if (access(text_of(&own->path), F_OK) != 0) {
        text_release(&own->path);
        return false;
    }
    vec_init(&own->kept, 1, UINT32_MAX);
    own->is_read = recordings_read(text_of(&own->path), &own->kept, err);
    return true;
}

static void own_file_close(struct own_file *own)
{
    vec_release(&own->kept);
    text_release(&own->path);
}

bool recordings_has_own(const struct cell *cell, uint64_t seed)
{
    struct own_file own;
    if (!recordings_are_needed(&cell->spec) || !own_file_open(&own, cell, seed, NULL)) {
        return bundled.size > 0 && bundled.seed == seed;
    }
    own_file_close(&own);
    return true;
}

bool recordings_find_own(const struct cell *cell, uint64_t seed, struct vec *recording,
                         struct err *err)
{
    struct own_file own;
    vec_clear(recording);
    if (bundled.size > 0 && bundled.seed == seed) {
        vec_append_all(recording, bundled.bytes, (uint32_t)bundled.size);
        return true;
    }
    if (!own_file_open(&own, cell, seed, err)) {
        return true;
    }
    const bool is_fine =
        own.is_read && recordings_unpack(cell, seed, &own.kept, text_of(&own.path), recording, err);
    own_file_close(&own);
    return is_fine;
}

static bool find_for_order(const struct pool_options *pool, const struct order *order,
                           struct vec *bytes, struct err *err)
{
    return recordings_find_own(&pool->plan->cells[order->cell], order->seed, bytes, err);
}

/* A directory that cannot be listed may still have such files. */
static bool may_have_own_files(const struct run_spec *spec)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof(path), "%s", host_view_name(spec->file));
    DIR *directory = opendir(dirname(path));
    if (directory == NULL) {
        return true;
    }
    const struct dirent *entry = readdir(directory);
    while (entry != NULL && strstr(entry->d_name, SUFFIX) == NULL) {
        entry = readdir(directory);
    }
    const bool has_file = entry != NULL;
    closedir(directory);
    return has_file;
}

pool_recording_fn *recordings_finder(const struct plan *plan)
{
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (spec_measures_cpu(&plan->cells[i].spec)) {
            return bundled.size > 0 || may_have_own_files(&plan->cells[i].spec) ? find_for_order
                                                                                : NULL;
        }
    }
    return NULL;
}

struct samples {
    const struct cell *cell;
    struct text others; /* ",ID" for each run */
};

/* run_id, seed, digest. An unusable file is reported when its seed runs again. */
static bool take_sample(void *context, const struct results_row *row)
{
    struct samples *samples = context;
    const struct cell *cell = samples->cell;
    const uint64_t seed = strtoull(row->values[1].text, NULL, 16);
    struct own_file own;
    struct cpu_file file;
    if (!own_file_open(&own, cell, seed, NULL)) {
        return true;
    }
    cpu_file_init(&file);
    if (!own.is_read || !cpu_file_unpack(&file, &own.kept, NULL) ||
        (file.origin.digest != strtoull(row->values[2].text, NULL, 16) &&
         find_change(&file, &cell->spec, seed, &own.path) == NULL)) {
        text_printf(&samples->others, ",%" PRId64, row->values[0].integer);
    }
    own_file_close(&own);
    cpu_file_release(&file);
    return true;
}

bool recordings_drop_other_samples(struct results *results, const struct cell *cell,
                                   int64_t cell_id, struct err *err)
{
    static const char sql[] =
        "SELECT run_id, seed, trace_hash FROM run WHERE cell_id=CAST(?1 AS INTEGER)";
    struct samples samples = {.cell = cell};
    struct text runs;
    if (cell_id == 0 || !recordings_are_needed(&cell->spec)) {
        return true;
    }
    text_init(&samples.others);
    text_init(&runs);
    bool is_fine = results_query_id(results, sql, cell_id, take_sample, &samples, err);
    if (is_fine && samples.others.length > 0) {
        text_printf(&runs, "SELECT run_id FROM main.run WHERE run_id IN (%s)",
                    text_of(&samples.others) + 1);
        is_fine = input_rows_drop_runs(results, cell_id, text_of(&runs), err);
    }
    text_release(&runs);
    text_release(&samples.others);
    return is_fine;
}
