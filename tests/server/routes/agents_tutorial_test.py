# SPDX-License-Identifier: Apache-2.0
"""docs/user/start/agents.md, with the official MCP SDK in the place of each agent."""

import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import unittest

from mcp_test import Agent
from server_case import BRAID, TIMEOUT, ServerCase
from tiers import extended

PAGE = (pathlib.Path(__file__).resolve().parents[3] / "docs/user/start/agents.md").read_text()


def blocks(language, text=PAGE):
    return re.findall(rf"(?ms)^```{language}\n(.*?)^```$", text)


class Tutorial(ServerCase):
    def run_first_steps(self):
        """Leaves the server of step 2 running, and returns the graph's URL."""
        script = "".join(blocks("sh", PAGE[:PAGE.index("## 3.")])) + 'echo "$url"\nwait "$server"'
        shell = self.watch(subprocess.Popen(
            ["bash", "-eu", "-c", script], cwd=self.folder, env=self.environment, text=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, start_new_session=True))

        def stop():
            with contextlib.suppress(ProcessLookupError):
                os.killpg(shell.pid, signal.SIGKILL)
            shell.wait(TIMEOUT)

        self.addCleanup(stop)
        return next(line.strip() for line in shell.stdout if line.startswith("http://"))

    def follow_the_page(self, **variables):
        self.environment["PATH"] = f"{pathlib.Path(BRAID).parent}:{os.environ['PATH']}"
        url = self.run_first_steps()
        [configuration] = blocks("json")
        configuration = configuration.replace("http://127.0.0.1:8080/graphs/market", url)
        server = json.loads(configuration)["mcpServers"]["market"]
        [token] = server["env"]
        agents = {actor: Agent(self, server["command"], *server["args"], **variables,
                               **{token: (self.folder / f"{actor}.token").read_text().strip()})
                  for actor in ("registry", "news", "ada")}
        calls = re.findall(r"(?m)^(\w+) (\w+) (.*)\n(?:  (.*)\n)?", "".join(blocks("text")))
        self.assertEqual((calls[0][1], calls[-1][1]), ("access", "branches_list"))
        commit = ""
        for actor, tool, given, shown in calls:
            arguments = given.replace("<commit>", commit)
            result = agents[actor].ask("callTool", name=tool, arguments=json.loads(arguments))
            text = result["content"][0]["text"]
            if tool == "request_show":
                commit = json.loads(text)["commit"]
            self.assertEqual(result["isError"], shown.startswith('"code"'), (tool, text))
            self.assertRegex(text, ".*".join(map(re.escape, shown.split("..."))) or ".")

    @extended
    def test_with_a_handshake(self):
        self.follow_the_page()

    def test_stateless(self):
        self.follow_the_page(MCP_REVISION="2026-07-28")


if __name__ == "__main__":
    unittest.main()
