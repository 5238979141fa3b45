/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recognises, by content, the files that output must not replace. */
#ifndef SQUALL_BASE_FILE_TYPE_H
#define SQUALL_BASE_FILE_TYPE_H

enum file_type {
    FILE_TYPE_OTHER,    /* also a missing or unreadable file */
    FILE_TYPE_DATABASE, /* SQLite, such as a results file */
    FILE_TYPE_PROGRAM,  /* ELF, or a script that starts with #! */
    FILE_TYPE_SCENARIO, /* YAML or JSON with the key `squall: N` or `extends` */
};

/* Both read regular files only, so they never block on a pipe. */
enum file_type file_type_of(const char *path);
bool file_starts_with(const char *path, const char *prefix);

#endif
