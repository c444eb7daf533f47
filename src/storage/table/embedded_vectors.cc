// SPDX-License-Identifier: Apache-2.0
#include "storage/table/embedded_vectors.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "base/util/references.h"
#include "base/util/warnings.h"
#include "base/value/document.h"
#include "base/value/float_list.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"
#include "storage/schema/vector_models.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

const Value& no_value() {
  static const Value kNull;
  return kNull;
}

bool has_same_member(const RowImage& one, const RowImage& other, const schema::Member& member) {
  return columnar::same_value(value_of_member(one.values, member),
                              value_of_member(other.values, member));
}

class VectorAssigner {
  using Form = NodeWrite::Form;

 public:
  VectorAssigner(const NodeWrite& write, VectorSource* vectors, VectorGaps& gaps)
      : write_(write), type_(write.type), vectors_(vectors), gaps_(gaps) {}

  Result<bool> run() {
    std::vector<std::string> labels = given_labels();
    const Embeds given = embeds_for(type_, labels);
    if (write_.before != nullptr) {
      earlier_ = embeds_of(type_, *write_.before);
      if (write_.form == Form::kPatch || column(schema::kLabelsProperty) == nullptr)
        std::ranges::move(labels_before(), std::back_inserter(labels));
    }
    const Embeds embeds = embeds_for(type_, labels);
    for (const schema::Embed* const embed : embeds) BRAID_TRY(settle(*embed));
    for (const schema::Embed& embed : type_.embeds) {
      // Whether the text gets a vector depends on the stored labels.
      if (std::ranges::count(given, &embed) == 0 && assigned(embed.text()) != nullptr)
        reads_stored_ = true;
    }
    return reads_stored_;
  }

 private:
  Value* column(std::size_t index) const {
    const auto found = std::ranges::find(write_.assigned, index, &Assignments::value_type::first);
    return found == write_.assigned.end() ? nullptr : &found->second;
  }

  std::vector<std::string> given_labels() const {
    const Value* const labels = type_.is_schemaless ? column(schema::kLabelsProperty) : nullptr;
    if (labels == nullptr) return {};
    return labels_or_type({{}, {}, {}, {*labels}});
  }

  std::vector<std::string> labels_before() const {
    return type_.is_schemaless ? labels_or_type(*write_.before) : std::vector<std::string>();
  }

  const Value& stored(const schema::Member& member) const {
    return write_.before == nullptr ? no_value() : value_of_member(write_.before->values, member);
  }

  const std::string& name_of(const schema::Member& member) const {
    return type_.is_schemaless ? member.name : type_.properties[member.property].name;
  }

  /// The value that the write leaves, or null if it does not touch the stored one.
  const Value* written(const schema::Member& member) const {
    const bool is_whole = write_.before == nullptr || write_.form == Form::kWhole;
    const Value* const value = column(member.property);
    if (!type_.is_schemaless) {
      if (value != nullptr && !value->is_null()) return value;
      return value != nullptr || is_whole ? &type_.properties[member.property].default_value
                                          : nullptr;
    }
    if (write_.members != nullptr) {
      for (const auto& [name, each] : *write_.members) {
        if (name == member.name) return &each;
      }
      return nullptr;
    }
    const auto* const fields = value == nullptr ? nullptr : value->as<Value::Object>();
    const Value* const field =
        fields == nullptr ? nullptr : columnar::find_member(*fields, member.name);
    if (field != nullptr) return field;
    return is_whole || (value != nullptr && write_.form == Form::kUpdate) ? &no_value() : nullptr;
  }

  /// As written(), but null for a stored value that the client has not set itself.
  const Value* assigned(const schema::Member& member, bool is_vector = false) const {
    const Value* const value = written(member);
    if (value == nullptr || !columnar::same_value(*value, stored(member))) return value;
    if (write_.named != nullptr)
      return std::ranges::count(*write_.named, name_of(member)) > 0 ? value : nullptr;
    const bool is_in_document = type_.is_schemaless && write_.members == nullptr;
    return is_in_document && (value->is_null() || (is_vector && write_.form == Form::kUpdate))
               ? nullptr
               : value;
  }

  /// Whether the stored vector was written under the same declaration.
  bool was_computed(const schema::Embed& embed) const {
    return std::ranges::any_of(earlier_, [&](const schema::Embed* other) {
      return other->vector() == embed.vector() && other->text() == embed.text() &&
             other->model == embed.model && other->dimensions == embed.dimensions;
    });
  }

  /// That of the schema, or else that of the write's first vector.
  const std::string& model_of(const schema::Embed& embed) const {
    for (const FirstModel& first : gaps_.models) {
      if (first.table == type_.id && &type_.embeds[first.embed] == &embed) return first.model;
    }
    return embed.model;
  }

  enum class Trust : std::uint8_t { kNone, kVouched, kOtherModel };

  /// Whether a vector that the write gives is known to belong to the text.
  Trust trust_in(const schema::Embed& embed, const std::string& text, const Value& given,
                 bool is_outdated) {
    const auto model = vectors_ != nullptr ? vectors_->stamped_model(text, given) : std::nullopt;
    const std::string& own = model_of(embed);
    const bool fits = model && (*model == own || model->empty() || own.empty());
    if (fits) note_model(type_, embed, *model, gaps_);
    if (fits || (vectors_ != nullptr && vectors_->vouches_for_all())) return Trust::kVouched;
    if (model) return Trust::kOtherModel;
    return embed.is_given && !is_outdated ? Trust::kVouched : Trust::kNone;
  }

  Status settle(const schema::Embed& embed) {
    const Value& old_text = stored(embed.text());
    const Value& old_vector = stored(embed.vector());
    const Value* const new_text = assigned(embed.text());
    const Value& text = new_text != nullptr ? *new_text : old_text;
    const bool is_same_text = columnar::same_value(text, old_text);
    const bool is_newly_declared = !was_computed(embed);
    const Value* given = assigned(embed.vector(), true);
    if (given != nullptr && given->is_null()) given = nullptr;
    // A client may have changed the types of the numbers, as JSON does.
    const bool is_outdated = given != nullptr && !is_same_text && !old_text.is_null() &&
                             !old_vector.is_null() && floats_in(*given) == floats_in(old_vector);
    const std::string* const characters = embeddable_text(text);
    if (given != nullptr) {
      if (characters == nullptr) return is_outdated ? set(embed, {}) : Unit{};
      const Trust trust = trust_in(embed, *characters, *given, is_outdated);
      if (trust == Trust::kVouched) return Unit{};
      if (trust == Trust::kNone && is_same_text && !is_newly_declared) return Unit{};
    } else if (new_text == nullptr && (!is_newly_declared || text.is_null())) {
      return Unit{};
    }
    reads_stored_ = reads_stored_ || new_text == nullptr;
    const bool has_vector = is_same_text && !text.is_null() && !old_vector.is_null();
    const bool is_vouched = embed.is_given || (vectors_ != nullptr && vectors_->vouches_for_all());
    if (has_vector && (!is_newly_declared || is_vouched)) return set(embed, old_vector);
    if (characters == nullptr) return set(embed, {});
    const bool is_own =
        given != nullptr && !(has_vector && floats_in(*given) == floats_in(old_vector));
    return compute(embed, text, is_own && !(is_outdated && embed.is_given));
  }

  /// `replaces_given`: null would lose a vector that only the client has.
  Status compute(const schema::Embed& embed, const Value& text, bool replaces_given) {
    schema::Embed bound = embed;
    // A stamp of the same load may have brought another model than the configured one.
    if (embed.model.empty() && vectors_ != nullptr && model_of(embed) != vectors_->default_model())
      bound.model = model_of(embed);
    Result<Value> computed = vectors_ == nullptr ? Result<Value>(Value())
                                                 : embedded_vector(type_, bound, text, *vectors_);
    if (!computed) return with_refused_row(computed.error(), type_, embed, id());
    if (!computed->is_null()) {
      if (model_of(embed).empty()) note_model(type_, embed, vectors_->default_model(), gaps_);
      return set(embed, *std::move(computed));
    }
    if (!replaces_given) {
      ++gaps_.missing;
      return set(embed, {});
    }
    if (write_.stored == nullptr) return unverified(embed);
    BRAID_ASSIGN(Value known, embedded_vector(type_, embed, text, *write_.stored));
    // Another vector for the same text is the client's own, which must not be dropped.
    const Value* const given = written(embed.vector());
    if (known.is_null() || floats_in(known) != floats_in(*given)) return unverified(embed);
    return Unit{};
  }

  Error unverified(const schema::Embed& embed) const {
    const std::string& label = constrained_name(type_, embed.index.get());
    const std::string row = id();
    const std::string& name =
        type_.is_schemaless ? embed.vector_field : type_.properties[embed.property].name;
    const Error error =
        Error(ErrorCode::bad_request,
              fmt::format("the vector {} of {} may belong to another text or model, and no "
                          "embedding endpoint is configured to compute it",
                          name, row.empty() ? "a new " + label : label + " \"" + row + '"'))
            .with("type", label)
            .with("field", name)
            .with("remedy",
                  "omit the vector, or set BRAID_EMBED_URL; if the vectors belong to their texts, "
                  "specify <given_vectors>"_refs);
    return row.empty() ? error : error.with("id", row);
  }

  Status set(const schema::Embed& embed, Value vector) {
    if (type_.is_schemaless && write_.members != nullptr) {
      const std::string_view name = embed.vector_field;
      auto& members = *write_.members;
      auto place = std::ranges::lower_bound(members, name, {},
                                            [](const auto& member) { return member.first; });
      if (place == members.end() || place->first != name)
        place = members.emplace(place, name, Value());
      place->second = std::move(vector);
      return Unit{};
    }
    Value* target = column(embed.property);
    if (target == nullptr) {
      const bool is_kept = write_.before != nullptr && write_.form == Form::kUpdate;
      target = &write_.assigned
                    .emplace_back(embed.property,
                                  is_kept ? write_.before->values[embed.property] : Value())
                    .second;
    }
    if (type_.is_schemaless) {
      assign_field(*target, embed.vector_field, std::move(vector), write_.form == Form::kPatch);
    } else {
      *target = std::move(vector);
    }
    return Unit{};
  }

  /// Empty for a new node without a key.
  std::string id() const {
    if (write_.before != nullptr) return write_.before->id;
    RowWrite row;
    row.type = &type_;
    row.assigned = write_.assigned;
    auto made = id_of(std::move(row));
    return made ? *std::move(made) : std::string();
  }

  const NodeWrite& write_;
  const schema::NodeType& type_;
  VectorSource* vectors_;
  VectorGaps& gaps_;
  /// What applied to the stored row.
  Embeds earlier_;
  bool reads_stored_ = false;
};

}  // namespace

Embeds embeds_for(const schema::NodeType& type, std::span<const std::string> labels) {
  Embeds found;
  for (const schema::Embed& embed : type.embeds) {
    const auto has_same_vector = [&](const schema::Embed* other) {
      return other->vector_field == embed.vector_field;
    };
    if (!type.is_schemaless ||
        (std::ranges::find_first_of(labels, embed.index->labels) != labels.end() &&
         std::ranges::none_of(found, has_same_vector)))
      found.push_back(&embed);
  }
  return found;
}

Embeds embeds_of(const schema::NodeType& type, const RowImage& row) {
  if (!type.is_schemaless || type.embeds.empty()) return embeds_for(type, {});
  return embeds_for(type, labels_or_type(row));
}

const std::string* embeddable_text(const Value& value) {
  const auto* const text = value.as<std::string>();
  return text == nullptr || text->empty() || value.tag() != Value::Tag::kNone ? nullptr : text;
}

Value::Vector floats_in(const Value& value) {
  if (const auto* const vector = value.as<Value::Vector>()) return *vector;
  if (const auto floats = columnar::floats_of(value)) {
    Value::Vector singles = floats->singles();
    if (!columnar::FloatSpan(std::span<const float>(singles)).is_finite()) singles.clear();
    return singles;
  }
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return {};
  Value::Vector floats;
  for (const Value& element : *list) {
    const auto* const whole = element.as<std::int64_t>();
    const auto* const real = element.as<double>();
    if (whole != nullptr) {
      floats.push_back(static_cast<float>(*whole));
    } else if (real != nullptr && std::abs(*real) <= double{std::numeric_limits<float>::max()}) {
      floats.push_back(static_cast<float>(*real));
    } else {
      return {};
    }
  }
  return floats;
}

Result<Value> embedded_vector(const schema::NodeType& type, const schema::Embed& embed,
                              const Value& text, VectorSource& vectors) {
  const std::string* const characters = embeddable_text(text);
  if (characters == nullptr) return Value();
  BRAID_ASSIGN(Value::Vector vector, vectors.vector_of(*characters, embed.model, embed.dimensions));
  if (vector.empty()) return Value();
  if (!type.is_schemaless) return Value(std::move(vector));
  return columnar::float_list(columnar::FloatSpan(std::span<const float>(vector)));
}

Error with_refused_row(const Error& error, const schema::NodeType& type, const schema::Embed& embed,
                       std::string_view id) {
  if (error.reason() != ErrorReason::kTextRefused) return error;
  const std::string& field =
      type.is_schemaless ? embed.text_field : type.properties[embed.source].name;
  const std::string& label = constrained_name(type, embed.index.get());
  const Error named = error.with("type", label).with("field", field);
  if (id.empty()) return named.prefixed(fmt::format("{} of a new {}", field, label));
  return named.with("id", std::string(id))
      .prefixed(fmt::format("{} of {} \"{}\"", field, label, id));
}

Result<bool> assign_embedded_vectors(const NodeWrite& write, VectorSource* vectors,
                                     VectorGaps& gaps) {
  return VectorAssigner(write, vectors, gaps).run();
}

void VectorGaps::add(const VectorGaps& more) {
  missing += more.missing;
  for (const FirstModel& first : more.models) {
    if (std::ranges::count(models, first) == 0) models.push_back(first);
  }
}

void note_model(const schema::NodeType& type, const schema::Embed& embed, std::string model,
                VectorGaps& gaps) {
  if (!embed.model.empty() || model.empty()) return;
  const auto position = static_cast<std::size_t>(&embed - type.embeds.data());
  gaps.add({.models = {{type.id, position, std::move(model)}}});
}

void follow_texts(const schema::NodeType& type, std::span<const RowImage* const> versions,
                  RowImage& row) {
  for (const schema::Embed* const embed : embeds_of(type, row)) {
    const Value* chosen = nullptr;
    for (const RowImage* const version : versions) {
      if (version == nullptr || !has_same_member(*version, row, embed->text()) ||
          std::ranges::count(embeds_of(type, *version), embed) == 0)
        continue;
      if (chosen == nullptr || has_same_member(*version, row, embed->vector()))
        chosen = &value_of_member(version->values, embed->vector());
    }
    assign_member(row.values, embed->vector(), chosen != nullptr ? *chosen : no_value());
  }
}

void clear_foreign_vectors(const schema::NodeType& earlier, const schema::Pairing& columns,
                           const schema::NodeType& type, const RowImage* base, RowImage& row) {
  if (&earlier == &type || type.embeds.empty()) return;
  const Embeds own = embeds_of(earlier, row);
  for (const schema::Embed* const embed : embeds_of(type, row)) {
    const schema::Embed* const was = schema::embed_of_same_vector(own, columns, *embed);
    const bool is_foreign = was != nullptr
                                ? !schema::computes_alike(*was, columns, *embed)
                                : base != nullptr && !has_same_member(*base, row, embed->text()) &&
                                      has_same_member(*base, row, embed->vector());
    if (is_foreign) assign_member(row.values, embed->vector(), no_value());
  }
}

std::string missing_vectors_warning(std::uint64_t count) {
  return base::plain(
      fmt::format("{} not computed, because no embedding endpoint is configured; "
                  "set BRAID_EMBED_URL and run <@embed>"_refs,
                  count == 1 ? "1 vector was" : fmt::format("{} vectors were", count)));
}

void add_vector_warnings(const VectorGaps& gaps, std::vector<Warning>& warnings) {
  if (gaps.missing > 0)
    warnings.push_back(base::note("missing_vectors", missing_vectors_warning(gaps.missing)));
}

}  // namespace braid::table
