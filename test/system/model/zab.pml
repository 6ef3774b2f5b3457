/*
 * A model of Zab's broadcast, election and reconfiguration, with commit on the follower (ADR 50).
 *
 * Each step is one server's reaction to one message or one completed disk write. A message is a
 * variable that its sender raises and its receiver reads at any later time, or never. This covers
 * delay and loss. A deposed leader keeps running until it learns of a later epoch.
 *
 * The property: all servers that commit a position commit the same entry there, and an established
 * leader has every entry that was committed in an earlier epoch.
 *
 * Parameters: N servers, EPOCHS, ENTRIES in a log, and the voters OLD and NEW as bit masks. A
 * reconfiguration can be proposed if they differ. Each NO_* switch removes one rule.
 */

#define AT(row, i)   ((row) * ENTRIES + (i))
#define OF(e, s)     ((e) * N + (s))
#define BIT(s)       (1 << (s))
#define MIN(a, b)    ((a) < (b) -> (a) : (b))
#define MAX(a, b)    ((a) > (b) -> (a) : (b))
#define COUNT(m)     (((m) & 1) + ((m) >> 1 & 1) + ((m) >> 2 & 1) + ((m) >> 3 & 1))
#define MAJORITY(m, voters) (2 * COUNT((m) & (voters)) > COUNT(voters))

/* An entry is twice its epoch, plus one for the reconfiguration. 0 is an empty position. */
byte entry[N * ENTRIES], logged[N], synced[N];
byte accepted[N], current[N];
byte role[N];                   /* The epoch in which the server leads or follows, or 0. */
bool isActivated[N];            /* It knows that the reconfiguration is committed. */

#define TERMS (EPOCHS + 1)
mtype = { discovery, synchronization, broadcast };
mtype phase[TERMS];
byte lastEpoch, leader[TERMS], votes[TERMS];
byte history[TERMS * ENTRIES], inherited[TERMS], proposed[TERMS], committed[TERMS];
byte reconfigAt[TERMS];         /* The position of the reconfiguration, from 1; 0 for none. */
byte acked[TERMS * N];
byte reported[TERMS * N];       /* The last LEADER_SYNCED. */

byte chosen[ENTRIES], chosenIn[ENTRIES];
hidden byte i, n;

#define LEADS(e)     (role[leader[e]] == (e))
#define IS_NEW(e)    (isActivated[leader[e]])
#define IS_PENDING(e) (reconfigAt[e] > 0 && !IS_NEW(e))
#define QUORUM(e, m) ((IS_NEW(e) || MAJORITY(m, OLD)) && (reconfigAt[e] == 0 || MAJORITY(m, NEW)))
#define HAS(e, s)    ((s) < N && acked[OF(e, (s) % N)] > committed[e] -> BIT(s) : 0)
#define HOLDERS(e)   (HAS(e, 0) | HAS(e, 1) | HAS(e, 2) | HAS(e, 3))
#define BASE(e)      MAX(inherited[e], committed[e])
#define IS_AHEAD(s, c) (current[s] > current[c] || current[s] == current[c] && logged[s] > logged[c])

/* The rule under test: what the leader reports, to whom, and what the follower makes of it. */
#ifdef NO_LEADER_SYNC
#define OWN(e) proposed[e]
#else
#define OWN(e) synced[leader[e]]
#endif
#ifdef NO_RECONFIG_LIMIT
#define REPORT(e) OWN(e)
#define IS_PAIR(e, m) (IS_NEW(e) -> MAJORITY(m, NEW) : MAJORITY(m, OLD))
#else
#define REPORT(e) (IS_PENDING(e) -> MIN(OWN(e), reconfigAt[e] - 1) : OWN(e))
#define IS_PAIR(e, m) QUORUM(e, m)
#endif
#ifdef NO_FOLLOWER_SYNC
#define EARLY(e, s) MIN(reported[OF(e, s)], logged[s])
#else
#define EARLY(e, s) MIN(reported[OF(e, s)], synced[s])
#endif
#ifdef NO_SNAPSHOT_LIMIT
#define MAY_SNAPSHOT(e, s) true
#else
#define MAY_SNAPSHOT(e, s) (reported[OF(e, s)] <= committed[e])
#endif

/* Some server applies the first `upTo` entries of this process's epoch. */
inline commit(upTo) {
  for (i : 0 .. ENTRIES - 1) {
    if
    :: i < upTo && chosen[i] == 0 -> chosen[i] = history[AT(e, i)]; chosenIn[i] = e
    :: i < upTo && chosen[i] != 0 -> assert(chosen[i] == history[AT(e, i)])
    :: else
    fi
  }
  skip
}

/* Ends the server's role, and clears what nobody will read again, to keep the states few. */
inline leave() {
  n = role[s];
  role[s] = 0;
  for (i : 0 .. N - 1) {
    if
    :: n > 0 && !LEADS(n) ->
       acked[OF(n, i)] = 0;
       reported[OF(n, i)] = (role[i] == n -> reported[OF(n, i)] : 0)
    :: else
    fi
  }
  skip
}

inline promise(epoch) {
  leave();
  synced[s] = logged[s];
  accepted[s] = epoch
}

/* The server's log becomes the first `count` entries of the epoch, on disk. */
inline join(count) {
  logged[s] = count;
  synced[s] = logged[s];
  for (i : 0 .. ENTRIES - 1) { entry[AT(s, i)] = (i < logged[s] -> history[AT(e, i)] : 0) }
  current[s] = e;
  role[s] = e;
  acked[OF(e, s)] = logged[s];
  if :: phase[e] == synchronization -> votes[e] = votes[e] | BIT(s) :: else fi
}

inline propose(value) {
  history[AT(e, proposed[e])] = value;
  entry[AT(s, proposed[e])] = value;
  proposed[e]++;
  logged[s]++
}

/* What server `s` does as a candidate, leader or follower of epoch `e`. */
proctype member(byte s, e) {
end:
  do
  :: d_step { e <= lastEpoch && accepted[s] < e ->
       promise(e);
       if
       :: phase[e] == discovery && accepted[leader[e]] == e && !IS_AHEAD(s, leader[e]) ->
          votes[e] = votes[e] | BIT(s)
       :: else
       fi }
  :: d_step { phase[e] == discovery && leader[e] == s && accepted[s] == e && QUORUM(e, votes[e]) ->
       phase[e] = synchronization; votes[e] = 0; join(logged[s]) }
  /* Synchronization by DIFF or TRUNC. A follower that returns keeps this epoch's proposals. */
  :: d_step { e <= lastEpoch && LEADS(e) && accepted[s] == e && role[s] == 0 ->
       n = (current[s] == e -> MAX(logged[s], BASE(e)) : BASE(e)); join(n) }
  /* Synchronization by SNAP, which removes uncommitted proposals. */
  :: d_step { e <= lastEpoch && LEADS(e) && accepted[s] == e && role[s] == 0 && MAY_SNAPSHOT(e, s) ->
       n = BASE(e); join(n) }
  :: d_step { phase[e] == synchronization && leader[e] == s && LEADS(e) && QUORUM(e, votes[e]) ->
       phase[e] = broadcast; votes[e] = 0; committed[e] = inherited[e];
       isActivated[s] = reconfigAt[e] > 0;
       commit(inherited[e]);
       for (i : 0 .. ENTRIES - 1) { assert(chosen[i] == 0 || chosenIn[i] > e || i < inherited[e]) }
       skip }
  :: d_step { phase[e] == broadcast && leader[e] == s && LEADS(e) && proposed[e] < ENTRIES ->
       propose(2 * e) }
  :: d_step { OLD != NEW && reconfigAt[e] == 0 &&
              phase[e] == broadcast && leader[e] == s && LEADS(e) && proposed[e] < ENTRIES ->
       propose(2 * e + 1); reconfigAt[e] = proposed[e] }
  :: d_step { role[s] == e && logged[s] < proposed[e] ->
       entry[AT(s, logged[s])] = history[AT(e, logged[s])]; logged[s]++ }
  :: d_step { role[s] == e && synced[s] < logged[s] ->
       synced[s]++; acked[OF(e, s)] = (LEADS(e) -> synced[s] : 0) }
  /* The leader commits. A leader that a reconfiguration removes then steps down. */
  :: d_step { phase[e] == broadcast && leader[e] == s && LEADS(e) && QUORUM(e, HOLDERS(e)) ->
       committed[e]++; commit(committed[e]);
       if
       :: committed[e] == reconfigAt[e] ->
          isActivated[s] = true;
          if :: (NEW & BIT(s)) == 0 -> promise(e) :: else fi
       :: else
       fi }
  :: d_step { role[s] == e && !isActivated[s] && reconfigAt[e] > 0 &&
              MIN(committed[e], synced[s]) >= reconfigAt[e] -> isActivated[s] = true }
  /* The leader sends LEADER_SYNCED to this follower, and the follower commits. */
  :: d_step { phase[e] == broadcast && role[s] == e && leader[e] != s && LEADS(e) &&
              REPORT(e) > MAX(committed[e], reported[OF(e, s)]) &&
              IS_PAIR(e, BIT(s) | BIT(leader[e])) -> reported[OF(e, s)] = REPORT(e) }
  :: d_step { role[s] == e && EARLY(e, s) > committed[e] -> n = EARLY(e, s); commit(n) }
  od
}

proctype server(byte s) {
end:
  do
  /* A crash loses what was not synced. A lost connection is a crash after a sync. */
  :: d_step { role[s] != 0 ->
       leave();
       logged[s] = synced[s];
       for (i : 0 .. ENTRIES - 1) { entry[AT(s, i)] = (i < synced[s] -> entry[AT(s, i)] : 0) }
       skip }
  /* Any voter may stand for election at any time. */
  :: d_step { lastEpoch < EPOCHS && ((isActivated[s] -> NEW : OLD) & BIT(s)) != 0 ->
       lastEpoch++;
       promise(lastEpoch);
       phase[lastEpoch] = discovery;
       leader[lastEpoch] = s;
       votes[lastEpoch] = BIT(s);
       inherited[lastEpoch] = logged[s];
       proposed[lastEpoch] = logged[s];
       for (i : 0 .. ENTRIES - 1) {
         history[AT(lastEpoch, i)] = entry[AT(s, i)];
         if :: entry[AT(s, i)] % 2 == 1 -> reconfigAt[lastEpoch] = i + 1 :: else fi
       }
       skip }
  od
}

/* Server 0 leads epoch 1, and all others follow it. */
init {
  byte s, e;
  atomic {
    lastEpoch = 1;
    phase[1] = broadcast;
    for (s : 0 .. N - 1) {
      accepted[s] = 1; current[s] = 1; role[s] = 1;
      run server(s);
      for (e : 1 .. EPOCHS) { run member(s, e) }
    }
  }
}
