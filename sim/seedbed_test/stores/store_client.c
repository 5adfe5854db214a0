/* SPDX-License-Identifier: Apache-2.0 */
/* A script gets the options of the server as variables of the shell. */
#include "sim/seedbed_test/stores/store_client.h"

#include "nodes/ports.h"
#include "sim/linux/containers/exchange_log.h"
#include "sim/linux/verdicts/command_image.h"
#include "sim/seedbed_test/stores/store_rows.h"
#include "sim/seedbed_test/stores/store_scripts.h"

/* These patterns match commands as in command_words.h. */
#define BEFORE_PROGRAM                                                         \
    "(?:^\\x1f?|[;&\\n]|\\bexec |-\\w*c\\x1f|entrypoint[.\\w]*[ \\x1f]) *"
#define SHELL_WORD                                                             \
    "((?:\"[^\"\\x1f]*\"|'[^'\\x1f]*'|\\$\\([^)]*\\)|[^\\s;&|<>()`\"'\\x1f])+" \
    ")"

const StoreClient store_clients[] = {
    {"postgres", 5432, "postgres|pg_ctl", "postgres|postgresql|postgis",
     STORE_SCRIPT_postgres, 3, false, "with sslmode=disable in the driver"},
    {"mysql", 3306, "mysqld|mysqld_safe|mariadbd", "mysql|mariadb",
     STORE_SCRIPT_mysql, 4, false,
     "with the server's option --tls-version='' (MariaDB: --skip-ssl); JDBC "
     "then "
     "needs allowPublicKeyRetrieval=true"},
    {"redis", 6379, "(?:redis|valkey|redis-stack)-server",
     "redis|valkey|redis-stack(?:-server)?", STORE_SCRIPT_redis, 2, false,
     "with redis:// and the server's plain port"},
    {"mongodb", 27017, "mongod", "mongo|mongodb", STORE_SCRIPT_mongodb, 2, true,
     "with tls=false in the driver, and the server's --tlsMode allowTLS"},
};

/* Returns the first group of the pattern that @format makes, or NULL. */
G_GNUC_PRINTF(2, 3) static char *find(const char *text, const char *format, ...)
{
    g_autofree char *pattern = NULL;
    g_autoptr(GRegex) regex = NULL;
    g_autoptr(GMatchInfo) match = NULL;
    va_list arguments;

    va_start(arguments, format);
    pattern = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    regex = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
    g_assert(regex != NULL);
    return g_regex_match(regex, text, 0, &match) ? g_match_info_fetch(match, 1)
                                                 : NULL;
}

/* Sets the variable @name to the word after @option. Only a word in text for a
 * shell is expanded, as it was for the server. */
static void
add_option(GString *script, const char *text, const char *name,
           const char *option)
{
    g_autofree char *word = find(text, "\\x1f(?:%s)([^\\x1f]*)", option);
    g_autofree char *value =
        word != NULL ? g_shell_quote(word)
                     : find(text, "[\\s=](?:%s) *" SHELL_WORD, option);

    g_string_append_printf(script, "%s=%s\n", name, value ?: "");
}

/* Returns the port at which @group has been asked as such a server, or 0. With
 * TLS, only the usual port tells. */
static unsigned
asked_port(const StoreClient *client, const ScenarioGroup *group,
           const GPtrArray *exchanges)
{
    for (unsigned i = 0; i < exchanges->len; i++) {
        const Exchange *exchange = exchanges->pdata[i];

        if (exchange->service - group->first < group->count &&
            exchange->end == EXCHANGE_ANSWERED &&
            (strcmp(exchange->protocol, client->protocol) == 0 ||
             (exchange->protocol[0] == '\0' &&
              ports_target(exchange->link) == client->port))) {
            return ports_target(exchange->link);
        }
    }
    return 0;
}

char *
store_client_script(const StoreClient *client, const ScenarioGroup *group,
                    const GPtrArray *exchanges)
{
    static const char *const options[][2] = {
        {"port", "(?:-p|--port)[= \\x1f](?!0|/)|port="},
        {"conf", "(?=[^\\s\\x1f]+\\.conf\\b)"},
        {"requirepass", "--requirepass[ \\x1f]"},
        {"tls_port", "--tls-port[ \\x1f]"},
        {"tls_cert_file", "--tls-cert-file[ \\x1f]"},
        {"tls_key_file", "--tls-key-file[ \\x1f]"},
        {"tlsMode", "--tlsMode[= \\x1f]"},
        {"tlsCertificateKeyFile", "--tlsCertificateKeyFile[= \\x1f]"}};
    const ScenarioCommand *command = &group->command;
    unsigned port = asked_port(client, group, exchanges);
    g_autofree char *text = command_image_text(command, command->text);
    g_autofree char *line =
        find(text,
             BEFORE_PROGRAM "((?:[^\\s\\x1f=]*/)?(?:%s)(?![^\\s\\x1f;])(?s).*)",
             client->servers);
    g_autofree char *image = find(
        command->image ?: "", "(?:^|/)(%s)(?:$|[:@][^/]*$)", client->images);
    g_autofree char *folder = find(line ?: "", "^([-\\w./]*)/");
    g_autofree char *all = NULL;
    GString *script;

    /* With a command of its own, the image of a server may run a client. */
    if (port == 0 && line == NULL &&
        (image == NULL || command->entrypoint != NULL ||
         !g_regex_match_simple("^\\x1f?(-|$)", command->text, G_REGEX_RAW,
                               0))) {
        return NULL;
    }
    all = g_strjoin(" ", line ?: text,
                    g_environ_getenv(command->variables.lines, "REDIS_ARGS"),
                    NULL);
    script = g_string_new(NULL);
    for (size_t i = 0; i < G_N_ELEMENTS(options); i++) {
        add_option(script, all, options[i][0], options[i][1]);
    }
    if (port != 0) {
        g_string_append_printf(script, "port=%u\n", port);
    }
    g_string_append_printf(script, "folder=%s most=%u\n%s%s", folder ?: "",
                           STORE_ROWS_MAX, STORE_SCRIPT_common, client->script);
    return g_string_free(script, FALSE);
}
