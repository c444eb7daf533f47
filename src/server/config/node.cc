// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <yaml-cpp/emitterstyle.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "server/config/document.h"

namespace braid::config {
namespace yaml {

constexpr std::size_t kDepthMax = 64;
/// yaml-cpp buffers a whole bracketed value before the builder can check its depth.
constexpr std::ptrdiff_t kBracketsMax = 100'000;
constexpr std::size_t kTextBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kExpandedBytesMax = std::size_t{32} << 20U;

struct Tree {
  enum class Kind : std::uint8_t { kNull, kPlain, kQuoted, kList, kMap };
  Kind kind = Kind::kNull;
  int line = 1;
  std::string text = {};
  /// Of a map: each key, followed by its value.
  std::vector<std::shared_ptr<const Tree>> children = {};
  /// The index of each key in `children`.
  std::map<std::string, std::size_t, std::less<>> keys = {};
  /// With aliases expanded.
  std::size_t size_bytes = sizeof(Value);
  std::size_t depth = 1;

  bool is_scalar() const { return kind == Kind::kPlain || kind == Kind::kQuoted; }
};

}  // namespace yaml
namespace {

using yaml::Tree;

// Builds the tree from events, because YAML::Node accepts duplicate keys and cyclic aliases.
// An exception is the only way to stop the parser; Node::parse() catches it.
class TreeBuilder final : public YAML::EventHandler {
 public:
  std::shared_ptr<const Tree> root() const { return root_; }

  void OnDocumentStart(const YAML::Mark& /*mark*/) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    begin(mark, anchor, Tree::Kind::kNull);
    end();
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    mark_ = mark;
    if (!anchors_.contains(anchor)) fail("an alias cannot refer to a value that contains it");
    add(anchors_[anchor]);
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    begin(mark, anchor, tag == "?" ? Tree::Kind::kPlain : Tree::Kind::kQuoted);
    if (base::utf8_end(value) != value.size())
      fail("this text is not valid UTF-8; save the file as UTF-8");
    open_.back().first.text = value;
    open_.back().first.size_bytes += value.size();
    end();
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value /*style*/) override {
    begin(mark, anchor, Tree::Kind::kList);
  }
  void OnSequenceEnd() override { end(); }
  void OnMapStart(const YAML::Mark& mark, const std::string& /*tag*/, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value /*style*/) override {
    begin(mark, anchor, Tree::Kind::kMap);
  }
  void OnMapEnd() override { end(); }

  [[noreturn]] void fail(const std::string& message) const {
    throw YAML::ParserException(mark_, message);
  }

 private:
  void check_depth(std::size_t below) const {
    if (open_.size() + below > yaml::kDepthMax)
      fail(fmt::format("values are nested more than {} levels deep", yaml::kDepthMax));
  }
  void begin(const YAML::Mark& mark, YAML::anchor_t anchor, Tree::Kind kind) {
    mark_ = mark;
    check_depth(1);
    open_.emplace_back(Tree{.kind = kind, .line = mark.line + 1}, anchor);
  }
  void end() {
    const auto tree = std::make_shared<const Tree>(std::move(open_.back().first));
    if (open_.back().second != YAML::NullAnchor) anchors_[open_.back().second] = tree;
    open_.pop_back();
    add(tree);
  }
  void add(const std::shared_ptr<const Tree>& tree) {
    if (open_.empty()) {
      root_ = tree;
      return;
    }
    check_depth(tree->depth);
    Tree& parent = open_.back().first;
    if (parent.kind == Tree::Kind::kMap && parent.children.size() % 2 == 0) {
      if (!tree->is_scalar()) fail("a key must be a string; put it in quotes");
      if (!parent.keys.emplace(tree->text, parent.children.size()).second) {
        fail(fmt::format("the key {} is specified twice", tree->text));
      }
    }
    parent.children.push_back(tree);
    parent.depth = std::max(parent.depth, tree->depth + 1);
    parent.size_bytes += tree->size_bytes;
    if (parent.size_bytes > yaml::kExpandedBytesMax)
      fail("the values and aliases of this file expand to more than 32 MiB");
  }

  YAML::Mark mark_;
  std::vector<std::pair<Tree, YAML::anchor_t>> open_;
  std::map<YAML::anchor_t, std::shared_ptr<const Tree>> anchors_;
  std::shared_ptr<const Tree> root_ = std::make_shared<const Tree>();
};

Value plain_value(const std::string& text) {
  if (text == "true" || text == "True" || text == "TRUE") return true;
  if (text == "false" || text == "False" || text == "FALSE") return false;
  if (const auto integer = base::parse_number<std::int64_t>(text)) return *integer;
  if (const auto real = base::parse_number<double>(text); real && std::isfinite(*real))
    return *real;
  return text;
}

Value tree_value(const Tree& tree) {
  if (tree.kind == Tree::Kind::kNull) return {};
  if (tree.kind == Tree::Kind::kPlain) return plain_value(tree.text);
  if (tree.kind == Tree::Kind::kQuoted) return tree.text;
  if (tree.kind == Tree::Kind::kList) {
    Value::List items;
    for (const auto& child : tree.children) items.push_back(tree_value(*child));
    return items;
  }
  Value::Object members;
  for (std::size_t i = 0; i + 1 < tree.children.size(); i += 2) {
    members.names.push_back(tree.children[i]->text);
    members.values.push_back(tree_value(*tree.children[i + 1]));
  }
  return members;
}

Error error_in_file(ErrorCode code, const std::string& file, int line, std::string_view message) {
  return Error(code, fmt::format("{}:{}: {}", file, line, message))
      .with("file", file)
      .with("line", std::to_string(line));
}

Error expected(const Node& node, std::string_view what) {
  return node.error(
      fmt::format("{}expected {}", node.exists() ? "" : "a value is required; ", what));
}

}  // namespace

struct Node::Data {
  std::shared_ptr<const Tree> tree;
  std::string file;
  std::string path;
  int line;
};

Result<Node> Node::parse(std::string_view text, std::string file) {
  if (text.size() > yaml::kTextBytesMax) {
    return Error(ErrorCode::resource_limit, file + " is larger than 4 MiB")
        .with("file", file)
        .with("limit", yaml::kTextBytesMax);
  }
  if (std::count(text.begin(), text.end(), '[') + std::count(text.begin(), text.end(), '{') >
      yaml::kBracketsMax) {
    return Error(ErrorCode::resource_limit, file + " has more than 100,000 opening brackets")
        .with("file", file);
  }
  try {
    std::istringstream input{std::string(text)};
    YAML::Parser parser(input);
    TreeBuilder first;
    TreeBuilder rest;
    parser.HandleNextDocument(first);
    // A final `---` starts an empty document, which is harmless.
    if (parser.HandleNextDocument(rest) &&
        (rest.root()->kind != Tree::Kind::kNull || parser.HandleNextDocument(rest))) {
      rest.fail("expected the end of the file; it may hold only one YAML document");
    }
    return Node(
        std::make_shared<const Data>(Data{first.root(), std::move(file), "", first.root()->line}));
  } catch (const YAML::Exception& failure) {
    return error_in_file(ErrorCode::parse_error, file, std::max(failure.mark.line, 0) + 1,
                         failure.msg.substr(0, base::utf8_end(failure.msg)));
  }
}

bool Node::exists() const { return data_->tree->kind != Tree::Kind::kNull; }
bool Node::is_map() const { return data_->tree->kind == Tree::Kind::kMap; }
bool Node::is_list() const { return data_->tree->kind == Tree::Kind::kList; }

Node Node::operator[](std::string_view field) const {
  Data child = *data_;
  if (!child.path.empty()) child.path += '.';
  child.path += field;
  const Tree& tree = *data_->tree;
  if (const auto key = tree.keys.find(field); key != tree.keys.end()) {
    child.line = tree.children[key->second]->line;
    child.tree = tree.children[key->second + 1];
  } else {
    child.tree = std::make_shared<const Tree>();
  }
  return Node(std::make_shared<const Data>(std::move(child)));
}

Status Node::check_fields(std::initializer_list<std::string_view> known) const {
  if (!is_map())
    return expected(*this, fmt::format("a map with the fields {}",
                                       fmt::join(known.begin(), known.end(), ", ")));
  for (const auto& [name, index] : data_->tree->keys) {
    if (std::find(known.begin(), known.end(), name) != known.end()) continue;
    std::string remedy = base::did_you_mean(name, known, std::identity{});
    if (remedy.empty())
      remedy = fmt::format("the fields are {}", fmt::join(known.begin(), known.end(), ", "));
    return (*this)[name].error("unknown field; " + remedy);
  }
  return Unit{};
}

Result<std::string> Node::text(std::optional<std::string_view> fallback) const {
  if (!exists() && fallback) return std::string(*fallback);
  if (!data_->tree->is_scalar()) return expected(*this, "a string");
  return data_->tree->text;
}

Result<std::int64_t> Node::integer(std::optional<std::int64_t> fallback) const {
  if (!exists() && fallback) return *fallback;
  if (const auto number = base::parse_number<std::int64_t>(data_->tree->text)) return *number;
  return expected(*this, "an integer");
}

Result<bool> Node::boolean(std::optional<bool> fallback) const {
  if (!exists() && fallback) return *fallback;
  const Value flag = plain_value(data_->tree->text);
  if (!flag.is<bool>()) return expected(*this, "true or false");
  return *flag.as<bool>();
}

Result<std::vector<std::string>> Node::texts() const {
  BRAID_ASSIGN(const auto nodes, items());
  std::vector<std::string> out;
  for (const Node& item : nodes) {
    BRAID_ASSIGN(out.emplace_back(), item.text());
  }
  return out;
}

Result<std::vector<Node>> Node::items() const {
  if (exists() && !is_list()) return expected(*this, "a list, such as [a, b]");
  std::vector<Node> out;
  for (const auto& child : data_->tree->children) {
    out.push_back(Node(std::make_shared<const Data>(
        Data{child, data_->file, fmt::format("{}[{}]", data_->path, out.size()), child->line})));
  }
  return out;
}

Result<std::vector<std::pair<std::string, Node>>> Node::members() const {
  if (exists() && !is_map()) return expected(*this, "a map, such as {name: value}");
  std::vector<std::pair<std::string, Node>> out;
  const auto& children = data_->tree->children;
  for (std::size_t i = 0; i < children.size(); i += 2) {
    out.emplace_back(children[i]->text, (*this)[children[i]->text]);
  }
  return out;
}

Value Node::value() const { return tree_value(*data_->tree); }

Error Node::error(std::string_view message) const {
  return error_in_file(
      ErrorCode::bad_request, data_->file, data_->line,
      fmt::format("{}{}{}", data_->path, data_->path.empty() ? "" : ": ", message));
}

}  // namespace braid::config
