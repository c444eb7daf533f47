// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/reader.h"

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>

#include <fmt/format.h>
#include <serd/serd.h>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/naming.h"

namespace braid::rdf {
namespace {

/// serd recurses for each `[` and `(` without a limit, so the reader measures its use of the stack.
constexpr std::uintptr_t kParserStackBytesMax = std::uintptr_t{256} << 10U;

std::string_view node_text(const SerdNode* node) {
  if (node == nullptr || node->buf == nullptr) return {};
  return {reinterpret_cast<const char*>(node->buf), node->n_bytes};
}

class DocumentReader {
 public:
  DocumentReader(std::string_view text, const ReadOptions& options, const StatementSink& sink)
      : text_(text), options_(options), sink_(sink), base_(options.base) {}

  Status read() {
    constexpr SerdSyntax kSyntaxes[] = {SERD_TURTLE, SERD_NTRIPLES, SERD_NQUADS, SERD_TRIG};
    if (const std::size_t end = base::utf8_end(text_); end != text_.size()) {
      next_ = end + 1;
      return located(Error(ErrorCode::parse_error, "invalid UTF-8; save the file as UTF-8"));
    }
    stack_top_ = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    const std::unique_ptr<SerdReader, void (*)(SerdReader*)> reader(
        serd_reader_new(kSyntaxes[static_cast<std::size_t>(options_.syntax)], this, nullptr,
                        on_base, on_prefix, on_statement, nullptr),
        serd_reader_free);
    serd_reader_set_strict(reader.get(), true);
    serd_reader_set_error_sink(reader.get(), on_error, this);
    // With pages of one byte, next_ is the parser's position.
    const SerdStatus status =
        serd_reader_read_source(reader.get(), on_read, [](void*) { return 0; }, this, nullptr, 1);
    if (failure_) return *failure_;
    if (status <= SERD_FAILURE && next_ > text_.size()) return Unit{};
    return located(Error(ErrorCode::parse_error, "expected a complete statement"));
  }

 private:
  static DocumentReader& of(void* handle) { return *static_cast<DocumentReader*>(handle); }

  static std::size_t on_read(void* out, std::size_t /*size*/, std::size_t /*count*/, void* handle) {
    DocumentReader& self = of(handle);
    const auto frame = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    if (self.stack_top_ - frame > kParserStackBytesMax) {
      self.record(Error(ErrorCode::resource_limit,
                        "brackets are nested too deeply; use blank node labels instead"));
    }
    if (self.failure_ || self.next_ > self.text_.size()) return 0;
    // The added line end lets serd finish the last token.
    *static_cast<char*>(out) = self.next_ < self.text_.size() ? self.text_[self.next_] : '\n';
    ++self.next_;
    return 1;
  }

  static SerdStatus on_error(void* handle, const SerdError* error) {
    char buffer[200] = {};
    // NOLINTNEXTLINE(clang-analyzer-*): serd has started the argument list
    static_cast<void>(std::vsnprintf(buffer, sizeof buffer, error->fmt, *error->args));
    std::string message = buffer;
    if (message.ends_with('\n')) message.pop_back();
    return of(handle).record(Error(ErrorCode::parse_error, base::printable(message)));
  }

  static SerdStatus on_base(void* handle, const SerdNode* iri) {
    DocumentReader& self = of(handle);
    self.base_ = self.resolved(node_text(iri));
    return SERD_SUCCESS;
  }

  static SerdStatus on_prefix(void* handle, const SerdNode* name, const SerdNode* iri) {
    DocumentReader& self = of(handle);
    self.prefixes_[std::string(node_text(name))] = self.resolved(node_text(iri));
    return SERD_SUCCESS;
  }

  static SerdStatus on_statement(void* handle, SerdStatementFlags /*flags*/, const SerdNode* graph,
                                 const SerdNode* subject, const SerdNode* predicate,
                                 const SerdNode* object, const SerdNode* datatype,
                                 const SerdNode* language) {
    DocumentReader& self = of(handle);
    if (self.failure_) return SERD_ERR_BAD_SYNTAX;
    return self.record([&]() -> Status {
      BRAID_ASSIGN(const Term s, self.resource(subject));
      BRAID_ASSIGN(const Term p, self.resource(predicate));
      BRAID_ASSIGN(const Term o, object->type == SERD_LITERAL
                                     ? self.literal(object, datatype, node_text(language))
                                     : self.resource(object));
      if (graph == nullptr || graph->type == SERD_NOTHING) return self.sink_({s, p, o});
      if (self.options_.syntax != RdfSyntax::kNQuads && self.options_.syntax != RdfSyntax::kTrig)
        return Error(ErrorCode::parse_error, "a graph name needs TriG or N-Quads");
      BRAID_ASSIGN(const Term g, self.resource(graph));
      return self.sink_({s, p, o, &g});
    }());
  }

  std::string resolved(std::string_view iri) const {
    return base_.empty() || is_valid_iri(iri) ? std::string(iri) : resolve_iri(base_, iri);
  }

  Result<Term> literal(const SerdNode* node, const SerdNode* datatype, std::string_view language) {
    std::string lexical(node_text(node));
    if (base::utf8_end(lexical) != lexical.size())
      return Error(ErrorCode::parse_error,
                   "an escape names a surrogate; use \\U with eight digits");
    if (!language.empty() && !is_valid_language(language))
      return Error(ErrorCode::parse_error, "expected a language tag such as en or en-GB");
    if (datatype == nullptr || datatype->type == SERD_NOTHING) {
      // serd omits the datatype of an integer that is directly followed by the statement's dot.
      // In N-Quads, which has no bare numbers, it has always read the dot by now.
      const bool is_integer =
          options_.syntax != RdfSyntax::kNQuads && text_.substr(0, next_ - 1).ends_with('.');
      return make_literal(std::move(lexical),
                          is_integer ? "http://www.w3.org/2001/XMLSchema#integer" : "", language);
    }
    BRAID_ASSIGN(const Term type, resource(datatype));
    return make_literal(std::move(lexical), type.value);
  }

  Result<Term> blank(std::string_view label) {
    const auto [entry, is_new] = blanks_.try_emplace(std::string(label), blanks_.size());
    return Term::blank(options_.blank_prefix + std::to_string(entry->second));
  }

  Result<Term> resource(const SerdNode* node) {
    const std::string_view text = node_text(node);
    if (node->type == SERD_BLANK) return blank(text);
    std::string iri;
    if (node->type == SERD_CURIE) {
      const std::size_t colon = text.find(':');
      const auto prefix = prefixes_.find(text.substr(0, colon));
      if (colon == std::string_view::npos || prefix == prefixes_.end()) {
        return Error(ErrorCode::parse_error,
                     fmt::format("the prefix of \"{:.100}\" is not declared", text));
      }
      iri = prefix->second + std::string(text.substr(colon + 1));
    } else {
      iri = resolved(text);
    }
    if (base::utf8_end(iri) != iri.size())
      return Error(ErrorCode::parse_error, "an escape in an IRI names a surrogate");
    if (is_valid_iri(iri)) return Term::iri(std::move(iri));
    return Error(ErrorCode::parse_error, fmt::format("<{:.100}> is not a valid absolute IRI", iri))
        .with("remedy",
              "set a base IRI with @base or <base>, and percent-encode special characters"_refs);
  }

  Error located(const Error& error) const {
    const std::string_view before = text_.substr(0, std::max<std::size_t>(next_, 1) - 1);
    const auto column =
        std::ranges::count_if(before.substr(before.rfind('\n') + 1), base::starts_character);
    return error.with("line", static_cast<std::uint64_t>(std::ranges::count(before, '\n') + 1))
        .with("column", static_cast<std::uint64_t>(column + 1));
  }

  SerdStatus record(const Status& status) {
    if (!status && !failure_) failure_ = located(status.error());
    return status ? SERD_SUCCESS : SERD_ERR_BAD_SYNTAX;
  }

  std::string_view text_;
  const ReadOptions& options_;
  const StatementSink& sink_;
  std::string base_;
  std::map<std::string, std::string, std::less<>> prefixes_;
  std::unordered_map<std::string, std::size_t> blanks_;
  std::size_t next_ = 0;
  std::uintptr_t stack_top_ = 0;
  std::optional<Error> failure_;
};

bool has_numbered_label(std::string_view text, std::string_view start) {
  for (std::size_t at = text.find(start); at != std::string_view::npos; at = text.find(start, at)) {
    at += start.size();
    if (at < text.size() && text[at] >= '0' && text[at] <= '9') return true;
  }
  return false;
}

}  // namespace

Status read_document(std::string_view text, const ReadOptions& options, const StatementSink& sink) {
  text = base::without_mark(text);
  // In these syntaxes serd renames _:b1 to _:B1, which could merge two nodes.
  if ((options.syntax == RdfSyntax::kTurtle || options.syntax == RdfSyntax::kTrig) &&
      has_numbered_label(text, "_:B") && has_numbered_label(text, "_:b")) {
    return Error(ErrorCode::unsupported,
                 "the document has blank node labels like both _:b1 and _:B1; rename one kind");
  }
  return DocumentReader(text, options, sink).read();
}

}  // namespace braid::rdf
