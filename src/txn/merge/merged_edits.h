// SPDX-License-Identifier: Apache-2.0
// The rule EDITS, which merges texts by sentence (docs/user/versions/merging.md).
// Layer: merge. Threads: pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "txn/merge/conflicts.h"

namespace braid::merge {

/// Gets the sentences in dispute as each version has them, and returns the text to put there.
using SettleSentences = std::function<std::string(const Sides<std::string>&)>;

/// Applies the edits of both sides to the base. What ours added at one place comes first. If a
/// side has too many edits to find them, the whole text is one dispute.
std::string merge_sentences(const Sides<std::string_view>& texts, const SettleSentences& settle);

/// Whether `later` has all sentences of `earlier`, in their order.
bool keeps_sentences(std::string_view earlier, std::string_view later);

}  // namespace braid::merge
