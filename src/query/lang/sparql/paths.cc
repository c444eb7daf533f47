// SPDX-License-Identifier: Apache-2.0
// Property paths. Closures are breadth-first, so their recursion does not depend on the data.
#include <algorithm>

#include "query/lang/sparql/executor.h"

namespace braid::sparql {
namespace {

bool is_closure(const Path& path) { return path.kind >= Path::Kind::kZeroOrOne; }

struct PathWalker {
  using Kind = Path::Kind;
  Runtime& runtime;
  Id graph;

  bool walk(const Path& path, Id from, bool is_forward, Callback<Id> visit) const {
    if (is_closure(path)) return walk_closure(path, from, is_forward, visit);
    if (path.kind == Kind::kInverse) return walk(path.parts[0], from, !is_forward, visit);
    if (path.kind == Kind::kSequence) return walk_sequence(path.parts, from, is_forward, visit);
    if (path.kind == Kind::kAlternative)
      return std::ranges::all_of(
          path.parts, [&](const Path& part) { return walk(part, from, is_forward, visit); });
    const rdf::IdQuad pattern{is_forward ? from : 0, link_of(path), is_forward ? 0 : from, graph};
    return runtime.match(pattern, [&](const rdf::IdQuad& quad) {
      const auto excludes = [&](const Path& part) { return link_of(part) == quad[1]; };
      return std::ranges::any_of(path.parts, excludes) || visit(quad[is_forward ? 2 : 0]);
    });
  }

  Id link_of(const Path& path) const { return runtime.id_of(path.link, runtime.initial_row()); }

  bool walk_sequence(std::span<const Path> parts, Id from, bool is_forward,
                     Callback<Id> visit) const {
    if (parts.empty()) return visit(from);
    const auto rest = parts.subspan(is_forward ? 1 : 0, parts.size() - 1);
    return walk(is_forward ? parts.front() : parts.back(), from, is_forward,
                [&](Id to) { return walk_sequence(rest, to, is_forward, visit); });
  }

  bool walk_closure(const Path& path, Id from, bool is_forward, Callback<Id> visit) const {
    TupleSet seen(runtime, 1);
    const auto reach = [&](Id to) { return runtime.step() && (!seen.add(to) || visit(to)); };
    if (path.kind != Kind::kOneOrMore && !reach(from)) return false;
    if (!walk(path.parts[0], from, is_forward, reach)) return false;
    for (std::size_t i = 0; path.kind != Kind::kZeroOrOne && i < seen.size(); ++i) {
      if (seen[i][0] != from && !walk(path.parts[0], seen[i][0], is_forward, reach)) return false;
    }
    return true;
  }

  /// Visits at least the terms at which the path can start, perhaps several times.
  bool each_start(const Path& path, bool is_forward, Callback<Id> visit) const {
    if (path.kind == Kind::kLink || path.kind == Kind::kNegated)
      return walk(path, 0, !is_forward, visit);
    if (path.kind == Kind::kZeroOrOne || path.kind == Kind::kZeroOrMore)
      return runtime.match({0, 0, 0, graph}, [&](const rdf::IdQuad& quad) {
        return visit(quad[0]) && visit(quad[2]);
      });
    if (path.kind == Kind::kAlternative)
      return std::ranges::all_of(
          path.parts, [&](const Path& part) { return each_start(part, is_forward, visit); });
    return each_start(is_forward ? path.parts.front() : path.parts.back(),
                      is_forward != (path.kind == Kind::kInverse), visit);
  }

  bool is_in_graph(Id id) const {
    const auto stop = [](const rdf::IdQuad&) { return false; };
    return !runtime.match({id, 0, 0, graph}, stop) || !runtime.match({0, 0, id, graph}, stop);
  }
};

}  // namespace

bool Executor::run_path(const Step& step, Row& row, Next next) {
  const Path& path = step.pattern->path;
  const PathWalker walker{runtime_, runtime_.graph_of(step.nodes[3], row)};
  const Id subject = runtime_.id_of(step.nodes[0], row);
  const Id object = runtime_.id_of(step.nodes[2], row);
  // Between two variables, a path of length zero matches only the terms of the graph.
  const bool is_open =
      step.nodes[0].is_variable() && step.nodes[2].is_variable() && step.fixed.empty();
  const auto emit = [&](Id from, Id to) {
    if (is_open && from == to && !walker.is_in_graph(from)) return true;
    return bind_nodes(step.nodes, {from, 0, to, walker.graph}, row, next);
  };
  const auto walk_from = [&](Id from) {
    return walker.walk(path, from, true,
                       [&](Id to) { return (object != 0 && to != object) || emit(from, to); });
  };
  if (subject != 0 && object != 0 && is_closure(path)) {
    const bool is_unreachable =
        walker.walk(path, subject, true, [&](Id to) { return to != object; });
    return runtime_.ok() && (is_unreachable || emit(subject, object));
  }
  if (subject != 0) return walk_from(subject);
  if (object != 0)
    return walker.walk(path, object, false, [&](Id from) { return emit(from, object); });
  TupleSet starts(runtime_, 1);
  return walker.each_start(path, true,
                           [&](Id from) { return !starts.add(from) || walk_from(from); });
}

}  // namespace braid::sparql
