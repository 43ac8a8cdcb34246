set -e
echo 'php-fpm -n -y /etc/fpm-1001.conf >/dev/null 2>&1' | sshd /testdata/login.pl
SCRIPT_FILENAME=/data/site/intrusion.php REQUEST_METHOD=GET cgi-fcgi -bind -connect /run/1001.sock </dev/null
