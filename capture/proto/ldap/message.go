package ldap

import (
	"errors"

	"fengsui/capture/proto/ber"
)

// Operations: the application tags of RFC 4511.
const (
	BindRequest      = 0
	BindResponse     = 1
	UnbindRequest    = 2
	SearchRequest    = 3
	SearchEntry      = 4
	SearchDone       = 5
	ModifyRequest    = 6
	ModifyResponse   = 7
	AddRequest       = 8
	AddResponse      = 9
	DelRequest       = 10
	DelResponse      = 11
	ModDNRequest     = 12
	ModDNResponse    = 13
	CompareRequest   = 14
	CompareResponse  = 15
	AbandonRequest   = 16
	SearchReference  = 19
	ExtendedRequest  = 23
	ExtendedResponse = 24
	Intermediate     = 25
)

// Attribute is one value of an attribute, or an attribute without value.
type Attribute struct {
	Type, Value []byte
	HasValue    bool
}

// Request holds the parsed fields of an LDAP request.
//
// Types lists the names of the attributes that the request mentions, and Attributes has one element for each of their
// values. NewRDN, NewSuperior and DeleteOld belong to a ModDNRequest. Abandoned is the message ID that an
// AbandonRequest cancels.
type Request struct {
	Op                   uint8
	ID                   uint64
	DN                   []byte // the entry that the operation applies to, or the bind name
	HasDN                bool
	Version              uint8  // of a bind
	Mechanism            []byte // of a SASL bind
	Simple               bool   // a simple bind; Password is true if a password was sent
	Password             bool
	Scope, Deref         uint8 // of a search
	SizeLimit, TimeLimit uint64
	TypesOnly            bool
	Filter               []byte // the search filter, in the text form of RFC 4515
	Types                [][]byte
	Attributes           []Attribute
	NewRDN, NewSuperior  []byte
	DeleteOld            bool
	Name                 []byte // of an extended request
	Abandoned            uint64
}

// Response holds the parsed fields of an LDAP response. For a search entry, Types lists the names of its attributes,
// and Attributes has one element for each of their values. References holds the URIs of a SearchReference.
type Response struct {
	Op         uint8
	ID         uint64
	DN         []byte // DN of a search entry, or the matched DN of a result
	HasResult  bool
	Result     uint32
	Message    []byte // of a result
	Types      [][]byte
	Attributes []Attribute
	Name       []byte // of an extended or intermediate response
	References [][]byte
}

// ErrMalformed is returned for data that is not an LDAP message.
var ErrMalformed = errors.New("not an LDAP message")

// isRequest reports whether an operation is a request, and whether it is known.
func isRequest(opTag uint32) (request, known bool) {
	switch opTag {
	case BindRequest, UnbindRequest, SearchRequest, ModifyRequest, AddRequest, DelRequest, ModDNRequest,
		CompareRequest, AbandonRequest, ExtendedRequest:
		return true, true
	case BindResponse, SearchEntry, SearchDone, ModifyResponse, AddResponse, DelResponse, ModDNResponse,
		CompareResponse, SearchReference, ExtendedResponse, Intermediate:
		return false, true
	}
	return false, false
}

// flowUsage counts the data that all unfinished transactions of a flow hold.
type flowUsage struct{ bytes, responses int }

// budget counts the data that is kept for one transaction, so that it can be limited. bytes is the total length of the
// kept strings, and attributes counts the attribute names and values. flow holds the counts for the whole flow.
type budget struct {
	bytes, attributes int
	flow              *flowUsage
}

// clone returns a copy of b, truncated to the remaining budget, and charges its length.
func (bu *budget) clone(b []byte) []byte {
	remaining := max(0, min(transactionBytesMax-bu.bytes, flowBytesMax-bu.flow.bytes))
	b = b[:min(len(b), textMax, remaining)]
	bu.bytes += len(b)
	bu.flow.bytes += len(b)
	return append([]byte{}, b...)
}

// parseEnvelope returns the ID and the operation of a message.
func parseEnvelope(b []byte) (id uint64, op ber.Element, err error) {
	r := ber.NewReader(b)
	seq, err := r.Expect(ber.Sequence)
	if err != nil {
		return 0, op, ErrMalformed
	}
	in := seq.Inside()
	n, err := in.Expect(ber.Integer)
	if err != nil {
		return 0, op, ErrMalformed
	}
	id, ok := n.Uint()
	op, err = in.Next()
	// op.ID is the element's identifier octet, whose top two bits are the class, and op.Tag is its tag number. The
	// operation must have a tag of the application class, 0x40.
	if err != nil || !ok || op.ID&0xc0 != 0x40 {
		return 0, op, ErrMalformed
	}
	if _, known := isRequest(op.Tag); !known {
		return 0, op, ErrMalformed
	}
	return id, op, nil
}

func readOctetString(r *ber.Reader) ([]byte, bool) {
	e, err := r.Expect(ber.OctetString)
	if err != nil {
		return nil, false
	}
	return e.Octets(), true
}

func readUint(r *ber.Reader, id byte) (uint64, bool) {
	e, err := r.Expect(id)
	if err != nil {
		return 0, false
	}
	return e.Uint()
}

// parse reads a request's operation.
func (re *Request) parse(op *ber.Element, txBudget *budget) bool {
	re.Op = uint8(op.Tag)
	switch re.Op {
	case UnbindRequest:
		return true
	case AbandonRequest:
		re.Abandoned, _ = op.Uint()
		return true
	case DelRequest:
		re.DN = txBudget.clone(op.Body)
		re.HasDN = true
		return true
	case ExtendedRequest:
		r := op.Inside()
		// This element is the requestName, the OID of the operation. ber.Context(n) is the identifier octet of a
		// primitive element with the context-specific tag n, and ber.Explicit(n) that of a constructed one.
		e, err := r.Expect(ber.Context(0))
		re.Name = txBudget.clone(e.Body)
		return err == nil
	}
	r := op.Inside()
	if re.Op == BindRequest {
		return re.parseBind(&r, txBudget)
	}
	dn, ok := readOctetString(&r)
	if !ok {
		return false
	}
	re.DN = txBudget.clone(dn)
	re.HasDN = true
	switch re.Op {
	case SearchRequest:
		return re.parseSearch(&r, txBudget)
	case ModifyRequest:
		return re.parseModify(&r, txBudget)
	case AddRequest:
		seq, err := r.Expect(ber.Sequence)
		if err != nil {
			return false
		}
		re.Types, re.Attributes, ok = parseAttributes(seq.Inside(), txBudget)
		return ok
	case ModDNRequest:
		rdn, ok := readOctetString(&r)
		if !ok {
			return false
		}
		re.NewRDN = txBudget.clone(rdn)
		if e, ok := r.Optional(ber.Boolean); ok {
			re.DeleteOld = e.Bool()
		}
		if e, ok := r.Optional(ber.Context(0)); ok {
			re.NewSuperior = txBudget.clone(e.Body)
		}
	case CompareRequest:
		seq, err := r.Expect(ber.Sequence)
		if err != nil {
			return false
		}
		in := seq.Inside()
		kind, ok1 := readOctetString(&in)
		value, ok2 := readOctetString(&in)
		if !ok1 || !ok2 {
			return false
		}
		re.Types = [][]byte{txBudget.clone(kind)}
		re.Attributes = []Attribute{{Type: re.Types[0], Value: txBudget.clone(value), HasValue: true}}
	}
	return true
}

func (re *Request) parseBind(r *ber.Reader, txBudget *budget) bool {
	v, ok := readUint(r, ber.Integer)
	if !ok {
		return false
	}
	name, ok := readOctetString(r)
	if !ok {
		return false
	}
	re.Version = uint8(min(v, 255))
	re.DN = txBudget.clone(name)
	re.HasDN = true
	auth, err := r.Next()
	if err != nil {
		return false
	}
	switch auth.ID {
	case ber.Context(0):
		// This is a simple bind, and the body is the password.
		re.Simple = true
		re.Password = len(auth.Body) > 0
	case ber.Explicit(3): // SASL
		in := auth.Inside()
		m, ok := readOctetString(&in)
		re.Mechanism = txBudget.clone(m)
		return ok
	case ber.Context(9), ber.Context(10), ber.Context(11): // Microsoft's Sicily authentication
		re.Mechanism = []byte("NTLM")
	}
	return true
}

func (re *Request) parseSearch(r *ber.Reader, txBudget *budget) bool {
	scope, ok1 := readUint(r, ber.Enumerated)
	deref, ok2 := readUint(r, ber.Enumerated)
	sizeLimit, ok3 := readUint(r, ber.Integer)
	timeLimit, ok4 := readUint(r, ber.Integer)
	typesOnly, err := r.Expect(ber.Boolean)
	if !ok1 || !ok2 || !ok3 || !ok4 || err != nil {
		return false
	}
	re.Scope = uint8(scope)
	re.Deref = uint8(deref)
	re.SizeLimit = sizeLimit
	re.TimeLimit = timeLimit
	re.TypesOnly = typesOnly.Bool()
	filter, err := r.Next()
	if err != nil {
		return false
	}
	re.Filter = txBudget.clone(appendFilter(nil, &filter, 0))
	list, ok := r.Optional(ber.Sequence)
	if !ok {
		return true
	}
	for in := list.Inside(); in.More() && txBudget.attributes < attributesMax; txBudget.attributes++ {
		a, ok := readOctetString(&in)
		if !ok {
			return false
		}
		re.Types = append(re.Types, txBudget.clone(a))
	}
	return true
}

func (re *Request) parseModify(r *ber.Reader, txBudget *budget) bool {
	list, err := r.Expect(ber.Sequence)
	if err != nil {
		return false
	}
	for in := list.Inside(); in.More(); {
		change, err := in.Expect(ber.Sequence)
		if err != nil {
			return false
		}
		changeFields := change.Inside()
		// Skip the kind of change: add, delete or replace.
		if _, ok := readUint(&changeFields, ber.Enumerated); !ok {
			return false
		}
		types, attributes, ok := parseAttributes(changeFields, txBudget)
		if !ok {
			return false
		}
		re.Types = append(re.Types, types...)
		re.Attributes = append(re.Attributes, attributes...)
	}
	return true
}

// parseAttributes parses a list of attributes, each a sequence of a type and a set of values.
func parseAttributes(r ber.Reader, txBudget *budget) (types [][]byte, list []Attribute, ok bool) {
	for r.More() {
		if txBudget.attributes >= attributesMax {
			break
		}
		e, err := r.Expect(ber.Sequence)
		if err != nil {
			return types, list, false
		}
		in := e.Inside()
		name, ok := readOctetString(&in)
		if !ok {
			return types, list, false
		}
		attributeType := txBudget.clone(name)
		types = append(types, attributeType)
		txBudget.attributes++
		values, found := in.Optional(ber.Set)
		if !found {
			continue
		}
		for vals := values.Inside(); vals.More() && txBudget.attributes < attributesMax; txBudget.attributes++ {
			v, ok := readOctetString(&vals)
			if !ok {
				return types, list, false
			}
			list = append(list, Attribute{Type: attributeType, Value: txBudget.clone(v), HasValue: true})
		}
	}
	return types, list, true
}

// parse reads a response's operation.
func (re *Response) parse(op *ber.Element, txBudget *budget) bool {
	re.Op = uint8(op.Tag)
	r := op.Inside()
	switch re.Op {
	case SearchEntry:
		dn, ok := readOctetString(&r)
		if !ok {
			return false
		}
		re.DN = txBudget.clone(dn)
		seq, err := r.Expect(ber.Sequence)
		if err != nil {
			return false
		}
		re.Types, re.Attributes, ok = parseAttributes(seq.Inside(), txBudget)
		return ok
	case SearchReference:
		for r.More() && txBudget.attributes < attributesMax {
			uri, ok := readOctetString(&r)
			if !ok {
				return false
			}
			txBudget.attributes++
			re.References = append(re.References, txBudget.clone(uri))
		}
		return true
	case Intermediate:
		if e, ok := r.Optional(ber.Context(0)); ok {
			re.Name = txBudget.clone(e.Body)
		}
		return true
	}
	// All other responses begin with an LDAPResult: the result code, the matched DN and a message.
	code, ok := readUint(&r, ber.Enumerated)
	if !ok {
		return false
	}
	re.HasResult = true
	re.Result = uint32(min(code, 1<<32-1))
	dn, ok1 := readOctetString(&r)
	message, ok2 := readOctetString(&r)
	re.DN, re.Message = txBudget.clone(dn), txBudget.clone(message)
	if re.Op == ExtendedResponse {
		for r.More() {
			e, err := r.Next()
			if err != nil {
				break
			}
			if e.ID == ber.Context(10) { // responseName
				re.Name = txBudget.clone(e.Body)
			}
		}
	}
	return ok1 && ok2
}
