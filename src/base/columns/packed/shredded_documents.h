// SPDX-License-Identifier: Apache-2.0
// A column of documents whose common members are stored as columns (docs/formats/packed.md).
//
// For example, the rows {a: 1, b: "x"}, {a: 2} and {a: "three", z: true} may be stored as an
// integer column `a` for the first two rows, a string column `b` for the first, and the *rest*
// {a: "three", z: true} for the third. A member is in exactly one place, and a document has one
// encoding, so the bytes of each row can be put together again.
// Errors: `corrupt`. Layer: columns. Threads: any.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <vector>

#include "base/columns/packed/nested_column.h"
#include "base/columns/packed/presence.h"
#include "base/value/document.h"

namespace braid::columnar::packed {

/// What the values of a member's column are. These numbers are stored.
enum class MemberKind : std::uint8_t {
  // The column has 64-bit integers: 0 or 1, the number, its bits, days or milliseconds.
  kBool = 0,
  kInteger = 1,
  kFloat = 2,
  kDate = 3,
  kDateTime = 4,
  /// The column has the text.
  kString = 5,
  /// The column has the encoding of any other value.
  kEncoded = 6,
  /// The column has the encoding of an object with all members that are in no other column.
  kRest = 7,
};

/// As encode_column(), which it calls unless all documents are objects.
Result<std::string> encode_documents(const arrow::ArrayPointer& documents);
/// Encodes one member of the documents as if they had no others. Its values of the kind kEncoded
/// are replaced by nulls. Requires: at most kColumnRowsMax rows.
Result<std::string> encode_one_member(const arrow::Array& documents, std::string_view name);

class ShreddedDocuments final : public NestedColumn {
 public:
  struct Member {
    std::string_view name;
    MemberKind kind = MemberKind::kRest;
    const Presence* rows = nullptr;
    const InnerColumn* column = nullptr;
  };

  /// `header` stands behind the part that all columns have. The outer column keeps its bytes.
  static Result<std::unique_ptr<const ShreddedDocuments>> open(base::ByteReader& header,
                                                               const Column& outer,
                                                               const arrow::Buffer& body,
                                                               Column::LoadPage load);
  /// For open().
  explicit ShreddedDocuments(Column::LoadPage load) : NestedColumn(std::move(load)) {}

  /// Ascending by name and then by kind. They do not include rest().
  std::span<const Member> members() const { return members_; }
  std::span<const Member> named(std::string_view name) const;
  /// Null if all members have columns.
  const Member* rest() const { return rest_ ? &*rest_ : nullptr; }
  /// It has one value for each of the member's rows.
  Result<const Column*> values(const Member& member) const { return member.column->get(load()); }

  // The views of these two live as long as the column.
  /// Its kind is kNull if the row has no such member.
  Result<DocumentView> find(std::size_t row, std::string_view name) const;
  /// Appends the members in the order of their names.
  Status list(std::size_t row, std::vector<NamedView>& out) const;
  /// Appends the encoding of a row, and keeps nothing.
  Status append(std::size_t row, base::ByteWriter& out) const;

  Result<arrow::ArrayPointer> assemble(const Column& outer) const override;
  Status check() const override;
  Status check(std::size_t row) const override;

 private:
  /// Without `scratch`, the text is kept by its column.
  Result<DocumentView> value_at(const Member& member, std::size_t position,
                                std::string* scratch) const;
  template <class Visit>
  Status merge_members(std::size_t row, bool keeps, const Visit& visit) const;

  std::vector<Presence> presences_;
  std::deque<InnerColumn> columns_;
  std::vector<Member> members_;
  std::optional<Member> rest_;
};

/// Requires: a kind before kString.
DocumentView view_of_bits(MemberKind kind, std::int64_t bits);

}  // namespace braid::columnar::packed
