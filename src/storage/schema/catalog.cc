// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/catalog.h"

#include <algorithm>
#include <limits>
#include <mutex>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/schema/lexer.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/parser.h"
#include "storage/schema/printer.h"

namespace braid::schema {
namespace {

constexpr std::uint16_t kFormatVersion = 1;
constexpr std::uint16_t kEditVersion = 2;
/// One id is left over, so that next_id() itself never wraps.
constexpr std::uint64_t kNextIdMax = std::numeric_limits<std::uint64_t>::max();

Error mismatch(std::string_view what) {
  return Error(ErrorCode::corrupt, fmt::format("the ids of a catalog {}", what));
}

/// Checks P3 over a growing set of ids.
class IdCheck {
 public:
  explicit IdCheck(std::uint64_t next_id) : next_id_(next_id) {}

  Status add(std::uint64_t id) {
    if (id == 0 || id >= next_id_) return mismatch("lie outside of 1 to the next id");  // (P3)
    if (!seen_.insert(id).second) return mismatch("are not distinct");                  // (P3)
    return Unit{};
  }

 private:
  std::uint64_t next_id_;
  std::unordered_set<std::uint64_t> seen_;
};

Status set_ids(RecordType& type, const StableIds::OfType& ids, IdCheck& check) {
  if (ids.properties.size() != type.properties.size()) {
    return mismatch(fmt::format("do not match the properties of {}", type.name));
  }
  BRAID_TRY(check.add(ids.id.value));
  type.id = ids.id;
  for (std::size_t i = 0; i < ids.properties.size(); ++i) {
    BRAID_TRY(check.add(ids.properties[i].value));
    type.properties[i].id = ids.properties[i];
  }
  std::sort(type.key.begin(), type.key.end(), [&type](const Member& left, const Member& right) {
    if (left.kind != right.kind) return left.kind < right.kind;
    if (left.kind != Member::Kind::property) return false;
    return type.properties[left.property].id < type.properties[right.property].id;
  });
  return Unit{};
}

StableIds::OfType ids_of(const RecordType& type) {
  StableIds::OfType out;
  out.id = type.id;
  for (const Property& property : type.properties) out.properties.push_back(property.id);
  return out;
}

/// The previous declaration that `declared` continues, or nullptr. A @rename_from that the previous
/// schema already had has done its work; a new one wins over the name, so names can be swapped.
template <class Declared, class Find>
auto predecessor(const Declared& declared, const Find& find) {
  const std::string& old_name = declared.notes.rename_from;
  const auto namesake = find(declared.name);
  if (old_name.empty() || (namesake != nullptr && namesake->notes.rename_from == old_name))
    return namesake;
  const auto renamed = find(old_name);
  return renamed != nullptr ? renamed : namesake;
}

/// Where an edge type has or had several tables, each continues the one between the same node
/// types.
const EdgeType* previous_table(const Schema& previous, const EdgeType& edge, const StableIds& ids) {
  const EdgeType* const before = predecessor(edge, [&](std::string_view name) {
    const EdgeType* const found = previous.edge_type(name);
    return found != nullptr && found->name == name ? found : nullptr;
  });
  if (before == nullptr || (before->table_count == 1 && edge.table_count == 1)) return before;
  const NodeType* const from = previous.node_type(ids.nodes[edge.from].id);
  const NodeType* const to = previous.node_type(ids.nodes[edge.to].id);
  return from != nullptr && to != nullptr ? previous.table_between(*before, *from, *to) : nullptr;
}

/// Draws from the counter, and remembers which identities of the previous catalog went on.
class Assigner {
 public:
  explicit Assigner(std::uint64_t next_id) : next_id_(next_id) {}

  std::uint64_t next_id() const { return next_id_; }

  /// `before`: the table that `type` continues, or nullptr.
  Result<StableIds::OfType> assign(const RecordType& type, const RecordType* before) {
    StableIds::OfType out;
    BRAID_ASSIGN(const std::uint64_t id, continued_or_drawn(before, type.name, type.span));
    out.id = TableId{id};
    for (const Property& property : type.properties) {
      const Property* const property_before =
          before == nullptr ? nullptr : previous_property(*before, property);
      BRAID_ASSIGN(const std::uint64_t property_id,
                   continued_or_drawn(property_before, property.name, property.span));
      out.properties.push_back(PropertyId{property_id});
    }
    // The order records how the table is hashed (docs/formats/content-hash.md).
    if (type.is_schemaless && before == nullptr) std::ranges::reverse(out.properties);
    return out;
  }

 private:
  template <class Before>
  Result<std::uint64_t> continued_or_drawn(const Before* before, const std::string& name,
                                           const SourceSpan& span) {
    if (before == nullptr) {
      if (next_id_ >= kNextIdMax) {
        return Error(ErrorCode::resource_limit, "the graph has used up its ids");
      }
      return next_id_++;  // (P4)
    }
    if (!continued_.emplace(before->id.value).second) {
      return Error(ErrorCode::type_error,
                   fmt::format("{} and another declaration both continue {}; remove one "
                               "@rename_from",
                               name, before->name))
          .at(span);
    }
    return before->id.value;
  }

  std::uint64_t next_id_;
  std::unordered_set<std::uint64_t> continued_;
};

void write_ids(base::ByteWriter& writer, const std::vector<StableIds::OfType>& types) {
  writer.varint(types.size());
  for (const StableIds::OfType& type : types) {
    writer.varint(type.id.value);
    writer.varint(type.properties.size());
    for (const PropertyId id : type.properties) writer.varint(id.value);
  }
}

std::vector<StableIds::OfType> read_ids(base::ByteReader& reader) {
  std::vector<StableIds::OfType> out;
  const std::uint64_t types = reader.varint();
  for (std::uint64_t i = 0; i < types && !reader.failed(); ++i) {
    StableIds::OfType& type = out.emplace_back();
    type.id = TableId{reader.varint()};
    const std::uint64_t properties = reader.varint();
    for (std::uint64_t j = 0; j < properties && !reader.failed(); ++j) {
      type.properties.push_back(PropertyId{reader.varint()});
    }
  }
  return out;
}

Status check_text_size(std::size_t bytes) {
  if (bytes <= kSourceBytesMax) return Unit{};
  return Error(ErrorCode::resource_limit,
               fmt::format("the canonical schema text has {} bytes; at most {} are stored", bytes,
                           kSourceBytesMax));
}

bool differs_only_in_named(const Catalog& catalog, const Catalog& previous) {
  if (catalog.next_id() < previous.next_id()) return false;
  const Schema& now = catalog.schema();
  if (now.shares_types_with(previous.schema())) return true;
  StableIds ids = previous.ids();
  ids.next_id = catalog.next_id();
  return ids == catalog.ids() && print(Document{now.document().declarations}) ==
                                     print(Document{previous.schema().document().declarations});
}

NamedList named_from(const NamedList& all, std::size_t first) {
  NamedList rest;
  for (; first < all.size(); ++first) rest.push_back(all[first]);
  return rest;
}

Error damaged_text(const Error& cause) {
  return {ErrorCode::corrupt, "the schema text of a catalog: " + cause.message()};
}

Error not_canonical() {
  return {ErrorCode::corrupt, "the schema text of a catalog is not in canonical form"};
}

Result<Catalog> decode_edit(base::ByteReader& reader, const Catalog& previous) {
  const std::uint64_t next_id = reader.u64();
  const std::string_view text = reader.bytes();
  std::vector<std::size_t> dropped;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    const std::uint64_t position = reader.varint();
    if (position >= previous.schema().document().named.size() ||
        (!dropped.empty() && position <= dropped.back()))
      reader.fail();
    dropped.push_back(position);
  }
  if (next_id < previous.next_id()) reader.fail();
  BRAID_TRY(reader.finish("catalog"));
  const Result<Document> added = parse(text);
  if (!added) return damaged_text(added.error());
  if (print(Document{{}, false, added->named}) != text) return not_canonical();
  Result<Catalog> edited = previous.with_named(dropped, added->named, next_id);
  if (!edited) return damaged_text(edited.error());
  return edited;
}

}  // namespace

struct Catalog::Text {
  std::once_flag once;
  std::string printed;
};

Catalog::Catalog(Schema schema, std::uint64_t next_id, std::size_t text_bytes)
    : schema_(std::move(schema)),
      next_id_(next_id),
      text_bytes_(text_bytes),
      text_(std::make_shared<Text>()) {}

const std::string& Catalog::text() const {
  std::call_once(text_->once, [this] { text_->printed = print(schema_.document()); });
  return text_->printed;
}

Result<Catalog> Catalog::with_named(std::span<const std::size_t> dropped, const NamedList& added,
                                    std::uint64_t next_id) const {
  BRAID_ASSIGN(Schema edited, schema_.with_named(dropped, added));
  std::size_t bytes = text_bytes_;
  for (const NamedDeclaration& each : added) bytes += print(each).size() + 1;
  for (const std::size_t at : dropped) bytes -= print(schema_.document().named[at]).size() + 1;
  if (!added.empty()) BRAID_TRY(check_text_size(bytes));
  return Catalog(std::move(edited), next_id, bytes);
}

Result<Catalog> Catalog::with_named(const NamedList& all, std::uint64_t next_id) const {
  const auto difference = schema_.document().named.difference_to(all);
  return with_named(difference.erased, named_from(all, difference.kept), next_id);
}

Result<Catalog> Catalog::make(Schema schema, const StableIds& ids) {
  if (ids.nodes.size() != schema.node_types_.size() ||
      ids.edges.size() != schema.edge_types_->size()) {
    return mismatch("do not match the types of its schema");
  }
  IdCheck check(ids.next_id);
  for (std::size_t i = 0; i < ids.nodes.size(); ++i) {
    BRAID_TRY(set_ids(schema.own_table(false, i), ids.nodes[i], check));
  }
  for (std::size_t i = 0; i < ids.edges.size(); ++i) {
    BRAID_TRY(set_ids(schema.own_table(true, i), ids.edges[i], check));
  }
  if (ids.next_id == 0) return mismatch("have no next id");
  schema.rebuild_lookups();
  const std::size_t blank_line = schema.document().named.empty() ? 1 : 0;
  Catalog out(std::move(schema), ids.next_id, blank_line);
  BRAID_TRY(check_text_size(out.text().size()));
  out.text_bytes_ += out.text().size();
  return out;
}

StableIds Catalog::ids() const {
  StableIds out;
  out.next_id = next_id_;
  for (const NodeType& type : schema_.node_types()) out.nodes.push_back(ids_of(type));
  for (const EdgeType& type : schema_.edge_types()) out.edges.push_back(ids_of(type));
  return out;
}

const Property* previous_property(const RecordType& previous, const Property& property) {
  return predecessor(property, [&](const std::string& name) { return previous.property(name); });
}

Result<Catalog> assign_identities(Schema schema, const IdentityOptions& options) {
  const Catalog* const previous = options.previous;
  const std::uint64_t first = std::max<std::uint64_t>(1, options.next_id_min);
  Assigner assigner(previous == nullptr ? first : std::max(first, previous->next_id()));
  StableIds ids;
  for (const NodeType& type : schema.node_types()) {
    const NodeType* const before = predecessor(type, [previous](std::string_view name) {
      return previous == nullptr ? nullptr : previous->schema().node_type(name);
    });
    BRAID_ASSIGN(ids.nodes.emplace_back(), assigner.assign(type, before));
  }
  for (const EdgeType& type : schema.edge_types()) {
    const EdgeType* const before =
        previous == nullptr ? nullptr : previous_table(previous->schema(), type, ids);
    BRAID_ASSIGN(ids.edges.emplace_back(), assigner.assign(type, before));
  }
  ids.next_id = assigner.next_id();
  return Catalog::make(std::move(schema), ids);
}

Result<Catalog> make_catalog(std::string_view source, const IdentityOptions& options) {
  BRAID_ASSIGN(Document document, parse(source));
  BRAID_ASSIGN(Schema schema, resolve(std::move(document)));
  return assign_identities(std::move(schema), options);
}

std::string encode(const Catalog& catalog) {
  base::ByteWriter writer;
  writer.u16(kFormatVersion);
  writer.u64(catalog.next_id());
  writer.bytes(catalog.text());
  const StableIds ids = catalog.ids();
  write_ids(writer, ids.nodes);
  write_ids(writer, ids.edges);
  return std::move(writer).take();
}

std::string encode(const Catalog& catalog, const Catalog& previous) {
  constexpr std::size_t kSmallTextBytes = 4096;
  if (previous.text_bytes() <= kSmallTextBytes || !differs_only_in_named(catalog, previous))
    return encode(catalog);
  const NamedList& all = catalog.schema().document().named;
  const auto difference = previous.schema().document().named.difference_to(all);
  base::ByteWriter writer;
  writer.u16(kEditVersion);
  writer.u64(catalog.next_id());
  writer.bytes(print(Document{{}, false, named_from(all, difference.kept)}));
  writer.varint(difference.erased.size());
  for (const std::size_t position : difference.erased) writer.varint(position);
  return std::move(writer).take();
}

bool is_stored_as_edit(std::string_view bytes) {
  return base::ByteReader(bytes).u16() == kEditVersion;
}

Result<Catalog> decode_catalog(std::string_view bytes, const Catalog* previous) {
  base::ByteReader reader(bytes);
  const std::uint16_t version = reader.u16();
  if (version == kEditVersion && previous != nullptr) return decode_edit(reader, *previous);
  if (!reader.failed() && version != kFormatVersion) {
    return Error(ErrorCode::format_mismatch,
                 fmt::format("this catalog has format version {}; this Braid reads {}", version,
                             kFormatVersion));
  }
  StableIds ids;
  ids.next_id = reader.u64();
  const std::string_view text = reader.bytes();
  ids.nodes = read_ids(reader);
  ids.edges = read_ids(reader);
  BRAID_TRY(reader.finish("catalog"));

  Result<Document> document = parse(text);
  if (!document) return damaged_text(document.error());
  Result<Schema> schema = resolve_stored(*std::move(document));
  if (!schema) return damaged_text(schema.error());
  Result<Catalog> catalog = Catalog::make(*std::move(schema), ids);
  const bool is_too_long = !catalog && catalog.error().code() == ErrorCode::resource_limit;
  if (is_too_long || (catalog && catalog->text() != text)) return not_canonical();  // (P5)
  if (catalog && previous != nullptr && differs_only_in_named(*catalog, *previous))
    return previous->with_named(catalog->schema().document().named, catalog->next_id());
  return catalog;
}

}  // namespace braid::schema
