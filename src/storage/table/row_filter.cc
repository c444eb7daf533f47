// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_filter.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "storage/state/keys.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/validators.h"

namespace braid::table {
namespace {

/// Beyond this many rows of a table, the whole table counts as read.
constexpr std::size_t kVisibilityReadsMax = 4096;

Result<bool> satisfies_rules(const Image& image, TableId table, std::string_view id,
                             const RowFilter::Row& row) {
  if (!image.filter()->has_rules(table)) return true;
  if (VisibilityReads* const reads = image.visibility_reads()) reads->add_row(table, id);
  BRAID_ASSIGN(const std::vector<bool> passed, image.filter()->test(image, table, {&row, 1}));
  return bool{passed.front()};
}

bool has_ruled_labels(const Image& image, TableId table) {
  return image.is_restricted() && type_of(image.schema(), table) != nullptr;
}

}  // namespace

Image Image::restricted(std::shared_ptr<const RowFilter> row_filter,
                        std::shared_ptr<VisibilityReads> reads) const {
  Image image = whole();
  if (row_filter == nullptr) return image;
  image.whole_ = whole_ != nullptr ? whole_ : std::make_shared<const Image>(*this);
  image.filter_ = std::move(row_filter);
  image.visibility_reads_ = std::move(reads);
  return image;
}

bool Image::may_hide(TableId table) const {
  if (filter_ == nullptr) return false;
  if (filter_->has_rules(table)) return true;
  const schema::EdgeType* const edge = schema_->edge_type(table);
  return edge != nullptr && (filter_->has_rules(schema_->from_type(*edge).id) ||
                             filter_->has_rules(schema_->to_type(*edge).id));
}

Result<bool> Image::has_visible_endpoints(const schema::EdgeType& type, std::string_view src,
                                          std::string_view dst) const {
  for (const auto& [nodes, id] :
       {std::pair(schema_->from_type(type).id, src), std::pair(schema_->to_type(type).id, dst)}) {
    if (!filter_->has_rules(nodes)) continue;
    BRAID_ASSIGN(const auto node, find(nodes, id));
    if (!node) return false;
  }
  return true;
}

Result<bool> Image::is_visible(TableId table, const RowImage& stored) const {
  if (filter_ == nullptr) return true;
  BRAID_ASSIGN(const bool passes, satisfies_rules(*this, table, stored.id, {&stored}));
  const schema::EdgeType* const edge = schema_->edge_type(table);
  if (!passes || edge == nullptr) return passes;
  return has_visible_endpoints(*edge, stored.src, stored.dst);
}

Result<bool> Image::is_visible(TableId table, std::string_view id,
                               const RowPointer& pointer) const {
  if (!may_hide(table)) return true;
  const auto* const at = std::get_if<FragmentPointer>(&pointer.place);
  if (at == nullptr || schema_->edge_type(table) != nullptr) {
    BRAID_ASSIGN(const StoredRow stored, read(table, pointer));
    return is_visible(table, stored.row);
  }
  RowBlock block;  // reads only the columns that the rules use
  block.source = at->fragment;
  block.batch = at->place.batch;
  return satisfies_rules(*this, table, id, {nullptr, &block, at->place.row});
}

Result<bool> Image::hides(TableId table, std::string_view id) const {
  if (!may_hide(table)) return false;
  BRAID_ASSIGN(const auto pointer, whole().find(table, id));
  if (!pointer) return false;
  BRAID_ASSIGN(const bool visible, is_visible(table, id, *pointer));
  return !visible;
}

Result<bool> Image::hides_edges_of(TableId nodes, std::string_view id) const {
  for (const schema::EdgeType& type : schema_->edge_types()) {
    if (!may_hide(type.id)) continue;
    for (const auto& [end, direction] :
         {std::pair(schema_->from_type(type).id, state::Direction::kOut),
          std::pair(schema_->to_type(type).id, state::Direction::kIn)}) {
      if (end != nodes) continue;
      BRAID_ASSIGN(const std::uint64_t all, whole().degree(type.id, id, direction));
      BRAID_ASSIGN(const std::uint64_t visible, degree(type.id, id, direction));
      if (visible != all) return true;
    }
  }
  return false;
}

bool VisibilityReads::add_row(TableId table, std::string_view id) {
  const env::Lock lock(mutex_);
  if (tables_.contains(table)) return true;
  std::set<std::string>& ids = rows_[table];
  ids.emplace(id);
  return ids.size() > kVisibilityReadsMax && tables_.insert(table).second;
}

void VisibilityReads::add_table(TableId table) {
  const env::Lock lock(mutex_);
  tables_.insert(table);
}

void VisibilityReads::append_to(Footprint& footprint, BranchIncarnation branch) {
  const env::Lock lock(mutex_);
  footprint.tables.insert(footprint.tables.end(), tables_.begin(), tables_.end());
  for (const auto& [table, ids] : rows_) {
    if (tables_.contains(table)) continue;
    for (const std::string& id : ids)
      footprint.keys.push_back(state::row_version_prefix(table, branch, id));
  }
}

Status check_row_security(const Image& image, const RowRef& row) {
  if (!image.may_hide(row.type.id) || row.change.kind == ChangeKind::remove) return Unit{};
  const RowImage& written = row.change.row;
  const auto taken = [&] {
    return row_error(ErrorCode::key_conflict, cited_row(row.type, written.id) + " exists already",
                     row.type, row.ordinal, written.id);
  };
  if (row.change.kind == ChangeKind::insert && image.filter()->has_rules(row.type.id)) {
    BRAID_ASSIGN(const bool is_withheld, image.filter()->withholds(image, row.type.id, written.id));
    if (is_withheld) return taken();
  }
  const RowFilter::Row tested{&written};
  BRAID_ASSIGN(const auto passed, image.filter()->test(image, row.type.id, {&tested, 1}));
  if (!passed.front()) {
    return row_error(ErrorCode::denied,
                     fmt::format("the new row violates the row-level security policy for {}",
                                 shown_type_name(row.type, written)),
                     row.type, row.ordinal, written.id)
        .with("remedy", "write only rows that your row rules let you read");
  }
  if (row.change.kind != ChangeKind::insert) return Unit{};
  BRAID_ASSIGN(const bool is_taken, image.hides(row.type.id, written.id));
  return is_taken ? Status(taken()) : Unit{};
}

std::string newly_ruled_labels(const Image& image, TableId table, const RowImage* before,
                               const RowImage& after) {
  std::string items;
  if (!has_ruled_labels(image, table)) return items;
  if (const schema::RecordType& type = *type_of(image.schema(), table); !type.is_schemaless) {
    const std::string scope = before == nullptr ? image.filter()->scope(table, nullptr) : "";
    return scope.empty() ? items : ruled_item(type.name, scope);
  }
  const auto earlier = before != nullptr ? labels_or_type(*before) : std::vector<std::string>();
  for (const std::string& label : labels_or_type(after)) {
    if (std::ranges::count(earlier, label) > 0) continue;
    const std::vector<std::string> alone{label};
    const std::string scope = image.filter()->scope(table, &alone);
    if (!scope.empty()) items += ruled_item(label, scope);
  }
  return items;
}

Status mark_newly_ruled(const Image& image, std::uint64_t salt, const ChangeSet& changes,
                        std::vector<Mark>& marks) {
  if (!image.is_restricted() || image.branch().value >= kPrivateFork) return Unit{};
  MarkCollector collector;
  for (const TableChanges& changed : changes.tables) {
    if (!has_ruled_labels(image, changed.table)) continue;
    for (const RowChange& change : changed.rows) {
      if (change.kind == ChangeKind::remove) continue;
      std::optional<StoredRow> before;
      if (change.kind != ChangeKind::insert) {
        if (!image.schema().is_schemaless()) continue;
        const std::vector<std::string> labels = labels_or_type(change.row);
        if (image.filter()->scope(changed.table, &labels).empty()) continue;
        BRAID_ASSIGN(before, image.whole().row(changed.table, change.row.id, Reading::kReferences));
      }
      std::string items =
          newly_ruled_labels(image, changed.table, before ? &before->row : nullptr, change.row);
      if (items.empty()) continue;
      collector.add({MarkKind::kRuled,
                     changed.table,
                     row_mark_hash(salt, change.row.id),
                     {},
                     std::move(items)});
    }
  }
  std::ranges::move(std::move(collector).take(), std::back_inserter(marks));
  return Unit{};
}

Error without_hidden_rows(const Image& image, const Error& error) {
  const std::string* const constraint = error.detail("constraint");
  if (!image.is_restricted() || constraint == nullptr) return error;
  if (*constraint != "unique" && *constraint != "cardinality") return error;
  Error out(error.code(), *constraint == "unique"
                              ? "another row already has this value of a @unique constraint"
                              : "a node would have more or fewer edges than @card allows");
  for (const char* const name : {"row", "type", "constraint", "name", "field", "expected"}) {
    if (const std::string* const value = error.detail(name)) out = out.with(name, *value);
  }
  return out;
}

}  // namespace braid::table
