package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// Contents lists the data in a backup other than the ledger (the site's replicated database). The data consists of
// named items, and each item is split into chunks that backups share. Contents is itself stored as JSON in one chunk,
// which the manifest names. Fields may only be added.
type Contents struct {
	Items    map[string][]string `json:"items"` // the chunks of each item, by the item's name
	Metadata json.RawMessage     `json:"facts"` // metadata from the writer of the items

	store chunkStore
}

// Writer adds items to a backup.
type Writer struct {
	ctx       context.Context
	contents  Contents
	newChunks int
}

// Add stores the output of write as an item with the given name. An item that fails is omitted.
func (w *Writer) Add(name string, write func(io.Writer) error) error {
	chunks := []string{}
	c := &chunker{emit: func(plain []byte) error {
		chunk, isNew, err := w.contents.store.put(plain)
		chunks = append(chunks, chunk)
		if isNew {
			w.newChunks++
		}
		return errors.Join(err, w.ctx.Err())
	}}
	err := write(c)
	if err == nil {
		err = c.flush()
	}
	if err != nil {
		return fmt.Errorf("copying %s: %w", name, err)
	}
	w.contents.Items[name] = chunks
	return nil
}

// writeContents stores the site's data outside the ledger, and records it in the manifest. It returns the names of all
// chunks of that data, and how many of the items' chunks were new.
func (s *Site) writeContents(
	ctx context.Context, dir string, manifest *Manifest,
) (chunks []string, newChunks int, err error) {
	if s.AddContents == nil {
		return nil, 0, nil
	}
	w := &Writer{
		ctx:      ctx,
		contents: Contents{Items: map[string][]string{}, store: chunkStore{dir, s.Credentials.Sealer}},
	}
	metadata, err := s.AddContents(w)
	if err != nil {
		return nil, 0, err
	}
	w.contents.Metadata, err = json.Marshal(metadata)
	if err != nil {
		return nil, 0, err
	}
	encoded, err := json.Marshal(w.contents)
	if err != nil {
		return nil, 0, err
	}
	if len(encoded) > listBytesMax {
		return nil, 0, fmt.Errorf("the list of the backup's files has %d MiB, at most %d", len(encoded)>>20,
			listBytesMax>>20)
	}
	manifest.ContentsChunk, _, err = w.contents.store.put(encoded)
	if err != nil {
		return nil, 0, err
	}
	for _, itemChunks := range w.contents.Items {
		chunks = append(chunks, itemChunks...)
	}
	return append(chunks, manifest.ContentsChunk), w.newChunks, nil
}

// OpenContents reads the Contents of the backup c, which Verify must have checked. It returns nil, without an error, if
// the backup holds only the ledger. The early release e345e9c0 writes such backups.
func (c *Copy) OpenContents(sealer *gmcrypto.Sealer) (*Contents, error) {
	if c.ContentsChunk == "" {
		return nil, nil
	}
	out := &Contents{store: chunkStore{c.dir, sealer}}
	encoded, err := out.store.get(c.ContentsChunk)
	if err == nil {
		err = json.Unmarshal(encoded, out)
	}
	if err != nil {
		return nil, fmt.Errorf("the list of its files: %w", err)
	}
	return out, nil
}

// Open returns a reader for an item. Read reports any damage as an error.
func (c *Contents) Open(name string) io.Reader {
	return &chunkReader{chunkStore: c.store, names: c.Items[name]}
}

// verifyContents reads back the backup's Contents, and the first chunk of up to sampleMax arbitrary items. A sample
// suffices, because each chunk was compared with its source when the backup was written.
func (s *Site) verifyContents(c *Copy) error {
	contents, err := c.OpenContents(s.Credentials.Sealer)
	if contents == nil {
		return err
	}
	tried := 0
	for name, chunks := range contents.Items {
		tried++
		if tried > sampleMax || len(chunks) == 0 {
			continue
		}
		if _, err := contents.store.get(chunks[0]); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// sweepChunks removes the chunks that no backup in the directory refers to. If any backup cannot be read, it removes
// none.
func sweepChunks(dir string, sealer *gmcrypto.Sealer) error {
	manifests, err := listManifests(dir)
	if err != nil {
		return err
	}
	referenced := map[string]bool{}
	for _, name := range manifests {
		if !addReferencedChunks(referenced, filepath.Join(dir, name), sealer) {
			return nil
		}
	}
	err = filepath.WalkDir(filepath.Join(dir, chunksDir), func(path string, e fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if e.IsDir() || referenced[e.Name()] {
			return nil
		}
		return durable.Remove(path)
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// addReferencedChunks adds the names of one backup's content chunks to referenced, and reports whether the backup could
// be read. A backup that holds only the ledger adds nothing.
func addReferencedChunks(referenced map[string]bool, manifestPath string, sealer *gmcrypto.Sealer) (readable bool) {
	c, err := readManifest(manifestPath)
	if err != nil {
		return false
	}
	contents, err := c.OpenContents(sealer)
	if contents == nil {
		return err == nil
	}
	referenced[c.ContentsChunk] = true
	for _, chunks := range contents.Items {
		for _, chunk := range chunks {
			referenced[chunk] = true
		}
	}
	return true
}
