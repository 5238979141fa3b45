/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * JUnit XML: a suite per scenario and a test case per claim. A seed is never a test case, because a
 * million of them would overwhelm any viewer.
 *
 * The format has no "unknown" status. Jenkins and GitLab show a job as green if one case is skipped
 * and the others pass. A claim that makes the exit status "unknown" is therefore an error, which
 * both show in red. An undecided claim that does not affect the exit status is skipped. */
#include "reports/formats.h"

/* Escapes for both attributes and content. XML parsers turn a line break in an attribute into a
 * space, which would change a command. */
static const struct text_escape escapes[] = {
    {'&', "&amp;"},  {'<', "&lt;"},  {'>', "&gt;"},   {'"', "&quot;"},
    {'\n', "&#10;"}, {'\t', "&#9;"}, {'\r', "&#13;"}, {0, NULL},
};

enum verdict_tag { TAG_NONE, TAG_FAILURE, TAG_ERROR, TAG_SKIPPED, TAG_COUNT };
static const char *const tags[] = {
    [TAG_NONE] = "", [TAG_FAILURE] = "failure", [TAG_ERROR] = "error", [TAG_SKIPPED] = "skipped"};

static enum verdict_tag tag_of(const struct outcome_claim *claim)
{
    if (claim->status == EXIT_HELD) {
        return format_holds(claim) ? TAG_NONE : TAG_SKIPPED;
    }
    const bool is_failure = claim->status == EXIT_CHECK_FAILED || claim->status == EXIT_THRESHOLD;
    return is_failure ? TAG_FAILURE : TAG_ERROR;
}

static void add_attribute(struct text *out, const char *name, const char *value)
{
    text_printf(out, " %s=\"", name);
    text_add_escaped(out, value, escapes);
    text_add(out, "\"");
}

static void add_property(struct text *out, const char *name, const char *value)
{
    text_add(out, "<property");
    add_attribute(out, "name", name);
    add_attribute(out, "value", value);
    text_add(out, "/>");
}

/* Adds how many claims of these outcomes have which tag. */
static void add_counts(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    uint64_t counts[TAG_COUNT] = {0};
    uint64_t tests = 0;
    for (uint32_t i = 0; i < count; i++) {
        tests += outcomes[i].claim_count;
        for (uint32_t c = 0; c < outcomes[i].claim_count; c++) {
            counts[tag_of(&outcomes[i].claims[c])]++;
        }
    }
    text_printf(out, " tests=\"%llu\" failures=\"%llu\" errors=\"%llu\" skipped=\"%llu\"",
                (unsigned long long)tests, (unsigned long long)counts[TAG_FAILURE],
                (unsigned long long)counts[TAG_ERROR], (unsigned long long)counts[TAG_SKIPPED]);
}

/* Some servers show the message and others the content, so both have the command. */
static void add_result(struct text *out, const struct outcome_claim *claim, enum verdict_tag tag)
{
    struct text message;
    text_init(&message);
    text_add(&message, claim->observed);
    text_printf(&message, "%s%s", claim->replay[0] == '\0' ? "" : "; replay: ", claim->replay);
    text_printf(out, "<%s", tags[tag]);
    add_attribute(out, "type", exit_word(claim->status));
    add_attribute(out, "message", text_of(&message));
    text_add(out, ">");
    text_add_escaped(out, claim->observed, escapes);
    text_add(out, "\n");
    text_add_escaped(out, claim->message, escapes);
    text_add(out, claim->message[0] == '\0' ? "" : "\n");
    text_add_escaped(out, claim->replay, escapes);
    text_printf(out, "</%s>", tags[tag]);
    text_release(&message);
}

static void add_case(struct text *out, const struct outcome *outcome,
                     const struct outcome_claim *claim)
{
    struct text name;
    text_init(&name);
    format_claim_name(&name, outcome, claim);
    text_add(out, "<testcase");
    add_attribute(out, "classname", outcome->scenario);
    add_attribute(out, "name", text_of(&name));
    if (claim->line > 0 && outcome->file[0] != '\0') {
        add_attribute(out, "file", outcome->file);
        text_printf(out, " line=\"%u\"", claim->line);
    }
    text_add(out, ">");
    const enum verdict_tag tag = tag_of(claim);
    if (tag != TAG_NONE) {
        add_result(out, claim, tag);
    } else {
        text_add(out, "<system-out>");
        text_add_escaped(out, claim->observed, escapes);
        text_add(out, claim->is_expected ? " (expected)</system-out>" : "</system-out>");
    }
    text_add(out, "</testcase>\n");
    text_release(&name);
}

static void add_suite(struct text *out, const struct outcome *outcome)
{
    char status[16];
    snprintf(status, sizeof(status), "%d", outcome->status);
    text_add(out, "<testsuite");
    add_attribute(out, "name", outcome->scenario);
    add_counts(out, outcome, 1);
    text_add(out, ">\n<properties>");
    add_property(out, "seeds", outcome->seeds);
    add_property(out, "digest", outcome->digest);
    add_property(out, "status", status);
    add_property(out, "result", exit_word(outcome->status));
    add_property(out, "answer", outcome->answer.text);
    text_add(out, "</properties>\n");
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        add_case(out, outcome, &outcome->claims[i]);
    }
    text_add(out, "</testsuite>\n");
}

void junit_write(struct text *out, const struct outcome *outcomes, uint32_t count)
{
    text_add(out, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites");
    add_counts(out, outcomes, count);
    text_add(out, ">\n");
    for (uint32_t i = 0; i < count; i++) {
        add_suite(out, &outcomes[i]);
    }
    text_add(out, "</testsuites>\n");
}
