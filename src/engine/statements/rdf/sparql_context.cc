// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/sparql_context.h"

#include <algorithm>
#include <functional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/references.h"
#include "base/util/similar_name.h"
#include "braid/multi_graph.h"
#include "engine/statements/rdf/rdf_access.h"
#include "query/datum/convert.h"
#include "query/lang/sparql/rdf/formats.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/property_literals.h"
#include "query/lang/sparql/rdf/reader.h"
#include "query/lang/sparql/syntax.h"

namespace braid::engine {
namespace {

std::optional<rdf::Term> service_term(const Value& binding, const std::string& blank_prefix) {
  const auto* const text = rdf::member_or_null(binding, "value").as<std::string>();
  if (text == nullptr) return std::nullopt;
  const std::string_view type = rdf::text_member(binding, "type");
  const std::string_view language = rdf::text_member(binding, "xml:lang");
  if (type == "uri") return rdf::Term::iri(*text);
  if (type == "bnode") return rdf::Term::blank(blank_prefix + base::hex(*text));
  if (!type.ends_with("literal") || !(language.empty() || rdf::is_valid_language(language)))
    return std::nullopt;
  return rdf::make_literal(*text, rdf::text_member(binding, "datatype"), language);
}

Result<std::vector<sparql::Bindings>> service_solutions(const FetchedDocument& response,
                                                        const std::string& blank_prefix) {
  const Error malformed(
      ErrorCode::bad_request,
      fmt::format("<{}> did not answer with SPARQL results in JSON", response.url));
  columnar::PropertyType json;
  json.kind = columnar::ScalarKind::json;
  const Value document = read_json_literal(response.body, json).value_or(Value());
  const auto* const rows =
      rdf::member_or_null(rdf::member_or_null(document, "results"), "bindings").as<Value::List>();
  if (rows == nullptr) return malformed;
  std::vector<sparql::Bindings> solutions;
  for (const Value& row : *rows) {
    const auto* const members = row.as<Value::Object>();
    if (members == nullptr) return malformed;
    sparql::Bindings& solution = solutions.emplace_back();
    for (std::size_t i = 0; i < members->names.size(); ++i) {
      auto term = service_term(members->values[i], blank_prefix);
      if (!term) return malformed;
      solution.emplace_back(members->names[i], *std::move(term));
    }
  }
  return solutions;
}

Status read_fetched(const FetchedDocument& document, const rdf::StatementSink& sink) {
  auto syntax = rdf::syntax_of_media(document.content_type);
  if (!syntax) syntax = rdf::syntax_of_path(document.url);
  if (!syntax) {
    return Error(ErrorCode::unsupported,
                 fmt::format("<{}> is not Turtle, N-Triples, N-Quads or TriG", document.url));
  }
  const Status read = rdf::read_document(document.body, {*syntax, document.url}, sink);
  return read ? read : read.error().with("url", document.url);
}

void add_matched(const sparql::Pattern& pattern, sparql::Variables& out);

void add_matched(const sparql::Expression& expression, sparql::Variables& out) {
  if (expression.pattern) add_matched(*expression.pattern, out);
  for (const sparql::Expression& argument : expression.arguments) add_matched(argument, out);
}

/// Adds the variables that match anything while they are unbound.
void add_matched(const sparql::Pattern& pattern, sparql::Variables& out) {
  for (const sparql::Node& node : pattern.nodes) {
    if (node.is_variable() && pattern.kind != sparql::Pattern::Kind::kBind) out.insert(node.index);
  }
  for (const sparql::Pattern& child : pattern.children) add_matched(child, out);
  for (const sparql::Expression& expression : pattern.expressions) add_matched(expression, out);
  if (pattern.query) add_matched(pattern.query->where, out);
}

const std::string* iri_parameter(const Value& value) {
  const auto* const members = value.as<Value::Object>();
  if (members == nullptr || members->names.size() != 1 || members->names[0] != "iri")
    return nullptr;
  return members->values[0].as<std::string>();
}

/// Adds the variables that the text computes, and those that stand where no literal can.
void add_variable_roles(const sparql::Pattern& pattern, sparql::Variables& computed,
                        sparql::Variables& resources) {
  using Kind = sparql::Pattern::Kind;
  const sparql::Quad& nodes = pattern.nodes;
  if (pattern.kind == Kind::kBind) computed.insert(nodes[0].index);
  if (pattern.kind == Kind::kTriple || pattern.kind == Kind::kGraph) {
    for (const sparql::Node& node : {nodes[0], nodes[1]}) {
      if (node.is_variable()) resources.insert(node.index);
    }
  }
  for (const sparql::Pattern& child : pattern.children)
    add_variable_roles(child, computed, resources);
  if (pattern.query == nullptr) return;
  for (const sparql::Assignment& one : pattern.query->assignments) computed.insert(one.target);
  add_variable_roles(pattern.query->where, computed, resources);
}

/// The names of a request's variables.
struct VariableNames {
  std::set<std::string> bound_by_parameter;
  /// Neither bound by a parameter nor computed.
  std::vector<std::string> open;
  std::vector<std::string> open_to_literals;
};

VariableNames variable_names(const sparql::Request& request, const Parameters& parameters) {
  VariableNames names;
  for (const sparql::Operation& operation : request.syntax->operations) {
    sparql::Variables computed;
    sparql::Variables resources;
    add_variable_roles(operation.query.where, computed, resources);
    for (const sparql::Assignment& one : operation.query.assignments) computed.insert(one.target);
    for (sparql::Variable i = 0; i < operation.variables.size(); ++i) {
      const std::string& name = operation.variables[i];
      if (name.empty()) continue;
      if (parameters.contains(name)) {
        names.bound_by_parameter.insert(name);
      } else if (!computed.contains(i)) {
        names.open.push_back(name);
        if (!resources.contains(i)) names.open_to_literals.push_back(name);
      }
    }
  }
  return names;
}

/// Whether a text in any language has `$name` or `?name`.
bool has_variable_named(std::string_view text, const std::string& name) {
  for (auto at = text.find(name, 1); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    if ((text[at - 1] == '$' || text[at - 1] == '?') &&
        (end == text.size() || !base::is_word_byte(text[end])))
      return true;
  }
  return false;
}

}  // namespace

std::vector<std::string> spanned_graphs(const sparql::Request& update,
                                        const sparql::Bindings& bindings,
                                        const SparqlDataset& dataset) {
  std::set<std::string> names;
  const auto add = [&](const std::string& iri) {
    if (iri.starts_with(multi_graph::kIriPrefix))
      names.insert(iri.substr(multi_graph::kIriPrefix.size()));
  };
  const auto add_dataset = [&](const auto& lists) {
    for (const std::string& iri : lists.default_graphs) add(iri);
    for (const std::string& iri : lists.named_graphs) add(iri);
  };
  add_dataset(dataset);
  for (const auto& [name, term] : bindings) {
    if (term.is_iri()) add(term.value);
  }
  for (const sparql::Operation& operation : update.syntax->operations) {
    add_dataset(operation);
    for (const rdf::Term& term : operation.constants) {
      if (term.is_iri()) add(term.value);
    }
  }
  return {names.begin(), names.end()};
}

Error not_a_participant(const std::string& name) {
  return Error(ErrorCode::bad_request,
               "the update names a Braid graph that is not part of its transaction")
      .with("participant", name)
      .with("remedy",
            "use \"<@transaction run>\" with <transaction.with>, or a server's /sparql route"_refs);
}

Result<sparql::Bindings> sparql_bindings(const Parameters& parameters) {
  sparql::Bindings bindings;
  for (const auto& [name, value] : parameters) {
    BRAID_TRY(datum::from_value(value));  // validates text and temporal values
    if (value.is_null()) continue;
    const std::string* const iri = iri_parameter(value);
    if (iri != nullptr && !rdf::is_valid_iri(*iri)) {
      return Error(ErrorCode::type_error, "the parameter is not a valid absolute IRI")
          .with("parameter", name);
    }
    bindings.emplace_back(name, iri != nullptr ? rdf::Term::iri(*iri) : rdf::literal_of(value));
  }
  return bindings;
}

std::vector<Error> misnamed_parameters(const sparql::Request& request, const Parameters& parameters,
                                       std::span<const std::string_view> others) {
  constexpr std::size_t kReportedMax = 20;
  std::vector<Error> errors;
  if (parameters.empty()) return errors;
  const VariableNames names = variable_names(request, parameters);
  for (const auto& parameter : parameters) {
    const std::string& name = parameter.first;
    const auto has_it = [&](std::string_view text) { return has_variable_named(text, name); };
    if (names.bound_by_parameter.contains(name) || std::ranges::any_of(others, has_it)) continue;
    const bool fits_any = iri_parameter(parameter.second) != nullptr ||
                          names.bound_by_parameter.empty() ||
                          base::similar_name(name, names.open, std::identity{}).has_value();
    const std::vector<std::string>& candidates = fits_any ? names.open : names.open_to_literals;
    if (candidates.empty()) continue;
    const std::string& closest = *std::ranges::min_element(
        candidates, {},
        [&](const std::string& variable) { return base::misspelling_distance(name, variable); });
    errors.push_back(
        Error(ErrorCode::bad_request,
              fmt::format("the parameter \"{}\" names no variable, and no parameter binds ?{}",
                          name, closest))
            .with("parameter", name)
            .with("variable", closest)
            .with("remedy", fmt::format("name it \"{}\", or leave it out", closest)));
    if (errors.size() == kReportedMax) break;
  }
  return errors;
}

Status check_update_parameters(const sparql::Request& update, const Parameters& parameters,
                               std::span<const std::string_view> others) {
  if (const auto errors = misnamed_parameters(update, parameters, others); !errors.empty())
    return errors.front();
  for (const sparql::Operation& operation : update.syntax->operations) {
    sparql::Variables matched;
    add_matched(operation.query.where, matched);
    for (const sparql::Variable variable : matched) {
      const auto given = parameters.find(operation.variables[variable]);
      if (given == parameters.end() || !given->second.is_null()) continue;
      return Error(ErrorCode::bad_request,
                   fmt::format("the parameter {} is null, so its pattern would match any value",
                               given->first))
          .with("parameter", given->first)
          .with("remedy", "give it a value, or leave it out to match any value");
    }
  }
  return Unit{};
}

Result<const FetchedDocument*> SparqlInputs::fetch(env::HttpRequest request,
                                                   datum::Budget& budget) {
  const std::pair key(request.url, std::string(request.body));
  if (const auto found = fetched_.find(key); found != fetched_.end()) return &found->second;
  request.poll = [&budget] { return budget.poll(); };
  BRAID_ASSIGN(FetchedDocument document, fetch_from_allowed_host(std::move(request)));
  constexpr std::uint64_t kParsedBytesPerByte = 8;
  BRAID_TRY(budget.check_room(document.body.size() * kParsedBytesPerByte));
  BRAID_TRY(budget.hold(document.body.size()));
  return &fetched_.emplace(key, std::move(document)).first->second;
}

sparql::Context SparqlInputs::context(rdf::QuadStore& store, datum::Budget& budget,
                                      env::Random& random) {
  sparql::Context made{
      store, budget, random, parameters_, dataset_.default_graphs, dataset_.named_graphs};
  made.load = [this, &budget](const std::string& iri, const rdf::StatementSink& sink) -> Status {
    const env::HttpRequest request{
        .url = iri, .headers = {{"Accept", fmt::format("{}", fmt::join(rdf::kSyntaxMedia, ", "))}}};
    BRAID_ASSIGN(const FetchedDocument* const document, fetch(request, budget));
    return read_fetched(*document, sink);
  };
  made.service = [this, &budget, &random](
                     const std::string& iri,
                     const std::string& query) -> Result<std::vector<sparql::Bindings>> {
    const env::HttpRequest request{.method = "POST",
                                   .url = iri,
                                   .headers = {{"Accept", "application/sparql-results+json"},
                                               {"Content-Type", "application/sparql-query"}},
                                   .body = query};
    BRAID_ASSIGN(const FetchedDocument* const response, fetch(request, budget));
    return service_solutions(*response, fmt::format("s{:x}_", random.u64()));
  };
  return made;
}

}  // namespace braid::engine
