# SPDX-License-Identifier: Apache-2.0
"""The hooks of mkdocs.yml.

The site mirrors the repository: it has README.md, docs/ and everything that they link to. MkDocs
reads these from a temporary folder, where each link names a page or a file that a browser shows.
"""

import atexit
import json
import logging
import os
import re
import shutil
import tempfile
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
CONTENTS = "docs/README.md"
SHOWN_SUFFIXES = (".md", ".png", ".svg", ".txt")
# A code block or a code span, in which nothing is a link; or else the target of a link.
TOKEN = re.compile(r"^ *```.*?^ *```|(`+)[^`\n].*?\1|\]\((?P<target>[^)\s]+)\)",
                   re.MULTILINE | re.DOTALL)
log = logging.getLogger("mkdocs.hooks")


def slug(heading: str, _separator: str) -> str:
    """The anchor that GitHub gives to a heading."""
    return re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")


def title_of(page: Path) -> str:
    found = re.search(r"^# (.*)", page.read_text("utf-8"), re.MULTILINE)
    return found[1] if found else page.stem


def listing(folder: Path, name: Path) -> str:
    """The page of a folder that has no README.md."""
    files = sorted(path for path in folder.iterdir() if path.is_file() and path.name[0] != ".")
    items = (f"* [{title_of(path) if path.suffix == '.md' else f'`{path.name}`'}]({path.name})\n"
             for path in files)
    return f"# {name}\n\n{''.join(items)}"


def without_escaped_pipes(text: str) -> str:
    """In a table, GitHub needs a backslash before a pipe in code. Python-Markdown would show it."""
    def row(line: re.Match[str]) -> str:
        return re.sub(r"(`+).+?\1", lambda span: span[0].replace(r"\|", "|"), line[0])

    return re.sub(r"^\|.*", row, text, flags=re.MULTILINE)


class Tree:
    """Copies files of the repository, and those that they link to."""

    def __init__(self, root: Path, copy: Path) -> None:
        self._root, self._copy = root, copy
        self._waiting: list[tuple[Path, Path]] = []
        self._known: set[Path] = set()

    def add(self, source: Path) -> Path:
        """Returns the name of the copy, relative to the site."""
        name = source.relative_to(self._root)
        if source.is_dir():
            name /= "README.md"
        elif source.suffix not in SHOWN_SUFFIXES:  # a browser would download it
            name = name.with_name(f"{name.name}.txt")
        name = Path(*(part.lstrip(".") for part in name.parts))  # MkDocs skips hidden files
        if name not in self._known:
            self._known.add(name)
            self._waiting.append((source / "README.md" if source.is_dir() else source, name))
        return name

    def write(self) -> None:
        while self._waiting:
            source, name = self._waiting.pop()
            (self._copy / name).parent.mkdir(parents=True, exist_ok=True)
            if name.suffix == ".md":
                (self._copy / name).write_text(self._page(source, name), "utf-8")
            else:
                shutil.copyfile(source, self._copy / name)

    def _page(self, source: Path, name: Path) -> str:
        def relink(token: re.Match[str]) -> str:
            file, mark, anchor = (token["target"] or "").partition("#")
            if not file or re.match(r"[a-z]+:", file):
                return token[0]
            target = Path(os.path.normpath(source.parent / file))
            if not target.exists() or not target.is_relative_to(self._root):
                log.warning("%s links to %s, which does not exist", name, file)
                return token[0]
            return f"]({os.path.relpath(self.add(target), name.parent)}{mark}{anchor})"

        text = source.read_text("utf-8") if source.exists() else listing(source.parent, name.parent)
        return without_escaped_pipes(TOKEN.sub(relink, text))


def navigation(root: Path, tree: Tree) -> list[Any]:
    """A section for each heading of the contents, with the pages that it links, in their order."""
    introduction, *sections = re.split(r"^## ", (root / CONTENTS).read_text("utf-8"),
                                       flags=re.MULTILINE)
    listed = {"README.md", CONTENTS}

    def entries(text: str) -> list[Any]:
        found: list[Any] = []
        for label, file in re.findall(r"\[([^]]+)\]\(([^)#:]+)[#)]", text):
            source = Path(os.path.normpath((root / CONTENTS).parent / file))
            if source.exists() and (name := str(tree.add(source))) not in listed:
                listed.add(name)
                title = label[0].upper() + label[1:] if source.is_dir() else title_of(source)
                found.append({title.replace("`", ""): name})
        return found

    return [{"Home": "README.md"}, {"Contents": CONTENTS}, *entries(introduction),
            *({section.partition("\n")[0]: entries(section)} for section in sections)]


def on_config(config: Any) -> None:
    root, copy = Path(config.config_file_path).resolve().parent, Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, copy)
    tree = Tree(root, copy)
    for page in (root / "README.md", *sorted((root / "docs").rglob("*.md"))):
        tree.add(page)
    config.nav = navigation(root, tree)
    tree.write()
    shutil.copy(HERE / "manual.css", copy)
    config.docs_dir = str(copy)
    config.mdx_configs["toc"]["slugify"] = slug


def on_post_page(output: str, **_: Any) -> str:
    """Loads file_search.js before the theme's script, and drops the templates' empty lines."""
    output = re.sub(r'<script src="([./]*)assets/javascripts/bundle',
                    r'<script src="\1search/file_search.js"></script>\g<0>', output)
    before, mark, article = output.partition("<article")
    return re.sub(r"\n\s+", "\n", before) + mark + article


def on_post_build(config: Any) -> None:
    site = Path(config.site_dir)
    [worker] = site.glob("assets/javascripts/workers/search*.js")
    index = (site / "search/search_index.json").read_text("utf-8")
    (site / "search/search_index.js").write_text(f"var __index = {index};\n", "utf-8")
    (site / "search/file_search.js").write_text(
        f"var braidSearchWorker = {json.dumps(worker.read_text('utf-8'))};\n"
        + (HERE / "file_search.js").read_text("utf-8"), "utf-8")
    # These serve other languages, debuggers, and a site that has a URL.
    shutil.rmtree(site / "assets/javascripts/lunr")
    for unused in (*site.glob("assets/**/*.map"), *site.glob("sitemap.xml*"), site / "404.html"):
        unused.unlink()
