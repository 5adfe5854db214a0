/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/declared/settings.h"

#include "proto/call.pb-c.h"

typedef Seedbed__Call__Variable Variable;

const DeclaredSetting settings_services = {
    "services",
    CONFIG_TEXT,
    "all",
    1,
    1000,
    "The services that take calls: all, or names with blanks between them."};

/* Removes the key @name from @config, and returns its value or the default.
 * Returns NULL with one line in @error if one of them is wrong. */
static Variable *
take(const DeclaredSetting *setting, const char *name, GString *config,
     Arena *arena, char *error, size_t error_size)
{
    Variable *value = arena_alloc(arena, sizeof(*value));
    g_autofree char *standard = g_strconcat(name, "=", setting->standard, NULL);
    g_autofree char *given = g_strdup(config->str);
    ConfigKey key = {name,         setting->kind, &value->number,
                     setting->min, setting->max,  NULL};
    bool on = false;

    g_assert(key.kind != CONFIG_RANGE && key.kind != CONFIG_CHOICE &&
             key.kind != CONFIG_NODES);
    value->name = arena_alloc(arena, strlen(name) + 1);
    g_stpcpy(value->name, name);
    if (key.kind == CONFIG_TEXT) {
        key.target = value->text = arena_alloc(arena, key.max + 1);
    } else if (key.kind == CONFIG_SWITCH) {
        key.target = &on;
    }
    g_string_truncate(config, 0);
    if (!config_parse(standard, &key, 1, error, error_size) ||
        !config_take(given, &key, 1, config, error, error_size)) {
        return NULL;
    }
    value->number += on;
    return value;
}

/* Adds a Variable to @values for each setting. Returns false on an error. */
static bool
take_all(const Catalog *catalog, GString *config, GPtrArray *values,
         Arena *arena, char *error, size_t error_size)
{
    Variable *value = take(&settings_services, settings_services.name, config,
                           arena, error, error_size);
    uint64_t disabled = 0;
    g_autofree char *unknown =
        value != NULL ? settings_disabled(catalog, value->text, &disabled)
                      : NULL;

    if (unknown != NULL) {
        g_autoptr(GString) names = g_string_new(NULL);

        for (unsigned i = 1; i < catalog->service_count; i++) {
            g_string_append_printf(names, " %s", catalog->services[i]->name);
        }
        g_snprintf(error, error_size,
                   "services: found \"%.60s\", expected all, or some of:%s",
                   unknown, names->str);
        return false;
    }
    g_ptr_array_add(values, value);
    for (unsigned i = 0; i < catalog->service_count; i++) {
        const Declared *service = catalog->services[i];

        for (unsigned k = 0;
             value != NULL && k < G_N_ELEMENTS(service->settings) &&
             service->settings[k].name != NULL;
             k++) {
            g_autofree char *name = g_strconcat(
                service->name, "_", service->settings[k].name, NULL);

            value = take(&service->settings[k], name, config, arena, error,
                         error_size);
            g_ptr_array_add(values, value);
        }
    }
    return value != NULL;
}

Bytes *
settings_pack(const Catalog *catalog, const char *config, GString *rest,
              char *error, size_t error_size)
{
    g_autoptr(GString) left = g_string_new(config);
    g_autoptr(GPtrArray) values = g_ptr_array_new();
    Bytes *result = NULL;
    Arena arena;

    arena_init(&arena);
    if (take_all(catalog, left, values, &arena, error, error_size)) {
        Slice packed = arena_pack(
            &arena, &seedbed__call__variables__descriptor,
            &(Seedbed__Call__Variables){.n_items = values->len,
                                        .items = (Variable **)values->pdata});

        result = bytes_copy(packed.data, packed.size);
        g_string_append(rest, left->str);
    }
    arena_clear(&arena);
    return result;
}

void *
settings_default(const Declared *service, const char *name, Arena *arena)
{
    g_autoptr(GString) nothing = g_string_new(NULL);
    char error[160];

    for (unsigned i = 0; i < G_N_ELEMENTS(service->settings); i++) {
        if (g_strcmp0(service->settings[i].name, name) == 0) {
            return take(&service->settings[i], name, nothing, arena, error,
                        sizeof(error));
        }
    }
    g_error("the service %s has no setting %s", service->name, name);
}

char *
settings_disabled(const Catalog *catalog, const char *services,
                  uint64_t *disabled)
{
    g_auto(GStrv) names = g_strsplit_set(services, " ,", -1);
    char *unknown = NULL;

    *disabled = strcmp(services, "all") == 0 ? 0 : ~UINT64_C(1);
    for (char **name = names; *disabled != 0 && *name != NULL; name++) {
        int number = strchr(*name, '.') ? -1 : catalog_service(catalog, *name);

        if (number >= 0) {
            *disabled &= ~(UINT64_C(1) << number);
        } else if (**name != '\0' && unknown == NULL) {
            unknown = g_strdup(*name);
        }
    }
    return unknown;
}
