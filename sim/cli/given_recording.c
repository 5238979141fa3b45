/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file next to the scenario belongs to a saved failure, so it comes before the results. It comes
 * after them if the user has named the results or one of their digests. */
#include "sim/cli/given_recording.h"

#include "analysis/results/recording_rows.h"
#include "models/models.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/diagnostics.h"
#include "sim/base/host_view.h"
#include "sim/campaign/recordings.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/inputs.h"

#include <inttypes.h>
#include <string.h>

enum { KEY_FILE = 0x3100 };

static const char *named_file;
static bool is_loaded;
static int64_t run_id;

static error_t parse(int key, char *argument, struct argp_state *)
{
    named_file = key == KEY_FILE ? argument : named_file;
    return key == KEY_FILE ? 0 : ARGP_ERR_UNKNOWN;
}

static const struct argp_option options[] = {
    {"cpu-recording", KEY_FILE, "FILE", 0,
     "with `cpuTime: measured`: take the CPU times from this file instead of the results", 0},
    {0}};
const struct argp given_recording_argp = {options, parse, NULL, NULL, NULL, NULL, NULL};

struct search {
    const struct plan *plan;
    const struct stored_question *run;
    const char *out;
    struct vec recording; /* empty: none was found yet */
    struct vec kept;      /* empty: none was read */
    struct stored_digest stored;
    struct text path; /* of the results */
    struct err err;
};

/* Opens the results, and finds the run in them. NULL: there are none. */
static struct results *open_stored(struct search *search)
{
    struct stored_question any = *search->run;
    any.digest = NULL;
    if (!find_results_of(search->plan, search->out, &search->path)) {
        return NULL;
    }
    model_sqlite_single.prepare(); /* configures SQLite before its first use */
    struct results *results = results_open(text_of(&search->path), RESULTS_READ, NULL);
    struct stored_digest *stored = &search->stored;
    if (results != NULL && search->run->digest != NULL) {
        (void)stored_digest_find(results, search->run, stored, NULL);
    }
    any.arm = any.episode = NULL; /* a campaign does not run all of them */
    if (results != NULL && stored->run_id == 0) {
        (void)stored_digest_find(results, &any, stored, NULL);
    }
    return results;
}

/* Unreadable results are reported when the run is compared with them. */
static void adopt_stored_cpu(struct search search)
{
    text_init(&search.path);
    struct results *results = open_stored(&search);
    if (search.stored.run_id != 0) {
        (void)inputs_adopt_cpu(results, search.stored.run_id, NULL);
    }
    results_close(results, NULL); /* nothing was written */
    text_release(&search.path);
}

static bool read_stored(struct search *search)
{
    struct results *results = open_stored(search);
    const struct stored_digest *stored = &search->stored;
    const bool is_read = stored->run_id == 0 ||
                         recording_rows_read(results, stored->run_id, &search->kept, &search->err);
    results_close(results, NULL); /* nothing was written */
    return is_read;
}

static bool take_stored(struct search *search)
{
    const struct stored_question *run = search->run;
    if (search->recording.count > 0 || search->kept.count == 0) {
        return true;
    }
    const bool is_whole =
        recordings_unpack(run->cell, run->seed, &search->kept, text_of(&search->path),
                          &search->recording, &search->err);
    run_id = search->recording.count > 0 ? search->stored.run_id : 0;
    return is_whole;
}

static bool take_own(struct search *search)
{
    const struct stored_question *run = search->run;
    return search->recording.count > 0 ||
           recordings_find_own(run->cell, run->seed, &search->recording, &search->err);
}

static bool find(struct search *search)
{
    const struct stored_question *run = search->run;
    if (named_file != NULL) {
        return recordings_read(named_file, &search->kept, &search->err) &&
               recordings_unpack(run->cell, run->seed, &search->kept, named_file,
                                 &search->recording, &search->err);
    }
    if (run->cell_id == 0 && (run->digest == NULL || host_view_is_rooted())) {
        return take_own(search) &&
               (search->recording.count > 0 || (read_stored(search) && take_stored(search)));
    }
    if (!read_stored(search)) {
        return false;
    }
    const bool is_stored_first = run->cell_id != 0 || strcmp(run->digest, search->stored.hex) == 0;
    return is_stored_first ? take_stored(search) && take_own(search)
                           : take_own(search) && take_stored(search);
}

static void warn_of_missing(const struct search *search)
{
    const char *cause =
        search->stored.run_id == 0 ? "squall found no stored run with this seed and these settings"
        : search->stored.hex[0] == '\0' ? "its worker has crashed or hung, and lost the recording"
                                        : "the results do not contain it";
    diagnostics_warn(MISTAKE_MISSING_RECORDING,
                     "seed 0x%" PRIx64 " has no recording of CPU time, because %s. It is measured "
                     "again, so it differs from earlier runs",
                     search->run->seed, cause);
}

int given_recording_load(const struct plan *plan, const struct stored_question *run,
                         const char *out)
{
    struct search search = {.plan = plan, .run = run, .out = out};
    cpu_recording_truncate(0);
    is_loaded = false;
    run_id = 0;
    if (catalog_runs_programs(&run->cell->spec) && !host_view_is_rooted()) {
        adopt_stored_cpu(search);
    }
    if (!recordings_are_needed(&run->cell->spec)) {
        if (named_file != NULL) {
            diagnostics_warn(MISTAKE_NO_EFFECT,
                             "--cpu-recording has no effect without `system.cpuTime: measured`");
        }
        return EXIT_HELD;
    }
    vec_init(&search.recording, 1, UINT32_MAX);
    vec_init(&search.kept, 1, UINT32_MAX);
    text_init(&search.path);
    bool is_fine = find(&search);
    is_loaded = is_fine && search.recording.count > 0;
    if (is_loaded) {
        is_fine = cpu_recording_load(search.recording.items, search.recording.count, &search.err);
    } else if (is_fine && search.kept.count == 0) {
        warn_of_missing(&search);
    }
    text_release(&search.path);
    vec_release(&search.kept);
    vec_release(&search.recording);
    return is_fine ? EXIT_HELD : fail(&search.err);
}

bool given_recording_is_loaded(void)
{
    return is_loaded;
}

int64_t given_recording_run_id(void)
{
    return run_id;
}
