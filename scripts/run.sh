#!/bin/sh
# sh scripts/run.sh [--build] COMMAND…
# What the npm scripts start with: installs the locked packages if needed, builds the dashboard and the
# downloads if asked to and they are out of date, and runs the command with the pinned Node.
set -e
PATH=$PWD/node_modules/.bin:$PATH
node scripts/ensure.mjs
# The pinned Node may only just have appeared.
hash -r
if [ "$1" = --build ]; then
  # As in bin/mailscout.
  # shellcheck disable=SC3067
  [ ! -O node_modules ] || export NODE_COMPILE_CACHE="${NODE_COMPILE_CACHE-$PWD/node_modules/.cache/mailscout}"
  node scripts/build.ts --if-changed
  shift
fi
exec "$@"
