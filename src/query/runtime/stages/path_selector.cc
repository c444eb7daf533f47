// SPDX-License-Identifier: Apache-2.0
// Lists the paths to each end in order of length, by iterative deepening (IDA*). A round walks the
// product graph backwards, and finds the paths of one length; the distances of the states keep it
// from any longer walk.
//
// The distances ignore that a path may not repeat its edges. After several dead ends, an A* search
// finds where the current walk has cut itself off from the start, and the round backtracks there.
#include <algorithm>
#include <tuple>

#include "query/runtime/stages/path_matcher.h"
#include "query/runtime/stages/product_graph.h"

namespace braid::runtime {
namespace {

class PathSelector final : public PathMatcher {
 public:
  PathSelector(Context& context, const algebra::Expand& expand)
      : PathMatcher(context, expand),
        graph_(readers_, expand.pattern.hops_max, context.budget),
        counts_lengths_(expand.pattern.traversal == algebra::Traversal::all_shortest) {}

  Result<Element> next() override {
    if (wanted_ == 0 && !counts_lengths_) frames_.clear();
    while (true) {
      BRAID_TRY(context_.budget.step());
      if (frames_.empty()) {
        BRAID_ASSIGN(const bool has_round, begin_round());
        if (!has_round) return kNoElement;
      } else if (frames_.back().rest == kNone) {
        BRAID_TRY(retreat());
      } else if (advance()) {
        BRAID_ASSIGN(const bool is_accepted, accept());
        if (is_accepted) return graph_.state(end_).node;
      }
    }
  }

 private:
  static constexpr std::uint32_t kNone = ProductGraph::kNone;
  static constexpr std::uint64_t kInfinite = ProductGraph::kInfinite;
  static constexpr std::size_t kUncheckedDeadEndsMax = 8;

  struct Frame {
    std::uint32_t state = 0;
    /// The link from this state to that of the previous frame, and the next link to try.
    std::uint32_t taken = kNone;
    std::uint32_t rest = kNone;
    /// From here to the end.
    std::uint64_t length = 0;
    std::size_t used = 0;
    bool has_reached_start = false;
    /// A lower bound for the paths through this frame that are too long for the round.
    std::uint64_t next_length = kInfinite;
  };

  Status restart(bool is_same_search) override {
    if (!is_same_search) graph_.restart(from_);
    frames_.clear();
    ends_taken_ = 0;
    wanted_ = 0;
    used_at_start_ = used_.size();
    if (!path_.count) return Unit{};
    BRAID_ASSIGN(const Datum count, context_.evaluator.single(*path_.count));
    count_ = count.bits();
    return Unit{};
  }

  void list_repetitions(std::vector<Repetition>& out) const override {
    for (std::size_t at = frames_.size(); at-- > 1;) {
      const ProductGraph::Link& link = graph_.link(frames_[at].taken);
      if (link.repetition != kNone)
        out.push_back({graph_.state(link.source).segment, link.repetition});
    }
  }

  /// A later operator reports an error of these conditions, if a path leads there.
  Result<bool> is_wanted_end(Element node) {
    Result<bool> is_wanted = passes(path_.end_conditions, node, /*reads_path=*/false);
    if (!is_wanted && is_wanted.error().code() == ErrorCode::type_error) return true;
    return is_wanted;
  }

  /// kNone after the last.
  Result<std::uint32_t> next_end() {
    if (to_ != kNoElement) {
      if (ends_taken_++ > 0) return kNone;
      BRAID_ASSIGN(const bool is_wanted, is_wanted_end(to_));
      if (!is_wanted) return kNone;
      while (graph_.end_at(to_) == kNone && !graph_.is_complete()) BRAID_TRY(graph_.explore());
      return graph_.end_at(to_);
    }
    while (true) {
      while (ends_taken_ == graph_.ends().size()) {
        if (graph_.is_complete()) return kNone;
        BRAID_TRY(graph_.explore());
      }
      const std::uint32_t end = graph_.ends()[ends_taken_++];
      BRAID_ASSIGN(const bool is_wanted, is_wanted_end(graph_.state(end).node));
      if (is_wanted) return end;
    }
  }

  std::uint64_t length_max() const {
    return path_.has_cycles || graph_.state(end_).node != from_ ? expand_.pattern.hops_max : 0;
  }

  /// False after the last round for the last end.
  Result<bool> begin_round() {
    // Doubling the graph bounds the number of rounds that only find it too small.
    std::size_t size_min = graph_.horizon() < next_length_ ? 2 * graph_.size() : 0;
    length_ = std::min(next_length_, graph_.horizon());
    while (wanted_ == 0 || length_ > length_max()) {
      wanted_ = 0;
      BRAID_ASSIGN(end_, next_end());
      if (end_ == kNone) return false;
      length_ = graph_.state(end_).distance;
      wanted_ = count_;
      size_min = dead_ends_ = 0;
    }
    while (!graph_.is_complete() && (graph_.horizon() <= length_ || graph_.size() < size_min))
      BRAID_TRY(graph_.explore());
    BRAID_TRY(memory_.resize(2 * length_ * sizeof(Frame) + used_.bytes()));
    next_length_ = kInfinite;
    has_round_result_ = false;
    frames_.push_back({end_, kNone, graph_.state(end_).first_link, 0, used_at_start_});
    return true;
  }

  /// Tries the next link. True if that completes a path of the round's length.
  bool advance() {
    Frame& top = frames_.back();
    const ProductGraph::Link& link = graph_.link(top.rest);
    const std::uint32_t taken = std::exchange(top.rest, link.next);
    const std::span<const Hop> hops = graph_.hops(link);
    if (used_.overlaps(hops, top.used)) return false;
    const ProductGraph::State& source = graph_.state(link.source);
    const std::uint64_t length = top.length + hops.size();
    if (length + source.distance > length_) {
      top.next_length = std::min(top.next_length, length + source.distance);
      top.rest = kNone;
      return false;
    }
    used_.truncate(top.used);
    used_.push(hops);
    frames_.push_back(
        {link.source, taken, source.first_link, length, used_.size(), link.source == 0});
    return link.source == 0 && length == length_;
  }

  Result<bool> accept() {
    dead_ends_ = 0;
    const Element end = graph_.state(end_).node;
    BRAID_ASSIGN(const bool is_in_bounds, passes(path_.bounds, end));
    if (!is_in_bounds) {
      wanted_ = 0;
      frames_.clear();
      return false;
    }
    BRAID_ASSIGN(const bool is_match, passes(path_.conditions, end));
    if (is_match && !(counts_lengths_ && std::exchange(has_round_result_, true))) --wanted_;
    return is_match;
  }

  /// The least length of a walk that completes the frame without the elements used up to it.
  Result<std::uint64_t> least_length(const Frame& frame) {
    // The estimated length, the distance of the state, and its number.
    using Entry = std::tuple<std::uint64_t, std::uint64_t, std::uint32_t>;
    std::priority_queue<Entry, std::vector<Entry>, std::greater<>> queue;
    const auto add = [&](std::uint32_t state, std::uint64_t length) {
      queue.emplace(length + graph_.state(state).distance, graph_.state(state).distance, state);
    };
    settled_.clear();
    for (add(frame.state, frame.length); !queue.empty();) {
      const auto [estimate, distance, state] = queue.top();
      queue.pop();
      if (state == 0 || estimate > length_max()) return estimate;
      if (settled_.find(state) != ElementMap::kAbsent) continue;
      settled_.insert(state, 0);
      for (auto at = graph_.state(state).first_link; at != kNone; at = graph_.link(at).next) {
        BRAID_TRY(context_.budget.step(4));
        const std::span<const Hop> hops = graph_.hops(graph_.link(at));
        if (!used_.overlaps(hops, frame.used))
          add(graph_.link(at).source, estimate - distance + hops.size());
      }
      BRAID_TRY(context_.budget.check_room(2 * queue.size() * sizeof(Entry)));
    }
    return kInfinite;
  }

  /// Removes the frames after the first one that this round cannot complete, if there is one.
  Status skip_hopeless_frames() {
    BRAID_ASSIGN(std::uint64_t least, least_length(frames_.back()));
    if (least <= length_) return Unit{};
    for (std::size_t low = 0; low + 1 < frames_.size();) {
      const std::size_t middle = (low + frames_.size() - 1) / 2;
      BRAID_ASSIGN(const std::uint64_t length, least_length(frames_[middle]));
      if (length <= length_) {
        low = middle + 1;
      } else {
        least = length;
        frames_.resize(middle + 1);
      }
    }
    frames_.back().next_length = least;
    return Unit{};
  }

  Status retreat() {
    if (!frames_.back().has_reached_start && ++dead_ends_ > kUncheckedDeadEndsMax)
      BRAID_TRY(skip_hopeless_frames());
    const Frame done = frames_.back();
    frames_.pop_back();
    std::uint64_t& next_length = frames_.empty() ? next_length_ : frames_.back().next_length;
    next_length = std::min(next_length, done.next_length);
    if (done.has_reached_start && !frames_.empty()) frames_.back().has_reached_start = true;
    return Unit{};
  }

  ProductGraph graph_;
  const bool counts_lengths_;
  std::int64_t count_ = 1;
  std::size_t used_at_start_ = 0;
  std::size_t ends_taken_ = 0;

  /// The final state whose paths are listed, and how many paths or lengths it still needs.
  std::uint32_t end_ = kNone;
  std::int64_t wanted_ = 0;
  /// Since the last path.
  std::size_t dead_ends_ = 0;

  // Of the round.
  std::uint64_t length_ = 0;
  std::uint64_t next_length_ = kInfinite;
  bool has_round_result_ = false;
  std::vector<Frame> frames_;
  ElementMap settled_;
};

}  // namespace

std::unique_ptr<PathMatcher> make_path_selector(Context& context, const algebra::Expand& expand) {
  return std::make_unique<PathSelector>(context, expand);
}

}  // namespace braid::runtime
