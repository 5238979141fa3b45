/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of the fault `stall` that say where threads pause. */
#include "sim/input/build/build.h"

#include "sim/base/units.h"

#include <string.h>

/* The name of the file may have a plus sign too, as in libstdc++.so.6+0x1a2b. */
static bool parse_place(const char *text, struct spec_code_place *place)
{
    const char *plus = strrchr(text, '+');
    if (plus == NULL || plus == text || (size_t)(plus - text) >= sizeof(place->file) ||
        strchr(text, '/') != NULL || strncmp(plus, "+0x", strlen("+0x")) != 0) {
        return false;
    }
    memcpy(place->file, text, (size_t)(plus - text));
    return units_u64(plus + 1, &place->offset, NULL);
}

void build_stall_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    const uint32_t count = view_count(view, "pauseAt");
    struct spec_code_place *places = arena_alloc_array(build->arena, count + 1, sizeof(*places));
    fault->has_pauses = view_number(view, "pauses", 1) == 1;
    fault->pause_places = places;
    fault->pause_place_count = count;
    for (uint32_t i = 0; i < count; i++) {
        const char *text = view_item_text(view, "pauseAt", i);
        if (text != NULL && !parse_place(text, &places[i])) {
            build_complain(build, view, "pauseAt", MISTAKE_INVALID_VALUE,
                           "'%s' is no place in a program: write the name of a file and an offset "
                           "as in a story, such as server+0x1a2b",
                           text);
        }
    }
    if (view_has(view, "pauseAt") && (count == 0 || count > SPEC_PAUSE_PLACES_MAX)) {
        build_complain(build, view, "pauseAt", count == 0 ? MISTAKE_TOO_SMALL : MISTAKE_TOO_LARGE,
                       "'pauseAt' must have 1 to %d places", SPEC_PAUSE_PLACES_MAX);
    }
    if (count > 0 && !fault->has_pauses) {
        build_complain(build, view, "pauseAt", MISTAKE_CONFLICTING_KEYS,
                       "write 'pauseAt' or 'pauses: false', not both");
    }
}
