// SPDX-License-Identifier: Apache-2.0
// IndexLookup. It turns into a hash join once its probes have cost as much as hashing the table.
#include <algorithm>
#include <bit>
#include <unordered_set>

#include "query/runtime/graph/row_finder.h"
#include "query/runtime/join_table.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/planning.h"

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
    return Unit{};
  }

  bool is_hashing_due() {
    ++probes_;
    if (lookup_.by != algebra::IndexLookup::By::properties || lookup_.equal.empty() ||
        lookup_.one_of || lookup_.low || lookup_.high || lookup_.prefix || lookup_.is_ordered ||
        context_.writer || !context_.switches().hash_joins || !std::has_single_bit(probes_) ||
        probes_ == 1) {
      return false;
    }
    // Rows that are not flushed yet are not counted.
    const double rows = 4096 + flushed_rows(context_.source.image, lookup_.table);
    const auto lookups = static_cast<double>(probes_ + rows_found_);
    return lookups * context_.request.options.rows_per_lookup > rows &&
           context_.budget.check_room(static_cast<std::uint64_t>(rows) * 512).ok();
  }

  Status hash_table() {
    auto table = std::make_unique<JoinTable>(context_.budget);
    const Operator scan{algebra::Scan{lookup_.slot, {lookup_.table}}};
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
    if (is_hashing_due()) return hash_table();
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
    if (hashed_ != nullptr) return produce_hashed(room);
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
  std::uint64_t rows_found_ = 0;
  std::unique_ptr<JoinTable> hashed_;
  Selection first_matches_;
  Selection matches_;
};

}  // namespace

StagePointer make_lookup(Context& context, const Operator& op) {
  if (algebra::as<algebra::IndexLookup>(op)->by >= algebra::IndexLookup::By::text)
    return make_search(context, op);
  return std::make_unique<LookupStage>(context, op);
}

}  // namespace braid::runtime
