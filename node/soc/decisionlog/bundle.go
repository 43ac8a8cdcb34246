package decisionlog

import (
	"bytes"
	"compress/flate"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"

	"fengsui/cascade/acts"
	"fengsui/cascade/wire"
)

const (
	bundlePrefix   = "bulk." // precedes the topic of a bundle's members
	minBundleActs  = 32
	maxBundleActs  = 500
	maxBundleBytes = 128 << 10 // before compression
)

var errBundleTooLarge = errors.New("the actions do not fit into one record")

// bundle holds acts that differ only in their key, their ID and the end of their body. Sites exchange it as compressed
// JSON, so fields may only be added.
type bundle struct {
	BodyStart []byte   `json:"start"`
	BodyEnds  [][]byte `json:"ends"`
	Keys      []string `json:"keys"`
	// IDs are those that the acts would have if they were stored singly. An undo refers to them.
	IDs []string `json:"ids"`

	act acts.Act // has the origin and the times of all members
}

// bundleCaseOf returns the case of the bundles that may hold acts of c. Its key is that of c up to the first hyphen,
// which for an alert group is the day.
func bundleCaseOf(c acts.Case) acts.Case {
	day, _, _ := strings.Cut(c.Key, "-")
	return acts.Case{Topic: bundlePrefix + c.Topic, Home: c.Home, Key: day}
}

func isBundleTopic(topic string) bool { return strings.HasPrefix(topic, bundlePrefix) }

func encodeBundle(members []acts.Act) ([]byte, error) {
	b := bundle{BodyStart: members[0].Body}
	for _, a := range members {
		for !bytes.HasPrefix(a.Body, b.BodyStart) {
			b.BodyStart = b.BodyStart[:len(b.BodyStart)-1]
		}
	}
	for _, a := range members {
		b.BodyEnds = append(b.BodyEnds, a.Body[len(b.BodyStart):])
		b.Keys = append(b.Keys, a.Case.Key)
		b.IDs = append(b.IDs, a.ID)
	}
	plain, err := json.Marshal(b)
	if err != nil {
		return nil, err
	}
	var compressed bytes.Buffer
	w, err := flate.NewWriter(&compressed, flate.DefaultCompression)
	if err != nil {
		return nil, err
	}
	_, err = w.Write(plain)
	if err := errors.Join(err, w.Close()); err != nil {
		return nil, err
	}
	if len(members) > maxBundleActs || len(plain) > maxBundleBytes || compressed.Len() > wire.ActBodyBytesMax {
		return nil, errBundleTooLarge
	}
	return compressed.Bytes(), nil
}

// decodeBundle returns the bundle in an act. A malformed one has no members.
func decodeBundle(a acts.Act) *bundle {
	b := &bundle{act: a}
	b.act.Body = nil
	b.act.Order = a.At.UnixNano() // the bundle itself may have been ordered after other bundles
	plain := io.LimitReader(flate.NewReader(bytes.NewReader(a.Body)), maxBundleBytes)
	err := json.NewDecoder(plain).Decode(b)
	if err != nil || len(b.Keys) > maxBundleActs || len(b.IDs) != len(b.Keys) || len(b.BodyEnds) != len(b.Keys) {
		return &bundle{}
	}
	seen := make(map[string]bool, len(b.Keys))
	for i, key := range b.Keys {
		if seen[key] || bundleCaseOf(b.caseAt(i)) != a.Case || len(b.IDs[i]) != len(a.ID) {
			return &bundle{}
		}
		seen[key] = true
	}
	return b
}

func (b *bundle) caseAt(i int) acts.Case {
	return acts.Case{Topic: strings.TrimPrefix(b.act.Case.Topic, bundlePrefix), Home: b.act.Case.Home, Key: b.Keys[i]}
}

func (b *bundle) actAt(i int) acts.Act {
	a := b.act
	a.ID = b.IDs[i]
	a.Case = b.caseAt(i)
	a.Body = slices.Concat(b.BodyStart, b.BodyEnds[i])
	return a
}
