// SPDX-License-Identifier: Apache-2.0
// Files of state store entries: the image and its key files (docs/formats/archive.md).
// Threads: each object belongs to one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/archive/block_file.h"
#include "storage/state/state.h"

namespace braid::archive {

class EntryWriter {
 public:
  EntryWriter(const Folder& folder, std::string name) : file_(folder, std::move(name)) {}

  Status add(const state::StateWrite& entry);
  Result<FileRef> finish();
  /// The same for entries that were added in key order. A large file lists the first key of each
  /// block in its appendix.
  Result<FileRef> finish_sorted();

 private:
  Status end_block();

  BlockWriter file_;
  base::ByteWriter block_;
  base::ByteWriter first_keys_;
};

/// An image as consecutive ranges of keys, which can be read separately. Threads: any.
class ImageParts {
 public:
  static Result<ImageParts> open(const Folder& folder, const FileRef& image);

  /// A file that is small or from an earlier release has only one part.
  std::size_t count() const { return begins_.size(); }
  /// The part that has the key, if the image does.
  std::size_t part_of(std::string_view key) const;
  /// The lower bound of the part's keys, and the upper bound of those of the previous part.
  const std::string& begin_of(std::size_t part) const { return begins_[part]; }
  /// Visits the entries of the parts from `first` to `last`.
  Status read(std::size_t first, std::size_t last,
              const std::function<Status(state::StateWrite&)>& visit) const;

 private:
  std::shared_ptr<const BlockFile> file_;
  std::vector<std::string> begins_;
};

Result<std::vector<state::StateWrite>> decode_entries(std::string_view block);

class EntryReader {
 public:
  /// Checks the file's digest first.
  static Result<EntryReader> open(const Folder& folder, const FileRef& file);
  /// Nullopt at the end.
  Result<std::optional<state::StateWrite>> next();

 private:
  std::shared_ptr<const BlockFile> file_;
  std::size_t next_block_ = 0;
  std::vector<state::StateWrite> entries_;
  std::size_t next_entry_ = 0;
};

using EntrySink = std::function<Status(state::StateWrite& entry)>;
Status read_entries(const Folder& folder, const FileRef& file, const EntrySink& visit);

/// `format_mismatch` unless this version reads the entries of the manifest's files.
Status check_state_format(const Manifest& manifest);
using KeyFileReader = std::function<Status(const FileRef& file, const EntrySink& visit)>;
/// Fills an empty state and moves it to the image's position. If this is interrupted, the state
/// names no record of the log, so recovery discards it.
Status load_image(const Folder& folder, const Manifest& manifest, state::State& state,
                  const KeyFileReader& read_keys = {});

}  // namespace braid::archive
