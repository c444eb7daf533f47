# SPDX-License-Identifier: Apache-2.0
"""Several `braid serve` processes on one graph."""

import contextlib
import hashlib
import http.client
import json
import secrets
import select
import subprocess
import time

SERVERS = 3
WAIT_SECONDS = 120
# Without a key, a write that is applied twice leaves two rows.
SCHEMA = "node Event {\n client: I64\n number: I64\n}\n"
TOKEN = secrets.token_hex(16)
NOT_SENT, NO_ANSWER = -1, 0


def send(address, path, body=None, headers=None, timeout=5):
    """Returns the status, which may be NOT_SENT or NO_ANSWER, and the JSON body."""
    with contextlib.closing(http.client.HTTPConnection(address, timeout=timeout)) as connection:
        try:
            connection.connect()
        except OSError:
            return NOT_SENT, {}
        try:
            connection.request("POST" if body else "GET", path, body and json.dumps(body),
                               {"Authorization": f"Bearer {TOKEN}", **(headers or {})})
            response = connection.getresponse()
            return response.status, json.loads(response.read())
        except (OSError, http.client.HTTPException):
            return NO_ANSWER, {}


class Fleet:
    def __init__(self, binary, url, environment, folder, network, options):
        self.binary, self.url, self.folder, self.network = binary, url, folder, network
        self.environment = environment | {"BRAID_CACHE_DIR": str(folder / "cache")}
        self.processes, self.addresses = {}, {}
        self.options = [*options, "--no-tls", "--json", "--log-requests", "errors"]
        files = {
            "identities": {"tokens": [{"sha256": hashlib.sha256(TOKEN.encode()).hexdigest(),
                                       "actor": "tester"}]},
            "policy": {"version": 1, "groups": {"all": ["tester"]}, "rules": [
                {"id": "r", "allow": {"actors": {"group": "all"}, "actions": ["read", "change"]}}]}}
        for name, content in files.items():
            (folder / f"{name}.yaml").write_text(json.dumps(content))
            self.options += [f"--{name}", folder / f"{name}.yaml"]
        self.braid("init", "--schema", "-", data=SCHEMA)

    def braid(self, command, *words, data=""):
        done = subprocess.run([self.binary, command, self.url, *words], input=data, text=True,
                              env=self.environment, capture_output=True, check=False,
                              timeout=5 * WAIT_SECONDS)
        assert done.returncode == 0, f"braid {command}: {done.stdout[-2000:]}{done.stderr}"
        return done.stdout

    def log_file(self, host):
        return self.folder / f"server{host}.log"

    def start(self, host):
        prefix = self.network.prefix(host)
        listen = f"{self.network.address(host)}:{8080 if prefix else 0}"
        with open(self.log_file(host), "ab") as log:
            self.processes[host] = subprocess.Popen(
                [*prefix, self.binary, "serve", f"g={self.url}", "--listen", listen, *self.options],
                env=self.environment | {"BRAID_CACHE_DIR": str(self.folder / f"cache{host}")},
                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log)
        with self.processes[host].stdout as output:
            line = select.select([output], [], [], WAIT_SECONDS)[0] and output.readline()
        assert line, f"server {host} did not start: {self.log_file(host).read_text()[-2000:]}"
        self.addresses[host] = json.loads(line)["url"].partition("//")[2]

    def await_exit(self, host, expected):
        status = self.processes[host].wait(WAIT_SECONDS)
        assert status == expected, f"status {status}: {self.log_file(host).read_text()[-2000:]}"

    def await_writer(self):
        """Waits until all servers are ready and agree on one writer, and returns it."""
        deadline = time.monotonic() + WAIT_SECONDS
        while True:
            for host, process in self.processes.items():
                assert process.poll() is None, f"ended: {self.log_file(host).read_text()[-2000:]}"
            states = [send(self.addresses[host], "/readyz")[1] for host in range(SERVERS)]
            writers = [host for host, state in enumerate(states) if state.get("role") == "writer"]
            if (len(writers) == 1 and all(state.get("ready") for state in states)
                    and len({state["placement_epoch"] for state in states}) == 1):
                return writers[0]
            assert time.monotonic() < deadline, f"the servers did not recover: {states}"
            time.sleep(0.2)

    def stop(self):
        for host, process in self.processes.items():
            process.terminate()
            self.await_exit(host, 0)

    def close(self):
        for process in self.processes.values():
            process.kill()
            process.wait()
