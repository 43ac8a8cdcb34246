package docstore

import (
	"maps"
	"reflect"
)

// Collection holds the documents of one type.
//
// Its operations are fields and not methods, because the compiler generates the methods of a generic type again in
// every package that can reach the type.
type Collection[T Document] struct {
	// Put returns a change that stores doc. The change succeeds only if the stored version is still the one in doc's
	// Head.
	Put func(doc T) Change

	// Remove returns a change that deletes doc at the version in its Head.
	Remove func(doc T) Change

	// Read returns all documents by ID, and the number of the latest change. It decrypts only the documents that
	// changed since the last call. The returned map is never modified afterwards.
	Read func() (docs map[string]T, change uint64, err error)

	// All is like Read, without the change number.
	All func() (map[string]T, error)

	// Get returns one document, or ErrUnknown.
	Get func(id string) (T, error)

	// Load is like Get, but reads and decrypts only that document, and caches nothing. It suits large documents.
	Load func(id string) (T, error)

	// Since returns the changes after the given change number.
	Since func(change uint64) (Difference, error)

	// Len returns the number of documents without decrypting any. It returns 0 while the ledger cannot be read.
	Len func() uint64

	// Watch returns a channel that is closed at the collection's next change.
	Watch func() <-chan struct{}
}

// Difference lists the changes to a collection after a given change number. Every write to a collection gets the next
// change number.
type Difference struct {
	Full    bool       // Put holds the whole collection; discard all other documents
	Removed []string   // apply before Put, because a document may have been created again
	Put     []Document // of the collection's type
	Change  uint64     // number of the latest change
}

// Open returns the named collection, which holds at most maxDocs documents. The name is part of the storage format, and
// appears as a plural noun in errors.
func Open[T Document](s *Store, name string, maxDocs int) *Collection[T] {
	docType := reflect.TypeFor[T]().Elem()
	return OpenFunc(s, name, maxDocs, func() T { return reflect.New(docType).Interface().(T) })
}

// OpenFunc is like Open, and also works for an interface type T. newDoc returns an empty document.
func OpenFunc[T Document](s *Store, name string, maxDocs int, newDoc func() T) *Collection[T] {
	c := &untypedCollection{
		store:   s,
		name:    name,
		maxDocs: maxDocs,
		newDoc:  func() Document { return newDoc() },
		docs:    map[string]T(nil),
		merge:   mergeDifference[T],
	}
	s.Registry.addCollection(c)
	read := func() (map[string]T, uint64, error) {
		docs, change, err := c.read()
		return docs.(map[string]T), change, err
	}
	return &Collection[T]{
		Put:    func(doc T) Change { return c.put(doc) },
		Remove: func(doc T) Change { return c.remove(doc) },
		Read:   read,
		All: func() (map[string]T, error) {
			docs, _, err := read()
			return docs, err
		},
		Get: func(id string) (T, error) {
			docs, _, err := read()
			doc, ok := docs[id]
			if err == nil && !ok {
				err = c.unknownError(id)
			}
			return doc, err
		},
		Load: func(id string) (T, error) {
			doc, err := c.load(id)
			typed, _ := doc.(T) // the zero value after an error
			return typed, err
		},
		Since: c.since,
		Len:   c.count,
		Watch: c.watch,
	}
}

// mergeDifference returns a copy of cached, a map[string]T, with diff applied.
func mergeDifference[T Document](cached any, diff Difference) any {
	docs := map[string]T{}
	if old := cached.(map[string]T); !diff.Full && old != nil {
		docs = maps.Clone(old)
	}
	for _, id := range diff.Removed {
		delete(docs, id)
	}
	for _, doc := range diff.Put {
		docs[doc.Heading().ID] = doc.(T)
	}
	return docs
}
