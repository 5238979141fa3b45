/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A repair changes the timing of the recovery, and with it all later crashes. So the search first
 * looks for the shortest run with the same symptom, by ending the faults at an earlier crash.
 *
 * It then takes the incidents from the latest to the earliest. One rerun repairs a whole
 * incident. If that cures the symptom, bisection finds the shortest prefix of its operations that
 * does, and the last operation of that prefix is tested alone.
 *
 * A cure does not yet make an operation the cause. A recovery that drops the last record is cured
 * by any later record. So something must have relied on the operation: the acknowledgement, or a
 * later change of the disk. Otherwise, losing it equals a slightly earlier crash, which the program
 * must survive. Only a partial write then counts, and only if its absence cures the symptom too. */
#include "sim/worker/story/disk_cause.h"

#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/worker/fork_point.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/run/seed_run.h"

#include <stdlib.h>
#include <string.h>

#define INCIDENTS_MAX   8
#define INTERRUPTED_MAX 6

struct search {
    const struct seed_request *telling;
    const struct symptom *symptom;
    const struct disk_survey *survey;
    struct disk_causes *causes;
    struct survey_repair repair;
    struct vec items; /* const struct survey_damage *: those of one incident, in order of calls */
    struct disk_cause suspect; /* the latest that no rerun could decide */
    bool has_rival;            /* such a suspect may explain the symptom */
    uint32_t reruns_max;
    int64_t cpu_ns;
    /* The repairs of one incident share the run up to its first damage. */
    struct fork_point point;
    struct disk_survey paused;
    int64_t paused_ns; /* 0: no run is paused */
    struct vec bytes;  /* from a twin */
    bool avoids_forks; /* one has failed */
};

/* What a twin returns. */
struct verdict_of_repair {
    enum symptom_outcome outcome;
    int64_t cpu_ns;
};

static const struct survey_damage *item_at(const struct search *search, uint32_t index)
{
    return *(const struct survey_damage **)vec_at(&search->items, index);
}

static bool may_rerun(struct search *search)
{
    const bool may =
        search->causes->reruns < search->reruns_max && search->cpu_ns < DISK_CAUSE_CPU_S * NS_PER_S;
    search->causes->is_incomplete |= !may;
    return may;
}

/* `repair` may be NULL. */
static void begin(struct search *search, const struct survey_repair *repair, uint32_t cut,
                  struct disk_survey *survey)
{
    seed_run_begin(search->telling);
    disk_survey_begin(survey, search->telling->runner->world, repair);
    survey->cut = cut;
}

static void end(struct search *search, struct disk_survey *survey, struct run_result *result)
{
    world_run(search->telling->runner->world,
              survey->repair == NULL ? INT64_MAX : symptom_until_ns(search->symptom), UINT64_MAX);
    disk_survey_end(survey);
    seed_run_end(search->telling, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

static void unpause(struct search *search)
{
    if (search->point.is_open) {
        fork_point_close(&search->point);
        disk_survey_end(&search->paused);
        disk_survey_release(&search->paused);
    }
    search->paused_ns = 0;
}

/* Begins and ends the survey. */
static void run(struct search *search, const struct survey_repair *repair, uint32_t cut,
                struct disk_survey *survey, struct run_result *result)
{
    const int64_t started_ns = real_cpu_ns();
    unpause(search);
    begin(search, repair, cut, survey);
    end(search, survey, result);
    search->causes->reruns++;
    search->cpu_ns += real_cpu_ns() - started_ns + search->telling->runner->world->programs_cpu_ns;
}

static void pause_before(struct search *search, int64_t at_ns)
{
    struct world *world = search->telling->runner->world;
    const int64_t started_ns = real_cpu_ns();
    unpause(search);
    begin(search, &search->repair, search->survey->cut, &search->paused);
    if (world_run(world, at_ns - 1, UINT64_MAX) != WORLD_RUNNING ||
        !fork_point_open(&search->point, world)) {
        disk_survey_end(&search->paused);
        disk_survey_release(&search->paused);
    }
    rerun_stop(search->telling); /* only twins continue it */
    search->paused_ns = at_ns;
    search->cpu_ns += real_cpu_ns() - started_ns + world->programs_cpu_ns;
}

static void end_in_twin(void *context, uint32_t, struct run_result *result)
{
    struct search *search = context;
    struct world *world = search->telling->runner->world;
    const int64_t started_ns = real_cpu_ns() + world->programs_cpu_ns;
    rerun_resume_in_twin(search->telling);
    end(search, &search->paused, result);
    const struct verdict_of_repair verdict = {
        symptom_compare(search->symptom, &search->paused, result),
        real_cpu_ns() + world->programs_cpu_ns - started_ns};
    vec_append_all(&search->bytes, &verdict, sizeof(verdict));
    rerun_end_in_twin(search->telling);
}

/* False: the rerun must start from its beginning. A reverted call may precede any damage. */
static bool run_in_twin(struct search *search, struct run_result *result,
                        enum symptom_outcome *outcome)
{
    struct runner *runner = search->telling->runner;
    int64_t at_ns = search->repair.reverted == SURVEY_NONE ? INT64_MAX : 0;
    for (uint32_t i = 0; i < search->items.count; i++) {
        at_ns = min_i64(at_ns, item_at(search, i)->at_ns);
    }
    const bool saves_half = at_ns > search->telling->spec->limit_ns / 2 && at_ns < INT64_MAX;
    if (!saves_half || cpu_recording_is_preemptive()) {
        return false;
    }
    if (at_ns != search->paused_ns) {
        pause_before(search, at_ns);
    }
    runner_charge(runner, runner->purpose);
    vec_clear(&search->bytes);
    const struct fork_job job = {.go_on = end_in_twin,
                                 .context = search,
                                 .cpu_limit_ns = search->telling->spec->cpu_limit_ns,
                                 .bytes = &search->bytes,
                                 .account = &runner->account};
    struct verdict_of_repair verdict;
    if (!fork_point_run(&search->point, job, result) || search->bytes.count != sizeof(verdict)) {
        search->avoids_forks = true;
        return false;
    }
    memcpy(&verdict, search->bytes.items, sizeof(verdict));
    search->causes->reruns++;
    search->cpu_ns += verdict.cpu_ns;
    *outcome = verdict.outcome;
    return true;
}

/* Runs with search->repair, and then clears it. */
static enum symptom_outcome run_repaired(struct search *search)
{
    enum symptom_outcome outcome = SYMPTOM_UNTESTED;
    struct run_result result;
    result_init(&result);
    if (may_rerun(search) && (search->avoids_forks || !run_in_twin(search, &result, &outcome))) {
        struct disk_survey survey;
        result_clear(&result);
        run(search, &search->repair, search->survey->cut, &survey, &result);
        outcome = symptom_compare(search->symptom, &survey, &result);
        disk_survey_release(&survey);
    }
    result_release(&result);
    map_clear(&search->repair.remedies);
    search->repair.reverted = SURVEY_NONE;
    return outcome;
}

/* ---------------------------------------------------------------------------------- shortening */

void disk_causes_release(struct disk_causes *causes)
{
    if (causes->shortened != NULL) {
        disk_survey_release(causes->shortened);
        free(causes->shortened);
        causes->shortened = NULL;
    }
}

/* Ends the faults at that mark. If the symptom remains, that run replaces the original. */
static bool try_cut(struct search *search, const struct symptom *original, uint32_t cut)
{
    struct disk_survey *survey = malloc(sizeof(*survey));
    struct run_result result;
    struct symptom symptom;
    ASSERT(survey != NULL);
    result_init(&result);
    run(search, NULL, cut, survey, &result);
    const bool remains = symptom_find_again(original, survey, &result, &symptom);
    result_release(&result);
    if (remains) {
        disk_causes_release(search->causes);
        search->causes->shortened = survey;
        search->causes->symptom = symptom;
    } else {
        disk_survey_release(survey);
        free(survey);
    }
    return remains;
}

/* Bisects the crashes for the first one after which the symptom shows. Even a single crash is
 * worth it, because the final reads are retried until a slower recovery has ended. */
static void shorten(struct search *search, const struct symptom *original)
{
    struct vec cuts;
    vec_init(&cuts, sizeof(uint32_t), SURVEY_CALLS_MAX);
    for (uint32_t cut = 1; original->kind != SYMPTOM_ANOMALY && cut <= original->mark_count;
         cut++) {
        const struct survey_mark *mark = vec_at(&original->survey->marks, cut - 1);
        if (survey_is_end(mark->what) && mark->at_ns > max_i64(original->acknowledged_ns, 0)) {
            vec_append(&cuts, &cut);
        }
    }
    uint32_t passing = 0;
    uint32_t failing = cuts.count + 1; /* the original run */
    while (failing - passing > 1 && may_rerun(search)) {
        const uint32_t middle = passing + (failing - passing) / 2;
        const bool remains = try_cut(search, original, *(uint32_t *)vec_at(&cuts, middle - 1));
        passing = remains ? passing : middle;
        failing = remains ? middle : failing;
    }
    vec_release(&cuts);
}

/* ------------------------------------------------------------------------------------- blame */

static bool is_in_fatal_life(const struct search *search, const struct survey_damage *damage)
{
    const struct symptom *symptom = search->symptom;
    return symptom->kind == SYMPTOM_DEATH && !survey_is_power(damage) &&
           damage->call.node == symptom->violation->node && damage->life == symptom->life;
}

static bool has_file_name(const struct result_violation *violation, const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;
    /* A bare number, as PostgreSQL gives its tables, occurs in any message. */
    const bool is_number = name[strspn(name, "0123456789")] == '\0';
    return !is_number && strstr(violation->message, name) != NULL;
}

static bool is_named_at_death(const struct search *search, const struct survey_damage *damage)
{
    const struct result_violation *violation = search->symptom->violation;
    const struct survey_call *call = &damage->call;
    return search->symptom->kind == SYMPTOM_DEATH && call->node == violation->node &&
           (has_file_name(violation, call->path) ||
            (call->path_to != NULL && has_file_name(violation, call->path_to)));
}

static int64_t begin_ns(const struct search *search, const struct survey_damage *damage)
{
    const struct vec *calls = &search->survey->calls;
    return damage->call.first < calls->count
               ? ((const struct survey_call *)vec_at(calls, damage->call.first))->at_ns
               : damage->call.at_ns;
}

/* An acknowledgement relies on earlier operations, but not on those of a process that had ended
 * before the write was invoked. */
static bool backs_acknowledgement(const struct search *search, const struct survey_damage *damage)
{
    const struct symptom *symptom = search->symptom;
    for (uint32_t i = 0; i < symptom->mark_count; i++) {
        const struct survey_mark *mark = vec_at(&search->survey->marks, i);
        if (mark->node == damage->call.node && mark->life == damage->life &&
            survey_is_end(mark->what) && mark->at_ns < symptom->invoked_ns) {
            return false;
        }
    }
    return begin_ns(search, damage) <= symptom->acknowledged_ns;
}

/* A program that stops at a failed sync has not ignored it. If it had already built on the writes
 * of that sync, the failure has only exposed that it synced them too late. */
static bool find_exposed(const struct search *search, const struct survey_damage *damage,
                         struct survey_damage *exposed)
{
    if (damage->fate != SURVEY_FAILED || damage->call.operation != SURVEY_FSYNC ||
        damage->call.first == damage->index || is_in_fatal_life(search, damage) ||
        survey_find_successor(search->survey, damage) != NULL) {
        return false;
    }
    *exposed = (struct survey_damage){
        .call = *(struct survey_call *)vec_at(&search->survey->calls, damage->call.first),
        .index = damage->call.first,
        .call_count = damage->index + 1,
        .life = damage->life,
        .fate = SURVEY_UNDONE,
        .at_ns = damage->at_ns,
        .is_exposed = true};
    const struct survey_call *successor = survey_find_successor(search->survey, exposed);
    return successor != NULL && successor->operation != SURVEY_WRITE;
}

static bool was_relied_on(const struct search *search, const struct survey_damage *damage)
{
    struct survey_damage exposed;
    return damage->fate == SURVEY_CORRUPTED || find_exposed(search, damage, &exposed) ||
           is_in_fatal_life(search, damage) || backs_acknowledgement(search, damage) ||
           survey_find_successor(search->survey, damage) != NULL;
}

/* May it have left a part of a write on the disk? */
static bool is_partial(const struct survey_damage *damage)
{
    return damage->index != SURVEY_NONE && (damage->fate == SURVEY_TORN || damage->call.cut > 0 ||
                                            damage->call.first != damage->index);
}

static bool may_be_cause(const struct search *search, const struct survey_damage *damage)
{
    return is_partial(damage) || was_relied_on(search, damage);
}

/* A failed write or sync keeps failing where that suffices, so that the program takes the same
 * path. */
static bool must_succeed(const struct search *search, const struct survey_damage *damage)
{
    const enum survey_operation operation = damage->call.operation;
    if (damage->fate != SURVEY_FAILED || is_in_fatal_life(search, damage)) {
        return damage->fate == SURVEY_FAILED;
    }
    return operation == SURVEY_WRITE
               ? survey_find_successor(search->survey, damage) != NULL
               : operation != SURVEY_FSYNC && operation != SURVEY_FSYNC_DIRECTORY;
}

/* -------------------------------------------------------------------------------- experiments */

static void add_remedy(struct search *search, const struct survey_damage *damage)
{
    map_put(&search->repair.remedies, damage->key,
            must_succeed(search, damage) ? SURVEY_SUCCEED : SURVEY_SPARE);
}

static enum symptom_outcome try_prefix(struct search *search, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        add_remedy(search, item_at(search, i));
    }
    return run_repaired(search);
}

/* A change of a name needs the earlier ones of its disk. Returns how many these are. */
static uint32_t add_alone(struct search *search, uint32_t index)
{
    const struct survey_damage *damage = item_at(search, index);
    const bool is_name = survey_is_power(damage) && survey_changes_name(damage->call.operation);
    uint32_t count = 0;
    for (uint32_t i = 0; is_name && i < index; i++) {
        const struct survey_damage *earlier = item_at(search, i);
        if (earlier->call.disk == damage->call.disk &&
            survey_changes_name(earlier->call.operation)) {
            add_remedy(search, earlier);
            count++;
        }
    }
    add_remedy(search, damage);
    return count;
}

static enum symptom_outcome try_reverted(struct search *search, const struct survey_damage *damage)
{
    search->repair.reverted = damage->call.first;
    search->repair.life = damage->life;
    return run_repaired(search);
}

/* The first `count` operations cure the symptom. */
static struct disk_cause narrow(struct search *search, uint32_t count)
{
    uint32_t failing = 0;
    enum symptom_outcome before = SYMPTOM_PERSISTS;
    while (count - failing > 1 && before != SYMPTOM_UNTESTED) {
        const uint32_t middle = failing + (count - failing) / 2;
        const enum symptom_outcome outcome = try_prefix(search, middle);
        count = outcome == SYMPTOM_CURED ? middle : count;
        failing = outcome == SYMPTOM_CURED ? failing : middle;
        before = outcome == SYMPTOM_CURED ? before : outcome;
    }
    struct disk_cause cause = {.damage = item_at(search, count - 1),
                               .outcome = before == SYMPTOM_PERSISTS ? SYMPTOM_CURED : before,
                               .companions = count - 1};
    if (count > 1) {
        const uint32_t companions = add_alone(search, count - 1);
        /* With companions, only the shorter prefix shows that the operation itself is needed. */
        if (run_repaired(search) == SYMPTOM_CURED &&
            (companions == 0 || before == SYMPTOM_PERSISTS)) {
            cause.outcome = SYMPTOM_CURED;
            cause.companions = companions;
        }
    }
    if (cause.outcome == SYMPTOM_CURED && !was_relied_on(search, cause.damage)) {
        cause.outcome =
            is_partial(cause.damage) ? try_reverted(search, cause.damage) : SYMPTOM_PERSISTS;
    }
    return cause;
}

/* The last operation during the lost write, else the last rename, else the last operation. */
static uint32_t guess(const struct search *search, uint32_t count)
{
    const struct symptom *symptom = search->symptom;
    for (uint32_t i = count; i > 0; i--) {
        if (is_named_at_death(search, item_at(search, i - 1))) {
            return i - 1;
        }
    }
    uint32_t best = count - 1;
    for (uint32_t i = count; i > 0; i--) {
        const struct survey_call *call = &item_at(search, i - 1)->call;
        if (symptom->write_count > 0 && call->at_ns >= symptom->invoked_ns &&
            call->at_ns <= symptom->acknowledged_ns) {
            best = item_at(search, best)->call.operation == SURVEY_RENAME ? best : i - 1;
            break;
        }
        best = call->operation == SURVEY_RENAME ? i - 1 : best;
    }
    return best;
}

static int by_call(const void *left, const void *right)
{
    const struct survey_damage *one = *(const struct survey_damage *const *)left;
    const struct survey_damage *other = *(const struct survey_damage *const *)right;
    if (one->call.at_ns != other->call.at_ns) {
        return one->call.at_ns > other->call.at_ns ? 1 : -1;
    }
    return (one->index > other->index) - (one->index < other->index);
}

/* Collects the operations of the incident. Returns the length of the prefix that may hold a cause.
 */
static uint32_t collect(struct search *search, uint32_t last)
{
    const struct survey_damage *damages = search->survey->damages.items;
    vec_clear(&search->items);
    for (uint32_t i = 0; i <= last; i++) {
        const struct survey_damage *damage = &damages[i];
        if (damage->incident == damages[last].incident && !damage->is_void) {
            vec_append(&search->items, &damage);
        }
    }
    sort_stable(search->items.items, search->items.count, search->items.item_size, by_call);
    uint32_t count = search->items.count;
    while (count > 0 && !may_be_cause(search, item_at(search, count - 1))) {
        count--;
    }
    return count;
}

static struct disk_cause test_incident(struct search *search, uint32_t count)
{
    const enum symptom_outcome outcome = try_prefix(search, count);
    const uint32_t guessed = guess(search, count);
    struct disk_cause cause = {.damage = item_at(search, guessed), .outcome = outcome};
    if (outcome == SYMPTOM_CURED) {
        cause = narrow(search, count);
        cause.is_incident_confirmed = true;
    } else if (outcome == SYMPTOM_DIVERGED && count > 1 && was_relied_on(search, cause.damage)) {
        /* A smaller repair disturbs the run less. */
        const bool is_alone = add_alone(search, guessed) == 0;
        cause.outcome = run_repaired(search) == SYMPTOM_CURED && is_alone ? SYMPTOM_CURED : outcome;
    }
    cause.others = search->items.count - 1;
    cause.has_succeeded = must_succeed(search, cause.damage);
    return cause;
}

static bool is_before_symptom(const struct search *search, const struct survey_damage *damage)
{
    return damage->at_ns <= search->symptom->at_ns &&
           !(damage->fate == SURVEY_INTERRUPTED && is_in_fatal_life(search, damage));
}

/* The shortening has shown that the write was still readable after earlier power losses. */
static bool is_rival(const struct search *search, const struct survey_damage *damage)
{
    const struct disk_survey *survey = search->survey;
    const struct survey_mark *cut =
        survey->cut > 0 ? vec_at(&survey->marks, survey->cut - 1) : NULL;
    return damage->fate != SURVEY_INTERRUPTED && damage->at_ns >= search->symptom->invoked_ns &&
           (cut == NULL || !survey_is_power(damage) || damage->at_ns == cut->at_ns);
}

/* A power loss undoes many harmless operations. The time of a lost write singles one out, but for
 * a death only a rerun or the program's own message does. */
static bool has_evidence(const struct search *search, const struct disk_cause *cause)
{
    return search->symptom->kind != SYMPTOM_DEATH || cause->is_incident_confirmed ||
           is_in_fatal_life(search, cause->damage) || is_named_at_death(search, cause->damage);
}

/* Returns true if the cause is confirmed. */
static bool note(struct search *search, const struct disk_cause *cause)
{
    search->causes->ruled_out += cause->outcome == SYMPTOM_PERSISTS ? 1 : 0;
    search->has_rival |= cause->outcome == SYMPTOM_DIVERGED && is_rival(search, cause->damage);
    if (search->suspect.damage == NULL && has_evidence(search, cause) &&
        (cause->outcome == SYMPTOM_DIVERGED || cause->outcome == SYMPTOM_UNTESTED)) {
        search->suspect = *cause;
    }
    return cause->outcome == SYMPTOM_CURED;
}

static bool search_incidents(struct search *search, struct disk_cause *cause)
{
    struct map seen;
    bool is_found = false;
    uint32_t tested = 0;
    map_init(&seen);
    for (uint32_t i = search->survey->damages.count; i > 0 && !is_found; i--) {
        const struct survey_damage *damage = vec_at(&search->survey->damages, i - 1);
        if (damage->fate == SURVEY_INTERRUPTED || damage->is_void ||
            !is_before_symptom(search, damage) || map_find(&seen, damage->incident) != NULL) {
            continue;
        }
        if (tested == INCIDENTS_MAX) {
            search->causes->is_incomplete = true;
            break;
        }
        map_put(&seen, damage->incident, 1);
        const uint32_t count = collect(search, i - 1);
        if (count > 0) {
            tested++;
            *cause = test_incident(search, count);
            is_found = note(search, cause);
        }
    }
    map_release(&seen);
    return is_found;
}

static bool precedes(const struct survey_damage *one, const struct survey_damage *other)
{
    return one->call.node == other->call.node && one->call.life == other->call.life &&
           other->index != SURVEY_NONE && one->index < other->index;
}

static bool is_in_last_ended_life(const struct search *search, const struct survey_damage *damage)
{
    for (uint32_t i = search->symptom->mark_count; i > 0; i--) {
        const struct survey_mark *mark = vec_at(&search->survey->marks, i - 1);
        if (mark->node == damage->call.node && survey_is_end(mark->what)) {
            return mark->life == damage->life;
        }
    }
    return false;
}

/* A program may destroy data itself, before the replacement is durable. That is the cause only if
 * no damage came first: a log may be truncated once the snapshot has been written without error.
 * Any old copy of the data would cure the symptom, so no other suspect may remain. */
static bool is_worth_reverting(const struct search *search, const struct survey_damage *damage,
                               const struct disk_cause *found)
{
    const struct symptom *symptom = search->symptom;
    if (damage->fate != SURVEY_INTERRUPTED || !is_before_symptom(search, damage) ||
        damage->call.at_ns < symptom->invoked_ns || !is_in_last_ended_life(search, damage)) {
        return false;
    }
    if (damage->call.operation == SURVEY_CREATE && (symptom->kind != SYMPTOM_DEATH || found)) {
        return false;
    }
    if (damage->call.operation == SURVEY_WRITE && found != NULL) {
        return false;
    }
    return found != NULL ? precedes(damage, found->damage) : !search->has_rival;
}

static bool search_interrupted(struct search *search, const struct disk_cause *found,
                               struct disk_cause *cause)
{
    uint32_t tested = 0;
    for (uint32_t i = search->survey->damages.count; i > 0; i--) {
        const struct survey_damage *damage = vec_at(&search->survey->damages, i - 1);
        if (!is_worth_reverting(search, damage, found)) {
            continue;
        }
        if (tested++ == INTERRUPTED_MAX) {
            search->causes->is_incomplete = true;
            break;
        }
        *cause = (struct disk_cause){.damage = damage, .outcome = try_reverted(search, damage)};
        if (note(search, cause)) {
            return true;
        }
    }
    return false;
}

/* Most failures have nothing to do with the disk, and should cost no rerun. */
static bool has_candidate(const struct search *search)
{
    const struct symptom *symptom = search->symptom;
    for (uint32_t i = search->survey->damages.count; i > 0; i--) {
        const struct survey_damage *damage = vec_at(&search->survey->damages, i - 1);
        const bool is_candidate =
            damage->fate != SURVEY_INTERRUPTED
                ? !damage->is_void && may_be_cause(search, damage)
                : damage->call.at_ns >= symptom->invoked_ns &&
                      (damage->call.operation != SURVEY_CREATE || symptom->kind == SYMPTOM_DEATH);
        if (is_candidate && is_before_symptom(search, damage)) {
            return true;
        }
    }
    return false;
}

void disk_causes_find(const struct seed_request *telling, const struct symptom *symptom,
                      uint32_t reruns_max, struct disk_causes *causes)
{
    struct search search = {.telling = telling,
                            .symptom = &causes->symptom,
                            .causes = causes,
                            .reruns_max = reruns_max,
                            .repair = {.reverted = SURVEY_NONE}};
    struct disk_cause damaged;
    *causes = (struct disk_causes){.symptom = *symptom, .is_incomplete = symptom->survey->is_full};
    search.survey = symptom->survey;
    if (symptom->survey->is_full || !has_candidate(&search)) {
        return;
    }
    shorten(&search, symptom);
    search.survey = causes->symptom.survey;
    search.repair.original = search.survey;
    map_init(&search.repair.remedies);
    vec_init(&search.items, sizeof(const struct survey_damage *), SURVEY_CALLS_MAX);
    vec_init(&search.bytes, 1, sizeof(struct verdict_of_repair));
    const bool is_found = search_incidents(&search, &damaged);
    causes->count = search_interrupted(&search, is_found ? &damaged : NULL, &causes->items[0]);
    if (is_found) {
        causes->items[causes->count++] = damaged;
    } else if (causes->count == 0 && search.suspect.damage != NULL) {
        causes->items[causes->count++] = search.suspect;
    }
    struct disk_cause *last = &causes->items[causes->count > 0 ? causes->count - 1 : 0];
    if (causes->count > 0 && find_exposed(&search, last->damage, &causes->exposed)) {
        last->damage = &causes->exposed;
    }
    unpause(&search);
    vec_release(&search.bytes);
    vec_release(&search.items);
    map_release(&search.repair.remedies);
}
