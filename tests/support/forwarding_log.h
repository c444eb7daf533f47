// SPDX-License-Identifier: Apache-2.0
// A log that is another one, for tests that change what one call of it does.
#pragma once

#include <functional>
#include <utility>

#include "storage/log/log.h"
#include "txn/commit/sequencer.h"

namespace braid::commit {

class ForwardingLog : public log::CommitLog {
 public:
  /// `below` outlives it.
  explicit ForwardingLog(log::CommitLog& below) : below_(below) {}

  GraphId graph() const override { return below_.graph(); }
  log::LogTail tail() const override { return below_.tail(); }
  using CommitLog::append;
  log::AppendResult append(Position first, std::span<const log::RecordDraft> group,
                           std::int64_t time_ms, const Work& work) override {
    return below_.append(first, group, time_ms, work);
  }
  Result<log::LogTail> recover() override { return below_.recover(); }
  void show(Position last) override { below_.show(last); }
  Status read(Position first, Position last, const log::RecordVisitor& visit) const override {
    return below_.read(first, last, visit);
  }
  std::int64_t clock_ms() const override { return below_.clock_ms(); }
  std::int64_t wall_ms() const override { return below_.wall_ms(); }
  Status truncate_below(Position keep_from) override { return below_.truncate_below(keep_from); }
  Position first() const override { return below_.first(); }
  Status seal() override { return below_.seal(); }
  Result<log::LogTail> refresh() override { return below_.refresh(); }
  std::optional<Position> withheld() override { return below_.withheld(); }
  Status verify() const override { return below_.verify(); }
  Status close() override { return below_.close(); }

 private:
  log::CommitLog& below_;
};

/// The same parts around another log.
inline SequencerParts with_log(const SequencerParts& parts, log::CommitLog& log) {
  return {parts.env,       log,           parts.roots,     parts.changes,
          parts.fragments, parts.applier, parts.failpoints};
}

/// Loses sight of one group until it is recovered, which fails at first.
class ForgetfulLog final : public ForwardingLog {
 public:
  using ForwardingLog::ForwardingLog;

  log::AppendResult append(Position first, std::span<const log::RecordDraft> group,
                           std::int64_t time_ms, const Work& work) override {
    log::AppendResult result = ForwardingLog::append(first, group, time_ms, work);
    if (!std::exchange(forgets_next_, false)) return result;
    result.outcome = log::AppendOutcome::kUnknown;
    result.error = Error(ErrorCode::io_error, "lost");
    return result;
  }
  Result<log::LogTail> recover() override {
    if (std::exchange(recovery_fails_, false)) return Error(ErrorCode::io_error, "not yet");
    if (on_recover) std::exchange(on_recover, nullptr)();
    if (std::exchange(fails_again, false)) return Error(ErrorCode::io_error, "still not");
    return ForwardingLog::recover();
  }
  void show(Position /*last*/) override {
    if (on_show) std::exchange(on_show, nullptr)();
  }

  /// Each is called once.
  std::function<void()> on_recover;
  std::function<void()> on_show;
  /// The second recovery fails too, after `on_recover`.
  bool fails_again = false;

 private:
  bool forgets_next_ = true;
  bool recovery_fails_ = true;
};

}  // namespace braid::commit
