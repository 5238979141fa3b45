/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Both replays of --pack run in other processes, because the code under test may end them. Each
 * reports through --format json. The second is a new squall that gets nothing but the bundle. */
#include "sim/cli/replay/replay_bundle.h"

#include "analysis/results/software_rows.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json.h"
#include "sim/base/outfile.h"
#include "sim/cache/cache.h"
#include "sim/campaign/software.h"
#include "sim/cli/private_file.h"
#include "sim/core/engine.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/software/cpu_features.h"
#include "sim/worker/machine.h"
#include "sim/worker/software/programs.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define NAMED_FILES_MAX 5  /* of one directory; more are counted */
#define LINES_MAX       30 /* for files outside the system's directories */

struct packing {
    struct replay_arguments *arguments;
    const struct run_spec *spec;
    struct run_bundle bundle;
    struct run_bundle_contents contents;
    struct vec images; /* struct software_image, without repeated digests */
    int file;          /* the bundle until it is verified */
    off_t bytes;       /* published so far */
    struct arena arena;
    struct err err;
};

static const char *destination; /* the value of --pack */
static int records = -1;        /* forks share its position */
static const struct run_bundle *replayed;

const struct run_bundle *replay_bundle_original(void)
{
    return replayed;
}

bool replay_bundle_is_packing(void)
{
    return destination != NULL;
}

/* "": the scenario's own run. */
static const char *episode_of(const struct replay_arguments *arguments, struct arena *arena)
{
    char label[EPISODE_LABEL_SIZE] = "";
    if (arguments->has_episode) {
        episodes_label(&arguments->episode, arguments->episode_number, label);
    }
    return arena_strdup(arena, label);
}

int replay_bundle_open(struct replay_arguments *arguments, struct opened *opened)
{
    const struct plan_options options = {.sets = arguments->sets,
                                         .set_count = arguments->set_count};
    if (arguments->label != NULL) {
        diagnostics_error(MISTAKE_CONFLICTING_OPTIONS,
                          "a bundle has one configuration, so omit --cell");
        return EXIT_USAGE;
    }
    const int status = open_input(opened, arguments->scenario, NULL, &options);
    const struct run_bundle *bundle = bundle_in_use();
    if (status != EXIT_HELD) {
        return status;
    }
    arguments->seed = arguments->has_seed ? arguments->seed : bundle->seed;
    arguments->has_seed = true;
    if (bundle->episode[0] != '\0' && arguments->seed == bundle->seed && !arguments->has_episode) {
        arguments->has_episode =
            episodes_parse(bundle->episode, &arguments->episode, &arguments->episode_number);
    }
    if (arguments->seed == bundle->seed && arguments->set_count == 0 && arguments->order == 0 &&
        arguments->arm == ARM_TRIGGER &&
        strcmp(episode_of(arguments, &opened->plan.arena), bundle->episode) == 0 &&
        (arguments->expected == NULL || strcmp(arguments->expected, bundle->digest) == 0)) {
        replayed = bundle;
        arguments->expected = bundle_expected_digest(arguments->expected, true);
    }
    return EXIT_HELD;
}

/* ------------------------------------------------------------------------------------- replays */

static int create_memory_file(unsigned flags)
{
    const int file = memfd_create("squall-bundle", flags);
    if (file < 0) {
        machine_refused("cannot create a file in memory: %s", strerror(errno));
    }
    return file;
}

/* Returns the contents, followed by a NUL, and closes the file. `size` may be NULL. */
static const char *take_memory_file(int file, struct arena *arena, size_t *size)
{
    struct stat status = {0};
    (void)fstat(file, &status);
    char *data = arena_alloc(arena, (size_t)status.st_size + 1);
    const ssize_t got = pread(file, data, (size_t)status.st_size, 0);
    close(file);
    if (size != NULL) {
        *size = got > 0 ? (size_t)got : 0;
    }
    return data;
}

void replay_bundle_parse(struct argp_state *state, const char *path)
{
    struct err err = {0};
    if (!outfile_check(path, OUTFILE_OUTPUT, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
    }
    destination = path;
    records = records >= 0 ? records : create_memory_file(MFD_CLOEXEC);
    host_view_record(records);
}

void replay_bundle_check(struct argp_state *state, const struct replay_arguments *arguments)
{
    struct replay_arguments whole = *arguments;
    whole.has_episode = false; /* the bundle names it */
    if (destination != NULL && (needs_bundle(arguments->scenario) || replay_is_partial(&whole))) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--pack takes the whole run of a scenario or of results. To stop it or "
                    "select a part, pass those options when you replay the bundle");
    }
}

static pid_t start_child(void)
{
    (void)fflush(NULL);
    const pid_t pid = fork();
    if (pid < 0) {
        machine_refused("cannot start a process: %s", strerror(errno));
    }
    if (pid == 0) {
        (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    }
    return pid;
}

static int await_child(pid_t pid)
{
    int status = 0;
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : EXIT_INTERNAL;
}

static const char *member_of(const char *json, const char *key, struct arena *arena)
{
    const char *value = json_find(json, key);
    char *decoded = value != NULL ? json_string(value) : NULL;
    const char *text = arena_strdup(arena, decoded != NULL ? decoded : "");
    free(decoded);
    return text;
}

/* The verdict is "" if the replay has not come to its end. */
static void read_outcome(const char *json, struct arena *arena, struct run_bundle *bundle)
{
    bundle->digest = member_of(json, "digest", arena);
    bundle->verdict = member_of(json, "verdict", arena);
    bundle->reason = member_of(json, "reason", arena);
}

/* `file` has the JSON of the child. */
static int await_original(struct packing *packing, pid_t pid, int file)
{
    const struct replay_arguments *arguments = packing->arguments;
    const int status = await_child(pid);
    const char *json = take_memory_file(file, &packing->arena, NULL);
    read_outcome(json, &packing->arena, &packing->bundle);
    if (arguments->json_stream != NULL) {
        (void)fputs(json, arguments->json_stream);
    } else if (arguments->json != NULL && json[0] != '\0' &&
               !outfile_write(arguments->json, OUTFILE_OUTPUT, json, strlen(json), &packing->err)) {
        return fail(&packing->err);
    }
    return status;
}

[[noreturn]] static void become_verifier(struct packing *packing, int json, int errors)
{
    const char *words[] = {"squall",
                           "replay",
                           arena_printf(&packing->arena, "/proc/self/fd/%d", dup(packing->file)),
                           arena_printf(&packing->arena, "--format=json=/proc/self/fd/%d", json),
                           "--reruns=0", /* the search for a cause changes no verdict */
                           catalog_allows_programs() ? "--allow-processes" : NULL,
                           NULL};
    (void)dup2(create_memory_file(MFD_CLOEXEC), STDOUT_FILENO); /* discards the text */
    (void)dup2(errors, STDERR_FILENO);
    (void)unsetenv("SQUALL_DIAGNOSTICS");
    execv("/proc/self/exe", (char *const *)(uintptr_t)words);
    perror("squall: cannot start itself");
    _exit(EXIT_INTERNAL);
}

static int verify(struct packing *packing)
{
    const struct run_bundle *original = &packing->bundle;
    struct run_bundle again;
    const int json = create_memory_file(0);
    const int errors = create_memory_file(MFD_CLOEXEC);
    const pid_t pid = start_child();
    if (pid == 0) {
        become_verifier(packing, json, errors);
    }
    (void)await_child(pid);
    const char *report = take_memory_file(json, &packing->arena, NULL);
    read_outcome(report, &packing->arena, &again);
    const char *messages = take_memory_file(errors, &packing->arena, NULL);
    if (strcmp(again.digest, original->digest) == 0 &&
        strcmp(again.verdict, original->verdict) == 0 &&
        strcmp(again.reason, original->reason) == 0) {
        return EXIT_HELD;
    }
    (void)fputs(messages, stderr);
    if (again.verdict[0] == '\0') {
        diagnostics_error(MISTAKE_SYSTEM_ERROR,
                          "no bundle was written, because its replay has failed");
        return EXIT_INTERNAL;
    }
    diagnostics_error(MISTAKE_DIFFERENT_DIGEST,
                      "no bundle was written, because its replay gives another run (%s, digest "
                      "%s). %s. Run `squall doctor`",
                      again.verdict, again.digest[0] != '\0' ? again.digest : "none",
                      json_is_true(json_find(report, "nondeterministic"))
                          ? "Two replays of the bundle differ too, so the run is nondeterministic"
                          : "The cause is unknown, and may be a file that has changed");
    return EXIT_NONDETERMINISM;
}

/* ------------------------------------------------------------------------------------- summary */

/* /etc and /usr/local hold the user's own settings and programs. */
static bool is_of_system(const char *path)
{
    static const char *const patterns[] = {"/usr/*", "/bin/*",   "/sbin/*",
                                           "/lib/*", "/lib64/*", "/etc/ld.so.cache"};
    bool matches = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(patterns); i++) {
        matches = matches || text_glob(patterns[i], path);
    }
    return matches && !text_glob("/usr/local/*", path);
}

static void print_own_files(const struct vec *files)
{
    const char *const *paths = (const char *const *)files->items;
    uint32_t lines = 0;
    uint32_t omitted = 0;
    for (uint32_t first = 0, end = 0; first < files->count; first = end) {
        const int length = (int)(strrchr(paths[first], '/') - paths[first]) + 1;
        while (end < files->count && strncmp(paths[end], paths[first], (size_t)length) == 0 &&
               strchr(paths[end] + length, '/') == NULL) {
            end++;
        }
        end = end - first > NAMED_FILES_MAX ? end : first + 1;
        if (is_of_system(paths[first])) {
            continue;
        }
        if (lines++ == 0) {
            puts("  files outside the system's directories:");
        }
        if (lines > LINES_MAX) {
            omitted += end - first;
        } else if (end - first > 1) {
            printf("    %u files in %.*s\n", end - first, length, paths[first]);
        } else {
            printf("    %s\n", paths[first]);
        }
    }
    if (omitted > 0) {
        printf("    and %u more files\n", omitted);
    }
}

static void print_private_files(const struct vec *files)
{
    if (files->count > 0) {
        puts("  private files, which make the bundle private too:");
    }
    for (uint32_t i = 0; i < files->count && i < LINES_MAX; i++) {
        printf("    %s\n", *(const char **)vec_at(files, i));
    }
    if (files->count > LINES_MAX) {
        printf("    and %u more files\n", files->count - LINES_MAX);
    }
}

static void print_summary(const struct packing *packing)
{
    const struct run_bundle_contents *contents = &packing->contents;
    const char *path = destination;
    printf("\nwrote %s (%.2f MB), and verified that its replay gives the same run\n", path,
           (double)packing->bytes / 1e6);
    printf("  It contains the scenario with its settings and variables, %u file%s, and %u "
           "image%s (%.2f MB).\n",
           contents->files.count, contents->files.count == 1 ? "" : "s", packing->images.count,
           packing->images.count == 1 ? "" : "s", (double)contents->bytes / 1e6);
    printf("  It also has the names of %u other files, and of %u directories and links.\n",
           contents->listed_count, contents->other_count);
    for (uint32_t i = 0; i < packing->images.count; i++) {
        printf("  image %s\n", ((const struct software_image *)vec_at(&packing->images, i))->name);
    }
    print_own_files(&contents->files);
    print_private_files(&contents->private_files);
    (void)fputs("  Check it for secrets before you send it: tar -tvf ", stdout);
    print_quoted(stdout, path);
    (void)fputs("\n  To replay it: squall replay ", stdout);
    print_quoted(stdout, path);
    puts(catalog_runs_programs(packing->spec) ? " --allow-processes" : "");
}

/* ------------------------------------------------------------------------------------- packing */

/* Bind mounts are among the recorded files. */
static void find_images(struct packing *packing, struct run_bundle_sources *sources)
{
    struct vec all;
    vec_init(&all, sizeof(struct software_image), UINT32_MAX);
    programs_list_images(packing->spec, &all);
    const char **digests =
        (const char **)arena_alloc_array(&packing->arena, all.count + 1, sizeof(*digests));
    for (uint32_t i = 0; i < all.count; i++) {
        const struct software_image *image = vec_at(&all, i);
        uint32_t known = 0;
        while (known < sources->image_count && strcmp(digests[known], image->digest) != 0) {
            known++;
        }
        if (known == sources->image_count && strcmp(image->kind, "image") == 0) {
            digests[sources->image_count++] = image->digest;
            vec_append(&packing->images, image);
        }
    }
    sources->images = digests;
    vec_release(&all);
}

static bool publish(struct packing *packing)
{
    struct outfile out;
    char chunk[16384];
    if (!private_file_open(&out, destination, OUTFILE_OUTPUT, &packing->err)) {
        return false;
    }
    if (packing->contents.private_files.count > 0 && out.target.length > 0) {
        (void)fchmod(fileno(out.stream), S_IRUSR | S_IWUSR); /* some file systems have no modes */
    }
    (void)fflush(stdout); /* the destination may be the same pipe */
    ssize_t got = 0;
    while ((got = pread(packing->file, chunk, sizeof(chunk), packing->bytes)) > 0) {
        (void)fwrite(chunk, 1, (size_t)got, out.stream); /* outfile_commit reports a failure */
        packing->bytes += got;
    }
    if (got < 0) {
        err_system(&packing->err, MISTAKE_SYSTEM_ERROR, "cannot read a temporary file: %s",
                   strerror(errno));
        outfile_discard(&out);
    }
    return got == 0 && outfile_commit(&out, &packing->err);
}

/* The destination may be a pipe, so the verification needs a temporary file. */
static int write_bundle(struct packing *packing)
{
    struct run_bundle_sources sources = {0};
    host_view_record(-1);
    sources.records = take_memory_file(records, &packing->arena, &sources.records_size);
    find_images(packing, &sources);
    packing->file = cache_scratch(&(struct cache){.name = "bundles"});
    if (packing->file < 0) {
        err_system(&packing->err, MISTAKE_UNWRITABLE_FILE,
                   "cannot create a temporary file: %s. Set TMPDIR to a writable directory",
                   strerror(errno));
        return fail(&packing->err);
    }
    int status = run_bundle_write(packing->file, &packing->bundle, &sources, &packing->arena,
                                  &packing->contents, &packing->err)
                     ? verify(packing)
                     : fail(&packing->err);
    status = status == EXIT_HELD && !publish(packing) ? fail(&packing->err) : status;
    close(packing->file);
    if (status == EXIT_HELD) {
        print_summary(packing);
    }
    return status;
}

static const char *host_condition(const char *name, struct arena *arena)
{
    const char *value = software_host_version(name, arena);
    return value != NULL ? value : "";
}

static int pack(struct replay_arguments *arguments, struct opened *opened, pid_t pid, int json)
{
    char directory[PATH_MAX];
    const struct run_spec *spec = &opened->plan.cells[arguments->cell].spec;
    struct packing packing = {
        .arguments = arguments,
        .spec = spec,
        .bundle = {.version = build_version(),
                   .engine = ENGINE_NUMBER,
                   .scenario = spec->canonical,
                   .file = scenario_file(opened->scenario),
                   .models = bundle_models(spec, &opened->plan.arena),
                   .seed = arguments->seed,
                   .episode = episode_of(arguments, &opened->plan.arena),
                   .cpu_features = cpu_features_of_run(spec),
                   .architecture = host_condition("architecture", &opened->plan.arena),
                   .host_cpu = host_condition("host-cpu", &opened->plan.arena),
                   .kernel = host_condition("kernel", &opened->plan.arena),
                   .glibc = host_condition("glibc", &opened->plan.arena),
                   .view.directory = host_view_getcwd(directory) != NULL ? directory : "/"}};
    arena_init(&packing.arena);
    vec_init(&packing.contents.files, sizeof(const char *), UINT32_MAX);
    vec_init(&packing.contents.private_files, sizeof(const char *), UINT32_MAX);
    vec_init(&packing.images, sizeof(struct software_image), UINT32_MAX);
    int status = await_original(&packing, pid, json);
    if (packing.bundle.verdict[0] != '\0' &&
        (status == EXIT_HELD || status == EXIT_CHECK_FAILED || status == EXIT_UNKNOWN)) {
        struct vec recording;
        vec_init(&recording, 1, UINT32_MAX);
        cpu_recording_save(&recording);
        packing.bundle.recording = recording.items;
        packing.bundle.recording_size = recording.count;
        status = write_bundle(&packing);
        vec_release(&recording);
    } else {
        (void)fputs("squall: no bundle was written\n", stderr);
        status = status == EXIT_HELD ? EXIT_INTERNAL : status;
    }
    vec_release(&packing.images);
    vec_release(&packing.contents.private_files);
    vec_release(&packing.contents.files);
    arena_release(&packing.arena);
    return status;
}

bool replay_bundle_pack(struct replay_arguments *arguments, struct opened *opened, int *status)
{
    static char json_path[32];
    if (destination == NULL) {
        return false;
    }
    if (bundle_in_use() != NULL) {
        diagnostics_error(MISTAKE_CONFLICTING_OPTIONS,
                          "these results are of a bundle, which --pack cannot pack again");
        *status = EXIT_USAGE;
        close_plan(opened);
        return true;
    }
    if (spec_measures_cpu(&opened->plan.cells[arguments->cell].spec)) {
        cpu_recording_share(); /* the bundle gets what the child measures */
    }
    const int json = create_memory_file(MFD_CLOEXEC);
    const pid_t pid = start_child();
    if (pid == 0) {
        (void)snprintf(json_path, sizeof(json_path), "/proc/self/fd/%d", json);
        arguments->json = json_path;
        arguments->json_stream = NULL;
        return false;
    }
    *status = pack(arguments, opened, pid, json);
    close_plan(opened);
    return true;
}
