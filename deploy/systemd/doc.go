// Package systemd sends readiness notifications to systemd and formats log lines for its journal. The directory also
// holds the unit and the other installed files.
package systemd
