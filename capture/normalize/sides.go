package normalize

// sidesStep decides which of two addresses is the client when the line does not state the direction. It assumes that a
// server has a well-known port or that a client has an ephemeral one.
type sidesStep struct{ client, server int }

// Bounds of the well-known and the ephemeral port ranges.
const (
	servicePortMax   = 1023
	ephemeralPortMin = 32768
)

func (c *compiler) compileSides(n yamlNode) step {
	p := &sidesStep{}
	c.dispatchMembers(n, map[string]func(yamlNode){
		"client": func(v yamlNode) { p.client = c.slot(v, c.text(v)) },
		"server": func(v yamlNode) { p.server = c.slot(v, c.text(v)) },
	})
	if p.client == 0 || p.server == 0 {
		c.fail(n.errorf("sides needs the slots of client and server"))
	}
	return p
}

func (s *sidesStep) source() int { return s.client }

func (s *sidesStep) run(w *parseState, from span) bool {
	to := w.slots[s.server]
	a, ok := parsePort(w.text(from))
	b, okServer := parsePort(w.text(to))
	if ok && okServer && a < b && (a <= servicePortMax || b >= ephemeralPortMin) {
		w.slots[s.client], w.slots[s.server] = to, from
	}
	return true
}
