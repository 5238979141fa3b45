/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TAP 14 (testanything.org): a subtest per scenario, with a test point per claim. A claim with
 * details gets a YAML block, whose strings are written as JSON strings. TAP 13 has no subtests, so
 * its claims form one list and are named after their scenarios. */
#include "reports/formats.h"

/* '#' would begin a directive. */
static const struct text_escape escapes[] = {
    {'\\', "\\\\"}, {'#', "\\#"}, {'\n', " "}, {'\t', " "}, {0, NULL}};

static void add_member(struct text *out, const char *indent, const char *name, const char *value)
{
    if (value[0] != '\0') {
        text_printf(out, "%s  %s: ", indent, name);
        text_add_json(out, value);
        text_add(out, "\n");
    }
}

static void add_point(struct text *out, const struct outcome *outcome,
                      const struct outcome_claim *claim, uint64_t number, bool is_subtest)
{
    const char *indent = is_subtest ? "    " : "";
    struct text name;
    text_init(&name);
    if (!is_subtest) {
        text_printf(&name, "%s: ", outcome->scenario);
    }
    format_claim_name(&name, outcome, claim);
    text_printf(out, "%s%sok %llu - ", indent, claim->status == EXIT_HELD ? "" : "not ",
                (unsigned long long)number);
    text_add_escaped(out, text_of(&name), escapes);
    if (claim->status == EXIT_HELD && !format_holds(claim)) {
        text_add(out, " # SKIP ");
        text_add_escaped(out, claim->observed, escapes);
    }
    text_printf(out, "\n%s  ---\n", indent);
    add_member(out, indent, "result", exit_word(claim->status));
    add_member(out, indent, "observed", claim->observed);
    add_member(out, indent, "message", claim->message);
    add_member(out, indent, "replay", claim->replay);
    text_printf(out, "%s  ...\n", indent);
    text_release(&name);
}

void tap13_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    uint64_t total = 0;
    uint64_t number = 0;
    for (uint32_t i = 0; i < count; i++) {
        total += outcomes[i].claim_count;
    }
    text_printf(out, "TAP version 13\n1..%llu\n", (unsigned long long)total);
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t c = 0; c < outcomes[i].claim_count; c++) {
            add_point(out, &outcomes[i], &outcomes[i].claims[c], ++number, false);
        }
    }
}

void tap_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    text_printf(out, "TAP version 14\n1..%u\n", count);
    for (uint32_t i = 0; i < count; i++) {
        const struct outcome *outcome = &outcomes[i];
        text_add(out, "# Subtest: ");
        text_add_escaped(out, outcome->scenario, escapes);
        text_printf(out, "\n    1..%u\n", outcome->claim_count);
        for (uint32_t c = 0; c < outcome->claim_count; c++) {
            add_point(out, outcome, &outcome->claims[c], c + 1, true);
        }
        text_printf(out, "%sok %u - ", outcome->status == EXIT_HELD ? "" : "not ", i + 1);
        text_add_escaped(out, outcome->scenario, escapes);
        text_add(out, format_is_skipped(outcome) ? " # SKIP nothing was evaluated" : "");
        text_printf(out,
                    "\n  ---\n  result: \"%s\"\n  exit: %d\n  seeds: ", exit_word(outcome->status),
                    outcome->status);
        text_add_json(out, outcome->seeds);
        text_add(out, "\n  digest: ");
        text_add_json(out, outcome->digest);
        text_add(out, "\n  ...\n");
    }
}
