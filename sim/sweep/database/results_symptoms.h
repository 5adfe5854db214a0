/* SPDX-License-Identifier: Apache-2.0 */
/* SQL that groups the table try_symptoms into findings. */
#ifndef SEEDBED_RESULTS_SYMPTOMS_H
#define SEEDBED_RESULTS_SYMPTOMS_H

/* Begins a query, which can then use three tables:
 *
 *   kinds     has the `finding` of each `kind`. Two kinds are one finding if
 *             they do the same harm to one table at one route. Other values
 *             that only ever come with lost or doubled rows, or with a wrong
 *             success, belong to these. So do all ways to ask for a login
 *             after one fault. A finding is named after the first of its
 *             kinds in the alphabet.
 *             A restart's kind is left out if a single fault shows the mistake.
 *             A suspect does not hide the bug of a restart between requests.
 *   symptoms  is try_symptoms with the column `finding`.
 *   examples  has the row of `symptoms` that each finding shows. Its `entry` is
 *             0 unless all symptoms of the finding are accepted.
 *
 * CROSS makes SQLite index `kinds`, of which red tests may give thousands. */
#define RESULTS_SYMPTOMS                                                       \
    "WITH RECURSIVE harms AS (SELECT DISTINCT kind, class, route, value"       \
    "  FROM try_symptoms, json_each(tables) WHERE class IN"                    \
    "  ('lost', 'doubled', 'other', 'wrong-value', 'left-behind')),"           \
    "sequels AS (SELECT one.kind AS here, min(other.kind) AS there"            \
    "  FROM try_symptoms AS one LEFT JOIN try_symptoms AS other"               \
    "  ON (other.request, other.fault) = (one.request, one.fault)"             \
    "    AND (other.class IN ('lost', 'doubled')"                              \
    "      OR other.class = 'wrong-status' AND other.error GLOB '2*')"         \
    "  WHERE one.class IN ('other', 'wrong-value') GROUP BY one.kind"          \
    "  HAVING count(other.kind) = count(*)),"                                  \
    "logins AS (SELECT DISTINCT kind, cause FROM try_symptoms"                 \
    "  WHERE class = 'wrong-status' AND error IN ('302', '303', '401', "       \
    "'403')),"                                                                 \
    "links AS (SELECT here, there FROM sequels"                                \
    "  UNION SELECT logins.kind, other.kind"                                   \
    "  FROM logins JOIN logins AS other USING(cause)"                          \
    "  UNION SELECT there, here FROM sequels UNION SELECT harms.kind AS "      \
    "here, other.kind AS there"                                                \
    "  FROM harms JOIN harms AS other USING(class, route, value)),"            \
    "reach(kind, here) AS (SELECT kind, kind FROM try_symptoms AS own"         \
    "  WHERE class NOT IN ('restart-app', 'restart-store') OR NOT EXISTS("     \
    "    SELECT 1 FROM try_symptoms WHERE service = own.service"               \
    "    AND (level = 'bug' OR own.level <> 'bug'"                             \
    "      OR own.fault = 'restart-store-first')"                              \
    "    AND (peer = own.peer OR fault = 'dead-caller' AND service = "         \
    "own.peer)"                                                                \
    "    AND (class IN ('exit', 'no-recovery') AND own.error = ''"             \
    "      OR class = 'restart' AND level = 'bug'"                             \
    "      OR class IN ('lost', 'doubled') AND tables = own.tables))"          \
    "  UNION SELECT kind, there FROM reach JOIN links USING(here)),"           \
    "kinds AS (SELECT kind, min(here) AS finding FROM reach GROUP BY kind),"   \
    "symptoms AS (SELECT * FROM try_symptoms CROSS JOIN kinds USING(kind)),"   \
    "examples AS (SELECT * FROM (SELECT request, fault, kind, route, finding," \
    "  row_number() OVER (PARTITION BY finding ORDER BY entry <> 0,"           \
    "    level <> 'bug', detail = '', rank DESC, request, fault, kind, route)" \
    "  AS place FROM try_symptoms CROSS JOIN kinds USING(kind))"               \
    "  JOIN try_symptoms USING(request, fault, kind, route) WHERE place = 1) "

#endif
