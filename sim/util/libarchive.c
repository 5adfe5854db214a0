/* SPDX-License-Identifier: Apache-2.0 */
/* The library stays loaded until the process ends. */
#include "sim/util/libarchive.h"

#include <gmodule.h>

#define SONAME "libarchive.so.13"
G_STATIC_ASSERT(ARCHIVE_VERSION_NUMBER / 1000000 == 3);

static GModule *module;

bool
libarchive_load(GError **error)
{
    module = module ?: g_module_open(SONAME, G_MODULE_BIND_LOCAL);
    if (module == NULL) {
        g_set_error(error, g_quark_from_static_string(SONAME), 0,
                    "cannot unpack it without libarchive (Debian package "
                    "libarchive13): %s",
                    g_module_error());
    }
    return module != NULL;
}

void *
libarchive_function(const char *name)
{
    void *function = NULL;

    g_assert(module != NULL);
    g_module_symbol(module, name, &function);
    g_assert(function != NULL);
    return function;
}
