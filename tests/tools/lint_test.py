# SPDX-License-Identifier: Apache-2.0
"""tools/lint on small trees with planted faults: which files it reads, and what fails."""

import contextlib
import importlib
import io
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "tools"))
driver = importlib.import_module("linting.driver")
exemptions = importlib.import_module("linting.exemptions")
scripts = importlib.import_module("linting.scripts")
tidy = importlib.import_module("linting.tidy")

FAULTY_CXX = "inline int* {}() {{ return 0; }}\n"  # modernize-use-nullptr
UNTYPED_PYTHON = "def identity(value):\n    return value\n"


class Tree(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name).resolve()
        for name in (".clang-tidy", "ruff.toml"):
            shutil.copy(ROOT / name, self.root)
        (self.root / "tools").mkdir()

    def write(self, name: str, text: str = "") -> str:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)
        return name


class Selection(Tree):
    def test_new_files_are_chosen_and_old_ones_are_not_even_after_a_move(self) -> None:
        for name in ("src/old.cc", "src/b/moved.h", "src/new.h", "tests/new_test.py", "page.md"):
            self.write(name)
        exemptions.write(self.root, [("src/old.cc",) * 2, ("src/a/moved.h", "src/b/moved.h")])
        self.assertEqual(driver.new_files(self.root), ["src/new.h", "tests/new_test.py"])

    def test_a_new_file_at_the_path_of_a_deleted_one_is_chosen(self) -> None:
        exemptions.write(self.root, [(self.write("src/a.cc"), exemptions.DELETED)])
        self.assertEqual(driver.new_files(self.root), ["src/a.cc"])

    def test_build_folders_are_left_out_but_a_source_folder_named_build_is_not(self) -> None:
        for name in ("build/a.cc", "out/a.cc", "out/CMakeCache.txt", "src/build/a.cc"):
            self.write(name)
        exemptions.write(self.root, [])
        self.assertEqual(driver.new_files(self.root), ["src/build/a.cc"])

    def test_linters_follow_the_suffix_or_the_first_line(self) -> None:
        for name, text, linters in (
            ("tools/a", "#!/usr/bin/env python3\n", ["ruff", "mypy"]),
            ("tests/b", "#!/usr/bin/python3\n", ["ruff"]),
            ("tools/c", "#!/usr/bin/env bash\n", ["shellcheck"]),
            ("tests/d", "#!/bin/sh -e\n", ["shellcheck"]),
            ("tests/e_test.cc", "", ["clang-tidy"]),
            ("LICENSE", "python and sh\n", []),
        ):
            self.assertEqual(driver.linters_of(self.root, self.write(name, text)), linters, name)


class Exemptions(Tree):
    def problems(self, *entries: tuple[str, str]) -> str:
        return "".join(exemptions.problems(self.root, list(entries), exemptions.digest(["a.cc"])))

    def git(self, *words: str) -> str:
        identity = ["-c", "user.name=test", "-c", "user.email=test@example.invalid"]
        return subprocess.check_output(["git", *identity, *words], cwd=self.root, text=True)

    def test_a_move_and_a_deletion_are_accepted(self) -> None:
        self.assertEqual(self.problems(("a.cc", self.write("b.cc"))), "")
        self.assertEqual(self.problems(("a.cc", exemptions.DELETED)), "")

    def test_an_added_line_is_refused(self) -> None:
        new = self.write("new.cc")
        self.assertIn("origin was added", self.problems(("a.cc", self.write("b.cc")), (new, new)))

    def test_one_origin_cannot_exempt_two_files(self) -> None:
        moves = [("a.cc", self.write(name)) for name in ("b.cc", "c.cc")]
        self.assertIn("origin was added", self.problems(*moves))

    def test_a_copy_is_not_a_move(self) -> None:
        self.assertIn("still exists", self.problems((self.write("a.cc"), self.write("b.cc"))))

    def test_a_stale_line_is_refused(self) -> None:
        self.assertIn("a.cc does not exist", self.problems(("a.cc", "a.cc")))

    def test_recording_follows_committed_and_staged_moves_and_marks_deletions(self) -> None:
        entries = [(self.write(name, f"{name}\n" * 9), name) for name in ("a.cc", "b.cc", "c.cc")]
        self.git("init", "-q")
        self.git("add", ".")
        self.git("commit", "-qm", "base")
        base = self.git("rev-parse", "HEAD").strip()
        self.git("mv", "a.cc", "x.cc")
        self.git("commit", "-qm", "move")
        self.git("mv", "b.cc", "y.cc")
        self.git("rm", "-q", "c.cc")
        self.git("add", self.write("z.cc", "unrelated\n"))

        followed = exemptions.follow_moves(self.root, entries, base)

        self.assertEqual(followed, [("a.cc", "x.cc"), ("b.cc", "y.cc"), ("c.cc", "deleted")])


class Scripts(Tree):
    def is_clean(self, name: str, text: str) -> bool:
        with contextlib.redirect_stdout(io.StringIO()):
            return bool(driver.lint(self.root, [self.write(name, text)]))

    def test_shellcheck_reads_a_script_without_a_suffix(self) -> None:
        self.assertTrue(self.is_clean("tools/a", '#!/bin/sh\necho "$1"\n'))
        self.assertFalse(self.is_clean("tools/a", "#!/bin/sh\necho $1\n"))

    @unittest.skipUnless(scripts.find_linter("actionlint"), "actionlint is not installed")
    def test_actionlint_refuses_a_workflow_that_needs_an_unknown_job(self) -> None:
        name = ".github/workflows/release.yml"
        text = (ROOT / name).read_text()
        self.assertTrue(self.is_clean(name, text))
        self.assertFalse(self.is_clean(name, text.replace("needs: build", "needs: absent")))

    @unittest.skipUnless(scripts.find_linter("ruff"), "ruff is not installed")
    def test_ruff_reads_a_test_without_a_suffix(self) -> None:
        self.assertFalse(self.is_clean("tests/a", "#!/usr/bin/env python3\nimport os\n"))

    def test_mypy_wants_annotations_outside_of_tests_and_ignores_imported_files(self) -> None:
        self.assertTrue(self.is_clean("tests/a.py", UNTYPED_PYTHON))
        self.assertFalse(self.is_clean("tools/old.py", UNTYPED_PYTHON))
        self.assertTrue(self.is_clean("tools/new.py", "import old\n\nprint(old.__name__)\n"))


class ClangTidy(Tree):
    def setUp(self) -> None:
        super().setUp()
        cache = self.enterContext(tempfile.TemporaryDirectory())
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=cache))

    def places(self, *names: str) -> list[str]:
        """The `file:line` of each diagnostic."""
        found = tidy.check(self.root, list(names), {})
        return [":".join(text.split(":")[:2]) for text in found]

    def test_a_fault_in_an_exempt_header_does_not_fail_a_new_source(self) -> None:
        self.write("src/old.h", FAULTY_CXX.format("old"))
        self.assertEqual(self.places(self.write("src/new.cc", '#include "old.h"\n')), [])

    def test_faults_are_found_in_a_source_and_in_a_header_that_nothing_includes(self) -> None:
        names = [self.write(name, FAULTY_CXX.format("f")) for name in ("src/a.cc", "include/b.h")]
        self.assertEqual(self.places(*names), ["src/a.cc:1", "include/b.h:1"])

    def test_two_tests_may_define_one_name_and_keep_their_paths_and_lines(self) -> None:
        text = "\nnamespace braid {\n" + FAULTY_CXX.format("same") + "}\n"
        names = [self.write(name, text) for name in ("tests/a_test.cc", "tests/b_test.cc")]
        self.assertEqual(self.places(*names), ["tests/a_test.cc:3", "tests/b_test.cc:3"])

    def test_a_compiler_error_fails_wherever_it_is(self) -> None:
        self.write("src/old.h", "int broken = undeclared;\n")
        self.assertTrue(self.places(self.write("src/new.cc", '#include "old.h"\n')))

    def test_a_clean_unit_is_not_checked_again_even_in_another_clone(self) -> None:
        self.write("src/old.h", "#include <stddef.h>\n")
        self.assertEqual(self.places(self.write("src/new.cc", '#include "old.h"\n')), [])
        clone = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve() / "clone"
        shutil.copytree(self.root, clone)
        shutil.rmtree(self.root / "src")
        with mock.patch.object(tidy, "check_unit", side_effect=AssertionError):
            self.assertEqual(tidy.check(clone, ["src/new.cc"], {}), [])

    def test_a_clean_file_is_not_checked_again_beside_a_changed_one(self) -> None:
        clean = self.write("src/a.cc", "int one() { return 1; }\n")
        faulty = self.write("src/b.cc", FAULTY_CXX.format("f"))
        self.assertEqual(self.places(clean, faulty), ["src/b.cc:1"])
        self.write(faulty, "\n" + FAULTY_CXX.format("f"))
        with mock.patch.object(tidy, "check_unit", wraps=tidy.check_unit) as check_unit:
            self.assertEqual(self.places(clean, faulty), ["src/b.cc:2"])
        self.assertEqual([call.args[1][1] for call in check_unit.call_args_list], [[faulty]])

    def test_a_changed_header_has_its_unit_checked_again_until_that_is_clean(self) -> None:
        self.write("src/old.h", "using Number = int;\n")
        name = self.write("src/new.cc", '#include "old.h"\nNumber zero() { return 0; }\n')
        self.assertEqual(self.places(name), [])
        self.write("src/old.h", "using Number = int*;\n")
        self.assertEqual([self.places(name), self.places(name)], [["src/new.cc:2"]] * 2)

    def test_a_changed_configuration_has_every_unit_checked_again(self) -> None:
        name = self.write("src/new.cc", FAULTY_CXX.format("f"))
        self.write(".clang-tidy", "Checks: -*,misc-unused-parameters\n")
        self.assertEqual(self.places(name), [])
        self.write(".clang-tidy", "Checks: -*,modernize-use-nullptr\n")
        self.assertEqual(self.places(name), ["src/new.cc:1"])


if __name__ == "__main__":
    unittest.main()
