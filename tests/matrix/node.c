/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A single program that keeps its data in memory and breaks as breakage.h describes. It speaks
 * Maelstrom's protocol or `protocol: client`, whichever its input has:
 *     matrix-node WORKLOAD BREAKAGE ONSET_MS
 * WORKLOAD is squall's name of the workload. It decides whether a read returns a value or a list.
 */
#include "breakage.h"

#include "../../sim/base/json.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define ROWS_MAX         256
#define LIST_MAX         256
#define WORDS_MAX        (BREAKAGE_STEPS_MAX * (LIST_MAX + 2))
#define SECOND           INT64_C(1000000000)
#define SLOW_ERRORS_FROM (3 * SECOND) /* after the load has ended */

/* A register or a counter is a list of at most one value. */
struct row {
    uint64_t key;
    uint64_t count;
    uint64_t values[LIST_MAX];
    uint64_t poll_end;   /* the offset after the last poll; 0: that poll was empty */
    uint64_t poll_reads; /* breakage.reads before that poll */
};

struct node {
    const char *workload;
    struct breakage breakage;
    uint64_t last_id;
    uint32_t row_count;
    struct row rows[ROWS_MAX];
};

static void require(bool condition, const char *message)
{
    if (!condition) {
        fprintf(stderr, "matrix-node: %s\n", message);
        exit(1);
    }
}

/* ---------------------------------------------------------------------------------------- store */

static struct row *find_row(struct node *node, uint64_t key)
{
    for (uint32_t i = 0; i < node->row_count; i++) {
        if (node->rows[i].key == key) {
            return &node->rows[i];
        }
    }
    require(node->row_count < ROWS_MAX, "too many keys");
    node->rows[node->row_count].key = key;
    return &node->rows[node->row_count++];
}

/* Writes the number of results to `results`, and the results after it. */
static enum sq_status run_step(struct node *node, const struct sq_step *step, uint64_t *results)
{
    struct row *row = find_row(node, step->key);
    results[0] = 0;
    if (step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST) {
        for (uint64_t i = step->value; i < row->count; i++) {
            results[++results[0]] = row->values[i];
        }
    } else if (step->kind == SQ_STEP_ID) {
        results[++results[0]] = ++node->last_id;
    } else if (step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_INCLUDE) {
        for (uint64_t i = 0; i < row->count && step->kind == SQ_STEP_INCLUDE; i++) {
            if (row->values[i] == step->value) {
                return SQ_OK;
            }
        }
        require(row->count < LIST_MAX, "a list is too long");
        results[++results[0]] = row->count;
        row->values[row->count++] = step->value;
    } else if (step->kind == SQ_STEP_COMPARE && row->values[0] != step->other) {
        return SQ_E_PRECONDITION;
    } else {
        row->values[0] = step->value + (step->kind == SQ_STEP_ADD ? row->values[0] : 0);
        row->count = 1;
    }
    return SQ_OK;
}

/* Only a compare-and-set can fail, and it is never part of a longer transaction. */
static enum sq_status run(struct node *node, const struct transaction *request, uint64_t *results)
{
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; i < request->count; i++) {
        status = run_step(node, &request->steps[i], results);
        results += 1 + results[0];
    }
    return status;
}

/* ------------------------------------------------------------------------------------- requests */

static bool is_workload(const struct node *node, const char *name)
{
    return strcmp(node->workload, name) == 0;
}

static uint64_t number_at(const char *body, const char *key)
{
    const char *value = json_find(body, key);
    return value == NULL ? 0 : strtoull(value + (*value == '"'), NULL, 10);
}

static struct transaction parse_transaction(const struct node *node, const char *steps)
{
    const uint32_t read = is_workload(node, "rw-register") ? SQ_STEP_READ : SQ_STEP_LIST;
    struct transaction request = {.count = 0};
    for (const char *at = json_first(steps); at != NULL; at = json_next(at)) {
        const char *function = json_first(at);
        const char *key = json_next(function);
        const bool is_read = json_is(function, "r");
        require(request.count < BREAKAGE_STEPS_MAX, "a transaction is too long");
        request.steps[request.count++] = (struct sq_step){
            .kind = is_read                  ? read
                    : json_is(function, "w") ? SQ_STEP_WRITE
                                             : SQ_STEP_APPEND,
            .key = json_number(key),
            .value = is_read ? 0 : json_number(json_next(key)),
        };
    }
    return request;
}

static struct transaction parse(const struct node *node, const char *body)
{
    const char *type = json_find(body, "type");
    struct sq_step step = {.key = number_at(body, "key")};
    if (json_is(type, "txn")) {
        return parse_transaction(node, json_find(body, "txn"));
    }
    if (json_is(type, "read")) {
        step.kind = is_workload(node, "set") ? SQ_STEP_LIST : SQ_STEP_READ;
    } else if (json_is(type, "write") || json_is(type, "cas")) {
        step.kind = json_is(type, "cas") ? SQ_STEP_COMPARE : SQ_STEP_WRITE;
        step.value = number_at(body, json_is(type, "cas") ? "to" : "value");
        step.other = number_at(body, "from");
    } else if (json_is(type, "add")) {
        step.kind = is_workload(node, "set") ? SQ_STEP_INCLUDE : SQ_STEP_ADD;
        step.value = number_at(body, is_workload(node, "set") ? "element" : "delta");
    } else if (json_is(type, "send")) {
        step.kind = SQ_STEP_APPEND;
        step.value = number_at(body, "msg");
    } else if (json_is(type, "poll")) { /* "offsets":{"KEY":OFFSET} */
        const char *key = strchr(json_find(body, "offsets"), '"') + 1;
        step.kind = SQ_STEP_LIST;
        step.key = strtoull(key, NULL, 10);
        step.value = strtoull(strchr(key, ':') + 1, NULL, 10);
    } else {
        require(json_is(type, "generate"), "unknown type of request");
        step.kind = SQ_STEP_ID;
    }
    return (struct transaction){.count = 1, .steps = {step}};
}

/* ------------------------------------------------------------------------------------ responses */

static void print_value(const struct sq_step *step, const uint64_t *results)
{
    if (step->kind == SQ_STEP_LIST) {
        putchar('[');
        for (uint64_t i = 1; i <= results[0]; i++) {
            printf("%s%" PRIu64, i > 1 ? "," : "", results[i]);
        }
        putchar(']');
    } else if (step->kind == SQ_STEP_READ && results[0] == 0) {
        printf("null");
    } else {
        printf("%" PRIu64, step->kind == SQ_STEP_READ ? results[1] : step->value);
    }
}

static void print_transaction(const struct transaction *request, const uint64_t *results)
{
    putchar('[');
    for (uint32_t i = 0; i < request->count; i++, results += 1 + results[0]) {
        const struct sq_step *step = &request->steps[i];
        const char *function = step->kind == SQ_STEP_WRITE    ? "w"
                               : step->kind == SQ_STEP_APPEND ? "append"
                                                              : "r";
        printf("%s[\"%s\",%" PRIu64 ",", i > 0 ? "," : "", function, step->key);
        print_value(step, results);
        putchar(']');
    }
    putchar(']');
}

static void print_results(const struct node *node, const char *type,
                          const struct transaction *request, const uint64_t *results)
{
    const struct sq_step *step = &request->steps[0];
    if (json_is(type, "txn")) {
        printf(",\"txn\":");
        print_transaction(request, results);
    } else if (json_is(type, "read") && is_workload(node, "counter")) {
        printf(",\"value\":%" PRIu64, results[0] == 0 ? 0 : results[1]);
    } else if (json_is(type, "read")) {
        printf(",\"value\":");
        print_value(step, results);
    } else if (json_is(type, "poll")) {
        printf(",\"msgs\":{\"%" PRIu64 "\":[", step->key);
        for (uint64_t i = 0; i < results[0]; i++) {
            printf("%s[%" PRIu64 ",%" PRIu64 "]", i > 0 ? "," : "", step->value + i,
                   results[1 + i]);
        }
        printf("]}");
    } else if (json_is(type, "send") || json_is(type, "generate")) {
        printf(",\"%s\":%" PRIu64, json_is(type, "send") ? "offset" : "id", results[1]);
    }
}

/* Prints a response up to the end of its type. */
static void print_head(const char *line, enum sq_status status)
{
    static const int codes[] = {
#define STATUS_CODE(symbol, number, name, definite) number,
        SQ_STATUS_MAP(STATUS_CODE)
#undef STATUS_CODE
    };
    const char *client = json_find(line, "src");
    const char *self = json_find(line, "dest");
    const char *body = json_find(line, "body");
    const char *type = json_find(body, "type");
    printf("{\"src\":%.*s,\"dest\":%.*s,\"body\":{\"in_reply_to\":%" PRIu64, (int)json_length(self),
           self, (int)json_length(client), client, number_at(body, "msg_id"));
    if (status == SQ_OK) {
        printf(",\"type\":%.*s_ok\"", (int)json_length(type) - 1, type);
    } else {
        printf(",\"type\":\"error\",\"code\":%d", codes[status]);
    }
}

/* A read of a log polls until a poll is empty. All its polls go to the same replica. */
static struct breakage_plan plan_poll(struct node *node, sq_time now,
                                      const struct transaction *request)
{
    struct row *row = find_row(node, request->steps[0].key);
    if (row->poll_end == 0 || row->poll_end != request->steps[0].value) {
        row->poll_reads = node->breakage.reads;
        return breakage_plan(&node->breakage, now, request);
    }
    const uint64_t reads = node->breakage.reads;
    node->breakage.reads = row->poll_reads;
    const struct breakage_plan plan = breakage_plan(&node->breakage, now, request);
    node->breakage.reads = reads;
    return plan;
}

static sq_time time_in_run(void)
{
    struct timespec clock;
    clock_gettime(CLOCK_REALTIME, &clock);
    return clock.tv_sec * SECOND + clock.tv_nsec - SQ_EPOCH;
}

/* The final reads retry for a minute. Slow errors make that cheaper to simulate. */
static void delay_error(const struct breakage_plan *plan, sq_time now)
{
    if (plan->action == ACTION_RESPOND && now > SLOW_ERRORS_FROM) {
        nanosleep(&(struct timespec){.tv_nsec = SECOND / 4}, NULL);
    }
}

static void serve(struct node *node, const char *line)
{
    static uint64_t results[WORDS_MAX];
    static uint64_t patched[WORDS_MAX];
    const char *body = json_find(line, "body");
    const char *type = json_find(body, "type");
    struct transaction request = {.count = 0};
    struct breakage_plan plan = {.action = ACTION_RESPOND, .status = SQ_OK};
    if (!json_is(type, "init")) {
        const sq_time now = time_in_run();
        request = parse(node, body);
        plan = json_is(type, "poll") ? plan_poll(node, now, &request)
                                     : breakage_plan(&node->breakage, now, &request);
        delay_error(&plan, now);
    }
    if (plan.action == ACTION_IGNORE) {
        return;
    }
    const bool is_run = plan.action == ACTION_FORWARD;
    const enum sq_status status = is_run ? run(node, &plan.request, results) : plan.status;
    print_head(line, status);
    if (is_run && status == SQ_OK) {
        breakage_patch(&node->breakage, &plan, results, patched);
        print_results(node, type, &request, patched);
        if (json_is(type, "poll")) {
            const struct sq_step *poll = &request.steps[0];
            find_row(node, poll->key)->poll_end = patched[0] == 0 ? 0 : poll->value + patched[0];
        }
    }
    printf("}}\n");
    fflush(stdout);
    run(node, &plan.extra, results);
}

/* ----------------------------------------------------------------------------- protocol: client */

static struct transaction parse_operation(const struct node *node, const char *line)
{
    const char *function = json_find(line, "f");
    const char *value = json_find(line, "value");
    struct sq_step step = {.key = number_at(line, "key")};
    if (json_is(function, "txn")) {
        return parse_transaction(node, value);
    }
    if (json_is(function, "cas")) {
        step.kind = SQ_STEP_COMPARE;
        step.other = json_number(json_first(value));
        step.value = json_number(json_next(json_first(value)));
    } else {
        require(json_is(function, "read") || json_is(function, "write"), "unknown operation");
        step.kind = json_is(function, "read") ? SQ_STEP_READ : SQ_STEP_WRITE;
        step.value = json_number(value);
    }
    return (struct transaction){.count = 1, .steps = {step}};
}

static void serve_operation(struct node *node, const char *line)
{
    static const char *const errors[] = {
#define STATUS_NAME(symbol, number, name, definite) name,
        SQ_STATUS_MAP(STATUS_NAME)
#undef STATUS_NAME
    };
    static uint64_t results[WORDS_MAX];
    static uint64_t patched[WORDS_MAX];
    const sq_time now = time_in_run();
    const struct transaction request = parse_operation(node, line);
    const struct breakage_plan plan = breakage_plan(&node->breakage, now, &request);
    const bool is_run = plan.action == ACTION_FORWARD;
    delay_error(&plan, now);
    if (plan.action == ACTION_IGNORE) {
        pause(); /* like a driver without a timeout */
    }
    const enum sq_status status = is_run ? run(node, &plan.request, results) : plan.status;
    printf("{\"id\":%" PRIu64 ",\"type\":\"%s\"", number_at(line, "id"),
           status == SQ_OK ? "ok" : "fail");
    if (status != SQ_OK) {
        printf(",\"error\":\"%s\"", errors[status]);
    } else if (is_run) {
        breakage_patch(&node->breakage, &plan, results, patched);
        printf(",\"value\":");
        if (json_is(json_find(line, "f"), "txn")) {
            print_transaction(&request, patched);
        } else {
            print_value(&request.steps[0], patched);
        }
    }
    printf("}\n");
    fflush(stdout);
    run(node, &plan.extra, results);
}

int main(int argc, char **argv)
{
    static const char *const names[] = {
#define BREAKAGE(symbol, name, description) name,
#include "breakage.def"
#undef BREAKAGE
        NULL};
    static struct node node;
    static char line[4096];
    require(argc == 4, "usage: matrix-node WORKLOAD BREAKAGE ONSET_MS");
    uint32_t kind = 0;
    while (names[kind] != NULL && strcmp(names[kind], argv[2]) != 0) {
        kind++;
    }
    require(names[kind] != NULL, "unknown breakage");
    node.workload = argv[1];
    node.breakage.kind = (enum breakage_kind)kind;
    node.breakage.onset = strtoll(argv[3], NULL, 10) * 1000000;
    while (fgets(line, sizeof(line), stdin) != NULL) {
        (json_find(line, "f") != NULL ? serve_operation : serve)(&node, line);
    }
    return 0;
}
