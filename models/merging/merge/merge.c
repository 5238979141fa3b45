/* SPDX-License-Identifier: MIT
 *
 * The table of types, and the buffer that they write into. */
#include "merge.h"

#include "types.h"

#include <stdckdint.h>

#define BUFFER_ROOM_MIN 64

static const struct merge_type *const types[] = {
    &merge_counter, &merge_register, &merge_set,  &merge_log,
    &merge_queue,   &merge_rope,     &merge_tree, NULL,
};

const struct merge_type *merge_type_at(uint32_t index)
{
    uint32_t more = 0;
    while (merge_types_more != NULL && merge_types_more[more] != NULL) {
        if (more == index) {
            return merge_types_more[more];
        }
        more++;
    }
    const uint32_t count = sizeof(types) / sizeof(types[0]);
    return index - more < count ? types[index - more] : NULL;
}

const struct merge_type *merge_type_find(const char *name)
{
    const struct merge_type *type;
    for (uint32_t i = 0; (type = merge_type_at(i)) != NULL; i++) {
        if (strcmp(type->name, name) == 0) {
            return type;
        }
    }
    return NULL;
}

void merge_buffer_append(struct merge_buffer *buffer, const void *data, size_t size)
{
    if (size == 0) {
        return;
    }
    if (buffer->room - buffer->size < size) {
        size_t room = 2 * buffer->room + BUFFER_ROOM_MIN;
        room = room - buffer->size < size ? buffer->size + size : room;
        buffer->data = buffer->env->mem->realloc(buffer->env, buffer->data, room);
        buffer->room = room;
    }
    memcpy(buffer->data + buffer->size, data, size);
    buffer->size += size;
}

struct merge_bytes merge_print(struct merge_digits *digits, uint64_t number)
{
    digits->begin = sizeof(digits->data);
    do {
        digits->data[--digits->begin] = (char)('0' + number % 10);
        number /= 10;
    } while (number != 0);
    return (struct merge_bytes){digits->data + digits->begin, sizeof(digits->data) - digits->begin};
}

bool merge_scan(struct merge_bytes text, uint64_t *number)
{
    const char *digits = text.data;
    *number = 0;
    for (size_t i = 0; i < text.size; i++) {
        if (digits[i] < '0' || digits[i] > '9' || ckd_mul(number, *number, 10) ||
            ckd_add(number, *number, (uint64_t)(digits[i] - '0'))) {
            return false;
        }
    }
    return text.size == 1 || (text.size > 1 && digits[0] != '0');
}

void merge_buffer_append_number(struct merge_buffer *buffer, uint64_t number)
{
    struct merge_digits digits;
    const struct merge_bytes text = merge_print(&digits, number);
    merge_buffer_append(buffer, text.data, text.size);
}

void merge_buffer_append_word(struct merge_buffer *buffer, uint64_t word)
{
    merge_buffer_append(buffer, &word, sizeof(word));
}

void merge_buffer_release(struct merge_buffer *buffer)
{
    buffer->env->mem->free(buffer->env, buffer->data);
    *buffer = (struct merge_buffer){.env = buffer->env};
}
