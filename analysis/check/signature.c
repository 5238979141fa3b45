/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/signature.h"

#include "analysis/history/finding.h"
#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/spec/judging.h"

#include <stdio.h>
#include <string.h>

/* As a pattern, the name of such a check also matches its duplicates. */
bool signature_names_duplicates(const char *check)
{
    return strcmp(check, "queue") == 0 || strcmp(check, "set") == 0 || strcmp(check, "log") == 0 ||
           strcmp(check, "sound-by-type") == 0;
}

/* All other anomalies have only the check's name as their signature. */
static bool has_own_signature(const char *check, const char *anomaly)
{
    if (signature_names_duplicates(check)) {
        return finding_is_duplicate(anomaly);
    }
    if (strcmp(check, "bank") == 0) {
        return text_glob(PHRASE_WRONG_BALANCE "*", anomaly);
    }
    return strcmp(check, "watch") == 0 || strcmp(check, "revisions") == 0 ||
           strcmp(check, "lease") == 0 || strcmp(check, "lock") == 0;
}

struct signature signature_of_check(const char *check, const char *anomaly)
{
    const char *name = anomaly != NULL && has_own_signature(check, anomaly) ? anomaly : "";
    return signature_of_name(check, name, strlen(name));
}

struct signature signature_of_foreign(const char *check, const char *message)
{
    char word[RESULT_MESSAGE_SIZE];
    const size_t length = strcspn(message, ": \n");
    (void)snprintf(word, sizeof(word), "%.*s", (int)length, message);
    return signature_of_check(check, message[length] == ':' ? word : NULL);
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
    const size_t length = strlen(pattern);
    /* A pattern that names no calls sees only the stem. So "requests-recover *db*" accepts the
     * service db, but not a worker that has stopped calling it. */
    char stem[SIGNATURE_SIZE];
    const size_t stem_length = signature_stem_length(signature);
    if (signature[stem_length] != '\0' && signature_stem_length(pattern) == length) {
        (void)snprintf(stem, sizeof(stem), "%.*s", (int)stem_length, signature);
        signature = stem;
    }
    return strcmp(pattern, signature) == 0 || text_glob(pattern, signature) ||
           (signature_names_duplicates(pattern) && strncmp(signature, pattern, length) == 0 &&
            signature[length] == ' ');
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
