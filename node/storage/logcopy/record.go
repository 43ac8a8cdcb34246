package logcopy

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"sync"

	"github.com/klauspost/compress/zstd"

	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// A record consists of a 4-byte magic, the 4-byte size of the body, the 4-byte CRC-32 of the body, and the body.
// Numbers are little-endian. The body is a batch, compressed with zstd and then encrypted.
const (
	magic             = "FC1\x9d"
	recordHeaderBytes = 12
	decodedBytesMax   = 128 << 20
	recordAAD         = "fengsui log copy v1"
)

// codec encodes and decodes records. The zstd state is created lazily, so a node without peers never allocates it.
type codec struct {
	sealer  wal.Sealer
	encoder func() (*zstd.Encoder, error)
	decoder func() (*zstd.Decoder, error)
}

func newCodec(sealer wal.Sealer) codec {
	return codec{
		sealer: sealer,
		encoder: sync.OnceValues(func() (*zstd.Encoder, error) {
			return zstd.NewWriter(nil, zstd.WithEncoderConcurrency(1), zstd.WithEncoderLevel(zstd.SpeedFastest),
				zstd.WithWindowSize(1<<20))
		}),
		decoder: sync.OnceValues(func() (*zstd.Decoder, error) {
			return zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(decodedBytesMax))
		}),
	}
}

func (c codec) encode(b *event.Batch) ([]byte, error) {
	z, err := c.encoder()
	if err != nil {
		return nil, err
	}
	// The size and the checksum are filled in once the body is known.
	record := make([]byte, recordHeaderBytes)
	copy(record, magic)
	compressed := z.EncodeAll(b.AppendBinary(nil), nil)
	record = c.sealer.Seal(record, compressed, []byte(recordAAD))
	binary.LittleEndian.PutUint32(record[4:], uint32(len(record)-recordHeaderBytes))
	binary.LittleEndian.PutUint32(record[8:], crc32.ChecksumIEEE(record[recordHeaderBytes:]))
	return record, nil
}

func (c codec) decode(body []byte, b *event.Batch) error {
	z, err := c.decoder()
	if err != nil {
		return err
	}
	packed, err := c.sealer.Open(nil, body, []byte(recordAAD))
	if err != nil {
		return fmt.Errorf("decrypt logs: %w", err)
	}
	plain, err := z.DecodeAll(packed, nil)
	if err != nil {
		return fmt.Errorf("decompress logs: %w", err)
	}
	b.Reset()
	return b.Decode(plain)
}

// splitRecords returns the bodies of a file's intact records, the end of the last one, and the number of damaged bytes
// before that end.
func splitRecords(file []byte) (bodies [][]byte, end, damaged int) {
	at := 0
	for {
		n := bytes.Index(file[at:], []byte(magic))
		at += n
		if n < 0 || len(file)-at < recordHeaderBytes {
			return bodies, end, damaged
		}
		size := uint64(binary.LittleEndian.Uint32(file[at+4:]))
		body := file[at+recordHeaderBytes:]
		validSize := size > 0 && size <= uint64(len(body))
		if !validSize || crc32.ChecksumIEEE(body[:size]) != binary.LittleEndian.Uint32(file[at+8:]) {
			at++ // search for the next magic
			continue
		}
		bodies = append(bodies, body[:size])
		damaged = damaged + at - end
		at += recordHeaderBytes + int(size)
		end = at
	}
}
