// Package redis parses the Redis serialization protocol, versions 2 and 3 (redis.io "Redis serialization protocol
// specification"), and inline commands. Valkey, KeyDB and Dragonfly use the same protocol.
//
// A transaction is one command with its reply; commands may be pipelined. Passwords (AUTH, HELLO … AUTH, CONFIG SET
// requirepass, ACL SETUSER >…, MIGRATE … AUTH) are replaced by *** in events; rules see the command as sent. The user
// comes from the last successful AUTH, and the database from the last SELECT.
//
// Limits: the parser keeps 32 words of 512 bytes each from a command, and the first line and element count from a
// reply; the rest is skipped. Replies may nest 16 deep, up to 1024 commands may be pending, and a line may have 64 KiB.
// Pub/sub messages are not transactions. After a gap, the parser waits for a segment that starts a command and skips
// replies until then.
//
// A parser is used only by the worker that owns its flow.
package redis
