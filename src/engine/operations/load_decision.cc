// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/load_decision.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "engine/core/sources.h"
#include "engine/operations/inference.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "storage/schema/catalog.h"
#include "storage/schema/load_declaration.h"

namespace braid::ops {
namespace {

/// A stream keeps the bytes that this reads. The load itself reports any error.
bool is_table(Call& call, InputFile& file) {
  LoadSource source = source_of(call, file);
  if (source.path.empty()) {
    const auto head = std::make_shared<tabular::Lookahead>(std::move(source.read));
    const auto filled = std::make_shared<Status>(Unit{});
    source.read = [head, filled](char* out, std::size_t size) {
      return *filled ? head->read(out, size) : filled->error();
    };
    file.begun = source;
    source.read = [head, filled, at = std::size_t{0}](
                      char* out, std::size_t size) mutable -> Result<std::size_t> {
      if (*filled) *filled = head->fill(at + size);
      if (!*filled) return filled->error();
      const std::size_t count = head->text().copy(out, size, at);
      at += count;
      return count;
    };
  }
  const Result<bool> has_records = tabular::has_records(std::move(source));
  return has_records && !*has_records;
}

/// Whether the name of a table is that of a type already, so that no file name need stand for it.
bool names_type(const tabular::InputPlan& plan, const std::string& table) {
  if (tabular::type_name_of(table) == table) return true;
  if (!plan.graph->is_schemaless()) return !tabular::find_types(*plan.graph, table).empty();
  return plan.describes({}, {.type = table});
}

/// A source that was loaded under a stated type, and so without a plan, is refreshed in that way.
bool refreshes_stated_type(const Graph& graph, const LoadOptions& load, const InputFile& file) {
  if (load.mode != LoadMode::kRefresh || file.options.type.empty() || file.is_table_name)
    return false;
  const Result<std::vector<engine::SourceInfo>> sources =
      engine::list_sources(graph, load.branch, load.actor);
  return sources && std::ranges::any_of(*sources, [&](const engine::SourceInfo& source) {
           return std::ranges::count(source.types, file.options.type) > 0;
         });
}

}  // namespace

bool decide_inference(Call& call, const Graph& graph, const LoadOptions& load,
                      std::vector<InputFile>& files) {
  const Arguments& arguments = call.arguments();
  const bool is_one_stated =
      files.size() == 1 && !files[0].options.type.empty() && !files[0].is_table_name;
  bool infers = arguments.has(kInfer) || std::ranges::any_of(files, [](const InputFile& file) {
                  return !file.options.references.empty();
                });
  if (is_one_stated) return infers;
  // A caller who may not read the branch cannot infer. The load reports a branch that is gone.
  const Result<Snapshot> head = target_of_load(graph, load);
  const auto catalog = head ? schema::make_catalog(head->schema()) : head.error();
  if (!catalog) return infers;
  const tabular::InputPlan plan{&catalog->schema(), schema::plan_of(catalog->schema())};
  const bool may_infer =
      plan.graph->is_schemaless() && !arguments.has(kNoInfer) && !load.allow_empty &&
      std::ranges::none_of(files, [](const InputFile& file) { return file.options.foreign_key; });
  for (InputFile& file : files) {
    file.is_table_name = file.is_table_name && !names_type(plan, file.options.type);
    if (may_infer && !infers && !plan.describes(file.path, file.options) &&
        !refreshes_stated_type(graph, load, file))
      infers = is_table(call, file);
  }
  for (InputFile& file : files) {
    if (infers || !file.is_table_name) continue;
    file.begun = under_table_name(source_of(call, file));
    file.options = *file.begun->options;
  }
  return infers;
}

}  // namespace braid::ops
