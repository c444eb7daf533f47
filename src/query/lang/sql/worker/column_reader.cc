// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/worker/column_reader.h"

#include <algorithm>
#include <atomic>
#include <cstring>

namespace braid::sql {
namespace {

template <class Number>
void widen_entries(const char* bytes, std::size_t count, db::sel_t null_entry, db::sel_t* out) {
  const auto* const numbers = reinterpret_cast<const Number*>(bytes);
  for (std::size_t i = 0; i < count; ++i) out[i] = std::min<db::sel_t>(numbers[i], null_entry);
}

}  // namespace

ColumnReader::ColumnReader(base::ByteReader& reply, char* buffer, std::size_t rows)
    : encoding_(static_cast<Encoding>(reply.u64())) {
  if (encoding_ == Encoding::kValues) {
    values_ = *decode(read_section(reply));
    return;
  }
  validity_ = read_section(reply);
  if (encoding_ != Encoding::kFixed) {
    offsets_ = read_section(reply);
    text_ = read_section(reply);
  }
  if (encoding_ != Encoding::kText) {
    fixed_ = buffer + reply.offset() + sizeof(std::uint64_t);
    width_ = read_section(reply).size() / rows;
  }
  if (encoding_ != Encoding::kDictionary) return;
  static std::atomic<std::uint64_t> dictionaries = 0;
  dictionary_id_ = std::to_string(++dictionaries);
  dictionary_ = std::make_unique<db::Vector>(db::LogicalType::VARCHAR, entry_count() + 1);
  read_text(0, entry_count(), *dictionary_);
  db::FlatVector::GetData<db::string_t>(*dictionary_)[entry_count()] = db::string_t("", 0);
  if (!validity_.empty()) db::FlatVector::SetNull(*dictionary_, entry_count(), true);
}

bool ColumnReader::is_valid(std::size_t row) const {
  if (validity_.empty()) return true;
  const unsigned bits = static_cast<unsigned char>(validity_[row / 8]);
  return ((bits >> (row % 8)) & 1U) != 0;
}

void ColumnReader::read_timestamps(std::size_t first, std::size_t count, db::Vector& out) const {
  const auto* const ms = reinterpret_cast<const std::int64_t*>(fixed_) + first;
  auto* const times = db::FlatVector::GetData<db::timestamp_t>(out);
  for (std::size_t i = 0; i < count; ++i)
    times[i] = to_timestamp({is_valid(first + i) ? ms[i] : 0});
}

void ColumnReader::read_text(std::size_t first, std::size_t count, db::Vector& out) const {
  const auto* const offsets = reinterpret_cast<const std::uint32_t*>(offsets_.data()) + first;
  auto* const strings = db::FlatVector::GetData<db::string_t>(out);
  for (std::size_t i = 0; i < count; ++i)
    strings[i] = db::string_t(text_.data() + offsets[i], offsets[i + 1] - offsets[i]);
}

void ColumnReader::read_dictionary(std::size_t first, std::size_t count, db::Vector& out) const {
  db::SelectionVector entries(count);
  const auto null_entry = static_cast<db::sel_t>(entry_count());
  const char* const numbers = fixed_ + first * width_;
  if (width_ == 1) widen_entries<std::uint8_t>(numbers, count, null_entry, entries.data());
  if (width_ == 2) widen_entries<std::uint16_t>(numbers, count, null_entry, entries.data());
  if (width_ == 4) widen_entries<std::uint32_t>(numbers, count, null_entry, entries.data());
  for (std::size_t i = 0; !validity_.empty() && i < count; ++i) {
    if (!is_valid(first + i)) entries.set_index(i, null_entry);
  }
  out.Dictionary(*dictionary_, entry_count() + 1, entries, count);
  db::DictionaryVector::SetDictionaryId(out, dictionary_id_);
}

void ColumnReader::read(std::size_t first, std::size_t count, db::Vector& out) const {
  switch (encoding_) {
    case Encoding::kValues: {
      const auto& values = field<Value::List>(values_, "values");
      for (std::size_t i = 0; i < count; ++i)
        out.SetValue(i, to_cell(values[first + i], out.GetType()));
      return;
    }
    case Encoding::kDictionary: read_dictionary(first, count, out); return;
    case Encoding::kText: read_text(first, count, out); break;
    case Encoding::kFixed:
      if (out.GetType().id() == db::LogicalTypeId::TIMESTAMP) {
        read_timestamps(first, count, out);
      } else {
        db::FlatVector::SetData(out, db::data_ptr_cast(fixed_) + first * width_);
      }
      break;
  }
  if (validity_.empty()) return;
  db::ValidityMask& mask = db::FlatVector::Validity(out);
  mask.Initialize(STANDARD_VECTOR_SIZE);
  std::memcpy(mask.GetData(), validity_.data() + first / 8, (count + 7) / 8);
}

}  // namespace braid::sql
