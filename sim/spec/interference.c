/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/interference.h"

#include "sim/base/base.h"

static const struct interference_row rows[] = {
#define DOUBT(kind, word, family, scope, reach, ...)                                               \
    {word, FAMILY_##family, SCOPE_##scope, REACH_##reach, __VA_ARGS__},
#include "sim/spec/doubt.def"
};

const struct interference_row *interference_row_of(enum interference_kind kind)
{
    ASSERT(kind < INTERFERENCE_KIND_COUNT);
    return &rows[kind];
}

enum interference_kind interference_find(const char *word)
{
    enum interference_kind kind = 0;
    while (kind < INTERFERENCE_KIND_COUNT && strcmp(rows[kind].word, word) != 0) {
        kind++;
    }
    return kind;
}

enum interference_reach interference_reach_of(const char *word)
{
    const enum interference_kind kind = interference_find(word);
    return kind < INTERFERENCE_KIND_COUNT ? rows[kind].reach : REACH_NONE;
}

const char *interference_family_title(enum interference_family family)
{
    static const char *const titles[] = {
#define FAMILY(family, title, description) title,
#include "sim/spec/doubt.def"
    };
    ASSERT(family < FAMILY_COUNT);
    return titles[family];
}
