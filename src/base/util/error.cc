// SPDX-License-Identifier: Apache-2.0
#include "braid/error.h"

#include <cstdio>
#include <cstdlib>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "braid/result.h"

namespace braid {
namespace {

void move_references(std::string& text, std::vector<std::string>& marked) {
  if (text.find(base::kMarker) != std::string::npos) text = base::plain(marked.emplace_back(text));
}

}  // namespace

ErrorKind kind_of(ErrorCode code) {
  switch (code) {
#define BRAID_ERROR_KIND(name, kind, http) \
  case ErrorCode::name: return ErrorKind::kind;
    BRAID_ERROR_CODES(BRAID_ERROR_KIND)
#undef BRAID_ERROR_KIND
  }
  return ErrorKind::kCorrupt;
}

std::string_view name_of(ErrorCode code) {
  switch (code) {
#define BRAID_ERROR_NAME(name, kind, http) \
  case ErrorCode::name: return #name;
    BRAID_ERROR_CODES(BRAID_ERROR_NAME)
#undef BRAID_ERROR_NAME
  }
  return "internal";
}

int http_status_of(ErrorCode code) {
  switch (code) {
#define BRAID_ERROR_HTTP(name, kind, http) \
  case ErrorCode::name: return http;
    BRAID_ERROR_CODES(BRAID_ERROR_HTTP)
#undef BRAID_ERROR_HTTP
  }
  return 500;
}

std::string_view name_of(ErrorKind kind) {
  switch (kind) {
    case ErrorKind::kInvalid: return "invalid";
    case ErrorKind::kDenied: return "denied";
    case ErrorKind::kNotFound: return "not_found";
    case ErrorKind::kConflict: return "conflict";
    case ErrorKind::kFenced: return "fenced";
    case ErrorKind::kUnavailable: return "unavailable";
    case ErrorKind::kExhausted: return "exhausted";
    case ErrorKind::kGone: return "gone";
    case ErrorKind::kCorrupt: return "corrupt";
  }
  return "corrupt";
}

int exit_status_of(ErrorCode code) {
  switch (kind_of(code)) {
    case ErrorKind::kInvalid:
    case ErrorKind::kDenied: return 1;
    case ErrorKind::kNotFound:
    case ErrorKind::kGone: return 3;
    case ErrorKind::kConflict:
    case ErrorKind::kFenced: return 4;
    case ErrorKind::kUnavailable:
    case ErrorKind::kExhausted: return 5;
    case ErrorKind::kCorrupt: return 6;
  }
  return 6;
}

Error::Error(ErrorCode code, std::string message) : Error(code, std::move(message), {}) {}

Error::Error(ErrorCode code, std::string message, std::vector<Detail> details) {
  Body body{code, std::move(message), std::move(details), std::nullopt};
  move_references(body.message, body.marked);
  for (Detail& detail : body.details) move_references(detail.second, body.marked);
  body_ = std::make_shared<const Body>(std::move(body));
}

const std::string* Error::detail(std::string_view name) const {
  for (const Detail& detail : body_->details) {
    if (detail.first == name) return &detail.second;
  }
  return nullptr;
}

Error Error::with(std::string name, std::string value) const {
  Body body = *body_;
  move_references(value, body.marked);
  body.details.emplace_back(std::move(name), std::move(value));
  return Error(std::make_shared<const Body>(std::move(body)));
}

Error Error::with(std::string name, std::uint64_t value) const {
  return with(std::move(name), std::to_string(value));
}

Error Error::at(SourceSpan span) const {
  Body body = *body_;
  body.span = span;
  return Error(std::make_shared<const Body>(std::move(body)));
}

Error Error::prefixed(std::string_view context) const {
  Body body = *body_;
  body.message = std::string(context) + ": " + body.message;
  return Error(std::make_shared<const Body>(std::move(body)));
}

Error Error::because(ErrorReason reason) const {
  Body body = *body_;
  body.reason = reason;
  return Error(std::make_shared<const Body>(std::move(body)));
}

std::string to_string(const Error& error) {
  std::string text(name_of(error.code()));
  text += ": " + error.message();
  const char* separator = " {";
  for (const auto& [name, value] : error.details()) {
    text += separator + name + "=" + value;
    separator = ", ";
  }
  if (!error.details().empty()) text += "}";
  return text;
}

namespace base {

Error rewritten(const Error& error, std::string message, std::vector<Error::Detail> details) {
  message = marked_text(error, message);
  for (Error::Detail& detail : details) detail.second = marked_text(error, detail.second);
  const Error copy =
      Error(error.code(), std::move(message), std::move(details)).because(error.reason());
  return error.span() ? copy.at(*error.span()) : copy;
}

Error without_detail(const Error& error, std::string_view name) {
  std::vector<Error::Detail> details = error.details();
  std::erase_if(details, [name](const Error::Detail& each) { return each.first == name; });
  return rewritten(error, error.message(), std::move(details));
}

Error without_span(const Error& error) {
  return Error(error.code(), error.message(), error.details()).because(error.reason());
}

Error after_commit(std::string message, const Error& cause) {
  const bool is_damage = cause.kind() == ErrorKind::kCorrupt;
  return {is_damage ? cause.code() : ErrorCode::outcome_unknown,
          std::move(message),
          {{"committed", "true"}, {"cause", to_string(cause)}}};
}

}  // namespace base

namespace detail {
void result_misused(const char* what, const Error* error) {
  const std::string cause = error == nullptr ? "" : to_string(*error);
  std::fprintf(stderr, "braid: bug: %s %s\n", what, cause.c_str());
  std::abort();
}
}  // namespace detail

}  // namespace braid
