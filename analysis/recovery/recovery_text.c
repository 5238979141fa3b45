/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names and explains what did not recover (recovery_review.h). */
#include "analysis/recovery/recovery_review.h"

#include "sim/spec/cluster.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/node_names.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/part.h"

#include <inttypes.h>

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

/* The caller answers for a silent hop, and the callee for failed requests. */
struct recovery_subject recovery_subject_of(const struct run_spec *spec,
                                            const struct recovery_finding *finding)
{
    const struct request_flow *flow = finding->flow;
    struct recovery_subject subject = {.kind = PART_UNTESTED_LOAD};
    if (flow->role == FLOW_HOP) {
        const struct spec_group *group = &spec->groups[flow->caller];
        const bool has_caller = finding->is_silent && finding->filter.label == FLOW_NODE;
        const struct spec_group *caller =
            spec_part_of(group, has_caller ? finding->filter.value : group->first);
        const struct spec_group *callee = &spec->groups[flow->callee];
        const struct spec_group *service =
            finding->is_silent && spec_is_service_part(spec, caller)
                ? caller
                : spec_part_of(callee, finding->is_silent ? callee->first : finding->filter.value);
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

void recovery_name(const struct run_spec *spec, const struct recovery_finding *finding,
                   struct text *text)
{
    const struct request_flow *flow = finding->flow;
    const struct flow_filter filter = finding->filter;
    char node[SPEC_NODE_NAME_SIZE];
    if (flow->role == FLOW_HOP) {
        text_printf(text, "%s from %s", finding->is_silent ? "the traffic" : "requests",
                    finding->is_silent && filter.label == FLOW_NODE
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
    if (filter.label == FLOW_NODE && !finding->is_silent) {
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
    if (finding->is_reduced) {
        recovery_name(spec, finding, text);
        text_printf(text, " had only %" PRId64 " messages from %s to %s, against %" PRId64 " %s",
                    answer->outage.good, from, until, answer->outage.judged, reference);
        return;
    }
    if (finding->is_silent) {
        recovery_name(spec, finding, text);
        text_printf(text, "%s stopped at %s and had not resumed at %s, although it was steady %s",
                    finding->is_partial ? ", apart from keep-alives or other commands," : "", from,
                    until, reference);
        return;
    }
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
    add_figures(spec, finding, text);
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
