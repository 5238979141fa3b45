/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall new: writes a starter scenario for a question. The templates in sim/cli/new/ are built in,
 * and the first line of each is its question. The new file points editors to the schema, and the
 * scenario is named after the file. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/outfile.h"
#include "sim/input/schema.h"
#include "sim/worker/runner.h"

#include <argp.h>
#include <string.h>
#include <unistd.h>

extern const char lost_writes_yaml[];
extern const char comes_back_yaml[];
extern const char replicas_yaml[];
extern const char gate_yaml[];

static const struct {
    const char *name;
    const char *text;
} questions[] = {
    {"lost-writes", lost_writes_yaml},
    {"comes-back", comes_back_yaml},
    {"replicas", replicas_yaml},
    {"gate", gate_yaml},
};

static const char doc[] =
    "Writes a scenario with comments that answers a question as it stands, and is meant to be "
    "changed. FILE is QUESTION.yaml if not given; a file that exists is never overwritten. Without "
    "QUESTION it says which there are.\v"
    "Example:\n  squall new lost-writes && squall run lost-writes.yaml";

struct arguments {
    const char *question;
    const char *file;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    if (key != ARGP_KEY_ARG) {
        return ARGP_ERR_UNKNOWN;
    }
    if (state->arg_num > 1) {
        argp_usage(state);
    }
    *(state->arg_num == 0 ? &arguments->question : &arguments->file) = argument;
    return 0;
}

const char *new_question(uint32_t index)
{
    return index < ARRAY_COUNT(questions) ? questions[index].name : NULL;
}

static void print_questions(FILE *out)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(questions); i++) {
        const char *question = questions[i].text + strlen("# ");
        fprintf(out, "  squall new %-14s %.*s\n", questions[i].name, (int)strcspn(question, "\n"),
                question);
    }
}

/* By its name, or in words. UINT32_MAX: there is none. */
static uint32_t find_question(const char *asked)
{
    char lines[ARRAY_COUNT(questions)][128];
    const char *names[2 * ARRAY_COUNT(questions)];
    for (uint32_t i = 0; i < ARRAY_COUNT(questions); i++) {
        const char *line = questions[i].text + strlen("# ");
        snprintf(lines[i], sizeof(lines[i]), "%.*s", (int)strcspn(line, "\n"), line);
        names[i] = questions[i].name;
        names[ARRAY_COUNT(questions) + i] = lines[i];
    }
    const char *nearest = text_nearest(asked, names, ARRAY_COUNT(names));
    for (uint32_t i = 0; i < ARRAY_COUNT(questions); i++) {
        if (nearest == lines[i] || text_is_same_word(asked, names[i])) {
            return i;
        }
    }
    fprintf(stderr, "squall: no scenario for '%s'", asked);
    if (nearest != NULL) {
        fprintf(stderr, "; did you mean '%s'?", nearest);
    }
    fprintf(stderr, "\n");
    print_questions(stderr);
    return UINT32_MAX;
}

/* The template with the file's own name, and the schema for editors if it is installed. */
static void fill(struct text *out, const char *template, const char *file)
{
    char schema[4200];
    char name[SCHEMA_NAME_BYTES];
    const char *base = strrchr(file, '/') == NULL ? file : strrchr(file, '/') + 1;
    const char *old = strstr(template, "\nname: ") + strlen("\nname: ");
    const size_t length = strcspn(old, "\n");
    installed_path("scenario.schema.json", schema, sizeof(schema));
    if (access(schema, R_OK) == 0) {
        text_printf(out, "# yaml-language-server: $schema=%s\n", schema);
    }
    struct text stem;
    text_init(&stem);
    text_add_bytes(&stem, base, strlen(base) - (text_glob("*.yaml", base) ? strlen(".yaml") : 0));
    schema_make_name(text_of(&stem), name);
    text_release(&stem);
    text_add_bytes(out, template, (size_t)(old - template));
    text_add_bytes(out, *name != '\0' ? name : old, *name != '\0' ? strlen(name) : length);
    text_add(out, old + length);
}

int cmd_new(int argc, char **argv)
{
    static const struct argp argp = {NULL, parse, "[QUESTION [FILE]]", doc, NULL, NULL, NULL};
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    if (arguments.question == NULL) {
        printf("What do you want to know?\n\n");
        print_questions(stdout);
        return EXIT_HELD;
    }
    const uint32_t index = find_question(arguments.question);
    if (index == UINT32_MAX) {
        return EXIT_USAGE;
    }
    char usual[64];
    struct err err = {0};
    struct text text;
    snprintf(usual, sizeof(usual), "%s.yaml", questions[index].name);
    const char *file = arguments.file != NULL ? arguments.file : usual;
    text_init(&text);
    fill(&text, questions[index].text, file);
    const bool is_fine = outfile_write(file, OUTFILE_NEW, text.data, text.length, &err);
    text_release(&text);
    if (!is_fine) {
        return fail(&err);
    }
    printf("%s runs as it stands, and says what to change:\n  squall run ", file);
    print_quoted(stdout, file);
    printf("\n");
    return EXIT_HELD;
}
