/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Two machines nearly always have another CPU model and directory. These are listed only if the
 * cause is unknown. */
#include "sim/cli/mismatch.h"

#include "models/models.h"
#include "sim/base/diagnostics.h"
#include "sim/base/json_writer.h"
#include "sim/campaign/recordings.h"
#include "sim/cli/given_recording.h"
#include "sim/cli/open_bundle.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/runner.h"
#include "sim/worker/software/cpu_features.h"

#include <inttypes.h>
#include <string.h>

#define FILES_MAX 8 /* changed files in the text; JSON has all */

void mismatch_init(struct mismatch *mismatch, const struct run_spec *spec)
{
    *mismatch = (struct mismatch){.spec = spec, .other_cpu = "", .second_digest = RUNNER_NO_DIGEST};
    arena_init(&mismatch->arena);
    vec_init(&mismatch->differences, sizeof(struct difference), UINT32_MAX);
}

void mismatch_release(struct mismatch *mismatch)
{
    vec_release(&mismatch->differences);
    arena_release(&mismatch->arena);
}

/* ---------------------------------------------------------------------------------- comparison */

static void add(struct mismatch *mismatch, enum difference_kind kind, const char *name,
                const char *stored, const char *current)
{
    vec_append(
        &mismatch->differences,
        &(struct difference){
            .kind = kind, .name = name, .stored = stored, .current = current, .package = ""});
}

bool mismatch_compare_stored(struct mismatch *mismatch, struct results *results,
                             const struct stored_digest *stored, struct err *err)
{
    ASSERT(stored->run_id > 0);
    mismatch->has_original = true;
    mismatch->other_cpu = arena_strdup(&mismatch->arena, stored->other_cpu);
    if (stored->has_other_scenario) {
        add(mismatch, DIFFERENCE_SCENARIO, mismatch->spec->name, "present", "changed");
    }
    if (stored->changed_file != NULL) {
        add(mismatch, DIFFERENCE_FILE, stored->changed_file, "present", "changed");
    }
    if (given_recording_is_loaded() && given_recording_run_id() != stored->run_id) {
        add(mismatch, DIFFERENCE_RECORDING, "recording of CPU time", "present", "changed");
    }
    return differences_find(results, stored->run_id, mismatch->spec, &mismatch->arena,
                            &mismatch->differences, err);
}

void mismatch_compare_bundle(struct mismatch *mismatch)
{
    const struct run_bundle *bundle = bundle_in_use();
    const char *models = bundle_models(mismatch->spec, &mismatch->arena);
    struct text other_cpu;
    mismatch->has_original = true;
    if (bundle_is_foreign()) {
        add(mismatch, DIFFERENCE_SQUALL, "squall", bundle->version, build_version());
    }
    if (strcmp(models, bundle->models) != 0) {
        add(mismatch, DIFFERENCE_MODEL, "libraries", bundle->models, models);
    }
    differences_find_in_bundle(bundle, mismatch->spec, &mismatch->arena, &mismatch->differences);
    text_init(&other_cpu);
    cpu_features_describe(bundle->cpu_features, cpu_features_of_run(mismatch->spec), &other_cpu);
    mismatch->other_cpu = arena_strdup(&mismatch->arena, text_of(&other_cpu));
    text_release(&other_cpu);
}

void mismatch_compare_expected(struct mismatch *mismatch, const struct plan *plan,
                               const struct stored_question *question, const char *out)
{
    struct text path;
    struct err err = {0};
    struct stored_digest stored;
    ASSERT(question->digest != NULL);
    if (bundle_in_use() != NULL && question->set_count == 0 &&
        question->seed == bundle_in_use()->seed &&
        strcmp(bundle_in_use()->digest, question->digest) == 0) {
        mismatch_compare_bundle(mismatch);
        return;
    }
    text_init(&path);
    if (find_results_of(plan, out, &path)) {
        model_sqlite_single.prepare(); /* configures SQLite before its first use */
        struct results *results = results_open(text_of(&path), RESULTS_READ, &err);
        struct stored_question own = *question;
        own.scenario = plan->scenario;
        if (results == NULL || !stored_digest_find(results, &own, &stored, &err) ||
            (stored.run_id != 0 && !mismatch_compare_stored(mismatch, results, &stored, &err))) {
            diagnostics_warn(MISTAKE_NOT_COMPARED, "nothing to compare with: %s", err.text);
        }
        results_close(results, NULL); /* nothing was written */
    }
    text_release(&path);
}

/* The first difference that explains a mismatch, or NULL. */
static const struct difference *find_change(const struct mismatch *mismatch)
{
    for (uint32_t i = 0; i < mismatch->differences.count; i++) {
        const struct difference *difference = vec_at(&mismatch->differences, i);
        if (!difference->is_candidate) {
            return difference;
        }
    }
    return NULL;
}

void mismatch_decide(struct mismatch *mismatch, uint64_t digest, struct mismatch_rerun rerun)
{
    if (recordings_are_needed(mismatch->spec) && !given_recording_is_loaded()) {
        add(mismatch, DIFFERENCE_RECORDING, "recording of CPU time", "present", "missing");
    }
    if (find_change(mismatch) != NULL) {
        mismatch->cause = MISMATCH_CHANGE;
        return;
    }
    differences_add_exposure(mismatch->spec, &mismatch->arena, &mismatch->differences);
    if (rerun.run != NULL && digest != RUNNER_NO_DIGEST) {
        mismatch->second_digest = rerun.run(rerun.context);
    }
    mismatch->cause =
        mismatch->second_digest != RUNNER_NO_DIGEST && mismatch->second_digest != digest
            ? MISMATCH_NONDETERMINISM
            : MISMATCH_UNKNOWN;
}

static bool is_listed(const struct mismatch *mismatch, const struct difference *difference)
{
    return mismatch->cause == MISMATCH_UNKNOWN || difference->kind <= DIFFERENCE_KERNEL;
}

/* ---------------------------------------------------------------------------------------- text */

static void print_difference(const struct difference *difference, FILE *out)
{
    switch (difference->kind) {
    case DIFFERENCE_SCENARIO:
        fputs("    the scenario or its settings have changed, which include base scenarios, "
              "Compose files and manifests\n",
              out);
        return;
    case DIFFERENCE_CODE:
        fputs("    the code under test has changed\n", out);
        return;
    case DIFFERENCE_RECORDING:
        fputs("    the CPU times are not those of the original run's recording\n", out);
        return;
    case DIFFERENCE_FILE:
        fprintf(out, "    %s file: %s%s%s%s\n",
                strcmp(difference->current, "present") == 0 ? "new" : difference->current,
                difference->name, difference->package[0] != '\0' ? " (" : "", difference->package,
                difference->package[0] != '\0' ? ")" : "");
        return;
    case DIFFERENCE_MODEL:
    case DIFFERENCE_PROGRAM:
    case DIFFERENCE_IMAGE:
    case DIFFERENCE_MOUNT:
    case DIFFERENCE_PACKAGE:
        fprintf(out, "    %s %s: was %s, is now %s\n", differences_kind_name(difference->kind),
                difference->name, difference->stored, difference->current);
        return;
    case DIFFERENCE_ARCHITECTURE:
    case DIFFERENCE_SQUALL:
    case DIFFERENCE_KERNEL:
    case DIFFERENCE_HOST_CPU:
    case DIFFERENCE_GLIBC:
    case DIFFERENCE_DIRECTORY:
        fprintf(out, "    %s: was %s, is now %s\n", difference->name, difference->stored,
                difference->current);
        return;
    case DIFFERENCE_INSTRUCTION:
        fprintf(out, "    %s: the real CPU may have answered it\n", difference->name);
        return;
    case DIFFERENCE_CPU: /* one line describes all features */
    case DIFFERENCE_KIND_COUNT:
        return;
    }
}

static void print_differences(const struct mismatch *mismatch, FILE *out)
{
    const struct difference *items = mismatch->differences.items;
    const uint32_t count = mismatch->differences.count;
    for (uint32_t first = 0, end = 0; first < count; first = end) {
        for (; end < count && items[end].kind == items[first].kind; end++) {
            if (is_listed(mismatch, &items[end]) &&
                (items[first].kind != DIFFERENCE_FILE || end - first < FILES_MAX)) {
                print_difference(&items[end], out);
            }
        }
        if (items[first].kind == DIFFERENCE_CPU) {
            fprintf(out, "    CPU features differ from those of the stored run: %s\n",
                    mismatch->other_cpu);
        } else if (items[first].kind == DIFFERENCE_FILE && end - first > FILES_MAX) {
            fprintf(out, "    and %u more files; `squall replay --format json` lists all\n",
                    end - first - FILES_MAX);
        }
    }
}

static void print_change(const struct difference *change, FILE *out)
{
    if (change->kind == DIFFERENCE_ARCHITECTURE) {
        diagnostics_print(out, MISTAKE_OTHER_ARCHITECTURE,
                          "  Programs give the same run only on one architecture. Replay it on an "
                          "%s machine, or search for the failure here with `squall run`.",
                          change->stored);
        return;
    }
    diagnostics_print(out,
                      change->kind == DIFFERENCE_CPU      ? MISTAKE_CHANGED_CPU
                      : change->kind == DIFFERENCE_SQUALL ? MISTAKE_CHANGED_BUILD
                                                          : MISTAKE_CHANGED_INPUT,
                      "  differences from the stored run:");
}

static void print_unknown(const struct mismatch *mismatch, FILE *out)
{
    diagnostics_print(out, MISTAKE_UNKNOWN_CAUSE, "  The cause is unknown.%s",
                      mismatch->second_digest != RUNNER_NO_DIGEST
                          ? " A second run on this machine gave the same digest as the first."
                          : "");
    if (!mismatch->has_original && !host_view_is_rooted()) {
        fputs("  To list what differs, pass --out with the directory of the original run's "
              "results.sqlite.\n",
              out);
    }
    if (mismatch->differences.count > 0) {
        fputs("  candidates for the cause:\n", out);
    } else if (mismatch->has_original) {
        fputs("  No recorded condition differs. Run `squall doctor` to vary others.\n", out);
    }
}

void mismatch_print(const struct mismatch *mismatch, FILE *out)
{
    switch (mismatch->cause) {
    case MISMATCH_NONE:
        if (mismatch->differences.count > 0 &&
            is_listed(mismatch, vec_at(&mismatch->differences, 0))) {
            fputs("  differences from the stored run:\n", out);
        }
        break;
    case MISMATCH_CHANGE:
        print_change(find_change(mismatch), out);
        break;
    case MISMATCH_NONDETERMINISM:
        diagnostics_print(out, MISTAKE_NONDETERMINISTIC_RUN,
                          "  NONDETERMINISM: a second run on this machine gave the digest "
                          "%016" PRIx64
                          ". Run `squall doctor` to find the first event that differs.",
                          mismatch->second_digest);
        return;
    case MISMATCH_UNKNOWN:
        print_unknown(mismatch, out);
        break;
    }
    print_differences(mismatch, out);
}

/* ---------------------------------------------------------------------------------------- JSON */

void mismatch_add_json(const struct mismatch *mismatch, struct text *out)
{
    static const char *const causes[] = {"", "change", "nondeterminism", "unknown"};
    char hex[17] = "";
    if (mismatch->second_digest != RUNNER_NO_DIGEST) {
        (void)snprintf(hex, sizeof(hex), "%016" PRIx64, mismatch->second_digest);
    }
    json_add_bool(out, "nondeterministic", mismatch->cause == MISMATCH_NONDETERMINISM);
    json_add_nonempty(out, "cause", causes[mismatch->cause]);
    json_add_nonempty(out, "second_digest", hex);
    json_add_line(out, "differences", "[");
    for (uint32_t i = 0; i < mismatch->differences.count; i++) {
        const struct difference *difference = vec_at(&mismatch->differences, i);
        if (!is_listed(mismatch, difference)) {
            continue;
        }
        json_add_line(out, NULL, "{");
        json_add_string(out, "kind", differences_kind_name(difference->kind));
        json_add_string(out, "name", difference->name);
        json_add_string(out, "stored", difference->stored);
        json_add_string(out, "current", difference->current);
        json_add_string(out, "package", difference->package);
        json_add_bool(out, "candidate", difference->is_candidate);
        text_add(out, "}");
    }
    text_add(out, "]");
}

static uint64_t repeat_request(const void *request)
{
    return rerun(request);
}

struct mismatch_rerun mismatch_rerun_of(const struct seed_request *request)
{
    return (struct mismatch_rerun){repeat_request, request};
}
