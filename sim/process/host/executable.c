/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves a command to an executable, and checks that the loader can start it. The interpreter
 * of a script is looked up here like any command, and not by env(1) in the node's PATH. */
#include "sim/base/architecture.h"
#include "sim/base/host_view.h"
#include "sim/base/rooted_path.h"
#include "sim/process/arch/arch.h"
#include "sim/process/host/requires.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define WORDS_MAX 4

static bool read_segments(int file, const Elf64_Ehdr *header, uint64_t size, char linker[PATH_SIZE])
{
    linker[0] = '\0';
    for (uint32_t i = 0; i < header->e_phnum; i++) {
        Elf64_Phdr segment;
        if (pread(file, &segment, sizeof(segment),
                  (off_t)(header->e_phoff + i * sizeof(segment))) != sizeof(segment) ||
            (segment.p_type == PT_LOAD && segment.p_filesz > 0 &&
             segment.p_offset + segment.p_filesz > size)) {
            return false;
        }
        if (segment.p_type == PT_INTERP && segment.p_filesz < PATH_SIZE) {
            const ssize_t length = pread(file, linker, segment.p_filesz, (off_t)segment.p_offset);
            linker[length > 0 ? length : 0] = '\0';
            host_view_note(HOST_READ, linker);
        }
    }
    return header->e_phnum > 0 && header->e_phnum <= PROGRAM_SEGMENTS;
}

static const char *describe_foreign(const Elf64_Ehdr *header)
{
    static char text[128];
    const struct architecture *other = architecture_of_elf(header->e_machine);
    if (other == NULL || other == architecture_own()) {
        return "is not an " ARCH_TITLE " executable";
    }
    snprintf(text, sizeof(text), "is built for %s, but this machine runs only %s programs",
             other->name, architecture_own()->name);
    return text;
}

static const char *look_at_program(int file, struct executable *program)
{
    Elf64_Ehdr header;
    struct stat status = {.st_size = 0};
    if (pread(file, &header, sizeof(header), 0) != sizeof(header) ||
        memcmp(header.e_ident, ELFMAG, SELFMAG) != 0) {
        return "is neither an executable nor a script with a #! line";
    }
    if (header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_machine != ARCH_ELF_MACHINE) {
        return describe_foreign(&header);
    }
    if (fstat(file, &status) == 0 &&
        (rooted_mode(&status, host_view_is_rooted()) & (S_ISUID | S_ISGID)) != 0) {
        return "runs as another user (setuid), which squall does not allow";
    }
    return read_segments(file, &header, (uint64_t)status.st_size, program->linker)
               ? NULL
               : "is not a valid ELF executable";
}

/* Parses '#!INTERPRETER [ARGUMENT]' in place. */
static const char *split_line(char *line, char **argument)
{
    line += strspn(line, " \t");
    char *end = line + strcspn(line, " \t\r\n");
    const bool has_more = *end == ' ' || *end == '\t';
    *end = '\0';
    *argument = has_more ? end + 1 + strspn(end + 1, " \t") : end;
    (*argument)[strcspn(*argument, "\r\n")] = '\0';
    return line;
}

static void add_front(struct executable *program, const char *word)
{
    SHM_ASSERT(program->word_count < WORDS_MAX);
    for (uint32_t i = program->word_count; i > 0; i--) {
        memcpy(program->words[i], program->words[i - 1], PATH_SIZE);
    }
    snprintf(program->words[0], PATH_SIZE, "%s", word);
    program->word_count++;
}

const char *executable_find(const struct spec_program *options, const char *name,
                            struct executable *program)
{
    static char reason[PATH_SIZE + 256];
    char wanted[PATH_SIZE];
    program->word_count = 0;
    snprintf(wanted, sizeof(wanted), "%s", name);
    while (program->word_count < WORDS_MAX - 1) {
        char line[PATH_SIZE] = "";
        char *argument = line;
        if (!requires_find_program(options, wanted, program->path)) {
            snprintf(reason, sizeof(reason),
                     "command: the program '%s' was not found, or is not executable", wanted);
            return reason;
        }
        add_front(program, program->word_count == 0 ? wanted : program->path);
        const int file = open(host_view_read(program->path), O_RDONLY | O_CLOEXEC);
        const ssize_t length = file < 0 ? -1 : pread(file, line, sizeof(line) - 1, 0);
        if (length < 2 || memcmp(line, "#!", 2) != 0) {
            const char *wrong = file < 0 ? "cannot be read" : look_at_program(file, program);
            close(file);
            snprintf(reason, sizeof(reason), "command: '%s' %s", program->path,
                     wrong != NULL ? wrong : "");
            return wrong != NULL ? reason : NULL;
        }
        close(file);
        memcpy(program->words[0], program->path, PATH_SIZE); /* the script for the interpreter */
        const char *interpreter = split_line(line + 2, &argument);
        const bool is_env = strcmp(interpreter, "/usr/bin/env") == 0 && *argument != '\0';
        if (!is_env && *argument != '\0') {
            add_front(program, argument);
        }
        snprintf(wanted, sizeof(wanted), "%s", is_env ? argument : interpreter);
    }
    return "command: too many levels of script interpreters";
}

const char *executable_refuse(const struct spec_program *options, const char *option,
                              struct spec_texts command)
{
    static struct executable program;
    static char reason[PATH_SIZE + 320];
    if (command.count == 0 || spec_has_image(options)) {
        return NULL;
    }
    /* The path would be absolute by now if the scenario's directory had the file. */
    const char *name = command.items[0];
    if (strncmp(name, "./", 2) == 0 || strncmp(name, "../", 3) == 0) {
        snprintf(reason, sizeof(reason),
                 "%s: the program '%s' was not found; the path is relative to the scenario file",
                 option, name);
        return reason;
    }
    const char *wrong = executable_find(options, name, &program);
    if (wrong == NULL) {
        return NULL;
    }
    snprintf(reason, sizeof(reason), "%s%s", option, wrong + strlen("command"));
    return reason;
}

/* -------------------------------------------------------------------------------------- hashes */

uint64_t executable_hash(const struct spec_program *options, struct spec_texts command)
{
    static struct executable program;
    uint64_t hash = 0;
    if (spec_has_image(options)) { /* the words name files of the image */
        return launch_loader() != NULL ? elf_deps_hash(launch_loader(), hash) : hash;
    }
    if (command.count == 0 || executable_find(options, command.items[0], &program) != NULL) {
        return hash;
    }
    hash = elf_deps_hash(program.path, hash);
    if (launch_loader() != NULL) {
        hash = elf_deps_hash(launch_loader(), hash);
    }
    for (uint32_t i = 0; i + 1 < program.word_count; i++) {
        const char *script = program.words[i + 1];
        hash = script[0] == '/' ? elf_deps_hash(script, hash) : hash;
    }
    for (uint32_t i = 1; i < command.count; i++) {
        const char *word = command.items[i];
        hash = word[0] == '/' ? elf_deps_hash(word, hash) : hash;
    }
    return hash;
}
