/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall check-history: checks an operation history from any source against a consistency model. */
#include "sim/cli/cli.h"

#include "analysis/history/balances.h"
#include "analysis/history/edn.h"
#include "analysis/history/elements.h"
#include "analysis/history/gaps.h"
#include "analysis/history/jepsen.h"
#include "analysis/history/offsets.h"
#include "analysis/history/sequential.h"
#include "analysis/history/stronger.h"
#include "analysis/history/transactions.h"
#include "analysis/history/weak_consistency.h"
#include "sim/base/json_writer.h"
#include "sim/input/source.h"

#include <inttypes.h>
#include <string.h>

static const char doc[] =
    "Checks a Jepsen history against a consistency model. The history is JSON or EDN, either a "
    "vector of maps or one map per line.\v"
    "Use - as FILE to read standard input. The operations of each --model are:\n"
    "  register, cas-register  read, write, cas [OLD NEW]\n"
    "  multi-register          txn [[read KEY VALUE] ...], or read {KEY VALUE ...}\n"
    "  mutex                   acquire, release\n"
    "  append, set, counter    append, add, read\n"
    "  queue                   enqueue, dequeue, drain\n"
    "  list-append             txn [[append KEY VALUE] [r KEY [VALUE ...]]]\n"
    "  rw-register             txn [[w KEY VALUE] [r KEY VALUE]]\n"
    "  bank                    transfer {from KEY, to KEY, amount NUMBER},\n"
    "                          read {KEY BALANCE ...}\n"
    "  log                     send [[send KEY VALUE]],\n"
    "                          poll [[poll {KEY [[OFFSET VALUE] ...]}]]\n"
    "  unique-ids              generate\n"
    "  kv                      get, put, append, on strings\n"
    "A value may also be [KEY VALUE]. Each key is then an independent object.\n\n"
    "Linearizability and sequential consistency are checked by searching for a valid order, within "
    "--budget. Transactional models are checked for dependency cycles, on registers and lists. "
    "Causal and session models are checked against the writes that each read must observe, on "
    "registers, lists and sets. Other data types satisfy these models if they are linearizable.\n\n"
    "'elements' applies to append, set, counter, queue, bank, log and unique-ids. It finds lost, "
    "duplicated and unexpected elements, and wrong sums.\n\n"
    "Exit status: 0 if the history is valid; 1 if it violates the model; 2 if it cannot be read; 3 "
    "if it is undecided or has no evidence (no read, or no successful update).";

enum { KEY_INITIAL = 256, KEY_BUDGET, KEY_STRICT, KEY_FORMAT };

static const struct argp_option options[] = {
    {"model", 'm', "MODEL", 0,
     "the data type: register, cas-register, multi-register, mutex, append, set, counter, queue, "
     "list-append, rw-register, bank, log, unique-ids or kv",
     0},
    {"consistency", 'c', "PROMISE", 0,
     "linearizable (default), strict-serializable (default for list-append and rw-register), "
     "serializable, snapshot-isolation, repeatable-read, read-committed, read-uncommitted, "
     "sequential, causal, causal-convergence, causal-memory, pram, read-your-writes, "
     "monotonic-reads, monotonic-writes, writes-follow-reads or elements",
     0},
    {"initial", KEY_INITIAL, "VALUE", 0,
     "the initial value of each register (default nil). With another value, a read of nil is "
     "ignored, as in Knossos. For a bank: {ACCOUNT BALANCE ...}, such as {0 100}",
     0},
    {"strict-fail", KEY_STRICT, NULL, 0,
     "assume that a failed cas saw a different value, as Porcupine does (default: ignore it)", 0},
    {"budget", KEY_BUDGET, "STEPS", 0, "stop the search of a key after this many steps", 0},
    {"format", KEY_FORMAT, "text|json", 0, "the output format", 0},
    {0},
};

/* The method that checks the history. */
enum road {
    ROAD_SEARCH,   /* linearizability.h, of any model */
    ROAD_SEQUENCE, /* sequential.h, the same */
    ROAD_CYCLES,   /* transactions.h */
    ROAD_CAUSES,   /* weak_consistency.h */
    ROAD_ELEMENTS, /* elements.h */
};

struct arguments {
    const char *file;
    const char *initial;
    const char *consistency; /* NULL: the default */
    enum jepsen_model model;
    enum road road;
    enum transactions_promise promise;
    enum weak_consistency_promise weaker;
    uint64_t budget;
    bool has_model;
    bool is_strict_fail;
    bool is_json;
};

static void parse_promise(struct argp_state *state, const char *text)
{
    struct arguments *arguments = state->input;
    arguments->consistency = text;
    if (strcmp(text, "linearizable") == 0) {
        arguments->road = ROAD_SEARCH;
    } else if (strcmp(text, "sequential") == 0) {
        arguments->road = ROAD_SEQUENCE;
    } else if (strcmp(text, "elements") == 0) {
        arguments->road = ROAD_ELEMENTS;
    } else if (transactions_promise_find(text, &arguments->promise)) {
        arguments->road = ROAD_CYCLES;
    } else if (weak_consistency_find(text, &arguments->weaker)) {
        arguments->road = ROAD_CAUSES;
    } else {
        usage_error(state, MISTAKE_UNKNOWN_VALUE,
                    "unknown consistency model '%s'; --help lists the values of --consistency",
                    text);
    }
}

/* Returns the element checker of the model, or NULL. */
static elements_judge judge_of(enum jepsen_model model)
{
    return elements_find(model == JEPSEN_APPEND ? "log" : jepsen_model_name(model));
}

/* False for the models of lists and ids. */
static bool has_initial_value(enum jepsen_model model)
{
    return model != JEPSEN_APPEND && model != JEPSEN_SET && model != JEPSEN_QUEUE &&
           model != JEPSEN_LIST_APPEND && model != JEPSEN_LOG && model != JEPSEN_UNIQUE_IDS;
}

/* Sets the model's defaults, and rejects options that the model does not support. */
static void settle(struct argp_state *state, struct arguments *arguments)
{
    const enum jepsen_model model = arguments->model;
    if (!arguments->has_model) {
        usage_error(state, MISTAKE_MISSING_ARGUMENT,
                    "--model is required, such as --model register");
    }
    if (arguments->consistency == NULL) {
        const bool has_transactions = model == JEPSEN_LIST_APPEND || model == JEPSEN_RW_REGISTER;
        parse_promise(state, has_transactions ? "strict-serializable" : "linearizable");
    }
    if (arguments->road == ROAD_ELEMENTS && judge_of(model) == NULL) {
        usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                    "--consistency elements requires the model append, set, counter, queue, bank, "
                    "log or unique-ids, not %s",
                    jepsen_model_name(model));
    }
    const bool is_searched = arguments->road == ROAD_SEARCH || arguments->road == ROAD_SEQUENCE;
    const bool has_balances = model == JEPSEN_BANK;
    if (!is_searched && ((arguments->initial != NULL && !has_balances) || arguments->budget > 0)) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE,
                    "--%s requires --consistency linearizable or sequential",
                    arguments->initial != NULL ? "initial" : "budget");
    }
    if (arguments->road != ROAD_SEARCH && arguments->is_strict_fail) {
        usage_error(state, MISTAKE_MISSING_PREREQUISITE,
                    "--strict-fail requires --consistency linearizable");
    }
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    struct err err = {0};
    switch (key) {
    case 'm':
        if (!jepsen_model_find(argument, &arguments->model, &err)) {
            usage_error(state, err_kind_or(&err, MISTAKE_UNKNOWN_MODEL), "%s", err.text);
        }
        arguments->has_model = true;
        return 0;
    case 'c':
        parse_promise(state, argument);
        return 0;
    case KEY_INITIAL:
        arguments->initial = argument;
        return 0;
    case KEY_BUDGET:
        arguments->budget = parse_count(state, argument, UINT64_MAX);
        return 0;
    case KEY_STRICT:
        arguments->is_strict_fail = true;
        return 0;
    case KEY_FORMAT:
        if (strcmp(argument, "text") != 0 && strcmp(argument, "json") != 0) {
            usage_error(state, MISTAKE_UNKNOWN_FORMAT, "--format takes 'text' or 'json', not '%s'",
                        argument);
        }
        arguments->is_json = argument[0] == 'j';
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 0) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS,
                        "only one history can be checked at a time");
        }
        arguments->file = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no history given");
        return 0;
    case ARGP_KEY_END:
        settle(state, arguments);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* ------------------------------------------------------------------------------------- verdicts */

struct judged {
    const struct arguments *arguments;
    const struct op_history *op_history;
    struct finding finding;
    uint64_t anomalies[ANOMALY_COUNT];
    int status;
};

/* Turns a pass into UNKNOWN if the history lacks evidence. A violation outranks that. */
static void require_evidence(struct judged *judged, int64_t initial)
{
    const struct arguments *arguments = judged->arguments;
    const struct gaps_options needs = {
        .initial = initial,
        .needs_each_key = arguments->model == JEPSEN_SET || arguments->model == JEPSEN_QUEUE,
        .needs_read_back = arguments->road == ROAD_ELEMENTS,
    };
    struct text gap;
    text_init(&gap);
    if (judged->finding.verdict == FINDING_NONE && gaps_find(judged->op_history, &needs, &gap)) {
        judged->finding.verdict = FINDING_UNKNOWN;
        text_clear(&judged->finding.text);
        text_add(&judged->finding.text, text_of(&gap));
    }
    text_release(&gap);
}

static void judge(struct judged *judged, int64_t initial)
{
    const struct arguments *arguments = judged->arguments;
    const struct op_history *op_history = judged->op_history;
    struct finding *finding = &judged->finding;
    const struct linearizability_options how = {
        .step_budget = arguments->budget > 0 ? arguments->budget : LINEARIZABILITY_STEPS,
        .initial = initial,
        .is_strict_fail = arguments->is_strict_fail,
    };
    const struct transactions_options cycles = {.promise = arguments->promise,
                                                .counts = judged->anomalies};
    finding_init(finding);
    switch (arguments->road) {
    case ROAD_SEARCH:
        linearizability_judge(op_history, &how, finding);
        break;
    case ROAD_SEQUENCE:
        sequential_judge(op_history, &how, finding);
        break;
    case ROAD_CYCLES:
        transactions_judge(op_history, &cycles, finding);
        stronger_settle(op_history, arguments->promise == TRANSACTIONS_STRICT_SERIALIZABLE,
                        finding);
        break;
    case ROAD_CAUSES:
        weak_consistency_judge(op_history, arguments->weaker, finding);
        stronger_settle(op_history, false, finding);
        break;
    case ROAD_ELEMENTS:
        judge_of(arguments->model)(op_history, finding);
        break;
    }
    require_evidence(judged, initial);
    judged->status = finding->verdict == FINDING_VIOLATED ? EXIT_CHECK_FAILED
                     : finding->verdict == FINDING_UNKNOWN || finding->compared == 0 ? EXIT_UNKNOWN
                                                                                     : EXIT_HELD;
}

/* Counts the operations by outcome. */
static void count_outcomes(const struct op_history *op_history, uint64_t counts[4])
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        counts[op_history_at(op_history, i)->outcome]++;
    }
}

static void print_indented(const char *text)
{
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        printf("  %.*s\n", (int)length, text);
        text += length + (text[length] == '\n' ? 1 : 0);
    }
}

static void print_text(const struct judged *judged)
{
    const struct finding *finding = &judged->finding;
    uint64_t counts[4] = {0};
    count_outcomes(judged->op_history, counts);
    printf("%s  %s, %" PRIu32 " operations: %" PRIu64 " ok, %" PRIu64 " failed, %" PRIu64
           " unknown; %" PRIu32 " %s\n",
           judged->arguments->file, jepsen_model_name(judged->arguments->model),
           judged->op_history->operations.count, counts[SQ_OUTCOME_OK], counts[SQ_OUTCOME_FAIL],
           counts[SQ_OUTCOME_INFO], judged->op_history->keys.count,
           judged->op_history->keys.count == 1 ? "key" : "keys");
    printf("  %s %s: %" PRIu64 " %s\n",
           judged->status == EXIT_HELD           ? "✓"
           : judged->status == EXIT_CHECK_FAILED ? "✗"
                                                 : "?",
           judged->arguments->consistency, finding->compared,
           finding->compared == 1 ? "comparison" : "comparisons");
    if (finding->anomaly != NULL) {
        printf("  %s%s%s\n", finding->anomaly, finding->breaks != NULL ? ", which violates " : "",
               finding->breaks != NULL ? finding->breaks : "");
    }
    print_indented(text_of(&finding->text));
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        if (judged->anomalies[i] > 0) {
            printf("  %" PRIu64 " × %s\n", judged->anomalies[i], anomaly_name((enum anomaly)i));
        }
    }
    printf("%s (exit %d)\n", exit_word(judged->status), judged->status);
}

static void print_json(const struct judged *judged)
{
    const struct finding *finding = &judged->finding;
    struct text out;
    text_init(&out);
    text_add(&out, "{");
    json_add_integer(&out, "exit", judged->status);
    json_add_count(&out, "operations", judged->op_history->operations.count);
    json_add_count(&out, "compared", finding->compared);
    json_add_count(&out, "steps", finding->spent);
    json_add_string(&out, "file", judged->arguments->file);
    json_add_string(&out, "model", jepsen_model_name(judged->arguments->model));
    json_add_string(&out, "consistency", judged->arguments->consistency);
    json_add_string(&out, "verdict",
                    judged->status == EXIT_HELD           ? "valid"
                    : judged->status == EXIT_CHECK_FAILED ? "violated"
                                                          : "unknown");
    if (finding->anomaly != NULL) {
        json_add_string(&out, "anomaly", finding->anomaly);
    }
    if (finding->breaks != NULL) {
        json_add_string(&out, "breaks", finding->breaks);
    }
    json_add_string(&out, "text", text_of(&finding->text));
    json_add_raw(&out, "involved", "[");
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        json_add_count(&out, NULL, op_history_at(judged->op_history, finding->operations[i])->id);
    }
    text_add(&out, "]");
    json_add_raw(&out, "anomalies", "{");
    for (uint32_t i = 0; i < ANOMALY_COUNT; i++) {
        if (judged->anomalies[i] > 0) {
            json_add_count(&out, anomaly_name((enum anomaly)i), judged->anomalies[i]);
        }
    }
    text_add(&out, "}}\n");
    fputs(text_of(&out), stdout);
    text_release(&out);
}

/* -------------------------------------------------------------------------------------- reading */

static void warn_of_time(const char *file, const struct jepsen_source *source, struct diag *diag)
{
    const struct edn_place at = edn_place_of(source->text, source->backwards_at);
    diag_warn(
        diag, (struct spec_place){file, at.line, at.column}, 1, MISTAKE_UNORDERED_HISTORY,
        "time goes backwards in line %" PRIu32 " (%" PRIu64 " %s in all); records are taken in the "
        "order of the file. Sort them by time if the file joins several logs",
        at.line, source->backwards_count, source->backwards_count == 1 ? "record" : "records");
}

/* Options that the model has no use for. They stay accepted, because scripts may pass them. */
static void warn_of_options(const char *file, const struct arguments *arguments, struct diag *diag)
{
    const enum jepsen_model model = arguments->model;
    const struct spec_place place = {file, 0, 0};
    if (arguments->initial != NULL && !has_initial_value(model)) {
        diag_warn(diag, place, 0, MISTAKE_NO_EFFECT,
                  "--initial has no effect on --model %s, which begins empty",
                  jepsen_model_name(model));
    }
    if (arguments->is_strict_fail && model != JEPSEN_CAS_REGISTER && model != JEPSEN_MUTEX &&
        model != JEPSEN_BANK) {
        diag_warn(diag, place, 0, MISTAKE_NO_EFFECT,
                  "--strict-fail has no effect on --model %s, which has no conditional update",
                  jepsen_model_name(model));
    }
}

/* Without --initial all accounts begin at 0. That is a usage error if no read agrees with it. */
static bool check_funds(const char *file, const struct arguments *arguments,
                        const struct op_history *op_history, struct diag *diag)
{
    int64_t total = 0;
    if (arguments->model != JEPSEN_BANK || arguments->initial != NULL ||
        !balances_have_funds(op_history, &total)) {
        return true;
    }
    return diag_error(diag, (struct spec_place){file, 0, 0}, 0, MISTAKE_MISSING_INITIAL_STATE,
                      "the first read has a total of %" PRId64
                      ", but accounts begin at 0 by default. Give the "
                      "initial balances, such as --initial '{0 %" PRId64 "}'",
                      total, total);
}

static bool read_history(const char *file, const struct arguments *arguments,
                         struct op_history *op_history, struct diag *diag)
{
    struct err err = {0};
    struct text content;
    text_init(&content);
    bool is_fine = source_load(file, EDN_BYTES_MAX - 1, &content, diag);
    if (is_fine) {
        struct jepsen_source source = {.text = text_of(&content),
                                       .size = content.length,
                                       .model = arguments->model,
                                       .is_nil_unknown = arguments->initial != NULL &&
                                                         has_initial_value(arguments->model) &&
                                                         arguments->model != JEPSEN_BANK};
        is_fine = jepsen_read(op_history, &source, &err);
        if (source.backwards_count > 0) {
            warn_of_time(file, &source, diag);
        }
        if (!is_fine) {
            const struct edn_place at = edn_place_of(source.text, source.wrong_at);
            diag_add_source(diag, file, source.text, source.size);
            diag_error(diag, (struct spec_place){file, at.line, at.column}, 1,
                       err_kind_or(&err, MISTAKE_INVALID_HISTORY), "%s", err.text);
        }
    }
    text_release(&content);
    warn_of_options(file, arguments, diag);
    if (is_fine && arguments->model == JEPSEN_LOG) {
        offsets_renumber(op_history);
    }
    return is_fine && check_funds(file, arguments, op_history, diag);
}

int cmd_check_history(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "FILE", doc, NULL, NULL, NULL};
    struct arguments arguments = {.file = NULL};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    int64_t initial = OP_HISTORY_NIL;
    struct err err = {0};
    struct op_history op_history;
    struct diag diag;
    op_history_init(&op_history);
    diag_init(&diag);
    int status = EXIT_USAGE;
    if (arguments.initial != NULL &&
        !(arguments.model == JEPSEN_BANK
              ? jepsen_balances(&op_history, arguments.initial, &err)
              : jepsen_value(&op_history, arguments.model, arguments.initial, &initial, &err))) {
        err_wrap(&err, "--initial");
        status = fail(&err);
    } else if (read_history(strcmp(arguments.file, "-") == 0 ? "/dev/stdin" : arguments.file,
                            &arguments, &op_history, &diag)) {
        struct judged judged = {.arguments = &arguments, .op_history = &op_history};
        judge(&judged, initial);
        (arguments.is_json ? print_json : print_text)(&judged);
        finding_release(&judged.finding);
        status = judged.status;
    }
    diag_print(&diag, stderr);
    diag_release(&diag);
    op_history_release(&op_history);
    return status;
}
