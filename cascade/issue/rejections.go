package issue

import (
	"maps"
	"sync"

	"fengsui/cascade/wire"
)

// maxRejections limits the documents that [Rejections] names.
const maxRejections = 100

// Rejection says why a version of a document was not committed.
type Rejection struct {
	Version uint64
	Reason  string
}

// Rejections holds the documents that a running [Client] has rejected on arrival. They need not be stored, because the
// parent sends them again in each session. The zero value is empty, and is safe for concurrent use.
type Rejections struct {
	mu    sync.Mutex
	byKey map[Key]Rejection
}

// List returns the documents whose last version was rejected, at most 100.
func (r *Rejections) List() map[Key]Rejection {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.byKey)
}

func (r *Rejections) record(result *wire.DocumentResult) {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.byKey, KeyOf(result))
	isHeld := result.GetCode() == wire.CodeOK || result.GetCode() == wire.CodeStaleVersion
	if isHeld || len(r.byKey) == maxRejections {
		return
	}
	if r.byKey == nil {
		r.byKey = map[Key]Rejection{}
	}
	r.byKey[KeyOf(result)] = Rejection{Version: result.GetVersion(), Reason: result.GetText()}
}

func (r *Rejections) reset() {
	if r == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.byKey = nil
}
