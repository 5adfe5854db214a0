/* SPDX-License-Identifier: Apache-2.0 */
/* The log of a report: what all hosts printed and sent, with the faults and
 * violations between the lines. report_log.js makes it searchable. */
#ifndef SEEDBED_REPORT_LOG_H
#define SEEDBED_REPORT_LOG_H

#include "sim/report/report_data.h"

/* Each value is the sign with which the page's text begins such a line. */
typedef enum ReportLogKind {
    REPORT_LOG_PRINTED = '|',
    REPORT_LOG_EXTRA = '+',   /* printed, but not by the run without faults */
    REPORT_LOG_MISSING = '-', /* printed only by the run without faults */
    REPORT_LOG_MESSAGE = '>',
    REPORT_LOG_TROUBLE = '!', /* a message that did not arrive at once */
    REPORT_LOG_FAULT = '*',
    REPORT_LOG_VIOLATION = 'X',
    REPORT_LOG_NOTE = '.',
} ReportLogKind;

typedef struct ReportLogLine {
    SimTime at;
    ReportLogKind kind;
    NodeId host, peer; /* 0: none */
    const char *text;  /* valid UTF-8; borrowed from the log */
} ReportLogLine;

typedef struct ReportLog ReportLog;

/* Reads the log of @folder. Any bytes are allowed, and any file may be missing.
 * Borrows @data. The caller owns the result. */
ReportLog *report_log_load(const char *folder, const ReportData *data);
void report_log_free(ReportLog *log);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(ReportLog, report_log_free)

/* Appends the section, unless no host has printed or sent anything. */
void report_log(GString *out, const ReportLog *log);
/* Returns true if the log has messages. */
bool report_log_has_messages(const ReportLog *log);
/* Appends the last lines that @host printed, if there are any. */
void report_log_last_lines(GString *out, const ReportLog *log, NodeId host);

#endif
