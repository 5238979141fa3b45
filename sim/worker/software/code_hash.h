/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A hash of the code under test: a plugin's file and the libraries it depends on, or the library
 * behind a built-in model. Code built into squall is covered by the engine number
 * (sim/core/engine.h). */
#ifndef SQUALL_WORKER_CODE_HASH_H
#define SQUALL_WORKER_CODE_HASH_H

#include "squall_check.h"

#include <stdint.h>

/* Depends only on the bytes, not on the paths. It reads the files, so cache the result. */
uint64_t code_hash(const struct sq_model *model);
uint64_t code_hash_of_checker(const struct sq_checker *checker);
/* Hashes a file's contents. Returns 0 if it is empty or cannot be read. */
uint64_t code_hash_file(const char *path);

#endif
