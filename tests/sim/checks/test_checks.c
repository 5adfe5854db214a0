/* SPDX-License-Identifier: Apache-2.0 */
/* The checks of Raft's safety properties, tested themselves: for each a stream
 * of records that holds, and the same with one thing wrong. */
#include <glib.h>

#include "tests/sim/checks/check_script.h"

#define LOG_OF(node) node " append 1 1 11\n" node " append 2 1 12\n"
/* Node 1 leads term 1; 1 and 2 hold two entries, both committed. */
#define TWO_COMMITTED                                                          \
    "1 role 3 1\n2 role 0 1\n3 role 0 1\n" LOG_OF("1")                         \
        LOG_OF("2") "1 commit 2\n2 commit 1\n"

/* The same of another Raft. */
#define OTHER_COMMITTED "# facts only\n" TWO_COMMITTED
/* Node 3 has another entry than node 1 has committed. */
#define STALE_LOG "# facts only\n3 append 1 1 11\n1 append 1 2 21\n1 commit 1\n"
#define LED_AND_RESTARTS                                                       \
    "# facts only\n1 role 3 2 1\n2 role 0 2 1\n1 restart\n1 start\n"
#define TERM_LOST                                                              \
    "term-monotone n1: is in term 1 after a restart, but voted or led in "     \
    "term 2\n"
/* Of a Raft that uses its disk. */
#define VOTES_AGAIN "1 restart\n1 start\n1 elect 2 2\n1 sync 9 1 0\n"
#define FORGOTTEN                                                              \
    "one-vote n1: voted for node 2 in term 2, as it had for node 3\n"

#define NO_FACTS                                                               \
    "no invariant was judged: no check got a fact (nodes/probes.h)\n"
/* Nothing happened that the keys of `expect` are about. */
#define NO_KEYS                                                                \
    "liveness within 1 us: no data, no core was healed\n"                      \
    "answer_within 1 us: no data, no request reached a node on a stream\n"

static const CheckScriptRow rows[] = {
    /* E1, section 5.2 */
    {"one leader a term", "1 role 3 1\n2 role 3 2\n1 role 3 3\n", ""},
    /* E2 */
    {"the leader leads", "1 role 3 1\n1 lead 2 1\n", ""},
    {"a follower leads", "1 role 0 1\n1 lead 2 1\n",
     "leader-acts n1: acted as the leader of term 1, but is no leader in term "
     "1\n"},
    {"a leader of an earlier term leads",
     "1 role 3 1\n1 role 3 2\n1 lead 2 1\n",
     "leader-acts n1: acted as the leader of term 1, but is the leader of "
     "term 2\n"},
    /* C3 */
    {"elected by a majority",
     "# votes\n1 vote 1 1\n1 sync 1 0 0\n1 durable 1\n"
     "2 vote 1 1\n2 sync 1 0 0\n2 durable 1\n2 grant 1 1\n1 role 3 1\n",
     ""},
    {"elected by itself",
     "# votes\n1 vote 1 1\n1 sync 1 0 0\n1 durable 1\n1 role 3 1\n",
     "election-quorum n1: leader of term 1 with the votes of 1 of 3 nodes\n"},
    {"elected by votes of another term",
     "# votes\n2 vote 1 1\n2 sync 1 0 0\n2 durable 1\n2 grant 1 1\n"
     "1 vote 2 1\n1 sync 1 0 0\n1 durable 1\n1 role 3 2\n",
     "election-quorum n1: leader of term 2 with the votes of 1 of 3 nodes\n"},
    {"leader again after losing touch", "1 role 3 1\n1 role 3 1\n", ""},
    {"two leaders", "1 role 3 1\n2 role 3 1\n",
     "election-safety n2: leader of term 1, as was node 1\n"},
    {"two leaders, much later",
     "1 role 3 4\n2 role 3 5\n1 role 0 6\n3 role 3 4\n",
     "election-safety n3: leader of term 4, as was node 1\n"},
    {"two leaders, over a restart", "1 role 3 1\n1 start\n2 role 3 1\n",
     "election-safety n2: leader of term 1, as was node 1\n"},
    {"leaders of another protocol are not Raft's", "# votes\n1 says 3 4\n", ""},
    {"but each term has one", "1 says 3 4\n1 says 0 4\n2 says 3 4\n",
     "leader-per-term n2: leads in term 4, as node 1 did\n"},
    {"unless there are no terms", "1 says 3 0\n2 says 3 0\n", ""},
    {"and terms grow, until a restart",
     "1 says 0 4\n1 start\n1 says 0 1\n1 says 0 3\n1 says 3 2\n",
     "term-grows n1: its term went back from 3 to 2\n"},
    {"nor do they hide what Raft does", "1 role 0 1\n1 says 3 1\n1 lead 2 1\n",
     "leader-acts n1: acted as the leader of term 1, but is no leader in term "
     "1\n"},
    /* M1 */
    {"term grows", "1 role 0 1\n1 role 2 2\n1 role 3 2\n1 role 0 5\n", ""},
    {"term goes back", "1 role 0 5\n1 role 0 4\n",
     "term-monotone n1: current term went back from 5 to 4\n"},
    /* L2 */
    {"follower removes", "1 role 0 2\n" LOG_OF("1") "1 truncate 2\n", ""},
    {"leader removes", "1 role 3 2\n" LOG_OF("1") "1 truncate 2\n",
     "leader-append-only n1: the leader removed entries from 2 on\n"},
    /* C4 */
    {"members change",
     "1 role 3 1\n" LOG_OF(
         "1") "1 commit 2\n1 append 3 1 13\n1 members 3 3 0\n",
     ""},
    {"members change twice",
     "1 role 3 1\n" LOG_OF("1") "1 commit 2\n1 append 3 1 13\n1 members 3 3 0\n"
                                "1 append 4 1 14\n1 members 4 7 0\n",
     "one-configuration n1: changed the members at 4, although the change at 3 "
     "is not committed\n"},
    {"members change before the first commit of the term",
     "1 role 0 1\n" LOG_OF("1") "1 commit 2\n1 role 3 2\n1 append 3 2 13\n"
                                "1 members 3 3 0\n",
     "commit-by-leader n1: committed 2, but no leader has committed more than "
     "0\nconfiguration-early n1: changed the members at 3, before an entry of "
     "term 2 was committed\n"},
    {"two of three members leave",
     "1 role 3 1\n" LOG_OF(
         "1") "1 commit 2\n1 append 3 1 13\n1 members 3 1 0\n",
     "configuration-quorums n1: changed so many members at 3 that old and new "
     "majorities can decide separately\n"},
    {"unless both majorities agree",
     "1 role 3 1\n" LOG_OF(
         "1") "1 commit 2\n1 append 3 1 13\n1 members 3 1 7\n",
     ""},
    {"removed members stay",
     "1 role 0 1\n" LOG_OF("1") "1 members 2 3 0\n1 truncate 2\n1 role 0 2\n",
     "configuration-removed n1: keeps the members of entry 2, which is not in "
     "its log any more\n"},
    {"hands over", LOG_OF("1") LOG_OF("2") "1 hand 2 1\n", ""},
    {"hands over too early", LOG_OF("1") "2 append 1 1 11\n1 hand 2 1\n",
     "transfer-behind n1: hands over to node 2, whose log ends at 1, not 2\n"},
    /* L3 */
    {"logs match", LOG_OF("1") LOG_OF("2") LOG_OF("3"), ""},
    {"logs differ in different terms",
     LOG_OF("1") "2 append 1 1 11\n2 append 2 2 99\n", ""},
    {"same place, other entry",
     LOG_OF("1") "2 append 1 1 11\n2 append 2 1 99\n",
     "log-matching n2: entry 2 of term 1 stands behind another log than "
     "elsewhere\n"},
    {"same entry, other log before it",
     "1 append 1 1 11\n1 append 2 3 12\n2 append 1 2 11\n2 append 2 3 12\n",
     "log-matching n2: entry 2 of term 3 stands behind another log than "
     "elsewhere\n"},
    {"removed and replaced",
     LOG_OF("1") "2 append 1 1 11\n2 append 2 2 99\n"
                 "1 truncate 2\n1 append 2 2 99\n",
     ""},
    {"gap", "1 append 1 1 11\n1 append 3 1 13\n",
     "log-index n1: appended entry 3 behind 1\n"},
    {"tail kept over an install of what was read from index 1",
     TWO_COMMITTED
     "2 apply 1 1 11\n2 snapshot 1 77\n2 start\n2 restore 1 77\n" LOG_OF(
         "2") "1 append 3 1 13\n1 append 4 1 14\n1 commit 3\n"
              "2 append 3 1 13\n2 restore 2 78\n2 append 4 1 14\n",
     ""},
    {"a crash leaves the end of a log that a snapshot has replaced",
     TWO_COMMITTED
     "3 role 0 2\n3 append 1 2 21\n3 append 2 2 22\n3 start\n3 restore 2 "
     "78\n3 append 2 2 22\n",
     ""},
    {"a log read again from index 1 is looked at",
     TWO_COMMITTED
     "2 start\n2 restore 1 77\n2 append 1 1 11\n2 append 2 1 99\n",
     "log-matching n2: entry 2 of term 1 stands behind another log than "
     "elsewhere\n"},
    {"a restart drops a log that a snapshot has replaced",
     TWO_COMMITTED "3 start\n3 restore 2 78\n3 append 1 1 11\n3 truncate 1\n"
                   "3 role 3 2\n",
     ""},
    {"entries are remembered until every node has a snapshot of them",
     OTHER_COMMITTED "1 commit 9000\n2 commit 9000\n1 apply 9000 1 5\n"
                     "2 apply 9000 1 5\n3 apply 9000 1 5\n1 snapshot 9000 77\n"
                     "2 snapshot 9000 77\n3 append 1 1 11\n3 append 2 1 99\n",
     "log-matching n3: entry 2 of term 1 stands behind another log than "
     "elsewhere; if it installed a snapshot, state raft.restore\n"},
    {"a commit counts although the beginning of the leader's log is unknown",
     "1 role 3 1\n1 restore 9 77\n1 append 10 1 5\n1 commit 10\n"
     "2 role 0 1\n2 restore 9 77\n2 append 10 1 5\n2 commit 10\n",
     ""},
    {"entries behind one of the leader's log",
     "1 role 3 2\n" LOG_OF("1") "1 append 3 2 13\n1 lead 2 2\n1 lead 2 2 2 1\n"
                                "1 lead 2 2 3 2\n",
     ""},
    {"behind an entry with another term",
     "1 role 3 2\n" LOG_OF("1") "1 lead 2 2 2 2\n",
     "append-previous n1: sent entries behind 2 of term 2, but its own log has "
     "term 1 there\n"},
    {"behind an entry that is not there",
     "1 role 3 2\n" LOG_OF("1") "1 lead 2 2 3 2\n",
     "append-previous n1: sent entries behind 3 of term 2, but its own log has "
     "term 0 there\n"},
    {"some connections",
     "99 times 1 connect 2\n99 times 1 connect 3\n99 times 2 connect 1\n"
     "1 wait 1000000000\n99 times 1 connect 2\n",
     ""},
    {"a flood of connections", "100 times 1 connect 2\n",
     "flood n1: 100 connections to node 2 within 0.000 s\n"},
    {"a flood of messages, and then a few connections",
     "100000 times 2 refuse 3 1\n3 times 2 connect 3\n",
     "flood n2: 100000 messages to node 3 within 0.000 s\n"},
    {"a damaged message, and an overtaken refusal",
     "1 strange 2 1\n1 strange 2 5\n", ""},
    {"a second leader", "1 strange 2 3\n",
     "strange-message n1: ignored a message of node 2: the term has another "
     "leader\n"},
    {"a node that lost entries says strange things",
     "3 damage disk-wipe\n1 strange 3 7\n", ""},
    /* N1, for reads without an entry in the log */
    {"reads see what was committed before they began",
     TWO_COMMITTED "2 begin 1\n2 begin 2\n2 reads 2 2\n", ""},
    {"a read does not see what was committed before it began",
     "2 begin 1\n" TWO_COMMITTED "2 begin 2\n2 reads 1 1\n2 reads 2 1\n",
     "read-index n2: carried out a read at index 1, but 2 was committed before "
     "the read began\n"},
    /* X1 */
    {"a request comes again",
     "1 reply 5 2 1 5 77\n1 reply 6 2 1 5 77\n1 reply 7 2 2 7 78\n"
     "1 reply 9 2 1 0 0\n2 reply 5 2 1 5 77\n2 reply 9 2 1 0 0\n"
     "2 reply 10 2 1 0 0\n1 reply 11 3 1 11 79\n",
     ""},
    {"sessions are opened", "1 reply 5 0 0 5 1\n1 reply 6 0 0 6 1\n", ""},
    {"it takes effect again", "1 reply 5 2 1 5 77\n1 reply 6 2 1 6 77\n",
     "session-once n1: request 1 of session 2 took effect at 5 and at 6\n"},
    {"it has another answer", "1 reply 5 2 1 5 77\n1 reply 6 2 1 5 78\n",
     "session-once n1: request 1 of session 2 has another answer at 6 than "
     "before\n"},
    {"it was refused before", "1 reply 5 2 1 0 0\n1 reply 6 2 1 6 77\n",
     "session-once n1: request 1 of session 2 was refused at 5 and answered at "
     "6\n"},
    {"nodes disagree whether the session has ended",
     "1 reply 5 2 1 5 77\n1 reply 6 2 1 5 77\n2 reply 6 2 1 0 0\n",
     "session-once n2: request 1 of session 2 was refused at 6 and answered at "
     "6\n"},
    /* M5 */
    {"terms grow along the log", "1 append 1 1 1\n1 append 2 4 2\n", ""},
    {"terms go back along the log", "1 append 1 4 1\n1 append 2 1 2\n",
     "log-terms n1: entry 2 of term 1 follows one of term 4\n"},
    {"terms no newer than the node's", "1 role 0 4\n1 append 1 4 1\n", ""},
    {"a term beyond the node's", "1 role 0 3\n1 append 1 4 1\n",
     "log-terms n1: entry 1 of term 4 came to a node in term 3\n"},
    /* L4, section 5.4 */
    {"leader is complete", TWO_COMMITTED "2 role 3 2\n", ""},
    {"leader lacks", TWO_COMMITTED "3 role 3 2\n",
     "leader-completeness n3: leader of term 2 has entries up to 0, but 2 was "
     "committed in term 1\n"},
    {"leader has another",
     TWO_COMMITTED "3 append 1 1 11\n3 role 0 2\n3 append 2 2 99\n3 role 3 3\n",
     "leader-completeness n3: leader of term 3 lacks an entry at or before 2 "
     "that was committed in term 1\n"},
    {"an old election ends late, and owes nothing to a newer leader",
     "3 role 2 1\n1 role 3 2\n1 append 1 2 1\n1 commit 1\n3 role 3 1\n", ""},
    /* L5 */
    {"uncommitted goes", TWO_COMMITTED "2 append 3 1 13\n2 truncate 3\n", ""},
    {"committed goes", TWO_COMMITTED "2 truncate 1\n",
     "committed-removed n2: removed entries from 1 on, but 1 is committed\n"},
    /* M2 */
    {"commit goes back", TWO_COMMITTED "1 commit 1\n",
     "commit-monotone n1: commit index went back from 2 to 1\n"},
    {"commit begins anew with an incarnation",
     TWO_COMMITTED "1 start\n1 role 0 1\n" LOG_OF("1") "1 commit 1\n", ""},
    {"commit beyond the log", TWO_COMMITTED "2 commit 3\n",
     "commit-in-log n2: committed 3, but the log ends at 2\n"},
    {"committed ahead of the leader",
     TWO_COMMITTED "2 append 3 1 13\n2 commit 3\n",
     "commit-by-leader n2: committed 3, but no leader has committed more than "
     "2\n"},
    /* C2, section 5.4.2, Fig. 8 */
    {"an own entry commits what is before",
     "1 role 3 2\n1 append 1 1 1\n1 append 2 2 2\n1 commit 2\n", ""},
    {"an entry of an older term, by counting",
     "1 role 3 2\n1 append 1 1 1\n1 append 2 2 2\n1 commit 1\n",
     "commit-current-term n1: the leader of term 2 committed 1 of term 1 by "
     "counting replicas\n"},
    /* A1, A2 */
    {"applied in order", TWO_COMMITTED "1 apply 1 1 11\n1 apply 2 1 12\n", ""},
    {"applied before committed",
     TWO_COMMITTED "2 apply 1 1 11\n2 apply 2 1 12\n",
     "apply-committed n2: applied 2, but only 1 is committed\n"},
    {"applied twice", TWO_COMMITTED "1 apply 1 1 11\n1 apply 1 1 11\n",
     "apply-order n1: applied 1 after 1\n"},
    {"left out", TWO_COMMITTED "1 apply 2 1 12\n",
     "apply-order n1: applied 2 after 0\n"},
    /* S1, section 5.4.3 */
    {"applied another", TWO_COMMITTED "1 apply 1 1 99\n",
     "state-machine-safety n1: applied another entry at 1 than was committed "
     "there\n"},
    {"committed another",
     TWO_COMMITTED "3 append 1 1 11\n3 role 0 2\n3 append 2 2 99\n3 commit 2\n",
     "state-machine-safety n3: committed another log up to 2 than was "
     "committed before\n"},
    /* S2, section 7 */
    {"same state",
     TWO_COMMITTED "1 apply 1 1 11\n1 snapshot 1 77\n3 restore 1 77\n"
                   "3 append 2 1 12\n",
     ""},
    {"another state",
     TWO_COMMITTED "1 apply 1 1 11\n1 snapshot 1 77\n3 restore 1 78\n",
     "snapshot-state n3: the state at 1 is not the one another node had "
     "there\n"},
    {"same state after the same entries",
     TWO_COMMITTED
     "1 apply 1 1 11\n1 state 1 77\n2 apply 1 1 11\n2 state 1 77\n",
     ""},
    {"another state after the same entries",
     TWO_COMMITTED
     "1 apply 1 1 11\n1 state 1 77\n2 apply 1 1 11\n2 state 1 78\n",
     "snapshot-state n2: the state at 1 is not the one another node had "
     "there\n"},
    {"restored another state than the entries make",
     TWO_COMMITTED "1 apply 1 1 11\n1 state 1 77\n3 restore 1 78\n",
     "snapshot-state n3: the state at 1 is not the one another node had "
     "there\n"},
    {"snapshot of what is not applied", TWO_COMMITTED "1 snapshot 2 77\n",
     "apply-committed n1: took a snapshot of 2, but has applied 0\n"},
    /* Another Raft than ours may leave out facts: nothing follows from that. */
    {"no other facts: a commit",
     "# facts only\n1 role 3 1\n1 commit 5\n2 role 0 1\n2 commit 9\n", ""},
    {"no other facts: a leader", "# facts only\n1 role 3 1\n2 role 3 2\n", ""},
    {"no other facts: its role is not told",
     "# facts only\n1 append 1 1 11\n1 commit 1\n2 append 1 1 11\n"
     "2 commit 1\n2 match 3 4 5\n2 match 3 2 5\n",
     ""},
    {"no other facts: applied", "# facts only\n1 apply 7 1 11\n", ""},
    {"no other facts: a snapshot", "# facts only\n1 snapshot 7 11\n", ""},
    {"a log written over",
     "# facts only\n1 append 1 1 11\n1 append 2 1 12\n1 append 3 1 13\n"
     "1 append 2 1 12\n1 append 2 2 22\n1 append 3 2 23\n2 append 1 1 11\n"
     "2 append 2 2 22\n2 append 3 2 23\n",
     ""},
    {"a committed entry written over",
     "# facts only\n1 append 1 1 11\n1 append 2 1 12\n1 commit 2\n"
     "1 append 2 2 22\n",
     "committed-removed n1: removed entries from 2 on, but 2 is committed\n"},
    {"a leader writes over its log",
     "# facts only\n1 role 3 2\n1 append 1 1 11\n1 append 1 2 12\n",
     "leader-append-only n1: the leader removed entries from 1 on\n"},
    {"a snapshot installed without a word",
     OTHER_COMMITTED "3 append 1 1 11\n3 commit 2\n3 append 3 1 13\n"
                     "3 commit 3\n3 apply 3 1 13\n3 role 3 2\n",
     ""},
    {"such a snapshot replaces stale entries",
     STALE_LOG "1 apply 1 2 21\n3 commit 1\n1 append 2 2 22\n3 append 2 2 22\n",
     ""},
    {"the log of the snapshot's sender is unknown",
     "# facts only\n3 append 1 1 11\n1 commit 1\n1 apply 1 2 21\n"
     "3 commit 1\n2 apply 1 2 21\n",
     ""},
    {"the stale entries are applied",
     STALE_LOG "1 apply 1 2 21\n3 commit 1\n3 apply 1 1 11\n",
     "state-machine-safety n3: applied another entry at 1 than was committed "
     "there\n"},
    {"nothing shows whether they are", STALE_LOG "3 commit 1\n",
     "state-machine-safety n3: committed another log up to 1 than was "
     "committed before; if it installed a snapshot, state raft.restore\n"},
    {"a leader loses its term", LED_AND_RESTARTS "1 recover 1 0 1 0\n",
     TERM_LOST},
    {"only its role shows that", LED_AND_RESTARTS "1 role 2 1\n", TERM_LOST},
    {"it has not read its term yet",
     LED_AND_RESTARTS "1 role 0 0\n1 recover 2 1 1 0\n", ""},
    {"its disk lost the term",
     LED_AND_RESTARTS "1 damage disk-wipe\n1 recover 0 0 1 0\n", ""},
    {"a voter loses its term",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 durable 1\n"
     "1 restart\n1 start\n1 recover 1 0 1 0\n",
     TERM_LOST},
    {"a term that nobody has heard of",
     "# facts only\n1 role 3 2 1\n1 restart\n1 start\n1 recover 1 0 1 0\n", ""},
    {"a log not told again after a restart",
     OTHER_COMMITTED "1 append 3 1 13\n1 commit 3\n2 append 3 2 99\n2 start\n"
                     "2 append 4 2 98\n3 append 1 1 11\n3 append 2 1 12\n"
                     "3 append 3 2 99\n3 append 4 2 98\n",
     ""},
    {"a state that goes on after a restart",
     OTHER_COMMITTED "2 apply 1 1 11\n2 start\n2 apply 2 1 12\n", ""},
    {"but not one that begins anew",
     OTHER_COMMITTED "2 start\n2 restore 0 0\n2 apply 2 1 12\n",
     "apply-order n2: applied 2 after 0\n"},
    {"gaps count if snapshots are told",
     "# facts only\n1 restore 0 0\n1 append 1 1 11\n1 append 3 1 13\n",
     "log-index n1: appended entry 3 behind 1\n"},
    {"commits beyond the log, too",
     "# facts only\n1 restore 0 0\n1 append 1 1 11\n1 commit 2\n",
     "commit-in-log n1: committed 2, but the log ends at 1\n"},
    {"a leader that lacks entries",
     OTHER_COMMITTED "3 append 1 1 11\n3 role 3 2\n",
     "leader-completeness n3: leader of term 2 has entries up to 1, but 2 was "
     "committed in term 1\n"},
    {"applied another, and nothing is known of logs",
     "# facts only\n1 apply 1 1 11\n2 apply 1 1 0\n3 apply 1 2 0\n",
     "state-machine-safety n3: applied another entry at 1 than another node "
     "did\n"},
    {"states without a digest",
     "# facts only\n1 state 1 5\n2 state 1 0\n3 state 1 6\n",
     "snapshot-state n3: the state at 1 is not the one another node had "
     "there\n"},
    {"a vote for two", "# facts only\n1 elect 2 3\n1 elect 2 2\n",
     "one-vote n1: voted for node 2 in term 2, as it had for node 3\n"},
    {"a vote that a restart may have lost",
     "# facts only\n1 elect 2 3\n1 restart\n1 start\n1 elect 2 2\n"
     "1 sync 1 1 0\n",
     ""},
    {"a vote that a restart must lose",
     "# facts only\n1 elect 2 3\n1 restart\n1 start\n1 elect 2 2\n"
     "2 sync 1 1 0\n",
     FORGOTTEN},
    {"a vote that a restart must not lose",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 durable 1\n" VOTES_AGAIN,
     FORGOTTEN},
    {"the same vote again",
     "# facts only\n1 elect 2 2\n1 sync 1 1 0\n1 durable 1\n" VOTES_AGAIN, ""},
    {"a vote behind the last SYNC",
     "# facts only\n1 sync 1 1 0\n1 elect 2 3\n1 durable 1\n" VOTES_AGAIN, ""},
    {"another SYNC is under way",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 sync 2 1 0\n1 durable "
     "1\n" VOTES_AGAIN,
     ""},
    {"something was written since",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 name 3\n1 durable "
     "1\n" VOTES_AGAIN,
     ""},
    {"the SYNC failed",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 fail 1\n" VOTES_AGAIN, ""},
    {"the disk lost it",
     "# facts only\n1 elect 2 3\n1 sync 1 1 0\n1 durable 1\n"
     "1 damage disk-bit-flip\n" VOTES_AGAIN,
     ""},
    {"a leader needed the vote",
     "# facts only\n1 elect 2 3\n3 elect 2 3\n3 role 3 2\n" VOTES_AGAIN,
     FORGOTTEN},
    {"a leader had enough votes without it",
     "# facts only\n1 elect 2 3\n2 elect 2 3\n3 elect 2 3\n3 role 3 "
     "2\n" VOTES_AGAIN,
     ""},
    {"a vote that was on disk",
     "# facts only\n1 start\n1 recover 2 3 1 0\n1 elect 2 2\n",
     "one-vote n1: voted for node 2 in term 2, as it had for node 3\n"},
    /* P1 */
    {"a core makes progress",
     "2 role 3 1\n0 core 2 3\n4 invoke 1\n2 append 1 1 1\n2 commit 1\n"
     "4 outcome 1 1\n0 wait 1000\n",
     ""},
    {"a core that nobody asks for anything",
     "0 core 2 3\n3 role 3 2\n0 wait 1000\n", ""},
    {"no leader in the core", "1 role 3 1\n0 core 2 3\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them had a leader\n"},
    {"what a deposed leader proposes is never committed",
     "3 role 3 1\n3 append 1 1 1\n2 role 3 2\n0 core 2 3\n"
     "3 append 2 1 2\n2 append 1 2 3\n2 commit 1\n0 wait 1000\n",
     ""},
    {"commits are not stated",
     "# facts only\n2 role 3 1\n0 core 2 3\n2 append 1 1 1\n0 wait 1000\n", ""},
    {"who leads the core need not be in it",
     "1 role 3 1\n2 role 0 1 1\n0 core 2 3\n4 invoke 1\n1 append 1 1 1\n"
     "1 commit 1\n2 append 1 1 1\n2 commit 1\n4 outcome 1 1\n0 wait 1000\n",
     ""},
    {"a core with a leader of another protocol",
     "2 says 3 1\n0 core 2 3\n0 wait 1000\n", ""},
    {"the leader of the core is down",
     "2 role 3 1\n2 kill\n0 core 2 3\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them had a leader\n"},
    {"a leader that commits nothing",
     "2 role 3 1\n2 append 1 1 1\n2 commit 1\n0 core 2 3\n2 append 2 1 2\n"
     "0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them committed 2, the first entry that their leader was "
     "given\n"},
    {"an operation from before does not count",
     "2 role 3 1\n4 invoke 1\n0 core 2 3\n5 invoke 2\n4 outcome 1 1\n"
     "5 outcome 2 3\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s no client's operation ended ok, of 1 begun\n"},
    {"too late", "2 role 0 1\n0 core 2 3\n0 wait 1000\n2 role 3 1\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them had a leader\n"},
    {"the run ends before the time is up", "0 core 2 3\n", ""},
    {"a core without roles that answers nobody",
     "# facts only\n0 core 2 3\n4 invoke 1\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s no client's operation ended ok, of 1 begun\n"},
    {"a core that goes on taking unusual turns",
     "2 role 0 1\n0 core 2 3\n2 unusual 1\n0 wait 1000\n", ""},
    {"the others may", "2 role 0 1\n0 core 2 3\n1 unusual 1\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them had a leader\n"},
    {"a node of the core learns that its disk had failed",
     "2 role 0 1\n2 sync 1 0\n0 core 2 3\n2 quit 1\n0 wait 1000\n", ""},
    {"another node learns it",
     "2 role 0 1\n1 sync 1 0\n0 core 2 3\n1 quit 1\n0 wait 1000\n",
     "liveness n0: n2 n3, a quorum, were connected since 0.000 s, but by 0.000 "
     "s none of them had a leader\n"},
    /* P3 */
    {"answered",
     "1 open 4\n1 request 4\n1 request 4\n1 answer 4\n1 answer 4\n"
     "1 wait 2000\n",
     ""},
    {"one of two is not answered",
     "1 open 4\n1 request 4\n1 request 4\n1 answer 4\n1 wait 2000\n",
     "unanswered n1: a request of client 4 is not answered, nor is its stream "
     "closed, 0.000 s after it came at 0.000 s\n"},
    {"the stream is gone", "1 open 4\n1 request 4\n1 reset 4\n1 wait 2000\n",
     ""},
    {"the node is down", "1 open 4\n1 request 4\n1 kill\n1 wait 2000\n", ""},
    {"a fault is in force",
     "1 open 4\n1 request 4\n0 fault pause n1\n1 wait 2000\n", ""},
    {"it has ended long ago",
     "1 open 4\n1 request 4\n0 fault pause n1\n1 wait 900\n0 heal pause\n"
     "1 wait 2000\n",
     "unanswered n1: a request of client 4 is not answered, nor is its stream "
     "closed, 0.000 s after it came at 0.000 s\n"},
    {"it has just ended",
     "1 open 4\n1 request 4\n0 fault pause n1\n1 wait 2000\n0 heal pause\n"
     "1 wait 900\n",
     ""},
    /* What nobody judged */
    {"all facts",
     "# results\n# facts only\n1 role 3 1\n1 elect 1 1\n1 restore 0 0\n"
     "1 append 1 1 1\n1 commit 1\n1 apply 1 1 1\n1 state 1 7\n"
     "2 state 1 7\n",
     NO_KEYS},
    {"digests of different indexes",
     "# results\n# facts only\n1 role 3 1\n1 elect 1 1\n1 restore 0 0\n"
     "1 append 1 1 1\n1 commit 1\n1 apply 1 1 1\n1 state 1 7\n"
     "1 snapshot 1 7\n2 state 2 8\n",
     "no two digests of the same index; 1 of 16 checks judged nothing "
     "(nodes/probes.h)\n" NO_KEYS},
    {"roles without terms", "# results\n# facts only\n1 says 3 0\n2 says 3 0\n",
     "no invariant was judged: no node stated a term "
     "(nodes/probes.h)\n" NO_KEYS},
    {"facts that no check can use", "# results\n# facts only\n1 restore 0 0\n",
     "no invariant was judged: no check can use the stated facts "
     "(nodes/probes.h)\n" NO_KEYS},
    {"a silent leader outside the core",
     "# results\n1 says 3 1 1\n2 says 0 1 1\n0 core 2 3\n0 wait 1000\n",
     "liveness within 1 us: no data, the leader is outside the core and sent "
     "nothing to it\n"
     "answer_within 1 us: no data, no request reached a node on a stream\n"},
    {"a digest of 0 is none",
     "# results\n# facts only\n1 role 3 1\n1 elect 1 1\n1 restore 0 0\n"
     "1 append 1 1 1\n1 commit 1\n1 apply 1 1 1\n1 state 1 0\n1 snapshot 1 0\n",
     "not stated: raft.state (only 0); 1 of 16 checks judged nothing "
     "(nodes/probes.h)\n" NO_KEYS},
    {"no facts, but clients",
     "# results\n# facts only\n4 invoke 1\n4 outcome 1 1\n", NO_FACTS NO_KEYS},
    {"all is judged",
     "# results\n1 open 4\n1 request 4\n1 answer 4\n2 role 3 1\n0 core 2 3\n"
     "0 wait 1000\n",
     "liveness within 1 us: ok, only a leader was required\n"
     "answer_within 1 us: ok\n"},
    {"a client still waits for an older operation",
     "# results\n4 invoke 1\n2 role 3 1\n0 core 2 3\n0 wait 1000\n",
     "liveness within 1 us: no data, no client began an operation after the "
     "healing\n"
     "answer_within 1 us: no data, no request reached a node on a stream\n"},
    {"faults are always in force",
     "# results\n0 fault pause n1\n1 open 4\n1 request 4\n1 answer 4\n",
     NO_FACTS
     "liveness within 1 us: no data, no core was healed\n"
     "answer_within 1 us: no data, faults were in force all the time\n"},
    {"a client gives up",
     "# results\n1 open 4\n1 request 4\n1 answer 4\n1 request 4\n1 reset 4\n"
     "0 core 2 3\n0 wait 1000\n",
     NO_FACTS
     "liveness within 1 us: no data, no node stated its role, and no client "
     "asked\n"
     "answer_within 1 us: ok, requests whose stream was closed before: 1\n"},
    {"an excuse is not a lack of data",
     "# results\n0 core 2 3\n2 unusual 1\n0 wait 1000\n",
     NO_FACTS
     "liveness within 1 us: not judged, a node of the core took unusual turns\n"
     "answer_within 1 us: no data, no request reached a node on a stream\n"},
};

int
main(void)
{
    return check_script_main("checks", rows, G_N_ELEMENTS(rows));
}
