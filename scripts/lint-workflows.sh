#!/usr/bin/env bash
# Checks the GitHub workflows with actionlint, which it installs from conda-forge into the user's
# cache. Needs micromamba.
set -euo pipefail
cd "$(dirname "$0")/.."
version=1.7.12
prefix=${XDG_CACHE_HOME:-$HOME/.cache}/zabra/actionlint-$version
if [ ! -x "$prefix/bin/actionlint" ]; then
  rm -rf "$prefix"
  micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
    actionlint=$version
fi
"$prefix/bin/actionlint" .github/workflows/*.yml
