"""A hook of MkDocs. GitHub wants the contents of a list item aligned with its text, and MkDocs indented by four."""

import re

ITEM = re.compile(r"(-|\d\.) ")


def on_page_markdown(markdown, **_):
    lines, missing, in_fence = [], 0, False
    for line in markdown.split("\n"):
        if line.startswith("```"):
            in_fence = not in_fence
        if line.startswith(" "):
            line = " " * missing + line
        elif line:
            item = not in_fence and ITEM.match(line)
            missing = 4 - item.end() if item else 0
        lines.append(line)
    return "\n".join(lines)
