// SPDX-License-Identifier: Apache-2.0
// Which name somebody who misspelt one may have meant, for error messages.
//
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "braid/error.h"

namespace braid::base {

/// How many letters must be changed, added, left out or swapped with their neighbour to make one
/// text of the other (optimal string alignment); large and small ASCII letters count alike. Of
/// texts of more than 256 bytes, the larger size.
std::size_t misspelling_distance(std::string_view left, std::string_view right);

/// The most similar of `names` (`name_of(item)` is a view of one): the first of the nearest, or
/// none if all are further away than a misspelling goes, a letter in three.
template <class Names, class NameOf>
std::optional<std::string_view> similar_name(std::string_view wanted, const Names& names,
                                             const NameOf& name_of) {
  std::optional<std::string_view> best;
  std::size_t least = (wanted.size() + 1) / 3 + 1;
  for (const auto& item : names) {
    const std::string_view name = name_of(item);
    const std::size_t distance = misspelling_distance(wanted, name);
    if (distance >= least) continue;
    least = distance;
    best = name;
  }
  return best;
}

/// "did you mean slug?", of that name as it is `written` here; empty if there is none.
template <class Names, class NameOf, class Written = std::identity>
std::string did_you_mean(std::string_view wanted, const Names& names, const NameOf& name_of,
                         const Written& written = {}) {
  const auto similar = similar_name(wanted, names, name_of);
  return similar ? "did you mean " + std::string(written(*similar)) + "?" : "";
}

/// `error`, which is about a name that `names` lack, with that as its `remedy` if there is one.
template <class Names, class NameOf, class Written = std::identity>
Error suggesting(const Error& error, std::string_view wanted, const Names& names,
                 const NameOf& name_of, const Written& written = {}) {
  std::string remedy = did_you_mean(wanted, names, name_of, written);
  return remedy.empty() ? error : error.with("remedy", std::move(remedy));
}

}  // namespace braid::base
