// SPDX-License-Identifier: Apache-2.0
// Situations in which other databases lost or changed data, or slowed down out of proportion, while
// loading and storing tables. Each test tells what happened to them.
#include <algorithm>
#include <vector>

#include "situation_fixture.h"

namespace braid::graph_test {
namespace {

/// Records as large as they come, nothing folded unasked.
engine::CoreOptions quiet_options() {
  engine::CoreOptions options = small_options();
  options.log = {};
  options.maintenance.in_background = false;
  return options;
}

std::string detail_of(const Error& error, const char* name) {
  const std::string* const text = error.detail(name);
  return text == nullptr ? "" : *text;
}

// 28: one delete in a store of a hundred thousand nodes blanked the strings of rows beside it.
TEST(Situation28, RemovingOneRowChangesNoOther) {
  constexpr int kRows = 3'000;
  SimMachine machine;
  const engine::CoreOptions options = quiet_options();
  auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, options);
  const auto text_without = [](int removed) {
    std::string text;
    for (int i = 0; i < kRows; ++i) {
      if (i == removed) continue;
      text +=
          fmt::format(R"({{"type":"Item","data":{{"slug":"i{:05}","count":{},"note":"note {}"}}}})"
                      "\n",
                      i, i, i);
    }
    return text;
  };
  ASSERT_GOOD(handle_of(*core).load(rows_of(text_without(-1)), keyed("all")));
  ASSERT_GOOD(handle_of(*core).optimize({}));
  ASSERT_EQ(export_of(*core), text_without(-1));

  ASSERT_GOOD(
      handle_of(*core).load(rows_of(text_without(1'234)), keyed("one less", LoadMode::kOverwrite)));
  EXPECT_EQ(export_of(*core), text_without(1'234));
  ASSERT_GOOD(handle_of(*core).optimize({}));  // the row is now marked in a fragment
  EXPECT_EQ(export_of(*core), text_without(1'234));
  EXPECT_EQ(handle_of(*core).log("main", 1)->front().changes,
            (std::vector<TypeChange>{{"Item", false, 0, 0, 1}}));
  EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
}

// 30: a value out of range in a late row: no place in the error, and half of the load was there.
TEST(Situation30, ErrorInALateRowSaysWhereAndPublishesNothing) {
  SimMachine machine;
  auto core = *engine::GraphCore::init(
      machine.env, kPath, "node N { id: String @key\n small: I32 }", {}, small_options());
  constexpr int kRows = 50'000;
  std::string text;
  for (int i = 1; i < kRows; ++i) {
    text += fmt::format(R"({{"type":"N","data":{{"id":"{}","small":{}}}}})"
                        "\n",
                        i, i);
  }
  const std::size_t line_at = text.size();
  text += R"({"type":"N","data":{"id":"last","small":2147483648}})"
          "\n";
  const auto refused = handle_of(*core).load(rows_of(text), keyed("k"));

  ASSERT_EQ(code_of(refused), ErrorCode::type_error);
  const Error& error = refused.error();
  EXPECT_EQ(detail_of(error, "file"), "rows");
  EXPECT_EQ(detail_of(error, "line"), std::to_string(kRows));
  EXPECT_EQ(detail_of(error, "byte"), std::to_string(line_at + 40));  // of the number
  EXPECT_EQ(detail_of(error, "field"), "small");
  EXPECT_EQ(detail_of(error, "value"), "2147483648");
  EXPECT_EQ(detail_of(error, "expected"), "I32");
  EXPECT_EQ(handle_of(*core).log("main", 0)->size(), 0U);
  EXPECT_EQ(export_of(*core), "");
  ASSERT_GOOD(
      handle_of(*core).load(rows_of(text.substr(0, line_at)), keyed("k")));  // the key is not burnt
}

// 31: export and import disagreed about the unit of times; finer digits were dropped in silence.
TEST(Situation31, TimesComeBackAsTheyWereAndFinerOnesWarn) {
  const char* const schema = "node T { id: String @key\n day: Date?\n at: DateTime? }";
  SimMachine machine;
  auto core = *engine::GraphCore::init(machine.env, kPath, schema, {}, small_options());
  const std::string rows =
      R"({"type":"T","data":{"id":"a","day":"1969-12-31","at":"1969-12-31T23:59:59.999Z"}}
{"type":"T","data":{"id":"b","day":"2024-02-29","at":"2038-01-19T03:14:08.001Z"}}
{"type":"T","data":{"id":"c","day":"0001-01-01","at":"9999-12-31T23:59:59.999Z"}}
)";
  ASSERT_GOOD(handle_of(*core).load(rows_of(rows), keyed("k")));
  EXPECT_EQ(export_of(*core), rows);
  ASSERT_GOOD(handle_of(*core).optimize({}));
  EXPECT_EQ(export_of(*core), rows);
  SimMachine other;
  auto again = *engine::GraphCore::init(other.env, kPath, schema, {}, small_options());
  ASSERT_GOOD(handle_of(*again).load(rows_of(export_of(*core)), keyed("k")));
  EXPECT_EQ(export_of(*again), rows);

  for (const char* const finer : {"2024-02-29T00:00:00.0001Z", "2024-02-29T00:00:00.000000001Z"}) {
    std::vector<std::string> warned;
    LoadOptions options;
    options.mode = LoadMode::kMerge;
    options.warn = [&](const LoadWarning& warning) { warned.push_back(warning.message); };
    ASSERT_GOOD(handle_of(*core).load(
        rows_of(fmt::format(R"({{"type":"T","data":{{"id":"d","at":"{}"}}}})", finer)), options));
    ASSERT_EQ(warned.size(), 1U) << finer;
    EXPECT_NE(warned[0].find("--truncate-times"), std::string::npos);
    EXPECT_EQ(export_of(*core),
              rows + R"({"type":"T","data":{"id":"d","at":"2024-02-29T00:00:00.000Z"}})" + "\n");
  }
}

// 32: thirty node types and 1,800 edge types: counting all edges failed, or cost types squared.
TEST(Situation32, ManyTypesCostWhatTheirRowsCost) {
  constexpr int kNodeTypes = 30;
  constexpr int kEdgeTypes = 1'800;
  std::string schema;
  std::string nodes;
  for (int type = 0; type < kNodeTypes; ++type) {
    schema += fmt::format("node N{:02} {{ id: String @key }}\n", type);
    nodes += fmt::format(R"({{"type":"N{:02}","data":{{"id":"n"}}}})"
                         "\n",
                         type);
  }
  std::vector<std::string> edges;
  for (int type = 0; type < kEdgeTypes; ++type) {
    schema += fmt::format("edge E{:04}: N{:02} -> N{:02} {{ @key(@src, @dst) }}\n", type,
                          type % kNodeTypes, type / kNodeTypes % kNodeTypes);
    edges.push_back(fmt::format(R"({{"edge":"E{:04}","from":"n","to":"n"}})"
                                "\n",
                                type));
  }
  const auto calls_to_export = [&](int edge_rows) {
    SimMachine machine;
    const engine::CoreOptions options = quiet_options();
    auto core = *engine::GraphCore::init(machine.env, kPath, schema, {}, options);
    std::string text = nodes;
    for (int i = 0; i < edge_rows; ++i) text += edges[static_cast<std::size_t>(i)];
    EXPECT_GOOD(handle_of(*core).load(rows_of(text), keyed("k")));
    EXPECT_EQ(handle_of(*core).optimize({})->tables_folded,
              static_cast<std::uint64_t>(kNodeTypes + edge_rows));
    EXPECT_EQ(findings_of(handle_of(*core).verify()), "");
    const std::uint64_t before = machine.files.counters().of(env::FileOperation::map);
    const std::string rows = export_of(*core);
    EXPECT_EQ(std::count(rows.begin(), rows.end(), '\n'), kNodeTypes + edge_rows);
    return machine.files.counters().of(env::FileOperation::map) - before;
  };
  // Each table that has rows is opened once, whatever else the schema has.
  EXPECT_LE(calls_to_export(10), 40U);
  EXPECT_LE(calls_to_export(kEdgeTypes), static_cast<std::uint64_t>(kNodeTypes + kEdgeTypes));
}

// 33: edges with floats loaded 450 times slower than with integers: another path was taken.
TEST(Situation33, PropertiesOfAnyNumberTypeTakeOnePath) {
  const auto calls_to_load = [](const std::string& type, const std::string& value) {
    SimMachine machine;
    engine::CoreOptions options = small_options();
    options.inline_budget.rows_max = 100;
    auto core = *engine::GraphCore::init(
        machine.env, kPath,
        "node N { id: String @key }\nedge E: N -> N { weight: " + type + "\n @key(@src, @dst) }",
        {}, options);
    std::string text;
    for (int i = 0; i < 500; ++i) {
      text += fmt::format(R"({{"type":"N","data":{{"id":"{}"}}}})"
                          "\n",
                          i);
    }
    EXPECT_GOOD(handle_of(*core).load(rows_of(text), keyed("nodes")));
    text.clear();
    for (int i = 0; i < 5'000; ++i) {
      text += fmt::format(R"({{"edge":"E","from":"{}","to":"{}","data":{{"weight":{}}}}})"
                          "\n",
                          i % 500, i / 10, value);
    }
    const env::FileCounters before = machine.files.counters();
    EXPECT_GOOD(handle_of(*core).load(rows_of(text), keyed("edges")));
    std::uint64_t calls = 0;
    for (const env::FileOperation operation : env::kFileOperations) {
      calls += machine.files.counters().of(operation) - before.of(operation);
    }
    return calls;
  };
  const std::uint64_t of_integers = calls_to_load("I64", "17");
  EXPECT_EQ(calls_to_load("F64", "17.25"), of_integers);
  EXPECT_EQ(calls_to_load("F32", "17.25"), of_integers);
  // Endpoints are resolved together: no call for each row.
  EXPECT_LT(of_integers, 100U);
}

// 34: one JSON object with the same key twice: one parser believed the first, another the last.
TEST(Situation34, SameKeyTwiceIsRefusedWithItsLineAndName) {
  SimMachine machine;
  auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, small_options());
  const std::string good = item("a", 1);
  for (const char* const twice :
       {R"({"type":"Item","data":{"slug":"b","count":1,"count":2}})",
        R"({"type":"Item","data":{"slug":"b","count":1,"\u0063ount":2}})"}) {
    const auto refused = handle_of(*core).load(rows_of(good + twice + "\n"), keyed("k"));
    ASSERT_EQ(code_of(refused), ErrorCode::parse_error) << twice;
    EXPECT_EQ(detail_of(refused.error(), "line"), "2");
    EXPECT_EQ(detail_of(refused.error(), "field"), "count");
  }
  EXPECT_EQ(export_of(*core), "");
}

}  // namespace
}  // namespace braid::graph_test
