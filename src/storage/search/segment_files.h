// SPDX-License-Identifier: Apache-2.0
// The files of the text and vector projections: one segment for each fragment and indexed property,
// and graphs over vector segments (docs/formats/search.md). Branches share fragments, and so they
// share these files. Layer: search. Threads: any.
#pragma once

#include <optional>
#include <string>

#include "base/env/file_system.h"
#include "storage/search/tally.h"
#include "storage/search/vector_graph.h"

namespace braid::search {

std::string segment_name(const base::Digest& fragment, const Field& field);
std::string graph_name(const GraphMembers& members, const Field& field);
Result<std::string> build_text_segment(Blocks blocks, const Field& field, const MayGoOn& may_go_on,
                                       Tally* tally = nullptr);
// These two return a body with its header.
Result<SegmentBytes> segment_file(const table::Pin& pin,
                                  const std::shared_ptr<const table::Fragment>& fragment,
                                  const Field& field, const MayGoOn& may_go_on, Tally& tally);
std::string graph_file(std::string body, const Field& field);

class SegmentFiles {
 public:
  /// The files are in the subdirectories `text` and `vector`.
  SegmentFiles(env::FileSystem& files, std::string directory)
      : files_(files), directory_(std::move(directory)) {}

  // These return nothing if there is no file, and `corrupt` or `format_mismatch` {file, remedy} for
  // a bad one.
  Result<std::optional<SegmentBytes>> read(const base::Digest& fragment, const Field& field) const;
  Result<VectorSegment::Pointer> read_vectors(const base::Digest& fragment,
                                              const Field& field) const;
  /// Also nothing if `vectors_of` has none for a member.
  Result<VectorGraph::Pointer> read_graph(
      const std::string& name, const Field& field,
      const std::function<Result<VectorSegment::Pointer>(const base::Digest&)>& vectors_of) const;

  Result<std::vector<std::string>> graph_names(const Field& field) const;
  /// Reads only the end of the file, and does not verify it.
  Result<VectorGraph::Trailer> trailer_of(const std::string& name) const;
  /// Reads only the start of the file. Empty if that is missing, damaged or not of a graph.
  Result<GraphMembers> members_of(const std::string& name) const;
  /// The same for all that have members, the smallest graph first.
  Result<std::vector<GraphMembers>> members_of(std::span<const std::string> names) const;

 private:
  std::string path_of(Kind kind, std::string_view name) const;
  /// Empty if there is no file.
  Result<SegmentBytes> map(Kind kind, std::string_view name) const;
  Error unusable(Kind kind, std::string_view name, std::string_view bytes = {}) const;

  env::FileSystem& files_;
  const std::string directory_;
};

}  // namespace braid::search
