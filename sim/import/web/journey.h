/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A journey is a load that acts as a user of the application: it logs in, writes a record and reads
 * it back. This module derives one from sample requests, by trying variants of them in a survey. */
#ifndef SQUALL_IMPORT_JOURNEY_H
#define SQUALL_IMPORT_JOURNEY_H

#include "sim/base/vec.h"
#include "sim/import/web/web.h"

#define JOURNEY_SAMPLES_MAX 4 /* of a login */
#define JOURNEY_STEPS_MAX                                                                          \
    (2 * JOURNEY_SAMPLES_MAX + 2) /* each sample may need the page of its form */
#define JOURNEY_SIGNUP_PATHS "*regist*|*sign*up*|*/join*"
#define JOURNEY_LOGIN_PATHS                                                                        \
    "*login*|*log-in*|*sign?in*|*signin*|*token*|*session*|*authenticate*|*jwt*|*/auth"
/* The statuses of a step that works only once, and then fails in one of many ways. */
#define JOURNEY_REPEATED "[2xx, 3xx, 4xx, 500]"

struct journey {
    struct journey *next; /* of the same service */
    const char *host;     /* as in struct web_session */
    bool is_pasted;
    bool installs; /* its first step submits the application's installer */
    struct web_request login[JOURNEY_STEPS_MAX];
    uint32_t login_count;
    struct web_request request; /* its path is NULL if it has not succeeded */
    struct web_request find;    /* likewise; else `request` is an insert */
    uint32_t read; /* the index of the sample from which the find comes; UINT32_MAX: none */
    bool is_list;
    bool has_cut_list;   /* a list had the first records, but not all */
    bool is_rejected;    /* for want of a login */
    uint32_t status;     /* of the latest attempt of `request` */
    const bool *reached; /* by that attempt; NULL: there was none */
};

struct journey_samples {
    const struct web_request *request;
    const struct web_request *setup; /* creates the schema; may be NULL */
    const struct web_request *login; /* the last one logs in, unless it has `success` */
    uint32_t login_count;
    const struct web_request *reads; /* that may return the record; a path may have {id} */
    uint32_t read_count;
    uint32_t pasted_count;  /* the first reads are the user's */
    bool keeps_credentials; /* otherwise, the login replaces pasted tokens and cookies */
    bool skips_lists;       /* their trial takes many writes */
    bool is_thorough;       /* the user wants this request, so it gets more attempts */
    uint32_t *serial;       /* for unique values */
};

bool journey_is_read(const struct web_request *request);
struct journey journey_try(const struct web_session *start, const struct journey_samples *samples);

/* Adds `login` and `requests` to a load. Secrets of the deployment become references. Returns the
 * name of a pasted credential that remains, or NULL. */
const char *journey_put(const struct journey *journey, struct outline *load);

/* A write with {value}. */
struct journey_variant {
    struct web_request write;
    const char *key;     /* the id that the write chooses, with {key}; NULL: none */
    const char *old_key; /* that of the sample; NULL: none */
};

/* journey_variants.c. Appends the variants of a write. */
void journey_variants(struct arena *arena, const struct web_request *write,
                      const struct journey_samples *samples, struct vec *variants);

/* journey_login.c. Appends the steps of the login, and sends them. False: it has failed. */
bool journey_log_in(struct journey *journey, struct web_session *session,
                    const struct journey_samples *samples);
/* The request with the session's token in place of its own credentials. */
struct web_request journey_authorize(const struct web_session *session,
                                     const struct web_request *sample);
/* Gives the request a new CSRF token, if it has one, from a further step of the login. */
void journey_renew_csrf(struct journey *journey, struct web_session *session,
                        struct web_request *request);

#endif
