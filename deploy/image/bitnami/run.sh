#!/usr/bin/env bash
# Default command for Bitnami's chart and compose files.
exec /entrypoint.sh /run.sh "$@"
