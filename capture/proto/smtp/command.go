package smtp

import (
	"bytes"
	"encoding/base64"
	"strconv"

	"fengsui/capture/flow"
	"fengsui/capture/password"
	"fengsui/capture/proto/line"
)

// parseCommand parses one line from the client. It returns the verb, which tells the parser how to interpret the
// server's reply. verbOther stands for all lines whose reply needs no special handling.
//
// Afterwards, p.tx is the line's transaction. QUIT, RSET and SASL responses belong to the latest transaction, even if
// its mail is complete, so ensureTx begins one only if there is none. For other commands, ensureUnfinishedTx also
// begins a new transaction after a complete mail.
func (p *Parser) parseCommand(commandLine []byte) verb {
	word, rest := line.Word(commandLine)
	// Fold converts the word to upper case, or returns nil if it is longer than the limit.
	name := string(line.Fold(word, 16))
	// After AUTH, the client's lines are responses to the server's SASL challenges.
	if p.mode == modeSASL {
		if !isCommand(name, commandLine) {
			p.ensureTx()
			p.parseSASLResponse(commandLine)
			return verbOther
		}
		// A command shows that the login is over. The server's final reply was not captured, or was a refusal.
		p.mode = modeCommands
	}
	switch name {
	case "QUIT":
		p.ensureTx()
		return verbQuit
	case "RSET":
		p.ensureTx()
		if p.mail != nil {
			p.mail.Abort()
		}
		p.endMail()
		return verbOther
	case "AUTH":
		// If an earlier AUTH was refused, end its transaction, so that each attempt has its own event.
		p.endRefusedLogin()
	}
	t := p.ensureUnfinishedTx()
	switch {
	case name == "HELO" || name == "EHLO" || name == "LHLO":
		p.parseHelo(rest)
		return verbHelo
	case line.HasFold(commandLine, "MAIL FROM:"):
		p.parseMailFrom(commandLine[len("MAIL FROM:"):])
	case line.HasFold(commandLine, "RCPT TO:"):
		p.parseRcptTo(commandLine[len("RCPT TO:"):])
	case name == "DATA":
		if t.Mail == nil {
			// A mail follows, unless the server refuses the command.
			p.mode = modeDataPending
			p.atLineStart = true
			// advance raises a side's progress to the given stage, and marks that side for inspection by rules.
			t.advance(flow.ToServer, InHeader)
			return verbDataStart
		}
	case name == "BDAT":
		return p.parseBDAT(rest)
	case name == "STARTTLS":
		return verbStartTLS
	case name == "AUTH":
		p.parseAuth(rest)
		return verbAuth
	}
	return verbOther
}

// isCommand reports whether a line is a command, although a SASL response was expected.
func isCommand(name string, b []byte) bool {
	switch name {
	case "QUIT", "RSET", "HELO", "EHLO", "LHLO", "STARTTLS", "DATA":
		return true
	}
	return line.HasFold(b, "MAIL FROM:") || line.HasFold(b, "RCPT TO:")
}

// parseHelo keeps the argument of the first HELO, EHLO or LHLO.
func (p *Parser) parseHelo(rest []byte) {
	t := p.tx
	if p.helo != nil {
		t.Anomaly("duplicate_fields")
	} else if rest = bytes.TrimSpace(rest); len(rest) > 0 {
		p.helo, _ = line.Clip(rest, pathBytesMax)
		t.Helo = p.helo
	}
	t.advance(flow.ToServer, Greeted)
}

// parsePath returns the path at the start of a MAIL or RCPT argument, with its angle brackets.
func parsePath(b []byte) []byte {
	b = bytes.TrimLeft(b, " \t")
	end := bytes.IndexAny(b, " \t")
	if len(b) > 0 && b[0] == '<' {
		quoted := false
		for i, c := range b {
			if c == '"' {
				quoted = !quoted
			}
			if c == '>' && !quoted {
				end = i + 1
				break
			}
		}
	}
	if end >= 0 {
		b = b[:end]
	}
	b, _ = line.Clip(b, pathBytesMax)
	return b
}

func (p *Parser) parseMailFrom(rest []byte) {
	t := p.tx
	from := parsePath(rest)
	switch {
	case len(from) == 0:
		t.Anomaly("unparsable_content")
	case t.MailFrom != nil:
		t.Anomaly("duplicate_fields")
	default:
		t.MailFrom = from
	}
	t.advance(flow.ToServer, Envelope)
}

func (p *Parser) parseRcptTo(rest []byte) {
	t := p.tx
	to := parsePath(rest)
	if len(to) == 0 {
		t.Anomaly("unparsable_content")
	} else if len(t.RcptTo) < recipientsMax {
		t.RcptTo = append(t.RcptTo, to)
	}
	t.advance(flow.ToServer, Envelope)
}

// parseBDAT parses "BDAT size [LAST]", which announces a chunk of a mail (RFC 3030).
func (p *Parser) parseBDAT(rest []byte) verb {
	size, afterSize := line.Word(rest)
	n, err := strconv.ParseUint(string(size), 10, 64)
	if err != nil {
		p.tx.Anomaly("invalid_bdat")
		return verbOther
	}
	if n > bdatBytesMax {
		p.tx.Anomaly("bdat_chunk_len_exceeded")
		return verbOther
	}
	p.startMail()
	p.lastChunk = bytes.EqualFold(bytes.TrimSpace(afterSize), []byte("LAST"))
	p.chunkLeft = int64(n)
	if n > 0 {
		p.mode = modeChunk
	} else {
		p.endChunk()
	}
	if p.lastChunk {
		return verbBDATLast
	}
	return verbBDAT
}

// parseAuth begins a log-in (RFC 4954).
func (p *Parser) parseAuth(rest []byte) {
	mechanism, initialResponse := line.Word(rest)
	p.saslMechanism = string(line.Fold(mechanism, 32))
	p.saslStep = 0
	p.mode = modeSASL
	if len(initialResponse) > 0 {
		p.parseSASLResponse(initialResponse)
	}
}

// parseSASLResponse extracts the user name from the response to a challenge. Of a password, it keeps only
// whether it is weak.
func (p *Parser) parseSASLResponse(b []byte) {
	step := p.saslStep
	p.saslStep++
	isPassword := p.saslMechanism == "LOGIN" && step == 1
	if p.user != nil && !isPassword || len(b) > credentialsMax {
		return
	}
	decoded, err := base64.StdEncoding.DecodeString(string(bytes.TrimSpace(b)))
	if err != nil {
		return
	}
	var name []byte
	switch p.saslMechanism {
	case "PLAIN": // authorisation identity, user and password, separated by NUL bytes (RFC 4616)
		if parts := bytes.Split(decoded, []byte{0}); len(parts) == 3 {
			name = parts[1]
			p.tx.hasWeakPassword = password.Weak(string(name), string(parts[2]))
		}
	case "LOGIN": // first the user, then the password
		if step == 0 {
			name = decoded
		}
		p.tx.hasWeakPassword = isPassword && password.Weak(string(p.user), string(decoded))
	case "CRAM-MD5": // user, space, digest (RFC 2195)
		if i := bytes.LastIndexByte(decoded, ' '); i > 0 {
			name = decoded[:i]
		}
	case "XOAUTH2", "OAUTHBEARER": // fields that each end with the byte 0x01; one of them is user=NAME
		if _, after, ok := bytes.Cut(decoded, []byte("user=")); ok {
			name, _, _ = bytes.Cut(after, []byte{1})
		}
	}
	if len(name) > 0 {
		p.user, _ = line.Clip(name, userNameMax)
		p.tx.User = p.user
	}
}
