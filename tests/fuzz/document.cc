// SPDX-License-Identifier: Apache-2.0
// Bytes that decode as a document encode to the same bytes, and each member is found without
// decoding. Other bytes are `corrupt`.
#include "base/value/document.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace braid::fuzz {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace columnar = braid::columnar;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto absent = columnar::find_member(bytes, "\xff");
  const bool is_list = columnar::for_each_element(bytes, columnar::view_document).ok();
  const auto document = columnar::decode_stored_document(bytes);
  if (!document) {
    require(document.error().code() == braid::ErrorCode::corrupt);
    return 0;
  }
  require(columnar::encode_stored_document(*document) == bytes);
  require(absent.ok() && !absent->has_value() && is_list == document->is<braid::Value::List>());
  const auto* object = document->as<braid::Value::Object>();
  const braid::Status visited =
      columnar::for_each_member(bytes, [&](std::string_view key, std::string_view member) {
        require(*columnar::find_member(bytes, key) == member);
        require(columnar::encode_stored_document(*columnar::find_member(*object, key)) == member);
      });
  require(visited.ok() == (object != nullptr));
  return 0;
}

}  // namespace braid::fuzz
