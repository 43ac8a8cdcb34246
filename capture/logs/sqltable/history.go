package sqltable

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"maps"

	"fengsui/capture/logs"
)

const (
	maxHistoryRows = 1_000_000
	minBlockRows   = 5000
	blockSlots     = 256 // more than maxHistoryRows can fill
)

// history remembers the newest rows below the floor, so that the floor can fall again without repeating them.
type history struct {
	Open block      `json:"open,omitzero"`  // the rows just below the floor
	Full []blockRef `json:"full,omitempty"` // the blocks below those, the lowest first
}

// block holds the rows from Floor up to the next block.
type block struct {
	Floor key    `json:"floor,omitzero"`
	Rows  rowSet `json:"rows"`
}

// blockRef names a block that is saved beside the position, so that it is written only once.
type blockRef struct {
	Slot     int    `json:"slot"`
	Rows     int    `json:"rows"`
	Checksum uint32 `json:"checksum"`
}

func (b blockRef) formatKey() string { return fmt.Sprint(logs.LocalKeyPrefix, "rows ", b.Slot) }

// rememberRows adds the first n rows of a pass to the history, before the floor rises above them.
func (r *reader) rememberRows(p *pass, n int) error {
	h := &r.position.History
	if h.Open.Rows == nil {
		h.Open = block{Floor: r.position.Floor, Rows: rowSet{}}
	}
	for i, id := range p.ids[:n] {
		h.Open.Rows[id] = true
		if next := p.keys[i+1]; len(h.Open.Rows) >= minBlockRows && next != p.keys[i] {
			if err := r.saveOpenBlock(); err != nil {
				return err
			}
			h.Open = block{Floor: next, Rows: rowSet{}}
		}
	}
	return nil
}

// saveOpenBlock adds the open block to the full ones, and drops those that exceed the limit.
func (r *reader) saveOpenBlock() error {
	h := &r.position.History
	text, err := json.Marshal(h.Open)
	if err != nil {
		return err
	}
	ref := blockRef{Rows: len(h.Open.Rows), Checksum: crc32.ChecksumIEEE(text)}
	rows := 0
	for _, full := range h.Full {
		rows += full.Rows
		ref.Slot = (full.Slot + 1) % blockSlots
	}
	for len(h.Full) > 0 && rows+ref.Rows-h.Full[0].Rows >= maxHistoryRows {
		if err := r.in.Keep(h.Full[0].formatKey(), []byte("{}")); err != nil {
			return err
		}
		rows -= h.Full[0].Rows
		h.Full = h.Full[1:]
	}
	h.Full = append(h.Full, ref)
	r.hasChanges = true
	return r.in.Keep(ref.formatKey(), text)
}

// lowerFloor moves the floor down by so many blocks, or to the end of the history.
func (r *reader) lowerFloor(blocks int) error {
	h := &r.position.History
	for ; blocks > 0 && h.Open.Rows != nil; blocks-- {
		below, err := r.loadHighestBlock()
		if err != nil {
			return err
		}
		maps.Copy(r.position.Rows, h.Open.Rows)
		// The database may take keys that differ for equal, so a pass can meet rows of the next block too.
		maps.Copy(r.position.Rows, below.Rows)
		r.position.Floor = h.Open.Floor
		r.position.RowsBelow = max(0, r.position.RowsBelow-int64(len(h.Open.Rows)))
		r.hasChanges = true
		if below.Rows == nil {
			*h = history{}
		} else {
			*h = history{Open: below, Full: h.Full[:len(h.Full)-1]}
		}
	}
	return nil
}

// loadHighestBlock returns the last of the full blocks. It returns the zero block if that is gone, or on another node.
func (r *reader) loadHighestBlock() (b block, _ error) {
	full := r.position.History.Full
	if len(full) == 0 {
		return b, nil
	}
	ref := full[len(full)-1]
	text, err := r.in.Position(ref.formatKey())
	if err != nil || text == nil || crc32.ChecksumIEEE(text) != ref.Checksum {
		return b, err
	}
	err = json.Unmarshal(text, &b)
	return b, err
}
