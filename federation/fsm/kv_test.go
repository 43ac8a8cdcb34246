package fsm_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"

	"go.etcd.io/bbolt"

	"fengsui/internal/testenv"
)

// Kinds of the test table.
const (
	kindPut    uint16 = 1 // key '=' value; a key "no…" is refused with code 7
	kindDelete uint16 = 2 // key
	kindCount  uint16 = 3 // takes a number from the bucket's sequence; answers it
	kindNest   uint16 = 4 // bucket '/' key '=' value
	kindPanic  uint16 = 5
	kindID     uint16 = 6 // remembers id and time
	kindChain  uint16 = 7 // a chain: writes, then has others follow
)

// chain is the body of kindChain, and of anything else that follows from one.
type chain struct {
	Key  string   `json:",omitempty"`
	Then []chain  `json:",omitempty"`
	Wake []string `json:",omitempty"`
	Kind uint16   `json:",omitempty"` // 0 = kindChain
	Body string   `json:",omitempty"` // of another kind
}

func (c chain) command() ledger.Command {
	if c.Kind != 0 {
		return command(c.Kind, c.Body)
	}
	b, err := json.Marshal(c)
	if err != nil {
		panic(err)
	}
	return command(kindChain, string(b))
}

// codedError is how a table gives its refusals a number.
type codedError uint32

func (e codedError) Error() string { return fmt.Sprintf("refused with %d", uint32(e)) }
func (e codedError) Code() uint32  { return uint32(e) }

// kv is a table that uses everything a table may use of a bucket.
type kv struct{}

func (kv) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	b, body := tx.Bucket(), c.Body
	switch c.Kind {
	case kindPut:
		if bytes.HasPrefix(body, []byte("no")) {
			return nil, fmt.Errorf("putting: %w", codedError(7))
		}
		key, value, ok := bytes.Cut(body, []byte("="))
		if !ok {
			return nil, errors.New("no equals sign")
		}
		old := b.Get(key)
		return old, b.Put(key, value)
	case kindDelete:
		return nil, b.Delete(body)
	case kindCount:
		n, err := b.NextSequence()
		return binary.BigEndian.AppendUint64(nil, n), err
	case kindNest:
		path, value, _ := bytes.Cut(body, []byte("="))
		name, key, _ := bytes.Cut(path, []byte("/"))
		in, err := b.CreateBucketIfNotExists(name)
		if err != nil {
			return nil, err
		}
		if _, err := in.NextSequence(); err != nil {
			return nil, err
		}
		return nil, in.Put(key, value)
	case kindPanic:
		panic("a bug in the table")
	case kindChain:
		var x chain
		if err := json.Unmarshal(body, &x); err != nil {
			return nil, err
		}
		for _, next := range x.Then {
			tx.Then(next.command())
		}
		for _, topic := range x.Wake {
			tx.Wake(topic)
		}
		return []byte(x.Key), b.Put([]byte(x.Key), []byte("chained"))
	default:
		return nil, b.Put(c.ID[:], binary.BigEndian.AppendUint64(nil, uint64(c.At.UnixNano())))
	}
}

func kvSpec() fsm.Spec {
	return fsm.Spec{
		Name:       "kv",
		Kinds:      []uint16{kindPut, kindDelete, kindCount, kindNest, kindPanic, kindID, kindChain},
		MaxVersion: 2,
		Table:      kv{},
	}
}

func command(kind uint16, body string) ledger.Command {
	return ledger.Command{
		Kind:    kind,
		Version: 1,
		At:      time.Unix(1_700_000_000, 5).UTC(),
		ID:      [16]byte{1, 2, 3},
		Body:    []byte(body),
	}
}

func put(key, value string) ledger.Command { return command(kindPut, key+"="+value) }

// script reaches every kind, with refusals, nesting and overwriting.
func script() []ledger.Command {
	var cmds []ledger.Command
	for i := range 600 {
		cmds = append(cmds, put(fmt.Sprintf("key%03d", i*7%500), fmt.Sprintf("value %d", i)))
		switch i % 5 {
		case 0:
			cmds = append(cmds, command(kindCount, ""))
		case 1:
			cmds = append(cmds, command(kindNest, fmt.Sprintf("bucket%d/key%d=%d", i%3, i, i)))
		case 2:
			cmds = append(cmds, command(kindDelete, fmt.Sprintf("key%03d", i)))
		case 3:
			cmds = append(cmds, command(kindPut, "no good=1"), command(kindPut, "nothing"))
		case 4:
			c := command(kindID, "")
			c.ID[0] = byte(i)
			cmds = append(cmds, c)
		}
	}
	return cmds
}

func get(t testing.TB, f *fsm.FSM, key string) string {
	t.Helper()
	var value string
	err := f.View(func(tx *bbolt.Tx) error {
		value = string(tx.Bucket([]byte("kv")).Get([]byte(key)))
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return value
}

func TestRoundTrip(t *testing.T) {
	testenv.Slow(t)
	results := fsmtest.RoundTrip(t, kvSpec(), script()...)
	refused := 0
	for _, r := range results {
		var ref *ledger.Refusal
		if errors.As(r.Err, &ref) {
			refused++
		}
	}
	if refused != 240 {
		t.Fatalf("%d refusals, want 240", refused)
	}
}
