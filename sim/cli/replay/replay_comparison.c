/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The exit status is 4 if the replay misses the expected digest or is nondeterministic. It is also
 * 4 if the same build, code and inputs give another run than the stored one, for an unknown cause.
 */
#include "sim/cli/replay/replay_comparison.h"

#include "analysis/fleet/episode_choice.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json_writer.h"
#include "sim/base/outfile.h"
#include "sim/cli/cli.h"
#include "sim/cli/replay/replay_bundle.h"
#include "sim/cli/replay/replay_recording.h"
#include "sim/cli/run_doubts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum answer { ANSWER_NONE, ANSWER_NO, ANSWER_YES };

struct comparison {
    const struct replay_arguments *arguments;
    const struct replayed *replayed;
    char hex[17];                  /* digest of the replay; "": it has none */
    struct stored_digest newest;   /* preferably of the same code; it decides the exit status */
    struct stored_digest original; /* the run with the expected digest, or else `newest` */
    struct mismatch mismatch;      /* with `original` */
    struct episode_choice episode; /* in which `original` failed, unless the replay names one */
    struct vec story;              /* struct result_moment, if `original` is this run */
    bool meets_expected;
};

static bool differs(const struct comparison *comparison, const struct stored_digest *stored)
{
    return stored->hex[0] != '\0' && comparison->hex[0] != '\0' &&
           strcmp(comparison->hex, stored->hex) != 0;
}

static enum answer is_identical(const struct comparison *comparison)
{
    if (comparison->hex[0] == '\0' ||
        (comparison->arguments->expected == NULL && comparison->original.hex[0] == '\0')) {
        return ANSWER_NONE;
    }
    return comparison->meets_expected && !differs(comparison, &comparison->original) ? ANSWER_YES
                                                                                     : ANSWER_NO;
}

/* The verdict of a stored run does not apply to one of its arms or episodes, and that of an
 * episode does not apply to the run. */
static enum answer has_recurred(const struct comparison *comparison)
{
    const struct stored_digest *stored = &comparison->original;
    const struct replayed *replayed = comparison->replayed;
    if (!stored->has_failed || comparison->arguments->has_arm ||
        comparison->arguments->has_episode || comparison->episode.label[0] != '\0') {
        return ANSWER_NONE;
    }
    /* Another release may judge the same events differently. A slow host can leave them open. */
    const bool is_same_run = stored->hex[0] != '\0' && strcmp(comparison->hex, stored->hex) == 0 &&
                             replayed->status != EXIT_UNKNOWN &&
                             !(replay_bundle_original() != NULL && bundle_is_foreign());
    return is_same_run || strcmp(replayed->reason, stored->reason) == 0 ||
                   (replayed->result != NULL &&
                    result_find_violation(replayed->result, stored->reason) != NULL)
               ? ANSWER_YES
               : ANSWER_NO;
}

/* A run that has crashed or hung has no digest. */
static bool is_other_run(const struct comparison *comparison)
{
    const struct stored_digest *stored = &comparison->original;
    const bool has_digest = comparison->hex[0] != '\0';
    return !comparison->meets_expected || differs(comparison, stored) ||
           (stored->hex[0] != '\0' ? !has_digest : has_recurred(comparison) == ANSWER_NO);
}

static bool is_error(const struct comparison *comparison)
{
    const enum mismatch_cause cause = comparison->mismatch.cause;
    return !comparison->meets_expected || cause == MISMATCH_NONDETERMINISM ||
           (cause == MISMATCH_UNKNOWN && differs(comparison, &comparison->newest) &&
            comparison->newest.is_ours);
}

static bool read_results(struct comparison *comparison, struct plan *plan, struct results *results,
                         struct err *err)
{
    const struct replay_arguments *arguments = comparison->arguments;
    char episode[EPISODE_LABEL_SIZE];
    struct stored_question question = replay_stored_question(arguments, plan, episode);
    struct stored_digest *original = &comparison->original;
    if (!stored_digest_find(results, &question, &comparison->newest, err)) {
        return false;
    }
    if (arguments->is_replaced && differs(comparison, &comparison->newest)) {
        comparison->newest = (struct stored_digest){0}; /* it is the repetition */
    }
    if (!comparison->meets_expected && strcmp(arguments->expected, comparison->newest.hex) != 0) {
        question.digest = arguments->expected;
        if (!stored_digest_find(results, &question, original, err)) {
            return false;
        }
    }
    *original = original->run_id != 0 ? *original : comparison->newest;
    struct mismatch *mismatch = &comparison->mismatch;
    if (original->run_id == 0) {
        return true;
    }
    if (original->has_failed && !arguments->has_episode &&
        !episode_choose(results, original->run_id, NULL, &comparison->episode, err)) {
        return false;
    }
    if (original->is_ours && strcmp(original->hex, comparison->hex) == 0 &&
        !results_read_story(results, original->run_id, &comparison->story, err)) {
        return false;
    }
    /* A changed image is worth knowing even if this run does not depend on the change. */
    if ((original->hex[0] == '\0' || strcmp(original->hex, comparison->hex) == 0) &&
        has_recurred(comparison) != ANSWER_NO) {
        return differences_find_images(results, original->run_id, mismatch->spec, &mismatch->arena,
                                       &mismatch->differences, err);
    }
    return mismatch_compare_stored(mismatch, results, original, err);
}

static void find_stored(struct comparison *comparison, struct plan *plan)
{
    struct text path;
    struct err err = {0};
    text_init(&path);
    if (find_results_of(plan, comparison->arguments->out, &path)) {
        struct results *results = results_open(text_of(&path), RESULTS_READ, &err);
        if (results == NULL || !read_results(comparison, plan, results, &err)) {
            diagnostics_warn(MISTAKE_NOT_COMPARED, "nothing to compare with: %s", err.text);
        }
        results_close(results, NULL); /* nothing was written */
    }
    text_release(&path);
}

/* A bundle takes the place of the results. */
static void take_bundle(struct comparison *comparison, const struct run_bundle *bundle)
{
    struct stored_digest *stored = &comparison->original;
    if (strcmp(comparison->hex, bundle->digest) != 0) {
        mismatch_compare_bundle(&comparison->mismatch);
    }
    stored->run_id = -1;
    (void)snprintf(stored->hex, sizeof(stored->hex), "%s", bundle->digest);
    (void)snprintf(stored->verdict, sizeof(stored->verdict), "%s", bundle->verdict);
    (void)snprintf(stored->reason, sizeof(stored->reason), "%s", bundle->reason);
    stored->has_failed = strcmp(bundle->verdict, verdict_name(VERDICT_FAIL)) == 0 ||
                         strcmp(bundle->verdict, verdict_name(VERDICT_ERROR)) == 0;
}

/* ---------------------------------------------------------------------------------------- text */

static void print_match(const char *whose)
{
    printf("  digest matches the %s digest, so this replay is identical to the original run\n",
           whose);
}

static void print_expected(const struct comparison *comparison)
{
    const char *expected = comparison->arguments->expected;
    if (comparison->meets_expected && strcmp(comparison->hex, expected) != 0 &&
        !comparison->replayed->is_whole && replay_bundle_original() != NULL) {
        puts("  the whole run has the bundle's digest, so this is a part of the original run");
        return;
    }
    if (comparison->meets_expected) {
        print_match(replay_bundle_original() != NULL ? "bundle's" : "expected");
        return;
    }
    printf("  DIFFERENT RUN: the expected digest is %s, so this replay is not the original run\n",
           expected);
    if (strcmp(comparison->original.hex, expected) == 0) {
        return;
    }
    if (strcmp(comparison->replayed->verdict, "pass") == 0 &&
        comparison->arguments->crossed.length == 0) {
        puts("  If the original run failed, ITS FAILURE DID NOT RECUR.");
    }
}

static void print_stored(const struct comparison *comparison)
{
    const struct replay_arguments *arguments = comparison->arguments;
    const struct stored_digest *original = &comparison->original;
    if (differs(comparison, original) &&
        (arguments->expected == NULL || strcmp(arguments->expected, original->hex) != 0)) {
        printf("  DIFFERENT RUN: the stored run has the digest %s\n", original->hex);
    } else if (is_identical(comparison) == ANSWER_YES && original->hex[0] != '\0' &&
               (replay_bundle_original() == NULL || arguments->expected == NULL)) {
        print_match(replay_bundle_original() != NULL ? "bundle's" : "stored");
    }
    mismatch_print(&comparison->mismatch, stdout);
    /* Earlier versions stored some sweeps with wrong defaults. */
    if (differs(comparison, original) && !original->is_ours && arguments->command != NULL) {
        printf("  to run it from the scenario file: %s --seed 0x%" PRIx64 "\n", arguments->command,
               arguments->seed);
    }
}

static void print_comparison(const struct comparison *comparison)
{
    const struct replayed *replayed = comparison->replayed;
    if (comparison->arguments->expected != NULL && comparison->hex[0] != '\0') {
        print_expected(comparison);
    }
    print_stored(comparison);
    if (comparison->episode.label[0] != '\0') {
        printf("  The stored run failed with %s in an episode. To replay it, add --episode %s\n",
               comparison->original.reason, comparison->episode.label);
    } else if (has_recurred(comparison) == ANSWER_NO) {
        const char *passed =
            comparison->arguments->crossed.length > 0 ? "only crossed a threshold" : "passed";
        printf("  THE STORED FAILURE DID NOT RECUR: the stored run failed with %s, and this replay "
               "%s%s\n",
               comparison->original.reason,
               replayed->status == EXIT_HELD      ? passed
               : replayed->status == EXIT_UNKNOWN ? "is undecided"
                                                  : "failed with ",
               replayed->status == EXIT_CHECK_FAILED ? replayed->reason : "");
    } else if (has_recurred(comparison) == ANSWER_YES && is_identical(comparison) == ANSWER_NO) {
        printf("  The stored failure recurred: this replay also failed with %s\n",
               comparison->original.reason);
    }
    if (!comparison->meets_expected && comparison->mismatch.cause != MISMATCH_NONDETERMINISM &&
        replay_bundle_original() == NULL) {
        puts("  To test changed code or settings with this seed, omit --expect-hash.");
    }
}

/* ---------------------------------------------------------------------------------------- JSON */

static void add_comparison(struct text *out, const struct comparison *comparison)
{
    static const char *const answers[] = {"null", "false", "true"};
    const struct stored_digest *stored = &comparison->original;
    json_add_raw(out, "identical", answers[is_identical(comparison)]);
    json_add_raw(out, "failure_recurred", answers[has_recurred(comparison)]);
    json_add_line(out, "stored", stored->run_id != 0 ? "{" : "null");
    if (stored->run_id != 0) {
        json_add_string(out, "verdict", stored->verdict);
        json_add_string(out, "reason", stored->reason);
        json_add_nonempty(out, "digest", stored->hex);
        text_add(out, "}");
    }
    mismatch_add_json(&comparison->mismatch, out);
}

static int write_json(const struct comparison *comparison, const struct plan *plan, int status)
{
    const struct replay_arguments *arguments = comparison->arguments;
    struct err err = {0};
    struct text out;
    text_init(&out);
    text_add(&out, "{\"format\":1");
    json_add_integer(&out, "status", status);
    json_add_seed(&out, "seed", arguments->seed);
    json_add_string(&out, "scenario", plan->name);
    json_add_string(&out, "verdict", comparison->replayed->verdict);
    json_add_string(&out, "reason", comparison->replayed->reason);
    json_add_nonempty(&out, "digest", comparison->hex);
    json_add_nonempty(&out, "expected_digest", arguments->expected);
    add_comparison(&out, comparison);
    if (arguments->recording_use != NULL) {
        json_add_string(&out, "cpu_recording", arguments->recording_use);
    }
    const char *cause = text_of(&arguments->disk_cause);
    json_add_line(&out, "disk_cause", cause[0] != '\0' ? cause : "null");
    const char *guilty = text_of(&arguments->guilty_fault);
    json_add_line(&out, "guilty_fault", guilty[0] != '\0' ? guilty : "null");
    json_add_line(&out, "crossed_thresholds", "[");
    text_printf(&out, "%s]", text_of(&arguments->crossed_json));
    const char *warnings = comparison->replayed->warnings;
    json_add_line(&out, "warnings", "[");
    text_printf(&out, "%s]", warnings != NULL ? warnings : "");
    json_add_line(&out, "stacks", "[");
    text_printf(&out, "%s]}\n", text_of(&arguments->stacks));
    if (arguments->json_stream != NULL) {
        (void)fputs(text_of(&out), arguments->json_stream);
        status = fflush(arguments->json_stream) == 0 ? status : exit_worse(status, EXIT_INTERNAL);
    } else if (!outfile_write(arguments->json, OUTFILE_OUTPUT, out.data, out.length, &err)) {
        status = fail(&err);
    }
    text_release(&out);
    return status;
}

static void find_cause(struct mismatch *mismatch, const struct replayed *replayed)
{
    for (uint32_t i = 0; replayed->result != NULL && i < replayed->result->notes.count; i++) {
        const struct result_note *note = vec_at(&replayed->result->notes, i);
        differences_add_note(note->subject, &mismatch->arena, &mismatch->differences);
    }
    mismatch_decide(mismatch, replayed->is_whole ? replayed->digest : replayed->whole_digest,
                    replayed->rerun);
}

int replay_compare(const struct replay_arguments *arguments, struct plan *plan,
                   const struct replayed *replayed)
{
    struct comparison comparison = {
        .arguments = arguments, .replayed = replayed, .meets_expected = true};
    mismatch_init(&comparison.mismatch, &plan->cells[arguments->cell].spec);
    vec_init(&comparison.story, sizeof(struct result_moment), RESULT_MOMENTS_MAX);
    if (replayed->result != NULL) {
        (void)snprintf(comparison.hex, sizeof(comparison.hex), "%016" PRIx64, replayed->digest);
    }
    if (replayed->result != NULL && arguments->expected != NULL) {
        const uint64_t expected = strtoull(arguments->expected, NULL, 16);
        comparison.meets_expected = expected == replayed->digest ||
                                    (!replayed->is_whole && expected == replayed->whole_digest);
    }
    if (replayed->is_whole && replay_bundle_original() != NULL) {
        take_bundle(&comparison, replay_bundle_original());
    } else if (replayed->is_whole && arguments->order == 0 &&
               (arguments->out != NULL || !host_view_is_rooted())) {
        char episode[EPISODE_LABEL_SIZE];
        const struct stored_question question = replay_stored_question(arguments, plan, episode);
        find_stored(&comparison, plan);
        run_doubts_warn_stored(plan, &question, arguments->out);
    } else if (!comparison.meets_expected && arguments->order == 0) {
        char episode[EPISODE_LABEL_SIZE];
        struct stored_question question = replay_stored_question(arguments, plan, episode);
        question.digest = arguments->expected;
        mismatch_compare_expected(&comparison.mismatch, plan, &question, arguments->out);
    }
    if (is_other_run(&comparison)) {
        find_cause(&comparison.mismatch, replayed);
    }
    print_comparison(&comparison);
    if (replayed->sequel.run != NULL) {
        replayed->sequel.run(replayed->sequel.context, &comparison.story);
    }
    vec_release(&comparison.story);
    int status = replayed->status;
    if (is_error(&comparison)) {
        status = exit_worse(status, EXIT_NONDETERMINISM);
    }
    status = arguments->json != NULL ? write_json(&comparison, plan, status) : status;
    mismatch_release(&comparison.mismatch);
    return status;
}
