#!/usr/bin/env bash
# emulation.sh ARCHITECTURE: lets this machine run programs for another architecture, which the RUN
# steps of an image build need. Requires root and the Debian packages qemu-user-static and
# arch-test. The binfmt_misc registration lasts until the next reboot, like the one that systemd
# makes when qemu-user-static is installed. Its F flag makes it apply in containers too.
set -euo pipefail
architecture=$1
if [ "$architecture" = "$(dpkg --print-architecture)" ]; then exit 0; fi
if ! command -v arch-test >/dev/null; then
  echo "emulation.sh: arch-test is not installed" >&2
  exit 1
fi
if arch-test "$architecture" >/dev/null; then exit 0; fi

# Map Debian's architecture names to QEMU's.
case $architecture in
  amd64) cpu=x86_64 ;;
  arm64) cpu=aarch64 ;;
  *) cpu=$architecture ;;
esac
rule=/usr/lib/binfmt.d/qemu-$cpu.conf
if [ ! -f "$rule" ]; then
  echo "emulation.sh: qemu-user-static is not installed, but is required for \"$architecture\"" >&2
  exit 1
fi
table=/proc/sys/fs/binfmt_misc
if [ ! -e "$table/register" ]; then mount -t binfmt_misc binfmt_misc "$table"; fi
if [ ! -e "$table/qemu-$cpu" ]; then cat "$rule" >"$table/register"; fi
arch-test "$architecture" >/dev/null
