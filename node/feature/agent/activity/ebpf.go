package activity

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/cilium/ebpf"
	"github.com/cilium/ebpf/asm"
	"github.com/cilium/ebpf/link"
	"github.com/cilium/ebpf/ringbuf"
	"golang.org/x/sys/unix"
)

const ringBytes = 512 << 10 // about 380 records

// ebpfSource reads the records that two eBPF programs write to a ring buffer.
type ebpfSource struct {
	ring *ringbuf.Reader
	// lostCounterMap holds one counter, in which the eBPF programs count the records that did not fit in the ring
	// buffer. Run copies the counter to lost.
	lostCounterMap *ebpf.Map
	lost           atomic.Uint64
	closers        []io.Closer
}

func openEBPF() (Source, error) {
	source := &ebpfSource{}
	restoreLimit := raiseLockedMemoryLimit()
	defer restoreLimit()
	err := source.load()
	if err == nil {
		return source, nil
	}
	source.close()
	if errors.Is(err, unix.EINVAL) || errors.Is(err, unix.ENOSYS) || errors.Is(err, ebpf.ErrNotSupported) {
		return nil, fmt.Errorf("eBPF needs Linux 5.8 or later with BTF, and other kernels need --hear audit: %w", err)
	}
	return nil, fmt.Errorf("load eBPF programs: %w", err)
}

// raiseLockedMemoryLimit raises RLIMIT_MEMLOCK as far as allowed. Before Linux 5.11, all maps and programs of a user
// count against it, also for root, and its usual 64 KiB do not hold the ring buffer. Errors are ignored, because newer
// kernels do not need it, and older ones then refuse the maps.
func raiseLockedMemoryLimit() (restore func()) {
	var previous unix.Rlimit
	if unix.Getrlimit(unix.RLIMIT_MEMLOCK, &previous) != nil {
		return func() {}
	}
	if unix.Setrlimit(unix.RLIMIT_MEMLOCK, &unix.Rlimit{Cur: unix.RLIM_INFINITY, Max: unix.RLIM_INFINITY}) != nil {
		_ = unix.Setrlimit(unix.RLIMIT_MEMLOCK, &unix.Rlimit{Cur: previous.Max, Max: previous.Max})
	}
	return func() { _ = unix.Setrlimit(unix.RLIMIT_MEMLOCK, &previous) }
}

func (s *ebpfSource) load() error {
	ring, err := ebpf.NewMap(&ebpf.MapSpec{Type: ebpf.RingBuf, MaxEntries: ringBytes})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, ring)
	s.lostCounterMap, err = ebpf.NewMap(&ebpf.MapSpec{Type: ebpf.Array, KeySize: 4, ValueSize: 8, MaxEntries: 1})
	if err != nil {
		return err
	}
	s.closers = append(s.closers, s.lostCounterMap)
	a, err := newAssembler(ring.FD(), s.lostCounterMap.FD())
	if err != nil {
		return err
	}
	programs := map[string]asm.Instructions{"sched_process_exec": a.exec(), "inet_sock_set_state": a.connect()}
	// The assembler records any error from generating the programs in a.err.
	if a.err != nil {
		return a.err
	}
	for tracepoint, code := range programs {
		program, err := newProgram(code)
		if err != nil {
			return err
		}
		s.closers = append(s.closers, program)
		attached, err := link.AttachRawTracepoint(link.RawTracepointOptions{Name: tracepoint, Program: program})
		if err != nil {
			return err
		}
		s.closers = append(s.closers, attached)
	}
	s.ring, err = ringbuf.NewReader(ring)
	if err == nil {
		s.closers = append(s.closers, s.ring)
	}
	return err
}

func newProgram(code asm.Instructions) (*ebpf.Program, error) {
	// The kernel lets only programs with a GPL-compatible licence read its memory.
	return ebpf.NewProgram(&ebpf.ProgramSpec{
		Name:         "fengsui",
		Type:         ebpf.RawTracepoint,
		Instructions: code,
		License:      "Dual BSD/GPL",
	})
}

func (s *ebpfSource) close() {
	for _, c := range slices.Backward(s.closers) {
		_ = c.Close() // the kernel frees them at process exit anyway
	}
}

func (*ebpfSource) Name() string   { return EBPF }
func (s *ebpfSource) Lost() uint64 { return s.lost.Load() }

func (s *ebpfSource) Run(ctx context.Context, handle func(Activity)) error {
	defer s.close()
	defer context.AfterFunc(ctx, func() { _ = s.ring.Close() })()
	var r ringbuf.Record
	for {
		// The deadline interrupts reading about once a second, to refresh the count of lost records.
		s.ring.SetDeadline(time.Now().Add(time.Second))
		err := s.ring.ReadInto(&r)
		for err == nil {
			handle(decode(r.RawSample))
			err = s.ring.ReadInto(&r)
		}
		if ctx.Err() != nil {
			return nil
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return fmt.Errorf("read from the eBPF programs: %w", err)
		}
		const counterIndex uint32 = 0
		var count uint64
		if err := s.lostCounterMap.Lookup(counterIndex, &count); err == nil {
			s.lost.Store(count)
		}
	}
}

// decode parses a ring buffer record, which describes either a connection or a process start. The record's size tells
// which. The constants offsetPID, offsetUID and so on are the byte offsets of its fields.
func decode(record []byte) Activity {
	uint32At := func(at int) uint32 { return binary.NativeEndian.Uint32(record[at:]) }
	a := Activity{
		PID:  uint32At(offsetPID),
		UID:  uint32At(offsetUID),
		Name: unix.ByteSliceToString(record[offsetName:][:nameBytes]),
	}
	if len(record) == connectBytes {
		to := netip.AddrFrom4([4]byte(record[offsetIPv4:]))
		if binary.NativeEndian.Uint16(record[offsetFamily:]) == unix.AF_INET6 {
			to = netip.AddrFrom16([16]byte(record[offsetIPv6:])).Unmap()
		}
		a.To = netip.AddrPortFrom(to, binary.BigEndian.Uint16(record[offsetPort:]))
		return a
	}
	a.Parent = uint32At(offsetParentPID)
	a.ParentName = unix.ByteSliceToString(record[offsetParentName:][:nameBytes])
	a.Executable = unix.ByteSliceToString(record[offsetFile:offsetArguments])
	// The arguments are separated by NUL bytes, and the field at offsetArgumentsLen holds their total length.
	arguments := string(record[offsetArguments:][:uint32At(offsetArgumentsLen)])
	a.Args = strings.Split(strings.TrimSuffix(arguments, "\x00"), "\x00")
	a.Command = strings.TrimSpace(strings.Join(a.Args, " "))
	return a
}
