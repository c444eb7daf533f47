#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Measures commits of 32 clients on PostgreSQL and S3, beside the back end's own rate.

Run it as `tests/storage/remote/services.py -- bench/storage.py`, which starts both servers.
"""

import argparse
import os
import statistics
import subprocess
import tempfile

from work import DEBIAN_POSTGRES, figure

CLIENTS = 32
TABLE = "CREATE TABLE item (k bigserial PRIMARY KEY, count bigint NOT NULL, note text)"
INSERT = "INSERT INTO item (count, note) VALUES (1, 'a short note');"


def run(*words: str, data: str = "") -> str:
    return subprocess.check_output(words, input=data, text=True)


def run_braid(options: argparse.Namespace, location: str) -> str:
    with tempfile.TemporaryDirectory() as folder:
        os.environ["BRAID_CACHE_DIR"] = folder
        return run(options.bench, "commit", "--directory", folder, "--location", location,
                   "--only-clients", str(CLIENTS), "--duration-ms", "1000",
                   "--repetitions", str(options.seconds))


def report(name: str, outputs: list[str], peer: str, theirs: list[float], goal: float) -> None:
    ours = [figure(r"(\d+) commits/s", output) for output in outputs]
    for system, rates in ((f"Braid on {name}", ours), (peer, theirs)):
        print(f"{system}: {statistics.median(rates):.0f}/s ({min(rates):.0f} to {max(rates):.0f})")
    print(f"ratio: {statistics.median(ours) / statistics.median(theirs):.2f} (target: {goal})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bench", default="build/release/bin/braid_bench")
    parser.add_argument("--seconds", type=int, default=5)
    parser.add_argument("--repetitions", type=int, default=3)
    options = parser.parse_args()
    postgres, s3 = os.environ["BRAID_TEST_POSTGRES"], os.environ["BRAID_TEST_S3"]
    database = postgres.partition("?")[0]
    programs = max(DEBIAN_POSTGRES.glob("*/bin"))
    run(str(programs / "psql"), "-Xq", "-c", TABLE, database)
    inserts, outputs = [], []
    for repetition in range(options.repetitions):
        inserts.append(figure(r"tps = ([\d.]+)", run(
            str(programs / "pgbench"), "--no-vacuum", "--protocol=prepared", "--jobs=2",
            f"--client={CLIENTS}", f"--time={options.seconds}", "--file=-", database, data=INSERT)))
        outputs.append(run_braid(options, f"{postgres}bench{repetition}"))
    report("PostgreSQL", outputs, "pgbench inserts", inserts, 0.8)
    outputs = [run_braid(options, f"{s3}bench{number}") for number in range(options.repetitions)]
    writes = [figure(r"writes +(\d+)/s", output) for output in outputs]
    report("S3", outputs, "serial conditional writes", writes, 10)


if __name__ == "__main__":
    main()
