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

 private:
  BlockWriter file_;
  base::ByteWriter block_;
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
