package upload

// Waits is the earlier name of [Client.RefusalReasons].
//
// Deprecated: Use [Client.RefusalReasons].
func (c *Client) Waits() (list []string) {
	return c.RefusalReasons()
}
