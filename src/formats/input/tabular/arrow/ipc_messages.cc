// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/ipc_messages.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <wire_generated.h>

#include "base/util/coding.h"
#include "formats/input/tabular/arrow/batch_source.h"
#include "formats/input/tabular/input_file.h"

namespace braid::tabular::arrow {
namespace {

/// The size of the next message, or a size above `bytes_max`. For a damaged message, it is enough
/// for message_at() to find the damage.
Result<std::uint64_t> next_message_bytes(Lookahead& source, std::uint64_t bytes_max) {
  using columnar::arrow::kPrefixSize;
  using columnar::arrow::wire::Message;
  BRAID_TRY(source.fill(kPrefixSize));
  base::ByteReader prefix(source.text());
  if (prefix.u32() != columnar::arrow::kContinuation) return kPrefixSize;
  const std::uint64_t head_bytes = kPrefixSize + prefix.u32();
  if (head_bytes == kPrefixSize || head_bytes > bytes_max) return head_bytes;
  BRAID_TRY(source.fill(head_bytes));
  if (source.text().size() < head_bytes) return head_bytes;
  const auto aligned =
      columnar::arrow::Buffer::copy_of(source.text().substr(kPrefixSize, head_bytes - kPrefixSize));
  flatbuffers::Verifier verifier(aligned.data(), aligned.size());
  if (!verifier.VerifyBuffer<Message>(nullptr)) return head_bytes;
  const std::int64_t body_bytes = flatbuffers::GetRoot<Message>(aligned.data())->body_length();
  return head_bytes + static_cast<std::uint64_t>(std::max<std::int64_t>(body_bytes, 0));
}

}  // namespace

Result<columnar::arrow::Buffer> mapped_bytes(env::Env& env, const Input& input) {
  BRAID_ASSIGN(const env::FileHandle file, seekable_file(env, input));
  BRAID_ASSIGN(const auto mapping, env::real_env().files.map(file.path()));
  return columnar::arrow::Buffer(mapping->bytes(), mapping);
}

Result<columnar::arrow::MessageView> message_at(const columnar::arrow::Buffer& bytes,
                                                std::uint64_t offset, std::uint64_t bytes_before) {
  auto view = columnar::arrow::read_message(bytes, offset);
  if (view || view.error().code() == ErrorCode::unsupported) return view;
  return invalid_file("Arrow", fmt::format("the message at byte {} is truncated or damaged",
                                           bytes_before + offset));
}

Result<bool> IpcMessages::refill() {
  if (position_ < bytes_.size()) return true;
  if (!source_) return false;
  Lookahead& source = *source_;
  bytes_before_ += std::exchange(position_, 0);
  bytes_ = {};
  BRAID_ASSIGN(const std::uint64_t size, next_message_bytes(source, memory_bytes_));
  if (source.text().empty()) return false;
  if (size > memory_bytes_) {
    const Input rest{.name = {}, .bytes = std::move(source).into_source()};
    source_.reset();
    BRAID_ASSIGN(bytes_, mapped_bytes(*env_, rest));
    return true;
  }
  BRAID_TRY(source.fill(size));
  const auto message =
      std::make_shared<const std::string>(source.take(std::min(size, source.text().size())));
  bytes_ = {*message, message};
  return true;
}

Result<columnar::arrow::MessageView> IpcMessages::next() {
  BRAID_ASSIGN(const bool has_message, refill());
  if (!has_message) return columnar::arrow::MessageView();  // the end marker is optional
  BRAID_ASSIGN(columnar::arrow::MessageView view, message_at(bytes_, position_, bytes_before_));
  position_ = view.end;
  if (view.message != nullptr) {
    if (view.message->header_as_DictionaryBatch() != nullptr)
      memory_bytes_ -= std::min(memory_bytes_, bytes_.size());
    return view;
  }
  BRAID_ASSIGN(const bool has_more, refill());
  if (!has_more) return view;
  return Error(ErrorCode::parse_error,
               "data follows the end of the Arrow stream; load each stream as a separate file");
}

}  // namespace braid::tabular::arrow
