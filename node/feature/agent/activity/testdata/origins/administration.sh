set -e
SCRIPT_FILENAME=/data/site/ordinary.php REQUEST_METHOD=GET cgi-fcgi -bind -connect /run/82.sock </dev/null
# As for "docker exec -u www-data", the runtime starts a command under the server's account.
echo 'if (!fork) { ($<, $>) = (33, 33); exec("sh", "-c", "whoami; id") } wait' | runc
sshd /testdata/login.pl <<'END'
set -e
php-fpm -n -t -y /etc/fpm-1001.conf
echo "$(whoami | cat)"
setpriv --reuid 33 sh -c 'id; echo "$(whoami | cat)"'
curl -s http://203.0.113.9/health | cat
cat /etc/passwd
END
