# SPDX-License-Identifier: Apache-2.0
"""Configures Braid as its users do. Nothing of Braid is compiled."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import tomllib
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class Configure(unittest.TestCase):
    def setUp(self):
        self.build = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def run_tool(self, name, *arguments, status=0, **environment):
        done = subprocess.run([shutil.which(name), *arguments], cwd=self.build, check=False,
                              env=os.environ | environment, text=True, capture_output=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_fetch_content_adds_only_the_library_to_the_parent(self):
        self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT / "tests/install/fetch_content",
                      f"-DFETCHCONTENT_SOURCE_DIR_BRAID={ROOT}", f"-DBRAID_URL={ROOT}",
                      CXXFLAGS="", CMAKE_BUILD_TYPE="")
        commands = self.run_tool("ninja", "-t", "commands", "all")
        self.assertIn("libbraid_engine.a", commands)
        self.assertNotRegex(commands, r"(_test|braid_(bench|cli|python))\.dir")
        compile_line, link_line = re.findall(r".*consumer\.dir.*", commands)
        self.assertIn("++20", compile_line)
        self.assertNotRegex(compile_line, r" -(W|f|O|DBRAID)")
        self.assertIn("-o consumer ", link_line)
        self.assertNotIn("-fuse-ld", link_line)
        self.assertIn("Total Tests: 0", self.run_tool("ctest", "-N"))
        self.run_tool("cmake", "--install", ".", "--prefix", "prefix")
        for name in ("prefix", "bin", "CPackConfig.cmake"):
            self.assertFalse((self.build / name).exists(), name)

    def test_retired_options_only_warn(self):
        retired = ("BRAID_STATIC", "BRAID_JEMALLOC", "BRAID_LAYOUT")
        output = self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT, "-DBRAID_TESTS=OFF",
                               *(f"-D{name}=ON" for name in retired))
        for name in retired:
            self.assertIn(f"{name} is retired", output)

    def test_missing_libraries_are_named_together(self):
        output = self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT, "-DBRAID_TESTS=OFF",
                               "-DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON", status=1,
                               PKG_CONFIG_LIBDIR=str(self.build), PKG_CONFIG_PATH="")
        named = set(re.search(r"--no-install-recommends (.*)", output)[1].split())
        self.assertLessEqual({"libfmt-dev", "libicu-dev", "libre2-dev"}, named)
        self.assertNotIn("librocksdb-dev", named)
        self.assertLessEqual(named, set(self.run_tool(ROOT / "tools/setup", "--list").split()))

    def test_packages_have_the_version_of_the_program(self):
        version = re.search(r"braid VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        wheel = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
        client = json.loads((ROOT / "clients/typescript/package.json").read_text())
        self.assertEqual([wheel["version"], client["version"]], [version, version])


if __name__ == "__main__":
    unittest.main()
