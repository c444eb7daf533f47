// SPDX-License-Identifier: Apache-2.0
// A message that can be read can be written, and is then read as the same values. The input is
// tried in every dialect, as one message and as a stream of chunks.
#include "server/packstream/packstream.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/value/document_text.h"

namespace braid::packstream {
namespace {

/// Unlike operator==, the text makes NaN equal to itself.
std::string text_of(const Message& message) {
  std::string text(1, static_cast<char>(message.signature));
  columnar::append_extended_json(text, message.fields);
  return text;
}

void check_round_trip(std::string_view bytes) {
  for (const Dialect dialect : {Dialect{{4, 4}}, Dialect{{4, 4}, true}, Dialect{{6, 0}}}) {
    const Result<Message> first = read_message(bytes, dialect);
    if (!first) continue;
    std::string chunks;
    if (!write_message(chunks, first->signature, first->fields, dialect)) std::abort();
    std::string_view rest = chunks;
    std::string joined;
    if (!join_chunks(rest, joined) || !rest.empty()) std::abort();
    const Result<Message> second = read_message(joined, dialect);
    if (!second || text_of(*second) != text_of(*first)) std::abort();
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view input(reinterpret_cast<const char*>(data), size);
  check_round_trip(input);
  for (std::string message; join_chunks(input, message); message.clear()) check_round_trip(message);
  return 0;
}

}  // namespace braid::packstream
