// SPDX-License-Identifier: Apache-2.0
// `db.indexes` and `db.constraints`, which also supply the rows of SHOW INDEXES and SHOW
// CONSTRAINTS.
#include <algorithm>
#include <deque>
#include <string>
#include <utility>

#include "base/util/hash.h"
#include "base/value/fields.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "query/lang/cypher/declaration_text.h"
#include "query/runtime/context.h"
#include "storage/schema/bindings.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/text_analyzers.h"

namespace braid::engine {
namespace {

/// The same on every branch, and exact as a JSON number.
Value shown_declaration_id(const schema::NamedDeclaration& declaration) {
  return static_cast<std::int64_t>(base::xxh3_128(declaration.name).low >> 16U);
}

Value names_or_null(const std::vector<std::string>& names) {
  return names.empty() ? Value() : Value(Value::List(names.begin(), names.end()));
}

std::string index_provider(const schema::NamedDeclaration& index) {
  return std::string(index.is_constraint() ? "range" : schema::name_of(index.kind)) + "-braid";
}

Value shown_index_options(const schema::NamedDeclaration& index) {
  Value::Object settings;
  if (index.kind == schema::NamedDeclaration::Kind::fulltext) {
    settings = columnar::make_fields(
        {{"fulltext.analyzer", std::string(schema::shown_analyzer(index.analyzer))},
         {"fulltext.eventually_consistent", false}});
  } else if (index.kind == schema::NamedDeclaration::Kind::vector) {
    if (index.dimensions != 0)
      settings = columnar::make_fields({{"vector.dimensions", std::int64_t{index.dimensions}}});
    columnar::append_field(settings, "vector.similarity_function",
                           std::string(cypher::similarity_name(index.metric)));
    if (index.computes_vectors())
      columnar::append_field(settings, "embed.source", index.embed_source);
    const std::string& model = index.embed_model.empty() ? index.recorded_model : index.embed_model;
    if (!model.empty()) columnar::append_field(settings, "embed.model", model);
    if (index.is_given) columnar::append_field(settings, "embed.given", true);
  }
  return columnar::make_fields(
      {{"indexConfig", std::move(settings)}, {"indexProvider", index_provider(index)}});
}

// An index answers from the commit that declares it, so it is always online.
Value::List shown_index(const schema::NamedDeclaration& index) {
  return {shown_declaration_id(index),
          index.name,
          "ONLINE",
          100.0,
          std::string(index.is_constraint() ? "RANGE" : cypher::shown_type(index)),
          index.is_edge ? "RELATIONSHIP" : "NODE",
          names_or_null(index.labels),
          names_or_null(index.properties),
          index_provider(index),
          index.is_constraint() ? Value(index.name) : Value(),
          Value(),
          Value(),
          Value(),
          shown_index_options(index),
          "",
          cypher::create_statement(index)};
}

Value::List shown_constraint(const schema::NamedDeclaration& constraint, bool has_index) {
  return {
      shown_declaration_id(constraint),
      constraint.name,
      std::string(cypher::shown_type(constraint)),
      constraint.is_edge ? "RELATIONSHIP" : "NODE",
      names_or_null(constraint.labels),
      names_or_null(constraint.properties),
      has_index ? Value(constraint.name) : Value(),
      constraint.types.empty() ? Value() : Value(cypher::constraint_types_text(constraint.types)),
      has_index ? shown_index_options(constraint) : Value(),
      cypher::create_statement(constraint)};
}

class DeclarationCursor final : public runtime::ProcedureCursor {
 public:
  DeclarationCursor(const schema::Schema& schema, bool lists_constraints)
      : lists_constraints_(lists_constraints) {
    for (const schema::NamedDeclaration& one : schema.document().named) {
      if (one.is_plan()) continue;
      if (one.is_unique() || one.is_constraint() == lists_constraints) listed_.push_back(&one);
    }
    for (const auto& [label, kind] : schema.bindings().kinds()) {
      if (!lists_constraints || !kind.is_unique) continue;
      schema::NamedDeclaration& key = keys_.emplace_back();
      key.name = schema::key_constraint_name(label);
      key.kind = schema::NamedDeclaration::Kind::unique;
      key.labels = {label};
      key.properties = kind.key;
      listed_.push_back(&key);
    }
    std::ranges::sort(listed_, {}, &schema::NamedDeclaration::name);
  }

  Status start(const datum::Datum::List& /*arguments*/) override {
    next_ = 0;
    return Unit{};
  }

  Result<bool> next(datum::Datum::List& row) override {
    if (next_ == listed_.size()) return false;
    const schema::NamedDeclaration& one = *listed_[next_++];
    row.clear();
    const bool has_index = one.is_unique() && std::ranges::count(keys_, one) == 0;
    for (const Value& value :
         lists_constraints_ ? shown_constraint(one, has_index) : shown_index(one)) {
      BRAID_ASSIGN(row.emplace_back(), datum::from_value(value));
    }
    return true;
  }

 private:
  bool lists_constraints_;
  /// The keys of the plan, as the constraints that they amount to.
  std::deque<schema::NamedDeclaration> keys_;
  std::vector<const schema::NamedDeclaration*> listed_;
  std::size_t next_ = 0;
};

}  // namespace

std::vector<runtime::BuiltInProcedure> declaration_procedures() {
  using datum::Type;
  runtime::BuiltInProcedure indexes;
  indexes.name = "db.indexes";
  indexes.results = {{"id", Type::integer},
                     {"name", Type::string},
                     {"state", Type::string},
                     {"populationPercent", Type::real},
                     {"type", Type::string},
                     {"entityType", Type::string},
                     {"labelsOrTypes", Type::list},
                     {"properties", Type::list},
                     {"indexProvider", Type::string},
                     {"owningConstraint", Type::string},
                     {"lastRead", Type::date_time},
                     {"readCount", Type::integer},
                     {"trackedSince", Type::date_time},
                     {"options", Type::map},
                     {"failureMessage", Type::string},
                     {"createStatement", Type::string}};
  indexes.open = [](runtime::Context& context) {
    return std::make_unique<DeclarationCursor>(context.graph.context().declarations(), false);
  };

  runtime::BuiltInProcedure constraints;
  constraints.name = "db.constraints";
  constraints.results = {{"id", Type::integer},         {"name", Type::string},
                         {"type", Type::string},        {"entityType", Type::string},
                         {"labelsOrTypes", Type::list}, {"properties", Type::list},
                         {"ownedIndex", Type::string},  {"propertyType", Type::string},
                         {"options", Type::map},        {"createStatement", Type::string}};
  constraints.open = [](runtime::Context& context) {
    return std::make_unique<DeclarationCursor>(context.graph.context().declarations(), true);
  };
  return {indexes, constraints};
}

}  // namespace braid::engine
