/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/certificate.h"

#include "sim/base/base.h"
#include "sim/base/date.h"
#include "sim/base/text.h"

#include <nettle/asn1.h>
#include <nettle/base64.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#define PEM_LABEL        "CERTIFICATE-----" /* TRUSTED or X509 may precede it */
#define GENERALIZED_TIME 24                 /* Nettle has no name for this tag */
#define VERSION_TAG      (ASN1_CLASS_CONTEXT_SPECIFIC | ASN1_TYPE_CONSTRUCTED)
#define PATH_SHOWN       100 /* bytes at its end */

/* ----------------------------------------------------------------------------------------- DER */

static bool is_found(enum asn1_iterator_result result)
{
    return result == ASN1_ITERATOR_PRIMITIVE || result == ASN1_ITERATOR_CONSTRUCTED;
}

static bool advance(struct asn1_der_iterator *at)
{
    return is_found(asn1_der_iterator_next(at));
}

static bool enter(struct asn1_der_iterator *at, struct asn1_der_iterator *inside)
{
    return at->type == ASN1_SEQUENCE && is_found(asn1_der_decode_constructed(at, inside));
}

/* A UTCTime has two digits for the years from 1950 to 2049. */
static bool read_time(const struct asn1_der_iterator *at, int64_t *date_s)
{
    const bool is_short = at->type == ASN1_UTC;
    char text[sizeof("YYYYMMDDhhmmssZ")] = "";
    struct tm parts = {0};
    if ((!is_short && (int)at->type != GENERALIZED_TIME) ||
        at->length != sizeof(text) - (is_short ? 3 : 1)) {
        return false;
    }
    stpcpy(text, at->data[0] >= '5' ? "19" : "20");
    memcpy(text + (is_short ? 2 : 0), at->data, at->length);
    const bool is_time = strptime(text, "%Y%m%d%H%M%SZ", &parts) != NULL;
    *date_s = timegm(&parts);
    return is_time;
}

/* The fields are the optional version, the serial number, the signature's algorithm, the issuer,
 * the validity and the subject. */
static bool read_der(const uint8_t *data, size_t size, struct certificate *certificate)
{
    struct asn1_der_iterator whole;
    struct asn1_der_iterator parts;
    struct asn1_der_iterator field;
    struct asn1_der_iterator times;
    if (!is_found(asn1_der_iterator_first(&whole, size, data)) || !enter(&whole, &parts) ||
        !enter(&parts, &field) || ((int)field.type == VERSION_TAG && !advance(&field)) ||
        field.type != ASN1_INTEGER || !advance(&field) || !advance(&field)) {
        return false;
    }
    const struct asn1_der_iterator issuer = field;
    if (!advance(&field) || !enter(&field, &times) ||
        !read_time(&times, &certificate->not_before_s) || !advance(&times) ||
        !read_time(&times, &certificate->not_after_s) || !advance(&field)) {
        return false;
    }
    certificate->is_root =
        field.length == issuer.length && memcmp(field.data, issuer.data, field.length) == 0;
    return true;
}

/* --------------------------------------------------------------------------------------- files */

static bool is_in_system_store(const char *path)
{
    static const char *const directories[] = {"/ssl/certs/", "/ca-certificates/", "/pki/ca-trust/",
                                              "/pki/tls/certs/"};
    bool is_inside = false;
    for (uint32_t i = 0; i < ARRAY_COUNT(directories); i++) {
        is_inside = is_inside || strstr(path, directories[i]) != NULL;
    }
    path += path[0] == '/'; /* a container's file system gets its paths without the slash */
    return is_inside && (strncmp(path, "etc/", strlen("etc/")) == 0 ||
                         strncmp(path, "usr/", strlen("usr/")) == 0);
}

/* Decodes the text up to the next dash. The label of a block's end is followed by no such text. */
static bool read_pem(const char *text, const char *end, struct certificate *certificate)
{
    static thread_local uint8_t der[BASE64_DECODE_LENGTH(CERTIFICATE_FILE_BYTES)];
    const char *dash = memchr(text, '-', (size_t)(end - text));
    struct base64_decode_ctx decoder;
    size_t size = sizeof(der);
    base64_decode_init(&decoder);
    return dash != NULL &&
           base64_decode_update(&decoder, &size, der, (size_t)(dash - text), text) != 0 &&
           read_der(der, size, certificate);
}

struct certificate_chain certificate_read(const char *path, const void *data, size_t size)
{
    struct certificate_chain chain = {0};
    if (size > CERTIFICATE_FILE_BYTES) {
        return chain;
    }
    const char *end = (const char *)data + size;
    chain.count = read_der(data, size, &chain.items[0]);
    for (const char *at = data;
         chain.count < CERTIFICATE_CHAIN_MAX &&
         (at = memmem(at, (size_t)(end - at), PEM_LABEL, strlen(PEM_LABEL))) != NULL;) {
        at += strlen(PEM_LABEL);
        chain.count += read_pem(at, end, &chain.items[chain.count]);
    }
    uint32_t roots = 0;
    for (uint32_t i = 0; i < chain.count; i++) {
        roots += chain.items[i].is_root;
    }
    if (roots > 1 || (roots == chain.count && is_in_system_store(path))) {
        chain.count = 0;
    }
    return chain;
}

/* Some file systems make every file executable, so the name of a certificate overrides its mode. */
static bool may_have_certificates(const char *path, const struct stat *status)
{
    const bool is_named = text_glob("*.pem", path) || text_glob("*.crt", path) ||
                          text_glob("*.cer*", path) || text_glob("*.der", path);
    return S_ISREG(status->st_mode) && status->st_size <= CERTIFICATE_FILE_BYTES &&
           (is_named || (status->st_mode & S_IXUSR) == 0);
}

struct certificate_chain certificate_read_file(const char *path, const char *name)
{
    static thread_local char data[CERTIFICATE_FILE_BYTES];
    struct stat status;
    const bool may_be_one = stat(name, &status) == 0 && may_have_certificates(path, &status);
    FILE *file = may_be_one ? fopen(name, "re") : NULL;
    if (file == NULL) {
        return (struct certificate_chain){0};
    }
    const size_t size = fread(data, 1, sizeof(data), file);
    (void)fclose(file);
    return certificate_read(path, data, size);
}

bool certificate_find_invalid(const struct certificate_chain *chain, const char *path,
                              struct certificate_use use, char text[CERTIFICATE_TEXT_SIZE])
{
    const size_t length = strlen(path);
    char dates[3][DATE_SIZE];
    for (const struct certificate *at = chain->items; at < chain->items + chain->count; at++) {
        if (at->not_after_s < use.start_s ||
            (at->not_before_s > use.start_s && at->not_before_s > use.read_s)) {
            (void)snprintf(text, CERTIFICATE_TEXT_SIZE,
                           "the run starts at %.20s, but a certificate in `%s%s` is valid only "
                           "from %.20s to %.20s",
                           date_format(use.start_s, dates[0]), length > PATH_SHOWN ? "..." : "",
                           path + (length > PATH_SHOWN ? length - PATH_SHOWN : 0),
                           date_format(at->not_before_s, dates[1]),
                           date_format(at->not_after_s, dates[2]));
            return true;
        }
    }
    return false;
}

bool certificate_is_early(const char *line)
{
    static const char *const phrases[] = {"not yet valid", "NotYetValid", "NOT_YET_VALID",
                                          "not valid yet", "NotValidYet", "not yet activated"};
    const bool may_be = strstr(line, "ertificate") != nullptr || strstr(line, "CERT") != nullptr;
    for (size_t i = 0; may_be && i < sizeof(phrases) / sizeof(*phrases); i++) {
        if (strstr(line, phrases[i]) != nullptr) {
            /* Go has one phrase for both ends of the period. */
            return strstr(line, " is after ") == nullptr;
        }
    }
    return false;
}
