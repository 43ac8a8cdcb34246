package sqltable

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"
)

const (
	positionKey      = "row" // the key under which the Intake stores the position
	positionFormat   = 2
	releasedSeenRows = 8192        // the most digests that the first format holds
	releasedOverlap  = time.Minute // those digests reach no further back
)

// position records how far a table has been read.
type position struct {
	Format  int    `json:"format"`
	Floor   key    `json:"floor,omitzero"`   // each pass reads the rows from this key on
	Top     key    `json:"top,omitzero"`     // the highest key that was read
	Rows    rowSet `json:"rows"`             // the stored rows that a pass can meet
	Journal uint64 `json:"journal,omitzero"` // the point from which logs.Receipts knows of further stored rows
	// ByLength is set if the keys are numbers in text. Shorter keys then come first, so that 1000 follows 999.
	ByLength bool `json:"by_length,omitempty"`
	// HasReachedEnd is set once a pass has read to the end of the table. RowsAtEnd counts up to minRowsAtEnd after that.
	HasReachedEnd bool `json:"reached_end,omitempty"`
	RowsAtEnd     int  `json:"rows_at_end,omitempty"`
	// RowsBelow is the number of rows that are known to lie below the floor. It is valid if IsCounted is set.
	RowsBelow int64      `json:"rows_below,omitempty"`
	IsCounted bool       `json:"counted,omitempty"`
	Missed    missedRows `json:"missed,omitzero"`
	History   history    `json:"history,omitzero"`
	// Released is the position in the first format. It is kept until a pass has reached the end of the table.
	Released *releasedPosition `json:"released,omitempty"`
}

// releasedPosition is the first format of the position.
type releasedPosition struct {
	Last watermark `json:"last"`
	Seen []uint64  `json:"seen"` // digests of the newest rows
}

// rowSet holds the identities of rows. In JSON it is packed into one string.
type rowSet map[uint64]bool

// MarshalJSON implements json.Marshaler.
func (s rowSet) MarshalJSON() ([]byte, error) {
	packed := make([]byte, 0, 8*len(s))
	for id := range s {
		packed = binary.BigEndian.AppendUint64(packed, id)
	}
	return json.Marshal(packed)
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *rowSet) UnmarshalJSON(text []byte) error {
	var packed []byte
	if err := json.Unmarshal(text, &packed); err != nil {
		return err
	}
	if len(packed)%8 != 0 {
		return fmt.Errorf("the list of rows is cut off at byte %d", len(packed))
	}
	*s = make(rowSet, len(packed)/8)
	for id := range slices.Chunk(packed, 8) {
		(*s)[binary.BigEndian.Uint64(id)] = true
	}
	return nil
}

// parsePosition reads a position of either format. text is nil before the first run.
func (c *Config) parsePosition(text []byte, keyType string) (position, error) {
	p := position{Rows: rowSet{}}
	if text == nil {
		return p, nil
	}
	if err := json.Unmarshal(text, &p); err != nil || p.Format != 0 {
		return p, err
	}
	p.Released = &releasedPosition{}
	if err := json.Unmarshal(text, p.Released); err != nil {
		return p, err
	}
	slices.Sort(p.Released.Seen)
	last := p.Released.Last
	// Releases up to 0.5.0 saved MySQL's position in the input's zone.
	if c.Driver == MySQL {
		last.Time = replaceZone(last.Time, time.UTC)
	}
	switch {
	case !last.Any:
	case !last.Time.IsZero() && c.Driver == SQLite:
		p.Floor = key{textKey, last.Time.Add(-releasedOverlap).Format(time.DateTime)}
	case !last.Time.IsZero():
		p.Floor = c.makeKey(last.Time.Add(-releasedOverlap), keyType)
	case last.Text != "":
		p.Floor = key{textKey, last.Text}
	case !textType.MatchString(keyType): // The number does not tell how a text was padded, so text is read from its start.
		p.Floor = c.makeKey(last.Number-numberOverlap, keyType)
	}
	return p, nil
}

// includes reports whether the earlier release has stored a row that has the key k and one of the digests.
func (p *releasedPosition) includes(k key, digests ...uint64) bool {
	for _, digest := range digests {
		if _, found := slices.BinarySearch(p.Seen, digest); found {
			return true
		}
	}
	// That release took a text of digits for a number. It has forgotten digests only if its list is full.
	number, err := strconv.ParseInt(k.Text, 10, 64)
	isDigits := k.Kind == textKey && err == nil
	return isDigits && len(p.Seen) >= releasedSeenRows && number < p.Last.Number-numberOverlap
}
