# SPDX-License-Identifier: Apache-2.0
"""Runs an operation through one interface. Fields have the names of the route commands/NAME."""

import contextlib
import dataclasses
import datetime as dt
import functools
import json
import re
import subprocess
import warnings

import braid
import own_forms
import raw_client
from server_case import BRAID, TIMEOUT


class File(str):
    """The contents of a file. The command line gets a path."""


class Local(str):
    """A path in the caller's own folder."""


@dataclasses.dataclass
class Outcome:
    """`records` are the rows or objects of the result. `error` is a code."""

    records: list = dataclasses.field(default_factory=list)
    warnings: list = dataclasses.field(default_factory=list)
    notes: list = dataclasses.field(default_factory=list)
    """A procedure reports these as warnings too."""
    error: str | None = None
    message: str = ""
    is_partial: bool = False
    """The interface has a form of its own, so that only these members can be compared."""


def records_of(result):
    if isinstance(result, bytes):
        try:
            lines = [json.loads(line) for line in result.splitlines()]
        except ValueError:
            # Of an Arrow stream, whose cursors differ, only the names and texts are compared.
            return [result.decode() if result.isascii() else
                    {"words": re.findall(r"(?<=\0)[A-Za-z]{3,12}(?=\0)", result.decode("latin-1"))}]
        return records_of(lines[0]) if len(lines) == 1 else lines
    if isinstance(result, list):
        return result
    return result["rows"] if result.keys() - {"columns", "warnings"} == {"rows"} else [result]


def success(output, notices):
    objects = [json.loads(line) for line in notices if line.startswith("{")]
    return Outcome(records_of(output),
                   [each.get("message", each["warning"]) for each in objects if "warning" in each],
                   [each["notice"] for each in objects if "notice" in each])


def refusal(response):
    return Outcome(error=response.json().get("code", "no_code"), message=response.body.decode())


@functools.cache
def positional_fields():
    """For each command and group of the command line."""
    manual = subprocess.check_output([BRAID, "manual"], text=True).replace("\\-", "-")
    return {name: [word.lower().replace("-", "_")
                   for word in re.findall(r"(?m)^\.TP\n\\fB([A-Z][A-Z_-]*)", text)]
            for name, text in re.findall(r'(?ms)^\.SS "braid ([^"]+)"(.*?)(?=^\.S[SH])', manual)}


class Caller:
    """`graph` names its own graph, which is a folder of `site` and may be served."""

    is_served = True
    in_transaction = False

    def __init__(self, site, graph):
        self.site, self.graph = site, graph
        self.folder = site.folder / f"{graph}-files"
        self.folder.mkdir()
        self.location = (f"{site.server.url}/graphs/{graph}" if self.is_served
                         else str(site.folder / graph))
        self.closing = contextlib.ExitStack()

    def offers(self, name):
        return name in self.site.routes

    def instead(self, name, fields, actor):
        """Runs an operation that this interface lacks, so that the graphs stay equal."""
        return Http.run(self, name, fields, actor)

    def post(self, path, body, actor, headers=None):
        return self.site.server.request("POST", f"/graphs/{self.graph}/{path}", body, headers,
                                        f"token-{actor}")

    def open(self, actor):
        return braid.open(self.location,
                          **({"token": f"token-{actor}"} if self.is_served else {"actor": actor}))


class Http(Caller):
    def run(self, name, fields, actor):
        response = self.site.send_command(self.graph, name, fields, actor)
        if response.status != 200:
            return refusal(response)
        return success(response.body, response.headers.get_all("Braid-Notice", []))


class RemoteCommandLine(Caller):
    OPTIONS = {"idempotency_key": "--key", "query": "-e", "query_file": "--file"}  # noqa: RUF012

    def offers(self, name):
        return name in positional_fields() and super().offers(name)

    def word(self, field, value):
        if isinstance(value, File):
            (self.folder / field).write_text(value)
            return field
        return json.dumps(value) if isinstance(value, dict | tuple) else str(value)

    def words(self, name, fields):
        positional = [each.replace("backup", "location") for each in positional_fields()[name]]
        words = [self.location] if "graph" in positional else []
        for field in [*(each for each in positional if each in fields),
                      *(each for each in fields if each not in positional)]:
            if field not in positional:
                words.append(self.OPTIONS.get(field, "--" + field.replace("_", "-")))
            values = fields[field] if isinstance(fields[field], list) else [fields[field]]
            words += [self.word(field, each) for each in values if each is not True]
        return words

    def run(self, name, fields, actor):
        words = [BRAID, *name.split(), *self.words(name, fields)]
        words += ["--json"] * (name not in ("blob get", "blob get-property", "export", "feed"))
        if not self.is_served and "as" in self.site.routes.get(name, ()):
            words += ["--as", actor]
        done = subprocess.run(
            words, cwd=self.folder, capture_output=True, check=False, timeout=TIMEOUT,
            env=self.site.environment | self.site.credentials(name, actor))
        notices = done.stderr.decode().splitlines()
        if done.returncode:
            code = re.search(r'"code":"(\w+)"|error\[(\w+)\]', notices[-1] if notices else "")
            return Outcome(error=code[code.lastindex] if code else "failed", message=str(done))
        return success(done.stdout, notices)


class CommandLine(RemoteCommandLine):
    is_served = False

    def offers(self, name):
        return name in positional_fields()

    def instead(self, name, fields, actor):
        return Python.run(self, name, fields, actor)


class Python(Caller):
    is_served = False

    def offers(self, name):
        return name != "repair"  # it needs the graph to be closed

    def instead(self, name, fields, actor):
        return CommandLine.run(self, name, fields, actor)

    OPTIONS, word, words = CommandLine.OPTIONS, CommandLine.word, CommandLine.words

    def run(self, name, fields, actor):
        fields = {field: self.folder / value if isinstance(value, Local) else value
                  for field, value in fields.items()}
        with self.open(actor) as graph, warnings.catch_warnings(record=True) as caught:
            warnings.simplefilter("always")
            try:
                result = graph.command(name, **fields)
            except braid.Error as error:
                return Outcome(error=error.code, message=str(error))
        return Outcome(records_of(result), [str(each.message) for each in caught])


class RemotePython(Caller):
    run = Python.run

    def offers(self, name):
        return super().offers(name) and name not in self.site.SIGNED


class Mcp(Caller):
    @staticmethod
    def tool_of(name):
        if name in own_forms.TOOLS:
            return own_forms.TOOLS[name].name
        return re.sub("[ -]", "_", re.sub("^branch ", "branches ", name))

    def offers(self, name):
        return self.tool_of(name) in self.site.tools

    def run(self, name, fields, actor):
        form = own_forms.TOOLS.get(name)
        arguments = {"graph": self.graph, **(form.arguments(fields) if form else fields)}
        result = self.site.rpc("tools/call", {"name": self.tool_of(name), "arguments": arguments},
                               actor)
        body = result["structuredContent"]
        if result["isError"]:
            return Outcome(error=body["error"]["code"], message=str(body))
        texts = [each["message"] if isinstance(each, dict) else each
                 for each in body.get("warnings", [])]
        if form:
            return Outcome(form.records(body), texts, is_partial=True)
        return Outcome(records_of(body), texts)


def procedure_of(name):
    return "braid." + re.sub("-(.)", lambda letter: letter[1].upper(), name).replace(" ", ".")


class Cypher(Caller):
    """Calls procedures. A subclass has execute(), which returns rows and warnings."""

    def offers(self, name):
        if self.in_transaction and name in own_forms.NEED_AUTO_COMMIT:
            return False
        return procedure_of(name) in self.site.procedures

    def run(self, name, fields, actor):
        fields = dict(fields)
        key = fields.pop("idempotency_key", None)
        form = own_forms.PROCEDURES.get(name)
        if form:
            values = form.arguments(fields)
        else:
            names = self.site.procedures[procedure_of(name)][:-1]
            values = [*(fields.pop(each, None) for each in names), fields]
        parameters = {f"p{i}": value for i, value in enumerate(values)}
        text = f"CALL {procedure_of(name)}({', '.join('$' + each for each in parameters)})"
        outcome = self.execute(text, parameters, key, actor)
        if name == "branch merge" and any(row["outcome"] == "conflicts" for row in outcome.records):
            outcome.error = "merge_conflicts"  # the procedure returns them as a row
        outcome.is_partial = form is not None
        outcome.records = ([each for row in outcome.records for each in form.records(row)] if form
                           else [row["value"] for row in outcome.records])
        return outcome


def from_bolt(value):
    """A time as JSON has it."""
    if isinstance(value, raw_client.Structure):
        epoch = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
        if value.tag == "D":
            return str(epoch.date() + dt.timedelta(days=value.fields[0]))
        time = epoch + dt.timedelta(seconds=value.fields[0], microseconds=value.fields[1] // 1000)
        return time.isoformat(timespec="milliseconds").replace("+00:00", "Z")
    if isinstance(value, dict):
        return {name: from_bolt(member) for name, member in value.items()}
    return list(map(from_bolt, value)) if isinstance(value, list) else value


class BoltAutoCommit(Cypher):
    def execute(self, text, parameters, key, actor):
        extra = {"db": self.graph, "tx_metadata": {"idempotency_key": key} if key else {}}
        with contextlib.closing(raw_client.Client(self.site.server.bolt)) as client:
            client.log_on(token=f"token-{actor}")
            try:
                if self.in_transaction:
                    client.begin(**extra)
                    result = client.run(text, parameters)
                    client.commit()
                else:
                    result = client.run(text, parameters, **extra)
            except raw_client.Failure as failure:
                return Outcome(error=failure.metadata["diagnostic_record"]["_braid_code"],
                               message=failure.message)
        rows = [dict(zip(result.fields, from_bolt(row), strict=True)) for row in result.rows]
        texts = [each["description"] for each in result.summary.get("statuses", [])
                 if "Warning" in each.get("neo4j_code", "")]
        # Bolt has no receipt, so it reports a replay as a warning.
        return Outcome(rows, [text for text in texts if "key is already committed" not in text])


class BoltTransaction(BoltAutoCommit):
    in_transaction = True


class HttpTransaction(Cypher):
    in_transaction = True

    def execute(self, text, parameters, key, actor):
        begun = self.post("transactions", {}, actor, {"Idempotency-Key": key} if key else {})
        path = f"transactions/{begun.json()['id']}"
        run = self.post(f"{path}/run", {"query": text, "params": parameters}, actor)
        end = self.post(f"{path}/{'commit' if run.status == 200 else 'rollback'}", {}, actor)
        for response in (run, end):
            if response.status >= 400:
                return refusal(response)
        return Outcome(run.json()["rows"], run.json().get("warnings", []))


# The first is compared with all others.
CALLERS = [Http, CommandLine, RemoteCommandLine, Python, RemotePython, Mcp, BoltAutoCommit,
           BoltTransaction, HttpTransaction]
