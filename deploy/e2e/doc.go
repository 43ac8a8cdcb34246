// Package e2e types the commands of docs/en/operate.md, docs/en/storage-nodes.md, docs/en/packages.md, docs/en/upgrade.md, docs/zh/setup.md
// and docs/zh/backup.md as they are printed, and compares what comes back.
//
// A line "a# …" in a console block is a command on machine a. With E2E_TREE a machine is a copy of that Debian tree, booted by systemd-nspawn in a network
// namespace. Without, it is a directory: paths and addresses are moved there, and testdata/bin stands in for systemctl and apt-get.
//
// The lines printed below a command must come back in their order; "…" stands for anything, and times and fingerprints may differ. A command must succeed
// unless an error line is printed for it. One that only looks or backs up is repeated until it shows what is printed, as a person would.
//
// The tests run only where E2E_BINARY names the program: see deploy/deploy.mk.
package e2e
