// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/new_shared_graph.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "storage/log/record_codec.h"
#include "storage/remote/storage.h"

namespace braid::shared {
namespace {

/// Small enough that reading one record does not fetch much else.
constexpr std::size_t kCopiedEntryBytes = std::size_t{256} << 10U;
constexpr int kCreationAttemptsMax = 8;

class NewSharedGraph final : public backend::NewGraph {
 public:
  explicit NewSharedGraph(std::shared_ptr<Storage> storage) : storage_(std::move(storage)) {}

  env::FileSystem& files() override { return storage_->files(); }
  const std::string& path() const override { return storage_->cache().path; }
  Status finish() override { return storage_->log().finish_creation(); }

  Status append(std::span<const log::Record> records) override {
    while (!records.empty()) {
      const std::size_t count_max = std::min<std::size_t>(records.size(), kEntryRecordsMax);
      std::size_t count = 0;
      for (std::size_t bytes = 0; count < count_max && bytes < kCopiedEntryBytes; ++count) {
        for (const log::Section& section : records[count].sections)
          bytes += log::kSectionHeaderBytes + section.body.size();
      }
      BRAID_TRY(storage_->log().append_copies(records.first(count)));
      records = records.subspan(count);
    }
    return Unit{};
  }

 private:
  const std::shared_ptr<Storage> storage_;
};

/// A graph deletes objects that it does not know.
Status check_empty(store::ObjectStore& objects, const std::string& location) {
  BRAID_ASSIGN(const auto found, objects.list({.count_max = 100}));
  for (const store::ObjectInfo& object : found) {
    if (object.key.empty() || object.key.starts_with("probe/") || object.key.starts_with("lease/"))
      continue;
    return Error(ErrorCode::already_exists, store::printable(location) + " is not empty")
        .with("entry", object.key)
        .with("remedy", "choose an unused prefix");
  }
  return Unit{};
}

class Creator {
 public:
  Creator(const env::Env& env, const NewGraphRequest& request, const OpenOptions& options,
          store::Stores stores)
      : env_(env), request_(request), options_(options), stores_(std::move(stores)) {}

  /// Null if the location has to be examined again.
  Result<std::shared_ptr<Storage>> attempt() {
    const Status empty = check_empty(*stores_.objects, request_.location);
    BRAID_ASSIGN(const auto head, read_head(*stores_.log));
    if (!head) {
      BRAID_TRY(empty);
      return begin();
    }
    if (head->stamp.ready) {
      const std::string shown = store::printable(request_.location);
      return Error(ErrorCode::already_exists, fmt::format("there is a graph at {} already", shown))
          .with("path", shown)
          .with("graph", head->stamp.graph.to_string())
          .because(ErrorReason::kGraphExists);
    }
    BRAID_TRY(discard_unfinished(*head));
    return std::shared_ptr<Storage>();
  }

 private:
  Result<std::shared_ptr<Storage>> begin() {
    BRAID_ASSIGN(const auto objects,
                 connect_objects(env_, stores_, request_.objects, store::Creation::kCreate));
    HeldLease held{{}, env_.clock.steady_ns()};
    EntryHeader& marker = held.head;
    marker.first = request_.start.last.next();
    marker.slot = {marker.first.value, 0};
    marker.hash_before = request_.start.hash;
    marker.time_ms = request_.start.time_ms;
    marker.stamp = {request_.stamp.format, request_.stamp.graph, false};
    marker.storage = env::make_ulid(env_.clock, env_.random);
    marker.objects = request_.objects;
    BRAID_ASSIGN(auto storage, Storage::prepare(env_, stores_, objects, marker.storage, options_));
    marker.lease = storage->candidate();
    marker.lease.epoch = Epoch{1};
    marker.lease.session = marker.storage;
    BRAID_ASSIGN(const bool is_first, append_first_marker(*stores_.log, marker));
    if (!is_first) return std::shared_ptr<Storage>();
    storage->start_writer(held);
    if (request_.objects.empty()) return storage;
    BRAID_TRY(check_empty(*objects, request_.objects));
    BRAID_TRY(objects->put_if_absent(kOwnerKey, marker.storage.to_string()));
    BRAID_ASSIGN(const auto owner, objects->get(kOwnerKey));
    return owner == marker.storage.to_string() ? storage : nullptr;
  }

  /// Waits for the creator's lease, and removes what it left unless it has finished.
  Status discard_unfinished(const EntryHeader& head) {
    BRAID_ASSIGN(const auto objects,
                 connect_objects(env_, stores_, head.objects, store::Creation::kNone));
    BRAID_ASSIGN(const auto storage,
                 Storage::prepare(env_, stores_, objects, head.storage, options_));
    const auto held = take_lease(env_, stores_, head, storage->candidate(), options_.lock_wait_ms);
    if (!held) {
      BRAID_ASSIGN(const auto now, read_head(*stores_.log));
      if (now && now->storage == head.storage && !now->stamp.ready) return held.error();
      return Unit{};
    }
    storage->start_writer(*held);
    if (held->head.stamp.ready) return Unit{};
    BRAID_ASSIGN(const auto owner, objects->get(kOwnerKey));
    if (head.objects.empty() || owner == head.storage.to_string()) {
      for (const char* const folder : {"archive/", "names/", "objects/", "projections/"}) {
        BRAID_ASSIGN(const auto left, objects->list({.prefix = folder}));
        for (const store::ObjectInfo& object : left) {
          BRAID_TRY(storage->log().check_lease());
          BRAID_TRY(objects->remove(object.key));
        }
      }
      BRAID_TRY(objects->remove(kOwnerKey));
    }
    BRAID_TRY(stores_.log->remove_before(held->head.slot, {}));
    BRAID_TRY(storage->log().check_lease());
    storage->take_log().reset();  // without a release marker
    std::ignore = env::remove_tree(env_.files, storage->cache().graph_path);
    return stores_.log->remove_before(held->head.next_slot(), {});
  }

  const env::Env& env_;
  const NewGraphRequest& request_;
  const OpenOptions& options_;
  const store::Stores stores_;
};

}  // namespace

Result<std::unique_ptr<backend::NewGraph>> create_graph(env::Env& env,
                                                        const NewGraphRequest& request,
                                                        const OpenOptions& options) {
  if (!request.objects.empty() &&
      store::kind_of(request.location) != store::LocationKind::kPostgres) {
    return Error(ErrorCode::bad_request,
                 "only a graph in PostgreSQL has a separate location for objects")
        .with("remedy", "omit <objects>"_refs);
  }
  BRAID_ASSIGN(store::Stores stores,
               store::connect(env, request.location, store::Creation::kCreate));
  Creator creator(env, request, options, std::move(stores));
  for (int attempt = 0; attempt < kCreationAttemptsMax; ++attempt) {
    BRAID_ASSIGN(auto storage, creator.attempt());
    if (storage != nullptr)
      return std::unique_ptr<backend::NewGraph>(
          std::make_unique<NewSharedGraph>(std::move(storage)));
  }
  return Error(ErrorCode::busy, "other processes are creating a graph at the same location");
}

}  // namespace braid::shared
