# SPDX-License-Identifier: Apache-2.0
"""deploy_test.py PROGRAM: runs the commands of deploy/, without systemd or a container engine."""

import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

DEPLOY = pathlib.Path(__file__).resolve().parents[2] / "deploy"
PROGRAM = sys.argv[1]
SERVICE_ID = 10001


class Deploy(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_container_listens_where_it_is_told(self):
        (self.folder / "braid").symlink_to("/bin/echo")
        for arguments, environment, expected in (
            ("g", {}, "--listen 0.0.0.0:8080 g"),
            ("g", {"BRAID_PORT": "9000"}, "--listen 0.0.0.0:9000 g"),
            ("g --listen [::]:1", {"BRAID_PORT": "9000"}, "g --listen [::]:1"),
            ("--listen=[::]:1 g", {}, "--listen=[::]:1 g"),
        ):
            command = subprocess.check_output([DEPLOY / "entrypoint", *arguments.split()],
                                              env={"PATH": self.folder, **environment}, text=True)
            self.assertEqual(command, f"serve {expected}\n")

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_the_service_can_read_but_not_write_an_identity_file_that_root_made(self):
        self.folder.chmod(0o755)
        file = self.folder / "identities.yaml"
        add_token = [PROGRAM, "identity", "add-token", file, "--actor", "reader"]
        prepare = re.search(r"ExecStartPre=\+(.*)",
                            (DEPLOY / "braid.service").read_text().replace("\\\n", ""))[1]
        local = {"/etc/braid/": f"{self.folder}/", "braid": str(SERVICE_ID)}

        def may(test, user=SERVICE_ID):
            return not subprocess.call(["test", test, file], user=user, group=user, extra_groups=[])

        subprocess.run(add_token, capture_output=True, check=True)
        self.assertFalse(may("-r"))
        subprocess.check_call([local.get(word, word) for word in prepare.split()])
        subprocess.run(add_token, capture_output=True, check=True)
        self.assertEqual([may("-r"), may("-w"), may("-r", SERVICE_ID + 1)], [True, False, False])


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
