// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merge_session.h"

#include <algorithm>
#include <utility>

#include "base/util/references.h"
#include "base/value/document.h"
#include "base/value/fields.h"
#include "txn/commit/conditions.h"
#include "txn/domain/merge/merge_domain.h"
#include "txn/write/write_operation.h"

namespace braid::merge {
namespace {

using Choice = ConflictResolution::Choice;

constexpr std::string_view kActorUndoPrefix = "revert actor ";
constexpr std::string_view kPurposeUndoPrefix = "revert purpose ";
constexpr std::string_view kRefreshPrefix = "refresh ";

ReplayKind replay_kind_of(std::string_view text) {
  if (text.starts_with(kActorUndoPrefix))
    return {Undo::Kind::kActor, std::string(text.substr(kActorUndoPrefix.size()))};
  if (text.starts_with(kPurposeUndoPrefix))
    return {Undo::Kind::kPurpose, std::string(text.substr(kPurposeUndoPrefix.size()))};
  if (text.starts_with(kRefreshPrefix))
    return {.refreshed = std::string(text.substr(kRefreshPrefix.size()))};
  if (text == "cherry-pick") return {};
  return {text == "revert" ? Undo::Kind::kCommit : Undo::Kind::kVersion};
}

bool has_tag(const Value& value) {
  const auto* const list = value.as<Value::List>();
  return list == nullptr ? value.tag() != Value::Tag::kNone : std::ranges::any_of(*list, has_tag);
}

/// A list of the one value, or a Blob with its encoded document. Fields keep no temporal tags and
/// nest less deeply than documents.
Value stored_resolution(const history::CommitView& target, const Value& value) {
  Value plain = Value::List{value};
  if (!target.image.schema().is_schemaless() && !has_tag(value) &&
      columnar::check_fields({{""}, {plain}}))
    return plain;
  const Result<Value> document = columnar::canonical_document(value);
  if (!document) return plain;
  return Blob{columnar::encode_document(*document)};
}

// A resolution is stored under its conflict's id as "ours", "theirs", "both", or
// stored_resolution().
Value::Object session_fields(const history::CommitView& target, const MergeSession& session) {
  Value::Object fields =
      columnar::make_fields({{"source", session.source}, {"delete_source", session.delete_source}});
  if (session.replay) columnar::append_field(fields, "replay", session.replay->text());
  for (const auto& [id, resolution] : session.resolutions) {
    fields.names.push_back(id);
    if (resolution.choice == Choice::kValue) {
      fields.values.push_back(stored_resolution(target, resolution.value));
    } else if (resolution.choice == Choice::kBoth) {
      fields.values.emplace_back("both");
    } else {
      fields.values.emplace_back(resolution.choice == Choice::kOurs ? "ours" : "theirs");
    }
  }
  return fields;
}

}  // namespace

std::string ReplayKind::text() const {
  if (refreshed) return std::string(kRefreshPrefix) + *refreshed;
  if (!undo) return "cherry-pick";
  if (*undo == Undo::Kind::kActor) return std::string(kActorUndoPrefix) + principal;
  if (*undo == Undo::Kind::kPurpose) return std::string(kPurposeUndoPrefix) + principal;
  return *undo == Undo::Kind::kCommit ? "revert" : "revert to";
}

Result<std::optional<MergeSession>> find_session(const history::CommitView& target) {
  BRAID_ASSIGN(
      const Value::Object fields,
      domain::merge_state(target.root->view(), target.root->position, target.branch.incarnation));
  const std::string* const source = columnar::find_field_as<std::string>(fields, "source");
  const bool* const delete_source = columnar::find_field_as<bool>(fields, "delete_source");
  if (source == nullptr || delete_source == nullptr) return std::optional<MergeSession>();
  MergeSession session{*source, *delete_source};
  if (const auto* const replay = columnar::find_field_as<std::string>(fields, "replay"))
    session.replay = replay_kind_of(*replay);
  for (std::size_t i = 0; i < fields.names.size(); ++i) {
    const std::string& id = fields.names[i];
    const Value& stored = fields.values[i];
    if (id == "source" || id == "delete_source" || id == "replay") continue;
    const auto* const list = stored.as<Value::List>();
    if (list != nullptr && list->size() == 1) {
      session.resolutions[id] = {id, Choice::kValue, list->front()};
    } else if (const Blob* const encoded = stored.as<Blob>()) {
      BRAID_ASSIGN(Value document, columnar::decode_document(encoded->bytes));
      session.resolutions[id] = {id, Choice::kValue, std::move(document)};
    } else if (stored == Value("both")) {
      session.resolutions[id] = {id, Choice::kBoth};
    } else {
      session.resolutions[id] = {id, stored == Value("theirs") ? Choice::kTheirs : Choice::kOurs};
    }
  }
  return std::optional(std::move(session));
}

DomainRequest store_session(const history::CommitView& target, const MergeSession& session) {
  return domain::set_merge_state(target.branch.incarnation, session_fields(target, session));
}

DomainRequest remove_session(const history::CommitView& target, const MergeSession& session) {
  Value::Object fields = session_fields(target, session);
  for (Value& value : fields.values) value = Value();
  return domain::set_merge_state(target.branch.incarnation, std::move(fields));
}

/// Commits a change to the session. It is idempotent, so it takes no key of the caller.
Status write_session(const write::Gateway& gateway, const history::CommitView& target,
                     const DomainRequest& operation, const WriteOptions& options) {
  WriteOptions native;
  native.actor = options.actor;
  native.purpose = options.purpose;
  native.fence = options.fence;
  native.caller = options.caller;
  BRAID_ASSIGN(const commit::MutationBatch batch,
               gateway.make_batch(gateway.method(), target.branch, native));
  BRAID_TRY(commit::check_fence(batch, target.branch));
  BRAID_TRY(write::commit_operations(gateway, {&operation, 1}, native));
  return Unit{};
}

Error other_is_pending(const MergeSession& pending, const WriteOptions& options) {
  const std::string kind = pending.replay ? pending.replay->text() : "";
  const std::string what = kind.substr(0, kind.find(' '));
  return Error(ErrorCode::already_exists,
               pending.replay ? "a manual " + what + " is pending on this branch"
                              : "a manual merge of another source is pending on this branch")
      .with("branch", options.branch)
      .with("source", pending.source)
      .with("remedy", pending.replay ? "finish it, or <@branch abort|abort it>"_refs
                                     : "finish that merge, or <@branch abort|abort it>"_refs);
}

}  // namespace braid::merge
