package enforce

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/node/config"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

const (
	rangesPerMessage = 400             // a netlink attribute holds 64 KiB, and an IPv6 range takes under 100 bytes
	socketBytes      = 8 << 20         // socket buffer size; a whole table must fit into one send
	requestTimeout   = 2 * time.Minute // so that a lost reply cannot block the Enforcer forever
	recentSuffix     = "_recent"
)

// netfilter implements kernel over netlink. The socket stays in the namespace in which it was opened, whichever thread
// uses it.
type netfilter struct {
	table  *nftables.Table
	conn   *nftables.Conn
	socket *netlink.Conn // the socket underlying conn

	monitor *monitor
}

// openTable connects to nftables, to manage one table. With config.NamespacePrivate it does so in a new, empty network
// namespace, where the rules affect no real traffic.
func openTable(namespace, table string) (kernel, error) {
	k := &netfilter{table: inetTable(table)}
	open := k.open
	if namespace == config.NamespacePrivate {
		open = func() error { return inNewNamespace(k.open) }
	}
	if err := open(); err != nil {
		return nil, errors.Join(err, k.close())
	}
	return &withBridges{netfilter: k, bridge: &netfilter{bridgeTable(table), k.conn, k.socket, k.monitor}}, nil
}

func (n *netfilter) open() error {
	conn, err := nftables.New(nftables.AsLasting(), nftables.WithSockOptions(func(c *netlink.Conn) error {
		n.socket = c
		// Errors are ignored. Smaller buffers suffice for short lists, and long lists then fail with a reported error.
		_ = c.SetWriteBuffer(socketBytes)
		_ = c.SetReadBuffer(socketBytes)
		return nil
	}))
	if err != nil {
		return translateError(err)
	}
	n.conn = conn
	// Listing tables needs the same privilege as changing them, so this detects early whether lists can be enforced.
	if _, err := findTable(conn, n.table); err != nil && !errors.Is(err, errNoTable) {
		return translateError(err)
	}
	n.monitor, err = openMonitor(n.table.Name, n.generation)
	return translateError(err)
}

func (n *netfilter) takeTouched() bool { return n.monitor.takeTouched() }

// translateError converts the kernel's errors for missing privileges or missing support to a Refusal.
func translateError(err error) error {
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.EACCES) {
		return &Refusal{ErrCapability, "nftables takes CAP_NET_ADMIN, which the process lacks"}
	}
	// A failed transaction has an error for each of its messages, so only the cause is quoted.
	for _, cause := range []unix.Errno{unix.EPROTONOSUPPORT, unix.EAFNOSUPPORT, unix.EOPNOTSUPP, unix.EINVAL} {
		if errors.Is(err, cause) {
			return &Refusal{ErrUnsupported, "this kernel has no nf_tables (" + cause.Error() + ")"}
		}
	}
	return err
}

// resetSocket discards unread replies and sets the deadline for a request. After some errors the library leaves replies
// unread, which would be mistaken for replies to the next request.
func (n *netfilter) resetSocket() error {
	raw, err := n.socket.SyscallConn()
	if err != nil {
		return err
	}
	err = raw.Control(func(fd uintptr) {
		// Each read discards one whole message. Stop when the socket is empty, which is reported as an error. ENOBUFS
		// only means that the buffer overflowed earlier, so more messages may follow.
		var discard [1]byte
		for {
			_, _, err := unix.Recvfrom(int(fd), discard[:], unix.MSG_DONTWAIT)
			if err != nil && !errors.Is(err, unix.ENOBUFS) {
				return
			}
		}
	})
	return errors.Join(err, n.socket.SetDeadline(time.Now().Add(requestTimeout)))
}

// generation returns the kernel's nftables generation, a number that changes with every transaction on any table.
func (n *netfilter) generation() (uint32, error) {
	if err := n.resetSocket(); err != nil {
		return 0, err
	}
	header := []byte{unix.NFPROTO_UNSPEC, unix.NFNETLINK_V0, 0, 0}
	replies, err := n.socket.Execute(netlink.Message{
		Header: netlink.Header{Type: unix.NFNL_SUBSYS_NFTABLES<<8 | unix.NFT_MSG_GETGEN, Flags: netlink.Request},
		Data:   header,
	})
	if err != nil {
		return 0, err
	}
	if len(replies) == 0 || len(replies[0].Data) < len(header) {
		return 0, unix.EBADMSG
	}
	attributes, err := netlink.NewAttributeDecoder(replies[0].Data[len(header):])
	if err != nil {
		return 0, err
	}
	attributes.ByteOrder = binary.BigEndian
	for attributes.Next() {
		if attributes.Type() == unix.NFTA_GEN_ID {
			return attributes.Uint32(), attributes.Err()
		}
	}
	return 0, unix.EBADMSG
}

func (n *netfilter) close() error {
	if n.conn == nil {
		return nil
	}
	if n.monitor == nil {
		return n.conn.CloseLasting()
	}
	return errors.Join(n.monitor.socket.Close(), n.conn.CloseLasting())
}

func (n *netfilter) remove() error {
	if err := n.resetSocket(); err != nil {
		return err
	}
	n.monitor.stop()
	return deleteTable(n.conn, n.table)
}

// tableSets returns the sets of a layout in this connection's table.
func (n *netfilter) tableSets(l layout) []*nftables.Set {
	sets := l.sets()
	for _, set := range sets {
		set.Table = n.table
	}
	return sets
}

// sets returns the nftables sets of blocked ranges, in pairs for IPv4 and IPv6. The second pair has the newest ranges.
func (l layout) sets() (sets []*nftables.Set) {
	newSet := func(name string, keyType nftables.SetDatatype) *nftables.Set {
		return &nftables.Set{
			Table: inetTable(TableName), Name: name, KeyType: keyType,
			Interval: true, HasTimeout: l.timeouts, Comment: "blocked by policy",
		}
	}
	for _, suffix := range []string{"", recentSuffix} {
		sets = append(sets, newSet("v4"+suffix, nftables.TypeIPAddr), newSet("v6"+suffix, nftables.TypeIP6Addr))
	}
	return sets
}

func isRecentSet(s *nftables.Set) bool { return strings.HasSuffix(s.Name, recentSuffix) }

// replace makes the table block exactly the given ranges, in one transaction. If recreate is set, the table is missing
// or was altered, and is created anew. Otherwise only the contents of its sets are replaced.
func (n *netfilter) replace(ranges []addrRange, l layout, recreate bool) error {
	if err := n.resetSocket(); err != nil {
		return err
	}
	sets := n.tableSets(l)
	if recreate {
		if err := n.queueTable(sets, l); err != nil {
			return err
		}
	}
	for _, s := range sets {
		if !recreate {
			n.conn.FlushSet(s)
		}
		if isRecentSet(s) {
			continue
		}
		if err := queueRanges(n.conn.SetAddElements, s, ranges); err != nil {
			return fmt.Errorf("fill set %s: %w", s.Name, err)
		}
	}
	if recreate {
		return n.monitor.commit(func() error { return flushNewTable(n.conn) })
	}
	return translateError(n.monitor.commit(n.conn.Flush))
}

func (n *netfilter) update(u setUpdate, l layout) error {
	if err := n.resetSocket(); err != nil {
		return err
	}
	if err := n.queueUpdate(u, l); err != nil {
		return err
	}
	return translateError(n.monitor.commit(n.conn.Flush))
}

func (n *netfilter) queueUpdate(u setUpdate, l layout) (err error) {
	removed := slices.Clone(u.removed)
	for i := range removed {
		removed[i].timeout = forever // an element is deleted by its key alone
	}
	for _, s := range n.tableSets(l) {
		if isRecentSet(s) {
			n.conn.FlushSet(s)
			err = queueRanges(n.conn.SetAddElements, s, u.recent)
		} else {
			err = errors.Join(queueRanges(n.conn.SetDeleteElements, s, removed), queueRanges(n.conn.SetAddElements, s, u.added))
		}
		if err != nil {
			return fmt.Errorf("fill set %s: %w", s.Name, err)
		}
	}
	return nil
}

// flushNewTable sends the queued creation of a table. The kernel reports an unknown kind of chain or expression as a
// missing file, which alone would tell the reader nothing.
func flushNewTable(conn *nftables.Conn) error {
	err := translateError(conn.Flush())
	if errors.Is(err, unix.ENOENT) {
		return fmt.Errorf("%w: the kernel may lack a module of nftables, such as nft_counter", unix.ENOENT)
	}
	return err
}

// queueTable queues the creation of the table, replacing any existing one.
func (n *netfilter) queueTable(sets []*nftables.Set, l layout) error {
	if err := queueDeleteTable(n.conn, n.table); err != nil {
		return err
	}
	t := n.conn.AddTable(n.table)
	for _, s := range sets {
		if err := n.conn.AddSet(s, nil); err != nil {
			return fmt.Errorf("build set %s: %w", s.Name, err)
		}
	}
	if t.Family == nftables.TableFamilyBridge {
		queueChains(n.conn, t, listBridgeChains(sets))
	} else {
		queueChains(n.conn, t, l.chains(sets))
	}
	return nil
}

// queueRanges queues the ranges of the set's address family. An interval is a start element, and an end element one
// past its last address. A range up to the highest address has no end element.
func queueRanges(queue func(*nftables.Set, []nftables.SetElement) error, s *nftables.Set, ranges []addrRange) error {
	bitLen := int(s.KeyType.Bytes) * 8
	var batch []nftables.SetElement
	flushBatch := func() error {
		if len(batch) == 0 {
			return nil
		}
		err := queue(s, batch)
		batch = nil
		return err
	}
	for _, r := range ranges {
		if r.from.BitLen() != bitLen {
			continue
		}
		start := nftables.SetElement{Key: r.from.AsSlice()}
		if r.timeout != forever {
			start.Timeout = r.timeout
		}
		batch = append(batch, start)
		if end := r.to.Next(); end.IsValid() {
			batch = append(batch, nftables.SetElement{Key: end.AsSlice(), IntervalEnd: true})
		}
		if len(batch) >= 2*rangesPerMessage {
			if err := flushBatch(); err != nil {
				return err
			}
		}
	}
	return flushBatch()
}

// These are the offsets and sizes of the addresses in the network header, which nft calls "ip saddr" and so on.
const (
	offsetSaddr4, offsetDaddr4, sizeAddr4 = 12, 16, 4
	offsetSaddr6, offsetDaddr6, sizeAddr6 = 8, 24, 16
)

// chains returns the chains of the table. They drop the packets of blocked addresses, except those of the mesh socket,
// the UDP socket over which this node communicates with other nodes.
//
// The exemption matches the local address and port. Matching the remote port would be unsafe, because a blocked host
// can choose its own port. Forwarded packets never belong to the node, and are never exempt.
func (l layout) chains(sets []*nftables.Set) []chain {
	var dropFrom, dropTo [][]expr.Any
	for pair := range slices.Chunk(sets, 2) {
		v4, v6 := pair[0], pair[1]
		dropFrom = append(dropFrom,
			dropRule(v4, unix.NFPROTO_IPV4, offsetSaddr4, sizeAddr4), dropRule(v6, unix.NFPROTO_IPV6, offsetSaddr6, sizeAddr6))
		dropTo = append(dropTo,
			dropRule(v4, unix.NFPROTO_IPV4, offsetDaddr4, sizeAddr4), dropRule(v6, unix.NFPROTO_IPV6, offsetDaddr6, sizeAddr6))
	}
	return []chain{
		newChain("input", nftables.ChainHookInput, slices.Concat(l.acceptMesh(destination), dropFrom, dropTo)),
		newChain("forward", nftables.ChainHookForward, slices.Concat(dropFrom, dropTo)),
		newChain("output", nftables.ChainHookOutput, slices.Concat(l.acceptMesh(source), dropTo)),
	}
}

// fingerprint returns a hash of the layout's chains. An unaltered table has the same hash when it is read back.
func (l layout) fingerprint() string { return fingerprint(l.chains(l.sets())) }

// acceptMesh returns the rules that accept the packets of the mesh socket (l.mesh), or nil if there is no such socket.
// localSide indicates whether the socket is the source or the destination of the packets.
func (l layout) acceptMesh(localSide side) [][]expr.Any {
	if l.mesh.Port() == 0 {
		return nil
	}
	var address []expr.Any
	addr := l.mesh.Addr().Unmap().WithZone("")
	switch {
	case !addr.IsUnspecified(): // another program may have the same port on another address
		address = localSide.matchPrefix(netip.PrefixFrom(addr, addr.BitLen()))
	case addr.Is4(): // 0.0.0.0 accepts only IPv4; [::] accepts both families and needs no match
		address = metaIs(expr.MetaKeyNFPROTO, unix.NFPROTO_IPV4)
	}
	rule := slices.Concat(address, metaIs(expr.MetaKeyL4PROTO, unix.IPPROTO_UDP), localSide.matchPort(l.mesh.Port()))
	accept := &expr.Verdict{Kind: expr.VerdictAccept}
	rules := [][]expr.Any{append(rule, accept)}
	if l.meshTCP {
		tcp := metaIs(expr.MetaKeyL4PROTO, unix.IPPROTO_TCP)
		rules = append(rules, slices.Concat(address, tcp, localSide.matchPort(l.mesh.Port()), []expr.Any{accept}))
	}
	// unlike ARP, neighbour discovery passes through these chains, and peers on the link are unreachable without it
	if addr.Is6() {
		rules = append(rules, append(icmpv6Types(neighbourSolicitation, neighbourAdvertisement), accept))
	}
	return rules
}

// dropRule returns the rule "meta nfproto FAMILY, ADDRESS @set counter drop".
func dropRule(s *nftables.Set, family byte, offset, size uint32) []expr.Any {
	return []expr.Any{
		&expr.Meta{Key: expr.MetaKeyNFPROTO, Register: 1},
		&expr.Cmp{Op: expr.CmpOpEq, Register: 1, Data: []byte{family}},
		&expr.Payload{DestRegister: 1, Base: expr.PayloadBaseNetworkHeader, Offset: offset, Len: size},
		&expr.Lookup{SourceRegister: 1, SetName: s.Name, SetID: s.ID},
		&expr.Counter{},
		&expr.Verdict{Kind: expr.VerdictDrop},
	}
}

func (n *netfilter) readRules() (tableState, error) {
	if err := n.resetSocket(); err != nil {
		return tableState{}, err
	}
	return readChains(n.conn, n.table)
}

// read asks the kernel for the table's addresses, rules and counters.
func (n *netfilter) read() (tableState, error) {
	out, err := n.readRules()
	if err != nil || out.fingerprint == "" {
		return out, err // an empty fingerprint means that the chains were altered, so the sets may be missing
	}
	// The names of the sets are the same in every layout.
	for _, s := range n.tableSets(layout{}) {
		name := s.Name
		elements, err := n.conn.GetSetElements(s)
		if err != nil {
			return out, fmt.Errorf("read set %s: %w", name, err)
		}
		ranges, err := rangesFromElements(elements)
		if err != nil {
			return out, fmt.Errorf("read set %s: %w", name, err)
		}
		out.ranges = append(out.ranges, ranges...)
	}
	slices.SortFunc(out.ranges, compareStarts)
	return out, nil
}

// rangesFromElements converts a set's start and end elements, in any order, to ascending ranges, each with its
// remaining time. A start element that has timed out is skipped. The end element of such a range stays in the set for a
// while, without its start, and is ignored too.
func rangesFromElements(elements []nftables.SetElement) ([]addrRange, error) {
	ranges := make([]addrRange, 0, len(elements)/2)
	ends := make([]netip.Addr, 0, len(elements)/2)
	for _, e := range elements {
		a, ok := netip.AddrFromSlice(e.Key)
		switch {
		case !ok:
			return nil, fmt.Errorf("element of %d bytes", len(e.Key))
		case e.IntervalEnd:
			ends = append(ends, a)
		case e.Timeout == 0:
			ranges = append(ranges, addrRange{a, highestAddr(a), forever})
		case e.Expires > 0:
			ranges = append(ranges, addrRange{a, highestAddr(a), e.Expires})
		}
	}
	slices.SortFunc(ranges, func(a, b addrRange) int { return a.from.Compare(b.from) })
	slices.SortFunc(ends, netip.Addr.Compare)
	// Each range ends before the first end element above its start. Without one, it extends to the highest address.
	for i := range ranges {
		r := &ranges[i]
		for len(ends) > 0 && !r.from.Less(ends[0]) {
			ends = ends[1:]
		}
		if len(ends) > 0 {
			r.to = ends[0].Prev()
		}
		if i+1 < len(ranges) && !r.to.Less(ranges[i+1].from) {
			return nil, fmt.Errorf("interval from %s has no end", r.from)
		}
	}
	return ranges, nil
}

func highestAddr(a netip.Addr) netip.Addr { return lastAddr(netip.PrefixFrom(a, 0)) }
