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
    public void Other_settings_are_harmless() => Assert.All("""
        whitelist-source-range=0.0.0.0/0,::/0
        allowlist-source-range=128.0.0.0/1, 192.0.2.1, 0.0.0.0/1
        denylist-source-range= & auth-url=
        enable-global-auth=false
        auth-tls-verify-client=off & auth-tls-secret=default/ca & auth-tls-verify-depth=1
        auth-realm=Staff & auth-response-headers=X-User
        limit-whitelist=10.0.0.0/8 & limit-rps=5
        cors-allow-origin=* & cors-allow-headers=Authorization & cors-allow-credentials=true
        proxy-ssl-secret=default/ca & proxy-ssl-verify=on
        rewrite-target=/auth & ssl-redirect=true & proxy-body-size=0
        configuration-snippet=add_header X-Frame-Options deny; more_set_headers "X-Frame-Options: DENY";
        configuration-snippet=# deny all;\nauth_basic  off; allow all; return 301 /auth;
        configuration-snippet=proxy_set_header Authorization $http_authorization; proxy_set_header X-Real-IP $remote_addr;
        ingress.kubernetes.io/frame-deny=true & ingress.kubernetes.io/content-security-policy=default-src 'self'
        ingress.kubernetes.io/referrer-policy=same-origin & kubernetes.io/ingress.allow-http=true & kubernetes.io/tls-acme=true
        traefik.ingress.kubernetes.io/router.entrypoints=websecure & traefik.ingress.kubernetes.io/router.tls=true
        haproxy.org/backend-config-snippet=http-request set-header X-Client %[src]
        konghq.com/strip-path=true & konghq.com/client-cert=backend
        alb.ingress.kubernetes.io/auth-type=none & alb.ingress.kubernetes.io/auth-idp-oidc={"issuer": "login"}
        alb.ingress.kubernetes.io/inbound-cidrs=0.0.0.0/0 & alb.ingress.kubernetes.io/ssl-policy=modern
        alb.ingress.kubernetes.io/mutual-authentication=[{"port": 443, "mode": "off"}]
        alb.ingress.kubernetes.io/actions.auth={"type": "redirect"}
        projectcontour.io/websocket-routes=/ & projectcontour.io/tls-minimum-protocol-version=1.3
        ingress.pomerium.io/allow_public_unauthenticated_access=true & ingress.pomerium.io/allow_websockets=true
        zalando.org/skipper-filter=setPath("/oauth")
        cert-manager.io/issuer=auth & helm.sh/resource-policy=keep & example.com/author=me & gethomepage.dev/widget.apikey=1
        """.Split('\n'), line => Assert.Empty(Unenforced(line)));

    private static IReadOnlyList<string> Unenforced(string line) => IngressAccessControl.Unenforced(
        line.Replace(@"\n", "\n", StringComparison.Ordinal).Split(" & ").Select(annotation => annotation.Split('=', 2))
            .ToDictionary(a => a[0].Contains('.', StringComparison.Ordinal) ? a[0] : "nginx.ingress.kubernetes.io/" + a[0], a => a[1]));
}
