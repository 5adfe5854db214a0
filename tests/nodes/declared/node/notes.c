/* SPDX-License-Identifier: Apache-2.0 */
/* A service with tenants and pages. The setting notes_mistake plants a bug. */
#include "nodes/declared/declared.h"
#include "notes.pb-c.h"

#define MISTAKE(name) (strcmp(call_setting_text(call, "mistake"), name) == 0)

TABLE(notes, Notes__Note, notes__note, .shape.key = "tenant name");

OPERATION(put, Notes__Note)
{
    Notes__Note note = *in;
    uint64_t count = 0;

    REQUIRE(*in->name != '\0', "invalid", "it needs a name");
    note.tenant = (char *)call->tenant;
    PUT(notes, &note);
    EACH (one, notes, MISTAKE("quota") ? "" : "tenant", .tenant = note.tenant) {
        count++;
    }
    REQUIRE(count <= call_setting(call, "most"), "quota", "too many notes");
    g_assert(!MISTAKE("limit") || call_setting(call, "most") > 3);
    ANSWER(&note);
    call->tenant = MISTAKE("event") ? "t1" : call->tenant;
    PUBLISH(written, &note);
}

OPERATION(unlock, Notes__Note)
{
    REQUIRE(strcmp(in->text, "sesame") == 0, "invalid", "wrong word");
}

OPERATION(list, Notes__Page)
{
    Notes__Notes out = {0};

    EACH (note, notes, "tenant name>=", .tenant = (char *)call->tenant,
          .name = in->after) {
        if (out.n_notes < (in->limit ?: 100) &&
            (MISTAKE("page")
                 ? !g_str_has_prefix(note->name, in->after) || !*in->after
                 : strcmp(note->name, in->after) != 0)) {
            APPEND(&out, notes, note);
        }
    }
    ANSWER(&out);
}

static const Declared service = {
    DECLARED("notes", notes__), .tables = {&notes}, .tenants = true,
    .private_rows = true,
    .settings = {{"most", CONFIG_COUNT, "100", 2, 100, "Notes of a tenant."},
                 {"mistake", CONFIG_TEXT, "none", 1, 20, "The planted bug."}}};

DECLARED_PROGRAM("notes", &service)
