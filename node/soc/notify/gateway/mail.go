package gateway

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"net/mail"
	"net/netip"
	"net/smtp"
	"net/textproto"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"fengsui/internal/lazyregexp"
)

const schemePlain = "smtp+plain"

func isMailbox(text string) bool {
	a, err := mail.ParseAddress(text)
	return err == nil && a.Address == text
}

// sender parses From, which is an address with or without a name. The result is empty if From is invalid.
func (g *Gateway) sender() mail.Address {
	from, err := mail.ParseAddress(g.From)
	if err != nil || !isMailbox(from.Address) {
		return mail.Address{}
	}
	return *from
}

// encodeSender returns the value of the header From.
func encodeSender(from mail.Address) string {
	if from.Name == "" {
		return from.Address
	}
	// Address.String would put all encoded words on one line.
	name := encodeSubject(from.Name)
	if strings.HasPrefix(name, "=?") {
		return name + "\r\n <" + from.Address + ">"
	}
	return from.String()
}

// limitedConn is a connection with a limit on the bytes read, because net/smtp accepts a response of any length.
type limitedConn struct {
	net.Conn
	limited io.Reader
}

func (c limitedConn) Read(b []byte) (int, error) { return c.limited.Read(b) }

func (g *Gateway) sendMail(ctx context.Context, msg Message) error {
	if len(msg.To) != 1 || !isMailbox(msg.To[0].Mail) {
		return fmt.Errorf("%w: the directory has no mail address", ErrRefused)
	}
	step, err := g.submit(ctx, msg.To[0].Mail, g.compose(msg))
	reply, isServerReply := errors.AsType[*textproto.Error](err)
	switch {
	case err == nil:
		return nil
	// A 5xx reply is a permanent failure.
	case isServerReply && reply.Code >= 500:
		return fmt.Errorf("%w: the server answers %s with %d", ErrRefused, step, reply.Code)
	case isServerReply:
		return fmt.Errorf("the server answers %s with %d", step, reply.Code)
	}
	return g.describeFailure(err)
}

// submit runs the SMTP exchange. On failure, step names the step that failed.
func (g *Gateway) submit(ctx context.Context, to string, message []byte) (step string, err error) {
	u, err := url.Parse(g.Address)
	if err != nil {
		return "", err
	}
	raw, err := g.dial(ctx, u.Host)
	if err != nil {
		return "", err
	}
	defer func() { _ = raw.Close() }() // the exchange is over, so the error does not matter
	// When ctx ends, an expired deadline interrupts any blocked read or write. SetDeadline fails only if the connection
	// is already closed.
	stopWatching := context.AfterFunc(ctx, func() { _ = raw.SetDeadline(time.Now()) })
	defer stopWatching()
	var conn net.Conn = limitedConn{raw, io.LimitReader(raw, maxResponseBytes)}
	if u.Scheme == "smtps" {
		encrypted := tls.Client(conn, g.serverTLSConfig(u.Hostname()))
		if err := encrypted.HandshakeContext(ctx); err != nil {
			return "the call", g.explainHandshake(err, u.Hostname())
		}
		conn = encrypted
	}
	c, err := smtp.NewClient(conn, u.Hostname())
	if err != nil {
		return "the call", err
	}
	host, _ := os.Hostname() // on error, ehloName falls back to another name
	if err := c.Hello(ehloName(host, g.sender().Address, raw.LocalAddr())); err != nil {
		return "the greeting", err
	}
	// The scheme smtp requires STARTTLS. Only schemePlain sends without TLS.
	if u.Scheme == "smtp" {
		if err := c.StartTLS(g.serverTLSConfig(u.Hostname())); err != nil {
			return "STARTTLS", g.explainHandshake(err, u.Hostname())
		}
	}
	if g.User != "" {
		if err := c.Auth(&smtpAuth{credentials: []string{g.User, g.Secret}}); err != nil {
			return "the login", err
		}
	}
	if err := c.Mail(g.sender().Address); err != nil {
		return "the sender", err
	}
	if err := c.Rcpt(to); err != nil {
		return "the recipient", err
	}
	w, err := c.Data()
	if err == nil {
		_, err = w.Write(message)
		err = errors.Join(err, w.Close())
	}
	_ = c.Quit() // the outcome is already decided
	return "the message", err
}

var qualifiedName = lazyregexp.New(`^([a-z0-9][a-z0-9-]*\.)+[a-z][a-z0-9-]*$`)

// ehloName returns the name for EHLO. RFC 5321 §4.1.1.1 requires a fully qualified name or an address literal, and many
// servers reject anything else.
func ehloName(host, from string, local net.Addr) string {
	senderDomain := from[strings.LastIndex(from, "@")+1:]
	for _, name := range []string{host, senderDomain} {
		name = strings.ToLower(name)
		isLocalOnly := strings.HasPrefix(name, "localhost.") ||
			slices.Contains([]string{".localdomain", ".local", ".novalocal"}, path.Ext(name))
		if qualifiedName.MatchString(name) && !isLocalOnly {
			return name
		}
	}
	at, _ := netip.ParseAddrPort(local.String()) // a TCP address always parses
	if ip := at.Addr().Unmap().WithZone(""); ip.Is6() {
		return "[IPv6:" + ip.String() + "]"
	}
	return "[" + at.Addr().Unmap().String() + "]"
}

// smtpAuth implements AUTH PLAIN, or AUTH LOGIN for the many servers that support only that. credentials holds the user
// and then the password. With LOGIN, each prompt of the server consumes one of them.
type smtpAuth struct{ credentials []string }

func (a *smtpAuth) Start(server *smtp.ServerInfo) (string, []byte, error) {
	if slices.Contains(server.Auth, "PLAIN") {
		return "PLAIN", []byte("\x00" + strings.Join(a.credentials, "\x00")), nil
	}
	return "LOGIN", nil, nil
}

func (a *smtpAuth) Next(_ []byte, more bool) (answer []byte, err error) {
	if !more {
		return nil, nil
	}
	if len(a.credentials) == 0 {
		return nil, errors.New("the server asks for more than user and password")
	}
	answer = []byte(a.credentials[0])
	a.credentials = a.credentials[1:]
	return answer, nil
}

// encodeSubject encodes a title as a header value. It does not use mime.WordEncoder, for two reasons. That encoder
// would exceed the 76 characters per line that RFC 2047 §2 allows. It would also leave unencoded an ASCII title that
// looks like an encoded word, and the mail client would then decode that title.
func encodeSubject(title string) string {
	// These lengths fit on the line after "Subject: ". plainBytes is the longest title that is sent unencoded, and
	// wordBytes is the number of title bytes in one base64 encoded word.
	const plainBytes, wordBytes = 69, 39
	// Repair invalid UTF-8, collapse white space, and keep at most 200 characters.
	title = fmt.Sprintf("%.200s", strings.Join(strings.Fields(strings.ToValidUTF8(title, "\uFFFD")), " "))
	if len(title) <= plainBytes && !strings.Contains(title, "=?") &&
		!strings.ContainsFunc(title, func(r rune) bool { return r < ' ' || r > '~' }) {
		return title
	}
	var words []string
	for title != "" {
		end := min(wordBytes, len(title))
		for end < len(title) && !utf8.RuneStart(title[end]) {
			end--
		}
		words = append(words, "=?utf-8?b?"+base64.StdEncoding.EncodeToString([]byte(title[:end]))+"?=")
		title = title[end:]
	}
	return strings.Join(words, "\r\n ")
}

func (g *Gateway) compose(msg Message) []byte {
	const lineBytes = 57 // 57 bytes make a line of 76 characters in base64
	from := g.sender()
	_, domain, _ := strings.Cut(from.Address, "@")
	var b bytes.Buffer
	for _, header := range [][2]string{
		{"From", encodeSender(from)},
		{"To", msg.To[0].Mail},
		{"Subject", encodeSubject(msg.Title)},
		{"Date", msg.At.Format(time.RFC1123Z)},
		{"Message-ID", "<" + msg.ID + "@" + domain + ">"},
		{"Auto-Submitted", "auto-generated"},
		{"MIME-Version", "1.0"},
		{"Content-Type", "text/plain; charset=utf-8"},
		{"Content-Transfer-Encoding", "base64"},
	} {
		b.WriteString(header[0] + ": " + header[1] + "\r\n")
	}
	b.WriteString("\r\n")
	// Convert all line endings to CRLF, and write the text as lines of base64.
	toCRLF := strings.NewReplacer("\r\n", "\r\n", "\r", "\r\n", "\n", "\r\n")
	for line := range slices.Chunk([]byte(toCRLF.Replace(msg.Text)), lineBytes) {
		b.WriteString(base64.StdEncoding.EncodeToString(line) + "\r\n")
	}
	return b.Bytes()
}
