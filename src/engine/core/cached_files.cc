// SPDX-License-Identifier: Apache-2.0
#include "engine/core/cached_files.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "base/util/coding.h"
#include "storage/archive/packing.h"
#include "storage/state/registry.h"
#include "txn/maintenance/stored_files.h"

namespace braid::engine {
namespace {

/// The name of a search index file starts with this much of its data file's digest.
constexpr std::size_t kIndexedDigestDigits = 32;

/// What an index file has in common with its data file, and the same of that data file.
std::string indexed_file_id(std::string_view name) {
  const std::string_view file = name.substr(name.rfind('/') + 1);
  return std::string(
      file.substr(0, name.ends_with(".seg") ? kIndexedDigestDigits : file.find('.')));
}

/// Whether files may become unused through this record.
bool may_release_files(const log::Record& record) {
  using state::RecordType;
  const auto is = [&](RecordType type) { return record.type == state::number_of(type); };
  return is(RecordType::branch_changed) || is(RecordType::fold) || is(RecordType::floor_raised) ||
         is(RecordType::erasure);
}

bool is_chunk_name(std::string_view name) { return name.starts_with("objects/blobs/"); }

/// A FileUsers::IsNeeded. It lists the chunks only if it is asked about one.
class NeededFiles {
 public:
  NeededFiles(const history::Store& store, std::string directory)
      : store_(store), directory_(std::move(directory)) {}

  Result<bool> operator()(const std::string& name) {
    // A topology file also has labels from other data files than the one that it is named after.
    if (shared::is_replaceable(name) || name.ends_with(fragments::kTopologySuffix)) return false;
    if (root_ == nullptr) add_data_files();
    if (is_chunk_name(name)) {
      if (!chunks_listed_) chunks_listed_ = add_chunks();
      BRAID_TRY(*chunks_listed_);
    }
    return names_.contains(shared::is_essential(name) ? env::join(directory_, name)
                                                      : indexed_file_id(name));
  }

 private:
  void add(const maintenance::ExpectedFiles& files) {
    for (const env::ExpectedFile& file : files) names_.insert(file.path);
  }

  void add_data_files() {
    root_ = store_.roots.get();
    const std::vector<table::PinnedFragment> fragments = root_->layers->all();
    add(maintenance::archive_files(store_.log));
    add(maintenance::data_files(directory_, fragments));
    for (const table::PinnedFragment& fragment : fragments) {
      names_.insert(indexed_file_id(fragment.pin->object));
      names_.insert(base::hex_of(fragment.pin->digest).substr(0, kIndexedDigestDigits));
    }
  }

  Status add_chunks() {
    BRAID_ASSIGN(const auto blobs, maintenance::blob_chunks(directory_, *root_));
    BRAID_ASSIGN(const auto values,
                 maintenance::value_chunks(store_.env.files, directory_, root_->layers->all()));
    add(blobs);
    add(values);
    return Unit{};
  }

  const history::Store& store_;
  std::string directory_;
  std::shared_ptr<const manifest::Root> root_;
  std::optional<Status> chunks_listed_;
  /// The paths of essential files, and the ids of index files.
  std::set<std::string> names_;
};

class GraphFileUsers final : public shared::FileUsers {
 public:
  GraphFileUsers(const history::Store& store, log::CommitLog& log, std::string directory,
                 bool is_past)
      : store_(store), log_(log), directory_(std::move(directory)), is_past_(is_past) {}

  IsNeeded needed_files() override {
    if (is_past_) return [](const std::string&) { return Result<bool>(true); };
    return NeededFiles(store_, directory_);
  }

  bool may_be_reclaimed(const std::string& name) override {
    if (is_past_) return false;
    const auto held = store_.roots.held();
    const Position known = held.back()->position;
    if (held.size() > 1) {
      if (const Result<bool> needed = needed_files()(name); needed && !*needed) return true;
    }
    // This may be called while the handle follows the log, so it only looks at the new records.
    const auto tail = log_.refresh();
    if (!tail || tail->last <= known) return false;
    if (is_chunk_name(name)) return true;  // any commit can remove a blob
    const Result<bool> found = log_.read_until(
        known.next(), tail->last,
        [](const log::Record& record) { return base::stop_if(may_release_files(record)); });
    return !found || *found;
  }

  std::uint64_t generation() override {
    if (is_past_) return 0;
    const auto root = store_.roots.get();
    const Position truncation = archive::last_reduction(*archive::archive_of(log_)->generation());
    return std::max(root->layers->erased_at(),
                    truncation <= root->position ? truncation : Position{})
        .value;
  }

  bool has_older_data(std::uint64_t generation) override {
    const auto is_older = [generation](const auto& root) {
      return root->position.value < generation;
    };
    return std::ranges::any_of(store_.roots.held(), is_older) ||
           archive::archive_of(log_)->live().first() <= archive::image_position(log_);
  }

 private:
  const history::Store& store_;
  log::CommitLog& log_;
  const std::string directory_;
  const bool is_past_;
};

}  // namespace

std::unique_ptr<shared::FileUsers> make_file_users(const history::Store& store, log::CommitLog& log,
                                                   std::string directory, bool is_past) {
  return std::make_unique<GraphFileUsers>(store, log, std::move(directory), is_past);
}

shared::FileUsers::IsNeeded find_needed_files(const history::Store& store, std::string directory) {
  return NeededFiles(store, std::move(directory));
}

}  // namespace braid::engine
