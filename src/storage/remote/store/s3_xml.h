// SPDX-License-Identifier: Apache-2.0
// The XML documents that S3 and STS return, read with Expat. Threads: any.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/remote/store/object_store.h"

namespace braid::store {

struct S3Document {
  std::string root;
  /// The text of the root's children. In a reply of STS: of the elements at any depth.
  std::map<std::string, std::string, std::less<>> fields;
  /// The `Contents` of a listing.
  std::vector<ObjectInfo> objects;
  /// The entries of a listing of versions.
  std::vector<ObjectVersion> versions;
  /// The keys that a batch delete did not remove.
  std::vector<std::string> refused_keys;
};

/// Nothing if the text is malformed, is incomplete or has a document type declaration.
std::optional<S3Document> parse_s3_document(std::string_view text);

}  // namespace braid::store
