using System.Text;
using MiniKube.ControlPlane.ControllerManager.Controllers.Bootstrap;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControllerManager.Tests.Controllers.Bootstrap;

public sealed class BootstrapTests
{
    /// <summary>The signature is the one that kubeadm computes for these values.</summary>
    [Fact]
    public void ClusterInfoIsSignedForEachTokenAndForNoOther()
    {
        var data = new Dictionary<string, string>
        {
            ["kubeconfig"] = "Hello from the other side. I must have called a thousand times.",
            ["jws-kubeconfig-gone"] = "x",
            ["other"] = "y",
        };
        var signed = ClusterInfo.Sign(data, [Token("joshua", "my voice is my passcode")!]);
        Assert.Equal(["jws-kubeconfig-joshua", "kubeconfig", "other"], signed.Keys.Order(StringComparer.Ordinal));
        Assert.Equal("eyJhbGciOiJIUzI1NiIsImtpZCI6Impvc2h1YSJ9..VShe2taLd-YTrmWuRkcL_8QTNDHYxQIEBsAYYiIj1_8",
            signed["jws-kubeconfig-joshua"]);
    }

    [Fact]
    public void ATokenWithAnInvalidExpirationCountsAsExpired()
    {
        Assert.True(Token("a", "b", "soon")!.IsExpired(DateTimeOffset.UnixEpoch));
        Assert.False(Token("a", "b", "1970-01-02T00:00:00Z")!.IsExpired(DateTimeOffset.UnixEpoch));
        Assert.False(Token("a", "b")!.IsExpired(DateTimeOffset.MaxValue));
        Assert.Null(Token("a", ""));
    }

    private static BootstrapToken? Token(string id, string secret, string expiration = "") => BootstrapToken.Of(new Secret
    {
        Metadata = new ObjectMeta { Namespace = BootstrapToken.Namespace, Name = BootstrapToken.NamePrefix + id },
        Type = BootstrapToken.SecretType,
        Data = new Dictionary<string, byte[]>
        {
            ["token-id"] = Encoding.UTF8.GetBytes(id),
            ["token-secret"] = Encoding.UTF8.GetBytes(secret),
            ["expiration"] = Encoding.UTF8.GetBytes(expiration),
        },
    });
}
