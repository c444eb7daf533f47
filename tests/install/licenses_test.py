# SPDX-License-Identifier: Apache-2.0
"""licenses_test.py BUILD_DIR PROGRAM: checks the licences of a bundled installation."""

import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD, PROGRAM = sys.argv[1:3]


class Licenses(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.tree = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.doc = cls.tree / "braid/licenses"
        subprocess.check_output(
            ["cmake", "--install", BUILD, "--component", "wheel", "--prefix", cls.tree])
        script = cls.tree / "bundle.cmake"
        script.write_text(f'include("{ROOT}/cmake/bundle_libraries.cmake")\n'
                          f'braid_bundle("{PROGRAM}" lib braid/licenses patchelf)\n')
        subprocess.check_output(["cmake", f"-DCMAKE_INSTALL_PREFIX={cls.tree}", "-P", script])

    def problems(self, *options):
        done = subprocess.run([ROOT / "tools/check_package", self.tree, *options],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 1 if done.stderr else 0, done.stderr)
        return done.stderr

    def remove(self, pattern):
        (path,) = self.doc.glob(pattern)
        text = path.read_text()
        self.addCleanup(path.write_text, text)
        path.unlink()
        return text

    def test_everything_that_is_installed_has_its_licence(self):
        self.assertEqual(self.problems(), "")

    def test_each_kind_of_missing_licence_is_reported(self):
        for pattern in ("LICENSE.libsnappy*", "LICENSE.libhnswlib", "LICENSE.studio", "*/GPL-2"):
            self.remove(pattern)
        notice = self.remove("NOTICE")
        (self.doc / "NOTICE").write_text(notice.replace("yyjson", "").replace("memchr", ""))
        stranger = shutil.copy("/bin/true", self.tree / "libstranger.so")
        self.addCleanup(stranger.unlink)

        problems = self.problems()

        names = ("libsnappy", "libhnswlib", "studio", "GPL-2", "yyjson", "memchr", "libstranger")
        for name in names:
            self.assertIn(name, problems)
        self.assertEqual(len(problems.splitlines()), len(names), problems)

    def test_a_manylinux_wheel_may_not_use_the_libraries_that_the_tarball_leaves_out(self):
        problems = self.problems("--manylinux")
        for text in ("needs libssl.so", "loads libcurl.so.4", "loads libpq.so.5"):
            self.assertIn(text, problems)


if __name__ == "__main__":
    if not all(map(shutil.which, ("dpkg-query", "patchelf", "node"))):
        print("skipped: needs Debian, patchelf and the studio; run tools/setup")
        sys.exit(77)
    unittest.main(argv=sys.argv[:1])
