/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The screen starts empty and grows in rounds. After the first, a step is taken only if the result
 * still fits. */
#include "reports/text/screen.h"

#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/text.h"

#include <stdlib.h>
#include <string.h>

#define ENTRY_INDENT 4
#define CLIP_LEAST   1 /* lines of an entry, besides its first command */
#define CLIP_USUAL   5
#define CLIP_MOST    24
#define WHOLE_LINES  10 /* the screen grows by the further lines of a whole section */

/* One line of the text, after wrapping. */
struct line {
    const char *text;
    uint32_t height;
};

struct entry {
    struct line *lines;
    uint32_t count;
    uint32_t command; /* the first line that is a command; 0: none */
};

/* How much of a section is printed. */
struct extent {
    uint32_t entries;
    uint32_t clip; /* lines of each entry */
};

struct block {
    struct screen_section section;
    struct line head;
    struct entry *entries; /* the first `entries_max` */
    uint32_t count;        /* of all entries */
    struct extent shown;
};

static const char *next_line(const char *line)
{
    line += strcspn(line, "\n");
    return *line == '\n' ? line + 1 : line;
}

static struct line wrap_line(struct arena *arena, const char *start, const char *end,
                             bool is_paragraph)
{
    const char *lines = arena_strndup(arena, start, (size_t)(end - start));
    char *text = NULL;
    size_t size = 0;
    FILE *memory = open_memstream(&text, &size);
    ASSERT(memory != NULL);
    if (is_paragraph) {
        wrap_paragraph(memory, 2, lines);
    } else {
        wrap_print(memory, lines);
    }
    const int closed = fclose(memory);
    ASSERT(closed == 0);
    struct line wrapped = {.text = arena_strdup(arena, text)};
    free(text);
    for (const char *line = wrapped.text; *line != '\0'; line = next_line(line)) {
        wrapped.height++;
    }
    return wrapped;
}

static struct entry wrap_entry(struct arena *arena, const char *start, const char *end,
                               const struct screen_section *section)
{
    struct entry entry = {.count = 0};
    for (const char *at = start; at < end; at = section->is_whole ? end : next_line(at)) {
        entry.count++;
    }
    entry.lines = arena_alloc_array(arena, entry.count, sizeof(*entry.lines));
    for (uint32_t i = 0; i < entry.count; i++, start = next_line(start)) {
        entry.lines[i] = wrap_line(arena, start, section->is_whole ? end : next_line(start),
                                   section->is_paragraph);
        if (entry.command == 0 && text_glob("squall *", start + strspn(start, " "))) {
            entry.command = i;
        }
    }
    return entry;
}

static bool is_shown(const struct entry *entry, uint32_t line, uint32_t clip)
{
    /* A line that ends with a colon is of no use without the next one. */
    const bool is_announced = line == clip && text_glob("*:\n", entry->lines[line - 1].text);
    return line < clip || is_announced || line == entry->command;
}

/* Returns the text that follows the heading. */
static const char *take_head(struct arena *arena, struct block *block, const char *text)
{
    const char *heading = block->section.heading;
    if (heading != NULL) {
        const char *line = *heading == '\0' ? "" : arena_printf(arena, "  %s\n", heading);
        block->head = wrap_line(arena, line, line + strlen(line), false);
        return text;
    }
    const char *end = text;
    while (*end != '\0' && strspn(end, " ") != ENTRY_INDENT) {
        end = next_line(end);
    }
    block->head = wrap_line(arena, text, end, false);
    return end;
}

static void take_entries(struct arena *arena, struct block *block, const char *text)
{
    const size_t first_indent = strspn(text, " ");
    const size_t indent = block->section.heading != NULL && *block->section.heading == '\0'
                              ? first_indent
                              : ENTRY_INDENT;
    block->entries = arena_alloc_array(arena, block->section.entries_max, sizeof(struct entry));
    while (*text != '\0') {
        const char *end = block->section.is_whole ? text + strlen(text) : next_line(text);
        while (strspn(end, " ") > indent) {
            end = next_line(end);
        }
        if (block->count < block->section.entries_max) {
            block->entries[block->count] = wrap_entry(arena, text, end, &block->section);
        }
        block->count++;
        text = end + strspn(end, "\n");
    }
}

static void close_section(struct screen *screen)
{
    if (screen->stream == NULL) {
        return;
    }
    const int closed = fclose(screen->stream);
    ASSERT(closed == 0);
    struct block *block = vec_at(&screen->blocks, screen->blocks.count - 1);
    const char *text = screen->text + strspn(screen->text, "\n");
    take_entries(&screen->arena, block, take_head(&screen->arena, block, text));
    free(screen->text);
    screen->stream = NULL;
}

void screen_init(struct screen *screen)
{
    *screen = (struct screen){.stream = NULL};
    arena_init(&screen->arena);
    vec_init(&screen->blocks, sizeof(struct block), UINT32_MAX);
}

FILE *screen_add(struct screen *screen, struct screen_section section)
{
    ASSERT(section.entries_wanted >= 1 && section.entries_wanted <= section.entries_max);
    close_section(screen);
    const struct block block = {.section = section, .shown = {.clip = CLIP_LEAST}};
    vec_append(&screen->blocks, &block);
    screen->stream = open_memstream(&screen->text, &screen->size);
    ASSERT(screen->stream != NULL);
    return screen->stream;
}

/* ------------------------------------------------------------------------------------- fitting */

static uint32_t height_of(const struct block *block, struct extent extent)
{
    if (extent.entries == 0) {
        return 0;
    }
    uint32_t height = 1 + block->head.height + (extent.entries < block->count ? 1 : 0);
    for (uint32_t i = 0; i < extent.entries; i++) {
        const struct entry *entry = &block->entries[i];
        for (uint32_t k = 0; k < entry->count; k++) {
            height += is_shown(entry, k, extent.clip) ? entry->lines[k].height : 0;
        }
    }
    return height;
}

/* Takes the largest extent up to `goal` that fits. Longer entries come before more entries. */
static void grow(struct block *block, struct extent goal, uint32_t *spare)
{
    const uint32_t room = *spare + height_of(block, block->shown);
    const uint64_t count = min_u64(goal.entries, min_u64(block->count, block->section.entries_max));
    struct extent *shown = &block->shown;
    while (shown->clip < goal.clip &&
           height_of(block, (struct extent){shown->entries, shown->clip + 1}) <= room) {
        shown->clip++;
    }
    /* The last entry replaces the line that counts the omitted ones, so every number is tried. */
    for (uint32_t entries = shown->entries + 1; entries <= count; entries++) {
        if (height_of(block, (struct extent){entries, shown->clip}) <= room) {
            shown->entries = entries;
        }
    }
    *spare = room - height_of(block, *shown);
}

enum round { ROUND_WANTED, ROUND_WHOLE, ROUND_FURTHER };

static struct extent goal_of(const struct block *block, enum round round)
{
    switch (round) {
    case ROUND_WANTED:
        return (struct extent){block->section.entries_wanted, CLIP_USUAL};
    case ROUND_WHOLE:
        return (struct extent){0, CLIP_MOST};
    case ROUND_FURTHER:
        return (struct extent){block->shown.entries + 1, 0};
    }
    UNREACHABLE();
}

/* Returns true if a section got another entry. */
static bool run_round(const struct screen *screen, enum round round, uint32_t *spare)
{
    bool has_grown = false;
    for (uint32_t rank = 0, done = 0; done < screen->blocks.count; rank++) {
        for (uint32_t i = 0; i < screen->blocks.count; i++) {
            struct block *block = vec_at(&screen->blocks, i);
            const uint32_t before = block->shown.entries;
            if (block->section.rank == rank) {
                grow(block, goal_of(block, round), spare);
                has_grown = has_grown || block->shown.entries > before;
                done++;
            }
        }
    }
    return has_grown;
}

/* ------------------------------------------------------------------------------------ printing */

static void print_block(const struct block *block, FILE *out)
{
    fprintf(out, "\n%s", block->head.text);
    for (uint32_t i = 0; i < block->shown.entries; i++) {
        const struct entry *entry = &block->entries[i];
        for (uint32_t k = 0; k < entry->count; k++) {
            fputs(is_shown(entry, k, block->shown.clip) ? entry->lines[k].text : "", out);
        }
    }
    if (block->shown.entries < block->count) {
        fprintf(out, "    and %u more (see --details)\n", block->count - block->shown.entries);
    }
}

void screen_finish(struct screen *screen, uint32_t lines_max, FILE *out)
{
    uint32_t spare = lines_max;
    close_section(screen);
    for (uint32_t i = 0; i < screen->blocks.count; i++) {
        struct block *block = vec_at(&screen->blocks, i);
        block->shown.entries = block->count > 0 ? 1 : 0;
        /* A long table must not displace the reasons for the verdict. */
        const uint64_t charged_max = block->section.is_whole ? WHOLE_LINES : UINT32_MAX;
        spare -= (uint32_t)min_u64(spare, min_u64(charged_max, height_of(block, block->shown)));
    }
    run_round(screen, ROUND_WANTED, &spare);
    run_round(screen, ROUND_WHOLE, &spare);
    for (bool has_grown = true; has_grown;) {
        has_grown = run_round(screen, ROUND_FURTHER, &spare);
    }
    for (uint32_t i = 0; i < screen->blocks.count; i++) {
        const struct block *block = vec_at(&screen->blocks, i);
        if (block->shown.entries > 0) {
            print_block(block, out);
        }
    }
    vec_release(&screen->blocks);
    arena_release(&screen->arena);
}
