package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/federation/fsm"

	"github.com/hashicorp/raft"
)

// fetchChunkBytes is how much of a snapshot must be transferred within transportTimeout.
const fetchChunkBytes = 1 << 20

// Fetch replaces state with the state of another node, and stores the fetched state in dir as the newest snapshot. conn
// is a connection to the other node, of the kind that Config.Forward opens; Fetch closes it. The cluster in dir must be
// closed.
//
// Use Fetch when this node's state is wrong, or so old that its log no longer holds the entries that follow it. Fetch
// leaves the Raft votes and the log unchanged, so this node loses nothing that it has acknowledged.
func Fetch(ctx context.Context, dir string, state *fsm.FSM, conn net.Conn, logger *slog.Logger) (err error) {
	defer func() { _ = conn.Close() }() // the transfer is over
	// Cancellation aborts pending I/O through a deadline in the past.
	stopWatchingContext := context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	defer stopWatchingContext()
	defer func() {
		if err != nil {
			err = fmt.Errorf("fetching the state of another node: %w", errors.Join(err, ctx.Err()))
		}
	}()
	release, err := durable.LockDir(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, release()) }()
	snaps, err := raft.NewFileSnapshotStoreWithLogger(dir, retainedSnapshots, newLogAdapter(logger).hclog())
	if err != nil {
		return fmt.Errorf("opening the snapshots in %s: %w", dir, err)
	}
	header, err := requestSnapshot(conn)
	if err != nil {
		return err
	}
	localSnapshots, err := snaps.List()
	if err != nil {
		return fmt.Errorf("listing the snapshots in %s: %w", dir, err)
	}
	if len(localSnapshots) > 0 && localSnapshots[0].Index > header.Index {
		return fmt.Errorf("its snapshot ends at entry %d, this node has one up to %d: the other is behind",
			header.Index,
			localSnapshots[0].Index)
	}
	_, trans := raft.NewInmemTransport("") // used only to encode addresses
	sink, err := snaps.Create(raft.SnapshotVersionMax, header.Index, header.Term, header.Configuration,
		header.ConfigurationIndex, trans)
	if err != nil {
		return fmt.Errorf("beginning a snapshot: %w", err)
	}
	if err := copyInChunks(ctx, sink, conn, conn, header.Size); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	if err := sink.Close(); err != nil {
		return err
	}
	_, content, err := snaps.Open(sink.ID()) // verifies raft's own checksum
	if err != nil {
		return err
	}
	// Keep preserves the current state file under another name, for diagnosis. Restore then replaces the state.
	if err := state.Keep(); err != nil {
		return errors.Join(err, content.Close())
	}
	return state.Restore(content)
}

// requestSnapshot requests a snapshot and reads the header that precedes its content.
func requestSnapshot(conn net.Conn) (*raft.SnapshotMeta, error) {
	if err := conn.SetDeadline(time.Now().Add(2 * forwardTimeout)); err != nil {
		return nil, err
	}
	if err := writeFrame(conn, byte(opSnapshot), nil); err != nil {
		return nil, err
	}
	code, reply, err := readFrame(conn)
	if err != nil {
		return nil, err
	}
	// "it" stands for the other node in the error message.
	if err := statusError("it", status(code), reply); err != nil {
		return nil, err
	}
	return decodeSnapshotHead(reply)
}

// sendSnapshot answers an opSnapshot request with a new snapshot of the current state.
func (c *Cluster) sendSnapshot(ctx context.Context, conn net.Conn) error {
	meta, content, err := c.freshSnapshot()
	if err != nil {
		s, reply := errorStatus(err)
		return writeFrame(conn, byte(s), reply)
	}
	defer func() { _ = content.Close() }() // read-only
	if err := writeFrame(conn, byte(statusOK), encodeSnapshotHead(meta)); err != nil {
		return err
	}
	return copyInChunks(ctx, conn, content, conn, meta.Size)
}

func (c *Cluster) freshSnapshot() (*raft.SnapshotMeta, io.ReadCloser, error) {
	if err := c.Snapshot(); err != nil {
		return nil, nil, err
	}
	list, err := c.storage.snaps.List()
	if err != nil || len(list) == 0 {
		return nil, nil, errors.Join(errors.New("there is no snapshot"), err)
	}
	return c.storage.snaps.Open(list[0].ID)
}

// copyInChunks copies n bytes from src to dst, and sets a new deadline on conn for each chunk. conn is whichever of src
// and dst is the network connection.
func copyInChunks(ctx context.Context, dst io.Writer, src io.Reader, conn net.Conn, n int64) error {
	for n > 0 {
		if err := conn.SetDeadline(time.Now().Add(transportTimeout)); err != nil {
			return err
		}
		if ctx.Err() != nil { // the new deadline may have overwritten the one set on cancellation
			return ctx.Err()
		}
		piece := min(n, fetchChunkBytes)
		if _, err := io.CopyN(dst, src, piece); err != nil {
			return noEOF(err)
		}
		n -= piece
	}
	return nil
}

func encodeSnapshotHead(m *raft.SnapshotMeta) []byte {
	var b []byte
	for _, n := range []uint64{m.Index, m.Term, m.ConfigurationIndex, uint64(m.Size)} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	// The empty argument of serversOf is the leader's ID. A snapshot's header marks no server as the leader.
	return append(b, encodeServers(serversOf(m.Configuration, ""))...)
}

func decodeSnapshotHead(b []byte) (*raft.SnapshotMeta, error) {
	reader := payloadReader{b: b}
	m := &raft.SnapshotMeta{
		Index:              reader.u64(),
		Term:               reader.u64(),
		ConfigurationIndex: reader.u64(),
		Size:               int64(reader.u64()),
	}
	list, err := decodeServers(reader.take(len(b) - reader.off))
	if err := errors.Join(reader.finish(), err); err != nil {
		return nil, err
	}
	if m.Size < 0 {
		return nil, fmt.Errorf("%w: a snapshot of %d bytes", errProtocol, uint64(m.Size))
	}
	for _, s := range list {
		// In a Raft server address, "@" separates the node name from the network address.
		if strings.Contains(s.Node, "@") {
			return nil, fmt.Errorf("%w: the node name %q contains @", errProtocol, s.Node)
		}
		member := raft.Server{
			Suffrage: raft.Nonvoter,
			ID:       raft.ServerID(s.Node),
			Address:  serverAddress(s.Node, s.Address),
		}
		if s.Voter {
			member.Suffrage = raft.Voter
		}
		m.Configuration.Servers = append(m.Configuration.Servers, member)
	}
	return m, nil
}
