/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports Chaos Mesh manifests (api/v1alpha1). A fault starts when its manifest is applied, which
 * is BEGIN_NS here. A Schedule becomes 'every'. A Workflow is traversed from its entry, through its
 * serial and parallel steps, and each fault gets the start time of its step.
 *
 * Pod labels are ignored, but pod names are mapped to nodes. The pods of a StatefulSet count from
 * 0, so "etcd-0" is n1. */
#include "sim/import/kinds.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/import/chaos_fault.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BEGIN_NS     (10 * NS_PER_S)
#define STEPS_MAX    1000
#define STEPS_DEEP   16
#define STRIKES_SEEN 3 /* of a schedule, within the run */

static const char group[] = "chaos-mesh.org/";

bool chaos_mesh_is(const struct yaml_node *document)
{
    const struct yaml_node *version = import_find(document, "apiVersion");
    if (version != NULL && version->kind == YAML_SCALAR) {
        return strncmp(version->text, group, sizeof(group) - 1) == 0;
    }
    const struct yaml_node *items = import_find(document, "items");
    return items != NULL && items->count > 0 && chaos_mesh_is(items->items[0]);
}

/* ------------------------------------------------------------------------------- schedules */

/* "@every 2m", "@hourly", or the five fields of cron as far as they mean one interval; 0: they do
 * not. */
static int64_t interval_of(const char *text)
{
    static const struct {
        const char *word;
        int64_t s;
    } words[] = {{"@hourly", 3600}, {"@daily", 86400}, {"@midnight", 86400}, {"@weekly", 604800}};
    int64_t ns = 0;
    if (strncmp(text, "@every ", 7) == 0) {
        return units_duration(text + 7, &ns, NULL) ? ns : 0;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strcmp(text, words[i].word) == 0) {
            return words[i].s * NS_PER_S;
        }
    }
    char fields[5][12];
    if (sscanf(text, "%11s %11s %11s %11s %11s", fields[0], fields[1], fields[2], fields[3],
               fields[4]) != 5 ||
        strcmp(fields[2], "*") != 0 || strcmp(fields[3], "*") != 0 || strcmp(fields[4], "*") != 0) {
        return 0;
    }
    const bool is_minute = strcmp(fields[1], "*") == 0;
    const char *field = fields[is_minute ? 0 : 1];
    const int64_t unit_s = is_minute ? 60 : 3600;
    const int64_t most = is_minute ? 60 : 24;
    if (!is_minute && fields[0][strspn(fields[0], "0123456789")] != '\0') {
        return 0;
    }
    if (strcmp(field, "*") == 0) {
        return unit_s * NS_PER_S;
    }
    if (strncmp(field, "*/", 2) == 0) {
        const int64_t step = strtol(field + 2, NULL, 10);
        return step > 0 && most % step == 0 ? step * unit_s * NS_PER_S : 0;
    }
    return field[strspn(field, "0123456789")] == '\0' ? most * unit_s * NS_PER_S : 0;
}

/* The spec of a Schedule, or of a step that is one. */
static void read_schedule(struct import *import, const struct yaml_node *spec,
                          struct chaos_time time)
{
    import_skip(import, spec, "historyLimit|startingDeadlineSeconds");
    const struct yaml_node *policy = import_take(import, spec, "concurrencyPolicy");
    if (policy != NULL && policy->kind == YAML_SCALAR && strcmp(policy->text, "Allow") == 0) {
        import_miss(import, policy,
                    "concurrencyPolicy Allow: a fault does not start again until it has ended");
    }
    const struct yaml_node *when = import_take(import, spec, "schedule");
    const struct yaml_node *type = import_take(import, spec, "type");
    if (when != NULL && when->kind == YAML_SCALAR) {
        time.every_ns = interval_of(when->text);
        if (time.every_ns == 0) {
            import_miss(import, when, "schedule '%s': the fault is injected once", when->text);
        }
    }
    if (type == NULL || type->kind != YAML_SCALAR) {
        return;
    }
    const struct yaml_node *embedded = import_take(import, spec, type->text);
    if (embedded == NULL || !chaos_fault_read(import, type->text, embedded, &time)) {
        import_miss(import, type, "a schedule of %s", type->text);
    }
    import_until(import, time.at_ns + STRIKES_SEEN * time.every_ns);
}

/* ------------------------------------------------------------------------------- workflows */

struct workflow {
    struct import *import;
    const struct yaml_node *templates;
    uint32_t steps;
};

static const struct yaml_node *template_named(const struct workflow *workflow, const char *name)
{
    for (uint32_t i = 0; workflow->templates != NULL && i < workflow->templates->count; i++) {
        const struct yaml_node *template = workflow->templates->items[i];
        const struct yaml_node *own = import_find(template, "name");
        if (own != NULL && own->kind == YAML_SCALAR && strcmp(own->text, name) == 0) {
            return template;
        }
    }
    return NULL;
}

static int64_t read_step(struct workflow *workflow, const struct yaml_node *name, int64_t at_ns,
                         uint32_t depth);

/* The end of the children: each after the other, or all together. */
static int64_t read_children(struct workflow *workflow, const struct yaml_node *template,
                             int64_t at_ns, uint32_t depth)
{
    const struct yaml_node *children = import_take(workflow->import, template, "children");
    const char *type = import_take_text(workflow->import, template, "templateType");
    const bool is_serial = type != NULL && strcmp(type, "Serial") == 0;
    int64_t end_ns = at_ns;
    for (uint32_t i = 0; children != NULL && i < children->count; i++) {
        const int64_t child_ns =
            read_step(workflow, children->items[i], is_serial ? end_ns : at_ns, depth + 1);
        end_ns = child_ns > end_ns ? child_ns : end_ns;
    }
    return end_ns;
}

/* When the step is over. */
static int64_t read_step(struct workflow *workflow, const struct yaml_node *name, int64_t at_ns,
                         uint32_t depth)
{
    struct import *import = workflow->import;
    const struct yaml_node *template =
        name->kind == YAML_SCALAR ? template_named(workflow, name->text) : NULL;
    if (template == NULL || depth > STEPS_DEEP || ++workflow->steps > STEPS_MAX) {
        import_miss(import, name, "%s", template == NULL ? "no such template" : "too many steps");
        return at_ns;
    }
    const struct yaml_node *type = import_take(import, template, "templateType");
    import_skip(import, template, "name");
    const int64_t deadline_ns = import_duration(import, template, "deadline", 0);
    const char *word = type == NULL || type->kind != YAML_SCALAR ? "" : type->text;
    if (strcmp(word, "Serial") == 0 || strcmp(word, "Parallel") == 0) {
        const int64_t end_ns = read_children(workflow, template, at_ns, depth);
        return deadline_ns > 0 && end_ns > at_ns + deadline_ns ? at_ns + deadline_ns : end_ns;
    }
    struct chaos_time time = {.at_ns = at_ns, .duration_ns = deadline_ns};
    const struct yaml_node *spec = import_take(import, template, word);
    if (strcmp(word, "Schedule") == 0 && spec != NULL) {
        read_schedule(import, spec, time);
    } else if (strcmp(word, "Suspend") != 0 &&
               (spec == NULL || !chaos_fault_read(import, word, spec, &time))) {
        import_skip(import, template, word);
        import_miss(import, type == NULL ? template : type, "a step '%s'", word);
    }
    import_until(import, at_ns + deadline_ns);
    return at_ns + deadline_ns;
}

/* ------------------------------------------------------------------------------- manifests */

void chaos_mesh_read(struct import *import, const struct yaml_node *document)
{
    const struct yaml_node *items = import_take(import, document, "items");
    for (uint32_t i = 0; items != NULL && items->kind == YAML_SEQUENCE && i < items->count; i++) {
        if (import_find(items->items[i], "items") == NULL) {
            chaos_mesh_read(import, items->items[i]);
        }
    }
    const struct yaml_node *kind = import_take(import, document, "kind");
    const struct yaml_node *spec = import_take(import, document, "spec");
    if (items != NULL || kind == NULL || kind->kind != YAML_SCALAR) {
        return;
    }
    if (spec == NULL || !chaos_mesh_is(document)) {
        import_miss(import, kind, "%s", kind->text);
        return;
    }
    const struct chaos_time time = {
        .at_ns = BEGIN_NS,
        .name = import_take_text(import, import_take(import, document, "metadata"), "name")};
    if (strcmp(kind->text, "Schedule") == 0) {
        read_schedule(import, spec, time);
    } else if (strcmp(kind->text, "Workflow") == 0) {
        struct workflow workflow = {.import = import,
                                    .templates = import_take(import, spec, "templates")};
        const struct yaml_node *entry = import_take(import, spec, "entry");
        if (entry != NULL) {
            (void)read_step(&workflow, entry, BEGIN_NS, 0);
        }
    } else if (!chaos_fault_read(import, kind->text, spec, &time)) {
        import_miss(import, kind, "%s", kind->text);
        return;
    }
    import_watch(import, spec);
}
