// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/automatic_load.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "engine/operations/inference.h"
#include "engine/operations/load_inputs.h"
#include "formats/input/decompress.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/partitions.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/catalog.h"
#include "storage/schema/load_declaration.h"

namespace braid::ops {
namespace automatic {
namespace {

/// Such as ".csv", or empty.
std::string suffix_of(std::string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  const std::size_t dot = path.rfind('.');
  return dot == 0 || dot == std::string_view::npos ? "" : std::string(path.substr(dot));
}

/// In lower case, and before that of a compression.
std::string format_suffix_of(const std::string& path) {
  std::string name = base::lower_case(path);
  if (tabular::is_one_of(suffix_of(name), {".gz", ".zst", ".bz2", ".xz"}))
    name.resize(name.rfind('.'));
  return suffix_of(name);
}

/// False for the name of an edge list, a graph file, a database or a workbook.
bool may_be_one_table(const std::string& path) {
  return tabular::is_one_of(format_suffix_of(path),
                            {"", ".csv", ".tsv", ".psv", ".json", ".jsonl", ".ndjson", ".parquet",
                             ".pq", ".arrow", ".arrows", ".feather", ".ipc"});
}

/// Whether the first rows can be loaded without a name for the input.
Result<bool> first_rows_have_types(tabular::TableSource& table, tabular::RowMapper& mapper,
                                   bool is_schemaless) {
  BRAID_ASSIGN(const std::unique_ptr<tabular::Chunk> chunk, table.next());
  if (chunk == nullptr) return true;
  load::Warnings repeated_later;
  BRAID_TRY(mapper.prepare(*chunk, repeated_later));
  if (is_schemaless) return true;
  // A column `type` or `label` may be a property instead, and then no row has a known type.
  bool has_good_row = false;
  bool has_bad_row = false;
  const auto good = [&](const tabular::Row&, load::LoadRow&) { return !(has_good_row = true); };
  const auto bad = [&](const tabular::Row&, const Error&) { return has_bad_row = true; };
  BRAID_TRY(mapper.map(*chunk, {good, bad}, repeated_later));
  return has_good_row || !has_bad_row;
}

enum class RowTypes : std::uint8_t { kNone, kInRecords, kInColumns };

/// The load itself reports any error.
Result<RowTypes> find_row_types(Call& call, const InputFile& file, const schema::Schema& graph,
                                const LoadOptions& options) {
  constexpr std::uint64_t kReaderParts = 4;
  LoadSource source = call.stream_input(file.path).with(file.options);
  source.name = kUnnamedInput;
  BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
  input.memory_bytes = options.memory_bytes / kReaderParts;
  input.record_bytes_max = std::min<std::uint64_t>(input.record_bytes_max, input.memory_bytes);
  input.elements_max = options.memory_bytes / load::kElementPeakBytes;
  input.poll = [&] { return call.host().hold(0); };
  input.has_node = [](const std::string&, bool) { return true; };
  load::count_decoder_memory(input.bytes, call.host().holder());
  tabular::RowMapper mapper(graph);
  BRAID_TRY(mapper.begin(input));
  RowTypes found = RowTypes::kInRecords;
  const auto visit = [&](tabular::InputTable& each) -> Status {
    if (each.table == nullptr || found == RowTypes::kNone) return Unit{};
    if (each.info != nullptr) {
      tabular::Input part = input;
      part.name = each.name;
      BRAID_TRY(mapper.begin(part));
    }
    BRAID_ASSIGN(const bool have_types,
                 first_rows_have_types(*each.table, mapper, graph.is_schemaless()));
    found = have_types ? RowTypes::kInColumns : RowTypes::kNone;
    return Unit{};
  };
  load::Warnings repeated_later;
  BRAID_TRY(tabular::InputOpener(env::real_env()).for_each_table(input, repeated_later, visit));
  // Without its name, a table of one column passes for records.
  const bool is_delimited =
      tabular::is_one_of(format_suffix_of(file.path), {".csv", ".tsv", ".psv"});
  return found == RowTypes::kInRecords && is_delimited ? RowTypes::kNone : found;
}

/// Whether the name of a table could give its rows another type than their columns do.
bool may_name_type(const schema::Schema& graph, const std::string& path) {
  const auto has_file = [](const schema::NamedDeclaration& plan) {
    return std::ranges::count(plan.clauses, "file", &schema::LoadClause::word) > 0;
  };
  return !graph.is_schemaless() && (!tabular::types_of_file(graph, path).empty() ||
                                    tabular::role_of_file(path).first != tabular::FileRole::kNone ||
                                    std::ranges::any_of(schema::plan_of(graph), has_file));
}

/// Whether a file of this name would give exactly this type.
bool is_own_type_name(const schema::Schema& graph, const std::string& table) {
  if (tabular::type_name_of(table) == table) return true;
  if (!graph.is_schemaless()) return !tabular::find_types(graph, table).empty();
  const schema::NamedList plan = schema::plan_of(graph);
  return schema::find_plan(plan, false, table) != nullptr ||
         schema::find_plan(plan, true, table) != nullptr;
}

/// Nothing if the caller may not read the branch, or if it is gone. The load decides what follows.
std::optional<schema::Catalog> readable_catalog(const Graph& graph, const LoadOptions& load) {
  Result<Snapshot> head = graph.read(load.branch);
  if (!head && head.error().code() == ErrorCode::not_found && !load.from.empty()) {
    ReadAt start;
    start.revision = load.from;
    head = graph.read(start);
  }
  if (!head) return std::nullopt;
  Result<schema::Catalog> catalog = schema::make_catalog(head->schema());
  if (!catalog) return std::nullopt;
  return *std::move(catalog);
}

class Loader {
 public:
  Loader(Call& call, Graph& graph, std::vector<InputFile> files, const LoadOptions& load)
      : call_(call),
        inputs_(call),
        graph_(graph),
        files_(std::move(files)),
        load_(load),
        catalog_(readable_catalog(graph, load)),
        may_infer_(has("infer") && catalog_ && catalog_->schema().is_schemaless()),
        keeps_names_(call.arguments().text({.name = "mode"}) == "refresh") {}

  Result<Receipt> run(bool infers, const LoadReading& read) {
    const bool has_new_table = has("tables") && may_infer_ && lacks_plan();
    if (has("tables") && catalog_) BRAID_TRY(name_tables());
    if (infers) return finish(read(inputs_, files_, true));
    BRAID_ASSIGN(const RowTypes row_types, types_in_rows());
    if (row_types != RowTypes::kNone) return finish(load_by_rows(row_types, read));
    const bool lacks_type = !has("tables") && std::ranges::any_of(files_, [](const auto& file) {
      return file.options.type.empty();
    });
    // The first run of a retry may have seen another graph, and decided otherwise.
    const bool has_second_way = (may_infer_ && !lacks_type) || (has("infer") && is_retry());
    for (const InputFile& file : files_) {
      if (has_second_way) BRAID_TRY(inputs_.keep(file.path));
    }
    infers = may_infer_ && (has_new_table || lacks_type);
    Result<Receipt> first = read(inputs_, files_, infers);
    if (first || !has_second_way || !may_load_otherwise(first.error(), infers))
      return finish(std::move(first));
    std::vector<Error> first_rows = inputs_.bad_rows();
    inputs_.set_bad_rows({});
    Result<Receipt> second = read(inputs_, files_, !infers);
    if (second || second.error().kind() != ErrorKind::kInvalid) return finish(std::move(second));
    inputs_.set_bad_rows(std::move(first_rows));
    return finish(std::move(first));
  }

 private:
  bool has(std::string_view choice) const {
    return std::ranges::count(call_.arguments().texts(kAuto), choice) > 0;
  }

  bool is_retry() const {
    if (load_.key.empty() || call_.host().staging()) return false;
    const Result<std::optional<KeyUse>> use = graph_.find_key(load_.key, load_.actor);
    return use && use->has_value();
  }

  bool lacks_plan() const {
    const schema::NamedList plan = schema::plan_of(catalog_->schema());
    return std::ranges::any_of(files_, [&](const InputFile& file) {
      const std::string& type = file.options.type;
      return !type.empty() && schema::find_plan(plan, false, type) == nullptr &&
             schema::find_plan(plan, true, type) == nullptr;
    });
  }

  /// Gives each table the type that a file of its name would get. A file with another name keeps
  /// that, because a refresh recognises it by its path.
  Status name_tables() {
    std::map<std::size_t, std::string> renamed;
    for (std::size_t i = 0; i < files_.size(); ++i) {
      std::string& table = files_[i].options.type;
      if (table.empty() || is_own_type_name(catalog_->schema(), table)) continue;
      if (tabular::file_stem(files_[i].path) != table) renamed[i] = table;
      table.clear();
    }
    if (renamed.empty()) return Unit{};
    for (const InputFile& file : files_) BRAID_TRY(inputs_.keep(file.path));
    LoadInputs trial(static_cast<Call&>(inputs_));
    for (const auto& [i, table] : renamed)
      trial.rename(files_[i].path, table + format_suffix_of(files_[i].path));
    LoadOptions unkeyed = load_;  // a retry needs the types too
    unkeyed.key.clear();
    // The load itself reports any error.
    const Result<Inference> found = Inference::for_graph(trial, files_, graph_, unkeyed);
    for (const auto& [i, table] : renamed) files_[i].options.type = table;
    if (!found) return Unit{};
    for (const LoadStep& step : found->proposal().plan) {
      if (!renamed.contains(step.source) || step.role == LoadStep::Role::kForeignKey) continue;
      InputFile& file = files_[step.source];
      // Rows that name their own types, such as triples, are found in the plan by the table's name.
      if (step.options.type.empty() && keeps_names_) continue;
      if (step.options.type.empty() && !file.options.type.empty())
        inputs_.rename(file.path, renamed[step.source] + format_suffix_of(file.path));
      file.options.type = step.options.type;
    }
    return Unit{};
  }

  Result<RowTypes> types_in_rows() {
    const InputFile& file = files_.front();
    if (!has("rows") || has("tables") || files_.size() > 1 || !file.options.type.empty() ||
        !may_be_one_table(file.path))
      return RowTypes::kNone;
    // Nothing else could give the types.
    if (!may_infer_ && tabular::is_placeholder_name(file.path)) return RowTypes::kInColumns;
    BRAID_TRY(inputs_.keep(file.path));
    std::optional<schema::Catalog> open;
    if (!catalog_) {
      BRAID_ASSIGN(open, schema::make_catalog("schemaless"));
    }
    const Result<RowTypes> found =
        find_row_types(inputs_, file, (catalog_ ? *catalog_ : *open).schema(), load_);
    return found ? *found : RowTypes::kNone;
  }

  /// The file keeps its name where that changes no row, so that a later refresh recognises it.
  Result<Receipt> load_by_rows(RowTypes types, const LoadReading& read) {
    const InputFile& file = files_.front();
    if (keeps_names_) return read(inputs_, files_, false);
    const bool name_counts =
        tabular::is_placeholder_name(file.path) || call_.host().staging() || load_.allow_empty ||
        (types == RowTypes::kInColumns &&
         (!catalog_ || may_name_type(catalog_->schema(), file.path) ||
          tabular::names_row_ids(file.options) || !tabular::partitions_of(file.path).empty()));
    if (!name_counts) {
      Result<Receipt> receipt = read(inputs_, files_, false);
      if (receipt || receipt.error().code() != ErrorCode::idempotency_conflict) return receipt;
    }
    inputs_.hide_name(file.path);
    return read(inputs_, files_, false);
  }

  bool may_load_otherwise(const Error& error, bool has_inferred) const {
    if (error.code() == ErrorCode::idempotency_conflict) return true;
    if (!may_infer_ || inputs_.has_rejected_rows()) return false;
    // The options may state what inference cannot find.
    if (has_inferred) return error.kind() == ErrorKind::kInvalid && error.detail("line") == nullptr;
    // A plan separates tables that all count from 1. A conflict with a stored node has no remedy.
    const std::string* const type = error.detail("type");
    return error.code() == ErrorCode::key_conflict && error.detail("remedy") != nullptr &&
           type != nullptr && *type == catalog_->schema().node_types().front().name;
  }

  Result<Receipt> finish(Result<Receipt> receipt) {
    std::vector<Error> rows = inputs_.bad_rows();
    for (Error& row : rows) row = inputs_.with_own_name(row);
    call_.set_bad_rows(std::move(rows));
    if (receipt) return receipt;
    return inputs_.with_own_name(receipt.error());
  }

  Call& call_;
  LoadInputs inputs_;
  Graph& graph_;
  std::vector<InputFile> files_;
  const LoadOptions& load_;
  const std::optional<schema::Catalog> catalog_;
  const bool may_infer_;
  /// A refresh identifies an input by its name.
  const bool keeps_names_;
};

}  // namespace
}  // namespace automatic

Result<Receipt> load_automatically(Call& call, Graph& graph, std::vector<InputFile> files,
                                   const LoadOptions& load, bool infers, const LoadReading& read) {
  if (!call.arguments().has(kAuto) || files.empty()) return read(call, files, infers);
  return automatic::Loader(call, graph, std::move(files), load).run(infers, read);
}

}  // namespace braid::ops
