/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/traffic/call_name.h"

#include "sim/base/order.h"
#include "sim/host/traffic/parser.h"
#include "sim/spec/step.h"

#include <string.h>

#define LETTERS      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define IDENTIFIER   LETTERS "0123456789_"
#define BLANKS       " \t\r\n"
#define MS_PER_S     1000
#define VERB_MAX     24
#define SQL_PING_MAX 32 /* characters, as in "SELECT 1+1 AS result" */

const char *call_name_read_verb(struct call_name *name, const char *text)
{
    const size_t length = min_u64(strspn(text, LETTERS), VERB_MAX);
    *name = (struct call_name){0};
    for (size_t i = 0; i < length; i++) {
        name->text[i] = (char)(text[i] & ~' ');
    }
    return text + length;
}

/* Takes at most `length` characters. */
static void set_object(struct call_name *name, const char *text, size_t length)
{
    const size_t verb = strcspn(name->text, " ");
    size_t count = 0;
    while (count < length && verb + count + 2 < CALL_NAME_SIZE && text[count] > ' ' &&
           text[count] <= '~') {
        count++;
    }
    if (verb > 0 && count > 0) {
        name->text[verb] = ' ';
        memcpy(name->text + verb + 1, text, count);
        name->text[verb + 1 + count] = '\0';
    }
}

/* Each word of the list is between two spaces. */
static bool is_among(const char *word, const char *list)
{
    const size_t length = strlen(word);
    for (const char *at = list + 1; length > 0 && (at = strstr(at, word)) != NULL; at++) {
        if (at[-1] == ' ' && at[length] == ' ') {
            return true;
        }
    }
    return false;
}

/* `text` starts with the number of units. */
static void set_expiry(struct call_name *name, const char *text, uint32_t unit_ms)
{
    uint64_t count = 0;
    if (parser_number(text, 10, &count) != NULL && count <= STEP_EXPIRY_MS_MAX / unit_ms) {
        name->expiry_ms = (uint32_t)count * unit_ms;
    }
}

struct call_name call_name_of(const char *verb, const char *object)
{
    struct call_name name = {0};
    ASSERT(strlen(verb) <= VERB_MAX);
    memcpy(name.text, verb, strlen(verb) + 1);
    set_object(&name, object, SIZE_MAX);
    return name;
}

/* The absolute URL in a request to a proxy may have a password. */
const char *call_name_read_method(struct call_name *name, const char *request_line)
{
    const char *rest = call_name_read_verb(name, request_line);
    return strncmp(rest, " /", 2) == 0 ? rest + 1 : NULL;
}

struct call_name call_name_of_http(const char *request_line)
{
    struct call_name name;
    const char *path = call_name_read_method(&name, request_line);
    if (path != NULL) {
        set_object(&name, path, strcspn(path, "?;"));
    }
    return name;
}

/* ----------------------------------------------------------------------------------------- SQL */

static const char *skip_comments(const char *text)
{
    text += strspn(text, BLANKS "(");
    while (parser_skip(text, "/*") != NULL || parser_skip(text, "--") != NULL || *text == '#') {
        const char *close = *text == '/' ? "*/" : "\n";
        const char *end = strstr(text, close);
        text = end != NULL ? end + strlen(close) : "";
        text += strspn(text, BLANKS "(");
    }
    return text;
}

/* Skips literals of one word, such as the names of JSON members. Others may have escapes. */
static const char *skip_plain_literals(const char *text)
{
    while (*text == '\'' && text[1 + strspn(text + 1, IDENTIFIER)] == '\'') {
        text += 2 + strspn(text + 1, IDENTIFIER);
        text += strcspn(text, LETTERS "_'");
    }
    return text;
}

/* The first table before any other string literal, or else the first function. "": there is
 * neither. */
static const char *find_object(const char *text, bool may_be_function)
{
    static const char *const keywords[] = {"from", "into", "update"};
    const char *function = "";
    bool follows_keyword = false;
    while (*text != '\0' && *text != '\'') {
        const char *end = text + strspn(text, IDENTIFIER);
        const bool is_schema = end[strspn(end, "\"`")] == '.';
        if (follows_keyword && !is_schema) {
            return text;
        }
        for (uint32_t i = 0; i < ARRAY_COUNT(keywords); i++) {
            follows_keyword |= parser_skip(text, keywords[i]) == end;
        }
        function = *function == '\0' && *end == '(' ? text : function;
        text = end + strcspn(end, LETTERS "_'");
        text = *function == '\0' ? skip_plain_literals(text) : text;
    }
    return may_be_function ? function : "";
}

/* As in `now() + interval '30 seconds'`, or `NOW() - INTERVAL 1 MINUTE` where an age is compared.
 */
static void find_interval(struct call_name *name, const char *statement)
{
    const char *count = strcasestr(statement, "interval");
    if (count == NULL) {
        return;
    }
    count += strlen("interval");
    count += strspn(count, BLANKS "'");
    const char *unit = count + strspn(count, "0123456789" BLANKS "'");
    if (parser_skip(unit, "s") != NULL) {
        set_expiry(name, count, MS_PER_S);
    } else if (parser_skip(unit, "min") != NULL) {
        set_expiry(name, count, 60 * MS_PER_S);
    }
}

struct call_name call_name_of_table(const char *statement)
{
    struct call_name name;
    statement = skip_comments(statement);
    const char *table = find_object(statement, false);
    call_name_read_verb(&name, statement);
    set_object(&name, table, strspn(table, IDENTIFIER));
    return name;
}

struct call_name call_name_of_sql(const char *statement)
{
    struct call_name name;
    statement = skip_comments(statement);
    const char *rest = call_name_read_verb(&name, statement);
    /* A driver may send a whole transaction as one query. */
    const char *next = strchr(rest, ';');
    while (is_among(name.text, " BEGIN START SET ") && next != NULL &&
           *skip_comments(next + 1) != '\0') {
        statement = skip_comments(next + 1);
        rest = call_name_read_verb(&name, statement);
        next = strchr(rest, ';');
    }
    const bool has_channel = is_among(name.text, " LISTEN UNLISTEN NOTIFY ");
    const char *object =
        has_channel ? rest + strspn(rest, BLANKS "\"") : find_object(statement, true);
    const bool is_ping = name.text[0] == '\0' || (is_among(name.text, " SELECT DO ") &&
                                                  *object == '\0' && strlen(rest) < SQL_PING_MAX);
    const bool is_framing = is_among(name.text, " BEGIN START COMMIT END ROLLBACK SAVEPOINT RELEASE"
                                                " SET SHOW USE RESET DISCARD PREPARE DEALLOCATE"
                                                " CLOSE LISTEN UNLISTEN ");
    const bool loads_types = parser_skip(object, "pg_type") != NULL; /* for a new connection */
    name.purpose = is_ping || is_framing || loads_types ? PURPOSE_UPKEEP : PURPOSE_WORK;
    set_object(&name, object, strspn(object, has_channel ? IDENTIFIER ":.-" : IDENTIFIER));
    find_interval(&name, statement);
    return name;
}

/* --------------------------------------------------------------------------------------- Redis */

/* Any other place of a key is the index of its argument. */
#define KEY_NONE          0
#define KEY_LEAST         UINT32_MAX /* of several queues, whose order workers vary for fairness */
#define KEY_AFTER_STREAMS (UINT32_MAX - 1)
#define KEY_OF_SCRIPT     (UINT32_MAX - 2) /* argument 3, unless argument 2 is 0 */

static void begin_command(struct call_name *name, const char *text)
{
    static const struct {
        const char *verbs;
        enum call_purpose purpose;
        enum call_storage storage;
        uint32_t key_place;
    } commands[] = {
        {" SET MSET SETNX APPEND INCR INCRBY HSET HMSET HINCRBY LPUSH RPUSH SADD ZADD ZINCRBY"
         " XADD ",
         PURPOSE_WORK, STORAGE_WRITES, 1},
        {" EXPIRE PEXPIRE EXPIREAT PEXPIREAT ", PURPOSE_WORK, STORAGE_EXPIRES, 1},
        {" PING ECHO AUTH HELLO SELECT CLIENT COMMAND READONLY ASKING QUIT RESET SCRIPT MULTI"
         " DISCARD UNWATCH SUBSCRIBE PSUBSCRIBE SSUBSCRIBE UNSUBSCRIBE PUNSUBSCRIBE SUNSUBSCRIBE"
         " INFO ROLE REPLCONF PSYNC SYNC ",
         PURPOSE_UPKEEP, STORAGE_NONE, KEY_NONE},
        {" EVAL EVALSHA FCALL ", PURPOSE_WORK, STORAGE_NONE, KEY_OF_SCRIPT},
        {" SCAN WAIT WAITAOF EXEC ", PURPOSE_WORK, STORAGE_NONE, KEY_NONE},
        {" LPOP RPOP SPOP ZPOPMIN ZPOPMAX RPOPLPUSH LMOVE ", PURPOSE_TAKE, STORAGE_NONE, 1},
        {" LMPOP ZMPOP ", PURPOSE_TAKE, STORAGE_NONE, 2},
        {" BLPOP BRPOP BZPOPMIN BZPOPMAX ", PURPOSE_WAIT, STORAGE_NONE, KEY_LEAST},
        {" BRPOPLPUSH BLMOVE ", PURPOSE_WAIT, STORAGE_NONE, 1},
        {" BLMPOP BZMPOP ", PURPOSE_WAIT, STORAGE_NONE, 3},
        {" XREAD XREADGROUP ", PURPOSE_WAIT, STORAGE_NONE, KEY_AFTER_STREAMS},
    };
    call_name_read_verb(name, text);
    name->key_place = 1;
    for (uint32_t i = 0; i < ARRAY_COUNT(commands); i++) {
        if (is_among(name->text, commands[i].verbs)) {
            name->purpose = commands[i].purpose;
            name->storage = commands[i].storage;
            name->key_place = commands[i].key_place;
            break;
        }
    }
    /* A client may switch between the two forms, once a restarted server has lost the script. */
    if (strcmp(name->text, "EVALSHA") == 0) {
        name->text[strlen("EVAL")] = '\0';
    }
}

static void keep_least_key(struct call_name *name, const char *key)
{
    struct call_name other = *name;
    set_object(&other, key, SIZE_MAX);
    if (strchr(name->text, ' ') == NULL || strcmp(other.text, name->text) < 0) {
        *name = other;
    }
}

/* The time follows the key, or an option of SET or GETEX. */
static void find_expiry(struct call_name *name, struct call_argument argument)
{
    char word[sizeof("PEXPIRE ")] = "";
    for (size_t i = 0; i + 1 < sizeof(word) && argument.text[i] > ' '; i++) {
        word[i] = (char)(argument.text[i] & ~' ');
    }
    const bool is_set = parser_skip(name->text, "set ") != NULL && argument.index >= 3;
    const bool is_option = is_set || parser_skip(name->text, "getex ") != NULL;
    if (name->expiry_unit_ms != 0 && argument.index == name->expiry_place) {
        set_expiry(name, argument.text, name->expiry_unit_ms);
    } else if (argument.index == 0 ? is_among(word, " SETEX PSETEX EXPIRE PEXPIRE ")
                                   : is_option && is_among(word, " EX PX ")) {
        name->expiry_unit_ms = word[0] == 'P' ? 1 : MS_PER_S;
        name->expiry_place = argument.index == 0 ? 2 : argument.index + 1;
    }
}

void call_name_add_redis(struct call_name *name, struct call_argument argument)
{
    const bool is_option_of_set = argument.index == 3 && parser_skip(name->text, "set ") != NULL;
    if (argument.index == 0) {
        begin_command(name, argument.text);
    } else if (argument.index == name->key_place) {
        set_object(name, argument.text, SIZE_MAX);
    } else if (name->key_place == KEY_LEAST && !argument.is_last) { /* the last is the timeout */
        keep_least_key(name, argument.text);
    } else if (name->key_place == KEY_OF_SCRIPT && argument.index == 2) {
        name->key_place = argument.text[0] != '0' ? 3 : KEY_NONE;
    } else if (name->key_place == KEY_AFTER_STREAMS &&
               parser_skip(argument.text, "streams") != NULL) {
        name->key_place = (uint32_t)argument.index + 1;
    } else if (is_option_of_set) {
        name->storage = STORAGE_NONE; /* its key may expire */
    }
    find_expiry(name, argument);
}
