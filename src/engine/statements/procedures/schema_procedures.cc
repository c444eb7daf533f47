// SPDX-License-Identifier: Apache-2.0
// apoc.schema.assert
#include <algorithm>
#include <string>
#include <utility>

#include "base/util/hash.h"
#include "engine/core/graph_core.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "engine/statements/schema_statement.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/named_syntax.h"

namespace braid::engine {
namespace {

/// The edits that give a schema the wanted indexes and constraints.
class SchemaAssertion {
 public:
  /// `given` has a list for each label, of properties and of lists of properties.
  Status want(const datum::Datum& given, bool is_constraint) {
    if (given.is_null()) return Unit{};
    for (const auto& [label, keys] : given.entries()) {
      for (const datum::Datum& key : apoc::items_of(keys)) {
        Named one;
        one.labels = {std::string(label)};
        BRAID_ASSIGN(one.properties, apoc::names_in(key));
        if (is_constraint)
          one.kind = key.is(datum::Type::list) ? Named::Kind::key : Named::Kind::unique;
        one.name = schema::generated_name(one);
        BRAID_TRY(schema::check_named(one));
        request_ += schema::print(one) + '\n';
        if (std::ranges::count(wanted_, one.name, &Named::name) == 0)
          wanted_.push_back(std::move(one));
        if (wanted_.size() > schema::kNamedDeclarationsMax) {
          return Error(ErrorCode::resource_limit, "too many indexes and constraints are listed")
              .with("limit", schema::kNamedDeclarationsMax);
        }
      }
    }
    return Unit{};
  }

  void compare(const schema::Document& document, bool drops_others) {
    using Edit = schema::NamedEdit::Action;
    request_ += drops_others ? "drop" : "keep";
    for (const Named& present : document.named) {
      if (present.labels.size() != 1 || present.kind == Named::Kind::merge || present.is_plan())
        continue;
      const auto is_same = [&present](const Named& one) {
        return !present.is_edge && one.kind == present.kind && one.labels == present.labels &&
               one.properties == present.properties;
      };
      const bool is_kept = std::erase_if(wanted_, is_same) > 0 || !drops_others;
      report(present, is_kept ? "KEPT" : "DROPPED");
      if (!is_kept)
        edits_.push_back(
            {present.is_constraint() ? Edit::drop_constraint : Edit::drop_index, present, true});
    }
    for (const Named& one : wanted_) {
      report(one, "CREATED");
      edits_.push_back({Edit::create, one, true});
    }
  }

  Result<StatementResult> apply(const Graph& graph, const MutateOptions& options) const {
    BRAID_ASSIGN(GraphCore* const core, authorise(graph, options));
    BRAID_ASSIGN(StatementResult done,
                 commit_schema_edits(*core, write::Method::mutate, edits_,
                                     base::sha256({"apoc.schema.assert\n", request_}), options));
    done.returned.rows = rows_;
    return done;
  }

 private:
  using Named = schema::NamedDeclaration;

  static Result<GraphCore*> authorise(const Graph& graph, const MutateOptions& options) {
    BRAID_ASSIGN(GraphCore* const core,
                 Permit(graph).core(
                     {need::change(options.branch, "mutate"),
                      need::on_target(Action::kSchemaApply, {}, options.branch, "apply_schema")}));
    BRAID_ASSIGN(const write::Writer* const writer, core->writer());
    BRAID_TRY(writer->authorise(write::Method::apply_schema, options));
    return core;
  }

  void report(const Named& one, const char* action) {
    const std::vector<std::string>& keys = one.properties;
    rows_.push_back({one.labels.front(), keys.size() == 1 ? Value(keys.front()) : Value(),
                     Value::List(keys.begin(), keys.end()), one.is_unique(), action});
  }

  std::vector<Named> wanted_;
  /// Identifies the arguments, for a retry.
  std::string request_;
  std::vector<schema::NamedEdit> edits_;
  runtime::Rows rows_;
};

Result<BoundCommand> bind_schema_assertion(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  SchemaAssertion assertion;
  BRAID_TRY(assertion.want(call[0], false));
  BRAID_TRY(assertion.want(call[1], true));
  assertion.compare(call.graph.schema().document(), call[2].is_null() || call[2].is_true());
  return BoundCommand{std::bind_front(&SchemaAssertion::apply, assertion)};
}

}  // namespace

std::vector<CommandProcedure> schema_commands() {
  using datum::Type;
  return {CommandProcedure(
      {"apoc.schema.assert",
       {{"indexes", Type::map}, {"constraints", Type::map}, {"dropExisting", Type::boolean}},
       2,
       {{"label", Type::string},
        {"key", Type::string},
        {"keys", Type::list},
        {"unique", Type::boolean},
        {"action", Type::string}}},
      bind_schema_assertion)};
}

}  // namespace braid::engine
