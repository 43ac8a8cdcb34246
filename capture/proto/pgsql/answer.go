package pgsql

import (
	"strings"

	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/wire"
)

// authNames is indexed by the kind of an authentication request and never written.
var authNames = [...]string{"", "", "kerberos", "password", "crypt", "md5", "scm", "gss", "", "sspi", "sasl"}

// handleServerMessage handles one message from the server: a type byte, a four-byte length and a body. The response to
// an encryption request is either an error ('E') or a single byte, which is 'S' to accept SSL and 'G' to accept GSSAPI.
func (p *Parser) handleServerMessage(c *proto.Context, f wire.Frame) proto.Verdict {
	const typeAndLengthBytes = 5
	b := f.Bytes
	// p.encryption and p.login hold the transaction of an encryption request or a login that is still in progress.
	if t := p.encryption; t != nil {
		p.encryption = nil
		if b[0] != 'E' {
			t.Accepted = b[0] == 'S' || b[0] == 'G'
			t.Succeed()
			p.finish(t)
			switch b[0] {
			case 'S':
				c.Next = flow.AppTLS
				return proto.Restart // another protocol follows on this connection
			case 'G':
				return proto.Stop // the rest is encrypted, so parsing ends
			}
			return proto.Continue
		}
		code, text := parseErrorFields(b[typeAndLengthBytes:])
		t.Fail(code, text)
		p.finish(t)
		return proto.Continue
	}
	body := b[typeAndLengthBytes:]
	if t := p.login; t != nil {
		p.handleAuthMessage(t, b[0], body)
		return proto.Continue
	}
	if len(p.pending) == 0 {
		return proto.Continue // notices, or the query was lost
	}
	p.handleResponse(b[0], body)
	return proto.Continue
}

// handleAuthMessage handles a server message during the login: an authentication request ('R', whose code 0 is success
// and 10 is SASL), ParameterStatus ('S'), ErrorResponse ('E') or ReadyForQuery ('Z').
func (p *Parser) handleAuthMessage(t *Transaction, serverType byte, body []byte) {
	t.Answering = true // the response has begun
	r := wire.NewReader(body)
	switch serverType {
	case 'R':
		authCode := r.BE32()
		if int(authCode) < len(authNames) && authNames[authCode] != "" {
			t.Auth = authNames[authCode]
		}
		if authCode == 10 {
			t.Auth = strings.ToLower(boundedString(r.Text()))
		}
		if authCode == 0 {
			t.Succeed()
			if t.Auth == "" {
				t.Auth = "trust"
			}
		}
	case 'S':
		if name := boundedString(r.Text()); name == "server_version" {
			t.Server = boundedString(r.Text())
		}
	case 'E':
		t.Fail(parseErrorFields(body))
		p.finishLogin(t)
		return
	case 'Z':
		p.finishLogin(t)
		return
	}
	// Record that the server's side of the transaction has advanced, so that it is inspected again.
	t.Touch(flow.ToClient)
}

func (p *Parser) finishLogin(login *Transaction) {
	p.finish(login)
	p.login = nil
}

// parseErrorFields returns the code ('C') and message ('M') fields of an ErrorResponse. A zero byte ends the fields.
func parseErrorFields(b []byte) (code string, message []byte) {
	r := wire.NewReader(b)
	const maxFields = 32
	for range maxFields {
		fieldType := r.U8()
		if fieldType == 0 {
			break
		}
		value := r.Text()
		switch fieldType {
		case 'C':
			code = boundedString(value)
		case 'M':
			message = value
		}
	}
	return code, message
}

// handleResponse handles one message of the response to the oldest pending request.
//
// serverType is the server's message type: ReadyForQuery ('Z'), DataRow ('D'), CopyData ('d'), CommandComplete ('C'),
// EmptyQueryResponse ('I'), PortalSuspended ('s'), FunctionCallResponse ('V'), ParseComplete ('1') or ErrorResponse
// ('E').
//
// The kind of a pending request is the client's message type, in which the same letters have other meanings: Query
// ('Q'), Parse ('P'), Execute ('E'), FunctionCall ('F') or Sync ('S'). A batch is a series of Parse and Execute
// requests that ends with a Sync.
func (p *Parser) handleResponse(serverType byte, body []byte) {
	oldest := p.pending[0]
	t := oldest.tx
	if serverType == 'Z' {
		p.readyForQuery()
		return
	}
	if t == nil {
		return // a Sync has no transaction, and only waits for ReadyForQuery
	}
	t.Answering = true
	switch serverType {
	case 'D':
		t.DataRows++
		return
	case 'd':
		t.Copied++
		return
	case 'C':
		t.applyCommandTag(cutNUL(body))
	case 'I', 's', 'V':
		t.Succeed()
		if serverType == 's' && t.DataRows > 0 {
			t.AddRows(t.DataRows)
		}
	case '1':
		if oldest.kind == 'P' {
			t.Succeed()
		}
	case 'E':
		t.Fail(parseErrorFields(body))
		p.abortBatch()
		return
	}
	t.Touch(flow.ToClient)
	// An Execute ends with its own result. The other requests stay pending until ReadyForQuery.
	isExecute := oldest.kind == 'E'
	isResult := serverType == 'C' || serverType == 'I' || serverType == 's'
	if isExecute && isResult {
		p.finish(t)
		p.pending = append(p.pending[:0], p.pending[1:]...)
	}
}

// abortBatch finishes the pending requests of a batch after an error, because the server does not execute the rest of
// it. A simple query waits for ReadyForQuery instead.
func (p *Parser) abortBatch() {
	t := p.pending[0].tx
	t.Touch(flow.ToClient)
	isExecuteOrParse := func(request pendingRequest) bool { return request.kind == 'E' || request.kind == 'P' }
	if !isExecuteOrParse(p.pending[0]) {
		return
	}
	aborted := 0
	for aborted < len(p.pending) && p.pending[aborted].tx != nil && isExecuteOrParse(p.pending[aborted]) {
		p.finish(p.pending[aborted].tx)
		aborted++
	}
	p.pending = append(p.pending[:0], p.pending[aborted:]...)
}

// readyForQuery ends a batch or a simple query. It finishes the pending requests up to and including the first one that
// ReadyForQuery answers: a Sync, a Query or a FunctionCall.
func (p *Parser) readyForQuery() {
	for i, request := range p.pending {
		p.finish(request.tx)
		if request.kind == 'S' || request.kind == 'Q' || request.kind == 'F' {
			p.pending = append(p.pending[:0], p.pending[i+1:]...)
			return
		}
	}
	p.pending = p.pending[:0]
}
