// SPDX-License-Identifier: Apache-2.0
// Random queries on random graphs, by the engine and by the plain evaluator. BRAID_QUERY_CASES: how
// many (10,000 unless it says otherwise); BRAID_QUERY_SEED: which one to repeat.
#include <algorithm>
#include <cstdlib>
#include <string>

#include <gtest/gtest.h>

#include "base/env/env.h"
#include "base/value/value_text.h"
#include "query/runtime/naive.h"
#include "query/runtime/naive_value.h"
#include "query/runtime/random_query.h"
#include "query/runtime/run_query.h"
#include "support/ir/printer.h"
#include "support/ir/verify.h"
#include "support/tiers.h"

namespace braid::query_test {
namespace {

using Rows = std::vector<std::vector<Value>>;

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
}

std::string text_of(const std::vector<Value>& row) {
  std::string out;
  for (const Value& value : row) {
    columnar::append_json(out, value);
    out += " | ";
  }
  return out;
}
std::string text_of(const Rows& rows) {
  std::string out;
  for (const auto& row : rows) out += text_of(row) + "\n";
  return out;
}

std::string text_of(const SmallGraph& graph) {
  std::string out;
  for (const auto& [table, rows] : graph) {
    for (const Row& row : rows) {
      out += table::type_of(*schema(), table)->name + " " + row.id + " " + row.src + " " + row.dst +
             " " + text_of(row.values) + "\n";
    }
  }
  return out;
}

bool same_row(const std::vector<Value>& a, const std::vector<Value>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), is_same);
}

/// Whether each row of `some` is one of `all`, which is used up by it.
bool are_among(const Rows& some, Rows all) {
  return std::all_of(some.begin(), some.end(), [&all](const auto& row) {
    const auto found = std::find_if(all.begin(), all.end(),
                                    [&row](const auto& other) { return same_row(row, other); });
    if (found == all.end()) return false;
    all.erase(found);
    return true;
  });
}

runtime::Request random_request(Chance& chance) {
  runtime::Request request{.clock = env::real_env().clock, .wants_profile = true};
  for (const auto one : optimizer::kSwitches) request.options.switches.*one = pick(chance, 3) != 0;
  request.workers = &env::real_env().workers;
  request.options.threads = pick(chance, 2) == 0 ? 1 : 3;
  if (pick(chance, 2) == 0) request.options.morsel_work = 1;
  request.options.batch_rows = pick(chance, 2) == 0 ? 2 : 2048;
  if (pick(chance, 2) == 0) request.options.rows_per_lookup = 1e9;  // tables are opened at once
  return request;
}

void check(std::uint64_t seed) {
  Chance chance(seed);
  const SmallGraph graph = random_graph(chance, 8, 6);
  const SmallWorld world(graph, chance);
  const table::Image image = world.image();
  const RandomQuery random = random_query(chance);
  runtime::Request request = random_request(chance);
  const Status verified = ir::verify(random.query, *schema());
  ASSERT_TRUE(verified.ok()) << "seed " << seed << ": " << to_string(verified.error());
  SCOPED_TRACE("seed " + std::to_string(seed) + "\n" + ir::print(random.query, *schema()) +
               text_of(random.parameters) + "\n" + text_of(graph));

  const NaiveAnswer expected = evaluate(random.query, random.parameters, graph);
  exec::Views views;
  if (pick(chance, 2) == 0) {  // what the first of two runs has kept serves the second
    (void)run_query(random.query, random.parameters, request, image, views);
  }
  const auto answer = run_query(random.query, random.parameters, request, image, views);

  const bool stops_early = random.query.limit.has_value();
  if (expected.is_error) {
    // A row beyond the limit may be the one with the fault.
    if (!stops_early) {
      EXPECT_FALSE(answer.ok());
    }
    return;
  }
  // The reference finds no row for a word that the enumeration lacks.
  if (!answer && answer.error().message().find("not a value of enum") != std::string::npos) return;
  ASSERT_TRUE(answer.ok()) << to_string(answer.error());
  const std::size_t after_offset =
      expected.rows.size() - std::min<std::size_t>(expected.offset, expected.rows.size());
  const std::size_t size =
      std::min<std::size_t>(after_offset, expected.limit.value_or(after_offset));
  const std::string both =
      "expected\n" + text_of(expected.rows) + "got\n" + text_of(answer->rows) + answer->profile;
  ASSERT_EQ(answer->rows.size(), size) << both;
  if (random.query.order.empty()) {
    ASSERT_TRUE(are_among(answer->rows, expected.rows)) << both;
    return;
  }
  for (std::size_t i = 0; i < size; ++i) {
    ASSERT_TRUE(same_row(answer->rows[i], expected.rows[expected.offset + i])) << both;
  }
}

// W2 X3 X4 T20 I5
TEST(RandomQueries, AnswerAsThePlainEvaluatorDoes) {
  const std::uint64_t one = setting("BRAID_QUERY_SEED", 0);
  if (one != 0) return check(one);
  const std::uint64_t cases = setting("BRAID_QUERY_CASES", test_support::sized(2'000U, 10'000U));
  const std::uint64_t first = setting("BRAID_QUERY_FIRST", 1);
  for (std::uint64_t seed = first; seed < first + cases && !HasFailure(); ++seed) check(seed);
}

}  // namespace
}  // namespace braid::query_test
