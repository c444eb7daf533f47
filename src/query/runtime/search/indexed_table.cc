// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/search/indexed_table.h"

#include <algorithm>
#include <utility>

#include "base/value/document.h"
#include "query/runtime/graph/changed_rows.h"
#include "storage/schema/schemaless.h"
#include "storage/search/field_values.h"

namespace braid::runtime {

IndexedTable::IndexedTable(Context& context, TableReader& table,
                           std::shared_ptr<const schema::NamedDeclaration> index)
    : context_(context), table_(table), index_(std::move(index)), memory_(context.budget) {
  const bool is_vector = index_->kind == schema::NamedDeclaration::Kind::vector;
  for (std::size_t i = 0; i < (is_vector ? 1 : index_->properties.size()); ++i)
    properties_.push_back({search::field_of(index_, table_.type(), i)});
}

search::MayGoOn IndexedTable::poller() const {
  return [this] { return context_.budget.poll(); };
}

Result<table::RowImage> IndexedTable::image_of(Element element) {
  GraphView& graph = context_.graph;
  table::RowImage image;
  image.values.resize(table_.type().properties.size());
  Value::Object members;
  for (std::size_t i = 0; i < properties_.size(); ++i) {
    const std::optional<search::Field>& field = properties_[i].field;
    if (!field) continue;
    BRAID_ASSIGN(const Datum value, graph.property(element, index_->properties[i]));
    if (field->member) members.names.push_back(*field->member);
    Value& target = field->member ? members.values.emplace_back() : image.values[field->property];
    BRAID_ASSIGN(target, graph.to_value(value));
  }
  if (!table_.type().is_schemaless) return image;
  columnar::sort_members(members);
  image.values[schema::kPropertiesProperty] = std::move(members);
  BRAID_ASSIGN(const auto names, graph.labels(element));
  Value::List labels;
  for (const std::string_view name : names) labels.emplace_back(std::string(name));
  image.values[schema::kLabelsProperty] = std::move(labels);
  return image;
}

Status IndexedTable::apply(Element element, const Draft& draft, table::NumberedRows& rows) {
  const auto is_assigned = [&](const std::string& name) { return draft.assigned.contains(name); };
  const bool is_moved = !draft.is_new && (draft.is_deleted || draft.labels != nullptr);
  if (!is_moved && std::ranges::none_of(index_->properties, is_assigned) &&
      !bytes_.contains(element))
    return Unit{};
  BRAID_ASSIGN(table::RowImage image, image_of(element));
  image.id = context_.graph.id(element).text();
  std::uint64_t bytes = 256;
  for (const Value& value : image.values) bytes += 2 * base::memory_of(value);
  if (std::uint64_t& held = bytes_[element]; bytes > held)
    BRAID_TRY(memory_.grow(bytes - std::exchange(held, bytes)));
  if (draft.is_new && numbers_.try_emplace(element, rows.end()).second) created_.push_back(element);
  rows.edit(draft.is_new ? numbers_[element] : table_.number_of(element), std::move(image),
            !draft.is_deleted);
  return Unit{};
}

Status IndexedTable::refresh() {
  if (rows_ == nullptr) {
    BRAID_TRY(table_.numbered());
    rows_ = table_.shared_rows();
  }
  std::optional<ReadSet>& reads = context_.graph.context().reads;
  if (!reads) return Unit{};
  for (const std::string_view label : index_->labels)
    reads->add_label(table_.type().id, table_.type().is_schemaless ? label : "");
  const auto& tables = context_.graph.changes().tables;
  const auto changed = tables.find(table_position(table_.first()));
  if (changed == tables.end() || changed->second.log.size() == log_size_) return Unit{};
  auto rows = std::make_shared<table::NumberedRows>(*rows_);
  BRAID_TRY(replay_changes(
      changed->second, log_size_, context_.budget,
      [&](Element element, const Draft& draft) { return apply(element, draft, *rows); }));
  rows_ = std::move(rows);
  return Unit{};
}

Element IndexedTable::element_of(table::RowNumber row) const {
  const table::RowNumber committed = table_.shared_rows()->end();
  return row < committed ? table_.element_of(row) : created_[row - committed];
}

Result<std::shared_ptr<const search::TextView>> IndexedTable::text(std::size_t number) {
  auto& [field, view] = properties_[number];
  if (!field) return view;
  if (view == nullptr) {
    BRAID_ASSIGN(view, context_.source.segments->text(table_.shared_rows(), *field, poller()));
  }
  if (bytes_.empty()) return view;
  const std::vector<table::RowNumber> changed = rows_->changed_since(*view->rows);
  if (changed.empty()) return view;
  BRAID_ASSIGN(auto derived, search::derive_text_view(*view, changed, *rows_, *field, poller()));
  view = std::make_shared<const search::TextView>(std::move(derived));
  return view;
}

Result<std::unique_ptr<search::NearestRows>> IndexedTable::nearest(
    const std::vector<float>& query) {
  std::optional<search::Field> field = properties_[0].field;
  if (!field || (field->dimensions != 0 && field->dimensions != query.size()))
    return std::unique_ptr<search::NearestRows>();
  field->is_indexed = !context_.request.is_search_exact;
  field->dimensions = query.size();
  BRAID_ASSIGN(auto index,
               context_.source.segments->vectors(table_.shared_rows(), *field, poller()));
  if (!bytes_.empty()) {
    auto& own = vector_views_.try_emplace(query.size(), index.view).first->second;
    BRAID_ASSIGN(auto derived, own->derived(*rows_, *index.stored, *field, poller()));
    index.view = own = std::make_shared<const search::VectorView>(std::move(derived));
  }
  if (!missing_) {
    BRAID_ASSIGN(missing_, compute_missing_vectors(context_, table_, *field));
  }
  auto found = std::make_unique<search::NearestRows>(*rows_, *field, query, std::move(index));
  search::VectorReader vectors(*rows_, *field);
  for (auto& [row, vector] : *missing_) {
    // The statement may have deleted the node, or given it a vector.
    if (!rows_->is_live(row) || vector.size() != query.size()) continue;
    BRAID_ASSIGN(const bool is_missing, vectors.lacks_only_vector(row));
    if (is_missing && search::prepare_vector(field->metric, vector)) found->include(row, vector);
  }
  return found;
}

}  // namespace braid::runtime
