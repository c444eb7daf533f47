# SPDX-License-Identifier: Apache-2.0
"""The steps of laws_test.py that make copies of the graph: clones, replicas and backups."""

import json
import shutil

from laws import RESTRICTED, holders, markers_in, seen_by
from steps import is_protected, statement, step
from world import files_of


def check_copy(w, folder, actor="lead"):
    """A copy has no erased or hidden value, and is as private as the graph."""
    path = w.folder / folder
    forbidden = w.ledger.erased | w.ledger.hidden.get(actor, set())
    w.case.assertEqual(holders(files_of(path), forbidden), {}, f"in the files of {folder}")
    if folder not in ("laptop", *RESTRICTED) and not w.postgres:
        w.case.assertEqual(path.stat().st_mode & 0o077, 0, f"others may read {folder}")


@step(6)
def work_in_clone(w, actor):
    if "laptop" not in w.rows and not w.program(actor, "clone", w.url, "laptop"):
        return
    w.rows["laptop"] = w.rows_in("laptop")
    query, params = statement(w, actor, "laptop")
    if not markers_in(json.dumps(params)) & w.ledger.erased:
        w.program(actor, "mutate", "laptop", "--lang", "cypher", "--params", json.dumps(params),
                  "-e", query.partition(" RETURN")[0])  # it may have rows that the origin erased
    w.rows["laptop"] = w.rows_in("laptop")


@step(5, decides=True)
def transfer(w, actor):
    if "laptop" not in w.rows:
        return
    origin = ["laptop", "--origin", w.url]
    choice = ["--strategy", w.random.choice(["ours", "theirs"]), "--keep-both"]
    if w.random.random() < 0.5:
        request = ["--request", "From the clone"] if is_protected(w) else choice
        w.program(actor, "push", *origin, *request)
    pulled = w.program(actor, "pull", *origin, *choice)
    if pulled.code == "history_reclaimed":
        pulled = w.program(actor, "pull", *origin, "--rebase", *choice[:2])
    if pulled:
        check_copy(w, "laptop")
    w.rows["laptop"] = w.rows_in("laptop")


@step(4, ("bob", "bob", "rev"))
def replicate(w, actor):
    """A replica has the rows that its actor sees in the origin, and no others in its files."""
    if (w.program(actor, "pull", actor, "--origin", w.url) if (w.folder / actor).exists()
            else w.program(actor, "clone", w.url, actor, "--read-only")):
        w.case.assertEqual(w.rows_in(actor), seen_by(actor, w.rows["main"]))
        check_copy(w, actor, actor if actor in RESTRICTED else "lead")


@step()
def copy(w, actor):
    w.stop()
    made = {"copied": w.program(actor, "copy", w.location, "copied"),
            "saved": w.program(actor, "backup", w.location, "saved"),
            "restored": w.program(actor, "restore", "saved", "restored")}
    w.program(actor, "repair", w.location)
    w.start()
    for folder in filter(made.get, made):
        check_copy(w, folder)
        if folder != "saved":
            w.case.assertEqual(w.rows_in(folder), w.rows["main"], folder)
    for folder in made:
        shutil.rmtree(w.folder / folder, ignore_errors=True)
