"""Changes one function's source for the length of a block, in the running process."""

import inspect
from collections.abc import Iterator
from contextlib import contextmanager
from textwrap import dedent
from types import CodeType, FunctionType
from typing import NamedTuple


class Mutation(NamedTuple):
    """A replacement of text in a function or a method that uses neither `super()` nor a decorator."""

    function: FunctionType
    old: str
    new: str

    @property
    def fits(self) -> bool:
        return inspect.getsource(self.function).count(self.old) == 1

    def _compile(self) -> CodeType:
        assert self.fits, self
        source = dedent(inspect.getsource(self.function))
        defined: dict[str, FunctionType] = {}
        exec(source.replace(self.old, self.new), self.function.__globals__, defined)  # noqa: S102 - the project's code
        return defined[self.function.__name__].__code__

    @contextmanager
    def applied(self) -> Iterator[None]:
        """Replace the function's code rather than its name, so that modules which have imported it are affected."""
        original = self.function.__code__
        self.function.__code__ = self._compile()
        try:
            yield
        finally:
            self.function.__code__ = original
