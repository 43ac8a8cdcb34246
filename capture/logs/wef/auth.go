package wef

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"fengsui/capture/logs/wef/internal/kerberos"
)

// peer is the authenticated host at the other end of a connection.
type peer struct {
	name     string            // in lower case: the name in its certificate, or its principal
	issuer   *x509.Certificate // the CA of its certificate; nil with Kerberos
	session  *kerberos.Session // nil with a certificate
	protocol string            // the media type of the session's messages
}

type peerKey struct{}

// withPeer adds an empty peer to a connection's context. Kerberos authenticates only the first request, so authenticate
// stores the peer there for the later ones.
func withPeer(ctx context.Context, _ net.Conn) context.Context {
	return context.WithValue(ctx, peerKey{}, &peer{})
}

// authenticate returns the host that sent a request. If the host is not authenticated, it responds with status 401 and
// returns nil.
func (c *collector) authenticate(w http.ResponseWriter, r *http.Request) *peer {
	if c.acceptor == nil { // hosts authenticate with TLS client certificates, not with Kerberos
		return peerOfChain(r.TLS.VerifiedChains[0])
	}
	host := r.Context().Value(peerKey{}).(*peer)
	if authorization := r.Header.Get("Authorization"); authorization != "" {
		var err error
		*host, err = c.acceptTicket(w, authorization)
		if err != nil {
			addr := remoteAddr(r)
			// Count the failure in the sender's statistics, with the error text as the sample.
			c.intake.Sender(addr.String(), addr).Malformed(faultKind(err, "Kerberos"), []byte(err.Error()), time.Now())
		}
	}
	if host.session == nil || time.Now().After(host.session.Expires) {
		w.Header().Set("WWW-Authenticate", "Kerberos")
		w.Header().Add("WWW-Authenticate", "Negotiate")
		http.Error(w, "authenticate with Kerberos", http.StatusUnauthorized)
		return nil
	}
	return host
}

func peerOfChain(chain []*x509.Certificate) *peer {
	name := chain[0].Subject.CommonName
	if len(chain[0].DNSNames) > 0 {
		name = chain[0].DNSNames[0]
	}
	return &peer{name: strings.ToLower(name), issuer: chain[min(1, len(chain)-1)]}
}

// acceptTicket verifies the Kerberos ticket in an Authorization header. It adds the reply token, with which the
// collector authenticates itself, to the response.
func (c *collector) acceptTicket(w http.ResponseWriter, authorization string) (peer, error) {
	scheme, encoded, _ := strings.Cut(authorization, " ")
	var protocol string
	switch strings.ToLower(scheme) {
	case "kerberos":
		protocol = "application/HTTP-Kerberos-session-encrypted"
	case "negotiate": // Windows uses this if the collector is among its TrustedHosts.
		protocol = "application/HTTP-SPNEGO-session-encrypted"
	}
	token, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil || protocol == "" {
		return peer{}, errors.New("the Authorization header has no Kerberos token")
	}
	session, reply, err := c.acceptor.Accept(token, time.Now())
	if err != nil {
		return peer{}, err
	}
	name := strings.ToLower(strings.Join(session.Name, "/") + "@" + session.Realm)
	// Every user of the domain can get a ticket for the collector, so accept only computer accounts, which end in "$".
	if len(session.Name) != 1 || !strings.HasSuffix(session.Name[0], "$") {
		return peer{}, fmt.Errorf("%.80q is not the account of a computer", name)
	}
	w.Header().Set("WWW-Authenticate", scheme+" "+base64.StdEncoding.EncodeToString(reply))
	return peer{name: name, session: session, protocol: protocol}, nil
}

// faultKind returns the kind under which an error is counted.
func faultKind(err error, otherwise string) string {
	switch {
	case errors.Is(err, kerberos.ErrReplay):
		return "replay"
	case errors.Is(err, kerberos.ErrWrongKey):
		return "keytab"
	}
	return otherwise
}

func remoteAddr(r *http.Request) netip.Addr {
	remote, _ := netip.ParseAddrPort(r.RemoteAddr) // a TCP address always parses
	return remote.Addr().Unmap()
}

// readMessage decrypts the body of a request, unless TLS has done that, and parses it.
func (p *peer) readMessage(body []byte) (envelope, error) {
	if p.session == nil {
		return parse(body)
	}
	token, err := parseMultipart(body)
	if err != nil {
		return envelope{}, err
	}
	plain, err := p.session.Unwrap(token)
	if err != nil {
		return envelope{}, err
	}
	return parse(plain)
}

// writeMessage encodes a response, encrypts it unless TLS will, and sends it.
func (p *peer) writeMessage(w http.ResponseWriter, message string) {
	contentType, body := soapType, encodeUTF16(message)
	if p.session != nil {
		token, err := p.session.Wrap(body)
		if err != nil {
			http.Error(w, "the response cannot be encrypted", http.StatusInternalServerError)
			return
		}
		contentType, body = formatMultipart(p.protocol, token)
	}
	w.Header().Set("Content-Type", contentType)
	// Without a length the response would be chunked, which in WS-Management implies another framing of encryption.
	w.Header().Set("Content-Length", fmt.Sprint(len(body)))
	_, _ = w.Write(body) // a host that gets no response resends
}
