/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The passwords and tokens of scenarios, the values of Secrets, secret files and env files, and
 * those that logins have returned (docs/reference/secrets.md). The list is global, because all
 * outputs must mask them. No simulated event depends on it. */
#ifndef SQUALL_BASE_SECRETS_H
#define SQUALL_BASE_SECRETS_H

#include "sim/base/text.h"

#include <stddef.h>
#include <stdint.h>

#define SECRETS_PREFIX     "<secret:" /* of a reference, which continues with a name and `>` */
#define SECRETS_MASKED_MIN 8          /* a shorter value would match parts of ordinary words */

struct secret {
    const char *reference;
    const char *value;
    size_t length; /* of the value; never 0 */
};

/* Selects the scenario file to which secrets_add and secrets_list refer. */
void secrets_select(const char *file);
/* Copies both. A second value of a name gets a numbered reference. */
void secrets_add(const char *name, const char *value);
/* Masks a value of under SECRETS_MASKED_MIN characters too, as a whole word. */
void secrets_mask_short(const char *value);
/* True if no letter or digit adjoins these bytes of the text. */
bool secrets_is_word(const char *text, const char *at, size_t length);
/* Masks a token or cookie that a server has issued, also as a part of a URL. Only the latest ones
 * are kept. They outlast their run, because its story comes from a repetition. */
void secrets_add_issued(const char *value);
/* In the order of their reading. The array is valid until the next secrets_add. */
const struct secret *secrets_list(uint32_t *count);
/* Of two secrets at one place of a text: true if the first should be named. `other` may be NULL. */
bool secrets_is_better(const struct secret *secret, const struct secret *other);
/* True if any scenario has some. */
bool secrets_exist(void);
/* Stops masking the values that are part of a text which every report shows, such as a name. */
void secrets_publish(const char *text);

/* Replaces each long enough line of any scenario's values with `***`. Returns `text`, or a copy
 * that is valid until the next call. */
const char *secrets_mask(const char *text);
/* The same without plain words, which a signature may need. Its text must pass
 * secrets_mask before it is stored. */
const char *secrets_mask_early(const char *text);
/* The first value from the command line in `text`, or NULL. Its reference is `<secret:$NAME>`. */
const struct secret *secrets_find_override(const char *text, size_t *offset);
/* True if these bytes occur in one of the masked values. */
bool secrets_contain(const char *part, size_t length);

/* Appends a part of an HTTP request, with a reference in place of each masked value of the selected
 * scenario. A plain word that serves as a name or as a segment of a path stays. */
void secrets_add_referring(struct text *out, const char *text);
/* The same with `***` for each reference, so it gives the same for a redacted scenario. */
void secrets_add_masked(struct text *out, const char *text);

#endif
