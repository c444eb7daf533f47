# SPDX-License-Identifier: Apache-2.0
"""Finds the Python with pyarrow, pandas, Polars, DuckDB and NetworkX that tools/setup installs."""

import os
import pathlib
import subprocess
import sys
import unittest

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
PYTHON = pathlib.Path(os.environ.get("BRAID_DATA_PYTHON") or CACHE / "braid-data-tools/bin/python")
MISSING = f"{PYTHON} is missing; run tools/setup with micromamba, or set BRAID_DATA_PYTHON"

required = unittest.skipUnless(PYTHON.exists(), MISSING)


def run(script, folder):
    """Runs a script with that Python in the folder, and returns what it printed."""
    done = subprocess.run([PYTHON, "-c", script], cwd=folder, capture_output=True, text=True,
                          check=False, timeout=300)
    if done.returncode != 0:
        raise AssertionError(done.stderr)
    return done.stdout


def restart():
    """Restarts the calling test file with that Python, or exits with ctest's status for a skip."""
    if not PYTHON.exists():
        print(f"skipped: {MISSING}")
        sys.exit(77)
    if "BRAID_DATA_RESTARTED" not in os.environ:
        os.execve(PYTHON, [PYTHON, *sys.argv], os.environ | {"BRAID_DATA_RESTARTED": "1"})
