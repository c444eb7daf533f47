#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Starts MinIO, PostgreSQL and PgBouncer for tests.

    with Minio() as minio:
        subprocess.run([braid, "init", minio.url("g")], env={**os.environ, **minio.env})

A constructor raises unittest.SkipTest if its program is not installed.

`services.py -- COMMAND...` runs a command with the first two. A graph's URL is BRAID_TEST_S3 or
BRAID_TEST_POSTGRES with a name appended. The exit status is 77 if a program is not installed.
"""

import glob
import hashlib
import hmac
import http.client
import os
import pathlib
import pwd
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from urllib.parse import quote
from xml.etree import ElementTree

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "support"))

WAIT_SECONDS = 120


def free_port(address="127.0.0.1"):
    with socket.socket() as probe:
        probe.bind((address, 0))
        return probe.getsockname()[1]


def find_program(name, folders):
    found = shutil.which(name, path=os.pathsep.join([*folders, os.environ.get("PATH", "")]))
    if not found:
        raise unittest.SkipTest(f"{name} is not installed; run tools/setup")
    return pathlib.Path(found).resolve()


def account_for(directory):
    """The options of Popen for a server that refuses to run as root. It gets the directory."""
    if os.geteuid() != 0:
        return {}
    user = pwd.getpwnam("postgres")
    os.chown(directory, user.pw_uid, user.pw_gid)
    return {"user": user.pw_uid, "group": user.pw_gid, "extra_groups": []}


def wait_until(condition):
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, "the condition did not become true"
        time.sleep(0.05)


class Service:
    """A server in a temporary directory. Its port and its data survive stop() and kill()."""

    stop_signal = signal.SIGKILL
    kill_signal = signal.SIGKILL

    def __init__(self, address):
        self.address = address
        self.port = free_port(address)
        self.process = None
        self.directory = pathlib.Path(tempfile.mkdtemp(prefix="braid-service-"))

    def __enter__(self):
        try:
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_):
        self.close()

    def start(self):
        """Returns when the server accepts requests."""
        deadline = time.monotonic() + WAIT_SECONDS
        failures = 0
        while failures < 10 and time.monotonic() < deadline:
            if not self.process:
                with open(self.directory / "output", "ab") as output:
                    self.process = self.spawn(stdin=subprocess.DEVNULL, stdout=output,
                                              stderr=output, cwd=self.directory)
            time.sleep(0.1)
            if self.process.poll() is not None:  # a client socket may hold the port for a moment
                self.process = None
                failures += 1
                time.sleep(0.5)
            elif self.is_ready():
                return self
        raise RuntimeError("the server did not start:\n" + (self.directory / "output").read_text())

    def end(self, number):
        if self.process:
            self.process.send_signal(number)
            self.process.send_signal(signal.SIGCONT)
            self.process.wait(WAIT_SECONDS)
            self.process = None

    def stop(self):
        self.end(self.stop_signal)

    def kill(self):
        """Ends the server as a crash would."""
        self.end(self.kill_signal)

    def restart(self):
        self.kill()
        self.start()

    def close(self):
        """Ends the server and deletes its data."""
        self.kill()
        shutil.rmtree(self.directory, ignore_errors=True)


class Minio(Service):
    stop_signal = signal.SIGTERM
    bucket = "braid"
    access_key = "testkey"
    secret_key = "testsecret"
    region = "us-east-1"

    def __init__(self, address="127.0.0.1"):
        cache = os.environ.get("XDG_CACHE_HOME") or os.path.expanduser("~/.cache")
        self.program = find_program("minio", [f"{cache}/braid-minio/bin"])
        super().__init__(address)
        self.endpoint = f"http://{address}:{self.port}"
        # Braid treats an empty setting as unset. These override the developer's own settings.
        self.env = {
            "AWS_ENDPOINT_URL": self.endpoint, "AWS_ENDPOINT_URL_S3": "",
            "AWS_ACCESS_KEY_ID": self.access_key, "AWS_SECRET_ACCESS_KEY": self.secret_key,
            "AWS_SESSION_TOKEN": "", "AWS_PROFILE": "", "AWS_REGION": self.region,
            "AWS_CONFIG_FILE": str(self.directory / "absent"),
            "AWS_SHARED_CREDENTIALS_FILE": str(self.directory / "absent"),
            "AWS_EC2_METADATA_DISABLED": "true", "no_proxy": f"{address},127.0.0.1,localhost",
        }

    def url(self, name):
        return f"s3://{self.bucket}/{name}"

    def spawn(self, **options):
        settings = {
            "HOME": str(self.directory), "MINIO_ROOT_USER": self.access_key,
            "MINIO_ROOT_PASSWORD": self.secret_key, "MINIO_SITE_REGION": self.region,
            "MINIO_UPDATE": "off", "MINIO_BROWSER": "off", "MINIO_CALLHOME_ENABLE": "off",
        }
        return subprocess.Popen(
            [self.program, "server", "--quiet", "--address", f"{self.address}:{self.port}",
             "--certs-dir", self.directory / "certs", self.directory / "data"],
            env=settings, **options)

    def is_ready(self):
        try:
            return self.request("PUT")[0] in (200, 409)
        except (OSError, http.client.HTTPException):
            return False

    def request(self, method, key="", query=None, body=b""):
        """Sends a signed request for the bucket or a key. Returns the status and the body."""
        path = quote(f"/{self.bucket}/{key}")
        text = "&".join(f"{k}={quote(v, safe='')}" for k, v in sorted((query or {}).items()))
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = hashlib.sha256(body).hexdigest()
        headers = {"host": f"{self.address}:{self.port}", "x-amz-content-sha256": digest,
                   "x-amz-date": now}
        names = ";".join(headers)
        canonical = "\n".join([method, path, text, *(f"{k}:{v}" for k, v in headers.items()), "",
                               names, digest])
        scope = f"{now[:8]}/{self.region}/s3/aws4_request"
        signed = f"AWS4-HMAC-SHA256\n{now}\n{scope}\n"
        signed += hashlib.sha256(canonical.encode()).hexdigest()
        signature = f"AWS4{self.secret_key}".encode()
        for part in [*scope.split("/"), signed]:
            signature = hmac.digest(signature, part.encode(), "sha256")
        headers["authorization"] = (f"AWS4-HMAC-SHA256 Credential={self.access_key}/{scope}, "
                                    f"SignedHeaders={names}, Signature={signature.hex()}")
        connection = http.client.HTTPConnection(self.address, self.port, timeout=WAIT_SECONDS)
        try:
            connection.request(method, f"{path}?{text}", body, headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def checked(self, *arguments, **options):
        status, body = self.request(*arguments, **options)
        assert status in (200, 204), (status, body)
        return body

    def keys(self, name):
        """The keys of a graph, including those below `log/`."""
        query = {"list-type": "2", "prefix": f"{name}/"}
        found = []
        while True:
            page = ElementTree.fromstring(self.checked("GET", query=query))
            found += [key.text[len(name) + 1:] for key in page.findall("{*}Contents/{*}Key")]
            if page.findtext("{*}IsTruncated") != "true":
                return sorted(found)
            query["continuation-token"] = page.findtext("{*}NextContinuationToken")

    def set_versioning(self, status):
        """The status is Enabled or Suspended."""
        self.checked("PUT", query={"versioning": ""}, body=(
            f"<VersioningConfiguration><Status>{status}</Status></VersioningConfiguration>"
        ).encode())

    def versions(self, name, prefix):
        """The key of each of the first 1,000 versions and delete markers."""
        page = ElementTree.fromstring(
            self.checked("GET", query={"versions": "", "prefix": f"{name}/{prefix}"}))
        return [key.text[len(name) + 1:] for key in page.findall("*/{*}Key")]

    def read(self, name, key):
        return self.checked("GET", f"{name}/{key}")

    def write(self, name, key, body):
        self.checked("PUT", f"{name}/{key}", body=body)

    def remove(self, name, key):
        self.checked("DELETE", f"{name}/{key}")

    def log_entries(self, name):
        """The bytes of each log entry, oldest first."""
        return [self.read(name, key) for key in reversed(self.keys(name)) if key.startswith("log/")]


class Postgres(Service):
    stop_signal = signal.SIGINT
    kill_signal = signal.SIGQUIT  # immediate shutdown: the next start runs crash recovery

    def __init__(self, address="127.0.0.1", settings=None):
        self.bin = find_program("initdb", sorted(glob.glob("/usr/lib/postgresql/*/bin"))).parent
        super().__init__(address)
        self.settings = dict(settings or {})
        self.data = self.directory / "data"
        self.env = {"PGUSER": "postgres", "PGGSSENCMODE": "disable"}
        self.database_url = f"postgresql://postgres@{address}:{self.port}/postgres"
        self.account = account_for(self.directory)

    def url(self, name):
        return f"{self.database_url}?graph={quote(name, safe='')}"

    def spawn(self, **options):
        if not self.data.exists():
            subprocess.run([self.bin / "initdb", "-D", self.data, "-A", "trust", "-U", "postgres",
                            "-E", "UTF8", "--locale=C", "--no-sync"],
                           check=True, **self.account, **options)
            (self.data / "pg_hba.conf").write_text(
                "host all all samenet trust\nhost replication all samenet trust\n")
        settings = {"listen_addresses": self.address, "port": self.port,
                    "unix_socket_directories": "", **self.settings}
        return subprocess.Popen([self.bin / "postgres", "-D", self.data,
                                 *(f"--{name}={value}" for name, value in settings.items())],
                                **self.account, **options)

    def is_ready(self):
        return subprocess.call([self.bin / "pg_isready", "-q", "-d", self.database_url],
                               env=self.env) == 0

    def sql(self, statement, **variables):
        """The output lines of psql. The statement names a variable as :'name'."""
        return subprocess.run(
            [self.bin / "psql", "-XqAt", "-vON_ERROR_STOP=1", "-d", self.database_url,
             *(f"-v{name}={value}" for name, value in variables.items())],
            input=statement, env=self.env, stdout=subprocess.PIPE, text=True, check=True,
            timeout=WAIT_SECONDS,
        ).stdout.splitlines()

    def standby(self):
        """A new server, not yet started, that streams from this one."""
        standby = Postgres(self.address, self.settings)
        subprocess.run([self.bin / "pg_basebackup", "-d", self.database_url, "-D", standby.data,
                        "--write-recovery-conf", "--checkpoint=fast", "--no-sync"],
                       env=self.env, cwd=standby.directory, check=True,
                       timeout=WAIT_SECONDS, **self.account)
        return standby

    def make_synchronous(self):
        """From now on, a commit waits for the standby."""
        self.sql("ALTER SYSTEM SET synchronous_standby_names = '*'; SELECT pg_reload_conf()")
        wait_until(lambda: self.sql("SELECT sync_state FROM pg_stat_replication") == ["sync"])

    def await_replication(self):
        [written] = self.sql("SELECT pg_current_wal_flush_lsn()")
        wait_until(lambda: self.sql("SELECT flush_lsn >= :'w' FROM pg_stat_replication",
                                    w=written) == ["t"])

    def fail_over_to(self, standby):
        """Crashes this server, and promotes its standby, which takes over the port."""
        self.kill()
        standby.stop()
        standby.port, standby.database_url = self.port, self.database_url
        standby.settings["primary_conninfo"] = ""
        standby.start().sql("SELECT pg_promote()")

    def keys(self, name):
        """The keys of a graph's objects. The log is in another table."""
        return self.sql("SELECT key FROM braid_objects WHERE graph = :'g' ORDER BY key", g=name)

    def read(self, name, key):
        return bytes.fromhex("".join(self.sql(
            "SELECT encode(bytes, 'hex') FROM braid_objects JOIN braid_chunks USING (id) "
            "WHERE graph = :'g' AND key = :'k' ORDER BY chunk", g=name, k=key)))

    def remove(self, name, key):
        self.sql("DELETE FROM braid_objects WHERE graph = :'g' AND key = :'k'", g=name, k=key)

    def log_entries(self, name):
        """The bytes of each log entry, oldest first."""
        return [bytes.fromhex(line) for line in self.sql(
            "SELECT encode(bytes, 'hex') FROM braid_log WHERE graph = :'g' ORDER BY lsn, step",
            g=name)]


class PgBouncer(Service):
    def __init__(self, server, **settings):
        self.program = find_program("pgbouncer", ["/usr/sbin"])
        super().__init__(server.address)
        self.server = server
        self.settings = settings
        self.account = account_for(self.directory)

    def url(self, name):
        return self.server.url(name).replace(f":{self.server.port}/", f":{self.port}/")

    def spawn(self, **options):
        settings = {"listen_addr": self.address, "listen_port": self.port, "unix_socket_dir": "",
                    "auth_type": "any", **self.settings}
        file = self.directory / "pgbouncer.ini"
        file.write_text(
            f"[databases]\npostgres = host={self.address} port={self.server.port} user=postgres\n"
            "[pgbouncer]\n" + "".join(f"{name} = {value}\n" for name, value in settings.items()))
        file.chmod(0o644)
        return subprocess.Popen([self.program, file], **self.account, **options)

    def is_ready(self):
        with socket.socket() as probe:
            return probe.connect_ex((self.address, self.port)) == 0


def main():
    if len(sys.argv) < 3 or sys.argv[1] != "--":
        return __doc__
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        with Minio() as minio, Postgres() as postgres:
            return subprocess.call(sys.argv[2:], env={
                **os.environ, **minio.env, **postgres.env,
                "BRAID_TEST_S3": minio.url(""), "BRAID_TEST_POSTGRES": postgres.url("")})
    except unittest.SkipTest as reason:
        print(f"skipped: {reason}")
        return 77


if __name__ == "__main__":
    sys.exit(main())
