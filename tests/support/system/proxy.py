"""nginx or Apache with the lines of the manual, TLS, and compressed JSON. Apache caches `/users/cached...`."""

import re
from pathlib import Path

import requests

from tests.support.system.certificates import create_server_context
from tests.support.system.servers import HOST, ROOT, Server, free_port

NAME = "meet.example.org"
MANUAL = (ROOT / "common/manual/operating/running.md").read_text()
COMMANDS = {"nginx": ["-c"], "apache2": ["-D", "FOREGROUND", "-f"]}
AROUND = {
    "nginx": """
        daemon off;
        user root;
        pid FOLDER/pid;
        error_log stderr;
        events {}
        http {
            access_log off;
            client_body_temp_path FOLDER/body;
            proxy_temp_path FOLDER/proxy;
            fastcgi_temp_path FOLDER/fastcgi;
            uwsgi_temp_path FOLDER/uwsgi;
            scgi_temp_path FOLDER/scgi;
            gzip on;
            gzip_types application/json;
            SERVER
        }
    """,
    "apache2": """
        LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
        LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
        LoadModule cache_module /usr/lib/apache2/modules/mod_cache.so
        LoadModule cache_socache_module /usr/lib/apache2/modules/mod_cache_socache.so
        LoadModule socache_shmcb_module /usr/lib/apache2/modules/mod_socache_shmcb.so
        LoadModule filter_module /usr/lib/apache2/modules/mod_filter.so
        LoadModule deflate_module /usr/lib/apache2/modules/mod_deflate.so
        LoadModule proxy_module /usr/lib/apache2/modules/mod_proxy.so
        LoadModule proxy_http_module /usr/lib/apache2/modules/mod_proxy_http.so
        LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so
        ServerName meet.example.org
        User www-data
        Group www-data
        PidFile FOLDER/pid
        DefaultRuntimeDir FOLDER
        ErrorLog /dev/stderr
        Listen 127.0.0.1:PORT
        AddOutputFilterByType DEFLATE application/json
        CacheSocache shmcb
        CacheEnable socache /users/cached
        SERVER
    """,
}


class Proxy(Server):
    """A proxy on a free port. Its clients send the `Host` that they would send to port 443."""

    def __init__(self, program: str, folder: Path, behind: str) -> None:
        port = str(free_port())
        _, certificate = create_server_context(folder)
        name = Path(program).name
        (server,) = re.findall(rf"```{name.removesuffix('2')}\n(.*?)```", MANUAL, re.DOTALL)
        replaced = {"listen 443": f"listen {HOST}:443", "443": port, f"http://{HOST}:8001": behind}
        replaced |= {"/etc/ssl/meet.pem": str(certificate), "/etc/ssl/meet.key": str(folder / "key.pem")}
        for old, new in replaced.items():
            server = server.replace(old, new)
        around = AROUND[name].replace("FOLDER", str(folder)).replace("PORT", port)
        (folder / "configuration").write_text(around.replace("SERVER", server))
        super().__init__([program, *COMMANDS[name], str(folder / "configuration")])
        self.url = f"https://{HOST}:{port}"
        self.certificate = str(certificate)
        self.browser = requests.Session()
        self.browser.headers["Host"] = NAME

    def request(self, method: str, path: str, **extra: object) -> requests.Response:
        """Send a request, and follow no redirect: no server runs at the manual's example address."""
        options = {"verify": self.certificate, "allow_redirects": False, "timeout": 60}
        return self.browser.request(method, self.url + path, **options, **extra)

    def ready(self) -> bool:
        """Return whether it forwards requests."""
        try:
            return self.request("GET", "/health").ok
        except requests.ConnectionError:
            return False
