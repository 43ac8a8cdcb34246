package winbundle

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"unicode"

	"fengsui/capture/logs"
	"fengsui/capture/logs/push"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/logs/wef"
	"fengsui/capture/windows/auditing"
	"fengsui/internal/lazyregexp"
)

// The programs that send a host's events.
const (
	Forwarding = "wef"
	Winlogbeat = "winlogbeat"
	NXLog      = "nxlog"
)

// Target describes how Windows hosts reach a log input. A bundle, the zip file of scripts and settings that connects
// the hosts to the input, is generated from it.
type Target struct {
	Sender     string // Forwarding, Winlogbeat or NXLog
	Host, Port string
	Channels   []auditing.Channel // the Windows event logs to send

	Root              *x509.Certificate // the end of the node's certificate chain; nil without TLS
	ClientCertificate bool              // each host needs a certificate of its own
	Issuer            string            // for event forwarding, the thumbprint of the CA of those certificates
	Token             string            // for Winlogbeat; "" if the input asks for none
}

// Request holds what a bundle needs besides the input's settings.
type Request struct {
	Host  string // the name or IP address at which hosts reach the node
	Token string
	// Listening is the address on which the input listens. It has the real port where the settings say 0.
	Listening string
	// TLS returns the configuration with which the node authenticates itself.
	TLS func() (*tls.Config, error)
}

var dnsName = lazyregexp.New(`^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*$`)

// NewTarget returns the target for an input. It refuses a request whose bundle could not work.
func NewTarget(input logs.Input, request Request) (Target, error) {
	addr, err := netip.ParseAddr(request.Host)
	isAddr := err == nil && addr.Zone() == ""
	if !isAddr && !dnsName.MatchString(request.Host) {
		return Target{}, fmt.Errorf("%.80q is not a host name or IP address; leave out the port", request.Host)
	}
	t := Target{Host: request.Host, Channels: auditing.Channels()}
	var usesTLS bool
	switch in := input.(type) {
	case *wef.Config:
		usesTLS = in.Keytab == ""
		if isAddr && !usesTLS {
			return t, errors.New("with Kerberos, give the node's DNS name as it is in the keytab, not an IP address")
		}
		err = t.setForwarding(in)
	case *push.Config:
		usesTLS = in.TLS
		err = t.setWinlogbeat(in, request.Token)
	case *syslog.Config:
		usesTLS = in.TLS
		err = t.setNXLog(in)
	default:
		err = errors.New("only inputs of type wef, http and syslog receive events from Windows hosts")
	}
	if err != nil {
		return t, err
	}
	_, t.Port, err = net.SplitHostPort(request.Listening)
	if err != nil {
		return t, errors.New("the input is not listening: see fengsui input list")
	}
	if usesTLS {
		t.Root, err = findRoot(request)
	}
	return t, err
}

func (t *Target) setForwarding(in *wef.Config) error {
	t.Sender = Forwarding
	known := t.Channels
	t.Channels = nil
	for _, name := range in.Channels {
		channel := auditing.Channel{Name: name}
		if i := slices.IndexFunc(known, func(c auditing.Channel) bool { return strings.EqualFold(c.Name, name) }); i >= 0 {
			channel = known[i]
		}
		t.Channels = append(t.Channels, channel)
	}
	// in.Clients is the path of a PEM file with the CAs of the hosts' certificates.
	if in.Clients == "" {
		return nil
	}
	t.ClientCertificate = true
	text, err := os.ReadFile(in.Clients)
	if err != nil {
		return fmt.Errorf("read the senders' authority: %w", err)
	}
	// A host names one issuer, which is the first in the file.
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if issuer, err := x509.ParseCertificate(block.Bytes); err == nil {
			t.Issuer = wef.Thumbprint(issuer)
			return nil
		}
	}
	return fmt.Errorf("%s holds no certificate in PEM form", in.Clients)
}

func (t *Target) setWinlogbeat(in *push.Config, token string) error {
	t.Sender = Winlogbeat
	t.ClientCertificate = in.Clients != ""
	// in.Tokens is the path of a file with one token and its name per line.
	if in.Tokens == "" {
		return nil
	}
	if token == "" || strings.ContainsFunc(token, unicode.IsSpace) {
		return errors.New("this input asks senders for a token: give one of its tokens, without its name")
	}
	t.Token = token
	return nil
}

func (t *Target) setNXLog(in *syslog.Config) error {
	if in.Protocol != syslog.TCP {
		return errors.New("for NXLog, use an input with protocol=tcp: many Windows events do not fit in a datagram")
	}
	t.Sender = NXLog
	t.ClientCertificate = in.Clients != ""
	return nil
}

// findRoot returns the last certificate that the node presents, after checking that hosts will accept the first.
func findRoot(request Request) (*x509.Certificate, error) {
	config, err := request.TLS()
	if err != nil {
		return nil, err
	}
	presented, err := config.GetCertificate(&tls.ClientHelloInfo{ServerName: request.Host})
	if err != nil {
		return nil, err
	}
	chain, err := x509.ParseCertificates(slices.Concat(presented.Certificate...))
	if err != nil {
		return nil, err
	}
	if chain[0].VerifyHostname(request.Host) != nil {
		return nil, fmt.Errorf("the node's certificate is not valid for %s: use another address, or add it to console.names",
			request.Host)
	}
	return chain[len(chain)-1], nil
}

// URL returns the scheme, host and port of an input that speaks HTTP.
func (t Target) URL() string {
	if t.Root == nil {
		return "http://" + net.JoinHostPort(t.Host, t.Port)
	}
	return "https://" + net.JoinHostPort(t.Host, t.Port)
}

// SubscriptionManager returns the value of the policy "Configure target Subscription Manager".
func (t Target) SubscriptionManager() string {
	value := "Server=" + t.URL() + "/wsman/SubscriptionManager/WEC,Refresh=300"
	if t.Issuer != "" {
		value += ",IssuerCA=" + t.Issuer
	}
	return value
}

// InstallsRoot reports whether the bundle's script adds Root to the roots that Windows trusts. Event forwarding needs
// this, because it has no trust store of its own. If Root is not self-signed, the Windows domain must already trust the
// real root of the chain.
func (t Target) InstallsRoot() bool {
	return t.Sender == Forwarding && t.Root != nil && bytes.Equal(t.Root.RawIssuer, t.Root.RawSubject)
}
