/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each query looks for the active faults, so an injection has no state to set or to revert.
 * Overlapping faults apply in the scenario's order. Delays add up, and the first error or random
 * answer stays. */
#include "sim/fault/dns.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/fault/process.h"
#include "sim/spec/dns.h"

void strike_lookups(struct fault_process *, struct node *)
{
}

static bool matches(const struct fault_process *process, const char *name)
{
    const struct spec_fault *fault = process->fault;
    bool is_match = fault->pattern_count == 0;
    for (uint32_t i = 0; i < fault->pattern_count && !is_match; i++) {
        is_match = dns_zone_matches(process->set->world->dns, fault->patterns[i], name);
    }
    return is_match;
}

static void replace(struct dns_answer *answer, ns_rcode rcode)
{
    answer->rcode = rcode;
    answer->count = 0;
    answer->is_injected = true;
}

static bool fail(struct fault_process *process, const struct dns_question *,
                 struct dns_answer *answer)
{
    const struct spec_fault *fault = process->fault;
    static const ns_rcode rcodes[] = {[SPEC_DNS_SERVFAIL] = ns_r_servfail,
                                      [SPEC_DNS_NXDOMAIN] = ns_r_nxdomain,
                                      [SPEC_DNS_REFUSED] = ns_r_refused};
    ASSERT((uint64_t)fault->dns_rcode < ARRAY_COUNT(rcodes));
    const bool differs = !answer->is_injected && answer->rcode != rcodes[fault->dns_rcode];
    if (differs) {
        replace(answer, rcodes[fault->dns_rcode]);
    }
    return differs;
}

/* An AAAA answer becomes empty, so that the program must use the random IPv4 address. */
static bool randomize(struct fault_process *process, const struct dns_question *question,
                      struct dns_answer *answer)
{
    const uint16_t type = question->type;
    const bool was_empty = answer->rcode == ns_r_noerror && answer->count == 0;
    if (answer->is_injected || (type != ns_t_a && (type != ns_t_aaaa || was_empty))) {
        return false;
    }
    replace(answer, ns_r_noerror);
    if (type == ns_t_a) {
        const uint32_t offset = (uint32_t)rng_below(&process->what, DNS_RANDOM_COUNT);
        answer->records[answer->count++] =
            (struct dns_record){.node = SQ_NODE_NONE, .address = DNS_RANDOM_FIRST + offset};
    }
    return true;
}

static bool drop(struct fault_process *, const struct dns_question *, struct dns_answer *answer)
{
    answer->is_dropped = true;
    return true;
}

static bool slow_down(struct fault_process *process, const struct dns_question *,
                      struct dns_answer *answer)
{
    const int64_t delay_ns = dist_sample(&process->fault->delay, &process->what);
    answer->delay_ns = time_add(answer->delay_ns, delay_ns);
    return delay_ns > 0;
}

static bool make_stale(struct fault_process *process, const struct dns_question *question,
                       struct dns_answer *answer)
{
    return !answer->is_injected &&
           dns_zone_rewind(process->set->world->dns, question, process->began_ns, answer);
}

/* Returns true if the fault has changed the answer. */
static bool change(struct fault_process *process, const struct dns_question *question,
                   struct dns_answer *answer)
{
    static bool (*const changes[])(struct fault_process *, const struct dns_question *,
                                   struct dns_answer *) = {
#define FAULT_LOOKUP(action, function) [SPEC_ACTION_##action] = (function),
#include "sim/spec/fault.def"
    };
    ASSERT(process->fault->kind == SPEC_DNS_CHAOS);
    return !answer->is_dropped && changes[process->fault->action](process, question, answer);
}

void fault_change_answer(struct fault_set *set, sq_node node, const struct dns_question *question,
                         struct dns_answer *answer)
{
    for (uint32_t i = 0; i < set->count; i++) {
        struct fault_process *process = &set->processes[i];
        if (process->is_active && process->fault->kind == SPEC_DNS_CHAOS &&
            node_set_has(&process->struck, node) && matches(process, question->name)) {
            const bool is_hit = rng_chance(&process->what, process->fault->probability);
            fault_pass(process, is_hit && change(process, question, answer));
        }
    }
}
