/* SPDX-License-Identifier: Apache-2.0 */
/* Draws the diagram of any last events. No line of a text trace may crash it or
 * become markup. */
#include <stdlib.h>
#include <string.h>

#include "sim/report/report_diagram.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size);

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t size)
{
    ReportData data = {.node_count = 5, .end = SIM_S, .onset = ""};
    g_autofree char *text = g_strndup((const char *)bytes, size);
    g_autoptr(JsonNode) run = json_from_string("{}", NULL);
    GString *out = g_string_new(NULL);

    data.events = text;
    data.run = run;
    data.roles = g_array_new(FALSE, FALSE, sizeof(ReportRole));
    (void)report_diagram(out, &data);
    if (strstr(out->str, "<script") != NULL) {
        abort();
    }
    g_string_free(out, TRUE);
    g_array_unref(data.roles);
    return 0;
}
