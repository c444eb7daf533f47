// SPDX-License-Identifier: Apache-2.0
// Graph::audit_head and Graph::prove: what others can check without this graph, and without us
// (docs/formats/proof.md).
#include "txn/maintenance/verify/proof.h"

#include "base/value/value_text.h"
#include "storage/log/audit_tree.h"
#include "storage/state/registry.h"
#include "txn/history/history.h"

namespace braid::verify {
namespace {

constexpr std::uint64_t kProofFormat = 1;

void add(Value::Object& object, std::string name, Value value) {
  object.names.push_back(std::move(name));
  object.values.push_back(std::move(value));
}

Value hex_list(const std::vector<base::Digest>& digests) {
  Value::List out;
  for (const base::Digest& digest : digests) out.emplace_back(base::hex_of(digest));
  return out;
}

/// Who, when and what are told; rows are not: of the other sections there are digests only.
bool is_told(const log::Section& section) {
  return section.tag == state::number_of(state::SectionTag::batch) ||
         section.tag == state::number_of(state::SectionTag::bound) ||
         section.tag == state::number_of(state::SectionTag::transaction);
}

Value section_value(const log::Section& section) {
  Value::Object out;
  add(out, "tag", std::uint64_t{section.tag});
  if (is_told(section)) {
    add(out, "salt", base::hex_of(section.salt));
    add(out, "body", base::hex(section.body));
  } else {
    add(out, "size", std::uint64_t{section.size_bytes});
    add(out, "digest", base::hex_of(section.digest));
  }
  return out;
}

/// The position that is asked for, or the last one.
Result<Position> end_of(const manifest::Root& root, Position up_to) {
  if (up_to == Position{}) return root.position;
  if (up_to <= root.position) return up_to;
  return Error(ErrorCode::not_found, "the log does not go so far")
      .with("position", up_to.value)
      .with("last", root.position.value);
}

/// What each proof begins with.
Value::Object begin_proof(std::string kind, const history::Store& store, Position end,
                          const base::Digest& whole) {
  Value::Object proof;
  add(proof, "proof", std::move(kind));
  add(proof, "format", kProofFormat);
  add(proof, "graph", store.graph.to_string());
  add(proof, "head_position", end.value);
  add(proof, "head", base::hex_of(log::audit_head(store.graph, end, whole)));
  return proof;
}

std::string text_of(Value::Object proof) {
  std::string text;
  columnar::append_json(text, Value(std::move(proof)));
  return text;
}

}  // namespace

Result<AuditHead> audit_head(const history::Store& store, const manifest::Root& root,
                             Position up_to) {
  BRAID_ASSIGN(const Position end, end_of(root, up_to));
  BRAID_ASSIGN(const auto roots, log::roots_of(store.log, {{0, end.value}}));
  return AuditHead{end, base::hex_of(log::audit_head(store.graph, end, roots.front()))};
}

Result<std::string> prove(const history::Store& store, const manifest::Root& root,
                          std::string_view commit, Position up_to) {
  BRAID_ASSIGN(const CommitId id, history::commit_id_of(store, root, commit));
  BRAID_ASSIGN(const history::ReadCommit read, history::find_commit(store, root, id));
  BRAID_ASSIGN(const Position end, end_of(root, up_to));
  const log::Record& record = read.record;
  if (record.position > end) {
    return Error(ErrorCode::bad_request, "the commit is younger than the head that is to prove it")
        .with("position", record.position.value)
        .with("head", end.value);
  }
  std::vector<log::LeafRange> ranges = log::ranges_beside(record.position.value - 1, end.value);
  ranges.push_back({0, end.value});
  BRAID_ASSIGN(std::vector<base::Digest> path, log::roots_of(store.log, ranges));
  const base::Digest whole = path.back();
  path.pop_back();

  Value::List sections;
  for (const log::Section& section : record.sections) sections.push_back(section_value(section));
  const std::string& principal = read.commit.batch.context.principal;
  const std::optional<std::string> actor = history::signer_of(store, principal);
  Value::Object proof = begin_proof("commit", store, end, whole);
  add(proof, "position", record.position.value);
  add(proof, "type", std::uint64_t{record.type});
  add(proof, "previous_hash", base::hex_of(record.previous_hash));
  add(proof, "sections", std::move(sections));
  add(proof, "path", hex_list(path));
  add(proof, "actor", actor ? Value(*actor) : Value());
  return text_of(std::move(proof));
}

Result<std::string> prove_continuation(const history::Store& store, const manifest::Root& root,
                                       Position since, Position up_to) {
  BRAID_ASSIGN(const Position end, end_of(root, up_to));
  if (since == Position{} || since > end) {
    return Error(ErrorCode::bad_request, "the earlier head has a position up to that of the later")
        .with("position", since.value)
        .with("head", end.value);
  }
  std::vector<log::LeafRange> ranges = log::ranges_around(since.value, end.value);
  ranges.push_back({0, since.value});
  ranges.push_back({0, end.value});
  BRAID_ASSIGN(std::vector<base::Digest> path, log::roots_of(store.log, ranges));
  const base::Digest whole = path.back();
  path.pop_back();
  const base::Digest earlier = path.back();
  path.pop_back();

  Value::Object proof = begin_proof("continuation", store, end, whole);
  add(proof, "earlier_position", since.value);
  add(proof, "earlier_head", base::hex_of(log::audit_head(store.graph, since, earlier)));
  add(proof, "path", hex_list(path));
  return text_of(std::move(proof));
}

}  // namespace braid::verify
