// SPDX-License-Identifier: Apache-2.0
#include "storage/table/conflict_terms.h"

#include <bit>

#include "base/util/hash.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

/// The sequencer notes each term while other commits wait.
constexpr std::size_t kWrittenValuesMax = 32'768;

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

}  // namespace

Term label_term(TableId table, std::string_view label) {
  return base::xxh3_128(label).high + table.value;
}

Term other_term(TableId table, std::string_view property) {
  return base::xxh3_128(property).low + table.value;
}

Term text_term(TableId table, std::string_view property, std::string_view text) {
  return mixed_term(other_term(table, property), base::xxh3_128(text).low);
}

Term number_term(TableId table, std::string_view property, double number) {
  return mixed_term(other_term(table, property),
                    number == 0 ? 0 : std::bit_cast<std::uint64_t>(number));
}

WrittenTerms written_terms(const std::set<Term>& labels, const ChangeSet& changes,
                           const schema::Schema& schema) {
  if (!schema.is_schemaless()) return {};
  if (changes.row_count() > kWrittenValuesMax) return {labels};
  std::vector<Term> values;
  for (const TableChanges& changed : changes.tables) {
    for (const RowChange& change : changed.rows) {
      const Value::Object& properties = schemaless_properties(change.row);
      if (values.size() + properties.names.size() > kWrittenValuesMax) return {labels};
      for (std::size_t i = 0; i < properties.names.size(); ++i)
        values.push_back(stored_term(changed.table, properties.names[i], properties.values[i]));
    }
  }
  return {labels, std::move(values)};
}

}  // namespace braid::table
