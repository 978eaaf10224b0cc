"""Which cluster the client belongs to, and so which new connections may carry requests.

See "The right cluster" in docs/reference/wire-protocol.md. If a node is not known to be of the client's cluster, and no
connection to that cluster is open, all addresses are asked. Connections that have answered are *held* until then.
"""

from typing import TYPE_CHECKING, NamedTuple

from . import wire
from .state import NEVER, Link

if TYPE_CHECKING:
    from .core import Core

#: How long a new client waits for the other seeds when most of them agree.
GRACE_SECONDS = 0.25

#: How long nodes may take to learn the incarnation that their cluster has just got.
SETTLING_SECONDS = 2.0

#: How long an unsure answer counts: longer than the pause between two looks for a node that is out of reach.
UNSURE_SECONDS = 10.0

#: How long an address rests after a node there was turned away.
UNCLEAR_REST_SECONDS, SEED_REST_SECONDS, STRANGER_SECONDS = 0.1, 1.0, 60.0

#: How many refoundings a client may miss.
MAX_REFOUNDINGS = 16

NOT_KNOWN_YET = 2**64 - 1
FOREIGN = "a node of another cluster answers there; only a new client can use that cluster"
UNCLEAR = "it is not clear yet whether it is of this cluster"


class Identity(NamedTuple):
    """People may give two clusters one id, so the incarnation counts too."""

    cluster: bytes
    incarnation: int  # 0 if the cluster has none, or if the node does not know it yet
    is_sure: bool  # false if it may be the latter

    @staticmethod
    def of(description: wire.ClusterDescription, incarnation: int) -> Identity:
        if incarnation == NOT_KNOWN_YET:
            return Identity(description.cluster, 0, False)
        return Identity(description.cluster, incarnation, incarnation != 0 or any(description.leaders.values()))

    def admits(self, other: Identity) -> bool:
        """Whether a client of this cluster may use a node that tells the other identity."""
        return self.cluster == other.cluster and (not self.is_sure or self.incarnation == other.incarnation)

    def may_become(self, other: Identity) -> bool:
        """Whether this may be the same cluster, before it got the other one's incarnation."""
        return self.cluster == other.cluster and not self.incarnation

    def excludes(self, other: Identity) -> bool:
        """Whether the two can't be of one cluster, now or later."""
        return not (self.may_become(other) or other.may_become(self) or self.admits(other))

    def leads_to(self, other: Identity) -> bool:
        """Whether the other is this cluster with its first incarnation, refounded, or restored."""
        if self.cluster != other.cluster:
            return int.from_bytes(other.cluster[4:8], "big") == self._replace(incarnation=0).digest()
        refoundings = ((other.incarnation >> 32) - (self.incarnation >> 32)) % 2**31
        return not self.incarnation or (other.incarnation != 0 and 1 <= refoundings <= MAX_REFOUNDINGS)

    def digest(self) -> int:
        """32 bits of the id and the incarnation, never 0; the same in all clients."""
        mixed = 0
        halves = [int.from_bytes(half, "big") for half in (self.cluster[:8], self.cluster[8:])]
        for part in [*halves, self.incarnation] if self.incarnation else halves:
            mixed ^= part
            mixed = (mixed ^ mixed >> 30) * 0xBF58476D1CE4E5B9 % 2**64
            mixed = (mixed ^ mixed >> 27) * 0x94D049BB133111EB % 2**64
            mixed ^= mixed >> 31
        return mixed & 0xFFFFFFFF | 1


class _Unsureness:
    """Nodes that stay unsure may have left the cluster before it got its first incarnation, and will never tell that."""

    def __init__(self) -> None:
        self._is_on = False
        self._first = self._last = 0.0

    def heard(self, told: Identity, now: float) -> None:
        if not self._is_on or now - self._last >= UNSURE_SECONDS:
            self._first = now
        self._last, self._is_on = now, not told.is_sure

    def lasts(self, now: float) -> bool:
        return self._is_on and now - self._first >= SETTLING_SECONDS and now - self._last < UNSURE_SECONDS


class _Greeting(NamedTuple):
    link: Link
    description: wire.ClusterDescription
    identity: Identity


class RollCall:
    def __init__(self, core: Core) -> None:
        self._core = core
        self._known: Identity | None = None
        self._is_direct = False  # a node calls itself by a seed's address: no forwarded port is between
        self._unsureness = _Unsureness()
        self._awaited: set[Link] = set()
        self._held: dict[Link, _Greeting] = {}
        self._grace_ends_at = self._settled_at = NEVER

    def admits(self, description: bytes) -> bool:
        """Whether the node that sent this payload is known to be of the client's cluster."""
        identity = Identity.of(wire.description(description), wire.incarnation(description))
        return self._known is not None and self._known.admits(identity)

    def described(self, link: Link, description: wire.ClusterDescription, identity: Identity) -> None:
        """A node has described itself, on a new connection or on an open one."""
        known, answer = self._known, _Greeting(link, description, identity)
        is_in_doubt = known is not None and known.may_become(identity) and self._unsureness.lasts(self._core.timers.now)
        if is_in_doubt and identity.incarnation and not link.connected:
            for each in [each for each in self._core.links.all() if each.connected]:
                self._core.links.close(each, "it stays unsure of its cluster")
        cannot_decide = is_in_doubt and not identity.is_sure and bool(self._held)
        if known is not None and link.connected:
            if known.excludes(identity):  # the cluster was refounded
                self._core.links.close(link, FOREIGN)
            else:
                self._welcome(answer)
        elif known is not None and known.admits(identity) and not cannot_decide:
            others = self._end()
            self._welcome(answer)
            self._turn_away(*others.values())
        elif known is not None and any(each.connected for each in self._core.links.all()):
            self._turn_away(answer)
            if known.cluster == identity.cluster:
                self._core.describe()  # the open connections may tell the new incarnation by now
        else:
            if not self._held:
                self._awaited = set(self._core.links.nodes())
                for each in self._awaited:
                    self._core.links.connect(each)
            self._awaited.discard(link)
            self._held[link] = answer
            self._core.timers.cancel(link)
            self._decide()

    def down(self, link: Link) -> None:
        """A connection was lost or could not be made."""
        if link in self._awaited or link in self._held:
            self._held.pop(link, None)
            self._awaited.discard(link)
            self._decide()

    def _has_vote(self, answer: _Greeting) -> bool:
        """Behind a forwarded port, the addresses that nodes told lead to anybody."""
        known = self._known
        if answer.link.is_seed or known is None or known.cluster != answer.identity.cluster:
            return answer.link.is_seed
        return self._is_direct or not known.incarnation

    def _decide(self) -> None:
        known = self._known
        votes = [answer for answer in self._held.values() if self._has_vote(answer)]
        best = max(votes, key=lambda vote: vote.identity.is_sure, default=None)
        other = next((vote for vote in votes if best and not vote.identity.admits(best.identity)), None)
        if best and other:
            self._disagree(best, other)
        elif self._held and self._awaited:
            if known is None and 2 * len(votes) > len(self._core.links.seeds) and self._grace_ends_at == NEVER:
                self._grace_ends_at = self._core.timers.now + GRACE_SECONDS
                self._core.timers.set(self, self._grace_ends_at, RollCall._wait_no_longer)
        elif best is None or (known is not None and (best.identity.admits(known) or not known.leads_to(best.identity))):
            self._turn_away(*self._end().values())
        else:
            self._adopt(best)

    def _wait_no_longer(self) -> None:
        self._awaited.clear()
        self._decide()

    def _disagree(self, one: _Greeting, other: _Greeting) -> None:
        if self._known is None:
            now = self._core.timers.now
            self._settled_at = min(self._settled_at, now + SETTLING_SECONDS)
            if one.identity.excludes(other.identity) or now >= self._settled_at:
                problem = f"{one.link.address} and {other.link.address} are of different clusters"
                self._core.refuse_all(f"WRONG_CLUSTER: {problem}; give only the addresses of one")
        late = self._awaited  # their answers would begin the next roll call
        self._turn_away(*self._end().values())
        for link in late:
            self._core.links.close(link, UNCLEAR)

    def _adopt(self, best: _Greeting) -> None:
        answers = self._end().values()
        if self._known is not None and not self._known.may_become(best.identity):
            self._core.begin_anew(best.link)
        self._known = best.identity
        self._welcome(best)
        for answer in answers:
            if answer.link.connection is not None and not answer.link.connected:
                if self._known.admits(answer.identity):
                    self._welcome(answer)
                else:
                    self._turn_away(answer)

    def _welcome(self, answer: _Greeting) -> None:
        link, description, identity = answer
        if self._known is not None and self._known.may_become(identity) and identity.is_sure:
            self._known = identity
        self._unsureness.heard(identity, self._core.timers.now)
        self._is_direct |= link.is_seed and description.members.get(description.node) == link.address
        self._core.welcome(link, description)

    def _end(self) -> dict[Link, _Greeting]:
        """Ends the roll call; returns what was held."""
        held, self._held, self._awaited = self._held, {}, set()
        self._grace_ends_at = NEVER
        self._core.timers.cancel(self)
        return held

    def _turn_away(self, *answers: _Greeting) -> None:
        for link, _, identity in answers:
            why, rest = UNCLEAR, UNCLEAR_REST_SECONDS
            if self._known is not None and self._known.excludes(identity):
                why, rest = FOREIGN, SEED_REST_SECONDS if link.is_seed else STRANGER_SECONDS
            self._core.links.close(link, why)
            link.has_answered = False
            link.rests_until = self._core.timers.now + rest
