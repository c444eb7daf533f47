// SPDX-License-Identifier: Apache-2.0
// A response is rejected, or it yields one finite vector of the requested size for each text.
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/util/utf8.h"
#include "storage/search/embedding/diagnosis.h"
#include "storage/search/embedding/protocol.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::size_t kTexts = 2;
  constexpr std::size_t kDimensions = 3;
  const std::string_view body(reinterpret_cast<const char*>(data), size);
  const std::string message = braid::embedding::decode_error_message(body);
  if (braid::base::utf8_end(message) != message.size()) std::abort();
  const braid::env::HttpResponse limited{
      429, {{"retry-after", std::string(body)}}, std::string(body)};
  if (braid::embedding::diagnose(limited).wait_ms < 0) std::abort();
  const auto vectors = braid::embedding::decode_response(body, kTexts, kDimensions);
  if (!vectors) return 0;
  if (vectors->size() != kTexts) std::abort();
  for (const auto& vector : *vectors) {
    if (vector.size() != kDimensions) std::abort();
    for (const float component : vector) {
      if (!std::isfinite(component)) std::abort();
    }
  }
  return 0;
}
