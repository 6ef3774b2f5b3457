#!/usr/bin/env bash
# Installs the applications that the tests here run: Kafka (Maven Central), Flink and Patroni (their
# makers' packages on PyPI), and PostgreSQL (Debian).
set -euo pipefail
# shellcheck source=test/integration/interop/installing.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../integration/interop/installing.sh"

kafka_version=3.9.1
flink_version=2.3.0
patroni_version=4.1.5

# install_python NAME PIP-ARGUMENT...: for Debian's Python, which the user postgres can run too.
install_python() {
  local target=$cache/$1
  shift
  if [ "$(cat "$target/.complete" 2>/dev/null)" = "$*" ]; then return 0; fi
  /usr/bin/python3 -m pip --version >>"$log" 2>&1 || apt_install python3-pip
  rm -rf "$target"
  quietly /usr/bin/python3 -m pip install --quiet --no-input --target "$target" "$@"
  echo "$*" >"$target/.complete"
}

install_postgresql() {
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || apt_install postgresql
}

timed "Kafka $kafka_version" install_jars kafka "org.apache.kafka:kafka_2.13:$kafka_version" \
  org.slf4j:slf4j-simple:1.7.36
timed "Flink $flink_version" install_python flink --no-deps "apache-flink-libraries==$flink_version"
timed "Patroni $patroni_version" install_python patroni "patroni[zookeeper]==$patroni_version" \
  psycopg2-binary
timed 'PostgreSQL (Debian)' install_postgresql
