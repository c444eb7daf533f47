// SPDX-License-Identifier: Apache-2.0
// The main() of every test program. `--file=PATH` runs only the tests that are defined in that
// source file, so that each file is one ctest entry (cmake/BraidTest.cmake).
#include <iostream>
#include <string>
#include <string_view>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace {

// Sets the filter. Fails if the file has no test, or if some test would be in no ctest entry.
bool select_tests_of(std::string_view path) {
  const testing::UnitTest& program = *testing::UnitTest::GetInstance();
  std::string filter;
  for (int i = 0; i < program.total_test_suite_count(); ++i) {
    const testing::TestSuite& suite = *program.GetTestSuite(i);
    for (int j = 0; j < suite.total_test_count(); ++j) {
      const testing::TestInfo& test = *suite.GetTestInfo(j);
      const std::string name = std::string(suite.name()) + "." + test.name();
      const std::string_view file = test.file();
      if (!file.ends_with("_test.cc")) {
        std::cerr << name << " is defined in " << file << "; move it to a *_test.cc file\n";
        return false;
      }
      if (file.ends_with(path)) filter += name + ":";
    }
  }
  if (filter.empty()) {
    std::cerr << "this program has no test that is defined in " << path << "\n";
    return false;
  }
  GTEST_FLAG_SET(filter, filter);
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleMock(&argc, argv);
  constexpr std::string_view kOption = "--file=";
  for (int i = 1; i < argc; ++i) {
    const std::string_view argument = argv[i];
    // An explicit filter wins: a death test starts the program again with one.
    if (!argument.starts_with(kOption) || GTEST_FLAG_GET(filter) != "*") continue;
    if (!select_tests_of(argument.substr(kOption.size()))) return 1;
  }
  return RUN_ALL_TESTS();
}
