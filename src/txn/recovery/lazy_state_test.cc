// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/lazy_state.h"

#include <map>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "storage/archive/packing.h"
#include "storage/log/memory_log.h"
#include "storage/state/keys.h"
#include "storage/state/memory_state.h"

namespace braid::recovery {
namespace {

using Entries = std::map<std::string, std::string>;

class LazyStateTest : public testing::Test {
 protected:
  static constexpr int kEntriesOfAFamily = 400;

  LazyStateTest() {
    EXPECT_TRUE(files_.create_directory("/g"));
    log_ = *archive::ArchivedLog::open(env_, "/g",
                                       std::make_unique<log::MemoryLog>(graph_, env_.clock));
    for (const char* const body : {"first", "second"})
      append({.type = 1, .sections = {log::make_section(1, body, env_.random)}});
    for (const char family : std::string("bdprux")) {
      const int count = family == 'b' || family == 'p' ? 3 : kEntriesOfAFamily;
      for (int i = 0; i < count; ++i) image_[family + text(2)] = text(900);
    }
    keys_["i" + text(16)] = "first";
    keys_["c" + text(16)] = "second";
  }

  std::string text(std::size_t size) {
    std::string bytes(size, '\0');
    for (char& byte : bytes) byte = static_cast<char>(random_());
    return bytes;
  }

  void append(const log::RecordDraft& draft) {
    const std::vector<log::RecordDraft> group{draft};
    EXPECT_EQ(log_->append(log_->tail().last.next(), group, log_->clock_ms()).outcome,
              log::AppendOutcome::kDone);
  }

  archive::FileRef write(const Entries& entries, const std::string& kind) {
    archive::EntryWriter file(log_->folder(), log_->folder().new_name(log_->tail().last, kind));
    for (const auto& [key, value] : entries) EXPECT_TRUE(file.add({key, value}));
    return *file.finish_sorted();
  }

  /// Returns the path of the image. The manifest names a record file that no test reads.
  std::string truncate(const std::string& kind) {
    archive::Manifest manifest{
        log_->tail(), state::kStateFormat, {}, {write(keys_, "keys")}, write(image_, kind)};
    manifest.records.push_back({manifest.keys.front(), Position{1}, manifest.up_to.last});
    append(archive::make_record(manifest, env_.random));
    EXPECT_TRUE(log_->adopt_newest());
    return log_->folder().path_of(manifest.image.name);
  }

  std::shared_ptr<state::State> start() {
    store_ = std::make_shared<state::MemoryState>(graph_);
    EXPECT_TRUE(LazyState::start(*store_, *log_));
    return *LazyState::resume(store_, *log_);
  }

  static Entries scanned(const state::State& state, std::string_view from, std::string_view prefix,
                         std::size_t count_max = SIZE_MAX) {
    Entries found;
    EXPECT_TRUE(state.scan(from, prefix, [&](std::string_view key, std::string_view value) {
      if (!state::is_meta_key(key)) {
        EXPECT_TRUE(found.emplace(key, value).second);
      }
      return found.size() < count_max;
    }));
    return found;
  }

  Entries all() const {
    Entries entries = image_;
    entries.insert(keys_.begin(), keys_.end());
    return entries;
  }

  std::mt19937 random_{7};  // NOLINT(bugprone-random-generator-seed): the test must repeat
  env::MemoryFileSystem files_;
  env::Env env_{files_, env::real_env().clock, env::real_env().random, env::real_env().workers};
  GraphId graph_{env::make_ulid(env_.clock, env_.random)};
  std::unique_ptr<archive::ArchivedLog> log_;
  std::shared_ptr<state::State> store_;
  Entries image_;
  Entries keys_;
};

TEST_F(LazyStateTest, StartsWithTheHeadsAndCopiesOnlyWhatIsRead) {
  truncate("image");
  const auto lazy = start();
  EXPECT_EQ(lazy->applied().position, Position{2});
  EXPECT_EQ(scanned(*store_, "", "b").size() + scanned(*store_, "", "p").size(), 6U);
  const auto wanted = image_.lower_bound("u\x80");
  EXPECT_EQ(*store_->get(wanted->first), std::nullopt);
  EXPECT_EQ(*lazy->get(wanted->first), wanted->second);
  EXPECT_LT(scanned(*store_, "", "u").size(), kEntriesOfAFamily / 4U);
  EXPECT_TRUE(scanned(*store_, "", "i").empty());
}

TEST_F(LazyStateTest, EveryReadAgreesWithTheImageAlsoAfterAResume) {
  truncate("image");
  const Entries model = all();
  for (int round = 0; round < 12; ++round) {
    std::shared_ptr<state::State> lazy = start();
    for (int step = 0; step < 8; ++step) {
      const std::string prefix(1, "cdirsux"[random_() % 7]);
      const std::string from = prefix + text(1);
      Entries following;
      for (auto at = model.lower_bound(from);
           at != model.end() && at->first.starts_with(prefix) && following.size() < 50; ++at)
        following.insert(*at);
      if (step % 3 == 0) {
        EXPECT_TRUE(scanned(*lazy, from, prefix, 50) == following);
      } else if (step % 3 == 1) {
        const auto found = *lazy->seek(from, prefix);
        EXPECT_EQ(found ? found->first : "", following.empty() ? "" : following.begin()->first);
      } else {
        const std::string& before = std::prev(model.lower_bound(from))->first;
        EXPECT_EQ(lazy->key_before(from, prefix)->value_or(""),
                  before.starts_with(prefix) ? before : "");
        lazy = *LazyState::resume(store_, *log_);
      }
    }
    EXPECT_TRUE(scanned(*lazy, "", "") == model);
  }
}

TEST_F(LazyStateTest, CompleteStoreNeedsNoImage) {
  const std::string path = truncate("image");
  ASSERT_TRUE(lazy_of(*start())->copy());
  ASSERT_TRUE(files_.remove(path));
  EXPECT_EQ(*LazyState::resume(store_, *log_), store_);
  EXPECT_TRUE(scanned(*store_, "", "") == all());
}

TEST_F(LazyStateTest, PackingServesAStoreThatHasTheDomainEntries) {
  const std::string path = truncate("image");
  const auto without_domains = start();
  const auto lazy = start();
  ASSERT_TRUE(lazy_of(*lazy)->copy("d"));
  const Entries before = all();
  image_.lower_bound("p")->second = "a head that only the replay may change";
  truncate(archive::packed_image_kind(log_->generation()->record));
  ASSERT_TRUE(files_.remove(path));
  EXPECT_TRUE(scanned(*lazy, "", "") == before);
  EXPECT_FALSE(lazy_of(*without_domains)->follow_archive());
}

TEST_F(LazyStateTest, AfterACleanupOnlyTheEarlierImageServes) {
  const std::string path = truncate("image");
  const auto lazy = start();
  const auto late = start();
  const auto expired = image_.extract(image_.lower_bound("u\x80"));
  truncate("image");
  EXPECT_EQ(*LazyState::resume(store_, *log_), nullptr);
  EXPECT_EQ(*lazy->get(expired.key()), expired.mapped());
  ASSERT_TRUE(files_.remove(path));
  const auto missed = late->get(expired.key());
  ASSERT_FALSE(missed);
  EXPECT_EQ(missed.error().code(), ErrorCode::history_reclaimed);
}

TEST_F(LazyStateTest, DamagedPartIsAnErrorAndNoAbsence) {
  const std::string path = truncate("image");
  const auto lazy = start();
  std::string bytes = *env::read_file(files_, path, UINT32_MAX);
  const auto wanted = image_.lower_bound("u\x80");
  bytes.at(bytes.find(wanted->second.substr(100, 50))) ^= 1;
  ASSERT_TRUE(env::replace_file(files_, path, bytes));
  const auto found = lazy->get(wanted->first);
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code(), ErrorCode::corrupt);
}

TEST_F(LazyStateTest, ReaderOfWholeFilesDoesNotNoticeTheListOfKeys) {
  truncate("image");
  state::MemoryState whole(graph_);
  ASSERT_TRUE(archive::load_image(log_->folder(), log_->generation()->manifest, whole));
  EXPECT_TRUE(scanned(whole, "", "") == all());
}

}  // namespace
}  // namespace braid::recovery
