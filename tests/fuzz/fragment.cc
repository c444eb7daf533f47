// SPDX-License-Identifier: Apache-2.0
// Any bytes as a fragment of nodes and as one of edges: refused, or looked up in, read and checked
// without an assertion and without leaving them. What check() finds good keeps T8 and T9.
// The bytes are also changes to fragments of schemaless tables, under corrected checksums.
#include "storage/table/fragment.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "braid/schemaless.h"
#include "storage/schema/catalog.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_members.h"
#include "storage/table/label_counts.h"
#include "support/nested_columns.h"

namespace braid::table {
namespace {

constexpr std::uint64_t kRowsMax = 512;

void require(bool condition) {
  if (!condition) std::abort();
}

const schema::Schema& small_schema() {
  static const schema::Catalog catalog = *schema::make_catalog(R"(
node Person { name: String @key
  age: I32? @unique
  tags: [String]?
  place: Vector(2)?
  mood: enum(good, bad)?
  yes: Bool? }
edge Knows: Person -> Person { since: Date? }
)");
  return catalog.schema();
}

void require_refusal(const Error& error) {
  require(error.code() == ErrorCode::corrupt || error.code() == ErrorCode::format_mismatch ||
          error.code() == ErrorCode::unsupported || error.code() == ErrorCode::resource_limit);
}

void look_up(const Fragment& fragment, std::string_view id, bool is_good) {
  const auto place = fragment.find(id);
  if (!place) return require_refusal(place.error());
  require(!is_good || place->has_value());
  if (!*place) return;
  const auto row = fragment.read(**place);
  if (!row) return require_refusal(row.error());
  require(!is_good || row->row.id == id);
  const auto stamp = fragment.stamp(**place);
  require(stamp.ok() && *stamp == row->stamp);
}

void read_edges(const Fragment& fragment) {
  const std::vector<std::uint32_t> ordinals = {0, 1, 2, 5, 100, UINT32_MAX};
  std::size_t seen = 0;
  const Status read =
      fragment.edges_at(ordinals, [&](FragmentPlace, const FragmentEdge& edge) -> Status {
        seen += edge.id.size() + edge.src.size() + edge.dst.size();
        return Unit{};
      });
  if (!read) require_refusal(read.error());
  for (std::size_t batch = 0; batch < fragment.batch_count() && batch < 4; ++batch) {
    const auto ends = fragment.ends(batch);
    if (!ends) return require_refusal(ends.error());
    for (std::size_t row = 0; row < ends->src->length() && row < kRowsMax; ++row) {
      seen += ends->src->bytes(row).size() + ends->dst->bytes(row).size();
    }
  }
}

void read_all(std::string_view bytes, const schema::RecordType& type, bool is_edge) {
  const std::shared_ptr<const void> nobody;
  const std::shared_ptr<const schema::RecordType> borrowed(nobody, &type);
  const auto opened = Fragment::open(bytes, nobody, borrowed, is_edge);
  if (!opened) return require_refusal(opened.error());
  const auto& fragment = *opened;
  const Status checked = fragment->check();
  if (!checked) require_refusal(checked.error());
  for (const std::string_view id : {"", "a", "b", "c", "zzz"}) look_up(*fragment, id, false);
  if (is_edge) read_edges(*fragment);
  FragmentCursor cursor(fragment);
  Status moved = cursor.seek("");
  std::string before;
  for (std::uint64_t row = 0; moved && cursor.valid() && row < kRowsMax; ++row) {
    require(!checked || row == 0 || before < cursor.id());  // T8
    before = cursor.id();
    look_up(*fragment, before, checked.ok());  // T9
    moved = cursor.next();
  }
  if (!moved) require_refusal(moved.error());
}

const schema::RecordType& schemaless_type(bool is_edge) {
  static const schema::Catalog catalog = *schema::make_catalog(kSchemaless);
  if (is_edge) return catalog.schema().edge_types()[0];
  return catalog.schema().node_types()[0];
}

std::string schemaless_sample(bool is_edge, bool is_packed) {
  columnar::arrow::StringSink sink;
  const auto writer = FragmentWriter::begin(
      sink, schemaless_type(is_edge), is_edge,
      {.with_previous = true, .with_removed = true, .packed_rows_min = is_packed ? 1 : SIZE_MAX});
  for (std::size_t i = 0; i < test_support::kSampleRows; ++i) {
    const Value properties = test_support::sample_properties(i);
    Value labels = test_support::sample_labels(i);
    if (is_edge && !labels.is_null()) labels = i < 12 ? "R" : "S";
    const std::string end = is_edge ? "n" : "";
    const RowImage row{std::to_string(100 + i), end, end, {labels, properties}};
    require((*writer)->append({row, Position{1}, std::nullopt, properties.is_null()}).ok());
  }
  require((*writer)->finish().ok());
  return std::string(sink.bytes());
}

void read_arrays(const Result<std::optional<std::vector<MemberArray>>>& arrays, std::size_t rows,
                 test_support::ReadLog& log) {
  if (!log.note(arrays) || !arrays->has_value()) return;
  for (const MemberArray& array : **arrays) {
    require(array.rows->end() <= rows);
    if (array.values == nullptr) continue;
    require(array.values->length() == array.rows->count());
    for (std::size_t i = 0; i < array.values->length(); ++i)
      log.touch(test_support::member_view(array.kind, *array.values, i).bytes);
  }
}

void read_schemaless_row(const Fragment& fragment, FragmentPlace place,
                         test_support::ReadLog& log) {
  std::vector<std::string_view> labels;
  log.note(fragment.labels(place, labels));
  for (const std::string_view label : labels) log.touch(label);
  for (const std::string_view name : test_support::kSampleNames) {
    if (const auto member = fragment.member(place, name); log.note(member))
      log.touch(member->bytes);
  }
  std::vector<columnar::NamedView> members;
  log.note(fragment.members(place, members));
  for (const auto& [name, value] : members) {
    log.touch(name);
    log.touch(value.bytes);
  }
  std::string scratch;
  log.note(fragment.bytes_at(place, schema::kPropertiesProperty, scratch));
  log.note(fragment.read(place));
}

void read_schemaless_batch(const Fragment& fragment, std::size_t batch,
                           test_support::ReadLog& log) {
  const auto rows = fragment.batch_rows(batch);
  if (!log.note(rows)) return;
  for (std::size_t row = 0; row < *rows && row < kRowsMax; ++row)
    read_schemaless_row(fragment, {batch, row}, log);
  std::size_t next = 0;
  const auto visit = [&](std::size_t first, std::size_t end,
                         std::span<const std::string_view> labels) -> Status {
    require(first == next && first < end);
    next = end;
    for (const std::string_view label : labels) log.touch(label);
    return Unit{};
  };
  if (log.note(fragment.for_each_label_run(batch, visit))) require(next == *rows);
  for (const std::string_view name : test_support::kSampleNames)
    read_arrays(fragment.member_if_due(batch, name, *rows), *rows, log);
  read_arrays(fragment.all_members(batch, columnar::packed::MemberKind::kBool), *rows, log);
  log.note(fragment.values(batch, schema::kLabelsProperty));
  log.note(fragment.values(batch, schema::kPropertiesProperty));
}

void read_schemaless(std::string_view bytes, bool is_edge) {
  const auto file = columnar::arrow::Buffer::copy_of(bytes);
  const std::shared_ptr<const schema::RecordType> type(std::shared_ptr<const void>(),
                                                       &schemaless_type(is_edge));
  const auto opened = Fragment::open(file.bytes(), file.owner(), type, is_edge);
  if (!opened) return require_refusal(opened.error());
  const Fragment& fragment = **opened;
  test_support::ReadLog log;
  for (std::size_t batch = 0; batch < fragment.batch_count() && batch < 4; ++batch)
    read_schemaless_batch(fragment, batch, log);
  if (const LabelCounts* const counts = fragment.label_counts())
    require(counts->of(is_edge ? "R" : "A").end <= fragment.rows());
  log.note(fragment.check());
  for (const ErrorCode code : log.errors()) require_refusal(Error(code, "refused"));
}

// The first byte chooses the sample.
void read_changed_sample(std::string_view input) {
  static const std::array<std::string, 4> samples = {
      schemaless_sample(false, true), schemaless_sample(true, true),
      schemaless_sample(false, false), schemaless_sample(true, false)};
  if (input.empty()) return;
  const std::size_t pick = static_cast<std::uint8_t>(input[0]) % samples.size();
  read_schemaless(test_support::with_changes(samples[pick], input.substr(1)), pick % 2 == 1);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  // Aligned, as a mapping is, and of its exact size, so that ASan sees what reads beyond it.
  const auto exact = std::make_unique<std::uint64_t[]>((size + 7) / 8);
  if (size > 0) std::memcpy(exact.get(), data, size);
  const std::string_view bytes(reinterpret_cast<const char*>(exact.get()), size);
  const braid::schema::Schema& schema = small_schema();
  read_all(bytes, *schema.node_type("Person"), false);
  read_all(bytes, *schema.edge_type("Knows"), true);
  read_changed_sample(bytes);
  return 0;
}

}  // namespace braid::table
