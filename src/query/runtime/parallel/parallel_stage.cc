// SPDX-License-Identifier: Apache-2.0
// Runs a segment. It begins on the statement's own thread, and starts others once the morsels so
// far show that there is enough work.
#include <exception>

#include "query/runtime/parallel/morsel_queue.h"
#include "query/runtime/parallel/segment.h"
#include "query/runtime/parallel/thread_grant.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/schemaless/label_reader.h"

namespace braid::runtime {
namespace {

/// One thread's copy of the segment.
struct Lane {
  Lane(Context& thread, std::span<const Operator> operators)
      : context(thread), pipeline(thread, operators) {}

  /// Works on the morsel up to its next result or its end.
  void advance(MorselQueue& queue) {
    Status outcome = Unit{};
    try {
      const Result<bool> has_more = produce(queue);
      if (has_more && *has_more) return;
      if (!has_more) outcome = has_more.error();
    } catch (const std::exception&) {
      outcome = Error(ErrorCode::resource_limit, "the system is out of memory")
                    .with("resource", "memory");
    }
    queue.finish(*morsel, std::move(outcome), work() - *work_before);
    morsel.reset();
    work_before.reset();
  }

  Result<bool> produce(MorselQueue& queue) {
    if (!work_before) {
      work_before = work();
      const RowRange range = morsel->range;
      const bool is_whole = morsel->is_scan || range.end - range.begin == morsel->input.size;
      pipeline.restrict_to(morsel->is_scan ? range : RowRange());
      pipeline.start(is_whole ? morsel->input
                              : morsel->input.gather(positions(range.begin, range.end)));
    }
    Combiner::Rest rest;
    while (rest.rows.size == 0 && !rest.deliver) {
      BRAID_TRY(context.budget.poll());
      BRAID_ASSIGN(rest.rows, pipeline.next());
      if (rest.rows.size == 0) return false;
      if (combiner == nullptr) break;
      BRAID_ASSIGN(rest, combiner->take(std::move(rest.rows)));
    }
    queue.put(*morsel, std::move(rest));
    return true;
  }

  std::uint64_t work() const { return context.work + context.counters().nodes_expanded; }

  Context& context;
  Pipeline pipeline;
  std::unique_ptr<Combiner> combiner;
  std::optional<MorselQueue::Morsel> morsel;
  /// Set once the morsel has begun.
  std::optional<std::uint64_t> work_before;
  std::unique_ptr<env::Job> job;
};

class ParallelStage final : public Stage {
 public:
  ParallelStage(Context& context, std::span<const Operator> relation, const Segment& segment,
                Stage* sink)
      : Stage(context, relation[segment.begin]),
        operators_(relation.subspan(segment.begin, segment.end - segment.begin)),
        up_to_sink_(relation.first(segment.end + (segment.may_combine ? 1 : 0))),
        sink_(segment.may_combine ? sink : nullptr),
        queue_(context.request.options, segment.work_per_row),
        own_(context, operators_) {}
  ~ParallelStage() override { stop_threads(); }

  Status push(Batch batch) override {
    std::optional<std::uint64_t> scanned;
    if (const auto* const scan = algebra::as<algebra::Scan>(op_);
        scan != nullptr && batch.size == 1) {
      scanned = 0;
      for (const TableId table : scan->tables) {
        BRAID_ASSIGN(const table::NumberedRows* const rows, context_.graph.table(table).numbered());
        if (!scan->labels.empty()) {
          LabelReader& reader =
              context_.graph.label_reader(context_.graph.table(table), scan->labels);
          BRAID_ASSIGN(const index::LabelledRows* const labelled, reader.build());
          *scanned += labelled->positions();
          dead_rows_ +=
              *scanned - (rows->has_hidden_rows() ? 0 : std::min(*scanned, labelled->count()));
          continue;
        }
        *scanned += rows->end();
        dead_rows_ += rows->end() - rows->count();
      }
    }
    is_scanning_ = scanned.has_value();
    queue_.add(std::move(batch), scanned);
    return Unit{};
  }

  Status finish() override {
    has_ended_ = true;
    queue_.end_input();
    return Unit{};
  }

  Result<Batch> next() override {
    while (true) {
      Combiner::Rest rest;
      BRAID_ASSIGN(const MorselQueue::Turn turn, queue_.wait_for_turn(own_.morsel, rest));
      if (turn == MorselQueue::Turn::add_input) break;
      if (rest.deliver) BRAID_TRY(rest.deliver());
      if (rest.rows.size > 0) return std::move(rest.rows);
      if (turn != MorselQueue::Turn::work) continue;
      if (!own_.work_before && others_.empty()) BRAID_TRY(consider_threads());
      own_.advance(queue_);
    }
    if (has_ended_) BRAID_TRY(join_threads());
    return Batch();
  }

  double rows_ahead(double more_input) const override {
    const std::uint64_t left = queue_.progress().rows_left;
    const auto rows = static_cast<double>(left - std::min(left, dead_rows_));
    return own_.pipeline.rows_from(is_scanning_ ? 1 : 0, is_scanning_ ? rows : rows + more_input);
  }

 private:
  // Tables are numbered at the same point for any number of threads, because numbering can change
  // the order in which a node's edges are returned.
  Status consider_threads() {
    const MorselQueue::Progress progress = queue_.progress();
    if (progress.work_done <= 2 * considered_at_) return Unit{};
    considered_at_ = progress.work_done;
    const double work =
        std::min(static_cast<double>(progress.work_done) + progress.work_left, 1e18);
    const auto morsels = static_cast<std::uint64_t>(work) / context_.request.options.morsel_work;
    if (morsels < 2) return Unit{};
    BRAID_ASSIGN(const bool is_ready,
                 number_tables(up_to_sink_, static_cast<std::uint64_t>(work), context_));
    if (!is_ready) return Unit{};
    // The results that threads compute ahead cannot spill.
    constexpr std::uint64_t kMemoryBytesMin = std::uint64_t{64} << 20U;
    if (context_.budget.bytes_max() < kMemoryBytesMin) return Unit{};
    grant_.emplace(context_, has_ended_ ? morsels / 2 : SIZE_MAX);
    if (grant_->count() == 0) return Unit{};
    queue_.set_threads(grant_->count() + 1);
    if (sink_ != nullptr) own_.combiner = sink_->make_combiner(context_);
    while (others_.size() < grant_->count()) start_thread();
    return Unit{};
  }

  void start_thread() {
    datum::Budget& budget = *context_.thread_budgets.emplace_back(
        std::make_unique<datum::Budget>(context_.budget, stop_));
    Context& thread =
        *context_.thread_contexts.emplace_back(std::make_unique<Context>(context_, budget));
    Lane& lane = *others_.emplace_back(std::make_unique<Lane>(thread, operators_));
    if (sink_ != nullptr) lane.combiner = sink_->make_combiner(thread);
    lane.job = context_.request.workers->start("query", [this, &lane] {
      while (queue_.wait_for_work(lane.morsel)) lane.advance(queue_);
      return env::NextStep::when_woken();
    });
    lane.job->wake();
  }

  void stop_threads() {
    stop_.cancel();
    queue_.stop();
    for (const auto& lane : others_) lane->job.reset();
    grant_.reset();
  }

  Status join_threads() {
    stop_threads();
    if (own_.combiner != nullptr) BRAID_TRY(std::exchange(own_.combiner, nullptr)->finish());
    for (const auto& lane : std::exchange(others_, {})) {
      if (lane->combiner != nullptr) BRAID_TRY(lane->combiner->finish());
      context_.counters() += lane->context.counters();
      for (const auto& [op, measured] : lane->context.measured) {
        context_.measured[op].rows += measured.rows;
        context_.measured[op].batches += measured.batches;
        ++context_.measured[op].extra_threads;
      }
    }
    return Unit{};
  }

  const std::span<const Operator> operators_;
  const std::span<const Operator> up_to_sink_;
  Stage* const sink_;
  MorselQueue queue_;
  Lane own_;
  std::vector<std::unique_ptr<Lane>> others_;
  std::optional<ThreadGrant> grant_;
  Cancellation stop_;
  std::uint64_t considered_at_ = 0;
  /// Positions of the scan that have no live row.
  std::uint64_t dead_rows_ = 0;
  bool is_scanning_ = false;
  bool has_ended_ = false;
};

}  // namespace

StagePointer make_parallel(Context& context, std::span<const Operator> relation,
                           const Segment& segment, Stage* sink) {
  return std::make_unique<ParallelStage>(context, relation, segment, sink);
}

}  // namespace braid::runtime
