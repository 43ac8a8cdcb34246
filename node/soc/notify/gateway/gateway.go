package gateway

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/federation/durable"
	"fengsui/node/infra/egress"
)

// Kinds of gateways.
const (
	Mail     = "mail"
	SMS      = "sms"
	Webhook  = "webhook"
	WeCom    = "wecom"
	DingTalk = "dingtalk"
	Feishu   = "feishu"
	File     = "file"
)

// Kinds returns all kinds of gateways.
func Kinds() []string { return []string{SMS, Mail, WeCom, DingTalk, Feishu, Webhook, File} }

const timeout = 10 * time.Second

// ErrRefused is wrapped by permanent errors, for which a retry is pointless. These include the errors of package egress
// when it forbids a connection to the gateway's address.
var ErrRefused = egress.ErrRefused

// Gateway holds the address and settings of an external system that accepts messages. In the doc tags, a prefix such as
// "mail:" or "sms:" names the kinds of gateway that a setting applies to.
type Gateway struct {
	Kind    string `json:"kind" enum:"sms,mail,wecom,dingtalk,feishu,webhook,file"`
	Address string `json:"address" maxLength:"1024" doc:"a URL; for mail smtp:// (STARTTLS), smtps:// or smtp+plain://host:port; for file a directory"`
	From    string `json:"from,omitempty" maxLength:"128" doc:"mail: the sender, as an address or as Name <address>"`
	User    string `json:"user,omitempty" maxLength:"128" doc:"mail, sms: logs in with the secret"`
	Secret  string `json:"secret,omitempty" maxLength:"512" doc:"password, token or signing key; never shown again"`
	// Body is the request template of an SMS gateway. If it is empty, the request is a GET and the placeholders are in
	// the query of Address.
	//nolint:lll // a tag cannot be wrapped
	Body string `json:"body,omitempty" maxLength:"2048" doc:"sms: JSON, XML or a form, with {phone}, {text}, {id} and {secret}; none: a GET, with these in the query"`
	// Expect is text that only a successful response of an SMS gateway or a webhook contains, or ExpectStatus.
	Expect string `json:"expect,omitempty" maxLength:"128" doc:"sms, webhook: text that only a successful answer contains, or HTTP 2xx"`
	// Roots holds PEM root certificates that verify the gateway's certificate, instead of the system's roots.
	Roots string `json:"roots,omitempty" maxLength:"16384" doc:"PEM: who signs the gateway's certificate, instead of the system's roots"`
	// LegacyTLS allows TLS 1.0 and 1.1, RSA key exchange, and old certificates below Roots.
	LegacyTLS bool `json:"legacy_tls,omitempty" doc:"allow TLS 1.0, RSA key exchange and, with roots, certificates with SHA-1 or no SAN"`
	// Local allows Address to be on the node's own machine. Only the node's operator may set it.
	Local bool `json:"local,omitempty" doc:"may be on the node's own machine; only the node's operator says so"`

	// Proxy is the URL of an HTTP proxy. Its password is either in that URL or in ProxySecret.
	Proxy       string `json:"proxy,omitempty" maxLength:"2000" doc:"an HTTP proxy: http://[user@]host:port"`
	ProxySecret string `json:"proxy_secret,omitempty" maxLength:"512" doc:"the proxy's password; never shown again"`

	// Protocol is MAS for China Mobile's cloud MAS service, or empty for an SMS gateway that uses the template in Body.
	// For MAS, the fields User, Secret, Company and Sign hold the parameters apId, secretKey, ecName and sign.
	Protocol string `json:"protocol,omitempty" enum:",mas" doc:"sms: mas is China Mobile's cloud MAS, with user as apId and secret as secretKey; none: the template in body"`
	Company  string `json:"company,omitempty" maxLength:"128" doc:"mas: ecName"`
	Sign     string `json:"sign,omitempty" maxLength:"64" doc:"mas: the code of the SMS signature"`
}

// Message is an outgoing message. Webhooks and files get it as JSON.
type Message struct {
	ID     string    `json:"id"` // the same on every attempt
	Site   string    `json:"site"`
	Kind   string    `json:"kind"`
	At     time.Time `json:"at"`
	Urgent bool      `json:"urgent"`
	Drill  bool      `json:"drill"`
	Title  string    `json:"title"`
	Text   string    `json:"text"`
	Link   string    `json:"link,omitempty"`
	To     []Contact `json:"to"` // exactly one if the gateway IsPerRecipient
}

// Contact holds a recipient's contact details.
type Contact struct {
	Name  string `json:"name"`
	Phone string `json:"phone,omitempty"`
	Mail  string `json:"mail,omitempty"`
}

// IsPerRecipient reports whether each recipient gets a separate message. The other kinds post one message for all
// recipients.
func (g *Gateway) IsPerRecipient() bool { return g.Kind == Mail || g.Kind == SMS }

// Check validates the gateway's settings without contacting it.
func (g *Gateway) Check() error {
	if _, err := g.proxyURL(); err != nil {
		return err
	}
	if err := g.checkOptions(); err != nil {
		return err
	}
	if g.Kind == File {
		if !filepath.IsAbs(g.Address) {
			return errors.New("the address of a file drop must be an absolute directory path")
		}
		return nil
	}
	schemes := []string{"https", "http"}
	if g.Kind == Mail {
		schemes = []string{"smtp", "smtps", schemePlain}
	}
	u, err := url.Parse(g.Address)
	switch {
	case !slices.Contains(Kinds(), g.Kind):
		return fmt.Errorf("the kind is one of %s", strings.Join(Kinds(), ", "))
	case err != nil || u.Hostname() == "" || u.User != nil || !slices.Contains(schemes, u.Scheme):
		return fmt.Errorf("the address is a URL without user and password that begins with %s://",
			strings.Join(schemes, ":// or "))
	case g.Roots != "" && !x509.NewCertPool().AppendCertsFromPEM([]byte(g.Roots)):
		return errors.New("roots holds no certificate in PEM")
	case g.Kind == Mail && (u.Port() == "" || g.sender().Address == ""):
		return errors.New("mail needs a port in the address, and a sender like soc@example.gov.cn")
	case u.Scheme == schemePlain && g.User != "":
		return errors.New("a password is not sent without TLS: use smtp:// or smtps://")
	case g.Kind == SMS:
		return g.checkSMS(u.RawQuery)
	}
	return nil
}

// CheckAddresses refuses a gateway or proxy that this node would not connect to. It looks up no name.
func (g *Gateway) CheckAddresses() error {
	for _, address := range []string{g.Address, g.Proxy} {
		u, err := url.Parse(address)
		if err != nil || g.Kind == File {
			continue
		}
		addr, _ := netip.ParseAddr(u.Hostname()) // a name leaves it invalid
		if strings.EqualFold(u.Hostname(), "localhost") {
			addr = netip.IPv6Loopback()
		}
		if !addr.IsValid() {
			continue
		}
		if err := egress.Remote(g.Local).Check(addr); err != nil {
			return err
		}
	}
	return nil
}

// checkOptions refuses Expect and LegacyTLS where they would have no effect.
func (g *Gateway) checkOptions() error {
	isMAS := g.Kind == SMS && g.Protocol == MAS
	usesExpect := g.Kind == Webhook || g.Kind == SMS && !isMAS || isMAS && g.Expect == storedExpectMAS
	if g.Expect != "" && !usesExpect {
		return errors.New("expect is only for webhooks and SMS templates: other channels know their own answers")
	}
	if !g.LegacyTLS {
		return nil
	}
	scheme, _, _ := strings.Cut(strings.ToLower(g.Address), "://")
	if !slices.Contains([]string{"https", "smtp", "smtps"}, scheme) {
		return errors.New("legacy TLS needs an address that begins with smtp://, smtps:// or https://")
	}
	// net/http would apply the gateway's TLS settings to the proxy too.
	if scheme == "https" && strings.HasPrefix(strings.ToLower(g.Proxy), "https:") {
		return errors.New("with legacy TLS, an https:// address needs a proxy that begins with http://")
	}
	return nil
}

// Send returns nil if the gateway reports that it accepted the message. That does not prove that a person received it.
func (g *Gateway) Send(ctx context.Context, msg Message) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	msg.Title = usertext.EscapeControls(msg.Title)
	// Convert a lone CR to LF. The first pair replaces CRLF with itself, so that the second pair does not match its CR.
	msg.Text = usertext.EscapeControls(strings.NewReplacer("\r\n", "\r\n", "\r", "\n").Replace(msg.Text))
	switch g.Kind {
	case Mail:
		return g.sendMail(ctx, msg)
	case SMS:
		return g.sendSMS(ctx, msg)
	case WeCom, DingTalk:
		return g.sendRobot(ctx, msg)
	case Feishu:
		return g.sendFeishu(ctx, msg)
	}
	body, err := json.Marshal(msg)
	if err != nil {
		return fmt.Errorf("write the email: %w", err)
	}
	if g.Kind == File {
		return durable.WriteFile(filepath.Join(g.Address, msg.ID+".json"), append(body, '\n'), 0o640)
	}
	return g.sendWebhook(ctx, msg.ID, body)
}

// sanitizeError returns an error that is safe to show and helps to fix the gateway's settings. It keeps network and
// certificate errors. It replaces all other errors, because they may quote the URL or the response of a server that is
// not a gateway.
func sanitizeError(err error) error {
	for _, advice := range []error{errOldProtocol, errOldCertificate, errNoCommonProtocol} {
		if errors.Is(err, advice) {
			return advice
		}
	}
	if opErr, ok := errors.AsType[*net.OpError](err); ok {
		return opErr
	}
	if certErr, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return certErr
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("no answer within %v", timeout)
	}
	return errors.New("the gateway hung up, or speaks another protocol")
}
