# SPDX-License-Identifier: Apache-2.0
"""The merge rule EDITS, for texts and for lists."""

import collections
import random
import unittest

import braid
from branches_case import BranchesCase

RULE = "CREATE CONSTRAINT FOR (e:E) REQUIRE e.text MERGES BY EDITS"
SET = "MATCH (e:E) SET e.text = $text"
TYPED = "node E { name: String @key  text: String? }"


class EditsCase(BranchesCase):
    def diverge(self, base, ours, theirs, schema=None):
        self.start(RULE, schema=schema, branches=())
        self.graph.execute("CREATE (:E {name: 'e', text: $text})", {"text": base})
        self.draft = self.graph.create_branch("draft")
        self.ours = self.graph.execute(SET, {"text": ours}).receipt.commit
        self.theirs = self.draft.execute(SET, {"text": theirs}).receipt.commit

    def text(self):
        return self.rows("MATCH (e:E) RETURN e.text")[0][0]

    def disputes(self):
        return [(each.base, each.ours, each.theirs)
                for each in self.graph.merge("draft", dry_run=True).conflicts]


class Texts(EditsCase):
    def test_the_edits_of_both_sides_apply(self):
        for number, (*versions, merged) in enumerate((
                ("A. B.", "A. B. C.", "A. B. D.", "A. B. C. D."),
                ("A. B.", "X.", "A. B. D.", "X. D."),
                ("A. B.", "X. B.", "A. Y.", "X. Y."),
                ("A.", "A. C. D.", "A. D. E.", "A. C. D. E."),
                ("A. B. C.", "C.", "A.", ""),
                ("A. B.", "A. X. C.", "A. X. D.", "A. X. C. D."),
                ("- a\n- b\n", "- a\n- b\n- c\n", "- z\n- a\n- b\n", "- z\n- a\n- b\n- c\n"),
                ("A.\n\nB.", "A. X.\n\nB.", "A.\n\nB.\n\nY.", "A. X.\n\nB.\n\nY."),
                ("A.", "A. Likes tea", "A. Likes rain", "A. Likes tea\nLikes rain"),
                ("晴れ。", "晴れ。暑い。", "晴れ。風が強い。", "晴れ。暑い。風が強い。"),
                (None, "A. B.", "B. C.", "A. B. C."))):
            with self.subTest(versions):
                self.diverge(*versions, schema=TYPED if number % 2 else None)
                self.assertEqual(self.graph.merge("draft").combined[0]["rule"], "edits")
                self.assertEqual(self.text(), merged)

    def test_a_conflict_shows_and_replaces_only_the_sentences_in_dispute(self):
        versions = "A. B. C. D.", "X. B. U. D. E.", "Y. B. V. D. F."
        self.diverge(*versions)
        self.assertEqual(self.disputes(), [("A.", "X.", "Y."), ("C.", "U.", "V.")])
        self.graph.merge("draft", resolve=lambda each: "Z." if each.base == "A." else braid.THEIRS)
        self.assertEqual(self.text(), "Z. B. V. D. E. F.")
        self.diverge(*versions)
        with self.assertRaisesRegex(braid.Error, "only a text"):
            self.graph.merge("draft", resolve=lambda _: 1)

    def test_moving_a_sentence_that_the_other_side_removed_conflicts(self):
        self.diverge("A. B. C.", "B. C. A.", "B. C.")
        self.assertEqual(self.disputes(), [("A.", "A.", "")])

    def test_a_long_text_merges_across_a_flush(self):
        base = " ".join(f"Fact {number}." for number in range(5000))
        self.diverge(base, base + " Ours.", "Theirs. " + base)
        self.graph.command("optimize")
        self.graph.merge("draft")
        self.assertEqual(self.text(), f"Theirs. {base} Ours.")

    def test_a_revert_takes_out_only_its_own_sentences(self):
        for schema in None, TYPED:
            self.diverge("A. B.", "A. B. C.", "X. B. D.", schema)
            self.graph.merge("draft")
            self.graph.execute("MATCH (e:E) SET e.text = e.text + ' E.'")
            undo = self.graph.revert(self.theirs).receipt.commit
            self.assertEqual(self.text(), "A. B. C. E.")
            self.graph.revert(undo)
            self.graph.revert(self.ours)
            self.assertEqual(self.text(), "X. B. D. E.")

    def test_a_revert_keeps_the_resolution_of_a_dispute(self):
        self.diverge("A. B.", "X. B.", "Y. B. D.")
        extra = self.graph.execute("MATCH (e:E) SET e.text = e.text + ' C.'").receipt.commit
        self.graph.merge("draft", strategy="theirs")
        self.graph.revert(extra)
        self.assertEqual(self.text(), "Y. B. D.")

    def test_random_edits_lose_and_double_no_sentence(self):
        chance = random.Random(7)
        base = [f"Old {number}." for number in range(6)]

        def edited(side):
            kept = [each for each in base if chance.random() < 0.85]
            for number in range(chance.randrange(3)):
                kept.insert(chance.randint(0, len(kept)), f"New {side} {number}.")
            return kept

        pairs = [(edited("ours"), edited("theirs")) for _ in range(300)]
        self.start(RULE, branches=())
        self.graph.execute("UNWIND range(0, 299) AS k CREATE (:E {k: k, text: $text})",
                           {"text": " ".join(base)})
        for side, branch in (1, self.graph.create_branch("draft")), (0, self.graph):
            branch.execute("MATCH (e:E) SET e.text = $texts[e.k]",
                           {"texts": [" ".join(pair[side]) for pair in pairs]})
        self.graph.merge("draft", resolve=lambda each: " ".join(
            part for part in f"{each.ours} {each.theirs}".replace(". ", ".|").split("|")
            if "New" in part).strip())
        for (ours, theirs), (text,) in zip(
                pairs, self.rows("MATCH (e:E) RETURN e.text ORDER BY e.k"), strict=True):
            wanted = [each for each in {*ours, *theirs}
                      if each not in base or (each in ours and each in theirs)]
            found = [part.strip() + "." for part in text.split(".") if part.strip()]
            self.assertEqual(collections.Counter(found), collections.Counter(wanted))

    def test_a_conflict_on_prose_suggests_the_rule(self):
        self.start("CREATE (:E {text: 'It is big.'})")
        with self.assertRaises(braid.MergeConflictsError) as caught:
            self.land("MATCH (e:E) SET e.text = 'It is big. It is old.'",
                      "MATCH (e:E) SET e.text = 'It is big. It is red.'")
        self.assertIn("MERGES BY EDITS", caught.exception.conflicts[0].suggested_rule)


class Lists(EditsCase):
    def test_appended_items_follow_the_other_list_even_if_they_are_equal(self):
        for *versions, merged in ((["a"], ["a", "x"], ["a", "x"], ["a", "x", "x"]),
                                  (["a", "b"], ["b"], ["a", "b", "y"], ["b", "y"]),
                                  (["a", "b"], ["a", "b", "x"], ["b", "a"], ["b", "a", "x"])):
            self.diverge(*versions, schema="node E { name: String @key  text: [String] }")
            self.graph.merge("draft")
            self.assertEqual(self.text(), merged)

    def test_two_rewritten_lists_conflict(self):
        self.diverge(["a", "b"], ["b"], ["a"])
        self.assertEqual(self.disputes(), [(["a", "b"], ["b"], ["a"])])

    def test_a_reverted_append_goes_although_a_later_write_removed_another_item(self):
        self.diverge(["a"], ["a", "x"], ["a"])
        append = self.graph.log()[0].id
        self.graph.execute("MATCH (e) SET e.text = e.text[1..] + 'y'")
        self.graph.revert(append)
        self.assertEqual(self.text(), ["y"])

    def test_a_picked_append_is_not_merged_twice(self):
        self.diverge(["a"], ["a", "x"], ["a", "y"])
        self.graph.cherry_pick(self.theirs)
        self.assertEqual(self.text(), ["a", "x", "y"])
        with self.assertRaisesRegex(braid.MergeConflictsError, "conflict"):
            self.graph.merge("draft")

    def test_a_typed_number_cannot_have_the_rule(self):
        with self.assertRaisesRegex(braid.Error, "a String or a list"):
            self.start(RULE, schema="node E { text: I64 }")


if __name__ == "__main__":
    unittest.main()
