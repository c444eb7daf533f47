// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/s3_xml.h"

#include <algorithm>
#include <climits>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <utility>

#include <expat.h>

#include "base/util/ascii.h"

namespace braid::store {
namespace {

constexpr int kXmlDepthMax = 16;

/// A handler returns false to reject the document.
class S3DocumentReader {
 public:
  std::optional<S3Document> read(std::string_view text) {
    XML_Parser parser = parser_.get();
    if (parser == nullptr || text.size() > INT_MAX) return std::nullopt;
    XML_SetUserData(parser, this);
    XML_SetElementHandler(parser, &call<&S3DocumentReader::start>, &call<&S3DocumentReader::end>);
    XML_SetCharacterDataHandler(parser, &call<&S3DocumentReader::characters>);
    XML_SetStartDoctypeDeclHandler(parser,
                                   [](void* self, const char*, const char*, const char*, int) {
                                     static_cast<S3DocumentReader*>(self)->reject();
                                   });
    if (XML_Parse(parser, text.data(), static_cast<int>(text.size()), 1) != XML_STATUS_OK)
      return std::nullopt;
    return std::move(document_);
  }

 private:
  /// No exception may pass through Expat.
  template <auto Handler, class... Arguments>
  static void call(void* context, Arguments... arguments) {
    auto& self = *static_cast<S3DocumentReader*>(context);
    try {
      if (!(self.*Handler)(arguments...)) self.reject();
    } catch (const std::exception&) {
      self.reject();
    }
  }

  void reject() { XML_StopParser(parser_.get(), XML_FALSE); }

  bool start(const char* name, const char** /*attributes*/) {
    text_.clear();
    if (depth_ == 0) document_.root = name;
    if (depth_ == 1) entry_ = {};
    return ++depth_ <= kXmlDepthMax;
  }

  bool characters(const char* bytes, int size) {
    text_.append(bytes, static_cast<std::size_t>(size));
    return true;
  }

  bool end(std::string_view name) {
    --depth_;
    if (depth_ == 2 && name == "Key") entry_.key = text_;
    if (depth_ == 2 && name == "Size") entry_.size = text_;
    if (depth_ == 2 && name == "ETag") entry_.etag = text_;
    if (depth_ == 2 && name == "VersionId") entry_.version = text_;
    if (depth_ == 2 && name == "IsLatest") entry_.is_latest = text_ == "true";
    if (depth_ == 1 && name == "Contents") {
      const std::optional<std::uint64_t> size = base::parse_number<std::uint64_t>(entry_.size);
      if (entry_.key.empty() || !size) return false;
      document_.objects.push_back({entry_.key, *size, entry_.etag});
    } else if (depth_ == 1 && (name == "Version" || name == "DeleteMarker")) {
      if (entry_.key.empty() || entry_.version.empty()) return false;
      document_.versions.push_back(
          {entry_.key, entry_.version, entry_.is_latest, name == "DeleteMarker"});
    } else if (depth_ == 1 && name == "Error" && document_.root == "DeleteResult") {
      document_.refused_keys.push_back(entry_.key);
    } else if (depth_ == 1 || (depth_ > 1 && document_.root.ends_with("Response"))) {
      document_.fields[std::string(name)] = text_;
    }
    return true;
  }

  std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser_{XML_ParserCreate(nullptr),
                                                                  &XML_ParserFree};
  S3Document document_;
  int depth_ = 0;
  std::string text_;
  /// The children of the element that is open below the root.
  struct Entry {
    std::string key;
    std::string size;
    std::string etag;
    std::string version;
    bool is_latest = false;
  } entry_;
};

}  // namespace

std::optional<S3Document> parse_s3_document(std::string_view text) {
  // S3 sends white space to keep a slow request alive.
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return S3DocumentReader().read(text);
}

}  // namespace braid::store
