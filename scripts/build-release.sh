#!/usr/bin/env bash
# Builds an earlier release from git history, with the libraries of its own lock file, and prints
# its directory in the test cache. A release that is already there is not built again (ADR 29).
# Usage: bash scripts/build-release.sh FULL-COMMIT-ID
set -euo pipefail
cd "$(dirname "$0")/.."
commit=${1:?expected a full commit id}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/zabra/releases
release=$cache/$commit

build() {
  if ! git cat-file -e "$commit^{commit}" 2>/dev/null; then
    echo "Cannot build the release at commit $commit: it is not in this checkout's history." \
      'In a shallow clone, run "git fetch --unshallow"; a source archive has no history' >&2
    exit 1
  fi
  work=$(mktemp -d "$cache/building.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/tree"
  git archive "$commit" | tar -x -C "$work/tree"
  (
    cd "$work/tree"
    npm ci --ignore-scripts --no-audit --no-fund
    npx --no-install tsc -b
    # The console's page, since release 0.3.0.
    if [ -f scripts/build-page.mjs ]; then node scripts/build-page.mjs; fi
  ) >&2
  mv "$work/tree" "$release"
}

if [ ! -d "$release" ]; then
  mkdir -p "$cache"
  # Test files run in parallel: one builds, the others wait.
  exec 9>"$release.lock"
  flock 9
  [ -d "$release" ] || build
fi
echo "$release"
