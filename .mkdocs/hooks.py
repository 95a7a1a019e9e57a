"""MkDocs hooks that build the site from Markdown that is written for GitHub.

- Pages are rendered as CommonMark, with GitHub's anchors. MkDocs's own parser misreads code blocks and lists inside lists.
- The site includes every file that a page links to, also outside docs/.
- The navigation follows docs/README.md.
- A broken link or anchor is a warning, which fails the strict build.
"""

import html
import logging
import re
from pathlib import Path
from urllib.parse import unquote, urlsplit

from markdown.extensions.toc import nest_toc_tokens
from markdown_it import MarkdownIt
from mkdocs.structure.files import File
from mkdocs.structure.toc import get_toc
from mkdocs.utils import copy_file
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import TextLexer, get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
INDEX = DOCS / "README.md"
DECISIONS = DOCS / "internals/adr/README.md"
IMAGE_SUFFIXES = {".png", ".svg"}

log = logging.getLogger("mkdocs.hooks")


def render_fence(renderer, tokens, index, options, env):
    language, code = tokens[index].info.strip(), tokens[index].content
    if language == "mermaid":
        return f'<div class="diagram">{html.escape(code)}</div>\n'
    try:
        lexer = get_lexer_by_name(language)
    except ClassNotFound:
        lexer = TextLexer()
    return highlight(code, lexer, HtmlFormatter(wrapcode=True))


parser = MarkdownIt("commonmark").enable("table")
parser.add_render_rule("fence", render_fence)


class Document:
    """A parsed Markdown file, whose headings have GitHub's anchors."""

    def __init__(self, path):
        self.path = path
        self.tokens = parser.parse(path.read_text(encoding="utf-8"))
        self.headings = {}
        for token, content in zip(self.tokens, self.tokens[1:]):
            if token.type == "heading_open":
                name = "".join(child.content for child in content.children)
                anchor = self._unused_anchor(name)
                token.attrSet("id", anchor)
                self.headings[anchor] = {"id": anchor, "name": html.escape(name), "level": int(token.tag[1])}

    def _unused_anchor(self, heading):
        anchor = base = re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-")
        repeats = 0
        while anchor in self.headings:
            repeats += 1
            anchor = f"{base}-{repeats}"
        return anchor

    def links(self):
        """Yields the links and images that point into the repository."""
        section = None
        for previous, token in zip(self.tokens, self.tokens[1:]):
            if previous.type == "heading_open" and previous.tag == "h2":
                section = token.content
            for child in token.children or []:
                for attribute in child.attrs.keys() & {"href", "src"}:
                    if not urlsplit(child.attrs[attribute]).scheme:
                        yield Link(self.path, section, child, attribute)


class Link:
    """A relative link, with its target file and the section of the page that contains it."""

    def __init__(self, page, section, token, attribute):
        self.section = section
        self.token = token
        self.attribute = attribute
        self.written = token.attrs[attribute]
        path, _, self.anchor = unquote(self.written).partition("#")
        self.target = (page.parent / path).resolve() if path else page


# Both are by source path.
site_files = {}
documents = {}


def on_files(files, config):
    site_files.clear()
    documents.clear()
    site_files.update({Path(file.abs_src_path).resolve(): file for file in files})
    unread = [path for path in site_files if path.suffix == ".md"]
    while unread:
        path = unread.pop()
        documents[path] = Document(path)
        for link in documents[path].links():
            if link.target not in site_files and link.target.is_file() and ROOT in link.target.parents:
                site_files[link.target] = outside_file(link.target, config)
                files.append(site_files[link.target])
                if link.target.suffix == ".md":
                    unread.append(link.target)
    config["nav"] = navigation()
    return files


def outside_file(path, config):
    """Web servers may hide dot-files, and browsers download source code unless it is served as text."""
    name = "/".join(part.lstrip(".") for part in path.relative_to(ROOT).parts)
    if path.suffix != ".md" and path.suffix not in IMAGE_SUFFIXES:
        name += ".txt"
    file = File(f"repository/{name}", config["docs_dir"], config["site_dir"], config["use_directory_urls"])
    file.abs_src_path = str(path)
    return file


def navigation():
    sections = {"Home": [site_files[INDEX].src_uri]}
    for link in page_links(INDEX):
        entry = site_files[link.target].src_uri
        if link.target == DECISIONS:
            entry = {"Decision records": [entry] + [site_files[record.target].src_uri for record in page_links(DECISIONS)]}
        sections.setdefault(link.section or "Home", []).append(entry)
    return [{name: entries} for name, entries in sections.items()]


def page_links(path):
    return [link for link in documents[path].links() if link.target in documents]


def on_page_markdown(markdown, **_):
    """Leaves nothing for MkDocs's own parser."""
    return ""


def on_page_content(content, page, **_):
    document = documents[Path(page.file.abs_src_path).resolve()]
    for link in document.links():
        if link.target not in site_files:
            log.warning("%s: broken link, no such file: %s", document.path.relative_to(ROOT), link.written)
        elif link.anchor and link.target in documents and link.anchor not in documents[link.target].headings:
            log.warning("%s: broken link, no such heading: %s", document.path.relative_to(ROOT), link.written)
        else:
            url = site_files[link.target].url_relative_to(page.file)
            link.token.attrSet(link.attribute, f"{url}#{link.anchor}" if link.anchor else url)
    page.toc = get_toc(nest_toc_tokens(list(document.headings.values())))
    return parser.renderer.render(document.tokens, parser.options, {})


def on_post_build(config):
    copy_file(config["extra"]["mermaid"], str(Path(config["site_dir"], "assets/mermaid.min.js")))
