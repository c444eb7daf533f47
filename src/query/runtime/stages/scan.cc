// SPDX-License-Identifier: Apache-2.0
// Scan. It skips the blocks whose zone maps contradict the filter that follows it.
#include <algorithm>
#include <bit>

#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/schemaless/label_reader.h"
#include "query/runtime/stages/stage.h"
#include "storage/table/statistics.h"

namespace braid::runtime {
namespace {

/// False only if no value between the bounds can compare with the constant in this way.
bool may_match(const table::Zone& zone, datum::Comparison comparison, const Datum& constant,
               datum::F32As f32_as) {
  using datum::Comparison;
  const auto may_hold = [&](const Value& bound, Comparison test) {
    const Result<Datum> value = datum::from_value(bound, f32_as);
    return !value || datum::compare(test, *value, constant) != false;
  };
  if (comparison == Comparison::not_equal) return true;
  if (comparison != Comparison::equal)
    return may_hold(comparison <= Comparison::less_equal ? zone.min : zone.max, comparison);
  return may_hold(zone.min, Comparison::less_equal) &&
         may_hold(zone.max, Comparison::greater_equal);
}

class ScanStage final : public RowExpander {
 public:
  ScanStage(Context& context, const Operator& op, const algebra::Filter* filter)
      : RowExpander(context, op), scan_(details<algebra::Scan>()) {
    if (filter == nullptr || !context.switches().use_zone_maps) return;
    if (context.source.image.is_restricted()) return;  // a profile would reveal hidden values
    using Kind = Expression::Kind;
    for (const Expression& test : filter->conditions) {
      if (test.kind != Kind::compare || test.operands[1].kind > Kind::parameter) continue;
      const Expression& field = test.operands[0];
      if (field.kind == Kind::property && field.operands[0].kind == Kind::slot &&
          field.operands[0].slot == scan_.slot)
        tests_.push_back(&test);
    }
  }

  void restrict_to(RowRange range) override { range_ = range; }

  double rows_ahead(double /*more_input*/) const override {
    if (row_ >= input_.size || rows_ == nullptr || context_.writer) return 0;
    if (labelled_ != nullptr) {
      if (rows_->has_hidden_rows() || end_ != rows_->end() || range_.begin != 0) return 0;
      return static_cast<double>(labelled_->count() - std::min(labelled_->count(), returned_));
    }
    return std::max(static_cast<double>(std::min<std::uint64_t>(rows_->count(), end_)) - next_,
                    0.0);
  }

  Result<Batch> next() override {
    if (input_.size != 1 || !input_.origins.empty()) return RowExpander::next();
    BRAID_ASSIGN(const bool has_more, find_rows());
    const auto size = static_cast<table::RowNumber>(
        std::min<std::size_t>(context_.batch_rows(), run_end_ - next_));
    const table::RowNumber live =
        has_more && size > 0 && !has_dropped_ && !is_skipping_ ? count_live(size) : 0;
    if (live == 0 || (is_needed(scan_.slot) && (live < size || table_->has_aliases()))) {
      BRAID_ASSIGN(const std::size_t made, produce(context_.batch_rows()));
      Batch out = extend(Selection(made));
      attach(out);
      return out;
    }
    Batch out = needs_parents() ? extend(Selection(live)) : Batch{live};
    if (is_needed(scan_.slot))
      out.set(scan_.slot, Column::sequence(type_, table_->first() + next_, size));
    next_ += size;
    context_.counters().rows_scanned += live;
    returned_ += live;
    return out;
  }

 private:
  Status prepare() override {
    found_.clear();
    return start(0);
  }
  Status start(std::size_t /*row*/) override {
    tables_opened_ = position_ = returned_ = 0;
    next_ = run_end_ = end_ = 0;
    created_ = {};
    return Unit{};
  }

  Status open_table() {
    table_ = &context_.graph.table(scan_.tables[tables_opened_++]);
    type_ = table_->edge_type() == nullptr ? Type::node : Type::edge;
    BRAID_ASSIGN(rows_, table_->numbered());
    const auto* const changed = context_.graph.changes().of_table(table_position(table_->first()));
    has_drafts_ = changed != nullptr;
    has_dropped_ = has_drafts_ && (changed->has_deleted || changed->has_relabelled);
    if (has_drafts_) created_ = changed->created;
    if (!scan_.labels.empty()) return open_labelled();
    if (auto& reads = context_.graph.context().reads) reads->add_table(table_->type().id);
    const auto within = [&](std::uint64_t position) {
      return static_cast<table::RowNumber>(
          std::clamp(position, position_, position_ + rows_->end()) - position_);
    };
    next_ = run_end_ = within(range_.begin);
    end_ = within(range_.end);
    position_ += rows_->end();
    return Unit{};
  }

  Status open_labelled() {
    if (labels_ == nullptr) labels_ = &context_.graph.label_reader(*table_, scan_.labels);
    BRAID_ASSIGN(labelled_, labels_->build());
    labels_->record_all();
    next_ = run_end_ = labelled_->row_at(range_.begin);
    end_ = labelled_->row_at(range_.end);
    if (!has_drafts_) return Unit{};
    const auto note = [this](Element element, const Draft& draft) -> Status {
      if (draft.labels == nullptr || !index::passes(scan_.labels, *draft.labels)) return Unit{};
      if (!draft.is_new && labelled_->contains(table_->number_of(element))) return Unit{};
      if (draft.number >= has_joined_.size()) has_joined_.resize(std::size_t{draft.number} + 1);
      if (!has_joined_[draft.number]) joined_.push_back(element);
      has_joined_[draft.number] = true;
      return Unit{};
    };
    const TableChanges& changed = context_.graph.changes().tables[table_position(table_->first())];
    BRAID_TRY(replay_changes(changed, log_size_, context_.budget, note));
    created_ = joined_;
    return Unit{};
  }

  /// Of the rows from `row` on, up to `until` or the end of their word.
  std::uint64_t live_bits(table::RowNumber row, table::RowNumber until) const {
    const std::uint64_t wanted = labelled_ == nullptr ? UINT64_MAX : labelled_->word(row / 64);
    const std::uint64_t bits = (rows_->live_word(row / 64) & wanted) >> (row % 64);
    return until - row < 64 ? bits & ((std::uint64_t{1} << (until - row)) - 1) : bits;
  }

  /// Among the next `size` rows.
  table::RowNumber count_live(table::RowNumber size) const {
    if (labelled_ == nullptr && rows_->count() == rows_->end()) return size;
    int live = 0;
    for (std::uint64_t row = next_; row < next_ + size; row = (row | 63U) + 1)
      live += std::popcount(live_bits(static_cast<table::RowNumber>(row), next_ + size));
    return static_cast<table::RowNumber>(live);
  }

  bool can_skip(const table::RowBlock& block) {
    const auto rules_out = [&](const Expression* test) {
      const auto position = table_->type().property_index(test->operands[0].names[0]);
      const table::Zone* const zone = position ? block.zone(*position) : nullptr;
      return zone != nullptr &&
             !may_match(*zone, test->comparison, *context_.evaluator.single(test->operands[1]),
                        context_.graph.context().f32_as);
    };
    return !has_drafts_ && std::any_of(tests_.begin(), tests_.end(), rules_out);
  }

  /// Moves on until there are stored rows up to `run_end_`, or created ones. False at the end.
  Result<bool> find_rows() {
    if (labelled_ != nullptr) next_ = labelled_->next(next_, run_end_);
    while (next_ == run_end_) {
      is_skipping_ = false;
      if (next_ == end_) {
        if (!created_.empty()) break;
        if (tables_opened_ == scan_.tables.size()) return false;
        BRAID_TRY(open_table());
      } else if (labelled_ != nullptr) {
        run_end_ = end_;
        next_ = labelled_->next(next_, end_);
      } else if (next_ >= rows_->base()->end()) {
        run_end_ = end_;
      } else {
        const table::RowBlock& block = rows_->base()->block_of(next_);
        run_end_ = std::min(block.first + block.rows, end_);
        is_skipping_ = can_skip(block);
        if (is_skipping_) next_ = rows_->next_changed(next_, run_end_);
      }
    }
    return true;
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::size_t before = found_.size();
    const Changes& changes = context_.graph.changes();
    const auto add = [&](Element element) {
      const Draft* const draft = changes.find(element);
      if (draft == nullptr || (!draft->is_deleted && (draft->labels == nullptr ||
                                                      index::passes(scan_.labels, *draft->labels))))
        found_.push_back(element);
    };
    while (found_.size() < before + room) {
      BRAID_ASSIGN(const bool has_more, find_rows());
      if (!has_more) break;
      BRAID_TRY(context_.budget.step(next_ == run_end_ ? 1 : 64));
      if (next_ == run_end_) {
        add(created_.front());
        created_ = created_.subspan(1);
      }
      while (next_ < run_end_ && found_.size() < before + room) {
        const std::size_t wanted = is_skipping_ ? 1 : before + room - found_.size();
        const auto until = static_cast<table::RowNumber>(
            std::min<std::size_t>({run_end_, next_ + wanted, (std::size_t{next_} | 63U) + 1}));
        for (std::uint64_t bits = live_bits(next_, until); bits != 0; bits &= bits - 1)
          add(table_->element_of(next_ + static_cast<table::RowNumber>(std::countr_zero(bits))));
        next_ = is_skipping_ ? rows_->next_changed(until, run_end_) : until;
        if (labelled_ != nullptr) next_ = labelled_->next(next_, run_end_);
      }
    }
    context_.counters().rows_scanned += found_.size() - before;
    returned_ += found_.size() - before;
    return found_.size() - before;
  }

  void attach(Batch& out) override {
    out.set(scan_.slot, Column(type_, std::exchange(found_, {})));
  }

  const algebra::Scan& scan_;
  /// Comparisons of a property with a constant.
  std::vector<const Expression*> tests_;
  RowRange range_;
  std::size_t tables_opened_ = 0;
  /// Where the next table begins, in the terms of `range_`.
  std::uint64_t position_ = 0;
  std::vector<Element> found_;

  // The current table.
  TableReader* table_ = nullptr;
  const table::NumberedRows* rows_ = nullptr;
  Type type_ = Type::node;
  bool has_drafts_ = false;
  /// Whether the statement may have taken committed rows out of the result.
  bool has_dropped_ = false;
  /// Whether a zone map rules out the rows up to `run_end_`, except those that have changed.
  bool is_skipping_ = false;
  table::RowNumber next_ = 0;
  table::RowNumber run_end_ = 0;
  table::RowNumber end_ = 0;
  /// A write waits for the end of its input, so these do not change during the scan.
  std::span<const Element> created_;

  // With Scan::labels.
  LabelReader* labels_ = nullptr;
  const index::LabelledRows* labelled_ = nullptr;
  std::uint64_t returned_ = 0;
  /// The rows that only the statement has given the labels, as of a position in its log, and the
  /// same by Draft::number.
  std::vector<Element> joined_;
  std::vector<bool> has_joined_;
  std::size_t log_size_ = 0;
};

}  // namespace

StagePointer make_scan(Context& context, const Operator& op, const algebra::Filter* filter) {
  return std::make_unique<ScanStage>(context, op, filter);
}

}  // namespace braid::runtime
