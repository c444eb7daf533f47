#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made jobs.tar.gz, once: python3 tests/compat/v4/make_jobs.py PROGRAM"""
import sys

from make import make

STEPS = [("init g --schema -", "node Item { slug: String @key score: F64? }"),
         ("load g --data - --type Item", "slug,score\nfirst,\nsecond,\n"),
         ("job submit g --external scorer --write score --key submit", ""),
         ("job claim g 1", ""),
         ("job publish g 1 --token 1 --data - --key publish", "id,score\nfirst,0.5\n"),
         ("job submit g --algorithm kcore --write score", ""),
         ("job claim g 2", ""),
         ("job submit g --external scorer", ""),
         ("job cancel g 3 --reason unused", "")]

if __name__ == "__main__":
    make(sys.argv[1], "jobs.tar.gz", [(f"{words} --as compat", data) for words, data in STEPS])
