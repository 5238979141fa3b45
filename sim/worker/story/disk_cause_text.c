/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/story/disk_cause_text.h"

#include "sim/base/json_writer.h"
#include "sim/base/units.h"
#include "sim/host/node.h"

#include <inttypes.h>
#include <string.h>

#define FAILED_FILES_MAX 4

#define SURVEY_NAME(code, name) name,
static const char *const operation_names[] = {SURVEY_OPERATION_MAP(SURVEY_NAME)};
static const char *const fate_names[] = {SURVEY_FATE_MAP(SURVEY_NAME)};
#undef SURVEY_NAME

/* Why no sync protected an operation from a power loss. */
enum sync_state { SYNC_MISSING, SYNC_OTHER_RANGE, SYNC_IN_FLIGHT, SYNC_FAILED, SYNC_IGNORED };
static const char *const sync_names[] = {"missing", "other-range", "in-flight", "failed",
                                         "ignored"};

struct sync {
    enum sync_state state;
    int64_t at_ns;
};

static const char *node_of_damage(const struct disk_causes *causes,
                                  const struct survey_damage *damage)
{
    return causes->symptom.survey->world->nodes[damage->call.node].env.name;
}

static void add_time(struct text *out, const char *before, int64_t ns)
{
    char room[32];
    text_printf(out, "%s%s", before, units_format_instant(ns, room, sizeof(room)));
}

static const char *error_of(const struct survey_call *call)
{
#define STATUS_NAME(code, number, name, definite) name,
    static const char *const names[] = {SQ_STATUS_MAP(STATUS_NAME)};
#undef STATUS_NAME
    return names[call->status];
}

/* `directory` ends with a slash, or is "" for the root. The flat API syncs all directories. */
static bool is_parent(const char *directory, const char *path)
{
    const size_t length = strlen(directory);
    const char *slash = strncmp(directory, path, length) == 0 ? strchr(path + length, '/') : NULL;
    return strncmp(directory, path, length) == 0 && (slash == NULL || slash[1] == '\0');
}

static bool is_sync_of(const struct survey_call *sync, const struct survey_damage *damage)
{
    const struct survey_call *call = &damage->call;
    if (sync->disk != call->disk) {
        return false;
    }
    if (!survey_changes_name(call->operation)) {
        return sync->operation == SURVEY_FSYNC && sync->serial == call->serial;
    }
    return sync->operation == SURVEY_FSYNC_DIRECTORY &&
           (sync->serial == 0 || is_parent(sync->path, call->path) ||
            (call->path_to != NULL && is_parent(sync->path, call->path_to)));
}

static bool follows(const struct survey_damage *damage, uint32_t index,
                    const struct survey_call *call)
{
    return damage->index != SURVEY_NONE ? index > damage->index : call->at_ns >= damage->call.at_ns;
}

/* A sync that covers a lost operation, and has neither failed nor been ignored, was in flight. */
static struct sync find_sync(const struct disk_survey *survey, const struct survey_damage *damage)
{
    const struct survey_call *own = &damage->call;
    struct sync sync = {SYNC_MISSING, 0};
    for (uint32_t i = 0; i < damage->call_count; i++) {
        const struct survey_call *call = vec_at(&survey->calls, i);
        if (!follows(damage, i, call) || !is_sync_of(call, damage)) {
            continue;
        }
        if (call->size == 0 ||
            (call->offset <= own->offset && call->offset + call->size >= own->offset + own->size)) {
            return (struct sync){call->status != SQ_OK ? SYNC_FAILED
                                 : call->is_ignored    ? SYNC_IGNORED
                                                       : SYNC_IN_FLIGHT,
                                 call->at_ns};
        }
        sync = sync.state == SYNC_MISSING ? (struct sync){SYNC_OTHER_RANGE, call->at_ns} : sync;
    }
    return sync;
}

/* The end of the life in which the damage was done; NULL: it follows the symptom. */
static const struct survey_mark *find_end(const struct symptom *symptom,
                                          const struct survey_damage *damage)
{
    for (uint32_t i = 0; i < symptom->mark_count; i++) {
        const struct survey_mark *mark = vec_at(&symptom->survey->marks, i);
        if (mark->node == damage->call.node && mark->life == damage->life &&
            survey_is_end(mark->what)) {
            return mark;
        }
    }
    return NULL;
}

/* ----------------------------------------------------------------------------------- sentences */

/* "renamed a to b" */
static void add_action(struct text *out, const struct survey_call *call)
{
    const char *path = call->path[0] != '\0' ? call->path : "the directory";
    switch (call->operation) {
    case SURVEY_WRITE:
    case SURVEY_READ:
    case SURVEY_ALLOCATE:
        text_printf(out, "%s %" PRIu64 " bytes at offset %" PRIu64 " of %s",
                    call->operation == SURVEY_WRITE  ? "wrote"
                    : call->operation == SURVEY_READ ? "read"
                                                     : "allocated",
                    call->size, call->offset, path);
        return;
    case SURVEY_TRUNCATE:
        text_printf(out, "truncated %s from %" PRIu64 " to %" PRIu64 " bytes", path, call->size,
                    call->offset);
        return;
    case SURVEY_RENAME:
        text_printf(out, "renamed %s to %s", path, call->path_to);
        return;
    case SURVEY_CREATE:
    case SURVEY_UNLINK:
    case SURVEY_OPEN:
        text_printf(out, "%s %s",
                    call->operation == SURVEY_CREATE   ? "created"
                    : call->operation == SURVEY_UNLINK ? "unlinked"
                                                       : "opened",
                    path);
        return;
    case SURVEY_FSYNC:
    case SURVEY_FSYNC_DIRECTORY:
        text_printf(out, "called fsync on %s", path);
        return;
    }
}

static const char *noun_of(const struct survey_call *call)
{
    return call->operation == SURVEY_CREATE     ? "directory entry"
           : call->operation == SURVEY_TRUNCATE ? "truncation"
                                                : operation_names[call->operation];
}

static void add_sync(struct text *out, const struct survey_call *call, struct sync sync)
{
    const char *object = survey_changes_name(call->operation) ? "directory" : "file";
    if (sync.state == SYNC_MISSING) {
        text_printf(out, " and did not sync the %s.\n", object);
    } else if (sync.state == SYNC_OTHER_RANGE) {
        add_time(out, ". The sync at ", sync.at_ns);
        text_add(out, " covered only another range of the file, as O_DSYNC and msync do.\n");
    } else {
        text_printf(out, ". The fsync of the %s", object);
        add_time(out, " at ", sync.at_ns);
        text_add(out, sync.state == SYNC_FAILED    ? " failed.\n"
                      : sync.state == SYNC_IGNORED ? " succeeded, but the disk ignored it.\n"
                                                   : " did not complete.\n");
    }
}

static void add_power_loss(struct text *out, const struct disk_causes *causes,
                           const struct disk_cause *cause)
{
    const struct survey_damage *damage = cause->damage;
    const struct survey_call *later = survey_find_successor(causes->symptom.survey, damage);
    add_sync(out, &damage->call, find_sync(causes->symptom.survey, damage));
    add_time(out, damage->is_exposed ? "The failure at " : "The power loss at ", damage->at_ns);
    text_printf(out, " %s the %s", damage->fate == SURVEY_TORN ? "tore" : "undid",
                noun_of(&damage->call));
    if (cause->others > 0 && !damage->is_exposed) {
        text_printf(out, ", and damaged %u other operation%s", cause->others,
                    cause->others == 1 ? "" : "s");
    }
    text_add(out, ".\n");
    if (later != NULL) {
        text_printf(out, "A later change survived: %s ", node_of_damage(causes, damage));
        add_action(out, later);
        add_time(out, " at ", later->at_ns);
        text_add(out, ".\n");
    }
}

static void add_sequel(struct text *out, const struct disk_causes *causes,
                       const struct survey_damage *damage)
{
    const struct survey_call *later = survey_find_successor(causes->symptom.survey, damage);
    const struct survey_mark *end = find_end(&causes->symptom, damage);
    if (later != NULL && damage->fate != SURVEY_INTERRUPTED) {
        text_printf(out, "%s went on, and ", node_of_damage(causes, damage));
        add_action(out, later);
        add_time(out, " at ", later->at_ns);
        text_add(out, ".\n");
    }
    if (end != NULL) {
        text_printf(out, "%s %s", node_of_damage(causes, damage),
                    end->what == SQ_LIFE_POWER ? "lost power" : "went down");
        add_time(out, " at ", end->at_ns);
        text_add(out, damage->fate != SURVEY_INTERRUPTED ? ".\n"
                      : damage->call.operation == SURVEY_CREATE
                          ? " and left the file behind.\n"
                          : ", in the middle of that work.\n");
    }
}

static void add_damage(struct text *out, const struct disk_causes *causes,
                       const struct disk_cause *cause)
{
    const struct survey_damage *damage = cause->damage;
    text_printf(out, "%s ", node_of_damage(causes, damage));
    add_action(out, &damage->call);
    add_time(out, " at ", damage->call.at_ns);
    switch (damage->fate) {
    case SURVEY_UNDONE:
    case SURVEY_TORN:
        add_power_loss(out, causes, cause);
        return;
    case SURVEY_CORRUPTED:
        text_add(out, ". The disk had flipped a bit in that range.\n");
        return;
    case SURVEY_FAILED:
        text_printf(out, ". The call failed with %s%s.\n", error_of(&damage->call),
                    damage->call.operation == SURVEY_WRITE && damage->call.first != damage->index
                        ? ", after a short write had stored the first part of the data"
                        : "");
        break;
    case SURVEY_SHORT:
        text_printf(out,
                    ". The call stored only %" PRIu64 " bytes, and the rest was never written.\n",
                    damage->call.cut);
        break;
    case SURVEY_INTERRUPTED:
        text_add(out, damage->call.overwrites ? ", over older data.\n" : ".\n");
        break;
    }
    add_sequel(out, causes, damage);
}

static void add_repair(struct text *out, const struct disk_cause *cause)
{
    const struct survey_call *call = &cause->damage->call;
    switch (cause->damage->fate) {
    case SURVEY_UNDONE:
    case SURVEY_TORN:
        text_printf(out, "this %s survives", noun_of(call));
        break;
    case SURVEY_FAILED:
        text_add(out, cause->has_succeeded ? "this call succeeds" : "this call stores its data");
        break;
    case SURVEY_SHORT:
        text_add(out, "this call stores all its data");
        break;
    case SURVEY_CORRUPTED:
        text_add(out, "this bit is intact");
        break;
    case SURVEY_INTERRUPTED:
        text_add(out, call->operation == SURVEY_CREATE ? "the file is gone at the restart"
                                                       : "the old file is back at the restart");
        break;
    }
    if (cause->companions > 0) {
        text_printf(out, ", with %u earlier operation%s", cause->companions,
                    cause->companions == 1 ? "" : "s");
    }
}

static void add_evidence(struct text *out, const struct disk_causes *causes,
                         const struct disk_cause *cause)
{
    const struct symptom *symptom = &causes->symptom;
    if (cause->outcome != SYMPTOM_CURED) {
        text_add(out, cause->outcome == SYMPTOM_DIVERGED
                          ? "The rerun that repaired it took another course, and proves nothing.\n"
                      : causes->reruns > 0
                          ? "The reruns reached their limit (--reruns).\n"
                          : "No rerun has tested it. `squall replay` does that.\n");
        return;
    }
    text_add(out, "In a rerun in which ");
    add_repair(out, cause);
    if (symptom->kind == SYMPTOM_LOST_WRITE) {
        text_printf(out, ", update #%" PRIu64 " is still acknowledged and is not lost.\n",
                    symptom->writes[0].id);
    } else if (symptom->kind == SYMPTOM_DEATH) {
        text_printf(out, ", %s keeps running.\n", symptom->violation->node_name);
    } else {
        text_printf(out, ", the same writes are acknowledged and %s holds.\n",
                    symptom->violation->check);
    }
    if (causes->shortened != NULL) {
        const struct survey_mark *cut =
            vec_at(&causes->shortened->marks, causes->shortened->cut - 1);
        add_time(out, "That rerun has no faults after ", cut->at_ns);
        text_add(out, ". Without the repair, it fails as the original does.\n");
    }
}

static void add_explanation(struct text *out, const struct disk_causes *causes)
{
    for (uint32_t i = 0; i < causes->count; i++) {
        const struct disk_cause *cause = &causes->items[i];
        text_add(out, cause->outcome == SYMPTOM_CURED ? "Cause on disk, confirmed:\n"
                                                      : "Possible cause on disk, not confirmed:\n");
        add_damage(out, causes, cause);
        add_evidence(out, causes, cause);
    }
    if (causes->symptom.survey->is_full) {
        text_printf(out, "The cause on disk is unknown, because the run has over %u disk calls.\n",
                    SURVEY_CALLS_MAX);
    } else if (causes->count == 0 && causes->ruled_out > 0) {
        text_printf(out, "No cause on disk was found. Reruns ruled out %s%u incident%s.\n",
                    causes->is_incomplete ? "only the latest " : "", causes->ruled_out,
                    causes->ruled_out == 1 ? "" : "s");
    }
    if (causes->count == 0 && causes->shortened != NULL) {
        const struct survey_mark *cut =
            vec_at(&causes->shortened->marks, causes->shortened->cut - 1);
        text_printf(out, "The failure needs no fault after %s went down",
                    causes->shortened->world->nodes[cut->node].env.name);
        add_time(out, " at ", cut->at_ns);
        text_add(out, ".\n");
    }
}

static void insert_call(const struct survey_call *call, const struct text *words,
                        enum story_relevance relevance, struct story *story)
{
    const struct story_event event = {.kind = STORY_DISK,
                                      .who = call->node,
                                      .start_ns = call->at_ns,
                                      .is_lost = true,
                                      .relevance = relevance};
    story_insert(story, &event, text_of(words));
}

static void show_call(const struct survey_call *call, const char *remark, struct story *story)
{
    struct text words;
    text_init(&words);
    add_action(&words, call);
    if (call->status != SQ_OK) {
        text_printf(&words, ", which failed with %s", error_of(call));
    }
    text_add(&words, remark);
    insert_call(call, &words, STORY_CONTEXT, story);
    text_release(&words);
}

/* Shows the first failed call on each file, and a rename that then publishes the file. */
static void show_failed_calls(const struct disk_survey *survey, const struct node_set *nodes,
                              int64_t start_ns, struct story *story)
{
    const struct survey_call *failed[FAILED_FILES_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < survey->damages.count && count < FAILED_FILES_MAX; i++) {
        const struct survey_damage *damage = vec_at(&survey->damages, i);
        const struct survey_call *call = &damage->call;
        bool is_new = damage->fate == SURVEY_FAILED && damage->at_ns >= start_ns &&
                      node_set_has(nodes, call->node);
        for (uint32_t k = 0; k < count && is_new; k++) {
            is_new = failed[k]->node != call->node || strcmp(failed[k]->path, call->path) != 0;
        }
        if (!is_new) {
            continue;
        }
        failed[count++] = call;
        show_call(call, "", story);
        const struct survey_call *next = survey_find_successor(survey, damage);
        if (next != NULL && next->operation == SURVEY_RENAME &&
            strcmp(next->path, call->path) == 0) {
            show_call(next, "", story);
        }
    }
}

/* Shows a change after which its process did not get to another disk call. */
static void show_last_call(const struct disk_survey *survey, const struct survey_mark *end,
                           struct story *story)
{
    for (uint32_t i = survey->calls.count; i-- > 0;) {
        const struct survey_call *call = vec_at(&survey->calls, i);
        if (call->node == end->node && call->life == end->life) {
            const bool is_sync =
                call->operation == SURVEY_FSYNC || call->operation == SURVEY_FSYNC_DIRECTORY;
            if (!is_sync && end->at_ns - call->at_ns <= NS_PER_MS) {
                show_call(call, ", as its last disk call", story);
            }
            return;
        }
    }
}

void disk_calls_add_to_story(const struct disk_survey *survey, int64_t start_ns,
                             struct story *story)
{
    const struct node_set all = node_set_all();
    show_failed_calls(survey, &all, start_ns, story);
    for (uint32_t i = 0; i < survey->marks.count; i++) {
        const struct survey_mark *mark = vec_at(&survey->marks, i);
        if (survey_is_end(mark->what) && mark->at_ns == start_ns) {
            show_last_call(survey, mark, story);
        }
    }
}

void disk_calls_add_before(const struct disk_survey *survey,
                           const struct result_violation *violation, struct story *story)
{
    const struct node_set own = node_set_range(violation->node, 1);
    show_failed_calls(survey, &own, 0, story);
    for (uint32_t i = survey->marks.count; i-- > 0;) {
        const struct survey_mark *mark = vec_at(&survey->marks, i);
        if (survey_is_end(mark->what) && mark->node == violation->node &&
            mark->at_ns < violation->time_ns) {
            show_last_call(survey, mark, story);
            return;
        }
    }
}

void disk_causes_add_to_story(const struct disk_causes *causes, struct story *story)
{
    struct text words;
    text_init(&words);
    add_explanation(&story->explanation, causes);
    for (uint32_t i = 0; i < causes->count; i++) {
        const struct survey_damage *damage = causes->items[i].damage;
        text_clear(&words);
        text_printf(&words, "%s (%s): ",
                    causes->items[i].outcome == SYMPTOM_CURED ? "CAUSE" : "possible cause",
                    fate_names[damage->fate]);
        add_action(&words, &damage->call);
        insert_call(&damage->call, &words,
                    causes->items[i].outcome == SYMPTOM_CURED ? STORY_PROOF : STORY_CONTEXT, story);
    }
    text_release(&words);
}

/* ---------------------------------------------------------------------------------------- JSON */

static void add_json_cause(struct text *out, const struct disk_causes *causes,
                           const struct disk_cause *cause)
{
    const struct survey_damage *damage = cause->damage;
    const struct survey_call *call = &damage->call;
    struct text words;
    json_add_line(out, NULL, "{");
    json_add_bool(out, "confirmed", cause->outcome == SYMPTOM_CURED);
    json_add_string(out, "doubt",
                    cause->outcome == SYMPTOM_CURED      ? NULL
                    : cause->outcome == SYMPTOM_DIVERGED ? "diverged"
                                                         : "untested");
    json_add_string(out, "node", node_of_damage(causes, damage));
    json_add_string(out, "fate", fate_names[damage->fate]);
    json_add_string(out, "operation", operation_names[call->operation]);
    json_add_string(out, "file", call->path);
    json_add_string(out, "to", call->path_to);
    json_add_string(out, "error", call->status != SQ_OK ? error_of(call) : NULL);
    json_add_string(out, "sync",
                    survey_is_power(damage)
                        ? sync_names[find_sync(causes->symptom.survey, damage).state]
                        : NULL);
    json_add_count(out, "offset", call->offset);
    json_add_count(out, "bytes", call->size);
    json_add_integer(out, "time_ns", call->at_ns);
    json_add_integer(out, "fault_time_ns", damage->at_ns);
    text_init(&words);
    add_damage(&words, causes, cause);
    json_add_string(out, "text", text_of(&words));
    text_release(&words);
    text_add(out, "}");
}

void disk_causes_write_json(const struct disk_causes *causes, struct text *out)
{
    text_add(out, "{");
    json_add_count(out, "reruns", causes->reruns);
    json_add_count(out, "ruled_out", causes->ruled_out);
    json_add_bool(out, "complete", !causes->is_incomplete);
    json_add_string(out, "check", causes->symptom.violation->check);
    json_add_raw(out, "causes", "[");
    for (uint32_t i = 0; i < causes->count; i++) {
        add_json_cause(out, causes, &causes->items[i]);
    }
    text_add(out, "]}");
}
