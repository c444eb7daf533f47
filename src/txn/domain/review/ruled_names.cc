// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/review/ruled_names.h"

#include <utility>

#include "base/util/coding.h"
#include "txn/domain/arguments.h"
#include "txn/domain/review/review_records.h"

namespace braid::domain {
namespace {

constexpr const char* kRuledTypesKey = "_rules";

std::string opener_key(std::uint64_t number) { return reviewer_key(number, ""); }

}  // namespace

std::string encode_ruled_types(const RuledTypes& types) {
  base::ByteWriter writer;
  writer.varint(types.size());
  for (const auto& [type, names] : types) {
    writer.bytes(type);
    for (const std::set<std::string>* const list : {&names.properties, &names.labels}) {
      writer.varint(list->size());
      for (const std::string& name : *list) writer.bytes(name);
    }
    writer.varint(names.has_all_labels ? 1 : 0);
  }
  return std::move(writer).take();
}

Result<RuledTypes> decode_ruled_types(std::string_view bytes) {
  base::ByteReader reader(bytes);
  RuledTypes types;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    RuledNames& names = types[std::string(reader.bytes())];
    for (std::set<std::string>* const list : {&names.properties, &names.labels}) {
      for (std::uint64_t count = reader.varint(); count > 0 && !reader.failed(); --count)
        list->emplace(reader.bytes());
    }
    names.has_all_labels = reader.varint() != 0;
  }
  if (encode_ruled_types(types) != bytes) reader.fail();
  BRAID_TRY(reader.finish("names of row rules"));
  return types;
}

Result<RuledTypes> read_ruled_types(const commit::DomainView& view) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, kRuledTypesKey));
  return stored ? decode_ruled_types(*stored) : RuledTypes();
}

DomainRequest rules_operation(const RuledTypes& types) {
  return {review::kDomain, std::string(kRulesOperation), std::string(kRequestScope),
          columnar::make_fields({{"types", Blob{encode_ruled_types(types)}}})};
}

Status decide_rules(const DomainRequest& operation, EntryBuffer& entries) {
  const std::string& bytes = argument<Blob>(operation, "types").bytes;
  BRAID_ASSIGN(const RuledTypes types, decode_ruled_types(bytes));
  if (types.empty()) {
    entries.remove(kRuledTypesKey);
  } else {
    entries.put(kRuledTypesKey, bytes);
  }
  return Unit{};
}

Status note_opener(const DomainRequest& open, std::uint64_t number, EntryBuffer& entries) {
  const bool is_restricted = columnar::find_field(open.arguments, "restricted") != nullptr;
  BRAID_ASSIGN(const auto rules, entries.get(kRuledTypesKey));
  if (!rules && !is_restricted) return Unit{};
  const auto* const identity = columnar::find_field_as<std::string>(open.arguments, "identity");
  entries.put(opener_key(number),
              (is_restricted ? "r" : "u") + (identity != nullptr ? *identity : std::string()));
  return Unit{};
}

Status forget_opener(std::uint64_t number, EntryBuffer& entries) {
  BRAID_ASSIGN(const auto known, entries.get(opener_key(number)));
  if (known) entries.remove(opener_key(number));
  return Unit{};
}

Result<std::optional<Opener>> read_opener(const commit::DomainView& view, std::uint64_t number) {
  BRAID_ASSIGN(const auto stored, view.get(kRequestScope, opener_key(number)));
  if (!stored || stored->empty()) return std::optional<Opener>();
  return std::optional(Opener{stored->front() != 'u', stored->substr(1)});
}

}  // namespace braid::domain
