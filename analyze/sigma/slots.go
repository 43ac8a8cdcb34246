package sigma

import (
	"slices"
	"strings"

	"fengsui/capture/event"
)

// slot is the number of a field that rules read. An [Evaluator] collects the values of an event by slot.
type slot uint32

// keywordSlot stands for any field. Keywords are texts that a Sigma rule searches for in the whole event.
const keywordSlot slot = 0

// slotTable maps the fields of events to the slots that read them. One name in a rule may stand for several fields, and
// one field may go by several names. The dictionary is the list of well-known field names in package event, each of
// which has a number (event.Name).
type slotTable struct {
	count       int
	hasKeywords bool
	// These slots serve rules on a whole store (store.go). Each is 0 while no rule reads it.
	everyField, dataset, severity slot

	byFields   map[string]slot   // by the space-separated names of all fields of the slot
	byNameID   [][]slot          // by event.Name, for the fields of the dictionary
	byNameHash [256][]namedSlots // for all other fields, by hashName; comparing a few names is faster than a map
}

func newSlotTable() *slotTable {
	return &slotTable{
		count:    1,
		byFields: map[string]slot{"": keywordSlot},
		byNameID: make([][]slot, event.Names()),
	}
}

// add returns a new slot that reads no field of the event.
func (t *slotTable) add() slot {
	t.count++
	return slot(t.count - 1)
}

// findOrAdd returns the slot that reads the named fields.
func (t *slotTable) findOrAdd(names []string) slot {
	key := strings.Join(names, " ")
	if s, ok := t.byFields[key]; ok {
		return s
	}
	s := t.add()
	t.byFields[key] = s
	for _, name := range names {
		if id, ok := event.Lookup(name); ok {
			t.byNameID[id] = append(t.byNameID[id], s)
		} else {
			t.addCustomName(name, s)
		}
	}
	return s
}

// slotsOf returns the slots that read field f of e.
func (t *slotTable) slotsOf(e *event.Event, f *event.Field) []slot {
	if f.Name().Known() {
		return t.byNameID[f.Name()]
	}
	name := e.NameOf(f)
	bucket := t.byNameHash[hashName(name)]
	for i := range bucket {
		if bucket[i].name == name {
			return bucket[i].slots
		}
	}
	return nil
}

// namedSlots holds the slots of a field that is not in the dictionary.
type namedSlots struct {
	name  string
	slots []slot
}

func (t *slotTable) addCustomName(name string, s slot) {
	bucket := &t.byNameHash[hashName(name)]
	i := slices.IndexFunc(*bucket, func(n namedSlots) bool { return n.name == name })
	if i < 0 {
		i = len(*bucket)
		*bucket = append(*bucket, namedSlots{name: name})
	}
	(*bucket)[i].slots = append((*bucket)[i].slots, s)
}

// hashName is a cheap hash of a field name. It reads the end of the name, because many names share a long prefix.
func hashName(name string) uint8 {
	n := len(name)
	if n < 4 {
		return uint8(n)
	}
	return uint8(n)*37 + name[n-1]*11 + name[n-4]
}
