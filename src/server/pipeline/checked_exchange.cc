// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/checked_exchange.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/util/references.h"
#include "server/pipeline/forwarder.h"
#include "server/pipeline/header_checks.h"

namespace braid::server {
namespace {

constexpr std::size_t kPieceBytes = std::size_t{16} << 10U;

net::Headers with_common_headers(const net::Headers& headers) {
  net::Headers all;
  all.reserve(headers.size() + 2);
  all.assign(headers.begin(), headers.end());
  all.emplace_back("Omnigraph-Http-Api", kOmnigraphVersion);
  all.emplace_back("X-Content-Type-Options", "nosniff");
  return all;
}

env::Spool body_spool() {
  return env::Spool(std::size_t{256} << 10U, std::make_shared<env::SpaceCharge>(), "/var/tmp");
}

/// The code of a file error, such as `not_found`, would blame the client.
Status append_to_body(env::Spool& body, std::string_view bytes) {
  Status status = body.append(bytes);
  if (status || status.error().detail("errno") == nullptr) return status;
  const int number = std::stoi(*status.error().detail("errno"));
  const std::string cause = " the request body: " + std::generic_category().message(number);
  if (!body.file())
    return Error(ErrorCode::unavailable, "cannot create a temporary file for" + cause);
  return Error(number == ENOSPC ? ErrorCode::no_space : ErrorCode::io_error,
               "cannot store" + cause);
}

}  // namespace

Error CheckedExchange::too_large(std::uint64_t actual) const {
  if (excess_) return *excess_;
  return Error(ErrorCode::resource_limit,
               fmt::format("the request body exceeds this route's limit of {} bytes", bytes_max_))
      .with("resource", "request_body_bytes")
      .with("limit", bytes_max_)
      .with("actual", actual)
      .with(
          "remedy",
          "send less, or see <serve.max_request_size> and <serve.max_load_size> of <@serve>"_refs);
}

Status CheckedExchange::limit_body(std::uint64_t bytes_max, std::optional<Error> excess) {
  bytes_max_ = bytes_max;
  excess_ = std::move(excess);
  const std::uint64_t announced = head().content_length.value_or(0);
  return announced > bytes_max ? Status(too_large(announced)) : Unit{};
}

Result<std::size_t> CheckedExchange::read(char* out, std::size_t size) {
  if (failure_) return *failure_;
  if (unread_offset_ < unread_.size()) {
    const std::size_t copied = unread_.copy(out, size, unread_offset_);
    unread_offset_ += copied;
    return copied;
  }
  if (verified_) return verified_->read(verified_offset_, out, size);
  Result<std::size_t> count = checks_.receive(out, size);
  if (count) bytes_read_ += *count;
  if (bytes_read_ > bytes_max_) count = too_large(bytes_read_);
  if (count && recorded_) {
    if (const Status kept = append_to_body(*recorded_, {out, *count}); !kept) count = kept.error();
  }
  if (!count) failure_ = count.error();
  return count;
}

Status CheckedExchange::verify_body(std::string_view digest) {
  env::Spool spool = body_spool();
  base::Sha256 hash;
  std::array<char, kPieceBytes> piece;
  while (true) {
    BRAID_ASSIGN(const std::size_t count, read(piece.data(), piece.size()));
    if (count == 0) break;
    hash.update({piece.data(), count});
    BRAID_TRY(append_to_body(spool, {piece.data(), count}));
  }
  if (base::as_view(hash.finish()) != digest) {
    return Error(ErrorCode::unauthenticated, "the body does not match the signed Content-Digest");
  }
  verified_ = std::move(spool);
  verified_offset_ = 0;
  return Unit{};
}

void CheckedExchange::record_body() {
  if (!verified_) recorded_ = body_spool();
}

Result<const env::Spool*> CheckedExchange::rewind_body() {
  std::array<char, kPieceBytes> piece;
  while (recorded_) {
    BRAID_ASSIGN(const std::size_t count, read(piece.data(), piece.size()));
    if (count == 0) verified_ = std::exchange(recorded_, std::nullopt);
  }
  if (!verified_) return not_the_writer();
  verified_offset_ = 0;
  return &*verified_;
}

Status CheckedExchange::send(int status, const net::Headers& headers, std::string_view body) {
  if (is_muted_) return not_the_writer();
  if (status < 400) BRAID_TRY(checks_.check_authorised());
  checks_.store_nonce();
  // Otherwise the client's next request could find this one still counted.
  if (body.size() <= kPieceBytes) checks_.release();
  BRAID_TRY(inner_.send(status, with_common_headers(headers), body));
  status_ = status;
  return Unit{};
}

Status CheckedExchange::begin(int status, const net::Headers& headers) {
  if (is_muted_) return not_the_writer();
  if (status < 400) BRAID_TRY(checks_.check_authorised());
  BRAID_TRY(inner_.begin(status, with_common_headers(headers)));
  status_ = status;
  return Unit{};
}

Status CheckedExchange::check_stream() {
  if (is_revoked_ && failure_) return *failure_;
  Status allowed = checks_.check_still_allowed();
  is_revoked_ = !allowed;
  if (!allowed) failure_ = allowed.error();
  return allowed;
}

Status CheckedExchange::write(std::string_view bytes) {
  BRAID_TRY(check_stream());
  return inner_.write(bytes);
}

Status CheckedExchange::finish() {
  checks_.store_nonce();
  if (is_revoked_ && failure_) return *failure_;
  checks_.release();
  return inner_.finish();
}

bool CheckedExchange::pause(std::uint32_t milliseconds) {
  do {
    const std::uint32_t step_ms = std::min(milliseconds, 1'000U);
    if (!inner_.pause(step_ms) || !check_stream()) return false;
    milliseconds -= step_ms;
  } while (milliseconds > 0);
  return true;
}

}  // namespace braid::server
