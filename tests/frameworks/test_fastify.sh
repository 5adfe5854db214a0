#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Fastify's inject() shows a mistake under each runner, and its fix passes.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
need_npm node fastify pg jest vitest
cp -r "$srcdir/tests/frameworks/fastify" app
echo '{}' >app/package.json
echo "require('./suite.cjs')(require('fastify'), test, afterAll)" >app/jest.test.js
both="import fastify from 'fastify'; import suite from './suite.cjs'; suite(fastify, test, after)"
echo "import { test, after } from 'node:test'; $both" >app/node.mjs
echo "import { test, afterAll as after } from 'vitest'; $both" >app/vitest.test.mjs

[ $# -gt 0 ] || set -- node jest vitest races
for runner; do
    case $runner in
    node) command='node --test node.mjs' ;;
    jest) command='node --experimental-vm-modules node_modules/.bin/jest jest.test' ;;
    vitest) command='node_modules/.bin/vitest run vitest' ;;
    races)
        cp "$srcdir/tests/frameworks/loopback/races.cjs" app
        with_postgres "NODE_PATH=$FRAMEWORKS/node/node_modules node races.cjs fastify"
        races
        continue
        ;;
    esac
    with_postgres "ln -s $FRAMEWORKS/node/node_modules . && NODE_OPTIONS=--no-warnings $command"
    tested 1 --strict
    half_done /orders
    says ' 2 tests passed'
    [ "$runner" != jest ] || tested 0 --strict --set clients.0.variables.FIXED=1
done
