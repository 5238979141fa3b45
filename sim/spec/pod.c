/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/pod.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/program_pod.h"

static uint32_t key_of(const char *name)
{
    static const struct {
        const char *suffix;
        enum spec_probe_key key;
    } settings[] = {{"", SPEC_PROBE_COMMAND},   {".path", SPEC_PROBE_PATH},
                    {".host", SPEC_PROBE_HOST}, {".headers", SPEC_PROBE_HEADERS},
                    {".port", SPEC_PROBE_PORT}, {".sleep", SPEC_PROBE_INITIAL_DELAY}};
    for (size_t i = 0; i < ARRAY_COUNT(settings); i++) {
        if (strcmp(name + strcspn(name, "."), settings[i].suffix) == 0) {
            return settings[i].key;
        }
    }
    return SPEC_HOOK_UNKNOWN;
}

struct spec_entries spec_hook_of(struct spec_entries option, struct arena *arena)
{
    struct spec_entry *items = arena_alloc_array(arena, option.count, sizeof(*items));
    for (uint32_t i = 0; i < option.count; i++) {
        struct spec_entry *entry = &items[i];
        *entry = option.items[i];
        entry->kind = key_of(entry->name);
        if (entry->kind == SPEC_PROBE_PORT || entry->kind == SPEC_PROBE_INITIAL_DELAY) {
            (void)units_read(entry->kind == SPEC_PROBE_PORT ? UNITS_COUNT : UNITS_DURATION,
                             entry->text, NULL, &entry->number, NULL, NULL);
        }
    }
    return (struct spec_entries){option.count, items};
}

bool spec_mounts_shared_claim(const struct spec_program *program, const char *name)
{
    const size_t length = strlen(SPEC_SHARED_CLAIM);
    for (uint32_t i = 0; i < program->mounts.count; i++) {
        const char *source = program->mounts.items[i].text;
        if (strncmp(source, SPEC_SHARED_CLAIM, length) == 0 && strcmp(source + length, name) == 0) {
            return true;
        }
    }
    return false;
}
