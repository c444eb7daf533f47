// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/schema_command.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/convert.h"
#include "query/lang/cypher/parser.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/search_annotations.h"
#include "storage/schema/text_analyzers.h"

namespace braid::cypher {
namespace {

Error wrong_setting(std::string_view what, std::string_view wanted) {
  return {ErrorCode::type_error, fmt::format("{} must be {}", what, wanted)};
}

Result<std::string> text_setting(const Value& value, std::string_view what) {
  const auto* const text = value.as<std::string>();
  if (text == nullptr || value.tag() != Value::Tag::kNone) return wrong_setting(what, "a string");
  return *text;
}

/// A single string counts as a list.
Result<std::vector<std::string>> texts_setting(const Value& value, std::string_view what) {
  const auto* const list = value.as<Value::List>();
  std::vector<std::string> texts;
  for (const Value& item : list != nullptr ? *list : Value::List{value}) {
    BRAID_ASSIGN(texts.emplace_back(), text_setting(item, what));
  }
  return texts;
}

Status set_dimensions(const Value& value, schema::NamedDeclaration& index) {
  // JavaScript clients send every number as a float.
  double count = value.is<double>() ? *value.as<double>() : 0;
  const Value number = columnar::convert_exactly(value, columnar::ScalarKind::i32);
  if (const auto* const whole = number.as<std::int32_t>()) count = *whole;
  if (count != std::floor(count) || count < 1 || count > schema::kIndexDimensionsMax) {
    return wrong_setting("`vector.dimensions`",
                         fmt::format("an integer from 1 to {}", schema::kIndexDimensionsMax));
  }
  index.dimensions = static_cast<std::uint32_t>(count);
  return Unit{};
}

Status set_similarity(const Value& value, schema::NamedDeclaration& index) {
  constexpr std::string_view kName = "`vector.similarity_function`";
  BRAID_ASSIGN(const std::string given, text_setting(value, kName));
  const std::string name = base::lower_case(given);
  if (name != "cosine" && name != "euclidean")
    return wrong_setting(kName, "'cosine' or 'euclidean'");
  index.metric = name == "cosine" ? schema::Metric::cosine : schema::Metric::l2;
  return Unit{};
}

Status set_index_setting(const std::string& name, const Value& value,
                         schema::NamedDeclaration& index) {
  // These tune structures that Braid does not have.
  constexpr std::array<std::string_view, 5> kIgnored = {
      "spatial.", "fulltext.eventually_consistent", "vector.hnsw.", "vector.quantization.",
      "vector.default_search_expansion_factor"};
  const std::string key = base::lower_case(name);
  if (index.kind == schema::NamedDeclaration::Kind::vector) {
    if (key == "vector.dimensions") return set_dimensions(value, index);
    if (key == "vector.similarity_function") return set_similarity(value, index);
    if (key == "embed.given") {
      if (!value.is<bool>()) return wrong_setting(cited(key), "true or false");
      index.is_given = *value.as<bool>();
      return Unit{};
    }
    if (key == "embed.source" || key == "embed.model") {
      std::string& setting = key == "embed.source" ? index.embed_source : index.embed_model;
      BRAID_ASSIGN(setting, text_setting(value, cited(key)));
      if (setting.empty()) return wrong_setting(cited(key), "a string that is not empty");
      return Unit{};
    }
  }
  if (index.kind == schema::NamedDeclaration::Kind::fulltext && key == "fulltext.analyzer") {
    BRAID_ASSIGN(index.analyzer, text_setting(value, "`fulltext.analyzer`"));
    index.analyzer = std::string(schema::stored_analyzer(index.analyzer));
    return Unit{};
  }
  if (std::ranges::any_of(kIgnored, [&](std::string_view start) { return key.starts_with(start); }))
    return Unit{};
  return Error(ErrorCode::type_error, "this kind of index has no setting " + cited(name))
      .with("remedy",
            "a vector index takes `vector.dimensions`, `vector.similarity_function`, "
            "`embed.source`, `embed.model` and `embed.given`, and a full-text index takes "
            "`fulltext.analyzer`");
}

Status set_index_settings(const Value& settings, const std::string& prefix,
                          schema::NamedDeclaration& index) {
  const auto* const map = settings.as<Value::Object>();
  if (map == nullptr) return wrong_setting("the settings of an index", "a map");
  for (std::size_t i = 0; i < map->names.size(); ++i)
    BRAID_TRY(set_index_setting(prefix + map->names[i], map->values[i], index));
  return Unit{};
}

Status set_index_options(const Value& options, schema::NamedDeclaration& index) {
  const auto* const map = options.as<Value::Object>();
  if (map == nullptr) return wrong_setting("OPTIONS", "a map");
  for (std::size_t i = 0; i < map->names.size(); ++i) {
    const std::string key = base::lower_case(map->names[i]);
    if (key == "indexconfig") {
      BRAID_TRY(set_index_settings(map->values[i], "", index));
    } else if (key != "indexprovider") {
      return wrong_setting("the option " + cited(map->names[i]),
                           "`indexConfig` or `indexProvider`");
    }
  }
  return Unit{};
}

/// The parser has checked their number.
Status set_index_arguments(const Value::List& arguments, schema::NamedDeclaration& index) {
  BRAID_ASSIGN(index.name, text_setting(arguments[0], "the name of the index"));
  if (arguments.size() == 1) return Unit{};
  BRAID_ASSIGN(index.labels, texts_setting(arguments[1], "a label or relationship type"));
  BRAID_ASSIGN(index.properties, texts_setting(arguments[2], "the name of a property"));
  if (index.kind == schema::NamedDeclaration::Kind::vector) {
    BRAID_TRY(set_dimensions(arguments[3], index));
    return set_similarity(arguments[4], index);
  }
  if (arguments.size() == 3) return Unit{};
  return set_index_settings(arguments[3], "fulltext.", index);
}

}  // namespace

Result<std::shared_ptr<const SchemaCommand>> schema_command_of(std::string_view text) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  SyntaxTree tree;
  BRAID_TRY(Parser(text, std::move(tokens), tree).parse_statement());
  return std::move(tree.command);
}

Result<schema::NamedEdit> bind_command(const SchemaCommand& command, const Parameters& parameters,
                                       const Value& settings) {
  using Naming = SchemaCommand::Naming;
  schema::NamedEdit edit = command.edit;
  schema::NamedDeclaration& declaration = edit.declaration;
  if (declaration.kind == schema::NamedDeclaration::Kind::fulltext)
    declaration.analyzer = schema::kDefaultAnalyzer;
  if (command.naming == Naming::first_argument) {
    const auto* const arguments = settings.as<Value::List>();
    if (arguments == nullptr) return wrong_setting("the name of the index", "a string");
    BRAID_TRY(set_index_arguments(*arguments, declaration));
  } else if (!command.settings.empty()) {
    BRAID_TRY(set_index_options(settings, declaration));
  }
  if (command.naming == Naming::generated) declaration.name = schema::generated_name(declaration);
  if (command.naming == Naming::parameter) {
    const auto given = parameters.find(declaration.name);
    BRAID_ASSIGN(declaration.name, text_setting(given != parameters.end() ? given->second : Value(),
                                                "the name $" + declaration.name));
  }
  if (edit.action == schema::NamedEdit::Action::create) BRAID_TRY(schema::check_named(declaration));
  return edit;
}

}  // namespace braid::cypher
