package cases

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"unicode"

	"fengsui/cascade/acts"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
)

// FileBytesMax bounds the content of a file.
const FileBytesMax = 8 << 20

const (
	filesMax = 100 // per case, for one site's staff
	// pieceBytes is the size of the pieces in which a file is stored. Each piece is one entry (an act) of the case log,
	// and one byte of that entry is left for the piece's number.
	pieceBytes = wire.ActBodyBytesMax - 1
)

// magicNumbers maps file extensions to the bytes that such files must begin with.
var magicNumbers = map[string]string{
	".png":  "\x89PNG",
	".jpg":  "\xff\xd8\xff",
	".jpeg": "\xff\xd8\xff",
	".gif":  "GIF8",
	".pdf":  "%PDF-",
	".zip":  "PK",
	".docx": "PK",
	".xlsx": "PK",
	".gz":   "\x1f\x8b",
}

// contentKey returns the key under which the case log stores a file's content. The key consists of the case number and
// the first 32 hex digits of the file's digest. Its Home is this site, which owns the content.
func (c *caseState) contentKey(digest string) acts.Case {
	return acts.Case{Topic: topicFile, Home: c.localSite, Key: fmt.Sprintf("%s/%.32s", trimTag(c.number), digest)}
}

func sm3Of(content []byte) string { return fmt.Sprintf("%x", gmcrypto.SM3(content)) }

// check validates an upload, and returns the description of the file for the case's timeline.
func (u Upload) check() (*File, error) {
	// StoredHere means that this site stores the content. Otherwise only the digest and size are recorded.
	f := &File{SM3: u.SM3, Bytes: u.Bytes, StoredHere: len(u.Content) > 0}
	if f.StoredHere {
		f.SM3 = sm3Of(u.Content)
		f.Bytes = int64(len(u.Content))
	}
	isForbiddenInName := func(r rune) bool { return oneOf(r, '/', '\\') || !unicode.IsGraphic(r) }
	requiredPrefix := magicNumbers[strings.ToLower(path.Ext(u.Name))] // empty for other extensions
	switch {
	case u.Name == "" || strings.ContainsFunc(u.Name, isForbiddenInName):
		return nil, invalidf("%q is no name of a file", u.Name)
	case len(u.Content) > FileBytesMax:
		return nil, invalidf(
			"a file has at most %d MiB: of a larger one give digest and size, and say where it is kept",
			FileBytesMax>>20)
	case f.SM3 == "":
		return nil, invalidf("%s is empty: give its content, or its digest", u.Name)
	case u.SM3 != "" && u.SM3 != f.SM3:
		return nil, invalidf("%s has the digest %s, not the one given", u.Name, f.SM3)
	case f.StoredHere && !bytes.HasPrefix(u.Content, []byte(requiredPrefix)):
		return nil, invalidf("%s is not what its name says: if it is a sample, let the name end in .bin", u.Name)
	}
	return f, nil
}

// Attach adds a file to a case. Its digest is replicated, but its content stays at this site. e.amend runs the
// callback, which collects the writes to the case in ch.
func (e *Engine) Attach(ctx context.Context, who Caller, number string, u Upload) (View, error) {
	f, err := u.check()
	if err != nil {
		return View{}, err
	}
	return e.amend(ctx, who, number, fileAdded, func(ch *change) error { return e.addFile(ch, who, u, f) })
}

// addFile adds an upload to a change that has no other log entries yet. f is the result of u.check.
func (e *Engine) addFile(ch *change, who Caller, u Upload, f *File) error {
	ev := &event{
		What:       fileAdded,
		Who:        who.Person,
		Unit:       ch.unitOf(who),
		File:       f,
		eventTexts: eventTexts{Text: u.Text, Attrs: map[string]string{"name": u.Name, "sm3": f.SM3}},
	}
	if err := ch.linkFileToRecord(ev, u.Record); err != nil {
		return err
	}
	if r := ch.refuse(who, ev); r != nil && !ch.addsReply {
		return r
	}
	if err := ch.checkFileLimits(ev); err != nil {
		return err
	}
	ch.add(ev)
	alreadyStored, err := e.Log.Holds(ch.contentKey(f.SM3))
	if err != nil || alreadyStored {
		return err
	}
	// The content is stored in pieces, each prefixed with a one-byte sequence number. ch.extraLogEntries holds the
	// log entries that are committed together with the event. It starts empty, so its length is the number of the
	// next piece.
	for piece := range slices.Chunk(u.Content, pieceBytes) {
		pieceNumber := byte(len(ch.extraLogEntries))
		ch.extraLogEntries = append(ch.extraLogEntries, acts.Draft{
			Case: ch.contentKey(f.SM3),
			Body: append([]byte{pieceNumber}, piece...),
		})
	}
	return nil
}

// checkFileLimits refuses a file beyond the limits of a case. Each unit and the staff are counted separately.
func (c *caseState) checkFileLimits(added *event) error {
	earlier := slices.DeleteFunc(c.ownFiles(), func(other *event) bool { return other.Unit != added.Unit })
	if c.Kind == KindRegister {
		return checkRegisterFileLimits(append(earlier, added))
	}
	if len(earlier) >= filesMax || added.Unit != "" && len(earlier) >= unitFilesMax {
		return invalidf("a site's staff add at most %d files to a case, and a unit %d", filesMax, unitFilesMax)
	}
	return nil
}

// ownFiles returns the events that attached files at this site.
func (c *caseState) ownFiles() []*event {
	return slices.DeleteFunc(c.all(fileAdded), func(e *event) bool {
		return e.origin() != c.localSite || e.File == nil
	})
}

// fileEvent returns the latest event that attached the file with this digest at this site, or nil.
func (c *caseState) fileEvent(sm3 string) *event {
	return c.lastMatching(func(e *event) bool {
		return e.What == fileAdded && e.origin() == c.localSite && e.Attrs["sm3"] == sm3
	})
}

// files lists the case's files without the withdrawn ones. A withdrawn file stays on the timeline and can still be
// fetched.
func (c *caseState) files(who Caller) (list []File) {
	for _, e := range c.all(fileAdded, FileWithdrawn) {
		if !c.canRead(who, e) {
			continue
		}
		// Both kinds of event remove an earlier listing of the same file. Only a fileAdded event has a File, and it
		// adds the file to the list again.
		list = slices.DeleteFunc(list, func(f File) bool {
			// The same file may belong to several records. A withdrawal removes it from all of them.
			isSameListing := e.File == nil || f.record == e.Attrs[attrRecord]
			return f.Site == e.origin() && f.SM3 == e.Attrs["sm3"] && isSameListing
		})
		if f := e.File; f != nil {
			list = append(list, File{
				Name:       e.Attrs["name"],
				SM3:        f.SM3,
				Bytes:      f.Bytes,
				Text:       e.Text,
				At:         e.At,
				Who:        e.Who,
				Site:       e.origin(),
				StoredHere: f.StoredHere && e.origin() == c.localSite,
				record:     e.Attrs[attrRecord],
			})
		}
	}
	return list
}

// readFileContent joins the pieces of a file in the ledger. Each piece is one entry (act) of the log, and begins with
// its number. It also returns those entries, without their bodies.
func (e *Engine) readFileContent(key acts.Case) (content []byte, pieces []acts.Act, err error) {
	read, err := e.Log.Read(key)
	if err != nil {
		return nil, nil, err
	}
	pieces = read[0] // Read returns one list for each key
	slices.SortFunc(pieces, func(a, b acts.Act) int { return cmp.Compare(a.Body[0], b.Body[0]) })
	for i, piece := range pieces {
		content = append(content, piece.Body[1:]...)
		pieces[i].Body = nil
	}
	return content, pieces, nil
}

// File returns a file that was attached at this site.
func (e *Engine) File(ctx context.Context, who Caller, number, sm3 string) (Upload, error) {
	c, err := e.load(ctx, who, number)
	if err != nil {
		return Upload{}, err
	}
	for _, added := range c.ownFiles() {
		if added.File.SM3 != sm3 || !added.File.StoredHere || !c.canRead(who, added) {
			continue
		}
		content, _, err := e.readFileContent(c.contentKey(sm3))
		if err == nil && content == nil {
			// The content is no longer in the ledger, so read it from Vault, the archive of closed cases.
			content, err = e.Vault.Get(ctx, c.contentKey(sm3).Key)
		}
		if err == nil && sm3Of(content) != sm3 {
			err = errors.New("its content does not match its digest")
		}
		if err != nil {
			return Upload{}, fmt.Errorf("read the file %s of %s: %w", sm3, number, err)
		}
		return Upload{
			Name:    added.Attrs["name"],
			Content: content,
			SM3:     sm3,
			Bytes:   added.File.Bytes,
			Text:    added.Text,
		}, nil
	}
	return Upload{}, fmt.Errorf("%w: this site keeps no file %q of %s", ErrUnknown, sm3, number)
}

// attrRecord is the attribute by which a file names the first version of its record, so that it stays with corrections.
const attrRecord = "record"

// A register is never archived, so its files stay in the ledger.
const (
	maxRegisterFiles     = 1000
	maxRegisterFileBytes = 128 << 20
)

// linkFileToRecord notes the record that a file belongs to. Every file of a register needs one.
func (c *caseState) linkFileToRecord(added *event, id string) error {
	if id == "" && c.Kind != KindRegister {
		return nil
	}
	record := c.byID[id]
	if record == nil || record.What != RegisterEntryAdded || record.origin() != c.localSite {
		return invalidf("this site has made no record %q", id)
	}
	if added.File.SM3 == sm3Of(nil) {
		return invalidf("%s is an empty file", added.Attrs["name"])
	}
	added.setAttr(attrRecord, c.firstVersion(record).id())
	return nil
}

func checkRegisterFileLimits(files []*event) error {
	var storedBytes int64
	for _, e := range files {
		if e.File.StoredHere {
			storedBytes += e.File.Bytes
		}
	}
	if len(files) > maxRegisterFiles || storedBytes > maxRegisterFileBytes {
		return invalidf("a register keeps at most %d files and %d MiB", maxRegisterFiles, maxRegisterFileBytes>>20)
	}
	return nil
}

// addFiles adds to each record the files that are attached to any of its versions.
func (c *caseState) addFiles(who Caller, records []Record) {
	files := c.files(who)
	if len(files) == 0 {
		return
	}
	for i := range records {
		id := c.firstVersion(c.byID[records[i].ID]).id()
		records[i].Files = slices.DeleteFunc(slices.Clone(files), func(f File) bool { return f.record != id })
	}
}
