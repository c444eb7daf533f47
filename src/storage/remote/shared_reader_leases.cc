// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/shared_reader_leases.h"

#include <algorithm>
#include <atomic>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/env/mutex.h"
#include "base/util/coding.h"
#include "storage/remote/store/stores.h"

namespace braid::shared {
namespace {

constexpr std::int64_t kReaderLifePeriods = 20;
constexpr std::int64_t kReaderRenewalPeriods = 5;
constexpr std::int64_t kRaisesPerPeriod = 3;
constexpr std::int64_t kStepMsMax = 1'000;
constexpr std::uint64_t kWritesPerSweep = 3;
/// A lease whose end is further from the present may come from another clock.
constexpr std::int64_t kTrustedDistanceMs = 120'000;
constexpr std::string_view kSightingSuffix = ".seen";

class SharedReaderLeases final : public backend::ReaderLeases {
 public:
  SharedReaderLeases(const env::Env& env, std::shared_ptr<store::ObjectStore> objects,
                     std::uint32_t period_ms, const Ulid& cache)
      : env_(env),
        objects_(std::move(objects)),
        period_ms_(period_ms),
        key_("readers/" + cache.to_string()) {}
  ~SharedReaderLeases() override {
    job_.reset();
    if (stored_) std::ignore = objects_->remove(key_);
    if (unswept_ > 0 || stored_) std::ignore = store::remove_old_versions(*objects_, key_);
  }

  Status hold(Position oldest) override {
    {
      const env::Lock lock(mutex_);
      wanted_ = oldest;
      idle_steps_.reset();
      if (covered_ && *covered_ <= oldest) return Unit{};
      if (job_ == nullptr) {
        job_ = env_.workers.start("reader lease", [this] { return step(); });
        job_->wake();
      }
    }
    Status published = publish();
    if (!published) release();
    return published;
  }

  /// The object stays for a few steps, because the next query usually follows soon.
  void release() override {
    const env::Lock lock(mutex_);
    idle_steps_ = 0;
  }

  Result<std::optional<Position>> oldest() override {
    if (!has_swept_all_.exchange(true)) {
      store::remove_backlog_of_versions(*objects_, "lease/");
      store::remove_backlog_of_versions(*objects_, "readers/");
    }
    BRAID_ASSIGN(const auto leases, objects_->list({.prefix = "readers/"}));
    std::optional<Position> found;
    for (const store::ObjectInfo& lease : leases) {
      if (lease.key == key_) {
        const env::Lock publishing(publish_mutex_);
        if (!stored_) BRAID_TRY(objects_->remove(key_));
        continue;
      }
      if (lease.key.ends_with(kSightingSuffix)) {
        const std::string of = lease.key.substr(0, lease.key.size() - kSightingSuffix.size());
        if (std::ranges::find(leases, of, &store::ObjectInfo::key) == leases.end())
          BRAID_TRY(objects_->remove(lease.key));
        continue;
      }
      const auto stored = objects_->get(lease.key);
      if (!stored) return stored.error();
      const std::optional<std::string>& bytes = *stored;
      if (!bytes) continue;
      base::ByteReader in(*bytes);
      const Position position{in.u64()};
      BRAID_ASSIGN(const bool is_held,
                   is_live(lease.key, position, static_cast<std::int64_t>(in.u64())));
      if (is_held) {
        found = std::min(found.value_or(position), position);
      } else {
        BRAID_TRY(objects_->remove(lease.key));
        std::ignore = store::remove_old_versions(*objects_, lease.key);
      }
    }
    return found;
  }

 private:
  /// If the two clocks seem to disagree, the lease ends once it has been seen unchanged for as long
  /// as a lease lasts. The first sighting is stored in the form of a lease, followed by `until_ms`.
  Result<bool> is_live(const std::string& key, Position position, std::int64_t until_ms) {
    const std::int64_t now_ms = env_.clock.now_ms();
    const std::int64_t life_ms = kReaderLifePeriods * period_ms_;
    if (until_ms > now_ms - kTrustedDistanceMs && until_ms < now_ms + life_ms + kTrustedDistanceMs)
      return until_ms > now_ms;
    const std::string sighting_key = key + std::string(kSightingSuffix);
    BRAID_ASSIGN(const auto sighting, objects_->get(sighting_key));
    if (sighting) {
      base::ByteReader in(*sighting);
      in.u64();
      const auto ends_ms = static_cast<std::int64_t>(in.u64());
      if (static_cast<std::int64_t>(in.u64()) == until_ms && ends_ms <= now_ms + life_ms)
        return ends_ms > now_ms;
    }
    base::ByteWriter out;
    out.u64(position.value);
    out.u64(static_cast<std::uint64_t>(now_ms + life_ms));
    out.u64(static_cast<std::uint64_t>(until_ms));
    BRAID_TRY(objects_->put(sighting_key, out.view()));
    return true;
  }

  env::NextStep step() {
    {
      const env::Lock lock(mutex_);
      if (idle_steps_ && wanted_ && ++*idle_steps_ > kRaisesPerPeriod) wanted_.reset();
    }
    std::ignore = publish();
    if (unswept_ >= kWritesPerSweep) {
      unswept_ = 0;
      std::ignore = store::remove_old_versions(*objects_, key_);
    }
    return env::NextStep::after_ms(std::min(period_ms_ / kRaisesPerPeriod, kStepMsMax));
  }

  Status publish() {
    const env::Lock publishing(publish_mutex_);
    std::optional<Position> wanted;
    {
      const env::Lock lock(mutex_);
      wanted = wanted_;
      if (!wanted || (covered_ && *covered_ < *wanted)) covered_ = wanted;
    }
    if (is_denied_) return Unit{};
    if (!wanted && stored_) ++unswept_;
    if (!wanted) return std::exchange(stored_, {}) ? objects_->remove(key_) : Status(Unit{});
    const std::int64_t now_ms = env_.clock.now_ms();
    const std::int64_t steady_ms = env_.clock.steady_ns() / 1'000'000;
    if (wanted == stored_ && steady_ms < renew_at_ms_) return Unit{};
    base::ByteWriter out;
    out.u64(wanted->value);
    out.u64(static_cast<std::uint64_t>(now_ms + kReaderLifePeriods * period_ms_));
    ++unswept_;
    Status written = objects_->put(key_, out.view());
    if (written) {
      stored_ = wanted;
      renew_at_ms_ = steady_ms + kReaderRenewalPeriods * period_ms_;
      const env::Lock lock(mutex_);
      covered_ = wanted;
      return written;
    }
    // Reads go on with read-only credentials, and when the store is full.
    is_denied_ = !stored_ && written.error().kind() == ErrorKind::kDenied;
    return written.error().kind() == ErrorKind::kUnavailable ? written : Status(Unit{});
  }

  const env::Env env_;
  const std::shared_ptr<store::ObjectStore> objects_;
  const std::int64_t period_ms_;
  const std::string key_;
  /// Writes since the old versions of the key were last deleted.
  std::atomic<std::uint64_t> unswept_ = 0;
  std::atomic<bool> has_swept_all_ = false;
  env::Mutex publish_mutex_;  // held across the request, and taken before mutex_
  std::optional<Position> stored_ BRAID_GUARDED_BY(publish_mutex_);
  std::int64_t renew_at_ms_ BRAID_GUARDED_BY(publish_mutex_) = 0;
  bool is_denied_ BRAID_GUARDED_BY(publish_mutex_) = false;
  env::Mutex mutex_;
  std::optional<Position> wanted_ BRAID_GUARDED_BY(mutex_);
  /// What the stored lease protects, whatever becomes of a request in flight.
  std::optional<Position> covered_ BRAID_GUARDED_BY(mutex_);
  std::optional<std::int64_t> idle_steps_ BRAID_GUARDED_BY(mutex_);
  std::unique_ptr<env::Job> job_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<backend::ReaderLeases> make_reader_leases(
    const env::Env& env, std::shared_ptr<store::ObjectStore> objects, std::uint32_t period_ms,
    const Ulid& cache) {
  return std::make_unique<SharedReaderLeases>(env, std::move(objects), period_ms, cache);
}

}  // namespace braid::shared
