package migrate

import (
	"bytes"
	"context"
	"errors"
	"hash/crc32"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/issue"
	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/site/migrate/migratetest"
	"fengsui/node/storage/format"
	"fengsui/node/storage/schema"
)

const burst = migratetest.Burst

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func fixture(t *testing.T, name string) Config {
	cfg := Config{Dir: filepath.Join(migratetest.Unpack(t, "0.1.0", name), name), Tables: tables}
	if phrase, err := os.ReadFile(filepath.Join(cfg.Dir, "passphrase")); err == nil {
		cfg.Passphrase = bytes.TrimSpace(phrase)
	}
	return cfg
}

// opened is a migrated directory.
type opened struct {
	*testing.T
	cred  *enrol.Credentials
	state *fsm.FSM
}

func openMigrated(t *testing.T, cfg Config) opened {
	t.Helper()
	check(t, Run(cfg))
	cred, err := enrol.Load(cfg.Dir, cfg.Passphrase)
	check(t, err)
	f, err := fsm.Open(filepath.Join(cfg.Dir, stateDir), tables(cred.Member.Site))
	check(t, err)
	t.Cleanup(func() { check(t, f.Close()) })
	return opened{t, cred, f}
}

func (o opened) journal(f func(b *bbolt.Bucket) error) {
	o.Helper()
	check(o, o.state.View(func(tx *bbolt.Tx) error { return f(tx.Bucket([]byte(schema.TableJournal))) }))
}

func (o opened) lanes() (list []*journal.StreamState) {
	o.journal(func(b *bbolt.Bucket) (err error) {
		list, err = journal.Streams(b, 0)
		return err
	})
	return list
}

// files is a checksum of every file below a directory.
func files(t *testing.T, dir string) map[string]uint32 {
	sums, root := map[string]uint32{}, os.DirFS(dir)
	check(t, fs.WalkDir(root, ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		b, err := fs.ReadFile(root, path)
		sums[path] = crc32.ChecksumIEEE(b)
		return err
	}))
	return sums
}

func TestKilledAtEveryStep(t *testing.T) {
	cfg := fixture(t, "county2")
	check(t, copyTree(filepath.Join(fixture(t, "county1").Dir, spoolDir), filepath.Join(cfg.Dir, spoolDir)))
	segments, _ := filepath.Glob(filepath.Join(cfg.Dir, raftDir, "log", "*.wal"))
	for _, path := range append(segments, filepath.Join(cfg.Dir, stateDir, stateFile)) {
		check(t, os.Truncate(path, 1<<20)) // the rest is zeros, and would be read at every step
	}
	old := files(t, cfg.Dir)
	left := map[string]string{} // what a kill after each step leaves
	check(t, run(cfg, func(step string) {
		left[step] = t.TempDir()
		check(t, copyTree(cfg.Dir, left[step]))
	}))
	if len(left) < 20 {
		t.Fatalf("only these steps: %v", slices.Sorted(maps.Keys(left)))
	}
	spool, want := files(t, filepath.Join(cfg.Dir, oldSpoolDir)), openMigrated(t, cfg)
	wantIndex, _ := want.state.Applied()
	for step, dir := range left {
		t.Run(step, func(t *testing.T) {
			got := openMigrated(t, Config{Dir: dir, Tables: tables})
			if index, _ := got.state.Applied(); index != wantIndex || !reflect.DeepEqual(got.lanes(), want.lanes()) ||
				!reflect.DeepEqual(got.cred.Member, want.cred.Member) {
				t.Error("the result differs from that of a migration that was not killed")
			}
			snapshots, _ := filepath.Glob(filepath.Join(dir, raftDir, "snapshots", "*", "state.bin"))
			if n, err := format.Of(dir); n != format.Current || err != nil || exists(filepath.Join(dir, workDir)) ||
				len(snapshots) != 1 {
				t.Errorf("not finished: format %d, %v, snapshots %v", n, err, snapshots)
			}
			if !maps.Equal(files(t, filepath.Join(dir, oldSpoolDir)), spool) || exists(filepath.Join(dir, spoolDir)) {
				t.Error("the spool is not where it waits for the ledger")
			}
			kept := files(t, filepath.Join(dir, oldFilesDir))
			for name, sum := range old {
				if moved := strings.Contains(name, "/") || name == siteKeyFile ||
					name == memberFile; moved && kept[name] != sum {
					t.Errorf("the old %s is not kept", name)
				}
			}
		})
	}
}

// Sites that migrate apart must find that what the parent holds is the beginning of what the child holds.
func TestSitesAgreeOnWhatWasDelivered(t *testing.T) {
	sites := map[string]opened{}
	for _, name := range []string{"province", "city1", "city3", "county2"} {
		sites[name] = openMigrated(t, fixture(t, name))
	}
	for _, c := range []struct {
		parent, child string
		held          uint64
	}{
		{"province", "city1", burst},
		{"province", "city3", burst},
		{"city1", "county2", 3 * burst},
		{"city3", "county2", 2 * burst},
	} {
		above := sites[c.parent].lanes()[0]
		if above.Origin != "440106" || above.Produced() != c.held {
			t.Fatalf("%s holds %d records of %s, want %d", c.parent, above.Produced(), above.Lane, c.held)
		}
		sites[c.child].journal(func(b *bbolt.Bucket) error {
			position, _, err := journal.Place(b, above.Lane, above.Ends[0].Last, above.Ends[0].After)
			if position == 0 {
				t.Errorf("the chain of %s ends in a head that %s does not have", c.parent, c.child)
			}
			return err
		})
	}
	if own := sites["county2"].lanes()[0]; own.Delivered() > 3*burst || own.Produced() < 4*burst {
		t.Errorf("the county has %d records, %d delivered", own.Produced(), own.Delivered())
	}
	sites["city1"].journal(func(b *bbolt.Bucket) error {
		lives, err := journal.Epochs(b, "440111")
		if err != nil || len(lives) != 1 || lives[0].Grant == nil {
			t.Fatalf("the lives of a county that the province has not heard of: %v, %v", lives, err)
		}
		return lives[0].Grant.Verify(sites["province"].cred.Trust)
	})
}

// A voter whose starts are not counted would lose its vote when it asks to be taken in.
func TestVotersHaveStartedBefore(t *testing.T) {
	o := openMigrated(t, fixture(t, "city3"))
	self := identity.Peer{Site: "440100", Node: "n3", Key: o.cred.NodeKey.Public()}
	seen, err := register.Starts(ledger.New(o.state, nil).Table(schema.TableRegister), self)
	own, fault := o.cred.Starts()
	if check(t, errors.Join(err, fault)); seen != 1 || own != 1 {
		t.Errorf("the register counts %d starts, the disk %d", seen, own)
	}
}

// The state of a killed node may lack any number of the log's entries. Without a state, all are applied.
func TestEntriesNotAppliedYetAreApplied(t *testing.T) {
	for _, name := range []string{"city1", "county2"} {
		behind := fixture(t, name)
		check(t, os.RemoveAll(filepath.Join(behind.Dir, stateDir)))
		if got, want := openMigrated(t, behind).lanes(),
			openMigrated(t, fixture(t, name)).lanes(); len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the log gives other lanes than the state", name)
		}
	}
}

func TestSpoolIsDeliveredOnce(t *testing.T) {
	cfg := fixture(t, "county1")
	o := openMigrated(t, cfg)
	codec, err := journal.NewCodec()
	check(t, err)
	errLost := errors.New("the answer was lost")
	lose, agreed := true, false
	spool := &Spool{
		Dir:     cfg.Dir,
		Site:    "440106",
		Sealer:  o.cred.Sealer,
		Codec:   codec,
		Journal: ledger.New(o.state, nil).Table(schema.TableJournal),
		Logger:  slog.New(slog.DiscardHandler),
		Applied: func() (uint64, uint64) {
			if agreed {
				return 0, 1 << 20
			}
			return o.state.Applied()
		},
		Append: func(_ context.Context, batches [][]byte) ([]journal.Answer, error) {
			index, term := o.state.Applied()
			entry := fsmtest.Entry(t, index+1, ledger.Command{
				Kind:    journal.KindAppend,
				Version: 1,
				At:      time.Unix(1<<30, 0),
				Body:    batches[0],
			})
			entry.Term = term
			answer, err := journal.DecodeAnswer(o.state.Apply(entry).([]ledger.Result)[0].Value)
			if lose {
				return nil, errLost
			}
			return []journal.Answer{answer}, err
		},
	}
	stopped, cancel := context.WithCancel(t.Context())
	cancel()
	if err := spool.deliver(stopped); !errors.Is(err, context.Canceled) || spool.Waiting() != burst {
		t.Fatalf("before the site has agreed: %v, %d wait", err, spool.Waiting())
	}
	agreed = true
	// Half of the spool is in the ledger that the site has agreed on.
	var spooled []journal.ID
	_, err = spool.forEachRecord(filepath.Join(cfg.Dir, oldSpoolDir), func(sealed []byte) error {
		r, _, err := (&delivery{Spool: spool}).decodeRecord(sealed)
		spooled = append(spooled, r.ID)
		return err
	})
	check(t, errors.Join(err, o.state.Close()))
	db, err := bbolt.Open(filepath.Join(cfg.Dir, stateDir, stateFile), 0o600, nil)
	check(t, err)
	check(t, errors.Join(db.Update(func(tx *bbolt.Tx) (err error) {
		ids := tx.Bucket([]byte(schema.TableJournal)).Bucket(ownIDsBucket)
		for i, id := range spooled {
			if err = errors.Join(err, ids.Delete(id[:])); i%2 == 0 {
				err = errors.Join(err, ids.Put(id[:], []byte{1}))
			}
		}
		return err
	}), db.Close()))
	o = openMigrated(t, cfg)
	spool.Journal = ledger.New(o.state, nil).Table(schema.TableJournal)

	if err := spool.deliver(t.Context()); !errors.Is(err, errLost) {
		t.Fatal(err)
	}
	lose = false
	check(t, errors.Join(spool.deliver(t.Context()), spool.deliver(t.Context())))
	taken := uint64(0)
	o.journal(func(b *bbolt.Bucket) error {
		state, err := journal.ClassOf(b, wire.ClassAlert)
		taken = state.Next - 1
		return err
	})
	if taken -= o.lanes()[0].Produced(); taken != burst/2 || spool.Waiting() != 0 ||
		exists(filepath.Join(cfg.Dir, oldSpoolDir)) {
		t.Errorf("%d records were added, want %d; %d wait", taken, burst/2, spool.Waiting())
	}
}

func TestWhatCannotBeMigratedStaysAsItIs(t *testing.T) {
	for want, spoil := range map[string]func(cfg *Config){
		"newer release": func(cfg *Config) {
			check(t, os.WriteFile(filepath.Join(cfg.Dir, format.File), []byte("3\n"), 0o600))
		},
		"as a number": func(cfg *Config) {
			check(t, os.WriteFile(filepath.Join(cfg.Dir, format.File), []byte("two"), 0o600))
		},
		"do not belong": func(cfg *Config) { check(t, os.RemoveAll(filepath.Join(cfg.Dir, raftDir))) },
		"record 1 of stream": func(cfg *Config) {
			db, err := bbolt.Open(filepath.Join(cfg.Dir, stateDir, stateFile), 0o600, nil)
			check(t, err)
			check(t, errors.Join(db.Update(func(tx *bbolt.Tx) error {
				b, key := tx.Bucket([]byte(oldTableName)), recordKey(journal.Stream{
					Origin: "440106",
					Epoch:  1,
					Class:  wire.ClassAlert,
				}, 1)
				return b.Put(key, append(bytes.Clone(b.Get(key)), 0))
			}), db.Close()))
		},
	} {
		cfg := fixture(t, "province")
		spoil(&cfg)
		before := files(t, cfg.Dir)
		if err := Run(cfg); err == nil || !strings.Contains(err.Error(), want) ||
			!maps.Equal(files(t, cfg.Dir), before) {
			t.Errorf("want an error with %q and no change, got %v", want, err)
		}
	}
}

func TestKeysOfAnUnfinishedEnrolment(t *testing.T) {
	cfg := fixture(t, "waiting")
	cfg.Site = "440113"
	old, err := readKeys(cfg.Dir, cfg.Site, nil)
	check(t, errors.Join(err, Run(cfg)))
	now, err := readKeys(cfg.Dir, cfg.Site, nil)
	check(t, err)
	if !old.isFormat1() || now.isFormat1() || !bytes.Contains(now.siteKey, bytes.Split(old.siteKey, []byte("\n"))[1]) {
		t.Error("the site's key is not the same one in the new form")
	}
}

// tables are those that a migration fills.
func tables(identity.Site) []fsm.Spec {
	return []fsm.Spec{
		{Name: schema.TableRegister, Kinds: register.Kinds(), Table: register.NewTable()},
		{Name: schema.TableJournal, Kinds: journal.Kinds(), Table: journal.NewTable()},
		{Name: schema.TableIssue, Kinds: issue.Kinds(), Table: issue.NewTable()},
	}
}
