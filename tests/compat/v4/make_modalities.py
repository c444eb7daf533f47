# SPDX-License-Identifier: Apache-2.0
"""How modalities.tar.gz was made: make_modalities.py BRAID CROSS_MODAL_EXAMPLE. It is frozen."""

import pathlib
import subprocess
import sys
import tempfile

COMMANDS = (
    "series append g old --time 1969-01-01 --value 1",
    "series append g old --time 1969-07-20 --value -2.5 --key moon",
    "series retain g old --keep 30d",
    "broker subscribe g --topic t --queue a",
    "broker subscribe g --topic t --queue b",
    "broker publish g hello --topic t",
    "broker consume g --queue a --key first",
    "broker nack g --queue a --id 2 --epoch 1 --dead-letter --reason broken")

if __name__ == "__main__":
    braid, example = (pathlib.Path(word).resolve() for word in sys.argv[1:])
    packed = pathlib.Path(__file__).resolve().with_name("modalities.tar.gz")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run([example, "g"], cwd=folder, check=True)
        for command in COMMANDS:
            subprocess.run([braid, *command.split(), "--as", "compat"], cwd=folder, check=True)
        subprocess.run(["tar", "-czf", packed, "--exclude=state", "--exclude=LOCK", "g"],
                       cwd=folder, check=True)
