using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager.Controllers.Certificates;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControllerManager.Tests.Controllers.Certificates;

/// <summary>Which certificates are approved automatically, which are signed, and what they contain.</summary>
public sealed class CertificateTests
{
    private static readonly string[] ClientUsages = [CertificateUsages.DigitalSignature, CertificateUsages.ClientAuth];
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    [Theory]
    [InlineData("system:node:n1", "O=system:nodes, CN=system:node:n1", "selfnodeclient")]
    [InlineData("system:bootstrap:abcdef", "O=system:nodes, CN=system:node:new", "nodeclient")]
    [InlineData("system:bootstrap:abcdef", "O=system:nodes, CN=system:node:n1", null)] // the node exists
    [InlineData("system:node:n2", "O=system:nodes, CN=system:node:n1", null)]
    [InlineData("system:node:n1", "O=system:nodes, O=system:masters, CN=system:node:n1", null)]
    [InlineData("alice", "O=system:nodes, CN=alice", null)]
    public async Task Only_nodes_are_approved_and_only_as_themselves(string user, string subject, string? permission)
    {
        var spec = Spec(CertificateSigners.KubeletClient, subject, ClientUsages) with { Username = user };
        Assert.Equal(permission, await ApprovingController.PermissionForAsync(spec, n => Task.FromResult(n == "n1")));
    }

    [Fact]
    public async Task The_requests_of_one_node_do_not_delay_those_of_others()
    {
        await using var world = new ControllerWorld(Composed.ForTenants, paused: true);
        var reviewed = new List<string?>();
        world.Api.OnWrite += (kind, o) =>
        {
            if (kind.Kind != "SubjectAccessReview") return;
            reviewed.Add((string?)o["spec"]!["user"]);
            o["status"] = new JsonObject { ["allowed"] = true };
        };
        var spec = Spec(CertificateSigners.KubeletClient, "O=system:nodes, CN=system:node:n1", ClientUsages);
        foreach (var name in new[] { "a1", "a2", "a3", "b1" })
        {
            var request = new CertificateSigningRequest { Metadata = new() { Name = name }, Spec = spec with { Username = name[..1] } };
            await world.CreateAsync(request);
            await world.UntilCachedAsync<CertificateSigningRequest>(r => r.Name == name);
        }

        world.Resume();

        await world.Api.UntilAsync(() => world.All<CertificateSigningRequest>().All(r => r.IsApproved), "the approvals");
        Assert.Equal(["a", "b", "a", "a"], reviewed);
    }

    [Fact]
    public async Task A_deleted_node_joins_again_although_the_caches_of_nodes_and_roles_lag()
    {
        await using var world = new ControllerWorld();
        var reviews = 0;
        world.Api.OnWrite += (kind, o) =>
        {
            if (kind.Kind == "SubjectAccessReview") o["status"] = new JsonObject { ["allowed"] = ++reviews > 1 };
        };
        var node = await world.CreateAsync(new Node { Metadata = new() { Name = "n1" } });
        await world.UntilCachedAsync<Node>(_ => true);
        await world.LagAsync("nodes");
        await world.DeleteAsync(node);

        var spec = Spec(CertificateSigners.KubeletClient, "O=system:nodes, CN=system:node:n1", ClientUsages);
        await world.CreateAsync(new CertificateSigningRequest { Metadata = new() { Name = "join" }, Spec = spec });

        await world.Api.UntilAsync(() => world.All<CertificateSigningRequest>()[0].IsApproved, "the approval");
    }

    [Theory]
    [InlineData(CertificateSigners.KubeletClient, "O=dev, CN=system:node:n1", "subject organization is not system:nodes")]
    [InlineData(CertificateSigners.KubeletClient, "O=system:nodes, CN=admin", "subject common name does not begin with system:node:")]
    [InlineData(CertificateSigners.KubeletServing, "O=system:nodes, CN=system:node:n1", "DNS or IP subjectAltName is required")]
    [InlineData("example.com/mine", "CN=x", "unrecognized signerName")]
    public void A_signer_refuses_what_it_is_not_for(string signer, string subject, string reason)
    {
        using var authority = CertificateAuthority.Create("test");
        var error = Assert.Throws<FormatException>(
            () => CertificateIssue.Sign(Spec(signer, subject, ClientUsages), authority, TimeSpan.FromDays(365), Now));
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_certificate_has_the_requested_user_and_duration_and_signs_nothing()
    {
        using var authority = CertificateAuthority.Create("test");
        var spec = Spec(CertificateSigners.Client, "O=dev, CN=alice", ClientUsages) with { ExpirationSeconds = 3600 };
        using var issued = Issue(spec, authority);
        Assert.True(TlsTrust.IsIssuedBy(issued, [authority.Certificate], CertificateUsage.Client));
        Assert.False(TlsTrust.IsIssuedBy(issued, [authority.Certificate], CertificateUsage.Server));
        Assert.Equal("O=dev, CN=alice", issued.Subject);
        Assert.Equal(3600, (issued.NotAfter.ToUniversalTime() - Now.UtcDateTime).TotalSeconds, 1.0);
        Assert.False(issued.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
    }

    [Fact]
    public void An_authority_without_a_key_identifier_signs()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        using var own = request.CreateSelfSigned(Now.AddDays(-1), Now.AddDays(1));
        var file = Path.GetTempFileName();
        File.WriteAllLines(file, [own.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        using var authority = CertificateAuthority.Load(file, file);
        File.Delete(file);

        using var issued = Issue(Spec(CertificateSigners.Client, "CN=alice", ClientUsages), authority);

        Assert.True(TlsTrust.IsIssuedBy(issued, [own], CertificateUsage.Client));
    }

    [Fact]
    public void A_serving_certificate_has_the_requested_names()
    {
        using var authority = CertificateAuthority.Create("test");
        string[] usages = [CertificateUsages.DigitalSignature, CertificateUsages.ServerAuth];
        using var issued = Issue(Spec(CertificateSigners.KubeletServing, "O=system:nodes, CN=system:node:n1", usages, "n1"), authority);
        var names = issued.Extensions.OfType<X509SubjectAlternativeNameExtension>().Single();
        Assert.Equal(("n1", IPAddress.Loopback), (names.EnumerateDnsNames().Single(), names.EnumerateIPAddresses().Single()));
    }

    [Fact]
    public void An_undecided_or_unsigned_request_is_kept_for_a_day_and_a_decided_one_for_an_hour()
    {
        var request = new CertificateSigningRequest { Metadata = new ObjectMeta { CreationTimestamp = new Time(Now) } };
        Assert.Equal(Now.AddDays(1), CleanerController.ExpiryOf(request)!.Value, TimeSpan.FromSeconds(1));
        var denied = new CertificateSigningRequestCondition { Type = "Denied", Status = "True", LastUpdateTime = new Time(Now) };
        request = request with { Status = new CertificateSigningRequestStatus { Conditions = [denied] } };
        Assert.Equal(Now.AddHours(1), CleanerController.ExpiryOf(request)!.Value, TimeSpan.FromSeconds(1));
        var late = denied with { LastUpdateTime = DateTimeOffset.MaxValue };
        Assert.Equal(DateTimeOffset.MaxValue, CleanerController.ExpiryOf(request with { Status = new() { Conditions = [late] } }));
        request = request with { Status = new CertificateSigningRequestStatus { Conditions = [denied with { Type = "Approved" }] } };
        Assert.Equal(Now.AddDays(1), CleanerController.ExpiryOf(request)!.Value, TimeSpan.FromSeconds(1));
    }

    private static X509Certificate2 Issue(CertificateSigningRequestSpec spec, CertificateAuthority authority) =>
        X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(CertificateIssue.Sign(spec, authority, TimeSpan.FromDays(365), Now)));

    private static CertificateSigningRequestSpec Spec(string signer, string subject, string[] usages, string? host = null)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        if (host is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(host);
            names.AddIpAddress(IPAddress.Loopback);
            request.CertificateExtensions.Add(names.Build());
        }
        return new CertificateSigningRequestSpec
        {
            Request = Encoding.ASCII.GetBytes(request.CreateSigningRequestPem()),
            SignerName = signer,
            Usages = usages,
        };
    }
}
