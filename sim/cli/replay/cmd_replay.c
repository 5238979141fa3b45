/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall replay: one seed again, exactly. Its digest is compared with the one that results.sqlite
 * remembers; it can be stopped at an instant or just before the failure, and traced. */
#include "analysis/run/run_verdict.h"
#include "analysis/metastability/arm_spec.h"
#include "analysis/outcome/standing.h"
#include "analysis/run/window_sum.h"
#include "sim/base/outfile.h"
#include "sim/base/diagnostics.h"
#include "sim/cli/private_file.h"
#include "sim/cli/replay/bisect.h"
#include "sim/cli/cli.h"
#include "sim/cli/failure.h"
#include "sim/cli/replay/replay_arguments.h"
#include "sim/cli/replay/replay_bundle.h"
#include "sim/cli/replay/replay_comparison.h"
#include "sim/cli/replay/replay_episode.h"
#include "sim/cli/replay/replay_failure.h"
#include "sim/cli/replay/replay_gdb.h"
#include "sim/cli/replay/replay_recording.h"
#include "sim/cli/replay/replay_stalls.h"
#include "sim/cli/replay/replay_stacks.h"
#include "sim/cli/replay/replay_stories.h"
#include "sim/cli/replay/replay_thresholds.h"

#include "analysis/metastability/metastability.h"
#include "analysis/outcome/asked.h"
#include "analysis/evaluate/single_run.h"
#include "analysis/results/results.h"
#include "reports/story/write_story.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/campaign/campaign.h"
#include "sim/cli/run_choice.h"
#include "sim/cli/run_doubts.h"
#include "sim/debug/breakpoint.h"
#include "sim/debug/disk_history.h"
#include "sim/debug/log_lines.h"
#include "sim/debug/recording.h"
#include "sim/debug/replay_path.h"
#include "sim/debug/trace_text.h"
#include "sim/fault/fault.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/spec/mix.h"
#include "sim/spec/part.h"
#include "sim/worker/crash/crash.h"
#include "sim/worker/episode/episodes.h"
#include "sim/spec/program.h"
#include "sim/worker/story/failure_trace.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/seed_run.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void print_and_release(struct text *text)
{
    fputs(text_of(text), stdout);
    text_release(text);
}

static bool has_stories(const struct replay_arguments *arguments)
{
    return !arguments->is_traced && arguments->record == NULL;
}

/* True if a whole replay makes all the further runs that a campaign makes for its seed. */
static bool has_all_stages(const struct replay_arguments *arguments)
{
    return !arguments->has_arm && !arguments->has_episode && has_stories(arguments);
}

struct doubts {
    struct single_run judged;
    struct text lines;
    struct text warnings; /* the items of a JSON array */
};

static bool find_doubts(const struct replay_arguments *arguments, const struct run_spec *spec,
                        const struct run_result *result, struct doubts *doubts, struct err *err)
{
    if (!single_run_judge(spec, result, &doubts->judged, &doubts->lines, err)) {
        return false;
    }
    const bool passes = result->verdict == VERDICT_PASS && doubts->judged.doubt[0] == '\0';
    return !passes || !has_all_stages(arguments) ||
           single_run_warn(spec, result, &doubts->lines, &doubts->warnings, err);
}

static void print_failures(const struct run_result *result, const char *doubt)
{
    if (result->verdict == VERDICT_FAIL && doubt[0] != '\0') {
        printf("  squall withdrew these failures, because of the doubt %s:\n", doubt);
    }
    print_violations(&result->violations);
}

/* The caller sets the result and the extent of `replayed`. */
static int tell(const struct replay_arguments *arguments, struct opened *opened,
                struct replayed replayed, struct mismatch_rerun rerun)
{
    const struct run_result *result = replayed.result;
    const bool is_whole = replayed.is_whole;
    char hex[17];
    char until[32];
    snprintf(hex, sizeof(hex), "%016llx", (unsigned long long)result->digest);
    bool is_arm = arguments->has_arm;
    struct err err = {0};
    struct doubts doubts = {0};
    text_init(&doubts.lines);
    text_init(&doubts.warnings);
    if (is_whole &&
        !find_doubts(arguments, &opened->plan.cells[arguments->cell].spec, result, &doubts, &err)) {
        text_release(&doubts.lines);
        return fail(&err);
    }
    struct single_run judged = doubts.judged;
    if (result->verdict == VERDICT_PASS && judged.has_crossing && arguments->crossed.length > 0) {
        judged.doubt[0] = '\0'; /* as in `run`, a crossed threshold outranks a doubt */
    }
    const enum verdict decided = judged.doubt[0] != '\0' ? VERDICT_UNKNOWN : result->verdict;
    const char *verdict = is_whole ? verdict_name(decided) : "stopped";
    const char *reason = judged.doubt[0] != '\0' ? judged.doubt : result->reason;
    const bool has_reason = reason[0] != '\0' && strcmp(reason, verdict) != 0;
    const bool is_crossed =
        arguments->crossed.length > 0 && (decided == VERDICT_PASS || judged.has_crossing);
    printf("%s seed 0x%016llx%s%s: %s%s%s\n", opened->plan.name,
           (unsigned long long)arguments->seed, is_arm ? ", arm " : "",
           is_arm ? arm_name(arguments->arm) : "",
           is_crossed && decided == VERDICT_PASS
               ? "thresholds crossed (only --bisect counts that in the exit status)"
               : verdict,
           has_reason ? ", " : "", has_reason ? reason : "");
    printf("  digest %s, %llu events", hex, (unsigned long long)result->events);
    if (result->estimates.count == 0) {
        printf(", ended at %s of simulated time, %llu request%s, of which %llu succeeded",
               units_format_instant(result->sim_ns, until, sizeof(until)),
               (unsigned long long)result->offered, result->offered == 1 ? "" : "s",
               (unsigned long long)result->ok);
    }
    putchar('\n');
    const int compared = replay_gdb_compare(&arguments->gdb, result);
    const bool lacks_arms =
        (opened->plan.cells[arguments->cell].spec.metastability.is_asked || result->is_suspect) &&
        !has_stories(arguments) && !arguments->has_episode;
    if ((is_arm || lacks_arms) && is_whole) {
        printf("  This verdict covers only the checks. For the verdict on recovery, omit %s.\n",
               is_arm ? "--arm" : "--trace and --record");
    }
    print_failures(result, judged.doubt);
    fputs(text_of(&arguments->crossed), stdout);
    print_and_release(&doubts.lines);
    if (limit_note_lacking(result) != NULL) {
        diagnostics_warn(MISTAKE_INCOMPLETE_BUNDLE, "%s", limit_note_lacking(result));
    }
    replayed.rerun = arguments->is_debugged ? (struct mismatch_rerun){0} : rerun;
    replayed.verdict = verdict;
    replayed.reason = reason;
    replayed.warnings = text_of(&doubts.warnings);
    replayed.digest = result->digest;
    replayed.status = !is_whole || decided == VERDICT_PASS ? EXIT_HELD
                      : decided == VERDICT_UNKNOWN         ? EXIT_UNKNOWN
                                                           : EXIT_CHECK_FAILED;
    const int status = exit_worse(compared, replay_compare(arguments, &opened->plan, &replayed));
    text_release(&doubts.warnings);
    return is_crossed && arguments->is_bisecting ? exit_worse(status, EXIT_CHECK_FAILED) : status;
}

struct crash_context {
    const struct replay_arguments *arguments;
    struct plan *plan;
};

static void compare_crash(void *user, const char *reason)
{
    const struct crash_context *context = user;
    (void)replay_compare(context->arguments, context->plan,
                         &(struct replayed){.verdict = verdict_name(VERDICT_ERROR),
                                            .reason = reason,
                                            .status = EXIT_CHECK_FAILED,
                                            .is_whole = true});
}

/* Looks for the failure, when somebody wants to know where it is; lets the run end before it, when
 * that is asked for. */
static void look_ahead(const struct seed_request *run, struct replay_arguments *arguments,
                       bool is_whole)
{
    struct result_violation *failure = &arguments->failure;
    if (arguments->is_stopping) {
        arguments->is_stopping = replay_find_stop(run, arguments, failure);
        arguments->has_failure = arguments->is_stopping;
    } else if (arguments->git != NULL && is_whole) {
        arguments->has_failure = replay_find_failure(run, arguments, failure);
    }
    if (arguments->is_stopping) {
        const struct disk_history_place end = replay_place_before(failure);
        arguments->until_ns = end.ns;
        arguments->until_event = end.event;
    }
}

/* The run, up to where it is to end. False: its disks could not be written. */
static bool run_to_end(const struct seed_request *run, struct replay_arguments *arguments,
                       struct err *err)
{
    const struct disk_history_place until = {arguments->until_ns, arguments->until_event};
    if (arguments->gdb.is_prepared) {
        replay_gdb_run(run, &arguments->gdb);
        return true;
    }
    if (arguments->git == NULL) {
        seed_run_begin(run);
        world_run(run->runner->world, until.ns, until.event);
        return true;
    }
    const struct result_violation *failure = &arguments->failure;
    struct text broken;
    text_init(&broken);
    text_printf(&broken, "%s: %s\n", failure->check, failure->message);
    const struct disk_history_order order = {
        .folder = arguments->git,
        .from_ns = arguments->from_ns,
        .until = until,
        .failure = arguments->has_failure ? replay_place_before(failure) : until,
        .failure_text = arguments->has_failure ? text_of(&broken) : NULL,
    };
    const bool is_written = disk_history_write(run, &order, err);
    text_release(&broken);
    return is_written;
}

/* The verdict needs further runs, so the run itself is shown first. */
static void print_run(const struct run_spec *spec, const struct run_result *result)
{
    const int64_t last_ns = spec->metastability.hold_ns;
    const struct window_sum end =
        window_sum_of(&result->windows, spec->limit_ns - last_ns, INT64_MAX);
    const struct result_violation *failure = result_first_violation(result);
    char length[UNITS_BYTES];
    printf("  run as written: %llu of %llu requests succeeded, and %.0f%% in time in its last "
           "%s%s%s\n",
           (unsigned long long)result->ok, (unsigned long long)result->offered,
           end.judged > 0 ? 100 * (double)end.good / (double)end.judged : 0,
           units_format_duration(last_ns, length, sizeof(length)),
           failure != NULL ? ". It fails " : "", failure != NULL ? failure->check : "");
    (void)fflush(stdout);
}

static void print_progress(enum run_arm arm, int64_t until_ns)
{
    char until[UNITS_BYTES];
    (void)fprintf(stderr, "squall: running the arm %s until %s\n", arm_name(arm),
                  units_format_duration(until_ns, until, sizeof(until)));
}

/* The other arms, and the verdict. */
static void judge_arms(const struct seed_request *run, struct run_result *result)
{
    const struct cell *cell = run->cell;
    const bool is_slow =
        spec_has_programs(&cell->spec) || result->events > FAILURE_TRACE_RUN_EVENTS;
    seed_run_add_arms(run, is_slow ? print_progress : NULL, result);
    if (result->metastability == METASTABILITY_NONE) {
        return;
    }
    for (uint32_t i = 0; i < result->arms.count; i++) {
        const struct result_arm *arm = vec_at(&result->arms, i);
        printf("  arm %-8s %-10s success rate %5.1f%%, %.2f attempts per request, digest %016llx\n",
               arm_name(arm->arm), arm_outcome_name(arm->outcome), 100 * metastability_goodput(arm),
               metastability_amplification(arm), (unsigned long long)arm->digest);
    }
    const int64_t probe_ns = metastability_probe_ns(&cell->spec, result);
    char length[32];
    if (probe_ns > 0) {
        printf("  probe length %s\n", units_format_duration(probe_ns, length, sizeof(length)));
    }
    const char *doubt =
        result->verdict == VERDICT_FAIL ? run_doubts_find(&cell->spec, result) : NULL;
    printf("  verdict %s", metastability_name(result->metastability));
    if (doubt != NULL) {
        printf(STANDING_MARK, doubt);
    }
    putchar('\n');
}

static void open_runner(struct runner *runner, const struct replay_arguments *arguments)
{
    runner_init_watched(runner, arguments->sets, arguments->set_count, RUNNER_CLOCK_OFF);
    runner->world->wants_stacks = true;
    runner->world->heap_slot = arguments->heap_slot;
    runner->world->heap_fill = arguments->heap_fill;
}

/* The lengths that a campaign uses for this seed depend on the arms, so they are run. */
static struct recovery_request recall_arm(const struct replay_arguments *arguments,
                                          const struct cell *cell)
{
    struct runner runner;
    struct run_result result;
    open_runner(&runner, arguments);
    result_init(&result);
    const struct seed_request run = runner_request(&runner, cell, arguments->seed);
    seed_run(&run, (struct seed_options){.extent = SEED_FINAL}, &result);
    const struct recovery_request request = arm_spec_recall(&cell->spec, arguments->arm, &result);
    result_release(&result);
    runner_release(&runner);
    return request;
}

static void derive_arm(const struct replay_arguments *arguments, struct opened *opened,
                       struct run_spec *derived)
{
    const struct cell *cell = &opened->plan.cells[arguments->cell];
    const struct run_spec *spec = cell->spec.metastability.is_asked
                                      ? &cell->spec
                                      : arm_spec_imply(&cell->spec, &opened->plan.arena);
    const struct recovery_request request = arguments->arm == ARM_TRIGGER
                                                ? arm_spec_recall(spec, ARM_TRIGGER, NULL)
                                                : recall_arm(arguments, cell);
    char length[32];
    arm_spec_derive(spec, request, &opened->plan.arena, derived);
    if (arguments->arm == ARM_PROBE && request.probe != SPEC_PROBE_RESTART) {
        fprintf(stderr, "squall: probe length %s\n",
                units_format_duration(derived->metastability.probe_ns, length, sizeof(length)));
    }
}

/* Who reads the run. */
struct readers {
    struct trace_text trace;
    struct log_lines log;
    struct breakpoint halt;
    struct outfile record;
};

/* Lets the run be printed or recorded, as asked, and halted where gdb waits for it. */
static bool open_readers(struct readers *readers, const struct replay_arguments *arguments,
                         struct world *world, struct err *err)
{
    struct trace_text *trace = &readers->trace;
    log_lines_begin(&readers->log, world, arguments->logged);
    readers->log.hides_syscalls = arguments->hides_syscalls;
    readers->log.dates_boot = arguments->hides_syscalls && arguments->halt == 0;
    readers->log.is_silent = arguments->is_traced; /* they are part of that */
    if (arguments->halt != 0) {
        breakpoint_at(&readers->halt, world, arguments->halt);
    }
    if (!arguments->is_traced && arguments->record == NULL && !arguments->is_stopping) {
        return true;
    }
    trace->keeps_last = arguments->is_stopping;
    trace->is_brief = true;
    trace->out = arguments->is_traced ? stdout : NULL;
    trace->from_ns = arguments->from_ns;
    if (arguments->record != NULL) {
        if (!private_file_open(&readers->record, arguments->record, OUTFILE_OUTPUT, err)) {
            return false;
        }
        trace->records = readers->record.stream;
        crash_keep(&readers->record);
        struct recording_head head = {.scenario = arguments->scenario,
                                      .label = arguments->label != NULL ? arguments->label : "",
                                      .seed = arguments->seed,
                                      .set_count = arguments->set_count};
        memcpy(head.sets, arguments->sets, arguments->set_count * sizeof(*head.sets));
        recording_write_head(trace->records, &head);
    }
    trace_sink_add(&world->trace, &trace->sink);
    return true;
}

/* What is open when a run is stopped has not timed out, though its end says so. */
static void stop_trace(struct trace_text *trace, const struct replay_arguments *arguments,
                       bool is_whole)
{
    if (arguments->is_stopping && arguments->inspection.option == NULL) {
        trace_text_print_last(trace, stdout);
    }
    trace->out = is_whole ? trace->out : NULL;
}

/* The end of the world is traced as well, and nobody wants to know. */
static int end_trace(struct readers *readers, int status)
{
    struct err err = {0};
    struct trace_text *trace = &readers->trace;
    const bool is_written = trace->records == NULL || outfile_commit(&readers->record, &err);
    trace->records = NULL;
    trace->out = NULL;
    trace->keeps_last = false;
    return is_written ? status : fail(&err);
}

struct repetition {
    const struct seed_request *run;
    struct trace_text *trace;
};

/* Repeats the whole run without printing or recording its events. */
static uint64_t repeat_run(const void *context)
{
    const struct repetition *repetition = context;
    const struct seed_request *run = repetition->run;
    struct trace_text *trace = repetition->trace;
    FILE *records = trace->records;
    trace->records = trace->out = NULL;
    const uint64_t digest = rerun(run);
    trace->records = records;
    return digest;
}

/* The spec of what is to be run, and its seed; false: the scenario has no such thing. */
static bool derive(const struct replay_arguments *arguments, struct opened *opened,
                   struct run_spec *derived, struct replayed_episode *replayed, uint64_t *seed)
{
    const struct run_spec *spec = &opened->plan.cells[arguments->cell].spec;
    *derived = *spec;
    *seed = arguments->seed;
    if (arguments->has_episode && (arguments->is_stopping || arguments->has_arm)) {
        diagnostics_error(MISTAKE_CONFLICTING_OPTIONS,
                          "--episode cannot be combined with --arm or --stop-before-failure");
        return false;
    }
    if (arguments->arm == ARM_PROBE && spec->metastability.is_asked &&
        spec->metastability.probe == SPEC_PROBE_NONE) {
        diagnostics_error(MISTAKE_UNSUPPORTED_SCENARIO,
                          "'%s' has no probe arm: its probe is 'none'", arguments->scenario);
        return false;
    }
    if (arguments->has_episode) {
        const bool is_asked = episodes_are_asked(spec);
        if (!is_asked || !episode_is_possible(spec, &arguments->episode)) {
            diagnostics_error(MISTAKE_NO_MATCH, "'%s' has no such episode: %s", arguments->scenario,
                              is_asked ? "it has too few nodes"
                                       : "'availability.estimator' is not decompose");
            return false;
        }
        const struct episode_id id = {EPISODE_MAIN, arguments->seed, arguments->episode,
                                      .number = arguments->episode_number};
        replayed->episode =
            episode_find(&opened->plan.cells[arguments->cell], &id, &replayed->harm);
        episode_derive(spec, &replayed->episode, &opened->plan.arena, derived);
        *seed = replayed->episode.seed;
    } else if (spec->metastability.is_asked ||
               (arguments->arm != ARM_TRIGGER && part_has_diagnosis(spec))) {
        derive_arm(arguments, opened, derived);
    } else if (arguments->arm != ARM_TRIGGER) {
        diagnostics_error(MISTAKE_MISSING_RECOVERY_TEST,
                          "'%s' has no arms, because it has no recovery test ('metastability')",
                          arguments->scenario);
        return false;
    }
    derived->delivery_order = arguments->order;
    return true;
}

/* What the seed has drawn, where faults have a coin; else nothing. */
static void tell_swarm(const struct run_spec *spec, const struct world *world, struct text *out)
{
    bool has_swarm = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        has_swarm |= spec->faults[i].is_swarm && spec->faults[i].mixed == NULL;
    }
    text_init(out);
    if (has_swarm) {
        text_add(out, "  swarm: ");
        fault_tell_swarm(world->faults, out);
        text_add(out, "\n");
    }
}

/* What the seed selects. It is printed before the run, which may crash. */
static void print_mix(const struct run_spec *spec, uint64_t seed, FILE *out)
{
    if (spec->repetition > 0) {
        fprintf(out, "A known bug spoiled this seed's first run, so this is repetition %u.\n",
                (unsigned)spec->repetition);
    }
    if (spec_boot_seed(spec, seed) != seed) {
        fprintf(out, "Until time 0, this run is that of seed %llu (seedsPerBoot).\n",
                (unsigned long long)spec_boot_seed(spec, seed));
    }
    if (spec->filesystem_count > 0) {
        fprintf(out, "This seed uses the file system %s.\n", spec_varied_filesystem(spec, seed));
    }
    if (spec->mix == NULL) {
        return;
    }
    struct text text;
    text_init(&text);
    seed = spec->has_one_history ? 1 : seed;
    spec_mix_describe(spec, seed, &text);
    fprintf(out, "For this seed, `faultMix` randomly chose %s.\n", text_of(&text));
    const char *introduction =
        "The faults in scenario syntax (`squall explain faults` describes the keys):\n";
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        text_clear(&text);
        if (spec_mix_write_fault(spec, &spec->faults[i], seed, &text)) {
            fprintf(out, "%s  - %s\n", introduction, text_of(&text));
            introduction = "";
        }
    }
    text_release(&text);
    fflush(out);
}

struct ending {
    const struct seed_request *run;
    struct replay_arguments *arguments;
    struct readers *readers;
    struct text *stacks; /* is initialized with the stack traces of the run */
};

static void on_judged(void *context, struct run_result *result)
{
    const struct ending *ending = context;
    const struct runner *runner = ending->run->runner;
    struct replay_arguments *arguments = ending->arguments;
    struct readers *readers = ending->readers;
    struct text *stacks = ending->stacks;
    replay_recording_review(arguments, runner->world, result);
    log_lines_end(&readers->log, runner->world); /* the end of the run prints incomplete lines */
    text_init(stacks);
    replay_stacks_write(runner->world, result, stacks, &arguments->stacks);
    if (arguments->wants_stacks && stacks->length == 0) {
        diagnostics_warn(MISTAKE_NO_EFFECT, "--stacks has no effect: no real program is running");
    }
}

static void retest(void *context, const struct run_spec *spec, struct run_result *result)
{
    const struct ending *ending = context;
    struct seed_request changed = *ending->run;
    changed.spec = spec;
    seed_run(&changed, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

/* The arms follow later, because the stories need the run in the world. */
static void finish_run(struct ending ending, bool is_whole, struct run_result *result)
{
    const bool has_controls = is_whole && replay_extent(ending.arguments) != SEED_WITHOUT_CONTROLS;
    const struct seed_options options = {.extent = has_controls ? SEED_WITHOUT_ARMS
                                                                : SEED_WITHOUT_CONTROLS,
                                         .on_judged = on_judged,
                                         .retest = has_all_stages(ending.arguments) ? retest : NULL,
                                         .context = &ending};
    replay_stacks_collect(ending.run->runner->world, ending.arguments->wants_stacks);
    seed_run_end(ending.run, options, result);
    struct run_result *repetition = &ending.arguments->repetition;
    if (has_controls && ending.arguments->is_replaced && repetition->verdict == VERDICT_PASS &&
        result_first_violation(result) == NULL) {
        run_verdict_adopt(result, repetition);
    }
}

/* Makes the rest of the verdict of a whole run. The stories of a failed check take many reruns, so
 * they follow that verdict, unless arms are about to replace the run in the world. */
static struct replay_sequel explain_run(const struct replay_stories *stories, bool has_arms,
                                        struct run_result *result)
{
    const struct seed_request *run = stories->run;
    struct replay_arguments *arguments = stories->arguments;
    struct replay_sequel sequel = {0};
    if (has_arms || (result->is_suspect && has_all_stages(arguments))) {
        print_run(&run->cell->spec, result);
        replay_stories_write(stories);
        judge_arms(run, result);
    } else if (has_stories(arguments)) {
        sequel = (struct replay_sequel){replay_stories_print, stories};
    }
    if (arguments->arm == ARM_TRIGGER) {
        replay_thresholds_list(&run->cell->spec, result, arguments);
        if (has_stories(arguments) && result_first_violation(result) == NULL) {
            replay_thresholds_write_stories(run, result, arguments, stories->out);
        }
    }
    return sequel;
}

static int replay(struct replay_arguments *arguments, struct opened *opened)
{
    const struct cell *cell = &opened->plan.cells[arguments->cell];
    const struct run_spec *spec = &cell->spec;
    struct run_spec derived;
    struct replayed_episode episode;
    uint64_t seed;
    if (!derive(arguments, opened, &derived, &episode, &seed)) {
        return EXIT_USAGE;
    }
    struct runner runner;
    open_runner(&runner, arguments);
    struct readers readers;
    trace_text_init(&readers.trace, runner.world);
    bool is_whole = arguments->until_ns == INT64_MAX && arguments->until_event == UINT64_MAX;
    bool is_judged = spec->metastability.is_asked && has_all_stages(arguments) && is_whole &&
                     !arguments->is_stopping;
    const struct seed_request run = {&runner, cell, &derived, seed, NULL};
    judge_keep_windows(runner.judge, is_judged ? JUDGE_WINDOWS_ALL : JUDGE_WINDOWS_NONE);
    if (arguments->is_debugged && arguments->halt == 0) {
        return replay_gdb(&run, arguments);
    }
    print_mix(&derived, seed, arguments->is_traced ? stderr : stdout);
    look_ahead(&run, arguments, is_whole);
    is_whole = is_whole && !arguments->is_stopping;
    /* The printed replay command expects the whole run's digest, and users add --until to it. */
    const uint64_t whole_digest =
        !is_whole && arguments->expected != NULL ? rerun(&run) : RUNNER_NO_DIGEST;
    struct err err = {0};
    if (!open_readers(&readers, arguments, runner.world, &err)) {
        runner_release(&runner);
        return fail(&err);
    }
    struct run_result result;
    result_init(&result);
    const bool is_written = run_to_end(&run, arguments, &err);
    is_whole = is_whole && is_written;
    struct text swarm;
    tell_swarm(&derived, runner.world, &swarm);
    stop_trace(&readers.trace, arguments, is_whole);
    const uint64_t digest = world_digest(runner.world);
    struct text story;
    finish_run((struct ending){&run, arguments, &readers, &story}, is_whole, &result);
    const struct replay_stories stories = {&run, &result, arguments, &story};
    struct replayed ended = {.is_whole = is_whole, .whole_digest = whole_digest, .result = &result};
    if (is_whole && arguments->has_episode) {
        replay_episode_tell(&stories, &episode, has_stories(arguments), &result);
    } else if (is_whole) {
        ended.sequel = explain_run(&stories, is_judged, &result);
    }
    const struct repetition again = {&run, &readers.trace};
    int status = tell(arguments, opened, ended, (struct mismatch_rerun){repeat_run, &again});
    print_and_release(&story);
    print_and_release(&swarm);
    status = end_trace(&readers, status);
    status = is_written ? status : err.code == ERR_NONE ? EXIT_INTERRUPTED : fail(&err);
    status = replay_recording_save(arguments, spec, &result, status);
    status = replay_inspect(&run, arguments, digest, status);
    result_release(&result);
    runner_release(&runner);
    trace_text_release(&readers.trace);
    return status;
}

/* An estimate has no events that could be traced one by one: its record is what they come to. */
static bool record_estimate(const char *path, const struct run_result *result, struct err *err)
{
    const struct trace_record record = {.word = result->digest, .extra = result->events};
    return outfile_write(path, OUTFILE_OUTPUT, &record, sizeof(record), err);
}

static int replay_estimate(const struct replay_arguments *arguments, struct opened *opened)
{
    const struct cell *cell = &opened->plan.cells[arguments->cell];
    if (arguments->git != NULL) {
        diagnostics_error(MISTAKE_UNSUPPORTED_SCENARIO,
                          "'%s' runs no code, so --git has no disks to write", arguments->scenario);
        return EXIT_USAGE;
    }
    if (arguments->path != NULL) {
        const struct replay_path path = {.text = arguments->path,
                                         .service = arguments->service,
                                         .folder = arguments->out,
                                         .expected = arguments->expected,
                                         .is_traced = arguments->is_traced,
                                         .from_ns = arguments->from_ns};
        return replay_trajectory(&opened->plan, cell, &path);
    }
    struct run_result result;
    result_init(&result);
    runner_estimate(&cell->spec, arguments->seed, &result);
    for (uint32_t i = 0; i < result.estimates.count; i++) {
        replay_print_estimate(cell, vec_at(&result.estimates, i));
    }
    const struct seed_request again = runner_request(NULL, cell, arguments->seed);
    int status = tell(arguments, opened, (struct replayed){.is_whole = true, .result = &result},
                      mismatch_rerun_of(&again));
    struct err err = {0};
    if (arguments->record != NULL && !record_estimate(arguments->record, &result, &err)) {
        status = fail(&err);
    }
    result_release(&result);
    return status;
}

/* Results have the text of their scenario, and say which run and which digest is meant. */
static int open_results(struct replay_arguments *arguments, struct opened *opened)
{
    struct failure failure;
    struct failure_options asked = {.scenario = arguments->scenario,
                                    .label = arguments->label,
                                    .sets = arguments->sets,
                                    .set_count = arguments->set_count,
                                    .seed = arguments->seed,
                                    .has_seed = arguments->has_seed,
                                    .takes_any = true,
                                    .takes_estimates = true,
                                    .is_replay = true};
    const int status = failure_open(&failure, &asked);
    if (status == EXIT_HELD) {
        *opened = failure.opened;
        arguments->cell = (uint32_t)(failure.cell - opened->plan.cells);
        arguments->seed = failure.seed;
        arguments->out = arguments->scenario;
        arguments->command = failure.command;
        arguments->cell_id = failure.cell_id;
        arguments->threshold = failure.threshold;
        if (failure.episode != NULL && !arguments->has_episode && !arguments->has_arm &&
            !arguments->is_stopping && arguments->expected == NULL) {
            arguments->has_episode =
                episodes_parse(failure.episode, &arguments->episode, &arguments->episode_number);
        }
    }
    return status;
}

static int open_scenario(struct replay_arguments *arguments, struct opened *opened)
{
    struct plan_options plan_options = {.sets = arguments->sets, .set_count = arguments->set_count};
    int status = open_input(opened, arguments->scenario, NULL, &plan_options);
    if (status != EXIT_HELD) {
        return status;
    }
    if (arguments->halt != 0 && arguments->label == NULL) {
        arguments->label = opened->plan.cells[0].label; /* it was said before gdb was started */
    }
    if (!arguments->has_seed) {
        arguments->seed = plan_seed(&opened->plan, 0);
    }
    status = choose_cell(&opened->plan, arguments->scenario, arguments->label, &arguments->cell);
    if (status != EXIT_HELD) {
        close_plan(opened);
    }
    return status;
}

static void choose_run(struct replay_arguments *arguments, struct plan *plan)
{
    char episode[EPISODE_LABEL_SIZE];
    struct run_choice choice = {.run = replay_stored_question(arguments, plan, episode),
                                .out = arguments->out,
                                .needs_all_runs = replay_bundle_is_packing()};
    choice.run.digest = arguments->expected;
    arguments->is_replaced = run_choice_apply(&choice, plan, &arguments->repetition);
}

static int replay_seed(int argc, char **argv, bool is_bisecting)
{
    struct replay_arguments arguments;
    struct opened opened;
    replay_parse(argc, argv, &arguments);
    open_allow_calculations();
    arguments.is_bisecting = is_bisecting;
    if (is_bisecting && arguments.expected != NULL) {
        diagnostics_warn(MISTAKE_NO_EFFECT,
                         "--bisect ignores --expect-hash, because other code has other digests");
        arguments.expected = NULL;
    }
    if (arguments.json != NULL && strcmp(arguments.json, "-") == 0) {
        arguments.json_stream = stdout;
        stdout = stderr; /* for traces and for what plugins print, too */
    }
    int status = is_bundle(arguments.scenario)          ? replay_bundle_open(&arguments, &opened)
                 : are_only_results(arguments.scenario) ? open_results(&arguments, &opened)
                                                        : open_scenario(&arguments, &opened);
    if (status != EXIT_HELD) {
        return status;
    }
    replay_stalls_prepare(&arguments, &opened.plan);
    status = replay_recording_load(&arguments, &opened.plan);
    if (status != EXIT_HELD) {
        close_plan(&opened);
    }
    if (status != EXIT_HELD || replay_bundle_pack(&arguments, &opened, &status)) {
        return status;
    }
    const bool is_estimate =
        arguments.path != NULL ||
        (!arguments.has_episode && asked_is_estimate(&opened.plan.cells[arguments.cell].spec));
    struct crash_context context = {&arguments, &opened.plan};
    crash_on_death(arguments.json != NULL ? compare_crash : NULL, &context);
    result_init(&arguments.repetition);
    status =
        replay_inspect_prepare(&arguments, &opened.plan.cells[arguments.cell].spec, is_estimate);
    if (status == EXIT_HELD) {
        choose_run(&arguments, &opened.plan);
        status = is_estimate ? replay_estimate(&arguments, &opened) : replay(&arguments, &opened);
    }
    if (arguments.gdb.is_prepared) {
        status = replay_gdb_close(&arguments.gdb, replay(&arguments, &opened));
    }
    crash_on_death(NULL, NULL);
    result_release(&arguments.repetition);
    text_release(&arguments.disk_cause);
    text_release(&arguments.guilty_fault);
    text_release(&arguments.stacks);
    text_release(&arguments.crossed);
    text_release(&arguments.crossed_json);
    if ((status == EXIT_HELD || status == EXIT_CHECK_FAILED) && !is_estimate &&
        !arguments.has_seed && arguments.set_count == 0 && !are_only_results(arguments.scenario)) {
        failure_suggest(&opened.plan, arguments.out, arguments.seed, arguments.cell);
    }
    close_plan(&opened);
    return status;
}

static int replay_revision(int argc, char **argv)
{
    return replay_seed(argc, argv, true);
}

int cmd_replay(int argc, char **argv)
{
    return bisect_is_asked(argv) ? bisect_run(argc, argv, replay_revision)
                                 : replay_seed(argc, argv, false);
}
