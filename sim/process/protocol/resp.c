/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parser copies nothing. A value points into the received data. */
#include "sim/process/protocol/resp.h"

#include "sim/process/shm/shm_base.h"

#include <stdlib.h>

#define BULK_MAX (INT64_C(1) << 31) /* of a bulk string or an array */

/* Parses the value at `data`, without the elements of an array. Bytes that are not RESP have no
 * known end, so they extend to the end of the data. */
static struct resp_value read_value(const char *data, size_t size)
{
    const struct resp_value incomplete = {.raw_size = 0};
    const struct resp_value invalid = {.text = data, .size = size, .raw = data, .raw_size = size};
    if (size > 0 && (data[0] == '\0' || strchr("+-:$*", data[0]) == NULL)) {
        return invalid;
    }
    const char *end = memchr(data, '\n', size);
    if (end == NULL) {
        return incomplete;
    }
    if (end[-1] != '\r') {
        return invalid;
    }
    const size_t line = (size_t)(end - data) + 1;
    struct resp_value value = {
        .kind = data[0], .text = data + 1, .size = line - 3, .raw = data, .raw_size = line};
    if (value.kind == '+' || value.kind == '-') {
        return value;
    }
    char *rest = NULL;
    value.number = strtoll(value.text, &rest, 10);
    if (value.size == 0 || rest != end - 1 ||
        (value.kind != ':' && (value.number < -1 || value.number > BULK_MAX))) {
        return invalid;
    }
    if (value.kind != '$' || value.number < 0) {
        return value;
    }
    value.text = data + line;
    value.size = (size_t)value.number;
    value.raw_size = line + value.size + 2;
    if (value.raw_size > size) {
        return incomplete;
    }
    return memcmp(value.text + value.size, "\r\n", 2) == 0 ? value : invalid;
}

bool resp_is_number(const struct resp_value *value)
{
    if (value->kind != '$' || value->number <= 0) {
        return false;
    }
    const size_t sign = value->text[0] == '-' ? 1 : 0;
    const size_t length = sign + strspn(value->text + sign, "0123456789");
    return length > sign && (length == value->size || value->text[length] == ' ');
}

struct resp_value resp_read(const char *data, size_t size, uint64_t *words)
{
    struct resp_value value = read_value(data, size);
    int64_t count = value.kind == '*' ? value.number : 0;
    value.has_only_numbers = count >= 0;
    for (int64_t i = 0; i < count; i++) {
        const struct resp_value item = read_value(data + value.raw_size, size - value.raw_size);
        if (item.raw_size == 0) {
            return item;
        }
        value.raw_size += item.raw_size;
        if (item.kind == 0) {
            value.kind = 0;
            break;
        }
        count += item.kind == '*' && item.number > 0 ? item.number : 0;
        value.has_only_numbers = value.has_only_numbers && resp_is_number(&item);
        if (words != NULL && i < RESP_ITEMS_MAX) {
            words[i] = strtoull(item.text, NULL, 10);
        }
    }
    return value;
}

bool resp_is_text(const struct resp_value *value, const char *text)
{
    return value->size == strlen(text) && memcmp(value->text, text, value->size) == 0;
}

bool resp_is_error(const struct resp_value *value, const char *code)
{
    const size_t length = strlen(code);
    return value->kind == '-' && value->size > length && memcmp(value->text, code, length) == 0 &&
           value->text[length] == ' ';
}

struct resp_value resp_first_of(const struct resp_value *array)
{
    SHM_ASSERT(array->kind == '*' && array->raw_size >= array->size + 3);
    const size_t line = array->size + 3;
    return resp_read(array->raw + line, array->raw_size - line, NULL);
}

struct resp_value resp_next_of(const struct resp_value *array, const struct resp_value *element)
{
    SHM_ASSERT(array->kind == '*' && element->raw_size > 0);
    const char *next = element->raw + element->raw_size;
    return resp_read(next, (size_t)(array->raw + array->raw_size - next), NULL);
}
