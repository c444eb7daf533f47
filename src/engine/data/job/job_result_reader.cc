// SPDX-License-Identifier: Apache-2.0
// job::read_results(): a worker's table, converted to the types of the job's properties.
#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/data/job/job_access.h"
#include "engine/data/job/job_definition.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/open_input.h"

namespace braid::job {
namespace {

class ResultReader {
 public:
  ResultReader(const Definition& definition, std::vector<const schema::NodeType*> types)
      : properties_(definition.write), types_(std::move(types)) {}

  Result<std::vector<NodeResult>> read(env::Env& env, LoadSource source) {
    BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
    const std::string file = input.name;
    input.options.type = types_.front()->name;  // JSON objects are then read as flat rows
    std::vector<std::string> known = properties_;
    known.insert(known.end(), {"id", "@id", "@type"});
    input.known_columns = [known] { return known; };
    tabular::InputOpener opener(env);
    BRAID_ASSIGN(const tabular::OpenedInput opened, opener.open(std::move(input), warnings_));
    std::unique_ptr<tabular::Chunk> chunk;
    if (opened.table != nullptr) {
      BRAID_ASSIGN(chunk, opened.table->next());
    }
    // An empty pipe usually means that the worker has failed.
    if (chunk == nullptr)
      return with_layout("the result is empty or is not a table").with("file", file);
    std::vector<NodeResult> results;
    while (chunk != nullptr) {
      BRAID_ASSIGN(const bool has_row, chunk->next(row_));
      if (!has_row) {
        BRAID_ASSIGN(chunk, opened.table->next());
        continue;
      }
      if (row_.fault) return *row_.fault;
      auto result = convert_row(chunk->columns());
      if (!result) return result.error().with("file", file).with("line", row_.line);
      results.push_back(*std::move(result));
    }
    return results;
  }

 private:
  Error with_layout(std::string problem) const {
    return Error(ErrorCode::bad_request, std::move(problem))
        .with("remedy",
              fmt::format("give rows with the columns id, {}", fmt::join(properties_, ", ")));
  }

  std::optional<std::size_t> find_cell(const tabular::Columns& columns,
                                       std::string_view name) const {
    for (std::size_t i = 0; i < row_.cells.size(); ++i) {
      if (columns[i].name == name && row_.cells[i].kind != tabular::Cell::Kind::kAbsent) return i;
    }
    return std::nullopt;
  }

  Result<Value> convert_cell(const tabular::Columns& columns, const std::string& name,
                             const columnar::PropertyType& type) {
    const auto index = find_cell(columns, name);
    if (!index) return with_layout(fmt::format("the result has no column \"{}\"", name));
    Value value;
    const auto problem =
        tabular::read_cell(row_.cells[*index], columns[*index], type, row_.line, warnings_, value);
    if (problem) return Error(problem->code, problem->message).with("field", name);
    return value;
  }

  Result<NodeResult> convert_row(const tabular::Columns& columns) {
    NodeResult result;
    BRAID_ASSIGN(const Value id,
                 convert_cell(columns, find_cell(columns, "@id") ? "@id" : "id", {}));
    result.node.id = *id.as<std::string>();
    if (find_cell(columns, "@type")) {
      BRAID_ASSIGN(const Value name, convert_cell(columns, "@type", {}));
      result.node.type = *name.as<std::string>();
    }
    const auto named = std::ranges::find(types_, result.node.type, &schema::NodeType::name);
    const schema::NodeType& type = named == types_.end() ? *types_.front() : **named;
    const columnar::PropertyType any{
        .kind = columnar::ScalarKind::json, .enum_values = {}, .nullable = true};
    for (const std::string& name : properties_) {
      BRAID_ASSIGN(
          result.values.emplace_back(),
          convert_cell(columns, name, type.is_schemaless ? any : type.property(name)->type));
    }
    return result;
  }

  const std::vector<std::string>& properties_;
  const std::vector<const schema::NodeType*> types_;
  load::Warnings warnings_;
  tabular::Row row_;
};

}  // namespace

Result<std::vector<NodeResult>> read_results(const Graph& graph, JobId id, LoadSource source) {
  return engine::guarded([&]() -> Result<std::vector<NodeResult>> {
    BRAID_ASSIGN(auto* const allowed, engine::core_for_job(graph, id));
    engine::GraphCore& core = *allowed;
    BRAID_ASSIGN(const domain::JobRecord record, engine::current_job(core, id));
    if (record.definition.write.empty()) {
      return Error(ErrorCode::bad_request, "the job writes no properties")
          .with("remedy", "publish a mutation, or submit a job with <write>"_refs);
    }
    BRAID_ASSIGN(const auto target, engine::job_target(core, record));
    BRAID_ASSIGN(auto types, engine::job_result_types(record.definition, target->image().schema()));
    return ResultReader(record.definition, std::move(types)).read(core.env(), std::move(source));
  });
}

}  // namespace braid::job
