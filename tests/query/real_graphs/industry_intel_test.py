# SPDX-License-Identifier: Apache-2.0
"""What an analyst asks a graph of signals, patterns, companies and products."""

import collections
import datetime

from real_graph import GraphTest, main


def names(nodes):
    return [(node.name,) for node in nodes]


class Signals(GraphTest):
    NAME = "industry-intel"

    def test_which_signals_have_no_source_or_no_company(self):
        signals = [s for s in self.graph.all("Signal")
                   if not self.graph.out("SourcedFromSource", s)
                   or not self.graph.out("RelevantCompany", s)]
        self.ask("""query unsourced() {
              match {
                $s: Signal
                not exists { $s sourcedFromSource $_ } or not exists { $s relevantCompany $_ }
              }
              return { $s.name, $s.domain }
            }""", [(s.name, s.domain) for s in signals])

    def test_what_came_in_since_a_day(self):
        since = datetime.datetime(2026, 3, 10, tzinfo=datetime.timezone.utc)
        signals = [s for s in self.graph.all("Signal") if s.stagingTimestamp >= since]
        signals.sort(key=lambda s: s.name)
        signals.sort(key=lambda s: s.stagingTimestamp, reverse=True)
        self.ask("""query fresh($since: DateTime) {
              match { $s: Signal  $s.stagingTimestamp >= $since }
              return { $s.name, $s.stagingTimestamp as at }
              order { at desc, $s.name }
            }""", [(s.name, s.stagingTimestamp) for s in signals], since=since)

    def test_which_pattern_do_signals_form_and_who_published_them(self):
        rows = set()
        for forms in self.graph.edges("FormsPattern"):
            for article in self.graph.out("SpottedInArtifact", forms.src):
                for source in self.graph.out("PublishedBySource", article):
                    rows.add((forms.dst.name, source.name))
        self.ask("""query evidence() {
              match {
                $signal formsPattern $pattern
                $signal spottedInArtifact $article
                $article publishedBySource $source
              }
              return distinct { $pattern.name, $source.name as source }
              order { $pattern.name, source }
            }""", sorted(rows))

    def test_which_signals_were_seen_more_than_once(self):
        signals = [s for s in self.graph.all("Signal")
                   if len(self.graph.out("SpottedInArtifact", s)) > 1]
        self.ask("""query confirmed() {
              match {
                $s: Signal
                exists { $s spottedInArtifact $a  $s spottedInArtifact $b  $a.slug != $b.slug }
              }
              return { $s.name }
            }""", names(signals))

    def test_which_signals_are_about_a_companys_own_product(self):
        rows = [(e.src.name, e.dst.name, company.name) for e in self.graph.edges("OnElement")
                for company in self.graph.out("DevelopedByCompany", e.dst)
                if company in self.graph.out("RelevantCompany", e.src)]
        self.ask("""query own() {
              match {
                $s onElement $e
                $e developedByCompany $c
                $s relevantCompany $c
              }
              return { $s.name, $e.name as element, $c.name as company }
            }""", rows)

    def test_text_is_searched_to_the_letter(self):
        signals = [s for s in self.graph.all("Signal")
                   if "%" in s.name or s.name.startswith("$") or "→" in s.brief]
        self.ask("""query figures() {
              match {
                $s: Signal
                $s.name contains "%" or $s.name starts_with "$" or $s.brief contains "\\u2192"
              }
              return { $s.slug, upper($s.name) as title }
            }""", [(s.slug, s.name.upper()) for s in signals])


class Elements(GraphTest):
    NAME = "industry-intel"

    def test_how_many_elements_of_each_kind(self):
        kinds = collections.defaultdict(list)
        for element in self.graph.all("Element"):
            kinds[element.kind].append(element.release_year)
        rows = []
        for kind, years in kinds.items():
            known = [year for year in years if year is not None]
            rows.append((kind, len(years), min(known, default=None), max(known, default=None),
                         sum(known) / len(known) if known else None))
        rows.sort(key=lambda row: (-row[1], row[0]))
        self.ask("""query kinds() {
              match { $e: Element }
              return {
                $e.kind, count($e) as elements, min($e.release_year) as first,
                max($e.release_year) as last, avg($e.release_year) as mean
              }
              order { elements desc, $e.kind }
            }""", rows)

    def test_which_elements_are_in_a_category(self):
        elements = [e for e in self.graph.all("Element")
                    if "agentic" in (e.category or []) and len(e.category) > 1]
        self.ask("""query category($category: String) {
              match { $e: Element  $category in $e.category  length($e.category) > 1 }
              return { $e.name, $e.category }
            }""", [(e.name, e.category) for e in elements], category="agentic")

    def test_what_becomes_possible_through_an_element(self):
        away = self.graph.distances("EnablesElement", self.graph.node("Element", "el-mcp"))
        enabled = [e for e in self.graph.all("Element") if 1 <= away.get(e.id, 0) <= 3]
        self.ask("""query enabled($by: String) {
              match { $e: Element { slug: $by }  $e enablesElement{1,3} $next }
              return { $next.name }
            }""", names(enabled), by="el-mcp")

    def test_what_is_two_steps_of_use_away_either_way(self):
        start = self.graph.node("Element", "el-zylon")
        away = self.graph.distances("UsesElement", start, both_ways=True)
        near = [e for e in self.graph.all("Element") if away.get(e.id) == 2]
        self.ask("""query around($slug: String) {
              match { $e: Element { slug: $slug }  $e <usesElement>{2,2} $other }
              return { $other.name, $other.kind }
            }""", [(e.name, e.kind) for e in near], slug="el-zylon")

    def test_which_elements_stand_alone(self):
        graph = self.graph
        alone = [e for e in graph.all("Element")
                 if not graph.out("ExemplifiesPattern", e) and not graph.out("EnablesPattern", e)
                 and not graph.into("UsesElement", e)]
        self.ask("""query alone() {
              match {
                $e: Element
                not { $e exemplifiesPattern $_ }
                not { $e enablesPattern $_ }
                not { $other usesElement $e }
              }
              return { $e.name }
            }""", names(alone))

    def test_under_which_licenses_are_products(self):
        counts = collections.Counter(e.license or "unknown" for e in self.graph.all("Element")
                                     if e.kind in ("product", "framework"))
        self.ask("""query licenses($kinds: [String]) {
              match { $e: Element  $e.kind in $kinds }
              return { coalesce($e.license, "unknown") as license, count($e) as elements }
              order { elements desc, license }
            }""", sorted(counts.items(), key=lambda item: (-item[1], item[0])),
                 kinds=["product", "framework"])


class Patterns(GraphTest):
    NAME = "industry-intel"

    def test_how_well_is_each_pattern_supported(self):
        edges = ("FormsPattern", "ExemplifiesPattern", "EnablesPattern")
        rows = [(p.name, p.kind, *self.graph.counts_into(p, *edges))
                for p in self.graph.all("Pattern")]
        self.ask("""query support() {
              match {
                $p: Pattern
                optional { $s formsPattern $p }
                optional { $e exemplifiesPattern $p }
                optional { $enabler enablesPattern $p }
              }
              return {
                $p.name, $p.kind, count(distinct $s) as signals, count(distinct $e) as examples,
                count(distinct $enabler) as enablers
              }
              order { examples desc, $p.name }
            }""", sorted(rows, key=lambda row: (-row[3], row[0])))

    def test_on_what_do_insights_rely(self):
        rows = [(insight.src.name, insight.dst.name, element.name)
                for insight in self.graph.edges("HighlightsPattern")
                for element in self.graph.out("ReliesOnElement", insight.src)
                if element in self.graph.into("ExemplifiesPattern", insight.dst)]
        self.ask("""query insights() {
              match {
                $i highlightsPattern $p
                $i reliesOnElement $e
                $e exemplifiesPattern $p
              }
              return { $i.name, $p.name as pattern, $e.name as element }
            }""", rows)

    def test_which_companies_stand_behind_a_pattern(self):
        rows = set()
        for example in self.graph.edges("ExemplifiesPattern"):
            for company in self.graph.out("DevelopedByCompany", example.src):
                if company.type != "bigtech":
                    rows.add((example.dst.slug, company.name))
        self.ask("""query behind($not: String) {
              match {
                $e exemplifiesPattern $p
                $e developedByCompany $c
                $c.type != $not
              }
              return distinct { $p.slug, $c.name }
            }""", rows, **{"not": "bigtech"})


class Sources(GraphTest):
    NAME = "industry-intel"

    def test_who_develops_most(self):
        counts = collections.Counter(e.dst.name for e in self.graph.edges("DevelopedByCompany"))
        self.ask("""query developers($most: I64) {
              match { $e developedByCompany $c }
              return { $c.name, count($e) as elements }
              order { elements desc, $c.name }
              limit $most
            }""", sorted(counts.items(), key=lambda item: (-item[1], item[0]))[:5], most=5)

    def test_which_experts_wrote_what(self):
        rows = []
        for expert in self.graph.all("Expert"):
            articles = self.graph.into("ContributedByExpert", expert) or [self.graph.nobody]
            companies = self.graph.out("AffiliatedWithCompany", expert) or [self.graph.nobody]
            rows += [(expert.name, a.name, c.name) for a in articles for c in companies]
        self.ask("""query experts() {
              match {
                $x: Expert
                optional { $a contributedByExpert $x }
                optional { $x affiliatedWithCompany $c }
              }
              return { $x.name, $a.name as article, $c.name as company }
              order { $x.name }
            }""", sorted(rows, key=lambda row: row[0]))

    def test_how_many_articles_from_each_kind_of_source(self):
        counts = collections.Counter(
            (e.dst.type, e.src.stagingTimestamp.year, e.src.stagingTimestamp.month)
            for e in self.graph.edges("PublishedBySource"))
        self.ask("""query flow() {
              match { $a publishedBySource $s }
              return {
                $s.type, year($a.stagingTimestamp) as year, month($a.stagingTimestamp) as month,
                count($a) as articles
              }
              order { year desc, month desc, $s.type }
            }""", sorted([(*group, count) for group, count in counts.items()],
                         key=lambda row: (-row[1], -row[2], row[0])))

    def test_which_articles_come_from_a_site(self):
        articles = [a for a in self.graph.all("InformationArtifact")
                    if a.link and a.link.startswith("https://x.com/")]
        self.ask("""query site($site: String) {
              match {
                $a: InformationArtifact { artifactType: "article" }
                $a.link starts_with $site
              }
              return { $a.name, $a.link }
            }""", [(a.name, a.link) for a in articles], site="https://x.com/")

    def test_how_long_are_the_instructions(self):
        rows = [(k.name, k.guidelines, len(k.guidelines), len(elements))
                for k in self.graph.all("KnowHow")
                if (elements := self.graph.out("ReferencesElement", k))]
        self.ask("""query howto() {
              match { $k: KnowHow  $k referencesElement $e }
              return {
                $k.name, $k.guidelines, length($k.guidelines) as steps, count($e) as elements
              }
              order { $k.name }
            }""", sorted(rows))


if __name__ == "__main__":
    main("industry-intel")
