/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Hash slots follow the Redis Cluster specification, "Key distribution model" and "Hash tags". */
#include "sim/host/program/redis_wire.h"

#include "sim/base/base.h"

#include <string.h>

#define CRC16_XMODEM 0x1021

/* snprintf is too slow for every SET and GET. */
size_t redis_key_name(const char *prefix, const struct sq_step *step, char name[REDIS_KEY_SIZE])
{
    ASSERT(strlen(prefix) <= REDIS_PREFIX_MAX);
    char *at = stpcpy(name, prefix);
    if (step->kind == SQ_STEP_ID) {
        return (size_t)(stpcpy(at, "id") - name);
    }
    const bool is_list = step->kind == SQ_STEP_APPEND || step->kind == SQ_STEP_LIST ||
                         step->kind == SQ_STEP_TAKE || step->kind == SQ_STEP_INCLUDE;
    *at++ = is_list ? 'l' : 'k';
    size_t count = 1;
    for (uint64_t rest = step->key; rest >= 10; rest /= 10) {
        count++;
    }
    uint64_t rest = step->key;
    for (size_t i = count; i-- > 0; rest /= 10) {
        at[i] = (char)('0' + rest % 10);
    }
    at[count] = '\0';
    return (size_t)(at - name) + count;
}

uint32_t redis_key_slot(const char *name)
{
    const char *open = strchr(name, '{');
    const char *close = open != NULL ? strchr(open, '}') : NULL;
    const bool has_tag = close != NULL && close > open + 1;
    const char *end = has_tag ? close : name + strlen(name);
    uint32_t crc = 0;
    for (const char *at = has_tag ? open + 1 : name; at < end; at++) {
        crc ^= (uint32_t)(unsigned char)*at << 8;
        for (uint32_t bit = 0; bit < 8; bit++) {
            crc = (crc << 1 ^ ((crc & 0x8000) != 0 ? CRC16_XMODEM : 0)) & 0xffff;
        }
    }
    return crc % REDIS_SLOTS;
}
