package enforce

import (
	"encoding/binary"
	"errors"
	"syscall"

	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

const (
	notificationBytes = 64 << 10 // the kernel packs notifications into datagrams of at most 8 KiB
	nfgenHeaderBytes  = 4
	// firstAttribute holds the table's name in the notification of any object, and the number in that of a generation.
	firstAttribute = 1
)

// monitor finds out whether another program has changed one of our tables. It reads the kernel's notifications, which
// name the table, so a change to another table costs next to nothing.
type monitor struct {
	table  string
	socket *netlink.Conn
	// readGeneration returns the number of the kernel's last transaction on any table.
	readGeneration func() (uint32, error)

	isListening bool
	generation  uint32 // of the last transaction that is accounted for
	isTouched   bool
	buffer      []byte
}

func openMonitor(table string, readGeneration func() (uint32, error)) (*monitor, error) {
	socket, err := netlink.Dial(unix.NETLINK_NETFILTER, nil)
	if err != nil {
		return nil, err
	}
	_ = socket.SetReadBuffer(socketBytes) // a smaller buffer overflows sooner, which costs a reading of the table
	return &monitor{table: table, socket: socket, readGeneration: readGeneration}, nil
}

// takeTouched reports whether another program may have changed the table since the last call.
func (m *monitor) takeTouched() bool {
	if m.isListening {
		m.readNotifications()
	} else {
		m.compareGeneration()
	}
	if !m.isTouched {
		return false
	}
	m.compareGeneration() // lost notifications have left it behind
	m.isTouched = false
	return true
}

// commit sends a transaction of our own. The kernel takes a page of memory to announce each element to a listener, so
// the monitor does not listen meanwhile. The generation shows whether it has missed another program's transaction.
func (m *monitor) commit(flush func() error) error {
	if m.isListening {
		m.stop()
	} else if m.generation == 0 {
		m.generation, _ = m.readGeneration() // an error makes the comparison below fail
	}
	err := flush()
	if err == nil {
		m.generation++
	}
	m.isListening = m.socket.JoinGroup(unix.NFNLGRP_NFTABLES) == nil
	m.compareGeneration()
	return err
}

// stop ends the notifications, and reads those that have arrived.
func (m *monitor) stop() {
	_ = m.socket.LeaveGroup(unix.NFNLGRP_NFTABLES) // if this fails, our own changes count as another program's
	m.isListening = false
	m.readNotifications()
}

// compareGeneration counts any transaction that is not accounted for as a change of the table.
func (m *monitor) compareGeneration() {
	generation, err := m.readGeneration()
	m.isTouched = m.isTouched || err != nil || generation != m.generation
	m.generation = generation
}

// readNotifications empties the socket. Whatever is lost or not understood counts as a change of the table.
func (m *monitor) readNotifications() {
	if m.buffer == nil {
		m.buffer = make([]byte, notificationBytes)
	}
	raw, err := m.socket.SyscallConn()
	if err == nil {
		err = raw.Control(func(fd uintptr) {
			for m.readDatagram(int(fd)) {
			}
		})
	}
	m.isTouched = m.isTouched || err != nil
}

// readDatagram reports whether more may follow.
func (m *monitor) readDatagram(fd int) bool {
	n, _, err := unix.Recvfrom(fd, m.buffer, unix.MSG_DONTWAIT)
	if err != nil {
		m.isTouched = m.isTouched || !errors.Is(err, unix.EAGAIN)
		return errors.Is(err, unix.ENOBUFS)
	}
	messages, err := syscall.ParseNetlinkMessage(m.buffer[:n])
	m.isTouched = m.isTouched || err != nil
	for _, message := range messages {
		if !m.isHarmless(message) {
			m.isTouched = true
		}
	}
	return true
}

// isHarmless reports whether a notification names another table, or ends a transaction, whose generation it notes.
func (m *monitor) isHarmless(message syscall.NetlinkMessage) bool {
	attributes, err := netlink.NewAttributeDecoder(message.Data[min(nfgenHeaderBytes, len(message.Data)):])
	if err != nil {
		return false
	}
	attributes.ByteOrder = binary.BigEndian
	for attributes.Next() {
		if attributes.Type() != firstAttribute {
			continue
		}
		if message.Header.Type != unix.NFNL_SUBSYS_NFTABLES<<8|unix.NFT_MSG_NEWGEN {
			return attributes.String() != m.table
		}
		m.generation = attributes.Uint32()
		return true
	}
	return false
}
