// SPDX-License-Identifier: Apache-2.0
// The shell, fed by a pipe, and what helps people around the commands.
#include <cstdlib>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "program.h"

namespace braid::cli_program {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;
using ShellProgram = Program;

TEST_F(ShellProgram, RunsStatementsOverSeveralLinesAndChangesTheGraph) {
  const std::string graph = make_graph();
  const std::string out = done({"shell", graph}, {"match { $p: Person { slug: \"ann\" } }\n"
                                                  "return { $p.name }\n"
                                                  "insert Person { slug: \"zoe\",\n"
                                                  "  name: \"Zoe\" }\n"
                                                  ".format jsonl\n"
                                                  ".params {\"slug\": \"zoe\"}\n"
                                                  "query q($slug: String) {\n"
                                                  "  match { $p: Person { slug: $slug } }\n"
                                                  "  return { $p.name }\n"
                                                  "}\n",
                                                  {},
                                                  {}});
  EXPECT_THAT(out, HasSubstr("Ann"));
  EXPECT_EQ(member(out, "nodes_inserted"), "1");
  EXPECT_THAT(out, HasSubstr("{\"p.name\":\"Zoe\"}"));
}

// What was done before its last line was read could not be taken back.
TEST_F(ShellProgram, AStatementOfAFileEndsWhereTheNextOneBegins) {
  const std::string graph = make_graph();
  const std::string persons = "match { $p: Person }\nreturn { $p.slug }\n";
  const std::string input = ".format csv\n" + persons +
                            "order { $p.slug desc }\n// one of them\nlimit 1\n"
                            "delete Person where name is not null\n  and slug = \"bob\"\n\n" +
                            persons + "order { $p.slug }\n";
  const std::string out = done({"shell", graph}, {input, {}, {}});
  EXPECT_THAT(out, StartsWith("p.slug\r\nbob\r\ncommit: "));
  EXPECT_THAT(out, EndsWith("p.slug\r\nann\r\n"));
}

TEST_F(ShellProgram, ReadsEveryLineEndAlike) {
  const std::string graph = make_graph();
  for (const char* const line_end : {"\n", "\r\n", "\r"}) {
    std::string input;
    for (const char* const line :
         {".format csv", "match { $p: Person // only one", "$p.slug = \"bob\" } return { $p.slug }",
          "// wrong", "match { $p: Nobody } return { $p }", "// last"}) {
      input.append(line).append(line_end);
    }
    const Ran ran = braid({"shell", graph}, {input, {}, {}});
    EXPECT_EQ(ran.out, "p.slug\r\nbob\r\n");
    EXPECT_THAT(ran.err, HasSubstr(":5:13"));
  }
}

TEST_F(ShellProgram, ChangesAllRowsOnlyWhereThatIsMeant) {
  const std::string graph = make_graph();
  const Surroundings update = {"update Person set { age: 1 }\n", {}, {}};
  const Ran ran = braid({"shell", graph}, update);
  EXPECT_EQ(ran.status, 1);
  EXPECT_THAT(ran.err, HasSubstr("confirmation_required"));
  EXPECT_EQ(member(done({"shell", graph, "--yes"}, update), "nodes_updated"), "2");
}

TEST_F(ShellProgram, StopsAtTheFirstFaultWhenNobodyWatches) {
  const std::string graph = make_graph();
  const Ran ran = braid({"shell", graph}, {"match { $p: Nobody } return { $p }\n"
                                           "insert Person { slug: \"zoe\", name: \"Zoe\" }\n",
                                           {},
                                           {}});
  EXPECT_EQ(ran.status, 1);
  EXPECT_THAT(ran.err, HasSubstr("type_error"));
  EXPECT_THAT(done({"log", graph, "--json"}), Not(HasSubstr("mutate")));
  EXPECT_EQ(braid({"shell", path("nothing")}).status, 3);
}

TEST_F(ShellProgram, CommandsOfOtherShellsAreAnsweredWithItsOwn) {
  const std::string graph = make_graph();
  for (const std::string word : {"help", "quit", "exit"}) {
    const Ran ran = braid({"shell", graph}, {word + "\n", {}, {}});
    EXPECT_EQ(ran.status, 2);
    EXPECT_THAT(ran.err, HasSubstr("enter .help for a list or .quit to exit"));
  }
}

TEST_F(ShellProgram, FaultsAreNamedByTheLineOfTheInput) {
  const std::string graph = make_graph();
  const std::string good = "// A file of queries may begin so.\n\nmatch { $p: Person }\n";
  const auto place = [&](const std::string& text) {
    const Ran ran = braid({"shell", graph}, {good + text, {}, {}});
    EXPECT_EQ(ran.status, 1);
    const std::size_t begin = ran.err.find("--> ");
    return ran.err.substr(begin, ran.err.find('\n', begin) - begin);
  };
  EXPECT_EQ(place("return { $p.nmae }\n"), "--> standard input:4:13");
  EXPECT_EQ(place("return { $p.name }\nquery q() {\n\n  match { $p: Nobody }\n"
                  "  return { $p }\n}\n"),
            "--> standard input:7:15");
  EXPECT_EQ(place("\n"), "--> standard input:3:21");
  const Ran parameters = braid({"shell", graph}, {".params {\"a\": }\n", {}, {}});
  EXPECT_THAT(parameters.err, HasSubstr("--> .params:1:7\n"));
}

TEST_F(ShellProgram, BranchThatIsNotThereIsRefusedWhenItIsNamed) {
  const std::string graph = make_graph();
  const Ran ran =
      braid({"shell", graph}, {".branch nope\ninsert Person { slug: \"zoe\" }\n", {}, {}});
  EXPECT_EQ(ran.status, 3);
  EXPECT_THAT(ran.err, HasSubstr("branch: nope"));
  done({"branch", "create", graph, "dev"});
  const std::string input = ".branch dev\ndelete Person where slug = \"bob\"\n";
  done({"shell", graph}, {input, {}, {}});
  EXPECT_THAT(done({"log", graph, "--branch", "dev"}), HasSubstr("Person -1"));
  EXPECT_THAT(done({"log", graph}), Not(HasSubstr("Person -1")));
}

TEST_F(ShellProgram, AFenceIsNotCarriedToAnotherBranch) {
  const std::string graph = make_graph();
  done({"branch", "create", graph, "mine"});
  const std::string insert = "insert Note { text: \"a\" }\n";

  const Ran ran = braid({"shell", graph, "--branch", "mine", "--fence", "1:8"},
                        {insert + ".branch main\n" + insert, {}, {}});

  EXPECT_EQ(ran.status, 2);
  EXPECT_EQ(braid({"mutate", graph, "--branch", "mine", "-e", insert}).status, 4);
  EXPECT_EQ(braid({"mutate", graph, "-e", insert}).status, 0);
}

TEST_F(ShellProgram, RunsAnyCommandOnItsGraphAndBranch) {
  const std::string graph = make_graph();
  const std::string out =
      done({"shell", graph, "--as", "eve"},
           {".branch create 'my trial'\n.branch my trial\n"
            ".mutate -e \"insert Person { slug: \\\"zoe\\\", name: \\\"Z\\\" }\"\n"
            ".format jsonl\n.log --limit 1\n.audit\n",
            {},
            {}});
  EXPECT_THAT(out, HasSubstr(R"("branch":"my trial","surface":"mutate","actor":"eve")"));
  EXPECT_THAT(out, HasSubstr(R"({"position":)"));
  EXPECT_THAT(done({"export", graph}), Not(HasSubstr("zoe")));
}

TEST_F(ShellProgram, ABranchNamedLikeASubcommandCanBeSelected) {
  const std::string graph = make_graph();
  EXPECT_THAT(done({"shell", graph}, {".branch list\n", {}, {}}), HasSubstr("main"));
  done({"branch", "create", graph, "list"});
  EXPECT_EQ(done({"shell", graph}, {".branch list\n", {}, {}}), "");
}

TEST_F(ShellProgram, CommandsGetNeitherItsInputNorItsConfirmation) {
  const std::string graph = make_graph();
  done({"branch", "create", graph, "dev"});
  const auto status_of = [&](const std::string& line) {
    return braid({"shell", graph, "--yes", "--fence", "1:1"}, {line + "\n", {}, {}}).status;
  };
  EXPECT_EQ(status_of(".cleanup --keep 1"), 1);
  for (const char* line : {".load --data -", ".shell", ".verify other", ".show 'open",
                           ".mutate --branch dev -e 'delete Person where age = 1'"}) {
    EXPECT_EQ(status_of(line), 2) << line;
  }
}

TEST_F(ShellProgram, DoctorTellsWhatAGraphTakes) {
  const std::string graph = make_graph();
  const std::string report = done({"doctor", graph});
  EXPECT_EQ(member(report, "version"), "1");
  EXPECT_EQ(member(report, "branches"), "1");
  EXPECT_NE(member(report, "log_bytes"), "0");
  EXPECT_EQ(braid({"doctor", path("nothing")}).status, 3);
}

TEST_F(ShellProgram, CompletionsAreAScriptThatBashReads) {
  const std::string script = file("braid.bash", done({"completion", "bash"}));
  const std::string check = "bash -c 'source " + script +
                            "; COMP_WORDS=(braid load g --mode me); COMP_CWORD=4; _braid; "
                            "[[ ${COMPREPLY[*]} == merge ]]'";
  EXPECT_EQ(std::system(check.c_str()), 0);
  EXPECT_EQ(braid({"completion", "tcsh"}).status, 2);
}

TEST_F(ShellProgram, LimitsOfAQueryAreKeptAndNamed) {
  const std::string graph = make_graph();
  const std::string all = "query q() { match { $p: Person } return { $p.slug } }";
  const Ran rows = braid({"query", graph, "-e", all, "--limit-rows", "1"});
  EXPECT_EQ(rows.status, 5);
  EXPECT_THAT(rows.err, HasSubstr("query_rows"));
  EXPECT_THAT(done({"query", graph, "-e", all, "--explain"}), HasSubstr("scan $p: Person"));
  EXPECT_THAT(done({"query", graph, "-e", all, "--profile"}), HasSubstr("2 rows"));
}

}  // namespace
}  // namespace braid::cli_program
