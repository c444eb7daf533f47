// SPDX-License-Identifier: Apache-2.0
// Only signed cursors are accepted, and every signed cursor is. Also decodes stored jobs.
#include "txn/domain/job/stream_cursor.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "base/value/fields.h"
#include "txn/domain/job/job_record.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace domain = braid::domain;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const domain::StreamIdentity stream{{}, {1}, {}, "Item", ""};
  const auto accepted = domain::verify_cursor("key", stream, text);
  if (accepted && *domain::sign_cursor("key", stream, *accepted) != text) std::abort();

  const domain::StreamCursor cursor{size, std::string(text.substr(0, 64))};
  const std::string issued = *domain::sign_cursor("key", stream, cursor);
  if (*domain::verify_cursor("key", stream, issued) != cursor) std::abort();
  if (domain::verify_cursor("other", stream, issued)) std::abort();
  for (std::size_t i = 0; size > 0 && i < issued.size(); ++i) {
    std::string altered = issued;
    altered[i] = text[i % size];
    if (altered != issued && domain::verify_cursor("key", stream, altered)) std::abort();
  }

  braid::base::ByteReader reader(text);
  const braid::Value::Object fields = braid::columnar::read_fields(reader);
  if (reader.failed()) return 0;
  const auto record = domain::job_from_fields(fields);
  if (record && !domain::job_from_fields(domain::job_fields(*record))) std::abort();
  return 0;
}
