package acts

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"strings"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
)

// These are the kinds of command that the table applies. The table stores acts, which are the actions that people take
// on a case, such as an incident. An act's origin is the site that made it, and a case's home is the site that the case
// belongs to.
//
// The numbers are stored on disk and must not change.
const (
	KindAppend uint16 = 540 // acts of this site
	KindAccept uint16 = 541 // acts from the parent or a child
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindAppend, KindAccept} }

// Storage limits.
const (
	MaxCaseActs          = 200      // acts that one origin may add to one case
	quotaBytesMax        = 64 << 20 // quota for acts received through one site
	maxExpiredPerCommand = 1000
)

// Refusal codes of the table.
const (
	codeChanged uint32 = iota + 1
	codeFull
	codeQuotaExceeded
)

// These constants give the key layout of the bucket, in the form "key → value". Strings in keys end with a zero byte,
// and numbers are 8 bytes, big-endian. The layout uses these terms:
//
// A seq is a sequence number in a site's log of acts. A head is the digest of the log up to that number.
//
// A case is identified by its topic (the kind of case), its home and its key.
//
// via is the neighbouring site that an act was received from.
//
// A share is the group of acts that come from one county and arrived via one site. Storage is accounted by share (see
// quotaKeyOf).
//
// A lasting log is one whose acts never expire (see LastingTable).
const (
	prefixLog          = "l" // seq → StoredAct
	prefixCase         = "c" // topic, home, key, origin, id → seq
	prefixExpiry       = "x" // share, expires, seq → seq
	prefixQuotaUsage   = "s" // share → bytes held
	prefixPeerPosition = "h" // via → seq and head up to which the log of that site has been received
	keyEnd             = "e" // → seq and head at the end of this log
	keyDroppedCount    = "d" // → number of acts dropped or evicted before they expired

	// peer → seq and head in this log, up to which the peer has committed; used only in lasting logs
	prefixAcked = "t"
	keyReleased = "r" // → number of acts released (removed) from a lasting log
)

// seenUnchecked is a special value in a command's Seen list. For each new act, that list normally holds the number of
// acts that its case had when the author read it. seenUnchecked makes checkAppendable skip that comparison.
const seenUnchecked = math.MaxUint32

func encodeUint64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

func decodeUint64(v []byte) uint64 {
	if len(v) < 8 {
		return 0
	}
	return binary.BigEndian.Uint64(v)
}

func logKey(seq uint64) []byte { return append([]byte(prefixLog), encodeUint64(seq)...) }

func caseKey(c Case) []byte {
	return []byte(prefixCase + c.Topic + "\x00" + c.Home.String() + "\x00" + c.Key + "\x00")
}

func originKey(a *wire.Act) []byte { return append(caseKey(caseOf(a)), a.GetOrigin()+"\x00"...) }

func actKey(s *wire.StoredAct) []byte { return append(originKey(s.GetAct()), s.GetId()...) }

// quotaKeyOf returns the key of the share that an act is charged to. It consists of the site that the act was received
// from, and the county of the act's origin. A county therefore gains no quota by inventing sites below itself.
func quotaKeyOf(s *wire.StoredAct) string {
	// The first six digits of a site code identify the county.
	return fmt.Sprintf("%s\x00%.6s", s.GetVia(), s.GetAct().GetOrigin())
}

func expiryKey(s *wire.StoredAct, seq uint64) []byte {
	return fmt.Appendf(nil, "%s%s%s%s", prefixExpiry, quotaKeyOf(s), encodeUint64(uint64(s.GetAct().GetExpires())),
		encodeUint64(seq))
}

// scanPrefix iterates over the entries whose keys begin with prefix.
func scanPrefix(b *bbolt.Bucket, prefix []byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(k, v []byte) bool) {
		c := b.Cursor()
		for k, v := c.Seek(prefix); bytes.HasPrefix(k, prefix); k, v = c.Next() {
			if !yield(k, v) {
				return
			}
		}
	}
}

func countPrefix(b *bbolt.Bucket, prefix []byte) (n int) {
	for range scanPrefix(b, prefix) {
		n++
	}
	return n
}

func addToCounter(b *bbolt.Bucket, key string, n int) error {
	return b.Put([]byte(key), encodeUint64(decodeUint64(b.Get([]byte(key)))+uint64(n)))
}

// getPosition returns the log position stored under key, or nil if there is none.
func getPosition(b *bbolt.Bucket, key string) *wire.LogPlace {
	v := b.Get([]byte(key))
	if v == nil {
		return nil
	}
	return &wire.LogPlace{Seq: decodeUint64(v), Head: bytes.Clone(v[8:])}
}

func putPosition(b *bbolt.Bucket, key string, p *wire.LogPlace) error {
	return b.Put([]byte(key), append(encodeUint64(p.GetSeq()), p.GetHead()...))
}

func decodeAct(v []byte) (*wire.StoredAct, error) {
	s := &wire.StoredAct{}
	if err := proto.Unmarshal(v, s); err != nil {
		return nil, fmt.Errorf("read an act: %w", err)
	}
	return s, nil
}

// Table is the ledger table that stores acts, the actions that people take on cases. All of its state is in its bucket.
type Table struct {
	// quotaBytes is the quota for all acts received through one site, summed over their shares.
	quotaBytes uint64
}

// NewTable returns the table.
func NewTable() *Table { return NewTableWithQuota(0) }

// NewTableWithQuota is for tests. All nodes of a site need the same quota; 0 selects the default.
func NewTableWithQuota(quotaBytes uint64) *Table {
	return &Table{quotaBytes: cmp.Or(quotaBytes, quotaBytesMax)}
}

// Apply applies one command. Both command kinds are idempotent.
func (t *Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	knownKind := c.Kind == KindAppend || c.Kind == KindAccept
	if !knownKind || c.Version > 1 {
		return nil, fmt.Errorf("command kind %d, version %d, does not belong to acts: upgrade this node", c.Kind,
			c.Version)
	}
	var body wire.CommandActs
	if err := proto.Unmarshal(c.Body, &body); err != nil {
		return nil, fmt.Errorf("acts: %w", err)
	}
	b := tx.Bucket()
	// ExpiryTime is the time against which the command checks whether acts have expired.
	now := c.ExpiryTime().UnixNano()
	var err error
	if c.Kind == KindAppend {
		err = checkAppendable(b, &body, MaxCaseActs)
	} else {
		// Record how far the sending site's log has been received.
		err = putPosition(b, prefixPeerPosition+body.GetVia(), body.GetReached())
	}
	if err != nil {
		return nil, err
	}
	for _, s := range body.GetActs() {
		// Skip acts that have expired or are already stored.
		if s.GetAct().GetExpires() <= now || b.Get(actKey(s)) != nil {
			continue
		}
		s.Via = body.GetVia()
		if countPrefix(b, originKey(s.GetAct())) < MaxCaseActs {
			err = putAct(b, s)
		} else {
			err = addToCounter(b, keyDroppedCount, 1)
		}
		if err != nil {
			return nil, err
		}
	}
	if err := deleteExpired(b, now); err != nil {
		return nil, err
	}
	return nil, t.enforceQuota(b, body.GetVia())
}

// checkAppendable checks new acts of this site. It refuses an act whose case has grown since the author read it
// (optimistic locking). It also refuses an act whose origin already has maxActs acts in the case.
func checkAppendable(b *bbolt.Bucket, c *wire.CommandActs, maxActs int) error {
	if len(c.GetSeen()) != len(c.GetActs()) {
		return errors.New("acts: not each says what it has seen")
	}
	for i, s := range c.GetActs() {
		switch {
		case b.Get(actKey(s)) != nil: // the act is already stored, so this is a retry and needs no checks
		case c.Seen[i] != seenUnchecked && countPrefix(b, caseKey(caseOf(s.GetAct()))) != int(c.Seen[i]):
			return &ledger.Refusal{Code: codeChanged, Text: ErrChanged.Error()}
		case countPrefix(b, originKey(s.GetAct())) >= maxActs:
			return &ledger.Refusal{Code: codeFull, Text: ErrFull.Error()}
		}
	}
	return nil
}

// putAct appends an act to the log, indexes it by case and by expiry, and charges its size to its share.
func putAct(b *bbolt.Bucket, s *wire.StoredAct) error {
	end := getPosition(b, keyEnd)
	seq, head := end.GetSeq()+1, gmcrypto.SM3(end.GetHead(), s.GetId())
	s.Head = head[:]
	v, err := proto.MarshalOptions{Deterministic: true}.Marshal(s)
	if err != nil {
		return fmt.Errorf("write an act: %w", err)
	}
	return errors.Join(
		b.Put(logKey(seq), v),
		b.Put(actKey(s), encodeUint64(seq)),
		b.Put(expiryKey(s, seq), encodeUint64(seq)),
		b.Put([]byte(keyEnd), append(encodeUint64(seq), s.Head...)),
		addToCounter(b, prefixQuotaUsage+quotaKeyOf(s), len(v)),
	)
}

func deleteExpired(b *bbolt.Bucket, now int64) error {
	var expired []uint64
	// The expiry index is ordered by time only within a share, so each share is scanned separately.
	for usageKey := range scanPrefix(b, []byte(prefixQuotaUsage)) {
		prefix := append([]byte(prefixExpiry), usageKey[len(prefixQuotaUsage):]...)
		for k, seq := range scanPrefix(b, prefix) {
			expires := int64(decodeUint64(k[len(prefix):]))
			if expires > now || len(expired) == maxExpiredPerCommand {
				break
			}
			expired = append(expired, decodeUint64(seq))
		}
	}
	for _, seq := range expired {
		if err := deleteAct(b, seq); err != nil {
			return err
		}
	}
	return nil
}

// enforceQuota keeps the acts received through one site within their quota. It evicts acts of the county that uses the
// most bytes, earliest expiry first.
func (t *Table) enforceQuota(b *bbolt.Bucket, via string) error {
	for {
		var totalBytes, largestBytes uint64
		var largestShare string
		for k, v := range scanPrefix(b, []byte(prefixQuotaUsage+via+"\x00")) {
			totalBytes += decodeUint64(v)
			if decodeUint64(v) > largestBytes {
				largestBytes = decodeUint64(v)
				largestShare = string(k[len(prefixQuotaUsage):])
			}
		}
		if totalBytes <= t.quotaBytes {
			return nil
		}
		// The share's first entry in the expiry index is the act that expires first.
		_, seq := b.Cursor().Seek([]byte(prefixExpiry + largestShare))
		if err := errors.Join(deleteAct(b, decodeUint64(seq)), addToCounter(b, keyDroppedCount, 1)); err != nil {
			return err
		}
	}
}

func deleteAct(b *bbolt.Bucket, seq uint64) error {
	v := b.Get(logKey(seq))
	if v == nil {
		return fmt.Errorf("act %d is listed and not there", seq)
	}
	s, err := decodeAct(v)
	if err != nil {
		return err
	}
	return errors.Join(addToCounter(b, prefixQuotaUsage+quotaKeyOf(s), -len(v)), b.Delete(logKey(seq)),
		b.Delete(actKey(s)),
		b.Delete(expiryKey(s, seq)))
}

// maxCasesInAudit is the maximum number of cases that one audit entry names.
const maxCasesInAudit = 20

// AboutLasting is like [About] for a lasting log, whose acts never expire. A command of such a log may hold several
// acts. Only the last one was requested by the user, so only its case is named.
func AboutLasting(body []byte) (object, what string) {
	var c wire.CommandActs
	if proto.Unmarshal(body, &c) != nil || len(c.GetActs()) == 0 {
		return "", ""
	}
	return c.Acts[len(c.Acts)-1].GetAct().GetKey(), c.GetWhat()
}

// About returns the cases that a command concerns and the action taken, for the audit trail.
func About(body []byte) (object, what string) {
	var c wire.CommandActs
	if proto.Unmarshal(body, &c) != nil || len(c.GetActs()) == 0 {
		return "", ""
	}
	var names []string
	for _, s := range c.Acts[:min(len(c.Acts), maxCasesInAudit)] {
		names = append(names, s.GetAct().GetHome()+"-"+s.GetAct().GetKey())
	}
	if more := len(c.Acts) - maxCasesInAudit; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, " "), c.Acts[0].GetAct().GetTopic() + ": " + c.GetWhat()
}
