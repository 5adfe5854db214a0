/* SPDX-License-Identifier: Apache-2.0 */
/* Random numbers from the seed, and mathematical functions with the same result
 * on every machine.
 *
 * The last bit of exp() or pow() depends on the processor. So they are computed
 * with 113 bits, in software, and rounded to 53. */
#include <glib.h>
#include <math.h>

#include "nodes/lua/sandbox_private.h"

#if __LDBL_MANT_DIG__ == 113
typedef long double Quad;
#define QUAD_NAME(name) __asm__(#name "l")
#else
__extension__ typedef __float128 Quad;
#define QUAD_NAME(name) __asm__(#name "f128")
#endif

/* math.h declares these only for some compilers. */
Quad quad_acos(Quad) QUAD_NAME(acos);
Quad quad_asin(Quad) QUAD_NAME(asin);
Quad quad_atan2(Quad, Quad) QUAD_NAME(atan2);
Quad quad_cos(Quad) QUAD_NAME(cos);
Quad quad_exp(Quad) QUAD_NAME(exp);
Quad quad_log(Quad) QUAD_NAME(log);
Quad quad_pow(Quad, Quad) QUAD_NAME(pow);
Quad quad_sin(Quad) QUAD_NAME(sin);
Quad quad_tan(Quad) QUAD_NAME(tan);

static const struct {
    const char *name;
    Quad (*compute)(Quad);
} simple[] = {{"acos", quad_acos}, {"asin", quad_asin}, {"cos", quad_cos},
              {"exp", quad_exp},   {"sin", quad_sin},   {"tan", quad_tan}};

static int
result(lua_State *lua, Quad value)
{
    lua_Number number = (lua_Number)value;

    sandbox_charge(lua, 100);
    lua_pushnumber(lua, isnan(number) ? (lua_Number)NAN : number);
    return 1;
}

static int
compute(lua_State *lua)
{
    lua_Integer row = lua_tointeger(lua, lua_upvalueindex(1));

    return result(lua, simple[row].compute(luaL_checknumber(lua, 1)));
}

static int
arc_tangent(lua_State *lua)
{
    lua_Number y = luaL_checknumber(lua, 1);

    return result(lua, quad_atan2(y, luaL_optnumber(lua, 2, 1)));
}

static int
logarithm(lua_State *lua)
{
    Quad value = quad_log(luaL_checknumber(lua, 1));

    return result(lua, lua_isnoneornil(lua, 2)
                           ? value
                           : value / quad_log(luaL_checknumber(lua, 2)));
}

/* Lua's `^` calls pow() itself, unless an operand is no number. So
 * sandbox_load() turns `a ^ b` into `a ^ false ^ b`, and booleans have this
 * metamethod. Its first call keeps b and returns true. Its second has a. */
static int
power(lua_State *lua)
{
    bool second = lua_isboolean(lua, 2) && !lua_isboolean(lua, 1);
    int operand = second ? 1 : 2;

    if (!lua_isnumber(lua, operand)) {
        return luaL_error(lua, "attempt to perform arithmetic on a %s value",
                          luaL_typename(lua, operand));
    }
    if (second) {
        return result(lua, quad_pow(lua_tonumber(lua, 1),
                                    lua_tonumber(lua, lua_upvalueindex(1))));
    }
    lua_copy(lua, 2, lua_upvalueindex(1));
    lua_pushboolean(lua, true);
    return 1;
}

/* math.random(), with the arguments that Lua's manual gives it. */
static int
draw(lua_State *lua)
{
    uint64_t word = sandbox_random(lua);
    int count = lua_gettop(lua);
    lua_Integer low, high;
    uint64_t span;

    if (count == 0) {
        lua_pushnumber(lua, (lua_Number)(word >> 11) * 0x1p-53);
        return 1;
    }
    luaL_argcheck(lua, count <= 2, 3, "wrong number of arguments");
    low = count == 2 ? luaL_checkinteger(lua, 1) : 1;
    high = luaL_checkinteger(lua, count);
    luaL_argcheck(lua, low <= high || (count == 1 && high == 0), count,
                  "interval is empty");
    span = (uint64_t)high - (uint64_t)low + 1; /* 0: all integers */
    word = (uint64_t)low + (span == 0 ? word : dice_below(word, span));
    lua_pushinteger(lua, (lua_Integer)word);
    return 1;
}

void
sandbox_math_open(lua_State *lua)
{
    static const luaL_Reg others[] = {{"atan", arc_tangent},
                                      {"log", logarithm},
                                      {"random", draw},
                                      {NULL, NULL}};

    lua_getglobal(lua, "math");
    luaL_setfuncs(lua, others, 0);
    for (size_t i = 0; i < G_N_ELEMENTS(simple); i++) {
        lua_pushinteger(lua, (lua_Integer)i);
        lua_pushcclosure(lua, compute, 1);
        lua_setfield(lua, -2, simple[i].name);
    }
    lua_pushboolean(lua, false);
    lua_createtable(lua, 0, 1);
    lua_pushnil(lua);
    lua_pushcclosure(lua, power, 1);
    lua_setfield(lua, -2, "__pow");
    lua_setmetatable(lua, -2);
    lua_pop(lua, 2);
}
