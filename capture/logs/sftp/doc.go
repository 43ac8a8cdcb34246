// Package sftp follows growing log files on other machines over SSH, as package tail does for local files.
//
// The server is authenticated by its host key, which must be known in advance.
package sftp
