# SPDX-License-Identifier: Apache-2.0
"""What a person asks the graph of their own notes, tasks, people and events."""

import collections
import datetime
import statistics

from real_graph import GraphTest, main


def moment(year, month, day):
    return datetime.datetime(year, month, day, tzinfo=datetime.timezone.utc)


def nulls_first(value):
    return (value is not None, value)


class People(GraphTest):
    NAME = "second-brain"

    def test_with_whom_does_somebody_work(self):
        jobs = [job for job in self.graph.edges("WorksAt") if job.current]
        mine = {job.dst.id for job in jobs if job.src.id == "per-self"}
        others = [job for job in jobs if job.dst.id in mine and job.src.id != "per-self"]
        others.sort(key=lambda job: (job.since, job.src.name))
        self.ask("""query colleagues($who: String) {
              match {
                $me: Person { slug: $who }
                $me $mine: worksAt $o
                $other $theirs: worksAt $o
                $mine.current and $theirs.current and $other.slug != $who
              }
              return { $other.name, $o.name as company, $theirs.role, $theirs.since }
              order { $theirs.since, $other.name }
            }""", [(job.src.name, job.dst.name, job.role, job.since) for job in others],
                 who="per-self")

    def test_whom_could_friends_introduce(self):
        away = self.graph.distances("Knows", self.graph.node("Person", "per-kenji"))
        people = [p for p in self.graph.all("Person") if away.get(p.id) in (2, 3)]
        people.sort(key=lambda p: p.name, reverse=True)
        self.ask("""query introductions($who: String) {
              match { $p: Person { slug: $who }  $p knows{2,3} $f }
              return { $f.name, $f.relation }
              order { $f.name desc }
            }""", [(p.name, p.relation) for p in people], who="per-kenji")

    def test_which_friends_with_a_known_home_are_no_relatives(self):
        me = self.graph.node("Person", "per-self")
        family = self.graph.out("RelatedToPerson", me)
        friends = [p for p in self.graph.out("Knows", me)
                   if p not in family and self.graph.out("LivesIn", p)]
        self.ask("""query friends() {
              match {
                $me: Person { relation: "self" }
                $me knows $f
                not { $me relatedToPerson $f }
                exists { $f livesIn $_ }
              }
              return { $f.slug, $f.birthday }
            }""", [(p.slug, p.birthday) for p in friends])

    def test_who_are_a_childs_grandparents(self):
        parents = [(e.src, e.dst) for e in self.graph.edges("RelatedToPerson")
                   if e.relation == "parent"]
        found = [(child.name, old.name, old.location) for child, parent in parents
                 for young, old in parents if young is parent]
        self.ask("""query grandparents() {
              match {
                $child $a: relatedToPerson $parent
                $parent $b: relatedToPerson $old
                $a.relation = "parent" and $b.relation = "parent"
              }
              return { $child.name, $old.name as grandparent, $old.location }
            }""", found)

    def test_whose_birthday_comes_in_these_months(self):
        months = [5, 6, 7]
        people = [p for p in self.graph.all("Person") if p.birthday and p.birthday.month in months]
        people.sort(key=lambda p: (p.birthday.month, p.birthday.day))
        self.ask("""query birthdays($months: [I32], $year: I32) {
              match { $p: Person  month($p.birthday) in $months }
              return { $p.name, $p.birthday, $year - year($p.birthday) as turns }
              order { month($p.birthday), day($p.birthday) }
            }""", [(p.name, p.birthday, 2026 - p.birthday.year) for p in people],
                 months=months, year=2026)

    def test_whom_has_nobody_met_for_weeks(self):
        since = moment(2026, 4, 1)
        met = [e.dst for e in self.graph.edges("AttendedBy") if e.src.when >= since]
        people = [p for p in self.graph.all("Person") if p.cadence_days and p not in met]
        people.sort(key=lambda p: (p.cadence_days, p.name))
        self.ask("""query neglected($since: DateTime) {
              match {
                $p: Person
                $p.cadence_days is not null
                not { $e attendedBy $p  $e.when >= $since }
              }
              return { $p.name, $p.cadence_days, coalesce($p.email, $p.phone, "?") as reach }
              order { $p.cadence_days, $p.name }
              limit 5
            }""", [(p.name, p.cadence_days, p.email or p.phone or "?") for p in people][:5],
                 since=since)

    def test_the_second_page_of_people_by_relation(self):
        text = """query page($relation: String?, $skip: I64, $size: I64) {
              match { $p: Person  $relation is null or $p.relation = $relation }
              return { $p.name, $p.cadence_days }
              order { $p.cadence_days desc, $p.name }
              offset $skip
              limit $size
            }"""
        for relation in (None, "family"):
            people = [p for p in self.graph.all("Person") if relation in (None, p.relation)]
            people.sort(key=lambda p: p.name)
            people.sort(key=lambda p: nulls_first(p.cadence_days), reverse=True)
            self.ask(text, [(p.name, p.cadence_days) for p in people[4:8]],
                     relation=relation, skip=4, size=4)

    def test_everything_about_the_places_of_a_household(self):
        maya = self.graph.node("Person", "per-maya")
        places = self.graph.out("LivesIn", maya)
        found = [({"@id": p.id, **{k: v for k, v in vars(p).items() if k != "id"}},
                  len(self.graph.into("LivesIn", p))) for p in places]
        self.ask("""query home($who: String) {
              match { $p: Person { slug: $who }  $p livesIn $home  $other livesIn $home }
              return { $home, count($other) as people }
            }""", found, who="per-maya")


class Work(GraphTest):
    NAME = "second-brain"

    def test_what_is_due_this_week(self):
        first, last = moment(2026, 5, 14), moment(2026, 5, 21)
        due = [t for t in self.graph.all("Task")
               if t.due and first <= t.due < last and t.status not in ("done", "cancelled")]
        due.sort(key=lambda t: (t.due, t.name))
        self.ask("""query due($first: DateTime, $last: DateTime) {
              match {
                $t: Task
                $t.due >= $first and $t.due < $last
                not $t.status in ["done", "cancelled"]
              }
              return { $t.name, $t.due, $t.priority }
              order { $t.due, $t.name }
            }""", [(t.name, t.due, t.priority) for t in due], first=first, last=last)

    def test_which_tasks_serve_no_project_and_no_goal(self):
        loose = [t for t in self.graph.all("Task")
                 if not self.graph.out("TaskForProject", t) + self.graph.out("TaskForGoal", t)]
        rows = [(t.name, p.name) for t in loose
                for p in self.graph.out("TaskForPerson", t) or [self.graph.nobody]]
        self.ask("""query loose() {
              match {
                $t: Task
                not { $t taskForProject $_ }
                not { $t taskForGoal $_ }
                optional { $t taskForPerson $p }
              }
              return { $t.name, $p.name as person }
            }""", rows)

    def test_how_much_hangs_on_each_project(self):
        edges = ("TaskForProject", "NoteAboutProject", "PersonInvolvedInProject")
        projects = sorted(self.graph.all("Project"), key=lambda p: p.due)
        self.ask("""query projects() {
              match {
                $p: Project
                optional { $t taskForProject $p }
                optional { $n noteAboutProject $p }
                optional { $who personInvolvedInProject $p }
              }
              return {
                $p.name, $p.due,
                count(distinct $t) as tasks, count(distinct $n) as notes,
                count(distinct $who) as people
              }
              order { $p.due }
            }""", [(p.name, p.due, *self.graph.counts_into(p, *edges)) for p in projects])

    def test_how_many_tasks_of_each_status_and_priority(self):
        counts = collections.Counter((t.status, t.priority) for t in self.graph.all("Task"))
        rows = [(*group, count) for group, count in counts.items()]
        rows.sort(key=lambda row: (-row[2], row[0], nulls_first(row[1])))
        self.ask("""query load() {
              match { $t: Task }
              return { $t.status, $t.priority, count($t) as tasks }
              order { tasks desc, $t.status, $t.priority }
            }""", rows)

    def test_how_near_are_habits_to_their_best(self):
        habits = [h for h in self.graph.all("Habit") if h.streak_current * 2 >= h.streak_best]
        rows = [(h.name, 100 * h.streak_current // h.streak_best,
                 h.streak_current / h.streak_best) for h in habits]
        rows.sort(key=lambda row: row[2], reverse=True)
        self.ask("""query streaks() {
              match { $h: Habit { status: "active" }  $h.streak_current * 2 >= $h.streak_best }
              return {
                $h.name, 100 * $h.streak_current / $h.streak_best as percent,
                1.0 * $h.streak_current / $h.streak_best as share
              }
              order { share desc }
            }""", rows)

    def test_which_areas_lack_a_goal_or_a_habit(self):
        def lacks(area):
            return not (self.graph.into("GoalForArea", area) and
                        self.graph.into("HabitForArea", area))
        self.ask("""query gaps() {
              match {
                $a: Area
                not exists { $g goalForArea $a } or not exists { $h habitForArea $a }
              }
              return { $a.name }
            }""", [(a.name,) for a in self.graph.all("Area") if lacks(a)])


class Notes(GraphTest):
    NAME = "second-brain"

    def test_what_would_people_like_as_a_gift(self):
        rows = [(e.dst.name, e.src.name, e.src.tags) for e in self.graph.edges("NoteAboutPerson")
                if e.src.tags and "gift" in e.src.tags]
        self.ask("""query gifts($tag: String) {
              match {
                $n: Note { kind: "preference" }
                $n.tags contains $tag
                $n noteAboutPerson $p
              }
              return { $p.name, $n.name as idea, $n.tags }
            }""", rows, tag="gift")

    def test_which_notes_speak_of_something(self):
        notes = [n for n in self.graph.all("Note") if "preschool" in n.content.lower()]
        notes.sort(key=lambda n: n.name)
        notes.sort(key=lambda n: n.createdAt, reverse=True)
        self.ask("""query about($word: String) {
              match { $n: Note  lower($n.content) contains lower($word) }
              return { $n.name, substring($n.content, 0, 40) as begins, length($n.content) as size }
              order { $n.createdAt desc, $n.name }
              limit 3
            }""", [(n.name, n.content[:40], len(n.content)) for n in notes][:3], word="Preschool")

    def test_what_is_near_a_note(self):
        start = self.graph.node("Note", "nt-question-sam-prek")
        away = self.graph.distances("RelatedNote", start, both_ways=True)
        near = [n for n in self.graph.all("Note") if n.id in away]
        self.ask("""query near($slug: String) {
              match { $n: Note { slug: $slug }  $n <relatedNote>{1,3} $other }
              return { $other.name, $other.when }
            }""", [(n.name, n.when) for n in near], slug="nt-question-sam-prek")

    def test_how_do_media_rate(self):
        kinds = collections.defaultdict(list)
        for medium in self.graph.all("Media"):
            kinds[medium.kind].append(medium.rating)
        rows = []
        for kind, ratings in kinds.items():
            known = [r for r in ratings if r is not None]
            rows.append((kind, len(ratings), len(known), max(known, default=None),
                         statistics.mean(known) if known else None))
        rows.sort(key=lambda row: row[0])
        rows.sort(key=lambda row: nulls_first(row[4]), reverse=True)
        self.ask("""query ratings() {
              match { $m: Media }
              return {
                $m.kind, count($m) as all, count($m.rating) as rated, max($m.rating) as best,
                avg($m.rating) as mean
              }
              order { mean desc, $m.kind }
            }""", rows)

    def test_what_happened_in_each_month(self):
        months = collections.defaultdict(list)
        for event in self.graph.all("Event"):
            if event.when < moment(2026, 5, 14):
                months[event.when.year, event.when.month].append(event)
        rows = [(*month, len(events), max(e.when for e in events),
                 len({e.mood for e in events})) for month, events in sorted(months.items())]
        self.ask("""query months($today: Date) {
              match { $e: Event  date($e.when) < $today }
              return {
                year($e.when) as year, month($e.when) as month, count($e) as events,
                max($e.when) as last, count(distinct $e.mood) as moods
              }
              order { year, month }
            }""", rows, today=datetime.date(2026, 5, 14))

    def test_what_did_machines_or_people_derive_for_sure(self):
        rows = [(e.src.name, e.dst.name, e.activity, e.model or e.agent, e.createdAt)
                for e in self.graph.edges("DerivedFromArtifact")
                if e.confidence is None or e.confidence >= 0.9]
        self.ask("""query derived() {
              match {
                $a $d: derivedFromArtifact $b
                $d.confidence is null or $d.confidence >= 0.9
              }
              return {
                $a.name, $b.name as origin, $d.activity, coalesce($d.model, $d.agent) as by,
                $d.createdAt as at
              }
            }""", rows)


if __name__ == "__main__":
    main("second-brain")
