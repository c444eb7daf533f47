// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/row_versions.h"

#include <utility>

#include "base/value/value_codec.h"
#include "storage/table/schema_version.h"

namespace braid::verify {

Lineage lineage_of(const manifest::Branch& branch, Position at) {
  Lineage lineage = branch.forks;
  lineage.insert(lineage.begin(), {branch.incarnation, at});
  return lineage;
}

std::string RowVersion::encode() const {
  base::ByteWriter out;
  for (const std::uint64_t number :
       {branch.value, position.value, stamp.value, source, offset, size_bytes})
    out.varint(number);
  return std::move(out).take();
}

RowVersion RowVersion::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  return {{in.varint()}, {in.varint()}, {in.varint()}, in.varint(), in.varint(), in.varint()};
}

std::size_t RowVersions::number_of(Source source) {
  const auto [at, is_new] = numbers_.try_emplace(
      {source.pin ? source.pin->object : "", source.type->id, source.type->layout()},
      sources_.size());
  if (is_new) sources_.push_back(std::move(source));
  return at->second;
}

Result<std::shared_ptr<const table::Fragment>> RowVersions::open(std::size_t number) {
  constexpr std::uint64_t kReadBytesMax = std::uint64_t{8} << 20U;
  constexpr std::uint64_t kOpenBytes = std::uint64_t{2} << 10U;
  if (read_bytes_ > kReadBytesMax) {
    // An unpacked fragment is costly to open again, because it checks whole columns.
    idle_ = std::exchange(open_, {});
    std::erase_if(idle_,
                  [](const auto& entry) { return !entry.second || entry.second->is_packed(); });
    read_bytes_ = 0;
  }
  auto& fragment = open_[number];
  if (fragment == nullptr) fragment = std::move(idle_[number]);
  if (fragment == nullptr) {
    const Source& from = sources_[number];
    BRAID_ASSIGN(fragment, fragments_.uncached_fragment(*from.pin, from.type, from.is_edge));
    read_bytes_ += kOpenBytes;
  }
  return fragment;
}

void RowVersions::copy(const table::RowImage& row, RowVersion& version) {
  const schema::RecordType& type = *sources_[version.source].type;
  base::ByteWriter out;
  for (const std::string* const id : {&row.id, &row.src, &row.dst}) out.bytes(*id);
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    if (row.values[i].is_null()) continue;
    out.varint(i);
    columnar::encode_value(out, type.properties[i].type, row.values[i]);
  }
  version.offset = copies_.append(out.view());
  version.size_bytes = out.size();
}

Result<table::RowImage> RowVersions::read_copy(const RowVersion& version) const {
  const schema::RecordType& type = *sources_[version.source].type;
  const std::string bytes = copies_.read(version.offset, version.size_bytes);
  BRAID_TRY(Status(scratch_->status()));
  base::ByteReader in(bytes);
  table::RowImage row;
  for (std::string* const id : {&row.id, &row.src, &row.dst}) *id = in.bytes();
  row.values.resize(type.properties.size());
  while (in.remaining() > 0) {
    const std::size_t i = in.varint();
    BRAID_ASSIGN(row.values[i], columnar::decode_value(in, type.properties[i].type));
  }
  return row;
}

Result<table::RowImage> RowVersions::read(const RowVersion& version, const schema::RecordType& as,
                                          Access access) {
  const Source& from = sources_[version.source];
  if (from.pin == nullptr) {
    BRAID_ASSIGN(table::RowImage row, read_copy(version));
    return table::convert_row(std::move(row), *from.type, as);
  }
  BRAID_ASSIGN(const auto fragment, access == Access::kScan
                                        ? open(version.source)
                                        : fragments_.fragment(*from.pin, from.type, from.is_edge));
  read_bytes_ += (from.pin->size_bytes / fragment->rows()) + (8 * from.type->properties.size());
  BRAID_ASSIGN(const auto place, fragment->place_of(static_cast<std::uint32_t>(version.offset)));
  BRAID_ASSIGN(table::FragmentRow stored, fragment->read(place));
  return table::convert_row(std::move(stored.row), *from.type, as);
}

std::string RowVersions::key_of(TableId table) {
  base::ByteWriter key;
  key.varint(table.value);
  return std::move(key).take();
}

std::string RowVersions::key_of(TableId table, std::string_view id) {
  return state::with_id(key_of(table), id);
}

void RowVersions::put(std::string row_key, const RowVersion& version) {
  versions_.put(with_numbers(std::move(row_key), {~version.branch.value, ~version.position.value}),
                version.encode());
}

// A branch is younger than its ancestors, so the keys of a lineage ascend.
RowVersion RowVersions::find(const std::string& row_key, const Lineage& lineage) {
  std::optional<RowVersion> found;
  for (const manifest::Fork& step : lineage) {
    if (found && found->branch < step.branch) continue;
    const auto& at =
        versions_.seek(with_numbers(row_key, {~step.branch.value, ~step.position.value}));
    if (!at.starts_with(row_key)) break;
    found = RowVersion::decode(at.value());
    if (found->branch == step.branch) return *found;
  }
  return {};
}

void RowVersions::set_unknown(TableId table, const Lineage& lineage, bool unknown) {
  if (unknown != is_unknown(table, lineage))
    unknown_[{table, lineage.front().branch, lineage.front().position}] = unknown;
}

bool RowVersions::is_unknown(TableId table, const Lineage& lineage) const {
  for (const manifest::Fork& step : lineage) {
    const auto at = unknown_.lower_bound(std::tuple(table, step.branch, step.position));
    if (at == unknown_.end() || std::get<TableId>(at->first) != table) break;
    if (std::get<BranchIncarnation>(at->first) == step.branch) return at->second;
  }
  return false;
}

}  // namespace braid::verify
