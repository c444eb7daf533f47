// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/replaced_files.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>

namespace braid::maintenance {
namespace {

using ObjectViews = std::set<std::string_view>;

std::string_view operation_of_object(std::string_view object) {
  return object.substr(0, object.find('-'));
}

/// Names begin with the time at which their operation began.
std::string_view time_of_object(std::string_view object) {
  constexpr std::size_t kTimeDigits = 10;
  return object.substr(0, kTimeDigits);
}

bool may_copy(const table::PinnedFragment& file, const table::PinnedFragment& original) {
  const table::FragmentSummary& ids = file.pin->summary;
  return file.pin->digest == original.pin->digest ||
         (file.position >= original.position && ids.first_id <= original.pin->summary.last_id &&
          original.pin->summary.first_id <= ids.last_id);
}

class ReplacementFinder {
 public:
  ReplacementFinder(const table::Layers& present, const fragments::FragmentStore::ObjectNames& dead)
      : retained_(present.all()) {
    for (const std::string& object : dead) {
      if (object.ends_with(".arrow")) unknown_.insert(object);  // other files hold no rows
    }
    ObjectViews seen;
    for (const table::PinnedFragment& file : retained_) {
      if (seen.insert(file.pin->object).second) unchosen_[file.pin->table].push_back(&file);
    }
  }

  void look_at(const table::Layers& earlier) {
    for (const auto& [key, files] : earlier.tables()) {
      for (auto fold = files->folds.rbegin(); fold != files->folds.rend(); ++fold)
        look_at((*fold)->fragments, *files);
      look_at(files->pinned, *files);
    }
  }

  std::vector<table::PinnedFragment> finish() const {
    std::vector<table::PinnedFragment> found;
    const std::string_view oldest = unknown_.empty() ? "" : *unknown_.begin();
    // An operation does not replace its own files.
    const bool is_only_oldest = std::ranges::none_of(unknown_, [&](std::string_view object) {
      return time_of_object(object) == time_of_object(oldest) &&
             operation_of_object(object) != operation_of_object(oldest);
    });
    const auto is_later = [&](std::string_view object) {
      return !oldest.empty() && object >= time_of_object(oldest) &&
             !(is_only_oldest && operation_of_object(object) == operation_of_object(oldest));
    };
    for (const table::PinnedFragment& file : retained_) {
      if (chosen_.contains(file.pin->object) || is_later(file.pin->object)) found.push_back(file);
    }
    return found;
  }

 private:
  /// A file that was read together with a dead one has other rows, or other versions of them (T15).
  void look_at(const std::vector<table::PinnedFragment>& group, const table::Layers::Table& files) {
    ObjectViews companions;
    for (const table::PinnedFragment& dead : group) {
      if (unknown_.erase(dead.pin->object) == 0) continue;
      if (companions.empty()) {
        for (const auto* const list : {&group, &files.pinned}) {
          for (const table::PinnedFragment& file : *list) companions.insert(file.pin->object);
        }
      }
      std::erase_if(unchosen_[dead.pin->table], [&](const table::PinnedFragment* file) {
        if (!may_copy(*file, dead) || companions.contains(file->pin->object)) return false;
        chosen_.insert(file->pin->object);
        return true;
      });
    }
  }

  const std::vector<table::PinnedFragment> retained_;
  /// The dead fragments that no file set has named so far.
  ObjectViews unknown_;
  std::map<TableId, std::vector<const table::PinnedFragment*>> unchosen_;
  ObjectViews chosen_;
};

}  // namespace

std::vector<table::PinnedFragment> possible_replacements(
    const table::Layers& present, std::span<const std::shared_ptr<const table::Layers>> earlier,
    const fragments::FragmentStore::ObjectNames& dead) {
  ReplacementFinder finder(present, dead);
  for (auto layers = earlier.rbegin(); layers != earlier.rend(); ++layers) finder.look_at(**layers);
  return finder.finish();
}

}  // namespace braid::maintenance
