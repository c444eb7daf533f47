// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/compile.h"

#include <optional>
#include <string>
#include <vector>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "support/ir/printer.h"
#include "support/ir/verify.h"
#include "support/schema_fixture.h"

namespace braid::gq {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

const schema::Schema& test_schema() {
  return schema::schema_of(
      "node Person { slug: String @key age: I32? tags: [String] kind: enum(a, b)? photo: Blob?\n"
      "  height: F32? born: Date? }\n"
      "node Company { name: String size: U64? }\n"
      "node Note { text: String body: Vector(3) @embed(\"text\") }\n"
      "edge Knows: Person -> Person { since: Date? }\n"
      "edge WorksAt: Person -> Company { since: Date }\n"
      "edge Contains: Company -> Company\n");
}

/// The printed form on one line, without its head: what stands between `from` and `to`.
std::string lowered(std::string_view text) {
  const auto compiled = compile(text, "", test_schema());
  if (!compiled) return to_string(compiled.error());
  const auto* read = std::get_if<ir::ReadQuery>(&compiled->query);
  const Status verified = read != nullptr
                              ? ir::verify(*read, test_schema())
                              : ir::verify(std::get<ir::Mutation>(compiled->query), test_schema());
  if (!verified) return to_string(verified.error());
  std::string out;
  for (const char c : ir::print(compiled->query, test_schema())) {
    const bool is_blank = c == ' ' || c == '\n';
    if (!is_blank || !out.ends_with(' ')) out += is_blank ? ' ' : c;
  }
  if (out.ends_with(' ')) out.pop_back();
  return out;
}

/// The pattern of `match { clauses } return { 1 as x }`.
std::string pattern(std::string_view clauses) {
  const std::string out = lowered("query q($n: I64, $s: String, $l: [I64], $t: Bool) { match { " +
                                  std::string(clauses) + " } return { 1 as x } }");
  const std::size_t begin = out.find("(match");
  const std::size_t end = out.rfind(" (columns");
  return begin == std::string::npos || end == std::string::npos ? out
                                                                : out.substr(begin, end - begin);
}

/// What follows the pattern, of a read of persons $p who know $f.
std::string results(std::string_view rest) {
  const std::string out =
      lowered("query q($n: I64, $d: F64) { match { $p: Person $p knows $f } return " +
              std::string(rest) + " }");
  const std::size_t begin = out.find("(step $p Knows $f))");
  return begin == std::string::npos ? out : out.substr(begin + 20);
}

TEST(GqPattern, BindingsAndTheirProperties) {
  EXPECT_EQ(pattern("$p: Person"), "(match (nodes $p))");
  EXPECT_EQ(pattern("$p: Person { age: $n, slug: \"x\", }"),
            "(match (nodes $p) (filter (= (property $p age) (parameter \"n\")))"
            " (filter (= (property $p slug) \"x\")))");
  EXPECT_EQ(pattern("$p: Person { id: $s }"),
            "(match (nodes $p) (filter (= (id $p) (parameter \"s\"))))");
  EXPECT_EQ(pattern("$p: Person { age: null }"),
            "(match (nodes $p) (filter (= (property $p age) null)))");
  EXPECT_EQ(pattern("$p: Person { height: 0.1 }"),
            "(match (nodes $p) (filter (= (property $p height) (F32 0.1))))");
}

TEST(GqPattern, DirectionFollowsTheTypes) {
  EXPECT_EQ(pattern("$p: Person $p worksAt $c"), "(match (nodes $p $c) (step $p WorksAt $c))");
  EXPECT_EQ(pattern("$c: Company $c worksAt $p"), "(match (nodes $c $p) (step $p WorksAt $c))");
  EXPECT_EQ(pattern("$p: Person $c worksAt $p"), "(match (nodes $p $c) (step $p WorksAt $c))");
  EXPECT_EQ(pattern("$a worksat $b"), "(match (nodes $a $b) (step $a WorksAt $b))");
}

TEST(GqPattern, TypesComeFromTheWholePattern) {
  // The last line says that $a is a Company, so the first goes against its edge.
  EXPECT_EQ(pattern("$a worksAt $b $b knows $c $a: Company"),
            "(match (nodes $a $b $c) (step $b WorksAt $a) (step $b Knows $c))");
  // `contains` joins companies only, whichever way it goes.
  EXPECT_EQ(pattern("$x worksAt $y $x contains $z"),
            "(match (nodes $x $y $z) (step $y WorksAt $x) (step $x Contains $z))");
}

TEST(GqPattern, TraversalsOfEveryForm) {
  EXPECT_EQ(pattern("$a knows{1,3} $b"), "(match (nodes $a $b) (step $a Knows $b (hops 1 3)))");
  EXPECT_EQ(pattern("$a <knows> $b"), "(match (nodes $a $b) (step $a Knows $b (undirected)))");
  EXPECT_EQ(pattern("$a $e: knows $b $e.since is null"),
            "(match (nodes $a $b) (step $a Knows $b (edge $e))"
            " (filter (is-null (property $e since))))");
  EXPECT_EQ(pattern("$a $e: <knows> $a"),
            "(match (nodes $a) (step $a Knows $a (undirected) (edge $e)))");
  EXPECT_EQ(pattern("$a contains $b"), "(match (nodes $a $b) (step $a Contains $b))");
  EXPECT_EQ(pattern("$a contains{2,2} $b"),
            "(match (nodes $a $b) (step $a Contains $b (hops 2 2)))");
}

TEST(GqPattern, NoSecondHopBetweenDifferentTypes) {
  EXPECT_EQ(pattern("$a worksAt{1,5} $b"), "(match (nodes $a $b) (step $a WorksAt $b))");
  EXPECT_EQ(pattern("$a worksAt{2,5} $b"),
            "(match (nodes $a $b) (step $a WorksAt $b) (filter false))");
}

TEST(GqPattern, AnonymousVariablesNeverJoin) {
  EXPECT_EQ(pattern("$_ knows $_ $_: Person"), "(match (nodes $0 $1 $2) (step $0 Knows $1))");
}

TEST(GqPattern, WhoBindsAVariable) {  // Q5
  EXPECT_EQ(pattern("optional { $p knows $f $f knows $g } $p: Person $f: Person"),
            "(match (nodes $p $f) (optional (nodes $g) (step $p Knows $f) (step $f Knows $g)))");
  EXPECT_EQ(pattern("$p: Person optional { $p knows $f } optional { $f knows $g }"
                    " not { $g knows $p } $g is not null"),
            "(match (nodes $p) (filter (not (is-null (variable $g))))"
            " (absent (step $g Knows $p))"
            " (optional (nodes $f) (step $p Knows $f))"
            " (optional (nodes $g) (step $f Knows $g)))");
  // The same name in blocks apart is two variables, 1 and 2.
  EXPECT_EQ(pattern("$p: Person not { $p worksAt $x } exists { $p knows $x }"),
            "(match (nodes $p) (filter (exists (match (nodes $2) (step $p Knows $2))))"
            " (absent (nodes $1) (step $p WorksAt $1)))");
  EXPECT_EQ(pattern("$p: Person not { $q: Person not { $p knows $q } }"),
            "(match (nodes $p) (absent (nodes $q) (absent (step $p Knows $q))))");
}

/// The filter of a person $p and a company $c.
std::string filter(std::string_view expression) {
  const std::string out = pattern("$p: Person $c: Company " + std::string(expression));
  constexpr std::string_view kHead = "(match (nodes $p $c) (filter ";
  return out.starts_with(kHead) ? out.substr(kHead.size(), out.size() - kHead.size() - 2) : out;
}

TEST(GqExpression, Precedence) {
  EXPECT_EQ(filter("$t or not $t and $n + 2 * 3 - 4 = -$n"),
            "(or (parameter \"t\") (and (not (parameter \"t\"))"
            " (= (- (+ (parameter \"n\") (* 2 3)) 4) (minus (parameter \"n\")))))");
  EXPECT_EQ(filter("($t or $t) and ($t)"),
            "(and (or (parameter \"t\") (parameter \"t\")) (parameter \"t\"))");
  EXPECT_EQ(filter("$t and $t and $t"),
            "(and (parameter \"t\") (parameter \"t\") (parameter \"t\"))");
  EXPECT_EQ(filter("not $n = 1"), "(not (= (parameter \"n\") 1))");
  EXPECT_EQ(filter("10 - 4 - 3 = 12 / 3 % 2"), "(= (- (- 10 4) 3) (% (/ 12 3) 2))");
}

TEST(GqExpression, EveryComparison) {
  EXPECT_EQ(filter("$p.age != 1"), "(!= (property $p age) 1)");
  EXPECT_EQ(filter("$p.age < 1"), "(< (property $p age) 1)");
  EXPECT_EQ(filter("$p.age <= 1"), "(<= (property $p age) 1)");
  EXPECT_EQ(filter("$p.age > 1"), "(> (property $p age) 1)");
  EXPECT_EQ(filter("$p.age >= 1"), "(>= (property $p age) 1)");
  EXPECT_EQ(filter("$p.slug contains \"x\""), "(contains-text (property $p slug) \"x\")");
  EXPECT_EQ(filter("$p.tags contains \"x\""), "(contains-element (property $p tags) \"x\")");
  EXPECT_EQ(filter("$p.slug starts_with \"x\""), "(starts-with (property $p slug) \"x\")");
  EXPECT_EQ(filter("$p.age in [1, 2]"), "(contains-element (list 1 2) (property $p age))");
  EXPECT_EQ(filter("$p.age in $l"), "(contains-element (parameter \"l\") (property $p age))");
  EXPECT_EQ(filter("$p.age is null"), "(is-null (property $p age))");
  EXPECT_EQ(filter("$p.photo is not null"), "(not (is-null (property $p photo)))");
  EXPECT_EQ(filter("$p = $p"), "(= (variable $p) (variable $p))");
}

TEST(GqExpression, CallsAndLiterals) {
  EXPECT_EQ(filter("lower($p.slug) = upper(substring($p.slug, 1, 2))"),
            "(= (lower (property $p slug)) (upper (substring (property $p slug) 1 2)))");
  EXPECT_EQ(filter("length($p.tags) = abs(round(floor(ceil(1.5))))"),
            "(= (length (property $p tags)) (abs (round (floor (ceil (F64 1.5))))))");
  EXPECT_EQ(filter("year($p.born) + month($p.born) = day(now())"),
            "(= (+ (year (property $p born)) (month (property $p born))) (day (now)))");
  EXPECT_EQ(filter("date(\"2026-01-31\") = date($s)"),
            "(= (Date 2026-01-31) (date (parameter \"s\")))");
  EXPECT_EQ(filter("datetime(\"2026-01-31T00:00:00Z\") = datetime($p.born)"),
            "(= (DateTime 2026-01-31T00:00:00.000Z) (datetime (property $p born)))");
  EXPECT_EQ(filter("coalesce($p.age, 0) = 18446744073709551615"),
            "(= (coalesce (property $p age) 0) (U64 18446744073709551615))");
  EXPECT_EQ(filter("$p.@type = \"\\u00e4\""), "(= (type $p) \"\xC3\xA4\")");
  EXPECT_EQ(filter("true"), "true");
}

TEST(GqResults, ColumnsAndTheirNames) {
  EXPECT_EQ(results("{ $p, $p.slug $p.@id as id, $p.age + 1 length( $p.slug ) as n } limit 5"),
            "(columns (\"p\" (variable $p)) (\"p.slug\" (property $p slug)) (\"id\" (id $p))"
            " (\"$p.age + 1\" (+ (property $p age) 1)) (\"n\" (length (property $p slug))))"
            " (limit 5))");
  EXPECT_EQ(results("distinct { $p.age } order { $p.age desc } offset $n limit 2"),
            "(columns (\"p.age\" (property $p age))) (distinct) (order (desc (column 0)))"
            " (offset (parameter \"n\")) (limit 2))");
  EXPECT_EQ(results("{ $p.age as a } order { a desc, $p.slug asc, a + 1 }"),
            "(columns (\"a\" (property $p age))) (order (desc (column 0))"
            " (asc (property $p slug)) (asc (+ (column 0) 1))))");
}

TEST(GqResults, WhatIsNotAggregatedGroups) {
  EXPECT_EQ(results("{ $p.slug, count(distinct $f) as n } order { n desc, $p.slug }"),
            "(group (key (property $p slug)) (count (distinct) (variable $f)))"
            " (columns (\"p.slug\" (key 0)) (\"n\" (aggregate 0)))"
            " (order (desc (column 1)) (asc (key 0))))");
  EXPECT_EQ(results("{ count($f) + $p.age * 2 as n, $p.age }"),
            "(group (key (property $p age)) (count (variable $f)))"
            " (columns (\"n\" (+ (aggregate 0) (* (key 0) 2))) (\"p.age\" (key 0))))");
  EXPECT_EQ(results("{ sum($f.age) avg($f.age) min($f.born) max($f.slug) collect($f.slug) }"),
            "(group (sum (property $f age)) (avg (property $f age)) (min (property $f born))"
            " (max (property $f slug)) (collect (property $f slug)))"
            " (columns (\"sum($f.age)\" (aggregate 0)) (\"avg($f.age)\" (aggregate 1))"
            " (\"min($f.born)\" (aggregate 2)) (\"max($f.slug)\" (aggregate 3))"
            " (\"collect($f.slug)\" (aggregate 4))))");
  // Ordering by an aggregate groups too.
  EXPECT_EQ(results("{ $p.slug } order { count($f) }"),
            "(group (key (property $p slug)) (count (variable $f)))"
            " (columns (\"p.slug\" (key 0))) (order (asc (aggregate 0))))");
}

TEST(GqResults, EqualAggregatesAreOne) {
  EXPECT_EQ(results("distinct { $p.slug, count($f) as n } order { count($f) + 1, $p.slug }"),
            "(group (key (property $p slug)) (count (variable $f)))"
            " (columns (\"p.slug\" (key 0)) (\"n\" (aggregate 0))) (distinct)"
            " (order (asc (+ (column 1) 1)) (asc (column 0))))");
}

TEST(GqMutation, Inserts) {
  EXPECT_EQ(lowered("query m($s: String) { insert Person { slug: $s, tags: [], age: 5 }\n"
                    "insert Knows { from: $s to: \"b\" id: \"k\" since: date(\"2026-01-31\") } }"),
            "(mutation \"m\" (parameters (\"s\" String))"
            " (insert (\"\" node Person) (set slug (parameter \"s\")) (set tags (list))"
            " (set age 5))"
            " (insert (\"\" edge Knows) (id \"k\") (from (parameter \"s\")) (to \"b\")"
            " (set since (Date 2026-01-31))))");
  EXPECT_EQ(lowered("query m() { insert Note { text: \"x\" } }"),
            "(mutation \"m\" (insert (\"\" node Note) (set text \"x\")))");
}

TEST(GqMutation, UpdatesAndDeletes) {
  EXPECT_EQ(lowered("query m($n: I64) { update Person set { age: age + $n } where slug = \"x\" }"),
            "(mutation \"m\" (parameters (\"n\" I64)) (update (\"\" node Person)"
            " (set age (+ (property $0 age) (parameter \"n\")))"
            " (where (= (property $0 slug) \"x\"))))");
  EXPECT_EQ(lowered("query m() { delete Knows where from = \"a\" and to = \"b\" delete Person }"),
            "(mutation \"m\" (remove (\"\" edge Knows)"
            " (where (and (= (source $0) \"a\") (= (target $0) \"b\"))))"
            " (remove (\"\" node Person)))");
  EXPECT_EQ(lowered("query m() { delete Company where id = \"a\" }"),
            "(mutation \"m\" (remove (\"\" node Company) (where (= (id $0) \"a\"))))");
}

TEST(GqCompile, PicksTheQueryByName) {
  constexpr std::string_view kText =
      "query a() { match {} return { 1 as x } }\n"
      "query b() { profile match {} return { 2 as x } }\n"
      "query later() { delete Person where search(slug, \"x\") }";
  const auto named = compile(kText, "b", test_schema());
  ASSERT_TRUE(named) << to_string(named.error());
  EXPECT_EQ(named->mode, Compiled::Mode::profile);
  EXPECT_EQ(std::get<ir::ReadQuery>(named->query).name, "b");
  EXPECT_EQ(compile(kText, "", test_schema()).error().code(), ErrorCode::bad_request);
  EXPECT_EQ(compile(kText, "c", test_schema()).error().code(), ErrorCode::not_found);
  EXPECT_EQ(compile("", "", test_schema()).error().code(), ErrorCode::bad_request);
  EXPECT_EQ(*compile(kText, "later", test_schema()).error().detail("construct"),
            "search() in a mutation");
  EXPECT_EQ(compile("query a() { explain match {} return { 1 as x } }", "", test_schema())->mode,
            Compiled::Mode::explain);
}

TEST(GqCompile, BindsParametersInTheirOrder) {
  const auto compiled = compile(
      "query a($z: U64, $a: Date?, $v: Vector(2)) { match {} return { $z } }", "", test_schema());
  ASSERT_TRUE(compiled) << to_string(compiled.error());
  const auto& declared = std::get<ir::ReadQuery>(compiled->query).parameters;
  const auto values =
      gq::bind(declared, {{"v", Value::List{std::int64_t{1}, 0.5}}, {"z", "18446744073709551615"}});
  ASSERT_TRUE(values) << to_string(values.error());
  EXPECT_THAT(*values, ElementsAre(Value(std::uint64_t{18446744073709551615U}), Value(),
                                   Value(Value::Vector{1.0F, 0.5F})));
  EXPECT_EQ(*gq::bind(declared, {{"z", std::int64_t{1}}}).error().detail("parameter"), "v");
  EXPECT_EQ(
      *gq::bind(declared,
                {{"z", std::int64_t{1}}, {"v", Value::List{1.0, 1.0}}, {"w", std::int64_t{1}}})
           .error()
           .detail("parameter"),
      "w");
}

TEST(GqCompile, ParameterUnderAMisspeltNameIsNotMissing) {
  const auto compiled =
      compile("query a($slug: String) { match {} return { $slug } }", "", test_schema());
  ASSERT_TRUE(compiled) << to_string(compiled.error());
  const auto& declared = std::get<ir::ReadQuery>(compiled->query).parameters;

  const Error error = gq::bind(declared, {{"slgu", "ann"}}).error();

  EXPECT_EQ(*error.detail("parameter"), "slgu");
  ASSERT_NE(error.detail("remedy"), nullptr);
  EXPECT_EQ(*error.detail("remedy"), "did you mean slug?");
  EXPECT_EQ(*gq::bind(declared, {}).error().detail("parameter"), "slug");
}

/// `code` of the error for a text whose blamed part stands between two `~`.
std::string refused(std::string marked) {
  const std::size_t begin = marked.find('~');
  const std::size_t end = marked.find('~', begin + 1) - 1;
  std::string text = marked;
  std::erase(text, '~');
  const auto compiled = compile(text, "", test_schema());
  if (!compiled.ok() && !compiled.error().span()) return "no place";
  if (compiled.ok()) return "accepted";
  const SourceSpan& span = *compiled.error().span();
  const std::string_view before = std::string_view(text).substr(0, begin);
  const std::size_t line = before.rfind('\n') == std::string::npos ? 0 : before.rfind('\n') + 1;
  if (span.byte != begin || span.length != end - begin || span.column != begin - line + 1) {
    return "elsewhere: \"" + text.substr(span.byte, span.length) + "\" " +
           to_string(compiled.error());
  }
  const std::string* const code = compiled.error().detail("code");
  return code == nullptr ? std::string(name_of(compiled.error().code())) : *code;
}

/// Of a clause beside $p: Person and $c: Company.
std::string refused_clause(const std::string& clause) {
  return refused("query q($n: I64, $s: String, $d: F64) {\n  match { $p: Person $c: Company\n    " +
                 clause + " }\n  return { $p } }");
}
std::string refused_result(const std::string& result) {
  return refused("query q($n: I64, $d: F64) { match { $p: Person $p knows $f }\n  return " +
                 result + " }");
}
std::string refused_mutation(const std::string& statements) {
  return refused("query q($n: I64) {\n" + statements + " }");
}

/// What is wrong with a part of a query, and the code of that.
struct Fault {
  std::string marked;
  std::string code;
};
void expect_refused(std::string (*refusal_of)(const std::string&),
                    const std::vector<Fault>& faults) {
  for (const auto& [marked, code] : faults) EXPECT_EQ(refusal_of(marked), code) << marked;
}

TEST(GqFaults, OfBindings) {
  const std::vector<Fault> faults{
      {"$x: ~Persn~", "T1"},
      {"$x: ~Knows~", "T1"},
      {"$x: Person { ~agee~: 5 }", "T2"},
      {"$x: Person { age: ~\"x\"~ }", "T3"},
      {"$x: Person { kind: ~\"q\"~ }", "T3"},
      {"$x: Person { ~tags~: [\"q\"] }", "T3"},
      {"$x: Person { tags: ~5~ }", "T3"},
      {"$x: Person { ~photo~: \"q\" }", "T3"},
      {"$p: ~Company~", "T5"},
      {"~$n~: Person", "T6"},
  };
  expect_refused(refused_clause, faults);
}

TEST(GqFaults, OfTraversals) {
  const std::vector<Fault> faults{
      {"$p ~likes~ $x", "T4"},
      {"$p knows ~$c~", "T5"},
      {"~$c~ knows $p", "T5"},
      {"$p worksAt ~$p~", "T5"},
      {"$p knows~{0,3}~ $x", "T15"},
      {"$p knows~{3,2}~ $x", "T15"},
      {"$p knows~{1,}~ $x", "T15"},
      {"$p <~worksAt~> $x", "T22"},
      {"$p <knows | ~worksAt~> $x", "T22"},
      {"$p (knows | ~likes~) $x", "T4"},
      {"$p (knows | worksAt) ~$c~", "T5"},
      {"$p * ~$x~", "T5"},
      {"shortest $w: $p knows~{0,3}~ $x", "T15"},
      {"shortest ~$c~: $p knows $x", "T23"},
      {"shortest $w: $p knows $x $w.~age~ = 1", "T6"},
      {"$p $e: knows~{1,2}~ $x", "T23"},
      {"$p ~$p~: knows $x", "T23"},
      {"$p $e: knows $x $p ~$e~: knows $y", "T23"},
  };
  expect_refused(refused_clause, faults);
}

TEST(GqFaults, OfExpressions) {
  const std::vector<Fault> faults{
      {"~$x~.age = 5", "T6"},
      {"$p.~agee~ = 5", "T6"},
      {"$p.@~src~ = \"x\"", "T6"},
      {"$p.age = ~age~", "T6"},
      {"~$p.age = \"x\"~", "T7"},
      {"~$p.age~", "T7"},
      {"~$p.tags~ = \"x\"", "T7"},
      {"$p.age + ~\"x\"~ = 1", "T7"},
      {"$p.age in ~5~", "T7"},
      {"$p.kind = ~\"q\"~", "T3"},
      {"$p.kind in ~[\"a\", \"q\"]~", "T3"},
      {"date(~\"2026-02-30\"~) = $p.born", "T3"},
      {"~$p.photo~ = \"x\"", "T24"},
      {"~count($p)~ > 5", "T9"},
      {"~not~ { $x: Person }", "T9"},
      {"~wat~($p) = 1", "parse_error"},
  };
  expect_refused(refused_clause, faults);
  EXPECT_EQ(refused("query q($b: ~Blob~) { match {} return { 1 as x } }"), "T24");
}

TEST(GqFaults, OfResults) {
  const std::vector<Fault> faults{
      {"{ sum(~$p.slug~) }", "T8"},
      {"{ ~count()~ }", "T8"},
      {"{ sum(~count($p)~) }", "T8"},
      {"{ count($f) + ~$p.age~ as x }", "T9"},
      {"{ count($f) } order { ~$p.age~ }", "T9"},
      {"distinct { $p.slug } order { ~$p.age~ }", "T9"},
      {"{ ~$p.photo~ }", "T24"},
      {"{ $p.age, ~$p.age~ }", "T25"},
      {"{ $p } order { ~$p~ }", "T7"},
      {"{ $p } order { ~x~ }", "T6"},
      {"{ $p } limit ~$d~", "T7"},
      {"{ $p } limit ~$p~", "T6"},
      // A pattern in a column or an order is one like in match.
      {"{ exists { $p knows $x ~count($x)~ > 1 } as e }", "T9"},
      {"{ count($p) as n, exists { $p knows $x ~count($x)~ > 1 } as e }", "T9"},
      {"{ $p.age as a } order { exists { $p knows $x $x.age = ~a~ } }", "T6"},
  };
  expect_refused(refused_result, faults);
}

TEST(GqFaults, OfMutations) {
  const std::vector<Fault> faults{
      {"insert ~Persn~ {}", "T10"},
      {"~update~ Person set {}", "T10"},
      {"update Person set { ~agee~: 5 }", "T11"},
      {"delete Person where ~agee~ = 5", "T11"},
      {"insert ~Person~ { slug: \"x\" }", "T12"},
      {"insert ~Knows~ { from: \"x\" }", "T12"},
      {"insert Person { slug: ~null~ }", "T12"},
      {"update Person set { age: 5 ~age~: 6 }", "T13"},
      {"update Person set { age: ~$x~ }", "T14"},
      {"insert Person { slug: ~$x.a~ }", "T14"},
      {"update Person set { ~slug~: \"x\" }", "T16"},
      {"update Knows set { ~from~: \"x\" }", "T16"},
      {"update Person set { age: ~\"x\"~ }", "T3"},
      {"update Person set { kind: ~\"q\"~ }", "T3"},
      {"delete Person where ~5~", "T7"},
      {"delete Person where ~exists~ { $a knows $b }", "unsupported"},
      {"update Person set { age: 5 }\n~delete~ Person", "mixed_mutation"},
  };
  expect_refused(refused_mutation, faults);
}

/// What the error of `clause` advises.
std::string remedy(const std::string& clause, const std::string& end = "") {
  const auto compiled = compile(
      "query q($d: DateTime) { match { $p: Person " + clause + " } return { $p } " + end + " }", "",
      test_schema());
  if (compiled) return "no error";
  const std::string* const advice = compiled.error().detail("remedy");
  return advice == nullptr ? "no advice: " + to_string(compiled.error()) : *advice;
}

TEST(GqFaults, StatementWithoutItsQueryIsToldWhatIsAroundIt) {
  for (const char* text : {"insert Note { text: \"x\" }", "match { $p: Person } return { $p }"}) {
    const Error error = compile(text, "", test_schema()).error();
    EXPECT_EQ(*error.detail("expected"), "\"query\"");
    ASSERT_NE(error.detail("remedy"), nullptr) << to_string(error);
    EXPECT_THAT(*error.detail("remedy"), HasSubstr("query name() {"));
  }
}

TEST(GqFaults, SayWhatIsWrittenInstead) {
  EXPECT_EQ(remedy("p.slug = \"x\""), "a variable begins with $: $p");
  EXPECT_EQ(remedy("", "order { p.slug }"), "a variable begins with $: $p");
  EXPECT_THAT(remedy("$p.born.year = 1989"), HasSubstr("year($p.born)"));
  EXPECT_EQ(remedy("$p.slug == \"x\""), "to compare, write one =");
  EXPECT_EQ(remedy("1 = count(*)"), "count a variable: count($p)");
  EXPECT_EQ(remedy("", "limit 5 offset 2"), "first order, then offset, then limit");
  EXPECT_THAT(remedy("$p.born < \"1990-01-01\""), HasSubstr("date(\""));
  EXPECT_THAT(remedy("$p: Person { born: \"1990-01-01\" }"), HasSubstr("date(\""));
  EXPECT_THAT(remedy("\"1990-01-01\" < $d"), HasSubstr("datetime(\""));
  EXPECT_THAT(remedy("$p.born < $d"), HasSubstr("datetime(x)"));
  EXPECT_THAT(remedy("$p.age = \"x\""), HasSubstr("no advice"));
  EXPECT_THAT(remedy("$p.slug ? 5"), HasSubstr("no advice"));
  EXPECT_EQ(remedy("$p.slgu = \"x\""), "did you mean slug?");
  EXPECT_EQ(remedy("$q: Preson"), "did you mean Person?");
  EXPECT_EQ(remedy("$p konws $q"), "did you mean knows?");
  EXPECT_THAT(remedy("$p.altitude = 1"), HasSubstr("no advice"));
  EXPECT_EQ(remedy("$q: Knows"), "an edge leads from node to node: $a knows $b");
}

TEST(GqFaults, AnIndexIsNeitherAColumnNorACondition) {
  EXPECT_EQ(refused_result("{ $p.slug~[~0] }"), "parse_error");
  EXPECT_EQ(refused_result("{ lower($p.slug)~[~0] as a }"), "parse_error");
  EXPECT_EQ(refused_result("{ $p } order { $p.slug~[~0] }"), "parse_error");
  EXPECT_EQ(refused_clause("$p.slug~[~0] = \"a\""), "parse_error");
  for (const char* const result : {"$p.slug [0]", "$p.slug, [0]", "$p.slug\n[0]"}) {
    EXPECT_TRUE(compile(std::string("query q() { match { $p: Person } return { ") + result + " } }",
                        "", test_schema()))
        << result;
  }
}

TEST(GqFaults, ColumnsWithoutTheirLastBraceAreToldSo) {
  for (const char* const rest : {"", "order { $p.slug }", "limit 5", "offset 5"}) {
    const Error error =
        compile(std::string("query q() { match { $p: Person } return { $p.slug ") + rest, "",
                test_schema())
            .error();
    EXPECT_EQ(*error.detail("expected"), "\"}\"") << rest;
  }
}

TEST(GqFaults, SayWhatAStatementThatChangesIsWrittenLike) {
  const auto advice = [](const std::string& statement) {
    const Error error = compile("query q() { " + statement + " }", "", test_schema()).error();
    const std::string* const remedy = error.detail("remedy");
    return remedy == nullptr ? to_string(error) : *remedy;
  };
  EXPECT_THAT(advice("delete Person { slug: \"bob\" }"), HasSubstr("delete Person where "));
  EXPECT_THAT(advice("update Person { slug: \"bob\" } set { age: 1 }"), HasSubstr("} where "));
  EXPECT_THAT(advice("update Person set { born: \"2000-01-01\" }"), HasSubstr("date(\""));
  EXPECT_THAT(advice("insert Person { slug: \"a\" born: \"2000-01-01\" }"), HasSubstr("date(\""));
}

TEST(GqFaults, SayWhichLetterANameBeginsWith) {
  for (const char* const edge : {"$p Knows $q", "$p Knows{1,3} $q", "$p <Knows> $q"}) {
    EXPECT_EQ(remedy(edge), "if it is one, it begins with a small letter here: knows") << edge;
  }
  EXPECT_EQ(remedy("$q: Person { Slug: \"x\" }"),
            "if it is one, it begins with a small letter here: slug");
  EXPECT_EQ(remedy("$q: person"), "the name of a type begins with a capital letter: Person");
  const Error error = compile("query q() { insert knows { } }", "", test_schema()).error();
  ASSERT_NE(error.detail("remedy"), nullptr) << to_string(error);
  EXPECT_EQ(*error.detail("remedy"), "the name of a type begins with a capital letter: Knows");
}

TEST(GqFaults, ConditionsBehindTheBracesOfAMatchAreToldWhereTheyStand) {
  for (const char* const text :
       {"query q() { match { $p: Person } where $p.age > 30 return { $p } }",
        "query q() { match { $p: Person } return { $p } where $p.age > 30 }"}) {
    const Error error = compile(text, "", test_schema()).error();
    ASSERT_NE(error.detail("remedy"), nullptr) << to_string(error);
    EXPECT_THAT(*error.detail("remedy"), HasSubstr("match { $p: Person $p.age > 30 }"));
  }
}

TEST(GqFaults, OfSearchCalls) {
  EXPECT_EQ(refused_clause("search($p.slug, ~1~)"), "T19");
  EXPECT_EQ(refused_result("{ $p } order { bm25(~$p~, \"x\") }"), "T20");
}
/// What any text may do to the reader: a typed error with a place, or nothing wrong, quickly.
std::optional<ErrorCode> outcome_of(const std::string& text) {
  const auto compiled = compile(text, "", test_schema());
  if (compiled) {
    EXPECT_TRUE(ir::verify(std::get<ir::ReadQuery>(compiled->query), test_schema()));  // Q6
    return std::nullopt;
  }
  EXPECT_TRUE(compiled.error().span().has_value());
  return compiled.error().code();
}

std::string repeated(std::string_view text, std::size_t count) {
  std::string out;
  for (std::size_t i = 0; i < count; ++i) out += text;
  return out;
}

TEST(GqCompile, HugeTextsAreSafe) {  // Q4
  constexpr std::size_t kDeep = 50'000;
  const std::string head = "query q($n: I64, $b: Bool) { match { ";
  for (const char* const opening :
       {"(", "not {", "[", "not (", "-(", "lower(", "exists {", "optional { "}) {
    EXPECT_EQ(outcome_of(head + repeated(opening, kDeep)), ErrorCode::resource_limit) << opening;
  }
  const std::string tail = " } return { 1 as x } }";
  EXPECT_EQ(outcome_of(head + "1" + repeated("+1", 500'000) + " = 1" + tail),
            ErrorCode::resource_limit);
  EXPECT_EQ(outcome_of(head + "$b" + repeated(" and $b", 100'000) + tail), std::nullopt);
  EXPECT_EQ(outcome_of(head + "$n in [$n" + repeated(",$n", 32'000) + "]" + tail), std::nullopt);
  EXPECT_EQ(outcome_of(head + "$p: Person " + repeated("$p knows $p ", 80'000) + tail),
            std::nullopt);
  EXPECT_EQ(outcome_of(head + "$b \xFF" + tail), ErrorCode::parse_error);
  // What is deep by itself is too deep in a block.
  const std::string deep = "not " + repeated("(", 255) + "$n" + repeated(" is not null)", 255);
  EXPECT_EQ(outcome_of(head + deep + tail), std::nullopt);
  EXPECT_EQ(outcome_of(head + "exists { " + deep + " }" + tail), ErrorCode::resource_limit);
  // Each `exists` is as deep as what is in it.
  const std::size_t inner = 200;
  EXPECT_EQ(outcome_of(head + repeated("exists { ", inner) + "$b" + repeated(" }", inner) + tail),
            std::nullopt);
}

}  // namespace
}  // namespace braid::gq
