/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall doctor: the determinism clinic. One seed is replayed in processes that differ in
 * everything that must not matter; all event records are compared, and the first that differs is
 * named. Most variations share one replay, and are separated only if it differs. Then a few seeds
 * are run with one worker and with many (doctor_workers.h). */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/directory.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/campaign/recordings.h"
#include "sim/cli/doctor/doctor_host.h"
#include "sim/cli/doctor/doctor_workers.h"
#include "sim/cli/failure.h"
#include "sim/cli/open_bundle.h"
#include "sim/debug/recording.h"
#include "sim/debug/trace_text.h"
#include "sim/spec/computation.h"
#include "sim/worker/cpu_reference.h"
#include "sim/worker/run/runner.h"

#include <argp.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static const char doc[] =
    "Check that a scenario is deterministic: replay one seed in different host environments.\v"
    "For a scenario with programs, it also varies the working directory, the CPU core, the file "
    "systems, the user, the seccomp filter and the size of squall's loader. It names the "
    "variations that this machine does "
    "not allow. A deterministic scenario needs at most 15 runs. Only the first configuration of a "
    "sweep is tested: select another with --set.\n\n"
    "Exit status: 0 if all replays are identical, 4 if one differs. The first event that differs "
    "is shown. The status is 3 if a run did not finish, so that workers could not be compared.";

#define JOBS_DEFAULT          4
#define REFERENCE_REPETITIONS 41

enum { OPTION_CPU_REFERENCE = 0x1000 };
#define NOT_VARIED   125 /* the exit status of a child that could not change its host */

static const struct argp_option options[] = {
    {"seed", 's', "SEED", 0, "the seed (default: that of a bundle, else 1)", 0},
    {"seeds", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"jobs", 'j', "N", 0, "number of worker processes to compare with one (default 4)", 0},
    {"cpu-reference", OPTION_CPU_REFERENCE, NULL, 0,
     "instead, run the reference benchmark and print this machine's system.cpuReference", 0},
    {0},
};

struct arguments {
    const char *scenario;
    const char *seed;
    uint32_t jobs;
    bool is_reference;
    struct doctor_host host; /* `scenario` is NULL unless it has programs */
    const char *recording;   /* the file with the baseline's CPU times; NULL: none are measured */
};

/* A way in which a process can differ. Variables are "NAME=VALUE". */
struct variant {
    const char *name;
    const char *variables[8];
    const char *flags[4];
    doctor_change *change;   /* not NULL: the variant is only for programs */
    bool is_separate;        /* it cannot share a replay with the others */
    uint32_t combined_count; /* it combines this many of the first variants, except separate ones */
};

static const struct variant variants[] = {
    {.name = "baseline", .is_separate = true},
    {.name = "the same host again", .change = doctor_change_nothing},
    {"address randomization on, other heap addresses",
     {"SQUALL_KEEP_ASLR=1"},
     .flags = {"--heap-slot=9"}},
    {"node memory filled with 0x00", {"MALLOC_PERTURB_=0"}, {"--heap-fill=0"}, .is_separate = true},
    {"node memory filled with 0xaa", {"MALLOC_PERTURB_=170"}, .flags = {"--heap-fill=170"}},
    {"different time zone, locale and HOME",
     .variables = {"TZ=Asia/Kathmandu", "LC_ALL=tr_TR.UTF-8", "HOME=/nonexistent"}},
    {"CPU without FMA and AVX2",
     .variables = {"GLIBC_TUNABLES=glibc.cpu.hwcaps=-FMA,-AVX2,-AVX2_Usable,-FMA_Usable"}},
    {"another working directory", .change = doctor_change_directory},
    {"another CPU core", .change = doctor_change_core},
    {"the scenario's directory on tmpfs", .change = doctor_change_file_system},
    {"programs and libraries on overlayfs", .change = doctor_change_to_overlay},
    {"a container's seccomp filter", .change = doctor_change_filter},
    {"another user", .change = doctor_change_user},
    {"a larger squall-load", .change = doctor_change_library},
};

static struct variant combine_variants(uint32_t count, bool has_programs)
{
    struct variant all = {"several variations together",
                          .change = has_programs ? doctor_change_nothing : NULL,
                          .combined_count = count};
    uint32_t variable_count = 0;
    uint32_t flag_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct variant *one = &variants[i];
        for (uint32_t k = 0; !one->is_separate && one->variables[k] != NULL; k++) {
            ASSERT(variable_count + 1 < ARRAY_COUNT(all.variables));
            all.variables[variable_count++] = one->variables[k];
        }
        for (uint32_t k = 0; !one->is_separate && one->flags[k] != NULL; k++) {
            ASSERT(flag_count + 1 < ARRAY_COUNT(all.flags));
            all.flags[flag_count++] = one->flags[k];
        }
    }
    return all;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 's':
        arguments->seed = argument;
        return 0;
    case 'j':
        arguments->jobs = parse_jobs(state, argument);
        return 0;
    case OPTION_CPU_REFERENCE:
        arguments->is_reference = true;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 0) {
            argp_usage(state);
        }
        arguments->scenario = argument;
        return 0;
    case ARGP_KEY_END:
        if (arguments->is_reference && arguments->scenario != NULL) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS, "--cpu-reference takes no scenario");
        } else if (!arguments->is_reference && arguments->scenario == NULL) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* In the child. A change that is not possible is reported on the child's own output. */
static void change_host(const struct variant *variant, struct doctor_host *host)
{
    const char *obstacle = variant->change(host);
    for (uint32_t i = 0; i < variant->combined_count && obstacle == NULL; i++) {
        obstacle = variants[i].change != NULL ? variants[i].change(host) : NULL;
    }
    if (obstacle != NULL) {
        printf("%s", obstacle);
        fflush(stdout);
        _exit(NOT_VARIED);
    }
}

/* Runs this program with `words`; its output goes to the file `output`, its complaints to stderr
 * unless it `is_silent`. Returns the exit status, or -1. */
static int run_self(const struct arguments *arguments, const char *const *words,
                    const struct variant *variant, const char *output, bool is_silent)
{
    struct doctor_host host = arguments->host;
    fflush(stdout);
    pid_t pid = fork();
    if (pid == 0) {
        for (const char *const *variables = variant->variables; *variables != NULL; variables++) {
            char *copy = strdup(*variables);
            ASSERT(copy != NULL);
            putenv(copy);
        }
        int nowhere = open("/dev/null", O_WRONLY);
        dup2(open(output, O_WRONLY | O_CREAT | O_TRUNC, 0600), STDOUT_FILENO);
        if (is_silent) {
            dup2(nowhere, STDERR_FILENO);
        }
        if (variant->change != NULL) {
            change_host(variant, &host);
        }
        execv(variant->change != NULL ? host.program : "/proc/self/exe",
              (char *const *)(uintptr_t)words);
        _exit(127);
    }
    int status = 0;
    if (pid < 0 || waitpid(pid, &status, 0) < 0 || !WIFEXITED(status)) {
        return -1;
    }
    return WEXITSTATUS(status);
}

/* Adds what every run of the scenario is told; returns the new count. */
static uint32_t add_settings(const char **words, uint32_t count)
{
    for (uint32_t i = 0; i < shared_options.set_count; i++) {
        words[count++] = "--set";
        words[count++] = shared_options.sets[i];
    }
    if (catalog_refuses_plugins()) {
        words[count++] = "--no-plugins";
    }
    if (catalog_allows_programs()) {
        words[count++] = "--allow-processes";
    }
    return count;
}

static const char *scenario_for(const struct arguments *arguments, const struct variant *variant)
{
    return variant->change != NULL ? arguments->host.scenario : arguments->scenario;
}

/* Gives the next replay an empty directory. */
static void renew_directory(const struct arguments *arguments, const struct variant *variant,
                            const char *folder)
{
    const bool may_change_user =
        variant->change == doctor_change_user || variant->combined_count > 0;
    chmod(folder, may_change_user ? 0711 : 0700);
    directory_remove(arguments->host.directory);
    mkdir(arguments->host.directory, 0700);
}

static int record_variant(const struct arguments *arguments, const struct variant *variant,
                          const char *path, const char *output)
{
    const char *words[2 * SETS_MAX + 32] = {
        "squall", "replay",       scenario_for(arguments, variant), "--out", "/nonexistent",
        "--seed", arguments->seed};
    uint32_t count = 7;
    words[count++] = "--record";
    words[count++] = path;
    if (arguments->recording != NULL) {
        words[count++] = variant == variants ? "--save-cpu-recording" : "--cpu-recording";
        words[count++] = arguments->recording;
    }
    count = add_settings(words, count);
    for (uint32_t i = 0; variant->flags[i] != NULL; i++) {
        words[count++] = variant->flags[i];
    }
    words[count] = NULL;
    return run_self(arguments, words, variant, output, variant != variants);
}

static void show_record(const char *whose, const struct trace_record *record, bool is_there)
{
    if (!is_there) {
        printf("    %s: no such event\n", whose);
        return;
    }
    char when[32];
    printf("    %s: at %s, node %d, %s %016llx %016llx\n", whose,
           units_format_duration(record->time_ns, when, sizeof(when)), (int)record->node,
           trace_kind_name(record->kind), (unsigned long long)record->word,
           (unsigned long long)record->extra);
}

/* Prints the command that shows what happens around `time_ns`. */
static void show_command(const struct arguments *arguments, int64_t time_ns)
{
    printf("    inspect: squall replay %s%s", arguments->scenario,
           catalog_allows_programs() ? " --allow-processes" : "");
    for (uint32_t i = 0; i < shared_options.set_count; i++) {
        printf(" --set ");
        print_quoted(stdout, shared_options.sets[i]);
    }
    printf(" --seed %s --trace text --from %lldns --until %lldns\n", arguments->seed,
           (long long)time_ns, (long long)time_ns + 1);
}

/* Programs are replayed twice with all calls that they make, and the first one that differs is
 * shown: `variant` is the one whose records differ. */
static void show_call(const struct arguments *arguments, const struct variant *variant,
                      const char *folder)
{
    const struct variant *const sides[] = {&variants[0], variant};
    char paths[2][4200];
    char lines[2][512];
    FILE *files[2];
    for (uint32_t i = 0; i < 2; i++) {
        const char *words[2 * SETS_MAX + 32] = {
            "squall", "replay",       scenario_for(arguments, sides[i]),
            "--out",  "/nonexistent", "--log=all",
            "--seed", arguments->seed};
        uint32_t count = add_settings(words, 8);
        if (arguments->recording != NULL) {
            words[count++] = "--cpu-recording";
            words[count++] = arguments->recording;
        }
        for (uint32_t k = 0; sides[i]->flags[k] != NULL; k++) {
            words[count++] = sides[i]->flags[k];
        }
        words[count] = NULL;
        snprintf(paths[i], sizeof(paths[i]), "%s/calls%u", folder, i);
        renew_directory(arguments, sides[i], folder);
        run_self(arguments, words, sides[i], paths[i], true);
        files[i] = fopen(paths[i], "r");
    }
    while (files[0] != NULL && files[1] != NULL && fgets(lines[0], sizeof(lines[0]), files[0]) &&
           fgets(lines[1], sizeof(lines[1]), files[1])) {
        if (strcmp(lines[0], lines[1]) != 0) {
            printf("    the first call that differs:\n      baseline: %s      variant:  %s",
                   lines[0], lines[1]);
            break;
        }
    }
    for (uint32_t i = 0; i < 2; i++) {
        if (files[i] != NULL) {
            fclose(files[i]);
        }
        unlink(paths[i]);
    }
}

/* The result of a variant's replay. */
struct replayed {
    int status;
    char obstacle[256]; /* why the host could not be changed; "": it was */
    bool is_same;       /* as the baseline */
    struct recording_parting parting;
};

static bool compare_files(const char *left_path, const char *right_path,
                          struct recording_parting *parting)
{
    FILE *left = fopen(left_path, "rb");
    FILE *right = fopen(right_path, "rb");
    bool is_same = left != NULL && right != NULL;
    if (is_same) {
        struct arena arena;
        struct recording_head head;
        arena_init(&arena);
        recording_read_head(left, &head, &arena);
        recording_read_head(right, &head, &arena);
        is_same = recording_compare(left, right, parting);
        arena_release(&arena);
    }
    if (left != NULL) {
        fclose(left);
    }
    if (right != NULL) {
        fclose(right);
    }
    return is_same;
}

static bool has_run(int status)
{
    return status >= 0 && status < NOT_VARIED && status != EXIT_USAGE && status != EXIT_INTERNAL;
}

static struct replayed replay_variant(const struct arguments *arguments,
                                      const struct variant *variant, const char *folder)
{
    char output[4100];
    char base[4100];
    char path[4100];
    snprintf(output, sizeof(output), "%s/output", folder);
    snprintf(base, sizeof(base), "%s/events", folder);
    snprintf(path, sizeof(path), "%s/events",
             variant == variants ? folder : arguments->host.directory);
    renew_directory(arguments, variant, folder);
    struct replayed replayed = {.status = record_variant(arguments, variant, path, output)};
    replayed.is_same = has_run(replayed.status) && compare_files(base, path, &replayed.parting);
    if (arguments->recording != NULL) {
        (void)chmod(arguments->recording, 0644); /* for another user */
    }
    FILE *file = replayed.status == NOT_VARIED ? fopen(output, "r") : NULL;
    if (file != NULL) {
        replayed.obstacle[fread(replayed.obstacle, 1, sizeof(replayed.obstacle) - 1, file)] = '\0';
        fclose(file);
    } else if (variant->change != NULL && replayed.status == EXIT_USAGE) {
        snprintf(replayed.obstacle, sizeof(replayed.obstacle),
                 "squall cannot load the scenario after this change");
    }
    return replayed;
}

/* Combines as many of the first variants as the host allows. A refused attempt costs no run. */
static struct replayed replay_combined(const struct arguments *arguments, const char *folder,
                                       struct variant *combined)
{
    for (uint32_t count = ARRAY_COUNT(variants);; count--) {
        *combined = combine_variants(count, arguments->host.scenario != NULL);
        const struct replayed replayed = replay_variant(arguments, combined, folder);
        if (replayed.obstacle[0] == '\0' || variants[count - 1].change == NULL) {
            return replayed;
        }
    }
}

/* Prints the variant's row, and returns an exit status. */
static int show_variant(const struct arguments *arguments, const struct variant *variant,
                        const struct replayed *replayed, const char *folder)
{
    const struct recording_parting *parting = &replayed->parting;
    if (replayed->obstacle[0] != '\0') {
        printf("  %-50s not varied: %s\n", variant->name, replayed->obstacle);
        return EXIT_HELD;
    }
    if (replayed->status == EXIT_USAGE) { /* the replay has printed the cause */
        diagnostics_record(&(struct diagnostic){.id = MISTAKE_INVALID_INPUT.id,
                                                .message = "the scenario cannot be replayed",
                                                .file = arguments->scenario});
        return EXIT_USAGE;
    }
    printf("  %-50s ", variant->name);
    if (!has_run(replayed->status)) {
        printf("could not be run (status %d)\n", replayed->status);
        return EXIT_INTERNAL;
    }
    if (replayed->is_same) {
        printf("same trace (%llu records)\n", (unsigned long long)parting->number);
        return EXIT_HELD;
    }
    printf("DIFFERS at record %llu:\n", (unsigned long long)parting->number);
    show_record("baseline", &parting->left, parting->has_left);
    show_record("variant ", &parting->right, parting->has_right);
    show_command(arguments, parting->has_left ? parting->left.time_ns : parting->right.time_ns);
    if (catalog_allows_programs()) {
        show_call(arguments, variant, folder);
    }
    return EXIT_NONDETERMINISM;
}

static int compare_workers(const struct arguments *arguments, struct opened *opened)
{
    const struct pool_options pool = {.plan = &opened->plan,
                                      .sets = shared_options.sets,
                                      .set_count = shared_options.set_count,
                                      .jobs = arguments->jobs};
    uint64_t seed = 0;
    return doctor_workers_compare(&pool, units_u64(arguments->seed, &seed, NULL) ? seed : 1);
}

struct examination {
    uint32_t not_varied;
    bool depends_on_host; /* only changes of the host gave other runs of the programs */
};

static int examine(const struct arguments *arguments, struct opened *opened, const char *folder,
                   struct examination *found)
{
    const bool has_programs = arguments->host.scenario != NULL;
    struct variant combined = {0};
    struct replayed together = {0};
    int status = EXIT_HELD;
    if (has_programs) {
        doctor_keep_core();
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(variants); i++) {
        const struct variant *variant = &variants[i];
        if (variant->change != NULL && !has_programs) {
            continue;
        }
        if (!variant->is_separate && combined.combined_count == 0) {
            together = replay_combined(arguments, folder, &combined);
        }
        const bool is_covered =
            !variant->is_separate && i < combined.combined_count && together.is_same;
        const struct replayed replayed =
            is_covered ? together : replay_variant(arguments, variant, folder);
        const int own = show_variant(arguments, variant, &replayed, folder);
        found->not_varied += replayed.obstacle[0] != '\0' ? 1 : 0;
        if (!has_run(own)) {
            return own;
        }
        if (own == EXIT_NONDETERMINISM && variant->change == doctor_change_nothing) {
            printf("  The run differs without any change of the host, so the variations were "
                   "skipped.\n");
            return own;
        }
        if (own == EXIT_NONDETERMINISM) {
            found->depends_on_host =
                variant->change != NULL && (status == EXIT_HELD || found->depends_on_host);
        }
        status = exit_worse(status, own);
    }
    if (status == EXIT_HELD && !together.is_same && together.obstacle[0] == '\0') {
        status = show_variant(arguments, &combined, &together, folder);
    }
    const int workers = compare_workers(arguments, opened);
    found->depends_on_host = found->depends_on_host && workers != EXIT_NONDETERMINISM;
    return exit_worse(status, workers);
}

/* Fills arguments->host if the scenario has programs. */
static void find_programs(struct arguments *arguments, const struct plan *plan)
{
    static char path[PATH_MAX];
    char room[PATH_MAX];
    const char *file = find_scenario(arguments->scenario, room, sizeof(room));
    if (catalog_runs_programs(&plan->cells[0].spec) && file != NULL &&
        realpath("/proc/self/exe", arguments->host.program) != NULL) {
        arguments->host.scenario = realpath(file, path);
    }
}

/* False: the run needs a file that its bundle lacks. The replays report an invalid seed. */
static bool choose_seed(struct arguments *arguments, struct plan *plan)
{
    uint64_t seed = is_bundle(arguments->scenario) ? bundle_in_use()->seed : 1;
    if (arguments->seed == NULL) {
        arguments->seed = arena_printf(&plan->arena, "%llu", (unsigned long long)seed);
    }
    return !units_u64(arguments->seed, &seed, NULL) ||
           failure_check_bundle(&plan->cells[0], seed) == EXIT_HELD;
}

/* The output is YAML. */
static int print_reference(void)
{
    const struct cpu_reference reference = cpu_reference_measure(REFERENCE_REPETITIONS);
    printf("cpuReference: %.2fms  # the median of %d runs, which varied by %.0f%%\n",
           (double)reference.median_ns / NS_PER_MS, REFERENCE_REPETITIONS,
           (double)reference.spread_thousandths / 10);
    if (reference.spread_thousandths > COMPUTATION_NOISE_THOUSANDTHS) {
        printf("# This machine is noisy. Measure again when it is idle.\n");
    }
    return EXIT_HELD;
}

static void print_conclusion(int status, const struct examination *found)
{
    if (status == EXIT_HELD && found->not_varied > 0) {
        printf("deterministic: all replays are identical, but %u %s not possible here\n",
               found->not_varied, found->not_varied == 1 ? "variation was" : "variations were");
    } else if (status == EXIT_HELD) {
        printf("deterministic: all replays are identical\n");
    } else if (status == EXIT_NONDETERMINISM && found->depends_on_host) {
        printf("DIFFERENT RUN: the run repeats, but depends on the conditions above (exit 4)\n");
    } else if (status == EXIT_NONDETERMINISM) {
        printf("NONDETERMINISM (exit 4)\n");
    }
}

int cmd_doctor(int argc, char **argv)
{
    static const struct argp argp = {
        options, parse, "SCENARIO|BUNDLE\n--cpu-reference", doc, scenario_options, NULL, NULL};
    struct arguments arguments = {.jobs = JOBS_DEFAULT};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    if (arguments.is_reference) {
        return print_reference();
    }
    if (are_only_results(arguments.scenario)) { /* replay takes them, and the rest does not */
        diagnostics_error(MISTAKE_WRONG_FILE_KIND,
                          "'%s' holds results; pass the scenario file instead", arguments.scenario);
        return EXIT_USAGE;
    }
    struct opened opened;
    const struct plan_options settings = {.sets = shared_options.sets,
                                          .set_count = shared_options.set_count};
    int status = open_input(&opened, arguments.scenario, NULL, &settings);
    if (status != EXIT_HELD) {
        return status == EXIT_UNKNOWN ? status : EXIT_USAGE;
    }
    if (!choose_seed(&arguments, &opened.plan)) {
        close_plan(&opened);
        return EXIT_UNKNOWN;
    }
    find_programs(&arguments, &opened.plan);
    const char *temporary = getenv("TMPDIR");
    char folder[4000];
    snprintf(folder, sizeof(folder), "%s/squall-doctor-XXXXXX",
             temporary != NULL ? temporary : "/tmp");
    if (mkdtemp(folder) == NULL) {
        struct err err = {0};
        err_system(&err, MISTAKE_UNWRITABLE_FILE, "cannot create a directory in '%s': %s",
                   temporary != NULL ? temporary : "/tmp", strerror(errno));
        close_plan(&opened);
        return fail(&err);
    }
    printf("%s, seed %s: replaying it in different host environments\n", arguments.scenario,
           arguments.seed);
    char absolute[PATH_MAX];
    char directory[4064];
    snprintf(directory, sizeof(directory), "%.4000s/variant",
             realpath(folder, absolute) != NULL ? absolute : folder);
    arguments.host.directory = directory;
    if (recordings_are_needed(&opened.plan.cells[0].spec)) {
        arguments.recording = arena_printf(&opened.plan.arena, "%s.cpu", directory);
    }
    struct examination found = {0};
    status = examine(&arguments, &opened, folder, &found);
    close_plan(&opened);
    directory_remove(folder);
    print_conclusion(status, &found);
    return status;
}
