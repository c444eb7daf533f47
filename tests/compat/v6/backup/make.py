# SPDX-License-Identifier: Apache-2.0
"""Wrote backup.tar.gz, which tests/engine/backup/backup_test.py reads. Usage: make.py BRAID"""

import json
import pathlib
import subprocess
import sys
import tarfile
import tempfile

with tempfile.TemporaryDirectory() as folder:
    def braid(command, *more, data=""):
        return json.loads(subprocess.check_output([sys.argv[1], *command.split(), *more, "--json"],
                                                  input=data, text=True, cwd=folder))

    def add(n):
        return braid("mutate g --as ada -e", f"insert Item {{ n: {n} }}")["commit"]

    braid("init g --as ada --schema -", data="node Item { n: I32 @key }")
    pathlib.Path(folder, "first").write_text(add(1))
    add(2)
    braid("backup g b")
    braid("blob put g - --as ada", data="bytes")
    add(3)
    braid("optimize g")
    braid("backup g b")
    braid("cleanup g --keep 1 --yes")
    add(4)
    braid("backup g b")
    with tarfile.open(pathlib.Path(__file__).with_name("backup.tar.gz"), "w:gz") as archive:
        for name in ("first", "b/data", "b/manifests"):
            archive.add(pathlib.Path(folder, name), name)
