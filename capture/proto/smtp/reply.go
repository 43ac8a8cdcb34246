package smtp

import (
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// readReplyLine parses one line from the server. It returns the number of bytes consumed, which is 0 if the line is
// incomplete.
func (p *Parser) readReplyLine(b []byte) (int, proto.Verdict) {
	l, n := p.lines[flow.ToClient].Next(b, lineBytesMax)
	// A line that exceeds the limit arrives truncated, with Cut set. Its remainder arrives with Rest set, and is
	// ignored.
	if n == 0 || l.Rest {
		return n, proto.Continue
	}
	// Flush requests pattern matching of the raw stream up to here.
	p.ctx.Flush[flow.ToClient] = true
	t := p.replyTx()
	// Declare the line as a frame, a named range of the stream that rules can inspect.
	p.ctx.Frames.Mark("response_line", b, 0, n)
	if len(l.Text) > rfcMaxLineBytes {
		t.Anomaly("max_reply_line_len_exceeded")
	}
	if l.Cut {
		t.Anomaly("truncated_line")
	}
	// Touch marks the server's side as changed, so that it is inspected again.
	t.Touch(flow.ToClient)
	code, isLastLine, ok := parseReplyCode(l.Text)
	if !ok {
		t.Anomaly("invalid_reply")
		p.ctx.Malformed++
		return n, proto.Continue
	}
	p.inMultilineReply = !isLastLine
	if !isLastLine {
		return n, proto.Continue
	}
	if !p.greetingSeen {
		p.greetingSeen = true
		if code != codeReady {
			t.Anomaly("no_server_welcome_message")
		}
		// A greeting answers no command. Any other first reply may be for a command that is waiting.
		if len(p.awaitingReply) == 0 || code == codeReady {
			return n, proto.Continue
		}
	}
	return n, p.handleReply(code)
}

// Reply codes that the parser acts on (RFC 5321 4.2.3, RFC 4954).
const (
	codeReady         = 220 // the greeting, and the acceptance of STARTTLS
	codeAuthChallenge = 334
	codeStartMail     = 354
	codeClosing       = 421
)

// replyTx returns the transaction a line of the server belongs to.
func (p *Parser) replyTx() *Transaction {
	if len(p.awaitingReply) > 0 && p.greetingSeen {
		return p.awaitingReply[0].tx
	}
	return p.ensureTx()
}

// parseReplyCode reads a reply's code and whether its line is the last one.
func parseReplyCode(b []byte) (code int, isLastLine, ok bool) {
	if len(b) < replyDigits {
		return 0, false, false
	}
	for _, c := range b[:replyDigits] {
		if c < '0' || c > '9' {
			return 0, false, false
		}
		code = code*10 + int(c-'0')
	}
	if code < 200 || code > 599 {
		return 0, false, false
	}
	return code, len(b) == replyDigits || b[replyDigits] != continuedReply, true
}

// handleReply applies a complete reply to the oldest pending command.
func (p *Parser) handleReply(code int) proto.Verdict {
	if len(p.awaitingReply) == 0 {
		// Two replies are normal without a pending command: a closing notice and an AUTH challenge. Any other reply is
		// an anomaly, unless lost server bytes have made matching impossible.
		if !p.repliesLost && code != codeClosing && code != codeAuthChallenge {
			p.ensureTx().Anomaly("unable_to_match_reply_with_request")
		}
		return proto.Continue
	}
	cmd := p.awaitingReply[0]
	// A SASL response that was read before the server's challenge looked like a command, and was queued as verbOther.
	mayBeAuth := cmd.verb == verbAuth || cmd.verb == verbOther
	if code == codeAuthChallenge && mayBeAuth {
		// The command stays pending, because the final answer to AUTH is still to come.
		p.mode = modeSASL
		return proto.Continue
	}
	p.awaitingReply = append(p.awaitingReply[:0], p.awaitingReply[1:]...) // remove cmd
	if p.mode == modeSASL && mayBeAuth {
		p.mode = modeCommands
	}
	switch cmd.verb {
	case verbStartTLS:
		if code == codeReady {
			p.acceptStartTLS(cmd.tx)
			return proto.Continue
		}
		cmd.tx.Anomaly("tls_rejected")
	// This is the reply to DATA. In modeDataPending, the client has sent DATA but no mail yet.
	case verbDataStart:
		switch {
		case code == codeStartMail && p.mode == modeDataPending:
			p.mode = modeData
			p.startMail()
		case code != codeStartMail:
			cmd.tx.Anomaly("data_command_rejected")
			if p.mode == modeDataPending {
				p.mode = modeCommands
			}
		}
	// This is the reply to the end of a mail: the final dot after DATA, or the last BDAT chunk.
	case verbDataEnd, verbBDATLast:
		cmd.tx.Code = code
		cmd.tx.advance(flow.ToClient, Done)
	case verbBDAT:
		cmd.tx.Code = code
	case verbAuth:
		cmd.tx.authCode = code
		p.isLoginRefused = code != codeAuthSucceeded
	// The replies to these commands need no further handling.
	case verbOther, verbHelo, verbQuit:
	}
	// p.tx is the client's current transaction. The client adds no more commands to an earlier transaction, or to one
	// whose mail is complete.
	if cmd.tx != p.tx || p.mailComplete {
		p.finishServerSide(cmd.tx)
	}
	return proto.Continue
}

// finishServerSide ends the server's side of a transaction once none of its commands is pending.
func (p *Parser) finishServerSide(t *Transaction) {
	for i := range p.awaitingReply {
		if p.awaitingReply[i].tx == t {
			return
		}
	}
	t.advance(flow.ToClient, Done)
}

// acceptStartTLS ends the open transactions after the server has accepted STARTTLS. The client's next bytes show
// whether TLS follows.
func (p *Parser) acceptStartTLS(t *Transaction) {
	t.TLS = true
	p.tlsAccepted = true
	p.endMail()
	for _, w := range p.awaitingReply {
		w.tx.advance(flow.ToClient, Done)
	}
	p.awaitingReply = nil
	t.advance(flow.ToClient, Done)
}

// switchToTLS checks the client's first byte after STARTTLS was accepted. Protocol detection restarts in any case.
func (p *Parser) switchToTLS(firstByte byte) proto.Verdict {
	p.tlsAccepted = false
	// A TLS record begins with tlsHandshake, and an SSL 2 record with a byte of at least sslHello.
	if firstByte != tlsHandshake && firstByte < sslHello {
		t := p.ensureUnfinishedTx()
		t.Anomaly("failed_protocol_change")
		t.Touch(flow.ToServer)
	}
	p.ctx.Flush = [2]bool{true, true}
	// Next is the protocol with which the flow continues after the restart.
	p.ctx.Next = flow.AppTLS
	return proto.Restart
}
