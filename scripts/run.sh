#!/bin/sh
# sh scripts/run.sh [--build | --build-probe] COMMAND…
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
elif [ "$1" = --build-probe ]; then
  # A coordinator also starts in a checkout that it cannot write to.
  node scripts/build-probe.ts 2>/dev/null || echo 'mailscout: the probe was not rebuilt. Run "npm run build".' >&2
  shift
fi
exec "$@"
