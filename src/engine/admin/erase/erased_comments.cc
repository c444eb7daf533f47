// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/erased_comments.h"

#include <string_view>
#include <tuple>
#include <utility>

#include "base/util/coding.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "txn/commit/effect_secret.h"
#include "txn/domain/review/review_records.h"

namespace braid::engine {
namespace {

/// The beginning of every domain::comment_key().
constexpr std::string_view kCommentKeyPrefix = "c";

std::string comment_entry_prefix() {
  return state::domain_entry_prefix(review::kDomain, domain::kRequestScope, kCommentKeyPrefix);
}

Result<std::string> as_deleted_comment(std::string_view stored) {
  BRAID_ASSIGN(review::Comment comment, domain::decode_comment(stored));
  comment.text.clear();
  comment.row.reset();
  comment.is_deleted = true;
  return domain::encode_comment(comment);
}

using CommentEditor = std::function<Status(std::string_view key, std::string& stored)>;

/// The effects hold their entries as domain::EntryBuffer encodes them.
Status edit_logged_comments(commit::DomainSection& section, const CommentEditor& edit) {
  for (commit::DomainEffect& operation : section.operations) {
    auto& effect = operation.effect;
    if (operation.scope != domain::kRequestScope || !effect || effect->names.empty()) continue;
    const Blob* const entries = effect->values.back().as<Blob>();
    if (effect->names.back() != commit::kSecretField || entries == nullptr)
      return Error(ErrorCode::corrupt, "a domain effect has no entries");
    base::ByteReader reader(entries->bytes);
    base::ByteWriter writer;
    while (reader.remaining() > 0) {
      const std::string_view key = reader.bytes();
      const std::uint64_t size = reader.varint();
      std::string stored(reader.raw(size == 0 ? 0 : size - 1));
      if (size > 0 && key.starts_with(kCommentKeyPrefix)) BRAID_TRY(edit(key, stored));
      writer.bytes(key);
      writer.varint(size == 0 ? 0 : stored.size() + 1);
      writer.raw(stored);
    }
    BRAID_TRY(reader.finish("the entries of a domain effect"));
    effect->values.back() = Blob{std::move(writer).take()};
  }
  return Unit{};
}

Status visit_retained_comments(const history::Store& store, const manifest::Root& root,
                               const CommentEditor& visit) {
  bool has_deleted = false;
  const auto visit_entry = [&](std::string_view key, std::string_view value) -> Status {
    if (value.size() < 2) return Unit{};
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    std::string stored(value.substr(1));
    BRAID_ASSIGN(const review::Comment comment, domain::decode_comment(stored));
    has_deleted = has_deleted || comment.is_deleted;
    return visit(entry.key, stored);
  };
  BRAID_TRY(visit_state(*root.state, comment_entry_prefix(), visit_entry));
  if (!has_deleted) return Unit{};  // the log has no other version
  return store.log.read(store.log.first(), root.position, [&](const log::Record& record) -> Status {
    for (const log::Section& each : record.sections) {
      if (each.tag != state::number_of(state::SectionTag::domain) || each.body.empty()) continue;
      BRAID_ASSIGN(commit::DomainSection section, commit::decode_domain_section(each.body));
      if (section.domain == review::kDomain) BRAID_TRY(edit_logged_comments(section, visit));
    }
    return Unit{};
  });
}

}  // namespace

Result<ErasedComments> ErasedComments::find(const history::Store& store, const manifest::Root& root,
                                            const ErasedEntity& entity,
                                            std::span<const NamedRow> names) {
  // Every name that an affected table has had; none for a schemaless one.
  std::set<std::tuple<TableId, bool, std::string>> tables;
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
      if (entity.rows.contains(type->id))
        tables.emplace(type->id, type.is_edge, type->is_schemaless ? "" : type->name);
    }
  }
  // A comment keeps a key as it was written if no row had that key at the time.
  std::set<std::tuple<std::string_view, bool, std::string_view>> written_keys;
  for (const NamedRow& name : names) {
    if (name.is_key) written_keys.emplace(name.written.type, name.written.is_edge, name.written.id);
  }
  ErasedComments found;
  const auto search = [&](std::string_view key, const std::string& stored) -> Status {
    BRAID_ASSIGN(const review::Comment comment, domain::decode_comment(stored));
    if (!comment.row) return Unit{};
    const RowName& row = *comment.row;
    if (written_keys.contains({row.type, row.is_edge, row.id})) found.keys_.emplace(key);
    for (const auto& [id, is_edge, name] : tables) {
      if (is_edge != row.is_edge || (!name.empty() && !row.type.empty() && name != row.type))
        continue;
      // The row itself may be gone already.
      if (!entity.has(id, row.id) && !entity.is_named(id, row.id)) continue;
      found.keys_.emplace(key);
      found.mentioned_.emplace(id, row.id);
    }
    return Unit{};
  };
  BRAID_TRY(visit_retained_comments(store, root, search));
  return found;
}

Status ErasedComments::redact(commit::DomainSection& section) const {
  return edit_logged_comments(section, [this](std::string_view key, std::string& stored) -> Status {
    if (!keys_.contains(key)) return Unit{};
    BRAID_ASSIGN(stored, as_deleted_comment(stored));
    return Unit{};
  });
}

Status ErasedComments::append_writes(const state::State& state,
                                     std::vector<state::StateWrite>& writes) const {
  if (empty()) return Unit{};
  std::string last_key;  // the newest version of an entry comes first
  const auto replace = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    if (!keys_.contains(entry.key)) return Unit{};
    if (std::exchange(last_key, entry.key) == entry.key) {
      writes.push_back({std::string(key), std::nullopt});
    } else if (value.size() > 1) {
      BRAID_ASSIGN(const std::string deleted, as_deleted_comment(value.substr(1)));
      commit::DomainWrites(review::kDomain, entry.position, writes)
          .put(entry.scope, entry.key, deleted);
    }
    return Unit{};
  };
  return visit_state(state, comment_entry_prefix(), replace);
}

}  // namespace braid::engine
