# SPDX-License-Identifier: Apache-2.0
"""The scripts that count and choose tests: what failed may never be counted as passed."""

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def run(*command):
    return subprocess.run([sys.executable, *command], capture_output=True, text=True, check=False)


class Scratch(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def write(self, name, text):
        path = self.folder / name
        path.write_text(text)
        return path


class JunitCounts(Scratch):
    def counts(self, *cases):
        report = self.write("r.xml", "<testsuite>" + "".join(cases) + "</testsuite>")
        done = run(ROOT / "tools/junit_counts", report)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.split()

    def test_passed_and_failed_are_told_apart(self):
        self.assertEqual(self.counts('<testcase name="a" status="run"/>',
                                     '<testcase name="b" status="fail"><failure/></testcase>',
                                     '<testcase name="c" status="run"/>'), ["2", "1", "0", "b"])

    def test_a_missing_program_is_a_failure(self):
        self.assertEqual(self.counts('<testcase name="a" status="notrun">'
                                     '<skipped message="Unable to find executable"/></testcase>'),
                         ["0", "1", "0", "a"])

    def test_a_test_that_skips_itself_is_neither(self):
        self.assertEqual(self.counts('<testcase name="a" status="notrun">'
                                     '<skipped message="SKIP_RETURN_CODE=77"/></testcase>',
                                     '<testcase name="b" status="disabled"/>'), ["0", "0", "2"])

    def test_a_state_nobody_thought_of_is_a_failure(self):
        self.assertEqual(self.counts('<testcase name="a" status="crashed"/>'),
                         ["0", "1", "0", "a"])

    def test_the_slowest_come_first(self):
        report = self.write("r.xml", '<testsuite><testcase name="a" time="9.5"/>'
                                     '<testcase name="b" time="10.5"/></testsuite>')
        lines = run(ROOT / "tools/junit_counts", "--slowest", report).stdout.splitlines()
        self.assertIn("add up to 20 s", lines[0])
        self.assertEqual([line.split()[-1] for line in lines[1:]], ["b", "a"])

    def test_no_report_is_an_error(self):
        self.assertNotEqual(run(ROOT / "tools/junit_counts", self.folder / "gone").returncode, 0)

    def test_half_a_report_is_an_error(self):
        report = self.write("r.xml", '<testsuite><testcase name="a" status="run"/>')
        self.assertNotEqual(run(ROOT / "tools/junit_counts", report).returncode, 0)


class CtestTargets(Scratch):
    def test_programs_of_the_label_also_those_in_the_environment(self):
        bin_folder = f"{self.folder.resolve()}/bin"
        self.write("CTestTestfile.cmake", "\n".join([
            f'add_test([=[log]=] "{bin_folder}/log_test")',
            'set_tests_properties([=[log]=] PROPERTIES  LABELS "unit;threads" TIMEOUT "600")',
            f'add_test([=[kill]=] "/bin/sh" "kill.sh" "{bin_folder}/braid")',
            f'set_tests_properties([=[kill]=] PROPERTIES  ENVIRONMENT "X={bin_folder}/helper" '
            'LABELS "threads")',
            f'add_test([=[other]=] "{bin_folder}/other_test")',
            'set_tests_properties([=[other]=] PROPERTIES  LABELS "unit" TIMEOUT "600")', ""]))

        done = run(ROOT / "tools/ctest_targets", self.folder, "threads")

        self.assertEqual(done.stdout.split(), ["braid", "helper", "log_test"])

    def test_an_unwanted_label_wins_and_no_wanted_label_chooses_all(self):
        lines = [f'add_test([=[{name}]=] "{self.folder.resolve()}/bin/{name}")' for name in "abc"]
        self.write("CTestTestfile.cmake", "\n".join([
            *lines, 'set_tests_properties([=[a]=] PROPERTIES  LABELS "log;slow")',
            'set_tests_properties([=[b]=] PROPERTIES  LABELS "env")', ""]))

        for wanted, programs in (("log|env", "b\n"), ("", "b\nc\n"), ("none", "")):
            done = run(ROOT / "tools/ctest_targets", self.folder, wanted, "slow")
            self.assertEqual(done.stdout, programs)

    def test_the_files_of_a_removed_folder_are_ignored(self):
        self.write("CTestTestfile.cmake", 'subdirs("kept")\n')
        for name in ("kept", "removed"):
            (self.folder / name).mkdir()
            self.write(f"{name}/CTestTestfile.cmake",
                       f'add_test({name} "{self.folder.resolve()}/bin/{name}")\n')
        self.assertEqual(run(ROOT / "tools/ctest_targets", self.folder, "").stdout, "kept\n")

    def test_a_test_has_the_labels_of_its_directory_too(self):
        self.write("CTestTestfile.cmake", "\n".join([
            f'add_test([=[a]=] "{self.folder.resolve()}/bin/a")',
            'set_tests_properties([=[a]=] PROPERTIES  LABELS "unit")',
            'set_directory_properties(PROPERTIES LABELS "txn")', ""]))

        for wanted, programs in (("txn", "a\n"), ("unit", "a\n"), ("query", "")):
            done = run(ROOT / "tools/ctest_targets", self.folder, wanted)
            self.assertEqual(done.stdout, programs)


class Stages(Scratch):
    """tools/test, with scripts in place of cmake and ctest. The one test always passes."""

    def last_line(self, build=":", test=":"):
        for folder in ("tools", "bin"):
            (self.folder / folder).mkdir()
        for name in ("test", "junit_counts"):
            shutil.copy(ROOT / "tools" / name, self.folder / "tools")
        passed = '<testsuite><testcase name="a" status="run"/></testsuite>'
        for name, text in (("tools/ctest_targets", "echo a"), ("bin/cmake", build),
                           ("bin/ctest", f"{test}\necho '{passed}' >build/sanitize.junit.xml")):
            self.write(name, f"#!/bin/sh\n{text}\n").chmod(0o755)
        done = subprocess.run([self.folder / "tools/test", "sanitize"], capture_output=True,
                              text=True, check=False,
                              env={"PATH": f"{self.folder}/bin:{os.environ['PATH']}"})
        return done.returncode, done.stdout.splitlines()[-1]

    def test_a_clean_run_passes(self):
        self.assertEqual(self.last_line(), (0, "1 passed, 0 failed"))

    def test_a_warning_from_the_compiler_cache_fails(self):
        warn = "echo 'a.cc:1:5: warning: unused variable [-Wunused-variable]'"
        self.assertEqual(self.last_line(build=warn), (1, "0 passed, 1 failed"))

    def test_a_sanitizer_report_that_the_test_overlooks_fails(self):
        report = 'echo "SUMMARY: AddressSanitizer: leak" >"${ASAN_OPTIONS##*log_path=}.1"'
        self.assertEqual(self.last_line(test=report), (1, "1 passed, 1 failed"))


class Tiers(Scratch):
    """tools/test and .ci/run in a repository whose ctest and linter only record their calls."""

    def setUp(self):
        super().setUp()
        for name in (".ci/run", "tools/test", "tools/junit_counts", "tools/changed_groups"):
            self.script(name, (ROOT / name).read_text())
        shutil.copytree(ROOT / "tools/linting", self.folder / "tools/linting")
        for name in ("style", "layers", "failpoints", "invariants", "docs", "format"):
            self.script(f"tools/check_{name}", "#!/bin/sh\n")
        self.script("tools/setup", "#!/bin/sh\n")
        self.script("bin/cmake", "#!/bin/sh\n")
        self.script("tools/ctest_targets", "#!/bin/sh\necho a\n")
        self.script("tools/lint", '#!/bin/sh\necho lint "$@" >>build/calls\n! test -e build/lint\n')
        self.script("bin/ctest", """#!/bin/sh
            test -e "build/$2.fails" && status=fail || status=run
            echo "<testsuite><testcase name='a' status='$status'/></testsuite>" >"$7"
            preset=$2 && shift 7 && echo "$preset" "$BRAID_TIER" "$@" >>build/calls""")
        for group in ("compat", "query", "txn"):
            self.script(f"tests/{group}/CMakeLists.txt", "")
        self.script("build/calls", "")
        self.write(".gitignore", "build/\n")
        self.git("init")
        self.first = self.commit("CHANGELOG.md", "", hour=3)
        self.second = self.commit("CHANGELOG.md", "A line.\n", hour=5)
        self.commit("CONTRIBUTING.md", "")

    def script(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        self.write(name, text).chmod(0o755)

    def git(self, *words, hour=10):
        git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org"]
        date = {"GIT_COMMITTER_DATE": f"2020-01-01T{hour:02}:00:00Z"}
        return subprocess.run([*git, *words], cwd=self.folder, capture_output=True, text=True,
                              check=True, env=os.environ | date).stdout.strip()

    def commit(self, name, text, hour=10):
        self.script(name, text)
        self.git("add", "--all")
        self.git("commit", "--message", "A change", hour=hour)
        return self.git("rev-parse", "HEAD")

    def calls(self, program, *words, status=0):
        self.write("build/calls", "")
        done = subprocess.run([self.folder / program, *words], capture_output=True, text=True,
                              check=False, env={"PATH": f"{self.folder}/bin:{os.environ['PATH']}"})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.output = done.stdout.splitlines()
        return (self.folder / "build/calls").read_text().splitlines()

    def test_ci_runs_the_first_tier_then_lint_and_sanitizers_and_counts_all(self):
        self.assertEqual(self.calls(".ci/run"), [
            "release first -LE ^(extended|layer|fuzz)$", f"lint --since {self.first}",
            "sanitize first -L ^(layer|fuzz|sanitize)$"])
        self.assertEqual(self.output[-1], "9 passed, 0 failed")

    def test_ci_goes_on_after_a_failure_and_fails(self):
        self.write("build/release.fails", "")
        self.assertEqual(len(self.calls(".ci/run", status=1)), 3)
        self.assertEqual(self.output[-1], "8 passed, 1 failed")

    def test_since_runs_the_changed_groups_at_full_size_and_lints_their_files(self):
        self.commit("src/query/plan/a.cc", "")
        self.assertEqual(self.calls("tools/test", "--since", self.second),
                         [f"lint --since {self.second}", "release extended -L ^(query)$"])

    def test_uncommitted_files_count_as_changed(self):
        self.script("src/txn/merge/a.cc", "")
        self.assertEqual(self.calls("tools/test", "--since", self.second)[1],
                         "release extended -L ^(certification|compat|txn)$")

    def test_a_file_of_no_group_concerns_all(self):
        self.commit("cmake/BraidLayer.cmake", "")
        self.assertEqual(self.calls("tools/test", "--since", self.second, "release"),
                         ["release extended -L ^(compat|query|txn)$"])

    def test_since_refuses_what_is_no_commit(self):
        self.assertEqual(self.calls("tools/test", "--since", "release", status=2), [])
        self.assertEqual(self.calls("tools/test", "--since", status=2), [])

    def test_full_chooses_everything_and_goes_on_after_a_finding(self):
        self.write("build/lint", "")
        self.assertEqual(self.calls("tools/test", "--full", "lint", "release", status=1),
                         ["lint", "release extended"])

    def test_a_clone_without_older_commits_lints_everything(self):
        self.write(".git/shallow", f"{self.second}\n")
        self.assertEqual(self.calls("tools/test", "lint"), ["lint"])


class Fuzz(Scratch):
    def test_only_what_ended_well_has_passed(self):
        for folder in ("tools", "tests/fuzz", "build/asan/bin"):
            (self.folder / folder).mkdir(parents=True)
        script = self.write("tools/fuzz", (ROOT / "tools/fuzz").read_text())
        self.write("tests/fuzz/replay_main.cc", "")
        for name, end in (("good", "exit 0"), ("crash", "exit 77"), ("killed", "kill -9 $$")):
            self.write(f"tests/fuzz/{name}.cc", "")
            self.write(f"build/asan/bin/fuzz_{name}", f"#!/bin/sh\n{end}\n").chmod(0o755)

        done = subprocess.run(["bash", script, "--no-build"], capture_output=True, text=True,
                              check=False)

        self.assertNotEqual(done.returncode, 0)
        self.assertEqual((self.folder / "build/fuzz/passed").read_text(), "good\n")
        self.assertIn("fuzz crash: FAILED", done.stdout)


class CompileFail(Scratch):
    def run_case(self, text):
        case = self.write("case.cc", text)
        return run(ROOT / "tests/compile_fail/run_case.py", case, "--", "g++", "-fsyntax-only")

    def test_a_mistake_with_the_expected_diagnostic_passes(self):
        done = self.run_case("// expect: nothing_like_it\n#ifdef BRAID_MISTAKE\n"
                             "int x = nothing_like_it;\n#endif\n")
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_mistake_that_compiles_fails(self):
        done = self.run_case("// expect: x\n#ifdef BRAID_MISTAKE\nint y;\n#endif\n")
        self.assertIn("the mistake compiles", done.stderr)

    def test_another_diagnostic_fails(self):
        done = self.run_case("// expect: some other\n#ifdef BRAID_MISTAKE\nint x = y;\n#endif\n")
        self.assertIn("expected /some other/", done.stderr)

    def test_a_control_that_does_not_compile_fails(self):
        done = self.run_case("// expect: y\nint x = y;\n#ifdef BRAID_MISTAKE\n#endif\n")
        self.assertIn("the control does not compile", done.stderr)


if __name__ == "__main__":
    unittest.main()
