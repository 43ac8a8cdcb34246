package normalize

// sidesStep puts two addresses in order where the line does not say who called whom: a service has a port of its own, a client one of those that are
// given out.
type sidesStep struct{ client, server int }

// Ports of services, and those that systems give to clients.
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
