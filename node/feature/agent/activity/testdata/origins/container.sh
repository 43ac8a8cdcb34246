SCRIPT_FILENAME=/data/site/intrusion.php REQUEST_METHOD=GET cgi-fcgi -bind -connect /run/82.sock </dev/null
