// Package software wraps a host's package manager, dpkg or rpm. It lists installed packages, finds the package that
// owns a file, compares versions, and upgrades one installed package from a file. It installs no new packages, resolves
// no dependencies and does not use the network.
package software
