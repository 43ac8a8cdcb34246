package migrate

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/node/auth/enrol"
	"fengsui/node/storage/schema"
)

// recordsPerTx is the number of records written in one transaction, which bounds the memory of a conversion.
const recordsPerTx = 4096

// ownIDsBucket is nested in the bucket of the journal, the table that holds records such as alerts. It holds the IDs of
// this site's records from format 1, the old format of the data directory.
//
// A node that was offline may return at any later time with an old spool, which is its queue of records for the ledger.
// These IDs show which of those records the ledger already has.
var ownIDsBucket = []byte("format1")

// copiedTables lists the tables whose rows are copied to the new format. The rows are unchanged, except as convertRow
// describes. The register table lists the enrolled nodes and child sites, and the issue table holds signed policies.
var copiedTables = []string{schema.TableRegister, schema.TableIssue}

// convertLedger converts the ledger, which consists of the replicated state and the Raft log. It works on copies of the
// old files. It applies the rest of the old log to the old state, converts that state, checks the result, and starts a
// new log from it. It returns the history of the old Raft group, which includes its servers.
func (m *migration) convertLedger(cred *enrol.Credentials) (history cluster.History, err error) {
	copies := filepath.Join(m.workPath, copiesDir)
	for _, name := range []string{stateDir, raftDir} {
		if err := copyTree(filepath.Join(m.Dir, name), filepath.Join(copies, name)); err != nil {
			return history, err
		}
	}
	// afterStep lets tests inspect the directory after each step.
	m.afterStep("copies")
	oldState, err := fsm.Open(filepath.Join(copies, stateDir), []fsm.Spec{
		{Name: schema.TableRegister, Kinds: register.Kinds(), Table: register.NewTable()},
		{Name: schema.TableIssue, Kinds: issue.Kinds(), Table: issue.NewTable()},
		{Name: oldTableName, Kinds: []uint16{kindAppend, kindAccept, kindAcked, kindEpoch}, Table: oldTable{}},
	})
	if err != nil {
		return history, err
	}
	defer func() { _ = oldState.Close() }() // for the error paths; on success, Close is called and checked below
	history, err = cluster.Replay(m.raftConfig(cred, copies, oldState), translateEntry)
	if err != nil {
		return history, err
	}
	m.afterStep("log")
	codec, err := journal.NewCodec()
	if err != nil {
		return history, err
	}
	err = oldState.View(func(tx *bbolt.Tx) error {
		c := &converter{oldState: tx, cred: cred, codec: codec, servers: history.Servers}
		if err := c.write(filepath.Join(m.workPath, stateDir)); err != nil {
			return err
		}
		m.afterStep("state")
		newState, err := fsm.Open(filepath.Join(m.workPath, stateDir), m.Tables(cred.Member.Site))
		if err != nil {
			return err
		}
		if err = newState.View(c.check); err == nil {
			err = cluster.Resume(m.raftConfig(cred, m.workPath, newState), history)
		}
		return errors.Join(err, newState.Close())
	})
	if err := errors.Join(err, oldState.Close()); err != nil {
		return history, err
	}
	m.afterStep("snapshot")
	return history, os.RemoveAll(copies)
}

func (m *migration) raftConfig(cred *enrol.Credentials, dir string, f *fsm.FSM) cluster.Config {
	// raftConfig's result is used only offline. The configuration requires an address, but nothing connects to it.
	// FreeBytesMin is only nominal, because the real disk reserve is created when the node runs.
	return cluster.Config{
		Node:         cred.Member.Node,
		Dir:          filepath.Join(dir, raftDir),
		Advertise:    "127.0.0.1:1",
		FSM:          f,
		FreeBytesMin: 4096,
		Logger:       m.Logger,
	}
}

// converter builds the new state from the old one.
//
// In the state's journal, a stream is the numbered sequence of the records of one origin site, epoch and class. An
// epoch is a generation of a site's journal, and a class is a category of records. In the types of package journal, the
// field Lane identifies a stream, and the field Life is the ID of its epoch.
type converter struct {
	oldState *bbolt.Tx
	cred     *enrol.Credentials
	codec    *journal.Codec

	servers []cluster.Server
}

// convertRow returns the new value of a row of a copied table. Only the rows of this site's Raft voters in the register
// table change.
//
// The new format counts the starts of each node. It treats a voter that has never started as an empty machine, and
// takes away its vote. Format 1 did not count starts, so each voter gets a count of one here, as it does in the node's
// own starts file.
func (c *converter) convertRow(table string, key, value []byte) []byte {
	const oneStart = "\x80\x01\x01" // field 16 (starts) of wire.Member with the value 1, in protobuf encoding
	// The register's key for a node consists of 'm', the byte 2 (the purpose code of a node), the site, a zero byte and
	// the node's name.
	node, isNode := strings.CutPrefix(string(key), "m\x02"+c.cred.Member.Site.String()+"\x00")
	if table == schema.TableRegister && isNode &&
		slices.ContainsFunc(c.servers, func(s cluster.Server) bool { return s.Node == node && s.Voter }) {
		return slices.Concat(value, []byte(oneStart))
	}
	return value
}

func (c *converter) oldRecords() *bbolt.Bucket { return c.oldState.Bucket([]byte(oldTableName)) }

// write creates the new state in dir.
func (c *converter) write(dir string) (err error) {
	if err := durable.EnsureDir(dir, 0o700); err != nil {
		return err
	}
	db, err := bbolt.Open(filepath.Join(dir, stateFile), 0o600, &bbolt.Options{
		NoSync:         true,
		NoFreelistSync: true,
		FreelistType:   bbolt.FreelistMapType,
		PageSize:       c.oldState.DB().Info().PageSize,
	})
	if err != nil {
		return fmt.Errorf("create the new state: %w", err)
	}
	defer func() { err = errors.Join(err, db.Sync(), db.Close()) }()
	streams, err := oldStreams(c.oldRecords())
	if err != nil {
		return err
	}
	if err := db.Update(func(tx *bbolt.Tx) error { return c.writeMetadata(tx, streams) }); err != nil {
		return err
	}
	// Merge the records of all streams, each from sequence number 1.
	merged := streamMerger{from: c.oldRecords()}
	for _, stream := range streams {
		if err := merged.push(stream, 1); err != nil {
			return err
		}
	}
	// merged.next holds the next record of each stream that has records left.
	for len(merged.next) > 0 {
		if err := db.Update(func(tx *bbolt.Tx) error { return c.addRecords(tx, &merged) }); err != nil {
			return err
		}
	}
	return nil
}

// writeMetadata writes everything except the records.
func (c *converter) writeMetadata(tx *bbolt.Tx, streams []oldStream) error {
	for _, name := range copiedTables {
		from := c.oldState.Bucket([]byte(name))
		to, err := tx.CreateBucket([]byte(name))
		if err != nil {
			return err
		}
		err = from.ForEach(func(k, v []byte) error { return to.Put(k, c.convertRow(name, k, v)) })
		if err := errors.Join(err, to.SetSequence(from.Sequence())); err != nil {
			return fmt.Errorf("copy the table %s: %w", name, err)
		}
	}
	b, err := tx.CreateBucket([]byte(schema.TableJournal))
	if err != nil {
		return err
	}
	ids, err := b.CreateBucket(ownIDsBucket)
	if err != nil {
		return err
	}
	// Copy the IDs of this site's own records, which format 1 stores under keys that begin with 'i'. Only the keys
	// matter, so the value is a placeholder.
	cursor := c.oldRecords().Cursor()
	for k, _ := cursor.Seek([]byte{'i'}); len(k) > 0 && k[0] == 'i'; k, _ = cursor.Next() {
		if err := ids.Put(k[1:], []byte{1}); err != nil {
			return err
		}
	}
	for _, stream := range streams {
		if err := c.addEpoch(journal.NewImporter(b), stream.Lane); err != nil {
			return err
		}
	}
	return nil
}

// addEpoch records the epoch of a stream. If the stream comes from another site, the epoch also gets a grant, which is
// this site's signed statement that it recognizes the epoch. The parent accepts no relayed records without a grant.
func (c *converter) addEpoch(importer journal.Importer, stream journal.Stream) (err error) {
	// A grant names the epoch by carrying the epoch's ID (Life) in its Head field.
	epoch := journal.EpochInfo{Origin: stream.Origin, Epoch: stream.Epoch, Life: epochID(stream)}
	// A grant's signature is verified as of the time in the grant. Use the latest start of validity among the site's
	// certificates, when all of them were valid.
	grantTime := int64(0)
	for _, crt := range c.cred.SiteChain() {
		grantTime = max(grantTime, crt.NotBefore().UnixNano())
	}
	if site := c.cred.Member.Site; stream.Origin != site {
		grant := journal.Statement{
			Kind: journal.StatementGrant,
			By:   site,
			Lane: journal.Stream{Origin: stream.Origin, Epoch: stream.Epoch},
			Head: epoch.Life,
			At:   grantTime,
		}
		epoch.Grant, err = grant.Sign(signer{c.cred})
		if err != nil {
			return err
		}
	}
	return importer.AddEpoch(epoch, grantTime)
}

// addRecords converts the next recordsPerTx records, each into a batch of its own.
func (c *converter) addRecords(tx *bbolt.Tx, merged *streamMerger) error {
	importer := journal.NewImporter(tx.Bucket([]byte(schema.TableJournal)))
	for n := 0; n < recordsPerTx && len(merged.next) > 0; n++ {
		next, err := merged.pop()
		if err != nil {
			return err
		}
		if err := next.decrypt(c.cred.Sealer, next.stream.Lane); err != nil {
			return fmt.Errorf("record %d of stream %s: %w", next.seq, next.stream.Lane, err)
		}
		// Form builds a batch from a list of records.
		batch, err := c.codec.Form([]journal.Record{next.convert()})
		if err != nil {
			return fmt.Errorf("record %d of stream %s: %w", next.seq, next.stream.Lane, err)
		}
		err = importer.Add(journal.Imported{
			Lane:      next.stream.Lane,
			Life:      epochID(next.stream.Lane),
			First:     next.seq,
			Ingest:    next.ingest,   // when the origin site accepted the record
			Received:  next.received, // when this site accepted it
			Batch:     batch,
			Delivered: next.seq <= next.stream.lastAcked,
		}, c.cred.Sealer)
		if err != nil {
			return err
		}
	}
	return nil
}

// check reads the new state as a node would, and compares it with the old one.
func (c *converter) check(tx *bbolt.Tx) error {
	for _, name := range copiedTables {
		newTable := tx.Bucket([]byte(name))
		err := c.oldState.Bucket([]byte(name)).ForEach(func(k, v []byte) error {
			if !bytes.Equal(newTable.Get(k), c.convertRow(name, k, v)) {
				return fmt.Errorf("row %q of the table %s differs after the conversion", k, name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	b := tx.Bucket([]byte(schema.TableJournal))
	countByStream, err := c.checkRecords(b)
	if err != nil {
		return err
	}
	streams, err := oldStreams(c.oldRecords())
	if err != nil {
		return err
	}
	for _, stream := range streams {
		converted, err := journal.StreamOf(b, stream.Lane)
		if err != nil {
			return err
		}
		// lastStored is the old stream's last sequence number, and thus its number of records. lastAcked is the number
		// of records that the parent has acknowledged. Produced and Delivered are the same two counts for the new
		// stream.
		if countByStream[stream.Lane] != stream.lastStored || converted.Produced() != stream.lastStored ||
			converted.Delivered() != stream.lastAcked {
			return fmt.Errorf(
				"stream %s had %d records, %d of them delivered; after the conversion %d can be read, %d are delivered",
				stream.Lane, stream.lastStored, stream.lastAcked, countByStream[stream.Lane], converted.Delivered())
		}
	}
	return nil
}

// checkRecords compares every new record with its old one, and counts them by stream.
func (c *converter) checkRecords(b *bbolt.Bucket) (map[journal.Stream]uint64, error) {
	countByStream := map[journal.Stream]uint64{}
	classes, err := journal.Classes(b)
	if err != nil {
		return nil, err
	}
	for _, class := range classes {
		const pageBytes = 1 << 20
		page := &journal.Page{}
		for !page.End {
			page, err = journal.Read(b, class, page.Next, pageBytes)
			if err != nil {
				return nil, err
			}
			for _, e := range page.Entries {
				if err := c.checkRecord(e); err != nil {
					return nil, fmt.Errorf("record %d of stream %s after the conversion: %w", e.First, e.Lane, err)
				}
				countByStream[e.Lane]++
			}
		}
	}
	return countByStream, nil
}

func (c *converter) checkRecord(e *journal.Entry) error {
	old, err := parseStored(c.oldRecords().Get(recordKey(e.Lane, e.First)))
	if err == nil {
		err = old.decrypt(c.cred.Sealer, e.Lane)
	}
	if err != nil {
		return err
	}
	list, err := c.codec.Records(e, c.cred.Sealer)
	if err != nil {
		return err
	}
	// Each converted batch holds exactly one record.
	want, got := old.convert(), list[0]
	sameIdentity := got.ID == old.id && got.Type == old.kind
	sameTimes := got.At == old.at && e.Received == old.received && e.Ingest == old.ingest
	// The conversion may reorder the payload's fields, but must not change its length.
	samePayload := len(got.Payload()) == len(old.payload) && bytes.Equal(got.Payload(), want.Payload())
	if !sameIdentity || !sameTimes || !samePayload {
		return errors.New("it differs from the old one")
	}
	return nil
}
