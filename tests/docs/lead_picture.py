#!/usr/bin/env python3
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prints the first picture of a report as an SVG file, without its indentation.

    lead_picture.py REPORT_DIRECTORY

A chart has a file in img/. A diagram of events is only in the page, whose style sheet it needs."""
import re
import sys
from pathlib import Path

FIRST = re.compile(r'<figure id="plot-([^"]+)"|<svg class="story"([^>]*)>(.*?)</svg>', re.S)


def lead_picture(report: Path) -> str:
    """The picture, as a document of its own."""
    page = (report / "index.html").read_text(encoding="utf-8")
    first = FIRST.search(page)
    if first is None:
        sys.exit(f"{report} has no picture")
    chart, attributes, diagram = first.groups()
    if chart is not None:
        return (report / "img" / f"{chart}.svg").read_text(encoding="utf-8")
    style = "".join(re.findall(r"^\.story.*$", page, re.M))
    return (f'<svg xmlns="http://www.w3.org/2000/svg" class="story"{attributes}><style>{style}</style>'
            f'<rect width="100%" height="100%" fill="#fff"/>{diagram}</svg>\n')


if __name__ == "__main__":
    sys.stdout.buffer.write(re.sub(r"\n\s+", "\n", lead_picture(Path(sys.argv[1]))).encode())
