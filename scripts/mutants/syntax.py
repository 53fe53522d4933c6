"""Finds the parts of Swift code without parsing it. This relies on the layout that swift-format produces."""

import re
from collections.abc import Iterator

Span = tuple[int, int]

INTERPOLATION = r"\\\((?:[^()\n]|\((?:[^()\n]|\([^()\n]*\))*\))*\)"
COMMENT_OR_STRING = re.compile(rf'//[^\n]*|"""[\s\S]*?"""|#".*?"#|"(?:{INTERPOLATION}|\\.|[^"\\\n])*"')
DECLARATION = re.compile(r"\bfunc +([^\s(<]+|<=?)|(?<!\.)\b(init|deinit|subscript)\b|\b(?:var|let) +(\w+)")
TYPE = re.compile(r"^[\w@(): ]*\b(struct|class|enum|extension) +\w")


class Code:
    """A source file with blanks in place of its comments, and underscores in place of its strings."""

    def __init__(self, source: str) -> None:
        self.text: str = COMMENT_OR_STRING.sub(lambda m: (" " if m[0][0] == "/" else "_") * len(m[0]), source)
        self._closing: dict[int, int] = {}
        # For each position, the innermost bracket that is open there, or -1.
        self._opening: list[int] = []
        stack = [-1]
        for position, character in enumerate(self.text):
            self._opening.append(stack[-1])
            if character in "([{":
                stack.append(position)
            elif character in ")]}" and len(stack) > 1:
                self._closing[stack.pop()] = position

    def outside_brackets(self, start: int, end: int | None = None) -> Iterator[int]:
        """The positions from start that are in no further bracket, up to the end of the enclosing one."""
        position = start
        while position < (len(self.text) if end is None else end):
            yield position
            if self.text[position] in ")]}":
                return
            position = self._closing.get(position, position) + 1

    def top_level(self, start: int, end: int) -> str:
        """The text without the contents and the ends of its brackets."""
        return "".join(self.text[position] for position in self.outside_brackets(start, end))

    def split(self, start: int, end: int, separator: str) -> list[Span]:
        """The parts between the separators that are in no bracket, without surrounding white space."""
        cuts = [p for p in self.outside_brackets(start, end) if self.text.startswith(separator, p)]
        parts = []
        for a, b in zip([start] + [cut + len(separator) for cut in cuts], [*cuts, end], strict=True):
            part = self.text[a:b]
            parts.append((a + len(part) - len(part.lstrip()), a + len(part.rstrip())))
        return parts

    def expression_end(self, start: int) -> int:
        """Where an expression or statement ends. It continues on the lines that are indented further."""
        line = self.text[self.text.rfind("\n", 0, start) + 1 : start + 1]
        deeper = " " * (len(line) - len(line.lstrip(" ")) + 1)
        end = len(self.text)
        for position in self.outside_brackets(start):
            character = self.text[position]
            if character in ")]},;" or character == "\n" and not self.text.startswith(deeper, position + 1):
                end = position
                break
        return start + len(self.text[start:end].rstrip())

    def heads(self, position: int) -> list[str]:
        """The text up to each bracket that is open at position, from the inside out."""
        heads = []
        while (position := self._opening[position]) >= 0:
            begin = self.text.rfind("\n", 0, position) + 1
            while begin and self._continues(begin, position):
                begin = self.text.rfind("\n", 0, begin - 1) + 1
            heads.append(self.text[begin : position + 1].strip())
        return heads

    def _continues(self, begin: int, bracket: int) -> bool:
        """Whether the line from begin is not the first of the head that ends with the bracket."""
        opening = self._opening[begin]
        is_in_parameters = opening > self._opening[bracket] and self.text[opening] != "{"
        return is_in_parameters or bool(re.match(r" *([){>]|->|throws|$)", self.text[begin:bracket]))

    def declaration(self, position: int) -> str:
        """The name of the outermost function or property around position, or "-" if there is none."""
        for head in reversed(self.heads(position)):
            if not TYPE.match(head) and (match := DECLARATION.search(head)):
                return match[1] or match[2] or match[3]
        return "-"
