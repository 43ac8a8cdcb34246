package datasec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/dataclass"
	"fengsui/analyze/document/unpack"
	"fengsui/analyze/personal"
	"fengsui/federation/task"
	"fengsui/internal/charset"
	"fengsui/node/feature/datasec/database"
	"fengsui/node/feature/datasec/fileshare"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/redact"
	"fengsui/node/infra/textextract"
)

// These are the states of a source. A source is a database, file share, folder or API that is examined for classified
// data. An API source is never scanned and is always Listening. Unauthorised means that no scan permit, which is an
// authorisation to scan a host, covers the source.
const (
	Waiting      = "waiting"
	Unauthorised = "unauthorised"
	Scanning     = "searching"
	Scanned      = "searched"
	Failed       = "failed"
	Listening    = "listening"
)

const (
	day           = 24 * time.Hour
	retryAfter    = time.Hour // with more frequent retries, a wrong password would lock the account
	flushInterval = 5 * time.Second
)

// ScanStatus is the state of the latest scan of a source. The tables and files that a scan finds are called assets.
//
// Ended is when a scan last completed or failed. Read counts the tables or files that were read. Skipped counts the
// files that hold no text or have vanished.
type ScanStatus struct {
	State   string    `json:"state" enum:"waiting,unauthorised,searching,searched,failed,listening"`
	Error   string    `json:"error,omitempty"`
	Ended   time.Time `json:"ended,omitzero"`
	Read    int       `json:"read,omitempty" doc:"tables or files"`
	Skipped int       `json:"skipped,omitempty" doc:"files that are no documents"`
	// SettingsHash is a hash of the source's version and of the classification scheme (the definitions of the data
	// classes) that the scan used.
	SettingsHash string `json:"basis,omitempty" doc:"changes with the source and with the classes"`
}

// lastScan returns the status of the latest scan of a source. If the source's settings or the data classes have changed
// since that scan, the state is Waiting, so that the source is scanned again.
func (c *Catalog) lastScan(s *Source) (ScanStatus, error) {
	if s.Kind == API {
		return ScanStatus{State: Listening}, nil
	}
	r, _, err := c.scans.Get(c.cfg.Observations.Site(), s.ID)
	settingsHash := hashID(fmt.Sprint(s.Version, s.Changed.UnixNano()), c.Scheme().Digest)
	if r.SettingsHash != settingsHash {
		r = ScanStatus{State: Waiting, Ended: r.Ended, SettingsHash: settingsHash}
	}
	return r, err
}

func (ss ScanStatus) isDue(s *Source) bool {
	// Abs keeps a scan that was stamped by a clock running ahead from delaying the next one.
	age := time.Since(ss.Ended).Abs()
	switch ss.State {
	case Listening:
		return false
	case Scanned:
		return age >= time.Duration(s.ScanIntervalDays)*day
	case Failed:
		return age >= retryAfter
	}
	return true // Waiting, Unauthorised, or Scanning after an interrupted scan
}

// checkAuthorised checks that a scan permit covers the source now, and returns the pause between two tables or files
// that the permit's rate requires. A local folder needs no permit, because mounting it authorises the scan.
func (c *Catalog) checkAuthorised(s *Source) (time.Duration, error) {
	if s.Kind == Folder {
		return 0, nil
	}
	p, err := c.permits.Allows(scanpermit.Data, s.host(), time.Now())
	if err != nil {
		return 0, err
	}
	return time.Second / time.Duration(p.Rate), nil
}

// scanner runs the scans, one after another.
type scanner struct {
	*Catalog
	fileCaches map[string]fileCache // by source
}

// fileCache holds the labels (the data classes found) of files. The key is a digest of a file's name, size and
// modification time, and of the scheme. After an interruption, the next scan need not read the cached files again. A
// scan that is permitted only at night can therefore finish over several nights.
type fileCache map[string][]dataclass.Label

// errOutdated ends a scan early.
var errOutdated = errors.New("the source has changed during the scan")

func (s *scanner) scanDue(ctx context.Context) error {
	sources, err := s.sources.All()
	if s.fileCaches == nil {
		s.fileCaches = map[string]fileCache{}
	}
	maps.DeleteFunc(s.fileCaches, func(name string, _ fileCache) bool { return sources[name] == nil })
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		lastScan, scanErr := s.lastScan(sources[name])
		if scanErr == nil && lastScan.isDue(sources[name]) && ctx.Err() == nil {
			scan := &sourceScan{scanner: s, source: sources[name], scheme: s.Scheme(), progress: lastScan}
			scanErr = scan.run(ctx)
		}
		err = errors.Join(err, scanErr)
	}
	return err
}

// sourceScan is one scan of one source. pending holds the assets that the next flush will store, and seen holds the IDs
// of all assets that the scan has found.
type sourceScan struct {
	*scanner
	source       *Source
	scheme       *dataclass.Scheme
	progress     ScanStatus
	pending      map[string]Asset
	seen         map[string]bool
	unlistedDirs []string // folders that could not be listed; their known files stay in the catalogue
	flushed      time.Time
}

func (s *sourceScan) run(ctx context.Context) error {
	_, err := s.checkAuthorised(s.source)
	// The scan is not authorised, and the stored status already gives the same reason.
	if err != nil && s.progress.Error == err.Error() {
		return nil
	}
	if err == nil {
		s.progress = ScanStatus{State: Scanning, Ended: s.progress.Ended, SettingsHash: s.progress.SettingsHash}
		s.pending = map[string]Asset{}
		s.seen = map[string]bool{}
		// Catch panics, because drivers parse data from an untrusted server. Whatever the result, store the assets
		// found, and raise an alert if any is more sensitive than the source is allowed to hold.
		scanErr := task.Catch(func() error { return s.scanSource(ctx) })
		flushErr := s.flush()
		err = errors.Join(scanErr, flushErr, s.checkGradeCeiling(s.source))
	}
	switch {
	case ctx.Err() != nil || errors.Is(err, errOutdated):
		return nil
	case errors.Is(err, scanpermit.ErrRefused):
		s.progress.State, s.progress.Error = Unauthorised, err.Error()
	case err != nil:
		// Store the error on one line, without secrets or personal data, and cut to 400 characters.
		oneLine := strings.Join(strings.Fields(redact.Text(err.Error(), s.source.Password)), " ")
		s.progress.State = Failed
		s.progress.Error = fmt.Sprintf("%.400s", personal.Redact(oneLine))
		s.progress.Ended = time.Now()
	default:
		s.progress.State = Scanned
		s.progress.Ended = time.Now()
	}
	return s.flush()
}

func (s *sourceScan) scanSource(ctx context.Context) error {
	scanItems := s.scanTables
	if s.source.Kind == SMB || s.source.Kind == Folder {
		scanItems = s.scanFiles
	}
	if err := s.checkAddresses(ctx); err != nil {
		return err
	}
	if err := s.beforeItem(ctx); err != nil {
		return err
	}
	if err := scanItems(ctx); err != nil {
		return err
	}
	// Drop the assets that this scan did not find again, except those in folders that could not be listed.
	return s.drop(ctx, func(a *Asset) bool {
		return a.Source == s.source.ID && !s.seen[a.ID] &&
			!slices.ContainsFunc(s.unlistedDirs, func(dir string) bool { return strings.HasPrefix(a.Name, dir) })
	})
}

// checkAddresses refuses a source whose host name resolves to an address that the scan permits exclude, even though a
// permit covers the name.
func (s *sourceScan) checkAddresses(ctx context.Context) error {
	if s.source.Kind == Folder {
		return nil
	}
	addresses, err := net.DefaultResolver.LookupHost(ctx, s.source.host())
	for _, address := range addresses {
		if _, err := s.permits.Allows(scanpermit.Data, address, time.Now()); errors.Is(err, scanpermit.ErrExcluded) {
			return err
		}
	}
	return err
}

// beforeItem is called at the start of a scan and before each table or file. It checks that the scan may continue,
// flushes if that is due, and applies the rate limit.
func (s *sourceScan) beforeItem(ctx context.Context) error {
	// Stop if the source was removed or changed (Head includes its version).
	if current, err := s.sources.Get(s.source.ID); err != nil || current.Head != s.source.Head {
		return errOutdated
	}
	pause, err := s.checkAuthorised(s.source)
	if err == nil && time.Since(s.flushed) >= flushInterval {
		err = s.flush()
	}
	select {
	case <-time.After(pause):
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *sourceScan) flush() (err error) {
	defer s.notifyChanged()
	s.flushed = time.Now()
	if len(s.pending) > 0 {
		err = s.assets.PutAll(s.pending)
		clear(s.pending)
	}
	return errors.Join(err, s.scans.Put(s.source.ID, s.progress))
}

// recordAsset queues an asset for storage. Each label becomes one of the asset's Fields: a column of a table, or a
// class of data found in a file.
//
// An unreadable table keeps the fields and row count that were stored earlier. An unreadable file keeps them too,
// unless a part of it was read and yielded labels.
func (s *sourceScan) recordAsset(a Asset, labels []dataclass.Label) {
	a.ID = hashID(s.source.ID, a.Name)
	a.Source = s.source.ID
	a.Seen = time.Now()
	a.Name = displayName(a.Name)
	for _, l := range labels {
		a.Fields = append(a.Fields, Element{Label: l})
	}
	if a.UnreadableReason != "" {
		s.Unread.Add(1) // the metric of unreadable tables and files
		if old := s.storedAsset(a.ID); old != nil && (a.Kind == Table || len(labels) == 0) {
			a.Fields = old.Fields
			a.Rows = old.Rows
		}
	}
	s.pending[a.ID] = a
	s.seen[a.ID] = true
}

// displayName decodes a file name and masks personal numbers, which file names often contain.
func displayName(name string) string {
	return personal.Redact(charset.DecodeString(name))
}

// unreadableReason returns a short reason for an error that affects only one table or file, and "" for any other error.
func unreadableReason(err error) string {
	for _, known := range []struct {
		err  error
		word string
	}{
		{database.ErrLocked, "locked"},
		{database.ErrDenied, "denied"},
		{database.ErrSchemaMismatch, "unlike"}, // the table differs from its listed definition
		{fs.ErrPermission, "denied"},
		{fileshare.ErrTooDeep, "too-large"},
		{unpack.ErrEncrypted, "encrypted"},
		{unpack.ErrTooLarge, "too-large"},
		{unpack.ErrFormat, "format"},
		{textextract.ErrNoTool, "no-tool"}, // the program that reads this format cannot be run
		{textextract.ErrIllegible, "illegible"},
	} {
		if errors.Is(err, known.err) {
			return known.word
		}
	}
	return ""
}

func (s *sourceScan) scanTables(ctx context.Context) error {
	source := s.source
	db, err := database.Open(database.Login{
		Kind:     source.Kind,
		Address:  source.Address,
		Database: source.Database,
		User:     source.User,
		Password: source.Password,
		TLS:      source.TLS,
	})
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // the connection was only read from, so an error in closing it does not matter
	tables, listErr := db.Tables(ctx)
	if len(tables) == 0 && listErr == nil {
		return fmt.Errorf("%s sees no table: grant it SELECT", source.User)
	}
	for _, t := range tables {
		name := t.Schema + "." + t.Name
		if source.excludes(name) || source.excludes(t.Name) {
			continue
		}
		if err := s.beforeItem(ctx); err != nil {
			return err
		}
		columns, rows, err := db.Sample(ctx, t)
		if err == nil {
			s.progress.Read++
		} else if unreadableReason(err) == "" {
			return err
		}
		labels := make([]dataclass.Label, len(columns))
		for i, column := range columns {
			labels[i] = s.scheme.Classify(column)
		}
		s.recordAsset(Asset{Kind: Table, Name: name, Rows: rows, UnreadableReason: unreadableReason(err)}, labels)
	}
	return listErr
}

func (s *sourceScan) openShare(ctx context.Context) (*fileshare.Share, error) {
	if s.source.Kind == SMB {
		// For SMB, the field Database holds the name of the share.
		return fileshare.OpenSMB(ctx, s.source.Address, s.source.Database, s.source.User, s.source.Password)
	}
	// A folder must lie below one of the allowed mount points, so that no user can scan the node's own files.
	mount, dir, err := s.source.splitMount(s.cfg.Mounts)
	if err != nil {
		return nil, err
	}
	return fileshare.OpenFolder(mount, dir)
}

// scanFiles records the files that contain classified data, and those that cannot be read.
func (s *sourceScan) scanFiles(ctx context.Context) error {
	share, err := s.openShare(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = share.Close() }() // the share was only read from, so an error in closing it does not matter
	oldCache := s.fileCaches[s.source.ID]
	newCache := fileCache{}
	err = share.Walk(s.source.excludes, func(name string, info fs.FileInfo, err error) error {
		if err != nil {
			s.unlistedDirs = append(s.unlistedDirs, displayName(name)+"/")
			// The folder is recorded as an unreadable asset, without labels.
			return s.recordFile(share, name, nil, err)
		}
		key := hashID(name, fmt.Sprint(info.Size(), info.ModTime().UnixNano()), s.scheme.Digest)
		labels, cached := oldCache[key]
		if !cached {
			if err := s.beforeItem(ctx); err != nil {
				return err
			}
			labels, err = Examine(ctx, s.scheme, share.Open, name)
		}
		if err == nil {
			newCache[key] = labels
		}
		return cmp.Or(ctx.Err(), s.recordFile(share, name, labels, err))
	})
	// After an interrupted scan, keep whichever cache covers more files.
	if err == nil || len(newCache) > len(oldCache) {
		s.fileCaches[s.source.ID] = newCache
	}
	return err
}

func (s *sourceScan) recordFile(share fs.FS, name string, labels []dataclass.Label, readErr error) error {
	a := Asset{Kind: File, Name: name, UnreadableReason: unreadableReason(readErr)}
	switch {
	case readErr == nil:
		s.progress.Read++
	case errors.Is(readErr, textextract.ErrNoText), errors.Is(readErr, fs.ErrNotExist),
		errors.Is(readErr, context.Canceled):
		s.progress.Skipped++
	// An unknown error means a damaged file, unless the whole share has become unreachable.
	case a.UnreadableReason == "":
		if _, err := fs.Stat(share, "."); err != nil {
			return fmt.Errorf("the share has stopped answering: %w", err)
		}
		a.UnreadableReason = "damaged"
	}
	for _, l := range labels {
		// A file has no rows, so Rows holds the highest number of distinct values found for any one class.
		a.Rows = max(a.Rows, int64(l.Matched))
	}
	if len(labels) > 0 || a.UnreadableReason != "" {
		s.recordAsset(a, labels)
	}
	return nil
}

// Examine returns the data classes found in a file. With an error from textextract, it returns those of the part that
// could be read.
func Examine(
	ctx context.Context, scheme *dataclass.Scheme, open func(string) (fs.File, error), name string,
) ([]dataclass.Label, error) {
	f, err := open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // the file was only read from, so an error in closing it does not matter
	text := scheme.NewText()
	err = textextract.Extract(ctx, text, name, f, textextract.Limits{})
	return text.Labels(), err
}
