// SPDX-License-Identifier: Apache-2.0
// Graph::load() stores the options of its inputs with their sources.
#include <cstdint>
#include <string>
#include <utility>

#include "braid/input.h"
#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

TEST(StoredOptions, LoadHadOptionsThenRefreshAndNewSourceNeedNone) {
  SimMachine machine;
  auto core = engine::GraphCore::init(machine.env, "/g", kSchema, {}, manual_options());
  ASSERT_GOOD(core);
  Graph graph = engine::handle_of(**core);
  const auto load = [&](std::string file, std::string text, InputOptions input, LoadMode mode) {
    LoadOptions options;
    options.mode = mode;
    return graph.load(
        {LoadSource::from_text(std::move(file), std::move(text)).with(std::move(input))}, options);
  };
  ASSERT_GOOD(load("stock.csv", "slug;n\na;5\n",
                   {.type = "Item", .rename = {{"2", "count"}}, .values = {.decimal_mark = ','}},
                   LoadMode::kAppend));

  ASSERT_GOOD(load("stock.csv", "n;slug\n1.500;a\n", {}, LoadMode::kRefresh));
  ASSERT_GOOD(load("items.csv", "slug;n\nb;2.000\n", {}, LoadMode::kAppend));

  const auto head = graph.read("main");
  ASSERT_GOOD(head);
  const auto sum = head->query("MATCH (i:Item) RETURN sum(i.count)", {},
                               {.name = {}, .language = Language::kCypher});
  ASSERT_GOOD(sum);
  EXPECT_EQ(sum->rows.at(0).at(0), Value(std::int64_t{3500}));
}

}  // namespace
}  // namespace braid::graph_test
