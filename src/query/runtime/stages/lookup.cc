// SPDX-License-Identifier: Apache-2.0
// IndexLookup. It turns into a hash join once its probes have cost as much as hashing the table.
#include <algorithm>
#include <bit>
#include <unordered_set>

#include "query/runtime/graph/row_finder.h"
#include "query/runtime/graph/row_hash_index.h"
#include "query/runtime/join_table.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/planning.h"
#include "query/runtime/stages/ordered_label.h"

namespace braid::runtime {
namespace {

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
    first_matches_.clear();
    return hashed_ == nullptr && changing_ == nullptr ? finder_.expect(input_.size) : Unit{};
  }

  bool is_hashing_due() {
    if (finder_.is_hashed() && rows_found_ <= 4 * (probes_ + ++hashed_probes_)) return false;
    ++probes_;
    if (lookup_.by != algebra::IndexLookup::By::properties || lookup_.equal.empty() ||
        lookup_.one_of || lookup_.low || lookup_.high || lookup_.prefix || lookup_.is_ordered ||
        !context_.switches().hash_joins || !std::has_single_bit(probes_) || probes_ == 1) {
      return false;
    }
    // Rows that are not flushed yet may not be counted.
    const double rows = 4096 + estimated_rows(context_.source, lookup_.table);
    const auto lookups = static_cast<double>(probes_ + rows_found_);
    return lookups * context_.request.options.rows_per_lookup > rows &&
           context_.budget.check_room(static_cast<std::uint64_t>(rows) * 512).ok();
  }

  Status hash_table() {
    auto table = std::make_unique<JoinTable>(context_.budget);
    const Operator scan{algebra::Scan{lookup_.slot, {lookup_.table}, lookup_.labels}};
    Pipeline all(context_, {&scan, 1});
    all.start({1});
    while (true) {
      BRAID_ASSIGN(const Batch batch, all.next());
      if (batch.size == 0) break;
      std::vector<ColumnPointer> keys(lookup_.equal.size());
      for (std::size_t i = 0; i < keys.size(); ++i) {
        BRAID_ASSIGN(keys[i], shared(context_.graph.property(*batch.column(lookup_.slot),
                                                             lookup_.properties[i])));
      }
      BRAID_TRY(table->add(batch, keys));
    }
    table->seal();
    hashed_ = std::move(table);
    return Unit{};
  }

  /// A statement that writes needs a hash table that follows its changes.
  Status hash_changing_table() {
    const double spent =
        static_cast<double>(probes_ + rows_found_) * context_.request.options.rows_per_lookup;
    BRAID_ASSIGN(const bool is_worth,
                 RowHashIndex::is_worth_building(context_.graph, {&lookup_.table, 1}, spent));
    if (!is_worth) return Unit{};
    auto hash_of = [this, values = std::vector<Datum>(lookup_.equal.size())](
                       Element row) mutable -> Result<std::optional<std::uint64_t>> {
      for (std::size_t i = 0; i < values.size(); ++i) {
        BRAID_ASSIGN(values[i], context_.graph.property(row, lookup_.properties[i]));
        if (values[i].is_null()) return std::optional<std::uint64_t>();
      }
      return std::optional(hash_values(values));
    };
    changing_ = std::make_unique<RowHashIndex>(context_.graph, context_.graph.table(lookup_.table),
                                               std::move(hash_of));
    hashed_names_ = lookup_.properties;
    hashed_names_.resize(lookup_.equal.size());
    return Unit{};
  }

  Status probe_changing_table() {
    BRAID_TRY(changing_->refresh());
    waiting_.clear();
    changing_->find(hash_values(probe_.equal), lookup_.label, hashed_names_, probe_.equal,
                    waiting_);
    std::sort(waiting_.rbegin(), waiting_.rend());
    return context_.budget.step(4 + waiting_.size());
  }

  std::size_t produce_waiting(std::size_t room) {
    const std::size_t made = std::min(room, waiting_.size());
    std::copy_n(waiting_.rbegin(), made, std::back_inserter(found_));
    waiting_.resize(waiting_.size() - made);
    return made;
  }

  Result<std::size_t> produce_hashed(std::size_t room) {
    if (first_matches_.empty()) {
      BRAID_ASSIGN(const auto keys, context_.evaluator.evaluate(lookup_.equal, input_));
      first_matches_ = hashed_->first_matches(keys, input_.size);
    }
    matches_.clear();
    hashed_->follow(first_matches_[row_], room, matches_);
    for (const std::uint32_t row : matches_)
      found_.push_back(hashed_->rows().column(lookup_.slot).bits()[row]);
    return matches_.size();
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
    if (hashed_ != nullptr) return Unit{};
    if (changing_ == nullptr && is_hashing_due()) {
      if (!context_.writer) return hash_table();
      // The order of the matches must not depend on the number of hidden rows.
      if (!context_.source.image.is_restricted()) BRAID_TRY(hash_changing_table());
    }
    probe_.equal.clear();
    for (const Expression& member : lookup_.equal) {
      BRAID_ASSIGN(probe_.equal.emplace_back(), value_of(member, row));
    }
    if (changing_ != nullptr) return probe_changing_table();
    for (const auto& [expression, value] :
         {std::pair(&lookup_.low, &probe_.low), std::pair(&lookup_.high, &probe_.high),
          std::pair(&lookup_.prefix, &probe_.prefix)}) {
      if (!*expression) continue;
      BRAID_ASSIGN(*value, value_of(**expression, row));
    }
    if (!lookup_.one_of) return finder_.start(probe_, true);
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
    if (hashed_ != nullptr) return produce_hashed(room);
    if (changing_ != nullptr) return produce_waiting(room);
    std::size_t made = 0;
    while (made < room) {
      BRAID_TRY(context_.budget.step(finder_.is_scanning() ? room - made : 1));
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
        BRAID_TRY(finder_.start(probe_, true));
      } else if (!lookup_.one_of || seen_.insert(element).second) {
        found_.push_back(element);
        ++made;
      }
    }
    rows_found_ += made;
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

  std::uint64_t probes_ = 0;
  std::uint64_t hashed_probes_ = 0;
  std::uint64_t rows_found_ = 0;
  std::unique_ptr<JoinTable> hashed_;
  Selection first_matches_;
  Selection matches_;
  std::unique_ptr<RowHashIndex> changing_;
  std::vector<std::string> hashed_names_;
  /// The matches of the row that are still to come, in reverse order.
  std::vector<Element> waiting_;
};

}  // namespace

StagePointer make_lookup(Context& context, const Operator& op) {
  const algebra::IndexLookup& lookup = *algebra::as<algebra::IndexLookup>(op);
  if (lookup.by >= algebra::IndexLookup::By::text) return make_search(context, op);
  if (lookup.by == algebra::IndexLookup::By::label && lookup.is_ordered)
    return make_ordered_label(context, op);
  return std::make_unique<LookupStage>(context, op);
}

}  // namespace braid::runtime
