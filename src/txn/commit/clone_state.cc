// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/clone_state.h"

#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/domain_entries.h"

namespace braid::commit {
namespace {

constexpr const char* kOriginScope = "origin";
constexpr const char* kStateEntry = "state";
constexpr std::string_view kAuthorMark = ";author=";
constexpr std::uint8_t kCloneStateVersion = 1;

CommitId read_commit_id(base::ByteReader& in) {
  return CommitId{Ulid{in.array<decltype(Ulid::bytes)>()}};
}

Result<CloneState> decode_clone_state(std::string_view bytes) {
  base::ByteReader in(bytes);
  if (in.u8() != kCloneStateVersion) in.fail();
  CloneState state;
  for (std::string* const text : {&state.origin, &state.branch, &state.name, &state.rules})
    *text = in.bytes();
  if (const CommitId base = read_commit_id(in); !base.ulid.is_zero()) state.base = base;
  state.shared = read_commit_id(in);
  state.merged = read_commit_id(in);
  state.sent.value = in.varint();
  state.overruled.value = in.varint();
  state.erased_at.value = in.varint();
  state.must_expire = in.u8() != 0;
  state.is_pinned = in.u8() != 0;
  state.pulled_ms = static_cast<std::int64_t>(in.u64());
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const CommitId own = read_commit_id(in);
    state.picked[own] = read_commit_id(in);
  }
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const std::uint64_t id = in.varint();
    state.first_names[id] = in.bytes();
  }
  if (in.remaining() > 0) state.sources = in.bytes();
  BRAID_TRY(in.finish("the state of a clone"));
  return state;
}

}  // namespace

DomainRequest store_clone_state(const CloneState& state) {
  base::ByteWriter out;
  out.u8(kCloneStateVersion);
  for (const std::string* const text : {&state.origin, &state.branch, &state.name, &state.rules})
    out.bytes(*text);
  for (const CommitId& id : {state.base.value_or(CommitId{}), state.shared, state.merged})
    out.array(id.ulid.bytes);
  out.varint(state.sent.value);
  out.varint(state.overruled.value);
  out.varint(state.erased_at.value);
  out.u8(state.must_expire ? 1 : 0);
  out.u8(state.is_pinned ? 1 : 0);
  out.u64(static_cast<std::uint64_t>(state.pulled_ms));
  out.varint(state.picked.size());
  for (const auto& [own, in_origin] : state.picked) {
    out.array(own.ulid.bytes);
    out.array(in_origin.ulid.bytes);
  }
  out.varint(state.first_names.size());
  for (const auto& [id, name] : state.first_names) {
    out.varint(id);
    out.bytes(name);
  }
  if (!state.sources.empty()) out.bytes(state.sources);
  return {kCloneDomain, "set", kOriginScope,
          columnar::make_fields({{kStateEntry, Blob{std::move(out).take()}}})};
}

Result<std::optional<CloneState>> read_clone_state(const manifest::Root& root) {
  if (root.branches.role() == manifest::Role::kPlain) return std::optional<CloneState>();
  BRAID_ASSIGN(const auto entry,
               DomainView(root.view(), kCloneDomain, root.position).get(kOriginScope, kStateEntry));
  if (!entry) return std::optional<CloneState>();
  base::ByteReader reader(*entry);
  const Value::Object fields = columnar::read_fields(reader);
  const Blob* const stored = columnar::find_field_as<Blob>(fields, "");
  BRAID_ASSIGN(CloneState state, decode_clone_state(stored != nullptr ? stored->bytes : ""));
  return std::optional(std::move(state));
}

Result<std::shared_ptr<const manifest::Catalogs::Names>> first_names_of(
    const manifest::Root& root) {
  const auto& own = root.catalogs->first_names();
  BRAID_ASSIGN(std::optional<CloneState> state, read_clone_state(root));
  if (!state || state->first_names.empty()) return own;
  if (own != nullptr) state->first_names.insert(own->begin(), own->end());
  return std::make_shared<const manifest::Catalogs::Names>(std::move(state->first_names));
}

Error refusal_of_clone(const manifest::Root& root, std::string_view what) {
  const auto state = read_clone_state(root);
  const Error error =
      root.branches.role() == manifest::Role::kReplica
          ? Error(ErrorCode::read_only, "the graph is a replica, which only a pull changes")
          : Error(ErrorCode::unsupported, fmt::format("a clone cannot {}", what));
  return error.with("origin", state && *state ? (*state)->origin : "")
      .with("remedy", "do this in the origin, and then pull");
}

std::string_view creation_surface(manifest::Role role) {
  if (role == manifest::Role::kClone) return "clone";
  return role == manifest::Role::kReplica ? "replica" : "init";
}

manifest::Role role_of_creation(const MutationBatch& batch) {
  for (const manifest::Role role : {manifest::Role::kClone, manifest::Role::kReplica}) {
    if (batch.operations.front().surface == creation_surface(role)) return role;
  }
  return manifest::Role::kPlain;
}

void set_claimed_author(MutationBatch& batch, std::string_view principal) {
  batch.context.request_id.append(kAuthorMark).append(principal);
}

std::string claimed_author(const MutationBatch& batch) {
  const std::string& id = batch.context.request_id;
  const std::size_t at = id.find(kAuthorMark);
  return at == std::string::npos ? "" : id.substr(at + kAuthorMark.size());
}

}  // namespace braid::commit
