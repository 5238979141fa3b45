/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/operator_compare.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/program.h"
#include "sim/host/program/recurring.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/program.h"

#define POLL_NS          (10 * NS_PER_MS) /* interval for polling a round's commands */
#define FIRST_BACKOFF_NS (250 * NS_PER_MS)
#define SHOWN_BYTES      60 /* bytes shown of a differing line */
#define CONTEXT_BYTES    20 /* shown bytes before the difference */

struct comparison {
    struct world *world;
    const struct spec_group *group;
    const struct node_set *lost;
    /* This round's jobs, by node of the group; NULL: the node is down. */
    struct operator_job **jobs;
    int64_t deadline_ns; /* latest start of the last round */
    int64_t backoff_ns;
    bool is_last_round;
    bool is_over;
};

static void schedule(struct comparison *comparison, int64_t time_ns,
                     void (*fire)(void *, struct sched_event *))
{
    struct sched_event *event = sched_push(&comparison->world->sched, time_ns, NULL);
    event->fire = fire;
    event->context = comparison;
}

static struct node *node_at(const struct comparison *comparison, uint32_t index)
{
    return &comparison->world->nodes[comparison->group->first + index];
}

static bool is_lost(const struct comparison *comparison, uint32_t index)
{
    return comparison->lost != NULL &&
           node_set_has(comparison->lost, comparison->group->first + index);
}

/* NULL: the command has succeeded. */
static const char *failure_of(const struct operator_job *job)
{
    return job == NULL     ? "did not run, because the node is down"
           : !job->is_done ? "did not finish"
                           : job->failure;
}

static void note_failure(const struct comparison *comparison, uint32_t index, const char *failure)
{
    struct world *world = comparison->world;
    if (comparison->lost == NULL) {
        notes_add(&world->notes, SQ_NOTE_FAILED_COMMAND, comparison->group->first + index,
                  "compare", arena_printf(&world->arena, "the command `compare` %s", failure));
    }
}

/* The part of an output's line around the byte `at`, in quotes. The line starts at `line`. */
static const char *quote(const struct operator_job *job, size_t line, size_t at)
{
    char shown[PROGRAM_ESCAPED_SIZE(SHOWN_BYTES)];
    const size_t from = at - line > CONTEXT_BYTES ? at - CONTEXT_BYTES : line;
    size_t end = at;
    while (end < job->size && job->output[end] != '\n' && end - from < SHOWN_BYTES) {
        end++;
    }
    if (line == job->size) {
        return "no such line";
    }
    program_escape(job->output + from, end - from, shown);
    return arena_printf(&job->node->world->arena, "`%s%s%s`", from > line ? "..." : "", shown,
                        end < job->size && job->output[end] != '\n' ? "..." : "");
}

static void report_difference(const struct operator_job *one, const struct operator_job *other)
{
    size_t at = 0;
    size_t line = 0;
    size_t number = 1;
    for (; at < one->size && at < other->size && one->output[at] == other->output[at]; at++) {
        if (one->output[at] == '\n') {
            line = at + 1;
            number++;
        }
    }
    struct sq_env *env = &other->node->env;
    const char *left = quote(one, line, at);
    const char *right = quote(other, line, at);
    env->trace->always(
        env, false, SPEC_AGREES_CHECK,
        arena_printf(
            &one->node->world->arena,
            "the outputs of `compare` differ in line %zu: %s has %s, "
            "%s has %s%s",
            number, one->node->env.name, left, env->name, right,
            recurring_quote(other->node->role == SQ_ROLE_LEADER ? one->node : other->node)));
}

/* A pipeline has the status of its last command, so `dump | md5sum` succeeds if `dump` fails. */
static bool is_checksum_of_nothing(const char *output)
{
    static const char *const starts[] = {
        "d41d8cd98f00b204", "da39a3ee5e6b4b0d", "e3b0c44298fc1c14", /* MD5, SHA-1, SHA-256 */
        "cf83e1357eefb8bd", "786a02f742015903", "4294967295 0\n"};  /* SHA-512, BLAKE2b, cksum */
    for (uint32_t i = 0; i < ARRAY_COUNT(starts); i++) {
        if (strncmp(output, starts[i], strlen(starts[i])) == 0) {
            return output[strcspn(output, "\n")] == '\0' || strchr(output, '\n')[1] == '\0';
        }
    }
    return false;
}

/* Returns false if the round does not prove agreement, so that another round follows. */
static bool judge_round(const struct comparison *comparison)
{
    const struct operator_job *first = NULL;
    const struct operator_job *different = NULL;
    bool has_failure = false;
    uint32_t members = 0;
    for (uint32_t i = 0; i < comparison->group->count; i++) {
        const struct operator_job *job = comparison->jobs[i];
        if (!node_is_member(node_at(comparison, i)) || is_lost(comparison, i)) {
            continue;
        }
        members++;
        if (failure_of(job) != NULL) {
            has_failure = true;
            if (comparison->is_last_round) {
                note_failure(comparison, i, failure_of(job));
            }
        } else if (first == NULL) {
            first = job;
        } else if (different == NULL && (job->size != first->size ||
                                         memcmp(job->output, first->output, job->size) != 0)) {
            different = job;
        }
    }
    if (different != NULL && comparison->is_last_round) {
        report_difference(first, different);
    }
    if (has_failure || different != NULL) {
        return comparison->is_last_round;
    }
    if (first == NULL || members == 1) {
        note_failure(comparison, 0, "needs at least two nodes to compare");
    } else if (strspn(first->output, " \t\r\n") == first->size) {
        note_failure(comparison, 0, "printed nothing on any node");
    } else if (is_checksum_of_nothing(first->output)) {
        note_failure(comparison, 0, "printed the checksum of empty input on all nodes");
    } else {
        first->node->env.trace->always(&first->node->env, true, SPEC_AGREES_CHECK, NULL);
    }
    return true;
}

static void start_round(void *context, struct sched_event *event);

static void poll_round(void *context, struct sched_event *)
{
    struct comparison *comparison = context;
    const int64_t now_ns = world_now(comparison->world);
    for (uint32_t i = 0; i < comparison->group->count; i++) {
        if (comparison->jobs[i] != NULL && operator_job_is_running(comparison->jobs[i])) {
            schedule(comparison, now_ns + POLL_NS, poll_round);
            return;
        }
    }
    comparison->is_last_round |= now_ns > comparison->deadline_ns;
    comparison->is_over = judge_round(comparison);
    if (!comparison->is_over) {
        const int64_t next_ns = time_add(now_ns, comparison->backoff_ns);
        comparison->backoff_ns = time_add(comparison->backoff_ns, comparison->backoff_ns);
        schedule(comparison, next_ns < comparison->deadline_ns ? next_ns : comparison->deadline_ns,
                 start_round);
    }
}

static void start_round(void *context, struct sched_event *event)
{
    struct comparison *comparison = context;
    comparison->is_last_round = world_now(comparison->world) >= comparison->deadline_ns;
    for (uint32_t i = 0; i < comparison->group->count; i++) {
        struct node *node = node_at(comparison, i);
        comparison->jobs[i] = node->state == NODE_UP && !is_lost(comparison, i)
                                  ? operator_run(node, NULL, NULL)
                                  : NULL;
    }
    poll_round(comparison, event);
}

struct comparison *comparison_new(struct world *world, const struct spec_group *group,
                                  const struct node_set *lost)
{
    const int64_t start_ns = max_i64(world_now(world), world->limit_ns);
    struct comparison *comparison = arena_alloc(&world->arena, sizeof(*comparison));
    *comparison = (struct comparison){
        .world = world,
        .group = group,
        .lost = lost != NULL ? arena_memdup(&world->arena, lost, sizeof(*lost)) : NULL,
        .jobs = arena_alloc_array(&world->arena, group->count, sizeof(struct operator_job *)),
        .deadline_ns = time_add(start_ns, spec_program_of(group)->command_timeout_ns),
        .backoff_ns = FIRST_BACKOFF_NS};
    schedule(comparison, start_ns, start_round);
    return comparison;
}

bool comparison_is_over(const struct comparison *comparison)
{
    return comparison->is_over;
}

void comparison_give_up(struct comparison *comparison)
{
    if (!comparison->is_over) {
        note_failure(comparison, 0, "did not finish before the end of the run");
        comparison->is_over = true;
    }
}
