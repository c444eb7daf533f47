// SPDX-License-Identifier: Apache-2.0
// The size of pieces, and which pieces a fold opens and rewrites.
#include "storage/table/piece_writer.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "support/pinned_world.h"

namespace braid::table {
namespace {

TEST(PieceSize, GrowsOnlyWithALargeTable) {
  EXPECT_EQ(piece_bytes(0, {}), 2'500'000U);
  EXPECT_EQ(piece_bytes(160'000'000, {}), 2'500'000U);
  EXPECT_EQ(piece_bytes(640'000'000, {}), 10'000'000U);
  EXPECT_EQ(piece_bytes(160'000'000, {.is_edge = true}), 10'000'000U);
  EXPECT_EQ(piece_bytes(0, {.is_schemaless = true}), 1'700'000U);
  EXPECT_EQ(piece_count(100'000'000, {}), 40U);
  // 64 pieces, and then about 64 for each factor of e.
  EXPECT_NEAR(static_cast<double>(piece_count(1'000'000'000'000, {})), 628, 5);
}

/// Lets small fragments pass for large ones, and records which are opened.
class SizedPieces final : public MemoryFragments {
 public:
  /// A fragment of the ids from `first` to `last`, in steps.
  PinnedFragment add(int first, int last, int step, std::uint64_t size_bytes) {
    std::vector<FragmentRow> rows;
    for (int id = first; id <= last; id += step) rows.push_back(PinnedWorld::aged(id_of(id), 1));
    Pin pin = put(rows, *test_schema()->node_type("Person"), false);
    pin.size_bytes = size_bytes;
    return {Position{1}, std::make_shared<const Pin>(std::move(pin))};
  }
  static std::string id_of(int number) { return std::to_string(10'000 + number); }

  Result<std::shared_ptr<const Fragment>> fragment(
      const Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
      bool is_edge) const override {
    opened_objects.insert(pin.object);
    return MemoryFragments::fragment(pin, type, is_edge);
  }

  mutable std::set<std::string> opened_objects;
};

class FoldOfPieces : public ::testing::Test {
 protected:
  static constexpr std::uint64_t kFullBytes = 2'400'000;

  /// Twelve pieces of ten rows each, with the even ids from 0 to 238.
  FoldOfPieces() {
    world_.skip();
    for (int first = 0; first < 240; first += 20)
      pieces_.push_back(files_.add(first, first + 18, 2, kFullBytes));
  }

  /// Continues a fold of `pieces_`, or with `is_loaded` a commit that has pinned them.
  std::optional<Fold> fold(const FoldOptions& options = {}, bool is_loaded = false) {
    const auto layers = std::make_shared<Layers>();
    if (is_loaded) {
      for (const PinnedFragment& piece : pieces_) layers->add(Position{1}, kMain, *piece.pin, 0);
    } else {
      layers->add(std::make_shared<const Fold>(Fold{kPerson, kMain, Position{1}, pieces_}));
    }
    const Image image = world_.image_with({layers, &files_});
    MemoryFolds sink(files_);
    auto built = build_fold(image, kPerson, options, sink);
    EXPECT_TRUE(built.ok());
    return built ? *built : std::nullopt;
  }

  /// The id ranges of the fragments that the fold has written.
  std::vector<std::string> new_ranges(const Fold& made) const {
    std::vector<std::string> ranges;
    for (const PinnedFragment& piece : made.fragments) {
      if (std::ranges::count(pieces_, piece.pin->object,
                             [](const PinnedFragment& old) { return old.pin->object; }) == 0)
        ranges.push_back(piece.pin->summary.first_id + '-' + piece.pin->summary.last_id);
    }
    return ranges;
  }

  PinnedWorld world_;
  SizedPieces files_;
  std::vector<PinnedFragment> pieces_;
};

using Ranges = std::vector<std::string>;

TEST_F(FoldOfPieces, OneChangedRowThenOnlyItsPieceIsOpened) {
  world_.set_age(SizedPieces::id_of(44), 2);
  for (const bool is_loaded : {false, true}) {
    files_.opened_objects.clear();
    const auto made = fold({}, is_loaded);
    ASSERT_TRUE(made);
    EXPECT_EQ(new_ranges(*made), Ranges{"10044-10044"});
    EXPECT_EQ(files_.opened_objects, std::set{pieces_[2].pin->object});
  }
}

TEST_F(FoldOfPieces, FullPiecesOfFewRowsThenNothingIsCompacted) {
  EXPECT_FALSE(fold());
  EXPECT_FALSE(fold({.compact_all = true}));
}

TEST_F(FoldOfPieces, SparsePieceThenItIsNotMixedWithDistantRows) {
  const std::vector<std::uint32_t> dead{0, 1, 2, 3};
  pieces_[5].deletes =
      std::make_shared<const DeletesPin>(files_.put_deletes(*DeletionVector::of(dead)));
  world_.set_age(SizedPieces::id_of(1), 2);
  world_.set_age(SizedPieces::id_of(237), 2);
  const auto made = fold();
  ASSERT_TRUE(made);
  EXPECT_EQ(new_ranges(*made), (Ranges{"10001-10237", "10108-10118"}));
}

TEST_F(FoldOfPieces, ManyPiecesSpanTheTableThenOnlyTheyAreMerged) {
  for (int first = 1; first <= 15; first += 2)
    pieces_.push_back(files_.add(first, 239, 60, kFullBytes));
  EXPECT_FALSE(fold());
  pieces_.push_back(files_.add(17, 239, 60, kFullBytes));
  const auto made = fold();
  ASSERT_TRUE(made);
  EXPECT_EQ(new_ranges(*made), Ranges{"10001-10197"});
  EXPECT_EQ(made->fragments.size(), 13U);
}

TEST_F(FoldOfPieces, FarMorePiecesThanTheSizeCallsForThenTheShortOnesAreMerged) {
  pieces_ = {files_.add(0, 0, 1, 2'000'000'000)};
  for (int id = 1; id <= 600; ++id) pieces_.push_back(files_.add(id, id, 1, kFullBytes));
  const auto made = fold();
  ASSERT_TRUE(made);
  EXPECT_EQ(new_ranges(*made), Ranges{"10001-10600"});
}

}  // namespace
}  // namespace braid::table
