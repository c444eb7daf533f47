// SPDX-License-Identifier: Apache-2.0
// Scan and IndexLookup.
#include <algorithm>
#include <unordered_set>

#include "runtime/graph/row_finder.h"
#include "runtime/stages/stage.h"

namespace braid::runtime {
namespace {

class ScanStage final : public RowExpander {
 public:
  using RowExpander::RowExpander;

  double rows_ahead(double /*more_input*/) const override {
    return row_ < input_.size && live_rows_ > stored_ ? static_cast<double>(live_rows_ - stored_)
                                                      : 0;
  }

  Result<Batch> next() override {
    const std::size_t size = context_.batch_rows();
    if (row_ >= input_.size || stored_ + size > plain_end_ || input_.is_settled(row_))
      return RowExpander::next();
    Batch out =
        needs_parents() ? extend(Selection(size, static_cast<std::uint32_t>(row_))) : Batch{size};
    out.set(details<algebra::Scan>().slot, Column::sequence(type_, first_ + stored_, size));
    stored_ += static_cast<table::RowNumber>(size);
    context_.counters().rows_scanned += size;
    return out;
  }

 private:
  Status prepare() override {
    found_.clear();
    plain_end_ = 0;
    return Unit{};
  }
  Status start(std::size_t /*row*/) override {
    table_ = stored_ = 0;
    created_ = 0;
    return Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    const std::vector<TableId>& tables = details<algebra::Scan>().tables;
    const std::size_t before = found_.size();
    for (; table_ < tables.size(); ++table_, stored_ = 0, created_ = 0) {
      BRAID_TRY(fill(context_.graph.table(tables[table_]), before + room));
      if (found_.size() == before + room) break;
    }
    context_.counters().rows_scanned += found_.size() - before;
    return found_.size() - before;
  }

  Status fill(TableReader& table, std::size_t size) {
    type_ = table.edge_type() == nullptr ? Type::node : Type::edge;
    BRAID_ASSIGN(const table::NumberedRows* const rows, table.numbered());
    if (auto& reads = context_.graph.context().reads) reads->add_table(table.type().id);
    Changes& changes = context_.graph.changes();
    plain_end_ =
        rows->is_plain() && !table.has_aliases() && changes.drafts.empty() ? rows->end() : 0;
    first_ = table.first();
    live_rows_ = changes.drafts.empty() ? rows->count() : 0;
    const auto add = [&](Element element) {
      if (!changes.is_deleted(element)) found_.push_back(element);
    };
    for (; stored_ < rows->end() && found_.size() < size; ++stored_) {
      if (rows->is_live(stored_)) add(table.element_of(stored_));
    }
    if (changes.drafts.empty()) return Unit{};
    const std::vector<Element>& created = changes.tables[table_position(table.first())].created;
    for (; created_ < created.size() && found_.size() < size; ++created_) add(created[created_]);
    return Unit{};
  }

  void attach(Batch& out) override {
    out.set(details<algebra::Scan>().slot, Column(type_, std::exchange(found_, {})));
  }

  std::size_t table_ = 0;
  table::RowNumber stored_ = 0;
  std::size_t created_ = 0;
  /// The current table's elements are consecutive from `first_` up to this row.
  table::RowNumber plain_end_ = 0;
  Element first_ = 0;
  std::uint64_t live_rows_ = 0;
  Type type_ = Type::node;
  std::vector<Element> found_;
};

class LookupStage final : public RowExpander {
 public:
  LookupStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        lookup_(details<algebra::IndexLookup>()),
        finder_(context.graph, lookup_) {
    starts_small_ = true;
  }

 private:
  Status prepare() override {
    found_.clear();
    columns_.clear();
    return Unit{};
  }

  Result<Datum> value_of(const Expression& expression, std::size_t row) {
    if (input_.size == 1) return context_.evaluator.single(expression, input_);
    ColumnPointer& column = columns_[&expression];
    if (column == nullptr) {
      BRAID_ASSIGN(column, context_.evaluator.evaluate(expression, input_));
    }
    return (*column)[row];
  }

  Status start(std::size_t row) override {
    probe_.equal.clear();
    for (const Expression& member : lookup_.equal) {
      BRAID_ASSIGN(probe_.equal.emplace_back(), value_of(member, row));
    }
    for (const auto& [expression, value] :
         {std::pair(&lookup_.low, &probe_.low), std::pair(&lookup_.high, &probe_.high),
          std::pair(&lookup_.prefix, &probe_.prefix)}) {
      if (!*expression) continue;
      BRAID_ASSIGN(*value, value_of(**expression, row));
    }
    if (!lookup_.one_of) return finder_.start(probe_);
    BRAID_ASSIGN(choices_, value_of(*lookup_.one_of, row));
    if (!choices_.is_null() && !choices_.is(Type::list)) {
      return located(datum::wrong_type("IN", "a List", choices_), lookup_.one_of->span);
    }
    probe_.equal.emplace_back();
    choice_ = 0;
    seen_.clear();
    finder_.stop();
    return Unit{};
  }

  Result<std::size_t> produce(std::size_t room) override {
    std::size_t made = 0;
    while (made < room) {
      if (finder_.is_scanning()) {
        const std::size_t before = found_.size();
        if (finder_.scan(room - made, found_) == 0) break;
        if (!seen_.empty()) {
          found_.erase(
              std::remove_if(found_.begin() + static_cast<std::ptrdiff_t>(before), found_.end(),
                             [this](Element row) { return seen_.contains(row); }),
              found_.end());
        }
        made += found_.size() - before;
        continue;
      }
      BRAID_ASSIGN(const Element element, finder_.next());
      if (element == kNoElement) {
        if (choices_.is_null() || choice_ == choices_.elements().size()) break;
        probe_.equal.back() = choices_.elements()[choice_++];
        BRAID_TRY(finder_.start(probe_));
      } else if (!lookup_.one_of || seen_.insert(element).second) {
        found_.push_back(element);
        ++made;
      }
    }
    return made;
  }

  void attach(Batch& out) override {
    out.set(lookup_.slot, Column(finder_.element_type(), std::exchange(found_, {})));
  }

  const algebra::IndexLookup& lookup_;
  RowFinder finder_;
  std::map<const Expression*, ColumnPointer> columns_;
  Probe probe_;
  /// Of `one_of`: the list, the position of its next element, and the rows found so far.
  Datum choices_;
  std::size_t choice_ = 0;
  std::unordered_set<Element> seen_;
  std::vector<Element> found_;
};

}  // namespace

StagePointer make_scan_or_lookup(Context& context, const Operator& op) {
  if (algebra::is<algebra::Scan>(op)) return std::make_unique<ScanStage>(context, op);
  if (algebra::as<algebra::IndexLookup>(op)->by >= algebra::IndexLookup::By::text)
    return make_search(context, op);
  return std::make_unique<LookupStage>(context, op);
}

}  // namespace braid::runtime
