/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Values with units. Every family of units (durations, sizes, ...) is a table of names with a
 * multiplier and a divisor, and of words that people write for them; one reader serves them all. It
 * reads terms, a number (number.h) and a unit each, and can write them again in their plain
 * spelling. A plain text is read in one pass, without looking at any word.
 *
 * A value that is not a whole number of the family's smallest step is refused, except for
 * percentages out of 2^32, which are rounded to the nearest step (but never to "never" or "always"
 * when they are neither), and rates, which are rounded down as those of k6 with a `timeUnit` are.
 *
 * Errors propose values in the plain spelling. Each proposal is read before it is shown, so none is
 * refused again. */
#include "sim/base/units.h"

#include "sim/base/base.h"
#include "sim/base/lookalike.h"
#include "sim/base/mistakes.h"
#include "sim/base/number.h"
#include "sim/base/rng.h"
#include "sim/base/text.h"
#include "sim/base/units_words.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TEXT_BYTES 256 /* of a text with characters beyond ASCII, or of ISO 8601 */

enum flaw {
    FLAW_NONE,
    FLAW_EMPTY,
    FLAW_NEGATIVE,
    FLAW_NUMBER,
    FLAW_LONG,
    FLAW_SEPARATOR, /* of thousands, or of decimals? */
    FLAW_NO_UNIT,
    FLAW_UNIT,
    FLAW_ORDER,
    FLAW_STEP,
    FLAW_LARGE,
};

struct reading {
    const struct family *family;
    bool is_plain;
    bool is_negative;
    wide steps;           /* of all terms */
    bool is_up;           /* the next step is nearer */
    struct number number; /* of the last term */
    struct number other;  /* its second reading, if it has one */
    bool has_other;
    const struct unit *unit;
    const struct unit *before; /* unit of the term before */
    char written[UNIT_BYTES];  /* the last unit, when it is none; cut to fit */
    char *plain;               /* NULL, or the terms so far */
    size_t plain_length;
};

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

/* ------------------------------------------------------------------------------- terms */

static void add_plain(struct reading *reading, const char *text)
{
    const size_t length = strlen(text);
    ASSERT(reading->plain_length + length < UNITS_BYTES);
    memcpy(reading->plain + reading->plain_length, text, length + 1);
    reading->plain_length += length;
}

/* Adds the last number in its unit to the steps. */
static enum flaw add_steps(struct reading *reading)
{
    const struct number *number = &reading->number;
    const struct unit *unit = reading->unit;
    const bool is_percent = reading->family == &units_families[UNITS_PERCENT];
    const wide most = is_percent ? (wide)RNG_ALWAYS : (wide)INT64_MAX;
    if (number->digits > UINT64_MAX && number->digits > ~(wide)0 / unit->multiplier) {
        return FLAW_LARGE;
    }
    wide divisor = unit->divisor;
    for (uint32_t at = 0; at < number->decimals; at++) {
        divisor *= 10;
    }
    const wide product = number->digits * unit->multiplier;
    const bool is_small = product <= UINT64_MAX && divisor <= UINT64_MAX; /* divides faster */
    const wide whole = is_small ? (uint64_t)product / (uint64_t)divisor : product / divisor;
    const wide rest = product - whole * divisor;
    reading->steps += whole;
    reading->is_up = rest >= divisor - rest;
    if (reading->steps > most || (reading->steps == most && rest != 0)) {
        return FLAW_LARGE;
    }
    if (rest == 0 || (reading->family->rounds_down && reading->steps > 0)) {
        return FLAW_NONE;
    }
    const wide nearest = reading->steps + (reading->is_up ? 1 : 0);
    if (!is_percent || nearest == 0 || nearest == most) {
        return FLAW_STEP;
    }
    reading->steps = nearest;
    return FLAW_NONE;
}

/* Finds the unit at `*at` and moves it behind. */
static enum flaw read_unit(struct reading *reading, const char **at)
{
    const struct family *family = reading->family;
    size_t length = family->has_terms ? strcspn(*at, "0123456789") : strlen(*at);
    const char *end = *at + length;
    reading->unit = units_find(family, *at, length);
    if (reading->unit == NULL) {
        int32_t zeros = 0;
        reading->is_plain = false;
        *at += strspn(*at, " \t");
        length = (size_t)(end - *at);
        const char *blanks = *end == '\0' ? " \t" : " \t,"; /* "1 hour, 30 minutes" */
        while (length > 0 && strchr(blanks, (*at)[length - 1]) != NULL) {
            length--;
        }
        reading->unit = units_find_word(family, *at, length, &zeros);
        if (reading->unit == NULL && length == 0 && reading->before != NULL &&
            reading->before + 1 < family->units + family->unit_count) {
            reading->unit = reading->before + 1; /* "1h30" */
        }
        if (!number_shift(&reading->number, zeros)) {
            return FLAW_LONG;
        }
    }
    if (reading->unit == NULL) {
        snprintf(reading->written, sizeof(reading->written), "%.*s", (int)length, *at);
        return length == 0 ? FLAW_NO_UNIT : FLAW_UNIT;
    }
    *at = end;
    return FLAW_NONE;
}

static enum flaw read_term(struct reading *reading, const char **at)
{
    char digits[NUMBER_BYTES];
    const enum number_form form = number_read(at, &reading->number, &reading->other);
    if (form == NUMBER_MALFORMED || form == NUMBER_LONG) {
        return form == NUMBER_LONG ? FLAW_LONG : FLAW_NUMBER;
    }
    const bool is_count = reading->family == &units_families[UNITS_COUNT];
    reading->has_other = form == (is_count ? NUMBER_POINT : NUMBER_COMMA);
    reading->is_plain = reading->is_plain && (form == NUMBER_PLAIN || form == NUMBER_POINT);
    const bool needs_unit = reading->family->units[0].name[0] != '\0';
    if (needs_unit && reading->number.digits == 0 && **at == '\0' && reading->before == NULL) {
        reading->is_plain = reading->is_plain && reading->family->has_terms;
        if (reading->plain != NULL) {
            add_plain(reading, "0");
            add_plain(reading, reading->family->has_terms ? "" : reading->family->step_unit);
        }
        return FLAW_NONE;
    }
    const enum flaw flaw = read_unit(reading, at);
    if (flaw != FLAW_NONE) {
        return flaw;
    }
    if (reading->has_other) {
        return FLAW_SEPARATOR;
    }
    if (reading->before != NULL && reading->unit <= reading->before) {
        return FLAW_ORDER;
    }
    if (reading->plain != NULL) {
        add_plain(reading, number_write(&reading->number, digits, sizeof(digits)));
        add_plain(reading, reading->unit->name);
    }
    reading->before = reading->unit;
    return add_steps(reading);
}

/* "PT1H30M" (ISO 8601) as "1h30m". Years, months and weeks are none of ours. */
static bool read_iso(const char *text, char *out, size_t size)
{
    bool is_time = false;
    size_t length = 0;
    for (const char *at = text + 1; *at != '\0'; at++) {
        const char letter = *at >= 'a' && *at <= 'z' ? (char)(*at - 'a' + 'A') : *at;
        const char *units = is_time ? "HMS" : "D";
        if (letter == 'T' && !is_time) {
            is_time = true;
            continue;
        }
        const bool is_unit = letter >= 'A' && letter <= 'Z';
        if ((is_unit && strchr(units, letter) == NULL) || length + 1 >= size) {
            return false;
        }
        out[length++] = is_unit ? (char)(letter - 'A' + 'a') : letter;
    }
    out[length] = '\0';
    return length > 0;
}

/* Reads the whole text; `plain`: see struct reading. */
static enum flaw read_text(struct reading *reading, enum units_family family, const char *text,
                           char *plain)
{
    static const char every[] = "@every"; /* Chaos Mesh */
    char tidied[TEXT_BYTES];
    char terms[TEXT_BYTES];
    *reading =
        (struct reading){.family = &units_families[family], .is_plain = true, .plain = plain};
    const char *at = lookalike_tidy(text, tidied, sizeof(tidied));
    reading->is_plain = at == text;
    if (reading->family->has_terms && strncmp(at, every, sizeof(every) - 1) == 0) {
        at += sizeof(every) - 1;
        at += strspn(at, " ");
        reading->is_plain = false;
    }
    if (*at == '\0') {
        return FLAW_EMPTY;
    }
    reading->is_negative = *at == '-';
    reading->is_plain = reading->is_plain && *at != '+';
    at += *at == '-' || *at == '+' ? 1 : 0;
    if (plain != NULL) {
        add_plain(reading, reading->is_negative ? "-" : "");
    }
    if (reading->is_negative && !reading->family->may_be_negative) {
        return FLAW_NEGATIVE;
    }
    if (reading->family->has_terms && (*at == 'P' || *at == 'p') &&
        read_iso(at, terms, sizeof(terms))) {
        at = terms;
        reading->is_plain = false;
    }
    do {
        const enum flaw flaw = read_term(reading, &at);
        if (flaw != FLAW_NONE) {
            return flaw;
        }
    } while (*at != '\0');
    return FLAW_NONE;
}

/* ------------------------------------------------------------------------------- proposals */

#define PROPOSALS_MAX 2

/* What the user is asked to write instead. */
struct proposals {
    enum units_family family;
    const struct units_limits *limits;
    char texts[PROPOSALS_MAX][UNITS_BYTES];
    const char *notes[PROPOSALS_MAX];
    uint32_t count;
    bool is_ambiguous;            /* the unit has several meanings */
    char toothless[NUMBER_BYTES]; /* a reading that is not proposed, without its unit; or "" */
};

/* Adds a text that is read and fits the limits; any other is dropped. */
static void propose(struct proposals *proposals, const char *text, const char *note)
{
    const struct units_limits *limits = proposals->limits;
    char plain[UNITS_BYTES];
    int64_t value = 0;
    if (proposals->count == PROPOSALS_MAX ||
        !units_read(proposals->family, text, NULL, &value, plain, NULL) ||
        (limits != NULL && (value < limits->min || value > limits->max))) {
        return;
    }
    const char *shown = *plain != '\0' ? plain : text;
    for (uint32_t index = 0; index < proposals->count; index++) {
        if (strcmp(proposals->texts[index], shown) == 0) {
            return;
        }
    }
    snprintf(proposals->texts[proposals->count], UNITS_BYTES, "%s", shown);
    proposals->notes[proposals->count++] = note;
}

static void propose_value(struct proposals *proposals, int64_t value)
{
    char text[64];
    propose(proposals, units_format(proposals->family, value, text, sizeof(text)), "");
}

/* The terms so far, and a last one. */
static void propose_term(struct proposals *proposals, const struct reading *reading,
                         const struct number *number, const char *unit, const char *note)
{
    char digits[NUMBER_BYTES];
    char text[UNITS_BYTES + NUMBER_BYTES + UNIT_BYTES];
    snprintf(text, sizeof(text), "%.*s%s%s", (int)reading->plain_length, reading->plain,
             number_write(number, digits, sizeof(digits)), unit);
    propose(proposals, text, note);
}

/* "1,000": first a thousand. */
static void propose_readings(struct proposals *proposals, const struct reading *reading,
                             const char *unit)
{
    const bool is_count = proposals->family == UNITS_COUNT;
    const struct number *numbers[] = {&reading->number, &reading->other};
    propose_term(proposals, reading, numbers[is_count ? 1 : 0], unit, "");
    propose_term(proposals, reading, numbers[is_count ? 0 : 1], unit, "");
}

/* How many times larger one of two values is than the other. */
static double distance(int64_t left, int64_t right)
{
    const double a = left < 0 ? -(double)left : (double)left;
    const double b = right < 0 ? -(double)right : (double)right;
    return a == 0 || b == 0 ? 1e18 : a > b ? a / b : b / a;
}

/* The value of the last number in a unit; 0 when it cannot be read. */
static int64_t value_in(const struct reading *reading, enum units_family family,
                        const struct unit *unit)
{
    char text[NUMBER_BYTES + UNIT_BYTES];
    int64_t value = 0;
    number_write(&reading->number, text, NUMBER_BYTES);
    memcpy(text + strlen(text), unit->name, strlen(unit->name) + 1);
    return units_read(family, text, NULL, &value, NULL, NULL) ? value : 0;
}

#define FAR 100 /* times the usual value: nobody means that */

/* How far a number in a unit is from the usual value. Minutes and longer are hardly ever left out:
 * never where the usual value is shorter, and else only after the others. */
static double distance_in(const struct proposals *proposals, const struct reading *reading,
                          const struct unit *unit, int64_t usual)
{
    const struct reading one = {.number = {.digits = 1}};
    const bool is_rare = unit < reading->family->units + reading->family->rare_count;
    if (is_rare && usual < value_in(&one, proposals->family, unit)) {
        return 1e18;
    }
    return distance(value_in(reading, proposals->family, unit), usual) * (is_rare ? 20 : 1);
}

/* A number without a unit: the unit that comes nearest to what is usual there, and the next one if
 * it is not far off. Where nothing is usual, those that people leave out. */
static void propose_units(struct proposals *proposals, const struct reading *reading)
{
    const struct family *family = reading->family;
    const enum units_family own = proposals->family;
    int64_t usual = 0;
    const bool is_known = proposals->limits != NULL && proposals->limits->usual != NULL &&
                          units_read(own, proposals->limits->usual, NULL, &usual, NULL, NULL) &&
                          usual > 0;
    double before = 0; /* distance of the last proposal */
    for (uint32_t round = 0; is_known && round < PROPOSALS_MAX; round++) {
        const struct unit *best = NULL;
        double nearest = 1e18;
        for (uint32_t index = 0; index < family->bare_count; index++) {
            const struct unit *unit = &family->units[index];
            const double ratio = distance_in(proposals, reading, unit, usual);
            if (ratio > before && ratio < nearest &&
                (round == 0 || distance(value_in(reading, own, unit), usual) <= FAR)) {
                best = unit;
                nearest = ratio;
            }
        }
        if (best == NULL) {
            break;
        }
        propose_term(proposals, reading, &reading->number, best->name, "");
        before = nearest;
    }
    const bool is_guess = proposals->count == 0;
    for (uint32_t index = 0; is_guess && family->usual[index] != NULL; index++) {
        propose_term(proposals, reading, &reading->number, family->usual[index], "");
    }
}

/* Would nearly everything be within this end of a gate? `millionths`: of the end. */
static bool is_toothless(const struct proposals *proposals, int64_t millionths)
{
    const char gate = proposals->limits == NULL ? '\0' : proposals->limits->gate;
    return (gate == '>' && millionths < 100000) || (gate == '<' && millionths > 500000);
}

/* "0.99", "1", "1.5": of one, or of a hundred? Of a gate, the reading that lets nearly everything
 * pass is named, and not proposed. */
static void propose_shares(struct proposals *proposals, const struct reading *reading)
{
    struct number hundredfold = reading->number;
    number_shift(&hundredfold, 2);
    const struct number *numbers[] = {&hundredfold, &reading->number};
    const int64_t own = value_in(reading, UNITS_RATIO, units_families[UNITS_RATIO].units);
    const bool is_share = own <= 10000;
    const bool is_first = is_toothless(proposals, own * 100);
    const bool is_second = is_toothless(proposals, own);
    if (is_share && is_first != is_second) {
        propose_term(proposals, reading, numbers[is_first ? 1 : 0], "%", "");
        number_write(numbers[is_first ? 0 : 1], proposals->toothless, NUMBER_BYTES);
        return;
    }
    if (own == 10000) {
        propose_term(proposals, reading, &reading->number, "%", "");
    }
    if (own <= 100000) {
        propose_term(proposals, reading, &hundredfold, "%", "");
    }
    propose_term(proposals, reading, &reading->number, "%", "");
}

/* "mbps" and the like: bits or bytes? "64K": 1000 or 1024? */
static void propose_meanings(struct proposals *proposals, const struct reading *reading)
{
    char unit[UNIT_BYTES];
    char binary[8];
    char decimal[8];
    units_squeeze(reading->written, strlen(reading->written), true, unit);
    const char prefix[] = {unit[0], '\0'};
    const bool is_prefixed = unit[0] != '\0' && strchr("kmgt", unit[0]) != NULL;
    const char *rest = unit + (is_prefixed ? 1 : 0);
    const char large = (char)(unit[0] - 'a' + 'A');
    const struct number *number = &reading->number;
    if (proposals->family == UNITS_BANDWIDTH &&
        (strcmp(rest, "bps") == 0 || strcmp(rest, "b/s") == 0 || strcmp(rest, "b") == 0 ||
         (is_prefixed && *rest == '\0'))) {
        snprintf(binary, sizeof(binary), "%sbit", is_prefixed ? prefix : "");
        snprintf(decimal, sizeof(decimal), "%.*sB/s", is_prefixed ? 1 : 0, &large);
        propose_term(proposals, reading, number, binary, " (bits per second)");
        propose_term(proposals, reading, number, decimal, " (bytes per second)");
    } else if (proposals->family == UNITS_SIZE && is_prefixed &&
               (*rest == '\0' || strcmp(rest, "b") == 0)) {
        snprintf(binary, sizeof(binary), "%ciB", large);
        snprintf(decimal, sizeof(decimal), "%cB", large);
        propose_term(proposals, reading, number, binary, " (powers of 1024)");
        propose_term(proposals, reading, number, decimal, " (powers of 1000)");
    } else if (reading->family->has_terms && strcmp(unit, "m") == 0) {
        propose_term(proposals, reading, number, "m", " (minutes)");
    }
}

/* A unit of another family that says the same: "300%" of a factor, "200s" of a rate. */
static void propose_kin(struct proposals *proposals, const struct reading *reading)
{
    const enum units_family family = proposals->family;
    const bool is_percent = strcmp(reading->written, "%") == 0;
    struct number number = reading->number;
    char unit[UNIT_BYTES + 1];
    if (is_percent && (family == UNITS_FACTOR || family == UNITS_DECIMAL || family == UNITS_PPM)) {
        number_shift(&number, family == UNITS_PPM ? 4 : -2);
        propose_term(proposals, reading, &number, reading->family->step_unit, "");
    } else if (family == UNITS_RATIO && text_is_same_word(reading->written, "x")) {
        number_shift(&number, 2);
        propose_term(proposals, reading, &number, "%", "");
    } else if (family == UNITS_RATE) {
        snprintf(unit, sizeof(unit), "/%s", reading->written);
        propose_term(proposals, reading, &number, unit, "");
    } else if (family == UNITS_COUNT && !is_percent) {
        propose_term(proposals, reading, &number, "", "");
    }
}

/* The neighbours of a value between two steps, the nearer first, and never nothing for something.
 */
static void propose_steps(struct proposals *proposals, const struct reading *reading)
{
    const int64_t below = (int64_t)reading->steps;
    const int64_t nearest = below + (reading->is_up ? 1 : 0);
    const int64_t sign = reading->is_negative ? -1 : 1;
    if (nearest != 0) {
        propose_value(proposals, sign * nearest);
    }
    if (nearest == 0 || proposals->family == UNITS_PERCENT || proposals->family == UNITS_COUNT) {
        propose_value(proposals, sign * (nearest == below ? below + 1 : below));
    }
}

/* ------------------------------------------------------------------------------- errors */

/* "ns, us, ms, s, m, h or d" */
static const char *list_units(const struct family *family, char *out, size_t size)
{
    size_t length = 0;
    for (uint32_t index = 0; index < family->unit_count; index++) {
        const bool is_last = index + 1 == family->unit_count;
        length += (size_t)snprintf(out + length, size - length, "%s%s",
                                   index == 0 ? ""
                                   : is_last  ? " or "
                                              : ", ",
                                   family->units[index].name);
        ASSERT(length < size);
    }
    return out;
}

/* What is wrong with the text, and proposals for it. */
static const char *explain(struct proposals *proposals, const struct reading *reading,
                           enum flaw flaw, const char *text, char *out, size_t size)
{
    const struct family *family = reading->family;
    const struct units_limits *limits = proposals->limits;
    char names[128];
    switch (flaw) {
    case FLAW_NONE:
    case FLAW_EMPTY:
        break;
    case FLAW_NEGATIVE:
        if (proposals->family != UNITS_COUNT) { /* -1: none, or no limit? */
            propose(proposals, text + strcspn(text, "0123456789."), "");
        }
        return "is negative";
    case FLAW_NUMBER:
        return strpbrk(text, "0123456789") == NULL ? "has no number" : "has an invalid number";
    case FLAW_LONG:
        snprintf(out, size, "has more than %d digits", NUMBER_DIGITS_MAX);
        return out;
    case FLAW_SEPARATOR:
        propose_readings(proposals, reading, reading->unit->name);
        return "is ambiguous";
    case FLAW_NO_UNIT:
        if (reading->has_other) {
            propose_readings(proposals, reading, family->usual[0]);
        } else if (strcmp(family->usual[0], "%") == 0) {
            propose_shares(proposals, reading);
        } else {
            propose_units(proposals, reading);
        }
        return "has no unit";
    case FLAW_UNIT:
        propose_meanings(proposals, reading);
        proposals->is_ambiguous = proposals->count > 0;
        if (proposals->is_ambiguous) {
            return "is ambiguous";
        }
        propose_kin(proposals, reading);
        if (family->unit_count == 1) {
            snprintf(out, size, "has the unknown unit '%s'", reading->written);
        } else {
            snprintf(out, size, "has the unknown unit '%s' (expected %s)", reading->written,
                     list_units(family, names, sizeof(names)));
        }
        return out;
    case FLAW_ORDER:
        snprintf(out, size, "has '%s' after '%s' (use each unit once, largest first)",
                 reading->unit->name, reading->before->name);
        return out;
    case FLAW_STEP:
        propose_steps(proposals, reading);
        if (proposals->family == UNITS_PERCENT) {
            return "is finer than 1 in 2^32";
        }
        snprintf(out, size, "is not a multiple of %s",
                 units_format(proposals->family, 1, names, sizeof(names)));
        return out;
    case FLAW_LARGE:
        propose_value(proposals, limits != NULL                       ? limits->max
                                 : proposals->family == UNITS_PERCENT ? (int64_t)RNG_ALWAYS
                                                                      : INT64_MAX);
        return "is too large";
    }
    UNREACHABLE();
}

/* A text that fits, whatever was meant. */
static const char *example_of(const struct proposals *asked, char *out, size_t size)
{
    const struct units_limits *limits = asked->limits;
    const char *const texts[] = {limits != NULL ? limits->usual : NULL,
                                 units_families[asked->family].example};
    struct proposals proposals = {.family = asked->family, .limits = limits};
    for (uint32_t index = 0; index < ARRAY_COUNT(texts) && proposals.count == 0; index++) {
        if (texts[index] != NULL) {
            propose(&proposals, texts[index], "");
        }
    }
    if (proposals.count == 0) {
        return units_format(asked->family, limits->min, out, size);
    }
    snprintf(out, size, "%s", proposals.texts[0]);
    return out;
}

/* `is_ambiguous`: the unit is a word with several meanings. */
static struct err_kind kind_of(enum flaw flaw, bool is_ambiguous)
{
    switch (flaw) {
    case FLAW_NONE:
    case FLAW_EMPTY:
        break;
    case FLAW_NEGATIVE:
        return MISTAKE_TOO_SMALL;
    case FLAW_NUMBER:
    case FLAW_LONG:
        return MISTAKE_INVALID_NUMBER;
    case FLAW_SEPARATOR:
        return MISTAKE_AMBIGUOUS_NUMBER;
    case FLAW_NO_UNIT:
        return MISTAKE_MISSING_UNIT;
    case FLAW_UNIT:
        return is_ambiguous ? MISTAKE_AMBIGUOUS_UNIT : MISTAKE_UNKNOWN_UNIT;
    case FLAW_ORDER:
        return MISTAKE_MISORDERED_UNITS;
    case FLAW_STEP:
        return MISTAKE_TOO_PRECISE;
    case FLAW_LARGE:
        return MISTAKE_TOO_LARGE;
    }
    UNREACHABLE();
}

static bool refuse(enum units_family family, const char *text, const struct units_limits *limits,
                   struct err *err)
{
    if (err == NULL) {
        return false;
    }
    struct proposals proposals = {.family = family, .limits = limits};
    struct reading reading;
    char plain[UNITS_BYTES] = "";
    char reason[256];
    char example[UNITS_BYTES];
    const enum flaw flaw = read_text(&reading, family, text, plain);
    const char *noun = units_families[family].noun;
    if (flaw == FLAW_EMPTY) {
        return err_input(err, MISTAKE_MISSING_VALUE, "empty %s: write for example '%s'", noun,
                         example_of(&proposals, example, sizeof(example)));
    }
    const char *why = explain(&proposals, &reading, flaw, text, reason, sizeof(reason));
    const bool is_other = family == UNITS_COUNT && flaw != FLAW_LARGE && flaw != FLAW_LONG;
    const char *subject = is_other ? "" : noun;
    const char *blank = is_other ? "" : " ";
    why = is_other ? "is not an integer" : why;
    const bool is_no_integer = is_other && flaw != FLAW_NEGATIVE && flaw != FLAW_SEPARATOR;
    const struct err_kind kind =
        err_suggest(is_no_integer ? MISTAKE_INVALID_NUMBER : kind_of(flaw, proposals.is_ambiguous),
                    proposals.count == 1 ? proposals.texts[0] : NULL);
    if (proposals.count == 0) {
        return err_input(err, kind, "%s%s'%s' %s: write for example '%s'", subject, blank, text,
                         why, example_of(&proposals, example, sizeof(example)));
    }
    if (proposals.toothless[0] != '\0') {
        return err_input(err, kind, "%s '%s' %s: write '%s' (%s%% lets nearly everything pass)",
                         noun, text, why, proposals.texts[0], proposals.toothless);
    }
    const bool is_one = proposals.count == 1;
    return err_input(err, kind, "%s%s'%s' %s: write %s'%s'%s%s%s%s%s", subject, blank, text, why,
                     flaw == FLAW_LARGE ? "at most " : "", proposals.texts[0], proposals.notes[0],
                     is_one ? "" : " or '", is_one ? "" : proposals.texts[1], is_one ? "" : "'",
                     is_one ? "" : proposals.notes[1]);
}

/* ------------------------------------------------------------------------------- reading */

bool units_read(enum units_family family, const char *text, const struct units_limits *limits,
                int64_t *value, char *plain, struct err *err)
{
    ASSERT(text != NULL);
    ASSERT(value != NULL);
    struct reading reading;
    if (read_text(&reading, family, text, NULL) != FLAW_NONE) {
        return refuse(family, text, limits, err);
    }
    *value = reading.is_negative ? -(int64_t)reading.steps : (int64_t)reading.steps;
    if (plain != NULL) {
        *plain = '\0';
    }
    if (plain != NULL && !reading.is_plain) {
        read_text(&reading, family, text, plain);
    }
    return true;
}

bool units_duration(const char *text, int64_t *ns, struct err *err)
{
    return units_read(UNITS_DURATION, text, NULL, ns, NULL, err);
}

bool units_duration_like(const char *usual, const char *text, int64_t *ns, struct err *err)
{
    const struct units_limits limits = {.usual = usual, .max = INT64_MAX};
    return units_read(UNITS_DURATION, text, &limits, ns, NULL, err);
}

bool units_percent(const char *text, uint64_t *probability, struct err *err)
{
    ASSERT(probability != NULL);
    int64_t value = 0;
    if (!units_read(UNITS_PERCENT, text, NULL, &value, NULL, err)) {
        return false;
    }
    *probability = (uint64_t)value;
    return true;
}

bool units_ratio(const char *text, int64_t *millionths, struct err *err)
{
    return units_read(UNITS_RATIO, text, NULL, millionths, NULL, err);
}

bool units_size(const char *text, int64_t *bytes, struct err *err)
{
    return units_read(UNITS_SIZE, text, NULL, bytes, NULL, err);
}

bool units_bandwidth(const char *text, int64_t *bytes_per_s, struct err *err)
{
    return units_read(UNITS_BANDWIDTH, text, NULL, bytes_per_s, NULL, err);
}

bool units_rate(const char *text, int64_t *per_1000s, struct err *err)
{
    return units_read(UNITS_RATE, text, NULL, per_1000s, NULL, err);
}

bool units_ppm(const char *text, int64_t *ppm, struct err *err)
{
    return units_read(UNITS_PPM, text, NULL, ppm, NULL, err);
}

bool units_u64(const char *text, uint64_t *value, struct err *err)
{
    ASSERT(text != NULL);
    ASSERT(value != NULL);
    const bool is_hexadecimal = text[0] == '0' && (text[1] == 'x' || text[1] == 'X');
    const uint64_t base = is_hexadecimal ? 16 : 10;
    const char *digits = text + (is_hexadecimal ? 2 : 0);
    uint64_t sum = 0;
    const char *at = digits;
    for (; *at != '\0'; at++) {
        const char low = *at >= 'A' && *at <= 'F' ? (char)(*at - 'A' + 'a') : *at;
        const bool is_letter = is_hexadecimal && low >= 'a' && low <= 'f';
        const uint64_t digit = (uint64_t)(is_letter ? low - 'a' + 10 : low - '0');
        if (!is_digit(*at) && !is_letter) {
            break;
        }
        if (sum > (UINT64_MAX - digit) / base) {
            return err_input(err, MISTAKE_TOO_LARGE,
                             "'%s' is too large: write at most '%" PRIu64 "'", text, UINT64_MAX);
        }
        sum = sum * base + digit;
    }
    if (at != digits && *at == '\0') {
        *value = sum;
        return true;
    }
    int64_t count = 0;
    if (!units_read(UNITS_COUNT, text, NULL, &count, NULL, err)) {
        return false;
    }
    *value = (uint64_t)count;
    return true;
}
