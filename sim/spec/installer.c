/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/installer.h"

#include "sim/base/base.h"

#include <string.h>
#include <strings.h>

static bool is_installer_word(const char *word, size_t length)
{
    static const char *const words[] = {
        "install",      "installer",    "installation",  "install-wizard", "setup",
        "setup-config", "setup-wizard", "initial-setup", "first-run",      "firstrun"};
    for (size_t i = 0; i < ARRAY_COUNT(words); i++) {
        if (strlen(words[i]) == length && strncasecmp(word, words[i], length) == 0) {
            return true;
        }
    }
    return false;
}

bool installer_has_path(const char *path)
{
    for (; *path == '/' && strncmp(path, "/doc", strlen("/doc")) != 0;
         path += 1 + strcspn(path + 1, "/?")) {
        if (is_installer_word(path + 1, strcspn(path + 1, "/?."))) {
            return true;
        }
    }
    return false;
}

bool installer_has_title(const char *title)
{
    return title != NULL && is_installer_word(title, strcspn(title, " :|"));
}
