#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# check_packaging.sh BUILD_DIR: packages an existing build, and runs what the packages contain.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=$1
if ! command -v dpkg-shlibdeps >/dev/null || [[ ! -d $build/studio/files ]]; then
  echo "skipped: needs dpkg-dev and the studio; run tools/setup"
  exit 77
fi
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR
cd "$scratch"

cmake --build "$build" --target installable >/dev/null
cpack --config "$build/CPackConfig.cmake" -G DEB -B "$scratch"
for package in librocksdb libicu libcurl4 libpq5 tzdata; do
  [[ $(dpkg-deb --field ./*.deb Depends) == *$package* ]]
done
dpkg-deb --extract ./*.deb .
ls usr/bin/braid-sql usr/lib/braid/lib{duckdb,braid_cedar}.so usr/share/man/man1/braid.1.gz \
  usr/share/doc/braid/{copyright,LICENSE.duckdb,LICENSE.studio} >/dev/null
"$here/../../tools/check_package" usr
grep -q '^ExecStart=/usr/bin/braid ' usr/share/doc/braid/examples/braid.service
PATH=$scratch/usr/bin:$PATH "$here/check_program"

cmake -S "$here/c_consumer" -B c -G Ninja -DCMAKE_PREFIX_PATH="$scratch/usr" >/dev/null
cmake --build c
c/c_consumer first.braid
read -ra flags < <(PKG_CONFIG_LIBDIR=usr/lib/pkgconfig pkg-config --cflags --libs braid-c)
cc "$here/c_consumer/consumer.c" "${flags[@]}" -o by_pkg_config
LD_LIBRARY_PATH=$scratch/usr/lib ./by_pkg_config second.braid

cmake --install "$build" --component wheel --prefix "$scratch/site" >/dev/null
ls site/braid/{bin/braid-sql,lib/braid/lib{duckdb,braid_cedar}.so,licenses/NOTICE} >/dev/null
PYTHONPATH=site python3 -c 'import braid_command; braid_command.main()' init third.braid \
  --schema - <<<'node Item { size: I64 @key }'
[[ -f third.braid/FORMAT ]]
if compgen -G "$build/python/braid/_braid.*so" >/dev/null; then
  cmake --install "$build" --component python --prefix "$scratch/site" >/dev/null
  PYTHONPATH=$scratch/site python3 "$here/check_serve.py" "$here/../server/bolt" || (($? == 77))
fi
