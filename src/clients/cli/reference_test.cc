// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/reference.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace braid::cli {
namespace {

using testing::HasSubstr;
using testing::Not;

CommandText program() {
  const OptionText graph{{"GRAPH"}, "", "The graph's directory", {}, true, true};
  const OptionText mode{{"--mode"}, "MODE", "How", {"append", "merge"}, false, false};
  const OptionText data{{"-d", "--data"}, "FILE", "Rows", {}, false, true};
  const CommandText load{"load", "Load rows", "braid load g --data .x", {graph, mode, data}, {}};
  const CommandText show{"show", "Print it", "", {graph}, {}};
  return {
      "braid", "Braid: a graph database", "", {}, {load, {"schema", "The schema", "", {}, {show}}}};
}

TEST(ManualPage, HasEveryCommandAndNoTextThatRoffWouldObey) {
  const std::string page = manual_page(program(), "1.2");
  EXPECT_THAT(page, HasSubstr(".TH BRAID 1 \"\" \"braid 1.2\""));
  EXPECT_THAT(page, HasSubstr("braid \\- a graph database\n"));
  EXPECT_THAT(page, HasSubstr(".SS \"braid load\"\nLoad rows."));
  EXPECT_THAT(page, HasSubstr(".SS \"braid schema show\""));
  EXPECT_THAT(page, HasSubstr("\\fB\\-d, \\-\\-data\\fR \\fIFILE\\fR\nRows"));
  CommandText odd = program();
  odd.commands[0].what = ".so /etc/passwd";
  EXPECT_THAT(manual_page(odd, "1"), HasSubstr("\n\\&.so /etc/passwd"));
}

TEST(Completion, OffersCommandsOptionsAndValues) {
  const std::string bash = completion_script(program(), "bash");
  EXPECT_THAT(bash, HasSubstr("compgen -W \"load schema\""));
  EXPECT_THAT(bash, HasSubstr("\"schema show\")"));
  EXPECT_THAT(bash, HasSubstr("--mode) COMPREPLY=($(compgen -W \"append merge\""));
  EXPECT_THAT(bash, HasSubstr("-d|--data) COMPREPLY=($(compgen -f"));
  EXPECT_THAT(completion_script(program(), "zsh"), HasSubstr("bashcompinit"));
  const std::string fish = completion_script(program(), "fish");
  EXPECT_THAT(fish, HasSubstr("-n '__fish_seen_subcommand_from load; and not "
                              "__fish_seen_subcommand_from schema' -s d -l data -r -d 'Rows'"));
  EXPECT_THAT(fish, Not(HasSubstr("GRAPH")));
}

}  // namespace
}  // namespace braid::cli
