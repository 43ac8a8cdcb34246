package scenario

// keyQueue is a doubly linked list of keyStates, least recently seen first. A keyState is the state that one step of a
// detection scenario keeps for one key, such as a source address. The links are part of each keyState, because a
// network scan creates many keys and the garbage collector would have to trace a list element for each.
type keyQueue struct{ front, back *keyState }

func (q *keyQueue) pushBack(state *keyState) {
	state.previous = q.back
	state.next = nil
	if q.back == nil {
		q.front = state
	} else {
		q.back.next = state
	}
	q.back = state
}

func (q *keyQueue) remove(state *keyState) {
	if state.previous == nil {
		q.front = state.next
	} else {
		state.previous.next = state.next
	}
	if state.next == nil {
		q.back = state.previous
	} else {
		state.next.previous = state.previous
	}
}

func (q *keyQueue) moveToBack(state *keyState) {
	if q.back != state {
		q.remove(state)
		q.pushBack(state)
	}
}
