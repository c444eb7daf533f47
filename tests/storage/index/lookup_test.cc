// SPDX-License-Identifier: Apache-2.0
// Key order, the cost of lookups, and the life of index files, on a real directory.
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>
#include <vector>

#include "braid/schemaless.h"
#include "lookup_fixture.h"
#include "storage/index/index_store.h"
#include "storage/table/effects.h"
#include "storage/table/sort_key.h"

namespace braid::graph_test {
namespace {

using Ids = std::vector<std::string>;

std::string sort_key_of(const Value& value) {
  std::string key;
  table::append_sort_key(key, value);
  return key;
}

TEST(SortKey, OfAscendingValuesThenKeysAscendAndEqualValuesShareOne) {
  using enum Value::Tag;
  using List = Value::List;
  constexpr double kInfinity = std::numeric_limits<double>::infinity();
  const auto list = [](List elements) { return Value(std::move(elements)); };
  // clang-format off
  const std::vector<List> ladder = {
      {Value::Object{{"z"}, {9}}},
      {Value::Object{{"a", "b"}, {2, 1}}, Value::Object{{"b", "a"}, {1.0, 2}}},
      {Value::Object{{"a", "c"}, {1, 1}}},
      {list({})}, {list({"a"})}, {list({1}), Value::Vector{1}}, {list({1, 0})}, {list({Value()})},
      {DateTime{-1}}, {DateTime{0}, Value::tagged(kZonedDateTime, "1970-01-01T00:00Z")},
      {Value::tagged(kZonedDateTime, "1969-12-31T23:30-01:00")},
      {Value::tagged(kLocalDateTime, "1900-01-01T00:00")},
      {Date{-1}}, {Date{1}, Value::tagged(kDate, "1970-01-02")},
      {Value::tagged(kTime, "10:00Z")}, {Value::tagged(kLocalTime, "09:00")},
      {Value::tagged(kDuration, "P2D")}, {Value::tagged(kDuration, "P1M")},
      {Blob{"z"}}, {""}, {std::string(1, '\0')}, {"a"}, {"ab"}, {"é"}, {false}, {true},
      {-kInfinity}, {-1e300}, {INT64_MIN, -0x1p63}, {INT64_MIN + 1}, {-257}, {-256}, {-1.5},
      {-5e-324}, {0, 0.0, -0.0, 0U}, {5e-324}, {0.1}, {0.1F}, {1, 1.0, 1.0F, std::uint64_t{1}},
      {0x1p53}, {(std::int64_t{1} << 53) + 1}, {INT64_MAX}, {0x1p63, std::uint64_t{1} << 63},
      {UINT64_MAX}, {0x1p64}, {kInfinity}, {std::numeric_limits<double>::quiet_NaN()}, {Value()}};
  // clang-format on
  for (std::size_t i = 1; i < ladder.size(); ++i) {
    const std::string lower = sort_key_of(ladder[i - 1].at(0));
    const std::string key = sort_key_of(ladder[i].at(0));
    EXPECT_TRUE(lower < key && !key.starts_with(lower)) << i;
    for (const Value& equal : ladder[i]) EXPECT_EQ(sort_key_of(equal), key) << i;
  }
}

TEST(SortKey, OfTheDocumentedExamplesThenHasTheirBytes) {
  EXPECT_EQ(base::hex(sort_key_of(3)), "60908280");
  EXPECT_EQ(base::hex(sort_key_of(-3)), "606f7d7f");
  EXPECT_EQ(base::hex(sort_key_of("a")), "40610001");
}

// I6
TEST(IndexFile, WithAnyByteChangedOrOfAnotherIndexThenIsCorrupt) {
  const index::IndexIdentity identity{{}, 70, 5};
  index::IndexFileWriter writer(identity);
  for (std::uint32_t i = 0; i < 70; ++i) writer.append(fmt::format("{:02}", i), i);
  const std::string bytes = std::move(writer).finish();
  ASSERT_GOOD(index::IndexFile::open(bytes, nullptr, identity)->check());

  EXPECT_EQ(code_of(index::IndexFile::open(bytes, nullptr, {{}, 70, 6})), ErrorCode::corrupt);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] ^= 1;
    const auto file = index::IndexFile::open(changed, nullptr, identity);
    EXPECT_EQ(file ? code_of(file->check()) : code_of(file), ErrorCode::corrupt) << at;
  }
}

// Counts the reads of change sets.
class WatchedChanges final : public table::ChangeSource {
 public:
  explicit WatchedChanges(const table::ChangeSource& log) : log_(log) {}
  Result<std::shared_ptr<const std::string>> changes_at(Position position) const override {
    ++reads;
    return log_.changes_at(position);
  }
  Position durable_up_to() const override { return log_.durable_up_to(); }
  mutable int reads = 0;

 private:
  const table::ChangeSource& log_;
};

class Lookups : public testing::Test {
 protected:
  static std::string schema_with(std::string_view annotation) {
    return fmt::format("node N {{ k: String @key  n: I64 {} }}", annotation);
  }
  void init(std::string_view schema) {
    options_.memory_state = false;
    core_ = *engine::GraphCore::init(env::real_env(), scratch_.path("g"), schema, {}, options_);
  }
  void reopen(bool read_only) {
    core_.reset();
    options_.open.read_only = read_only;
    core_ = *engine::GraphCore::open(env::real_env(), scratch_.path("g"), options_);
  }
  /// More than 30 rows go into a data file.
  void add(int begin, int end, int step = 1) {
    std::vector<GraphOperation> rows;
    for (int n = begin; n < end; n += step)
      rows.emplace_back(AddNode{{"N"}, {{"k", std::to_string(n)}, {"n", n}}});
    ASSERT_GOOD(handle_of(*core_).apply(rows, {}));
  }
  table::Image head() { return (*core_->snapshot("main"))->image(); }
  index::IndexStore& store() { return core_->fragments().indexes(); }
  LookupResult find(const index::Lookup& lookup, std::size_t limit = SIZE_MAX) {
    return *look_up(head(), store(), lookup, limit);
  }
  std::vector<std::string> index_files() const {
    std::vector<std::string> files;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(scratch_.path("g/objects"))) {
      if (entry.path().extension() == ".idx") files.push_back(entry.path());
    }
    return files;
  }
  table::Image image_with(const table::ChangeSource& changes, const state::StateView& view,
                          Position up_to) {
    const auto root = *core_->root();
    return {view,
            {{manifest::kMainIncarnation, up_to}},
            root->catalogs->at(manifest::kFirstCatalog),
            changes,
            {root->layers, &core_->fragments()}};
  }

  ScratchDirectory scratch_;
  engine::CoreOptions options_ = manual_options();
  std::shared_ptr<engine::GraphCore> core_;
};

TEST_F(Lookups, WithALimitThenReadFewEntriesInBothDirections) {
  init(schema_with("@index"));
  add(0, 1000, 2);
  for (int begin = 1; begin < 1000; begin += 50) add(begin, begin + 49, 2);
  reopen(true);
  index::Lookup lookup = by("n");

  const LookupResult first = find(lookup, 3);
  lookup.descending = true;
  const LookupResult last = find(lookup, 3);

  EXPECT_EQ(first.ids, (Ids{"0", "1", "2"}));
  EXPECT_EQ(last.ids, (Ids{"999", "998", "997"}));
  EXPECT_LE(std::max(first.entries_read, last.entries_read), 5U);
  lookup.table = head().schema().node_types()[0].id;
  lookup.low = 100;
  lookup.high = 149.5;
  EXPECT_EQ(*index::estimate(head(), lookup, store()), 50U);
}

TEST_F(Lookups, OfARowWithManyVersionsThenReadOneEntry) {
  init(kSchemaless);
  for (int i = 0; i < 40; ++i)
    ASSERT_GOOD(handle_of(*core_).apply({AddNode{{}, {{"n", 1}, {"i", i}}, "a"}}, {}));
  ASSERT_GOOD(handle_of(*core_).apply({AddNode{{}, {{"n", 1.0}}, "b"}}, {}));

  const LookupResult found = find(by("n", {1}));

  EXPECT_EQ(found.ids, (Ids{"a", "b"}));
  EXPECT_EQ(found.entries_read, 2U);
}

TEST_F(Lookups, AfterEachCommitThenDoNotRereadEarlierRecords) {
  init(schema_with("@unique"));
  const WatchedChanges changes(core_->store().changes);
  index::Lookup lookup = by("n");
  for (int n = 0; n < 50; ++n) {
    add(n, n + 1);
    lookup.low = n;
    const auto root = *core_->root();
    EXPECT_EQ(look_up(image_with(changes, root->view(), root->position), store(), lookup)->ids,
              Ids{std::to_string(n)});
  }
  EXPECT_LE(changes.reads, 3 * 50);
}

TEST_F(Lookups, AfterARecordWasDiscardedThenFindTheOneInItsPlace) {
  init(schema_with("@unique"));
  add(1, 2);
  const auto root = *core_->root();
  const Position next = root->position.next();
  const schema::Schema& schema = root->catalogs->schema_at(manifest::kFirstCatalog);
  const table::RowChange row{table::ChangeKind::insert, {}, {"9", "", "", {"9", std::int64_t{9}}}};
  const table::ChangeSet discarded{{{schema.node_types()[0].id, {row}}}, {}};
  const table::EncodedChangeSet encoded = table::encode(discarded, schema);
  std::vector<state::StateWrite> writes;
  table::append_effects(discarded, encoded, schema, {manifest::kMainIncarnation, next}, writes);
  commit::GroupChangeSource group(core_->store().changes, nullptr);
  group.add(next, std::make_shared<const std::string>(encoded.bytes));
  const state::StateView view(root->overlay->with({next, next}, writes), root->state);
  ASSERT_EQ(look_up(image_with(group, view, next), store(), by("n"))->ids, (Ids{"1", "9"}));

  add(2, 3);

  EXPECT_EQ(find(by("n")).ids, (Ids{"1", "2"}));
}

TEST_F(Lookups, OfAnF32EdgePropertyByItsDecimalValueThenFindTheEdge) {
  init(schema_with("") + " edge E: N -> N { w: F32 @index }");
  add(0, 1);
  ASSERT_GOOD(handle_of(*core_).apply({AddEdge{"E", {"0"}, {"0"}, {{"w", 4.1}}, "near"},
                                       AddEdge{"E", {"0"}, {"0"}, {{"w", 4.2}}, "far"}},
                                      {}));
  const TableId edges = head().schema().edge_types()[0].id;
  for (int flushes = 0; flushes < 2; ++flushes) {
    EXPECT_EQ(find({.table = edges, .properties = {"w"}, .equal = {4.1}}).ids, Ids{"near"});
    EXPECT_EQ(find({.table = edges, .properties = {"w"}, .low = 4.1, .high = 4.1}).ids,
              Ids{"near"});
    ASSERT_GOOD(handle_of(*core_).optimize({}));
  }
}

TEST_F(Lookups, ByAnEdgeTypeThenCompareTheWholeName) {
  init(kSchemaless);
  const std::string type(300, 'T');
  ASSERT_GOOD(handle_of(*core_).apply({AddNode{.id = "a"}, AddEdge{type, {"a"}, {"a"}, {}, "short"},
                                       AddEdge{type + "T", {"a"}, {"a"}, {}, "long"}},
                                      {}));
  const TableId edges = head().schema().edge_types()[0].id;
  for (int flushes = 0; flushes < 2; ++flushes) {
    EXPECT_EQ(find({.table = edges, .by_label = true, .equal = {type}}).ids, Ids{"short"});
    ASSERT_GOOD(handle_of(*core_).optimize({}));
  }
}

TEST_F(Lookups, WhenASchemaChangeAddsAnIndexThenItsFileIsWritten) {
  init(schema_with(""));
  add(0, 100);
  ASSERT_EQ(index_files().size(), 0U);
  ASSERT_EQ(code_of(look_up(head(), store(), by("n"))), ErrorCode::bad_request);

  ASSERT_GOOD(handle_of(*core_).apply_schema(schema_with("@index"), {}));

  EXPECT_EQ(index_files().size(), 1U);
}

// I7
TEST_F(Lookups, WithoutTheFileThenAReaderWritesNoneAndOptimizeRestoresIt) {
  init(schema_with("@index"));
  add(0, 100);
  reopen(true);
  std::filesystem::remove_all(scratch_.path("g/objects/index"));

  for (int n = 0; n < 8; ++n) EXPECT_EQ(find(by("n", {n})).ids, Ids{std::to_string(n)});
  EXPECT_EQ(index_files().size(), 0U);
  reopen(false);
  ASSERT_GOOD(handle_of(*core_).optimize({}));
  EXPECT_EQ(index_files().size(), 1U);
}

// I7
TEST_F(Lookups, WithADamagedBlockThenVerifyReportsItAndALookupRepairsIt) {
  init(schema_with("@index"));
  add(0, 1000);
  const std::string path = index_files().at(0);
  std::fstream(path).seekp(static_cast<std::streamoff>(std::filesystem::file_size(path) / 3))
      << "damage";
  ASSERT_EQ(handle_of(*core_).verify()->findings.size(), 1U);
  Ids all;
  for (int n = 0; n < 1000; ++n) all.push_back(std::to_string(n));

  EXPECT_EQ(find(by("n")).ids, all);

  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

TEST_F(Lookups, WithWrongEntriesUnderValidChecksumsThenVerifyReportsThem) {
  init(schema_with("@index"));
  add(0, 100);
  const std::string path = index_files().at(0);
  const std::string bytes = *env::read_file(env::real_env().files, path, 1U << 20U);
  base::ByteReader header(std::string_view(bytes).substr(8));
  const index::IndexIdentity identity{header.array<base::Digest>(), header.u64(), header.u64()};
  const index::IndexFile file = *index::IndexFile::open(bytes, nullptr, identity);
  // A mask of 1 swaps neighbouring entries, or their rows.
  const auto findings_with = [&](std::size_t entry_mask, std::uint32_t row_mask) {
    index::IndexFileWriter writer(identity);
    index::IndexBlock block;
    for (std::uint64_t i = 0; i < file.entries(); ++i) {
      EXPECT_GOOD(file.read(i / file.block_entries(), block));
      const std::size_t at = (i % file.block_entries()) ^ entry_mask;
      writer.append(block.key(at), block.ordinal(at) ^ row_mask);
    }
    EXPECT_GOOD(env::replace_file(env::real_env().files, path, std::move(writer).finish()));
    return handle_of(*core_).verify()->findings.size();
  };

  EXPECT_EQ(findings_with(0, 0), 0U);
  EXPECT_EQ(findings_with(1, 0), 1U);
  EXPECT_EQ(findings_with(0, 1), 1U);
}

TEST_F(Lookups, AfterCleanupThenReplacedFilesAndFlushedEntriesAreGone) {
  init(schema_with("@index"));
  add(0, 100);
  add(100, 110);
  OptimizeOptions compaction;
  compaction.compact_all = true;
  ASSERT_GOOD(handle_of(*core_).optimize(compaction));
  ASSERT_EQ(index_files().size(), 2U);
  reopen(false);  // no background task holds an earlier version

  ASSERT_GOOD(handle_of(*core_).cleanup({1, {}}));

  EXPECT_EQ(index_files().size(), 1U);
  EXPECT_EQ(find(by("n")).entries_read, 110U);
  EXPECT_EQ(findings_of(handle_of(*core_).verify()), "");
}

}  // namespace
}  // namespace braid::graph_test
