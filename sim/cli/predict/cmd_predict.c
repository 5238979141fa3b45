/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall predict: what theory says of a server, its clients' retries and a trigger, before
 * anything is simulated. The models are in analysis/predict_*; here only the command line is read.
 * Options are kept until all are known, since they come on top of what a scenario says. */
#include "sim/cli/cli.h"

#include "analysis/theory/predict_scenario.h"
#include "analysis/theory/predict_text.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/cli/predict/predict.h"
#include "sim/worker/capacity.h"

#include <argp.h>
#include <string.h>

static const char doc[] =
    "Uses queueing theory to predict whether a server recovers from an overload, the shortest "
    "trigger after which it does not, and the recovery time.\v"
    "The hidden capacity is the load below which the server recovers from any trigger. The "
    "saddle-node is the load at which it collapses without a trigger. Without --load, a table "
    "covers a range of loads. If capacity times timeout is below about 50, a Markov chain also "
    "gives the mean time to a random collapse.\n\n"
    "A SCENARIO supplies the load, clients, server and trigger of its first configuration. Options "
    "override these values. Use --set to select another configuration.\n\n"
    "--simulate also runs the scenario, or the model 'server' with the given values, and compares "
    "the results with the prediction. This can take a minute.\n\n"
    "Closed-form formulas, used as --law NAME KEY=VALUE... ([...] is optional):\n"
    "  batch items=1200 service=10ms [workers=2] timeout=3s\n"
    "              whether a batch that retries on timeout ever completes\n"
    "  error-path capacity=300/s cost=300% load=150/s\n"
    "              goodput when errors cost this percentage of a success\n"
    "  gc heap=170 service=690us [pause=380ms pausePerRequest=530us] workers=100\n"
    "     load=220/s\n"
    "              capacity when GC pauses grow with in-flight requests\n"
    "  cache database=300/s hit=90% [fanOut=1]\n"
    "              highest load that recovers from a cache flush\n"
    "  refill keys=5000 [skew=99%] database=100/s load=300/s timeout=3s\n"
    "              the same for Zipf-distributed keys (hot keys refill first)\n"
    "  resync size=8GB save=120MB/s send=200MB/s load=100MB/s\n"
    "         [hard=256MB soft=64MB softTime=60s]\n"
    "              write rate at which a full resync never completes\n"
    "  offered load=10100/s capacity=10000/s attempts=10\n"
    "              attempts per second in an overload with retries\n"
    "  queue-bound capacity=300/s timeout=1s\n"
    "              largest queue limit that guarantees recovery\n"
    "  erlang capacity=300/s [servers=30] load=270/s\n"
    "              waiting probability and mean latency of an M/M/c queue\n"
    "  gossip nodes=64 [interval=1s apart=1]\n"
    "              time for updates on 'apart' nodes to reach all nodes\n"
    "  fleet machines=5 needed=3 life=99h repair=1h [crews=1 shocks=1%\n"
    "        failover=10s]\n"
    "              downtime of machines that fail and are repaired\n"
    "  copysets nodes=5000 [lost=1% replicas=3 scatter=10 trials=100000 seed=1]\n"
    "              probability of data loss when many nodes fail together\n"
    "  runs numbers=6 [bits=32 loose=6 receivers=1]\n"
    "              number of possible runs, given message loss and reordering\n\n"
    "Examples:\n"
    "  squall predict --capacity 300/s --servers 30 --timeout 1s --retries 1\n"
    "  squall predict --capacity 300/s --timeout 1s --retries 1 --load 280/s \\\n"
    "                 --duration 10s\n"
    "  squall predict --capacity 300/s --timeout 1s --retries 3 --budget 10%\n"
    "  squall predict --capacity 1000/s --servers 2 --timeout 3s --retries 4 \\\n"
    "                 --load 380/s --trigger capacity --factor 20% --duration 10s\n"
    "  squall predict --capacity 10/s --timeout 4s --retries 3 --load 8/s \\\n"
    "                 --queue 100\n"
    "  squall predict hotos-retries --simulate --set client.retry.maxAttempts=2\n"
    "  squall predict --law batch items=1200 service=10ms workers=2 timeout=3s\n"
    "  squall predict --law fleet machines=5 needed=3 life=99h repair=1h\n\n"
    "Exit status: 0 the prediction was printed, 2 usage error.";

enum {
    KEY_CAPACITY = 256,
    KEY_SERVERS,
    KEY_SERVICE,
    KEY_TIMEOUT,
    KEY_RETRIES,
    KEY_DELAY,
    KEY_BUDGET,
    KEY_EARNED,
    KEY_BURST,
    KEY_LOAD,
    KEY_QUEUE,
    KEY_TRIGGER,
    KEY_FACTOR,
    KEY_DURATION,
    KEY_LAST = KEY_DURATION, /* of those above, which describe the system */
    KEY_SIMULATE,
    KEY_SEEDS,
    KEY_LAW,
};

static const struct argp_option options[] = {
    {"capacity", KEY_CAPACITY, "RATE", 0, "total capacity of all servers, such as 300/s", 0},
    {"servers", KEY_SERVERS, "N", 0, "number of servers that share one queue (default 1)", 0},
    {"service", KEY_SERVICE, "KIND", 0,
     "service time distribution: exponential (default) or constant", 0},
    {"queue", KEY_QUEUE, "N", 0,
     "maximum number of requests queued or in service; others are dropped (default no limit)", 0},
    {"timeout", KEY_TIMEOUT, "TIME", 0, "timeout of one attempt", 0},
    {"retries", KEY_RETRIES, "N", 0, "number of retries after the first attempt (default 0)", 0},
    {"retry-delay", KEY_DELAY, "TIME", 0,
     "delay between a timeout and the next attempt (default 0)", 0},
    {"budget", KEY_BUDGET, "PERCENT", 0,
     "retry budget as a percentage of new requests, such as 10% (default no budget)", 0},
    {"earned", KEY_EARNED, NULL, 0,
     "only successful requests refill the budget, as in the AWS SDKs", 0},
    {"burst", KEY_BURST, "N", 0, "initial and maximum number of retries in the budget (default 0)",
     0},
    {"load", KEY_LOAD, "RATE", 0, "offered load, excluding retries", 0},
    {"trigger", KEY_TRIGGER, "KIND", 0, "freeze (default), capacity or load", 0},
    {"factor", KEY_FACTOR, "PERCENT", 0,
     "relative capacity or load during the trigger, such as 20%", 0},
    {"duration", KEY_DURATION, "TIME", 0,
     "duration of the trigger (default: print only the tipping duration)", 0},
    {"simulate", KEY_SIMULATE, NULL, 0,
     "also simulate the system, and compare the results with the prediction", 0},
    {"seeds", KEY_SEEDS, "N", 0, "number of seeds for each simulated value (default 5)", 0},
    {"seed", KEY_SEEDS, NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"law", KEY_LAW, "NAME", 0,
     "evaluate a formula instead: batch, error-path, gc, cache, refill, resync, offered, "
     "queue-bound, "
     "erlang, gossip, fleet, copysets or runs",
     0},
    {0},
};

enum { GIVEN_MAX = 64 };

struct given {
    int key;
    const char *text;
};

enum trigger_kind { TRIGGER_FREEZE, TRIGGER_CAPACITY, TRIGGER_LOAD };

struct arguments {
    struct predict_request request;
    enum trigger_kind kind;
    double factor;
    bool has_kind;
    bool has_factor;
    struct given given[GIVEN_MAX]; /* options in the order of the command line */
    uint32_t given_count;
    bool is_simulated;
    uint32_t seeds;
    struct opened opened; /* with is_simulated, the scenario */
    bool is_open;
    bool is_capacity_open; /* the scenario's model does not state it */
    const char *law;
    char **words; /* scenario, or what the law is given */
    uint32_t word_count;
};

static bool read_rate(const char *text, double *per_s, struct err *err)
{
    int64_t per_1000s = 0;
    if (!units_rate(text, &per_1000s, err)) {
        return false;
    }
    if (per_1000s <= 0) {
        return err_input(err, MISTAKE_TOO_SMALL, "'%s' must be above 0", text);
    }
    *per_s = (double)per_1000s / 1000;
    return true;
}

static bool read_time(const char *text, double *seconds, struct err *err)
{
    int64_t ns = 0;
    if (!units_duration_like("1s", text, &ns, err)) {
        return false;
    }
    if (ns < 0) {
        return err_input(err, MISTAKE_TOO_SMALL, "'%s' must not be negative", text);
    }
    *seconds = (double)ns / 1e9;
    return true;
}

static bool read_share(const char *text, double *share, struct err *err)
{
    int64_t millionths = 0;
    if (!units_ratio(text, &millionths, err)) {
        return false;
    }
    *share = (double)millionths / 1e6;
    return true;
}

static bool read_count(const char *text, uint64_t low, uint64_t high, uint64_t *count,
                       struct err *err)
{
    if (!units_u64(text, count, err)) {
        return false;
    }
    if (*count < low || *count > high) {
        return err_input(err, MISTAKE_OUT_OF_RANGE, "'%s' is not between %llu and %llu", text,
                         (unsigned long long)low, (unsigned long long)high);
    }
    return true;
}

static bool read_kind(const char *text, enum trigger_kind *kind, struct err *err)
{
    static const char *const names[] = {"freeze", "capacity", "load"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (strcmp(text, names[i]) == 0) {
            *kind = (enum trigger_kind)i;
            return true;
        }
    }
    return err_input(err, MISTAKE_UNKNOWN_VALUE, "'%s' must be freeze, capacity or load", text);
}

static bool read_service(const char *text, enum predict_service *service, struct err *err)
{
    bool is_constant = strcmp(text, "constant") == 0;
    if (!is_constant && strcmp(text, "exponential") != 0) {
        return err_input(err, MISTAKE_UNKNOWN_VALUE, "'%s' must be exponential or constant", text);
    }
    *service = is_constant ? PREDICT_CONSTANT : PREDICT_EXPONENTIAL;
    return true;
}

static bool read_option(int key, const char *text, struct arguments *arguments, struct err *err)
{
    struct predict_request *request = &arguments->request;
    struct predict_system *system = &request->system;
    uint64_t count = 0;
    bool is_fine = true;
    switch (key) {
    case KEY_CAPACITY:
        return read_rate(text, &system->capacity_per_s, err);
    case KEY_SERVERS:
        is_fine = read_count(text, 1, PREDICT_SERVERS_MAX, &count, err);
        system->servers = (uint32_t)count;
        return is_fine;
    case KEY_SERVICE:
        return read_service(text, &system->service, err);
    case KEY_QUEUE:
        is_fine = read_count(text, 1, 1000000000, &count, err);
        system->queue_limit = (double)count;
        return is_fine;
    case KEY_TIMEOUT:
        return read_time(text, &system->timeout_s, err);
    case KEY_RETRIES:
        is_fine = read_count(text, 0, PREDICT_RETRIES_MAX, &count, err);
        system->retries = (uint32_t)count;
        return is_fine;
    case KEY_DELAY:
        return read_time(text, &system->retry_delay_s, err);
    case KEY_BUDGET:
        return read_share(text, &system->budget, err);
    case KEY_EARNED:
        system->is_budget_earned = true;
        return true;
    case KEY_BURST:
        is_fine = read_count(text, 0, 1000000000, &count, err);
        request->budget_burst = (double)count;
        return is_fine;
    case KEY_LOAD:
        return read_rate(text, &request->load_per_s, err);
    case KEY_TRIGGER:
        arguments->has_kind = true;
        return read_kind(text, &arguments->kind, err);
    case KEY_FACTOR:
        arguments->has_factor = true;
        return read_share(text, &arguments->factor, err);
    case KEY_DURATION:
        return read_time(text, &request->trigger.duration_s, err);
    default:
        UNREACHABLE();
    }
}

static uint32_t parse_seeds(struct argp_state *state, const char *text)
{
    struct err err = {0};
    uint64_t count = 0;
    if (!read_count(text, 1, STAND_SEEDS_MAX, &count, &err)) {
        usage_error(state, err_kind_or(&err, MISTAKE_INVALID_VALUE), "--seeds: %s", err.text);
    }
    return (uint32_t)count;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    if (key >= KEY_CAPACITY && key <= KEY_LAST) {
        if (arguments->given_count == GIVEN_MAX) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "more than %d options", GIVEN_MAX);
        }
        arguments->given[arguments->given_count++] = (struct given){key, argument};
        return 0;
    }
    switch (key) {
    case KEY_SIMULATE:
        arguments->is_simulated = true;
        return 0;
    case KEY_SEEDS:
        arguments->seeds = parse_seeds(state, argument);
        return 0;
    case KEY_LAW:
        arguments->law = argument;
        return 0;
    case ARGP_KEY_ARGS:
        arguments->words = state->argv + state->next;
        arguments->word_count = (uint32_t)(state->argc - state->next);
        return 0;
    case ARGP_KEY_END:
        if (arguments->law == NULL && arguments->word_count > 1) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "more than one scenario");
        }
        if (shared_options.set_count > 0 && arguments->word_count == 0) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "--set needs a scenario");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static bool read_given(struct arguments *arguments, struct err *err)
{
    for (uint32_t i = 0; i < arguments->given_count; i++) {
        struct given given = arguments->given[i];
        if (!read_option(given.key, given.text, arguments, err)) {
            uint32_t k = 0;
            while (options[k].key != given.key) {
                k++;
            }
            return err_wrap(err, "--%s", options[k].name);
        }
    }
    return true;
}

/* What only shows when all options are known. */
static bool complete(struct arguments *arguments, struct err *err)
{
    struct predict_request *request = &arguments->request;
    if (request->system.capacity_per_s <= 0) {
        return err_input(err, MISTAKE_MISSING_ARGUMENT,
                         "--capacity is missing; `squall predict --help` shows examples");
    }
    if (request->system.timeout_s <= 0) {
        return err_input(err, MISTAKE_MISSING_ARGUMENT, "--timeout is missing or zero");
    }
    if (request->budget_burst > 0 && request->system.budget < 0) {
        return err_input(err, MISTAKE_MISSING_PREREQUISITE, "--burst needs a --budget");
    }
    if (request->system.is_budget_earned && request->system.budget < 0) {
        return err_input(err, MISTAKE_MISSING_PREREQUISITE, "--earned needs a --budget");
    }
    if (arguments->word_count > 0 && !arguments->has_kind && !arguments->has_factor) {
        return true; /* the scenario's trigger */
    }
    request->trigger.capacity_factor = 1;
    request->trigger.load_factor = 1;
    switch (arguments->kind) {
    case TRIGGER_FREEZE:
        request->trigger.capacity_factor = 0;
        return !arguments->has_factor ||
               err_input(err, MISTAKE_MISSING_PREREQUISITE,
                         "--factor needs '--trigger capacity' or '--trigger load'");
    case TRIGGER_CAPACITY:
        request->trigger.capacity_factor = arguments->factor;
        return (arguments->has_factor && arguments->factor < 1) ||
               err_input(err, MISTAKE_INCONSISTENT_VALUES,
                         "'--trigger capacity' needs a --factor below 100%%");
    case TRIGGER_LOAD:
        request->trigger.load_factor = arguments->factor;
        return (arguments->has_factor && arguments->factor > 1) ||
               err_input(err, MISTAKE_INCONSISTENT_VALUES,
                         "'--trigger load' needs a --factor above 100%%");
    }
    UNREACHABLE();
}

/* Measures the capacity for the first steady load, if neither the model nor --capacity gives it. */
static void measure_capacity(struct arguments *arguments, const struct run_spec *spec,
                             struct text *notes)
{
    struct predict_request request = arguments->request;
    struct err err = {0};
    struct text ignored;
    text_init(&ignored);
    bool is_needed =
        predict_from_spec(spec, &request, &ignored, &err) && request.system.capacity_per_s <= 0;
    text_release(&ignored);
    arguments->is_capacity_open = is_needed;
    for (uint32_t i = 0; i < arguments->given_count; i++) {
        is_needed = is_needed && arguments->given[i].key != KEY_CAPACITY;
    }
    uint32_t load = 0;
    while (is_needed && spec->loads[load].is_trigger) {
        load++;
    }
    if (is_needed && !capacity_measure(spec, load, &spec->loads[load].capacity_per_1000s, &err)) {
        text_printf(notes, "  - %s\n", err.text);
    }
}

static int read_scenario(struct arguments *arguments, struct text *notes)
{
    struct opened opened;
    struct plan_options plan = {.sets = shared_options.sets, .set_count = shared_options.set_count};
    int status = open_plan(&opened, arguments->words[0], &plan);
    if (status != EXIT_HELD) {
        return status;
    }
    if (opened.plan.cell_count > 1) {
        text_printf(notes, "  - the first of %u configurations is used: %s\n",
                    opened.plan.cell_count, opened.plan.cells[0].label);
    }
    measure_capacity(arguments, &opened.plan.cells[0].spec, notes);
    struct err err = {0};
    if (!predict_from_spec(&opened.plan.cells[0].spec, &arguments->request, notes, &err)) {
        status = fail(&err);
    }
    if (status == EXIT_HELD && arguments->is_simulated) {
        arguments->opened = opened;
        arguments->is_open = true;
    } else {
        close_plan(&opened);
    }
    return status;
}

/* What is run is the scenario, so the numbers of the system must be the scenario's. */
static bool check_simulated(const struct arguments *arguments, struct err *err)
{
    for (uint32_t i = 0; i < arguments->given_count && arguments->word_count > 0; i++) {
        int key = arguments->given[i].key;
        bool is_of_run =
            key == KEY_LOAD || key == KEY_TRIGGER || key == KEY_FACTOR || key == KEY_DURATION;
        bool is_of_server =
            key == KEY_CAPACITY || key == KEY_SERVERS || key == KEY_SERVICE || key == KEY_QUEUE;
        if (!is_of_run && !(is_of_server && arguments->is_capacity_open)) {
            return err_input(
                err, MISTAKE_CONFLICTING_OPTIONS,
                "with a scenario, --simulate accepts only --load, --trigger, --factor "
                "and --duration (and --capacity if the model has no service time); use "
                "--set to change other values");
        }
    }
    return predict_system_is_valid(&arguments->request.system) ||
           err_input(err, MISTAKE_UNSUPPORTED_SIMULATION,
                     "--simulate needs a prediction to compare with, but the theory does not cover "
                     "this system");
}

static int simulate(struct arguments *arguments, struct text *text)
{
    struct err err = {0};
    if (!check_simulated(arguments, &err)) {
        return fail(&err);
    }
    struct opened *opened = arguments->is_open ? &arguments->opened : NULL;
    arguments->is_open = false;
    bool is_done = predict_simulate(opened, &arguments->request, arguments->seeds, text, &err);
    return is_done ? EXIT_HELD : fail(&err);
}

static int predict(struct arguments *arguments, struct text *text, struct text *notes)
{
    struct err err = {0};
    if (arguments->law != NULL) {
        bool is_fine = predict_law(arguments->law, arguments->words, arguments->word_count,
                                   arguments->is_simulated, text, &err);
        return is_fine ? EXIT_HELD : fail(&err);
    }
    if (arguments->word_count > 0) {
        int status = read_scenario(arguments, notes);
        if (status != EXIT_HELD) {
            return status;
        }
    }
    if (!read_given(arguments, &err) || !complete(arguments, &err)) {
        fputs(text_of(notes), stderr);
        return fail(&err);
    }
    predict_text_add(text, &arguments->request);
    if (arguments->is_simulated) {
        int status = simulate(arguments, text);
        if (status != EXIT_HELD) {
            return status;
        }
    }
    if (text_of(notes)[0] != '\0') {
        text_printf(text, "\nassumptions about the scenario\n%s", text_of(notes));
    }
    return EXIT_HELD;
}

int cmd_predict(int argc, char **argv)
{
    static const struct argp argp = {
        options, parse, "[SCENARIO | KEY=VALUE...]", doc, scenario_options, NULL, NULL};
    struct arguments arguments = {
        .request = {.system = {.servers = 1, .budget = -1}, .trigger = {.load_factor = 1}},
        .seeds = 5};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct text text;
    struct text notes;
    text_init(&text);
    text_init(&notes);
    int status = predict(&arguments, &text, &notes);
    if (status == EXIT_HELD) {
        fputs(text_of(&text), stdout);
    }
    if (arguments.is_open) {
        close_plan(&arguments.opened);
    }
    text_release(&text);
    text_release(&notes);
    return status;
}
