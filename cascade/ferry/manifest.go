package ferry

import (
	"encoding/json"
	"errors"
	"math"

	"golang.org/x/crypto/cryptobyte"

	"fengsui/cascade/ferry/feed"
)

const (
	feedsMax         = 2048 // per link and direction
	feedNameBytesMax = 512
	manifestBytesMax = 4 << 20
	partsMax         = 1024 // per file
)

// manifest is the table of contents of a data file, and the sender's whole account of the link.
type manifest struct {
	Series  string `json:"series"` // random; a sender begins a new series each time it starts
	Number  uint64 `json:"number"` // counts the files of the series from 1
	Listens bool   `json:"listens,omitempty"`
	// HasCheckpoints says that the sender can write everything since a given time again.
	HasCheckpoints bool `json:"has_checkpoints,omitempty"`
	// Pauses are the times before the sender's last series in which it knows of no file of its own, the oldest first.
	Pauses []feed.Period `json:"pauses,omitempty"`

	Feeds map[string]announcement `json:"feeds,omitempty"`
	Parts []part                  `json:"parts,omitempty"`
	Notes map[string][]byte       `json:"notes,omitempty"`

	// AckedSeries is the newest series of the other side that the sender knows. Acks refers to its positions.
	AckedSeries string                   `json:"acked_series,omitempty"`
	Acks        map[string]*receivedFeed `json:"acks,omitempty"`
}

// announcement says that the positions after Floor, up to End, have been written to files.
type announcement struct {
	Log   string `json:"log,omitempty"`
	Floor uint64 `json:"floor,omitempty"`
	// Base is End at the beginning of the series. What earlier series said about later positions no longer counts,
	// because the sender may have been restored from a backup, and may use those positions again.
	Base uint64 `json:"base,omitempty"`
	End  uint64 `json:"end,omitempty"`
}

// part is a range of a feed. Its data follows the manifest.
type part struct {
	Feed string `json:"feed"`
	Range
	data []byte
}

func newPart(name string, p feed.Part) part {
	return part{Feed: name, Range: Range{First: p.First, Last: p.Last}, data: p.Data}
}

var errMalformed = errors.New("its content cannot be read")

func (m *manifest) encode() ([]byte, error) {
	text, err := json.Marshal(m)
	if err != nil {
		return nil, err
	}
	var b cryptobyte.Builder
	b.AddUint32LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(text) })
	for _, p := range m.Parts {
		b.AddUint32LengthPrefixed(func(b *cryptobyte.Builder) { b.AddBytes(p.data) })
	}
	return b.Bytes()
}

func readSection(s *cryptobyte.String) (section []byte, ok bool) {
	var size uint32
	ok = s.ReadUint32(&size) && size <= FileBytesMax && s.ReadBytes(&section, int(size))
	return section, ok
}

func decodeManifest(content []byte) (*manifest, error) {
	s := cryptobyte.String(content)
	text, ok := readSection(&s)
	m := &manifest{}
	if !ok || len(text) > manifestBytesMax || json.Unmarshal(text, m) != nil || !m.isValid() {
		return nil, errMalformed
	}
	for i := range m.Parts {
		p := &m.Parts[i]
		_, announced := m.Feeds[p.Feed]
		p.data, ok = readSection(&s)
		if !ok || !announced || !p.isValid() {
			return nil, errMalformed
		}
	}
	if !s.Empty() {
		return nil, errMalformed
	}
	return m, nil
}

func (m *manifest) isValid() bool {
	const idBytesMax = 64
	for name, a := range m.Feeds {
		if len(name) > feedNameBytesMax || len(a.Log) > idBytesMax || a.End == math.MaxUint64 {
			return false
		}
	}
	for _, ack := range m.Acks {
		if ack == nil || len(ack.Have) > rangesMax {
			return false
		}
	}
	isNumbered := m.Series != "" && len(m.Series) <= idBytesMax && m.Number > 0
	return isNumbered && len(m.Feeds) <= feedsMax && len(m.Acks) <= feedsMax && len(m.Parts) <= partsMax && len(m.Pauses) <= pausesMax
}
