// SPDX-License-Identifier: Apache-2.0
#include <string_view>
#include <utility>

#include "braid/elements.h"

namespace braid {
namespace {

/// The members of a tagged object. Those that are not taken are its properties.
class TaggedMembers {
 public:
  TaggedMembers(const Value& value, Value::Tag tag) {
    const auto* object = value.as<Value::Object>();
    if (value.tag() != tag || object == nullptr) return;
    for (std::size_t i = 0; i < object->names.size() && i < object->values.size(); ++i) {
      members_.emplace_back(object->names[i], &object->values[i]);
    }
  }

  /// nullptr if the member is missing or has another type.
  template <class T>
  const T* take(std::string_view name) {
    for (auto& [key, value] : members_) {
      if (key == name && value != nullptr) return std::exchange(value, nullptr)->template as<T>();
    }
    return nullptr;
  }

  PropertyMap rest() const {
    PropertyMap properties;
    for (const auto& [key, value] : members_) {
      if (value == nullptr || value->is_null()) continue;
      properties.emplace(key.substr(key.starts_with("@@") ? 1 : 0), *value);
    }
    return properties;
  }

 private:
  std::vector<std::pair<std::string_view, const Value*>> members_;
};

std::optional<std::string> as_label(const Value& value) {
  const auto* text = value.as<std::string>();
  return text == nullptr ? std::nullopt : std::optional(*text);
}

template <class T>
std::optional<std::vector<T>> read_each(const Value::List* list,
                                        std::optional<T> (*read)(const Value&)) {
  if (list == nullptr) return std::nullopt;
  std::vector<T> out;
  for (const Value& value : *list) {
    std::optional<T> element = read(value);
    if (!element) return std::nullopt;
    out.push_back(*std::move(element));
  }
  return out;
}

}  // namespace

std::optional<NodeValue> as_node(const Value& value) {
  TaggedMembers members(value, Value::Tag::kNode);
  const auto* id = members.take<std::string>("@id");
  auto labels = read_each(members.take<Value::List>("@labels"), as_label);
  if (id == nullptr || !labels) return std::nullopt;
  return NodeValue{*id, *std::move(labels), members.rest()};
}

std::optional<EdgeValue> as_edge(const Value& value) {
  TaggedMembers members(value, Value::Tag::kEdge);
  const auto* id = members.take<std::string>("@id");
  const auto* type = members.take<std::string>("@type");
  const auto* from = members.take<std::string>("@src");
  const auto* to = members.take<std::string>("@dst");
  if (id == nullptr || type == nullptr || from == nullptr || to == nullptr) return std::nullopt;
  return EdgeValue{*id, *type, *from, *to, members.rest()};
}

std::optional<PathValue> as_path(const Value& value) {
  TaggedMembers members(value, Value::Tag::kPath);
  auto nodes = read_each(members.take<Value::List>("nodes"), as_node);
  auto edges = read_each(members.take<Value::List>("edges"), as_edge);
  if (!nodes || !edges || nodes->size() != edges->size() + 1) return std::nullopt;
  return PathValue{*std::move(nodes), *std::move(edges)};
}

}  // namespace braid
