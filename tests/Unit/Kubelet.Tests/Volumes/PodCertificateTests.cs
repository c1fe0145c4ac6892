using System.Security.Cryptography;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.Kubelet.Tests.Volumes;

public sealed class PodCertificateTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string Chain = PemEncoding.WriteString("CERTIFICATE", [1, 2, 3]) + "\n";
    private static readonly CertificateRenewal Waiting = new() { Pending = ("req-1", "first key", Start) };

    [Theory]
    [InlineData("RSA3072", "1.2.840.113549.1.1.1")]
    [InlineData("ECDSAP256", "1.2.840.10045.2.1")]
    [InlineData("ECDSAP521", "1.2.840.10045.2.1")]
    [InlineData("ED25519", SigningRequest.Ed25519Id)]
    public void A_key_comes_with_a_request_that_it_has_signed(string type, string algorithm) =>
        Assert.Equal(algorithm, SigningRequest.Load(PodKey.Generate(type).Request).PublicKey.Oid.Value);

    [Fact]
    public void A_pod_waits_for_the_answer()
    {
        var unanswered = Waiting.After(new PodCertificateRequest(), Start.AddHours(1));

        Assert.False(unanswered.NeedsRequest(Start.AddHours(1)));
        Assert.Equal("credential bundle is not issued yet", Assert.Throws<VolumeException>(() => unanswered.Current(Start)).Message);
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(11, true)]
    public void A_request_that_has_vanished_is_made_again(int minutes, bool isMadeAgain) =>
        Assert.Equal(isMadeAgain, Waiting.After(null, Start.AddMinutes(minutes)).NeedsRequest(Start.AddMinutes(minutes)));

    [Fact]
    public void A_denial_is_final()
    {
        var denied = Waiting.After(Answered("Denied"), Start);

        Assert.False(denied.NeedsRequest(Start.AddDays(1)));
        var refusal = Assert.Throws<VolumeException>(() => denied.Current(Start));
        Assert.Contains("permanently denied", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_old_pair_stays_until_the_new_certificate_is_issued()
    {
        var due = Start.AddHours(1);
        var issued = Waiting.After(Answered("Issued"), Start);
        Assert.Equal(new PodCredential("first key", Chain, due), issued.Current(Start));
        Assert.Equal((false, true), (issued.NeedsRequest(Start), issued.NeedsRequest(due)));

        var renewing = issued with { Pending = ("req-2", "second key", due) };

        Assert.Equal("first key", renewing.After(new PodCertificateRequest(), due).Current(due).Key);
        Assert.Equal("second key", renewing.After(Answered("Issued"), due).Current(due).Key);
    }

    [Fact]
    public void A_projection_has_each_certificate_of_its_signer_once()
    {
        ClusterTrustBundle[] bundles = [Bundle("a.example/x", Chain), Bundle("a.example/x", "note\n" + Chain), Bundle("b.example/x", "")];
        var source = new ClusterTrustBundleProjection { SignerName = "a.example/x", LabelSelector = new() };

        Assert.Equal(Chain, TrustBundles.Project(source, bundles));
        Assert.Throws<VolumeException>(() => TrustBundles.Project(source with { LabelSelector = null }, bundles));
        Assert.Equal("", TrustBundles.Project(new() { Name = "missing", Optional = true }, bundles));

        static ClusterTrustBundle Bundle(string signer, string pem) => new() { Spec = new() { SignerName = signer, TrustBundle = pem } };
    }

    private static PodCertificateRequest Answered(string type) => new()
    {
        Status = new()
        {
            Conditions = [new() { Type = type, Status = "True" }],
            CertificateChain = Chain,
            BeginRefreshAt = new(Start.AddHours(1)),
        },
    };
}
