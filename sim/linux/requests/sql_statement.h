/* SPDX-License-Identifier: Apache-2.0 */
/* Names statements of SQL, and finds out what they do. */
#ifndef SEEDBED_SQL_STATEMENT_H
#define SEEDBED_SQL_STATEMENT_H

#include "sim/linux/requests/reader.h"

/* A connection that prepares more statements forgets the earlier ones. */
#define SQL_STATEMENT_MAX 16384u

/* Its size is fixed, so a long statement costs no more to execute again. */
typedef struct SqlStatement {
    char name[READER_NAME_SIZE], table[READER_TITLE_SIZE];
    char text[READER_CONTENT_SIZE]; /* with its values */
    uint64_t hash;
    ReaderRole role; /* inside a transaction */
    bool begins, rolls_back, publishes;
} SqlStatement;

/* Takes the first statement from @sql. @mysql chooses the rules for quotes. */
void sql_statement_take(SqlStatement *statement, Slice *sql, bool mysql);
/* Adds an execution of @statement to a request. */
void sql_statement_add(const SqlStatement *statement,
                       ReaderTransaction *transaction, ReaderMessage *message);
/* Takes and adds all statements of @sql. */
void sql_statement_add_all(Slice sql, bool mysql,
                           ReaderTransaction *transaction,
                           ReaderMessage *message);

#endif
