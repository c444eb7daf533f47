// SPDX-License-Identifier: Apache-2.0
// Blobs and large Blob properties on a simulated disk.
#include "braid/blob.h"

#include <random>
#include <set>

#include "engine/core/handles.h"
#include "txn/domain/kv_fixture.h"

namespace braid::graph_test {
namespace {

class Blobs : public testing::Test {
 protected:
  static constexpr std::size_t kChunk = std::size_t{1} << 20U;
  static constexpr const char* kItems = "node Item { slug: String @key  count: I64  data: Blob? }";

  void SetUp() override { create(1); }

  static engine::CoreOptions options() {
    engine::CoreOptions chosen = manual_options();
    chosen.confirm_bytes_min = kChunk;
    return chosen;
  }
  void create(std::uint64_t seed) {
    graph_.reset();
    machine_ = std::make_unique<SimMachine>(seed);
    graph_ = engine::Handles::graph(
        *engine::GraphCore::init(machine_->env, "/g", kItems, {}, options()));
    ASSERT_GOOD(graph().mutate(insert_items("row", 1)));
  }
  /// After a power cut, or without a mode after a kill.
  void restart(std::optional<env::CrashMode> mode, std::uint64_t seed = 1) {
    files().halt_after(0);
    graph_.reset();
    mode ? files().crash(seed, *mode) : files().kill();
    const auto opened = engine::GraphCore::open(machine_->env, "/g", options());
    ASSERT_GOOD(opened);
    graph_ = engine::Handles::graph(*opened);
    ASSERT_GOOD(core().intents().end_all());
  }

  Graph& graph() { return *graph_; }
  engine::GraphCore& core() { return *engine::Handles::core(graph()); }
  env::SimFileSystem& files() { return machine_->files; }

  static std::string digest_of(std::string_view bytes) { return base::hex_of(base::sha256(bytes)); }
  static std::string two_chunks() { return std::string(kChunk, 'a') + "tail"; }
  Result<blob::Committed> put(const std::string& bytes, const std::string& key = {}) {
    return blob::put(graph(), LoadSource::from_text("bytes", bytes), with_key(key));
  }
  static bool holds(const Snapshot& snapshot, const std::string& bytes) {
    const auto found = blob::get(snapshot, digest_of(bytes));
    EXPECT_TRUE(found || code_of(found) == ErrorCode::not_found) << text_of(found);
    return found && *found == bytes;
  }
  std::set<std::string> chunk_files() {
    std::set<std::string> names;
    const auto shards = files().list("/g/objects/blobs");
    if (!shards) return names;
    for (const std::string& shard : *shards) {
      const auto listed = files().list("/g/objects/blobs/" + shard);
      names.insert(listed->begin(), listed->end());
    }
    return names;
  }

 private:
  std::unique_ptr<SimMachine> machine_;
  std::optional<Graph> graph_;
};

TEST_F(Blobs, RandomOperationsMatchAModelOfCountsAndChunks) {
  const std::string a(kChunk, 'a');
  const std::vector<std::string> contents = {"", "x", a, a + "x", a + a + "y", "y"};
  std::map<std::string, std::uint64_t> counts;
  std::mt19937_64 random(7);  // NOLINT(bugprone-random-generator-seed): a repeatable test
  for (int step = 0; step < 80; ++step) {
    SCOPED_TRACE(step);
    const std::string& bytes = contents[random() % contents.size()];
    const std::string digest = digest_of(bytes);
    const std::string key = std::to_string(step);
    const std::uint64_t kind = random() % 6;
    const auto run = [&] {
      if (kind < 2) return put(bytes, key);
      return kind == 2 ? blob::ref(graph(), digest, with_key(key))
                       : blob::unref(graph(), digest, with_key(key));
    };
    if (kind >= 2 && counts[bytes] == 0) {
      ASSERT_EQ(code_of(run()), ErrorCode::not_found);
      continue;
    }
    counts[bytes] = kind <= 2 ? counts[bytes] + 1 : counts[bytes] - 1;
    ASSERT_GOOD(run());
    if (random() % 3 == 0) {
      restart(env::CrashMode::kRandom, random());
    } else {
      ASSERT_GOOD(graph().cleanup());
    }
    std::set<std::string> chunks;
    for (const auto& [content, count] : counts) {
      for (std::size_t at = 0; count > 0 && at < content.size(); at += kChunk) {
        chunks.insert(digest_of(std::string_view(content).substr(at, kChunk)));
      }
    }
    ASSERT_EQ(chunk_files(), chunks);
    ASSERT_TRUE(run()->receipt.replayed);
    const Snapshot now = *graph().read();
    ASSERT_EQ(blob::stat(now, digest)->value_or(blob::Info{}).references, counts[bytes]);
    if (counts[bytes] == 0) continue;
    const blob::Range range{random() % (bytes.size() + 1), random() % (2 * kChunk)};
    ASSERT_TRUE(*blob::get(now, digest, range) == bytes.substr(range.offset, range.length));
  }
  EXPECT_EQ(findings_of(graph().verify()), "");
}

TEST_F(Blobs, AManifestCommitsOnlyWhileItIsStagedInThatGraph) {
  Graph other = *Graph::in_memory(kItems);
  DomainRequest request;
  {
    const blob::Staged staged = *blob::stage(other, "abc");
    EXPECT_EQ(staged.digest(), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    request = staged.put_request();
    EXPECT_EQ(code_of(graph().commit({{request}})), ErrorCode::not_found);
    DomainRequest altered = request;
    std::string manifest = request.arguments.values[1].as<Blob>()->bytes;
    manifest.back() = 'x';
    altered.arguments.values[1] = Blob{manifest};
    EXPECT_EQ(code_of(other.commit({{altered}})), ErrorCode::not_found);
    altered.arguments.values[1] = Blob{"short"};
    EXPECT_EQ(code_of(other.commit({{altered}})), ErrorCode::bad_request);
    ASSERT_GOOD(other.cleanup());
    EXPECT_EQ(*staged.get({.offset = 1}), "bc");
    EXPECT_FALSE(holds(*other.read(), "abc"));
    ASSERT_GOOD(other.commit({{request}}, with_key("k")));
  }
  EXPECT_TRUE(holds(*other.read(), "abc"));
  ASSERT_GOOD(blob::unref(other, digest_of("abc")));
  EXPECT_TRUE(other.commit({{request}}, with_key("k"))->replayed);
  EXPECT_EQ(code_of(other.commit({{request}})), ErrorCode::not_found);
}

TEST_F(Blobs, AnOpenSnapshotKeepsADeletedBlob) {  // G31
  ASSERT_GOOD(put("abc"));
  {
    const Snapshot before = *graph().read();
    ASSERT_GOOD(blob::unref(graph(), digest_of("abc")));
    ASSERT_GOOD(graph().cleanup());
    ASSERT_GOOD(graph().cleanup());
    EXPECT_TRUE(holds(before, "abc"));
  }
  EXPECT_EQ(graph().cleanup()->bytes_removed, 3U);
}

TEST_F(Blobs, AnOutcomeThatBecomesUnknownDuringACleanupIsSettledBeforeChunksAreDeleted) {
  int survivors = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    create(seed);
    // Removing this file is the last step before the sweep of chunks.
    const std::string stray = "/g/objects/runs/00/stray.run";
    for (const char* const path : {"/g/objects", "/g/objects/runs", "/g/objects/runs/00"}) {
      ASSERT_GOOD(env::ensure_directory(files(), path));
    }
    ASSERT_GOOD(env::replace_file(files(), stray, "x"));
    files().set_hook([&](env::FileOperation operation, std::string_view path) {
      if (operation != env::FileOperation::remove || path != stray) return;
      files().fail({env::FileOperation::sync, "/log/", 0, UINT32_MAX});
      EXPECT_EQ(code_of(put("abc")), ErrorCode::outcome_unknown);
      files().clear_faults();
    });
    EXPECT_GOOD(graph().cleanup());
    files().set_hook(nullptr);
    survivors += holds(*graph().read(), "abc") ? 1 : 0;
  }
  EXPECT_GT(survivors, 0);
}

TEST_F(Blobs, ADamagedChunkIsNeverReturnedAndAPutRepairsIt) {  // G32
  const std::string digest = put(two_chunks())->digest;
  const std::string tail = digest_of("tail");
  ASSERT_GOOD(files().flip_bit("/g/objects/blobs/" + tail.substr(0, 2) + "/" + tail, 3, 0));
  EXPECT_EQ(*blob::get(*graph().read(), digest, {kChunk - 2, 2}), "aa");
  EXPECT_EQ(code_of(blob::get(*graph().read(), digest, {kChunk, 1})), ErrorCode::corrupt);
  EXPECT_NE(findings_of(graph().verify()).find(tail), std::string::npos);
  ASSERT_GOOD(put(two_chunks()));
  EXPECT_EQ(findings_of(graph().verify()), "");
}

/// Writes two chunks: as a property if the parameter is true, otherwise as a blob with a new row.
class BlobWrite : public Blobs, public testing::WithParamInterface<bool> {
 protected:
  Result<Receipt> write() {
    if (GetParam()) {
      return blob::put_property(graph(), {"Item", "row0"}, "data", two_chunks(), with_key("k"));
    }
    BRAID_ASSIGN(const blob::Staged staged, blob::stage(graph(), two_chunks()));
    return graph().commit({{staged.put_request()}, insert_items("new", 1)}, with_key("k"));
  }
  /// Fails unless all of the write is there, or none.
  bool is_written() {
    EXPECT_EQ(findings_of(graph().verify()), "");
    if (!GetParam()) {
      const bool has_row = count_of(graph(), "new0").has_value();
      EXPECT_EQ(holds(*graph().read(), two_chunks()), has_row);
      return has_row;
    }
    std::string bytes;
    const Status read = blob::read_property(*graph().read(), {"Item", "row0"}, "data",
                                            [&](std::string_view piece) -> Status {
                                              bytes += piece;
                                              return Unit{};
                                            });
    EXPECT_TRUE(read ? bytes == two_chunks() : code_of(read) == ErrorCode::not_found);
    return read.ok();
  }
  /// Runs `inner` before the nth call of `outer` below objects/, for each n.
  void interleave(const std::function<void()>& outer, const std::function<void()>& inner) {
    for (int nth = 0;; ++nth) {
      SCOPED_TRACE(nth);
      create(1);
      ASSERT_GOOD(blob::stage(graph(), "tail"));  // garbage that the write will reuse
      int calls = 0;
      files().set_hook([&](env::FileOperation operation, std::string_view path) {
        // A removal holds the lock that `inner` would wait for.
        if (operation == env::FileOperation::remove || !path.starts_with("/g/objects")) return;
        if (calls++ == nth) inner();
      });
      outer();
      files().set_hook(nullptr);
      ASSERT_GT(calls, 5);
      if (calls <= nth) return;
      ASSERT_TRUE(is_written());
    }
  }
};
INSTANTIATE_TEST_SUITE_P(AsProperty, BlobWrite, testing::Bool());

TEST_P(BlobWrite, APowerCutAtAnyCallLeavesAllOrNothing) {  // G30
  std::set<bool> unanswered;
  bool is_answered = false;
  for (std::uint64_t calls = 0; !is_answered; ++calls) {
    for (const env::CrashMode mode : {env::CrashMode::kLoseUnsynced, env::CrashMode::kRandom}) {
      SCOPED_TRACE(calls);
      create(calls + 1);
      files().halt_after(calls);
      is_answered = write().ok();
      restart(mode, calls);
      ASSERT_GOOD(graph().cleanup());
      const bool has_landed = is_written();
      ASSERT_TRUE(has_landed || !is_answered);
      if (!is_answered) unanswered.insert(has_landed);
      ASSERT_EQ(chunk_files().size(), has_landed ? 2U : 0U);
      ASSERT_EQ(write()->replayed, has_landed);
    }
  }
  EXPECT_TRUE(unanswered.contains(false));
  EXPECT_TRUE(unanswered.contains(true) || !GetParam());  // recovery publishes a confirmed write
}

TEST_P(BlobWrite, ARetryMakesTheChunksOfAFailedAttemptDurable) {  // G30
  bool is_answered = false;
  for (std::uint64_t calls = 0; !is_answered; ++calls) {
    SCOPED_TRACE(calls);
    create(calls + 1);
    files().fail({.path_part = "/blobs", .after_calls = calls, .times = UINT32_MAX});
    is_answered = write().ok();
    files().clear_faults();
    ASSERT_GOOD(write());
    restart(env::CrashMode::kLoseUnsynced);
    ASSERT_TRUE(is_written());
  }
}

TEST_P(BlobWrite, ASweepSparesACommitWhoseOutcomeIsUnknown) {  // G31
  int survivors = 0;
  for (std::uint64_t seed = 0; seed < 18; ++seed) {
    SCOPED_TRACE(seed);
    create(seed + 1);
    files().fail({env::FileOperation::sync, "/log/", seed % 3, UINT32_MAX});
    const bool is_unknown = code_of(write()) == ErrorCode::outcome_unknown;
    static_cast<void>(graph().cleanup().ok());
    files().clear_faults();
    if (seed % 2 == 0) restart(std::nullopt);
    ASSERT_GOOD(graph().cleanup());
    survivors += is_written() && is_unknown ? 1 : 0;
  }
  EXPECT_GT(survivors, 0);
}

TEST_P(BlobWrite, ASweepAndAWriteMayInterleaveAtAnyCall) {  // G31
  const auto writing = [&] { EXPECT_GOOD(write()); };
  const auto sweeping = [&] { EXPECT_GOOD(graph().cleanup()); };
  interleave(writing, sweeping);
  interleave(sweeping, writing);
}

TEST_P(BlobWrite, AFailedCallDuringASweepLosesNothing) {  // G31
  ASSERT_GOOD(write());
  for (std::uint64_t calls = 0; calls < 80; ++calls) {
    files().fail({.path_part = "/objects", .after_calls = calls});
    static_cast<void>(graph().cleanup().ok());
    files().clear_faults();
    ASSERT_EQ(chunk_files().size(), 2U) << calls;
  }
}

}  // namespace
}  // namespace braid::graph_test
