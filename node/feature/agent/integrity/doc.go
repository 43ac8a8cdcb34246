// Package integrity detects files that were added, removed or changed in content, mode, owner or link target.
//
// A scan reads only the files whose inode change time (ctime), which no program can set back, differs from the last
// scan. It follows no links and opens no devices. A change that is reverted between two scans is not detected.
package integrity
