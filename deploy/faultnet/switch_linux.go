package faultnet

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// Switch connects machines that are network namespaces. Each has one interface, whose other end is in this process, and
// each pair is connected through a [Relay], which can delay, drop, reorder and duplicate their packets. The machines
// need no configuration for the switch and cannot bypass it. It needs root, or a user namespace (unshare -r).
type Switch struct {
	ports []atomic.Pointer[os.File]
	lines map[[2]int]*Relay
	seed  uint64
	wg    sync.WaitGroup
}

// NewSwitch returns a switch for the given number of machines, at most 254. seed seeds the random faults.
func NewSwitch(machines int, seed uint64) *Switch {
	s := &Switch{ports: make([]atomic.Pointer[os.File], machines), lines: map[[2]int]*Relay{}, seed: seed}
	for b := range machines {
		for a := range b {
			r := newRelay(seed)
			s.lines[[2]int{a, b}] = r
			s.wg.Go(r.queue.run)
		}
	}
	return s
}

// Line returns the relay between two machines, or nil if there is no such pair.
func (s *Switch) Line(a, b int) *Relay { return s.lines[[2]int{min(a, b), max(a, b)}] }

// Lines yields every relay.
func (s *Switch) Lines(yield func(*Relay) bool) {
	for _, r := range s.lines {
		if !yield(r) {
			return
		}
	}
}

// Plug moves the calling thread, and all processes that it starts afterwards, into the machine's network namespace, and
// returns its address. The caller must lock its goroutine to the thread and never unlock it.
func (s *Switch) Plug(machine int) (string, error) {
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		return "", fmt.Errorf("make a network namespace (as root, or under unshare -r): %w", err)
	}
	const device, name = "/dev/net/tun", "lab"
	fd, err := unix.Open(device, unix.O_RDWR|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	if err != nil {
		return "", fmt.Errorf("open %s: %w", device, err)
	}
	request, err := unix.NewIfreq(name)
	if err == nil {
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		err = unix.IoctlIfreq(fd, unix.TUNSETIFF, request)
	}
	if err != nil {
		return "", errors.Join(fmt.Errorf("make an interface: %w", err), unix.Close(fd))
	}
	s.ports[machine].Store(os.NewFile(uintptr(fd), device))
	s.wg.Go(func() { s.serve(machine) })
	addr := fmt.Sprintf("192.0.2.%d", machine+1)
	ip := exec.Command("ip", "-batch", "-")
	ip.Stdin = strings.NewReader("link set lo up\naddress add " + addr + "/24 dev " + name + "\nlink set " + name +
		" up\n")
	if out, err := ip.CombinedOutput(); err != nil {
		return "", fmt.Errorf("give the interface its address: %w: %s", err, out)
	}
	return addr, nil
}

// serve forwards a machine's packets until its port is closed.
func (s *Switch) serve(from int) {
	const headerBytes = 20 // IPv4 header, which ends with the destination address
	// The shaper draws the random faults for the packets that this machine sends.
	shaper := newShaper(s.seed, uint64(from))
	buf := make([]byte, packetBytesMax)
	for {
		n, err := s.ports[from].Load().Read(buf)
		if err != nil {
			return
		}
		// Machine n has the address 192.0.2.(n+1). Only IPv4 packets are forwarded.
		to := int(buf[headerBytes-1]) - 1
		isIPv4 := n >= headerBytes && buf[0]>>4 == 4
		if line := s.Line(from, to); line != nil && isIPv4 {
			line.forward(buf[:n], shaper, func(b []byte) error {
				_, err := s.ports[to].Load().Write(b)
				return err
			})
		}
	}
}

// Close removes the interfaces of all machines.
func (s *Switch) Close() error {
	var errs []error
	for i := range s.ports {
		if port := s.ports[i].Load(); port != nil {
			errs = append(errs, port.Close())
		}
	}
	for r := range s.Lines {
		errs = append(errs, r.Close())
	}
	s.wg.Wait()
	return errors.Join(errs...)
}
