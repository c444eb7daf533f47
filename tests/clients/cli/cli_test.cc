// SPDX-License-Identifier: Apache-2.0
// What the commands print when all is well.
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "program.h"

namespace braid::cli_program {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

using CliProgram = Program;

const std::string kAnn =
    "query ann() { match { $p: Person { slug: \"ann\" } } return { $p.name, $p.age as age } }";
const std::string kPerson =
    "query person($slug: String) { match { $p: Person { slug: $slug } } return { $p } }";

const std::string kNote = "{\"type\":\"Note\",\"data\":{\"text\":\"hi\"}}\n";

TEST_F(CliProgram, InitPrintsTheEmptyGraph) {
  const std::string schema = file("s.pg", "node P { k: String @key }");

  EXPECT_EQ(masked(done({"init", path("g"), "--schema", schema})),
            "graph: " + path("g") + "\ncommit: null\nversion: 0\n");
  EXPECT_EQ(masked(done({"init", path("h"), "--schema", "-", "--json"}, {read(schema), {}, {}})),
            "{\"graph\":\"" + path("h") + "\",\"commit\":null,\"version\":0}\n");
}

TEST_F(CliProgram, InitWarnsOfWhatHasNoEffectInASchema) {
  const std::string schema = file("s.pg", "node P { slug: String @kye }");

  const Ran ran = braid({"init", path("g"), "--schema", schema});

  EXPECT_EQ(ran.status, 0);
  EXPECT_THAT(ran.err, HasSubstr("warning[L203]"));
  EXPECT_THAT(ran.err, HasSubstr(":1:23"));
}

TEST_F(CliProgram, ChangeWithoutEffectSaysSo) {
  const std::string graph = make_graph();

  for (const char* const change : {"update Person set { name: \"x\" } where slug = \"nobody\"",
                                   "update Person set { name: \"Ann\" } where slug = \"ann\""}) {
    const Ran ran = braid({"mutate", graph, "-e", std::string("query q() { ") + change + " }"});

    EXPECT_EQ(ran.status, 0);
    EXPECT_THAT(ran.out, HasSubstr("commit: null"));
    EXPECT_EQ(ran.err, "nothing changed: no row matched, or all already had these values\n");
  }
}

TEST_F(CliProgram, InitIfNotExistsLeavesTheGraphAlone) {
  const std::string graph = make_graph();
  const std::string before = done({"log", graph, "--json"});

  done({"init", graph, "--schema", path("s.pg"), "--if-not-exists"});

  EXPECT_EQ(done({"log", graph, "--json"}), before);
}

TEST_F(CliProgram, LoadPrintsItsReceipt) {
  const std::string graph = make_graph();
  const std::string rows =
      "{\"type\":\"Person\",\"data\":{\"slug\":\"ann\",\"name\":\"Anne\"}}\n" + kNote;

  const std::string text =
      done({"load", graph, "--data", "-", "--mode", "merge", "--key", "k2"}, {rows, {}, {}});

  EXPECT_EQ(member(text, "version"), "2");
  EXPECT_EQ(member(text, "nodes_inserted"), "1");
  EXPECT_EQ(member(text, "nodes_updated"), "1");
  EXPECT_EQ(member(text, "edges_inserted"), "0");
  EXPECT_EQ(member(text, "edges_updated"), "0");
  EXPECT_EQ(member(text, "key"), "k2");
  EXPECT_EQ(member(text, "replayed"), "false");
  EXPECT_EQ(masked(member(text, "commit")), "ID");
  EXPECT_EQ(masked(member(text, "key_valid_until")), "TIME");
}

TEST_F(CliProgram, ProgressIsShownOnTerminalsOnly) {
  const std::string graph = make_graph();

  const Ran ran = braid({"load", graph, "--data", "-"}, {kNote, {}, {}});

  EXPECT_EQ(ran.status, 0);
  EXPECT_EQ(ran.err, "");
}

TEST_F(CliProgram, LoadReplacesWholeTypes) {
  const std::string graph = make_graph();
  done({"load", graph, "--data", "-"}, {kNote, {}, {}});
  const std::string other = "{\"type\":\"Note\",\"data\":{\"text\":\"ho\"}}\n";

  const Words load = {"load", graph, "--data", "-", "--mode", "overwrite"};
  EXPECT_THAT(braid(load, {other, {}, {}}).err, StartsWith("error[confirmation_required]: "));

  Words meant = load;
  meant.emplace_back("--yes");
  const std::string receipt = done(meant, {other, {}, {}});

  EXPECT_EQ(member(receipt, "nodes_inserted"), "1");
  const std::string notes = done({"export", graph, "--type", "Note"});
  EXPECT_THAT(notes, HasSubstr("\"ho\""));
  EXPECT_EQ(notes.find("\"hi\""), std::string::npos);
}

TEST_F(CliProgram, MutationsPrintTheirReceipt) {
  const std::string graph = make_graph();
  const Words forget = {"mutate", graph, "-e", "query q() { delete Person }", "--key", "k"};

  EXPECT_EQ(braid(forget).status, 1);
  Words meant = forget;
  meant.emplace_back("--yes");
  EXPECT_EQ(member(done(meant), "nodes_deleted"), "2");
  EXPECT_EQ(done({"export", graph, "--type", "Person"}), "");
  EXPECT_EQ(member(done(forget), "replayed"), "true");  // as after a yes at the terminal
}

TEST_F(CliProgram, BranchesAreMadeReadAndDeleted) {
  const std::string graph = make_graph();
  const std::string first = member(done({"branch", "list", graph, "--format", "kv"}), "commit");

  EXPECT_EQ(member(done({"branch", "create", graph, "dev"}), "commit"), first);
  done({"load", graph, "--data", "-", "--branch", "dev"}, {kNote, {}, {}});

  EXPECT_EQ(done({"export", graph, "--type", "Note"}), "");
  EXPECT_THAT(done({"export", graph, "--type", "Note", "--branch", "dev"}), HasSubstr("\"hi\""));
  const std::string head =
      member(done({"branch", "create", graph, "x", "--from", "dev"}), "commit");
  EXPECT_THAT(done({"export", graph, "--type", "Note", "--at", head}), HasSubstr("\"hi\""));
  EXPECT_EQ(done({"export", graph, "--type", "Note", "--at", first}), "");
  EXPECT_EQ(done({"export", graph, "--at", "2001-01-01"}), "");

  done({"load", graph, "--data", "-", "--branch", "y", "--from", first}, {kNote, {}, {}});
  EXPECT_THAT(done({"export", graph, "--type", "Note", "--branch", "y"}), HasSubstr("\"hi\""));

  EXPECT_EQ(braid({"branch", "delete", graph, "dev"}).status, 1);
  const Words remove = {"branch", "delete", graph, "dev", "--yes", "--key", "gone"};
  EXPECT_EQ(member(done(remove), "deleted"), "dev");
  EXPECT_EQ(member(done(remove), "replayed"), "true");
  EXPECT_EQ(braid({"log", graph, "--branch", "dev"}).status, 3);
}

TEST_F(CliProgram, LoadWithAKnownKeyPrintsTheStoredReceipt) {
  const std::string graph = make_graph();
  const Words again = {"load", graph,  "--data", path("d.jsonl"), "--key",
                       "k1",   "--as", "bob",    "--json"};

  const std::string first = done(again);
  const std::string second = done(again);

  EXPECT_EQ(first, second);
  EXPECT_THAT(
      first,
      HasSubstr("\"nodes_inserted\":2,\"nodes_updated\":0,\"edges_inserted\":1,"
                "\"edges_updated\":0,\"nodes_deleted\":0,\"edges_deleted\":0,\"key\":\"k1\""));
  EXPECT_THAT(first, HasSubstr("\"replayed\":true}\n"));
}

TEST_F(CliProgram, ALoadThatKeepsNoKeyPrintsNoEndOfIt) {
  const std::string graph = make_graph();
  const std::string rows = "{\"type\":\"Person\",\"data\":{\"slug\":\"ann\",\"name\":\"Ann\"}}\n";
  const Words merge = {"load", graph, "--data", "-", "--mode", "merge"};
  const auto with = [&](const Words& more) {
    Words words = merge;
    words.insert(words.end(), more.begin(), more.end());
    const Ran ran = braid(words, {rows, {}, {}});
    EXPECT_EQ(ran.status, 0) << ran.err;
    return ran.out;
  };

  // The first load without a change records its finder. Of the next ones, nothing is kept.
  with({});
  const std::string json = with({"--json"});
  EXPECT_THAT(json, StartsWith("{\"commit\":null,"));
  EXPECT_EQ(json.find("key_valid_until"), std::string::npos) << json;
  EXPECT_EQ(with({}).find("key_valid_until"), std::string::npos);

  // The receipt of a key is kept, also of one for nothing.
  const std::string keyed = with({"--key", "k9"});
  EXPECT_EQ(member(keyed, "commit"), "null");
  EXPECT_EQ(masked(member(keyed, "key_valid_until")), "TIME");
  EXPECT_EQ(keyed.find("1970"), std::string::npos);
}

TEST_F(CliProgram, QueryPrintsEveryFormat) {
  const std::string graph = make_graph();
  const auto printed = [&](const std::string& format) {
    return done({"query", graph, "-e", kAnn, "--format", format});
  };

  EXPECT_EQ(printed("table"),
            " p.name |              age\n"
            "--------+------------------\n"
            " Ann    | 9007199254740993\n");
  EXPECT_EQ(printed("kv"), "p.name: Ann\nage: 9007199254740993\n");
  EXPECT_EQ(printed("csv"), "p.name,age\r\nAnn,9007199254740993\r\n");
  EXPECT_EQ(printed("jsonl"), "{\"p.name\":\"Ann\",\"age\":9007199254740993}\n");
  EXPECT_EQ(
      printed("json"),
      "{\"columns\":[\"p.name\",\"age\"],\"rows\":[{\"p.name\":\"Ann\",\"age\":9007199254740993}]}"
      "\n");
  EXPECT_EQ(done({"query", graph, "-e", kAnn, "--json", "--json-safe-integers"}),
            "{\"columns\":[\"p.name\",\"age\"],\"rows\":[{\"p.name\":\"Ann\",\"age\":"
            "\"9007199254740993\"}]}\n");
}

TEST_F(CliProgram, AWholeNodeHasItsIdAndItsNulls) {
  const std::string graph = make_graph();
  const std::string queries = file("q.gq", kAnn + "\n" + kPerson);
  const Words words = {
      "query", graph, "--file", queries, "person", "--params", "{\"slug\":\"bob\"}"};
  const auto printed = [&](const std::string& format) {
    Words all = words;
    all.insert(all.end(), {"--format", format});
    return done(all);
  };

  EXPECT_EQ(printed("jsonl"),
            "{\"p\":{\"@id\":\"bob\",\"slug\":\"bob\",\"name\":\"B\u00f6b \\\"B\\\", "
            "jr\\n\\u001b[31m\",\"age\":null,\"tags\":null}}\n");
  EXPECT_EQ(printed("kv"),
            "p.@id: bob\np.slug: bob\np.name: B\u00f6b \"B\", jr\\n\\u001b[31m\np.age: null\n"
            "p.tags: null\n");
}

TEST_F(CliProgram, ANodeThatIsNotThereIsNoRow) {
  const std::string graph = make_graph();
  const std::string parameters = file("p.json", "{\"slug\": \"nobody\"}");
  const Words words = {"query", graph, "-e", kPerson, "--params-file", parameters, "--format"};
  const auto printed = [&](const std::string& format) {
    Words all = words;
    all.push_back(format);
    return done(all);
  };

  EXPECT_EQ(printed("table"), " p\n---\n");
  EXPECT_EQ(printed("kv"), "");
  EXPECT_EQ(printed("csv"), "p\r\n");
  EXPECT_EQ(printed("jsonl"), "");
  EXPECT_EQ(printed("json"), "{\"columns\":[\"p\"],\"rows\":[]}\n");
}

TEST_F(CliProgram, LogListsCommitsNewestFirst) {
  const std::string graph = make_graph();
  done({"load", graph, "--data", "-", "--as", "eve", "--purpose", "talk"}, {kNote, {}, {}});

  const std::string text = masked(done({"log", graph}));
  EXPECT_THAT(text, StartsWith(" commit "));
  const std::size_t newest = text.find("| eve   | Note +1\n");
  EXPECT_LT(newest, text.find("| bob   | Person +2, Knows +1\n"));

  const std::string json = masked(done({"log", graph, "--json", "--limit", "1"}));
  EXPECT_THAT(json, StartsWith("{\"columns\":[\"commit\",\"parents\",\"version\","));
  EXPECT_THAT(json, HasSubstr("\"rows\":[{\"commit\":\"ID\",\"parents\":[\"ID\"],\"version\":2,"));
  EXPECT_THAT(json, HasSubstr("\"branch\":\"main\",\"surface\":\"load\",\"actor\":\"eve\","
                              "\"principal\":\"principal:sha256:HASH\",\"purpose\":\"talk\","
                              "\"key\":\"ID\",\"authored\":\"TIME\",\"committed\":\"TIME\","));
  EXPECT_THAT(json, HasSubstr("\"changes\":[{\"type\":\"Note\",\"inserted\":1,\"updated\":0,"
                              "\"deleted\":0}],\"sources\":[\"standard input\"],"
                              "\"author\":null}]}\n"));
  EXPECT_EQ(json.find("k1"), std::string::npos);
}

TEST_F(CliProgram, ShowSaysWhatAnUpdateAndADeleteChanged) {
  const std::string graph = make_graph();
  const auto shown = [&](const std::string& change, const Words& more) {
    const std::string receipt = done({"mutate", graph, "-e", change});
    Words words = {"show", graph, member(receipt, "commit")};
    words.insert(words.end(), more.begin(), more.end());
    return done(words);
  };

  EXPECT_THAT(
      shown("update Person set { name: \"Anna\", age: null } where slug = \"ann\"", {}),
      HasSubstr("\n~ Person ann name: \"Ann\" -> \"Anna\", age: 9007199254740993 -> null\n"));
  EXPECT_THAT(shown("update Person set { age: 3 } where slug = \"ann\"", {"--json"}),
              HasSubstr("\"data\":{\"slug\":\"ann\",\"name\":\"Anna\",\"age\":3,\"tags\":[\"x\","
                        "\"y\"]},\"before\":{\"age\":null}}"));
  EXPECT_THAT(shown("delete Person where slug = \"ann\"", {}),
              HasSubstr("\n- Person ann {\"slug\":\"ann\",\"name\":\"Anna\",\"age\":3,"));
}

TEST_F(CliProgram, DamagedStateIsMadeAgainByWhoeverMeetsIt) {
  const std::string graph = make_graph();
  std::string rows;
  for (int i = 0; i < 2'000; ++i) {  // too few for an early flush
    const std::string slug = "p" + std::to_string(i);
    rows += R"({"type":"Person","data":{"slug":")" + slug + R"(","name":"P"}})" + "\n";
  }
  done({"load", graph, "--data", "-"}, {rows, {}, {}});
  const Words count = {"query", graph, "--format",
                       "csv",   "-e",  "match { $p: Person } return { count($p) as n }"};
  const Words change = {"mutate", graph, "-e", "delete Person where name = \"nobody\""};
  const std::string whole = path("whole");
  namespace fs = std::filesystem;
  fs::copy(graph, whole, fs::copy_options::recursive);
  int met = 0;
  for (const auto& entry : fs::directory_iterator(whole + "/state")) {
    if (entry.path().extension() != ".sst") continue;
    std::string bytes = read(entry.path());
    for (std::size_t part = 1; part < 6; ++part) {
      const std::size_t at = bytes.size() * part / 6;
      bytes[at] = static_cast<char>(bytes[at] ^ 0x10);
      for (const Words& command : {count, change}) {
        fs::remove_all(graph);
        fs::copy(whole, graph, fs::copy_options::recursive);
        std::ofstream(graph + "/state/" + entry.path().filename().string()) << bytes;
        const Ran ran = braid(command);
        ASSERT_EQ(ran.status, 0) << entry.path() << " " << at << " " << ran.err;
        if (ran.err.starts_with("note: ")) ++met;
        const Ran again = braid(count);
        EXPECT_EQ(again.out, "n\r\n2002\r\n");
        EXPECT_EQ(again.err, "");
      }
      bytes[at] = static_cast<char>(bytes[at] ^ 0x10);
    }
  }
  EXPECT_GT(met, 0);
}

TEST_F(CliProgram, ShowListsTheRowsOfACommit) {
  const std::string graph = make_graph();
  const std::string commit = member(done({"log", graph, "--format", "kv"}), "commit");

  const std::string text = masked(done({"show", graph, commit}));
  EXPECT_THAT(text, StartsWith("commit: ID\nparents: []\nversion: 1\n"));
  EXPECT_THAT(text, HasSubstr("\nchanges: Person +2, Knows +1\nsources: d.jsonl\n\n"));
  EXPECT_THAT(text, HasSubstr("\n+ Person ann {\"slug\":\"ann\",\"name\":\"Ann\","
                              "\"age\":9007199254740993,\"tags\":[\"x\",\"y\"]}\n"));
  EXPECT_THAT(text, HasSubstr("\n+ Knows ID ann -> bob {\"since\":\"2020-01-02\"}\n"));

  const std::string json = masked(done({"show", graph, commit, "--json"}));
  EXPECT_THAT(json, HasSubstr("{\"change\":\"inserted\",\"edge\":\"Knows\",\"id\":\"ID\",\"from\":"
                              "\"ann\",\"to\":\"bob\",\"data\":{\"since\":\"2020-01-02\"}}"));
}

TEST_F(CliProgram, VerifyFindsNothingInAGoodGraph) {
  const std::string graph = make_graph();

  EXPECT_THAT(done({"verify", graph}), StartsWith("ok: records "));
  const std::string json = done({"verify", graph, "--json"});
  EXPECT_THAT(json, StartsWith("{\"status\":\"ok\",\"records\":"));
  EXPECT_THAT(json, HasSubstr("\"commits\":1,\"rows\":3,\"findings\":[],"
                              "\"findings_truncated\":false}\n"));
}

TEST_F(CliProgram, NamesThatNobodySignedWithAreNotShown) {
  const std::string graph = make_graph();
  ASSERT_EQ(
      braid({"mutate", graph, "--as", "ada", "-e", "insert Person { slug: \"z\", name: \"Z\" }"})
          .status,
      0);
  EXPECT_EQ(member(done({"log", graph, "--json"}), "actor"), "ada");
  for (const auto& entry : std::filesystem::directory_iterator(graph + "/names")) {
    std::ofstream(entry.path()) << "mallory";
  }
  EXPECT_EQ(member(done({"log", graph, "--json"}), "actor"), "");
}

TEST_F(CliProgram, VerifySaysWhichNameIsWrongAndThatThereAreMore) {
  const std::string graph = make_graph();
  constexpr std::size_t kMore = 150;
  for (std::size_t i = 0; i < kMore; ++i) {
    std::ofstream(graph + "/names/stray-" + std::to_string(i)) << "x";
  }

  const Ran text = braid({"verify", graph});
  EXPECT_EQ(text.status, 6);
  EXPECT_THAT(text.out, HasSubstr("  file: names/stray-"));
  EXPECT_THAT(text.out, testing::EndsWith("findings 100 and more\n"));
  const Ran json = braid({"verify", graph, "--json"});
  EXPECT_EQ(json.status, 6);
  EXPECT_THAT(json.out, testing::EndsWith(",\"findings_truncated\":true}\n"));
}

TEST_F(CliProgram, ExportPrintsWhatLoadCanRead) {
  const std::string graph = make_graph();
  const std::string rows = done({"export", graph});
  const std::string schema = file("again.pg", done({"schema", "show", graph}));
  const std::string again = path("again");
  done({"init", again, "--schema", schema});
  done({"load", again, "--data", "-"}, {rows, {}, {}});

  EXPECT_THAT(rows, HasSubstr("{\"type\":\"Person\",\"data\":{\"slug\":\"ann\""));
  EXPECT_EQ(done({"export", again}), rows);
  EXPECT_EQ(done({"export", again, "--type", "Person"}), rows.substr(0, rows.find("{\"edge\"")));
}

TEST_F(CliProgram, OptimizeAndCleanupSayWhatTheyDidAndChangeNoRow) {
  const std::string graph = make_graph();
  const std::string rows = done({"export", graph});

  // The fixture's graph has nodes of one type and edges of one type.
  EXPECT_EQ(done({"optimize", graph, "--json"}),
            "{\"tables_folded\":2,\"fragments_before\":0,\"fragments_after\":2}\n");
  EXPECT_EQ(done({"cleanup", graph}),
            "tables_cleaned: 0\nentries_erased: 0\nfiles_removed: 0\nbytes_removed: 0\n");
  const Ran unconfirmed = braid({"cleanup", graph, "--keep", "1"});
  EXPECT_EQ(unconfirmed.status, 1);
  EXPECT_THAT(unconfirmed.err, HasSubstr("confirmation_required"));
  EXPECT_THAT(done({"cleanup", graph, "--keep", "1", "--yes"}), StartsWith("tables_cleaned: 2\n"));

  EXPECT_EQ(done({"export", graph}), rows);
  EXPECT_THAT(done({"verify", graph}), StartsWith("ok: records "));
}

TEST_F(CliProgram, ConditionsOfAChangeHoldFromProcessToProcess) {
  const std::string graph = make_graph();
  const auto load = [&](const Words& conditions) {
    Words words = {"load", graph, "--data", "-"};
    words.insert(words.end(), conditions.begin(), conditions.end());
    return braid(words, {kNote, {}, {}});
  };

  EXPECT_THAT(load({"--if-version", "0"}).err, StartsWith("error[stale_version]"));
  EXPECT_EQ(load({"--if-version", "1", "--fence", "1:10"}).status, 0);
  EXPECT_THAT(load({"--fence", "1:9"}).err, StartsWith("error[stale_fence]"));
  EXPECT_EQ(load({}).status, 4);
  for (const char* const wrong :
       {"", "1", "0:1", "1:", "1:2:3", "1:-2", "1:18446744073709551616"}) {
    EXPECT_EQ(load({"--fence", wrong}).status, 2) << wrong;
  }
  EXPECT_EQ(load({"--if-version", ""}).status, 2);
}

TEST_F(CliProgram, ACheckpointIsNamedAndVerified) {
  const std::string graph = make_graph();
  const std::string position = member(done({"optimize", graph, "--checkpoint"}), "checkpoint");
  done({"verify", graph});

  ASSERT_TRUE(std::filesystem::remove(graph + "/checkpoints/" + position + "/CURRENT"));

  EXPECT_EQ(braid({"verify", graph}).status, 6);
}

TEST_F(CliProgram, ExportUpToAPositionLeavesOutWhatCameLater) {
  const std::string graph = make_graph();
  const std::string before = done({"export", graph});
  done({"load", graph, "--data", "-"}, {kNote, {}, {}});

  EXPECT_EQ(done({"export", graph, "--up-to", "2"}), before);
}

TEST_F(CliProgram, SchemaShowPrintsWhatInitCanRead) {
  const std::string graph = make_graph();

  const std::string schema = done({"schema", "show", graph});

  EXPECT_THAT(schema, StartsWith("node Person {\n  slug: String @key\n"));
  done({"init", path("again"), "--schema", "-"}, {schema, {}, {}});
  EXPECT_EQ(done({"schema", "show", path("again")}), schema);
  EXPECT_EQ(done({"lint", "--schema", "-"}, {schema, {}, {}}), "ok\n");
}

TEST_F(CliProgram, TheGraphMayComeFromAnOptionOrTheEnvironment) {
  const std::string graph = make_graph();
  const Surroundings named = {"", {"BRAID_GRAPH=" + graph}, ""};
  const std::string expected = done({"log", graph});

  EXPECT_EQ(done({"log", "--graph", graph}), expected);
  EXPECT_EQ(done({"log"}, named), expected);
  EXPECT_EQ(done({"query", "ann", "-e", kAnn, "--format", "csv"}, named),
            "p.name,age\r\nAnn,9007199254740993\r\n");
  EXPECT_EQ(done({"log", "g.braid"}), expected);
}

// Without claim_closed_streams() a file of the graph would become the standard output. What was to
// be printed is lost: that is an error, whatever else was done.
TEST_F(CliProgram, WithClosedStreamsNothingIsWrittenIntoTheGraph) {
  const std::string graph = make_graph();
  const std::string note = file("n.jsonl", kNote);
  for (int mask = 1; mask < 8; ++mask) {
    SCOPED_TRACE(mask);
    Surroundings surroundings;
    for (int descriptor = 0; descriptor < 3; ++descriptor) {
      if ((mask & 1 << descriptor) != 0) surroundings.closed.push_back(descriptor);
    }

    const int status = (mask & 1 << 1) != 0 ? 6 : 0;
    EXPECT_EQ(braid({"load", graph, "--data", note}, surroundings).status, status);
    EXPECT_EQ(braid({"load", graph, "--data", path("d.jsonl")}, surroundings).status, 4);
    EXPECT_EQ(braid({"log", graph}, surroundings).status, status);
    EXPECT_EQ(braid({"verify", graph}, surroundings).status, status);
  }

  EXPECT_EQ(member(done({"log", graph, "--format", "kv"}), "version"), "8");
  EXPECT_THAT(done({"verify", graph}), StartsWith("ok: "));
  for (const auto& entry : std::filesystem::recursive_directory_iterator(graph)) {
    if (entry.is_directory()) continue;
    const std::string bytes = read(entry.path());
    for (const char* printed : {"nodes_inserted", "error[", "ok: records", "committed"}) {
      EXPECT_EQ(bytes.find(printed), std::string::npos) << entry.path() << " has " << printed;
    }
  }
}

TEST_F(CliProgram, ReadersGoOnBesideAWriter) {
  const std::string graph = make_graph();
  Background writer({"load", graph, "--data", "-"}, folder());
  wait_until_held(graph, writer);

  EXPECT_EQ(done({"query", graph, "-e", kAnn, "--format", "csv"}),
            "p.name,age\r\nAnn,9007199254740993\r\n");
  EXPECT_THAT(done({"verify", graph}), StartsWith("ok: "));

  EXPECT_EQ(writer.finish("{\"type\":\"Note\",\"data\":{\"text\":\"late\"}}\n"), 0);
  EXPECT_EQ(member(done({"log", graph, "--format", "kv"}), "version"), "2");
}

}  // namespace
}  // namespace braid::cli_program
