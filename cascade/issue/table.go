package issue

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"go.etcd.io/bbolt"
	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// Command kinds of the table. The numbers are a file format.
//
// A document has a header and a body, which is stored in encrypted pieces. Pieces that do not fit into the commit
// command are staged, which means that earlier commands store them.
const (
	KindStage  uint16 = 300 // a piece of a body that does not fit into one command
	KindCommit uint16 = 301 // a document
	KindStates uint16 = 302 // reported states of documents on nodes, such as received or applied
	KindHold   uint16 = 303 // sets or ends a hold, which pins this site to one version of a document
	KindLabel  uint16 = 304 // a name for a set of sites
)

// Kinds lists the table's command kinds.
func Kinds() []uint16 { return []uint16{KindStage, KindCommit, KindStates, KindHold, KindLabel} }

const (
	commandVersion = 1
	historyMax     = 8             // the newest versions of a document, which are always stored
	stagedBodyTTL  = 2 * time.Hour // lifetime of the pieces of an uncommitted body
	// maxVersionsAhead is how far a reported version may exceed the stored one. A report beyond that is ignored, so
	// that a child site cannot exhaust the version numbers.
	maxVersionsAhead = 1 << 20
)

// Keys of the bucket, on the left, and their values. "document" stands for issuer 0 kind 0 name 0, where 0 is a zero
// byte. Sizes in bytes are in parentheses, and numbers are big endian. The change log numbers the changes to states, so
// that they can be reported to the parent in order.
//
//	d document version(8)        StoredDocument
//	p bodyID(16) index(4)        an encrypted piece of a body
//	b bodyID(16)                 time first staged, ns(8); deleted on commit
//	s document site 0 node       StoredState
//	c change(8)                  key of the changed state; only its latest change is listed
//	m child                      StateMark: how far the child's change log is committed here
//	g                            ID of the change log(16), last change(8)
//	h document                   held version(8), encrypted reason
//	l label                      site codes, separated by spaces
const (
	prefixDocument      = 'd'
	prefixPiece         = 'p'
	prefixStaged        = 'b'
	prefixState         = 's'
	prefixChange        = 'c'
	prefixChildPosition = 'm'
	prefixLog           = 'g'
	prefixHold          = 'h'
	prefixLabel         = 'l'
)

var keyLog = []byte{prefixLog}

// TopicDocuments is the ledger topic for changes to documents and holds. It excludes states, which change constantly.
const TopicDocuments = "documents"

// Table holds the site's documents, which are signed policies such as rule sets, and their states on every known node.
// It is stateless: all data is in the bucket.
type Table struct{}

// NewTable returns the table.
func NewTable() *Table { return &Table{} }

// Apply executes one command. An error means that the command was invalid and nothing changed. Outcomes that callers
// act on are in the returned value (CommitResult).
func (*Table) Apply(tx *ledger.Tx, c *ledger.Command) ([]byte, error) {
	if c.Version > commandVersion {
		return nil, fmt.Errorf("issue command %d has version %d, known up to %d: upgrade this node", c.Kind, c.Version,
			commandVersion)
	}
	b := tx.Bucket()
	switch c.Kind {
	case KindStage:
		return nil, applyStage(b, c.At, c.Body)
	case KindCommit:
		tx.Wake(TopicDocuments)
		return applyCommit(b, c)
	case KindHold:
		tx.Wake(TopicDocuments)
		return nil, applyHold(b, c.Body)
	case KindLabel:
		return nil, applyLabel(b, c.Body)
	case KindStates:
		return nil, applyStates(b, c.ID, c.Body)
	}
	return nil, fmt.Errorf("command kind %d does not belong to issue", c.Kind)
}

func documentPrefix(k Key) []byte {
	b := append([]byte{prefixDocument}, k.Issuer...)
	b = append(append(append(b, 0), k.Kind...), 0)
	return append(append(b, k.Name...), 0)
}

func documentKey(k Key, version uint64) []byte {
	return binary.BigEndian.AppendUint64(documentPrefix(k), version)
}

func pieceKey(bodyID []byte, index uint32) []byte {
	return binary.BigEndian.AppendUint32(append([]byte{prefixPiece}, bodyID...), index)
}

func stagedKey(bodyID []byte) []byte { return append([]byte{prefixStaged}, bodyID...) }

func stateKey(k Key, site, node string) []byte {
	b := documentPrefix(k)
	b[0] = prefixState
	b = append(append(b, site...), 0)
	return append(b, node...)
}

func changeKey(n uint64) []byte { return binary.BigEndian.AppendUint64([]byte{prefixChange}, n) }

func applyStage(b *bbolt.Bucket, at time.Time, payload []byte) error {
	var c wire.CommandStage
	if err := proto.Unmarshal(payload, &c); err != nil {
		return fmt.Errorf("stage command: %w", err)
	}
	if len(c.GetBodyId()) != wire.IDBytes || len(c.GetSealed()) == 0 {
		return errors.New("stage command: body id or piece missing")
	}
	if err := dropStaleBodies(b, at); err != nil {
		return err
	}
	if b.Get(stagedKey(c.GetBodyId())) == nil {
		if err := b.Put(stagedKey(c.GetBodyId()),
			binary.BigEndian.AppendUint64(nil, uint64(at.UnixNano()))); err != nil {
			return fmt.Errorf("noting staged body: %w", err)
		}
	}
	if err := b.Put(pieceKey(c.GetBodyId(), c.GetIndex()), c.GetSealed()); err != nil {
		return fmt.Errorf("writing piece: %w", err)
	}
	return nil
}

// dropStaleBodies removes staged bodies that were never committed, because the publisher or the link failed.
func dropStaleBodies(b *bbolt.Bucket, at time.Time) error {
	var stale [][]byte
	cur := b.Cursor()
	for k, v := cur.Seek([]byte{prefixStaged}); bytes.HasPrefix(k, []byte{prefixStaged}); k, v = cur.Next() {
		const timestampBytes = 8
		if len(v) != timestampBytes {
			continue
		}
		stagedAt := time.Unix(0, int64(binary.BigEndian.Uint64(v)))
		if at.Sub(stagedAt) > stagedBodyTTL {
			stale = append(stale, bytes.Clone(k[1:]))
		}
	}
	for _, bodyID := range stale {
		if err := dropBody(b, bodyID); err != nil {
			return err
		}
	}
	return nil
}

// dropBody removes a body's pieces.
func dropBody(b *bbolt.Bucket, bodyID []byte) error {
	keys := [][]byte{stagedKey(bodyID)}
	prefix := append([]byte{prefixPiece}, bodyID...)
	cur := b.Cursor()
	for k, _ := cur.Seek(prefix); bytes.HasPrefix(k, prefix); k, _ = cur.Next() {
		keys = append(keys, bytes.Clone(k))
	}
	for _, k := range keys {
		if err := b.Delete(k); err != nil {
			return fmt.Errorf("removing body: %w", err)
		}
	}
	return nil
}

// applyCommit stores a new version of a document and returns an encoded CommitResult. If the document applies to this
// site (Concerns), it also records the state "received".
func applyCommit(b *bbolt.Bucket, command *ledger.Command) ([]byte, error) {
	var c wire.CommandCommit
	if err := proto.Unmarshal(command.Body, &c); err != nil {
		return nil, fmt.Errorf("commit command: %w", err)
	}
	doc := c.GetDocument()
	// Sealed holds the first encrypted pieces of the body, and Pieces is the total number of pieces.
	tooManyPieces := len(c.GetSealed()) > int(doc.GetPieces())
	if doc.GetHeader().GetVersion() == 0 || len(doc.GetBodyId()) != wire.IDBytes || tooManyPieces {
		return nil, errors.New("commit command: document, body id or pieces missing")
	}
	key := KeyOf(doc.GetHeader())
	newest, err := newestOf(b, key)
	if err != nil {
		return nil, err
	}
	result := &wire.CommitResult{Code: wire.CodeOK, Newest: doc.GetHeader().GetVersion()}
	if newest != nil && newest.GetHeader().GetVersion() >= doc.GetHeader().GetVersion() {
		result.Newest = newest.GetHeader().GetVersion()
		result.Code = wire.CodeStaleVersion
		if result.Newest == doc.GetHeader().GetVersion() &&
			bytes.Equal(newest.GetHeader().GetBodyDigest(), doc.GetHeader().GetBodyDigest()) {
			result.Code = wire.CodeDuplicate
		}
		return proto.Marshal(result)
	}
	if newest == nil && countDocuments(b, prefixDocument) >= wire.DocumentsMax {
		result.Code = wire.CodeTooLarge
		result.Newest = 0
		return proto.Marshal(result)
	}
	// Pieces that are not in the command must have been staged before.
	for i := len(c.GetSealed()); i < int(doc.GetPieces()); i++ {
		if b.Get(pieceKey(doc.GetBodyId(), uint32(i))) == nil {
			result.Code, result.Newest = wire.CodeConflict, newest.GetHeader().GetVersion()
			return proto.Marshal(result)
		}
	}
	if err := putDocument(b, key, doc, c.GetSealed(), command.At); err != nil {
		return nil, err
	}
	if err := pruneVersions(b, doc.GetHeader(), toSite(c.GetSite()), command); err != nil {
		return nil, err
	}
	if Concerns(doc.GetHeader(), toSite(c.GetSite())) {
		received := &wire.DocumentState{
			Issuer: string(key.Issuer), Kind: key.Kind, Name: key.Name, Version: doc.GetHeader().GetVersion(),
			Site: c.GetSite(), State: wire.StateReceived, At: command.At.UnixNano(),
		}
		if err := putState(b, command.ID, &wire.StoredState{State: received}); err != nil {
			return nil, err
		}
	}
	return proto.Marshal(result)
}

// putDocument writes a document with its encrypted pieces.
func putDocument(b *bbolt.Bucket, key Key, doc *wire.StoredDocument, sealed [][]byte, at time.Time) error {
	for i, piece := range sealed {
		if err := b.Put(pieceKey(doc.GetBodyId(), uint32(i)), piece); err != nil {
			return fmt.Errorf("writing piece: %w", err)
		}
	}
	if err := b.Delete(stagedKey(doc.GetBodyId())); err != nil {
		return fmt.Errorf("clearing staged body: %w", err)
	}
	doc.Received = at.UnixNano()
	v, err := proto.MarshalOptions{Deterministic: true}.Marshal(doc)
	if err != nil {
		return fmt.Errorf("encoding document: %w", err)
	}
	if err := b.Put(documentKey(key, doc.GetHeader().GetVersion()), v); err != nil {
		return fmt.Errorf("writing document: %w", err)
	}
	terms := TermsOf(doc.GetHeader())
	// A mandatory version or a withdrawal ends any hold that pins this site to an older version.
	if terms.Mandatory || terms.Withdrawn {
		if err := b.Delete(holdKey(key)); err != nil {
			return fmt.Errorf("ending a hold: %w", err)
		}
	}
	return nil
}

// pruneVersions deletes the versions beyond historyMax. It keeps the version that a hold pins, the newest version's
// base, and, if the command allows it, those that are still needed.
func pruneVersions(b *bbolt.Bucket, newest *wire.Document, site identity.Site, command *ledger.Command) error {
	key := KeyOf(newest)
	versions, err := versionsOf(b, key)
	if err != nil || len(versions) <= historyMax {
		return err
	}
	var needed versionSet
	if command.Flags&ledger.FlagKeepDecisions != 0 && !strings.HasPrefix(key.Kind, ProgressPrefix) {
		states, err := listBareStates(b, key, "")
		if err != nil {
			return err
		}
		needed = findNeededVersions(versions, states, site, command.ExpiryTime())
	}
	heldVersion, _, _ := holdOf(b, key)
	base := TermsOf(newest).Base
	for _, old := range versions[:len(versions)-historyMax] {
		number := old.GetHeader().GetVersion()
		if number == heldVersion || number == base || needed[number] {
			continue
		}
		if err := dropBody(b, old.GetBodyId()); err != nil {
			return err
		}
		if err := b.Delete(documentKey(key, number)); err != nil {
			return fmt.Errorf("forgetting an old version: %w", err)
		}
	}
	return nil
}

// applyStates stores the states in a command. If they come from a child site, it also records the position up to which
// the child's change log is committed here. That position is stored as a StateMark, in which Log is the ID of the
// change log and Through is the number of the last committed change.
func applyStates(b *bbolt.Bucket, commandID [16]byte, payload []byte) error {
	var c wire.CommandStates
	if err := proto.Unmarshal(payload, &c); err != nil {
		return fmt.Errorf("states command: %w", err)
	}
	if c.GetChild() != "" && len(c.GetLog()) != wire.IDBytes {
		return errors.New("states command: a child's report without its log")
	}
	for _, s := range c.GetStates() {
		if s.GetState().GetSite() == "" || s.GetState().GetState() == 0 {
			return errors.New("states command: a state without site or value")
		}
	}
	for _, s := range c.GetStates() {
		if err := putState(b, commandID, s); err != nil {
			return err
		}
	}
	if c.GetChild() == "" {
		return nil
	}
	committed, err := committedPositionOf(b, toSite(c.GetChild()))
	if err != nil {
		return err
	}
	// Within the same change log, the position only moves forward.
	if bytes.Equal(committed.GetLog(), c.GetLog()) && committed.GetThrough() >= c.GetThrough() {
		return nil
	}
	v, err := proto.MarshalOptions{Deterministic: true}.Marshal(&wire.StateMark{
		Log:     c.GetLog(),
		Through: c.GetThrough(),
	})
	if err != nil {
		return fmt.Errorf("encoding mark: %w", err)
	}
	if err := b.Put(append([]byte{prefixChildPosition}, c.GetChild()...), v); err != nil {
		return fmt.Errorf("writing mark: %w", err)
	}
	return nil
}

// putState stores a state if it is newer than the stored one for the same document, site and node, and adds it to the
// change log. The state may refer to a version that is not stored here: after a restore from backup, the sites below
// still have the versions issued or relayed since that backup.
func putState(b *bbolt.Bucket, commandID [16]byte, s *wire.StoredState) error {
	state := s.GetState()
	key := KeyOf(state)
	newest, err := newestOf(b, key)
	if err != nil {
		return err
	}
	// Ignore a state whose version is implausibly far ahead.
	if state.GetVersion() > newest.GetHeader().GetVersion()+maxVersionsAhead {
		return nil
	}
	entryKey := stateKey(key, state.GetSite(), state.GetNode())
	old, err := getState(b, entryKey)
	if err != nil {
		return err
	}
	// Limit the number of documents that are known only from state reports. Once wire.DocumentsMax distinct documents
	// have states, a first report about a document that is not stored here is ignored.
	if newest == nil && old == nil && countDocuments(b, prefixState) >= wire.DocumentsMax {
		return nil
	}
	if old != nil {
		oldState := old.GetState()
		olderVersion := state.GetVersion() < oldState.GetVersion()
		sameVersionNotLater := state.GetVersion() == oldState.GetVersion() && state.GetAt() <= oldState.GetAt()
		if olderVersion || sameVersionNotLater {
			return nil
		}
		if err := b.Delete(changeKey(old.GetChange())); err != nil {
			return fmt.Errorf("renumbering state: %w", err)
		}
	}
	logID, last, err := changeLogOf(b)
	if err != nil {
		return err
	}
	// The change log takes its ID from the command that writes its first change.
	if logID == ([16]byte{}) {
		logID = commandID
	}
	last++
	stored := proto.CloneOf(s)
	stored.Change = last
	v, err := proto.MarshalOptions{Deterministic: true}.Marshal(stored)
	if err != nil {
		return fmt.Errorf("encoding state: %w", err)
	}
	records := []struct{ key, value []byte }{
		{key: entryKey, value: v},
		{key: changeKey(last), value: entryKey},
		{key: keyLog, value: binary.BigEndian.AppendUint64(logID[:], last)},
	}
	for _, record := range records {
		if err := b.Put(record.key, record.value); err != nil {
			return fmt.Errorf("writing state: %w", err)
		}
	}
	return nil
}
