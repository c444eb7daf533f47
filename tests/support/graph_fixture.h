// SPDX-License-Identifier: Apache-2.0
// What tests of whole graphs share: a schema, rows of it, machines, and ways to look at a graph.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "braid/graph.h"
#include "engine/admin/export.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "support/expect_good.h"
#include "support/handle_of.h"
#include "support/sim_file_system.h"
#include "support/sim_time.h"

namespace braid::graph_test {

using test_support::text_of;

/// The code of what must have failed; nullopt if it succeeded.
template <class T>
std::optional<ErrorCode> code_of(const Result<T>& result) {
  return result ? std::nullopt : std::optional(result.error().code());
}

inline constexpr const char* kSchema = R"(node Item {
  slug: String @key
  count: I64
  note: String?
}

edge Link: Item -> Item
)";

inline std::string item(const std::string& slug, std::int64_t count) {
  return fmt::format(R"({{"type":"Item","data":{{"slug":"{}","count":{}}}}})"
                     "\n",
                     slug, count);
}
inline std::string link(const std::string& from, const std::string& to) {
  return fmt::format(R"({{"edge":"Link","from":"{}","to":"{}","data":{{}}}})"
                     "\n",
                     from, to);
}

inline std::vector<LoadSource> rows_of(std::string text) {
  std::vector<LoadSource> sources;
  sources.push_back(LoadSource::from_text("rows", std::move(text)));
  return sources;
}

inline LoadOptions keyed(std::string key, LoadMode mode = LoadMode::kAppend) {
  LoadOptions options;
  options.key = std::move(key);
  options.mode = mode;
  options.actor = "tester";
  return options;
}

inline const char* const kCountOf =
    "query q($slug: String) { match { $i: Item { slug: $slug } } return { $i.count } }";

inline std::optional<std::int64_t> count_in(const Result<QueryResult>& result) {
  if (!result || result->rows.size() != 1) return std::nullopt;
  const std::int64_t* count = result->rows[0][0].as<std::int64_t>();
  return count == nullptr ? std::nullopt : std::optional(*count);
}
/// The item's count; nullopt when there is no such item, or no answer.
inline std::optional<std::int64_t> count_of(const engine::SnapshotCore& snapshot,
                                            const std::string& slug) {
  return count_in(engine::query_snapshot(snapshot, kCountOf, {{"slug", slug}}));
}
inline std::optional<std::int64_t> count_of(engine::GraphCore& core, const std::string& slug) {
  const auto snapshot = core.snapshot("main");
  return snapshot ? count_of(**snapshot, slug) : std::nullopt;
}
inline std::optional<std::int64_t> count_of(const Graph& graph, const std::string& slug) {
  const auto snapshot = graph.read();
  return snapshot ? count_in(snapshot->query(kCountOf, {{"slug", slug}})) : std::nullopt;
}

/// All that it shows, as JSON Lines.
inline std::string export_of(const engine::SnapshotCore& snapshot) {
  std::string out;
  EXPECT_TRUE(engine::export_jsonl(snapshot, {}, [&](std::string_view piece) -> Status {
                out += piece;
                return Unit{};
              }).ok());
  return out;
}

/// The branch as JSON Lines; the error's code if it cannot be read.
inline std::string export_of(engine::GraphCore& core, const ReadAt& at) {
  const auto snapshot = core.snapshot(at);
  if (!snapshot) return std::string(name_of(snapshot.error().code()));
  return export_of(**snapshot);
}
inline std::string export_of(engine::GraphCore& core, const std::string& branch = "main") {
  ReadAt at;
  at.branch = branch;
  return export_of(core, at);
}

/// "" or the first finding.
inline std::string findings_of(const Result<VerifyReport>& report) {
  if (!report) return to_string(report.error());
  return report->findings.empty() ? "" : to_string(report->findings.front());
}

/// A machine whose time, chance, disk and threads do what the test says.
struct SimMachine {
  explicit SimMachine(std::uint64_t seed = 1, std::uint64_t capacity_bytes = UINT64_MAX)
      : files({.seed = seed, .capacity_bytes = capacity_bytes}),
        random(seed),
        workers(clock),
        env{files, clock, random, workers} {}

  env::SimFileSystem files;
  env::ManualClock clock;
  env::SeededRandom random;
  env::ManualWorkers workers;
  env::Env env;
};

/// The state in memory, small segments, no waiting for locks.
inline engine::CoreOptions small_options() {
  engine::CoreOptions options;
  options.memory_state = true;
  options.open.lock_wait_ms = 0;
  options.open.process_name = "test";
  options.log.segment_bytes_min = 16 * 4096;
  options.log.segment_bytes_max = 64 * 4096;
  options.log.group.bytes_max = 32 << 10;
  return options;
}

/// Small, too; changes of more than 30 rows go into fragments, and nothing is folded unless the
/// test asks for it.
inline engine::CoreOptions manual_options() {
  engine::CoreOptions options = small_options();
  options.inline_budget.rows_max = 30;
  options.maintenance.in_background = false;
  return options;
}

/// Small, too; and a few dozen rows are many: they are folded in the background, into fragments of
/// which there are soon several.
inline engine::CoreOptions busy_options() {
  engine::CoreOptions options = small_options();
  options.maintenance.fold_bytes = 300;
  options.maintenance.fold_fragments = 4;
  options.maintenance.fold.small_fragments_max = 2;
  options.maintenance.fold.small_rows = 20;
  options.maintenance.fold.fragment_rows_max = 30;
  return options;
}

/// A directory of the real machine that exists as long as this object.
class ScratchDirectory {
 public:
  ScratchDirectory() {
    std::string pattern = testing::TempDir() + "/braid-graph-XXXXXX";
    const char* const made = mkdtemp(pattern.data());
    EXPECT_NE(made, nullptr);
    path_ = made == nullptr ? "" : made;
  }
  ~ScratchDirectory() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
  }
  ScratchDirectory(const ScratchDirectory&) = delete;
  ScratchDirectory& operator=(const ScratchDirectory&) = delete;

  const std::string& path() const { return path_; }
  std::string path(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_;
};

}  // namespace braid::graph_test
