// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/removed_names.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "query/lang/cypher/errors.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/cypher/schema_names.h"
#include "query/plan/analysis.h"
#include "query/plan/names.h"
#include "storage/schema/evolution.h"

namespace braid::engine {
namespace {

/// The labels and properties that `after` lacks, and the properties that one of its types has lost.
cypher::NameSet names_removed(const schema::Schema& before, const schema::Schema& after) {
  constexpr cypher::TypeSet kOwners = cypher::kNode | cypher::kEdge;
  cypher::NameSet names = cypher::declared_labels(before, kOwners);
  for (const std::string_view kept : cypher::declared_labels(after, kOwners)) names.erase(kept);
  const cypher::NameSet properties = cypher::declared_properties(after, {kOwners});
  const std::vector<schema::TypeRef> later = schema::types_of(after);
  for (const schema::TypeRef type : schema::types_of(before)) {
    const auto successor = std::ranges::find_if(later, [&](schema::TypeRef each) {
      return each->id == type->id || (each.is_edge == type.is_edge && each->name == type->name);
    });
    for (const schema::Property& property : type->properties) {
      if (successor == later.end() ? !properties.contains(property.name)
                                   : (*successor)->property(property.name) == nullptr)
        names.insert(property.name);
    }
  }
  return names;
}

/// The names of the properties that are read, unless a pattern shows that the owner has them.
std::set<std::string> uncertain_properties(const algebra::Statement& statement,
                                           const schema::Schema& schema) {
  using Kind = algebra::Expression::Kind;
  std::map<algebra::Slot, std::vector<const schema::RecordType*>> owners;
  const auto note_owners = [&](const algebra::Operator& op) {
    const auto* const match = algebra::as<algebra::Match>(op);
    if (match == nullptr) return;
    for (const algebra::NodePattern& node : match->nodes) {
      for (const schema::NodeType& type : schema.node_types()) {
        if (!node.labels.empty() && algebra::has_label(type, node.labels.front()))
          owners[node.slot].push_back(&type);
      }
    }
    for (const algebra::EdgePattern& edge : match->edges) {
      for (const std::string& name : edge.types) {
        for (const schema::EdgeType* const type : algebra::edge_tables(schema, name))
          owners[edge.slot].push_back(type);
      }
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = note_owners});
  std::set<std::string> names;
  const auto note_read = [&](const algebra::Expression& read) {
    if (read.kind != Kind::property) return;
    const algebra::Expression& owner = read.operands.front();
    const auto types = owner.kind == Kind::slot ? owners.find(owner.slot) : owners.end();
    const auto lacks_it = [&](const schema::RecordType* type) {
      return type->property(read.names.front()) == nullptr;
    };
    if (types == owners.end() || std::ranges::any_of(types->second, lacks_it))
      names.insert(read.names.front());
  };
  algebra::visit_all(statement.relation, {.on_expression = note_read});
  return names;
}

/// Adds a string, and its parts if it is a filter of APOC such as '+Person|-Pet'.
void add_quoted_names(std::string_view text, std::set<std::string>& names) {
  names.emplace(text);
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of("|+-<>/,:", begin), text.size());
    names.emplace(text.substr(begin, end - begin));
    begin = text.find_first_not_of(' ', end + 1);
  }
}

}  // namespace

Status refuse_removed_names(std::string_view text, const algebra::Statement& statement,
                            const schema::Schema& before, const schema::Schema& after) {
  if (before.is_schemaless() || after.is_schemaless()) return Unit{};
  const cypher::NameSet removed = names_removed(before, after);
  if (removed.empty()) return Unit{};
  std::set<std::string> used = uncertain_properties(statement, after);
  BRAID_ASSIGN(const std::vector<cypher::Token> tokens, cypher::tokenize(text));
  for (const cypher::Token& token : tokens) {
    if (token.kind == cypher::Token::Kind::string) add_quoted_names(token.text, used);
  }
  for (const std::string& name : used) {
    const bool was_edge_type =
        !algebra::edge_tables(before, name).empty() && algebra::edge_tables(after, name).empty();
    if (!was_edge_type && !removed.contains(name)) continue;
    return Error(ErrorCode::type_error,
                 "the check uses " + cypher::cited(name) + ", which the merge drops or renames")
        .with("remedy", "keep the name, or have an administrator change the check");
  }
  return Unit{};
}

}  // namespace braid::engine
