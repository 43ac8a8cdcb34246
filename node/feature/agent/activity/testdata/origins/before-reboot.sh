echo 6999 >/proc/sys/kernel/ns_last_pid
nginx </dev/null
