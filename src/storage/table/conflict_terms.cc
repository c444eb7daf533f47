// SPDX-License-Identifier: Apache-2.0
#include "storage/table/conflict_terms.h"

#include <bit>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "base/value/large_value.h"
#include "storage/schema/schemaless.h"
#include "storage/state/keys.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

/// The sequencer notes each term while other commits wait.
constexpr env::Cap kWrittenValuesMax{32'768, 4, env::Beyond::kConflicts};

Term mixed_term(Term left, std::uint64_t right) {
  const std::uint64_t both[] = {left, right};
  return base::xxh3_128(std::string_view(reinterpret_cast<const char*>(both), sizeof both)).low;
}

Term stored_term(TableId table, std::string_view property, const Value& value) {
  if (const auto* text = value.as<std::string>(); text && value.tag() == Value::Tag::kNone)
    return text_term(table, property, *text);
  if (const auto* real = value.as<double>()) return number_term(table, property, *real);
  if (const auto* integer = value.as<std::int64_t>())
    return number_term(table, property, static_cast<double>(*integer));
  if (const auto* natural = value.as<std::uint64_t>())
    return number_term(table, property, static_cast<double>(*natural));
  return other_term(table, property);
}

void add_endpoint_terms(TableId table, const RowChange& change, std::vector<Term>& out) {
  using state::Direction;
  const RowImage& edge = change.row;
  const auto* const name = change.kind != ChangeKind::insert
                               ? nullptr
                               : edge.values[schema::kTypeProperty].as<std::string>();
  for (const Direction direction : {Direction::kOut, Direction::kIn}) {
    const Term edges = key_term(state::adjacency_endpoint_prefix(
        direction, table, {}, direction == Direction::kOut ? edge.src : edge.dst));
    out.push_back(edges_term(edges, name ? std::optional(label_term(table, *name)) : std::nullopt));
  }
}

}  // namespace

Term key_term(std::string_view key) {
  constexpr std::size_t kBranchOffset = state::kTablePrefixBytes - sizeof(BranchIncarnation);
  return mixed_term(base::xxh3_128(key.substr(0, kBranchOffset)).low,
                    base::xxh3_128(key.substr(state::kTablePrefixBytes)).low);
}

Term edges_term(Term edges, std::optional<Term> type) {
  return mixed_term(edges, type.value_or(0));
}

Term label_term(TableId table, std::string_view label) {
  return base::xxh3_128(label).high + table.value;
}

Term other_term(TableId table, std::string_view property) {
  return base::xxh3_128(property).low + table.value;
}

Term text_term(TableId table, std::string_view property, std::string_view text) {
  // A reference, whose text is not at hand, has the same term.
  if (1 + text.size() >= columnar::kLargeValueBytes) return other_term(table, property);
  return mixed_term(other_term(table, property), base::xxh3_128(text).low);
}

Term number_term(TableId table, std::string_view property, double number) {
  return mixed_term(other_term(table, property),
                    number == 0 ? 0 : std::bit_cast<std::uint64_t>(number));
}

WrittenTerms written_terms(const std::set<Term>& labels, const BuiltChanges& built,
                           const schema::Schema& schema) {
  if (!schema.is_schemaless()) return {};
  const ChangeSet& changes = built.changes;
  if (changes.row_count() > kWrittenValuesMax() || !built.moved.empty()) return {labels};
  std::vector<Term> values;
  for (const TableChanges& changed : changes.tables) {
    for (const RowChange& change : changed.rows) {
      if (!change.row.src.empty()) add_endpoint_terms(changed.table, change, values);
      const Value::Object& properties = schemaless_properties(change.row);
      if (values.size() + properties.names.size() > kWrittenValuesMax()) return {labels};
      for (std::size_t i = 0; i < properties.names.size(); ++i)
        values.push_back(stored_term(changed.table, properties.names[i], properties.values[i]));
    }
  }
  return {labels, std::move(values)};
}

}  // namespace braid::table
