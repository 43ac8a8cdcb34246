// Package journald reads the journal of systemd, through journalctl: it alone knows every version of the format. The
// cursor is kept after the entries are on disk, so each is read once.
package journald
