// SPDX-License-Identifier: Apache-2.0
// One SQL statement in a worker process. Answers the worker's scans, and kills the worker when the
// statement exceeds a limit or is abandoned.
// Threads: one at a time.
#pragma once

#include <deque>
#include <map>

#include "base/env/env.h"
#include "engine/statements/front_end.h"
#include "engine/statements/sql/scan.h"
#include "query/lang/sql/worker_pool.h"

namespace braid::engine::sql {

struct RunLimits {
  env::Env& machine;
  datum::Budget::Limits budget;
  /// 0: one for each core.
  std::size_t threads = 0;
};

class StatementRun final : public RowStream {
 public:
  StatementRun(Sources sources, const RunLimits& limits);
  ~StatementRun() override;

  /// `mode` is a request of src/query/lang/sql/README.md.
  Status start(std::string_view mode, std::string_view text, const Parameters& parameters);
  /// The worker's reply to start().
  const Message& header() const { return header_; }
  const Sources& sources() const { return sources_; }

  std::vector<std::string> columns() const override;
  std::vector<std::optional<columnar::PropertyType>> column_types() const override;
  Result<std::vector<Row>> next() override;
  void keep_rows() override { keeps_rows_ = true; }
  /// The rows of a write. The worker reads nothing afterwards.
  Result<std::vector<Row>> all_rows();
  Status hold(std::uint64_t bytes) { return budget_.hold(bytes); }
  Status poll() const { return budget_.poll(); }
  bool has_read_user_table() BRAID_EXCLUDES(mutex_);
  /// Adds the scans so far to the footprint of a write.
  void record_scans(table::FootprintBuilder& uses) BRAID_EXCLUDES(mutex_);

 private:
  Result<Message> exchange(const Message& request);
  Error worker_error(const Message& reply) const;
  Error out_of_memory(const std::string& message) const;
  Result<std::vector<Row>> next_batch();
  void release_worker();
  Status answer(const std::string& bytes, env::Channel& reply) BRAID_EXCLUDES(mutex_);
  Result<Message> open(const Table& scanned, const Message& request) BRAID_REQUIRES(mutex_);

  const Sources sources_;
  datum::Budget budget_;
  datum::Reservation worker_memory_{budget_};
  std::size_t threads_;
  std::string text_;
  Message header_;
  bool keeps_rows_ = false;
  env::Mutex mutex_;
  std::deque<Scan> scans_ BRAID_GUARDED_BY(mutex_);
  /// Replies by request: a recursive query opens the same scan many times.
  std::map<std::string, Message> opened_ BRAID_GUARDED_BY(mutex_);
  Status scan_status_ BRAID_GUARDED_BY(mutex_) = Unit{};
  braid::sql::Worker worker_;
};

}  // namespace braid::engine::sql
