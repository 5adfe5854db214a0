/* SPDX-License-Identifier: Apache-2.0 */
/* Embeds the Lua files of this folder. */
#include "nodes/scripts/maelstrom/maelstrom_modules.h"

static const unsigned char maelstrom[] = {
#include "nodes/scripts/maelstrom/maelstrom.lua.h"
};
static const unsigned char client[] = {
#include "nodes/scripts/maelstrom/client.lua.h"
};
static const unsigned char keyed[] = {
#include "nodes/scripts/maelstrom/keyed.lua.h"
};
static const unsigned char messages[] = {
#include "nodes/scripts/maelstrom/messages.lua.h"
};
static const unsigned char nemesis[] = {
#include "nodes/scripts/maelstrom/nemesis.lua.h"
};
static const unsigned char sets[] = {
#include "nodes/scripts/maelstrom/sets.lua.h"
};
static const unsigned char simple[] = {
#include "nodes/scripts/maelstrom/simple.lua.h"
};
static const unsigned char stores[] = {
#include "nodes/scripts/maelstrom/stores.lua.h"
};

#define OFFER(name, file)                                                      \
    sandbox_offer_text(lua, name, slice_of(file, sizeof(file)),                \
                       RUNTIME_FILES "maelstrom/" #file ".lua")

void
maelstrom_modules_offer(lua_State *lua)
{
    OFFER("maelstrom", maelstrom);
    OFFER("maelstrom.client", client);
    OFFER("maelstrom.keyed", keyed);
    OFFER("maelstrom.messages", messages);
    OFFER("maelstrom.nemesis", nemesis);
    OFFER("maelstrom.sets", sets);
    OFFER("maelstrom.simple", simple);
    OFFER("maelstrom.stores", stores);
}
