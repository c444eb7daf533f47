// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/writer.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/value/value_text.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::rdf {
namespace {

constexpr std::string_view kResultsXmlStart =
    "<?xml version=\"1.0\"?>\n<sparql xmlns=\"http://www.w3.org/2005/sparql-results#\">\n";

std::string iri_text(std::string_view iri, bool is_terse) {
  for (const auto& [prefix, space] : kPredeclaredPrefixes) {
    if (is_terse && iri.starts_with(space) && is_plain_word(iri.substr(space.size())))
      return fmt::format("{}:{}", prefix, iri.substr(space.size()));
  }
  if (is_valid_iri(iri)) return fmt::format("<{}>", iri);
  const auto is_invalid = [](char c) { return !is_valid_iri(std::string{'a', ':', c}); };
  return fmt::format("<{}>", base::percent_encode_if(iri, is_invalid));
}

bool is_bare_integer(const Term& term) {
  const std::string_view digits =
      std::string_view(term.value).substr(term.value.starts_with('-') ? 1 : 0);
  return term.is_literal() && stated_datatype(term) == "http://www.w3.org/2001/XMLSchema#integer" &&
         !digits.empty() && digits.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string written_term(const Term& term, bool is_terse) {
  if (term.is_blank()) return "_:" + term.value;
  if (term.is_iri()) return iri_text(term.value, is_terse);
  if (is_terse && is_bare_integer(term)) return term.value;
  std::string out;
  columnar::append_json_string(out, term.value);  // its escapes are also those of Turtle
  if (!term.language.empty()) return out + '@' + term.language;
  const std::string_view datatype = stated_datatype(term);
  return datatype.empty() ? out : out + "^^" + iri_text(datatype, is_terse);
}

const char* binding_kind(const Term& term) {
  if (term.is_literal()) return "literal";
  return term.is_iri() ? "uri" : "bnode";
}

void append_json_binding(std::string& out, const std::string& name, const Term& term) {
  if (!out.empty()) out += ',';
  columnar::append_json_string(out, name);
  out.append(R"(:{"type":")").append(binding_kind(term)).append(R"(","value":)");
  columnar::append_json_string(out, term.value);
  if (!term.language.empty()) {
    columnar::append_json_string(out.append(R"(,"xml:lang":)"), term.language);
  } else if (!stated_datatype(term).empty()) {
    columnar::append_json_string(out.append(R"(,"datatype":)"), stated_datatype(term));
  }
  out += '}';
}

bool is_xml_text(std::string_view text) {
  const auto is_control = [](unsigned char c) { return c < ' ' && c != '\t' && c != '\n'; };
  return std::ranges::none_of(text, is_control) &&
         text.find("\xEF\xBF\xBE") == std::string_view::npos &&
         text.find("\xEF\xBF\xBF") == std::string_view::npos;
}

std::string xml_binding(const std::string& name, const Term& term) {
  std::string attribute;
  if (!term.language.empty()) {
    attribute = fmt::format(" xml:lang=\"{}\"", base::escape_xml(term.language));
  } else if (!stated_datatype(term).empty()) {
    attribute = fmt::format(" datatype=\"{}\"", base::escape_xml(stated_datatype(term)));
  }
  return fmt::format("<binding name=\"{0}\"><{1}{2}>{3}</{1}></binding>", name, binding_kind(term),
                     attribute, base::escape_xml(term.value));
}

std::string csv_binding(const Term& term) {
  if (term.is_blank()) return term_text(term);
  if (term.value.find_first_of("\",\r\n") == std::string::npos) return term.value;
  return base::in_quotes(term.value, '"');
}

}  // namespace

std::string term_text(const Term& term) { return written_term(term, false); }

std::string DocumentWriter::begin() const {
  if (!is_terse_) return {};
  std::string out;
  for (const auto& [prefix, space] : kPredeclaredPrefixes)
    out += fmt::format("@prefix {}: <{}> .\n", prefix, space);
  return out + '\n';
}

std::string DocumentWriter::add(const Statement& statement) {
  std::string subject = written_term(statement.subject, is_terse_);
  std::string predicate = written_term(statement.predicate, is_terse_);
  const std::string object = written_term(statement.object, is_terse_);
  const std::string graph =
      statement.graph == nullptr ? "" : written_term(*statement.graph, is_terse_) + ' ';
  if (!is_terse_) return fmt::format("{} {} {} {}.\n", subject, predicate, object, graph);
  if (statement.predicate.value == kTypeIri) predicate = "a";
  std::string out;
  if (graph != graph_) {
    out = end();
    graph_ = graph;
    if (!graph.empty()) out += graph + "{\n";
  }
  if (subject != subject_) {
    out += fmt::format("{}{} {} ", subject_.empty() ? "" : " .\n", subject, predicate);
  } else {
    out += predicate == predicate_ ? ", " : fmt::format(" ;\n    {} ", predicate);
  }
  subject_ = std::move(subject);
  predicate_ = std::move(predicate);
  return out + object;
}

std::string DocumentWriter::end() {
  if (std::exchange(subject_, {}).empty()) return {};
  return graph_.empty() ? " .\n" : " .\n}\n";
}

std::string SolutionWriter::begin() const {
  std::string out;
  switch (format_) {
    case SparqlFormat::kJson:
      columnar::append_json(out, Value::List(variables_.begin(), variables_.end()));
      return R"({"head":{"vars":)" + out + R"(},"results":{"bindings":[)";
    case SparqlFormat::kXml:
      for (const std::string& name : variables_)
        out += fmt::format("<variable name=\"{}\"/>", name);
      return fmt::format("{}<head>{}</head>\n<results>\n", kResultsXmlStart, out);
    case SparqlFormat::kCsv: return fmt::format("{}\r\n", fmt::join(variables_, ","));
    case SparqlFormat::kTsv: break;
  }
  return variables_.empty() ? "\n" : fmt::format("?{}\n", fmt::join(variables_, "\t?"));
}

Result<std::string> SolutionWriter::add(std::span<const Term* const> row) {
  std::string out;
  for (std::size_t i = 0; i < row.size(); ++i) {
    if (i > 0 && format_ == SparqlFormat::kCsv) out += ',';
    if (i > 0 && format_ == SparqlFormat::kTsv) out += '\t';
    if (row[i] == nullptr) continue;
    switch (format_) {
      case SparqlFormat::kJson: append_json_binding(out, variables_[i], *row[i]); break;
      case SparqlFormat::kXml: out += xml_binding(variables_[i], *row[i]); break;
      case SparqlFormat::kCsv: out += csv_binding(*row[i]); break;
      case SparqlFormat::kTsv: out += written_term(*row[i], is_bare_integer(*row[i])); break;
    }
  }
  if (format_ == SparqlFormat::kJson)
    return (std::exchange(has_rows_, true) ? ",\n{" : "\n{") + out + '}';
  if (format_ != SparqlFormat::kXml) return out + (format_ == SparqlFormat::kCsv ? "\r\n" : "\n");
  if (is_xml_text(out)) return "<result>" + out + "</result>\n";
  return Error(ErrorCode::unsupported, "the result has a character that XML forbids; request JSON");
}

std::string SolutionWriter::end() const {
  if (format_ == SparqlFormat::kJson) return "]}}\n";
  return format_ == SparqlFormat::kXml ? "</results>\n</sparql>\n" : "";
}

std::string boolean_result(SparqlFormat format, bool answer) {
  switch (format) {
    case SparqlFormat::kJson: return fmt::format("{{\"head\":{{}},\"boolean\":{}}}\n", answer);
    case SparqlFormat::kXml:
      return fmt::format("{}<head/>\n<boolean>{}</boolean>\n</sparql>\n", kResultsXmlStart, answer);
    case SparqlFormat::kCsv: return fmt::format("boolean\r\n{}\r\n", answer);
    case SparqlFormat::kTsv: break;
  }
  return fmt::format("?boolean\n{}\n", answer);
}

}  // namespace braid::rdf
