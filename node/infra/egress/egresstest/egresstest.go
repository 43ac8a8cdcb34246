// Package egresstest isolates tests of address guards: names resolve from a table, and connections reach only the
// test's own servers, even when the guard under test is broken.
package egresstest

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"

	"fengsui/node/infra/egress"
)

// ErrStopped is the error of a connection that the guard allowed and that leads to none of the test's servers.
var ErrStopped = errors.New("the guard allowed the address, and the test stopped the connection")

// Hosts maps each name to its addresses, separated by spaces. Other names do not exist.
type Hosts map[string]string

// Context returns a context in which egress resolves names from hosts, and connects only to servers.
func Context(ctx context.Context, hosts Hosts, servers ...net.Addr) context.Context {
	return egress.WithHooks(ctx, egress.Hooks{
		Resolver: &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			client, server := net.Pipe()
			go hosts.answer(server)
			return client, nil
		}},
		Connect: func(to netip.AddrPort) error {
			if slices.ContainsFunc(servers, func(s net.Addr) bool { return s.String() == to.String() }) {
				return nil
			}
			return ErrStopped
		},
	})
}

// answer serves one DNS query with TCP framing.
func (h Hosts) answer(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	var size uint16
	if binary.Read(conn, binary.BigEndian, &size) != nil {
		return
	}
	var m dnsmessage.Message
	query := make([]byte, size)
	if _, err := io.ReadFull(conn, query); err != nil || m.Unpack(query) != nil || len(m.Questions) != 1 {
		return
	}
	q := m.Questions[0]
	addresses, known := h[strings.TrimSuffix(q.Name.String(), ".")]
	m.Response = true
	m.RecursionAvailable = true
	if !known {
		m.RCode = dnsmessage.RCodeNameError
	}
	for text := range strings.FieldsSeq(addresses) {
		header := dnsmessage.ResourceHeader{Name: q.Name, Class: q.Class}
		switch a := netip.MustParseAddr(text); {
		case a.Is4() && q.Type == dnsmessage.TypeA:
			m.Answers = append(m.Answers, dnsmessage.Resource{Header: header, Body: &dnsmessage.AResource{A: a.As4()}})
		case a.Is6() && q.Type == dnsmessage.TypeAAAA:
			m.Answers = append(m.Answers, dnsmessage.Resource{
				Header: header,
				Body:   &dnsmessage.AAAAResource{AAAA: a.As16()},
			})
		}
	}
	if reply, err := m.Pack(); err == nil {
		// A write error can be ignored, because the resolver then reports the failed lookup.
		_, _ = conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(reply))), reply...))
	}
}

// Refused returns names for addresses that no caller may reach.
func Refused() Hosts {
	return Hosts{
		"metadata.test":  "169.254.169.254",
		"alibaba.test":   "100.100.100.200",
		"tencent.test":   "169.254.0.23",
		"multicast.test": "224.0.0.1",
		"nat64.test":     "64:ff9b::a9fe:a9fe",
		"6to4.test":      "2002:a9fe:a9fe::1",
		"teredo.test":    "2001:0:c633:6407::5601:5601",
		"mapped.test":    "::ffff:169.254.169.254",
	}
}
