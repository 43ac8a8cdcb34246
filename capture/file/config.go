package file

import "hash"

// Digest is a hash to compute over files.
type Digest struct {
	Name string // "md5", "sha1", "sha256", "sm3"
	New  func() hash.Hash
}

// Config selects the data to keep and compute for each file. It is shared by all workers and read-only.
type Config struct {
	Keep    int      // leading bytes kept for inspection; 0 means KeepDefault
	Digests []Digest // computed over every file
	Magic   bool     // add each file's type to its event
	// DigestCache, if set, saves computing the digests of a repeated file again.
	DigestCache *DigestCache
	// ReuseMemory lets files share buffers. File.Data is then valid only until the next Write, or Recycle.
	ReuseMemory bool
	// Store receives the files that rules request (File.Store); nil disables storing. StoreAll stores every complete
	// file.
	Store    *Store
	StoreAll bool
	// Wanted, if set, chooses more files for the store by their names and first bytes.
	Wanted func(name string, head []byte) bool
}

const (
	// KeepDefault is the default for Config.Keep.
	KeepDefault = 100 << 10
	// NameBytesMax bounds a file's name.
	NameBytesMax = 4096
)
