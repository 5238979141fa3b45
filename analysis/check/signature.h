/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the signatures of violations. sim/base/signature.h explains their form. */
#ifndef SQUALL_ANALYSIS_SIGNATURE_H
#define SQUALL_ANALYSIS_SIGNATURE_H

#include "sim/base/signature.h"
#include "sim/base/vec.h"
#include "sim/spec/judging.h"

/* True if the check's duplicates have a signature of their own, such as `queue duplicate`. */
bool signature_names_duplicates(const char *check);
/* For a violation that one of squall's checks reports. `anomaly` may be NULL or "". */
struct signature signature_of_check(const char *check, const char *anomaly);
/* For a message of a model, which may begin with "ANOMALY:". */
struct signature signature_of_foreign(const char *check, const char *message);
/* Does one of the violations (struct result_violation) have this signature? An accepted violation
 * does not stand for one that is not accepted. */
bool signature_is_among(const struct vec *violations, const struct signature *signature,
                        bool is_known);
/* Can a run keep one more violation? The last slot is for one that is not accepted. */
bool signature_has_room(const struct vec *violations, bool is_known);
/* In a pattern, * matches any text and ? matches any byte. */
bool signature_matches(const char *pattern, const char *signature);
/* Does the known bug list this signature as a consequence? */
bool signature_is_consequence(const struct spec_known *known, const char *signature);

#endif
