// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/arguments.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "clients/cli/groups.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/words.h"

namespace braid::cli {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

using Words = std::vector<std::string>;

const Surroundings kPlain{std::nullopt, "ann"};
const Surroundings kWithGraph{"env.braid", "ann"};

/// Commands with shapes that the program's own commands do not have.
const Commands& sample_commands() {
  static const Commands kSamples = [] {
    const auto run = [](ops::Call&) -> Status { return Unit{}; };
    const Field key{.name = "key", .help = "The key", .is_required = true, .is_positional = true};
    const Field value{.name = "value",
                      .help = "The value",
                      .check = nullptr,
                      .is_required = true,
                      .is_positional = true};
    const Field rest{.name = "command",
                     .help = "The program",
                     .is_required = true,
                     .repeats = true,
                     .is_positional = true};
    return Commands{{.name = "map"},
                    {.name = "map put", .fields = ops::fields(ops::kGraph, key, value), .run = run},
                    {.name = "spawn", .fields = ops::fields(ops::kGraph, rest), .run = run}};
  }();
  return kSamples;
}

Arguments parsed(const Words& words, const Surroundings& surroundings = kPlain,
                 const Commands& commands = all_commands()) {
  const auto result = parse_arguments(commands, words, surroundings);
  if (const auto* usage = std::get_if<Usage>(&result)) {
    ADD_FAILURE() << testing::PrintToString(words) << "\n" << usage->text;
    return Arguments(commands.front());
  }
  return std::get<Arguments>(result);
}

Usage refused(const Words& words, const Surroundings& surroundings = kPlain,
              const Commands& commands = all_commands()) {
  const auto result = parse_arguments(commands, words, surroundings);
  EXPECT_TRUE(std::holds_alternative<Usage>(result)) << testing::PrintToString(words);
  return std::holds_alternative<Usage>(result) ? std::get<Usage>(result) : Usage{};
}

/// The value of an option, or the default that the command declares for it.
std::string value_of(const Arguments& arguments, std::string_view name) {
  const Field* const option = arguments.operation().find_spelled(name);
  return option == nullptr ? "undeclared" : arguments.text(*option);
}

TEST(CliArguments, InitTakesASchema) {
  const Arguments init = parsed({"init", "g", "--schema", "s.pg"});
  EXPECT_EQ(init.operation().name, "init");
  EXPECT_EQ(ops::graph_of(init), "g");
  EXPECT_EQ(value_of(init, "--schema"), "s.pg");
  EXPECT_FALSE(init.has({"if_not_exists"}));
  EXPECT_EQ(init.text(ops::kActor), "ann");
  EXPECT_EQ(ops::milliseconds_of(init, ops::kWait), 10'000U);
  EXPECT_FALSE(ops::wants_json(init));

  const Arguments more = parsed(
      {"init", "--schema", "-", "g", "--if-not-exists", "--as", "bob", "--wait", "0.5", "--json"});
  EXPECT_TRUE(more.has({"if_not_exists"}));
  EXPECT_EQ(more.text(ops::kActor), "bob");
  EXPECT_EQ(ops::milliseconds_of(more, ops::kWait), 500U);
  EXPECT_TRUE(ops::wants_json(more));
  EXPECT_EQ(ops::milliseconds_of(parsed({"optimize", "g", "--wait", "86400"}), ops::kWait),
            86'400'000U);
}

TEST(CliArguments, LoadTakesFilesOneByOne) {
  const Arguments load = parsed({"load", "--data", "a.jsonl", "g", "--data", "-"});
  EXPECT_EQ(ops::graph_of(load), "g");
  EXPECT_THAT(load.texts({"data"}), ElementsAre("a.jsonl", "-"));
  EXPECT_EQ(value_of(load, "--mode"), "append");
  EXPECT_EQ(ops::memory_of(value_of(load, "--memory")), std::uint64_t{1} << 30);
  EXPECT_FALSE(load.has(ops::kYes));

  const Arguments more = parsed({"load", "g", "--data", "rows.jsonl.gz", "--mode", "overwrite",
                                 "--yes", "--branch", "dev", "--from", "main", "--memory", "512M"});
  EXPECT_EQ(value_of(more, "--mode"), "overwrite");
  EXPECT_EQ(value_of(more, "--from"), "main");
  EXPECT_EQ(ops::memory_of(value_of(more, "--memory")), std::uint64_t{512} << 20);
  EXPECT_TRUE(more.has(ops::kYes));
  EXPECT_FALSE(parsed({"load", "g", "--data", "a", "--yes=false"}).has(ops::kYes));
}

TEST(CliArguments, WriteOptionsAreConverted) {
  const WriteOptions plain = ops::write_options_of(parsed({"load", "g", "--data", "a"}));
  EXPECT_EQ(plain.branch, "main");
  EXPECT_EQ(plain.actor, "ann");
  EXPECT_FALSE(plain.if_commit || plain.if_version || plain.fence);

  const WriteOptions all = ops::write_options_of(
      parsed({"load", "g", "--data", "a", "--key", "k", "--if-commit", "01ARZ3NDEKTSV4RRFFQ69G5FAV",
              "--purpose", "why", "--if-version", "0", "--fence", "2:17", "--branch", "dev"}));
  EXPECT_EQ(all.key, "k");
  EXPECT_EQ(all.if_commit->to_string(), "01ARZ3NDEKTSV4RRFFQ69G5FAV");
  EXPECT_EQ(all.purpose, "why");
  EXPECT_EQ(all.if_version, Version{0});
  EXPECT_EQ(all.fence->token, 17U);
  EXPECT_EQ(all.branch, "dev");
}

TEST(CliArguments, BranchesAreNamedBehindTheGraph) {
  const Arguments create = parsed({"branch", "create", "g", "dev", "--from", "fix", "--key", "k"});
  EXPECT_EQ(create.operation().name, "branch create");
  EXPECT_EQ(ops::graph_of(create), "g");
  EXPECT_EQ(value_of(create, "NAME"), "dev");
  EXPECT_EQ(value_of(create, "--from"), "fix");
  EXPECT_EQ(value_of(parsed({"branch", "create", "dev"}, kWithGraph), "NAME"), "dev");
  EXPECT_EQ(value_of(parsed({"branch", "create", "g", "list"}), "NAME"), "list");
  EXPECT_EQ(parsed({"branch", "delete", "g", "dev", "--yes"}).operation().name, "branch delete");
  EXPECT_EQ(ops::format_of(parsed({"branch", "list", "g", "--json"})), ops::Format::json);
  refused({"branch", "create", "g"});
  refused({"branch", "g"});
}

TEST(CliArguments, RecoveriesAreListedInAnyFormat) {
  const Arguments list = parsed({"recovery", "list", "g", "--format", "csv"});
  EXPECT_EQ(ops::graph_of(list), "g");
  EXPECT_EQ(ops::format_of(list), ops::Format::csv);
  refused({"recovery", "g"});
}

TEST(CliArguments, ThePastIsACommitOrATime) {
  const auto words = [](const std::string& at) {
    return Words{"query", "g", "-e", "q", "--branch", "dev", "--at", at};
  };
  const auto at = [&](const std::string& word) { return ops::read_at_of(parsed(words(word))); };
  EXPECT_EQ(at("2026-12-17").time_ms, 1'797'465'600'000);
  EXPECT_EQ(at("2026-12-17T00:00:01Z").time_ms, 1'797'465'601'000);
  EXPECT_EQ(at("2026-12-17 00:02").time_ms, 1'797'465'720'000);  // as `log` prints it
  EXPECT_EQ(at("2026-12-17").branch, "dev");
  const ReadAt commit = at("01ARZ3NDEKTSV4RRFFQ69G5FAV");
  EXPECT_EQ(commit.commit->to_string(), "01ARZ3NDEKTSV4RRFFQ69G5FAV");
  EXPECT_EQ(commit.time_ms, std::nullopt);
  EXPECT_EQ(at("main~2").revision, "main~2");
  refused(words("2026-12-17T25:00"));
  refused(words(""));
}

TEST(CliArguments, QueryTakesATextOrAFile) {
  const Arguments query = parsed({"query", "g", "-e", "query q() {}", "q", "--params", "{}"});
  EXPECT_EQ(value_of(query, "-e"), "query q() {}");
  EXPECT_EQ(value_of(query, "NAME"), "q");
  EXPECT_EQ(value_of(query, "--params"), "{}");
  EXPECT_EQ(ops::format_of(query), ops::Format::table);

  const Arguments file = parsed({"query", "g", "--file", "q.gq", "--params-file", "p.json",
                                 "--format", "csv", "--json-safe-integers"});
  EXPECT_FALSE(file.has({"query"}));
  EXPECT_EQ(value_of(file, "--file"), "q.gq");
  EXPECT_EQ(value_of(file, "--params-file"), "p.json");
  EXPECT_EQ(ops::format_of(file), ops::Format::csv);
  EXPECT_FALSE(ops::wants_json(file));
  EXPECT_TRUE(file.has(ops::kJsonSafeIntegers));
  EXPECT_EQ(parsed({"query", "g", "-e", "q", "--format", "arrow"}).text(ops::kFormat), "arrow");
  EXPECT_TRUE(parsed({"query", "g", "-e", ""}).has({"query"}));
}

TEST(CliArguments, JsonIsAFormat) {
  for (const Words& words : {Words{"log", "g", "--json"}, Words{"log", "g", "--format", "json"}}) {
    EXPECT_EQ(ops::format_of(parsed(words)), ops::Format::json);
    EXPECT_TRUE(ops::wants_json(parsed(words)));
  }
  EXPECT_EQ(ops::format_of(parsed({"log", "g", "--format", "jsonl"})), ops::Format::jsonl);
  EXPECT_EQ(ops::format_of(parsed({"log", "g", "--format", "kv"})), ops::Format::kv);
  EXPECT_FALSE(ops::wants_json(parsed({"export", "g", "--format", "jsonl"})));
}

TEST(CliArguments, TheOtherCommandsAreRead) {
  EXPECT_EQ(value_of(parsed({"log", "g"}), "--limit"), "0");
  EXPECT_EQ(parsed({"log", "g", "--limit", "18446744073709551615"}).number({"limit"}), UINT64_MAX);
  EXPECT_EQ(value_of(parsed({"show", "g", "c"}), "COMMIT"), "c");
  EXPECT_EQ(ops::up_to_of(parsed({"show", "g", "c", "--proof", "--up-to", "7"})), Position{7});
  EXPECT_EQ(ops::up_to_of(parsed({"audit", "g"})), Position{});
  EXPECT_EQ(parsed({"audit", "g", "--since", "7"}).number({"since"}), 7U);
  EXPECT_TRUE(parsed({"optimize", "g", "--all"}).has({"all"}));
  EXPECT_EQ(parsed({"cleanup", "g"}).number({"keep"}), std::nullopt);
  EXPECT_EQ(parsed({"cleanup", "g", "--keep", "3"}).number({"keep"}), 3U);
  const auto age_ms = [](const std::string& word) {
    return ops::duration_of(
        value_of(parsed({"cleanup", "g", "--older-than", word}), "--older-than"));
  };
  EXPECT_EQ(age_ms("30d"), 2'592'000'000);
  EXPECT_EQ(age_ms("0s"), 0);
  EXPECT_THAT(parsed({"export", "g", "--type", "A", "--type", "B"}).texts({"type"}),
              ElementsAre("A", "B"));
  EXPECT_EQ(parsed({"schema", "show", "g"}).operation().name, "schema show");
  EXPECT_EQ(value_of(parsed({"lint", "--schema", "s", "--file", "q"}), "--file"), "q");
  EXPECT_EQ(parsed({"version"}).operation().name, "version");
}

TEST(CliArguments, TheGraphMayStandElsewhere) {
  EXPECT_EQ(ops::graph_of(parsed({"log"}, kWithGraph)), "env.braid");
  EXPECT_EQ(ops::graph_of(parsed({"log", "--graph", "g"}, kWithGraph)), "g");
  EXPECT_EQ(ops::graph_of(parsed({"log", "g"}, kWithGraph)), "g");

  const Arguments named = parsed({"query", "-e", "x", "q"}, kWithGraph);
  EXPECT_EQ(ops::graph_of(named), "env.braid");
  EXPECT_EQ(value_of(named, "NAME"), "q");
  const Arguments both = parsed({"query", "g", "q", "-e", "x"}, kWithGraph);
  EXPECT_EQ(ops::graph_of(both), "g");
  EXPECT_EQ(value_of(both, "NAME"), "q");
  const Arguments option = parsed({"show", "--graph", "g", "c"});
  EXPECT_EQ(ops::graph_of(option), "g");
  EXPECT_EQ(value_of(option, "COMMIT"), "c");
  EXPECT_EQ(value_of(parsed({"show", "c"}, kWithGraph), "COMMIT"), "c");
}

TEST(CliArguments, SeveralPositionalsShiftWhenTheGraphIsOmitted) {
  const auto put = [](const Words& words, const Surroundings& surroundings) {
    const Arguments all = parsed(words, surroundings, sample_commands());
    return Words{ops::graph_of(all), value_of(all, "KEY"), value_of(all, "VALUE")};
  };
  EXPECT_THAT(put({"map", "put", "g", "k", "-5"}, kWithGraph), ElementsAre("g", "k", "-5"));
  EXPECT_THAT(put({"map", "put", "k", ""}, kWithGraph), ElementsAre("env.braid", "k", ""));
  EXPECT_THAT(put({"map", "put", "--graph", "g", "--", "-k", "[a,b]"}, kPlain),
              ElementsAre("g", "-k", "[a,b]"));
  EXPECT_EQ(refused({"map", "put", "g", "k"}, kPlain, sample_commands()).message,
            "VALUE is missing: specify the value");
  refused({"map", "put", "", "v"}, kWithGraph, sample_commands());
  refused({"map", "put", "--graph", "g", "h", "k", "v"}, kPlain, sample_commands());
}

TEST(CliArguments, ARepeatedPositionalTakesTheWordsAfterTwoDashes) {
  const Arguments spawn = parsed({"spawn", "--", "ls", "--json"}, kWithGraph, sample_commands());
  EXPECT_EQ(ops::graph_of(spawn), "env.braid");
  EXPECT_THAT(spawn.texts({"command"}), ElementsAre("ls", "--json"));
  EXPECT_FALSE(ops::wants_json(spawn));
  refused({"spawn", "g"}, kPlain, sample_commands());
  refused({"spawn", "g", "ls"}, kPlain, sample_commands());
}

TEST(CliArguments, WrongCommandLinesAreUsageErrors) {
  const Words kCases[] = {
      {},
      {"bogus"},
      {"init", "g"},
      {"init", "--schema", "s"},
      {"init", "g", "--schema", "s", "extra"},
      {"init", "g", "--schema", "s", "--wait", "-1"},
      {"init", "g", "--schema", "s", "--wait", "soon"},
      {"init", "g", "--schema", "s", "--wait", "nan"},
      {"init", "g", "--schema", "s", "--wait", "-nan"},
      {"init", "g", "--schema", "s", "--wait", "inf"},
      {"init", "g", "--schema", "s", "--wait", "0x10"},
      {"init", "g", "--schema", "s", "--wait", "86400.1"},
      {"init", "g", "--schema", "s", "--wait", "1s"},
      {"init", "g", "--schema", "s", "--wait", ""},
      {"load", "g"},
      {"load", "g", "--data"},
      {"load", "g", "--data", "a", "--mode", "upsert"},
      {"load", "g", "--data", "a", "--if-commit", "abc"},
      {"load", "g", "--data", "-", "--data", "-"},
      {"load", "g", "--data", "rows.csv", "--delimiter", "ab"},
      {"load", "g", "--data", "rows.csv", "--rename", "a"},
      {"load", "g", "--data", "a", "--at", "2026-12-17"},
      {"load", "g", "--data", "a", "--from", "main"},
      {"load", "g", "--data", "a", "--branch", "dev", "--from", ""},
      {"query", "g"},
      {"query", "g", "-e", "a", "--file", "b"},
      {"query", "g", "-e", "a", "--params", "{}", "--params-file", "p"},
      {"query", "g", "--file", "-", "--params-file", "-"},
      {"query", "g", "-e", "a", "--format", "xml"},
      {"query", "g", "-e", "a", "--format", "csv", "--json"},
      {"query", "g", "-e", "a", "--format", "arrow", "--json"},
      {"log", "g", "--format", "arrow"},
      {"query", "-e", "a"},
      {"log", "g", "--limit", "-3"},
      {"log", "g", "--limit", "18446744073709551616"},
      {"log", "g", "--limit", "99999999999999999999999"},
      {"log", "g", "--limit", "1.5"},
      {"log", "g", "--limit", "0x10"},
      {"log", "g", "--limit", ""},
      {"query", "g", "-e", "a", "--params", ""},
      {"log", "g", "--graph", "h"},
      {"export", "g", "--format", "arrow"},
      {"export", "g", "--format", "arrow", "--type", "A", "--type", "B"},
      {"export", "g", "--format", "xlsx", "--type", "A"},
      {"show", "g"},
      {"show", "--graph", "g"},
      {"show", "g", "c", "--up-to", "7"},
      {"audit", "g", "--up-to", "0"},
      {"audit", "g", "--up-to", "-1"},
      {"schema"},
      {"schema", "apply", "g"},
      {"lint"},
      {"lint", "--file", "q"},
      {"lint", "--schema", "-", "--file", "-"},
      {"version", "now"},
      {"completion"},
      {"completion", "csh"},
      {"help", "bogus"},
      {"help", "branch", "bogus"},
  };
  for (const Words& words : kCases) {
    const Usage usage = refused(words);
    EXPECT_EQ(usage.exit_status, kUsageExitStatus) << testing::PrintToString(words);
    EXPECT_FALSE(usage.text.empty());
    EXPECT_FALSE(usage.message.empty());
  }
}

TEST(CliArguments, MisspelledWordsAreNamedWithWhatWasMeant) {
  EXPECT_EQ(refused({"qurey", "g"}).message, "unknown command qurey; did you mean query?");
  EXPECT_EQ(refused({"branch", "lst", "g"}).message, "unknown command lst; did you mean list?");
  EXPECT_EQ(refused({"load", "g", "--dta", "f"}).message,
            "unknown option --dta; did you mean --data?");
  EXPECT_EQ(refused({"log", "g", "--limit", "5", "--quux=1"}).message, "unknown option --quux");
  EXPECT_EQ(refused({"load", "g", "--branch", "--dta"}).message.find("did you mean"),
            std::string::npos);
}

TEST(CliArguments, WordsOfOtherProgramsAndPlacesAreNamedWithWhatWasMeant) {
  EXPECT_EQ(refused({"import", "g"}).message, "unknown command import; did you mean load?");
  EXPECT_EQ(refused({"list"}).message, "unknown command list; did you mean branch list?");
  EXPECT_EQ(refused({"--json", "load", "g"}).message,
            "the option --json must come after the command");
  EXPECT_EQ(refused({"load", "g", "rows.jsonl"}).message,
            "--data is required; did you mean --data rows.jsonl?");
  EXPECT_THAT(refused({"query", "g", "q", "x", "y", "z", "-e", "t"}).message, HasSubstr(" x y z"));
}

TEST(CliArguments, AnEmptyWordIsNeverTakenForAnAbsentOne) {
  const Words kCases[] = {
      {"init", "", "--schema", "s"},
      {"init", "g", "--schema", ""},
      {"init", "g", "--schema", "s", "--as", ""},
      {"load", "g", "--data", ""},
      {"load", "g", "--data", "a", "--key", ""},
      {"load", "g", "--data", "a", "--if-commit", ""},
      {"log", "--graph", ""},
      {"log", ""},
      {"show", "g", ""},
      {"audit", "g", "--up-to", ""},
      {"audit", "g", "--since", ""},
      {"query", "g", "", "-e", "x"},
      {"cleanup", "g", "--keep", "0"},
      {"cleanup", "g", "--keep", ""},
      {"cleanup", "g", "--keep", "-1"},
      {"cleanup", "g", "--older-than", "30"},
      {"cleanup", "g", "--older-than", "d"},
      {"cleanup", "g", "--older-than", "1.5h"},
      {"cleanup", "g", "--older-than", "99999999d"},
      {"load", "g", "--data", "a", "--memory", ""},
      {"load", "g", "--data", "a", "--memory", "1"},
      {"load", "g", "--data", "a", "--memory", "1g"},
      {"load", "g", "--data", "a", "--memory", "-1G"},
      {"load", "g", "--data", "a", "--memory", "1.5G"},
      {"load", "g", "--data", "a", "--memory", "63M"},
      {"load", "g", "--data", "a", "--memory", "99999999999G"},
      {"optimize", "g", "--keep", "1"},
      {"query", "g", "--file", ""},
      {"query", "g", "-e", "x", "--params-file", ""},
  };
  for (const Words& words : kCases) {
    EXPECT_EQ(refused(words, kWithGraph).exit_status, kUsageExitStatus)
        << testing::PrintToString(words);
  }
}

TEST(CliArguments, HelpHasAnExampleForEveryCommand) {
  for (const Command& command : all_commands()) {
    Words asked = *ops::split_words(command.name);
    asked.emplace_back("--help");

    const Usage help = refused(asked);

    EXPECT_EQ(help.exit_status, 0);
    EXPECT_FALSE(command.summary.empty()) << command.name;
    const std::size_t example = help.text.find("Example:\n  ");
    ASSERT_NE(example, std::string::npos) << command.name;
    EXPECT_THAT(help.text.substr(example), HasSubstr("braid " + std::string(command.name)));
  }
}

}  // namespace
}  // namespace braid::cli
