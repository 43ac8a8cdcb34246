package source

import (
	"bytes"
	"context"
	"errors"
	"io"
)

// memory is a Source that reads a capture held in memory.
type memory struct {
	fileSource
	name string
	data []byte
}

// PcapBytes returns a source that reads an uncompressed pcap or pcapng capture as fast as it can. name is used in
// errors.
func PcapBytes(name string, data []byte) Source { return &memory{name: name, data: data} }

// Run implements Source.
func (m *memory) Run(ctx context.Context, emit func(*Frame) error) error {
	defer m.counts.publish() // makes the final counts visible to other goroutines
	r, err := newReader(bytes.NewReader(m.data), m.name, &m.counts, readAhead)
	o := &openedFile{r: r, iface: m.name}
	// advance reads the next frame into o.f, and deliver passes it to emit. A disabled pacer adds no delays.
	for err == nil && ctx.Err() == nil {
		if err = m.advance(o); errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = m.deliver(ctx, &o.f, &pacer{disabled: true}, emit)
		}
	}
	return err
}
