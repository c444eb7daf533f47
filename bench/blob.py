#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Time and peak memory of streaming one blob, beside a synced copy of the same file."""

import argparse
import hashlib
import os
import pathlib
import shlex
import subprocess
import tempfile
import time

MIB = 1 << 20


def measure(label: str, command: str, folder: pathlib.Path) -> float:
    """Prints and returns the seconds. The memory is that of the command's largest process."""
    start = time.monotonic()
    with subprocess.Popen(["bash", "-o", "pipefail", "-c", command], cwd=folder,
                          stdout=subprocess.DEVNULL) as process:
        _, status, usage = os.wait4(process.pid, 0)
    seconds = time.monotonic() - start
    if status != 0:
        raise SystemExit(f"failed: {command}")
    print(f"{label:<22}{seconds:8.2f} s{usage.ru_maxrss * 1024 / 1e6:8.1f} MB", flush=True)
    return seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--binary", type=pathlib.Path, default="build/release/bin/braid")
    parser.add_argument("--mib", type=int, default=2048, help="the size of the blob")
    parser.add_argument("--directory", help="where to work; needs twice the size of the blob")
    options = parser.parse_args()
    braid = shlex.quote(str(options.binary.resolve()))
    with tempfile.TemporaryDirectory(dir=options.directory) as name:
        folder = pathlib.Path(name)
        total = hashlib.sha256()
        with (folder / "data").open("wb") as data:
            for _ in range(options.mib):
                piece = os.urandom(MIB)
                total.update(piece)
                data.write(piece)
            os.fsync(data.fileno())
        get = f"{braid} blob get g {total.hexdigest()}"
        copy = measure("dd with fsync", "dd if=data of=copy bs=1M conv=fsync status=none", folder)
        (folder / "copy").unlink()
        measure("init", f"echo 'node A {{ n: I32 }}' | {braid} init g --schema -", folder)
        put = measure("put", f"{braid} blob put g data", folder)
        measure("put again, piped", f"cat data | {braid} blob put g -", folder)
        measure("get and compare", f"{get} | cmp - data", folder)
        measure("get 4 KiB", f"{get} --offset {options.mib * MIB // 2} --length 4096", folder)
        measure("verify", f"{braid} verify g", folder)
        measure("a later small write", f"{braid} kv put g key value", folder)
        print(f"put takes {put / copy:.1f} times as long as the copy; the memory goal is 100 MB")


if __name__ == "__main__":
    main()
