package cluster

import "github.com/hashicorp/raft"

// relayRequests passes the peers' requests on to raft until stopped is closed.
//
// It works around an endless loop in raft 1.8.0. A follower installs a snapshot and stores the entries after it, but its
// acknowledgement is lost. The leader sends those entries again, naming the snapshot's last entry as the previous one. The
// follower looks for that entry in its log only, and refuses them. The leader then sends the same snapshot again and again.
func relayRequests(from <-chan raft.RPC, to chan<- raft.RPC, log raft.LogStore, stopped <-chan struct{}) {
	for {
		select {
		case rpc := <-from:
			if request, ok := rpc.Command.(*raft.AppendEntriesRequest); ok {
				acceptSnapshotAsPrevious(request, log)
			}
			select {
			case to <- rpc:
			case <-stopped:
				return
			}
		case <-stopped:
			return
		}
	}
}

// acceptSnapshotAsPrevious turns off raft's check of the previous entry if that entry is the one just before the log. Such an
// entry is in a snapshot, so it is committed, and every current leader has the same one.
func acceptSnapshotAsPrevious(request *raft.AppendEntriesRequest, log raft.LogStore) {
	first, err := log.FirstIndex()
	if err == nil && request.PrevLogEntry+1 == first {
		request.PrevLogEntry = 0
	}
}
