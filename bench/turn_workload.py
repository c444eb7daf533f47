# SPDX-License-Identifier: Apache-2.0
"""The generated graph and turns of turns.py, with the answers that they must give."""

import collections
import dataclasses
import importlib
import itertools
import random
from typing import Any

numpy = importlib.import_module("numpy")

DIMENSIONS = 384
LATENT_DIMENSIONS = 24
TOPICS = 200
WORDS = 20_000
STOP_WORDS = 50
SUMMARY_WORDS = 20
DEGREE = 4
HITS = 10


@dataclasses.dataclass
class Turn:
    """Searches, reads around `known`, and stores an episode that relates `new` to `known`."""

    words: list[str]
    vector: list[float]
    known: int
    new: int
    summary: str


class Workload:
    """Words follow Zipf's law, and vectors lie in clusters near a subspace."""

    def __init__(self, nodes: int) -> None:
        self.nodes = nodes
        self.chance, self.numbers = random.Random(1), numpy.random.default_rng(1)
        self.words = [f"w{rank}x" for rank in range(WORDS)]
        self.weights = list(itertools.accumulate(1 / (STOP_WORDS + rank) for rank in range(WORDS)))
        self.topics = self.numbers.normal(size=(TOPICS, LATENT_DIMENSIONS))
        self.basis = self.numbers.normal(size=(LATENT_DIMENSIONS, DIMENSIONS))
        self.new_ids = itertools.count(nodes)
        self.summaries = [" ".join(self.draw_words(SUMMARY_WORDS)) for _ in range(nodes)]
        self.vectors = self.draw_vectors(nodes)
        self.targets = [[(node + step) % nodes for step in self.chance.sample(range(1, nodes),
                                                                              DEGREE)]
                        for node in range(nodes)]
        self.postings: dict[str, set[int]] = collections.defaultdict(set)
        for node, summary in enumerate(self.summaries):
            for word in summary.split():
                self.postings[word].add(node)

    def draw_words(self, count: int) -> list[str]:
        return self.chance.choices(self.words, cum_weights=self.weights, k=count)

    def draw_vectors(self, count: int) -> Any:
        """Unit vectors of 32-bit numbers, as embedding models return them."""
        latent = self.numbers.normal(self.numbers.choice(self.topics, count))
        vectors = self.numbers.normal(latent @ self.basis)
        return (vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)).astype("float32")

    def draw_turns(self, count: int) -> list[Turn]:
        return [Turn(self.draw_words(3), vector, self.chance.randrange(self.nodes),
                     next(self.new_ids), " ".join(self.draw_words(SUMMARY_WORDS)))
                for vector in self.draw_vectors(count).tolist()]

    def edges(self) -> list[tuple[int, int]]:
        return [(node, target) for node, targets in enumerate(self.targets) for target in targets]

    def matches(self, turn: Turn, written: list[Turn]) -> set[int]:
        return {other.new for other in written if {*turn.words} & {*other.summary.split()}}.union(
            *(self.postings[word] for word in turn.words))

    def nearest(self, turns: list[Turn], written: list[Turn]) -> list[set[int]]:
        ids = [*range(self.nodes), *(turn.new for turn in written)]
        stored = numpy.vstack([self.vectors, *(turn.vector for turn in written)])
        return [{ids[row] for row in scores.argpartition(-HITS)[-HITS:]}
                for scores in numpy.array([turn.vector for turn in turns]) @ stored.T]

    def two_hops(self, turn: Turn) -> list[int]:
        """Writes do not change it, because new edges start at new nodes."""
        return sorted(far for near in self.targets[turn.known] for far in self.targets[near])

    def totals(self, written: list[Turn]) -> list[int]:
        """Nodes, edges, and the sum of the entities' counters."""
        count = len(written)
        return [self.nodes + 3 * count, DEGREE * self.nodes + 3 * count, 2 * count]
