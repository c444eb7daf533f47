#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# build_consumer.sh BUILD_DIR SCRATCH_DIR COMPILER HAS_DUCKDB
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
build=$1 scratch=$2 compiler=$3 has_duckdb=$4

rm -rf "$scratch"
# What the manual says to build is enough for an installation.
manual=$here/../../docs/user/start/install.md
target=$(sed -n 's/^    cmake .* --target \([a-z]*\)$/\1/p' "$manual")
rm -f "$build/reference/braid.1"
cmake --build "$build" --target "${target:?install.md no longer says what to build}"
cmake --install "$build" --prefix "$scratch/prefix" >/dev/null
grep -q '^\.SS "braid load"' "$scratch/prefix/share/man/man1/braid.1"
"$scratch/prefix/bin/braid-verify-proof" --help | grep -q '^usage: braid-verify-proof'
bash -n "$scratch/prefix/share/bash-completion/completions/braid"
grep -q '^complete -c braid' "$scratch/prefix/share/fish/vendor_completions.d/braid.fish"

cmake -S "$here/../../examples" -B "$scratch/examples" -G Ninja \
  -DCMAKE_CXX_COMPILER="$compiler" -DCMAKE_PREFIX_PATH="$scratch/prefix" >/dev/null
cmake --build "$scratch/examples"
"$scratch/examples/quickstart" "$scratch/quickstart.braid"

if [[ $has_duckdb == ON ]]; then  # the installed program uses the installed copy
  LD_DEBUG=files "$scratch/prefix/bin/braid" export "$scratch/quickstart.braid" --type Person \
    --format parquet >"$scratch/one.parquet" 2>"$scratch/loader.log"
  grep -q '/prefix/.*/braid/libduckdb.so' "$scratch/loader.log"
  [[ $(tail -c 4 "$scratch/one.parquet") == PAR1 ]]
fi

cmake -S "$here/consumer" -B "$scratch/build" -G Ninja -DCMAKE_CXX_COMPILER="$compiler" \
  -DCMAKE_PREFIX_PATH="$scratch/prefix" >/dev/null
cmake --build "$scratch/build"
"$scratch/build/consumer"

# The .pc file holds the prefix of the configuration, so it is told where it lies now.
PKG_CONFIG_PATH=$(dirname "$(find "$scratch/prefix" -name braid.pc)")
export PKG_CONFIG_PATH
read -ra flags < <(pkg-config --define-variable=prefix="$scratch/prefix" --cflags --libs braid)
"$compiler" -std=c++20 "$here/consumer/consumer.cc" "${flags[@]}" -o "$scratch/by_pkg_config"
"$scratch/by_pkg_config"

# The example at the head of the interface compiles as it stands.
{
  printf '#include <braid/braid.h>\nint main() {\n'
  sed -n 's|^//   ||p' "$scratch/prefix/include/braid/graph.h"
  echo '}'
} >"$scratch/example.cc"
grep -q 'Graph::open' "$scratch/example.cc"
read -ra flags < <(pkg-config --define-variable=prefix="$scratch/prefix" --cflags braid)
"$compiler" -std=c++20 -Wall -Wextra -Werror "${flags[@]}" -fsyntax-only "$scratch/example.cc"
