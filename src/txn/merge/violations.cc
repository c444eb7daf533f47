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
#include "txn/history/written_rows.h"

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
      if (needs_check(row)) check_row(*row.after);
      if (!row.after || uniques.size() == type_->uniques.size()) continue;
      for (const std::uint32_t i : table::uniques_for(*type_.record, *row.after)) uniques.insert(i);
    }
    for (const std::uint32_t i : uniques) BRAID_TRY(check_unique(i));
    if (!type_.is_edge) return Unit{};
    BRAID_TRY(check_endpoints());
    return type_.edge()->cardinality.limits() ? check_cardinality() : Status(Unit{});
  }

 private:
  void check_row(const table::RowImage& row) {
    const Status valid = check_values(*type_.record, row);
    if (valid) return;
    const Error& error = valid.error();
    if (const std::string* const declared = error.detail("name"))
      return report_named(*draft_.schema().named(*declared), row, error);
    const std::string* const constraint = error.detail("constraint");
    const std::size_t property = *type_->property_index(*error.detail("field"));
    const std::string& name = type_->properties[property].name;
    // A value of another type cannot be encoded into a tuple.
    if (constraint == nullptr) mistyped_.insert(row.id);
    out_.push_back({Violation::Kind::kValue,
                    constraint != nullptr ? *constraint : "type",
                    type_,
                    row.id,
                    {{schema::Member::Kind::property, property}},
                    {},
                    constraint != nullptr
                        ? error.message()
                        : fmt::format("{} of {} is not a value of {}", name, type_->name,
                                      to_string(type_->properties[property].type))});
  }

  void report_named(const schema::NamedDeclaration& declaration, const table::RowImage& row,
                    const Error& error) {
    schema::NamedDeclaration broken = declaration;
    broken.properties = {*error.detail("field")};
    out_.push_back({.kind = Violation::Kind::kValue,
                    .constraint = *error.detail("constraint"),
                    .type = type_,
                    .id = row.id,
                    .members = schema::members_of(broken, *type_.record),
                    .message = error.message(),
                    .declaration = &declaration});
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
      Violation violation{
          Violation::Kind::kUnique, "unique", type_,
          *holders.ids.begin(),     members,  {holders.ids.begin(), holders.ids.end()}};
      violation.declaration = schema::owner_of_unique(*type_.record, constraint);
      violation.message = fmt::format(
          "{} \"{}\" and \"{}\"{} have the same ({}), which must be unique", violation.type_name(),
          violation.rows[0], violation.rows[1],
          violation.rows.size() > 2 ? fmt::format(" and {} more", violation.rows.size() - 2) : "",
          violation.property());
      found.emplace(violation.rows.front(), std::move(violation));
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
    std::map<std::string, std::string> orphans;  // edge to message
    for (const Direction direction : {Direction::kOut, Direction::kIn}) {
      const schema::NodeType& nodes = end_type(direction);
      const auto end = direction == Direction::kOut ? &table::RowImage::src : &table::RowImage::dst;
      const auto report = [&](const std::string& edge, const std::string& node) {
        orphans.try_emplace(edge, fmt::format("the {} of the edge, {} \"{}\", does not exist",
                                              direction == Direction::kOut ? "source" : "target",
                                              nodes.name, node));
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
    for (auto& [id, message] : orphans) {
      out_.push_back(
          {Violation::Kind::kEndpoint, "endpoint", type_, id, {}, {}, std::move(message)});
    }
    return Unit{};
  }

  /// Adds the nodes whose number of edges may be wrong.
  Status add_sources(history::IdSet& sources) {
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
    history::IdSet sources(draft_.store());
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
      std::string message =
          fmt::format("{} \"{}\" has {} {} edges, but the type has {}", nodes.name, source,
                      edges.size(), type_->name, schema::cardinality_text(allowed));
      out_.push_back({Violation::Kind::kCardinality,
                      "cardinality",
                      type_,
                      source,
                      {},
                      {},
                      std::move(message),
                      std::move(edges)});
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

Result<std::vector<Violation>> find_violations(Draft& draft) {
  std::vector<Violation> violations;
  for (const schema::TypeRef type : schema::types_of(draft.schema())) {
    BRAID_TRY(TypeCheck(draft, type, violations).run());
  }
  return violations;
}

}  // namespace braid::merge
