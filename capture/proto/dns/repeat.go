package dns

// recentQueries remembers the IDs of a flow's latest queries, to tell which of them were sent more than once.
type recentQueries struct {
	ids    [4]uint16
	counts [4]uint8 // for each entry of ids: 0 if unused, 1 if sent once, 2 if sent more than once
	next   uint8    // index of the entry to overwrite next
}

func (r *recentQueries) add(id uint16) {
	for i := range r.ids {
		if r.counts[i] > 0 && r.ids[i] == id {
			r.counts[i] = 2
			return
		}
	}
	r.ids[r.next] = id
	r.counts[r.next] = 1
	r.next = (r.next + 1) % uint8(len(r.ids))
}

func (r *recentQueries) isRepeated(id uint16) bool {
	for i := range r.ids {
		if r.counts[i] > 1 && r.ids[i] == id {
			return true
		}
	}
	return false
}
