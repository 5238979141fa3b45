/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Chaos Mesh manifests (api/v1alpha1). A fault starts when its manifest is applied, which
 * is BEGIN_NS here. A Schedule becomes 'every'. A Workflow is traversed from its entry, through its
 * serial and parallel steps. A step's deadline also ends its children (deadline_reconciler.go). */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/import/tools/chaos_fault.h"

#include <stdlib.h>
#include <string.h>

#define BEGIN_NS       (10 * NS_PER_S)
#define TIME_MAX_NS    (NS_PER_S * 86400 * 365)
#define STEPS_MAX      1000
#define STEPS_DEEP     16
#define INJECTIONS_MIN 3 /* of a schedule, within the run */

bool chaos_mesh_fits(const struct yaml_node *document)
{
    static const char group[] = "chaos-mesh.org/";
    return strncmp(import_peek(document, "apiVersion"), group, sizeof(group) - 1) == 0;
}

/* ------------------------------------------------------------------------------- schedules */

/* The interval in seconds of "SECOND MINUTE HOUR * * *", or 0 if it varies. Single values come
 * first, then at most one step such as "* /5" without the space, then only "*". */
static int64_t cron_interval(char *const *fields)
{
    static const int64_t units[] = {1, 60, 3600, 86400};
    int64_t interval = 0;
    for (uint32_t i = 0; i < 6; i++) {
        const char *field = fields[i];
        const size_t digits = strspn(field, "0123456789");
        const char *slash = field + (*field == '*' ? 1 : digits);
        const bool is_any = strcmp(field, "*") == 0 || strcmp(field, "?") == 0;
        if (interval > 0 || i >= 3) {
            interval = interval > 0 ? interval : units[3];
            if (!is_any && strcmp(field, "*/1") != 0) {
                return 0;
            }
        } else if (is_any || *slash == '/') {
            char *end = NULL;
            const int64_t step = is_any ? 1 : strtol(slash + 1, &end, 10);
            if (step <= 0 || units[i + 1] / units[i] % step != 0 || (end != NULL && *end != '\0') ||
                strtol(field, NULL, 10) >= step) {
                return 0;
            }
            interval = step * units[i];
        } else if (field[digits] != '\0') {
            return 0;
        }
    }
    return interval;
}

/* With six fields the first is the second (StandardCronParser in schedule_types.go). 0: the
 * schedule has no fixed interval. */
static int64_t interval_of(struct import *import, const char *text)
{
    static const struct {
        const char *word;
        int64_t s;
    } words[] = {{"@hourly", 3600}, {"@daily", 86400}, {"@midnight", 86400}, {"@weekly", 604800}};
    int64_t ns = 0;
    if (strncmp(text, "CRON_TZ=", 8) == 0 || strncmp(text, "TZ=", 3) == 0) {
        text += strcspn(text, " ");
        text += strspn(text, " ");
    }
    if (strncmp(text, "@every ", 7) == 0) {
        return units_duration(text + 7, &ns, NULL) && ns > 0 && ns < TIME_MAX_NS ? ns : 0;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strcmp(text, words[i].word) == 0) {
            return words[i].s * NS_PER_S;
        }
    }
    char *fields[8] = {arena_strdup(import->arena, "0")};
    char *rest = arena_strdup(import->arena, text);
    uint32_t count = 0;
    while (rest != NULL && count + 1 < ARRAY_COUNT(fields)) {
        fields[count + 1] = strsep(&rest, " \t");
        count += *fields[count + 1] != '\0' ? 1 : 0;
    }
    return count == 5 || count == 6 ? cron_interval(fields + count - 5) * NS_PER_S : 0;
}

static void read_cron(struct import *import, const struct yaml_node *node, struct chaos_time *time)
{
    time->cron = import_value(import, node, IMPORT_TEXT);
    time->every_ns = time->cron == NULL ? 0 : interval_of(import, time->cron);
    if (time->cron != NULL && time->every_ns == 0) {
        import_miss(import, node, "'%s' has no fixed interval, so the fault is injected once",
                    time->cron);
    }
    if (time->until_ns == CHAOS_NEVER) {
        import_until(import, time->at_ns + INJECTIONS_MIN * time->every_ns);
    }
}

/* The spec of a Schedule, or of a step that is one. */
static void read_schedule(struct import *import, const struct yaml_node *spec,
                          struct chaos_time time)
{
    const struct yaml_node *policy = import_find(spec, "concurrencyPolicy");
    const char *type = import_value(import, import_find(spec, "type"), IMPORT_TEXT);
    import_ignore(import, spec, "historyLimit|startingDeadlineSeconds");
    if (import_choice(import, policy, "Forbid|Allow") == 1) {
        import_miss(import, policy,
                    "Allow: in squall, a fault starts again only after it has ended");
    }
    read_cron(import, import_find(spec, "schedule"), &time);
    if (type != NULL && import_find(spec, type) != NULL) {
        chaos_fault_read(import, type, import_find(spec, type), &time);
    } else {
        import_miss(import, spec, "the schedule has no spec for its type");
    }
}

/* ------------------------------------------------------------------------------- workflows */

struct workflow {
    struct import *import;
    const struct yaml_node *templates;
    uint32_t steps;
    uint32_t depth;
};

static const struct yaml_node *template_named(const struct workflow *workflow, const char *name)
{
    for (uint32_t i = 0; name != NULL && i < import_length(workflow->templates); i++) {
        const struct yaml_node *template = workflow->templates->items[i];
        if (*name != '\0' && strcmp(import_peek(template, "name"), name) == 0) {
            (void)import_value(workflow->import, import_find(template, "name"), IMPORT_TEXT);
            return template;
        }
    }
    return NULL;
}

static int64_t read_step(struct workflow *workflow, const struct yaml_node *name,
                         struct chaos_time time);

/* Returns the end of the last child. */
static int64_t read_children(struct workflow *workflow, const struct yaml_node *template,
                             struct chaos_time time, bool is_serial)
{
    const struct yaml_node *children = import_list(workflow->import, template, "children");
    int64_t end_ns = time.at_ns;
    workflow->depth++;
    for (uint32_t i = 0; i < import_length(children); i++) {
        time.at_ns = is_serial ? end_ns : time.at_ns;
        const int64_t child_ns = read_step(workflow, children->items[i], time);
        end_ns = child_ns > end_ns ? child_ns : end_ns;
    }
    workflow->depth--;
    return end_ns;
}

/* Returns the end of the step, or CHAOS_NEVER. A fault or a pause lasts until a deadline. */
static int64_t read_template(struct workflow *workflow, const struct yaml_node *template,
                             struct chaos_time time)
{
    struct import *import = workflow->import;
    const char *type = import_value(import, import_find(template, "templateType"), IMPORT_TEXT);
    type = type == NULL ? "" : type;
    const struct yaml_node *spec = import_find(template, type);
    if (strcmp(type, "Serial") == 0 || strcmp(type, "Parallel") == 0) {
        return read_children(workflow, template, time, *type == 'S');
    }
    if (strcmp(type, "Schedule") == 0 && spec != NULL) {
        read_schedule(import, spec, time);
    } else if (strstr(type, "Chaos") != NULL && spec != NULL) {
        chaos_fault_read(import, type, spec, &time);
    } else if (strcmp(type, "Suspend") != 0) {
        import_miss(import, template,
                    "squall does not run a step '%s', and assumes that it takes "
                    "no time",
                    type);
        return time.at_ns;
    }
    return time.until_ns;
}

static int64_t read_step(struct workflow *workflow, const struct yaml_node *name,
                         struct chaos_time time)
{
    struct import *import = workflow->import;
    const char *text = import_value(import, name, IMPORT_TEXT);
    if (time.at_ns >= time.until_ns || time.at_ns > TIME_MAX_NS) {
        import_miss(import, name, "the step '%s' never starts, because %s",
                    text == NULL ? "" : text,
                    time.until_ns == CHAOS_NEVER ? "an earlier step has no deadline"
                                                 : "a deadline has passed");
        return time.at_ns;
    }
    const struct yaml_node *template = template_named(workflow, text);
    if (template == NULL || workflow->depth > STEPS_DEEP || ++workflow->steps > STEPS_MAX) {
        import_miss(import, name, "%s",
                    template == NULL ? "no template has this name" : "there are too many steps");
        return time.at_ns;
    }
    const int64_t own_ns =
        import_number(import, import_find(template, "deadline"), IMPORT_DURATION);
    if (own_ns >= 0 && time.at_ns + own_ns < time.until_ns) {
        time.until_ns = time.at_ns + own_ns;
    }
    time.name = text;
    const int64_t end_ns = read_template(workflow, template, time);
    import_note(import, "The step '%s' (deadline: %s) runs from %s until %s.", text,
                own_ns < 0 ? "none" : import_format_ns(import, own_ns),
                import_format_ns(import, time.at_ns),
                end_ns == CHAOS_NEVER ? "the end of the run" : import_format_ns(import, end_ns));
    import_until(import, end_ns == CHAOS_NEVER ? time.at_ns : end_ns);
    return end_ns;
}

/* ------------------------------------------------------------------------------- manifests */

static void read_manifest(struct import *import, const struct yaml_node *document)
{
    const struct yaml_node *spec = import_find(document, "spec");
    const struct yaml_node *metadata = import_find(document, "metadata");
    if (spec == NULL || !chaos_mesh_fits(document)) {
        import_miss(import, document, "a manifest of the kind '%s'", import_peek(document, "kind"));
        return;
    }
    const char *kind = import_value(import, import_find(document, "kind"), IMPORT_TEXT);
    struct chaos_time time = {
        .name = import_peek(metadata, "name"), .at_ns = BEGIN_NS, .until_ns = CHAOS_NEVER};
    if (kind == NULL) {
        import_miss(import, spec, "the manifest has no 'kind'");
    } else if (strcmp(kind, "Schedule") == 0) {
        read_schedule(import, spec, time);
    } else if (strcmp(kind, "Workflow") == 0) {
        struct workflow workflow = {import, import_list(import, spec, "templates"), 0, 0};
        time.is_in_workflow = true;
        (void)read_step(&workflow, import_find(spec, "entry"), time);
        for (uint32_t i = 0; i < import_length(workflow.templates); i++) {
            const struct yaml_node *template = workflow.templates->items[i];
            if (!account_is_used(&import->account, import_find(template, "name"))) {
                import_miss(import, template, "the template '%s' never runs",
                            import_peek(template, "name"));
            }
        }
    } else { /* Chaos Mesh 1 had the schedule in the spec */
        read_cron(import, import_find(import_find(spec, "scheduler"), "cron"), &time);
        chaos_fault_read(import, kind, spec, &time);
    }
    import_ignore(import, document, "apiVersion|status");
    import_ignore(import, metadata, "name|namespace|labels|generateName");
}

void chaos_mesh_read(struct import *import, const struct yaml_node *documents)
{
    for (uint32_t i = 0; i < documents->count; i++) {
        read_manifest(import, documents->items[i]);
    }
}
