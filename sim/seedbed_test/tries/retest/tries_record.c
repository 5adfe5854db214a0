/* SPDX-License-Identifier: Apache-2.0 */
/* What a retest must know of the old test: TRIES_RECORD_FILE. */
#include <string.h>

#include "sim/seedbed_test/tries/tries.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/database/results_symptoms.h"
#include "sim/util/json_read.h"

static const char of_database[] = RESULTS_SYMPTOMS
    ", owned AS (SELECT request, fault, kind, class, tables, finding IN"
    "  (SELECT finding FROM kinds WHERE kind = ?1) AS mine, entry,"
    "  (request, fault, ?1) IN (SELECT request, fault, kind FROM examples)"
    "  AS shown FROM symptoms)"
    "SELECT json_object('passed', (SELECT json_extract(value, '$.passed')"
    "    FROM sweep WHERE name = '" TRIES_BASELINE "'),"
    "  'class', (SELECT class FROM owned WHERE kind = ?1),"
    "  'older', EXISTS(SELECT 1 FROM sqlite_temp_master),"
    "  'failures', (SELECT json_group_array(kind) FROM owned WHERE request = "
    "0),"
    "  'requests', (SELECT json_group_array(json_object('key', request,"
    "    'test_request', test_request, 'caller', caller, 'service', service,"
    "    'statement', statement,"
    "    'own', request IN (SELECT request FROM owned WHERE mine AND entry = "
    "0),"
    "    'tries', (SELECT json_group_object(fault, (SELECT json_group_array("
    "        json_object('kind', kind, 'class', class, 'tables', json(tables),"
    "          'own', mine AND entry = 0, 'shown', shown))"
    "        FROM owned WHERE request = try.request AND fault = try.fault))"
    "      FROM request_tries AS try WHERE request = requests.request"
    "      AND outcome NOT IN ('missed', 'error', 'unconfirmed')))) FROM "
    "requests))"
    "  WHERE EXISTS(SELECT 1 FROM owned WHERE mine AND entry = 0)";

/* An archive of an older build has one try, and the requests around it. Only
 * the end of its `cause` tells one COMMIT from another. */
static const char of_finding[] =
    "SELECT json_object('older', 1, 'partial', 1,"
    "  'class', substr(json_extract(?1, '$.kind'), 1,"
    "    instr(json_extract(?1, '$.kind'), ':') - 1),"
    "  'requests', json_group_array(json(one))) FROM ("
    "  SELECT json_set(json_extract(?1, '$.request'), '$.own', 1,"
    "    '$.cause', json_extract(?1, '$.cause'),"
    "    '$.tries', json_object(json_extract(?1, '$.fault'), json_array("
    "      json_object('kind', json_extract(?1, '$.kind'), 'own', 1,"
    "        'shown', 1)))) AS one"
    "  UNION ALL SELECT json_set(json_extract(?1, '$.request'),"
    "    '$.caller', json_extract(value, '$.caller'),"
    "    '$.service', json_extract(value, '$.service'),"
    "    '$.statement', json_extract(value, '$.name'))"
    "  FROM json_each(?1, '$.without.exchanges'))";

static char *
ask(sqlite3 *database, const char *query, const char *argument)
{
    sqlite3_stmt *row = NULL;
    char *text =
        sqlite3_prepare_v2(database, query, -1, &row, NULL) == SQLITE_OK &&
                sqlite3_bind_text(row, 1, argument, -1, SQLITE_STATIC) ==
                    SQLITE_OK &&
                sqlite3_step(row) == SQLITE_ROW
            ? g_utf8_make_valid(results_column(row, 0), -1)
            : NULL;

    sqlite3_finalize(row);
    return text;
}

char *
tries_record_text(const char *folder, const char *kind)
{
    g_autofree char *path =
        g_build_filename(folder, "../../results.sqlite", NULL);
    Results *results = results_open(path, false, NULL);
    char *text =
        results != NULL ? ask(results->database, of_database, kind) : NULL;

    results_close(results);
    return text;
}

JsonNode *
tries_record_read(const char *folder, JsonNode *finding)
{
    g_autofree char *path = g_build_filename(folder, TRIES_RECORD_FILE, NULL);
    g_autofree char *text = NULL;
    sqlite3 *database = NULL;

    if (!g_file_get_contents(path, &text, NULL, NULL) &&
        !(text = tries_record_text(folder, json_read_text(finding, "kind"))) &&
        sqlite3_open(":memory:", &database) == SQLITE_OK) {
        g_autofree char *whole = json_to_string(finding, FALSE);

        text = ask(database, of_finding, whole);
    }
    sqlite3_close(database);
    return json_read_parse(text);
}
