/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/usual_page.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <string.h>
#include <strings.h>

#define SAMPLES_MIN    3 /* fewer can share a random word */
#define MISSING_ONE_IN 4 /* a date or a link to the next page changes fewer words */

struct scan {
    uint32_t common; /* distinct words of `usual_page.common` */
    bool has_new_alarm;
    const char *uncommon; /* the first such word, or NULL */
};

void usual_page_init(struct usual_page *usual)
{
    *usual = (struct usual_page){0};
    map_init(&usual->common);
    map_init(&usual->alarms);
}

void usual_page_release(struct usual_page *usual)
{
    map_release(&usual->common);
    map_release(&usual->alarms);
}

/* An ending counts, as in "OperationalError" and "alert-danger". */
static bool is_alarm(const char *word, size_t length)
{
    static const char *const alarms[] = {"error",    "errors",  "errno",  "exception",   "failed",
                                         "failure",  "danger",  "unable", "unavailable", "refused",
                                         "sqlstate", "problem", "wrong",  "warning"};
    for (size_t i = 0; i < ARRAY_COUNT(alarms); i++) {
        const size_t size = strlen(alarms[i]);
        if (length >= size && strncasecmp(word + length - size, alarms[i], size) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_letter(unsigned char byte)
{
    return ((byte | 0x20) >= 'a' && (byte | 0x20) <= 'z') || byte == '-' || byte >= 0x80;
}

/* Words with a digit are ids, times or host names, so they do not count. */
static struct scan scan_words(struct usual_page *usual, const char *text, bool is_sample)
{
    struct scan scan = {0};
    usual->scans++;
    while (*text != '\0') {
        const char *word = text;
        bool has_digit = false;
        for (; is_letter((unsigned char)*text) || (*text >= '0' && *text <= '9'); text++) {
            has_digit |= !is_letter((unsigned char)*text);
        }
        const size_t length = (size_t)(text - word);
        text += length == 0;
        if (length == 0 || has_digit) {
            continue;
        }
        const uint64_t hash = hash_bytes(word, length);
        const uint64_t *latest = map_find(&usual->common, hash);
        if (latest != NULL ? *latest != usual->scans : usual->samples == 0) {
            map_put(&usual->common, hash, usual->scans);
            scan.common++;
        }
        if (latest == NULL && usual->samples > 0 && scan.uncommon == NULL) {
            scan.uncommon = word;
        }
        if (latest == NULL && is_alarm(word, length)) {
            scan.has_new_alarm |= map_find(&usual->alarms, hash) == NULL;
            if (is_sample) {
                map_put(&usual->alarms, hash, 1);
            }
        }
    }
    return scan;
}

void usual_page_learn(struct usual_page *usual, uint32_t status, const char *text)
{
    const struct scan scan = scan_words(usual, text, true);
    usual->has_varied |= scan.uncommon != NULL || scan.common < usual->common.count;
    usual->samples++;
    usual->classes |= 1U << (status / 100);
    uint32_t at = 0;
    for (const struct map_entry *entry; (entry = map_next(&usual->common, &at)) != NULL;) {
        if (entry->value != usual->scans) {
            (void)map_remove(&usual->common, entry->key);
        }
    }
}

enum page_match usual_page_match(struct usual_page *usual, uint32_t status, const char *text)
{
    if (usual->samples == 0) {
        return PAGE_USUAL;
    }
    const struct scan scan = scan_words(usual, text, false);
    if (scan.has_new_alarm || (usual->classes >> (status / 100) & 1) == 0) {
        return PAGE_ERROR;
    }
    const uint64_t missing = usual->common.count - scan.common;
    return usual->samples >= SAMPLES_MIN && missing * MISSING_ONE_IN > usual->common.count
               ? PAGE_OTHER
               : PAGE_USUAL;
}

const char *usual_page_difference(struct usual_page *usual, const char *text)
{
    if (usual->samples < SAMPLES_MIN) {
        return NULL;
    }
    const struct scan scan = scan_words(usual, text, false);
    if (scan.common < usual->common.count) {
        return scan.uncommon != NULL ? scan.uncommon : text;
    }
    return usual->has_varied ? NULL : scan.uncommon;
}
