#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares claim plus finish, both durable, with a PostgreSQL SKIP LOCKED queue; 32 workers each.

Starts its own PostgreSQL server on a socket in a temporary directory, and alternates the two.
"""

import argparse
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile

WORKERS = 32
DEBIAN_POSTGRES = pathlib.Path("/usr/lib/postgresql")
SETUP = """
DROP TABLE IF EXISTS item;
CREATE TABLE item (
  id bigserial PRIMARY KEY, queue text DEFAULT 'q', payload text, state text DEFAULT 'ready',
  priority bigint DEFAULT 0, deadline timestamptz, attempt int DEFAULT 0, epoch bigint DEFAULT 0,
  lease_until timestamptz);
INSERT INTO item (payload) SELECT 'payload' FROM generate_series(1, {items} + 1000);
CREATE INDEX ON item (queue, priority, deadline, id) WHERE state = 'ready';
VACUUM ANALYZE item;
CHECKPOINT;
"""
CLAIM_AND_FINISH = r"""
UPDATE item SET state = 'leased', attempt = attempt + 1, epoch = epoch + 1,
    lease_until = now() + interval '30 seconds'
  WHERE id = (SELECT id FROM item WHERE queue = 'q' AND state = 'ready'
              ORDER BY priority, deadline, id LIMIT 1 FOR UPDATE SKIP LOCKED)
  RETURNING id, epoch, payload \gset
UPDATE item SET state = 'succeeded', lease_until = NULL
  WHERE id = :id AND epoch = :epoch AND now() < lease_until RETURNING id \gset
"""


def figure(pattern: str, output: str) -> float:
    return float(re.findall(pattern, output)[0])


class Postgres:
    def __init__(self, programs: pathlib.Path, folder: str, port: int | None = None) -> None:
        """With a port, the server also listens on loopback TCP."""
        self.programs, self.folder, self.port = programs.resolve(), folder, port
        self.user = "nobody" if os.geteuid() == 0 else None  # the server does not run as root
        if self.user:
            shutil.chown(folder, self.user)

    def run(self, program: str, *words: str, data: str = "") -> str:
        environment = {"PATH": os.defpath, "PGHOST": self.folder, "PGDATA": f"{self.folder}/data",
                       "PGDATABASE": "postgres", "PGPORT": str(self.port or 5432)}
        return subprocess.check_output([self.programs / program, *words], input=data, text=True,
                                       cwd=self.folder, env=environment, user=self.user)

    def start(self) -> None:
        self.run("initdb", "--auth=trust", "--no-sync")
        host = "127.0.0.1" if self.port else ""
        self.run("pg_ctl", "start", "--log=server.log",
                 f"--options=-c listen_addresses={host} -c shared_buffers=512MB -k '{self.folder}'")

    def measure(self, items: int) -> float:
        self.run("psql", "-Xq", "-vON_ERROR_STOP=1", data=SETUP.format(items=items))
        return figure(r"tps = ([\d.]+)", self.run(
            "pgbench", "--no-vacuum", "--protocol=prepared", f"--client={WORKERS}", "--jobs=2",
            f"--transactions={items // WORKERS}", "--file=-", data=CLAIM_AND_FINISH))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bench", default="build/release/bin/braid_bench")
    parser.add_argument("--postgres", type=pathlib.Path, help="the directory of initdb and pgbench",
                        default=max(DEBIAN_POSTGRES.glob("*/bin"), default=None))
    parser.add_argument("--directory", default="/var/tmp", help="on the disk to measure")
    parser.add_argument("--items", type=int, default=20_000, help="at least 4000")
    parser.add_argument("--repetitions", type=int, default=5)
    options = parser.parse_args()
    if options.postgres is None:
        sys.exit("install the postgresql package, or pass --postgres")
    ours, theirs = [], []
    with tempfile.TemporaryDirectory(dir=pathlib.Path(options.directory).resolve()) as folder:
        postgres = Postgres(options.postgres, folder)
        print(postgres.run("postgres", "--version"), end="")
        postgres.start()
        try:
            for _ in range(options.repetitions):
                theirs.append(postgres.measure(options.items))
                ours.append(figure(r"(\d+) items/s", subprocess.check_output(
                    [options.bench, "work", "--directory", folder, "--rows", str(options.items),
                     "--scale", "1", "--repetitions", "1"], text=True)))
        finally:
            postgres.run("pg_ctl", "stop")
    for name, rates in (("Braid", ours), ("PostgreSQL", theirs)):
        print(f"{name}: {statistics.median(rates):.0f} items/s",
              f"({min(rates):.0f} to {max(rates):.0f})")
    print(f"ratio: {statistics.median(ours) / statistics.median(theirs):.2f} (target: 3)")


if __name__ == "__main__":
    main()
