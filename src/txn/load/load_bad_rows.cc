// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_bad_rows.h"

#include <algorithm>
#include <set>

#include "formats/input/warnings.h"
#include "storage/table/row_screen.h"
#include "txn/load/load_endpoints.h"
#include "txn/load/load_vectors.h"
#include "txn/write/callers_function.h"

namespace braid::write {
namespace {

std::set<TableId> overwritten_tables(const LoadRows& rows, const schema::Schema& schema) {
  std::set<TableId> tables;
  if (schema.is_schemaless()) return tables;  // an overwrite deletes by label
  for (const schema::RecordType* type : rows.overwritten_types()) {
    tables.insert(type->id);
    if (const schema::EdgeType* edge = schema.edge_type(type->id)) {
      for (const schema::EdgeType& table : schema.tables_of(*edge)) tables.insert(table.id);
    }
  }
  return tables;
}

}  // namespace

Status BadRows::add(BadRow row) {
  if (options_.skip_bad_rows) {
    row.header = headers_[row.source];
    ++skipped_[row.source];
    return deliver(std::move(row));
  }
  report_.push_back({std::move(row.error), row.source});
  if (are_wanted() && report_.size() < kBadRowsReported) return Unit{};
  return report_.front().error;
}

Status BadRows::add_once(BadRow row, std::size_t file, load::RowPlace place) {
  BRAID_ASSIGN(const bool is_new, foreign_keys_.add_bad_row(file, place));
  return is_new ? add(std::move(row)) : Unit{};
}

Status BadRows::add_node(const tabular::BadNode& node) {
  if (node.type != nullptr) return nodes_.set({node.type->id, node.id});
  has_unidentified_node_ = true;
  return Unit{};
}

Status BadRows::reject(LoadRows& rows, std::size_t ordinal, const Error& error) {
  is_rejected_.resize(rows.size());
  is_rejected_[ordinal] = true;
  BRAID_ASSIGN(BadRow row, rows.bad_row(ordinal, error));
  BRAID_ASSIGN(const load::RowPlace place, rows.place_of(ordinal));
  return add_once(std::move(row), rows.file_of(ordinal), place);
}

void BadRows::leave_out(const std::vector<bool>& is_left_out) {
  is_rejected_.resize(std::max(is_rejected_.size(), is_left_out.size()));
  for (std::size_t i = 0; i < is_left_out.size(); ++i) {
    if (is_left_out[i]) is_rejected_[i] = true;
  }
}

Status BadRows::remove_rejected(LoadRows& rows) {
  for (const load::Warning& warning : foreign_keys_.warnings()) BRAID_TRY(warn(warning));
  if (std::ranges::find(is_rejected_, true) == is_rejected_.end()) return Unit{};
  is_rejected_.resize(rows.size());
  return rows.remove(std::exchange(is_rejected_, {}));
}

Status BadRows::screen(LoadRows& rows, const table::Image& image, table::WriteMode mode,
                       LoadVectors* vectors) {
  if (std::exchange(has_unidentified_node_, false) && rows.has_unknown_endpoints()) {
    BRAID_TRY(warn({"unidentified_node",
                    "a bad row has no readable id, so its edges may attach to a node of another "
                    "type with that id; " +
                        std::string(kAmbiguousEndpointRemedy)}));
  }
  table::ScreenOptions options{.mode = mode,
                               .memory_bytes = limits_.memory_bytes,
                               .map_bytes = limits_.map_bytes,
                               .seed = limits_.seed,
                               .ambiguity_remedy = kAmbiguousEndpointRemedy};
  if (foreign_keys_.skips_dangling()) options.map_bytes /= 2;  // they have a map of their own
  table::SpillMap rejected_nodes = std::exchange(nodes_, {limits_.seed, limits_.map_bytes / 8});
  if (mode == table::WriteMode::overwrite)
    options.overwritten = overwritten_tables(rows, image.schema());
  options.reject = [&](std::size_t ordinal, const Error& error) {
    return reject(rows, ordinal, error);
  };
  table::RowScreen checks(image, std::move(options), rejected_nodes);
  checks.watch(limits_.go_on);
  BRAID_TRY(checks.begin());
  const auto check = [&](table::RowWrite& row, table::UnknownEndpoints unknown) -> Status {
    BRAID_TRY(limits_.poll(row.ordinal));
    if (is_rejected(row.ordinal)) return Unit{};
    if (vectors != nullptr) BRAID_TRY(vectors->add_placeholders(row));
    return checks.add(row, unknown);
  };
  for (const bool of_edges : {false, true}) {
    if (of_edges) BRAID_TRY(match_foreign_keys(rows, image, mode));
    BRAID_TRY(limits_.progress.begin(of_edges ? "checking edges" : "checking nodes",
                                     rows.size(of_edges)));
    BRAID_TRY(rows.for_each(of_edges, check));
    BRAID_TRY(checks.settle());
  }
  return Unit{};
}

void BadRows::report() const {
  std::multimap<std::pair<std::size_t, std::uint64_t>, const BadRow*> by_position;
  for (const BadRow& row : report_) {
    const std::string* const line = row.error.detail("line");
    by_position.insert({{row.source, line == nullptr ? 0 : std::stoull(*line)}, &row});
  }
  for (const auto& [position, row] : by_position) {
    if (!deliver(*row)) return;  // the load has failed in any case
  }
}

Status BadRows::warn(const load::Warning& warning) const {
  BRAID_ASSIGN(const LoadWarning published, load::published(warning));
  if (!options_.warn) return Unit{};
  return call_out("warn", [&]() -> Status {
    options_.warn(published);
    return Unit{};
  });
}

Status BadRows::deliver(BadRow row) const {
  if (!options_.bad_row) return Unit{};
  if (row.source < sources_.size()) row.source = sources_[row.source];
  return call_out("bad_row", [&] { return options_.bad_row(row); });
}

}  // namespace braid::write
