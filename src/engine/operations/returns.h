// SPDX-License-Identifier: Apache-2.0
// The declared result of an operation, in its JSON form. Help and OpenAPI are derived from it.
// Layer: operations.
// Threads: pure; any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace braid::ops::returns {

struct Type {
  enum class Kind : std::uint8_t { kText, kInteger, kNumber, kFlag, kTime, kObject, kAny };
  Kind kind = Kind::kAny;
  bool is_list = false;
  /// The member may be null. The elements of a list may not.
  bool is_nullable = false;
  /// The member may be absent.
  bool is_optional = false;
};

inline constexpr Type kText{Type::Kind::kText};
inline constexpr Type kInteger{Type::Kind::kInteger};
inline constexpr Type kNumber{Type::Kind::kNumber};
inline constexpr Type kFlag{Type::Kind::kFlag};
/// In JSON, a string in the format of RFC 3339.
inline constexpr Type kTime{Type::Kind::kTime};
inline constexpr Type kObject{Type::Kind::kObject};
inline constexpr Type kAny{Type::Kind::kAny};
inline constexpr Type kTexts{Type::Kind::kText, true};
inline constexpr Type kIntegers{Type::Kind::kInteger, true};
inline constexpr Type kObjects{Type::Kind::kObject, true};

constexpr Type nullable(Type type) {
  type.is_nullable = true;
  return type;
}

constexpr Type maybe(Type type) {
  type.is_optional = true;
  return type;
}

struct Member;

/// Refers to an array of members. Unlike a span, it can be part of a Member.
class Shape {
 public:
  constexpr Shape() = default;
  template <std::size_t kSize>
  constexpr explicit(false) Shape(const Member (&members)[kSize]) : first_(members), size_(kSize) {}

  bool empty() const { return size_ == 0; }
  /// As they are declared.
  std::span<const Member> entries() const;
  /// With the members of each included shape in its place.
  std::vector<Member> members() const;
  bool operator==(const Shape&) const = default;

 private:
  const Member* first_ = nullptr;
  std::size_t size_ = 0;
};

struct Member {
  /// Empty for an entry that includes the members of `shape`.
  std::string_view name = {};
  Type type = {};
  /// One sentence of plain text.
  std::string_view help = {};
  /// Of an object, or of each object of a list. Empty: the data decides the members.
  Shape shape = {};
};

/// Includes the members of another shape.
constexpr Member with(Shape other) { return {{}, kObject, {}, other}; }
/// The same, but each of them may be absent.
constexpr Member maybe_with(Shape other) { return {{}, maybe(kObject), {}, other}; }

enum class Form : std::uint8_t {
  kOne,         ///< an object
  kOneOrProof,  ///< an object, which a proof replaces if one is requested
  kRows,        ///< the members are the columns
  kRecords,     ///< a stream of objects
  kBytes,
  kNothing,
};

struct Declaration {
  std::string_view operation = {};
  Form form = Form::kOne;
  /// What the operation returns, as plain text that begins with "Returns".
  std::string_view help = {};
  Shape shape = {};
};

/// A shape that several results have. OpenAPI lists it under its name.
struct SharedShape {
  std::string_view name;
  Shape shape;
};

std::span<const SharedShape> shared_shapes();

/// Those of all files in results/.
std::vector<Declaration> all_declarations();
/// Null if there is none.
const Declaration* find_declaration(std::string_view operation);

// Each is defined by the file of its name in results/.
std::span<const Declaration> statement_results();
std::span<const Declaration> history_results();
std::span<const Declaration> branch_results();
std::span<const Declaration> store_results();
std::span<const Declaration> queue_results();
std::span<const Declaration> maintenance_results();

}  // namespace braid::ops::returns
