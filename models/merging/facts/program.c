/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Datalog parser with one token of lookahead. Every variable in the head of a rule must occur in
 * its body, so a rule derives finitely many facts. Deliberately not supported: `not` in rules and
 * queries, since a later fact could then retract an answer, and arithmetic, which might not
 * terminate. */
#include "program.h"

#include <stdio.h>

enum token {
    TOKEN_END,
    TOKEN_NAME, /* a constant: lower case, a number, or quoted */
    TOKEN_VARIABLE,
    TOKEN_IF, /* :- */
    TOKEN_MARK,
};

struct reader {
    const char *text;
    const char *at; /* after the token */
    enum token token;
    struct word word;  /* the token's text, without quotes */
    const char *place; /* the token's start */
    struct program_clause *clause;
    struct word variables[PROGRAM_VARIABLES_MAX];
    struct program_error *error;
};

__attribute__((format(printf, 3, 4))) static bool fail(struct reader *reader, const char *place,
                                                       const char *format, ...)
{
    struct program_error *error = reader->error;
    va_list arguments;
    error->line = 1;
    error->column = 1;
    for (const char *at = reader->text; at < place; at++) {
        error->column = *at == '\n' ? 1 : error->column + 1;
        error->line += *at == '\n';
    }
    va_start(arguments, format);
    (void)vsnprintf(error->text, sizeof(error->text), format, arguments);
    va_end(arguments);
    return false;
}

/* ----------------------------------------------------------------------------------------- tokens
 */

static bool is_upper(char character)
{
    return (character >= 'A' && character <= 'Z') || character == '_';
}

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

static bool is_of_name(char character)
{
    return (character >= 'a' && character <= 'z') || is_upper(character) || is_digit(character) ||
           character == '-';
}

static void skip_blanks(struct reader *reader)
{
    while (*reader->at == ' ' || *reader->at == '\t' || *reader->at == '\n' ||
           *reader->at == '\r' || *reader->at == '%') {
        if (*reader->at == '%') {
            while (reader->at[1] != '\0' && reader->at[1] != '\n') {
                reader->at++;
            }
        }
        reader->at++;
    }
}

static bool take_quoted(struct reader *reader)
{
    const char *end = reader->at + 1;
    while (*end != '\'' && *end != '\0' && *end != '\n') {
        end++;
    }
    if (*end != '\'') {
        return fail(reader, reader->place, "unterminated quote");
    }
    reader->token = TOKEN_NAME;
    reader->word = (struct word){reader->at + 1, (size_t)(end - reader->at - 1)};
    reader->at = end + 1;
    return reader->word.size > 0 || fail(reader, reader->place, "empty quoted string");
}

static bool take(struct reader *reader)
{
    skip_blanks(reader);
    const char *begin = reader->at;
    reader->place = begin;
    if (*begin == '\'') {
        return take_quoted(reader);
    }
    while (is_of_name(*reader->at)) {
        reader->at++;
    }
    if (reader->at > begin && *begin != '-') {
        reader->token = is_upper(*begin) ? TOKEN_VARIABLE : TOKEN_NAME;
    } else if (strncmp(begin, ":-", 2) == 0) {
        reader->token = TOKEN_IF;
        reader->at = begin + 2;
    } else if (*begin == '\0') {
        reader->token = TOKEN_END;
    } else if (strchr("(),.?", *begin) != NULL) {
        reader->token = TOKEN_MARK;
        reader->at = begin + 1;
    } else {
        return fail(reader, begin, "unexpected character '%c'; put strings in 'quotes'", *begin);
    }
    reader->word = (struct word){begin, (size_t)(reader->at - begin)};
    return true;
}

static bool is_mark(const struct reader *reader, const char *mark)
{
    return reader->token == TOKEN_MARK && word_is(reader->word, mark);
}

/* The token, as a message names it. */
#define SHOWN(reader)                                                                              \
    (reader)->token == TOKEN_END ? 7 : (int)(reader)->word.size,                                   \
        (reader)->token == TOKEN_END ? "the end" : (reader)->word.data

static bool expect_mark(struct reader *reader, const char *mark, const char *where)
{
    return is_mark(reader, mark) ? take(reader)
                                 : fail(reader, reader->place, "expected '%s' %s, not '%.*s'", mark,
                                        where, SHOWN(reader));
}

/* ------------------------------------------------------------------------------------------ atoms
 */

static bool find_variable(struct reader *reader, struct word word, int32_t *variable)
{
    struct program_clause *clause = reader->clause;
    const bool is_any = word_is(word, "_");
    for (uint32_t i = 0; i < clause->variable_count && !is_any; i++) {
        if (reader->variables[i].size == word.size &&
            memcmp(reader->variables[i].data, word.data, word.size) == 0) {
            *variable = (int32_t)i;
            return true;
        }
    }
    if (clause->variable_count == PROGRAM_VARIABLES_MAX) {
        return fail(reader, word.data, "this is variable %d, but a clause can have at most %d",
                    PROGRAM_VARIABLES_MAX + 1, PROGRAM_VARIABLES_MAX);
    }
    *variable = (int32_t)clause->variable_count;
    reader->variables[clause->variable_count++] = word;
    return true;
}

static bool read_term(struct reader *reader, struct program_atom *atom)
{
    if (atom->term_count == PROGRAM_TERMS_MAX) {
        return fail(reader, reader->place, "'%.*s' has more than %d terms",
                    (int)atom->relation.size, atom->relation.data, PROGRAM_TERMS_MAX);
    }
    struct program_term *term = &atom->terms[atom->term_count++];
    *term = (struct program_term){PROGRAM_CONSTANT, reader->word};
    if (reader->token != TOKEN_NAME && reader->token != TOKEN_VARIABLE) {
        return fail(reader, reader->place, "expected a name or a variable, not '%.*s'",
                    SHOWN(reader));
    }
    return (reader->token == TOKEN_NAME || find_variable(reader, reader->word, &term->variable)) &&
           take(reader);
}

static bool read_atom(struct reader *reader, struct program_atom *atom)
{
    const bool is_denied = reader->clause->kind == PROGRAM_STATEMENT &&
                           reader->token == TOKEN_NAME && word_is(reader->word, "not");
    if (is_denied && !take(reader)) {
        return false;
    }
    *atom = (struct program_atom){
        .relation = reader->word, .is_denied = is_denied, .place = reader->place};
    if (reader->token != TOKEN_NAME) {
        return fail(reader, reader->place,
                    "expected a relation name, as in member(bob, staff), not '%.*s'",
                    SHOWN(reader));
    }
    if (!take(reader) || !expect_mark(reader, "(", "after the relation name") ||
        !read_term(reader, atom)) {
        return false;
    }
    while (is_mark(reader, ",")) {
        if (!take(reader) || !read_term(reader, atom)) {
            return false;
        }
    }
    return expect_mark(reader, ")", "after the last term");
}

static bool read_atoms(struct reader *reader)
{
    struct program_clause *clause = reader->clause;
    do {
        if (clause->atom_count == PROGRAM_ATOMS_MAX) {
            return fail(reader, reader->place, "a clause can have at most %d conditions or facts",
                        PROGRAM_ATOMS_MAX);
        }
        if ((clause->atom_count > 0 && !take(reader)) ||
            !read_atom(reader, &clause->atoms[clause->atom_count])) {
            return false;
        }
        clause->atom_count++;
    } while (is_mark(reader, ","));
    return true;
}

/* ---------------------------------------------------------------------------------------- clauses
 */

/* "250ms" */
static bool read_time(struct reader *reader, sq_time *time)
{
    static const struct {
        const char *name;
        sq_time ns;
    } units[] = {{"ns", 1},          {"us", 1000},         {"ms", 1000000},      {"s", 1000000000},
                 {"m", 60000000000}, {"h", 3600000000000}, {"d", 86400000000000}};
    const struct word word = reader->word;
    size_t digits = 0;
    *time = 0;
    while (digits < word.size && digits < 9 && is_digit(word.data[digits])) {
        *time = 10 * *time + (word.data[digits++] - '0');
    }
    const struct word unit = {word.data + digits, word.size - digits};
    for (size_t i = 0; i < sizeof(units) / sizeof(units[0]) && digits > 0; i++) {
        if (word_is(unit, units[i].name) && *time <= INT64_MAX / units[i].ns / 2) {
            *time *= units[i].ns;
            return take(reader);
        }
    }
    return fail(reader, reader->place,
                "expected a time since the start of the run, such as 30s or 250ms, not '%.*s'",
                SHOWN(reader));
}

static bool read_names(struct reader *reader, uint32_t most)
{
    struct program_clause *clause = reader->clause;
    do {
        if ((clause->reader_count > 0 && !take(reader)) || reader->token != TOKEN_NAME) {
            return fail(reader, reader->place, "expected a reader name, not '%.*s'", SHOWN(reader));
        }
        if (clause->reader_count == most) {
            return fail(reader, reader->place, "there are more than %u readers", most);
        }
        clause->readers[clause->reader_count++] = reader->word;
        if (!take(reader)) {
            return false;
        }
    } while (is_mark(reader, ",") && most > 1);
    return true;
}

/* Reads the rest of the clause after the last atom. */
static bool read_rest(struct reader *reader)
{
    struct program_clause *clause = reader->clause;
    const bool is_question = clause->kind == PROGRAM_QUESTION;
    while (reader->token == TOKEN_NAME && clause->kind != PROGRAM_RULE) {
        const struct word word = reader->word;
        const char *place = reader->place;
        const bool is_at = word_is(word, "at");
        sq_time *time = is_question ? (is_at                    ? &clause->at
                                       : word_is(word, "known") ? &clause->known
                                                                : NULL)
                                    : (word_is(word, "from")    ? &clause->from
                                       : word_is(word, "until") ? &clause->until
                                                                : NULL);
        if (!take(reader)) {
            return false;
        }
        if (time != NULL) {
            clause->has_at = clause->has_at || is_at;
            if (!read_time(reader, time)) {
                return false;
            }
        } else if (word_is(word, is_question ? "as" : "for") && clause->reader_count == 0) {
            if (!read_names(reader, is_question ? 1 : FACT_READERS_MAX)) {
                return false;
            }
        } else {
            return fail(reader, place, "unexpected '%.*s' after a %s, which accepts %s",
                        (int)word.size, word.data, is_question ? "question" : "statement",
                        is_question ? "'at TIME', 'known TIME' and 'as NAME'"
                                    : "'from TIME', 'until TIME' and 'for NAMES'");
        }
    }
    return true;
}

/* The result of a query consists of its variables, except for `_`. */
static bool make_head(struct reader *reader)
{
    struct program_clause *clause = reader->clause;
    clause->head = (struct program_atom){.relation = word_of("?"), .place = clause->text.data};
    for (uint32_t i = 0; i < clause->variable_count; i++) {
        if (reader->variables[i].data[0] == '_') {
            continue;
        }
        if (clause->head.term_count == PROGRAM_TERMS_MAX) {
            return fail(
                reader, reader->variables[i].data,
                "a question can have at most %d variables; write _ for those that you do not need",
                PROGRAM_TERMS_MAX);
        }
        clause->head.terms[clause->head.term_count++] =
            (struct program_term){(int32_t)i, reader->variables[i]};
    }
    return true;
}

static bool check_facts(struct reader *reader)
{
    const struct program_clause *clause = reader->clause;
    for (uint32_t i = 0; i < clause->atom_count; i++) {
        const struct program_atom *atom = &clause->atoms[i];
        if (atom->term_count != 2) {
            return fail(reader, atom->place,
                        "a fact needs a subject and a value, as in member(bob, staff)");
        }
        for (uint32_t j = 0; j < atom->term_count; j++) {
            if (atom->terms[j].variable != PROGRAM_CONSTANT) {
                return fail(
                    reader, atom->terms[j].word.data,
                    "'%.*s' is a variable, which a fact cannot contain; put strings in 'quotes'",
                    (int)atom->terms[j].word.size, atom->terms[j].word.data);
            }
        }
    }
    return true;
}

/* Checks that the conditions bind the head's variables. */
static bool check_head(struct reader *reader)
{
    const struct program_clause *clause = reader->clause;
    uint32_t bound = 0;
    for (uint32_t i = 0; i < clause->atom_count; i++) {
        for (uint32_t j = 0; j < clause->atoms[i].term_count; j++) {
            const int32_t variable = clause->atoms[i].terms[j].variable;
            bound |= variable == PROGRAM_CONSTANT ? 0 : 1U << variable;
        }
    }
    for (uint32_t i = 0; i < clause->head.term_count; i++) {
        const struct program_term *term = &clause->head.terms[i];
        if (term->variable != PROGRAM_CONSTANT && (bound >> term->variable & 1) == 0) {
            return fail(reader, term->word.data, "variable %.*s is not bound by any condition",
                        (int)term->word.size, term->word.data);
        }
    }
    return true;
}

/* Reads a clause. The token after the first atom determines its kind. */
static bool read_clause(struct reader *reader, bool has_statements)
{
    struct program_clause *clause = reader->clause;
    *clause = (struct program_clause){.kind = has_statements ? PROGRAM_STATEMENT : PROGRAM_QUESTION,
                                      .from = INT64_MIN,
                                      .until = INT64_MAX,
                                      .known = INT64_MAX,
                                      .text.data = reader->place};
    if (!read_atoms(reader)) {
        return false;
    }
    if (reader->token == TOKEN_IF && clause->atom_count == 1 && !has_statements) {
        clause->kind = PROGRAM_RULE;
        clause->head = clause->atoms[0];
        clause->atom_count = 0;
        if (!take(reader) || !read_atoms(reader)) {
            return false;
        }
    }
    if (!read_rest(reader) || !(clause->kind == PROGRAM_STATEMENT  ? check_facts(reader)
                                : clause->kind == PROGRAM_QUESTION ? make_head(reader)
                                                                   : check_head(reader))) {
        return false;
    }
    clause->text.size = (size_t)(reader->place - clause->text.data) + 1;
    return clause->kind == PROGRAM_QUESTION ? expect_mark(reader, "?", "at the end of a question")
           : clause->kind == PROGRAM_RULE   ? expect_mark(reader, ".", "at the end of a rule")
                                            : expect_mark(reader, ".", "at the end of a statement");
}

/* --------------------------------------------------------------------------------------- programs
 */

static bool is_same(struct word left, struct word right)
{
    return left.size == right.size && memcmp(left.data, right.data, left.size) == 0;
}

/* Returns the arity of a relation: that of its first rule's head, or 2 for facts. */
static uint32_t terms_of(const struct program *program, struct word relation)
{
    for (uint32_t i = 0; i < program->count; i++) {
        const struct program_clause *clause = &program->clauses[i];
        if (clause->kind == PROGRAM_RULE && is_same(clause->head.relation, relation)) {
            return clause->head.term_count;
        }
    }
    return 2;
}

static bool check_terms(struct reader *reader, const struct program *program)
{
    for (uint32_t i = 0; i < program->count; i++) {
        const struct program_clause *clause = &program->clauses[i];
        for (uint32_t j = 0; j <= clause->atom_count; j++) {
            const struct program_atom *atom =
                j < clause->atom_count ? &clause->atoms[j] : &clause->head;
            const uint32_t expected = terms_of(program, atom->relation);
            if (atom->term_count != expected && !word_is(atom->relation, "?")) {
                return fail(reader, atom->place, "'%.*s' has %u terms here, but %u %s",
                            (int)atom->relation.size, atom->relation.data, atom->term_count,
                            expected, expected == 2 ? "as a fact" : "in its first rule");
            }
        }
    }
    return true;
}

bool program_read(struct program *program, const char *text, bool has_statements,
                  struct program_error *error)
{
    struct reader reader = {.text = text, .at = text, .error = error};
    program->count = 0;
    if (!take(&reader)) {
        return false;
    }
    while (reader.token != TOKEN_END) {
        if (program->count == PROGRAM_CLAUSES_MAX) {
            return fail(&reader, reader.place, "there are more than %d clauses",
                        PROGRAM_CLAUSES_MAX);
        }
        reader.clause = &program->clauses[program->count];
        if (!read_clause(&reader, has_statements)) {
            return false;
        }
        program->count++;
    }
    return has_statements || check_terms(&reader, program);
}

const struct program_clause *program_find(const struct program *program, enum program_kind kind,
                                          int64_t number)
{
    for (uint32_t i = 0; i < program->count; i++) {
        number -= program->clauses[i].kind == kind;
        if (number == 0 && program->clauses[i].kind == kind) {
            return &program->clauses[i];
        }
    }
    return NULL;
}
