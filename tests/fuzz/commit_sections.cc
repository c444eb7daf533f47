// SPDX-License-Identifier: Apache-2.0
// Any bytes as a section of a commit's record or as a branch record: refused, or decoded and
// encoded again to the same bytes (T3). A batch may be spelled in several ways (MessagePack): it
// decodes to the same batch again (B1). The first byte chooses the decoder.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "braid/schemaless.h"
#include "storage/manifest/branch.h"
#include "storage/manifest/commit_meta.h"
#include "storage/manifest/intent.h"
#include "storage/schema/catalog.h"
#include "storage/state/keys.h"
#include "storage/table/change_set.h"
#include "storage/table/commit_footprint.h"
#include "storage/table/effects.h"
#include "storage/table/erased_rows.h"
#include "storage/table/marks.h"
#include "txn/commit/batch.h"
#include "txn/commit/checkpoint.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/outbox.h"
#include "txn/commit/receipt.h"
#include "txn/commit/record.h"
#include "txn/commit/revision_change.h"
#include "txn/history/last_versions.h"
#include "txn/load/refresh_history.h"
#include "txn/load/suppliers.h"

namespace braid {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

const schema::Schema& small_schema() {
  static const schema::Catalog catalog = *schema::make_catalog(R"(
node Person { name: String @key
  age: I32?
  score: F64?
  tags: [String]?
  place: Vector(2)?
  mood: enum(good, bad)? }
edge Knows: Person -> Person @card(0..3) { since: Date? }
)");
  return catalog.schema();
}

const schema::Schema& schemaless_schema() {
  static const schema::Catalog catalog = *schema::make_catalog(kSchemaless);
  return catalog.schema();
}

void check_batch(std::string_view bytes) {
  const auto batch = commit::decode_batch(bytes);
  if (!batch) return;
  const auto again = commit::decode_batch(encode(*batch));
  require(again.ok() && *again == *batch);
  static_cast<void>(validate(*batch, GraphId{}));
}

void check_change_set(std::string_view bytes, const schema::Schema& schema) {
  const auto changes = table::decode_change_set(bytes, schema);
  if (!changes || table::layout_of(bytes).has_erased_rows) return;
  const table::EncodedChangeSet encoded = table::encode(*changes, schema);
  require(encoded.bytes == bytes);
  for (std::size_t t = 0; t < changes->tables.size(); ++t) {
    const table::TableChanges& rows = changes->tables[t];
    const schema::RecordType& type = *table::type_of(schema, rows.table);
    const bool is_edge = table::edge_type_of(schema, rows.table) != nullptr;
    for (std::size_t r = 0; r < rows.rows.size(); ++r) {
      require(table::decode_row_at(bytes, encoded.places[t][r], type, is_edge).ok());
    }
  }
  std::vector<state::StateWrite> writes;
  table::append_effects(*changes, encoded, schema, {BranchIncarnation{1}, Position{1}}, writes);
  require(writes.size() >= changes->row_count());
}

void check_transaction_section(std::uint8_t pick, std::string_view bytes) {
  switch (pick) {
    case 14: {
      const auto header = commit::decode_transaction_header(bytes);
      return require(!header || encode(*header) == bytes);
    }
    case 15: {
      const auto section = commit::decode_domain_section(bytes);
      return require(!section || encode(*section) == bytes);
    }
    case 16: {
      const auto source = commit::decode_merge_source(bytes);
      return require(!source || encode(*source) == bytes);
    }
    case 17: {
      const auto marks = table::decode_marks(bytes);
      require(!marks || encode(*marks) == bytes);
      const auto entry = table::mark_version_prefix({1}, {1}, table::MarkKind::kReplayed, 1);
      if (const auto read = table::marks_of_entry(entry + state::version_suffix({1}), bytes))
        require(table::replays_in(read->front().detail).size() <= bytes.size());
      if (const auto footprint = table::decode_footprint(bytes))
        require(*table::decode_footprint(encode(*footprint)) == *footprint);
      if (const auto finding = table::Finding::decode(bytes))
        require(table::Finding::decode(finding->encode()).ok());
      if (const auto last = history::LastVersion::decode(bytes))
        require(history::LastVersion::decode(last->encode())->changed == last->changed);
      if (const auto inputs = write::Suppliers::decode(bytes))
        require(*write::Suppliers::decode(inputs->encode()) == *inputs);
      if (const auto ids = write::decode_supplier_ids(bytes))
        require(write::encode_supplier_ids(*ids) == bytes);
      for (const std::string prefix : {"inputs=", "sources="}) {
        for (const std::string& text : {base::hex(bytes), std::string(bytes)}) {
          if (const auto traced = write::LoadTrace::decode(prefix + text))
            require(traced->inputs.size() <= bytes.size());
        }
      }
      if (const auto version = merge::SourceVersion::decode(bytes))
        require(merge::SourceVersion::decode(version->encode())->commit == version->commit);
      const auto joined = commit::decode_joined_rows(bytes);
      require(!joined || encode(*joined) == bytes);
      const auto edges = commit::decode_moved_edges(bytes);
      return require(!edges || encode(*edges) == bytes);
    }
    default: return;
  }
}

void check_one(std::uint8_t pick, std::string_view bytes) {
  switch (pick) {
    case 0: return check_batch(bytes);
    case 1: return check_change_set(bytes, small_schema());
    case 2: {
      const auto meta = manifest::decode_commit_meta(bytes);
      return require(!meta || encode(*meta) == bytes);
    }
    case 3: {
      const auto receipt = commit::decode_receipt(bytes);
      return require(!receipt || encode(*receipt) == bytes);
    }
    case 4: {
      const auto events = commit::decode_outbox(bytes);
      return require(!events || encode(*events) == bytes);
    }
    case 5: {
      const auto stored = manifest::decode_branch(bytes);
      return require(!stored || encode(stored->branch, stored->counters) == bytes);
    }
    case 6: {
      const auto place = table::decode_row_value(bytes);
      return require(!place || table::row_value(*place) == bytes);
    }
    case 7: {
      const auto live = table::decode_adjacency_value(bytes);
      return require(!live || table::adjacency_value(*live) == bytes);
    }
    case 8: {
      const auto change = commit::decode_branch_change(bytes);
      return require(!change || encode(*change) == bytes);
    }
    case 9: {
      const auto step = commit::decode_intent_step(bytes);
      return require(!step || encode(*step) == bytes);
    }
    case 10: {
      const auto confirmed = commit::decode_confirmed(bytes);
      return require(!confirmed || encode(*confirmed) == bytes);
    }
    case 11: {
      const auto intent = manifest::decode_intent({}, bytes);
      return require(!intent || encode(*intent) == bytes);
    }
    case 12: {
      const auto recovery = manifest::decode_recovery({}, bytes);
      return require(!recovery || encode(*recovery) == bytes);
    }
    case 13: {
      const auto checkpoint = commit::decode_checkpoint(bytes);
      return require(!checkpoint || encode(*checkpoint) == bytes);
    }
    case 18: return check_change_set(bytes, schemaless_schema());
    default: return check_transaction_section(pick, bytes);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  check_one(data[0], {reinterpret_cast<const char*>(data + 1), size - 1});
  return 0;
}

}  // namespace braid
