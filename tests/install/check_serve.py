# SPDX-License-Identifier: Apache-2.0
"""Two LangChain agents write through braid.serve() on branches, and are reviewed and merged.

The argument is the folder in which npm has installed tests/server/bolt/package.json.
"""

import concurrent.futures
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time

import braid

AGENT = pathlib.Path(__file__).resolve().with_name("langchain_agent.mjs")
PACKAGES = pathlib.Path(sys.argv[1]).resolve()
PEOPLE = {"scout": "Ann", "critic": "Bob"}
STAFF = "MATCH (p:Person)-[:WORKS_AT]->(c:Company) RETURN p.id, c.id ORDER BY p.id"


def run_agent(server, actor):
    user, password = server.auth(actor)
    task = {"person": PEOPLE[actor], "company": "Acme",
            "text": f"{PEOPLE[actor]} works at Acme.",
            "connection": {"url": server.bolt_url, "username": user, "password": password,
                           "database": f"neo4j/{actor}"}}
    # LangChain sends traces to a service if the developer's environment says so.
    schema = subprocess.check_output(
        ["node", "--input-type=module", "--eval", AGENT.read_text()], cwd=PACKAGES,
        input=json.dumps(task), text=True, env={"PATH": os.environ["PATH"]}, timeout=300)
    assert "(:Person)-[:WORKS_AT]->(:Company)" in schema.replace(" ", ""), schema


def check_agents(path):
    with braid.connect(path, actor="reviewer") as graph:
        graph.protect()
        with braid.serve(path, actor="operator") as server:
            for actor in PEOPLE:
                server.graph.create_branch(actor)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(pool.map(run_agent, [server] * 2, PEOPLE))
            assert graph.query("MATCH (n) RETURN count(n)").scalar() == 0
            for actor, person in PEOPLE.items():
                assert graph.on(actor).query(STAFF).fetchall() == [(person, "Acme")]
                assert any(change.after.get("id") == person for change in graph.changes(actor))
                number = server.graph.open_request(actor, f"The findings of {actor}")
                assert not graph.request(number).check().ready
                graph.request(number).approve()
                graph.request(number).merge()
        assert graph.query(STAFF).fetchall() == [("Ann", "Acme"), ("Bob", "Acme")]
        assert graph.query("MATCH (c:Company) RETURN count(c)").scalar() == 1
        for actor, person in PEOPLE.items():
            node = graph.query("MATCH (p:Person {id: $id}) RETURN p", {"id": person}).scalar()
            assert {row.actor for row in graph.blame("Person", node.id)} == {actor}


def is_running(process):
    try:
        return pathlib.Path(f"/proc/{process}/cmdline").read_bytes() != b""
    except OSError:
        return False


def check_killed_parent(path):
    code = "import braid, sys; braid.serve(sys.argv[1]); print(flush=True); sys.stdin.read()"
    with subprocess.Popen([sys.executable, "-c", code, path], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as parent:
        assert parent.stdout.readline()
        server = json.loads(next(path.glob("serve-*/address.json")).read_text())["process"]
        package = pathlib.Path(braid.__file__).parent
        if (package / "bin").exists():
            assert os.path.samefile(f"/proc/{server}/exe", package / "bin/braid")
        assert is_running(server)
        parent.kill()
    deadline = time.monotonic() + 60
    while is_running(server):
        assert time.monotonic() < deadline, "the server has survived its parent"
        time.sleep(0.01)


if not (PACKAGES / "node_modules/@langchain/neo4j").exists():
    print("skipped: run tools/setup to install the npm packages")
    sys.exit(77)
with tempfile.TemporaryDirectory() as folder:
    check_agents(pathlib.Path(folder, "memory.braid"))
    check_killed_parent(pathlib.Path(folder, "memory.braid"))
print("check_serve: two LangChain agents were reviewed and merged")
