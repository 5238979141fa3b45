/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall new: writes a starter scenario for a question. The templates in sim/cli/new/ are built in,
 * and the first line of each is its question. The new file points editors to the schema, and the
 * scenario is named after the file.
 *
 * A recipe of scenarios/servers/ is a template too. The scripts that it names as "./NAME" are
 * written next to the new file. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/outfile.h"
#include "sim/input/schema.h"
#include "sim/worker/run/runner.h"

#include <argp.h>
#include <string.h>
#include <unistd.h>

#define TEMPLATE(file, ...) extern const char file##_yaml[];
#define RECIPE(file)
#define FAMILY(file)
#include "sim/cli/new/templates.def"

/* The name and the text of each file in scenarios/servers/, then NULL. The Makefile generates it.
 */
extern const char *const server_files[];

static const struct template {
    const char *text; /* NULL: it is a recipe */
    const char *name;
    bool has_family;
} templates[] = {
#define TEMPLATE(file, ...) {.text = file##_yaml, __VA_ARGS__},
#define RECIPE(file)        {.name = (file)},
#define FAMILY(file)        {.name = (file), .has_family = true},
#include "sim/cli/new/templates.def"
};

static const char doc[] =
    "Creates a scenario from a template. Each template answers one question, runs unchanged, and "
    "has comments that show what to adapt. Without TEMPLATE, the templates are listed.\v"
    "FILE defaults to TEMPLATE.yaml. The template for a real server also creates its scripts, in "
    "the "
    "directory of FILE. An existing file is never overwritten.\n\n"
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

static const char *text_of_template(const struct template *template)
{
    const size_t length = strlen(template->name);
    for (const char *const *file = server_files; template->text == NULL; file += 2) {
        ASSERT(file[0] != NULL);
        if (strncmp(file[0], template->name, length) == 0 &&
            strcmp(file[0] + length, ".yaml") == 0) {
            return file[1];
        }
    }
    return template->text;
}

const char *template_name(uint32_t index)
{
    return index < ARRAY_COUNT(templates) ? templates[index].name : NULL;
}

const char *template_question(uint32_t index, struct arena *arena)
{
    ASSERT(index < ARRAY_COUNT(templates));
    const char *line = text_of_template(&templates[index]) + strlen("# ");
    return arena_strndup(arena, line, strcspn(line, "\n"));
}

static void print_templates(FILE *out, struct arena *arena)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(templates); i++) {
        fprintf(out, "  squall new %-18s %s\n", templates[i].name, template_question(i, arena));
    }
}

/* Finds a template by its name or its question. NULL after a message. */
static const struct template *find_template(const char *asked, struct arena *arena)
{
    enum { NAME, QUESTION, WORDS };
    const char *words[WORDS * ARRAY_COUNT(templates)];
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        words[i] =
            i % WORDS == NAME ? templates[i / WORDS].name : template_question(i / WORDS, arena);
    }
    const char *nearest = *asked == '\0' ? NULL : text_nearest(asked, words, ARRAY_COUNT(words));
    const char *meant = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(words); i++) {
        const struct template *template = &templates[i / WORDS];
        if (words[i] == nearest && (i % WORDS == QUESTION || text_is_same_word(asked, nearest))) {
            return template;
        }
        meant = words[i] == nearest ? template->name : meant;
    }
    if (meant != NULL) {
        diagnostics_error(err_suggest(MISTAKE_UNKNOWN_VALUE, meant),
                          "unknown template '%s'; did you mean '%s'?", asked, meant);
    } else {
        diagnostics_error(MISTAKE_UNKNOWN_VALUE, "unknown template '%s'", asked);
    }
    print_templates(stderr, arena);
    return NULL;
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

/* True if the text has "./NAME" as a whole file name. */
static bool names_script(const char *text, const char *name)
{
    const size_t length = strlen(name);
    for (const char *at = strstr(text, "./"); at != NULL; at = strstr(at + 1, "./")) {
        if (strncmp(at + 2, name, length) == 0 && strchr(" ,]}\"'\n", at[2 + length]) != NULL) {
            return true;
        }
    }
    return false;
}

static bool write_unless_present(const char *path, struct sq_buffer text, struct err *err)
{
    const bool exists = access(path, F_OK) == 0;
    if (!exists && !outfile_write(path, OUTFILE_NEW, text.data, text.size, err)) {
        return false;
    }
    printf(exists ? "Kept %s, which already exists.\n" : "Created %s.\n", path);
    return true;
}

/* Writes the scripts of a recipe into the directory of `file`, and keeps those that exist. */
static bool write_scripts(const char *recipe, const char *file, struct arena *arena,
                          struct err *err)
{
    const int directory = strrchr(file, '/') == NULL ? 0 : (int)(strrchr(file, '/') + 1 - file);
    for (const char *const *script = server_files; script[0] != NULL; script += 2) {
        if (!names_script(recipe, script[0])) {
            continue;
        }
        const char *path = arena_printf(arena, "%.*s%s", directory, file, script[0]);
        if (!write_unless_present(path, (struct sq_buffer){script[1], strlen(script[1])}, err)) {
            return false;
        }
    }
    return true;
}

/* The path for a scenario of the family, such as kv-gate.yaml if `file` is kv.yaml. */
static const char *relative_of(const struct template *template, const char *shipped,
                               const char *file, struct arena *arena)
{
    const char *suffix = shipped + strlen(template->name);
    const bool has_extension = text_glob("*.yaml", file) || text_glob("*.yml", file);
    const size_t stem = has_extension ? (size_t)(strrchr(file, '.') - file) : strlen(file);
    return *suffix == '.' ? file
                          : arena_printf(arena, "%.*s%.*s", (int)stem, file,
                                         (int)strcspn(suffix, "\n"), suffix);
}

static bool write_family(const struct template *template, const char *file, struct arena *arena,
                         struct err *err)
{
    const char *pattern = arena_printf(arena, "%s-*.yaml", template->name);
    bool is_fine = true;
    for (const char *const *member = server_files; member[0] != NULL && is_fine; member += 2) {
        if (!text_glob(pattern, member[0])) {
            continue;
        }
        const char *base = strstr(member[1], "\nextends: ") + strlen("\nextends: ");
        const char *rest = strchr(base, '\n');
        const char *for_tests = strstr(rest, "# tests/");
        const char *path = relative_of(template, member[0], file, arena);
        struct text text;
        text_init(&text);
        text_add_bytes(&text, member[1], (size_t)(base - member[1]));
        yaml_write_flow(yaml_scalar_new(arena, (struct spec_place){0},
                                        basename(relative_of(template, base, file, arena))),
                        &text);
        text_add_bytes(&text, rest, for_tests != NULL ? (size_t)(for_tests - rest) : strlen(rest));
        const char *rebased = text_finish(&text, arena);
        text_init(&text);
        fill(&text, rebased, path);
        is_fine = write_unless_present(path, (struct sq_buffer){text.data, text.length}, err);
        text_release(&text);
    }
    return is_fine;
}

static int write_template(const struct arguments *arguments, struct arena *arena)
{
    const struct template *template = find_template(arguments->question, arena);
    if (template == NULL) {
        return EXIT_USAGE;
    }
    struct err err = {0};
    struct text text;
    const char *file =
        arguments->file != NULL ? arguments->file : arena_printf(arena, "%s.yaml", template->name);
    text_init(&text);
    fill(&text, text_of_template(template), file);
    const bool is_recipe = template->text == NULL;
    const bool is_fine =
        outfile_check(file, OUTFILE_NEW, &err) &&
        (!is_recipe || write_scripts(text_of_template(template), file, arena, &err)) &&
        (!template->has_family || write_family(template, file, arena, &err)) &&
        outfile_write(file, OUTFILE_NEW, text.data, text.length, &err);
    text_release(&text);
    if (!is_fine) {
        return fail(&err);
    }
    printf("Created %s. Its comments show what to adapt. To run it:\n  squall run ", file);
    print_quoted(stdout, file);
    printf("%s\n", is_recipe ? " --allow-processes" : "");
    return EXIT_HELD;
}

int cmd_new(int argc, char **argv)
{
    static const struct argp argp = {NULL, parse, "[TEMPLATE [FILE]]", doc, NULL, NULL, NULL};
    struct arguments arguments = {0};
    struct arena arena;
    int status = EXIT_HELD;
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    arena_init(&arena);
    if (arguments.question == NULL) {
        printf("Choose the template for your question:\n\n");
        print_templates(stdout, &arena);
    } else {
        status = write_template(&arguments, &arena);
    }
    arena_release(&arena);
    return status;
}
