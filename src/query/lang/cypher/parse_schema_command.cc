// SPDX-License-Identifier: Apache-2.0
// CREATE and DROP of indexes and constraints, and the procedures that older clients call instead.
#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "query/lang/cypher/declaration_text.h"
#include "query/lang/cypher/parser.h"
#include "query/lang/cypher/schema_command.h"
#include "storage/schema/named_rules.h"

namespace braid::cypher {

class SchemaCommandParser {
 public:
  explicit SchemaCommandParser(Parser& parser) : parser_(parser), tokens_(parser) {}

  /// Takes no token if the statement is of another kind.
  std::shared_ptr<const SchemaCommand> parse() {
    const SourceSpan start = tokens_.peek().span;
    if (!parse_create() && !parse_drop() && !parse_procedure()) return nullptr;
    declaration().span = tokens_.since(start);
    if (command_.edit.action == Action::create && command_.naming != Naming::first_argument)
      check_declaration();
    std::set<std::string> names;
    for (const Term& term : parser_.tree_.terms) {
      if (term.kind == Term::Kind::parameter) names.insert(term.name);
    }
    command_.parameters.assign(names.begin(), names.end());
    if (!parser_.tree_.queries.empty())
      reject("an index or constraint cannot depend on a subquery; pass the value as a parameter",
             start);
    return std::make_shared<const SchemaCommand>(std::move(command_));
  }

 private:
  using Action = schema::NamedEdit::Action;
  using Kind = schema::NamedDeclaration::Kind;
  using Naming = SchemaCommand::Naming;

  schema::NamedDeclaration& declaration() { return command_.edit.declaration; }

  bool take_all(std::initializer_list<std::string_view> spellings) {
    std::size_t ahead = 0;
    for (const std::string_view spelling : spellings) {
      if (!tokens_.at(spelling, ahead++)) return false;
    }
    for (; ahead > 0; --ahead) tokens_.take();
    return true;
  }

  void reject(std::string message, SourceSpan span) {
    tokens_.fail(syntax_error("InvalidSchemaCommand", std::move(message), span));
  }

  /// With stand-ins for what only bind_command() knows.
  void check_declaration() {
    schema::NamedDeclaration complete = declaration();
    if (command_.naming != Naming::literal) complete.name = "definition";
    complete.analyzer = "english";
    if (const Status valid = schema::check_named(complete); !valid)
      reject(valid.error().message(), complete.span);
  }

  bool parse_create() {
    constexpr std::array<std::pair<std::string_view, Kind>, 7> kKinds = {
        {{"RANGE", Kind::range},
         {"BTREE", Kind::range},
         {"TEXT", Kind::text},
         {"POINT", Kind::point},
         {"LOOKUP", Kind::lookup},
         {"FULLTEXT", Kind::fulltext},
         {"VECTOR", Kind::vector}}};
    if (!tokens_.at("CREATE") || tokens_.at("=", 2)) return false;
    const auto* const named =
        std::ranges::find_if(kKinds, [&](const auto& kind) { return tokens_.at(kind.first, 1); });
    if (take_all({"CREATE", "CONSTRAINT"})) {
      declaration().kind = Kind::unique;
    } else if (named != kKinds.end() && take_all({"CREATE", named->first, "INDEX"})) {
      declaration().kind = named->second;
    } else if (!take_all({"CREATE", "INDEX"})) {
      return false;
    }
    const bool at_subject = (tokens_.offers("FOR") || tokens_.at("ON")) &&
                            (!tokens_.peek(1).is_name() || tokens_.at("=", 2));
    if (!at_subject && !(tokens_.offers("IF") && tokens_.at("NOT", 1))) parse_name();
    if (tokens_.accept("IF")) {
      tokens_.expect("NOT");
      tokens_.expect("EXISTS");
      command_.edit.is_conditional = true;
    }
    if (declaration().is_constraint()) {
      parse_constraint();
    } else {
      parse_index();
    }
    if (tokens_.accept("OPTIONS")) {
      if (!tokens_.offers("{") && !tokens_.offers("$")) tokens_.fail_expecting();
      const SourceSpan start = tokens_.peek().span;
      parser_.parse_atom();
      command_.settings = tokens_.text_of(tokens_.since(start));
    }
    return true;
  }

  bool parse_drop() {
    if (take_all({"DROP", "INDEX"})) {
      command_.edit.action = Action::drop_index;
    } else if (take_all({"DROP", "CONSTRAINT"})) {
      command_.edit.action = Action::drop_constraint;
    } else {
      return false;
    }
    if (tokens_.at("ON") && (tokens_.at(":", 1) || tokens_.at("(", 1))) {
      tokens_.fail(unsupported("DROP without a name",
                               "find the name with SHOW INDEXES or SHOW CONSTRAINTS, and drop that",
                               tokens_.peek().span));
    }
    parse_name();
    command_.edit.is_conditional = tokens_.accept("IF");
    if (command_.edit.is_conditional) tokens_.expect("EXISTS");
    return true;
  }

  bool parse_procedure() {
    struct Form {
      std::string_view family;
      std::string_view name;
      std::size_t arguments_min;
      std::size_t arguments_max;
    };
    constexpr std::array<Form, 4> kForms = {{{"VECTOR", "CREATENODEINDEX", 5, 5},
                                             {"FULLTEXT", "CREATENODEINDEX", 3, 4},
                                             {"FULLTEXT", "CREATERELATIONSHIPINDEX", 3, 4},
                                             {"FULLTEXT", "DROP", 1, 1}}};
    // Graphiti sends exactly this to drop all indexes.
    if (take_all(
            {"CALL", "DB", ".", "INDEXES", "(", ")", "YIELD", "NAME", "DROP", "INDEX", "NAME"})) {
      command_.edit.action = Action::drop_all_indexes;
      return true;
    }
    const auto* const form = std::ranges::find_if(kForms, [&](const Form& one) {
      return take_all({"CALL", "DB", ".", "INDEX", ".", one.family, ".", one.name, "("});
    });
    if (form == kForms.end()) return false;
    command_.naming = Naming::first_argument;
    if (form->name == "DROP") command_.edit.action = Action::drop_index;
    declaration().kind = form->family == "VECTOR" ? Kind::vector : Kind::fulltext;
    declaration().is_edge = form->name == "CREATERELATIONSHIPINDEX";
    const SourceSpan start = tokens_.peek().span;
    std::vector<std::string_view> arguments;
    do {
      const SourceSpan first = tokens_.peek().span;
      parser_.parse_expression();
      arguments.push_back(tokens_.text_of(tokens_.since(first)));
    } while (tokens_.accept(","));
    tokens_.expect(")");
    command_.settings = fmt::format("[({})]", fmt::join(arguments, "), ("));
    const std::size_t nearest =
        std::clamp(arguments.size(), form->arguments_min, form->arguments_max);
    if (nearest != arguments.size())
      reject(fmt::format("the number of arguments must be {}, not {}", nearest, arguments.size()),
             start);
    return true;
  }

  void parse_name() {
    command_.naming = tokens_.at("$") ? Naming::parameter : Naming::literal;
    if (command_.naming == Naming::parameter) {
      declaration().name = parser_.parse_parameter()->name;
    } else if (tokens_.peek().kind == Token::Kind::string) {
      declaration().name = tokens_.take().text;
    } else {
      declaration().name = tokens_.expect_name("a name");
    }
  }

  void parse_subject() {
    const SourceSpan start = tokens_.peek().span;
    const PathSyntax path = parser_.parse_path();
    if (tokens_.error()) return;
    declaration().is_edge = !path.edges.empty();
    const ElementSyntax& element = path.edges.empty() ? path.nodes.front() : path.edges.front();
    const auto has_no_filter = [&](const ElementSyntax& one) {
      return one.properties == nullptr && one.where == nullptr &&
             (&one == &element || one.labels == nullptr);
    };
    bool is_plain =
        path.edges.size() <= 1 && !element.variable.empty() && has_no_filter(element) &&
        std::ranges::all_of(path.nodes, has_no_filter) &&
        (path.edges.empty() || path.edges.front().traversal == algebra::Traversal::edge);
    variable_ = element.variable;
    for (const Term* const label :
         element.labels != nullptr ? flatten(element.labels, Term::Kind::any_of) : Terms()) {
      is_plain = is_plain && label->kind == Term::Kind::label && label->operands.empty();
      declaration().labels.push_back(label->name);
    }
    if (!is_plain) reject("write the pattern as (n:Label) or ()-[r:TYPE]-()", tokens_.since(start));
  }

  /// Without a variable in the pattern, a property is a bare name.
  std::string parse_property() {
    const SourceSpan start = tokens_.peek().span;
    std::vector<std::string> parts;
    do {
      parts.push_back(tokens_.expect_name("a property"));
    } while (tokens_.take_if("."));
    if (variable_.empty() ? parts.size() != 1 : parts.size() != 2 || parts.front() != variable_) {
      const std::string owner = variable_.empty() ? "" : base::cypher_name(variable_) + '.';
      const std::string written = owner + base::cypher_name(parts.back());
      reject("write the property as " +
                 (written.find('`') == std::string::npos ? cited(written) : written),
             tokens_.since(start));
    }
    return parts.back();
  }

  std::vector<std::string> parse_properties_until(std::string_view closing) {
    std::vector<std::string> names;
    do {
      names.push_back(parse_property());
    } while (tokens_.accept(","));
    tokens_.expect(closing);
    return names;
  }

  void parse_properties() {
    declaration().properties =
        tokens_.accept("(") ? parse_properties_until(")") : std::vector{parse_property()};
  }

  void parse_index() {
    const Kind kind = declaration().kind;
    if (kind == Kind::range && take_all({"ON", ":"})) {
      declaration().labels = {tokens_.expect_name("a label")};
      return parse_properties();
    }
    tokens_.expect("FOR");
    parse_subject();
    tokens_.expect("ON");
    if (kind == Kind::lookup) {
      tokens_.accept("EACH");
      tokens_.expect(declaration().is_edge ? "TYPE" : "LABELS");
      tokens_.expect("(");
      if (tokens_.peek().text != variable_) tokens_.fail_expecting(cited(variable_));
      tokens_.take();
      tokens_.expect(")");
    } else if (kind == Kind::fulltext) {
      tokens_.expect("EACH");
      tokens_.expect("[");
      declaration().properties = parse_properties_until("]");
    } else {
      parse_properties();
      // A search can filter on any property, so the index need not list them.
      if (kind == Kind::vector && take_all({"WITH", "["})) parse_properties_until("]");
    }
  }

  // ON, ASSERT and exists() are the spelling of Neo4j 4.
  void parse_constraint() {
    if (!tokens_.take_if("ON")) tokens_.expect("FOR");
    parse_subject();
    if (!tokens_.take_if("ASSERT")) tokens_.expect("REQUIRE");
    if (take_all({"EXISTS", "("})) {
      declaration().kind = Kind::required;
      declaration().properties = parse_properties_until(")");
      return;
    }
    parse_properties();
    if (tokens_.take_if("MERGES")) return parse_merge_rule();
    if (take_type_sign()) return parse_constraint_type();
    tokens_.expect("IS");
    if (tokens_.accept("TYPED") || take_type_sign()) return parse_constraint_type();
    if (tokens_.accept("NOT")) {
      declaration().kind = Kind::required;
      return tokens_.expect("NULL");
    }
    if (!tokens_.accept(declaration().is_edge ? "RELATIONSHIP" : "NODE") && declaration().is_edge)
      tokens_.take_if("REL");
    if (tokens_.accept("UNIQUE")) return;
    declaration().kind = Kind::key;
    tokens_.expect("KEY");
  }

  void parse_merge_rule() {
    declaration().kind = Kind::merge;
    declaration().rule = schema::MergeRule::key;
    if (tokens_.accept("AS")) return tokens_.expect("KEY");
    tokens_.expect("BY");
    for (std::size_t i = 0; i < static_cast<std::size_t>(schema::MergeRule::key); ++i) {
      declaration().rule = static_cast<schema::MergeRule>(i);
      if (tokens_.accept(kMergeRuleKeywords[i])) return;
    }
    tokens_.fail_expecting();
  }

  bool take_type_sign() { return tokens_.accept("::") || take_all({":", ":"}); }

  void parse_constraint_type() {
    declaration().kind = Kind::type;
    const SourceSpan start = tokens_.peek().span;
    if (auto types = constraint_types(parser_.parse_type())) {
      declaration().types = *std::move(types);
      return;
    }
    reject(
        "a constraint cannot demand this type; use BOOLEAN, STRING, INTEGER, FLOAT, POINT, a "
        "temporal type, LIST<T NOT NULL> of one of these, or a union of them",
        tokens_.since(start));
  }

  Parser& parser_;
  TokenCursor& tokens_;
  SchemaCommand command_;
  std::string variable_;
};

bool Parser::parse_schema_command() {
  if (at("CREATE") || at("DROP") || at("CALL")) tree_.command = SchemaCommandParser(*this).parse();
  return tree_.command != nullptr;
}

}  // namespace braid::cypher
