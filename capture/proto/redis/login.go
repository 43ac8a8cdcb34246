package redis

import (
	"bytes"
	"slices"

	"fengsui/capture/flow"
	"fengsui/capture/login"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
)

// loginResult returns the result of AUTH, or of a HELLO that includes it.
func (t *Transaction) loginResult() login.Result {
	isAuth := func(word []byte) bool { return bytes.EqualFold(word, []byte("AUTH")) }
	isLogin := t.Operation == "AUTH" || t.Operation == "HELLO" && slices.ContainsFunc(t.Words, isAuth)
	switch {
	case !isLogin:
		return ""
	case t.ErrorCode == "WRONGPASS", bytes.Contains(t.Error, []byte("invalid password")): // the latter before Redis 6
		return login.WrongPassword
	}
	return t.LoginResult()
}

// isInlineOpening reports whether a flow's first bytes, held in p, are a Redis command in a plain line of text rather
// than in RESP encoding. Scripts and scanners send commands in that way.
func isInlineOpening(p *proto.Probe) bool {
	const maxLineBytes = 256
	first, _, isComplete := bytes.Cut(p.Data[:min(len(p.Data), maxLineBytes)], []byte{'\n'})
	if !isComplete || p.Dir != flow.ToServer {
		return false
	}
	command, rest := line.Word(bytes.TrimSpace(first))
	// Fold converts the command to upper case. Its limit is the length of the longest command below.
	switch string(line.Fold(command, len("CONFIG"))) {
	case "AUTH":
		argument, _ := line.Word(rest)
		return len(argument) > 0 && !slices.Contains(mechanisms, string(bytes.ToUpper(argument)))
	case "PING", "INFO", "CONFIG":
		return p.Port(6379) // Other protocols have these words too.
	}
	return false
}

// mechanisms lists the words that follow AUTH in FTP and the mail protocols. A line with one of them is not taken for
// Redis. The list is read-only.
var mechanisms = []string{
	"TLS", "SSL", "GSSAPI", "PLAIN", "LOGIN", "NTLM", "CRAM-MD5", "DIGEST-MD5", "XOAUTH2", "EXTERNAL", "ANONYMOUS",
}
