// Package journald reads the systemd journal. It runs journalctl, because only that program knows every version of the
// journal's format. The journal cursor is saved after the entries are stored on disk, so that reading resumes with the
// next entry after a restart.
package journald
