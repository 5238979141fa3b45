/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A file has a header, records and a word that is 0. A record has a tag, a length and data. The
 * length counts bytes since GCC 12, and words before. A negative one stands for counters of 0. */
#include "sim/process/host/coverage/gcda.h"

#include <string.h>

#define MAGIC        0x67636461U /* "gcda" */
#define TAG_FUNCTION 0x01000000U
#define TAG_ARCS     0x01a10000U
#define TAG_SUMMARY  0xa1000000U /* it starts with the number of runs */
#define BYTES_MAX    (UINT32_C(1) << 28)
#define WORD         sizeof(uint32_t)

static uint32_t word_at(const struct text *file, size_t offset)
{
    uint32_t word = 0;
    if (offset + WORD <= file->length) {
        memcpy(&word, file->data + offset, WORD);
    }
    return word;
}

/* GCC 12.2 writes the version "B22*". */
static bool counts_bytes(const struct text *file)
{
    return word_at(file, WORD) >> 16 >= ('B' << 8 | '2');
}

static size_t header_size(const struct text *file)
{
    return counts_bytes(file) ? 4 * WORD : 3 * WORD;
}

static size_t size_of(const struct text *file, uint32_t length)
{
    return counts_bytes(file) ? length : (size_t)length * WORD;
}

static bool copy_records(struct text *words, const struct text *file)
{
    size_t at = header_size(file);
    if (word_at(file, 0) != MAGIC || file->length < at) {
        return false;
    }
    text_add_bytes(words, file->data, at);
    while (word_at(file, at) != 0) {
        const uint32_t length = word_at(file, at + WORD);
        const bool is_zero = (int32_t)length < 0;
        const uint32_t head[] = {word_at(file, at), is_zero ? -length : length};
        const size_t size = size_of(file, head[1]);
        at += sizeof(head);
        if (size % WORD != 0 || words->length + size > BYTES_MAX ||
            at + (is_zero ? 0 : size) > file->length) {
            return false;
        }
        text_add_bytes(words, head, sizeof(head));
        for (size_t done = 0; done < size; done += WORD) {
            text_add_bytes(words, &(uint32_t){is_zero ? 0 : word_at(file, at + done)}, WORD);
        }
        at += is_zero ? 0 : size;
    }
    if (at + WORD > file->length) {
        return false;
    }
    text_add_bytes(words, file->data + at, file->length - at);
    return true;
}

bool gcda_expand(struct text *words, const struct text *file)
{
    text_init(words);
    const bool is_whole = copy_records(words, file);
    if (!is_whole) {
        text_release(words);
        text_init(words);
    }
    return is_whole;
}

static size_t next_record(const struct text *file, size_t at)
{
    return at + 2 * WORD + size_of(file, word_at(file, at + WORD));
}

static bool is_same_build(const struct text *one, const struct text *other)
{
    bool is_same =
        one->length == other->length && memcmp(one->data, other->data, header_size(one)) == 0;
    for (size_t at = header_size(one); is_same && word_at(one, at) != 0;
         at = next_record(one, at)) {
        const size_t size = word_at(one, at) == TAG_FUNCTION ? next_record(one, at) - at : 2 * WORD;
        is_same = memcmp(one->data + at, other->data + at, size) == 0;
    }
    return is_same;
}

/* The counters of conditions and paths are sets of bits. */
static void add_counters(char *sum, const char *other, uint32_t tag, int sign)
{
    uint64_t values[2];
    memcpy(&values[0], sum, sizeof(uint64_t));
    memcpy(&values[1], other, sizeof(uint64_t));
    values[0] = tag == TAG_ARCS ? values[0] + (uint64_t)sign * values[1] : values[0] | values[1];
    memcpy(sum, &values[0], sizeof(uint64_t));
}

bool gcda_add(struct text *sum, const struct text *other, int sign)
{
    if (sum->length == 0 || !is_same_build(sum, other)) {
        return false;
    }
    for (size_t at = header_size(sum); word_at(sum, at) != 0; at = next_record(sum, at)) {
        const uint32_t tag = word_at(sum, at);
        const size_t first = at + 2 * WORD;
        const size_t end = next_record(sum, at);
        if (tag == TAG_SUMMARY && first < end) {
            const uint32_t runs = word_at(sum, first) + (uint32_t)sign * word_at(other, first);
            memcpy(sum->data + first, &runs, WORD);
        }
        for (size_t i = first;
             tag >> 24 == TAG_ARCS >> 24 && tag >= TAG_ARCS && i + 2 * WORD <= end; i += 2 * WORD) {
            add_counters(sum->data + i, other->data + i, tag, sign);
        }
    }
    return true;
}
