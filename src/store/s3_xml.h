// SPDX-License-Identifier: Apache-2.0
// The XML documents that S3 returns, read with Expat. Threads: any.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "store/object_store.h"

namespace braid::store {

struct S3Document {
  std::string root;
  /// The text of the root's children.
  std::map<std::string, std::string, std::less<>> fields;
  /// The `Contents` of a listing.
  std::vector<ObjectInfo> objects;
};

/// Nothing if the text is malformed, is incomplete or has a document type declaration.
std::optional<S3Document> parse_s3_document(std::string_view text);
std::string escape_xml(std::string_view text);

}  // namespace braid::store
