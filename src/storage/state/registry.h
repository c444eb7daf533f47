// SPDX-License-Identifier: Apache-2.0
// The registry: every number that is stored in a log record or begins a state key, in one place.
// To add one, append a line here; docs/architecture.md names the other places. A new domain needs
// none. A number is never reused and never changes its meaning.
//
// Invariants
//   S9   One number, one meaning: numbers and names are unique within their list, and
//        docs/formats/state.md lists exactly these.
// Threads: constants.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace braid::state {

/// The format of state keys and values; part of the stamp that a state directory carries.
/// 2: edges of delta rows of all types, by both ends. 3: folds. 4: idempotency keys of branches,
/// and never without rows of files that were gone when it was made. 5: intents. 6: the sum of
/// positions. 7: secondary index entries. 8: the index of outbox events.
inline constexpr std::uint32_t kStateFormat = 8;

// X(number, name, since format version, what it is).
#define BRAID_RECORD_TYPES(X)                                                                  \
  X(1, graph_created, 1, "the first record: identity of the graph and its first schema")       \
  X(2, commit, 1, "a content commit: rows, receipt, event and lineage")                        \
  X(3, receipt_only, 1, "a keyed mutation that matched nothing: a receipt without a commit")   \
  X(4, branch_changed, 1, "a branch was created or deleted: a position without a version")     \
  X(5, checkpoint, 1, "a verified copy of the state at a position")                            \
  X(6, staged_commit, 1, "a content commit whose rows are in fragments that it pins")          \
  X(7, fold, 3, "rows of tables were put into fragments: a position without a version")        \
  X(8, floor_raised, 3, "history that nobody may read any more: a position without a version") \
  X(9, intent_armed, 5, "a staged write begins: its key is reserved, its files may come")      \
  X(10, intent_confirmed, 5, "all files of a staged write are there, and what it is to be")    \
  X(11, intent_moved, 5, "a staged write was taken over, is rolled back, or was")              \
  X(12, transaction, 6, "domain operations, a merge or a schema change, with any rows")        \
  X(13, truncation, 8, "archive files replace the log up to a position")                       \
  X(14, erasure, 8, "rows or an actor's name were removed from all earlier history")           \
  X(15, marks, 8, "marks of earlier commits: a position without a version")

#define BRAID_SECTION_TAGS(X)                                                            \
  X(1, batch, 1, "the MutationBatch v2 as MessagePack")                                  \
  X(2, changes, 1, "the change set: delta rows")                                         \
  X(3, bound, 1, "what the committer assigned: version, sequence, parents, times, hash") \
  X(4, receipt, 1, "the stored result that the client was given")                        \
  X(5, outbox, 1, "events with their sequence numbers")                                  \
  X(6, schema, 1, "an encoded catalog")                                                  \
  X(7, pins, 1, "the fragments that a staged commit publishes")                          \
  X(8, folds, 3, "the fragments that stand for all rows of a table up to a position")    \
  X(9, floors, 3, "before which fold nobody reads a table")                              \
  X(10, branch, 3, "a branch that was created, or as it was when it was deleted")        \
  X(11, intent, 5, "which step a staged write took, and why")                            \
  X(12, prepared, 5, "what the committer needs to decide about a confirmed write")       \
  X(13, checkpoint, 5, "which state was copied, and the digest of the copy's files")     \
  X(14, transaction, 6, "the commit id and time of a transaction")                       \
  X(15, domain, 6, "the effects of a transaction on one domain")                         \
  X(16, merge, 6, "the commit that a merge brings in, and its base")                     \
  X(17, moved_edges, 6, "the earlier endpoints of edges that were given others")         \
  X(18, archive, 8, "the files of the archive, with their digests")                      \
  X(20, erasure, 8, "what an erasure removed, and the digest of the replacements")       \
  X(21, returned, 8, "the rows that a write returned, for a retry")                      \
  X(22, joined, 8, "the earlier ids of rows that were given others")                     \
  X(23, marks, 8, "what a commit did that its rows cannot show, and its ancestry")

#define BRAID_KEY_FAMILIES(X)                                                  \
  X('a', recovery, 5, "staged writes that were recovered, by operation")       \
  X('b', branch, 1, "branch incarnation to its record")                        \
  X('c', commit, 1, "commit id to log position")                               \
  X('d', domain_entry, 6, "entries of domains, every version")                 \
  X('e', event, 8, "a sparse index from outbox sequence to log position")      \
  X('f', fold, 3, "folds by table, branch and position")                       \
  X('g', domain_head, 6, "the last commit and outbox sequence of each domain") \
  X('h', scope_head, 6, "the version and fence of each scope of a domain")     \
  X('i', idempotency, 1, "prefix of the batch id digest to log position")      \
  X('k', catalog, 6, "the records that changed a schema, by position")         \
  X('m', meta, 1, "stamp and applied position of the state itself")            \
  X('n', in_adjacency, 1, "edges by destination, every version")               \
  X('o', out_adjacency, 1, "edges by source, every version")                   \
  X('p', pin, 1, "fragments by table, branch and position")                    \
  X('r', row, 1, "rows by id, every version")                                  \
  X('s', intent, 5, "staged writes under way, by operation")                   \
  X('t', mark, 8, "marks by row, and the ancestry index")                      \
  X('u', unique, 1, "values of unique constraints, every version")             \
  X('x', index, 7, "indexed values of rows in the log, every version")         \
  X('y', erasure, 8, "the last erasure of rows that the state reflects")

#define BRAID_REGISTRY_ENUM(number, name, since, text) name = number,
/// What a log record is.
enum class RecordType : std::uint16_t { BRAID_RECORD_TYPES(BRAID_REGISTRY_ENUM) };
/// What a section of a log record holds.
enum class SectionTag : std::uint16_t { BRAID_SECTION_TAGS(BRAID_REGISTRY_ENUM) };
/// The first byte of a state key.
enum class KeyFamily : char { BRAID_KEY_FAMILIES(BRAID_REGISTRY_ENUM) };
#undef BRAID_REGISTRY_ENUM

/// The number under which a log record stores the type or tag.
constexpr std::uint16_t number_of(RecordType type) { return static_cast<std::uint16_t>(type); }
constexpr std::uint16_t number_of(SectionTag tag) { return static_cast<std::uint16_t>(tag); }

// A duplicate number is a duplicate case label, and does not compile (S9).
#define BRAID_REGISTRY_NAME(number, name, since, text) \
  case number: return #name;
#define BRAID_REGISTRY_SINCE(number, name, since, text) \
  case number: return since;
/// The stable name, e.g. "schema"; empty for a number that nothing has.
constexpr std::string_view section_tag_name(std::uint16_t number) {
  switch (number) { BRAID_SECTION_TAGS(BRAID_REGISTRY_NAME) }
  return {};
}
/// The format version that introduced it; 0 for a number that nothing has.
constexpr std::uint32_t record_type_since(std::uint16_t number) {
  switch (number) { BRAID_RECORD_TYPES(BRAID_REGISTRY_SINCE) }
  return 0;
}
constexpr std::uint32_t section_tag_since(std::uint16_t number) {
  switch (number) { BRAID_SECTION_TAGS(BRAID_REGISTRY_SINCE) }
  return 0;
}
constexpr std::uint32_t key_family_since(char first_byte) {
  switch (first_byte) { BRAID_KEY_FAMILIES(BRAID_REGISTRY_SINCE) }
  return 0;
}
#undef BRAID_REGISTRY_NAME
#undef BRAID_REGISTRY_SINCE

/// The type, tag or family with this number, or nullopt.
constexpr std::optional<RecordType> record_type_of(std::uint16_t number) {
  if (record_type_since(number) == 0) return std::nullopt;
  return static_cast<RecordType>(number);
}
constexpr std::optional<SectionTag> section_tag_of(std::uint16_t number) {
  if (section_tag_since(number) == 0) return std::nullopt;
  return static_cast<SectionTag>(number);
}
constexpr std::optional<KeyFamily> key_family_of(char first_byte) {
  if (key_family_since(first_byte) == 0) return std::nullopt;
  return static_cast<KeyFamily>(first_byte);
}

}  // namespace braid::state
