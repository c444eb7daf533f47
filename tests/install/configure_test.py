# SPDX-License-Identifier: Apache-2.0
"""Configures Braid as its users do. Nothing of Braid is compiled."""

import itertools
import json
import os
import pathlib
import platform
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
        self.assertIn("libbraid_engine_layers.a", commands)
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

    def test_a_release_build_optimises_by_folder_and_links_cold_code_last(self):
        self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT, "-DBRAID_TESTS=OFF",
                      CXXFLAGS="", CMAKE_BUILD_TYPE="")
        *steps, link = self.run_tool("ninja", "-t", "commands", "braid").splitlines()
        levels = {}
        for step in steps:
            if unit := re.search(r".* (-O\w) .* -c (\S+/units/\S+)", step):
                sources = re.findall(r'"(.*)"', pathlib.Path(unit[2]).read_text())
                levels |= dict.fromkeys(sources, unit[1])
        expected = {"storage/table/image.cc": "-O3", "query/runtime/pipeline.cc": "-O3",
                    "txn/commit/sequencer.cc": "-O2", "txn/revise/merge_operation.cc": "-O2",
                    "txn/maintenance/image_writer.cc": "-O2", "txn/maintenance/cleanup.cc": "-Og",
                    "server/bolt/session.cc": "-O3", "server/cluster/cluster.cc": "-Og"}
        self.assertEqual({name: levels[name] for name in expected}, expected)
        linked = re.findall(r"_(O\w)_\d+\.cc\.o", link)
        self.assertEqual([level for level, _ in itertools.groupby(linked)], ["O3", "O2", "Og"])

    def test_missing_libraries_are_named_together(self):
        output = self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT, "-DBRAID_TESTS=OFF",
                               "-DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON", status=1,
                               PKG_CONFIG_LIBDIR=str(self.build), PKG_CONFIG_PATH="")
        named = set(re.search(r"--no-install-recommends (.*)", output)[1].split())
        self.assertLessEqual({"libfmt-dev", "libicu-dev", "libre2-dev"}, named)
        self.assertNotIn("librocksdb-dev", named)
        self.assertLessEqual(named, set(self.run_tool(ROOT / "tools/setup", "--list").split()))

    def refusal(self, *options, pretend="", **environment):
        """What CMake says when it fails. `pretend` is CMake code that runs after project()."""
        (self.build / "pretend.cmake").write_text(pretend)
        output = self.run_tool("cmake", "-GNinja", "-B.", "-S", ROOT, "-DBRAID_TESTS=OFF",
                               f"-DCMAKE_PROJECT_INCLUDE={self.build}/pretend.cmake", *options,
                               status=1, **environment)
        return " ".join(output.split())

    def test_unsupported_platforms_are_refused_with_a_remedy(self):
        for pretend, expected in {
            "set(CMAKE_SYSTEM_NAME Darwin)": "needs Linux, not Darwin.* container",
            "set(CMAKE_SIZEOF_VOID_P 4)": "64-bit little-endian.* x86-64 or ARM64",
            "set(CMAKE_CXX_BYTE_ORDER BIG_ENDIAN)": "64-bit little-endian",
            "set(CMAKE_CXX_COMPILER_VERSION 11.4)": r"is version 11\.4.* CXX=g\+\+-12",
        }.items():
            with self.subTest(pretend):
                self.assertRegex(self.refusal(pretend=pretend), expected)

    @unittest.skipUnless(platform.machine() == "x86_64", "the flag is for x86-64")
    def test_a_short_long_double_is_refused(self):
        self.assertIn("needs a long double", self.refusal(CXXFLAGS="-mlong-double-64"))

    def test_old_libraries_are_named_with_the_least_version(self):
        (self.build / "rocksdb").mkdir()
        (self.build / "rocksdb/version.h").write_text(
            "#define ROCKSDB_MAJOR 6\n#define ROCKSDB_MINOR 11\n")
        (self.build / "simdjson.pc").write_text("Name: simdjson\nDescription:\nVersion: 1.0.2\n")
        output = self.refusal(f"-DBRAID_ROCKSDB_HEADERS={self.build}",
                              "-DCMAKE_DISABLE_FIND_PACKAGE_fmt=ON",
                              PKG_CONFIG_PATH=str(self.build))
        self.assertIn("libfmt-dev libsimdjson-dev librocksdb-dev", output)
        self.assertIn("fmt 9, simdjson 3.0, RocksDB 7.8", output)

    def fake_programs(self, **scripts):
        """A PATH with only these shell scripts, and the programs that tools/ needs to find them."""
        for name, text in scripts.items():
            (self.build / name).write_text(f"#!/bin/sh\n{text}\n")
            (self.build / name).chmod(0o755)
        for name in ("bash", "cut", "dirname", "grep", "readlink", "sed", "sort", "tail"):
            (self.build / name).symlink_to(shutil.which(name))
        return str(self.build)

    def test_setup_chooses_an_llvm_that_the_release_has(self):
        path = self.fake_programs(**{"apt-cache": 'printf "clang-format-%s\\n" $OFFERED'})
        for offered, chosen in {"9 18 14": 18, "19 22 23": 22}.items():
            names = self.run_tool(ROOT / "tools/setup", "--list", PATH=path, OFFERED=offered)
            self.assertLessEqual({f"clang-{chosen}", f"libclang-rt-{chosen}-dev"},
                                 set(names.split()))

    def test_without_the_preferred_llvm_the_newest_is_used(self):
        path = self.fake_programs(**dict.fromkeys(["clang++", "clang++-9", "clang++-18"], ""))
        find = ROOT / "tools/find_llvm"
        self.assertEqual(self.run_tool(find, "clang++", PATH=path), f"{path}/clang++-18\n")
        self.assertIn("run tools/setup", self.run_tool(find, "clang-tidy", status=1, PATH=path))

    def test_an_old_wabt_is_refused_before_cedar_is_fetched(self):
        output = self.run_tool(ROOT / "tools/install_cedar", status=1,
                               XDG_CACHE_HOME=str(self.build),
                               PATH=self.fake_programs(wasm2c="echo 1.0.27"))
        self.assertIn("wabt 1.0.27 is too old", output)

    def test_packages_have_the_version_of_the_program(self):
        version = re.search(r"braid VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text())[1]
        wheel = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]
        client = json.loads((ROOT / "clients/typescript/package.json").read_text())
        self.assertEqual([wheel["version"], client["version"]], [version, version])


if __name__ == "__main__":
    unittest.main()
