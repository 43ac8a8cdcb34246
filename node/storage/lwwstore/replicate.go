package lwwstore

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/klauspost/compress/s2"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// A store numbers its changes. In a replication session, the sender first sends the ID of its database file, which the
// receiver answers with any number, and then the opening page. The receiver replies with the number of the last change
// that it has from that file. Pages of changes follow, each with its proofs. Once a page is on disk, the receiver
// acknowledges it with the number of its last change (pageHeader.Last). All numbers are big-endian.
type (
	pageHeader struct {
		Last    uint64
		Entries uint16
	}
	entryHeader struct {
		At               int64 // time of the write, in Unix nanoseconds
		ReplicateUp      bool
		KeyLen, ValueLen uint32 // lengths of the item key and the compressed value that follow
	}
)

const (
	maxItemKeyBytes  = KeyMax + 128 // allows for the collection and the origin in front of the key
	peerPollInterval = 5 * time.Second
)

// Dial opens a stream to a peer's Serve.
type Dial func(context.Context) (net.Conn, error)

// Run replicates changes to the other nodes of the site and removes expired items, until ctx ends. It is idle until the
// store has a file.
func (s *Store) Run(
	ctx context.Context,
	siteNodes func() []string,
	dial func(ctx context.Context, node string) (net.Conn, error),
) error {
	if !s.waitForFile(ctx) {
		return nil
	}
	ctx, pushers := task.WithContext(ctx)
	defer pushers.Close()
	stopByNode := map[string]context.CancelFunc{}
	sweep := time.Tick(sweepInterval)
	for {
		nodes := siteNodes()
		for node, stop := range stopByNode {
			if !slices.Contains(nodes, node) {
				stop()
				delete(stopByNode, node)
			}
		}
		for _, node := range nodes {
			if stopByNode[node] == nil {
				ctx, stop := context.WithCancel(ctx)
				stopByNode[node] = stop
				pushers.Go(func() {
					const upward = false // the peer is a node of this site
					dialNode := func(ctx context.Context) (net.Conn, error) { return dial(ctx, node) }
					s.replicateTo(ctx, dialNode, upward)
				})
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(peerPollInterval):
		case <-sweep:
			if err := s.sweep(); err != nil {
				s.cfg.Logger.Error("old items could not be purged", "error", err)
			}
		}
	}
}

// Uplink replicates the collections with ReplicateUp to the parent, until ctx ends.
func (s *Store) Uplink(ctx context.Context, dial Dial) error {
	if s.waitForFile(ctx) {
		const upward = true
		s.replicateTo(ctx, dial, upward)
	}
	return nil
}

// replicateTo pushes changes to one peer, and reconnects after a failure, until ctx ends. upward means that the peer is
// the parent site.
func (s *Store) replicateTo(ctx context.Context, dial Dial, upward bool) {
	// wire.Keep runs one session after another, with backoff between them. It resets the backoff if the session
	// function returns true, or if the session ran for a long time. This function always returns false, so only the
	// second rule applies.
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		conn, err := dial(ctx)
		if err != nil {
			return false, err
		}
		return false, s.push(ctx, conn, upward)
	}, func(err error) { s.cfg.Logger.Debug("replication to a peer failed", "upward", upward, "error", err) })
}

// push runs the sending side of one replication session.
func (s *Store) push(ctx context.Context, conn net.Conn, upward bool) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var ackReader task.Group
	defer ackReader.Wait()
	defer cancel(nil)
	defer wire.Bind(ctx, conn)()
	// acks delivers the numbers that the peer sends. When the connection fails, ctx is cancelled and acks is closed, so
	// a receive from it never blocks forever.
	acks := make(chan uint64)
	ackReader.Go(func() { // read even while idle, because a reconnecting peer may have lost its disk
		defer close(acks)
		for {
			var n uint64
			if err := binary.Read(conn, binary.BigEndian, &n); err != nil {
				cancel(err)
				return
			}
			select {
			case acks <- n:
			case <-ctx.Done():
				return
			}
		}
	})
	if _, err := conn.Write(s.file.Load().id[:]); err != nil {
		return err
	}
	<-acks // the peer's first reply is only a greeting
	if _, err := conn.Write(encodePage(nil, openingPage)); err != nil {
		return err
	}
	// This is the number of the last change that the peer has from this file.
	sentUpTo := <-acks
	for ctx.Err() == nil {
		// This channel is closed at the next change. Load it before reading the changes, so that no change is missed.
		changed := *s.changed.Load()
		entries, last, err := s.changesSince(sentUpTo, upward)
		switch {
		case err != nil:
			return err
		case len(entries) > 0:
			var chains [][]byte
			if upward { // nodes of this site have its keys and need no signatures from it
				chains, err = s.sign(ctx, entries)
				if err != nil {
					return err
				}
			}
			page := appendProofs(encodePage(entries, last), chains, entries)
			if _, err := conn.Write(page); err != nil {
				return err
			}
			<-acks // wait until the peer has stored the page
		case last == sentUpTo:
			// There are no new changes, so wait for one.
			select {
			case <-ctx.Done():
			case <-changed:
			}
		default:
			// There were changes, but none of them is for this peer. Only the position advances.
		}
		sentUpTo = last
	}
	return context.Cause(ctx)
}

// Serve receives the changes that a node of this site or of a child pushes.
func (s *Store) Serve(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	defer wire.Bind(ctx, conn)()
	in := bufio.NewReader(conn)
	// The cursor records the number of the last change that was received from the peer's database file. It is stored
	// under the name cursor.peer, so a different name would start again from the first change.
	cursor := peerCursor{peer: peer.Site.String() + "/" + peer.Node + " signed", isChildSite: peer.Site != s.cfg.Site}
	_, err := io.ReadFull(in, cursor.fileID[:])
	if err == nil {
		err = readOpeningPage(conn, in)
	}
	if err == nil {
		err = s.loadCursor(&cursor)
	}
	for err == nil {
		// Send the position: first the one to resume from, and afterwards as the acknowledgement of each page.
		if _, err = conn.Write(encodeUint64(cursor.changeNumber)); err != nil {
			break
		}
		var entries []entry
		var chains [][]byte
		entries, cursor.changeNumber, err = readPage(in)
		if err == nil {
			chains, err = readProofs(in, entries)
		}
		entries = slices.DeleteFunc(entries, func(e entry) bool { return !s.acceptsFrom(peer.Site, e) })
		// Only entries from a child site have their signatures checked.
		if err == nil && cursor.isChildSite {
			entries, err = s.verify(ctx, peer.Site, chains, entries)
		}
		if err == nil {
			err = s.write(entries, &cursor)
		}
	}
	// Either side closing the stream is a normal end.
	if wire.Ended(err) {
		return nil
	}
	return err
}

// readOpeningPage greets the sender, and reads the page with which it opens the session.
func readOpeningPage(w io.Writer, r io.Reader) error {
	if _, err := w.Write(encodeUint64(0)); err != nil {
		return err
	}
	entries, number, err := readPage(r)
	if err == nil && (len(entries) > 0 || number != openingPage) {
		return errors.New("the peer sends observations without their signatures")
	}
	return err
}

// acceptsFrom reports whether a site may send an entry. A node of this site may send any entry whose origin, the site
// that wrote it, is a valid site code. A child may send only entries that originate in its current subtree, in
// collections that replicate upward.
func (s *Store) acceptsFrom(from identity.Site, e entry) bool {
	_, err := identity.ParseSite(string(e.origin))
	if err == nil {
		if from == s.cfg.Site {
			return true
		}
		inChildSubtree := e.origin != s.cfg.Site && s.cfg.Tree.Carries(from, e.origin)
		if inChildSubtree && s.optionsOf(e.collection).ReplicateUp {
			return true
		}
	}
	s.refuse(e.itemKey, "is not for "+from.String()+" to bring")
	return false
}

func encodePage(list []entry, last uint64) []byte {
	// binary.Append cannot fail for fixed-size types.
	b, _ := binary.Append(nil, binary.BigEndian, pageHeader{Last: last, Entries: uint16(len(list))})
	for _, e := range list {
		k := e.bytes()
		b, _ = binary.Append(b, binary.BigEndian, entryHeader{
			At:          e.at,
			ReplicateUp: e.replicateUp,
			KeyLen:      uint32(len(k)),
			ValueLen:    uint32(len(e.compressed)),
		})
		b = append(append(b, k...), e.compressed...)
	}
	return b
}

var errOversize = errors.New("larger than any store sends")

func readPage(r io.Reader) (list []entry, last uint64, err error) {
	var page pageHeader
	if err := binary.Read(r, binary.BigEndian, &page); err != nil {
		return nil, 0, err
	}
	encodedBytes, decodedBytes := 0, 0
	for len(list) < int(page.Entries) {
		var h entryHeader
		if err := binary.Read(r, binary.BigEndian, &h); err != nil {
			return nil, 0, err
		}
		// Reject an entry that follows a full page, or whose key or value is too long.
		pageFull := len(list) == pageRows || encodedBytes > pageBytes || decodedBytes > ValueMax
		entryTooLong := h.KeyLen > maxItemKeyBytes || int(h.ValueLen) > s2.MaxEncodedLen(ValueMax)
		if pageFull || entryTooLong {
			return nil, 0, fmt.Errorf("entry %d of a page: %w", len(list)+1, errOversize)
		}
		b := make([]byte, h.KeyLen+h.ValueLen)
		if _, err := io.ReadFull(r, b); err != nil {
			return nil, 0, err
		}
		e := entry{itemKey: parseItemKey(b[:h.KeyLen]), at: h.At, replicateUp: h.ReplicateUp, compressed: b[h.KeyLen:]}
		decodedLen, err := s2.DecodedLen(e.compressed)
		if !e.isTombstone() && (err != nil || decodedLen > ValueMax) {
			return nil, 0, fmt.Errorf("entry %d of a page, unpacked: %w", len(list)+1, errOversize)
		}
		list = append(list, e)
		encodedBytes = encodedBytes + len(b)
		decodedBytes = decodedBytes + decodedLen
	}
	return list, page.Last, nil
}
