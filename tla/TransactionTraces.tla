-------------------------- MODULE TransactionTraces --------------------------
(* Replays runs of the simulator with the actions of Transactions. tla/txntraces *)
(* generates the module TransactionTraceData. A trace is accepted if each of its *)
(* lines is enabled after the one before.                                        *)

EXTENDS Transactions, TransactionTraceData

VARIABLES trace, line

\* A line that changes nothing, and compares the state with what was recorded.
Holds(condition) == condition = TRUE /\ UNCHANGED vars

Batch(x) == [partition |-> x[2], txn |-> x[3], epoch |-> x[4]]

\* The response is never lost: that would only disable Complete.
MarkerArrives(m) ==
    /\ WriteMarker(m)
    /\ state \in Prepares /\ m = Marker(m.partition) => m.partition \in confirmed'

Replay(x) ==
    CASE x[1] = "Produce" -> Produce(x[2])
      [] x[1] = "End" -> End(x[2])
      [] x[1] = "Ended" -> Ended
      [] x[1] = "InitProducerId" -> InitProducerId
      [] x[1] = "Verify" -> Verify(Batch(x))
      [] x[1] = "EndTxn" -> EndTxn([want |-> x[2], txn |-> x[3], epoch |-> x[4]])
      [] x[1] = "Timeout" -> Timeout
      [] x[1] = "SendMarker" -> SendMarker(x[2])
      [] x[1] = "Complete" -> Complete
      [] x[1] = "Failover" -> Failover
      [] x[1] = "Append" -> Append(Batch(x)) \/ Holds(x[3] \in open[x[2]]) \* or a further batch
      [] x[1] = "WriteMarker" -> MarkerArrives([partition |-> x[2], want |-> x[3], epoch |-> x[4]])
      [] x[1] = "State" -> Holds(state = x[2] /\ epoch = x[3] /\ added = x[4] /\ NeverHanging /\ NeverStuck)
      [] x[1] = "Results" -> Holds(NeverCommittedUnwanted /\ NeverCommitLost)

TraceInit == Init /\ trace \in DOMAIN Traces /\ line = 1

TraceStep ==
    /\ line \in DOMAIN Traces[trace]
    /\ Replay(Traces[trace][line])
    /\ PrintT(<<"accepted", trace, line>>)
    /\ line' = line + 1 /\ UNCHANGED trace

\* Each line has one successor, so this identifies a state.
Position == <<trace, line>>
==============================================================================
