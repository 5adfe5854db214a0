/* SPDX-License-Identifier: Apache-2.0 */
/* Reads SMTP (RFC 5321) with BDAT (RFC 3030). A mail's content is its
 * recipients, subject and decoded parts. A retry may change all else. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/linux/requests/reader.h"

#define COMMANDS                                                               \
    "EHLO HELO LHLO MAIL RCPT DATA BDAT RSET NOOP VRFY QUIT STARTTLS"

typedef struct Smtp {
    bool greeted, starts_tls;
    unsigned code;    /* of the last answer, until the client has acted on it */
    uint64_t missing; /* bytes of a BDAT */
    bool last;        /* the current request ends the mail */
    ReaderMessage mail; /* `coded` has its bytes */
} Smtp;

static bool
knows(Slice bytes, bool from_server)
{
    return from_server && bytes.size > 3 && memcmp(bytes.data, "220", 3) == 0;
}

/* @coding is 'b' for base64, or 'q' for quoted-printable (RFC 2045). */
static void
add_decoded(ReaderMessage *mail, int coding, char *text)
{
    size_t size = 0;

    for (const char *at = text; *at != '\0'; at++) {
        if (coding != 'q' || *at != '=') {
            text[size++] = *at;
        } else if (g_ascii_isxdigit(at[1]) && g_ascii_isxdigit(at[2])) {
            text[size++] = (char)(16 * g_ascii_xdigit_value(at[1]) +
                                  g_ascii_xdigit_value(at[2]));
            at += 2;
        }
    }
    if (coding == 'b' && size > 1) {
        (void)g_base64_decode_inplace(text, &size);
    }
    reader_add(mail, slice_of(text, size));
}

/* A word may look like =?utf-8?q?text?= (RFC 2047). */
static void
add_subject(ReaderMessage *mail, const char *line)
{
    g_auto(GStrv) parts = g_regex_split_simple(
        "=\\?[^?]*\\?(\\w)\\?([^?]+)\\?=", line, G_REGEX_RAW, 0);

    for (unsigned i = 0; parts[i] != NULL; i++) {
        if (i % 3 == 0) {
            reader_add(mail, slice_text(parts[i]));
        } else if (i % 3 == 2) {
            add_decoded(mail, g_ascii_tolower(*parts[i - 1]),
                        g_strdelimit(parts[i], "_", ' '));
        }
    }
}

static void
end_mail(ReaderMessage *mail)
{
    char types[READER_CONTENT_SIZE] = "", *rest = mail->coded->str, *line;
    const char *header = ""; /* NULL in a body */
    int coding = 0;

    mail->whole = g_string_new(mail->content);
    mail->cut |= strlen(rest) < mail->coded->len;
    reader_add(mail, slice_text(":"));
    while ((line = strsep(&rest, "\n")) != NULL) {
        size_t size = strlen(g_strchomp(line));

        if (size > 4 && g_str_has_prefix(line, "--") &&
            memmem(types, strlen(types), line + 2, size - 4) != NULL) {
            header = ""; /* a boundary begins the next part */
            coding = 0;
        } else if (header == NULL || size == 0) {
            bool joins = size > 0 && (coding == 'b' ||
                                      (coding == 'q' && line[size - 1] == '='));

            add_decoded(mail, coding, line);
            reader_add(mail, slice_text(joins ? "" : " "));
            header = NULL;
        } else if (g_ascii_isspace(*line) ||
                   (header = strsep(&line, ":"), line != NULL)) {
            if (word_list_has(header, "subject")) {
                add_subject(mail, line);
            } else if (word_list_has(header, "content-type")) {
                g_strlcat(types, strcasestr(line, "boundary") ?: "",
                          sizeof types);
            } else if (word_list_has(header, "content-transfer-encoding")) {
                coding = strcasestr(line, "base64")   ? 'b'
                         : strcasestr(line, "quoted") ? 'q'
                                                      : 0;
            } else if (word_list_has(header, "message-id") &&
                       *g_strchug(line) != '\0') {
                mail->once =
                    mail->once ?: hash_bytes(line, strlen(line), 0) | 1;
            }
        } else { /* a body without headers */
            reader_add_value(mail, " ", slice_text(g_steal_pointer(&header)));
        }
    }
    reader_name(mail, READER_COMMITS, "mail");
    strcpy(mail->title, "mail");
    mail->writes = mail->publishes = true;
}

/* Of the arguments only recipients are shown, since others may be a login. */
static void
read_command(Smtp *smtp, const char *line, ReaderMessage *message)
{
    g_autofree char *verb = g_ascii_strup(line, (gssize)strcspn(line, " "));
    const char *address = (strpbrk(line, ":") ?: ":") + 1;

    reader_name(message, READER_PREPARES, "%s",
                smtp->code == 334 || strcmp(verb, "AUTH") == 0 ? "the login"
                : word_list_has(verb, COMMANDS)                ? verb
                                                               : "a command");
    g_strlcpy(message->title, message->name, sizeof message->title);
    reader_add(message, slice_text(message->name));
    smtp->greeted |= word_list_has(verb, "EHLO HELO LHLO");
    smtp->starts_tls = strcmp(verb, "STARTTLS") == 0;
    smtp->code = 0;
    if (strcmp(verb, "MAIL") == 0) {
        reader_clear(&smtp->mail);
    } else if (strcmp(verb, "RCPT") == 0) {
        address += strspn(address, " <");
        reader_add(&smtp->mail, slice_text(*smtp->mail.content ? ", " : "to "));
        reader_add(&smtp->mail, slice_of(address, strcspn(address, " >")));
    } else if (strcmp(verb, "BDAT") == 0) {
        smtp->missing = g_ascii_strtoull(line + 4, NULL, 10);
        smtp->last = strcasestr(line, " LAST") != NULL;
    }
}

static size_t
read_part(void *state, bool from_server, Slice bytes, ReaderMessage *message)
{
    Smtp *smtp = state;
    const uint8_t *end = memchr(bytes.data, '\n', bytes.size);
    size_t size = end != NULL ? (size_t)(end - bytes.data) + 1 : 0;
    char line[READER_CONTENT_SIZE] = "";
    Slice data = slice_text("");

    reader_append(line, sizeof line, slice_sub(bytes, 0, size));
    if ((smtp->starts_tls && smtp->code == 220) ||
        (!from_server && !smtp->greeted &&
         strchr("EHLehl", bytes.data[0]) == NULL)) {
        return READER_STRANGE; /* TLS; or FTP, which has the same greeting */
    } else if (!from_server && smtp->missing > 0) {
        data = reader_take(&bytes, smtp->missing);
        smtp->missing -= size = data.size;
    } else if (size == 0) {
        return 0;
    } else if (from_server) {
        g_strlcpy(message->title, line, 4);
        message->status = *line == '4'   ? READER_UNAVAILABLE
                          : *line == '5' ? READER_REJECTED
                                         : READER_OK;
        reader_add_value(message, "; ", slice_text(g_strchomp(line + 4)));
        message->complete = line[3] != '-';
        smtp->code = message->complete ? (unsigned)atoi(message->title) : 0;
        return strspn(line, G_CSET_DIGITS) == 3 ? size : READER_STRANGE;
    } else if (smtp->code == 354) {
        smtp->last = *line == '.' && size == 2u + (bytes.data[1] == '\r');
        smtp->code = smtp->last ? 0 : smtp->code;
        data = slice_sub(slice_sub(bytes, 0, smtp->last ? 0 : size),
                         *line == '.', size);
        message->begun = true;
    } else {
        read_command(smtp, g_strchomp(line), message);
    }
    smtp->mail.cut |= reader_keep(&smtp->mail.coded, data).size > 0;
    if (smtp->last && smtp->missing == 0) {
        *message = smtp->mail;
        *smtp = (Smtp){.greeted = true};
        end_mail(message);
    }
    message->complete = smtp->missing == 0 && smtp->code != 354;
    return smtp->greeted ? size : READER_STRANGE;
}

static void
clear(void *state)
{
    reader_clear(&((Smtp *)state)->mail);
}

const Reader reader_smtp = {knows, sizeof(Smtp), clear, read_part, "smtp"};
