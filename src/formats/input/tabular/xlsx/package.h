// SPDX-License-Identifier: Apache-2.0
// The zip archive of a workbook, whose parts are XML documents that refer to one another.
// Layer: input.
// Threads: one at a time, for a package and its readers together.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <zip.h>

#include "base/env/file_handle.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/xml_reader.h"

namespace braid::tabular::xlsx {

struct Relationship {
  /// The last word of its URI, such as "styles".
  std::string type;
  std::string part;
};

class Package {
 public:
  /// `input` outlives the package. Errors: `resource_limit` if it expands too much.
  static Result<Package> open(const env::FileHandle& file, const Input& input);

  bool has(const std::string& part) const;
  /// The reader stands behind the start of the root element, and must not outlive the package.
  Result<std::unique_ptr<XmlReader>> read(const std::string& part) const;
  /// By id. The empty name stands for the package itself.
  Result<std::map<std::string, Relationship>> relationships(const std::string& part) const;

 private:
  Package(zip_t* archive, const Input& input) : archive_(archive, zip_discard), input_(&input) {}

  std::unique_ptr<zip_t, void (*)(zip_t*)> archive_;
  const Input* input_;
  /// The index of each entry, by its name in lower case.
  std::map<std::string, zip_uint64_t> entries_;
};

Error damaged_workbook(std::string_view cause);
/// `resource_limit` if a list of the workbook that is kept in memory has grown too large.
Status check_held_bytes(std::uint64_t bytes, const Input& input, std::string_view what);

/// Calls `visit` for the start of each child of the open element at `depth`.
template <class Visit>
Status for_each_child(XmlReader& xml, std::size_t depth, const Visit& visit) {
  for (;;) {
    BRAID_ASSIGN(const XmlEvent* const child, xml.next_child(depth));
    if (child == nullptr) break;
    BRAID_TRY(visit(*child));
  }
  if (depth == 1) BRAID_TRY(xml.next_child(0));  // the checksum is verified at the end of a part
  return Unit{};
}

}  // namespace braid::tabular::xlsx
