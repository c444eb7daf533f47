// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_errors.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/value/value_text.h"
#include "storage/schema/named_rules.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {

Error row_violation(std::string constraint, std::string message, const RowRef& row) {
  return row_error(ErrorCode::constraint_violation, std::move(message), row.type, row.ordinal,
                   row.change.row.id)
      .with("constraint", std::move(constraint));
}

Error not_unique(const RowRef& row, std::uint32_t unique, const std::string& holder) {
  const schema::RecordType& type = row.type;
  const std::string names = member_names(type, type.uniques[unique]);
  const schema::NamedDeclaration* const owner = schema::owner_of_unique(type, unique);
  std::string message =
      fmt::format("{} \"{}\" has the same ({}) as \"{}\", which must be unique",
                  constrained_name(type, owner), row.change.row.id, names, holder);
  const Error error =
      with_declaration(row_violation("unique", std::move(message), row), type, owner)
          .with("field", names)
          .with("holder", holder);
  constexpr std::size_t kShownBytesMax = 200;
  const RowImage& image = row.change.row;
  std::string text;
  for (const schema::Member& member : type.uniques[unique]) {
    if (member.kind == schema::Member::Kind::label) continue;
    if (!text.empty()) text += ", ";
    if (!member.is_endpoint()) {
      columnar::append_json(text, value_of_member(image.values, member));
    } else {
      text += member.kind == schema::Member::Kind::source ? image.src : image.dst;
    }
  }
  return text.size() <= kShownBytesMax ? error.with("value", text) : error;
}

Error missing_endpoint(const RowRef& edge, const schema::NodeType& node_type, std::string_view id,
                       std::string_view which) {
  Error error =
      row_violation("endpoint",
                    fmt::format("there is no {} for the edge {} to {}", cited_row(node_type, id),
                                shown_type_name(edge.type, edge.change.row),
                                which == "from" ? "leave" : "reach"),
                    edge)
          .with("field", std::string(which))
          .with("value", std::string(id));
  const bool has_date_key = std::ranges::any_of(node_type.key, [&](const schema::Member& member) {
    return node_type.properties[member.property].type.kind == columnar::ScalarKind::date;
  });
  if (!has_date_key) return error;
  return error.with(
      "remedy",
      "in an identity, a Date is written as days since 1970-01-01: \"19787\" for 2024-03-05");
}

Error removed_endpoint(const schema::Schema& schema, const schema::EdgeType& type,
                       const RowImage& edge, bool is_source) {
  const schema::NodeType& node_type = is_source ? schema.from_type(type) : schema.to_type(type);
  const std::string& node = is_source ? edge.src : edge.dst;
  return row_error(ErrorCode::constraint_violation,
                   fmt::format("{} would go while the {} \"{}\" ends there",
                               cited_row(node_type, node), shown_type_name(type, edge), edge.id),
                   type, kNoOrdinal, edge.id)
      .with("constraint", "endpoint")
      .with("field", is_source ? "from" : "to")
      .with("value", node);
}

Error wrong_cardinality(const RowRef& row, const schema::EdgeType& type,
                        const schema::NodeType& from, std::string_view source,
                        std::uint64_t degree) {
  const std::string upper =
      type.cardinality.max ? std::to_string(*type.cardinality.max) : std::string();
  Error error =
      row_violation("cardinality",
                    fmt::format("{} \"{}\" would have {} {} edges; allowed are {}..{}", from.name,
                                source, degree, type.name, type.cardinality.min, upper),
                    row)
          .with("source", std::string(source))
          .with("actual", degree);
  if (degree >= type.cardinality.min) return error;
  return error.with(
      "remedy",
      fmt::format("write the missing edges in the same commit, or declare {} with @card(0..{})",
                  type.name, upper));
}

}  // namespace braid::table
