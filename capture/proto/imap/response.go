package imap

import (
	"bytes"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/line"
	"fengsui/capture/proto/mime"
	"fengsui/internal/lazyregexp"
)

// parseResponse parses a line from the server. A line may end by announcing a literal, as in "{123}". That many raw
// bytes then follow, and the response continues after them.
func (p *Parser) parseResponse(b []byte) proto.Verdict {
	state := &p.dirs[flow.ToClient]
	beforeLiteral, literalLen := literalSize(b)
	if state.afterLiteral && p.currentResponse != nil { // continues the response after a literal
		t := p.currentResponse
		t.keepResponse(b)
		t.Touch(flow.ToClient) // marks the side as changed, so that it is inspected again
		p.expectLiteral(t, beforeLiteral, literalLen)
		return proto.Continue
	}
	word, rest := line.Word(b)
	var t *Transaction
	switch {
	case len(word) == 0:
		return proto.Continue
	// "*" begins an untagged response, and "+" asks the client to continue its command.
	case string(word) == "*" || string(word) == "+":
		t = p.untaggedTransaction()
	default:
		return p.parseTagged(word, rest, b)
	}
	t.keepResponse(b)
	t.markBegun(flow.ToClient)
	p.currentResponse = t
	p.expectLiteral(t, beforeLiteral, literalLen)
	// A response that belongs to no command ends here, unless a literal follows.
	if t.Command == nil && !state.afterLiteral {
		t.finish()
	}
	return proto.Continue
}

// keepResponse stores a line from the server.
func (t *Transaction) keepResponse(b []byte) {
	if len(t.Responses) < responseLinesMax {
		b, _ = line.Clip(b, storedLineBytesMax)
		t.Responses = append(t.Responses, b)
	}
}

// untaggedTransaction returns the transaction that an untagged response belongs to. That is the oldest command that is
// waiting for its response, or a new transaction if no command is waiting.
func (p *Parser) untaggedTransaction() *Transaction {
	if len(p.waiting) > 0 {
		return p.waiting[0]
	}
	t := &Transaction{User: p.user}
	p.ctx.Begin(t)
	return t
}

// expectLiteral prepares for the literal of literalLen bytes that a line announces. literalLen is -1 if the line
// announces none. beforeLiteral is the text in front of the announcement.
//
// A response that belongs to no command, such as the greeting, is finished by its first line that announces no literal.
func (p *Parser) expectLiteral(t *Transaction, beforeLiteral []byte, literalLen int64) {
	state := &p.dirs[flow.ToClient]
	state.afterLiteral = literalLen >= 0
	if literalLen <= 0 {
		if t.Command == nil && !state.afterLiteral {
			t.finish()
		}
		return
	}
	state.literalLeft = literalLen
	if isMail(beforeLiteral) {
		state.mail = p.newMail(t, flow.ToClient)
	} else if len(t.Bodies) < bodiesMax && bodyItem.Match(beforeLiteral[max(len(beforeLiteral)-bodyItemBytesMax, 0):]) {
		state.mail = mime.NewBodyReader()
		t.Bodies = append(t.Bodies, state.mail.Mail())
	}
}

const bodyItemBytesMax = 128

// bodyItem matches the end of a FETCH response whose literal is a body or a part without its header, as with
// "BODY[TEXT]" or "BODY[1.2]<0>".
var bodyItem = lazyregexp.New(`(?i)(?:(?:BODY|BINARY)\[[\d.]*(?:\d|TEXT)\](?:<0>)?|RFC822\.TEXT) *~?$`)

// isMail reports whether the last item named in a FETCH response is a whole mail or its header, as with "BODY[]",
// "BODY[HEADER]" or "RFC822". b is the text up to the item's literal.
func isMail(b []byte) bool {
	b = bytes.TrimRight(b, " ")
	// A partial fetch ends in its offset, as in "BODY[]<0>". It counts as a mail only if that offset is 0.
	if i := bytes.LastIndexByte(b, '<'); i > 0 && len(b) > 0 && b[len(b)-1] == '>' {
		if string(b[i:]) != "<0>" {
			return false
		}
		b = b[:i]
	}
	upper := bytes.ToUpper(b[max(len(b)-storedLineBytesMax, 0):])
	if bytes.HasSuffix(upper, []byte("RFC822")) || bytes.HasSuffix(upper, []byte("RFC822.HEADER")) {
		return true
	}
	if !bytes.HasSuffix(upper, []byte("]")) {
		return false
	}
	i := bytes.LastIndexByte(upper, '[')
	if i < 0 {
		return false
	}
	section := upper[i+1 : len(upper)-1]
	item := upper[:i]
	if !bytes.HasSuffix(item, []byte("BODY")) && !bytes.HasSuffix(item, []byte("BINARY")) &&
		!bytes.HasSuffix(item, []byte("BODY.PEEK")) {
		return false
	}
	return len(section) == 0 || bytes.HasPrefix(section, []byte("HEADER"))
}

// parseTagged parses the tagged response that ends a command. b is the whole line, and rest is the text after the tag.
func (p *Parser) parseTagged(tag, rest, b []byte) proto.Verdict {
	waitingIndex := -1
	for i, t := range p.waiting {
		if bytes.Equal(t.Tag, tag) {
			waitingIndex = i
			break
		}
	}
	rawStatus, _ := line.Word(rest)
	const statusBytesMax = 8 // a longer word folds to "", which is no valid status
	upperStatus := string(line.Fold(rawStatus, statusBytesMax))
	if upperStatus != "OK" && upperStatus != "NO" && upperStatus != "BAD" {
		t := p.untaggedTransaction()
		t.keepResponse(b)
		t.Anomaly("invalid_data")
		t.Touch(flow.ToClient)
		if t.Command == nil {
			t.finish()
		}
		p.ctx.Malformed++
		return proto.Continue
	}
	if waitingIndex < 0 {
		t := &Transaction{User: p.user}
		t.Tag, _ = line.Clip(tag, tagBytesMax)
		p.ctx.Begin(t)
		t.keepResponse(b)
		if p.clientSeen { // without client data, the request was simply not captured
			t.Anomaly("request_not_found")
		}
		t.finish()
		return proto.Continue
	}
	t := p.waiting[waitingIndex]
	p.waiting = append(p.waiting[:waitingIndex], p.waiting[waitingIndex+1:]...)
	t.keepResponse(b)
	t.Status = []byte(upperStatus)
	t.finish()
	if upperStatus != "OK" {
		if t == p.currentCommand && p.dirs[flow.ToServer].literalLeft > 0 { // the server rejected the announced literal
			p.abortMail(flow.ToServer)
			p.dirs[flow.ToServer].literalLeft, p.dirs[flow.ToServer].afterLiteral = 0, false
		}
		return proto.Continue
	}
	switch string(t.Command) {
	case "STARTTLS": // protocol detection restarts, and expects TLS
		p.ctx.Next = flow.AppTLS
		return p.stopParsing(proto.Restart)
	case "COMPRESS": // RFC 4978: the rest of the flow is compressed and cannot be parsed
		return p.stopParsing(proto.Stop)
	}
	return proto.Continue
}

// stopParsing finishes the pending transactions and returns v.
func (p *Parser) stopParsing(v proto.Verdict) proto.Verdict {
	for _, w := range p.waiting {
		w.finish()
	}
	p.waiting = nil
	// Have the stream so far matched against the detection rules, in both directions.
	p.ctx.Flush = [2]bool{true, true}
	return v
}
