// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/stages/path_matcher.h"

#include <algorithm>
#include <utility>

#include "base/env/cap.h"

namespace braid::runtime {
namespace {

bool are_same_arguments(const PathArguments& left, const PathArguments& right) {
  const auto is_same = [](const auto& one, const auto& other) {
    return one.first == other.first && (*one.second)[0].is_identical((*other.second)[0]);
  };
  return left.excluded == right.excluded &&
         std::ranges::equal(left.row.columns, right.row.columns, is_same);
}

class PathLister final : public PathMatcher {
 public:
  using PathMatcher::PathMatcher;

  Result<Element> next() override {
    SegmentReader& reader = readers_.front();
    if (std::exchange(is_at_start_, false) && is_result(from_)) return from_;
    while (true) {
      BRAID_TRY(context_.budget.step());
      const Element node = std::exchange(unexpanded_, kNoElement);
      if (node != kNoElement && levels_.size() < reader.segment().repetitions_max) {
        BRAID_ASSIGN(const SegmentReader::Range choices, reader.read(node));
        levels_.push_back({choices, used_.size()});
        BRAID_TRY(memory_.resize(levels_.capacity() * sizeof(Level) + used_.bytes()));
      }
      while (!levels_.empty() && levels_.back().rest.begin == levels_.back().rest.end)
        levels_.pop_back();
      if (levels_.empty()) return kNoElement;
      Level& level = levels_.back();
      const std::span<const Hop> hops = reader.hops(level.rest.begin++);
      if (used_.overlaps(hops, level.used)) continue;
      if (!path_.bounds.empty()) {
        // A later filter reports an error of these conditions, if the path becomes a match.
        const Result<bool> may_continue = passes(path_.bounds, hops.back().node);
        if (!may_continue && may_continue.error().code() != ErrorCode::type_error)
          return may_continue.error();
        if (may_continue && !*may_continue) continue;
      }
      used_.truncate(level.used);
      used_.push(hops);
      unexpanded_ = hops.back().node;
      if (is_result(unexpanded_)) return unexpanded_;
    }
  }

 private:
  struct Level {
    /// The current path takes the repetition before these.
    SegmentReader::Range rest;
    std::size_t used = 0;
  };

  bool is_result(Element node) const {
    return levels_.size() >= path_.segments.front().repetitions_min &&
           (to_ == kNoElement || node == to_);
  }

  Status restart(bool /*is_same_search*/) override {
    levels_.clear();
    unexpanded_ = from_;
    is_at_start_ = true;
    return Unit{};
  }

  void list_repetitions(std::vector<Repetition>& out) const override {
    for (const Level& level : levels_) out.push_back({0, level.rest.begin - 1});
  }

  std::vector<Level> levels_;
  /// The end of the current path, until its continuations are read.
  Element unexpanded_ = kNoElement;
  bool is_at_start_ = false;
};

}  // namespace

bool UsedElements::overlaps(std::span<const Hop> hops, std::size_t size) const {
  const auto first = std::span(stack_).first(std::min(size, kSearchedMax));
  return std::ranges::any_of(hops, [&](const Hop& hop) {
    const Element element = element_of(hop);
    if (std::ranges::find(first, element) != first.end()) return true;
    const auto at = size > kSearchedMax ? positions_.find(element) : positions_.end();
    return at != positions_.end() && at->second < size && stack_[at->second] == element;
  });
}

void UsedElements::push(std::span<const Hop> hops) {
  if (mode_ == algebra::PathMode::walk) return;
  for (const Hop& hop : hops) {
    if (stack_.size() >= kSearchedMax) positions_[element_of(hop)] = stack_.size();
    stack_.push_back(element_of(hop));
  }
}

PathMatcher::PathMatcher(Context& context, const algebra::Expand& expand)
    : context_(context),
      expand_(expand),
      path_(*expand.pattern.path),
      used_(path_.mode),
      memory_(context.budget) {
  for (std::size_t position = 0; position < path_.segments.size(); ++position)
    readers_.emplace_back(context, expand, position, arguments_).add_inputs(argument_slots_);
}

Status PathMatcher::start(const Batch& input, std::size_t row, Element from, Element to) {
  constexpr env::Cap kKeptHopsMax{std::size_t{1} << 17U, 2, env::Beyond::kSpills};
  row_ = {1, input.row(row).columns};
  PathArguments arguments{{1}, {}};
  for (const auto& entry : row_.columns) {
    if (argument_slots_.contains(entry.first)) arguments.row.columns.push_back(entry);
  }
  edges_at(input, expand_.distinct_from, row, arguments.excluded);
  std::ranges::sort(arguments.excluded);
  const std::uint64_t version = context_.graph.changes().version;
  const bool is_valid = graph_version_ == version && are_same_arguments(arguments, arguments_);
  const bool is_same_search = is_valid && from == from_;
  for (SegmentReader& reader : readers_) {
    if (!is_valid || (!is_same_search && reader.size() > kKeptHopsMax())) reader.clear();
  }
  graph_version_ = version;
  arguments_ = std::move(arguments);
  from_ = from;
  to_ = to;
  const Hop first{from};
  used_.truncate(0);
  used_.push({&first, 1});
  return restart(is_same_search);
}

Result<Datum> PathMatcher::value() {
  repetitions_.clear();
  list_repetitions(repetitions_);
  BRAID_TRY(context_.budget.step(repetitions_.size()));
  Datum::List parts;
  Element node = from_;
  auto repetition = repetitions_.begin();
  for (std::size_t segment = 0; segment < readers_.size(); ++segment) {
    if (segment > 0) parts.push_back(Datum::packed(Type::node, node));
    Datum::List edges;
    for (; repetition != repetitions_.end() && repetition->segment == segment; ++repetition) {
      for (const Hop& hop : readers_[segment].hops(repetition->number)) {
        edges.push_back(Datum::packed(Type::edge, hop.edge));
        node = hop.node;
      }
    }
    if (expand_.is_reversed) std::ranges::reverse(edges);
    parts.push_back(Datum::list(std::move(edges)));
  }
  if (expand_.is_reversed) std::ranges::reverse(parts);
  Datum out = parts.size() == 1 ? std::move(parts.front()) : Datum::list(std::move(parts));
  BRAID_TRY(out.charge(context_.budget));
  return out;
}

Result<bool> PathMatcher::passes(std::span<const Expression> conditions, Element end,
                                 bool reads_path) {
  if (conditions.empty()) return true;
  Batch row = row_;
  if (!expand_.is_closing) row.set(expand_.pattern.to, Column(Type::node, std::vector{end}));
  if (reads_path) {
    BRAID_ASSIGN(Datum path, value());
    Column paths;
    paths.push_back(std::move(path));
    row.set(expand_.pattern.slot, std::move(paths));
  }
  BRAID_ASSIGN(const Selection kept, context_.evaluator.select(conditions, row));
  return !kept.empty();
}

std::unique_ptr<PathMatcher> make_path_lister(Context& context, const algebra::Expand& expand) {
  return std::make_unique<PathLister>(context, expand);
}

}  // namespace braid::runtime
