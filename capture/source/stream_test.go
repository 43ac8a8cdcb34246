package source_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"fengsui/capture/packettest"
	"fengsui/capture/source"
)

func TestPcapStream(t *testing.T) {
	c := packettest.NewCapture()
	c.TCP(packettest.Client, packettest.Server).Handshake().Close()
	plain := c.Pcap(binary.LittleEndian, false)
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write(c.PcapNG(binary.BigEndian)); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	read := func(in io.Reader, most int64) (source.Counters, error) {
		src, release, err := source.PcapStream("a.pcap", iotest.OneByteReader(in), most)
		if err != nil {
			return source.Counters{}, err
		}
		defer release()
		err = src.Run(t.Context(), func(*source.Frame) error { return nil })
		return src.Counters(), err
	}
	if got, err := read(bytes.NewReader(plain), int64(len(plain))); err != nil || got.Frames != 6 {
		t.Errorf("plain, at the limit: %+v, %v", got, err)
	}
	if got, err := read(&packed, 1<<20); err != nil || got.Frames != 6 {
		t.Errorf("compressed: %+v, %v", got, err)
	}
	if got, err := read(bytes.NewReader(plain[:len(plain)-1]),
		1<<20); err != nil || got.Frames != 5 || got.Truncated != 1 {
		t.Errorf("cut off: %+v, %v", got, err)
	}
	if _, err := read(bytes.NewReader(plain),
		100); err == nil || !strings.Contains(err.Error(), "unpacks to more than") {
		t.Errorf("over the limit: %v", err)
	}
	if _, err := read(strings.NewReader(strings.Repeat("no capture ", 9)), 1<<20); !errors.Is(err, source.ErrFormat) {
		t.Errorf("text: %v", err)
	}
}
