package victorialogs

// ForNode returns the same store for the events that another node took, as site/node: it inserts them and finds their numbers under that name. It is not to be run.
func (s *Store) ForNode(node string) *Store {
	other := &Store{cfg: s.cfg, pools: s.pools}
	other.cfg.Node = node
	for i, c := range s.clients {
		other.clients[i] = newClient(c.url, node, c.account, c.class, c.proc, s.cfg.NewEncryptor)
		other.clients[i].http = c.http
	}
	return other
}
