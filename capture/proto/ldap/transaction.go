package ldap

import (
	"strconv"

	"fengsui/capture/event"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// Progress of one direction of a transaction: the request, or the responses.
const (
	NotStarted = iota
	Begun      // the server has answered, but not finished
	Done
)

// Transaction is a request with its responses.
type Transaction struct {
	proto.State
	Request   *Request   // nil when it was not seen
	Responses []Response // the first responses, up to the limits
	Count     uint64     // total number of responses
	StartTLS  bool       // the flow continues as TLS
	budget    budget     // limits the data that is kept for the transaction
	done      [2]bool    // indexed by flow.Direction
}

var _ proto.Transaction = (*Transaction)(nil)

// Protocol implements proto.Transaction.
func (t *Transaction) Protocol() string { return "ldap" }

// Progress implements proto.Transaction.
func (t *Transaction) Progress(dir flow.Direction) int {
	switch {
	case t.done[dir]:
		return Done
	case dir == flow.ToClient && t.Count > 0:
		return Begun
	}
	return NotStarted
}

// Complete implements proto.Transaction.
func (t *Transaction) Complete(dir flow.Direction) bool { return t.done[dir] }

// finish completes both sides, because no more responses will arrive.
func (t *Transaction) finish() {
	for _, dir := range [2]flow.Direction{flow.ToServer, flow.ToClient} {
		if !t.done[dir] {
			t.done[dir] = true
			t.Touch(dir) // makes the rules inspect this side again
		}
	}
}

// Event implements proto.Transaction. It adds the transaction's fields to the log event e.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "network")
	if request := t.Request; request != nil {
		e.Uint(event.LDAPRequestMessageID, request.ID)
		e.Str(event.LDAPRequestOperation, OperationName(request.Op))
		request.addToEvent(e)
	}
	if t.Count == 0 {
		return
	}
	e.Uint(event.LDAPResponseCount, t.Count)
	ops := make([]string, 0, len(t.Responses))
	distinguishedNames := make([]string, 0, len(t.Responses))
	for i := range t.Responses {
		ops = append(ops, OperationName(t.Responses[i].Op))
		distinguishedNames = append(distinguishedNames, string(t.Responses[i].DN))
	}
	e.Strs(event.LDAPResponsesOperation, ops)
	e.Strs(event.LDAPResponsesDn, distinguishedNames)
	if len(t.Responses) == 0 {
		return
	}
	last := &t.Responses[len(t.Responses)-1]
	if last.HasResult {
		e.Str(event.LDAPResponsesResultCode, ResultName(last.Result))
		e.Bytes(event.LDAPResponsesMessage, last.Message)
		// 0 is success, and 14 is a SASL bind in progress.
		if last.Result == 0 || last.Result == 14 {
			e.Str(event.EventOutcome, "success")
		} else {
			e.Str(event.EventOutcome, "failure")
		}
	}
	e.Bytes(event.LDAPResponsesName, last.Name)
	if t.StartTLS {
		e.Bool(event.LDAPStartTLS, true)
	}
	t.loginAttempt().Report(e) // for a bind, adds the result of the login to e
}

// addToEvent adds the fields of the request's operation to e. re.Types lists the names of the attributes that the
// request mentions. re.Password records only whether a password was sent.
func (re *Request) addToEvent(e *event.Event) {
	switch re.Op {
	case BindRequest:
		e.Uint(event.LDAPRequestBindRequestVersion, uint64(re.Version))
		e.Bytes(event.LDAPRequestBindRequestName, re.DN)
		e.Bytes(event.LDAPRequestBindRequestSaslMechanism, re.Mechanism)
		if re.Simple {
			e.Bool(event.LDAPRequestBindRequestPasswordSent, re.Password)
		}
		e.Bytes(event.UserName, re.DN)
	case SearchRequest:
		e.Bytes(event.LDAPRequestSearchRequestBaseObject, re.DN)
		e.Uint(event.LDAPRequestSearchRequestScope, uint64(re.Scope))
		e.Uint(event.LDAPRequestSearchRequestDerefAlias, uint64(re.Deref))
		e.Uint(event.LDAPRequestSearchRequestSizeLimit, re.SizeLimit)
		e.Uint(event.LDAPRequestSearchRequestTimeLimit, re.TimeLimit)
		e.Bool(event.LDAPRequestSearchRequestTypesOnly, re.TypesOnly)
		e.Bytes(event.LDAPRequestSearchRequestFilter, re.Filter)
		e.Strs(event.LDAPRequestSearchRequestAttributes, toStrings(re.Types))
	case ModifyRequest:
		e.Bytes(event.LDAPRequestModifyRequestObject, re.DN)
		e.Strs(event.LDAPRequestModifyRequestAttributes, toStrings(re.Types))
	case AddRequest:
		e.Bytes(event.LDAPRequestAddRequestEntry, re.DN)
		e.Strs(event.LDAPRequestAddRequestAttributes, toStrings(re.Types))
	case DelRequest:
		e.Bytes(event.LDAPRequestDelRequestDn, re.DN)
	case ModDNRequest:
		e.Bytes(event.LDAPRequestModDnRequestEntry, re.DN)
		e.Bytes(event.LDAPRequestModDnRequestNewRdn, re.NewRDN)
		e.Bool(event.LDAPRequestModDnRequestDeleteOldRdn, re.DeleteOld)
		e.Bytes(event.LDAPRequestModDnRequestNewSuperior, re.NewSuperior)
	case CompareRequest:
		e.Bytes(event.LDAPRequestCompareRequestEntry, re.DN)
		e.Strs(event.LDAPRequestCompareRequestAttribute, toStrings(re.Types))
	case ExtendedRequest:
		e.Bytes(event.LDAPRequestExtendedRequestName, re.Name)
	case AbandonRequest:
		e.Uint(event.LDAPRequestAbandonRequestMessageID, re.Abandoned)
	}
}

func toStrings(list [][]byte) []string {
	out := make([]string, 0, len(list))
	for _, b := range list {
		out = append(out, string(b))
	}
	return out
}

// OperationName returns the name of an operation in rules and EVE logs.
func OperationName(op uint8) string {
	for name, n := range Operations {
		if n == uint64(op) {
			return name
		}
	}
	return strconv.Itoa(int(op))
}

// ResultName returns the name of a result code in rules and EVE logs.
func ResultName(n uint32) string {
	for name, m := range Results {
		if m == uint64(n) {
			return name
		}
	}
	return strconv.Itoa(int(n))
}
