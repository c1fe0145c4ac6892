using System.Security.Cryptography;
using System.Text;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cluster.Tests;

/// <summary>Java's fabric8 client takes the algorithm of a key from its label.</summary>
public sealed class KubeconfigKeyTests : IDisposable
{
    private const string Label = "-----BEGIN EC PRIVATE KEY-----";
    private readonly CertificateAuthority _authority = CertificateAuthority.Create("test");

    public void Dispose() => _authority.Dispose();

    [Fact]
    public void A_new_key_names_its_algorithm() =>
        Assert.StartsWith(Label, KeyOf(Text(_authority.Issue(new() { CommonName = "admin" }))), StringComparison.Ordinal);

    [Fact]
    public void The_key_of_an_earlier_release_is_converted()
    {
        var issued = _authority.Issue(new() { CommonName = "admin" });
        using var key = ECDsa.Create();
        key.ImportFromPem(issued.PrivateKeyPem);

        var earlier = Text(issued with { PrivateKeyPem = key.ExportPkcs8PrivateKeyPem() });

        Assert.Equal(Text(issued), Kubeconfig.WithEcKeys(earlier));
    }

    [Fact]
    public void Another_kind_of_key_is_left_alone()
    {
        using var key = RSA.Create(2048);
        var text = Text(new IssuedCertificate("certificate", key.ExportPkcs8PrivateKeyPem()));

        Assert.Equal(text, Kubeconfig.WithEcKeys(text));
    }

    private static string Text(IssuedCertificate client) => Kubeconfig.Text("https://192.0.2.1:6443", "authority", "admin", client);

    private static string KeyOf(string kubeconfig) =>
        Encoding.ASCII.GetString(Convert.FromBase64String(kubeconfig.Split("client-key-data: ")[1].Split('\n')[0]));
}
