// SPDX-License-Identifier: Apache-2.0
#include "query.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <span>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "base/env/real.h"
#include "braid/braid.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "statistics.h"

namespace braid::bench {
namespace {

/// Questions by key ask for these, one after the other; query.py's peers too.
constexpr std::uint32_t kKeys = 256;
std::int64_t key_number(std::uint32_t i, std::size_t items) {
  return static_cast<std::int64_t>(std::uint64_t{i} * 7919 % items);
}

/// What a machine needs to find a key: one hash table of numbers.
class PlainKeys {
 public:
  explicit PlainKeys(std::size_t items) : slots_(2 * items + 1, Slot{-1, 0}) {
    for (std::uint32_t item = 0; item < items; ++item) {
      std::size_t at = place_of(item);
      while (slots_[at].key != -1) at = at + 1 == slots_.size() ? 0 : at + 1;
      slots_[at] = {item, item};
    }
  }
  std::uint32_t find(std::int64_t key) const {
    std::size_t at = place_of(key);
    while (slots_[at].key != key) at = at + 1 == slots_.size() ? 0 : at + 1;
    return slots_[at].item;
  }

 private:
  struct Slot {
    std::int64_t key;
    std::uint32_t item;
  };
  std::size_t place_of(std::int64_t key) const {
    return static_cast<std::uint64_t>(key) * 0x9E3779B97F4A7C15U % slots_.size();
  }
  std::vector<Slot> slots_;
};

struct Question {
  std::string_view name;
  /// Empty: the row itself, without a query.
  std::string_view text;
  bool is_keyed;
  /// The same by plain loops; of the key, if it is keyed.
  std::function<std::int64_t(std::int64_t)> plain;
  Language language = Language::kGq;
};

/// Each step has its own MATCH, because a .gq pattern may use an edge twice.
constexpr std::pair<std::string_view, std::string_view> kInCypher[] = {
    {"two-hop count", "MATCH (a:Item)-[:Link]->(b) MATCH (b)-[:Link]->(c) RETURN count(c)"},
    {"filtered sum", "MATCH (f:Fact) WHERE f.part < 10 RETURN sum(f.size)"},
    {"key query", "MATCH (a:Item {key: $k}) RETURN a.size"},
    {"one hop", "MATCH (a:Item {key: $k})-[:Link]->(b) RETURN b.size"},
    {"two hops", "MATCH (a:Item {key: $k})-[:Link]->(b) MATCH (b)-[:Link]->(c) RETURN max(c.size)"},
    {"three hops",
     "MATCH (a:Item {key: $k})-[:Link]->(b) MATCH (b)-[:Link]->(c) "
     "MATCH (c)-[:Link]->(d) RETURN max(d.size)"},
};

/// Those that go over everything come first: what they leave at hand serves the others, as it would
/// in a program that has run for a while.
std::vector<Question> questions_on(const QueryData& data, const PlainKeys& keys) {
  const auto links = [&data](std::uint32_t item) {
    const std::uint32_t begin = data.link_offsets[item];
    return std::span(data.link_targets).subspan(begin, data.link_offsets[item + 1] - begin);
  };
  const auto find = [&](std::int64_t key) { return data.item_sizes[keys.find(key)]; };
  return {
      {"two-hop count",
       "query q() { match { $a: Item $a link $b $b link $c } return { count($c) as n } }", false,
       [&, links](std::int64_t) {
         std::int64_t count = 0;
         for (const std::uint32_t b : data.link_targets) {
           count += static_cast<std::int64_t>(links(b).size());
         }
         return count;
       }},
      {"filtered sum", "query q() { match { $f: Fact $f.part < 10 } return { sum($f.size) as n } }",
       false,
       [&](std::int64_t) {
         std::int64_t sum = 0;
         for (std::size_t i = 0; i < data.fact_parts.size(); ++i) {
           sum += data.fact_parts[i] < 10 ? data.fact_sizes[i] : 0;
         }
         return sum;
       }},
      {"point read", "", true, find},
      {"key query", "query q($k: I64) { match { $a: Item { key: $k } } return { $a.size as n } }",
       true, find},
      {"one hop",
       "query q($k: I64) { match { $a: Item { key: $k } $a link $b } return { $b.size } }", true,
       [&, links](std::int64_t key) {
         std::int64_t sum = 0;
         for (const std::uint32_t b : links(keys.find(key))) sum += data.item_sizes[b];
         return sum;
       }},
      {"two hops",
       "query q($k: I64) { match { $a: Item { key: $k } $a link $b $b link $c } "
       "return { max($c.size) as n } }",
       true,
       [&, links](std::int64_t key) {
         std::int64_t greatest = 0;
         for (const std::uint32_t b : links(keys.find(key))) {
           for (const std::uint32_t c : links(b)) greatest = std::max(greatest, data.item_sizes[c]);
         }
         return greatest;
       }},
      {"three hops",
       "query q($k: I64) { match { $a: Item { key: $k } $a link $b $b link $c $c link $d } "
       "return { max($d.size) as n } }",
       true,
       [&, links](std::int64_t key) {
         std::int64_t greatest = 0;
         for (const std::uint32_t b : links(keys.find(key))) {
           for (const std::uint32_t c : links(b)) {
             for (const std::uint32_t d : links(c)) {
               greatest = std::max(greatest, data.item_sizes[d]);
             }
           }
         }
         return greatest;
       }},
  };
}

std::int64_t number_in(const Value& value) {
  if (const auto* real = value.as<double>()) return static_cast<std::int64_t>(*real);
  const auto* integer = value.as<std::int64_t>();
  return integer == nullptr ? 0 : *integer;
}

/// The answer as one number: the sum of all of it.
Result<std::int64_t> ask(const engine::SnapshotCore& core, const Snapshot& snapshot,
                         const Question& question, std::int64_t key) {
  if (question.text.empty()) {
    const TableId table = core.image().schema().node_type("Item")->id;
    BRAID_ASSIGN(const auto row, core.image().row(table, fmt::format_int(key).c_str()));
    return row ? number_in(row->row.values[1]) : 0;
  }
  Parameters parameters;
  if (question.is_keyed) parameters.emplace("k", key);
  QueryOptions how;
  how.language = question.language;
  BRAID_ASSIGN(const QueryResult result, snapshot.query(question.text, parameters, how));
  std::int64_t sum = 0;
  for (const std::vector<Value>& row : result.rows) sum += number_in(row.front());
  return sum;
}

/// How often a second. The answers add up to `total`, so that nobody can leave them out.
Result<double> rate_of(const std::function<Result<std::int64_t>(std::uint32_t)>& call,
                       bool is_keyed, std::int64_t duration_ms, std::int64_t& total) {
  const env::Clock& clock = env::real_env().clock;
  const std::int64_t start_ns = clock.steady_ns();
  const std::uint32_t at_once = is_keyed ? 16 : 1;
  for (std::uint32_t calls = 0;;) {
    for (std::uint32_t i = 0; i < at_once; ++i) {
      BRAID_ASSIGN(const std::int64_t answer, call(calls++));
      total += answer;
    }
    const std::int64_t spent_ns = clock.steady_ns() - start_ns;
    if (spent_ns >= duration_ms * 1'000'000) {
      return static_cast<double>(calls) * 1e9 / static_cast<double>(spent_ns);
    }
  }
}

std::string path_of(const QueryBenchOptions& options, std::string_view suffix) {
  const QuerySizes& sizes = options.sizes;
  return fmt::format("{}/{}-{}-{}{}", options.directory, sizes.items, sizes.links, sizes.facts,
                     suffix);
}

void print(const QueryBenchOptions& options, const Question& question, std::int64_t answer,
           const std::vector<double>& ours, const std::vector<double>& limits) {
  const Spread our = spread_of(ours);
  if (options.for_peers) {
    fmt::print("{{\"name\":\"{}\",\"answer\":{},\"ours\":{},\"limit\":{}}}\n", question.name,
               answer, our.median, spread_of(limits).median);
  } else if (limits.empty()) {
    fmt::print("{:14} {}\n", question.name, per_second(our));
  } else {
    const Spread limit = spread_of(limits);
    fmt::print("{:14} {}   limit {}   ratio {:.4f}\n", question.name, per_second(our),
               per_second(limit), our.median / limit.median);
  }
}

Status measure(const QueryBenchOptions& options, const QueryData& data, const Question& question,
               const engine::SnapshotCore& core, const Snapshot& snapshot) {
  const auto key_of = [&](std::uint32_t i) {
    return key_number(i % kKeys, data.item_sizes.size());
  };
  const auto our = [&](std::uint32_t i) { return ask(core, snapshot, question, key_of(i)); };
  const auto plain = [&](std::uint32_t i) -> Result<std::int64_t> {
    return question.plain(key_of(i));
  };
  std::int64_t answer = 0;
  std::int64_t expected = 0;
  for (std::uint32_t i = 0; i < (question.is_keyed ? kKeys : 1); ++i) {  // also warms up
    BRAID_ASSIGN(const std::int64_t one, our(i));
    answer += one;
    expected += question.plain(key_of(i));
  }
  if (answer != expected) {
    return Error(ErrorCode::corrupt, "a query and a plain loop do not give the same answer")
        .with("question", std::string(question.name))
        .with("answer", std::to_string(answer))
        .with("expected", std::to_string(expected));
  }
  std::vector<double> ours;
  std::vector<double> limits;
  std::int64_t total = 0;
  for (std::uint32_t i = 0; i < options.repetitions; ++i) {
    BRAID_ASSIGN(ours.emplace_back(), rate_of(our, question.is_keyed, options.duration_ms, total));
    if (!options.only.empty()) continue;
    BRAID_ASSIGN(limits.emplace_back(),
                 rate_of(plain, question.is_keyed, options.duration_ms / 4 + 1, total));
  }
  print(options, question, answer, ours, limits);
  return total == -1 ? Status(Error(ErrorCode::corrupt, "no answers")) : Status(Unit{});
}

}  // namespace

Status bench_query(const QueryBenchOptions& options) {
  std::filesystem::create_directories(options.directory);
  const QueryData data(options.sizes);
  BRAID_TRY(make_graph(data, path_of(options, ".braid")));
  if (options.for_peers) BRAID_TRY(write_csv(data, path_of(options, ".csv")));
  const engine::CoreOptions defaults;  // g++ 12 takes a temporary one for uninitialised
  BRAID_ASSIGN(const auto graph,
               engine::GraphCore::open(env::real_env(), path_of(options, ".braid"), defaults));
  {
    BRAID_ASSIGN(const auto core, graph->snapshot("main"));
    const Snapshot snapshot(core);
    const PlainKeys keys(data.item_sizes.size());
    for (const Question& question : questions_on(data, keys)) {
      if (!question.name.starts_with(options.only)) continue;
      BRAID_TRY(measure(options, data, question, *core, snapshot));
      for (const auto& [name, text] : kInCypher) {
        if (name != question.name || options.for_peers) continue;
        const Question same{"  in Cypher", text, question.is_keyed, question.plain,
                            Language::kCypher};
        BRAID_TRY(measure(options, data, same, *core, snapshot));
      }
    }
  }
  return graph->close();
}

Status answer_once(const QueryBenchOptions& options) {
  OpenOptions open;
  open.read_only = true;
  BRAID_ASSIGN(const Graph graph, Graph::open(path_of(options, ".braid"), open));
  BRAID_ASSIGN(const Snapshot snapshot, graph.read());
  BRAID_ASSIGN(const QueryResult result,
               snapshot.query("query q() { match { $f: Fact { key: 7 } } return { $f.size } }"));
  fmt::print("{}\n", result.rows.empty() ? 0 : number_in(result.rows.front().front()));
  return Unit{};
}

}  // namespace braid::bench
