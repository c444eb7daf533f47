// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/objections.h"

#include <utility>

#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::domain {
namespace {

constexpr std::string_view kObjectionCountKey = "x";
constexpr std::size_t kObjectedKeyBytes = 1 + kSubjectBytes + sizeof(std::uint64_t);

std::string objection_key(std::uint64_t number, Objection objection, std::string_view principal) {
  std::string key = "x";
  base::put_big_endian(key, number);
  key += static_cast<char>(objection);
  return key.append(principal);
}

std::optional<Objection> objection_made_by(const DomainRequest& operation,
                                           const StoredRequest& request,
                                           const std::string& principal) {
  const std::string& name = operation.operation;
  if (name == "reject") return Objection::kRejected;
  if (columnar::find_field(operation.arguments, kSubjectsArgument) == nullptr) return std::nullopt;
  if (name != "close") return Objection::kTouched;
  if (principal == request.opened.principal) return std::nullopt;
  return Objection::kClosed;
}

std::string_view bytes_argument(const DomainRequest& operation, std::string_view name) {
  const auto* const blob = columnar::find_field_as<Blob>(operation.arguments, name);
  return blob != nullptr ? std::string_view(blob->bytes) : std::string_view();
}

Status decide_objections_at_merge(const DomainRequest& operation, const commit::DomainView& view,
                                  EntryBuffer& entries) {
  if (const auto* const known =
          columnar::find_field_as<std::uint64_t>(operation.arguments, kObjectionsArgument)) {
    BRAID_ASSIGN(const std::uint64_t count, objection_count(view));
    if (count != *known) {
      return Error(ErrorCode::read_set_changed, "a request was rejected or closed meanwhile")
          .with("member", "objections");
    }
  }
  const std::string_view keys = bytes_argument(operation, kLiftedArgument);
  for (std::size_t at = 0; at + kObjectedKeyBytes <= keys.size(); at += kObjectedKeyBytes)
    entries.remove(std::string(keys.substr(at, kObjectedKeyBytes)));
  return Unit{};
}

}  // namespace

const char* reason_of(Objection objection) {
  if (objection == Objection::kTouched) return "touched";
  return objection == Objection::kClosed ? "closed" : "rejected";
}

std::string subject_of(SubjectKind kind, std::string_view identity) {
  std::string subject(1, static_cast<char>(kind));
  subject.append(identity).resize(kSubjectBytes);
  return subject;
}

Result<std::uint64_t> objection_count(const commit::DomainView& view) {
  return read_request_number(view, kObjectionCountKey);
}

Result<std::optional<Objection>> objection_to(const commit::DomainView& view,
                                              std::uint64_t number) {
  for (const Objection each : {Objection::kRejected, Objection::kClosed, Objection::kTouched}) {
    const std::string prefix = objection_key(number, each, {});
    bool is_found = false;
    const auto note = [&](std::string_view /*key*/, std::string_view /*value*/) -> Result<bool> {
      is_found = true;
      return false;
    };
    BRAID_TRY(view.scan(kRequestScope, {prefix}, note));
    if (is_found) return std::optional(each);
  }
  return std::optional<Objection>();
}

Status visit_objected(const commit::DomainView& view, std::string_view prefix,
                      const std::function<Status(const ObjectedSubject&)>& visit) {
  const std::string start = std::string("v").append(prefix);
  const auto each = [&](std::string_view key, std::string_view value) -> Result<bool> {
    base::ByteReader reader(value);
    const std::uint64_t number = reader.varint();
    if (key.size() != kObjectedKeyBytes) reader.fail();
    BRAID_TRY(reader.finish("an entry of the domain review"));
    BRAID_TRY(visit({key, key.substr(1, kSubjectBytes), number}));
    return true;
  };
  return view.scan(kRequestScope, {start}, each);
}

Status decide_objections(const DomainRequest& operation, const StoredRequest& request,
                         const std::string& principal, const commit::DomainView& view,
                         EntryBuffer& entries) {
  if (operation.operation == "merge") return decide_objections_at_merge(operation, view, entries);
  if (operation.operation == "withdraw") {
    std::string key = objection_key(request.number, Objection::kRejected, principal);
    BRAID_ASSIGN(const auto stored, entries.get(key));
    if (stored) entries.remove(std::move(key));
    return Unit{};
  }
  const std::optional<Objection> objection = objection_made_by(operation, request, principal);
  if (!objection) return Unit{};
  BRAID_ASSIGN(const std::uint64_t count, objection_count(view));
  entries.put(std::string(kObjectionCountKey), encode_request_number(count + 1));
  entries.put(objection_key(request.number, *objection, principal), {});
  const std::string_view subjects = bytes_argument(operation, kSubjectsArgument);
  for (std::size_t at = 0; at + kSubjectBytes <= subjects.size(); at += kSubjectBytes) {
    std::string key = std::string("v").append(subjects.substr(at, kSubjectBytes));
    base::put_big_endian(key, request.number);
    entries.put(std::move(key), encode_request_number(request.number));
  }
  return Unit{};
}

}  // namespace braid::domain
