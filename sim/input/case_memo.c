/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/case_memo.h"

#include "sim/base/base.h"
#include "sim/input/convert.h"
#include "sim/input/lint/effect.h"

#include <string.h>

/* The name of the case, if the settings differ from the memo's in nothing else. */
static const struct yaml_node *find_name(const struct case_memo *memo,
                                         const struct scenario_setting *settings, uint32_t count)
{
    const struct yaml_node *name = NULL;
    for (uint32_t i = 0; memo->settings != NULL && i < count; i++) {
        if (settings[i].value == memo->settings[i].value) {
            continue;
        }
        /* A later setting may have replaced the case. */
        if (strcmp(settings[i].path, OUTAGES_CASE_PATH) != 0 ||
            !yaml_is_same(convert_at(memo->tree, OUTAGES_CASE_PATH), memo->settings[i].value)) {
            return NULL;
        }
        name = settings[i].value;
    }
    return name != NULL && name->kind == YAML_SCALAR ? name : NULL;
}

static const struct yaml_node *with_case(const struct yaml_node *tree, const struct yaml_node *name,
                                         struct arena *arena)
{
    return convert_with(arena, tree, "outages",
                        convert_with(arena, yaml_find(tree, "outages"), "case", name));
}

/* The name of a case needs no quotes. */
static const char *text_with_case(const struct case_memo *memo, const char *name)
{
    static const char key[] = "\n  case: ";
    const char *text = memo->spec.canonical;
    const char *at = strstr(text, "\noutages:\n");
    at = at != NULL ? strstr(at, key) : NULL;
    ASSERT(at != NULL);
    at += strlen(key);
    struct text own;
    text_init(&own);
    text_add_bytes(&own, text, (size_t)(at - text));
    text_add(&own, name);
    text_add(&own, at + strcspn(at, "\n"));
    return text_finish(&own, memo->build.arena);
}

bool case_memo_compile(struct case_memo *memo, const struct scenario_setting *settings,
                       uint32_t count, struct run_spec *spec)
{
    const struct yaml_node *name = find_name(memo, settings, count);
    const struct spec_outage *outage = name != NULL ? outages_find(memo->cases, name->text) : NULL;
    if (outage == NULL || outage->kind >= OUTAGE_FRESH) {
        return false;
    }
    struct build build = memo->build;
    struct arena *arena = build.arena;
    struct diag *diag = build.diag;
    const struct yaml_node *own = outages_with_case(memo->tree, outage, arena);
    const struct yaml_node *faults = yaml_find(own, "faults");
    const struct yaml_node *fault =
        schema_complete(schema_key_of(schema_root(), "faults")->object, faults->items[0],
                        "faults[0]", SCHEMA_FILL_ALL, arena, diag);
    const struct yaml_node *whole = convert_with(arena, with_case(build.root.node, name, arena),
                                                 "faults", yaml_with_item(arena, faults, 0, fault));
    *spec = memo->spec;
    spec->canonical = text_with_case(memo, outage->name);
    spec->outage = outage;
    build.spec = spec;
    build.root = view_of(schema_root(), whole);
    build_finish(build);
    /* The effect of a key can depend on a fault's action, but not on its target. */
    if (effect_is_wanted(diag) && (memo->linted_kinds & (1U << outage->kind)) == 0) {
        effect_check(&(struct effect_cell){own, whole, spec}, diag);
        memo->linted_kinds |= 1U << outage->kind;
    }
    return true;
}
