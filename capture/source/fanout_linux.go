package source

import (
	"fmt"
	"slices"

	"golang.org/x/net/bpf"
	"golang.org/x/sys/unix"
)

// joinFanoutGroup makes the ring share its interface: a program of ours tells by a hash of addresses to which ring of the group a packet goes. fresh asks for a
// group nobody uses (which may be number 0); the group is returned.
func (r *ring) joinFanoutGroup(group int, unique bool) (int, error) {
	// Not PACKET_FANOUT_FLAG_DEFRAG: the kernel would discard overlapping and incomplete fragments, and count none of them.
	kind := unix.PACKET_FANOUT_CBPF
	if unique {
		kind |= unix.PACKET_FANOUT_FLAG_UNIQUEID
	}
	if err := unix.SetsockoptInt(r.fd, unix.SOL_PACKET, unix.PACKET_FANOUT, kind<<16|group); err != nil {
		return 0, fmt.Errorf("joining a fanout group: %w", err)
	}
	got, err := unix.GetsockoptInt(r.fd, unix.SOL_PACKET, unix.PACKET_FANOUT)
	if err != nil {
		return 0, fmt.Errorf("joining a fanout group: %w", err)
	}
	return got & 0xffff, nil
}

// loadFanoutProgram loads the program of the ring's group, in place of the one before.
func (r *ring) loadFanoutProgram(fragmented []tunnelKey) error {
	code, err := bpf.Assemble(fanoutProgram(netOffset, bpf.LoadExtension{Num: bpf.ExtProto}, fragmented...))
	if err != nil {
		return fmt.Errorf("assembling the fanout program: %w", err)
	}
	list := make([]unix.SockFilter, len(code))
	for i, c := range code {
		list[i] = unix.SockFilter{Code: c.Op, Jt: c.Jt, Jf: c.Jf, K: c.K}
	}
	prog := unix.SockFprog{Len: uint16(len(list)), Filter: &list[0]}
	if err := unix.SetsockoptSockFprog(r.fd, unix.SOL_PACKET, unix.PACKET_FANOUT_DATA, &prog); err != nil {
		return fmt.Errorf("loading the fanout program: %w", err)
	}
	return nil
}

// pinTunnel sends all of a tunnel that carries fragments to one ring from now on.
func (t *tap) pinTunnel(r *ring, key tunnelKey) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.fragmented) > tunnelsMax || slices.Contains(t.fragmented, key) {
		return nil
	}
	t.fragmented = append(t.fragmented, key)
	return r.loadFanoutProgram(t.fragmented)
}

// usesFanout tells whether the rings are in a fanout group.
func (t *tap) usesFanout() bool { return len(t.rings) > 1 || t.opts.FanoutGroup > 0 }

// netOffset is where the kernel finds the network header, whatever stands before it (SKF_NET_OFF in linux/filter.h).
const netOffset = 0xfff00000
