#!/bin/sh
# sh scripts/run.sh [--build] COMMAND…
# What the npm scripts start with: installs the locked packages if needed, builds the dashboard and the
# downloads if asked to, and runs the command with the pinned Node.
set -e
PATH=$PWD/node_modules/.bin:$PATH
node scripts/ensure.mjs
# The pinned Node may only just have appeared.
hash -r
if [ "$1" = --build ]; then
  node scripts/build.ts
  shift
fi
exec "$@"
