// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/violations.h"

#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "storage/schema/named_rules.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/diff_candidates.h"
#include "txn/merge/bound_draft.h"
#include "txn/merge/merged_rows.h"

namespace braid::merge {
namespace {

using state::Direction;

bool needs_check(const Draft::Row& row) {
  return row.after && (row.is_rechecked || row.is_changed());
}

/// Checks one type.
class TypeCheck {
 public:
  TypeCheck(Draft& draft, schema::TypeRef type, std::vector<Violation>& out)
      : draft_(draft), type_(type), rows_(draft.rows(type->id)), out_(out) {}

  Status run() {
    std::set<std::uint32_t> uniques;
    for (const auto& [id, row] : rows_) {
      BRAID_TRY(draft_.store().step_row());
      if (needs_check(row)) BRAID_TRY(check_row(*row.after));
      if (!row.after || uniques.size() == type_->uniques.size()) continue;
      for (const std::uint32_t i : table::uniques_for(*type_.record, *row.after)) uniques.insert(i);
    }
    for (const std::uint32_t i : uniques) BRAID_TRY(check_unique(i));
    if (!type_.is_edge) return Unit{};
    BRAID_TRY(check_endpoints());
    return type_.edge()->cardinality.limits() ? check_cardinality() : Status(Unit{});
  }

 private:
  Status check_row(const table::RowImage& row) {
    BRAID_ASSIGN(auto violation, value_violation(draft_.schema(), type_, row, draft_.store()));
    if (!violation) return Unit{};
    if (is_mistyped(*type_.record, row)) mistyped_.insert(row.id);
    out_.push_back(*std::move(violation));
    return Unit{};
  }

  Status check_unique(std::uint32_t constraint) {
    const std::vector<schema::Member>& members = type_->uniques[constraint];
    struct Holders {
      std::set<std::string> ids;
      bool is_new = false;
    };
    std::map<std::string, Holders> by_tuple;
    history::Charge memory(draft_.store());
    for (const auto& [id, row] : rows_) {
      if (!row.after || mistyped_.contains(id)) continue;
      const auto tuple = table::unique_tuple(*type_.record, members, *row.after);
      if (!tuple) continue;
      BRAID_TRY(memory.grow(4 * sizeof(Holders) + tuple->size() + id.size()));
      Holders& holders = by_tuple[*tuple];
      holders.ids.insert(id);
      holders.is_new = holders.is_new || !row.before ||
                       table::unique_tuple(*type_.record, members, row.before->row) != tuple;
    }
    std::map<std::string, Violation> found;
    for (auto& [tuple, holders] : by_tuple) {
      if (holders.is_new) {
        BRAID_ASSIGN(const auto stored, draft_.stored_holder(type_->id, constraint, tuple));
        if (stored && !rows_.contains(*stored)) holders.ids.insert(*stored);
      }
      if (holders.ids.size() < 2) continue;
      found.emplace(*holders.ids.begin(),
                    unique_violation(type_, constraint, {holders.ids.begin(), holders.ids.end()},
                                     holders.ids.size()));
    }
    for (auto& [id, violation] : found) out_.push_back(std::move(violation));
    return Unit{};
  }

  const schema::NodeType& end_type(Direction direction) const {
    const schema::Schema& schema = draft_.schema();
    return direction == Direction::kOut ? schema.from_type(*type_.edge())
                                        : schema.to_type(*type_.edge());
  }

  Status check_endpoints() {
    std::map<std::string, Violation> orphans;
    for (const Direction direction : {Direction::kOut, Direction::kIn}) {
      const schema::NodeType& nodes = end_type(direction);
      const auto end = direction == Direction::kOut ? &table::RowImage::src : &table::RowImage::dst;
      const auto report = [&](const std::string& edge, const std::string& node) {
        orphans.try_emplace(
            edge, endpoint_violation(draft_.schema(), *type_.edge(), edge, direction, node));
      };
      for (const auto& [id, row] : rows_) {
        if (!row.after) continue;
        BRAID_ASSIGN(const bool exists, draft_.exists(nodes.id, *row.after.*end));
        if (!exists) report(id, *row.after.*end);
      }
      for (const auto& [node, row] : draft_.rows(nodes.id)) {
        if (row.after || !row.before) continue;
        BRAID_ASSIGN(const auto edges, draft_.stored_edges(type_->id, node, direction));
        for (const std::string& edge : edges) {
          if (rows_.contains(edge)) continue;
          BRAID_TRY(draft_.hold(2 * sizeof(Violation)));
          report(edge, node);
        }
      }
    }
    for (auto& [id, violation] : orphans) out_.push_back(std::move(violation));
    return Unit{};
  }

  /// Adds the nodes whose number of edges may be wrong.
  Status add_sources(history::ChargedIds& sources) {
    const schema::NodeType& nodes = end_type(Direction::kOut);
    if (draft_.has_new_cardinality(type_->id) && draft_.is_stored(nodes.id)) {
      draft_.depend_on(nodes.id);
      if (draft_.is_stored(type_->id)) draft_.depend_on(type_->id);
      BRAID_TRY(sources.insert_all(draft_.stored(), {&nodes, false}));
    }
    for (const std::string& node : draft_.rechecked_sources(type_->id))
      BRAID_TRY(sources.insert(node));
    for (const auto& [id, row] : rows_) {
      if (!row.is_rechecked && row.before && row.after && row.before->row.src == row.after->src)
        continue;
      if (row.before) BRAID_TRY(sources.insert(row.before->row.src));
      if (row.after) BRAID_TRY(sources.insert(row.after->src));
    }
    if (type_.edge()->cardinality.min == 0) return Unit{};
    for (const auto& [id, row] : draft_.rows(nodes.id)) {
      if (row.after && !row.before) BRAID_TRY(sources.insert(id));
    }
    return Unit{};
  }

  Status check_cardinality() {
    const schema::Cardinality& allowed = type_.edge()->cardinality;
    const schema::NodeType& nodes = end_type(Direction::kOut);
    const auto tables = table::tables_with_same_source(draft_.schema(), *type_.edge());
    if (tables.front() != type_.edge()) return Unit{};  // the check of the first table covers all
    std::multimap<std::string_view, std::pair<TableId, std::string_view>> drafted;
    history::ChargedIds sources(draft_.store());
    for (const schema::EdgeType* counted : tables) {
      for (const auto& [id, row] : draft_.rows(counted->id)) {
        if (row.after)
          drafted.emplace(row.after->src, std::pair(counted->id, std::string_view(id)));
      }
      BRAID_TRY(TypeCheck(draft_, {counted, true}, out_).add_sources(sources));
    }
    for (const std::string& source : sources.ids()) {
      BRAID_TRY(draft_.store().step_row());
      std::vector<std::pair<TableId, std::string>> edges;
      for (const schema::EdgeType* counted : tables) {
        BRAID_ASSIGN(auto stored, draft_.stored_edges(counted->id, source, Direction::kOut));
        for (std::string& id : stored) {
          if (!draft_.rows(counted->id).contains(id))
            edges.emplace_back(counted->id, std::move(id));
        }
      }
      for (auto [edge, end] = drafted.equal_range(source); edge != end; ++edge)
        edges.emplace_back(edge->second);
      if (edges.size() >= allowed.min && (!allowed.max || edges.size() <= *allowed.max)) continue;
      BRAID_ASSIGN(const bool exists, draft_.exists(nodes.id, source));
      if (!exists) continue;
      BRAID_TRY(draft_.hold(2 * sizeof(Violation) + edges.size() * sizeof(edges.front())));
      out_.push_back(cardinality_violation(draft_.schema(), *type_.edge(), source, edges.size()));
      out_.back().edges = std::move(edges);
    }
    return Unit{};
  }

  Draft& draft_;
  schema::TypeRef type_;
  const Draft::Rows& rows_;
  std::vector<Violation>& out_;
  std::set<std::string> mistyped_;
};

}  // namespace

std::string Violation::property() const { return table::member_names(*type.record, members); }

const std::string& Violation::type_name() const {
  return table::constrained_name(*type.record, declaration);
}

Result<std::optional<Violation>> value_violation(const schema::Schema& schema, schema::TypeRef type,
                                                 const table::RowImage& row,
                                                 const history::Store& store) {
  const Status valid = check_values(*type.record, row, store);
  if (valid) return std::nullopt;
  const Error& error = valid.error();
  if (error.detail("field") == nullptr) return error;  // the check was interrupted
  const std::string* const constraint = error.detail("constraint");
  const std::string& field = *error.detail("field");
  Violation violation{Violation::Kind::kValue, constraint != nullptr ? *constraint : "type", type,
                      row.id};
  violation.message = error.message();
  if (const std::string* const declared = error.detail("name")) {
    violation.declaration = schema.named(*declared);
    schema::NamedDeclaration broken = *violation.declaration;
    broken.properties = {field};
    violation.members = schema::members_of(broken, *type.record);
    return violation;
  }
  const std::size_t property = *type->property_index(field);
  violation.members = {{schema::Member::Kind::property, property}};
  if (constraint == nullptr) {
    violation.message = fmt::format("{} of {} is not a value of {}", field, type->name,
                                    to_string(type->properties[property].type));
  }
  return violation;
}

Violation unique_violation(schema::TypeRef type, std::uint32_t constraint,
                           std::vector<std::string> ids, std::uint64_t count) {
  Violation violation{Violation::Kind::kUnique, "unique", type, ids[0], type->uniques[constraint]};
  violation.declaration = schema::owner_of_unique(*type.record, constraint);
  violation.message =
      fmt::format("{} \"{}\" and \"{}\"{} have the same ({}), which must be unique",
                  violation.type_name(), ids[0], ids[1],
                  count > 2 ? fmt::format(" and {} more", count - 2) : "", violation.property());
  violation.rows = std::move(ids);
  return violation;
}

Violation endpoint_violation(const schema::Schema& schema, const schema::EdgeType& type,
                             const std::string& id, state::Direction end, const std::string& node) {
  const bool is_source = end == Direction::kOut;
  Violation violation{Violation::Kind::kEndpoint, "endpoint", {&type, true}, id};
  violation.message = fmt::format(
      "the {} of the edge, {}, does not exist", is_source ? "source" : "target",
      table::cited_row(is_source ? schema.from_type(type) : schema.to_type(type), node));
  return violation;
}

Violation cardinality_violation(const schema::Schema& schema, const schema::EdgeType& type,
                                const std::string& node, std::uint64_t edges) {
  Violation violation{Violation::Kind::kCardinality, "cardinality", {&type, true}, node};
  violation.message =
      fmt::format("{} \"{}\" has {} {} edges, but the type has {}", schema.from_type(type).name,
                  node, edges, type.name, schema::cardinality_text(type.cardinality));
  return violation;
}

Result<std::vector<Violation>> find_violations(Draft& draft) {
  std::vector<Violation> violations;
  for (const schema::TypeRef type : schema::types_of(draft.schema())) {
    BRAID_TRY(TypeCheck(draft, type, violations).run());
  }
  BRAID_TRY(add_repeated_keys(draft, violations));
  return violations;
}

}  // namespace braid::merge
