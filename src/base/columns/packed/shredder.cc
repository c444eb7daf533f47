// SPDX-License-Identifier: Apache-2.0
// Writes the columns of shredded_documents.h.
//
// One pass over the documents notes where each member stands, in a *candidate* for its name and
// kind. The candidates with the most rows become columns. A second pass, over only the rows that
// have another member, collects the rest.
#include <algorithm>
#include <bit>
#include <map>
#include <tuple>
#include <unordered_map>

#include "base/columns/arrow/builder.h"
#include "base/columns/packed/shredded_documents.h"

namespace braid::columnar::packed {
namespace {

// Putting a row together tests every column.
constexpr std::size_t kMemberColumnsMax = 256;
// A column costs a header of about 100 bytes, and a bit for each row of the batch.
constexpr std::size_t kMemberRowsMin = 8;
constexpr std::size_t kBatchRowsPerMemberRowMax = 128;
// Bounds the memory for documents whose names never repeat.
constexpr std::size_t kCandidatesMax = 32'768;

MemberKind member_kind_of(const DocumentView& value) {
  using Holds = DocumentView::Kind;
  switch (value.kind) {
    case Holds::kBool: return MemberKind::kBool;
    case Holds::kInteger: return MemberKind::kInteger;
    case Holds::kFloat: return MemberKind::kFloat;
    case Holds::kDate: return MemberKind::kDate;
    case Holds::kDateTime: return MemberKind::kDateTime;
    case Holds::kString: return MemberKind::kString;
    default: return MemberKind::kEncoded;
  }
}

using MemberKey = std::pair<std::string_view, MemberKind>;

struct MemberKeyHash {
  std::size_t operator()(const MemberKey& key) const {
    return std::hash<std::string_view>()(key.first) + static_cast<std::size_t>(key.second);
  }
};

struct MemberCandidate {
  MemberKey key;
  std::vector<std::uint16_t> rows = {};
  /// The bits of a number. Of any other value, its offset in the documents and its size.
  std::vector<std::uint64_t> values = {};
  /// The member that followed this one most recently. It is tried first.
  MemberCandidate* next = nullptr;
  bool is_chosen = false;
};

class Shredder {
 public:
  explicit Shredder(const arrow::Array& documents)
      : documents_(documents),
        bytes_(documents.parts().values.bytes()),
        has_rest_(documents.length()) {}

  /// False unless each document is an object. Requires: they are canonical.
  bool collect_all() {
    for (std::size_t row = 0; row < documents_.length(); ++row) {
      if (documents_.is_null(row)) continue;
      previous_ = &start_;
      const auto add_member = [&](std::string_view name, std::string_view value) {
        add(row, name, value);
      };
      if (!for_each_member(documents_.bytes(row), add_member)) return false;
    }
    return true;
  }

  Status collect_one(std::string_view name) {
    keeps_encoded_ = false;
    for (std::size_t row = 0; row < documents_.length(); ++row) {
      if (documents_.is_null(row)) continue;
      BRAID_ASSIGN(const auto value, find_member(documents_.bytes(row), name));
      if (value) add(row, name, *value);
    }
    return Unit{};
  }

  Result<std::string> encode(std::size_t rows_min) {
    for (const MemberCandidate* const member : choose(rows_min)) {
      BRAID_ASSIGN(const arrow::ArrayPointer values, values_of(*member));
      BRAID_TRY(add_column(member->key, member->rows, values));
    }
    BRAID_TRY(add_rest());
    base::ByteWriter header = begin_header(Encoding::documents, 0, documents_);
    header.varint(presence_numbers_.size());
    header.raw(presences_.view());
    header.varint(column_count_);
    header.raw(directory_.view());
    return join_nested(std::move(header), body_);
  }

 private:
  /// Null if there are too many.
  MemberCandidate* candidate_of(const MemberKey& key) {
    if (previous_->next != nullptr && previous_->next->key == key) return previous_->next;
    auto found = candidates_.find(key);
    if (found != candidates_.end()) return &found->second;
    if (candidates_.size() == kCandidatesMax) return nullptr;
    return &candidates_.emplace(key, MemberCandidate{key}).first->second;
  }

  void add(std::size_t row, std::string_view name, std::string_view encoded) {
    const DocumentView value = view_document(encoded);
    const MemberKind kind = member_kind_of(value);
    MemberCandidate* const member = candidate_of({name, kind});
    if (member == nullptr) {
      has_rest_[row] = true;
      return;
    }
    previous_ = previous_->next = member;
    member->rows.push_back(static_cast<std::uint16_t>(row));
    if (kind >= MemberKind::kString) {
      const std::string_view text = kind == MemberKind::kString ? value.bytes : encoded;
      const auto offset = static_cast<std::uint64_t>(text.data() - bytes_.data());
      member->values.push_back((offset << 32U) | text.size());
    } else {
      member->values.push_back(kind == MemberKind::kFloat
                                   ? std::bit_cast<std::uint64_t>(value.real)
                                   : static_cast<std::uint64_t>(value.integer));
    }
  }

  /// In the order of their keys.
  std::vector<MemberCandidate*> choose(std::size_t rows_min) {
    std::vector<MemberCandidate*> chosen;
    for (auto& [key, member] : candidates_) {
      if (member.rows.size() >= rows_min) chosen.push_back(&member);
    }
    std::ranges::sort(chosen, [](const MemberCandidate* left, const MemberCandidate* right) {
      return std::tuple(right->rows.size(), left->key) < std::tuple(left->rows.size(), right->key);
    });
    chosen.resize(std::min(chosen.size(), kMemberColumnsMax));
    std::ranges::sort(chosen, {}, &MemberCandidate::key);
    for (MemberCandidate* const member : chosen) member->is_chosen = true;
    for (const auto& [key, member] : candidates_) {
      if (member.is_chosen) continue;
      for (const std::size_t row : member.rows) has_rest_[row] = true;
    }
    return chosen;
  }

  Result<arrow::ArrayPointer> values_of(const MemberCandidate& member) const {
    const MemberKind kind = member.key.second;
    if (kind < MemberKind::kString) {
      arrow::FixedBuilder<std::int64_t> numbers(arrow::TypeId::i64);
      numbers.reserve(member.values.size());
      for (const std::uint64_t bits : member.values)
        numbers.append(static_cast<std::int64_t>(bits));
      return numbers.finish();
    }
    const bool is_string = kind == MemberKind::kString;
    arrow::BytesBuilder texts(is_string ? arrow::TypeId::utf8 : arrow::TypeId::binary);
    const std::string null = encode_document(Value());
    const auto text_of = [&](std::uint64_t place) {
      return is_string || keeps_encoded_ ? bytes_.substr(place >> 32U, place & UINT32_MAX)
                                         : std::string_view(null);
    };
    std::size_t size = 0;
    for (const std::uint64_t place : member.values) size += text_of(place).size();
    texts.reserve(member.values.size());
    texts.reserve_bytes(size);
    for (const std::uint64_t place : member.values) BRAID_TRY(texts.append(text_of(place)));
    return texts.finish();
  }

  Status add_column(const MemberKey& key, std::span<const std::uint16_t> rows,
                    const arrow::ArrayPointer& values) {
    base::ByteWriter presence;
    Presence::write(rows, presence);
    const auto [known, is_new] =
        presence_numbers_.try_emplace(std::move(presence).take(), presence_numbers_.size());
    if (is_new) presences_.raw(known->first);
    BRAID_ASSIGN(const std::string column, encode_column(values, false));
    directory_.bytes(key.first);
    directory_.u8(static_cast<std::uint8_t>(key.second));
    directory_.varint(known->second);
    directory_.varint(column.size());
    ++column_count_;
    body_ += column;
    return Unit{};
  }

  Status add_rest() {
    std::vector<std::uint16_t> rows;
    arrow::BytesBuilder objects(arrow::TypeId::binary);
    for (std::size_t row = 0; row < has_rest_.size(); ++row) {
      if (!has_rest_[row]) continue;
      base::ByteWriter object;
      begin_object(object);
      const auto keep_if_rare = [&](std::string_view name, std::string_view value) {
        const auto found = candidates_.find({name, member_kind_of(view_document(value))});
        if (found != candidates_.end() && found->second.is_chosen) return;
        object.bytes(name);
        object.bytes(value);
      };
      BRAID_TRY(for_each_member(documents_.bytes(row), keep_if_rare));
      BRAID_TRY(objects.append(object.view()));
      rows.push_back(static_cast<std::uint16_t>(row));
    }
    return rows.empty() ? Unit{} : add_column({{}, MemberKind::kRest}, rows, objects.finish());
  }

  const arrow::Array& documents_;
  const std::string_view bytes_;
  std::unordered_map<MemberKey, MemberCandidate, MemberKeyHash> candidates_;
  /// Stands before the first member of each row.
  MemberCandidate start_;
  MemberCandidate* previous_ = &start_;
  std::vector<bool> has_rest_;
  bool keeps_encoded_ = true;

  // The parts of the result. Columns of the same rows share a Presence.
  std::map<std::string, std::size_t> presence_numbers_;
  base::ByteWriter presences_;
  base::ByteWriter directory_;
  std::size_t column_count_ = 0;
  std::string body_;
};

}  // namespace

Result<std::string> encode_documents(const arrow::ArrayPointer& documents) {
  Shredder shredder(*documents);
  if (!shredder.collect_all()) return encode_column(documents, false);
  return shredder.encode(std::max(kMemberRowsMin, documents->length() / kBatchRowsPerMemberRowMax));
}

Result<std::string> encode_one_member(const arrow::Array& documents, std::string_view name) {
  Shredder shredder(documents);
  BRAID_TRY(shredder.collect_one(name));
  return shredder.encode(1);
}

}  // namespace braid::columnar::packed
