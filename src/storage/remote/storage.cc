// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/storage.h"

#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"
#include "storage/remote/shared_checkpoints.h"
#include "storage/remote/shared_reader_leases.h"

namespace braid::shared {
namespace {

/// The log mirror gets a quarter of the cache.
constexpr std::uint64_t kMirrorShare = 4;
/// In a cache directory: a copy of the last loss_note(), which the back end may have refused.
constexpr std::string_view kGapName = "GAP";

Status check_owner(store::ObjectStore& objects, const EntryHeader& head) {
  if (head.objects.empty()) return Unit{};
  BRAID_ASSIGN(const auto owner, objects.get(kOwnerKey));
  if (owner == head.storage.to_string()) return Unit{};
  return Error(ErrorCode::corrupt, fmt::format("{} does not hold this graph's files", head.objects))
      .with("remedy",
            "check that the AWS_* settings name the store that the graph was created with");
}

/// A writer with a warm cache would not notice that no other machine can read the log.
Status check_beginning(store::LogStore& log, const EntryHeader& head) {
  BRAID_ASSIGN(const auto slot, log.last_up_to({head.first.value, UINT32_MAX}));
  if (slot && slot->position == head.first.value) return Unit{};
  BRAID_ASSIGN(const EntryHeader latest, read_head_after(log, head));
  if (latest.first > head.first) return Unit{};  // truncated meanwhile
  return damaged_entry({head.first.value, 0}, "was lost by the back end");
}

/// The cache may hold the only copy of commits that a failover or a restore has lost.
Status check_cache_not_ahead(LogMirror& mirror, const CacheDirectory& cache, store::LogStore& log) {
  Status whole = check_mirror(mirror, log);
  if (whole || whole.error().code() != ErrorCode::corrupt ||
      whole.error().detail("remedy") != nullptr)
    return whole;
  return whole.error()
      .with("cache", cache.graph_path)
      .with("remedy",
            fmt::format("bring back the server that has them, or stop Braid on this machine and go "
                        "on without them after \"mv {0} {0}.lost\", which keeps its copy; before "
                        "that, \"<@repair <into>>\" can salvage them into a new graph"_refs,
                        cache.graph_path));
}

}  // namespace

Result<std::shared_ptr<store::ObjectStore>> connect_objects(const env::Env& env,
                                                            const store::Stores& stores,
                                                            const std::string& location,
                                                            store::Creation creation) {
  if (location.empty()) return stores.objects;
  if (store::kind_of(location) != store::LocationKind::kS3) {
    return Error(ErrorCode::bad_request, "the location of the objects must be s3://BUCKET/PREFIX")
        .with("objects", store::printable(location));
  }
  BRAID_ASSIGN(const store::Stores separate, store::connect(env, location, creation));
  return separate.objects;
}

Result<std::shared_ptr<Storage>> Storage::prepare(const env::Env& env, store::Stores stores,
                                                  std::shared_ptr<store::ObjectStore> objects,
                                                  const Ulid& storage, const OpenOptions& options) {
  auto self = std::make_shared<Storage>(env);
  self->stores_ = std::move(stores);
  self->objects_ = std::move(objects);
  BRAID_ASSIGN(self->options_, with_defaults(options.storage));
  const std::string& root = self->options_.cache_directory;
  self->space_ = std::make_shared<CacheSpace>(env, root);
  BRAID_TRY(self->space_->with_room([&]() -> Status {
    BRAID_ASSIGN(self->cache_, lock_cache_directory(env, root, storage));
    return Unit{};
  }));
  self->mirror_ = std::make_unique<LogMirror>(env.files, env::join(self->cache_.path, "mirror"),
                                              self->options_.cache_bytes_max / kMirrorShare,
                                              self->space_.get());
  self->candidate_ = {.cache = self->cache_.id,
                      .period_ms = self->options_.lease_ms,
                      .holder = options.process_name,
                      .address = self->options_.advertised_address};
  return self;
}

Result<std::shared_ptr<Storage>> Storage::open(const env::Env& env, std::string_view location,
                                               const OpenOptions& options) {
  BRAID_ASSIGN(const store::Stores stores, store::connect(env, location, store::Creation::kNone));
  BRAID_ASSIGN(auto head, read_head(*stores.log));
  if (!head || !head->stamp.ready) {
    const std::string shown = store::printable(location);
    if (const auto owner = stores.objects->size(kOwnerKey); owner && owner->has_value()) {
      return Error(ErrorCode::bad_request, shown + " holds only the objects of a graph")
          .with("remedy", "open the graph by its postgresql:// URL");
    }
    return Error(ErrorCode::not_found,
                 head ? fmt::format("the creation of the graph at {} has not finished; if it was "
                                    "interrupted, repeat that command",
                                    shown)
                      : fmt::format("there is no graph at {}; <@init|make one with init>"_refs,
                                    shown))
        .with("path", shown);
  }
  BRAID_ASSIGN(auto objects, connect_objects(env, stores, head->objects, store::Creation::kNone));
  BRAID_TRY(check_owner(*objects, *head));
  BRAID_ASSIGN(auto self, prepare(env, stores, std::move(objects), head->storage, options));
  BRAID_TRY(check_cache_not_ahead(*self->mirror_, self->cache_, *stores.log));
  if (options.read_only) {
    self->start(std::make_unique<SharedLog>(self->log_parts(), *std::move(head)), false);
    return self;
  }
  BRAID_TRY(check_beginning(*stores.log, *head));
  if (const auto note = env::read_file(env.files, env::join(self->cache_.path, kGapName), 64))
    BRAID_TRY(check_no_gap(*stores.log, *head, *note));
  // A separate object store gets conditional writes only while the graph is created.
  if (!stores.log->checks_predecessor())
    BRAID_TRY(store::recheck_conditional_writes(*stores.objects));
  BRAID_ASSIGN(const HeldLease lease,
               take_lease(env, stores, *std::move(head), self->candidate_, options.lock_wait_ms));
  self->start_writer(lease);
  return self;
}

Storage::~Storage() {
  if (owned_log_ != nullptr) std::ignore = owned_log_->close();
  if (space_ != nullptr) space_->stop();
}

SharedLog::Parts Storage::log_parts() {
  // Older checkpoints may hold values that are now deleted.
  const auto remove_copies = [this](Position first) {
    return remove_checkpoints_before(*objects_, first);
  };
  const auto keep_note = [this](std::string_view note) {
    std::ignore = space_->with_room(
        [&] { return env::replace_file(env_.files, env::join(cache_.path, kGapName), note); });
  };
  return {.env = env_,
          .stores = stores_,
          .mirror = *mirror_,
          .on_truncated = remove_copies,
          .on_loss = keep_note};
}

void Storage::start_writer(const HeldLease& lease) {
  start(std::make_unique<SharedLog>(log_parts(), lease), true);
}

void Storage::start(std::unique_ptr<SharedLog> log, bool is_writer) {
  log_ = log.get();
  owned_log_ = std::move(log);
  const std::uint64_t bytes_max = options_.cache_bytes_max;
  files_ = std::make_unique<SharedFiles>(env_, cache_.path, *objects_, *log_, *space_, is_writer,
                                         bytes_max - bytes_max / kMirrorShare);
  space_->start({[this] { return files_->evict_for_room(); }, [this] { return mirror_->evict(); }});
}

std::unique_ptr<backend::ReaderLeases> Storage::reader_leases() const {
  return make_reader_leases(env_, stores_.objects, options_.lease_ms, cache_.id);
}

}  // namespace braid::shared
