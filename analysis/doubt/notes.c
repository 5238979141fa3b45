/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Claims for the notes of runs (sq_trace_ops.note), one per cell, kind and subject. A refused
 * connection, a refused lookup and a rejected signal are unmet requests. The other kinds are only
 * listed, because programs probe for features that they can do without. */
#include "analysis/doubt/interference.h"

#include "sim/spec/cause_note.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/spec/mix.h"
#include "sim/spec/verdict.h"

#include <string.h>

/* An ignored key and a check that did not run make a run easier, so they cannot change one that has
 * failed. Other doubts may be the cause of an expected failure. */
static bool only_hides_failures(const struct run_spec *spec, enum interference_kind kind,
                                const char *subject)
{
    return kind == INTERFERENCE_IGNORED_KEY ||
           (kind == INTERFERENCE_FAILED_COMMAND && spec_has_check(spec, subject));
}

/* cell, kind, subject, nodes, count, runs, seed, text, nodes that the fault `subject` affected, and
 * whether all of these runs have failed */
static void take_note(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    struct arena *arena = &judging->outcome->arena;
    const char *word = values[1].text;
    const enum interference_kind kind = interference_find(word);
    if (kind < INTERFERENCE_KIND_COUNT && interference_row_of(kind)->family != FAMILY_UNMET) {
        return; /* judge_interference reads these */
    }
    const char *subject = values[2].text[0] != '\0' ? values[2].text : "(empty)";
    const long long count = values[4].integer;
    const char *runs =
        judging->outcome->cells[cell].runs == 1
            ? ""
            : arena_printf(arena, " in %lld of %lld runs", (long long)values[5].integer,
                           (long long)judging->outcome->cells[cell].runs);
    const char *text = arena_printf(arena, "%s: %s (%lld %s%s)", values[3].text, values[7].text,
                                    count, count == 1 ? "time" : "times", runs);
    /* The faults of the mix make commands fail at times, but not every time. A command of the
     * scenario's own may fail only as rarely as a seed may be inconclusive. */
    const bool is_mixed = judging->asked->cells[cell].spec->mix != NULL &&
                          kind == INTERFERENCE_FAILED_COMMAND &&
                          (strncmp(subject, SPEC_MIX_PREFIX, strlen(SPEC_MIX_PREFIX)) == 0 ||
                           count * VERDICT_INCONCLUSIVE_ONE_IN <= values[8].integer);
    const bool has_succeeded = count < values[8].integer;
    const bool is_excused = is_mixed && (has_succeeded || values[5].integer < VERDICT_FAILURES_MIN);
    if (is_mixed) {
        text = arena_printf(arena, "%s; it %s", text,
                            has_succeeded ? "succeeded at other times" : "never succeeded");
    }
    const bool has_only_failures = values[9].integer != 0;
    const bool is_moot =
        has_only_failures && only_hides_failures(judging->asked->cells[cell].spec, kind, subject);
    if (kind < INTERFERENCE_KIND_COUNT && !is_excused) {
        judging_interference(judging, cell,
                             &(struct interference){.kind = kind,
                                                    .subject = subject,
                                                    .text = text,
                                                    .seed = values[6].text,
                                                    .is_harmless = is_moot});
        if (kind == INTERFERENCE_REJECTED_TELL &&
            spec_accepts(judging->asked->cells[cell].spec, word, subject)) {
            judging_take_effect(judging, "fault", subject); /* accepted: it needs no effect */
        }
        return;
    }
    judging_claim(judging,
                  (struct outcome_claim){.kind = OUTCOME_UNMET,
                                         .cell = cell,
                                         .topic = query_text(judging->query, word),
                                         .name = arena_printf(arena, "%s: %s", word, subject),
                                         .observed = text,
                                         .status = EXIT_HELD,
                                         .is_expected = is_excused,
                                         .is_open = is_excused});
    if (strcmp(word, NOTE_HEALED_EXIT_WORD) == 0) {
        struct outcome_claim *claim = vec_at(&judging->claims, judging->claims.count - 1);
        claim->value = (double)count;
    }
}

/* In SQL: is the note `t` about a command on a node with a known crash, while another run
 * with faults had no such note? */
#define IS_COVERED                                                                                 \
    "(t.kind='failed-command' AND EXISTS (SELECT 1 FROM violation v WHERE v.run_id=t.run_id "      \
    "AND v.known AND check_has(v.invariant, 'death') AND v.node=t.node) AND EXISTS (SELECT 1 "     \
    "FROM run "                                                                                    \
    "o WHERE "                                                                                     \
    "o.cell_id=r.cell_id AND o.verdict='pass' AND o.faults>0 AND NOT EXISTS (SELECT 1 FROM note "  \
    "u WHERE "                                                                                     \
    "u.run_id=o.run_id AND u.kind=t.kind AND u.subject=t.subject)))"

void judge_notes(struct judging *judging)
{
    /* With min() as the only such aggregate, SQLite takes `text` from the row of that minimum.
     * Failed runs come last. */
    judging_ask(
        judging,
        "WITH n AS (SELECT r.cell_id, r.seed, r.verdict, t.* FROM note t CROSS JOIN run r "
        "USING(run_id) "
        "WHERE t.kind NOT IN ('" NOTE_HTTP_RESPONSE_WORD "', '" NOTE_CAUSE_WORD
        "', '" NOTE_OUTPUT_WORD "', '" NOTE_STORM_WORD "', '" NOTE_SPOILED_WORD
        "', '" NOTE_FIELD_WORD "', '" NOTE_REPLY_WORD "') AND NOT " IS_COVERED "), "
        "nodes AS (SELECT cell_id, kind, subject, group_concat(node, ', ') AS names FROM (SELECT "
        "DISTINCT cell_id, kind, subject, node FROM n ORDER BY 1, 2, 3, length(node), node) "
        "GROUP BY 1, 2, 3) "
        "SELECT cell_id, kind, subject, names, total, runs, substr(first, 2, 18), text, "
        "iif(kind='failed-command', (SELECT coalesce(sum(e.changed), 0) FROM fault_effect e CROSS "
        "JOIN run r USING(run_id) WHERE r.cell_id=nodes.cell_id AND e.name=nodes.subject), 0), "
        "first GLOB '1*' FROM "
        "(SELECT cell_id, kind, subject, sum(n) AS total, count(DISTINCT run_id) AS runs, "
        "min(printf('%d%s%06d', verdict='fail', seed, ord)) AS first, text FROM n GROUP BY 1, 2, "
        "3) "
        "JOIN nodes USING(cell_id, kind, subject) ORDER BY 1, 2, 3",
        take_note);
}
