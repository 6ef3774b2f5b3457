#!/usr/bin/env bash
# The probe of Bitnami's chart. It does not start Node, which is slow under that chart's CPU limit.
[ "$(printf ruok | nc -w "${ZOO_HC_TIMEOUT:-5}" 127.0.0.1 "${ZOO_PORT_NUMBER:-2181}")" = imok ]
