// SPDX-License-Identifier: Apache-2.0
#include "base/util/references.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/error_reason.h"
#include "base/util/quoting.h"

namespace braid::base {
namespace {

std::string flag_of(std::string name) {
  if (name == "query") return "-e";
  if (name == "query_file") return "--file";
  if (name == "idempotency_key") return "--key";
  std::ranges::replace(name, '_', '-');
  return "--" + name.substr(name.find('.') + 1);
}

std::string value_in_shell(const std::string& value) {
  const std::optional<std::string_view> text = quoted_text(value);
  return text ? shell_literal(*text) : value;
}

struct MarkedReader {
  std::string_view rest;
  std::string_view marker;

  /// Appends the text up to the next bracket, and returns that; 0 at the end.
  char next(std::string& out) {
    const std::size_t at = rest.find(marker);
    const bool is_last = at == std::string_view::npos || at + marker.size() == rest.size();
    const char bracket = is_last ? '\0' : rest[at + marker.size()];
    out += rest.substr(0, at);
    rest.remove_prefix(is_last ? rest.size() : at + marker.size() + 1);
    return bracket;
  }

  /// After the opening bracket.
  Reference reference(bool may_have_fields) {
    std::string head;
    char bracket = next(head);
    Reference out{.is_operation = head.starts_with('@')};
    if (out.is_operation) {
      out.name = head.substr(1, head.find_last_not_of(' '));
      out.text = "braid " + head.substr(1);
    } else {
      out.name = head.substr(0, head.find(' '));
      out.value = head.substr(std::min(head.size(), out.name.size() + 1));
      if (out.name != "=") out.text = flag_of(out.name) + head.substr(out.name.size(), 1);
      out.text += value_in_shell(out.value);
    }
    for (; bracket == '<' && may_have_fields; bracket = next(out.text))
      out.text += out.fields.emplace_back(reference(false)).text;
    out.has_words = bracket == '|';
    if (out.has_words) next(out.text.erase());
    return out;
  }
};

template <class Change>
Error with_texts(const Error& error, const Change& change) {
  if (error.marked().empty()) return error;
  std::vector<Error::Detail> details = error.details();
  for (Error::Detail& each : details) each.second = change(marked_text(error, each.second));
  return rewritten(error, change(marked_text(error, error.message())), std::move(details));
}

}  // namespace

std::string spell(MarkedView marked, const Speller& speller, std::string_view marker) {
  MarkedReader reader{marked.text_, marker};
  std::string out;
  while (!reader.rest.empty()) {
    if (reader.next(out) != '<') continue;
    Reference found = reader.reference(true);
    if ((out.ends_with('"') || out.ends_with('`')) && reader.rest.starts_with(out.back())) {
      found.text = out.back() + found.text + out.back();
      out.pop_back();
      reader.rest.remove_prefix(1);
    }
    speller(found, out);
  }
  return out;
}

std::string plain(MarkedView marked, std::string_view marker) {
  return spell(marked, [](const Reference& found, std::string& out) { out += found.text; }, marker);
}

std::string with_marker(MarkedView marked, std::string_view marker) {
  if (marker.empty()) return plain(marked);
  std::string out;
  for (MarkedReader reader{marked.text_, kMarker}; !reader.rest.empty();) {
    if (const char bracket = reader.next(out)) out.append(marker) += bracket;
  }
  return out;
}

std::string marked_text(const Error& error, const std::string& text) {
  for (const std::string& marked : error.marked()) {
    const std::string shown = plain(marked);
    if (text == shown || text.ends_with(": " + shown))  // see Error::prefixed()
      return text.substr(0, text.size() - shown.size()) + marked;
  }
  return text;
}

Error spell(const Error& error, const Speller& speller) {
  return with_texts(error, [&](const std::string& text) { return spell(text, speller); });
}

Error with_marker(const Error& error, std::string_view marker) {
  return with_texts(error, [&](const std::string& text) { return with_marker(text, marker); });
}

}  // namespace braid::base
