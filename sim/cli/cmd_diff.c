/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall diff: describes the first event at which two runs diverge, and the events before it. Each
 * run is a recording, or is made now. Recordings contain only numbers. Descriptions come from a
 * rerun, and are printed only if the rerun matches the recording up to that event. */
#include "sim/cli/cli.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/diagnostics.h"
#include "sim/cli/failure.h"
#include "sim/cli/open_bundle.h"
#include "sim/debug/trace_text.h"

#include "analysis/results/results.h"
#include "models/models.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/units.h"
#include "sim/debug/recording.h"
#include "sim/worker/run/rerun.h"

#include <argp.h>
#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#define LINES_BEFORE 12

static const char doc[] =
    "Finds the first event at which two runs diverge, and prints the events before it.\v"
    "A and B are scenarios, results, or recordings from `squall replay --record`. Use recordings "
    "to compare two builds. To compare two seeds of one scenario, write --seed 1 --seed 2. For "
    "results without --seed, the shortest run whose digests differ is compared.\n\n"
    "Exit status: 0 if the runs are identical; 1 if they diverge; 3 if the stored digests differ "
    "but this build cannot reproduce the difference.";

static const struct argp_option options[] = {
    {"seed", 's', "SEED", 0, "the seed of both runs; give it twice for different seeds", 0},
    {"cell", 'c', "LABEL", 0, "the configuration of a sweep, by its cell label", 0},
    {0},
};

struct arguments {
    const char *names[2];
    uint32_t name_count;
    uint64_t seeds[2];
    uint32_t seed_count;
    struct failure_options both;
};

static void parse_seed(struct argp_state *state, const char *text)
{
    struct arguments *arguments = state->input;
    struct err err = {0};
    if (arguments->seed_count == 2) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "--seed can be given at most twice");
    }
    if (!units_u64(text, &arguments->seeds[arguments->seed_count++], &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "%s", err.text);
    }
}

static void check_names(struct argp_state *state, struct arguments *arguments)
{
    if (arguments->name_count == 1 && arguments->seed_count < 2) {
        usage_error(state, MISTAKE_MISSING_ARGUMENT,
                    "two runs are needed; name both, or give --seed twice");
    }
    if (arguments->name_count == 1) {
        arguments->names[1] = arguments->names[0];
    }
    if (arguments->seed_count == 1) {
        arguments->seeds[1] = arguments->seeds[0];
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 's':
        parse_seed(state, argument);
        return 0;
    case 'c':
        arguments->both.label = argument;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 1) {
            argp_usage(state);
        }
        arguments->names[arguments->name_count++] = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no runs given");
        return 0;
    case ARGP_KEY_END:
        check_names(state, arguments);
        arguments->both.sets = shared_options.sets;
        arguments->both.set_count = shared_options.set_count;
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* --------------------------------------------------------------------------------- the two sides
 */

struct side {
    struct vec cpu_recording; /* bytes; the sides may have different programs */
    const char *name;
    FILE *records;
    struct failure failure; /* the run, when it can be made here */
    bool is_open;
    bool is_recorded; /* the side is an existing recording */
    bool is_told;     /* `lines` end at the divergence, which is in `event` */
    uint64_t event;
    struct trace_text lines;
};

/* Recordings of squall 0.1.0 and of estimates have no header. They start with a trace record,
 * which no text in any encoding does. */
static bool starts_with_record(FILE *file, const struct stat *status)
{
    struct trace_record first;
    const bool is_record = (size_t)status->st_size % sizeof(first) == 0 &&
                           fread(&first, sizeof(first), 1, file) == 1 && first.time_ns >= 0 &&
                           first.time_ns < 86400 * NS_PER_S && first.kind < TRACE_KIND_COUNT &&
                           ((uint64_t)first.time_ns & UINT32_MAX) != 0xfeff;
    return fseek(file, 0, SEEK_SET) == 0 && is_record;
}

/* NULL: the file is no recording. */
static FILE *open_recording(const char *name, struct recording_head *head, struct arena *arena)
{
    struct stat status;
    FILE *file = stat(name, &status) == 0 && S_ISREG(status.st_mode) ? fopen(name, "rb") : NULL;
    if (file == NULL) {
        return NULL;
    }
    recording_read_head(file, head, arena);
    if (ftell(file) == 0 && !starts_with_record(file, &status)) {
        fclose(file);
        file = NULL;
    }
    return file;
}

static int open_side(struct side *side, const struct failure_options *asked, struct arena *arena)
{
    struct recording_head head;
    struct failure_options own = *asked;
    side->records = open_recording(side->name, &head, arena);
    side->is_recorded = side->records != NULL;
    if (side->is_recorded && ftell(side->records) == 0) {
        diagnostics_warn(
            MISTAKE_OLD_RECORDING,
            "'%s' is a recording of an older version, without a header; its events are "
            "compared as numbers",
            side->name);
    }
    if (side->is_recorded) {
        own = (struct failure_options){.scenario = head.scenario,
                                       .label = head.label[0] != '\0' ? head.label : NULL,
                                       .sets = head.sets,
                                       .set_count = head.set_count,
                                       .seed = head.seed,
                                       .has_seed = true,
                                       .refuses_bundles = true};
        side->is_open = head.scenario[0] != '\0' && !needs_bundle(head.scenario) &&
                        failure_open(&side->failure, &own) == EXIT_HELD;
        return EXIT_HELD; /* continue without descriptions */
    }
    own.scenario = side->name;
    own.refuses_bundles = true;
    const int status = failure_open(&side->failure, &own);
    side->is_open = status == EXIT_HELD;
    return status;
}

/* Passes a limited number of counted records to a reader. */
struct gate {
    struct trace_sink sink; /* first */
    struct trace_text *reader;
    uint64_t left;
    struct trace_record last;
    uint64_t event; /* the event of `last` */
};

static void on_record(struct trace_sink *sink, uint64_t number, const struct trace_record *record,
                      const void *subject)
{
    struct gate *gate = (struct gate *)sink;
    if (gate->left == 0) {
        return;
    }
    gate->reader->sink.on_record(&gate->reader->sink, number, record, subject);
    if (trace_is_counted(record->kind)) {
        gate->left--;
        gate->last = *record;
        gate->event = world_event(gate->reader->world);
    }
}

/* Makes the run of a side for a reader of its first `count` records; returns the last of them, and
 * its event. */
static struct trace_record read_run(struct side *side, struct trace_text *reader, uint64_t count)
{
    struct runner runner;
    struct gate gate = {.sink = {.on_record = on_record}, .reader = reader, .left = count};
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    reader->world = runner.world;
    trace_sink_add(&runner.world->trace, &gate.sink);
    struct seed_request request = runner_request(&runner, side->failure.cell, side->failure.seed);
    request.recording = &side->cpu_recording;
    rerun(&request);
    cpu_recording_save(&side->cpu_recording);
    trace_sink_remove(&runner.world->trace, &gate.sink);
    runner_release(&runner);
    side->event = gate.event;
    return gate.last;
}

static bool record_side(struct side *side, struct err *err)
{
    struct trace_text writer;
    if (side->is_recorded) {
        return true;
    }
    side->records = tmpfile();
    if (side->records == NULL) {
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot create a file: %s",
                          strerror(errno));
    }
    trace_text_init(&writer, NULL);
    writer.records = side->records;
    read_run(side, &writer, UINT64_MAX);
    trace_text_release(&writer);
    const bool is_written = fflush(side->records) == 0 && !ferror(side->records);
    rewind(side->records);
    return is_written || err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot write a recording: %s",
                                    strerror(errno));
}

/* ------------------------------------------------------------------------------------ the parting
 */

/* Describes a side's events up to the divergence. */
static void find_words(struct side *side, const struct trace_record *parted, uint64_t number)
{
    if (!side->is_open) {
        return;
    }
    side->lines.keeps_last = true;
    const struct trace_record last = read_run(side, &side->lines, number);
    side->is_told = memcmp(&last, parted, sizeof(last)) == 0;
}

static const char *line_at(const struct trace_text *lines, uint64_t index)
{
    return text_of(&lines->last[index % TRACE_TEXT_LAST]);
}

static void print_side(const struct side *side, bool is_there, const struct trace_record *record)
{
    char when[32];
    printf("%s", side->name);
    if (side->is_open) {
        printf(", seed %llu", (unsigned long long)side->failure.seed);
    }
    printf(":\n");
    if (!is_there) {
        printf("  (the run has already ended)\n");
    } else if (side->is_told) {
        printf("%s", line_at(&side->lines, side->lines.last_count - 1));
    } else {
        printf("  at %s, node %d: %s %016llx %016llx\n",
               units_format_instant(record->time_ns, when, sizeof(when)), (int)record->node,
               trace_kind_name(record->kind), (unsigned long long)record->word,
               (unsigned long long)record->extra);
    }
}

static int tell(struct side sides[2], const struct recording_parting *parting)
{
    if (parting->has_left) {
        find_words(&sides[0], &parting->left, parting->number);
    }
    if (parting->has_right) {
        find_words(&sides[1], &parting->right, parting->number);
    }
    const struct side *told = sides[0].is_told ? &sides[0] : &sides[1];
    printf("the runs diverge at %s %llu; the events before it:\n",
           told->is_told ? "event" : "record",
           (unsigned long long)(told->is_told ? told->event : parting->number));
    if (told->is_told) {
        const uint64_t count = told->lines.last_count - 1;
        for (uint64_t i = count > LINES_BEFORE ? count - LINES_BEFORE : 0; i < count; i++) {
            fputs(line_at(&told->lines, i), stdout);
        }
    } else {
        printf("  (numbers only: this build cannot reproduce either run)\n");
    }
    print_side(&sides[0], parting->has_left, &parting->left);
    print_side(&sides[1], parting->has_right, &parting->right);
    if (sides[0].is_told && sides[1].is_told &&
        strcmp(line_at(&sides[0].lines, sides[0].lines.last_count - 1),
               line_at(&sides[1].lines, sides[1].lines.last_count - 1)) == 0) {
        printf("the events look identical, but their data differs, such as the bytes written\n");
    }
    return EXIT_CHECK_FAILED;
}

/* ---------------------------------------------------------------------------------------- results
 */

struct digests {
    struct arena *arena;
    struct map found; /* first results: hash of seed and label -> hash of the digest */
    bool is_second;
    struct failure_options *both;
    uint64_t *seeds;
    bool has_parted;
};

static bool take_digest(void *context, const struct results_row *row)
{
    struct digests *digests = context;
    const uint64_t run = hash_mix(hash_text(row->values[0].text), hash_text(row->values[1].text));
    const uint64_t digest = hash_text(row->values[2].text);
    const uint64_t *other = map_find(&digests->found, run);
    if (!digests->is_second) {
        map_put(&digests->found, run, digest);
    } else if (other != NULL && *other != digest) {
        struct err err = {0};
        digests->both->label = arena_strdup(digests->arena, row->values[1].text);
        digests->has_parted = units_u64(row->values[0].text, &digests->seeds[0], &err);
        digests->seeds[1] = digests->seeds[0];
    }
    return !digests->has_parted;
}

/* Chooses the shortest run that both results have with different digests. */
static int choose_run(struct arguments *arguments, struct arena *arena)
{
    static const char sql[] =
        "SELECT r.seed, c.label, r.trace_hash FROM run r JOIN cell c USING(cell_id) "
        "WHERE r.verdict<>'error' ORDER BY r.events, r.run_id";
    struct digests digests = {.arena = arena, .both = &arguments->both, .seeds = arguments->seeds};
    struct err err = {0};
    struct text path;
    bool is_fine = true;
    text_init(&path);
    map_init(&digests.found);
    for (uint32_t i = 0; i < 2 && is_fine; i++) {
        digests.is_second = i == 1;
        struct results *results = find_results(arguments->names[i], &path, &err)
                                      ? results_open(text_of(&path), RESULTS_READ, &err)
                                      : NULL;
        is_fine =
            results != NULL && results_query(results, sql, NULL, 0, take_digest, &digests, &err);
        results_close(results, NULL);
    }
    map_release(&digests.found);
    text_release(&path);
    if (!is_fine) {
        return fail(&err);
    }
    arguments->seed_count = digests.has_parted ? 1 : 0;
    return EXIT_HELD;
}

/* ------------------------------------------------------------------------------------------ whole
 */

static int compare(struct side sides[2])
{
    struct err err = {0};
    struct recording_parting parting;
    if (!record_side(&sides[0], &err) || !record_side(&sides[1], &err)) {
        return fail(&err);
    }
    if (!recording_compare(sides[0].records, sides[1].records, &parting)) {
        return tell(sides, &parting);
    }
    printf("the runs are identical: %llu records\n", (unsigned long long)parting.number);
    return EXIT_HELD;
}

static int diff(struct arguments *arguments, bool are_chosen, struct arena *arena)
{
    struct side sides[2] = {{.name = arguments->names[0]}, {.name = arguments->names[1]}};
    int status = EXIT_HELD;
    for (uint32_t i = 0; i < 2; i++) {
        struct failure_options asked = arguments->both;
        asked.takes_any = true;
        asked.keeps_settings = true;
        asked.seed = arguments->seeds[i];
        asked.has_seed = arguments->seed_count > 0;
        trace_text_init(&sides[i].lines, NULL);
        status = status == EXIT_HELD ? open_side(&sides[i], &asked, arena) : status;
        vec_init(&sides[i].cpu_recording, 1, UINT32_MAX);
        cpu_recording_save(&sides[i].cpu_recording);
    }
    status = status == EXIT_HELD ? compare(sides) : status;
    if (are_chosen && status == EXIT_HELD) {
        printf("the stored digests of seed %llu differ, and other builds produced them. Record the "
               "run with each build:\n"
               "  squall replay %s%s --seed %llu --record FILE\n",
               (unsigned long long)arguments->seeds[0], sides[0].failure.cell->spec.file,
               catalog_allows_programs() ? " --allow-processes" : "",
               (unsigned long long)arguments->seeds[0]);
        status = EXIT_UNKNOWN;
    }
    for (uint32_t i = 0; i < 2; i++) {
        trace_text_release(&sides[i].lines);
        vec_release(&sides[i].cpu_recording);
        if (sides[i].records != NULL) {
            fclose(sides[i].records);
        }
        if (sides[i].is_open) {
            failure_close(&sides[i].failure);
        }
    }
    return status;
}

int cmd_diff(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "A [B]", doc, scenario_options, NULL, NULL};
    struct arguments arguments = {.name_count = 0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct arena arena;
    arena_init(&arena);
    if (arguments.names[1] != arguments.names[0]) {
        model_sqlite_single.prepare(); /* configures SQLite for the other side */
    }
    const bool are_stored = arguments.seed_count == 0 && are_results(arguments.names[0]) &&
                            are_results(arguments.names[1]);
    int status = are_stored ? choose_run(&arguments, &arena) : EXIT_HELD;
    if (status == EXIT_HELD && are_stored && arguments.seed_count == 0) {
        printf("all runs that are in both results are identical\n");
    } else if (status == EXIT_HELD) {
        status = diff(&arguments, are_stored, &arena);
    }
    arena_release(&arena);
    return status;
}
