#!/usr/bin/env bash
# The command under Bitnami's chart and compose files.
exec /entrypoint.sh /run.sh "$@"
