/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of checkers, and what they have in common. */
#include "analysis/check/check.h"

#include "analysis/check/signature.h"
#include "analysis/history/anomalies.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

const struct check_row check_table[CHECK_COUNT] = {
#define CHECK(symbol, name, evidence, description) {name, &check_##symbol, evidence},
#include "analysis/check/check.def"
#undef CHECK
};

#define CHECK(symbol, name, evidence, description)                                                 \
    _Static_assert(((evidence)&EVIDENCE_COMPARISON) != 0, name " must declare its evidence");
#include "analysis/check/check.def"
#include "sim/spec/node_names.h"
#undef CHECK

void check_violate(struct check *check, const struct check_place *place, const char *format, ...)
{
    ASSERT(check != NULL);
    ASSERT(place != NULL);
    if (check->is_violated) {
        return;
    }
    check->is_violated = true;
    char message[RESULT_MESSAGE_SIZE];
    va_list arguments;
    va_start(arguments, format);
    int length = vsnprintf(message, sizeof(message), format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
    check->listener.on_violation(check->listener.context, check, place, message);
}

void check_doubt(struct check *check, const char *format, ...)
{
    ASSERT(check != NULL);
    if (check->is_unknown) {
        return;
    }
    check->is_unknown = true;
    va_list arguments;
    va_start(arguments, format);
    const int length = vsnprintf(check->why, sizeof(check->why), format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
}

void check_name_gap(struct check *check, enum gap_kind gap)
{
    check->gap = check->is_unknown ? check->gap : gap;
}

sq_time check_calm_since(const struct check_run *run, uint32_t group)
{
    const int64_t *stalled = run->faults.stalled_until_ns;
    sq_time since = run->faults.span.end_ns;
    for (sq_node node = 0; stalled != NULL && node < run->node_count; node++) {
        const bool is_meant = group == CHECK_ALL_GROUPS || run->nodes[node].group == group;
        since = is_meant && stalled[node] > since ? stalled[node] : since;
    }
    return since;
}

void check_lacks_evidence(struct check *check, const char *format, ...)
{
    char reason[RESULT_MESSAGE_SIZE];
    va_list arguments;
    va_start(arguments, format);
    const int length = vsnprintf(reason, sizeof(reason), format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
    check->lacks_evidence = check->lacks_evidence || !check->is_unknown;
    check_doubt(check, "%s%s", EVIDENCE_PREFIX, reason);
}

/* When all operations had completed, or been invoked where they never completed. */
static sq_time time_of(const struct op_history *op_history, const struct finding *finding)
{
    sq_time time = 0;
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        const struct op_history_operation *operation =
            op_history_at(op_history, finding->operations[i]);
        const sq_time own = operation->completed < 0 ? operation->invoked : operation->completed;
        time = own > time ? own : time;
    }
    return time;
}

/* The message of a check is one line: "G1c: #3 wrote 5 to key 1, which #7 saw; #7 ..." */
static void print_line(struct text *line, const struct finding *finding)
{
    text_printf(line, "%s%s", finding->anomaly == NULL ? "" : finding->anomaly,
                finding->anomaly == NULL ? "" : ": ");
    for (const char *at = text_of(&finding->text); *at != 0; at++) {
        if (*at != '\n') {
            text_add_bytes(line, at, 1);
            continue;
        }
        text_add(line, at > text_of(&finding->text) && at[-1] == ':' ? " " : "; ");
        at += strspn(at + 1, " ");
    }
}

/* An element that counts as lost may only be later than the final reads. */
static void add_wait(struct text *line, const struct check *check, const struct finding *finding)
{
    const int64_t waited_ns =
        time_of(&check->run->op_history, finding) - check->run->spec->limit_ns;
    if (finding->anomaly != NULL && strcmp(finding->anomaly, "lost") == 0 &&
        waited_ns >= NS_PER_S) {
        text_printf(line, " (%lld s after the time limit)", (long long)(waited_ns / NS_PER_S));
    }
}

static bool is_cycle(const struct finding *finding)
{
    enum anomaly anomaly = ANOMALY_G0;
    while (anomaly < ANOMALY_COUNT && finding->anomaly != NULL &&
           strcmp(finding->anomaly, anomaly_name(anomaly)) != 0) {
        anomaly++;
    }
    return finding->anomaly != NULL && anomaly < ANOMALY_COUNT;
}

/* The operations of a cycle end with the first one again, if the list has room for all of them. */
void check_conclude(struct check *check, const struct finding *finding)
{
    struct text line;
    text_init(&line);
    print_line(&line, finding);
    check->comparisons += finding->compared;
    if (finding->verdict == FINDING_VIOLATED) {
        uint32_t operations[FINDING_OPERATIONS_MAX];
        uint32_t count = finding->operation_count;
        memcpy(operations, finding->operations, sizeof(operations));
        if (count > 1 && count < FINDING_OPERATIONS_MAX && is_cycle(finding)) {
            operations[count++] = operations[0];
        }
        const struct check_place place = {.time = time_of(&check->run->op_history, finding),
                                          .event = RESULT_EVENT_NONE,
                                          .node = SQ_NODE_NONE,
                                          .operations = operations,
                                          .operation_count = count,
                                          .other_order = finding->other_order,
                                          .anomaly = finding->anomaly};
        if (finding->lost > 0 && strcmp(finding->anomaly, "lost") == 0) {
            check->lost_elements = finding->lost;
        }
        add_wait(&line, check, finding);
        check_violate(check, &place, "%s", text_of(&line));
    } else if (finding->verdict == FINDING_UNKNOWN) {
        check_doubt(check, "%s", text_of(&line));
    }
    text_release(&line);
}

bool check_has_steps(const struct run_spec *spec)
{
    bool has_steps = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_steps = has_steps || spec_load_steps(&spec->loads[i]) != 0;
    }
    return has_steps;
}

void check_look_at(struct check *check, sq_time time)
{
    sq_time *look_at = &check->run->look_at;
    *look_at = time < *look_at ? time : *look_at;
}

void check_describe_nodes(const struct run_spec *spec, struct sq_node_info *nodes,
                          char (*names)[RESULT_NAME_SIZE])
{
    ASSERT(spec->node_count <= NODE_SET_MAX);
    for (uint32_t group = 0; group < spec->group_count; group++) {
        const struct spec_group *from = &spec->groups[group];
        ASSERT(from->first + from->count <= spec->node_count);
        for (uint32_t i = 0; i < from->count; i++) {
            char *name = names[from->first + i];
            char whole[SPEC_NODE_NAME_SIZE];
            snprintf(name, RESULT_NAME_SIZE, "%.*s", RESULT_NAME_SIZE - 1,
                     spec_node_name(spec, from, from->first + i, whole));
            nodes[from->first + i] = (struct sq_node_info){.name = name,
                                                           .group = group,
                                                           .group_first = from->first,
                                                           .group_size = from->count};
        }
    }
}

const char *check_node_name(const struct check *check, sq_node node)
{
    return node < check->run->node_count ? check->run->nodes[node].name : "?";
}

void check_conclude_elements(struct check *check,
                             void (*judge)(const struct check *check, struct finding *finding))
{
    struct finding finding;
    finding_init(&finding);
    judge(check, &finding);
    if (finding.verdict == FINDING_VIOLATED && signature_names_duplicates(check->name)) {
        const bool is_duplicate = finding_is_duplicate(finding.anomaly);
        finding.compared = is_duplicate ? 0 : finding.compared;
        check_conclude(check, &finding);
        finding_release(&finding);
        finding_init(&finding);
        finding.allows_duplicates = is_duplicate;
        finding.allows_others = !is_duplicate;
        judge(check, &finding);
        if (is_duplicate || finding.verdict == FINDING_VIOLATED) {
            finding.compared = is_duplicate ? finding.compared : 0;
            check->is_violated = false;
            check_conclude(check, &finding);
        }
    } else {
        check_conclude(check, &finding);
    }
    finding_release(&finding);
}
