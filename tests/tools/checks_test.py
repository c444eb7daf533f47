# SPDX-License-Identifier: Apache-2.0
"""Each check is green on a small tree and red once one fault is planted in it."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

TOOLS = pathlib.Path(__file__).resolve().parents[2] / "tools"
SPDX = "// SPDX-License-Identifier: Apache-2.0\n"
CMAKE_SPDX = "# SPDX-License-Identifier: Apache-2.0\n"

TREE = {
    "CMakeLists.txt": CMAKE_SPDX + "foreach(layer IN ITEMS base/util base/env storage/log\n"
                                   "  txn/commit txn/write query/lang/gq engine clients/cli)\n",
    "src/engine/CMakeLists.txt": CMAKE_SPDX + "braid_layer(engine DEPS util)\n",
    "src/txn/write/CMakeLists.txt": CMAKE_SPDX + "braid_layer(write DEPS util)\n",
    "src/base/util/CMakeLists.txt": CMAKE_SPDX + "braid_layer(util)\n",
    "src/base/env/CMakeLists.txt": CMAKE_SPDX +
                                   "braid_layer(env DEPS util LIBS Threads::Threads)\n",
    "src/storage/log/CMakeLists.txt": CMAKE_SPDX + "braid_layer(log DEPS util env)\n",
    "src/txn/commit/CMakeLists.txt": CMAKE_SPDX + "braid_layer(commit DEPS util log)\n",
    "src/query/lang/gq/CMakeLists.txt": CMAKE_SPDX + "braid_layer(gq DEPS util)\n",
    "include/braid/id.h": SPDX + "// Ids. Layer: base.\n#pragma once\n",
    "src/base/util/text.h": SPDX + '// Text.\n#pragma once\n#include "braid/id.h"\n',
    "src/base/env/env.h": SPDX + "// The machine.\n#pragma once\n#include <mutex>\n"
                            '#include "base/util/text.h"\n',
    "src/storage/log/log.h": SPDX + "// The log.\n//\n// Invariants\n"
                                    "//   L1  Appends are ordered.\n"
                                    '#pragma once\n#include "base/env/env.h"\n',
    "src/storage/log/log.cc": SPDX + '#include "storage/log/log.h"\n\nint append(int at) {\n'
                             "  // The caller holds the tail (L1).\n  return at + 1;\n}\n",
    "src/storage/log/log_test.cc": SPDX + '#include <thread>\n#include "storage/log/log.h"\n'
                                  "// L1\nTEST(Log, AppendsInOrder) {\n  EXPECT_EQ(1, 1);\n}\n"
                                  "TEST(Log, IsEmptyAtFirst) {}\n",
    "src/txn/commit/commit.h": SPDX + '// Commits.\n#pragma once\n#include "storage/log/log.h"\n',
    "src/query/lang/gq/parser.h": SPDX + '// Parser.\n#pragma once\n#include "base/util/text.h"\n',
    "tools/allow.txt": "",
    "README.md": "See `src/storage/log/log.h` and [invariants](docs/invariants.md).\n",
    "docs/README.md": "# The `.gq` manual\n[Invariants](invariants.md)\n",
    "docs/invariants.md": "| Rule | Source |\n|---|---|\n| Appends are ordered. | L1 |\n",
    "tests/txn/situations/README.md": "| 1 | a hole | `Log.IsEmptyAtFirst`, `tests/log/a.test` |\n",
    "tests/log/a.test": "",
}


class CheckTest(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        for path, text in TREE.items():
            self.write(path, text)

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def append(self, path, text):
        self.write(path, (self.root / path).read_text() + text)

    def replace(self, path, old, new):
        text = (self.root / path).read_text()
        self.assertIn(old, text)
        self.write(path, text.replace(old, new))

    def run_check(self, name):
        return subprocess.run([sys.executable, TOOLS / name, "--root", self.root],
                              capture_output=True, text=True, check=False)

    def assert_green(self, name):
        done = self.run_check(name)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def assert_red(self, name, *expected):
        """Exactly one finding, which contains each expected text."""
        done = self.run_check(name)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        *lines, summary = done.stdout.splitlines()
        self.assertEqual(len(lines), 1, done.stdout)
        self.assertTrue(summary.endswith(" 1 findings"), summary)
        for text in expected:
            self.assertIn(text, lines[0])


class Layers(CheckTest):
    def red(self, *expected):
        self.assert_red("check_layers", *expected)

    def test_a_clean_tree_is_green(self):
        self.assert_green("check_layers")

    def test_an_include_upwards_is_red(self):
        self.append("src/base/env/env.h", '#include "storage/log/log.h"\n')
        self.red("src/base/env/env.h:6", "lies above")

    def test_a_layer_listed_after_a_higher_group_is_red(self):
        self.replace("CMakeLists.txt", "clients/cli", "clients/cli server/http")
        self.red("server/http", "order of groups")

    def test_an_undeclared_lower_layer_is_red(self):
        self.append("src/txn/commit/commit.h", '#include "base/env/env.h"\n')
        self.red("src/txn/commit/commit.h", "does not declare")

    def test_a_declared_edge_upwards_is_red(self):
        self.replace("src/base/env/CMakeLists.txt", "DEPS util", "DEPS util log")
        self.red("src/base/env/CMakeLists.txt", "points up")

    def test_the_query_stack_including_the_write_stack_is_red(self):
        self.append("src/query/lang/gq/parser.h", '#include "txn/commit/commit.h"\n')
        self.red("src/query/lang/gq/parser.h", "stacks")

    def test_the_query_stack_declaring_the_write_stack_is_red(self):
        self.replace("src/query/lang/gq/CMakeLists.txt", "DEPS util", "DEPS util commit")
        self.red("src/query/lang/gq/CMakeLists.txt", "stacks")

    def test_a_public_header_without_a_layer_is_red(self):
        self.write("include/braid/other.h", SPDX + "// Other.\n#pragma once\n")
        self.red("include/braid/other.h", "names no layer")

    def test_a_public_header_including_a_private_one_is_red(self):
        self.append("include/braid/id.h", '#include "base/util/text.h"\n')
        self.red("include/braid/id.h", "private")

    def test_a_public_header_of_a_higher_layer_is_red_below_it(self):
        self.write("include/braid/graph.h", SPDX + "// Graphs. Layer: engine.\n#pragma once\n")
        self.append("src/storage/log/log.h", '#include "braid/graph.h"\n')
        self.red("src/storage/log/log.h", "lies above")

    def test_a_test_may_use_an_undeclared_lower_layer_but_none_above(self):
        self.append("src/storage/log/log_test.cc", '#include "base/util/text.h"\n')
        self.assert_green("check_layers")
        self.append("src/storage/log/log_test.cc", '#include "txn/commit/commit.h"\n')
        self.red("src/storage/log/log_test.cc", "lies above")

    def test_an_include_that_does_not_exist_is_red(self):
        self.append("src/storage/log/log.h", '#include "base/util/gone.h"\n')
        self.red("base/util/gone.h")

    def test_our_header_in_angle_brackets_is_red(self):
        self.append("src/storage/log/log.h", "#include <base/util/text.h>\n")
        self.red("use quotes")

    def test_a_folder_that_is_no_layer_is_red(self):
        self.write("src/misc/misc.h", SPDX + "// Misc.\n#pragma once\n")
        self.red("src/misc/misc.h", "not in the list")


class ImportCycles(CheckTest):
    def setUp(self):
        super().setUp()
        self.write("python/braid/__init__.py", "from ._graph import Graph\n")
        self.write("python/braid/_graph.py", "from . import _braid, _rows\n")
        self.write("python/braid/_rows.py", "import json\nfrom .errors import Error\n")
        self.write("python/braid/errors.py", "")
        self.write("python/braid/_braid.pyi", "")

    def test_imports_in_one_direction_are_green(self):
        self.assert_green("check_layers")

    def test_each_form_of_an_import_closes_a_cycle(self):
        for text in ("from ._graph import Graph", "from . import _graph", "import braid._graph",
                     "from braid._graph import Graph", "def f():\n    from . import _graph",
                     "if TYPE_CHECKING:\n    from ._graph import Graph"):
            with self.subTest(text):
                self.write("python/braid/errors.py", text + "\n")
                self.assert_red("check_layers", "import-cycle", "errors -> _graph",
                                "_rows -> errors")

    def test_a_name_of_the_package_closes_a_cycle(self):
        self.write("python/braid/errors.py", "from . import Graph\n")
        self.assert_red("check_layers", "errors -> __init__")


class Style(CheckTest):
    def red(self, *expected):
        self.assert_red("check_style", *expected)

    def plant(self, line, *expected):
        self.append("src/storage/log/log.cc", line + "\n")
        self.red("src/storage/log/log.cc", *expected)

    def test_a_clean_tree_is_green(self):
        self.assert_green("check_style")

    def test_a_file_without_the_spdx_line_is_red(self):
        self.write("src/storage/log/bare.cc", "int x;\n")
        self.red("src/storage/log/bare.cc:1: spdx")

    def test_a_thread_header_outside_env_is_red(self):
        self.plant("#include <thread>", "machine")

    def test_a_system_header_outside_env_is_red(self):
        self.plant("#include <sys/stat.h>", "machine")

    def test_join_without_its_header_is_red(self):
        self.plant('auto text = fmt::join(names, ", ");', "fmt-ranges")
        self.append("src/storage/log/log.cc", "#include <fmt/ranges.h>\n")
        self.assert_green("check_style")

    def test_a_limit_is_red_unless_it_is_a_cap_or_listed(self):
        self.append("src/txn/commit/commit.h", "constexpr env::Cap kKeysMax{64, 2, kSpills};\n")
        self.assert_green("check_style")
        self.append("src/txn/commit/commit.h", "constexpr int kRowsMax = 64;\n")
        self.red("src/txn/commit/commit.h", "limit: kRowsMax")
        self.write("tools/limits.txt", "src/txn/commit/commit.h kRowsMax\n")
        self.assert_green("check_style")

    def test_the_core_header_of_fmt_is_red(self):
        self.plant("#include <fmt/core.h>", "banned")

    def test_a_mutex_outside_env_is_red(self):
        self.plant("std::mutex m;", "machine")

    def test_a_clock_outside_env_is_red(self):
        self.plant("auto t = std::chrono::system_clock::now();", "machine")

    def test_a_call_of_the_c_library_that_reads_the_machine_is_red(self):
        self.plant('const char* home = std::getenv("HOME");', "machine")

    def test_the_machine_is_free_in_env_and_in_tests(self):
        self.append("src/base/env/env.h", "#include <unistd.h>\n")
        self.append("src/storage/log/log_test.cc", "std::mutex m;\n")
        self.assert_green("check_style")

    def test_sleeping_is_red_even_in_a_test(self):
        self.append("src/storage/log/log_test.cc", "void f() { std::this_thread::sleep_for(x); }\n")
        self.red("src/storage/log/log_test.cc", "sleep")

    def test_printing_outside_cli_is_red(self):
        self.plant('void f() { std::printf("x"); }', "output")

    def test_raw_new_is_red(self):
        self.plant("int* p = new int(1);", "raw-memory")

    def test_raw_delete_is_red(self):
        self.plant("void f(int* p) { delete p; }", "raw-memory")

    def test_a_deleted_function_is_no_raw_delete(self):
        self.append("src/storage/log/log.cc", "struct S { S(const S&) = delete; };\n")
        self.assert_green("check_style")

    def test_throwing_is_red(self):
        self.plant("void f() { throw 1; }", "exceptions")

    def test_the_c_assert_is_red(self):
        self.plant("void f() { assert(true); }", "banned")

    def test_ending_the_process_is_red(self):
        self.plant("void f() { std::abort(); }", "process")

    def test_words_in_comments_and_literals_are_free(self):
        self.append("src/storage/log/log.cc", '// A new thread: std::mutex, throw, delete it.\n'
                                      'const char* s = "new delete throw std::mutex";\n'
                                      "const int n = 1'000;  /* new */\n"
                                      'const char* r = R"(throw "new")";\n')
        self.assert_green("check_style")

    def test_a_long_line_is_red(self):
        self.plant("int " + "x" * 100 + ";", "line-length")

    def test_a_long_file_is_red(self):
        self.append("src/storage/log/log.cc", "int x;\n" * 600)
        self.red("file-length")

    def test_a_long_function_is_red(self):
        self.append("src/storage/log/log.cc", "void f() {\n" + "  g();\n" * 69 + "}\n")
        self.red("src/storage/log/log.cc:8: function-length: 71 lines")

    def test_a_function_of_seventy_lines_is_green(self):
        self.append("src/storage/log/log.cc", "void f() {\n" + "  g();\n" * 68 + "}\n")
        self.assert_green("check_style")

    def test_a_long_constructor_with_a_braced_initializer_is_red(self):
        self.append("src/storage/log/log.cc",
                    "S::S(int a) : a_{a}, b_(a) {\n" + "  g();\n" * 69 + "}\n")
        self.red("function-length: 71 lines")

    def test_a_long_class_of_short_functions_is_green(self):
        self.append("src/storage/log/log.h",
                    "class C {\n" + "  int f() { return 1; }\n" * 90 + "};\n")
        self.assert_green("check_style")

    def test_a_marker_is_red(self):
        self.plant("// TO" + "DO: later", "marker")

    def test_a_header_without_pragma_once_is_red(self):
        self.write("src/storage/log/more.h", SPDX + "// More.\n")
        self.red("src/storage/log/more.h", "pragma-once")

    def test_a_header_without_an_opening_comment_is_red(self):
        self.write("src/storage/log/more.h", SPDX + "#pragma once\n")
        self.red("src/storage/log/more.h", "opening-comment")

    def test_an_allowed_exception_is_green_and_a_needless_one_red(self):
        self.append("src/storage/log/log.cc", "void f() { throw 1; }\n")
        self.write("tools/allow.txt", "exceptions | src/storage/log/log.cc | a reason\n")
        self.assert_green("check_style")
        self.replace("src/storage/log/log.cc", "throw 1;", "")
        self.red("tools/allow.txt:1: allow-list")

    def test_an_exception_without_a_reason_is_red(self):
        self.write("tools/allow.txt", "exceptions | src/storage/log/log.cc |\n")
        self.red("tools/allow.txt:1: allow-list")


class Gateway(CheckTest):
    def plant(self, path, code):
        self.write(path, SPDX + code + "\n")

    def test_writing_the_log_or_the_state_is_red_above_the_sequencer(self):
        for code in ("parts_.log.append(first, group);", "core.log()->append(first, group);",
                     "state_.apply(writes, last);"):
            with self.subTest(code):
                self.plant("src/txn/commit/a.cc", code)
                self.plant("src/txn/write/a.cc", code)
                self.assert_red("check_layers", "src/txn/write/a.cc:2: log-write")

    def test_calling_the_sequencer_is_red_above_the_write_path(self):
        for code in ("gateway->commit(change);", "(*gateway)->commit(change);",
                     "sequencer_->commit(change);", "entered->change_branch(request);",
                     "entered->record_note(note);"):
            with self.subTest(code):
                self.plant("src/txn/write/a.cc", code)
                self.plant("src/engine/a.cc", code)
                self.assert_red("check_layers", "src/engine/a.cc:2: sequencer")

    def test_a_write_primitive_is_red_in_an_adapter(self):
        for code in ("write::commit_request(request);", "engine::GraphCore* core;",
                     "snapshot.core()->mutate();"):
            with self.subTest(code):
                self.plant("src/engine/a.cc", code)
                self.plant("src/clients/cli/a.cc", code)
                self.assert_red("check_layers", "src/clients/cli/a.cc:2: adapter")

    def test_a_flag_or_command_is_red_below_the_adapters(self):
        for code in ('f("raise --memory");', 'f("run \\"braid "\n  "verify\\"");'):
            with self.subTest(code):
                self.plant("src/clients/cli/a.cc", code)
                self.plant("src/engine/a.cc", code)
                self.assert_red("check_layers", "src/engine/a.cc:2: flag")

    def test_taking_the_core_without_a_permit_is_red(self):
        self.plant("src/engine/a.cc", "auto core = Handles::core(graph);")
        self.assert_red("check_layers", "src/engine/a.cc:2: permit")
        self.plant("src/engine/a.cc", "int Graph::load() {\n  f();\n\n  return core_->load();\n}")
        self.assert_red("check_layers", "src/engine/a.cc:5: permit")

    def test_similar_code_comments_and_tests_are_green(self):
        self.plant("src/engine/a.cc", "int Graph::load() {\n  return catalog.append(1);\n}\n\n"
                                      "int Graph::close() { return core_->close(); }\n"
                                      "// gateway->commit(change);")
        self.plant("src/engine/a_test.cc", "log.append(first, group);")
        self.assert_green("check_layers")


class Failpoints(CheckTest):
    def setUp(self):
        super().setUp()
        self.write("src/base/env/failpoints.h", "#define POINTS(X) \\\n  X(after_sync)\n")
        self.write("src/base/env/failpoints_test.cc", "arm(Failpoint::after_sync);\n")
        self.write("src/storage/log/sync.cc", "hit(env::Failpoint::after_sync);\n")
        self.write("src/storage/log/sync_test.cc", "arm(env::Failpoint::after_sync);\n")

    def test_a_clean_tree_is_green(self):
        self.assert_green("check_failpoints")

    def test_a_point_that_nothing_hits_is_red(self):
        self.replace("src/storage/log/sync.cc", "hit", "// hit")
        self.assert_red("check_failpoints", "after_sync is never hit")

    def test_a_point_without_a_test_is_red(self):
        self.replace("src/storage/log/sync_test.cc", "arm", "// arm")
        self.assert_red("check_failpoints", "after_sync has no test")


class Invariants(CheckTest):
    def red(self, *expected):
        self.assert_red("check_invariants", *expected)

    def test_a_clean_tree_is_green(self):
        self.assert_green("check_invariants")

    def test_a_number_that_the_code_does_not_cite_is_red(self):
        self.replace("src/storage/log/log.cc", "(L1)", "(L11)")
        self.red("src/storage/log/log.h:5", "L1: no comment in the code cites it")

    def test_a_number_that_no_test_cites_is_red(self):
        self.replace("src/storage/log/log_test.cc", "// L1\n", "")
        self.red("L1: no test cites it")

    def test_a_word_that_looks_like_the_number_does_not_count(self):
        self.replace("src/storage/log/log_test.cc", "// L1\n", "// L1 cache misses.\n")
        self.red("L1: no test cites it")

    def test_a_row_without_a_statement_is_red(self):
        self.replace("src/storage/log/log.h", "//   L1  Appends", "// Appends")
        self.red("docs/invariants.md:3", "L1: no header states it")

    def test_a_number_stated_twice_is_red(self):
        self.replace("src/txn/commit/commit.h", "#pragma once", "//   L1  Mine.\n#pragma once")
        self.red("src/txn/commit/commit.h", "L1 is already src/storage/log/log.h's")

    def test_a_row_without_a_number_or_a_test_is_red(self):
        self.replace("docs/invariants.md", "| L1 |", "| `src/storage/log/log.h` |")
        self.red("neither an invariant nor a test")

    def test_a_missing_test_of_a_situation_is_red(self):
        self.append("tests/txn/situations/README.md", "| 2 | a crash | `Log.Closes` |\n")
        self.red("tests/txn/situations/README.md:2", "there is no test Log.Closes")
        self.replace("tests/txn/situations/README.md", "Log.Closes", "tests/log/b.test")
        self.red("there is no test tests/log/b.test")


class Docs(CheckTest):
    def red(self, *expected):
        self.assert_red("check_docs", *expected)

    def test_a_clean_tree_is_green(self):
        self.assert_green("check_docs")

    def test_a_path_that_is_gone_is_red(self):
        self.append("README.md", "See `src/storage/log/gone.h`.\n")
        self.red("README.md:2", "src/storage/log/gone.h")

    def test_a_broken_link_is_red(self):
        self.append("README.md", "See [this](docs/gone.md#part).\n")
        self.red("README.md:2", "docs/gone.md")

    def test_a_link_needs_its_heading(self):
        self.append("README.md", "See [this](docs/README.md#the-gq-manual).\n")
        self.assert_green("check_docs")
        self.replace("docs/README.md", "manual", "guide")
        self.red("README.md:2", "no such heading")

    def test_a_link_to_a_repeated_heading_is_red(self):
        self.append("README.md", "See [this](#limits).\n## Limits\n### Limits\n")
        self.red("README.md:2", "several headings")

    def test_a_page_outside_the_index_is_red(self):
        self.write("docs/user/new.md", "")
        self.red("docs/user/new.md", "does not link")

    def test_a_named_test_that_is_gone_is_red(self):
        self.write("tests/a_test.py", "    def test_a(self):\n")
        self.append("README.md",
                    "`src/storage/log/log_test.cc::AppendsInOrder` `tests/a_test.py::test_a`")
        self.assert_green("check_docs")
        self.replace("tests/a_test.py", "test_a", "test_ab")
        self.red("no test test_a")
        self.replace("tests/a_test.py", "test_ab", "test_a")
        self.replace("src/storage/log/log_test.cc", "TEST(Log, Appends", "// TEST(Log, Appends")
        self.red("no test AppendsInOrder")

    def test_a_glob_matches_something_or_is_red(self):
        self.append("README.md", "See `src/*/*/log.h`.\n")
        self.assert_green("check_docs")
        self.append("README.md", "See `src/*/gone.h`.\n")
        self.red("src/*/gone.h")

    def test_a_line_number_is_red(self):
        self.append("README.md", "See `src/storage/log/log.h:3`.\n")
        self.red("no line numbers")

    def test_patterns_and_code_blocks_are_left_alone(self):
        self.append("README.md", "`src/<layer>/` and\n```\n`src/storage/log/gone.h`\n```\n")
        self.assert_green("check_docs")


if __name__ == "__main__":
    unittest.main()
