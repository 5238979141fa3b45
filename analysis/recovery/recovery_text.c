/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names and explains what did not recover (recovery_review.h). */
#include "analysis/recovery/recovery_review.h"

#include "sim/base/order.h"
#include "sim/base/secrets.h"
#include "sim/spec/cluster.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/node_names.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/part.h"

#include <inttypes.h>

#define TOKEN_MIN 12 /* characters of a word that may be a token or an id */

static_assert(PART_NAME_SIZE == RESULT_TARGET_SIZE, "the name of a part is a subject");

/* The index for part_request_name of the finding's kind of request. */
static uint32_t part_of(const struct recovery_finding *finding)
{
    uint32_t index = 0;
    while (!flow_matches(finding->filter, vec_at(&finding->flow->requests, index))) {
        index++;
    }
    return ((struct flow_request *)vec_at(&finding->flow->requests, index))->labels[FLOW_PART];
}

/* The caller answers for missing calls, and the callee for failed requests. */
struct recovery_subject recovery_subject_of(const struct run_spec *spec,
                                            const struct recovery_finding *finding)
{
    const struct request_flow *flow = finding->flow;
    struct recovery_subject subject = {.kind = PART_UNTESTED_LOAD};
    if (flow->role == FLOW_HOP) {
        const struct spec_group *group = &spec->groups[flow->caller];
        const bool has_caller = finding->kind != NULL && finding->filter.label == FLOW_NODE;
        const struct spec_group *caller =
            spec_part_of(group, has_caller ? finding->filter.value : group->first);
        const struct spec_group *callee = &spec->groups[flow->callee];
        const struct spec_group *service =
            finding->kind != NULL && spec_is_service_part(spec, caller)
                ? caller
                : spec_part_of(callee,
                               finding->kind != NULL ? callee->first : finding->filter.value);
        subject.kind = PART_UNTESTED_SERVICE;
        result_copy_text(subject.name, sizeof(subject.name), service->name);
    } else if (finding->filter.label <= FLOW_PART && part_has_user_code(spec)) {
        subject.kind = PART_UNTESTED_REQUEST;
        part_request_name(&spec->loads[flow->caller], part_of(finding), subject.name);
    } else {
        result_copy_text(subject.name, sizeof(subject.name), spec->loads[flow->caller].name);
    }
    return subject;
}

/* A name may end inside a secret, which then has no mask. So whatever looks like one is left out.
 */
void recovery_mask_kind(const char *name, struct text *text)
{
    for (name = secrets_mask(name); *name != '\0';) {
        const size_t length = strcspn(name, CALL_SEPARATORS);
        const size_t gap = strspn(name + length, CALL_SEPARATORS);
        const bool is_token = length >= TOKEN_MIN && (strcspn(name, "0123456789") < length ||
                                                      secrets_contain(name, length));
        text_add_bytes(text, is_token ? "*" : name, is_token ? 1 : length);
        text_add_bytes(text, name + length, gap);
        name += length + gap;
    }
}

void recovery_name_kind(const struct call_kind *kind, struct text *text)
{
    const size_t push = strlen(CALL_VERB_PUSH " ");
    const bool is_push = strncmp(kind->name, CALL_VERB_PUSH " ", push) == 0;
    const bool is_request = kind->name[0] >= 'A' && kind->name[0] <= 'Z';
    if (is_push || is_request) {
        text_add(text, is_push ? "the messages on '" : "the calls '");
        recovery_mask_kind(kind->name + (is_push ? push : 0), text);
        text_add(text, "'");
    } else {
        text_add(text, "the traffic");
    }
}

void recovery_name(const struct run_spec *spec, const struct recovery_finding *finding,
                   struct text *text)
{
    const struct request_flow *flow = finding->flow;
    const struct flow_filter filter = finding->filter;
    char node[SPEC_NODE_NAME_SIZE];
    if (flow->role == FLOW_HOP) {
        if (finding->kind != NULL) {
            recovery_name_kind(finding->kind, text);
        } else {
            text_add(text, "requests");
        }
        text_printf(text, " from %s",
                    finding->kind != NULL && filter.label == FLOW_NODE
                        ? spec_node_name(spec, &spec->groups[flow->caller], filter.value, node)
                        : spec->groups[flow->caller].name);
    } else if (filter.label == FLOW_PART ||
               (filter.label == FLOW_KIND && spec->loads[flow->caller].requests != NULL)) {
        char name[PART_NAME_SIZE];
        part_request_name(&spec->loads[flow->caller], filter.value, name);
        text_printf(text, "requests '%s'", name);
    } else {
        text_printf(text, "%s of the load '%s'",
                    filter.label == FLOW_KIND     ? operation_kind_name(filter.value)
                    : flow->role == FLOW_ATTEMPTS ? "attempts"
                                                  : "requests",
                    spec->loads[flow->caller].name);
    }
    if (filter.label == FLOW_NODE && finding->kind == NULL) {
        text_printf(text, " to %s",
                    spec_node_name(spec, &spec->groups[flow->callee], filter.value, node));
    } else if (flow->role == FLOW_HOP) {
        text_printf(text, " to %s:%" PRIu32, spec->groups[flow->callee].name, flow->port);
    }
}

static const char *rounded(int64_t ns, int64_t step_ns, char out[UNITS_BYTES])
{
    return units_format_duration((ns + (step_ns / 2)) / step_ns * step_ns, out, UNITS_BYTES);
}

/* "4.0 per minute", "2.5 per second" */
static void add_rate(int64_t count, int64_t length_ns, struct text *text)
{
    const double per_s = (double)count * NS_PER_S / (double)length_ns;
    text_printf(text, per_s < 1 ? "%.1f per minute" : "%.1f per second",
                per_s < 1 ? 60 * per_s : per_s);
}

static void add_missing_calls(const struct run_spec *spec, const struct recovery_finding *finding,
                              struct text *text)
{
    const struct call_answer *calls = &finding->calls;
    const int64_t length_ns = finding->answer.until_ns - finding->answer.from_ns;
    const bool is_unparsed = calls->usual.replies < calls->usual.count;
    recovery_name(spec, finding, text);
    if (!finding->is_without_fault) {
        text_add(text, " decreased, and the run without faults could not be completed");
        return;
    }
    text_printf(text, " did not recover: in the last %" PRId64 "s that squall watched, ",
                (length_ns + (NS_PER_S / 2)) / NS_PER_S);
    if (calls->usual.count == 0) {
        text_add(text, "the caller had not renewed its subscription or blocking call");
        return;
    }
    if (calls->is_silent) {
        text_add(text, is_unparsed ? "at most keep-alives arrived" : "none succeeded");
    } else {
        add_rate(calls->own.count, length_ns, text);
        text_add(text, " succeeded");
    }
    text_add(text, is_unparsed ? ", against packets at " : ", against ");
    add_rate(calls->usual.count, length_ns, text);
    text_add(text, " without faults");
    if (finding->error[0] != '\0') {
        text_printf(text, ". The last one got %s", finding->error);
    } else if (calls->is_silent && !is_unparsed) {
        text_add(text, ". They are no longer sent, or get no reply");
    }
}

const struct call_kind *recovery_most_failed(const struct recovery_finding *finding)
{
    const struct request_flow *hop = finding->flow;
    const struct call_kind *found = NULL;
    struct call_selection failures = {.measure = CALLS_FAILED,
                                      .caller = {FLOW_WHOLE, 0},
                                      .callee = finding->filter,
                                      .from_ns = max_i64(finding->answer.from_ns, 0),
                                      .until_ns = INT64_MAX};
    int64_t most = 1;
    for (uint32_t i = CALL_ANY_KIND + 1; i < hop->kinds.count; i++) {
        failures.kind = vec_at(&hop->kinds, i);
        const int64_t count = call_pulse_of(hop, failures).count;
        found = count >= most ? failures.kind : found;
        most = max_i64(most, count);
    }
    return found;
}

static void add_failed_call(const struct recovery_finding *finding, struct text *text)
{
    const struct call_kind *found = recovery_most_failed(finding);
    if (found != NULL) {
        text_add(text, ", above all ");
        recovery_name_kind(found, text);
        text_printf(text, "%s%s", found->last_error[0] != '\0' ? " with " : "", found->last_error);
    }
}

static void add_figures(const struct run_spec *spec, const struct recovery_finding *finding,
                        struct text *text)
{
    const struct recovery_answer *answer = &finding->answer;
    const char *reference = finding->is_without_fault ? "without faults" : "before the first fault";
    char from[UNITS_BYTES];
    char until[UNITS_BYTES];
    char slow[UNITS_BYTES];
    rounded(answer->from_ns, NS_PER_S / 10, from);
    rounded(answer->until_ns, NS_PER_S / 10, until);
    text_printf(text, "%" PRId64 " of %" PRId64 " ", answer->outage.judged - answer->outage.good,
                answer->outage.judged);
    recovery_name(spec, finding, text);
    text_printf(text, " %s%s ", answer->slow_ns > 0 ? "took over " : "failed",
                answer->slow_ns > 0 ? rounded(answer->slow_ns, NS_PER_MS, slow) : "");
    if (answer->until_ns == 0) {
        text_add(text, "after the last fault");
    } else {
        text_printf(text, "from %s to %s", from,
                    answer->state == RECOVERY_LATE || answer->until_ns > spec->limit_ns
                        ? until
                        : "the end");
    }
    text_printf(text, ", against %" PRId64 " of %" PRId64 " %s",
                answer->reference.judged - answer->reference.good, answer->reference.judged,
                reference);
}

void recovery_explain(const struct run_spec *spec, const struct recovery_finding *finding,
                      struct text *text)
{
    if (finding->kind != NULL) {
        add_missing_calls(spec, finding, text);
    } else {
        add_figures(spec, finding, text);
        add_failed_call(finding, text);
    }
    text_add(text, finding->answer.until_ns > spec->limit_ns ? " (squall extended the run)" : "");
    if (finding->answer.state == RECOVERY_UNDECIDED) {
        text_add(text, finding->answer.until_ns > 0
                           ? ". Raise time.limit to see whether that lasts"
                           : ". These are too few to decide, so send more of them");
    }
}

void recovery_describe_lag(const struct run_spec *spec, const struct recovery_finding *finding,
                           struct result_lag *lag)
{
    const struct request_flow *flow = finding->flow;
    struct text text;
    text_init(&text);
    if (finding->answer.slow_ns > 0) {
        text_add(&text, "latency");
    } else if (finding->filter.label == FLOW_KIND && spec->loads[flow->caller].requests == NULL) {
        text_add(&text, operation_kind_name(finding->filter.value));
    } else if (finding->filter.label != FLOW_WHOLE || flow->role != FLOW_LOAD) {
        recovery_name(spec, finding, &text);
    }
    result_copy_text(lag->name, sizeof(lag->name), text_of(&text));
    text_clear(&text);
    recovery_explain(spec, finding, &text);
    result_copy_text(lag->text, sizeof(lag->text), text_of(&text));
    text_release(&text);
}
