// SPDX-License-Identifier: Apache-2.0
// What the commands say, and how they end, when something is wrong.
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "program.h"

namespace braid::cli_program {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::string kGood = "query q() { match { $p: Person { slug: \"ann\" } } return { $p.name } }";

class CliErrors : public Program {
 protected:
  /// Runs it for people and for programs: both end with `status` and name `code`, and neither
  /// prints a result.
  std::string fails(const Words& words, int status, const std::string& code,
                    const Surroundings& surroundings = {}) const {
    const Ran text = braid(words, surroundings);
    EXPECT_EQ(text.status, status) << testing::PrintToString(words) << "\n" << text.err;
    EXPECT_THAT(text.err, StartsWith("error[" + code + "]: "));
    EXPECT_EQ(text.out, "");

    Words with_json = words;
    with_json.emplace_back("--json");
    const Ran json = braid(with_json, surroundings);
    EXPECT_EQ(json.status, status) << json.err;
    EXPECT_THAT(json.err, StartsWith("{\"code\":\"" + code + "\",\"kind\":\""));
    EXPECT_EQ(json.err.find('\n'), json.err.size() - 1);
    return text.err;
  }
};

TEST_F(CliErrors, AWrongRequestIsOne) {
  const std::string graph = make_graph();
  const auto query = [&](const std::string& text) { return Words{"query", graph, "-e", text}; };

  fails(query("query q() { match { $p: Person } }"), 1, "parse_error");
  fails(query("query q() { match { $p: Person { slug: 1 } } return { $p } }"), 1, "type_error");
  fails(query("query q() { delete Person where search(name, \"a\") }"), 1, "unsupported");
  fails(query("query q($s: String) { match { $p: Person { slug: $s } } return { $p } }"), 1,
        "bad_request");
  fails({"query", graph, "-e", kGood, "--params", "{"}, 1, "parse_error");
  fails({"init", path("new"), "--schema", "-"}, 1, "parse_error", {"node {}", {}, {}});
  fails({"init", path("new"), "--schema", "-"}, 1, "type_error",
        {"node P { a: String a: String }", {}, {}});
  fails({"show", graph, "abc"}, 1, "bad_request");
  fails({"init", graph + "/objects", "--schema", path("s.pg")}, 1, "bad_request");
}

TEST_F(CliErrors, RowsThatBreakTheSchemaAreNotLoaded) {
  const std::string graph = make_graph();
  const auto load = [&](const std::string& rows, const std::string& code) {
    return fails({"load", graph, "--data", "-"}, 1, code, {rows, {}, {}});
  };
  const std::string before = done({"log", graph});

  load("{", "parse_error");
  load(R"({"type":"Person","data":{"slug":"x","name":7}})", "type_error");
  load(R"({"type":"Person","data":{"slug":"x","name":"X","nickname":"x"}})", "type_error");
  load(R"({"edge":"Knows","from":"ann","to":"nobody"})", "constraint_violation");

  EXPECT_EQ(done({"log", graph}), before);
}

TEST_F(CliErrors, ALoadErrorNamesFileAndLine) {
  const std::string graph = make_graph();
  const std::string rows = file("bad.jsonl",
                                "{\"type\":\"Note\",\"data\":{\"text\":\"a\"}}\n"
                                "{\"type\":\"Note\",\"data\":{\"text\":1}}\n");

  const std::string text = fails({"load", graph, "--data", rows}, 1, "type_error");

  EXPECT_THAT(text, HasSubstr("  file: " + rows + "\n"));
  EXPECT_EQ(member(text, "  line"), "2");
}

TEST_F(CliErrors, AnEmptyDirectoryIsNoData) {
  const std::string graph = make_graph();
  const std::string before = done({"log", graph});
  const std::string empty = folder() + "/empty";
  std::filesystem::create_directory(empty);
  EXPECT_THAT(fails({"load", graph, "--data", empty}, 3, "not_found"), HasSubstr(empty));
  EXPECT_EQ(done({"log", graph}), before);
}

TEST_F(CliErrors, DataThatTheUserMayNotReadIsNotLoaded) {
  using std::filesystem::perms;
  const std::string graph = make_graph();
  const std::string rows = file("secret.jsonl", R"({"type":"Note","data":{"text":"hi"}})");
  const std::string before = done({"log", graph});
  std::filesystem::permissions(rows, perms::none);
  if (std::ifstream(rows).good()) {
    // The superuser may read it: somebody else is asked, who may do all else.
    for (const auto& entry : std::filesystem::recursive_directory_iterator(graph)) {
      std::filesystem::permissions(entry.path(), perms::all);
    }
    for (const std::string& path : {folder(), graph}) {
      std::filesystem::permissions(path, perms::all);
    }
    const int probe = std::system("setpriv --reuid=65534 --regid=65534 --clear-groups true");
    if (probe != 0) GTEST_SKIP() << "nobody else is here";
    const std::string command = "setpriv --reuid=65534 --regid=65534 --clear-groups \"" +
                                std::string(std::getenv("BRAID_BINARY")) + "\" load \"" + graph +
                                "\" --data \"" + rows + "\" 2> \"" + path("err") + "\"";
    EXPECT_NE(std::system(command.c_str()), 0);
    EXPECT_THAT(read(path("err")), StartsWith("error[permission]: "));
    EXPECT_THAT(read(path("err")), HasSubstr(rows));
  } else {
    EXPECT_THAT(fails({"load", graph, "--data", rows}, 1, "permission"), HasSubstr(rows));
  }
  EXPECT_EQ(done({"log", graph}), before);
}

TEST_F(CliErrors, AFaultInAQueryIsShownWithACaret) {
  const std::string graph = make_graph();
  const std::string query = file("q.gq",
                                 "query q() {\n"
                                 "  match { $p: Person { slug: \"ann\" } }\n"
                                 "  return { $p.nmae }\n"
                                 "}\n");

  EXPECT_EQ(fails({"query", graph, "--file", query}, 1, "type_error"),
            "error[type_error]: Person has no property nmae\n"
            " --> " +
                query +
                ":3:15\n"
                "  |\n"
                "3 |   return { $p.nmae }\n"
                "  |               ^~~~\n"
                "  code: T6\n"
                "hint: did you mean name?\n");
}

TEST_F(CliErrors, ARemedyIsAPartOfTheCommandLine) {
  const std::string graph = make_graph();
  const std::string by_slug =
      "query q($slug: String) { match { $p: Person { slug: $slug } } return { $p.name } }";
  const std::string insert = "insert Note { text: \"a\" }";

  EXPECT_THAT(fails({"query", graph, "-e", by_slug}, 1, "bad_request"),
              HasSubstr("hint: add --params '{\"slug\": …}'\n"));
  EXPECT_THAT(
      fails({"query", graph, "-e", by_slug, "--params", "{\"slgu\":\"ann\"}"}, 1, "bad_request"),
      HasSubstr("hint: did you mean slug?\n"));
  EXPECT_THAT(fails({"query", graph, "-e", insert}, 1, "bad_request"),
              HasSubstr("hint: use \"braid mutate …\"\n"));
  EXPECT_THAT(fails({"mutate", graph, "-e", kGood}, 1, "bad_request"),
              HasSubstr("hint: use \"braid query …\"\n"));
}

TEST_F(CliErrors, AStatementAloneHasNoName) {
  const std::string graph = make_graph();

  EXPECT_EQ(
      fails({"query", graph, "-e", "match { $p: Person } return { $p }", "other"}, 3, "not_found"),
      "error[not_found]: the text has no query other\n"
      "  query: other\n"
      "hint: a single statement has no name; omit NAME\n");
}

TEST_F(CliErrors, AnEdgeThatCannotBeInsertedIsShownWhereItsEndIsWritten) {
  const std::string graph = make_graph();
  const std::string insert = "insert Knows { from: \"ann\", to: \"zed\" }";

  EXPECT_EQ(fails({"mutate", graph, "-e", insert}, 1, "constraint_violation"),
            "error[constraint_violation]: there is no Person \"zed\" for the edge Knows to reach\n"
            " --> -e:1:33\n"
            "  |\n"
            "1 | insert Knows { from: \"ann\", to: \"zed\" }\n"
            "  |                                 ^~~~~\n"
            "  type: Knows\n"
            "  constraint: endpoint\n"
            "  field: to\n"
            "  value: zed\n");
}

TEST_F(CliErrors, AQueryOfAnEmptyGraphIsNotCalledMisspelt) {
  ASSERT_EQ(braid({"init", path("empty"), "--schemaless"}).status, 0);
  EXPECT_THAT(braid({"query", path("empty"), "-e", "MATCH (p:Person) RETURN p"}).err,
              HasSubstr("check that this branch has the data"));
}

TEST_F(CliErrors, AWrongCommandLineIsTwo) {
  EXPECT_THAT(fails({"blame", "g", "--node", "Person:ann"}, 2, "usage"),
              HasSubstr("write --node TYPE ID\n"));
  EXPECT_EQ(braid({}).status, 2);
  EXPECT_EQ(braid({"frobnicate"}).status, 2);
  fails({"load", "g"}, 2, "usage");
  fails({"log"}, 2, "usage");
  const std::string graph = make_graph();
  const std::string rows = path("d.jsonl");
  for (const char* wait : {"nan", "-1", "1e9", "0x1", ""}) {
    EXPECT_THAT(fails({"load", graph, "--data", rows, "--wait", wait}, 2, "usage"),
                HasSubstr("--wait"));
  }
  for (const char* limit : {"18446744073709551616", "-1", "1.5", ""}) {
    const std::string text = fails({"log", graph, "--limit", limit}, 2, "usage");
    EXPECT_THAT(text, HasSubstr("--limit"));
    EXPECT_LT(text.size(), 120U) << text;
  }
  EXPECT_THAT(fails({"query", graph, "-e", kGood, "--params", ""}, 2, "usage"),
              HasSubstr("--params"));
}

TEST_F(CliErrors, WhatIsNotThereIsThree) {
  const std::string graph = make_graph();

  fails({"log", path("nothing")}, 3, "not_found");
  fails({"load", path("nothing"), "--data", path("d.jsonl")}, 3, "not_found");
  fails({"load", graph, "--data", path("nothing.jsonl")}, 3, "not_found");
  fails({"query", graph, "--file", path("nothing.gq")}, 3, "not_found");
  fails({"query", graph, "-e", kGood, "other"}, 3, "not_found");
  fails({"show", graph, "01ARZ3NDEKTSV4RRFFQ69G5FAV"}, 3, "not_found");
  EXPECT_FALSE(std::filesystem::exists(path("nothing")));
}

TEST_F(CliErrors, AMisspeltBranchIsAnsweredWithASimilarOneInReadsAndWrites) {
  const std::string graph = make_graph();
  done({"branch", "create", graph, "draft"});
  const std::string insert = "insert Note { text: \"a\" }";

  for (const Words& words : {Words{"query", graph, "-e", kGood, "--branch", "drfat"},
                             Words{"log", graph, "--branch", "drfat"},
                             Words{"mutate", graph, "-e", insert, "--branch", "drfat"},
                             Words{"branch", "create", graph, "x", "--from", "drfat"},
                             Words{"branch", "delete", graph, "drfat", "--yes"}}) {
    EXPECT_EQ(fails(words, 3, "not_found"),
              "error[not_found]: there is no such branch\n"
              "  branch: drfat\n"
              "hint: did you mean draft?\n");
  }
  EXPECT_THAT(fails({"log", graph, "--branch", "nowhere"}, 3, "not_found"),
              HasSubstr("hint: \"braid branch list\" shows"));
}

TEST_F(CliErrors, AConflictIsFour) {
  const std::string graph = make_graph();
  const std::string head = member(done({"log", graph, "--format", "kv"}), "commit");
  const std::string note = "{\"type\":\"Note\",\"data\":{\"text\":\"a\"}}\n";
  done({"load", graph, "--data", "-", "--if-commit", head}, {note, {}, {}});

  EXPECT_THAT(fails({"init", graph, "--schema", path("s.pg")}, 4, "already_exists"),
              HasSubstr("hint: "));
  fails({"load", graph, "--data", path("d.jsonl")}, 4, "key_conflict");
  fails({"load", graph, "--data", path("d.jsonl"), "--key", "k1", "--purpose", "other", "--as",
         "bob"},
        4, "idempotency_conflict");
  fails({"load", graph, "--data", "-", "--if-commit", head}, 4, "precondition_failed",
        {note, {}, {}});
}

TEST_F(CliErrors, RemedyFitsWhatIsInTheWay) {
  const std::string graph = make_graph();
  ASSERT_TRUE(std::filesystem::create_directories(path("full/of")));
  const std::string told =
      fails({"init", path("full"), "--schema", path("s.pg")}, 4, "already_exists");
  EXPECT_THAT(told, HasSubstr("hint: choose an empty directory"));
  EXPECT_THAT(told, Not(HasSubstr("--if-not-exists")));  // there is no graph to leave as it is
  EXPECT_THAT(fails({"load", graph, "--data", "/dev/null"}, 1, "bad_request"),
              HasSubstr("standard input"));
}

// Each conflict of ids has a remedy of its own: merging helps where a row is there already, and
// nowhere else.
TEST_F(CliErrors, OnlyARowThatIsThereIsToBeMerged) {
  const std::string graph = make_graph();
  const auto load = [&](const std::string& rows) {
    return fails({"load", graph, "--data", "-"}, 4, "key_conflict", {rows, {}, {}});
  };
  const std::string ann = R"({"type":"Person","data":{"slug":"ann","name":"Ann"}})";
  const std::string eve = R"({"type":"Person","data":{"slug":"eve","name":"Eve"}})";

  // Repeating a load that way would add its edges once more.
  const std::string exists = load(ann);
  EXPECT_THAT(exists, HasSubstr("--mode merge"));
  EXPECT_THAT(exists, HasSubstr("edges that have no key"));
  EXPECT_THAT(exists, Not(HasSubstr("  row: ")));
  EXPECT_THAT(braid({"load", graph, "--data", "-", "--json"}, {ann, {}, {}}).err,
              HasSubstr("\"remedy\":\"\\\"--mode merge"));
  const std::string twice = load(eve + "\n" + eve);
  EXPECT_THAT(twice, HasSubstr("hint: give each row once"));
  EXPECT_THAT(twice, Not(HasSubstr("--mode merge")));
}

TEST_F(CliErrors, AHeldGraphIsFiveAndNamesItsHolder) {
  const std::string graph = make_graph();
  Background holder({"load", graph, "--data", "-"}, folder());

  const Ran ran = wait_until_held(graph, holder);

  EXPECT_EQ(ran.status, 5);
  EXPECT_THAT(ran.err, StartsWith("error[locked]: "));
  EXPECT_THAT(member(ran.err, "  holder"), HasSubstr("braid load"));
  EXPECT_EQ(holder.finish(""), 0);
  EXPECT_EQ(braid({"load", graph, "--data", path("nothing.jsonl"), "--wait", "0"}).status, 0);
}

TEST_F(CliErrors, ALimitIsFive) {
  const std::string graph = make_graph();

  fails({"query", graph, "--file", "-"}, 5, "resource_limit",
        {std::string((1U << 20U) + 1, ' '), {}, {}});
}

TEST_F(CliErrors, OutputThatCannotBeWrittenIsFive) {
  const std::string graph = make_graph();
  const Ran full = braid({"log", graph}, {"", {}, "/dev/full"});

  EXPECT_EQ(full.status, 5);
  EXPECT_THAT(full.err, StartsWith("error[no_space]: "));
}

TEST_F(CliErrors, OutputThatNobodyReadsIsFiveWithoutAWord) {
  const std::string graph = make_graph();
  const Surroundings unread = {"", {}, "", {}, true};
  for (const Words& words :
       {Words{"log", graph}, Words{"export", graph}, Words{"verify", graph, "--json"},
        Words{"query", graph, "-e", kGood, "--format", "arrow"}, Words{"load", "--help"}}) {
    const Ran ran = braid(words, unread);
    EXPECT_EQ(ran.status, 5) << testing::PrintToString(words);
    EXPECT_EQ(ran.err, "");
  }
}

// Who does not get the receipt must not send the change again without knowing.
TEST_F(CliErrors, AChangeWhoseReceiptIsLostSaysThatItIsThere) {
  const std::string graph = make_graph();
  const std::string note = file("n.jsonl", "{\"type\":\"Note\",\"data\":{\"text\":\"a\"}}\n");
  const Words load = {"load", graph, "--data", note};
  const Words mutate = {"mutate", graph, "-e", "query q() { insert Note { text: \"b\" } }"};
  const Surroundings full = {"", {}, "/dev/full"};
  const Surroundings unread = {"", {}, "", {}, true};
  const Surroundings closed = {"", {}, "", {1}};
  for (const Words& words : {load, mutate}) {
    for (const auto& [surroundings, status] :
         {std::pair(full, 5), std::pair(unread, 5), std::pair(closed, 6)}) {
      const Ran ran = braid(words, surroundings);
      EXPECT_EQ(ran.status, status) << ran.err;
      EXPECT_THAT(ran.err, HasSubstr("]: the change is committed; "));
    }
  }
  EXPECT_EQ(member(done({"log", graph, "--format", "kv"}), "version"), "7");
}

TEST_F(CliErrors, DamageIsSix) {
  const std::string graph = make_graph();
  // Inside the record of the first load, which the second one makes an acknowledged neighbour of.
  done({"load", graph, "--data", "-"}, {"{\"type\":\"Note\",\"data\":{\"text\":\"a\"}}\n", {}, {}});
  int damaged = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(graph + "/log")) {
    if (!entry.is_regular_file()) continue;
    std::string bytes = read(entry.path().string());
    const std::size_t at = bytes.find("B\u00f6b");
    if (at == std::string::npos) continue;
    bytes[at] = 'C';
    std::ofstream(entry.path(), std::ios::binary | std::ios::trunc) << bytes;
    ++damaged;
  }
  ASSERT_EQ(damaged, 1);

  const Ran verify = braid({"verify", graph});

  EXPECT_EQ(verify.status, 6);
  EXPECT_THAT(verify.out + verify.err, HasSubstr("error[corrupt]: "));
  EXPECT_EQ(braid({"verify", graph, "--json"}).status, 6);
}

TEST_F(CliErrors, VerifyListsEachDamagedPlaceOfALogThatCannotBeOpened) {
  const std::string graph = make_graph();
  for (int i = 0; i < 12; ++i) done({"mutate", graph, "-e", "insert Note { text: \"a\" }"});
  std::fstream log(graph + "/log/00000000000000000001.seg",
                   std::ios::binary | std::ios::in | std::ios::out);
  for (const int offset : {9'000, 30'000, 45'000}) log.seekp(offset).write("damage", 6);
  log.close();

  const Ran text = braid({"verify", graph});
  const Ran json = braid({"verify", graph, "--json"});

  EXPECT_EQ(text.status, 6);
  EXPECT_THAT(text.out, EndsWith("damaged: records 0, commits 0, rows 0, findings 3\n"));
  EXPECT_THAT(text.out, Not(HasSubstr("braid verify")));
  EXPECT_EQ(json.status, 6);
  EXPECT_THAT(json.out, StartsWith("{\"status\":\"damaged\","));
  for (const char* const offset : {"8192", "28672", "40960"}) {
    EXPECT_THAT(text.out, HasSubstr(std::string("\n  offset: ") + offset + "\n"));
    EXPECT_THAT(json.out, HasSubstr(std::string("\"offset\":\"") + offset + "\""));
  }
  EXPECT_THAT(braid({"export", graph}).err, HasSubstr("\"braid verify\" to list the damage"));
}

TEST_F(CliErrors, MessagesAreNeverColouredOffATerminal) {
  EXPECT_EQ(braid({"log", path("nothing")}).err.find('\x1b'), std::string::npos);
  EXPECT_EQ(braid({"log", path("no\x1b[31m")}).err.find('\x1b'), std::string::npos);
}

}  // namespace
}  // namespace braid::cli_program
