package tlcp

import (
	"bytes"
	"crypto/cipher"
	"errors"
	"hash"
	"io"
	"slices"
	"strings"
	"testing"
)

// keyed is a connection under fixed keys, the same in both directions, to which said is played.
func keyed(s Suite, said []byte) (*Conn, *recording) {
	other := &recording{said: bytes.NewReader(said)}
	c := newConn(other)
	for _, d := range []*halfConn{&c.in, &c.out} {
		p, _, err := s.protections([]byte("master"), []byte("client"), []byte("server"))
		d.setProtection(must(p, err))
	}
	return c, other
}

// sealed returns a record for each text.
func sealed(s Suite, texts ...string) []byte {
	c, other := keyed(s, nil)
	for _, text := range texts {
		must(c.Write([]byte(text)))
	}
	return other.heard.Bytes()
}

func TestRecordsCannotBeChangedRepeatedOrCutOff(t *testing.T) {
	for _, s := range []Suite{SuiteGCM, SuiteCBC} {
		read := func(said []byte) (string, error) {
			c, _ := keyed(s, said)
			got, err := io.ReadAll(c)
			return string(got), err
		}
		record := sealed(s, "once")
		for bit := range 8 * len(record) {
			changed := bytes.Clone(record)
			changed[bit/8] ^= 1 << (bit % 8)
			if got, err := read(changed); got != "" || err == nil {
				t.Errorf("%x, bit %d: %q, %v", s, bit, got, err)
			}
		}
		if got, _ := read(slices.Concat(record, record)); got != "once" {
			t.Errorf("%x, repeated: %q", s, got)
		}
		if _, err := read(record); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("%x, cut off: %v", s, err)
		}
	}
}

// traced notes the work that a MAC is given: the length of each write, and -1 for each sum.
type traced struct {
	hash.Hash
	work []int
}

func (tr *traced) Write(p []byte) (int, error) {
	tr.work = append(tr.work, len(p))
	return tr.Hash.Write(p)
}

func (tr *traced) Sum(b []byte) []byte {
	tr.work = append(tr.work, -1)
	return tr.Hash.Sum(b)
}

func TestCBCIsNoPaddingOracle(t *testing.T) {
	const size = 320
	var first []int
	for padding := range 256 {
		length := size - 32 - 1 - padding
		for name, spoil := range map[string]int{
			"nothing":           -1,
			"MAC":               length,
			"first of padding":  length + 32,
			"middle of padding": size - 1 - padding/2,
		} {
			c, other := keyed(SuiteCBC, nil)
			p := c.in.protection.(*cbc)
			content, iv := randomBytes(length), randomBytes(16)
			p.mac.Write(slices.Concat(additionalData(0, recordData, length), content))
			data := slices.Concat(content, p.mac.Sum(nil), bytes.Repeat([]byte{byte(padding)}, padding+1))
			if spoil >= 0 {
				data[spoil] ^= 0x40
			}
			cipher.NewCBCEncrypter(p.block, iv).CryptBlocks(data, data)
			other.said = bytes.NewReader(slices.Concat(appendHeader(nil, recordData, 16+size), iv, data))
			mac := &traced{Hash: p.mac}
			p.mac = mac

			got, err := c.expectRecord(recordData)
			if f, failed := errors.AsType[*alertError](err); spoil < 0 && !bytes.Equal(got, content) ||
				spoil >= 0 && (!failed || f.alert != alertBadRecordMAC) {
				t.Fatalf("padding %d, %s spoilt: %v", padding, name, err)
			}
			if first == nil {
				first = mac.work
			}
			if !slices.Equal(mac.work, first) {
				t.Fatalf("padding %d, %s spoilt: the MAC did other work than for another record of this size", padding,
					name)
			}
		}
	}
}

func FuzzRecords(f *testing.F) {
	f.Add(sealed(SuiteGCM, "烽", "燧"))
	f.Add(sealed(SuiteCBC, "烽", "燧"))
	f.Fuzz(func(t *testing.T, said []byte) {
		for _, s := range []Suite{SuiteGCM, SuiteCBC} {
			c, _ := keyed(s, said)
			if got, err := io.ReadAll(c); err == nil || !strings.HasPrefix("烽燧", string(got)) {
				t.Errorf("read %q, which nobody sent, or an end that nobody announced: %v", got, err)
			}
		}
	})
}
