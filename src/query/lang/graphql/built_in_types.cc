// SPDX-License-Identifier: Apache-2.0
// The types, root fields and directives that do not depend on the graph's schema.
#include <algorithm>

#include "query/lang/graphql/type_system.h"

namespace braid::graphql {
namespace {

/// From words of the form `name:Type`, or `NAME` for enum values.
Fields declare(std::string_view words) {
  Fields out;
  while (!words.empty()) {
    const std::string_view word = words.substr(0, words.find(' '));
    const std::size_t colon = word.find(':');
    out.push_back({std::string(word.substr(0, colon))});
    if (colon != std::string_view::npos) out.back().type = word.substr(colon + 1);
    words.remove_prefix(std::min(words.size(), word.size() + 1));
  }
  return out;
}

void add_introspection(TypeSystem& out) {
  const auto object = [&](const char* name, std::string_view words) {
    for (Field& field : out.add(Type::Kind::kObject, name, declare(words)).fields) {
      if (field.name == "fields" || field.name == "enumValues" || field.name == "args" ||
          field.name == "inputFields")
        field.arguments.push_back(
            {.name = "includeDeprecated", .type = "Boolean", .defaults_to_false = true});
    }
  };
  object("__Schema",
         "description:String types:[__Type!]! queryType:__Type! mutationType:__Type "
         "subscriptionType:__Type directives:[__Directive!]!");
  object("__Type",
         "kind:__TypeKind! name:String description:String fields:[__Field!] interfaces:[__Type!] "
         "possibleTypes:[__Type!] enumValues:[__EnumValue!] inputFields:[__InputValue!] "
         "ofType:__Type specifiedByURL:String");
  object("__Field",
         "name:String! description:String args:[__InputValue!]! type:__Type! isDeprecated:Boolean! "
         "deprecationReason:String");
  object("__InputValue",
         "name:String! description:String type:__Type! defaultValue:String isDeprecated:Boolean! "
         "deprecationReason:String");
  object("__EnumValue",
         "name:String! description:String isDeprecated:Boolean! deprecationReason:String");
  object("__Directive",
         "name:String! description:String locations:[__DirectiveLocation!]! args:[__InputValue!]! "
         "isRepeatable:Boolean!");
  out.add(Type::Kind::kEnum, "__TypeKind",
          declare("SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL"));
  out.add(
      Type::Kind::kEnum, "__DirectiveLocation",
      declare(
          "QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD INLINE_FRAGMENT "
          "VARIABLE_DEFINITION SCHEMA SCALAR OBJECT FIELD_DEFINITION ARGUMENT_DEFINITION INTERFACE "
          "UNION ENUM ENUM_VALUE INPUT_OBJECT INPUT_FIELD_DEFINITION"));
  out.meta_fields = {{.name = "__typename", .type = "String!", .role = Role::kTypeName},
                     {"__schema", "__Schema!"},
                     {"__type", "__Type", declare("name:String!")}};
}

void add_roots(TypeSystem& out) {
  using enum Type::Kind;
  out.add(kObject, "SeriesPoint", declare("time:DateTime! value:Float!"));
  out.add(kInput, "SeriesPointInput", declare("time:DateTime! value:Float!"));
  out.add(kObject, "StagedTransaction", declare("id:ID! expiresAt:DateTime!"));
  out.add(kObject, "CommitReceipt",
          declare("commit:ID version:BigInt! key:String! replayed:Boolean! nodesInserted:Int! "
                  "nodesUpdated:Int! nodesDeleted:Int! edgesInserted:Int! edgesUpdated:Int! "
                  "edgesDeleted:Int!"));
  out.add(kObject, "Query",
          {{"_sdl", "String!", {}, "This schema in the schema definition language."},
           {"_blob", "Bytes", declare("digest:String! namespace:String"), "The content of a blob."},
           {"_measurements", "[SeriesPoint!]!",
            declare("series:String! node:String from:DateTime to:DateTime"),
            "The points of a time series. The range excludes `to`."}});
  out.add(kObject, "Mutation",
          {{"putBlob", "String", declare("data:Bytes! namespace:String"),
            "Stores a blob and returns its digest."},
           {"appendMeasurements", "Int",
            declare("series:String! node:String points:[SeriesPointInput!]!"),
            "Adds points to a time series and returns how many were given."},
           {"beginTransaction", "StagedTransaction", declare("id:ID"),
            "Opens a transaction for @transaction. Must be the only root field."},
           {"commitTransaction", "CommitReceipt", declare("id:ID!"),
            "Commits what was staged; safe to repeat. Must be the only root field."},
           {"rollbackTransaction", "Boolean", declare("id:ID!"),
            "Discards what was staged. Must be the only root field."}});
}

}  // namespace

TypeSystem built_in_types() {
  using enum Type::Kind;
  TypeSystem out;
  for (const char* name : {"Int", "Float", "String", "Boolean", "ID"}) out.add(kScalar, name);
  out.add(kScalar, "BigInt", {}, "A 64-bit integer as a string. Input may also be a number.");
  out.add(kScalar, "Date", {}, "An ISO 8601 date, such as 2024-05-31.");
  out.add(kScalar, "DateTime", {}, "An ISO 8601 instant, such as 2024-05-31T12:00:00.000Z.");
  out.add(kScalar, "Bytes", {}, "Bytes in base 64 with padding.");
  out.add(kScalar, "JSON", {}, "Any JSON value.");
  out.add(kEnum, "SortDirection",
          {{.name = "ASC", .stored = "ASC"}, {.name = "DESC", .stored = "DESC"}});
  for (const char* name : {"skip", "include"}) {
    out.directives.push_back({.name = name,
                              .arguments = declare("if:Boolean!"),
                              .locations = {"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"}});
  }
  out.directives.push_back({.name = "transaction",
                            .arguments = declare("id:ID!"),
                            .description = "Runs the operation in a staged transaction.",
                            .locations = {"QUERY", "MUTATION"}});
  add_introspection(out);
  add_roots(out);
  return out;
}

}  // namespace braid::graphql
