// SPDX-License-Identifier: Apache-2.0
// Fragment: the labels and single properties of schemaless rows.
#include "storage/table/fragment_members.h"

#include <algorithm>
#include <numeric>

#include "base/columns/packed/coded_lists.h"
#include "base/env/cache_memory.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_reads.h"

namespace braid::table {
namespace {

using columnar::DocumentView;
using columnar::packed::MemberKind;
using columnar::packed::ShreddedDocuments;
using MemberArrays = std::optional<std::vector<MemberArray>>;

Result<MemberArrays> arrays_if_due(const ShreddedDocuments& documents, std::string_view name,
                                   std::size_t reads) {
  const auto named = documents.named(name);
  std::vector<MemberArray> arrays;
  bool is_due = true;
  for (const ShreddedDocuments::Member& member : named) {
    const columnar::arrow::Array* values = nullptr;
    if (member.kind != MemberKind::kEncoded) {
      BRAID_ASSIGN(const auto* const column, documents.values(member));
      BRAID_ASSIGN(values, column->all_if_due(reads));
      is_due = is_due && values != nullptr;
    }
    if (is_due) arrays.push_back({member.name, member.kind, member.rows, values});
  }
  if (!is_due) return MemberArrays();
  if (const auto* const rest = documents.rest()) arrays.push_back({{}, rest->kind, rest->rows});
  return MemberArrays(std::move(arrays));
}

}  // namespace

Status Fragment::labels(FragmentPlace place, std::vector<std::string_view>& out) const {
  const auto& index = columns_.properties[schema::kLabelsProperty];
  if (!index) return Unit{};
  return with_column(place.batch, *index, [&](const Column& column) -> Status {
    if (column.is_null(place.row)) return Unit{};
    if (is_edge_) {
      BRAID_ASSIGN(const std::string_view type, column.kept_text(place.row));
      out.push_back(type);
      return Unit{};
    }
    const columnar::arrow::Array* lists = nullptr;
    std::size_t entry = place.row;
    if (column.lists() != nullptr) {
      lists = &column.lists()->entries();
      BRAID_ASSIGN(entry, column.lists()->entry_of(place.row));
    } else {
      BRAID_ASSIGN(lists, column.around(place.row));
    }
    const columnar::arrow::ListRange range = lists->list(entry);
    for (std::size_t i = 0; i < range.size; ++i)
      out.push_back(lists->child().bytes(range.begin + i));
    return Unit{};
  });
}

Result<DocumentView> Fragment::member(FragmentPlace place, std::string_view name,
                                      Reading reading) const {
  constexpr DocumentView kAbsent{DocumentView::Kind::kNull};
  const auto& index = columns_.properties[schema::kPropertiesProperty];
  if (!index) return kAbsent;
  const auto find = [&](const Column& column) -> Result<DocumentView> {
    if (column.documents() != nullptr) return column.documents()->find(place.row, name);
    if (column.is_null(place.row)) return kAbsent;
    BRAID_ASSIGN(const std::string_view document, column.kept_text(place.row));
    return columnar::view_member(document, name);
  };
  Result<DocumentView> found = with_column(place.batch, *index, find, Reading::kReferences);
  if (found && found->kind == DocumentView::Kind::kReference && reading == Reading::kValues)
    return resolve(*found);
  return found;
}

Status Fragment::members(FragmentPlace place, std::vector<columnar::NamedView>& out,
                         Reading reading) const {
  const auto& index = columns_.properties[schema::kPropertiesProperty];
  out.clear();
  if (!index) return Unit{};
  if (ranges_ != nullptr) BRAID_TRY(load(place, schema::kPropertiesProperty));
  const auto list = [&](const Column& column) -> Status {
    out.clear();
    if (column.is_null(place.row)) return Unit{};
    if (column.documents() != nullptr) return column.documents()->list(place.row, out);
    BRAID_ASSIGN(const std::string_view document, column.kept_text(place.row));
    return columnar::for_each_member(document, [&](std::string_view name, std::string_view value) {
      out.emplace_back(name, columnar::view_document(value));
    });
  };
  BRAID_TRY(with_column(place.batch, *index, list, Reading::kReferences));
  if (references_ == nullptr || reading == Reading::kReferences) return Unit{};
  for (auto& [name, value] : out) {
    BRAID_ASSIGN(value, resolve(value));
  }
  return Unit{};
}

// The result is a column of documents that have only this member.
Result<const Fragment::Column*> Fragment::derived_member(std::size_t batch, const Column& documents,
                                                         std::string_view name,
                                                         std::size_t reads) const {
  // Parsing a row with all others of its batch takes a part of the time of a single read.
  constexpr std::size_t kParsedRowsPerRead = 4;
  constexpr std::size_t kNamesPerBatchMax = 256;
  const Column* const none = nullptr;
  const std::pair key(batch, std::string(name));
  {
    const env::Lock lock(mutex_);
    if ((derived_.size() >= kNamesPerBatchMax * batch_count_ && !derived_.contains(key)) ||
        documents.rows() > columnar::packed::kColumnRowsMax)
      return none;
    DerivedMember& derived = derived_[key];
    if (derived.column != nullptr) return derived.column;
    derived.reads += reads;
    if (derived.reads * kParsedRowsPerRead < documents.rows()) return none;
  }
  BRAID_ASSIGN(const columnar::arrow::Array* const all, documents.all());
  BRAID_ASSIGN(const std::string bytes, columnar::packed::encode_one_member(*all, name));
  const std::shared_ptr<char> kept = env::CacheMemory::of_process().allocate(bytes.size());
  BRAID_ASSIGN(auto column, Column::open({{kept.get(), bytes.copy(kept.get(), bytes.size())}, kept},
                                         all->type(), all->length()));
  const env::Lock lock(mutex_);
  const Column*& first = derived_[key].column;
  if (first == nullptr) first = owned_.emplace_back(std::move(column)).get();
  return first;
}

Result<MemberArrays> Fragment::member_if_due(std::size_t batch, std::string_view name,
                                             std::size_t reads) const {
  const auto& index = columns_.properties[schema::kPropertiesProperty];
  if (!index) return MemberArrays(std::in_place);
  return with_column(
      batch, *index,
      [&](const Column& column) -> Result<MemberArrays> {
        reads = std::min(reads, column.rows());
        if (column.documents() != nullptr) return arrays_if_due(*column.documents(), name, reads);
        BRAID_ASSIGN(const Column* const derived, derived_member(batch, column, name, reads));
        if (derived == nullptr) return MemberArrays();
        return arrays_if_due(*derived->documents(), name, column.rows());
      },
      Reading::kReferences);
}

Result<MemberArrays> Fragment::all_members(std::size_t batch, MemberKind first_read) const {
  const auto& index = columns_.properties[schema::kPropertiesProperty];
  if (!index) return MemberArrays();
  return with_column(
      batch, *index,
      [&](const Column& column) -> Result<MemberArrays> {
        const ShreddedDocuments* const documents = column.documents();
        if (documents == nullptr) return MemberArrays();
        std::vector<ShreddedDocuments::Member> members(documents->members().begin(),
                                                       documents->members().end());
        if (documents->rest() != nullptr) members.push_back(*documents->rest());
        std::vector<MemberArray> arrays;
        for (const ShreddedDocuments::Member& member : members) {
          MemberArray& array =
              arrays.emplace_back(MemberArray{member.name, member.kind, member.rows});
          if (member.kind < first_read) continue;
          BRAID_ASSIGN(const Column* const values, documents->values(member));
          BRAID_ASSIGN(array.owner, values->copy());
          array.values = array.owner.get();
        }
        return MemberArrays(std::move(arrays));
      },
      Reading::kReferences);
}

Status Fragment::for_each_label_run(std::size_t batch, const LabelRunVisitor& visit) const {
  const auto& index = columns_.properties[schema::kLabelsProperty];
  BRAID_ASSIGN(const std::size_t rows, batch_rows(batch));
  // Rows with equal numbers have the same labels.
  std::vector<std::uint32_t> codes(rows);
  const auto read_codes = [&](const Column& column) -> Status {
    if (column.lists() != nullptr) {
      BRAID_ASSIGN(const auto coded, column.lists()->codes());
      std::ranges::copy(coded->values<std::uint32_t>(), codes.begin());
    } else if (column.type().id() == columnar::arrow::TypeId::dictionary) {
      BRAID_ASSIGN(const auto coded, column.copy());
      for (std::size_t row = 0; row < rows; ++row)
        codes[row] = static_cast<std::uint32_t>(coded->entry(row));
    } else {
      std::iota(codes.begin(), codes.end(), 0);
    }
    for (std::size_t row = 0; row < rows; ++row) {
      if (column.is_null(row)) codes[row] = UINT32_MAX;
    }
    return Unit{};
  };
  if (index) BRAID_TRY(with_column(batch, *index, read_codes));
  std::vector<std::string_view> names;
  for (std::size_t first = 0, end = 0; first < rows; first = end) {
    for (++end; end < rows && codes[end] == codes[first];) ++end;
    names.clear();
    BRAID_TRY(labels({batch, first}, names));
    BRAID_TRY(visit(first, end, names));
  }
  return Unit{};
}

}  // namespace braid::table
