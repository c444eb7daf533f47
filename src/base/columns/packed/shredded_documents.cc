// SPDX-License-Identifier: Apache-2.0
#include "base/columns/packed/shredded_documents.h"

#include <algorithm>
#include <bit>
#include <tuple>

#include "base/columns/arrow/builder.h"
#include "base/env/read_together.h"

namespace braid::columnar::packed {
namespace {

arrow::TypeId column_type_of(MemberKind kind) {
  if (kind < MemberKind::kString) return arrow::TypeId::i64;
  return kind == MemberKind::kString ? arrow::TypeId::utf8 : arrow::TypeId::binary;
}

}  // namespace

DocumentView view_of_bits(MemberKind kind, std::int64_t bits) {
  using Holds = DocumentView::Kind;
  switch (kind) {
    case MemberKind::kBool: return {.kind = Holds::kBool, .integer = bits != 0 ? 1 : 0};
    case MemberKind::kFloat: return {.kind = Holds::kFloat, .real = std::bit_cast<double>(bits)};
    case MemberKind::kDate:
      return {.kind = Holds::kDate, .integer = static_cast<std::int32_t>(bits)};
    case MemberKind::kDateTime: return {.kind = Holds::kDateTime, .integer = bits};
    default: return {.kind = Holds::kInteger, .integer = bits};
  }
}

Result<std::unique_ptr<const ShreddedDocuments>> ShreddedDocuments::open(base::ByteReader& header,
                                                                         const Column& outer,
                                                                         const arrow::Buffer& body,
                                                                         Column::LoadPage load) {
  if (outer.type().id() != arrow::TypeId::binary) return damaged_column();
  auto out = std::make_unique<ShreddedDocuments>(std::move(load));
  for (std::uint64_t left = header.varint(); left > 0 && !header.failed(); --left)
    out->presences_.emplace_back(header, outer.rows());
  std::size_t offset = 0;
  for (std::uint64_t left = header.varint(); left > 0; --left) {
    Member member{header.bytes(), static_cast<MemberKind>(header.u8())};
    const std::uint64_t presence = header.varint();
    const std::uint64_t size = header.varint();
    const Member* const previous = out->members_.empty() ? nullptr : &out->members_.back();
    const bool is_in_order = member.kind == MemberKind::kRest
                                 ? left == 1
                                 : previous == nullptr || std::tie(previous->name, previous->kind) <
                                                              std::tie(member.name, member.kind);
    if (header.failed() || member.kind > MemberKind::kRest || !is_in_order ||
        presence >= out->presences_.size() || size > body.size() - offset ||
        size % arrow::kAlignment != 0)
      return damaged_column();
    member.rows = &out->presences_[presence];
    member.column = &out->columns_.emplace_back(body.part(offset, size),
                                                column_type_of(member.kind), member.rows->count());
    offset += size;
    if (member.kind == MemberKind::kRest) {
      out->rest_ = member;
    } else {
      out->members_.push_back(member);
    }
  }
  return std::unique_ptr<const ShreddedDocuments>(std::move(out));
}

std::span<const ShreddedDocuments::Member> ShreddedDocuments::named(std::string_view name) const {
  const auto first = std::ranges::lower_bound(members_, name, {}, &Member::name);
  auto end = first;
  while (end != members_.end() && end->name == name) ++end;
  return {first, end};
}

Result<DocumentView> ShreddedDocuments::value_at(const Member& member, std::size_t position,
                                                 std::string* scratch) const {
  BRAID_ASSIGN(const Column* const column, values(member));
  if (member.kind < MemberKind::kString) {
    BRAID_ASSIGN(const std::uint64_t bits, column->number(position));
    return view_of_bits(member.kind, static_cast<std::int64_t>(bits));
  }
  BRAID_ASSIGN(const std::string_view bytes,
               scratch != nullptr ? column->text(position, *scratch) : column->kept_text(position));
  if (member.kind == MemberKind::kString)
    return DocumentView{.kind = DocumentView::Kind::kString, .bytes = bytes};
  const DocumentView view = view_document(bytes);
  const bool is_valid = member.kind == MemberKind::kRest
                            ? view.kind == DocumentView::Kind::kObject
                            : view.kind != DocumentView::Kind::kCorrupt;
  if (!is_valid) return damaged_column();
  return view;
}

Result<DocumentView> ShreddedDocuments::find(std::size_t row, std::string_view name) const {
  for (const Member& member : named(name)) {
    const std::size_t position = member.rows->position_of(row);
    if (position != Presence::kAbsent) return value_at(member, position, nullptr);
  }
  if (!rest_ || !rest_->rows->contains(row)) return DocumentView{DocumentView::Kind::kNull};
  BRAID_ASSIGN(const DocumentView others, value_at(*rest_, rest_->rows->position_of(row), nullptr));
  return view_member(container_bytes(others), name);
}

template <class Visit>
Status ShreddedDocuments::merge_members(std::size_t row, bool keeps, const Visit& visit) const {
  std::string rest_scratch;
  std::string scratch;
  base::ByteReader others({});
  if (rest_ && rest_->rows->contains(row)) {
    BRAID_ASSIGN(const DocumentView object,
                 value_at(*rest_, rest_->rows->position_of(row), keeps ? nullptr : &rest_scratch));
    others = base::ByteReader(object.bytes);
  }
  const auto visit_others_before = [&](const Member* next) -> Status {
    while (others.remaining() > 0 &&
           (next == nullptr || base::ByteReader(others).bytes() < next->name)) {
      const std::string_view name = others.bytes();
      const DocumentView value = view_document(others.bytes());
      if (value.kind == DocumentView::Kind::kCorrupt) return damaged_column();
      visit(name, value);
    }
    return Unit{};
  };
  for (const Member& member : members_) {
    const std::size_t position = member.rows->position_of(row);
    if (position == Presence::kAbsent) continue;
    if (others.remaining() > 0) BRAID_TRY(visit_others_before(&member));
    BRAID_ASSIGN(const DocumentView value, value_at(member, position, keeps ? nullptr : &scratch));
    visit(member.name, value);
  }
  return visit_others_before(nullptr);
}

Status ShreddedDocuments::list(std::size_t row, std::vector<NamedView>& out) const {
  out.reserve(out.size() + members_.size());
  return merge_members(row, true, [&out](std::string_view name, const DocumentView& value) {
    out.emplace_back(name, value);
  });
}

Status ShreddedDocuments::append(std::size_t row, base::ByteWriter& out) const {
  begin_object(out);
  return merge_members(row, false, [&out](std::string_view name, const DocumentView& value) {
    append_member(out, name, value);
  });
}

Result<arrow::ArrayPointer> ShreddedDocuments::assemble(const Column& outer) const {
  if (load() != nullptr) BRAID_TRY(load()({}));
  arrow::BytesBuilder documents(outer.type());
  documents.reserve(outer.rows());
  std::string scratch;
  for (std::size_t row = 0; row < outer.rows(); ++row) {
    if (outer.is_null(row)) {
      documents.append_null();
      continue;
    }
    BRAID_ASSIGN(const std::string_view document, outer.text(row, scratch));
    BRAID_TRY(documents.append(document));
  }
  return documents.finish();
}

Status ShreddedDocuments::check() const {
  for (const InnerColumn& inner : columns_) {
    BRAID_ASSIGN(const Column* const column, inner.get(load()));
    BRAID_TRY(column->check());
  }
  return Unit{};
}

Status ShreddedDocuments::check(std::size_t row) const {
  return env::read_together(columns_.size(), [&](std::size_t i) -> Status {
    const Member& member = i < members_.size() ? members_[i] : *rest();
    if (!member.rows->contains(row)) return Unit{};
    BRAID_ASSIGN(const Column* const column, values(member));
    return column->check(member.rows->position_of(row));
  });
}

}  // namespace braid::columnar::packed
