# SPDX-License-Identifier: Apache-2.0
"""The runner accepts a correct scenario, and rejects it once any expectation is changed."""

import unittest

from driver import Driver
from gherkin import read_cases
from scenario import Scenario

FEATURE = '''
Feature: Runner
  Scenario: Results and side effects
    Given an empty graph
    When executing query:
      """
      CREATE p = (:A {k: 1})-[:T]->() WITH p UNWIND [1, 2] AS x RETURN p, [x, 0] AS list
      """
    Then the result should be, in order:
      | p                      | list   |
      | <(:A {k: 1})-[:T]->()> | [1, 0] |
      | <(:A {k: 1})-[:T]->()> | [2, 0] |
    And the side effects should be:
      | +nodes         | 2 |
      | +relationships | 1 |
      | +labels        | 1 |
      | +properties    | 1 |

  Scenario Outline: Errors
    When executing query:
      """
      RETURN <name>
      """
    Then a SyntaxError should be raised at compile time: UndefinedVariable
    Examples:
      | name |
      | a    |
      | b    |
'''


class Runner(unittest.TestCase):
    def setUp(self):
        self.driver = Driver()
        self.addCleanup(self.driver.close)

    def run_feature(self, text):
        cases = list(read_cases("Runner", text))
        for case in cases:
            Scenario(self.driver, {}).run(case.steps)
        return [case.name for case in cases]

    def test_each_row_of_examples_is_a_case(self):
        self.assertEqual(self.run_feature(FEATURE), ["Runner:1", "Runner:2:1", "Runner:2:2"])

    def test_wrong_expectation_fails(self):
        for old, new in [
            ("[1, 0]", "[1.0, 0]"), ("[1, 0]", "[true, 0]"), ("[1, 0]", "[0, 1]"),
            ("[1, 2]", "[2, 1]"), ("[1, 2]", "[1, 2, 2]"), ("| list", "| other"),
            ("<(:A", "<(:B"), ("-[:T]->()>", "<-[:T]-()>"), ("| 2 |", "| 3 |"),
            ("| +labels", "# "), ("SyntaxError", "TypeError"), ("Undefined", "Other"),
            ("| b ", "| 1 "),
        ]:
            with self.subTest(new), self.assertRaises(AssertionError):
                self.run_feature(FEATURE.replace(old, new))


if __name__ == "__main__":
    unittest.main()
