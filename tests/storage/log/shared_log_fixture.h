// SPDX-License-Identifier: Apache-2.0
// A shared log whose handles come and go, on a manual clock.
#pragma once

#include <filesystem>
#include <list>
#include <memory>
#include <string>

#include <gtest/gtest.h>

#include "base/env/memory_file_system.h"
#include "base/env/real.h"
#include "log_test_support.h"
#include "storage/remote/shared_log.h"

namespace braid::log {

class SharedLogPlace {
 public:
  static constexpr std::uint32_t kPeriodMs = 300;

  /// `prefix`: the beginning of a URL; empty for a temporary directory.
  SharedLogPlace(const std::string& prefix, env::ManualClock& clock, env::Workers& workers)
      : clock_(clock), env_{files_, clock, env::system_random(), workers} {
    const std::string name = "log-" + new_id().to_string();
    if (prefix.empty()) directory_ = testing::TempDir() + name;
    stores = *store::connect(env::real_env(), prefix.empty() ? directory_ : prefix + name,
                             store::Creation::kCreate);
  }
  ~SharedLogPlace() {
    std::error_code ignored;
    if (!directory_.empty()) std::filesystem::remove_all(directory_, ignored);
  }

  std::unique_ptr<shared::SharedLog> create() {
    shared::HeldLease held{{}, clock_.steady_ns()};
    held.head.slot = {1, 0};
    held.head.first = Position{1};
    held.head.hash_before = genesis_hash(test_graph());
    held.head.stamp = {1, test_graph(), true};
    held.head.storage = new_id();
    held.head.lease = {Epoch{1}, new_id(), new_id(), kPeriodMs};
    EXPECT_TRUE(*shared::append_first_marker(*stores.log, held.head));
    return std::make_unique<shared::SharedLog>(parts(), held);
  }

  /// Null if the lease is held.
  std::unique_ptr<shared::SharedLog> try_take() {
    const auto held = shared::take_lease(env_, stores, **shared::read_head(*stores.log),
                                         {.cache = new_id(), .period_ms = kPeriodMs}, 0);
    if (held) return std::make_unique<shared::SharedLog>(parts(), *held);
    EXPECT_EQ(held.error().code(), ErrorCode::locked) << text_of(held);
    return nullptr;
  }

  /// Lets the lease expire if it is held.
  std::unique_ptr<shared::SharedLog> take_over() {
    if (auto log = try_take()) return log;
    clock_.advance_ms(kPeriodMs);
    return try_take();
  }

  /// Takes the lease while its holder still believes in it, as if the holder's clock had stopped.
  std::unique_ptr<shared::SharedLog> usurp() {
    const shared::EntryHeader head = **shared::read_head(*stores.log);
    return std::make_unique<shared::SharedLog>(
        parts(), *shared::take_lease(env_, stores, head, head.lease, 0));
  }

  std::unique_ptr<shared::SharedLog> follow() {
    return std::make_unique<shared::SharedLog>(parts(), **shared::read_head(*stores.log));
  }

  store::Stores stores;

 private:
  Ulid new_id() { return env::make_ulid(clock_, env_.random); }
  shared::SharedLog::Parts parts() {
    const std::string cache = "/" + new_id().to_string();
    for (const std::string& folder : {cache, cache + "/0"})
      EXPECT_TRUE(files_.create_directory(folder));
    return {env_, stores, mirrors_.emplace_back(files_, cache + "/0/mirror", 1U << 20U), false};
  }

  env::MemoryFileSystem files_;
  env::ManualClock& clock_;
  env::Env env_;
  std::string directory_;
  std::list<shared::LogMirror> mirrors_;
};

}  // namespace braid::log
