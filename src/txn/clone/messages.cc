// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/messages.h"

#include <algorithm>
#include <span>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/merge/stored_cells.h"

namespace braid::clones {
namespace {

template <class Message>
std::string encode_message(const Message& message) {
  std::vector<Value> cells;
  merge::put_stored(message, cells);
  base::ByteWriter out;
  for (const Value& cell : cells) {
    if (!columnar::put_cell(out, cell)) columnar::put_cell(out, Value());
  }
  return std::move(out).take();
}

/// Only the bytes that the result encodes to are accepted.
template <class Message>
Result<Message> decode_message(std::string_view bytes) {
  std::vector<Value> cells;
  base::ByteReader in(bytes);
  while (in.remaining() > 0) cells.push_back(columnar::read_cell(in));
  Message message;
  std::span<const Value> left = cells;
  merge::take_stored(message, left);
  if (in.failed() || encode_message(message) != bytes)
    return damaged_stream("its message is malformed");
  return message;
}

bool is_known_choice(const ConflictResolution& resolution) {
  return resolution.choice <= ConflictResolution::Choice::kBoth;
}

auto texts_of(auto& head) {
  return std::array{&head.surface, &head.actor,  &head.purpose, &head.digest, &head.trace,
                    &head.marks,   &head.schema, &head.before,  &head.after};
}

}  // namespace

std::string encode(const Request& request) { return encode_message(request); }

std::string encode(Reply reply) {
  if (!reply.merge.receipt) reply.merge.receipt.emplace();
  std::vector<MergeConflict>& conflicts = reply.merge.conflicts;
  for (;;) {
    std::string bytes = encode_message(reply);
    if (bytes.size() <= kMessageBytesMax || (conflicts.empty() && reply.merge.combined.empty()))
      return bytes;
    if (conflicts.empty()) reply.merge.combined.clear();
    reply.merge.unlisted_conflicts += conflicts.size() - conflicts.size() / 2;
    conflicts.resize(conflicts.size() / 2);
  }
}

Result<Request> decode_request(std::string_view bytes) {
  BRAID_ASSIGN(Request request, decode_message<Request>(bytes));
  if (request.step > Step::kName || request.strategy > MergeStrategy::kTheirs ||
      request.sent_as.size() != request.unmerged.size() ||
      !std::ranges::all_of(request.resolutions, is_known_choice))
    return damaged_stream("its request is unknown");
  return request;
}

Result<Reply> decode_reply(std::string_view bytes) {
  BRAID_ASSIGN(Reply reply, decode_message<Reply>(bytes));
  const auto is_known = [](const MergeConflict& conflict) {
    return conflict.kind <= MergeConflict::Kind::kStale &&
           (!conflict.resolution || is_known_choice(*conflict.resolution));
  };
  if (reply.kind > Reply::Kind::kConverted || reply.now_ms < 0 ||
      reply.merge.outcome > MergeResult::Outcome::kConflicts ||
      !std::ranges::all_of(reply.merge.conflicts, is_known) ||
      std::ranges::any_of(reply.merge.schema, [](const SchemaChange& change) {
        return change.kind > SchemaChange::Kind::kAlter;
      }))
    return damaged_stream("its answer is unknown");
  if (reply.merge.receipt && !reply.merge.receipt->commit) reply.merge.receipt.reset();
  return reply;
}

std::string encode(const WriteHead& head) {
  base::ByteWriter out;
  out.array(head.id.value_or(CommitId{}).ulid.bytes);
  out.u64(static_cast<std::uint64_t>(head.authored_ms));
  out.u8(head.is_whole ? 1 : 0);
  for (const std::string* const text : texts_of(head)) out.bytes(*text);
  return std::move(out).take();
}

Result<WriteHead> read_head(const Stream& stream, const Stream::Write& write) {
  std::uint64_t offset = write.head;
  BRAID_ASSIGN(const std::string bytes, stream.payload_at(offset));
  base::ByteReader in(bytes);
  WriteHead head;
  if (const Ulid id{in.array<decltype(Ulid::bytes)>()}; !id.is_zero()) head.id = CommitId{id};
  head.authored_ms = static_cast<std::int64_t>(in.u64());
  head.is_whole = in.u8() != 0;
  for (std::string* const text : texts_of(head)) *text = in.bytes();
  if (!in.finish("")) return damaged_stream("the head of a write is malformed");
  return head;
}

}  // namespace braid::clones
