package gossip

import (
	"errors"
	"fmt"

	"github.com/hashicorp/memberlist"
)

// MetaBytesMax is memberlist's bound on the encoded metadata of a node.
const MetaBytesMax = memberlist.MetaMaxSize

const (
	metaVersion    = 1
	metaFieldMax   = 255
	metaFieldCount = 4
)

// Errors of the metadata codec.
var (
	ErrMetaSize      = errors.New("node metadata too long")
	ErrMetaMalformed = errors.New("malformed node metadata")
)

// Meta is the metadata that a node publishes about itself. It is not verified, because the nodes of a site trust each
// other.
type Meta struct {
	Addr    string // host:port of the node's link transport
	Version string // program version
	Role    string // free-form, such as voter or probe
	// Cut is the time (RFC 3339) at which the connection to the parent site went down. It is set only on the node that
	// maintains that connection, and is empty while the connection is up.
	Cut string
	// Level ranks what this node can do. It is 0 from the releases that send none.
	Level uint8
}

// Encode returns the wire encoding.
func (m Meta) Encode() ([]byte, error) {
	fields := [metaFieldCount]string{m.Addr, m.Version, m.Role, m.Cut}
	b := []byte{metaVersion}
	for i, f := range fields {
		if len(f) > metaFieldMax {
			return nil, fmt.Errorf("%w: field %d has %d bytes, at most %d", ErrMetaSize, i, len(f), metaFieldMax)
		}
		b = append(append(b, byte(len(f))), f...)
	}
	// Release 0.7.0 reads the two ones as "signs its data" and "keeps decisions".
	b = append(b, 1, 1, m.Level)
	if len(b) > MetaBytesMax {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", ErrMetaSize, len(b), MetaBytesMax)
	}
	return b, nil
}

// ParseMeta decodes the wire encoding.
func ParseMeta(b []byte) (Meta, error) {
	if len(b) == 0 || len(b) > MetaBytesMax {
		return Meta{}, fmt.Errorf("%w: %d bytes", ErrMetaMalformed, len(b))
	}
	if b[0] != metaVersion {
		return Meta{}, fmt.Errorf("%w: version %d", ErrMetaMalformed, b[0])
	}
	var fields [metaFieldCount]string
	at := 1
	for i := range fields {
		if at >= len(b) || at+1+int(b[at]) > len(b) {
			return Meta{}, fmt.Errorf("%w: field %d at offset %d runs past the end", ErrMetaMalformed, i, at)
		}
		fields[i] = string(b[at+1 : at+1+int(b[at])])
		at += 1 + int(b[at])
	}
	var trailing [3]byte
	copy(trailing[:], b[at:])
	return Meta{Addr: fields[0], Version: fields[1], Role: fields[2], Cut: fields[3], Level: trailing[2]}, nil
}
