using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Authentication;

public sealed class RequestHeaderTests
{
    [Theory]
    [InlineData("front-proxy-client", true, "bob")]
    [InlineData("someone-else", true, null)]
    [InlineData("front-proxy-client", false, null)]
    public async Task Headers_count_only_with_a_certificate_of_an_allowed_proxy(string name, bool ofProxies, string? expected)
    {
        using CertificateAuthority proxies = CertificateAuthority.Create("front-proxy-ca"),
            cluster = CertificateAuthority.Create("kubernetes");
        using X509Certificate2 certificate = (ofProxies ? proxies : cluster).Issue(new CertificateSpec { CommonName = name }).ToX509();
        var authenticator = new RequestHeaderAuthenticator(
            new ClientCertificateAuthenticator(() => [proxies.Certificate], TimeProvider.System),
            new RequestHeaderOptions { AllowedNames = ["front-proxy-client"] });
        var http = new DefaultHttpContext();
        http.Request.Scheme = "https";
        http.Connection.ClientCertificate = certificate;
        http.Request.Headers["X-Remote-User"] = "bob";
        http.Request.Headers["X-Remote-Group"] = new[] { "a", "b" };
        http.Request.Headers["X-Remote-Extra-Scopes%2fx"] = "read";

        UserInfo? user = (await authenticator.AuthenticateAsync(http, default)).User;

        Assert.Equal(expected, user?.Name);
        if (user is null) return;
        Assert.Equal(["a", "b"], user.Groups);
        Assert.Equal("read", Assert.Single(user.Extra["scopes/x"]));
    }

    [Fact]
    public void Other_spellings_of_identity_headers_never_reach_a_backend()
    {
        var headers = new HeaderDictionary { ["X_Remote_User"] = "admin", ["x-my-user"] = "admin", ["Accept"] = "*/*" };
        CallerCredentials.Remove(headers, new RequestHeaderOptions { UsernameHeaders = ["X-My-User"] });
        Assert.Equal(["Accept"], headers.Keys);
    }
}
