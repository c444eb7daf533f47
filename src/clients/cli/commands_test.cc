// SPDX-License-Identifier: Apache-2.0
// Commands that need no graph or a broken one; tests/cli runs the program itself on graphs.
#include "clients/cli/commands.h"

#include <csignal>
#include <filesystem>
#include <sys/resource.h>
#include <utility>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/env/env.h"
#include "support/string_console.h"

namespace braid::cli {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class CliCommand : public testing::Test {
 protected:
  int run_words(const std::vector<std::string>& words) {
    return main_with(words, Surroundings{std::nullopt, "ann"}, console_);
  }

  StringConsole console_{env::real_env().files};
};

TEST_F(CliCommand, VersionIsPrinted) {
  EXPECT_EQ(run_words({"version"}), 0);
  EXPECT_THAT(console_.output, StartsWith("braid 0."));
  EXPECT_EQ(console_.messages, "");
}

TEST_F(CliCommand, HelpIsAResult) {
  EXPECT_EQ(run_words({"load", "--help"}), 0);
  EXPECT_THAT(console_.output, HasSubstr("--data"));
  EXPECT_EQ(console_.messages, "");
}

TEST_F(CliCommand, TheHelpCommandPrintsWhatTheHelpOptionPrints) {
  for (std::vector<std::string> words :
       std::vector<std::vector<std::string>>{{}, {"load"}, {"branch"}, {"branch", "create"}}) {
    console_.output.clear();
    words.emplace_back("--help");
    ASSERT_EQ(run_words(words), 0);
    const std::string expected = std::exchange(console_.output, {});
    words.pop_back();
    words.insert(words.begin(), "help");

    EXPECT_EQ(run_words(words), 0);
    EXPECT_EQ(console_.output, expected);
  }
}

TEST_F(CliCommand, AWrongCommandLineIsAMessageAndStatusTwo) {
  EXPECT_EQ(run_words({"log"}), 2);
  EXPECT_EQ(console_.output, "");
  EXPECT_THAT(console_.messages, StartsWith("error[usage]: "));
  EXPECT_THAT(console_.messages, HasSubstr("hint: braid log --help\n"));
}

TEST_F(CliCommand, AWrongCommandLineIsAnObjectWithJson) {
  EXPECT_EQ(run_words({"log", "--json"}), 2);
  EXPECT_THAT(console_.messages, StartsWith("{\"code\":\"usage\",\"kind\":\"invalid\","));
}

// K1, K3
TEST_F(CliCommand, OutputThatCannotBeWrittenIsAnError) {
  console_.flush_error = Error(ErrorCode::no_space, "disk full");

  EXPECT_EQ(run_words({"version"}), 5);
  EXPECT_THAT(console_.messages, StartsWith("error[no_space]: disk full\n"));
  EXPECT_EQ(run_words({"--help"}), 5);
}

/// As long as it lives, nothing can be written into files beyond their first byte.
class NoWrites {
 public:
  NoWrites() : handler_(std::signal(SIGXFSZ, SIG_IGN)) {
    ::getrlimit(RLIMIT_FSIZE, &before_);
    const rlimit none{.rlim_cur = 1, .rlim_max = before_.rlim_max};
    ::setrlimit(RLIMIT_FSIZE, &none);
  }
  ~NoWrites() {
    ::setrlimit(RLIMIT_FSIZE, &before_);
    std::signal(SIGXFSZ, handler_);
  }
  NoWrites(const NoWrites&) = delete;
  NoWrites& operator=(const NoWrites&) = delete;

 private:
  rlimit before_{};
  void (*handler_)(int);
};

// Or a script without --key would send it again.
TEST_F(CliCommand, AChangeThatIsDoneSucceedsAlsoIfTheGraphCannotBeClosed) {
  const std::string graph = testing::TempDir() + "cli_command_not_closed";
  std::filesystem::remove_all(graph);
  console_.input = "node P { a: String @key }";
  ASSERT_EQ(run_words({"init", graph, "--schema", "-"}), 0) << console_.messages;
  std::optional<NoWrites> no_writes;
  console_.when_flushed = [&] { no_writes.emplace(); };

  EXPECT_EQ(run_words({"mutate", graph, "-e", "insert P { a: \"x\" }"}), 0);

  no_writes.reset();
  console_.when_flushed = nullptr;
  EXPECT_THAT(console_.messages,
              StartsWith("note: the command succeeded, but the log could not be closed"));
  EXPECT_EQ(run_words({"mutate", graph, "-e", "insert P { a: \"y\" }"}), 0);
  console_.output.clear();
  EXPECT_EQ(run_words({"query", graph, "-e", "match { $p: P } return { $p.a }", "--json"}), 0);
  EXPECT_EQ(console_.output,
            "{\"columns\":[\"p.a\"],\"rows\":[{\"p.a\":\"x\"},{\"p.a\":\"y\"}]}\n");
  std::filesystem::remove_all(graph);
}

TEST_F(CliCommand, ButNotIfTheLogsFileIsGoneAndCannotBePutBack) {
  const std::string graph = testing::TempDir() + "cli_command_not_put_back";
  std::filesystem::remove_all(graph);
  console_.input = "node P { a: String @key }";
  ASSERT_EQ(run_words({"init", graph, "--schema", "-"}), 0) << console_.messages;
  std::optional<NoWrites> no_writes;
  console_.when_flushed = [&] {
    if (no_writes) return;
    no_writes.emplace();
    EXPECT_TRUE(std::filesystem::remove(graph + "/log/00000000000000000001.seg"));
  };

  const int status = run_words({"mutate", graph, "-e", "insert P { a: \"x\" }"});

  no_writes.reset();
  console_.when_flushed = nullptr;
  EXPECT_EQ(status, 6);
  EXPECT_THAT(console_.messages, StartsWith("error[io_error]: the change may be lost"));
  std::filesystem::remove_all(graph);
}

TEST_F(CliCommand, WhatCannotBeTakenBackIsAskedOrRefused) {
  const std::vector<std::string> words = {"branch", "delete", "/nonexistent", "dev"};
  EXPECT_EQ(run_words(words), 1);
  EXPECT_THAT(console_.messages, StartsWith("error[confirmation_required]: "));

  console_.asks = true;
  console_.input = "n\n";
  EXPECT_EQ(run_words(words), 5);
  EXPECT_THAT(console_.messages, HasSubstr("[y/N] error[cancelled]: "));
  console_.input = "y\n";
  EXPECT_EQ(run_words(words), 3);  // now it looks for the graph
}

TEST_F(CliCommand, LintReadsTheStandardInput) {
  console_.input = "node P {\n  a: Strin\n}";

  EXPECT_EQ(run_words({"lint", "--schema", "-"}), 1);
  EXPECT_THAT(console_.output, HasSubstr(" --> standard input:2:6\n"));

  console_.input = "node P { a: String }";
  EXPECT_EQ(run_words({"lint", "--schema", "-", "--json"}), 0);
  EXPECT_THAT(console_.output, HasSubstr("{\"status\":\"ok\",\"findings\":[]}\n"));
}

TEST_F(CliCommand, AFileThatIsNotThereIsNotFound) {
  EXPECT_EQ(run_words({"lint", "--schema", "/nonexistent/x.pg"}), 3);
  console_.input = "node P {}";
  EXPECT_EQ(run_words({"lint", "--schema", "-", "--file", "/nonexistent/x.gq"}), 3);
  EXPECT_THAT(console_.messages, StartsWith("error[not_found]: "));
}

TEST_F(CliCommand, FaultyParametersAreShownWithTheirPlace) {
  EXPECT_EQ(run_words({"query", "/nonexistent", "-e", "x", "--params", "{\"a\": }"}), 1);
  EXPECT_THAT(console_.messages, HasSubstr(" --> --params:1:7\n"));
}

TEST_F(CliCommand, TooMuchInputIsAResourceLimit) {
  console_.input.assign((std::size_t{1} << 20U) + 1, ' ');

  EXPECT_EQ(run_words({"query", "/nonexistent", "--file", "-", "--lang", "gq", "--json"}), 5);
  EXPECT_THAT(console_.messages, StartsWith("{\"code\":\"resource_limit\""));
}

}  // namespace
}  // namespace braid::cli
