----------------------------- MODULE ProxyLease -----------------------------
(* One lease, and two transactions that each give it a key in another       *)
(* partition. A leader may answer from any earlier state of its home, and   *)
(* an END may arrive at any time after its poll.                            *)
\* Each value of Bug breaks one rule:
\*  - PollsName: The link lives as long as the lease; the name can be taken over.
\*  - LeaderDenies: Only the log says that a link is absent.
\*  - ProxyBeforeLink: A proxy begins after the link is committed.
\*  - EndPassesIntent: END waits for the intents that use its proxy.
\*  - VotesWithoutProxy: A key joins only a proxy that exists.
CONSTANTS Bug

Txns == {1, 2}
VARIABLES
  home,     \* whether the lease lives, has its name, and has its link
  earlier,  \* all states of the home so far
  proxy,    \* whether the proxy exists
  keys,     \* the transactions whose keys exist
  mayEnd,   \* whether a poll has said that the lease has ended
  phase     \* by transaction
vars == <<home, earlier, proxy, keys, mayEnd, phase>>

Init ==
  /\ home = [lives |-> TRUE, name |-> TRUE, link |-> FALSE] /\ earlier = {home}
  /\ proxy = FALSE /\ keys = {} /\ mayEnd = FALSE /\ phase = [t \in Txns |-> "new"]

Become(new) == home' = new /\ earlier' = earlier \cup {new}
Enter(t, next) == phase' = [phase EXCEPT ![t] = next]

Expire == Become([lives |-> FALSE, name |-> FALSE, link |-> FALSE]) /\ UNCHANGED <<proxy, keys, mayEnd, phase>>
TakeOver == Become([home EXCEPT !.name = FALSE]) /\ UNCHANGED <<proxy, keys, mayEnd, phase>>

Link(t) ==
  /\ phase[t] = "new" /\ Enter(t, "linked") /\ UNCHANGED <<proxy, keys, mayEnd>>
  /\ \/ home.name /\ Become([home EXCEPT !.link = TRUE])
     \/ (\E seen \in earlier : seen.link) /\ UNCHANGED <<home, earlier>>

\* A PROXY may be delayed or repeated.
Proxy(t) ==
  /\ phase[t] # "new" \/ Bug = "ProxyBeforeLink"
  /\ proxy' = TRUE /\ UNCHANGED <<home, earlier, keys, mayEnd, phase>>

Guard(t) == phase[t] = "linked" /\ home.name /\ Enter(t, "guarded") /\ UNCHANGED <<home, earlier, proxy, keys, mayEnd>>

Prepare(t) ==
  /\ phase[t] = "guarded" /\ (proxy \/ Bug = "VotesWithoutProxy")
  /\ Enter(t, "prepared") /\ UNCHANGED <<home, earlier, proxy, keys, mayEnd>>

Commit(t) == phase[t] = "prepared" /\ Enter(t, "done") /\ keys' = keys \cup {t} /\ UNCHANGED <<home, earlier, proxy, mayEnd>>

Poll ==
  /\ proxy /\ mayEnd' = TRUE /\ UNCHANGED <<home, earlier, proxy, keys, phase>>
  /\ CASE Bug = "PollsName" -> ~home.name
       [] Bug = "LeaderDenies" -> \E seen \in earlier : ~seen.link
       [] OTHER -> ~home.link

End ==
  /\ mayEnd /\ (Bug = "EndPassesIntent" \/ \A t \in Txns : phase[t] # "prepared")
  /\ proxy' = FALSE /\ keys' = {} /\ UNCHANGED <<home, earlier, mayEnd, phase>>

Next == Expire \/ TakeOver \/ Poll \/ End \/ \E t \in Txns : Link(t) \/ Proxy(t) \/ Guard(t) \/ Prepare(t) \/ Commit(t)
Spec == Init /\ [][Next]_vars /\ SF_vars(Poll) /\ WF_vars(End) /\ \A t \in Txns : WF_vars(Commit(t))

NeverEarly == home.lives => \A t \in Txns : phase[t] = "done" => t \in keys
EachKeyIsPolled == keys # {} => proxy
Safe == NeverEarly /\ EachKeyIsPolled
NoOrphans == ~home.lives ~> [](keys = {})
=============================================================================
