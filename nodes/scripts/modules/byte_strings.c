/* SPDX-License-Identifier: Apache-2.0 */
/* Wraps the hashes and encodings of GLib. Results lie in buffers of Lua, so
 * that a lack of memory leaks nothing. */
#include "nodes/scripts/modules/byte_strings.h"

#include <glib.h>

enum { HEX, BASE64, FROM_BASE64, XOR, CODINGS };

static int
hash(lua_State *lua)
{
    /* In the order of GChecksumType. */
    static const char *const kinds[] = {"md5", "sha1", "sha256", NULL};
    GChecksumType kind = (GChecksumType)luaL_checkoption(lua, 1, NULL, kinds);
    guint8 digest[32];
    size_t size, key_size, digest_size = sizeof digest;
    const void *text = luaL_checklstring(lua, 2, &size);
    const void *key = luaL_optlstring(lua, 3, NULL, &key_size);

    if (key != NULL) {
        g_autoptr(GHmac) hmac = g_hmac_new(kind, key, key_size);

        g_hmac_update(hmac, text, (gssize)size);
        g_hmac_get_digest(hmac, digest, &digest_size);
    } else {
        g_autoptr(GChecksum) sum = g_checksum_new(kind);

        g_checksum_update(sum, text, (gssize)size);
        g_checksum_get_digest(sum, digest, &digest_size);
    }
    lua_pushlstring(lua, (char *)digest, digest_size);
    return 1;
}

static int
recode(lua_State *lua)
{
    lua_Integer coding = lua_tointeger(lua, lua_upvalueindex(1));
    size_t size, mask_size, n = 0;
    const guchar *in = (const guchar *)luaL_checklstring(lua, 1, &size);
    const char *mask = luaL_optlstring(lua, 2, "", &mask_size);
    luaL_Buffer buffer;
    char *out = luaL_buffinitsize(lua, &buffer, 2 * size + 8);
    int state = 0, rest = 0;

    if (coding == XOR && mask_size == 0) {
        return luaL_argerror(lua, 2, "expected a mask");
    }
    if (coding == BASE64) {
        n = g_base64_encode_step(in, size, FALSE, out, &state, &rest);
        n += g_base64_encode_close(FALSE, out + n, &state, &rest);
    } else if (coding == FROM_BASE64) {
        n = g_base64_decode_step((const char *)in, size, (guchar *)out, &state,
                                 &(guint){0});
    }
    for (; coding == XOR && n < size; n++) {
        out[n] = (char)(in[n] ^ mask[n % mask_size]);
    }
    for (; coding == HEX && n < 2 * size; n += 2) {
        g_snprintf(out + n, 3, "%02x", in[n / 2]);
    }
    luaL_pushresultsize(&buffer, n);
    return 1;
}

int
byte_strings_open(lua_State *lua)
{
    static const char *const names[] = {"hex", "base64", "from_base64", "xor"};
    static const luaL_Reg functions[] = {{"hash", hash}, {NULL, NULL}};

    luaL_newlib(lua, functions);
    for (int coding = 0; coding < CODINGS; coding++) {
        lua_pushinteger(lua, coding);
        lua_pushcclosure(lua, recode, 1);
        lua_setfield(lua, -2, names[coding]);
    }
    return 1;
}
