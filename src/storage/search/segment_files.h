// SPDX-License-Identifier: Apache-2.0
// The files of the text and vector projections: one segment for each fragment and indexed property
// (docs/formats/search.md). Branches share fragments, and so they share these files.
// Layer: search. Threads: any.
#pragma once

#include <optional>
#include <string>

#include "base/env/file_system.h"
#include "storage/search/field.h"
#include "storage/search/segment_bytes.h"

namespace braid::search {

std::string segment_name(const table::Pin& pin, const Field& field);
Result<std::string> build_segment(Blocks blocks, const Field& field, const MayGoOn& may_go_on);
/// The same with a header.
Result<std::string> segment_file(const table::Pin& pin,
                                 const std::shared_ptr<const table::Fragment>& fragment,
                                 const Field& field, const MayGoOn& may_go_on);

class SegmentFiles {
 public:
  /// The files are in the subdirectories `text` and `vector`.
  SegmentFiles(env::FileSystem& files, std::string directory)
      : files_(files), directory_(std::move(directory)) {}

  /// Nothing if there is no file. `corrupt` or `format_mismatch` {file, remedy} for a bad one.
  Result<std::optional<SegmentBytes>> read(const table::Pin& pin, const Field& field) const;

 private:
  env::FileSystem& files_;
  const std::string directory_;
};

}  // namespace braid::search
