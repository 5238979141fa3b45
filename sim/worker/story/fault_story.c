/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The story is that of the shortest failing rerun. No later fault disturbs its events, and the
 * output of its check names only the data that the guilty fault has damaged. */
#include "sim/worker/story/fault_story.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/quote_mark.h"
#include "sim/base/signature.h"
#include "sim/base/units.h"
#include "sim/host/program/program.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/story/role_lines.h"
#include "sim/worker/story/scene.h"
#include "sim/worker/story/surroundings.h"
#include "sim/worker/story/disk_cause_text.h"

#include <string.h>

#define BEFORE_NS        (30 * NS_PER_S) /* earlier requests are not recorded */
#define OUTPUT_LINES_MAX 65536
#define OUTPUT_LINE_SIZE 180
#define SUSPECTS_SHOWN   12
#define CHECK_LINES_MAX  4
#define COMMAND_MAX      80 /* bytes of a command that a reader can take in */
#define CHECKS_NS        NS_PER_S

struct recording {
    struct trace_sink sink;
    const struct guilt *guilt;
    struct exchanges exchanges;
    struct surroundings surroundings;
    struct story output;
    struct story checks; /* the output of the checks' commands */
    struct disk_survey disks;
    char step[OUTPUT_LINE_SIZE]; /* at which the guilty fault began */
};

static void keep_step(struct recording *recording, const struct sq_fault_event *fault)
{
    const struct result_fault *guilty = guilt_fault(recording->guilt);
    if (guilty != NULL && fault->step != NULL && fault->start == guilty->start_ns &&
        strcmp(fault->name, guilty->name) == 0) {
        message_text_excerpt(recording->step, sizeof(recording->step), fault->step);
    }
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct recording *recording = CONTAINER_OF(sink, struct recording, sink);
    const struct world *world = recording->exchanges.world;
    char line[OUTPUT_LINE_SIZE] = "log: ";
    const size_t start = strlen(line);
    if (record->kind == TRACE_FAULT && subject != NULL) {
        keep_step(recording, subject);
    }
    if (record->kind != TRACE_LOG || record->word != TRACE_OUTPUT || subject == NULL ||
        world->trace.is_starting || record->time_ns < recording->exchanges.from_ns ||
        record->time_ns > recording->exchanges.until_ns ||
        recording->output.events.count == OUTPUT_LINES_MAX) {
        return;
    }
    const bool is_check = failure_trace_is_check_line(world->spec, subject);
    struct story *lines = is_check ? &recording->checks : &recording->output;
    message_text_excerpt(line + start, sizeof(line) - start, subject);
    if (line[start] != '\0' && lines->events.count < OUTPUT_LINES_MAX) {
        struct story_event *event = story_add(lines, STORY_NOTE, record->node, record->time_ns);
        event->start_order = event->end_order = world->trace.count;
        story_set_text(lines, event, is_check ? line + start : line);
    }
}

/* Also gives the story its lanes, and the lines in which programs announce their roles. */
static void record(struct recording *recording, struct guilt *guilt, struct story *story)
{
    const struct focus focus = {.until_ns = guilt->violation.time_ns};
    struct role_lines roles;
    const struct seed_request *run = guilt->run;
    const struct result_fault *fault = guilt_fault(guilt);
    struct world *world = run->runner->world;
    *recording = (struct recording){.sink = {.on_record = on_record}, .guilt = guilt};
    rerun_begin(run);
    guilt_shorten(guilt);
    story_init(&recording->output);
    story_init(&recording->checks);
    surroundings_add_lanes(world, &recording->output);
    surroundings_add_lanes(world, &recording->checks);
    surroundings_add_lanes(world, story);
    if (guilt->is_command) {
        role_lines_begin(&roles, world, &focus);
    }
    surroundings_begin(&recording->surroundings, world);
    exchanges_begin(&recording->exchanges, world);
    disk_survey_begin(&recording->disks, world, NULL);
    trace_sink_add(&world->trace, &recording->sink);
    recording->exchanges.has_contents = true;
    recording->exchanges.from_ns = fault != NULL ? fault->start_ns - BEFORE_NS : 0;
    recording->exchanges.until_ns = guilt->violation.time_ns;
    recording->surroundings.until_ns = guilt->violation.time_ns;
    world_run(world, INT64_MAX, UINT64_MAX);
    trace_sink_remove(&world->trace, &recording->sink);
    if (guilt->is_command) {
        role_lines_end_unknown(&roles, story);
    }
    disk_survey_end(&recording->disks);
    exchanges_end(&recording->exchanges);
    surroundings_end(&recording->surroundings);
    fault_set_veto(world->faults, NULL);
    rerun_stop(run);
}

static bool is_event_of(const struct surroundings *surroundings, const struct story_event *event,
                        const struct result_fault *fault)
{
    if (event->kind != STORY_FAULT || event->start_ns != fault->start_ns) {
        return false;
    }
    const uint64_t *name = vec_at(&surroundings->names, (uint32_t)event->value);
    return *name == hash_text(fault->name);
}

/* Adds the events of a suspect. The guilty one sets the time and the targets of the scene. */
static void write_suspect(const struct recording *recording, const struct result_fault *fault,
                          struct scene *scene, struct story *story)
{
    const struct story *all = &recording->surroundings.all;
    for (uint32_t i = 0; i < all->events.count; i++) {
        struct story_event event = *story_at(all, i);
        if (!is_event_of(&recording->surroundings, &event, fault)) {
            continue;
        }
        if (fault == guilt_fault(recording->guilt)) {
            event.is_lost = recording->guilt->verdict == GUILT_CONFIRMED;
            scene->start_ns = event.start_ns;
            scene->end_ns = min_i64(scene->end_ns, event.end_ns);
            scene->order = min_u64(scene->order, event.start_order);
            node_set_join(&scene->targets,
                          vec_at(&recording->surroundings.targets, (uint32_t)event.value));
        }
        story_pin(story, &event, story_text(all, &event));
    }
}

/* Shows the remaining suspects, and the faults that were needed or still active. */
static void write_faults(const struct recording *recording, struct scene *scene,
                         struct story *story)
{
    const struct guilt *guilt = recording->guilt;
    const struct result_fault *guilty = guilt_fault(guilt);
    uint32_t shown = 0;
    for (uint32_t i = guilt->failing; i-- > 0 && shown < SUSPECTS_SHOWN;) {
        const struct guilt_suspect *suspect = guilt_at(guilt, i);
        if (i + 1 >= guilt->cleared || suspect->is_needed ||
            (guilty != NULL && suspect->fault->end_ns >= guilty->start_ns)) {
            write_suspect(recording, suspect->fault, scene, story);
            shown++;
        }
    }
    story->left_out[STORY_FAULT] = guilt->failing - shown;
}

static const char *complaint_of(const struct guilt *guilt)
{
    const char *message = guilt->violation.message;
    const char *output = strstr(message, PROGRAM_QUOTE_MARK);
    if (output == NULL) {
        return guilt->is_command ? "" : message;
    }
    return output + strspn(output, "\n |");
}

/* Shows the failed command, and what the checks printed on other nodes at that time. */
static void write_checks(const struct recording *recording, struct story *story)
{
    const struct result_violation *violation = &recording->guilt->violation;
    const struct run_spec *spec = recording->guilt->run->spec;
    const struct story *checks = &recording->checks;
    for (uint32_t i = 0, count = 0; i < checks->events.count && count < CHECK_LINES_MAX; i++) {
        const struct story_event *line = story_at(checks, i);
        const char *text = story_text(checks, line);
        if (line->start_ns >= violation->time_ns - CHECKS_NS && line->who != violation->node &&
            !text_glob("[*] started", text)) {
            story_pin(story, line, text);
            count++;
        }
    }
    for (uint32_t i = 0; i < spec->check_count && violation->node < spec->node_count; i++) {
        if (spec->checks[i].command != NULL &&
            strcmp(spec->checks[i].name, violation->check) == 0) {
            const char *command = spec->checks[i].command->text;
            const uint64_t order = recording->exchanges.world->trace.count;
            char text[OUTPUT_LINE_SIZE] = "fails the command of the check";
            if (strlen(command) <= COMMAND_MAX && strchr(command, '\n') == NULL) {
                (void)snprintf(text, sizeof(text), "fails the command: %s", command);
            }
            story_pin(story,
                      &(struct story_event){.kind = STORY_NOTE,
                                            .relevance = STORY_PROOF,
                                            .who = violation->node,
                                            .whom = STORY_NOBODY,
                                            .operation = STORY_NOBODY,
                                            .start_ns = violation->time_ns,
                                            .end_ns = violation->time_ns,
                                            .start_order = order,
                                            .end_order = order},
                      text);
        }
    }
}

static void write_finding(const struct guilt *guilt, struct story *story)
{
    char complaint[OUTPUT_LINE_SIZE];
    char text[RESULT_WORDS_SIZE];
    message_text_excerpt(complaint, sizeof(complaint), complaint_of(guilt));
    (void)snprintf(text, sizeof(text), "%s%s%s", guilt->violation.check,
                   complaint[0] != '\0' ? ": " : "", complaint);
    struct story_event *event =
        story_add(story, STORY_FINDING, STORY_NOBODY, guilt->violation.time_ns);
    event->is_pinned = true;
    event->start_order = event->end_order = guilt->run->runner->world->trace.count + 1;
    story_set_text(story, event, text);
}

static void explain_reruns(const struct guilt *guilt, const struct scene *scene,
                           struct story *story)
{
    char when[UNITS_BYTES];
    if (guilt->failing < guilt->suspects.count) {
        text_printf(&story->preface,
                    "The events are those of a rerun in which no fault starts from %s on. Its "
                    "values can differ from the original failure.\n",
                    units_format_instant(guilt_at(guilt, guilt->failing)->fault->start_ns, when,
                                         sizeof(when)));
    }
    if (guilt->verdict == GUILT_CONFIRMED) {
        scene_explain_instead(scene, &guilt->instead, &story->explanation);
    }
}

void fault_story_make(struct guilt *guilt, struct story *story)
{
    struct recording recording;
    struct story whole;
    struct scene scene = {.exchanges = &recording.exchanges,
                          .output = &recording.output,
                          .end_ns = guilt->violation.time_ns,
                          .order = UINT64_MAX,
                          .complaint = complaint_of(guilt)};
    story_init(&whole);
    record(&recording, guilt, &whole);
    write_faults(&recording, &scene, &whole);
    scene_choose(&scene);
    surroundings_write_nodes(&recording.surroundings,
                             &(struct surroundings_subject){.from_ns = scene.start_ns,
                                                            .until_ns = guilt->violation.time_ns,
                                                            .nodes = scene.actors},
                             &whole);
    scene_write(&scene, &whole);
    if (guilt_fault(guilt) != NULL) {
        disk_calls_add_to_story(&recording.disks, scene.start_ns, &whole);
    }
    if (guilt->is_command) {
        write_checks(&recording, &whole);
    }
    write_finding(guilt, &whole);
    guilt_explain(guilt, recording.step, &whole.explanation);
    explain_reruns(guilt, &scene, &whole);
    story_choose(&whole, 0, story);
    story_release(&whole);
    story_release(&recording.output);
    story_release(&recording.checks);
    disk_survey_release(&recording.disks);
    surroundings_release(&recording.surroundings);
    exchanges_release(&recording.exchanges);
}
