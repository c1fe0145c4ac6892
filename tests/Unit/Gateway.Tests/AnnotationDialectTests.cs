using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Gateway.Tests;

/// <summary>Each line has the annotations of one Ingress. A key without a prefix is one of ingress-nginx.</summary>
public sealed class AnnotationDialectTests
{
    [Fact]
    public void Access_control_is_recognized() => Assert.All("""
        auth-type=basic
        auth-url=http://login.test/
        auth-tls-secret=default/ca
        auth-tls-verify-client=optional
        enable-global-auth=true
        whitelist-source-range=10.0.0.0/8,::/0
        allowlist-source-range=0.0.0.0/1
        allowlist-source-range=192.0.2.1
        allowlist-source-range=nonsense
        denylist-source-range=0.0.0.0/0
        server-snippet=location /metrics { deny all; }
        configuration-snippet=gzip on; # smaller\nauth_request /login;
        configuration-snippet=auth_basic "off limits";
        configuration-snippet=if ($http_x_key != "1") {\n  return\n 403; }
        configuration-snippet=access_by_lua_block { check() }
        ingress.kubernetes.io/auth-type=forward
        custom.example.com/auth-url=http://login.test/
        nginx.org/basic-auth-secret=users
        nginx.org/policies=login
        nginx.org/server-snippets=ssl_verify_client on;
        nginx.com/jwt-key=key
        traefik.ingress.kubernetes.io/router.middlewares=default-login@kubernetescrd
        traefik.ingress.kubernetes.io/router.tls.options=default-mutual@kubernetescrd
        traefik.frontend.auth.basic=user:hash
        traefik.frontend.whiteList.sourceRange=10.0.0.0/8
        hub.traefik.io/access-control-policy=login
        haproxy.org/allow-list=patterns/office
        haproxy.org/blacklist=192.0.2.1
        haproxy.org/client-ca=default/ca
        haproxy.org/backend-config-snippet=http-request deny unless { hdr(key) 1 }
        haproxy-ingress.github.io/oauth=oauth2_proxy
        haproxy-ingress.github.io/allowlist-source-range=0.0.0.0/0,!192.0.2.0/24
        haproxy-ingress.github.io/config-backend=tcp-request content reject if outside
        haproxy.router.openshift.io/ip_whitelist=192.0.2.1 192.0.2.2
        konghq.com/plugins=login
        plugins.konghq.com=login
        alb.ingress.kubernetes.io/auth-type=oidc
        alb.ingress.kubernetes.io/inbound-cidrs=10.0.0.0/8
        alb.ingress.kubernetes.io/security-groups=office
        alb.ingress.kubernetes.io/wafv2-acl-arn=arn
        alb.ingress.kubernetes.io/mutual-authentication=[{"port": 443, "mode": "verify"}]
        alb.ingress.kubernetes.io/conditions.web=[{"field": "source-ip"}]
        cloud.google.com/backend-config={"default": "iap"}
        appgw.ingress.kubernetes.io/waf-policy-for-path=policy
        appgw.ingress.kubernetes.io/appgw-ssl-profile=mutual
        k8s.apisix.apache.org/auth-uri=http://login.test/
        k8s.apisix.apache.org/plugin-config-name=login
        k8s.apisix.apache.org/blocklist-source-range=192.0.2.1
        ingress.pomerium.io/policy=[{allow: {}}]
        ingress.pomerium.io/allowed_domains=["example.com"]
        ingress.pomerium.io/allow_any_authenticated_user=true
        ingress.pomerium.io/tls_downstream_client_ca_secret=ca
        zalando.org/skipper-filter=compress() -> oauthTokeninfoAnyScope("uid")
        zalando.org/skipper-predicate=ClientIP("10.0.0.0/8")
        higress.io/blacklist-source-range=192.0.2.1
        ingress.bluemix.net/appid-auth=bindSecret
        virtual-server.f5.com/allow-source-range=10.0.0.0/8
        k8s.ngrok.com/traffic-policy=login
        """.Split('\n'), line => Assert.Single(Unenforced(line)));

    [Fact]
    public void Rules_about_encryption_and_routing_and_unknown_ones_are_recognized() => Assert.All("""
        a-future-rule=true
        a-future-rule=false
        canary=perhaps
        ssl-passthrough=true
        ssl-ciphers=ECDHE-RSA-AES256-GCM-SHA384
        proxy-ssl-secret=default/ca
        proxy-ssl-verify=on
        enable-modsecurity=true
        permanent-redirect=https://new.test/ & permanent-redirect-code=308
        server-alias=old.test
        mirror-target=https://copy.test/
        backend-protocol=FCGI
        force-ssl-redirect=yes
        rewrite-target=/$host
        satisfy=either
        configuration-snippet=return 301 /auth;
        configuration-snippet=rewrite ^/old /new break;
        configuration-snippet=proxy_set_header X-User "";
        configuration-snippet=add_header A a#b; deny all;
        configuration-snippet=add_header A a"; deny all; add_header B b";
        configuration-snippet=add_header A "\" #"; deny all;
        ingress.kubernetes.io/rewrite-target=/
        ingress.kubernetes.io/rewrite-target=/a & rewrite-target=/b
        ingress.kubernetes.io/whitelist-source-range=10.0.0.0/8
        ingress.kubernetes.io/secure-backends=true
        kubernetes.io/ingress.allow-http=never
        traefik.ingress.kubernetes.io/router.entrypoints=internal
        traefik.ingress.kubernetes.io/router.priority=10
        traefik.ingress.kubernetes.io/router.tls.certresolver=acme
        traefik.frontend.entryPoints=internal
        nginx.org/ssl-services=web
        nginx.org/rewrites=serviceName=web rewrite=/
        nginx.org/listen-ports=8080
        haproxy.org/server-ssl=true
        haproxy.org/path-rewrite=/
        haproxy.org/backend-config-snippet=timeout server 5s\nhttp-request set-header X-Client %[src]
        konghq.com/strip-path=true
        konghq.com/methods=GET
        konghq.com/headers.x-retry=1
        haproxy.org/load-balancer-source-ranges=10.0.0.0/8
        projectcontour.io/tls-minimum-protocol-version=1.3
        alb.ingress.kubernetes.io/scheme=internal
        alb.ingress.kubernetes.io/listen-ports=[{"HTTPS": 443}, {"HTTP": 8080}]
        alb.ingress.kubernetes.io/ssl-policy=modern
        alb.ingress.kubernetes.io/actions.auth={"type": "redirect"}
        appgw.ingress.kubernetes.io/use-private-ip=true
        ingress.pomerium.io/allow_public_unauthenticated_access=false
        route.openshift.io/termination=reencrypt
        zalando.org/skipper-filter=setPath("/oauth")
        """.Split('\n'), line => Assert.Single(Unenforced(line)));

    [Fact]
    public void Other_settings_are_harmless() => Assert.All("""
        whitelist-source-range=0.0.0.0/0,::/0
        allowlist-source-range=128.0.0.0/1, 192.0.2.1, 0.0.0.0/1
        denylist-source-range= & auth-url=
        enable-global-auth=false
        auth-tls-verify-client=off & auth-tls-secret=default/ca & auth-tls-verify-depth=1
        auth-realm=Staff & auth-response-headers=X-User
        limit-whitelist=10.0.0.0/8 & limit-rps=5
        cors-allow-origin=* & cors-allow-headers=Authorization & cors-allow-credentials=true
        canary=true & canary-weight=10 & canary-by-header=X-Canary
        proxy-ssl-verify=off & ssl-passthrough=false & canary=false & canary-weight=0
        proxy-read-timeout=3600 & proxy-buffer-size=16k & proxy-request-buffering=off & service-upstream=true & custom-http-errors=404
        affinity=cookie & session-cookie-name=route & upstream-hash-by=$remote_addr & enable-cors=true & proxy-http-version=1.1
        ingress.kubernetes.io/ssl-redirect=true & ingress.kubernetes.io/proxy-body-size=0 & kubernetes.io/ingress.class=mk
        ingress.kubernetes.io/rewrite-target=/ & rewrite-target=/ & app-root=/
        nginx.org/client-max-body-size=0 & nginx.org/websocket-services=web & haproxy.org/timeout-tunnel=1h & konghq.com/preserve-host=true
        alb.ingress.kubernetes.io/scheme=internet-facing & alb.ingress.kubernetes.io/target-type=ip
        configuration-snippet=add_header Content-Security-Policy "default-src 'self'; img-src *";
        external-dns.alpha.kubernetes.io/hostname=shop.test & acme.cert-manager.io/http01-ingress-class=mk & meta.helm.sh/release-name=nginx
        kubernetes.io/change-cause=x & example.com/canary=true & app.openshift.io/vcs-ref=main & example.com/ingress=1
        rewrite-target=/auth & ssl-redirect=true & proxy-body-size=0
        configuration-snippet=add_header X-Frame-Options deny; more_set_headers "X-Frame-Options: DENY";
        configuration-snippet=# deny all;\nauth_basic  off; allow all;
        configuration-snippet=proxy_set_header Authorization $http_authorization; proxy_set_header X-Real-IP $remote_addr;
        ingress.kubernetes.io/frame-deny=true & ingress.kubernetes.io/content-security-policy=default-src 'self'
        ingress.kubernetes.io/referrer-policy=same-origin & kubernetes.io/ingress.allow-http=true & kubernetes.io/tls-acme=true
        traefik.ingress.kubernetes.io/router.entrypoints=websecure & traefik.ingress.kubernetes.io/router.tls=true
        haproxy.org/backend-config-snippet=http-response set-header X-Frame-Options DENY
        konghq.com/strip-path=false & konghq.com/protocols=https & konghq.com/https-redirect-status-code=301
        alb.ingress.kubernetes.io/auth-type=none & alb.ingress.kubernetes.io/auth-idp-oidc={"issuer": "login"}
        alb.ingress.kubernetes.io/inbound-cidrs=0.0.0.0/0 & alb.ingress.kubernetes.io/listen-ports=[{"HTTP": 80}, {"HTTPS": 443}]
        alb.ingress.kubernetes.io/mutual-authentication=[{"port": 443, "mode": "off"}]
        projectcontour.io/websocket-routes=/ & projectcontour.io/tls-minimum-protocol-version=1.2
        ingress.pomerium.io/allow_public_unauthenticated_access=true & ingress.pomerium.io/allow_websockets=true
        cert-manager.io/issuer=auth & helm.sh/resource-policy=keep & example.com/author=me & gethomepage.dev/widget.apikey=1
        """.Split('\n'), line => Assert.Empty(Unenforced(line)));

    private static IReadOnlyList<string> Unenforced(string line) => IngressAccessControl.Unenforced(
        line.Replace(@"\n", "\n", StringComparison.Ordinal).Split(" & ").Select(annotation => annotation.Split('=', 2))
            .ToDictionary(a => a[0].Contains('.', StringComparison.Ordinal) ? a[0] : "nginx.ingress.kubernetes.io/" + a[0], a => a[1]));
}
