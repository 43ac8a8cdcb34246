// Package smb follows log files in a Windows share, by SMB 2 or 3 over TCP or over the NetBIOS session service (RFC
// 1002).
package smb
