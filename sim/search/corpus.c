/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and writes regressions.txt. Lines keep their original text, so a merge or diff shows only
 * the additions. */
#include "sim/search/corpus.h"

#include "analysis/check/names.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/base/units.h"
#include "sim/campaign/folder.h"
#include "sim/spec/judging.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#define WHY_BYTES 100 /* limit of a reason; the replay has the details */

static const char head[] = "# Regression seeds that once failed a check. `squall run` runs them "
                           "first; `squall corpus` manages them.\n";

/* --------------------------------------------------------------------------------- words of a line
 */

static bool is_control(char byte)
{
    return (unsigned char)byte < ' ' || byte == 0x7f;
}

/* Appends a word. It is quoted if it has spaces, and a missing word is written as "-". */
static void add_word(struct text *text, const char *word)
{
    bool is_plain = word[0] != '#' && strcmp(word, "-") != 0;
    for (const char *at = word; *at != '\0'; at++) {
        is_plain = is_plain && !is_control(*at) && strchr(" \"\\", *at) == NULL;
    }
    if (is_plain) {
        text_add(text, word[0] == '\0' ? "-" : word);
        return;
    }
    text_add(text, "\"");
    for (const char *at = word; *at != '\0'; at++) {
        if (is_control(*at)) {
            text_printf(text, "\\x%02x", (unsigned)(unsigned char)*at);
        } else {
            text_add(text, *at == '"' || *at == '\\' ? "\\" : "");
            text_add_bytes(text, at, 1);
        }
    }
    text_add(text, "\"");
}

/* Reads the escaped byte after a backslash. Returns false if the escape is invalid. */
static bool read_escape(const char **at, char *byte)
{
    static const char digits[] = "0123456789abcdef";
    const char *text = *at;
    if (*text == '"' || *text == '\\') {
        *byte = *text;
        *at = text + 1;
        return true;
    }
    if (text[0] != 'x' || text[1] == '\0' || text[2] == '\0') {
        return false;
    }
    const char *high = strchr(digits, text[1]);
    const char *low = strchr(digits, text[2]);
    if (high == NULL || low == NULL || (high == digits && low == digits)) {
        return false;
    }
    *byte = (char)((high - digits) << 4 | (low - digits));
    *at = text + 3;
    return true;
}

/* Skips spaces and reads a word. Returns NULL if it is missing or unterminated. */
static const char *read_word(const char **at, struct arena *arena)
{
    const char *text = *at + strspn(*at, " \t");
    if (*text != '"') {
        const size_t length = strcspn(text, " \t");
        *at = text + length;
        return length == 0                     ? NULL
               : length == 1 && text[0] == '-' ? ""
                                               : arena_strndup(arena, text, length);
    }
    char *word = arena_alloc(arena, strlen(text));
    size_t length = 0;
    for (text++; *text != '"'; length++) {
        if (*text == '\0') {
            return NULL;
        }
        word[length] = *text++;
        if (word[length] == '\\' && !read_escape(&text, &word[length])) {
            return NULL;
        }
    }
    *at = text + 1;
    return word;
}

/* ------------------------------------------------------------------------------------ the whole
 * file
 */

static bool read_seed(const char *text, struct arena *arena, struct corpus_seed *seed)
{
    const char *at = text;
    seed->scenario = read_word(&at, arena);
    seed->cell = seed->scenario != NULL ? read_word(&at, arena) : NULL;
    seed->check = seed->cell != NULL ? read_word(&at, arena) : NULL;
    const char *number = seed->check != NULL ? read_word(&at, arena) : NULL;
    seed->why = at + strspn(at, " \t");
    return number != NULL && seed->scenario[0] != '\0' && seed->check[0] != '\0' &&
           units_u64(number, &seed->seed, NULL);
}

/* Does the line begin like a seed line? */
static bool is_seed_line(const char *text)
{
    const size_t length = strcspn(text, " \t");
    return length > 5 && memcmp(text + length - 5, ".yaml", 5) == 0;
}

static void start(struct corpus *corpus, const char *path)
{
    *corpus = (struct corpus){.lock = -1};
    arena_init(&corpus->arena);
    vec_init(&corpus->lines, sizeof(struct corpus_line), UINT32_MAX);
    corpus->path = arena_strdup(&corpus->arena, path);
}

bool corpus_parse(struct corpus *corpus, const char *path, const char *text, struct err *err)
{
    start(corpus, path);
    for (const char *at = text; *at != '\0';) {
        size_t length = strcspn(at, "\n");
        struct corpus_line line = {.text = arena_strndup(&corpus->arena, at, length)};
        at += length + (at[length] == '\n' ? 1 : 0);
        while (length > 0 && strchr(" \t\r", line.text[length - 1]) != NULL) {
            length--;
        }
        const char *words = arena_strndup(&corpus->arena, line.text, length);
        line.is_seed = words[0] != '#' && read_seed(words, &corpus->arena, &line.seed);
        vec_append(&corpus->lines, &line);
        if (!line.is_seed && is_seed_line(words)) {
            err_input(err, MISTAKE_INVALID_REGRESSIONS,
                      "%s:%u: '%.200s' is not a valid regression entry. Write file, cell, check, "
                      "seed and reason, as in 'first.yaml - linearizable 0x2a a read was stale'",
                      path, corpus->lines.count, words);
            corpus_close(corpus);
            return false;
        }
    }
    return true;
}

/* Appends the directory of the scenario `beside`, or the directory `beside` itself, as a path
 * prefix. */
static void add_folder(struct text *path, const char *beside)
{
    const char *slash = strrchr(beside, '/');
    if (folder_exists(beside)) {
        text_printf(path, "%s%s", beside, slash != NULL && slash[1] == '\0' ? "" : "/");
    } else {
        text_add_bytes(path, beside, slash == NULL ? 0 : (size_t)(slash + 1 - beside));
    }
}

bool corpus_open(struct corpus *corpus, const char *beside, struct err *err)
{
    ASSERT(beside != NULL);
    struct text path;
    struct text text;
    char bytes[4096];
    text_init(&path);
    text_init(&text);
    add_folder(&path, beside);
    text_add(&path, CORPUS_FILE);
    outfile_protect(text_of(&path));
    FILE *file = fopen(text_of(&path), "r");
    bool is_fine = file != NULL || errno == ENOENT;
    for (size_t got = 1; file != NULL && got > 0;) {
        got = fread(bytes, 1, sizeof(bytes), file);
        text_add_bytes(&text, bytes, got);
    }
    is_fine = is_fine && (file == NULL || !ferror(file));
    if (!is_fine) {
        err_system(err, MISTAKE_UNREADABLE_FILE, "cannot read '%s': %s", text_of(&path),
                   strerror(errno));
    }
    if (file != NULL) {
        fclose(file);
    }
    is_fine = is_fine && corpus_parse(corpus, text_of(&path), text_of(&text), err);
    text_release(&text);
    text_release(&path);
    return is_fine;
}

/* Locks the directory, because that leaves no lock file and each write replaces the corpus file. A
 * file system without locks gets no lock. */
bool corpus_open_alone(struct corpus *corpus, const char *beside, struct err *err)
{
    struct text path;
    text_init(&path);
    add_folder(&path, beside);
    const int lock =
        open(path.length > 0 ? text_of(&path) : ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    text_release(&path);
    while (lock >= 0 && flock(lock, LOCK_EX) != 0 && errno == EINTR) {
    }
    if (corpus_open(corpus, beside, err)) {
        corpus->lock = lock;
        return true;
    }
    if (lock >= 0) {
        close(lock);
    }
    return false;
}

void corpus_close(struct corpus *corpus)
{
    if (corpus->lock >= 0) {
        close(corpus->lock);
    }
    vec_release(&corpus->lines);
    arena_release(&corpus->arena);
}

void corpus_print(const struct corpus *corpus, struct text *text)
{
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        text_add(text, line->text);
        text_add(text, "\n");
    }
}

bool corpus_write(const struct corpus *corpus, struct err *err)
{
    struct text text;
    text_init(&text);
    corpus_print(corpus, &text);
    const bool is_written = outfile_write(corpus->path, OUTFILE_EDIT, text.data, text.length, err);
    text_release(&text);
    return is_written;
}

/* ------------------------------------------------------------------------------------------
 * changes
 */

static int compare(const struct corpus_seed *left, const struct corpus_seed *right)
{
    int order = strcmp(left->scenario, right->scenario);
    order = order != 0 ? order : strcmp(left->cell, right->cell);
    order = order != 0 ? order : strcmp(left->check, right->check);
    return order != 0 ? order : (left->seed > right->seed) - (left->seed < right->seed);
}

/* Shortens the reason to one line of limited length. */
static const char *shorten(struct arena *arena, const char *why)
{
    while (*why != '\0' && (*why == ' ' || is_control(*why))) {
        why++;
    }
    char *text = arena_strdup(arena, why);
    size_t length = 0;
    while (text[length] != '\0' && length < WHY_BYTES) {
        const size_t character = text_character(text + length);
        if (is_control(text[length])) {
            text[length] = ' ';
        }
        length += character == 0 ? 1 : character;
    }
    const bool is_whole = text[length] == '\0';
    while (length > 0 && text[length - 1] == ' ') {
        length--;
    }
    text[length] = '\0';
    return is_whole ? text : arena_printf(arena, "%s…", text);
}

/* Returns the position after the last line that sorts before the new one. If there is none, the
 * position is before the first seed and its comments. */
static uint32_t find_place(const struct corpus *corpus, const struct corpus_seed *seed)
{
    uint32_t first = corpus->lines.count;
    uint32_t place = 0;
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (line->is_seed) {
            first = first < i ? first : i;
            place = compare(&line->seed, seed) < 0 ? i + 1 : place;
        }
    }
    return place > 0 ? place : first;
}

bool corpus_add(struct corpus *corpus, const struct corpus_seed *seed)
{
    struct arena *arena = &corpus->arena;
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (line->is_seed && compare(&line->seed, seed) == 0) {
            return false;
        }
    }
    if (corpus->lines.count == 0) {
        const struct corpus_line first = {.text = arena_strndup(arena, head, strlen(head) - 1)};
        vec_append(&corpus->lines, &first);
    }
    const struct corpus_seed kept = {
        .scenario = arena_strdup(arena, seed->scenario),
        .cell = arena_strdup(arena, seed->cell),
        .check = arena_strdup(arena, seed->check),
        .seed = seed->seed,
        .why = shorten(arena, seed->why),
    };
    struct text text;
    text_init(&text);
    add_word(&text, kept.scenario);
    text_add(&text, " ");
    add_word(&text, kept.cell);
    text_add(&text, " ");
    add_word(&text, kept.check);
    text_printf(&text, " 0x%016" PRIx64 "%s%s", kept.seed, kept.why[0] == '\0' ? "" : " ",
                kept.why);
    const uint32_t place = find_place(corpus, &kept);
    vec_push(&corpus->lines);
    struct corpus_line *lines = corpus->lines.items;
    memmove(&lines[place + 1], &lines[place],
            (corpus->lines.count - 1 - place) * sizeof(struct corpus_line));
    lines[place] = (struct corpus_line){arena_strdup(arena, text_of(&text)), true, kept};
    text_release(&text);
    return true;
}

/* ------------------------------------------------------------------------------------------ the
 * plan
 */

bool corpus_is_about(const struct corpus_seed *seed, const char *file)
{
    const char *slash = strrchr(file, '/');
    return strcmp(seed->scenario, slash == NULL ? file : slash + 1) == 0;
}

static bool has_check(const struct run_spec *spec, const char *name)
{
    bool is_built_in = false;
    for (uint32_t i = 0; checks_names[i] != NULL; i++) {
        is_built_in = is_built_in || strcmp(checks_names[i], name) == 0;
    }
    return !is_built_in || spec_has_check(spec, name);
}

enum corpus_lack corpus_find(const struct plan *plan, const struct corpus_seed *seed,
                             uint32_t *cell)
{
    for (*cell = 0; *cell < plan->cell_count; ++*cell) {
        if (strcmp(plan->cells[*cell].label, seed->cell) == 0) {
            return has_check(&plan->cells[*cell].spec, seed->check) ? CORPUS_WHOLE
                                                                    : CORPUS_NO_CHECK;
        }
    }
    return CORPUS_NO_CELL;
}

/* Adds the seeds of a range that are not already scheduled first. */
static void add_rest(struct vec *ranges, struct seed_range range, uint32_t first_count)
{
    while (range.count > 0) {
        uint64_t free = range.count;
        for (uint32_t i = 0; i < first_count; i++) {
            const struct seed_range *first = vec_at(ranges, i);
            if (first->first >= range.first && first->first - range.first < free) {
                free = first->first - range.first;
            }
        }
        if (free > 0) {
            vec_append(ranges, &(struct seed_range){range.first, free});
        }
        const uint64_t done = free < range.count ? free + 1 : free;
        range.first += done;
        range.count -= done;
    }
}

const char *corpus_name_lack(const struct corpus_seed *seed, enum corpus_lack lack,
                             struct arena *arena)
{
    ASSERT(lack != CORPUS_WHOLE);
    if (lack == CORPUS_NO_CHECK) {
        return arena_printf(arena, "check '%s'", seed->check);
    }
    return seed->cell[0] == '\0' ? "single cell" : arena_printf(arena, "cell '%s'", seed->cell);
}

/* `ranges` begins with `count` single seeds. */
static bool put_first(struct vec *ranges, uint32_t count, struct plan *plan, struct err *err)
{
    for (uint32_t i = 0; i < plan->seed_range_count; i++) {
        add_rest(ranges, plan->seeds[i], count);
    }
    uint64_t total = 0;
    for (uint32_t i = 0; i < ranges->count; i++) {
        total += ((const struct seed_range *)vec_at(ranges, i))->count;
    }
    if (ranges->count > SEEDS_RANGES_MAX || total > INT64_MAX) {
        return err_input(err, MISTAKE_TOO_MANY,
                         "too many regression seeds (%u). Remove some with `squall corpus prune "
                         "--passing`, or run with --no-regressions",
                         count);
    }
    plan->seeds = arena_memdup(&plan->arena, ranges->items,
                               (size_t)ranges->count * sizeof(struct seed_range));
    plan->seed_range_count = ranges->count;
    plan->seed_count = total;
    plan->regressions = count;
    return true;
}

static bool is_new(const struct vec *ranges, uint64_t seed)
{
    for (uint32_t i = 0; i < ranges->count; i++) {
        if (((const struct seed_range *)vec_at(ranges, i))->first == seed) {
            return false;
        }
    }
    return true;
}

bool corpus_begin(const struct corpus *corpus, bool is_part, struct plan *plan, uint32_t *count,
                  struct err *err)
{
    const char *file = scenario_file(plan->scenario);
    struct vec ranges; /* struct seed_range */
    bool is_fine = true;
    vec_init(&ranges, sizeof(struct seed_range), UINT32_MAX);
    for (uint32_t i = 0; i < corpus->lines.count && is_fine; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        uint32_t cell;
        if (!line->is_seed || !corpus_is_about(&line->seed, file)) {
            continue;
        }
        const enum corpus_lack lack = corpus_find(plan, &line->seed, &cell);
        if (lack == CORPUS_WHOLE && is_new(&ranges, line->seed.seed)) {
            vec_append(&ranges, &(struct seed_range){line->seed.seed, 1});
        } else if (lack != CORPUS_WHOLE && !is_part) {
            is_fine = err_input(err, MISTAKE_INVALID_REGRESSIONS,
                                "%s:%u: '%s' no longer has the %s, so regression seed 0x%" PRIx64
                                " cannot be checked. Fix the line, remove it with `squall corpus "
                                "prune`, or run with --no-regressions",
                                corpus->path, i + 1, file,
                                corpus_name_lack(&line->seed, lack, &plan->arena), line->seed.seed);
        }
    }
    *count = ranges.count;
    is_fine = is_fine && (ranges.count == 0 || put_first(&ranges, ranges.count, plan, err));
    vec_release(&ranges);
    return is_fine;
}

/* Warns once per process about each missing file: several scenarios may share the corpus. */
static void warn_about_orphans(struct corpus *corpus)
{
    static struct map warned;
    const int directory = (int)(strlen(corpus->path) - strlen(CORPUS_FILE));
    if (warned.slots == NULL) {
        map_init(&warned);
    }
    for (uint32_t i = 0; i < corpus->lines.count; i++) {
        const struct corpus_line *line = vec_at(&corpus->lines, i);
        if (!line->is_seed) {
            continue;
        }
        const char *file =
            arena_printf(&corpus->arena, "%.*s%s", directory, corpus->path, line->seed.scenario);
        if (access(file, F_OK) != 0 && map_find(&warned, hash_text(file)) == NULL) {
            map_put(&warned, hash_text(file), 1);
            diagnostics_print(
                stderr, MISTAKE_MISSING_SCENARIO,
                "%s:%u: warning: '%s' does not exist, so its regression seeds are not run; "
                "update the file name or run `squall corpus prune` in that directory",
                corpus->path, i + 1, file);
        }
    }
}

bool corpus_put_first(struct plan *plan, uint64_t seed, struct err *err)
{
    struct vec ranges;
    vec_init(&ranges, sizeof(struct seed_range), UINT32_MAX);
    vec_append(&ranges, &(struct seed_range){seed, 1});
    const bool is_fine = put_first(&ranges, 1, plan, err);
    vec_release(&ranges);
    return is_fine;
}

bool corpus_apply(struct plan *plan, bool is_part, uint32_t *count, struct err *err)
{
    struct corpus corpus;
    if (!corpus_open(&corpus, scenario_file(plan->scenario), err)) {
        return false;
    }
    warn_about_orphans(&corpus);
    const bool is_fine = corpus_begin(&corpus, is_part, plan, count, err);
    corpus_close(&corpus);
    return is_fine;
}
