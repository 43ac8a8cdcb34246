// Package e2e runs the commands in docs/en/operate.md, docs/en/storage-nodes.md, docs/en/packages.md,
// docs/en/upgrade.md, docs/en/hosts.md, docs/zh/setup.md, docs/zh/backup.md and the README exactly as printed, and
// compares their output with the documented output. No variable of Fengsui is set for them.
//
// A line "a# …" in a console block is a command on machine a. If E2E_TREE is set, a machine is a copy of that Debian
// tree, booted by systemd-nspawn in a network namespace. Otherwise a machine is a directory: paths and addresses are
// remapped to it, and testdata/bin provides fakes of systemctl and apt-get.
//
// The other pages show single examples, whose commands begin with "$ ". Each such page has a script in
// testdata/examples that prepares the nodes and files which its examples need.
//
// The lines printed below a command must appear in its output in the same order. "…" matches anything, and times and
// fingerprints may differ. A command must succeed unless an error line is printed for it. Read-only and backup commands
// are retried until their output matches, as a user would do.
//
// The tests run only if E2E_BINARY names the program; see deploy/make/e2e.mk.
package e2e
