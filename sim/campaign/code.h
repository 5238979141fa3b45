/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The bytes of the code under test, as a hash: those of a plug-in's file and of the libraries that
 * it brings with it, or of the library behind a built-in model. What is built into squall itself is
 * told by the engine's number (sim/core/engine.h). */
#ifndef SQUALL_CAMPAIGN_CODE_H
#define SQUALL_CAMPAIGN_CODE_H

#include "squall_check.h"

#include <stdint.h>

/* The same for the same bytes, wherever the files are. Reads them: keep it. */
uint64_t code_hash(const struct sq_model *model);
uint64_t code_hash_of_checker(const struct sq_checker *checker);
/* Of any file's contents; 0 if it is empty or cannot be read. */
uint64_t code_hash_file(const char *path);

#endif
