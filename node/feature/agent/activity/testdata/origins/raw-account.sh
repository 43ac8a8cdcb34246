# The server of the scene php-by-hand still runs, but this log does not show its start.
SCRIPT_FILENAME=/data/site/intrusion.php REQUEST_METHOD=GET cgi-fcgi -bind -connect /run/1001.sock </dev/null
