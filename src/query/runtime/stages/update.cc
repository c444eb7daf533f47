// SPDX-License-Identifier: Apache-2.0
// Update. It collects the changes of all rows, so that no value sees them, and then makes them.
// They stay columns for as long as no two of them can affect each other.
#include <algorithm>
#include <map>
#include <memory_resource>
#include <set>

#include "query/runtime/eval/primitives.h"
#include "query/runtime/graph/element_map.h"
#include "query/runtime/stages/stage.h"
#include "query/runtime/stages/type_keeper.h"

namespace braid::runtime {
namespace {

using UpdateItem = algebra::Update::Item;

/// What the rows so far make of one node or edge.
struct PendingUpdate {
  struct Assigned {
    Datum value;
    const UpdateItem* item = nullptr;
    /// Whether a replacement had removed the stored value before the first assignment.
    bool follows_replacement = false;
    /// Whether the value is null because a replacement lacks the property.
    bool is_dropped = false;
  };
  Element element = kNoElement;
  std::pmr::map<std::string, Assigned> assigned;
  /// If set, the element loses the properties that are not assigned.
  const UpdateItem* replaced_by = nullptr;
  std::vector<const UpdateItem*> label_changes = {};
  /// What the values of those items have named.
  std::map<const UpdateItem*, std::set<std::string>> dynamic_labels = {};
};

/// Whether the items set different properties of one variable, and none reads what another sets.
bool are_items_independent(std::span<const UpdateItem> items) {
  for (const UpdateItem& item : items) {
    if (item.kind != UpdateItem::Kind::set_property || item.target.kind != Expression::Kind::slot ||
        item.target.slot != items[0].target.slot)
      return false;
    for (const UpdateItem& earlier : std::span(items.data(), &item)) {
      const auto& read = item.so_far_names;
      if (earlier.names == item.names ||
          (item.so_far && (read.empty() || std::ranges::count(read, earlier.names[0]) > 0)))
        return false;
    }
  }
  return !items.empty();
}

/// The changes of one batch.
struct UpdateColumns {
  std::vector<Element> targets;
  /// One for each item.
  std::vector<ColumnPointer> values;
};

class UpdateStage final : public Stage {
 public:
  UpdateStage(Context& context, const Operator& op)
      : Stage(context, op),
        items_(details<algebra::Update>().items),
        may_keep_columns_(items_.size() <= kColumnsMax && are_items_independent(items_)),
        types_(TypeKeeper::of(context)),
        memory_(context.budget) {}

  void reset(const Batch& argument) override {
    Stage::reset(argument);
    clear();
    memory_.clear();
  }

  Status push(Batch batch) override {
    if (may_keep_columns_ && pending_.empty() && add_distinct_targets(batch)) {
      input_ = batch;
      return collect_columns(std::move(batch));
    }
    if (pending_.empty()) BRAID_TRY(turn_columns_into_rows());
    BRAID_ASSIGN(const bool is_one_step, are_rows_independent(batch));
    if (is_one_step) BRAID_TRY(collect(batch));
    for (std::size_t row = 0; row < batch.size && !is_one_step; ++row)
      BRAID_TRY(collect(batch.row(row)));
    input_ = std::move(batch);
    return Unit{};
  }

  Status finish() override {
    memory_.clear();  // the writer counts what it takes over
    BRAID_TRY(write_columns());
    for (PendingUpdate& update : pending_) BRAID_TRY(write(std::move(update)));
    clear();
    return Unit{};
  }

 private:
  /// Of a pending element, and of one of its properties.
  static constexpr std::uint64_t kEntryBytes = 128;
  static constexpr std::size_t kArenaBytes = 768;
  static constexpr std::size_t kColumnsMax = 64;

  /// False unless each row has a node or edge that no earlier row had.
  bool add_distinct_targets(const Batch& batch) {
    const Column& column = *batch.column(items_[0].target.slot);
    std::vector<Element> targets(batch.size);
    for (std::size_t row = 0; row < batch.size; ++row) {
      const Datum target = column[row];
      const auto next = static_cast<std::uint32_t>(positions_.size());
      if (!target.is_element() || positions_.insert(target.bits(), next) != next) return false;
      targets[row] = target.bits();
    }
    columns_.push_back({std::move(targets), {}});
    return true;
  }

  Status collect_columns(Batch rows) {
    for (const UpdateItem& item : items_) {
      if (item.so_far) rows.set(*item.so_far, ColumnPointer(rows.column(item.target.slot)));
      auto values = context_.evaluator.evaluate(item.value, rows);
      if (!values) return located(std::move(values).error(), item.span);
      columns_.back().values.push_back(*std::move(values));
    }
    return memory_.grow((kEntryBytes + (rows.size * sizeof(Datum))) * (items_.size() + 2));
  }

  /// Calls `take` with the position of an item, a target and a value, and then drops the columns.
  template <class Take>
  Status take_columns(const Take& take) {
    for (const UpdateColumns& batch : std::exchange(columns_, {})) {
      for (std::size_t row = 0; row < batch.targets.size(); ++row) {
        for (std::size_t i = 0; i < items_.size(); ++i)
          BRAID_TRY(located(take(i, batch.targets[row], (*batch.values[i])[row]), items_[i].span));
      }
    }
    return Unit{};
  }

  Status turn_columns_into_rows() {
    positions_.clear();
    memory_.clear();
    return take_columns([this](std::size_t i, Element target, const Datum& value) {
      return note(items_[i], target, value);
    });
  }

  Status write_columns() {
    if (columns_.empty()) return Unit{};
    std::vector<GraphWriter::PropertyName> names(items_.size());
    for (std::size_t i = 0; i < names.size(); ++i) names[i].text = items_[i].names[0];
    return take_columns([&](std::size_t i, Element target, Datum value) -> Status {
      record(items_[i], target, items_[i].names[0]);
      context_.writer->set_span(items_[i].span);
      return types_.set_property(items_[i].origin, target, names[i], std::move(value));
    });
  }

  void record(const UpdateItem& item, Element element, std::string_view name) {
    if (item.assignment == algebra::Assignment::unrecorded || !context_.recorder) return;
    const bool is_label = item.kind >= UpdateItem::Kind::add_labels;
    context_.recorder->note_set(
        element, is_label ? table::label_cell(name) : table::property_cell(name), item.assignment);
  }

  void clear() {
    columns_.clear();
    pending_.clear();
    positions_.clear();
    arena_.release();
  }

  /// Whether taking each item for all rows gives the same as taking each row for all items.
  Result<bool> are_rows_independent(const Batch& batch) {
    if (batch.size == 1 || (items_.size() == 1 && !items_[0].so_far)) return true;
    std::vector<Element> elements;
    const Expression* previous = nullptr;
    for (const UpdateItem& item : items_) {
      if (item.target.kind != Expression::Kind::slot) return false;
      if (previous != nullptr && previous->slot == item.target.slot) continue;
      previous = &item.target;
      const Column& targets = *batch.column(item.target.slot);
      for (std::size_t row = 0; row < batch.size; ++row) {
        if (const Datum target = targets[row]; target.is_element())
          elements.push_back(target.bits());
      }
    }
    BRAID_TRY(context_.budget.step(elements.size()));
    std::sort(elements.begin(), elements.end());
    return std::adjacent_find(elements.begin(), elements.end()) == elements.end();
  }

  Status collect(Batch rows) {
    for (const UpdateItem& item : items_) BRAID_TRY(located(collect(item, rows), item.span));
    return Unit{};
  }

  Status collect(const UpdateItem& item, Batch& rows) {
    BRAID_ASSIGN(const ColumnPointer targets, context_.evaluator.evaluate(item.target, rows));
    const bool is_label = item.kind >= UpdateItem::Kind::add_labels;
    Selection present;
    for (std::uint32_t row = 0; row < rows.size; ++row) {
      const Datum target = (*targets)[row];
      if (target.is_null()) continue;
      if (is_label && !target.is(Type::node))
        return datum::wrong_type("a label change", "a Node", target);
      if (!target.is_element())
        return datum::wrong_type("a property change", "a Node or Relationship", target);
      present.push_back(row);
    }
    if (present.empty()) return Unit{};
    if (item.so_far) {
      const auto of_row = [&](std::size_t row) { return so_far((*targets)[row], item); };
      BRAID_ASSIGN(Column column, build_column(rows.size, context_.budget, of_row));
      rows.set(*item.so_far, std::move(column));
    }
    BRAID_ASSIGN(const ColumnPointer values,
                 present.size() == rows.size
                     ? context_.evaluator.evaluate(item.value, rows)
                     : context_.evaluator.evaluate(item.value, rows.gather(present)));
    for (std::size_t i = 0; i < present.size(); ++i)
      BRAID_TRY(note(item, (*targets)[present[i]].bits(), (*values)[i]));
    return Unit{};
  }

  /// The target itself until it has a pending change, and then a map.
  Result<Datum> so_far(const Datum& target, const UpdateItem& item) {
    const auto at = target.is_element() ? positions_.find(target.bits()) : ElementMap::kAbsent;
    if (at == ElementMap::kAbsent) return target;
    const PendingUpdate& update = pending_[at];
    std::vector<std::string> names = item.so_far_names;
    if (names.empty()) {
      BRAID_ASSIGN(Datum::Map stored, entries_of(target, "SET", context_.graph));
      for (auto& entry : stored) names.push_back(std::move(entry.first));
      for (const auto& entry : update.assigned) names.push_back(entry.first);
    }
    Datum::Map entries;
    for (std::string& name : names) {
      Datum value;
      if (const auto found = update.assigned.find(name); found != update.assigned.end()) {
        BRAID_ASSIGN(value, kept_value(update.element, name, found->second));
        BRAID_ASSIGN(value, context_.writer->stored_form(update.element, name, value));
      } else if (update.replaced_by == nullptr) {
        BRAID_ASSIGN(value, context_.graph.property(update.element, name));
      }
      if (!value.is_null()) entries.emplace_back(std::move(name), std::move(value));
    }
    return Datum::map(std::move(entries));
  }

  Status note(const UpdateItem& item, Element element, const Datum& value) {
    BRAID_TRY(context_.budget.step());
    const std::size_t at = positions_.insert(element, static_cast<std::uint32_t>(pending_.size()));
    if (at == pending_.size()) {
      BRAID_TRY(memory_.grow(kEntryBytes));
      pending_.push_back({element, decltype(PendingUpdate::assigned)(&arena_)});
    }
    PendingUpdate& update = pending_[at];
    if (item.kind >= UpdateItem::Kind::add_labels) {
      std::erase(update.label_changes, &item);
      update.label_changes.push_back(&item);
      for (const std::string& label : item.names) record(item, element, label);
      if (!value.is(Type::list)) return Unit{};
      for (const Datum& label : value.elements()) {
        BRAID_TRY(context_.budget.step());
        record(item, element, label.text());
        if (update.dynamic_labels[&item].emplace(label.text()).second)
          BRAID_TRY(memory_.grow(kEntryBytes + label.text().size()));
      }
      return Unit{};
    }
    if (item.kind == UpdateItem::Kind::set_property)
      return assign(update, item.names[0], {value, &item});
    BRAID_ASSIGN(Datum::Map entries, entries_of(value, "SET", context_.graph));
    if (value.is_element() && item.assignment != algebra::Assignment::unrecorded &&
        context_.recorder)
      context_.recorder->note_all_read(value.bits(), algebra::Use::read);
    types_.remove_element_members(item.origin, entries);
    const bool replaces = item.kind == UpdateItem::Kind::replace_properties;
    if (replaces) discard_assigned(update, item, entries);
    for (auto& [name, entry] : entries) BRAID_TRY(assign(update, name, {std::move(entry), &item}));
    if (replaces) update.replaced_by = &item;
    return Unit{};
  }

  void discard_assigned(PendingUpdate& update, const UpdateItem& item, const Datum::Map& next) {
    // A property that gets a new value counts once, in assign().
    for (const auto& [name, value] : next) {
      const auto at = update.assigned.find(name);
      if (at != update.assigned.end() && !value.is_null()) at->second.value = {};
    }
    for (auto& [name, assigned] : update.assigned) {
      if (!assigned.value.is_null()) ++context_.writer->counts().properties_set;
      assigned = {{}, &item, assigned.follows_replacement, true};
    }
  }

  Status assign(PendingUpdate& update, const std::string& name, PendingUpdate::Assigned value) {
    BRAID_TRY(context_.budget.step());
    record(*value.item, update.element, name);
    const auto [at, is_new] = update.assigned.try_emplace(name);
    value.follows_replacement =
        is_new ? update.replaced_by != nullptr : at->second.follows_replacement;
    if (!value.value.is_null() || !at->second.value.is_null() ||
        (is_new && !value.follows_replacement &&
         context_.writer->has_property(update.element, name)))
      ++context_.writer->counts().properties_set;
    at->second = std::move(value);
    return is_new ? memory_.grow(kEntryBytes + name.size()) : Status(Unit{});
  }

  Result<Datum> kept_value(Element element, const std::string& name,
                           const PendingUpdate::Assigned& assigned) {
    const UpdateItem& item = *assigned.item;
    if (assigned.is_dropped || !types_.applies_to(item.origin)) return assigned.value;
    const bool is_one = item.kind == UpdateItem::Kind::set_property;
    return types_.keep(is_one ? item.origin : member_of(item.origin, name), element, name,
                       assigned.value);
  }

  Status write_labels(const PendingUpdate& update) {
    for (const UpdateItem* const item : update.label_changes) {
      context_.writer->set_span(item->span);
      const bool adds = item->kind == UpdateItem::Kind::add_labels;
      BRAID_TRY(located(types_.set_labels(update.element, item->names, adds), item->span));
      const auto more = update.dynamic_labels.find(item);
      if (more == update.dynamic_labels.end()) continue;
      const std::vector<std::string> labels(more->second.begin(), more->second.end());
      BRAID_TRY(located(types_.set_labels(update.element, labels, adds), item->span));
    }
    return Unit{};
  }

  Status write(PendingUpdate update) {
    GraphWriter& writer = *context_.writer;
    BRAID_TRY(write_labels(update));  // they decide the types of the values
    if (const UpdateItem* const item = update.replaced_by) {
      BRAID_TRY(located(context_.graph.check_exists(update.element), item->span));
      BRAID_ASSIGN(const Datum::Map old, context_.graph.properties(update.element));
      for (const auto& entry : old) {
        const auto [at, is_new] = update.assigned.try_emplace(
            entry.first, PendingUpdate::Assigned{{}, item, false, true});
        if (is_new || at->second.follows_replacement) ++writer.counts().properties_set;
      }
    }
    for (auto& [text, assigned] : update.assigned) {
      GraphWriter::PropertyName name{text};
      BRAID_ASSIGN(assigned.value,
                   located(kept_value(update.element, text, assigned), assigned.item->span));
      writer.set_span(assigned.item->span);
      BRAID_TRY(located(writer.write_property(update.element, name, std::move(assigned.value)),
                        assigned.item->span));
    }
    return Unit{};
  }

  const std::vector<UpdateItem>& items_;
  const bool may_keep_columns_;
  /// Either this or `pending_` is empty.
  std::vector<UpdateColumns> columns_;
  std::pmr::monotonic_buffer_resource arena_{kArenaBytes};
  std::vector<PendingUpdate> pending_;
  ElementMap positions_;
  TypeKeeper& types_;
  datum::Reservation memory_;
};

}  // namespace

StagePointer make_update(Context& context, const Operator& op) {
  return std::make_unique<UpdateStage>(context, op);
}

}  // namespace braid::runtime
