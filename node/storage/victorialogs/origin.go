package victorialogs

// ForNode returns a view of the store for the events that another node received. The view inserts events and looks up
// sequence numbers under that node's name (site/node). It shares the VictoriaLogs processes and HTTP clients of s, so
// do not call Run on it.
func (s *Store) ForNode(node string) *Store {
	other := &Store{cfg: s.cfg, pools: s.pools}
	other.cfg.Node = node
	for i, c := range s.clients {
		other.clients[i] = newClient(c.url, node, c.account, c.class, c.proc, s.cfg.NewEncryptor)
		other.clients[i].remote = c.remote
		other.clients[i].http = c.http
	}
	return other
}
