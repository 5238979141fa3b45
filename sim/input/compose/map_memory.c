/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the memory limit of a service into the option `memoryLimit`. */
#include "sim/input/compose/map.h"

#include "sim/base/order.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define BYTES_MAX (INT64_C(1) << 46)

/* Reads "536870912", "512m" or "1.5GiB". All units are binary, as in Docker. 0: there is no limit,
 * or the text is no size. */
static int64_t read_bytes(const char *text)
{
    static const char units[] = "kmgt";
    int64_t thousandths = 0;
    for (; isdigit((unsigned char)*text); text++) {
        thousandths =
            min_i64((thousandths * 10) + (INT64_C(1000) * (*text - '0')), BYTES_MAX * 1000);
    }
    text += *text == '.';
    for (int64_t weight = 100; isdigit((unsigned char)*text); weight /= 10) {
        thousandths += weight * (*text++ - '0');
    }
    text += *text == ' ';
    const char *letter = *text != '\0' ? strchr(units, tolower((unsigned char)*text)) : NULL;
    const int64_t unit = letter != NULL ? INT64_C(1) << (10 * (letter - units + 1)) : 1;
    text += letter != NULL ? 1 + (tolower((unsigned char)text[1]) == 'i') : 0;
    text += tolower((unsigned char)*text) == 'b';
    return *text == '\0' && thousandths < BYTES_MAX * 1000 / unit ? thousandths * unit / 1000 : 0;
}

const struct yaml_node *compose_add_memory(struct compose_map *map, const struct yaml_node *service,
                                           const struct yaml_node *options)
{
    const struct yaml_node *limit = convert_at(service, "deploy.resources.limits.memory");
    limit = limit != NULL ? limit : convert_at(service, "mem_limit");
    const int64_t bytes = read_bytes(convert_text(limit, ""));
    const char *text = arena_printf(map->arena, "%" PRId64 "B", bytes);
    return bytes == 0 ? options
                      : convert_with(map->arena, options, "memoryLimit",
                                     convert_scalar(map->arena, limit, text));
}
