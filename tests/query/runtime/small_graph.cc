// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/small_graph.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <type_traits>

#include "base/value/value_text.h"
#include "storage/table/effects.h"

namespace braid::query_test {
namespace {

using columnar::ScalarKind;
using columnar::Shape;
using table::ChangeKind;

constexpr BranchIncarnation kMain{1};

Value random_scalar(Chance& chance, ScalarKind kind) {
  const auto one_of = [&chance](const auto& first, const auto&... others) {
    const std::array<std::decay_t<decltype(first)>, 1 + sizeof...(others)> all{first, others...};
    return all[pick(chance, all.size())];
  };
  switch (kind) {
    case ScalarKind::string:
      return Value(one_of(std::string(), std::string("a"), std::string("ab"), std::string("b"),
                          std::string("Äb"), std::string("100%"), std::string("_")));
    case ScalarKind::json:
    case ScalarKind::blob: return Blob{"x"};
    case ScalarKind::boolean: return pick(chance, 2) == 0;
    case ScalarKind::i32: return std::int32_t{one_of(-1, 0, 1, 2, 7)};
    case ScalarKind::u32: return one_of(0U, 1U, 7U);
    case ScalarKind::i64:
      return one_of(std::int64_t{-1}, std::int64_t{0}, std::int64_t{1}, std::int64_t{7},
                    std::numeric_limits<std::int64_t>::max(),
                    std::numeric_limits<std::int64_t>::min());
    case ScalarKind::u64:
      return one_of(std::uint64_t{0}, std::uint64_t{1}, std::uint64_t{7},
                    std::numeric_limits<std::uint64_t>::max());
    case ScalarKind::f32: return one_of(0.0F, -0.0F, 0.5F, 1.0F, 0.1F, std::nanf(""));
    case ScalarKind::f64:
      return one_of(0.0, -0.0, 0.5, 1.0, 7.0, 9223372036854775808.0, std::nan(""),
                    std::numeric_limits<double>::infinity());
    case ScalarKind::date: return Date{one_of(-1, 0, 19'000)};
    case ScalarKind::date_time:
      return DateTime{one_of(std::int64_t{-1}, std::int64_t{0}, std::int64_t{1'641'600'000'000})};
  }
  return {};
}

std::vector<Value> random_values(Chance& chance, const schema::RecordType& type) {
  std::vector<Value> values;
  for (const schema::Property& property : type.properties) {
    values.push_back(random_value(chance, property.type));
  }
  return values;
}

void add_nodes(SmallGraph& graph, Chance& chance, const schema::NodeType& type, std::size_t count) {
  for (std::size_t i = 0; i < count; ++i) {
    Row row{std::string(type.name) + std::to_string(i), {}, {}, random_values(chance, type)};
    if (type.is_keyed()) {
      const bool is_text = type.properties[0].type.kind == ScalarKind::string;
      row.id = (is_text ? "k" : "") + std::to_string(i);
      row.values[0] = is_text ? Value(row.id) : Value(static_cast<std::int64_t>(i));
    }
    graph[type.id].push_back(std::move(row));
  }
}

}  // namespace

std::shared_ptr<const schema::Schema> schema() {
  static const auto catalog =
      std::make_shared<const schema::Catalog>(*schema::make_catalog(kSchema));
  return {catalog, &catalog->schema()};
}

std::size_t pick(Chance& chance, std::size_t size) {
  return static_cast<std::size_t>(chance() % size);
}

Value random_value(Chance& chance, const columnar::PropertyType& type) {
  if (type.nullable && pick(chance, 4) == 0) return {};
  if (type.shape == Shape::enumeration) {
    return type.enum_values[pick(chance, type.enum_values.size())];
  }
  if (type.shape != Shape::list) return random_scalar(chance, type.kind);
  Value::List list;
  for (std::size_t i = pick(chance, 4); i > 0; --i)
    list.push_back(random_scalar(chance, type.kind));
  return list;
}

SmallGraph random_graph(Chance& chance, std::size_t nodes_max, std::size_t edges_max) {
  SmallGraph graph;
  std::size_t left = nodes_max;
  for (const schema::NodeType& type : schema()->node_types()) {
    const std::size_t count = pick(chance, left + 1);
    add_nodes(graph, chance, type, count);
    left -= count;
  }
  for (const schema::EdgeType& type : schema()->edge_types()) {
    const auto& sources = graph[schema()->from_type(type).id];
    const auto& targets = graph[schema()->to_type(type).id];
    graph[type.id];
    if (sources.empty() || targets.empty()) continue;
    for (std::size_t i = pick(chance, edges_max + 1); i > 0; --i) {
      graph[type.id].push_back({"e" + std::to_string(i), sources[pick(chance, sources.size())].id,
                                targets[pick(chance, targets.size())].id,
                                random_values(chance, type)});
    }
  }
  return graph;
}

SmallWorld::SmallWorld(const SmallGraph& graph, Chance& chance) {
  for (const auto& [table, rows] : graph) {
    std::vector<const Row*> pinned[2];
    std::vector<table::RowChange> before;
    std::vector<table::RowChange> after;
    for (const Row& row : rows) {
      const table::RowImage image{row.id, row.src, row.dst, row.values};
      table::RowImage other = image;  // the same row with other values, to be replaced
      for (std::size_t i = 1; i < other.values.size(); ++i) other.values[i] = Value();
      switch (pick(chance, 5)) {
        case 0: after.push_back({ChangeKind::insert, {}, image}); break;
        case 1: pinned[0].push_back(&row); break;
        case 2: pinned[1].push_back(&row); break;
        case 3:  // a fragment over a delta row
          before.push_back({ChangeKind::insert, {}, other});
          pinned[0].push_back(&row);
          break;
        default:  // and the other way round
          pinned[1].push_back(&row);
          after.push_back({ChangeKind::update, Position{1}, image});
      }
    }
    // Rows that are gone again, from a delta row.
    table::RowImage gone{"gone", "", "", {}};
    const schema::RecordType& type = *table::type_of(*schema(), table);
    gone.values.resize(type.properties.size());
    if (type.is_keyed()) {
      const bool is_text = type.properties[0].type.kind == ScalarKind::string;
      gone.id = is_text ? "gone" : "999";
      gone.values[0] = is_text ? Value("gone") : Value(std::int64_t{999});
    }
    before.push_back({ChangeKind::insert, {}, gone});
    gone.values.assign(type.properties.size(), Value());
    after.push_back({ChangeKind::remove, Position{1}, gone});
    write(table, before);
    for (const auto& fragment : pinned) pin(table, fragment);
    write(table, after);
  }
}

void SmallWorld::write(TableId table, const std::vector<table::RowChange>& rows) {
  if (rows.empty()) return;
  last_ = last_.next();
  table::ChangeSet changes{{{table, rows}}, {}};
  std::sort(changes.tables[0].rows.begin(), changes.tables[0].rows.end(),
            [](const auto& a, const auto& b) { return a.row.id < b.row.id; });
  const table::EncodedChangeSet encoded = table::encode(changes, *schema());
  std::vector<state::StateWrite> writes;
  table::append_effects(changes, encoded, *schema(), {kMain, last_}, writes);
  EXPECT_TRUE(state_->apply(writes, {last_, {}}).ok());
  changes_[last_] = std::make_shared<const std::string>(encoded.bytes);
}

void SmallWorld::pin(TableId table, const std::vector<const Row*>& rows) {
  if (rows.empty()) return;
  std::vector<table::FragmentRow> written;
  for (const Row* row : rows) {
    written.push_back({{row->id, row->src, row->dst, row->values}, {}, {}, false});
  }
  std::sort(written.begin(), written.end(),
            [](const auto& a, const auto& b) { return a.row.id < b.row.id; });
  const bool is_edge = schema()->edge_type(table) != nullptr;
  const table::Pin pin = fragments_.put(written, *table::type_of(*schema(), table), is_edge);
  last_ = last_.next();
  layers_ = layers_->with(last_, kMain, {pin});
}

table::Image SmallWorld::image() const {
  return {state::StateView(state_), {{kMain, last_}}, schema(), *this, {layers_, &fragments_}};
}

Result<std::shared_ptr<const std::string>> SmallWorld::changes_at(Position position) const {
  const auto found = changes_.find(position);
  if (found == changes_.end()) return Error(ErrorCode::corrupt, "no such change set");
  return found->second;
}

}  // namespace braid::query_test
