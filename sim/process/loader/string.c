/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of <string.h> for code that runs inside programs and has no libc. They read no byte
 * beyond their arguments, because an invalid address is the program's EFAULT. */
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <strings.h>

typedef uint8_t block __attribute__((vector_size(16), aligned(1), may_alias));
typedef uint64_t long_word __attribute__((aligned(1), may_alias));
typedef uint32_t word __attribute__((aligned(1), may_alias));

/* libc's headers give the parameters reserved names. */
/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name) */

/* Copies at most two blocks. It reads everything before it writes. */
static void move_short(uint8_t *to, const uint8_t *from, size_t size)
{
    if (size >= sizeof(block)) {
        const block last = *(const block *)(from + size - sizeof(block));
        *(block *)to = *(const block *)from;
        *(block *)(to + size - sizeof(block)) = last;
    } else if (size >= sizeof(long_word)) {
        const long_word last = *(const long_word *)(from + size - sizeof(long_word));
        *(long_word *)to = *(const long_word *)from;
        *(long_word *)(to + size - sizeof(long_word)) = last;
    } else if (size >= sizeof(word)) {
        const word last = *(const word *)(from + size - sizeof(word));
        *(word *)to = *(const word *)from;
        *(word *)(to + size - sizeof(word)) = last;
    } else if (size > 0) {
        const uint8_t middle = from[size / 2];
        const uint8_t last = from[size - 1];
        to[0] = from[0];
        to[size / 2] = middle;
        to[size - 1] = last;
    }
}

void *memmove(void *target, const void *source, size_t size)
{
    const size_t step = 2 * sizeof(block);
    uint8_t *to = target;
    const uint8_t *from = source;
    if ((uintptr_t)to - (uintptr_t)from >= size) {
        for (; size > step; size -= step, to += step, from += step) {
            move_short(to, from, step);
        }
    }
    for (; size > step; size -= step) {
        move_short(to + size - step, from + size - step, step);
    }
    move_short(to, from, size);
    return target;
}

void *memcpy(void *target, const void *source, size_t size)
{
    return memmove(target, source, size);
}

void *mempcpy(void *target, const void *source, size_t size)
{
    return (char *)memmove(target, source, size) + size;
}

void *memset(void *target, int value, size_t size)
{
    const block values = (block){0} + (uint8_t)value;
    uint8_t *to = target;
    for (; size >= sizeof(block); size -= sizeof(block), to += sizeof(block)) {
        *(block *)to = values;
    }
    move_short(to, (const uint8_t *)&values, size);
    return target;
}

int memcmp(const void *one, const void *other, size_t size)
{
    const uint8_t *left = one;
    const uint8_t *right = other;
    size_t i = 0;
    while (i + sizeof(long_word) <= size &&
           *(const long_word *)(left + i) == *(const long_word *)(right + i)) {
        i += sizeof(long_word);
    }
    while (i < size && left[i] == right[i]) {
        i++;
    }
    return i < size ? left[i] - right[i] : 0;
}

/* Clang calls it for a memcmp whose result is only compared with 0. */
int bcmp(const void *one, const void *other, size_t size)
{
    return memcmp(one, other, size);
}

void *memchr(const void *data, int value, size_t size)
{
    for (const uint8_t *at = data; size > 0; at++, size--) {
        if (*at == (uint8_t)value) {
            return (void *)(uintptr_t)at;
        }
    }
    return NULL;
}

size_t strnlen(const char *text, size_t limit)
{
    size_t length = 0;
    while (length < limit && text[length] != '\0') {
        length++;
    }
    return length;
}

size_t strlen(const char *text)
{
    return strnlen(text, PTRDIFF_MAX);
}

char *stpcpy(char *to, const char *from)
{
    while ((*to = *from++) != '\0') {
        to++;
    }
    return to;
}

char *strcpy(char *to, const char *from)
{
    stpcpy(to, from);
    return to;
}

int strncmp(const char *left, const char *right, size_t limit)
{
    size_t i = 0;
    while (i < limit && left[i] != '\0' && left[i] == right[i]) {
        i++;
    }
    return i < limit ? (uint8_t)left[i] - (uint8_t)right[i] : 0;
}

int strcmp(const char *left, const char *right)
{
    return strncmp(left, right, PTRDIFF_MAX);
}

char *strchr(const char *text, int letter)
{
    while (*text != (char)letter && *text != '\0') {
        text++;
    }
    return *text == (char)letter ? (char *)(uintptr_t)text : NULL;
}

char *strrchr(const char *text, int letter)
{
    const char *found = NULL;
    do {
        found = *text == (char)letter ? text : found;
    } while (*text++ != '\0');
    return (char *)(uintptr_t)found;
}

size_t strspn(const char *text, const char *letters)
{
    size_t length = 0;
    while (text[length] != '\0' && strchr(letters, text[length]) != NULL) {
        length++;
    }
    return length;
}

size_t strcspn(const char *text, const char *letters)
{
    size_t length = 0;
    while (strchr(letters, text[length]) == NULL) {
        length++;
    }
    return length;
}

char *strstr(const char *text, const char *part)
{
    const size_t length = strlen(part);
    while (strncmp(text, part, length) != 0) {
        if (*text++ == '\0') {
            return NULL;
        }
    }
    return (char *)(uintptr_t)text;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
