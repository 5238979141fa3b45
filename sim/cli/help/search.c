/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A query is first searched as a phrase of whole words, together with its synonyms. Only if that
 * finds nothing is it searched loosely: each of its words must then begin a word of the entry. A
 * query with a dot is a path, and is not searched loosely, so that a typo gets a correction. */
#include "sim/cli/help/search.h"

#include "sim/base/text.h"
#include "sim/cli/terminal.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define PHRASES_MAX   16
#define PHRASE_BYTES  128
#define NAME_COLUMNS  34
#define BRIEF_ENTRIES 5 /* entries of each kind */

enum rank {
    RANK_NONE,
    RANK_KEYWORDS,
    RANK_DESCRIPTION,
    RANK_PART_OF_NAME,
    RANK_NAME,
    RANK_LISTED, /* in synonyms.def */
};

static const struct {
    const char *terms;
    const char *names;
} synonyms[] = {
#define SYNONYMS(terms, names) {terms, names},
#include "sim/cli/help/synonyms.def"
};

static const struct {
    const char *word; /* in synonyms.def */
    const char *heading;
} kinds[INDEX_KIND_COUNT] = {
    [INDEX_KEY] = {"key", "Scenario keys (squall explain KEY)"},
    [INDEX_FAULT] = {"fault", "Faults (values of faults.action)"},
    [INDEX_CHECK] = {"check", "Checks (squall explain checks)"},
    [INDEX_METRIC] = {"metric", "Metrics (squall explain thresholds)"},
    [INDEX_MODEL] = {"model", "Models (squall explain model.NAME)"},
    [INDEX_OPTION] = {"option", "Model options, as MODEL.OPTION (squall explain model.MODEL)"},
    [INDEX_SIGNAL] = {"signal", "Signals (values of faults.signal)"},
    [INDEX_WORKLOAD] = {"workload", "Workloads (values of load.workload.type)"},
    [INDEX_PRESET] = {"preset", "Retry presets (squall explain preset.NAME)"},
    [INDEX_PROBE] = {"probe", "Coverage probes (squall explain checks.sometimes)"},
    [INDEX_GAUGE] = {"gauge", "Gauges (squall list gauges)"},
    [INDEX_COUNTER] = {"counter", "Counters (squall list counters)"},
    [INDEX_DOUBT] = {"doubt", "Doubts (values of accept; squall explain KIND)"},
    [INDEX_COMMAND] = {"command", "Commands (squall COMMAND --help)"},
    [INDEX_TEMPLATE] = {"template", "Templates (squall new NAME)"},
    [INDEX_SCENARIO] = {"scenario", "Example scenarios (squall explain NAME, squall run NAME)"},
};

/* ------------------------------------------------------------------------------- matching */

static bool is_letter(char character)
{
    return isalnum((unsigned char)character) || (unsigned char)character >= 0x80;
}

/* True at the start or end of a word, including the words of a camelCase name. */
static bool is_boundary(const char *text, const char *at)
{
    return at == text || !is_letter(at[-1]) || !is_letter(*at) ||
           (islower((unsigned char)at[-1]) && isupper((unsigned char)*at));
}

/* Copies the letters of text[0 .. length) in lower case, without a plural ending. */
static void make_phrase(const char *text, size_t length, char phrase[PHRASE_BYTES])
{
    size_t size = 0;
    for (size_t i = 0; i < length && size + 1 < PHRASE_BYTES; i++) {
        if (is_letter(text[i])) {
            phrase[size++] = (char)tolower((unsigned char)text[i]);
        }
    }
    phrase[size] = '\0';
    if (size > 4 && strcmp(phrase + size - 3, "ies") == 0) {
        memcpy(phrase + size - 3, "y", 2);
    } else if (size > 3 && phrase[size - 1] == 's' && phrase[size - 2] != 's') {
        phrase[size - 1] = '\0';
    }
}

/* The end of the phrase if the text continues with it at `at`, else NULL. */
static const char *match_at(const char *at, const char *phrase)
{
    for (; *phrase != '\0'; phrase++, at++) {
        at += *at != '\0' && strchr(" \n-_.", *at) != NULL ? 1 : 0;
        if (strcmp(phrase, "y") == 0 && strncmp(at, "ie", 2) == 0) {
            return at + 2;
        }
        if (tolower((unsigned char)*at) != (unsigned char)*phrase) {
            return NULL;
        }
    }
    return at;
}

/* Skips an inflection. NULL: the word continues with something else. */
static const char *end_of_word(const char *text, const char *at)
{
    static const char *const endings[] = {"", "s", "es", "d", "ed", "ing"};
    for (uint32_t i = 0; i < ARRAY_COUNT(endings); i++) {
        const size_t length = strlen(endings[i]);
        if (strncmp(at, endings[i], length) == 0 && is_boundary(text, at + length)) {
            return at + length;
        }
    }
    return NULL;
}

static bool contains(const char *text, const char *phrase, bool is_prefix)
{
    for (const char *at = text; *at != '\0' && *phrase != '\0'; at++) {
        const char *end = is_letter(*at) && is_boundary(text, at) ? match_at(at, phrase) : NULL;
        if (end != NULL && (is_prefix || end_of_word(text, end) != NULL)) {
            return true;
        }
    }
    return false;
}

/* True if the phrase is the name or the end of its path. Tags in braces are ignored. */
static bool is_name(const char *name, const char *phrase)
{
    for (const char *at = name; *at != '\0' && *at != '{'; at++) {
        const char *end = at == name || at[-1] == '.' ? match_at(at, phrase) : NULL;
        end = end == NULL ? NULL : end_of_word(name, end);
        if (end != NULL && (*end == '\0' || *end == '{')) {
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------- queries */

struct query {
    char phrases[PHRASES_MAX][PHRASE_BYTES]; /* the query and its synonyms; if loose, its words */
    uint32_t count;
    const char *names; /* names in its row of synonyms */
    bool is_loose;
};

static void add_phrases(struct query *query, const char *text, const char *separators)
{
    for (const char *at = text; *at != '\0' && query->count < PHRASES_MAX;) {
        const size_t length = strcspn(at, separators);
        make_phrase(at, length, query->phrases[query->count]);
        query->count += query->phrases[query->count][0] != '\0' ? 1 : 0;
        at += length + (at[length] != '\0' ? 1 : 0);
    }
}

static void query_init(struct query *query, const char *text, bool is_loose)
{
    *query = (struct query){.names = "", .is_loose = is_loose};
    add_phrases(query, text, is_loose ? " -" : "");
    for (uint32_t row = 0; !is_loose && query->count == 1 && row < ARRAY_COUNT(synonyms); row++) {
        add_phrases(query, synonyms[row].terms, "|");
        uint32_t same = 1;
        while (same < query->count && strcmp(query->phrases[same], query->phrases[0]) != 0) {
            same++;
        }
        if (same < query->count) {
            query->names = synonyms[row].names;
        } else {
            query->count = 1;
        }
    }
}

static bool is_listed(const char *names, const struct index_entry *entry)
{
    char own[2 * PHRASE_BYTES];
    const int kind = (int)strlen(kinds[entry->kind].word) + 1;
    snprintf(own, sizeof(own), "%s:%.*s", kinds[entry->kind].word, (int)strcspn(entry->name, "{"),
             entry->name);
    for (const char *at = names; *at != '\0'; at += strspn(at, " ")) {
        const size_t length = strcspn(at, " ");
        const char *wanted = memchr(at, ':', length) != NULL ? own : own + kind;
        if (strlen(wanted) == length && memcmp(at, wanted, length) == 0) {
            return true;
        }
        at += length;
    }
    return false;
}

static enum rank rank_phrase(const struct index_entry *entry, const char *phrase, bool is_prefix)
{
    /* The keys of a mapping do not match only because the mapping does. */
    const char *dot = entry->kind == INDEX_KEY ? strrchr(entry->name, '.') : NULL;
    if (is_name(entry->name, phrase)) {
        return RANK_NAME;
    }
    if (contains(dot != NULL && !is_prefix ? dot + 1 : entry->name, phrase, is_prefix)) {
        return RANK_PART_OF_NAME;
    }
    if (contains(entry->description, phrase, is_prefix)) {
        return RANK_DESCRIPTION;
    }
    return contains(entry->keywords, phrase, is_prefix) ? RANK_KEYWORDS : RANK_NONE;
}

static enum rank rank_entry(const struct query *query, const struct index_entry *entry)
{
    if (is_listed(query->names, entry)) {
        return RANK_LISTED;
    }
    enum rank rank = RANK_NONE;
    for (uint32_t i = 0; i < query->count; i++) {
        enum rank one = rank_phrase(entry, query->phrases[i], query->is_loose);
        if (query->is_loose) { /* all words must match */
            rank = i == 0 || one < rank ? one : rank;
        } else { /* the query itself ranks above its synonyms */
            one = i > 0 && one > RANK_DESCRIPTION ? RANK_DESCRIPTION : one;
            rank = one > rank ? one : rank;
        }
    }
    return rank;
}

void search_examples(struct vec *examples, const char *query)
{
    struct text keywords;
    uint32_t kept = 0;
    text_init(&keywords);
    /* Synonyms match many descriptions, so they are used only if the phrase itself fails. */
    enum { PHRASE, SYNONYMS, LOOSE };
    for (uint32_t pass = PHRASE; pass <= LOOSE && kept == 0; pass++) {
        struct query parsed;
        query_init(&parsed, query, pass == LOOSE);
        parsed.count = pass == PHRASE && parsed.count > 1 ? 1 : parsed.count;
        for (uint32_t i = 0; i < examples->count; i++) {
            const struct example *example = vec_at(examples, i);
            text_clear(&keywords);
            text_printf(&keywords, "%s | %s | %s", example->topic, example->former_name,
                        example->description);
            const struct index_entry entry = {.kind = INDEX_SCENARIO,
                                              .name = example->name,
                                              .description = example->summary,
                                              .keywords = text_of(&keywords)};
            if (rank_entry(&parsed, &entry) != RANK_NONE) {
                *(struct example *)vec_at(examples, kept++) = *example;
            }
        }
    }
    examples->count = kept;
    text_release(&keywords);
}

/* ------------------------------------------------------------------------------- results */

struct hit {
    const struct index_entry *entry;
    enum rank rank;
};

static int compare_hits(const void *left, const void *right)
{
    const struct hit *one = left;
    const struct hit *other = right;
    const int kind = (int)one->entry->kind - (int)other->entry->kind;
    return kind != 0 ? kind : (int)other->rank - (int)one->rank;
}

static void find_hits(const struct index *index, const char *text, struct vec *hits)
{
    const uint32_t passes = strchr(text, '.') != NULL ? 1 : 2;
    for (uint32_t pass = 0; pass < passes && hits->count == 0; pass++) {
        struct query query;
        query_init(&query, text, pass == 1);
        for (uint32_t i = 0; i < index->entries.count; i++) {
            const struct index_entry *entry = vec_at(&index->entries, i);
            const struct hit hit = {entry, rank_entry(&query, entry)};
            if (hit.rank != RANK_NONE) {
                vec_append(hits, &hit);
            }
        }
    }
    vec_sort(hits, compare_hits);
}

static void print_entry(const struct index_entry *entry, bool is_whole)
{
    struct text text;
    text_init(&text);
    if (*entry->owner != '\0') {
        text_printf(&text, "(%s) ", entry->owner);
    }
    text_add(&text, entry->description);
    terminal_row(&(struct terminal_row){.name = entry->name,
                                        .name_columns = NAME_COLUMNS,
                                        .text = text_of(&text),
                                        .lines_max = is_whole ? 0 : 2});
    text_release(&text);
}

bool search_print(const struct index *index, const char *query, bool is_whole)
{
    struct vec hits;
    enum rank best = RANK_NONE;
    uint32_t shown = 0;
    vec_init(&hits, sizeof(struct hit), UINT32_MAX);
    find_hits(index, query, &hits);
    for (uint32_t i = 0; i < hits.count; i++) {
        const struct hit *hit = vec_at(&hits, i);
        best = hit->rank > best ? hit->rank : best;
    }
    enum index_kind kind = INDEX_KIND_COUNT;
    for (uint32_t i = 0, of_kind = 0; i < hits.count; i++) {
        const struct hit *hit = vec_at(&hits, i);
        const bool is_first = hit->entry->kind != kind;
        /* On a screen, a mere mention is omitted if a name matches, except in examples. */
        const bool is_minor = hit->rank < RANK_PART_OF_NAME && best >= RANK_PART_OF_NAME &&
                              hit->entry->kind != INDEX_SCENARIO;
        if (!is_whole && (is_minor || (!is_first && of_kind >= BRIEF_ENTRIES))) {
            continue;
        }
        if (is_first) {
            kind = hit->entry->kind;
            of_kind = 0;
            printf("%s%s\n", shown > 0 ? "\n" : "", kinds[kind].heading);
        }
        print_entry(hit->entry, is_whole);
        of_kind++;
        shown++;
    }
    if (shown < hits.count) {
        printf("\nThese are %u of %u matches. Add --all to see the others.\n", shown, hits.count);
    }
    vec_release(&hits);
    return shown > 0;
}
