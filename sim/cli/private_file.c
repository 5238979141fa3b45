/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/private_file.h"

#include "sim/base/secrets.h"

#include <sys/stat.h>

bool private_file_open(struct outfile *file, const char *path, enum outfile_kind kind,
                       struct err *err)
{
    if (!outfile_open(file, path, kind, err)) {
        return false;
    }
    if (secrets_exist()) {
        const bool is_private =
            file->target.length > 0 && fchmod(fileno(file->stream), S_IRUSR | S_IWUSR) == 0;
        (void)fprintf(stderr, "squall: '%s' can hold values of Secrets or env files%s\n", path,
                      is_private ? ", so only its owner can read it" : "");
    }
    return true;
}

bool private_file_write(const char *path, enum outfile_kind kind, const struct text *text,
                        struct err *err)
{
    struct outfile file;
    if (!private_file_open(&file, path, kind, err)) {
        return false;
    }
    (void)fwrite(text_of(text), 1, text->length,
                 file.stream); /* outfile_commit reports a failure */
    return outfile_commit(&file, err);
}
