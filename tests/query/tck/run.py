# SPDX-License-Identifier: Apache-2.0
"""Runs the openCypher TCK against schemaless graphs."""

import argparse
import collections
import os
import pathlib
import re
import sys
import tarfile

from driver import Driver
from gherkin import read_cases
from scenario import Scenario

HERE = pathlib.Path(__file__).resolve().parent
SKIPPED = 77


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME",
                        help="a folder, feature or case, such as temporal, Match1 or Match1:7:2")
    parser.add_argument("--driver", type=pathlib.Path, default=os.environ.get(
        "BRAID_TCK_DRIVER", HERE / "../../../build/bin/tck_driver"), help="the tck_driver program")
    parser.add_argument("--archive", type=pathlib.Path, help="a tar file of the TCK",
                        default=HERE / "../../../../shared/conformance/opencypher-tck.tar.xz")
    parser.add_argument("--failed", action="store_true",
                        help="run only the cases that failed when this driver last ran them")
    parser.add_argument("--every", type=int, default=1, metavar="N", help="run every Nth case")
    return parser.parse_args()


def read_archive(path):
    """The cases, and the scripts of the named graphs."""
    cases, graphs = [], {}
    with tarfile.open(path) as archive:
        for member in archive:
            name = pathlib.PurePosixPath(member.name)
            if name.suffix == ".feature":
                feature = str(name.with_suffix("")).rpartition("features/")[2]
                cases += read_cases(feature, archive.extractfile(member).read().decode())
            elif name.suffix == ".cypher":
                graphs[name.stem] = archive.extractfile(member).read().decode()
    return cases, graphs


def read_known_failures():
    lines = (HERE / "known_failures.txt").read_text().splitlines()
    return dict(line.split(maxsplit=1) for line in lines if line and not line.startswith("#"))


def run_cases(cases, graphs, program, known):
    failed = set()
    driver = Driver(program.resolve())
    for case in cases:
        try:
            Scenario(driver, graphs).run(case.steps)
        except AssertionError as failure:
            failed.add(case.name)
            if case.name in known:
                print(f"KNOWN {case.name}: {known[case.name]}")
                continue
            query = " ".join(step.block for step in case.steps if step.text == "executing query:")
            print(f"FAIL {case.name} {case.title}\n  {' '.join(query.split())}\n  {failure}",
                  flush=True)
    driver.close()
    return failed


def report(names, failed):
    folders = collections.defaultdict(set)
    for name in names:
        folders[name.rpartition("/")[0]].add(name)
    for folder, members in [*sorted(folders.items()), ("total", names)]:
        passed = len(members - failed)
        print(f"{folder:40} {passed:5} / {len(members):5} {passed / len(members):8.2%}")


def main():
    arguments = parse_arguments()
    if not arguments.archive.exists():
        print(f"skipped: there is no {arguments.archive}")
        return SKIPPED
    cases, graphs = read_archive(arguments.archive)
    if arguments.names:
        wanted = re.compile(f"(^|/)({'|'.join(map(re.escape, arguments.names))})($|[/:])")
        cases = [case for case in cases if wanted.search(case.name)]
    cases = cases[::arguments.every]
    record = arguments.driver.with_suffix(".failed")
    failed_before = set(record.read_text().splitlines()) if record.exists() else set()
    if arguments.failed:
        cases = [case for case in cases if case.name in failed_before]
    if not cases:
        print("no case is selected")
        return 0 if arguments.failed else 2

    known = read_known_failures()
    names = {case.name for case in cases}
    failed = run_cases(cases, graphs, arguments.driver, known)
    record.write_text("\n".join(sorted((failed_before - names) | failed)))
    report(names, failed)
    for name in sorted((names - failed) & known.keys()):
        print(f"{name} passes, although it is in known_failures.txt")
    return 1 if failed - known.keys() else 0


if __name__ == "__main__":
    sys.exit(main())
