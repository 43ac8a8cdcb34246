// Package compromise answers which hosts are compromised, by what, and what to do next.
//
// Sites form a tree. The leader node of each site reads the site's alerts. An alert that is evidence of a compromise
// (see analyze/evidence) becomes a finding in the record of its host. Records are kept in storage/lwwstore, which signs
// them and replicates them to the sites above. A third-party platform keeps no records, so each site above it derives
// them from its own copies of that platform's alerts.
//
// Users' decisions about records are stored in the log of cascade/acts, which is replicated both up and down the tree.
//
// A host's verdict, which states whether it is compromised, is not stored. It is a pure function of the host's records,
// the decisions about them, the alert groups that are marked as false positives, and the time. Every site that holds
// the same data therefore shows the same verdict. A decision takes effect at the site where it is made, even while the
// link to the other sites is down.
//
// A record belongs to one address or one host name, and records are never merged. Records that describe the same
// machine are joined only by carrying the same host key. A wrong join is thus undone by changing a key, and a decision
// about a host never applies to a record that was joined to the host later.
//
// Anybody who reaches an input can write any log. A finding therefore keeps apart what each sender has contributed, so
// that a verdict can say on whom it rests, and so that one decision can take back a sender's share.
//
// An alert is prepared before it is committed. Package analyze/process adds the ancestors, origin, session and chains
// of a log event, and analyze/cmdline parses its command. Then analyze/relay puts a relay's client in its place,
// analyze/correlate names attacker and victim, analyze/builtin/catalog labels what the alert proves, and
// analyze/exception adds the details by which a suppression can be narrowed.
//
// A conclusive chain is stored as one more finding. Reading an alert twice changes nothing, so the newest alerts may
// overtake a backlog. The facts and the process tree of a host (package trace) go up with its record.
//
// A Service is safe for concurrent use.
//
// # Chains and weak signals
//
// A chain is conclusive if it spans three stages within 14 days, and has a severe finding. An act that proves nothing
// by itself, such as adding an administrator, counts if the chain already has severe findings in two stages. With only
// one, three stages make the host highly suspect. Script text in a function or a branch, which may never run, is one
// level lower and no part of a chain.
//
// Linux logs neither forks nor pipes. Workers are recognised by their account, their folder or the server started in
// their session. An unidentified service becomes suspect after three different commands typical of intruders. A
// download and a bare shell that start together count as a pipe, which is never conclusive.
//
// A routine act that is otherwise of level high becomes evidence again beside one severe finding in its chain, but its
// alert stays low.
//
// Within one script or process tree, low and medium findings of three stages in ten minutes make the host suspect; of
// low findings and settings, only the steps of a backdoor count. Outside scripts, three different weak signals in two
// minutes raise a medium alert. Excepted findings do not add up.
//
// Over a day, findings that prove nothing make a host suspect in two cases. Downloads, new accounts and services, and
// open ports alone never do.
//
//   - One program in a temporary or shared folder gets two autostart entries, or one after being hidden or downloaded.
//     A download and one task are not enough. In a folder of its own under ProgramData or a user's profile, it takes
//     three such steps.
//   - One session or process tree spans three stages, and does two of these: take passwords, hide, tunnel, gather or
//     send data, or make a stray program stay. Among five steps one is enough, unless it is only data.
//
// A shared fact does not raise the certainty beside an indicator.
//
// # Senders and stories
//
// An alert that counts several logs names the sender of the last one, and alerts of earlier releases name none. A
// finding names eight senders. Further unverified ones are called (others), and are retracted under that name. When a
// sender has added its limit of hosts for a day, its other alerts are still recorded. The last fifth of that limit is
// reserved for conclusive findings. A retraction marks only alert groups of the last seven days that have no other
// sender, and later logs in these groups do not count.
//
// In a story, the way in is the strongest attack by another host up to the strongest evidence. Indicators that were
// issued from a host's own facts add nothing to its story. A site keeps 96 facts, 16 of a kind, and 48 processes for
// each of 2,000 open hosts. It reads four hosts a second, or four in five seconds while over 32 wait. Logs that are
// read more than seven days after they were written keep their own times in the story, and the host is not "still
// active". Their suspicions expire 14 days after the reading.
//
// # The watch and leads
//
// The facts that sites watch for go down as the policy "watch traces", which names no source. Searches run in batches
// of 50 facts: 30 batches at once, then four a minute. A campaign shows 200 hosts and 64 facts of each site, and counts
// the rest.
//
// The narrowest range names an address's site. Whole private blocks such as 10.0.0.0/8 name nobody, and neither do
// public ranges that overlap. A private address is another site's only if that site has the flow too, in its alerts,
// traffic or logs. A site above needs no such proof, except in 192.168.0.0/16. If a site has raised the same alert for
// a host behind its NAT, that host is the suspect.
//
// A block of an intrusion spares common or unsearched facts, shared addresses, the sites' ranges, protected services
// and dismissed indicators. A server that five unlisted hosts use is not offered for blocking.
package compromise
