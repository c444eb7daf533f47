// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xml_reader.h"

#include <algorithm>
#include <set>

#include <expat.h>

#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

// Expat 2.9 deprecates these, but a host program, such as the Python of conda, may bring an older
// Expat that lacks their successors. They have 64 bits on every supported system.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
std::uint64_t xml_line_of(XML_Parser expat) { return XML_GetCurrentLineNumber(expat); }
std::int64_t xml_offset_of(XML_Parser expat) { return XML_GetCurrentByteIndex(expat); }
#pragma GCC diagnostic pop

std::string_view without_xml_prefix(std::string_view name) {
  return name.substr(name.find(':') + 1);
}

}  // namespace

/// Queues the events that expat reports, and suspends expat when the queue is full.
class XmlReader::Parser {
 public:
  Parser(load::ByteSource bytes, std::string file, XmlOptions options)
      : in_(std::move(bytes)),
        file_(std::move(file)),
        options_(options),
        expat_(XML_ParserCreate(options.is_utf8 ? "UTF-8" : nullptr), &XML_ParserFree) {
    if (expat_ == nullptr) {
      failure_ = error("there is no more memory", ErrorCode::resource_limit);
      return;
    }
    XML_SetUserData(expat_.get(), this);
    XML_SetElementHandler(expat_.get(), &on_start, &on_end);
    XML_SetCharacterDataHandler(expat_.get(), &on_text);
    XML_SetStartDoctypeDeclHandler(expat_.get(), &on_doctype);
    XML_SetSkippedEntityHandler(expat_.get(),
                                [](void* data, const char*, int) { of(data).refuse_entity(); });
  }

  Result<const XmlEvent*> next() {
    while (taken_ == queued_) {
      if (failure_) return *failure_;
      taken_ = queued_ = 0;
      BRAID_TRY(parse_more());
    }
    const XmlEvent& event = events_[taken_++];
    line_ = event.line;
    byte_ = event.byte;
    return &event;
  }

  Error error(std::string message, ErrorCode code) const {
    return error_at(code, std::move(message), line_, byte_);
  }
  std::size_t text_bytes_max() const { return options_.text_bytes_max; }

 private:
  static constexpr std::size_t kBlockBytes = std::size_t{64} << 10U;
  static constexpr std::size_t kNameBytesMax = std::size_t{256} << 10U;
  static constexpr std::size_t kKeptBytesMax = 1'024;
  static constexpr std::size_t kQueuedMax = 256;

  static Parser& of(void* data) { return *static_cast<Parser*>(data); }

  static void on_start(void* data, const char* name, const char** attributes) {
    Parser& self = of(data);
    if (++self.depth_ > kXmlDepthMax) {
      self.fail(ErrorCode::resource_limit, "the elements are nested too deeply",
                "nest them at most " + std::to_string(kXmlDepthMax) + " deep");
    }
    self.count_name(name);
    for (const char** each = attributes; *each != nullptr; each += 2) self.count_name(*each);
    if (self.has_doctype_) self.check_entities();
    if (self.failure_) return;
    XmlEvent& event = self.enqueue(XmlEvent::Kind::kStart);
    event.name = without_xml_prefix(name);
    for (; *attributes != nullptr; attributes += 2)
      event.attributes.emplace_back(attributes[0], attributes[1]);
  }

  static void on_end(void* data, const char* name) {
    Parser& self = of(data);
    if (self.failure_) return;
    self.enqueue(XmlEvent::Kind::kEnd).name = without_xml_prefix(name);
    --self.depth_;
  }

  static void on_text(void* data, const char* text, int size) {
    Parser& self = of(data);
    if (self.failure_) return;
    if (self.queued_ == 0 || self.events_[self.queued_ - 1].kind != XmlEvent::Kind::kText)
      self.enqueue(XmlEvent::Kind::kText);
    self.events_[self.queued_ - 1].text.append(text, static_cast<std::size_t>(size));
  }

  static void on_doctype(void* data, const char* /*name*/, const char* /*system_id*/,
                         const char* /*public_id*/, int has_declarations) {
    of(data).has_doctype_ = true;
    if (has_declarations == 0) return;
    of(data).fail(ErrorCode::parse_error, "declarations in a DOCTYPE are not supported",
                  "remove the DOCTYPE, and replace its entities with their text");
  }

  /// If the document names a DTD, expat silently drops unknown entities from attribute values.
  void check_entities() {
    tag_.clear();
    XML_SetDefaultHandlerExpand(expat_.get(), [](void* data, const char* text, int size) {
      of(data).tag_.append(text, static_cast<std::size_t>(size));
    });
    XML_DefaultCurrent(expat_.get());
    XML_SetDefaultHandlerExpand(expat_.get(), nullptr);
    for (std::string_view rest = tag_; rest.find('&') != std::string_view::npos;) {
      rest.remove_prefix(rest.find('&') + 1);
      if (!rest.starts_with('#') &&
          !is_one_of(rest.substr(0, rest.find(';')), {"amp", "lt", "gt", "quot", "apos"}))
        refuse_entity();
    }
  }

  void refuse_entity() {
    fail(ErrorCode::parse_error, "the XML is malformed: undefined entity",
         "replace the entity with its text");
  }

  /// expat keeps every distinct name until the end of the document.
  void count_name(std::string_view name) {
    if (failure_ || names_.contains(name)) return;
    names_.emplace(name);
    name_bytes_ += name.size();
    if (name_bytes_ <= kNameBytesMax) return;
    fail(ErrorCode::resource_limit, "the XML has too many different names",
         "keep the names of its elements and attributes within 256 KiB in total");
  }

  XmlEvent& enqueue(XmlEvent::Kind kind) {
    if (queued_ == events_.size()) events_.emplace_back();
    XmlEvent& event = events_[queued_++];
    event.kind = kind;
    event.attributes.clear();
    for (std::string* text : {&event.name, &event.text}) {
      text->clear();
      if (text->capacity() > kKeptBytesMax) text->shrink_to_fit();
    }
    event.depth = depth_;
    event.line = xml_line_of(expat_.get());
    event.byte = parsed_bytes();
    if (queued_ == kQueuedMax) XML_StopParser(expat_.get(), XML_TRUE);
    return event;
  }

  /// expat has no position while it waits for the rest of a token.
  std::uint64_t parsed_bytes() {
    parsed_bytes_ = std::max(parsed_bytes_, xml_offset_of(expat_.get()));
    return static_cast<std::uint64_t>(parsed_bytes_);
  }

  Status parse_more() {
    if (status_ == XML_STATUS_SUSPENDED) {
      status_ = XML_ResumeParser(expat_.get());
    } else if (in_.ended()) {
      enqueue(XmlEvent::Kind::kEndOfFile);
    } else {
      BRAID_TRY(parse_block());
    }
    if (status_ != XML_STATUS_ERROR || failure_) return Unit{};
    const XML_Error code = XML_GetErrorCode(expat_.get());
    if (code == XML_ERROR_NO_ELEMENTS || code == XML_ERROR_UNCLOSED_TOKEN) {
      fail(ErrorCode::parse_error, "the XML ends too early", "check that the file is complete");
    } else {
      fail(ErrorCode::parse_error, std::string("the XML is malformed: ") + XML_ErrorString(code),
           "correct it at this place; in text, write & as &amp; and < as &lt;");
    }
    return Unit{};
  }

  Status parse_block() {
    const std::size_t pending = fed_bytes_ - parsed_bytes();
    if (const std::size_t limit = std::min(text_bytes_max(), kXmlTagBytesMax); pending > limit) {
      fail(ErrorCode::resource_limit, "a tag or comment is too large",
           "close it within " + std::to_string(limit) + " bytes");
      return Unit{};
    }
    // expat scans an unfinished token again with each block, so the blocks grow with the token.
    BRAID_TRY(in_.fill(std::max(kBlockBytes, pending / 4)));
    const std::string_view block = in_.text();
    status_ =
        XML_Parse(expat_.get(), block.data(), static_cast<int>(block.size()), in_.ended() ? 1 : 0);
    fed_bytes_ += block.size();
    in_.drop(block.size());
    return Unit{};
  }

  Error error_at(ErrorCode code, std::string message, std::uint64_t line,
                 std::uint64_t byte) const {
    return Error(code, std::move(message))
        .with("file", file_)
        .with("line", line)
        .with("byte", byte);
  }

  void fail(ErrorCode code, std::string message, std::string remedy) {
    if (failure_) return;
    failure_ = error_at(code, std::move(message), xml_line_of(expat_.get()), parsed_bytes())
                   .with("remedy", std::move(remedy));
    XML_StopParser(expat_.get(), XML_FALSE);
  }

  Lookahead in_;
  std::string file_;
  XmlOptions options_;
  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> expat_;
  XML_Status status_ = XML_STATUS_OK;
  std::uint64_t fed_bytes_ = 0;
  std::int64_t parsed_bytes_ = 0;
  std::size_t depth_ = 0;
  bool has_doctype_ = false;
  std::string tag_;
  std::set<std::string, std::less<>> names_;
  std::size_t name_bytes_ = 0;
  std::vector<XmlEvent> events_;
  std::size_t queued_ = 0;
  std::size_t taken_ = 0;
  /// Of the event that next() returned last.
  std::uint64_t line_ = 1;
  std::uint64_t byte_ = 0;
  /// Reported after the queued events.
  std::optional<Error> failure_;
};

std::optional<std::string_view> XmlEvent::attribute(std::string_view wanted) const {
  for (const auto& [key, value] : attributes) {
    if (key == wanted) return value;
  }
  for (const auto& [key, value] : attributes) {
    if (without_xml_prefix(key) == wanted && !key.starts_with("xmlns:")) return value;
  }
  return std::nullopt;
}

XmlReader::XmlReader(load::ByteSource bytes, std::string file, XmlOptions options)
    : parser_(std::make_unique<Parser>(std::move(bytes), std::move(file), options)) {}

XmlReader::~XmlReader() = default;

Result<const XmlEvent*> XmlReader::next() { return parser_->next(); }

Result<const XmlEvent*> XmlReader::next_child(std::size_t depth) {
  for (;;) {
    BRAID_ASSIGN(const XmlEvent* const event, next());
    if (event->kind == XmlEvent::Kind::kStart && event->depth == depth + 1) return event;
    if (event->kind >= XmlEvent::Kind::kEnd && event->depth <= depth)
      return static_cast<const XmlEvent*>(nullptr);
  }
}

Result<std::string> XmlReader::read_text() {
  std::string text;
  for (std::size_t open = 1; open > 0;) {
    BRAID_ASSIGN(const XmlEvent* const event, next());
    if (event->kind == XmlEvent::Kind::kStart) ++open;
    if (event->kind >= XmlEvent::Kind::kEnd) --open;
    if (text.size() + event->text.size() > parser_->text_bytes_max()) {
      return error("the text of an element is too large", ErrorCode::resource_limit)
          .with("limit", parser_->text_bytes_max());
    }
    text += event->text;
  }
  return text;
}

Error XmlReader::error(std::string message, ErrorCode code) const {
  return parser_->error(std::move(message), code);
}

}  // namespace braid::tabular
