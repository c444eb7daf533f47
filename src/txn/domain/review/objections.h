// SPDX-License-Identifier: Apache-2.0
// An *objection* is a decision against a merge request that outlasts the request. It is stored with
// the *subjects* that the request brought: commits, idle writes and purposes. The queue merges no
// request that brings one of them without an approval (docs/formats/review.md).
// Threads: as the arguments.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "txn/domain/entry_buffer.h"
#include "txn/domain/review/review_records.h"

namespace braid::domain {

/// The letters are stored.
enum class Objection : char {
  kRejected = 'r',
  /// Another actor than its author has closed the request.
  kClosed = 'c',
  /// The queue found that it touches the target's changes. This does not extend to purposes.
  kTouched = 't',
};
/// Request::queue_reason of a request that is referred because of it.
const char* reason_of(Objection objection);

/// The first byte of a subject. The letters are stored.
enum class SubjectKind : char { kCommit = 'c', kIdleWrite = 'i', kPurpose = 'p' };
inline constexpr std::size_t kSubjectBytes = 17;
/// `identity` is cut or padded to 16 bytes.
std::string subject_of(SubjectKind kind, std::string_view identity);

/// The arguments that an operation may have after its others.
/// Of `reject`, `close`, `refer` and `send_back`: the subjects of the objection, in one Blob.
inline constexpr const char* kSubjectsArgument = "subjects";
/// Of `merge`: objection_count() when a condition was found to pass.
inline constexpr const char* kObjectionsArgument = "objections";
/// Of `merge`: the keys of the ObjectedSubjects that it lifts, in one Blob.
inline constexpr const char* kLiftedArgument = "lifted";

/// How many objections have ever been made.
Result<std::uint64_t> objection_count(const commit::DomainView& view);
/// The first kind of objection to this request that has not been withdrawn.
Result<std::optional<Objection>> objection_to(const commit::DomainView& view, std::uint64_t number);

struct ObjectedSubject {
  std::string_view key;
  std::string_view subject;
  /// The request that brought it.
  std::uint64_t number = 0;
};
/// Visits the subjects that begin with `prefix`, also those of withdrawn objections.
Status visit_objected(const commit::DomainView& view, std::string_view prefix,
                      const std::function<Status(const ObjectedSubject&)>& visit);

/// Makes, withdraws or lifts what an operation of `principal` on the request implies. A merge fails
/// with `read_set_changed` if an objection has been made since its condition passed.
Status decide_objections(const DomainRequest& operation, const StoredRequest& request,
                         const std::string& principal, const commit::DomainView& view,
                         EntryBuffer& entries);

}  // namespace braid::domain
