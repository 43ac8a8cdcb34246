set -e
echo 4999 >/proc/sys/kernel/ns_last_pid
nginx </dev/null
echo 6000 >/proc/sys/kernel/ns_last_pid
echo whoami | NEXT_PID=5000 sshd /testdata/login.pl
