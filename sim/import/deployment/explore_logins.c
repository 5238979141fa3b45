/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A new installation has no account, and a registration works only once. So a journey needs both a
 * registration and a login. Each comes from a pasted command, OpenAPI, a form, or a usual path. */
#include "sim/import/deployment/explore.h"

#include "sim/import/web/web_fields.h"
#include "sim/import/web/web_form.h"

#include <string.h>

#define EMAILS "*mail|*mail?address"
#define USERS  "*user*name|user|login"
#define WORDS  3
#define BODIES 4

enum role { ROLE_REGISTER, ROLE_LOG_IN };

static const char *const role_paths[] = {JOURNEY_SIGNUP_PATHS, JOURNEY_LOGIN_PATHS};
static const char *const role_words[][WORDS] = {{"register", "signup", "users"},
                                                {"login", "signin", "token"}};

static void add_login(struct explore_logins *logins, struct explore_login login)
{
    if (logins->count < EXPLORE_LOGINS_MAX) {
        logins->items[logins->count++] = login;
    }
}

/* A field `username` may want the email address, as in OAuth 2. */
static void add_sample_account(struct arena *arena, struct explore_logins *logins,
                               struct explore_login login)
{
    const char *body = login.steps[1].body;
    if (login.steps[0].path != NULL && body != NULL) {
        add_login(logins, login);
        if (strstr(body, OPENAPI_USER) != NULL) {
            login.steps[1].body = web_replace(arena, body, OPENAPI_USER, OPENAPI_EMAIL);
            add_login(logins, login);
        }
    }
}

/* --------------------------------------------------------------------------- OpenAPI and forms */

/* The path of a request that this file has not found is NULL. */
static struct web_request operation_at(const struct explore_site *site, const char *paths)
{
    for (uint32_t i = 0; i < site->operations.count; i++) {
        const struct web_request *request = vec_at(&site->operations, i);
        if (web_matches(request->path, paths) && web_is_plain_path(request->path) &&
            web_has_password(site->session.arena, request)) {
            return *request;
        }
    }
    return (struct web_request){0};
}

static struct web_request form_for(const struct explore_site *site, enum role role)
{
    struct arena *arena = site->session.arena;
    struct explore_paths pages = {0};
    for (uint32_t i = 0; i < site->links.count; i++) {
        if (web_matches(site->links.items[i], role_paths[role])) {
            explore_add_path(&pages, site->links.items[i]);
        }
    }
    for (uint32_t i = 0; i < WORDS; i++) {
        explore_add_path(&pages, arena_printf(arena, "/%s", role_words[role][i]));
    }
    explore_add_path(&pages, "/");
    struct web_request found = {0};
    struct vec forms;
    vec_init(&forms, sizeof(found), UINT32_MAX);
    for (uint32_t i = 0; i < pages.count && found.path == NULL; i++) {
        struct web_session session = site->session;
        const char *html = web_send(&session, &(struct web_request){.path = pages.items[i]}).body;
        vec_clear(&forms);
        web_form_fill_all(arena, html, pages.items[i], &forms);
        for (uint32_t k = 0; k < forms.count && found.path == NULL; k++) {
            const struct web_request *form = vec_at(&forms, k);
            if (web_has_password(arena, form) && web_is_plain_path(form->path) &&
                !web_matches(form->path, role_paths[role == ROLE_REGISTER])) {
                found = *form;
            }
        }
    }
    vec_release(&forms);
    return found;
}

/* --------------------------------------------------------------------------------- usual paths */

static void copy_field(struct web_pairs *pairs, struct web_fields *fields, const char *patterns,
                       const char *name)
{
    const struct web_field *field = web_fields_find(fields, patterns);
    if (field != NULL) {
        (void)web_set(pairs, name != NULL ? name : field->name, web_fields_text(fields, field));
    }
}

/* A login may refuse the further fields of its registration. The last variant is OAuth 2's form. */
static struct web_request login_like(struct arena *arena, struct web_request request,
                                     uint32_t variant)
{
    struct web_fields fields = web_fields_of(arena, &request);
    struct web_pairs pairs = {0};
    const bool is_oauth = variant == BODIES - 1;
    const bool has_email = web_fields_find(&fields, EMAILS) != NULL;
    if (variant > 0) {
        copy_field(&pairs, &fields, has_email && variant != 2 ? EMAILS : USERS,
                   is_oauth ? "username" : NULL);
        copy_field(&pairs, &fields, WEB_PASSWORDS, "password");
        copy_field(&pairs, &fields, WEB_CSRF, NULL);
        web_set_body(arena, &request, &pairs, *fields.text == '{' && !is_oauth);
    }
    return request;
}

/* A registration often needs more fields than its login. Most servers ignore unknown ones. */
static struct web_request registration_like(struct arena *arena, struct web_request request,
                                            uint32_t variant)
{
    static const char *const extras[BODIES - 1] = {
        ("name username email firstName lastName first_name last_name password1 password2 "
         "confirmPassword confirm_password password_confirmation"),
        "name", "username email"};
    struct web_fields fields = web_fields_of(arena, &request);
    struct web_field *password = web_fields_find(&fields, WEB_PASSWORDS);
    if (variant == ARRAY_COUNT(extras) || password == NULL || password->is_number ||
        *fields.text == '-') {
        return request;
    }
    /* The new fields follow the password, which may be in a nested object. */
    password->replacement = password->value;
    for (char *rest = arena_strdup(arena, extras[variant]); rest != NULL;) {
        const char *name = strsep(&rest, " ");
        if (web_fields_find(&fields, name) == NULL) {
            password->replacement = arena_printf(
                arena, *fields.text == '{' ? "%s\",\"%s\":\"%s" : "%s&%s=%s", password->replacement,
                name,
                web_matches(name, WEB_PASSWORDS) ? password->value : openapi_sample(arena, name));
        }
    }
    web_fields_apply(&fields, &request);
    return request;
}

/* The paths next to a known one, with the same ending, such as "/" or ".php". */
static struct explore_paths paths_near(struct arena *arena, const char *path, enum role role)
{
    path = web_bare_path(arena, path);
    const char *last = web_last_segment(arena, path);
    const char *ending = text_glob("*?/", path) ? "/" : last + strcspn(last, ".");
    const char *own = arena_strndup(arena, path, strlen(path) - strlen(ending));
    const char *end = path;
    while (web_matches(end, "/api/*|/v?/*")) {
        end = strchr(end + 1, '/');
    }
    const char *api = arena_strndup(arena, path, (size_t)(end - path));
    const char *directories[] = {arena_strndup(arena, own, (size_t)(strrchr(own, '/') - own)),
                                 arena_printf(arena, "%s/auth", api),
                                 arena_printf(arena, "%s/users", api),
                                 arena_printf(arena, "%s/user", api),
                                 api,
                                 "/auth",
                                 "/accounts",
                                 "",
                                 own};
    struct explore_paths paths = {0};
    for (uint32_t word = 0; word < WORDS; word++) {
        for (uint32_t i = 0; i < ARRAY_COUNT(directories); i++) {
            explore_add_path(&paths, arena_printf(arena, "%s/%s%s", directories[i],
                                                  role_words[role][word], ending));
        }
    }
    return paths;
}

static struct web_response send_alone(const struct explore_site *site, struct web_request request)
{
    struct web_session session = site->session;
    request = journey_authorize(&session, &request);
    journey_renew_csrf(&(struct journey){0}, &session, &request);
    return web_send(&session, &request);
}

/* Tries the step of this role for the account of `known`. A form that fails is shown again. */
static struct web_request find_step(const struct explore_site *site, enum role role,
                                    const struct web_request *known)
{
    struct arena *arena = site->session.arena;
    const struct explore_paths paths = paths_near(arena, known->path, role);
    struct web_request step = *known;
    step.path = web_with_last_segment(arena, known->path, "squall-unknown-page");
    const struct web_response unknown = send_alone(site, step);
    for (uint32_t i = 0; i < paths.count; i++) {
        for (uint32_t variant = 0; variant < BODIES; variant++) {
            step = (role == ROLE_LOG_IN ? login_like : registration_like)(arena, *known, variant);
            step.path = paths.items[i];
            const struct web_response response = send_alone(site, step);
            if (response.status == 0 || response.status == 405 || response.status == 404 ||
                (response.status == unknown.status && strcmp(response.body, unknown.body) == 0 &&
                 strcmp(web_header(arena, &response, "location"),
                        web_header(arena, &unknown, "location")) == 0)) {
                break;
            }
            if (response.status <= 303 && response.status != 301 &&
                strstr(response.body, "type=\"password\"") == NULL &&
                (role == ROLE_REGISTER ||
                 !web_matches(web_header(arena, &response, "location"), JOURNEY_LOGIN_PATHS))) {
                return step;
            }
        }
    }
    return (struct web_request){0};
}

struct web_request explore_login_of(const struct explore_site *site,
                                    const struct web_request *registration)
{
    (void)send_alone(site, *registration);
    return find_step(site, ROLE_LOG_IN, registration);
}

static void add_guessed_account(const struct explore_site *site, struct explore_logins *logins,
                                const char *path)
{
    struct web_request account = {.method = "POST", .path = path};
    const struct web_pairs fields = {{"email", "password"}, {OPENAPI_EMAIL, OPENAPI_PASSWORD}, 2};
    web_set_body(site->session.arena, &account, &fields, true);
    account = find_step(site, ROLE_REGISTER, &account);
    if (account.path != NULL) {
        add_sample_account(
            site->session.arena, logins,
            (struct explore_login){{account, find_step(site, ROLE_LOG_IN, &account)}, .count = 2});
    }
}

/* -------------------------------------------------------------------------------------- stages */

bool explore_is_login(const struct web_request *request)
{
    return web_matches(request->path, JOURNEY_LOGIN_PATHS) &&
           !web_matches(request->path, JOURNEY_SIGNUP_PATHS);
}

/* A registration without a login may only create the owner of the records, or the account of Basic
 * authentication. */
static void add_pasted(const struct explore_site *site, struct explore_logins *logins)
{
    struct explore_login login = logins->pasted;
    if (login.count == 1 && !explore_is_login(&login.steps[0])) {
        login.steps[1] = explore_login_of(site, &login.steps[0]);
        login.count += login.steps[1].path != NULL;
        add_login(logins, login);
        login.count = 1;
        login.steps[0].success = JOURNEY_REPEATED;
        add_login(logins, login);
        login.keeps_credentials = true;
    }
    if (login.count > 0) {
        add_login(logins, login);
    }
}

static void add_missing_registration(const struct explore_site *site, struct explore_logins *logins)
{
    const struct web_request *pasted = &logins->pasted.steps[0];
    if (logins->pasted.count == 1 && explore_is_login(pasted)) {
        const struct explore_login both = {
            {find_step(site, ROLE_REGISTER, pasted), *pasted}, .count = 2, .is_pasted = true};
        logins->items[0] =
            (struct explore_login){0}; /* the login alone may work now, but only in this run */
        if (both.steps[0].path != NULL) {
            add_login(logins, both);
        }
    }
}

bool explore_add_logins(const struct explore_site *site, struct explore_logins *logins,
                        const struct web_request *request)
{
    struct arena *arena = site->session.arena;
    const uint32_t before = logins->count;
    for (; logins->count == before && logins->next != EXPLORE_LOGIN_END; logins->next++) {
        struct explore_login login = {.count = 2};
        switch (logins->next) {
        case EXPLORE_LOGIN_PASTED:
            add_pasted(site, logins);
            add_login(logins, (struct explore_login){0});
            break;
        case EXPLORE_LOGIN_COMPLETED:
            add_missing_registration(site, logins);
            break;
        case EXPLORE_LOGIN_DOCUMENTED:
            login.steps[0] = operation_at(site, JOURNEY_SIGNUP_PATHS);
            if (login.steps[0].path == NULL) {
                login.steps[0] =
                    operation_at(site, "*/user|*/user?|*/users/|*/accounts*|*/users/open");
            }
            login.steps[1] = operation_at(site, JOURNEY_LOGIN_PATHS);
            add_sample_account(arena, logins, login);
            break;
        case EXPLORE_LOGIN_FORMS:
            login.steps[0] = form_for(site, ROLE_REGISTER);
            login.steps[1] = form_for(site, ROLE_LOG_IN);
            add_sample_account(arena, logins, login);
            break;
        case EXPLORE_LOGIN_GUESSED:
            add_guessed_account(site, logins, web_replace(arena, request->path, "{id}", "1"));
            add_login(logins, (struct explore_login){.keeps_credentials = true});
            break;
        case EXPLORE_LOGIN_END:
            break;
        }
    }
    return logins->count > before;
}
