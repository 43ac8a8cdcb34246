package portscan

import (
	"bytes"
	"context"
	"crypto/sha1" //nolint:gosec // only for certificate fingerprints, as in captured traffic; it secures nothing
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"fengsui/analyze/asset"
)

const (
	// userAgent identifies the scanner in logs and captures.
	userAgent        = "fengsui-inventory"
	maxResponseBytes = 8 << 10
	// httpProbe has no Host line, because Redis treats one as an attack and logs it.
	httpProbe = "GET / HTTP/1.0\r\nUser-Agent: " + userAgent + "\r\n\r\n"
)

// probePayload returns the request to send to a port whose server does not speak first. It returns "" for printers,
// which print any input, and for industrial controllers, which may malfunction.
func probePayload(port uint16) string {
	switch port {
	case 515, 9100, 9101, 9102: // LPD and raw printing
		return ""
	case 102, 502, 2404, 20000, 44818: // S7, Modbus, IEC 104, DNP3 and EtherNet/IP
		return ""
	case 445: // SMB2 NEGOTIATE with the dialects 2.0.2, 2.1 and 3.0
		return "\x00\x00\x00\x6a\xfeSMB\x40" + strings.Repeat("\x00", 59) +
			"\x24\x00\x03\x00\x01" + strings.Repeat("\x00", 31) + "\x02\x02\x10\x02\x00\x03"
	case 1433: // TDS PRELOGIN: a version, no encryption
		return "\x12\x01\x00\x1a\x00\x00\x00\x00" + "\x00\x00\x0b\x00\x06\x01\x00\x11\x00\x01\xff" +
			"\x09\x00\x00\x00\x00\x00\x00"
	case 3389: // X.224 connection request that offers TLS and CredSSP
		return "\x03\x00\x00\x13\x0e\xe0\x00\x00\x00\x00\x00\x01\x00\x08\x00\x03\x00\x00\x00"
	case 5432, 54321: // SSLRequest, of PostgreSQL and Kingbase
		return "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	case 6379: // Redis
		return "INFO server\r\n"
	case 11211: // memcached
		return "version\r\n"
	}
	return httpProbe
}

// banner is the information obtained from an open port.
type banner struct {
	service    asset.OpenPort
	osName     string
	names      []string
	mayNeedTLS bool // the response was unrecognized or "bad request"
}

// grabBanner identifies the service on a port with one connection, and a second one with TLS if the first response was
// not recognized.
func (p *Prober) grabBanner(ctx context.Context, to netip.AddrPort) (result banner, err error) {
	payload := probePayload(to.Port())
	if payload == "" {
		return result, nil
	}
	err = p.withConn(ctx, to, func(conn net.Conn) { result = readBanner(conn, payload) })
	if err != nil || !result.mayNeedTLS {
		return result, err
	}
	err = p.withConn(ctx, to, func(conn net.Conn) {
		//nolint:gosec // the server is only identified, and is sent no secrets
		secure := tls.Client(conn, &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS10})
		if secure.HandshakeContext(ctx) != nil {
			return
		}
		leaf := secure.ConnectionState().PeerCertificates[0]
		result = readBanner(secure, payload)
		const maxCertificateNames = 4
		result.service.Protocol = "tls"
		result.service.Print = fmt.Sprintf("cert:%x", sha1.Sum(leaf.Raw)) // the service's fingerprint
		result.names = leaf.DNSNames[:min(len(leaf.DNSNames), maxCertificateNames)]
	})
	return result, err
}

// withConn connects and calls use. The connection is closed after a few seconds at most.
func (p *Prober) withConn(ctx context.Context, to netip.AddrPort, use func(net.Conn)) error {
	conn, _, err := p.dial(ctx, to)
	// If the port is closed or unreachable, err is nil too.
	if conn == nil {
		return err
	}
	connCtx, cancel := context.WithTimeout(ctx, 3*probeTimeout)
	defer cancel()
	context.AfterFunc(connCtx, func() { _ = conn.Close() })
	use(conn)
	return ctx.Err()
}

// readBanner waits for the server to speak first, and otherwise sends payload. An error only ends the response; the
// data read before it is still used.
func readBanner(conn net.Conn, payload string) (result banner) {
	answer := make([]byte, maxResponseBytes)
	_ = conn.SetReadDeadline(time.Now().Add(probeTimeout / 4))
	n, _ := conn.Read(answer)
	_ = conn.SetReadDeadline(time.Time{})
	// If the server did not speak first, send the request.
	if n == 0 {
		_, _ = io.WriteString(conn, payload)
		n, _ = conn.Read(answer)
	}
	if bytes.HasPrefix(answer, []byte("HTTP/")) {
		more, _ := io.ReadFull(conn, answer[n:])
		n += more
	}
	result.service, result.osName = asset.ReadAnswer(answer[:n])
	badRequest := bytes.HasPrefix(answer[len("HTTP/1.1"):], []byte(" 400"))
	result.mayNeedTLS = result.service.Protocol == "" || badRequest
	return result
}
