// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/compiled_query.h"

#include <algorithm>
#include <bit>

#include "engine/statements/front_end.h"
#include "engine/statements/parameter_notation.h"
#include "engine/statements/pattern_probes.h"
#include "engine/statements/procedures/command_statement.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/schema_statement.h"
#include "formats/input/tabular/mapping/column_reader.h"
#include "query/lang/cypher/compile.h"
#include "query/lang/cypher/merged_columns.h"
#include "query/lang/cypher/schema_command.h"
#include "query/lang/gq/lower.h"
#include "query/plan/analysis.h"
#include "query/plan/given_values.h"
#include "query/plan/optimizer/guards.h"
#include "query/runtime/context.h"

namespace braid::engine {
namespace {

void add_arrow_warnings(algebra::Statement& statement, const schema::Schema& schema) {
  std::vector<Warning> arrows = arrow_warnings(statement, schema);
  if (arrows.empty()) return;
  statement.warnings = [others = std::move(statement.warnings), more = std::move(arrows)](
                           const Parameters& given, std::uint32_t added_lines) {
    std::vector<Warning> all = others ? others(given, added_lines) : std::vector<Warning>();
    all.insert(all.end(), more.begin(), more.end());
    return all;
  };
}

}  // namespace

Result<std::shared_ptr<const CompiledQuery>> CompiledQuery::compile(
    const QueryText& query, std::shared_ptr<const schema::Catalog> catalog,
    const Procedures& procedures) {
  if (uses_front_end(query.language)) {
    return Error(ErrorCode::unsupported,
                 "only .gq and Cypher statements can be used here; run this statement on its own");
  }
  auto out = std::make_shared<CompiledQuery>();
  algebra::Statement& statement = out->statement_;
  const schema::Schema& schema = catalog->schema();
  out->catalog_ = std::move(catalog);
  if (query.language == Language::kCypher) {
    if (!query.name.empty()) {
      return Error(ErrorCode::bad_request, "a Cypher statement has no name; leave the name out")
          .with("query", std::string(query.name));
    }
    BRAID_ASSIGN(statement, cypher::compile(query.text, schema, procedures, built_in_procedures));
    statement.may_skip_errors = true;
    algebra::find_given_values(statement);
    cypher::bind_columns(statement, schema, tabular::column_reader);
    if (!schema.is_schemaless()) add_arrow_warnings(statement, schema);
    if (statement.relation.empty() && statement.mode != algebra::Statement::Mode::explain) {
      BRAID_ASSIGN(out->schema_command_, cypher::schema_command_of(query.text));
      if (out->schema_command_ != nullptr) statement.parameters = out->schema_command_->parameters;
    }
  } else {
    BRAID_ASSIGN(out->gq_, gq::compile(query.text, query.name, schema));
    if (const ir::ReadQuery* const read = out->gq_read()) {
      statement = gq::lower(*read, schema);
    } else {
      out->table_writes_ = gq::lower(*out->gq_mutation(), schema);
      for (const auto& each : out->gq_mutation()->parameters)
        statement.parameters.push_back(each.name);
    }
    using Mode = algebra::Statement::Mode;
    if (out->gq_->mode == gq::Compiled::Mode::explain) statement.mode = Mode::explain;
    if (out->gq_->mode == gq::Compiled::Mode::profile) statement.mode = Mode::profile;
  }
  if (!statement.parameters.empty())
    out->guarded_ = optimizer::guarded_expressions(statement.relation);
  const bool has_command = std::ranges::any_of(statement.relation, is_command_call);
  out->calls_command_ = has_command && statement.mode != algebra::Statement::Mode::explain;
  out->writes_ = has_command || out->gq_mutation() != nullptr ||
                 algebra::writes(statement.relation) ||
                 (out->schema_command_ != nullptr && !is_optional_schema_statement(*out));
  out->is_volatile_ = std::any_of(statement.relation.begin(), statement.relation.end(),
                                  [](const auto& op) { return algebra::is_volatile(op); });
  return out;
}

std::shared_ptr<const CompiledQuery> CompiledQuery::of(
    algebra::Statement part, std::shared_ptr<const schema::Catalog> catalog) {
  auto out = std::make_shared<CompiledQuery>();
  out->catalog_ = std::move(catalog);
  out->statement_ = std::move(part);
  out->writes_ = algebra::writes(out->statement_.relation);
  out->guarded_ = optimizer::guarded_expressions(out->statement_.relation);
  out->is_volatile_ = true;
  return out;
}

const ir::ReadQuery* CompiledQuery::gq_read() const {
  return gq_ ? std::get_if<ir::ReadQuery>(&gq_->query) : nullptr;
}

const ir::Mutation* CompiledQuery::gq_mutation() const {
  return gq_ ? std::get_if<ir::Mutation>(&gq_->query) : nullptr;
}

std::vector<std::string> CompiledQuery::columns() const {
  if (statement_.mode != algebra::Statement::Mode::run) return {"plan"};
  std::vector<std::string> names;
  for (const algebra::Statement::Output& output : statement_.outputs) names.push_back(output.name);
  return names;
}

Result<std::vector<datum::Datum>> CompiledQuery::bind(const Parameters& parameters) const {
  std::vector<datum::Datum> out;
  if (gq_) {
    const auto& declared = gq_read() != nullptr ? gq_read()->parameters : gq_mutation()->parameters;
    BRAID_ASSIGN(const std::vector<Value> values, gq::bind(declared, parameters));
    return gq::parameter_datums(values);
  }
  for (const std::string& name : statement_.parameters) {
    const auto given = parameters.find(name);
    if (given == parameters.end()) {
      return Error(
          ErrorCode::bad_request, "the parameter $" + name + " has no value; supply one",
          {{"parameter", name}, {"class", "ParameterMissing"}, {"reason", "MissingParameter"}});
    }
    auto value = datum::from_value(given->second);
    if (!value) return value.error().with("parameter", name);
    out.push_back(*std::move(value));
  }
  if (const auto notation = notation_of(parameters))  // GivenValue::notation
    out.push_back(datum::Datum::integer(static_cast<std::int64_t>(*notation)));
  return out;
}

Result<std::shared_ptr<const algebra::Statement>> CompiledQuery::plan(
    const runtime::Source& source, const std::shared_ptr<const void>& layers,
    const runtime::Request& request, const datum::Budget& budget) const {
  constexpr std::uint64_t kComparisonInterval = 16;
  constexpr std::size_t kPlansMax = 8;
  algebra::Recording recording = request.recording();
  if (!writes_ && recording == algebra::Recording::findings) recording = algebra::Recording::none;
  const std::tuple kind(optimizer::guard_outcomes(guarded_, request.parameters),
                        source.image.is_restricted(), recording);
  const Position position = source.image.lineage().front().up_to;
  std::shared_ptr<const SizedPlan> known;
  const auto statement_of_known = [&known] {
    return std::shared_ptr<const algebra::Statement>(known, &known->statement);
  };
  {
    const env::Lock lock(mutex_);
    const auto runs_of = [](const auto& each) { return each.second.runs; };
    while (plans_.size() >= kPlansMax && !plans_.contains(kind))
      plans_.erase(std::ranges::min_element(plans_, {}, runs_of));
    CachedPlan& cached = plans_[kind];
    known = cached.plan;
    ++cached.runs;
    // The first runs number the tables, which makes their sizes known.
    const bool is_due = std::has_single_bit(cached.runs) ||
                        cached.runs % kComparisonInterval == 0 ||
                        position.value >= cached.position.value + kComparisonInterval;
    if (known != nullptr && !is_due && cached.layers.lock() == layers) return statement_of_known();
    cached.layers = layers;
    cached.position = position;
  }
  if (known != nullptr && !runtime::have_sizes_changed(known->sizes, source))
    return statement_of_known();
  const auto made = std::make_shared<SizedPlan>();
  std::optional<algebra::Statement> resolved;
  if (!guarded_.empty() || recording != algebra::Recording::none) {
    resolved = statement_;
    if (!guarded_.empty()) optimizer::resolve_guards(resolved->relation, request.parameters);
    algebra::mark_uses(*resolved, recording);
  }
  BRAID_ASSIGN(made->statement, runtime::make_plan(resolved ? *resolved : statement_, source,
                                                   request.options, budget, &made->sizes));
  const env::Lock lock(mutex_);
  plans_[kind].plan = known = made;
  return statement_of_known();
}

}  // namespace braid::engine
