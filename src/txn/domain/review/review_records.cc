// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/review_records.h"

#include <algorithm>
#include <concepts>
#include <initializer_list>
#include <type_traits>
#include <utility>

#include "base/util/coding.h"
#include "txn/commit/protection.h"
#include "txn/domain/ordered_set.h"

namespace braid::domain {
namespace review_codec {
namespace {

template <class T, class Record>
concept Is = std::same_as<std::remove_const_t<T>, Record>;

// The stored members of each record, in order, for both directions.
void members(Is<review::Signature> auto& of, auto& each) { each(of.principal, of.time_ms); }
void members(Is<review::Review> auto& of, auto& each) {
  each(of.by, of.verdict, of.commit, of.base);
}
void members(Is<RowName> auto& of, auto& each) { each(of.type, of.id, of.is_edge); }
void members(Is<review::Check> auto& of, auto& each) { each(of.name, of.query, of.language); }
void members(Is<review::Protection> auto& of, auto& each) {
  each(of.branch, of.approvals, of.checks);
  each.tail(of.needs_independent, of.conditions);
}
void members(Is<ProposingItem> auto& of, auto& each) { each(of.tenant, of.id, of.epoch); }
void members(Is<RequestHold> auto& of, auto& each) { each(of.number, of.until_ms); }
void members(Is<review::Comment> auto& of, auto& each) {
  each(of.id, of.by, of.commit, of.verdict, of.text, of.row, of.is_deleted);
}
void members(Is<StoredRequest> auto& of, auto& each) {
  each(of.number, of.title, of.source, of.source_branch.value, of.target, of.target_branch.value,
       of.state, of.opened, of.ended, of.commit, of.base, of.merge_commit, of.reviews,
       of.comment_count, of.approvals_required, of.checks);
  each.tail(of.queue, of.submitted, of.queue_reason, of.allowed_by, of.item, of.needs_approval);
}

static_assert(static_cast<int>(Language::kGq) == 0 && static_cast<int>(Language::kCypher) == 1);

struct Encoder {
  base::ByteWriter out;

  void operator()(const auto&... values) { (put(values), ...); }
  /// The last members are omitted while they have their defaults.
  template <class T>
  void tail(const T& first, const auto&... rest) {
    if (first == T{} && ((rest == std::decay_t<decltype(rest)>{}) && ...)) return;
    put(first);
    if constexpr (sizeof...(rest) > 0) tail(rest...);
  }

  void put(const std::string& text) { out.bytes(text); }
  void put(const CommitId& commit) { out.array(commit.ulid.bytes); }
  template <class T>
  void put(const std::optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <class T>
  void put(const std::vector<T>& values) {
    put(values.size());
    for (const T& value : values) put(value);
  }
  template <class T>
  void put(const T& value) {
    if constexpr (std::is_scalar_v<T>) {
      out.varint(static_cast<std::uint64_t>(value));
    } else {
      members(value, *this);
    }
  }
};

struct Decoder {
  base::ByteReader in;

  void operator()(auto&... values) { (get(values), ...); }
  template <class T>
  void tail(T& first, auto&... rest) {
    if (in.remaining() == 0) return;
    get(first);
    if (in.remaining() == 0 && first == T{}) in.fail();  // each record has one encoding
    if constexpr (sizeof...(rest) > 0) tail(rest...);
  }

  template <class T>
  T at_most(T highest) {
    const std::uint64_t number = in.varint();
    if (number > static_cast<std::uint64_t>(highest)) in.fail();
    return in.failed() ? T{} : static_cast<T>(number);
  }
  void get(std::string& text) { text = in.bytes(); }
  void get(CommitId& commit) { commit.ulid.bytes = in.array<decltype(commit.ulid.bytes)>(); }
  void get(std::uint64_t& number) { number = in.varint(); }
  void get(std::int64_t& number) { number = static_cast<std::int64_t>(in.varint()); }
  void get(bool& flag) { flag = at_most(true); }
  void get(review::State& state) { state = at_most(review::State::kClosed); }
  void get(review::Verdict& verdict) { verdict = at_most(review::Verdict::kWithdraw); }
  void get(review::QueueState& state) { state = at_most(review::QueueState::kSentBack); }
  void get(Language& language) { language = at_most(Language::kCypher); }
  template <class T>
  void get(std::optional<T>& value) {
    if (at_most(true)) get(value.emplace());
  }
  template <class T>
  void get(std::vector<T>& values) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      get(values.emplace_back());
  }
  template <class T>
  void get(T& record) {
    members(record, *this);
  }
};

std::string encoded(const auto& record) {
  Encoder encoder;
  encoder(record);
  return std::move(encoder.out).take();
}

template <class Record>
Result<Record> decoded(std::string_view bytes) {
  Decoder decoder{base::ByteReader(bytes)};
  Record record{};
  decoder(record);
  BRAID_TRY(decoder.in.finish("an entry of the domain review"));
  return record;
}

std::string key_of(std::string kind, std::initializer_list<std::uint64_t> numbers) {
  for (const std::uint64_t number : numbers) base::put_big_endian(kind, number);
  return kind;
}

}  // namespace
}  // namespace review_codec

std::string request_key(std::uint64_t number) { return review_codec::key_of("r", {number}); }
std::string comment_key(std::uint64_t number, std::uint64_t id) {
  return review_codec::key_of("c", {number, id});
}
std::string open_request_key(BranchIncarnation source, BranchIncarnation target) {
  return review_codec::key_of("o", {source.value, target.value});
}
std::string reviewer_key(std::uint64_t number, const std::string& principal) {
  return review_codec::key_of("i", {number}) + principal;
}

std::string home_key(BranchIncarnation branch) { return review_codec::key_of("b", {branch.value}); }

std::string requeued_key(BranchIncarnation target) {
  return review_codec::key_of("p", {target.value});
}

std::string queue_key(std::uint64_t number) {
  std::string key;
  put_ordered(key, number);
  return key;
}

std::string encode_holds(const std::vector<RequestHold>& holds) {
  return review_codec::encoded(holds);
}

Result<std::vector<RequestHold>> read_holds(const commit::DomainView& view, std::int64_t now_ms) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, kHoldsKey));
  if (!stored) return std::vector<RequestHold>();
  BRAID_ASSIGN(auto holds, review_codec::decoded<std::vector<RequestHold>>(*stored));
  // A hold that ends much later was taken while the clock was wrong.
  std::erase_if(holds, [&](const RequestHold& each) {
    return each.until_ms <= now_ms || each.until_ms > now_ms + (2 * review::kHoldMs);
  });
  return holds;
}

std::string encode_request_number(std::uint64_t number) { return review_codec::encoded(number); }
std::string encode_request(const StoredRequest& request) { return review_codec::encoded(request); }
std::string encode_comment(const review::Comment& comment) {
  return review_codec::encoded(comment);
}
std::string encode_protection(const review::Protection& protection) {
  return review_codec::encoded(protection);
}

Result<StoredRequest> decode_request(std::string_view bytes) {
  return review_codec::decoded<StoredRequest>(bytes);
}
Result<review::Comment> decode_comment(std::string_view bytes) {
  return review_codec::decoded<review::Comment>(bytes);
}
Result<review::Protection> decode_protection(std::string_view bytes) {
  return review_codec::decoded<review::Protection>(bytes);
}

Error no_request(std::uint64_t number) {
  return Error(ErrorCode::not_found, "there is no such merge request").with("request", number);
}

Result<StoredRequest> read_request(const commit::DomainView& view, std::uint64_t number) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, request_key(number)));
  if (!stored) return no_request(number);
  return decode_request(*stored);
}

Result<review::Comment> read_comment(const commit::DomainView& view, std::uint64_t number,
                                     std::uint64_t id) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, comment_key(number, id)));
  if (stored) return decode_comment(*stored);
  return Error(ErrorCode::not_found, "the merge request has no such comment")
      .with("request", number)
      .with("comment", id);
}

Result<std::uint64_t> read_request_number(const commit::DomainView& view, std::string_view key) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, key));
  if (!stored) return std::uint64_t{0};
  return review_codec::decoded<std::uint64_t>(*stored);
}

Result<std::vector<std::uint64_t>> unfinished_requests(const commit::DomainView& view,
                                                       std::optional<BranchIncarnation> of_branch) {
  const std::string branch = of_branch ? review_codec::key_of("", {of_branch->value}) : "";
  std::vector<std::uint64_t> numbers;
  const auto add = [&](std::string_view key, std::string_view value) -> Result<bool> {
    if (!key.substr(1).starts_with(branch) && !key.ends_with(branch)) return true;
    BRAID_ASSIGN(numbers.emplace_back(), review_codec::decoded<std::uint64_t>(value));
    return true;
  };
  BRAID_TRY(view.scan(kRequestScope, {"o"}, add));
  std::ranges::sort(numbers);
  return numbers;
}

Result<std::optional<review::Protection>> read_protection(const commit::DomainView& view,
                                                          BranchIncarnation branch) {
  BRAID_ASSIGN(const auto stored,
               view.get(commit::kProtectionScope, commit::protection_key(branch)));
  if (!stored) return std::optional<review::Protection>();
  BRAID_ASSIGN(review::Protection protection, decode_protection(*stored));
  return std::optional(std::move(protection));
}

}  // namespace braid::domain
