/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall merge: combines the results of several machines in one results file. Nothing is run. */
#include "sim/cli/cli.h"

#include "sim/base/diagnostics.h"
#include "sim/base/map.h"
#include "sim/campaign/folder.h"
#include "sim/campaign/freshness.h"
#include "sim/campaign/shard_merge.h"

#include <string.h>
#include <unistd.h>

static const char doc[] =
    "Merges the results of shards (`squall run --shard I/N`) into OUT/results.sqlite.\v"
    "OUT is a directory, or the name of a scenario, which means out/NAME. Each IN is a results "
    "file, its directory, or a directory of shards. The default is the shards in OUT.\n\n"
    "The merged results and their digest equal those of a single-machine run. The order does not "
    "matter, and merging a file twice is harmless. Evaluate the results with `squall gate OUT`.\n\n"
    "A file from another scenario, build, set of overrides or set of seeds is rejected, and OUT "
    "stays unchanged. If all shards are from one newer campaign, they replace the earlier "
    "merge.\n\n"
    "Exit status: 0 if all files were merged, even if runs are missing (they are listed); 2 if a "
    "file is rejected; 5 if squall itself failed.";

static const struct argp_option options[] = {
    {"restart", 'R', NULL, 0, "discard the previous results in OUT", 0},
    {"quiet", 'q', NULL, 0, "print only the missing runs", 0},
    {0},
};

struct arguments {
    const char *out;
    char **in;
    bool is_restart;
    bool is_quiet;
};

static error_t parse(int key, char *, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 'R':
        arguments->is_restart = true;
        return 0;
    case 'q':
        arguments->is_quiet = true;
        return 0;
    case ARGP_KEY_ARGS:
        arguments->out = state->argv[state->next];
        arguments->in = state->argv + state->next + 1;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no output directory given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void add_file(struct arena *arena, struct vec *files, const char *path)
{
    const char *kept = arena_strdup(arena, path);
    vec_append(files, &kept);
}

/* Adds the shards' results in the directory. Returns false if there are none. */
static bool add_shards(struct arena *arena, struct vec *files, const char *folder)
{
    const uint32_t before = files->count;
    freshness_find_shards(folder, arena, files);
    return files->count > before;
}

/* Is this the output file? "merge . *" names it as an input, but merging it into itself would
 * deadlock. */
static bool is_out(const char *path, const char *out, struct arena *arena)
{
    return is_same_file(path, arena_printf(arena, "%s/results.sqlite", out));
}

static bool find_files(const struct arguments *arguments, const char *out, struct arena *arena,
                       struct vec *files, struct err *err)
{
    struct text path;
    bool is_fine = true;
    text_init(&path);
    for (char **in = arguments->in; *in != NULL && is_fine; in++) {
        if (!folder_exists(*in) || !add_shards(arena, files, *in)) {
            is_fine = find_results(*in, &path, err);
            if (is_fine && !is_out(text_of(&path), out, arena)) {
                add_file(arena, files, text_of(&path));
            }
        }
    }
    text_release(&path);
    return is_fine && (files->count > 0 || add_shards(arena, files, out) ||
                       err_input(err, MISTAKE_MISSING_RESULTS, "no shard results in '%s'", out));
}

/* Returns the output directory: the given one, or that of a scenario. */
static const char *find_out(const struct arguments *arguments, struct arena *arena)
{
    static const char file[] = "/results.sqlite";
    const char *out = arguments->out;
    const size_t length = strlen(out);
    const size_t end = sizeof(file) - 1;
    if (length > end && strcmp(out + length - end, file) == 0) {
        return arena_strndup(arena, out, length - end);
    }
    const char *usual = arena_printf(arena, "out/%s", out);
    return !folder_exists(out) && strchr(out, '/') == NULL && folder_exists(usual) ? usual : out;
}

static void print(const struct arguments *arguments, const struct shard_merge *joining,
                  uint32_t file_count, const struct folder *folder)
{
    if (!arguments->is_quiet) {
        printf("%llu run%s added from %u %s, %llu already stored\n",
               (unsigned long long)joining->added, joining->added == 1 ? "" : "s", file_count,
               file_count == 1 ? "file" : "files", (unsigned long long)joining->known);
    }
    if (joining->dropped > 0 && !arguments->is_quiet) {
        printf("  %llu were not needed and were omitted\n", (unsigned long long)joining->dropped);
    }
    if (joining->of_other_cpus > 0) {
        diagnostics_print(
            stdout, MISTAKE_CHANGED_CPU,
            "  CPU features differ between the machines, and %llu %s different digests; the "
            "later run was kept",
            (unsigned long long)joining->of_other_cpus,
            joining->of_other_cpus == 1 ? "run has" : "runs have");
    }
    if (joining->missing > 0) {
        diagnostics_print(stdout, MISTAKE_MISSING_RUNS, "  %llu of %llu runs are missing",
                          (unsigned long long)joining->missing, (unsigned long long)joining->asked);
        printf("%s", text_of(&joining->absent));
    }
    if (!arguments->is_quiet) {
        printf("  results  %s  digest %s   evaluate: squall gate %s\n", folder->path,
               joining->digest, folder->name);
    }
}

/* The input files, and the results that OUT holds before the merge. */
struct merging {
    const char *out;
    struct arena *arena;
    struct vec inputs;       /* struct stamp */
    struct stamp old;        /* `campaign` is 0 if OUT holds none */
    struct results *results; /* the results of `old`, or NULL */
};

/* The reports of `squall run --coverage` stay with their shards. */
static void mention_coverage(const struct merging *merging)
{
    for (uint32_t i = 0; i < merging->inputs.count; i++) {
        const char *path = ((const struct stamp *)vec_at(&merging->inputs, i))->path;
        const char *slash = strrchr(path, '/');
        const char *report = arena_printf(merging->arena, "%.*scoverage/functions.txt",
                                          slash != NULL ? (int)(slash + 1 - path) : 0, path);
        if (access(report, F_OK) == 0) {
            printf("  coverage is not merged: %s covers only that shard's runs\n", report);
        }
    }
}

static bool is_sibling(const struct merging *merging, const struct stamp *input)
{
    const char *slash = strrchr(input->path, '/');
    return slash != NULL && is_out(arena_printf(merging->arena, "%.*s/../results.sqlite",
                                                (int)(slash - input->path), input->path),
                                   merging->out, merging->arena);
}

static bool is_newer(const struct merging *merging, const struct stamp *input)
{
    return merging->results == NULL ||
           freshness_is_newer(input, is_sibling(merging, input), merging->results, &merging->old);
}

/* Changing the number of shards leaves the old directories behind. Leaves out those of another
 * campaign that OUT has already superseded. */
static void skip_leftovers(struct merging *merging, bool is_quiet)
{
    struct stamp current = merging->old;
    for (uint32_t i = 0; i < merging->inputs.count; i++) {
        const struct stamp *input = vec_at(&merging->inputs, i);
        current = input->problem == NULL && is_newer(merging, input) ? *input : current;
    }
    struct vec kept;
    vec_init(&kept, sizeof(struct stamp), UINT32_MAX);
    for (uint32_t i = 0; i < merging->inputs.count; i++) {
        const struct stamp *input = vec_at(&merging->inputs, i);
        if (!current.has_only_shards || input->campaign == current.campaign ||
            input->of == current.of || is_newer(merging, input)) {
            vec_append(&kept, input);
        } else if (!is_quiet) {
            diagnostics_print(stdout, MISTAKE_LEFTOVER_SHARD,
                              "skipped '%s': it is left over from an earlier campaign",
                              input->path);
        }
    }
    vec_release(&merging->inputs);
    merging->inputs = kept;
}

/* Do the inputs include every shard of a campaign? */
static bool is_complete(const struct vec *inputs)
{
    const uint32_t of = ((const struct stamp *)vec_at(inputs, 0))->of;
    struct map indexes;
    map_init(&indexes);
    for (uint32_t i = 0; i < inputs->count; i++) {
        const struct stamp *input = vec_at(inputs, i);
        if (input->of == of) {
            map_put(&indexes, input->index, 1);
        }
    }
    const bool has_all = indexes.count == of;
    map_release(&indexes);
    return has_all;
}

/* Is OUT an earlier merge, and are the inputs shards of a newer campaign? Results of an unsharded
 * `squall run` cannot be rebuilt from shards, so they stay. */
static bool is_superseded(const struct merging *merging)
{
    bool is_all_new = merging->old.campaign != 0 && merging->old.has_only_shards;
    bool are_siblings = true;
    for (uint32_t i = 0; i < merging->inputs.count && is_all_new; i++) {
        const struct stamp *input = vec_at(&merging->inputs, i);
        is_all_new = input->has_only_shards && is_newer(merging, input);
        are_siblings = are_siblings && is_sibling(merging, input);
    }
    const struct stamp *first = vec_at(&merging->inputs, 0);
    return is_all_new && first->campaign != merging->old.campaign &&
           (are_siblings || is_complete(&merging->inputs));
}

/* Reads the inputs and the old results, and changes nothing. */
static bool inspect(struct merging *merging, const struct arguments *arguments,
                    const struct vec *files, bool *is_replaced, struct err *err)
{
    for (uint32_t i = 0; i < files->count; i++) {
        stamp_read(vec_push(&merging->inputs), *(const char **)vec_at(files, i), merging->arena);
    }
    stamp_read(&merging->old, arena_printf(merging->arena, "%s/results.sqlite", merging->out),
               merging->arena);
    if (merging->old.campaign != 0) {
        merging->results = results_open(merging->old.path, RESULTS_READ, NULL);
    }
    if (arguments->in[0] == NULL) {
        skip_leftovers(merging, arguments->is_quiet);
    }
    *is_replaced = merging->inputs.count > 0 && is_superseded(merging);
    results_close(merging->results, NULL); /* nothing was written */
    for (uint32_t i = 0; i < merging->inputs.count; i++) {
        const struct stamp *input = vec_at(&merging->inputs, i);
        if (input->problem != NULL) {
            return (input->code == ERR_INPUT ? err_input : err_system)(err, input->kind, "%s",
                                                                       input->problem);
        }
    }
    return merging->inputs.count > 0 || err_input(err, MISTAKE_MISSING_RESULTS,
                                                  "no current shard results in '%s'", merging->out);
}

static int write_merged(const struct merging *merging, const struct arguments *arguments,
                        bool is_replaced)
{
    struct err err = {0};
    struct folder folder;
    struct shard_merge joining;
    const struct folder_options place = {merging->out, "", arguments->is_restart || is_replaced};
    if (!folder_open_draft(&folder, &place, &err)) {
        return fail(&err);
    }
    const bool is_new = place.is_restart || merging->old.campaign == 0;
    const bool is_merged =
        shard_merge_run(&joining, folder.results, folder.path, &merging->inputs, &err) &&
        freshness_record(folder.results, &merging->inputs, &err) &&
        (!is_new || freshness_record_directory(folder.results, folder.name, &err));
    int status = is_merged ? EXIT_HELD : fail(&err);
    if (!folder_close_draft(&folder, is_merged, &err) && is_merged) {
        status = fail(&err);
    }
    if (status == EXIT_HELD) {
        if (is_replaced && !arguments->is_quiet) {
            diagnostics_print(stdout, MISTAKE_REPLACED_RESULTS,
                              "the shards are from a newer campaign: replaced '%s'", folder.path);
        }
        print(arguments, &joining, merging->inputs.count, &folder);
        mention_coverage(merging);
    }
    shard_merge_release(&joining);
    return status;
}

static int merge(const struct arguments *arguments, struct arena *arena, struct vec *files)
{
    struct err err = {0};
    struct merging merging = {.out = find_out(arguments, arena), .arena = arena};
    bool is_replaced = false;
    vec_init(&merging.inputs, sizeof(struct stamp), UINT32_MAX);
    const bool is_valid = find_files(arguments, merging.out, arena, files, &err) &&
                          inspect(&merging, arguments, files, &is_replaced, &err);
    const int status = is_valid ? write_merged(&merging, arguments, is_replaced) : fail(&err);
    vec_release(&merging.inputs);
    return status;
}

int cmd_merge(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "OUT [IN...]", doc, NULL, NULL, NULL};
    struct arguments arguments = {.out = NULL};
    struct arena arena;
    struct vec files; /* const char * */
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    arena_init(&arena);
    vec_init(&files, sizeof(const char *), UINT32_MAX);
    const int status = merge(&arguments, &arena, &files);
    vec_release(&files);
    arena_release(&arena);
    return status;
}
