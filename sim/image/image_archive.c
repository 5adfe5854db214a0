/* SPDX-License-Identifier: Apache-2.0 */
/* The library stays loaded until the process ends. */
#include "sim/image/image_archive.h"

#include <gmodule.h>

#include "sim/image/image.h"

#define SONAME "libarchive.so.13"
G_STATIC_ASSERT(ARCHIVE_VERSION_NUMBER / 1000000 == 3);

static GModule *module;

bool
image_archive_load(GError **error)
{
    module = module ?: g_module_open(SONAME, G_MODULE_BIND_LOCAL);
    if (module == NULL) {
        g_set_error(error, IMAGE_ERROR, 0,
                    "cannot unpack it without libarchive (Debian package "
                    "libarchive13): %s",
                    g_module_error());
    }
    return module != NULL;
}

void *
image_archive_function(const char *name)
{
    void *function = NULL;

    g_assert(module != NULL);
    g_module_symbol(module, name, &function);
    g_assert(function != NULL);
    return function;
}
