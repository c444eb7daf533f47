// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_foreign_keys.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/mapping/cells.h"
#include "txn/load/load_bad_rows.h"

namespace braid::write {
namespace {

std::string place_key(std::size_t file, load::RowPlace place) {
  return fmt::format("{}:{}:{}", file, place.line, place.byte);
}

/// The nodes that the branch has after the load.
class NodesAfterLoad {
 public:
  NodesAfterLoad(const table::Image& image, table::WriteMode mode, const StepLimits& limits)
      : image_(image),
        overwrites_(mode == table::WriteMode::overwrite),
        loaded_(limits.seed, limits.map_bytes / 2) {}

  void add(const table::EmptiedType& emptied) {
    if (image_.schema().node_type(emptied.type->id) == nullptr) return;
    overwritten_.insert(emptied.type->id);
    labels_.add(emptied);
  }

  /// Consumes the values of `node`.
  Status add(table::RowWrite& node) {
    const schema::RecordType& type = *node.type;
    if (overwrites_) overwritten_.insert(type.id);
    if (overwrites_ && type.is_schemaless) {
      table::RowWrite labelled = node;
      labels_.add(labelled);
    }
    if (node.id && !type.is_keyed()) return loaded_.set({type.id, *node.id});
    if (!type.is_keyed()) return Unit{};
    const Result<std::string> id = table::id_of(std::move(node));
    return id ? loaded_.set({type.id, *id}) : Unit{};  // building the row reports the error
  }

  Result<bool> has_endpoint(const table::RowWrite& edge, table::UnknownEndpoints unknown,
                            bool is_source) const {
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType& given = *schema.edge_type(edge.type->id);
    for (const schema::EdgeType& pair : schema.tables_of(given)) {
      if ((!unknown.source && pair.from != given.from) || (!unknown.target && pair.to != given.to))
        continue;
      BRAID_ASSIGN(const bool is_present, is_source ? has(schema.from_type(pair), edge.src)
                                                    : has(schema.to_type(pair), edge.dst));
      if (is_present) return true;
    }
    return false;
  }

 private:
  Result<bool> has(const schema::NodeType& type, const std::string& id) const {
    BRAID_ASSIGN(const bool is_loaded, loaded_.contains({type.id, id}));
    if (is_loaded) return true;
    BRAID_ASSIGN(const auto pointer, image_.find(type.id, id));
    if (!pointer || !overwritten_.contains(type.id)) return pointer.has_value();
    if (!type.is_schemaless) return false;
    BRAID_ASSIGN(const table::StoredRow stored, image_.read(type.id, *pointer));
    return !labels_.matches(stored.row);
  }

  const table::Image& image_;
  const bool overwrites_;
  table::SpillMap loaded_;
  std::set<TableId> overwritten_;
  table::OverwrittenLabels labels_;
};

}  // namespace

ForeignKeys::ForeignKeys(const StepLimits& limits)
    : limits_(limits), bad_places_(limits.seed, limits.map_bytes / 16) {}

void ForeignKeys::add_table(std::size_t file, const std::string& name,
                            const InputOptions& options) {
  Table& input = tables_[file] = {name, first_files_.try_emplace(name, file).first->second};
  if (options.foreign_key) input.options = options;
}

Result<bool> ForeignKeys::is_bad(const Table& input, load::RowPlace place) const {
  return bad_places_.contains({{}, place_key(input.first_file, place)});
}

Result<bool> ForeignKeys::add_bad_row(std::size_t file, load::RowPlace place) {
  const auto found = tables_.find(file);
  if (found == tables_.end()) return true;
  const Table& input = found->second;
  if (input.options.foreign_key) {
    BRAID_ASSIGN(const bool is_known, is_bad(input, place));
    return !is_known;
  }
  tables_.at(input.first_file).has_bad_rows = true;
  BRAID_TRY(bad_places_.set({{}, place_key(input.first_file, place)}));
  return true;
}

Status ForeignKeys::add_invalid_key(std::size_t file, DanglingKey key) {
  Table& input = tables_.at(file);
  BRAID_ASSIGN(const bool is_known, is_bad(input, key.place));
  if (!is_known && input.dangling_rows++ == 0) input.first_dangling = std::move(key);
  return Unit{};
}

bool ForeignKeys::skips_dangling() const {
  return std::ranges::any_of(tables_,
                             [](const auto& each) { return each.second.options.skip_dangling; });
}

Result<bool> ForeignKeys::is_of_bad_row(const LoadRows& rows, std::size_t ordinal) const {
  const auto found = tables_.find(rows.file_of(ordinal));
  if (found == tables_.end() || !found->second.options.foreign_key ||
      !tables_.at(found->second.first_file).has_bad_rows)
    return false;
  BRAID_ASSIGN(const load::RowPlace place, rows.place_of(ordinal));
  return is_bad(found->second, place);
}

Status ForeignKeys::mark_edges(const LoadRows& rows, const table::Image& image,
                               table::WriteMode mode, std::vector<bool>& is_left_out) {
  if (std::ranges::none_of(tables_,
                           [](const auto& each) { return each.second.options.foreign_key; }))
    return Unit{};
  BRAID_TRY(limits_.progress.begin("matching foreign keys", rows.size()));
  is_left_out.resize(rows.size());
  NodesAfterLoad nodes(image, mode, limits_);
  for (const table::EmptiedType& emptied : rows.emptied()) nodes.add(emptied);
  const auto add_node = [&](table::RowWrite& node, table::UnknownEndpoints) -> Status {
    BRAID_TRY(limits_.poll(node.ordinal));
    return is_left_out[node.ordinal] ? Unit{} : nodes.add(node);
  };
  if (skips_dangling()) BRAID_TRY(rows.for_each(false, add_node));
  return rows.for_each(true, [&](table::RowWrite& edge, table::UnknownEndpoints unknown) -> Status {
    BRAID_TRY(limits_.poll(edge.ordinal));
    const auto found = tables_.find(rows.file_of(edge.ordinal));
    if (found == tables_.end() || is_left_out[edge.ordinal]) return Unit{};
    Table& input = found->second;
    BRAID_ASSIGN(is_left_out[edge.ordinal], is_of_bad_row(rows, edge.ordinal));
    if (is_left_out[edge.ordinal] || !input.options.skip_dangling) return Unit{};
    for (const bool is_source : {false, true}) {
      BRAID_ASSIGN(const bool is_present, nodes.has_endpoint(edge, unknown, is_source));
      if (is_present) continue;
      is_left_out[edge.ordinal] = true;
      if (input.dangling_rows++ > 0) break;
      BRAID_ASSIGN(const load::RowPlace place, rows.place_of(edge.ordinal));
      input.first_dangling = {place,
                              is_source ? input.options.from_column : input.options.to_column,
                              tabular::excerpt_of(is_source ? edge.src : edge.dst)};
      break;
    }
    return Unit{};
  });
}

std::vector<load::Warning> ForeignKeys::warnings() const {
  std::vector<load::Warning> all;
  for (const auto& [file, input] : tables_) {
    if (!input.first_dangling) continue;
    all.push_back(dangling_warning(input.options.type, input.dangling_rows, input.name,
                                   *input.first_dangling));
  }
  return all;
}

load::Warning dangling_warning(const std::string& type, std::uint64_t rows, const std::string& file,
                               const DanglingKey& first) {
  const std::string edge = type.empty() ? "edge" : type + " edge";
  std::string message =
      rows == 1
          ? fmt::format("1 row gives no {}, because there is no node \"{}\"", edge, first.value)
          : fmt::format("{} rows give no {}, because they refer to missing nodes, such as \"{}\"",
                        rows, edge, first.value);
  return {"dangling", std::move(message), file, first.place.line, first.column};
}

}  // namespace braid::write
