package normalize

// sidesStep decides which of two endpoints is the client when the log line does not state the direction. It assumes
// that a server has a well-known port or that a client has an ephemeral one.
//
// client and server are the numbers of two slots. A slot is a named part of the line that an earlier step has
// extracted, and the number 0 means no slot.
type sidesStep struct{ client, server int }

// Bounds of the well-known and the ephemeral port ranges.
const (
	servicePortMax   = 1023
	ephemeralPortMin = 32768
)

// compileSides compiles an entry of the "sides" section in the YAML definition of a log format.
func (c *compiler) compileSides(n yamlNode) step {
	p := &sidesStep{}
	c.dispatchMembers(n, map[string]func(yamlNode){
		"client": func(node yamlNode) { p.client = c.slot(node, c.text(node)) },
		"server": func(node yamlNode) { p.server = c.slot(node, c.text(node)) },
	})
	if p.client == 0 || p.server == 0 {
		c.fail(n.errorf("sides needs the slots of client and server"))
	}
	return p
}

func (s *sidesStep) source() int { return s.client }

// run swaps the two slots if their ports suggest that the roles are reversed. client is the content of the client slot.
// The step always succeeds.
func (s *sidesStep) run(ps *parseState, client span) bool {
	server := ps.slots[s.server]
	clientPort, okClient := parsePort(ps.text(client))
	serverPort, okServer := parsePort(ps.text(server))
	looksReversed := clientPort < serverPort && (clientPort <= servicePortMax || serverPort >= ephemeralPortMin)
	if okClient && okServer && looksReversed {
		ps.slots[s.client], ps.slots[s.server] = server, client
	}
	return true
}
