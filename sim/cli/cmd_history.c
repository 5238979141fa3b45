/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall history: writes a run's operations as a Jepsen history. A results file stores no
 * operations, so the run is repeated, and must match the stored one. */
#include "sim/base/outfile.h"
#include "sim/base/diagnostics.h"
#include "sim/cli/cli.h"
#include "sim/cli/failure.h"

#include "analysis/history/coordination_write.h"
#include "analysis/history/jepsen_write.h"
#include "analysis/history/record.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/coordination.h"
#include "sim/worker/run/rerun.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const char doc[] =
    "Exports the operations of a stored run as a Jepsen history, for Knossos, Elle, Porcupine or "
    "`squall check-history`. The run is replayed, and its digest must match the stored one.\v"
    "RESULTS is a results.sqlite, its directory, or the name of a scenario that was run.\n\n"
    "The value of a single-key operation is [KEY VALUE], as in jepsen.independent. With --key it "
    "is only VALUE, as Knossos expects.\n\n"
    "The workloads watch and lock have no Jepsen model. The value of their operations is a list of "
    "steps, each [NAME KEY VALUE OTHER RESULTS] as in squall.h. If the run also has other "
    "workloads, --model or --key exports those instead.\n\n"
    "Exit status: 0 on success; 2 if the run does not exist or its workload has no Jepsen model; 4 "
    "if the digest differs.";

enum { KEY_TO = 256, KEY_KEY };

static const struct argp_option options[] = {
    {"to", KEY_TO, "edn|json", 0, "the output format, one map per line (default edn)", 0},
    {"model", 'm', "MODEL", 0,
     "the data type, as for `squall check-history` (default: the simplest that fits). Use "
     "rw-register to check reads and updates with Elle",
     0},
    {"key", KEY_KEY, "KEY", 0, "only the operations on this key", 0},
    {"output", 'o', "FILE", 0, "write to FILE (default: standard output)", 0},
    {0},
};

struct arguments {
    struct failure_options failure;
    const char *model;
    const char *key;
    bool is_json;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = &arguments->failure;
        return 0;
    case KEY_TO:
        if (strcmp(argument, "edn") != 0 && strcmp(argument, "json") != 0) {
            usage_error(state, MISTAKE_UNKNOWN_FORMAT, "--to takes 'edn' or 'json', not '%s'",
                        argument);
        }
        arguments->is_json = argument[0] == 'j';
        return 0;
    case 'm':
        arguments->model = argument;
        return 0;
    case KEY_KEY:
        arguments->key = argument;
        return 0;
    case 'o':
        failure_parse_output(state, &arguments->failure, argument);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Chooses the model and the key to write, from the arguments. */
static bool choose_words(const struct arguments *arguments, struct op_history *op_history,
                         struct jepsen_target *target, struct err *err)
{
    if (arguments->model == NULL) {
        if (!jepsen_choose(op_history, &target->model, err)) {
            return false;
        }
    } else if (!jepsen_model_find(arguments->model, &target->model, err)) {
        return false;
    } else if (!jepsen_tells(op_history, target->model)) {
        return err_input(err, MISTAKE_UNSUPPORTED_WORKLOAD,
                         "the model %s cannot express all operations of this run",
                         arguments->model);
    }
    if (arguments->key == NULL) {
        return true;
    }
    uint64_t number = 0;
    const bool is_number = units_u64(arguments->key, &number, NULL);
    target->has_key = true;
    target->key = is_number ? (int64_t)number : op_history_text(op_history, arguments->key);
    return map_find(&op_history->key_of, (uint64_t)target->key) != NULL ||
           err_input(err, MISTAKE_NO_MATCH, "no operation has the key '%s'", arguments->key);
}

static int write_history(const struct arguments *arguments, const struct runner *runner)
{
    struct err err = {0};
    struct op_history op_history;
    struct jepsen_target target = {.is_json = arguments->is_json};
    const struct vec *operations = &runner->world->history.operations;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < operations->count; i++) {
        struct sq_operation operation = *(const struct sq_operation *)vec_at(operations, i);
        if (!spec_is_coordination(&operation)) {
            operation.id = op_history.operations.count;
            record_on_invoke(&op_history, runner->world->spec, &operation);
            record_on_complete(&op_history, &operation);
        }
    }
    const uint32_t others = op_history.operations.count;
    const bool has_steps = others < operations->count;
    const bool wants_steps = has_steps && arguments->model == NULL && arguments->key == NULL;
    struct outfile file = {.stream = stdout};
    const char *path = arguments->failure.output;
    bool is_fine =
        wants_steps ||
        (has_steps && others == 0
             ? err_input(&err, MISTAKE_UNSUPPORTED_WORKLOAD,
                         "the workloads watch and lock have no Jepsen model: omit --model "
                         "and --key")
             : choose_words(arguments, &op_history, &target, &err));
    is_fine = is_fine && (path == NULL || outfile_open(&file, path, OUTFILE_OUTPUT, &err));
    if (is_fine) {
        target.out = file.stream;
        const uint64_t count = wants_steps ? coordination_write(operations, &target)
                                           : jepsen_write(&op_history, &target);
        is_fine = path == NULL || outfile_commit(&file, &err);
        if (is_fine && wants_steps) {
            fprintf(stderr, "squall: %" PRIu64 " operations of the workloads watch and lock%s\n",
                    count, others > 0 ? "; use --model to export the other operations" : "");
        } else if (is_fine) {
            fprintf(stderr, "squall: %" PRIu64 " operations, for --model %s\n", count,
                    jepsen_model_name(target.model));
        }
    }
    op_history_release(&op_history);
    return is_fine ? EXIT_HELD : fail(&err);
}

struct history_run {
    struct seed_request request;
    const struct failure *failure;
};

/* Another run is accepted if the build, the code or its inputs have changed. */
static int report_mismatch(const struct history_run *run, const struct stored_digest *stored,
                           uint64_t digest, struct mismatch *mismatch)
{
    mismatch_decide(mismatch, digest, mismatch_rerun_of(&run->request));
    const bool is_accepted = mismatch->cause == MISMATCH_CHANGE ||
                             (mismatch->cause == MISMATCH_UNKNOWN && !stored->is_ours);
    (is_accepted ? diagnostics_warn : diagnostics_error)(
        MISTAKE_DIFFERENT_DIGEST,
        "the run has the digest %016" PRIx64 " instead of the stored digest %s%s", digest,
        stored->hex, is_accepted ? ", so this is not the history of the stored run" : "");
    mismatch_print(mismatch, stderr);
    return is_accepted ? EXIT_HELD : EXIT_NONDETERMINISM;
}

/* Checks that the run has the stored digest. */
static int check_digest(const struct history_run *run, const char *path, uint64_t digest)
{
    const struct failure *failure = run->failure;
    struct err err = {0};
    struct stored_digest stored = {.is_ours = false};
    struct mismatch mismatch;
    const struct stored_question question = {
        .cell = failure->cell, .cell_id = failure->cell_id, .seed = failure->seed};
    mismatch_init(&mismatch, &failure->cell->spec);
    struct results *results = results_open(path, RESULTS_READ, &err);
    bool is_known = results != NULL && stored_digest_find(results, &question, &stored, &err) &&
                    (stored.hex[0] != '\0' ||
                     err_input(&err, MISTAKE_NO_MATCH,
                               "'%s' has no run with this configuration and seed", path));
    /* A replaced run was chosen by its digest, and the results may have its repetition. */
    const bool is_same = failure->is_replaced || digest == strtoull(stored.hex, NULL, 16);
    is_known = is_known && (is_same || mismatch_compare_stored(&mismatch, results, &stored, &err));
    results_close(results, NULL); /* nothing was written */
    const int status = !is_known ? fail(&err)
                       : is_same ? EXIT_HELD
                                 : report_mismatch(run, &stored, digest, &mismatch);
    mismatch_release(&mismatch);
    return status;
}

static int run_again(const struct arguments *arguments, const struct failure *failure,
                     const char *path)
{
    ASSERT(failure->cell != NULL);
    struct runner runner;
    const struct history_run run = {runner_request(&runner, failure->cell, failure->seed), failure};
    runner_init_watched(&runner, NULL, 0, RUNNER_CLOCK_OFF);
    int status = check_digest(&run, path, rerun(&run.request));
    if (status == EXIT_HELD) {
        status = write_history(arguments, &runner);
    }
    runner_release(&runner);
    return status;
}

int cmd_history(int argc, char **argv)
{
    static const struct argp_child children[] = {{&failure_argp, 0, NULL, 0}, {0}};
    static const struct argp argp = {options, parse, "RESULTS", doc, children, NULL, NULL};
    struct arguments arguments = {.failure = {.takes_any = true}};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct failure_options *asked = &arguments.failure;
    struct err err = {0};
    struct text path;
    struct failure failure = {0};
    text_init(&path);
    int status = EXIT_HELD;
    if (find_results(asked->out != NULL ? asked->out : asked->scenario, &path, &err)) {
        asked->scenario = text_of(&path);
        status = failure_open(&failure, asked);
    } else {
        status = fail(&err);
    }
    if (status == EXIT_HELD) {
        status = run_again(&arguments, &failure, text_of(&path));
        failure_close(&failure);
    }
    text_release(&path);
    return status;
}
