/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/signature.h"

#include "analysis/run/result.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/spec/judging.h"

#include <string.h>

/* They were released with the check's name as their signature, which still matches them. */
static const struct duplicate {
    const char *check;
    const char *message;
    const char *signature;
} duplicates[] = {{"queue", "duplicate:*", "queue duplicate"},
                  {"set", "duplicate:*", "set duplicate"},
                  {"sound-by-type", "repeated:*", "sound-by-type repeated"}};

static const struct duplicate *duplicate_of(const char *check)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(duplicates); i++) {
        if (strcmp(check, duplicates[i].check) == 0) {
            return &duplicates[i];
        }
    }
    return NULL;
}

bool signature_names_duplicates(const char *check)
{
    return duplicate_of(check) != NULL;
}

/* These checks start each message with the name of an anomaly and a colon. The other anomalies of
 * `bank` were released with the check's name as their signature. */
static bool names_anomalies(const char *check, const char *message)
{
    const struct duplicate *duplicate = duplicate_of(check);
    if (duplicate != NULL) {
        return text_glob(duplicate->message, message);
    }
    if (strcmp(check, "bank") == 0) {
        return strncmp(message, PHRASE_WRONG_BALANCE, strlen(PHRASE_WRONG_BALANCE)) == 0;
    }
    return strcmp(check, "watch") == 0 || strcmp(check, "revisions") == 0 ||
           strcmp(check, "lease") == 0 || strcmp(check, "lock") == 0;
}

struct signature signature_of_check(const char *check, const char *message)
{
    const size_t length = strcspn(message, ": \n");
    return signature_of_name(
        check, message, names_anomalies(check, message) && message[length] == ':' ? length : 0);
}

bool signature_is_among(const struct vec *violations, const struct signature *signature,
                        bool is_known)
{
    for (uint32_t i = 0; i < violations->count; i++) {
        const struct result_violation *violation = vec_at(violations, i);
        if ((is_known || !violation->is_known) &&
            strcmp(violation->signature.text, signature->text) == 0) {
            return true;
        }
    }
    return false;
}

bool signature_has_room(const struct vec *violations, bool is_known)
{
    return violations->count + (is_known ? 1 : 0) < RESULT_VIOLATIONS_MAX;
}

bool signature_matches(const char *pattern, const char *signature)
{
    const struct duplicate *duplicate = duplicate_of(pattern);
    return strcmp(pattern, signature) == 0 || text_glob(pattern, signature) ||
           (duplicate != NULL && strcmp(duplicate->signature, signature) == 0);
}

bool signature_is_consequence(const struct spec_known *known, const char *signature)
{
    for (uint32_t i = 0; i < known->consequence_count; i++) {
        if (signature_matches(known->consequences[i], signature)) {
            return true;
        }
    }
    return false;
}
