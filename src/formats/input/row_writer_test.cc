// SPDX-License-Identifier: Apache-2.0
#include "formats/input/row_writer.h"

#include <bit>
#include <limits>

#include <gtest/gtest.h>

#include "base/value/value_codec.h"
#include "base/value/value_text.h"
#include "support/load_fixture.h"

namespace braid::load {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

std::string node_line(std::string_view type, std::string_view id, std::vector<Value> values) {
  std::string out;
  append_node(out, *test_schema().node_type(type), id, values);
  return out;
}

TEST(RowWriter, NodeIsWrittenInTheFormOfAnExport) {
  EXPECT_EQ(node_line("Person", "Ada", {"Ada", std::int32_t{36}}),
            "{\"type\":\"Person\",\"data\":{\"name\":\"Ada\",\"age\":36}}\n");
  EXPECT_EQ(node_line("Person", "A\n", {"A\n", Value()}),
            "{\"type\":\"Person\",\"data\":{\"name\":\"A\\n\"}}\n");
}

TEST(RowWriter, IdentityIsWrittenForWhatHasNoKey) {
  EXPECT_EQ(node_line("Thing", "x", std::vector<Value>(23)),
            "{\"type\":\"Thing\",\"data\":{\"id\":\"x\"}}\n");
  EXPECT_EQ(node_line("Loose", "x", {std::int32_t{7}, "n"}),
            "{\"type\":\"Loose\",\"data\":{\"@id\":\"x\",\"id\":7,\"note\":\"n\"}}\n");
  EXPECT_EQ(node_line("Own", "x", {"x", Value()}), "{\"type\":\"Own\",\"data\":{\"id\":\"x\"}}\n");
}

TEST(RowWriter, EdgeIsWrittenWithItsEnds) {
  std::string out;
  append_edge(out, *test_schema().edge_type("Knows"), "k", "a\"", "b",
              std::vector<Value>{Date{0}, 0.1});
  append_edge(out, *test_schema().edge_type("Likes"), "[\"a\",\"b\"]", "a", "b",
              std::vector<Value>{Value()});

  EXPECT_EQ(out,
            "{\"edge\":\"Knows\",\"from\":\"a\\\"\",\"to\":\"b\","
            "\"data\":{\"id\":\"k\",\"since\":\"1970-01-01\",\"weight\":0.1}}\n"
            "{\"edge\":\"Likes\",\"from\":\"a\",\"to\":\"b\"}\n");
}

TEST(RowWriter, LargeIntegersAndNumbersThatAreNotFiniteComeBack) {
  std::vector<Value> values(23);
  const auto set = [&](std::string_view name, Value value) {
    values[*test_schema().node_type("Thing")->property_index(name)] = std::move(value);
  };
  set("blob", Blob{"f"});
  set("u64", std::numeric_limits<std::uint64_t>::max());
  set("f32", -std::numeric_limits<float>::infinity());
  set("f64", -0.0);

  EXPECT_EQ(node_line("Thing", "x", values),
            "{\"type\":\"Thing\",\"data\":{\"id\":\"x\",\"blob\":\"base64:Zg==\","
            "\"u64\":18446744073709551615,\"f32\":\"-Infinity\",\"f64\":-0}}\n");
}

/// Splitmix64: https://prng.di.unimi.it/splitmix64.c
class Generator {
 public:
  explicit Generator(std::uint64_t seed) : state_(seed) {}

  std::uint64_t bits() {
    std::uint64_t z = (state_ += 0x9E3779B97F4A7C15);
    z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
    z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
    return z ^ (z >> 31);
  }
  std::uint64_t below(std::uint64_t bound) { return bits() % bound; }
  /// Any 64 bits, near zero and near the ends more often than elsewhere.
  std::uint64_t spread() { return bits() >> below(64) ^ (below(2) == 0 ? 0 : ~std::uint64_t{0}); }

  std::string text() {
    static constexpr std::string_view kParts[] = {
        "a",  "\"", "\\",   "\n", "\xC3\xA9",        "}", "\x01", "/",
        "\r", "\t", "\x7F", "~",  "\xF0\x9F\x98\x80"};
    std::string out;
    for (std::uint64_t i = below(12); i > 0; --i) {
      const auto pick = below(std::size(kParts) + 1);
      if (pick == std::size(kParts)) {
        out += '\0';
      } else {
        out += kParts[pick];
      }
    }
    return out;
  }
  std::string bytes() {
    std::string out;
    for (std::uint64_t i = below(20); i > 0; --i) {
      out += static_cast<char>(static_cast<std::uint8_t>(bits()));
    }
    return out;
  }

  Value scalar(const PropertyType& type) {
    switch (type.kind) {
      case ScalarKind::string:
        if (type.shape != Shape::enumeration) return text();
        return type.enum_values[below(type.enum_values.size())];
      case ScalarKind::json:
      case ScalarKind::blob: return Blob{bytes()};
      case ScalarKind::boolean: return below(2) == 0;
      case ScalarKind::i32: return static_cast<std::int32_t>(spread());
      case ScalarKind::u32: return static_cast<std::uint32_t>(spread());
      case ScalarKind::i64: return static_cast<std::int64_t>(spread());
      case ScalarKind::u64: return spread();
      case ScalarKind::f32: return std::bit_cast<float>(static_cast<std::uint32_t>(spread()));
      case ScalarKind::f64: return std::bit_cast<double>(spread());
      case ScalarKind::date: return Date{static_cast<std::int32_t>(spread())};
      case ScalarKind::date_time: return DateTime{static_cast<std::int64_t>(spread())};
    }
    return {};
  }

  Value value(const PropertyType& type) {
    if (type.nullable && below(4) == 0) return {};
    if (type.shape == Shape::vector) {
      Value::Vector vector(type.vector_size);
      for (float& element : vector) {
        element = std::bit_cast<float>(static_cast<std::uint32_t>(bits()));
      }
      return vector;
    }
    if (type.shape != Shape::list) return scalar(type);
    Value::List list;
    for (std::uint64_t i = below(5); i > 0; --i) list.push_back(scalar(type));
    return list;
  }

  std::vector<Value> row(const schema::RecordType& type) {
    std::vector<Value> values;
    for (const schema::Property& property : type.properties) values.push_back(value(property.type));
    return values;
  }

 private:
  std::uint64_t state_;
};

std::string identity_of(const schema::NodeType& type, const std::vector<Value>& values,
                        Generator& generator) {
  if (!type.is_keyed()) return "x" + generator.text();
  std::vector<columnar::KeyMember> members;
  for (const schema::Member& member : type.key) {
    members.push_back({&type.properties[member.property].type, &values[member.property]});
  }
  const auto text = columnar::key_text(members);
  return text ? *text : "";
}

struct Written {
  const schema::NodeType* node = nullptr;
  std::string id;
  std::vector<Value> values;
};

std::vector<Written> random_nodes(Generator& generator, std::size_t count) {
  std::vector<Written> out;
  const auto& types = test_schema().node_types();
  while (out.size() < count) {
    const schema::NodeType& type = types[generator.below(types.size())];
    Written written{&type, "", generator.row(type)};
    written.id = identity_of(type, written.values, generator);
    const bool bad_key = type.name == "Measure" && written.id.empty();  // not finite
    if (!bad_key) out.push_back(std::move(written));
  }
  return out;
}

// J6
TEST(RowWriter, RandomRowsOfEveryTypeComeBackEqual) {
  Generator generator(20'261'130);
  const std::vector<Written> nodes = random_nodes(generator, 5'000);
  std::string text;
  for (const Written& node : nodes) append_node(text, *node.node, node.id, node.values);

  const auto rows = read_all(text);

  ASSERT_TRUE(rows) << to_string(rows.error());
  ASSERT_EQ(rows->size(), nodes.size());
  std::string again;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const LoadRow& row = (*rows)[i];
    ASSERT_EQ(row.node_type, nodes[i].node);
    ASSERT_EQ(row.id, nodes[i].id);
    std::vector<Value> values(row.type().properties.size());
    for (const auto& [at, value] : row.assigned) values[at] = value;
    for (std::size_t at = 0; at < values.size(); ++at) {
      ASSERT_TRUE(columnar::same_value(values[at], nodes[i].values[at]))
          << row.type().properties[at].name;
      ASSERT_TRUE(columnar::check_value(row.type().properties[at].type, values[at]));
    }
    append_node(again, *row.node_type, *row.id, values);
  }
  EXPECT_EQ(again, text);
}

// J6
TEST(RowWriter, RandomEdgesComeBackEqual) {
  Generator generator(7);
  const schema::EdgeType& knows = *test_schema().edge_type("Knows");
  for (int i = 0; i < 500; ++i) {
    const std::string id = "x" + generator.text();
    const std::string from = generator.text();
    const std::string to = generator.text();
    const std::vector<Value> values = generator.row(knows);
    std::string text;
    append_edge(text, knows, id, from, to, values);

    const auto rows = read_all(text);

    ASSERT_TRUE(rows) << to_string(rows.error());
    ASSERT_EQ(rows->size(), 1U);
    const LoadRow& row = rows->front();
    EXPECT_EQ(row.edge_type, &knows);
    EXPECT_EQ(row.id, id);
    EXPECT_EQ(row.from, from);
    EXPECT_EQ(row.to, to);
    for (const auto& [at, value] : row.assigned)
      EXPECT_TRUE(columnar::same_value(value, values[at]));
  }
}

}  // namespace
}  // namespace braid::load
