// SPDX-License-Identifier: Apache-2.0
// The request digest of a load, by which a retry is recognised.
// Layer: load.
// Threads: one at a time.
#pragma once

#include <string>
#include <vector>

#include "base/util/hash.h"
#include "braid/graph_types.h"

namespace braid::write {

/// Digests are stored, so a change of their encoding turns pending retries into conflicts.
class LoadRequest {
 public:
  LoadRequest(const std::vector<LoadSource>& sources, const LoadOptions& options);

  /// Adds the digest of the next source's decompressed bytes.
  void add_content(const base::Digest& content) { contents_.append(base::as_view(content)); }
  /// File names count only if the load has a table without InputOptions::type.
  base::Digest digest(bool with_file_names) const;

 private:
  const LoadOptions& options_;
  std::string contents_;
  std::string settings_;
  std::string file_names_;
};

}  // namespace braid::write
