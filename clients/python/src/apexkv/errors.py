"""How a request can end without an answer. Each error says what is known of the write."""

UNANSWERED = "TIMEOUT: no answer came in time"


class ApexError(Exception):
    """The store gave no definite answer. The message begins with a word such as ``TIMEOUT``."""


class FailedError(ApexError):
    """The request was not applied, and never will be. It is safe to send it again."""


class UnknownOutcomeError(ApexError):
    """Nobody can say whether the write was applied: read the key before you write it again."""


class FencedError(FailedError):
    """The write was not applied, because its lock or lease has ended. To send it again does not help."""


class HistoryGoneError(ApexError):
    """A watch cannot go on: no node has the changes that it needs. Begin a new watch, then read the keys again."""

    def __init__(self, message: str, group: int = 0, floor: int = 0) -> None:
        super().__init__(message)
        self.group = group  # whose changes are missing
        self.floor = floor  # changes up to this version may be missing


def word_of(error: object) -> str:
    """The word that an error's message begins with."""
    return str(error).partition(":")[0]
