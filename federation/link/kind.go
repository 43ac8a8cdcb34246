package link

import "fmt"

// Kind says what a stream or datagram is for. It is the first plaintext byte of each. The numbers are part of the wire
// format: they are never changed and never reused.
type Kind byte

// The kinds in use. 0 is the link's own: its control stream and padding datagrams. Config.Admit is asked for it whether a
// peer may have a connection at all.
const (
	KindLink         Kind = 0
	KindRaft         Kind = 1  // Raft RPC between nodes of one site
	KindGossip       Kind = 2  // memberlist, streams and datagrams, between nodes of one site
	KindForward      Kind = 3  // proposals and reads a follower hands to its leader
	KindMember       Kind = 4  // other calls between nodes of one site
	KindSegment      Kind = 5  // closed history, fetched by the nodes of one site from each other
	KindLogCopy      Kind = 6  // node/storage/logcopy: copies of logs, between nodes of one site
	KindEnrol        Kind = 10 // cascade/register: a newcomer asks to be let in
	KindUpload       Kind = 11 // cascade/upload: records, child to parent
	KindIssue        Kind = 12 // cascade/issue: documents, opened by the child
	KindQuery        Kind = 13 // cascade/query: questions, opened by the child
	KindHeartbeat    Kind = 14 // cascade/register: link state and summary, child to parent
	KindRenew        Kind = 15 // cascade/register: certificates anew, for whoever was enrolled
	KindAgent        Kind = 16 // capture/logs/agent: logs of a host that is no node
	KindActs         Kind = 17 // cascade/acts: what people do about cases, both ways, opened by the child
	KindCases        Kind = 18 // cascade/acts: the lasting log of incidents, warnings and tickets
	KindTopology     Kind = 20 // cascade/register: who stands below whom, opened by the child
	KindBlob         Kind = 21 // cascade/blob: one large body, from the parent or a node of the same site
	KindBackup       Kind = 22 // node/site/backup: a child hands over its backup
	KindObservations Kind = 23 // node/storage/lwwstore: what was observed, to the parent or a node of the same site
	KindHealth       Kind = 24 // cascade/register: a child without a leader reports its health
	KindFormer       Kind = 27 // node/site/tree: the roots that sites had before they joined, opened by the child
	KindHost         Kind = 30 // node/feature/hosts: the visit of an enrolled host
)

// String names the kind for logs and metrics.
func (k Kind) String() string {
	switch k {
	case KindLink:
		return "link"
	case KindRaft:
		return "raft"
	case KindGossip:
		return "gossip"
	case KindForward:
		return "forward"
	case KindMember:
		return "member"
	case KindSegment:
		return "segment"
	case KindLogCopy:
		return "logcopy"
	case KindEnrol:
		return "enrol"
	case KindUpload:
		return "upload"
	case KindIssue:
		return "issue"
	case KindQuery:
		return "query"
	case KindHeartbeat:
		return "heartbeat"
	case KindHealth:
		return "health"
	case KindRenew:
		return "renew"
	case KindBlob:
		return "blob"
	case KindBackup:
		return "backup"
	case KindObservations:
		return "shelf"
	case KindFormer:
		return "former"
	case KindAgent:
		return "agent"
	case KindHost:
		return "host"
	case KindActs:
		return "acts"
	case KindCases:
		return "cases"
	case KindTopology:
		return "chart"
	}
	return fmt.Sprintf("kind-%d", byte(k))
}
