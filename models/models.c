/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of built-in models, of the rows of models.def. */
#include "models.h"


const struct sq_model *const models_builtin[] = {
#define MODEL(name) &name,
#include "models.def"
#undef MODEL
    NULL,
};

const struct models_absent models_absent[] = {
#ifdef RAFT_OMITTED
    {"raft", RAFT_OMITTED},
    {"raft-sqlite", RAFT_OMITTED},
#endif
#ifdef DQLITE_OMITTED
    {"raft-dqlite", DQLITE_OMITTED},
#endif
#ifdef PROCESS_OMITTED
    {"process", PROCESS_OMITTED},
#endif
    {NULL, NULL},
};

/* Their nodes keep a bit or a row for each other, or do not replicate. */
const struct models_limit models_limits[] = {
    {"content", 64},     {"primary-backup", 64}, {"quorum", 64}, {"raft", 64},
    {"raft-sqlite", 64}, {"raft-dqlite", 64},    {"tree", 64},   {"mvcc", 1},
    {NULL, 0},
};
