using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Certificates;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Who may request, approve and sign which certificates. Alice may approve and sign for one signer.</summary>
public sealed class CertificateAdmissionTests
{
    private const string Group = "certificates.k8s.io";
    private const string Resource = "certificatesigningrequests";
    private const string Approved = """{"type":"Approved","status":"True"}""";
    private const string Denied = """{"type":"Denied","status":"True"}""";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("rbac.authorization.k8s.io", "clusterroles", """
            {"metadata":{"name":"r"},"rules":[
            {"verbs":["approve","sign"],"apiGroups":["certificates.k8s.io"],"resources":["signers"],
            "resourceNames":["example.com/a","example.org/*"]}]}
            """)
        .With("rbac.authorization.k8s.io", "clusterrolebindings",
            """{"metadata":{"name":"b"},"roleRef":{"kind":"ClusterRole","name":"r"},"subjects":[{"kind":"User","name":"alice"}]}""");

    [Theory]
    [InlineData(CertificateSigners.Client, "O=system:masters, CN=mallory", "with system:masters group is not allowed")]
    [InlineData(CertificateSigners.Client, "O=dev, O=system:masters, CN=mallory", "with system:masters group is not allowed")]
    [InlineData(CertificateSigners.Client, "O=dev, CN=mallory", null)]
    public async Task Nobody_requests_a_certificate_of_the_masters(string signer, string subject, string? refusal) =>
        await CheckAsync(new CertificateSubjectRestriction(), Write(_objects, Resource, Body(signer, subject), Group), refusal);

    [Theory]
    [InlineData(CertificateSigners.KubeletClient, "O=system:nodes, CN=system:node:n2", "can only create a node CSR with CN=system:node:n1")]
    [InlineData(CertificateSigners.KubeletServing, "O=system:nodes, CN=system:node:n2", "a node CSR with CN=system:node:n1")]
    [InlineData(CertificateSigners.KubeletClient, "O=system:nodes, CN=system:node:n1", null)]
    public async Task A_node_requests_only_its_own_identity(string signer, string subject, string? refusal) => await CheckAsync(
        new StolenNodes(new NodeRestriction(new RbacAuthorizer(_objects))),
        Write(_objects, Resource, Body(signer, subject), Group, user: User("system:node:n1", "system:nodes")), refusal);

    [Theory]
    [InlineData("alice", "example.com/a", null)]
    [InlineData("alice", "example.org/b", null)]
    [InlineData("alice", "example.com/b", "user not permitted to {0} requests with signerName \"example.com/b\"")]
    [InlineData("bob", "example.com/a", "user not permitted to {0} requests with signerName \"example.com/a\"")]
    public async Task Deciding_and_signing_require_permission_for_the_signer(string user, string signer, string? refusal)
    {
        string old = Body(signer, "CN=x");
        string now = Body("example.com/a", "CN=x", $$"""{"conditions":[{{Approved}}]}""");
        var authorizer = new RbacAuthorizer(_objects);
        await CheckAsync(new CertificateApproval(authorizer), Update("approval"), Refusal("approve"));
        await CheckAsync(new CertificateSigning(authorizer), Update("status"), Refusal("sign"));

        string? Refusal(string verb) => refusal?.Replace("{0}", verb, StringComparison.Ordinal);

        AdmissionAttributes Update(string subresource) =>
            Write(_objects, Resource, now, Group, old, AdmissionOperation.Update, user: User(user), subresource: subresource);
    }

    [Theory]
    [InlineData("approval", "", Approved, null)]
    [InlineData("status", "", Approved, "updates may not add a condition of type \"Approved\"")]
    [InlineData("approval", Approved, "", "updates may not remove a condition of type \"Approved\"")]
    [InlineData("approval", Approved, Approved + "," + Denied, "Approved and Denied conditions are mutually exclusive")]
    [InlineData("approval", "", """{"type":"Approved","status":"False"}""", "Unsupported value: \"False\"")]
    [InlineData("status", "", """{"type":"Mine","status":"True"}""", null)]
    public void A_decision_is_final_and_made_through_approval(string subresource, string before, string now, string? refusal)
    {
        ResourceDescriptor resource = ResourceTable.All.Single(r => r.Resource == Resource);
        RequestContext context = Context(_objects, Group, Resource, "update", subresource: subresource);
        var old = new ApiObject(Json(Body("example.com/a", "CN=x", $$"""{"conditions":[{{before}}]}""")));
        var obj = new ApiObject(Json(Body("example.com/b", "CN=y", $$"""{"conditions":[{{now}}]}""")));
        resource.Strategy.PrepareForSubresourceUpdate(context, subresource, obj, old);
        Assert.Equal("example.com/a", obj.As<CertificateSigningRequest>().Spec!.SignerName);
        Assert.All(obj.As<CertificateSigningRequest>().Status!.Conditions!, c => Assert.NotNull(c.LastUpdateTime));
        string errors = string.Join('\n', resource.Strategy.ValidateSubresourceUpdate(context, subresource, obj, old));
        if (refusal is null)
            Assert.Empty(errors);
        else
            Assert.Contains(refusal, errors, StringComparison.Ordinal);
    }

    [Fact]
    public void The_user_in_a_request_is_the_one_who_made_it()
    {
        ResourceDescriptor resource = ResourceTable.All.Single(r => r.Resource == Resource);
        var obj = new ApiObject(Json("""{"metadata":{"name":"x"},"spec":{"username":"admin","groups":["system:masters"],"uid":"1"}}"""));
        resource.Strategy.PrepareForCreate(Context(_objects, Group, Resource, user: User("alice", "dev")), obj);
        CertificateSigningRequestSpec spec = obj.As<CertificateSigningRequest>().Spec!;
        Assert.Equal(("alice", null, "dev"), (spec.Username, spec.Uid, Assert.Single(spec.Groups!)));
    }

    /// <summary>One implementation reads a group from such a name where another reads none.</summary>
    [Fact]
    public void A_name_with_several_values_in_one_part_is_refused()
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence())
        using (writer.PushSetOf())
        {
            foreach ((string id, string value) in (ReadOnlySpan<(string, string)>)[("2.5.4.3", "x"), ("2.5.4.10", "system:masters")])
            {
                using (writer.PushSequence())
                {
                    writer.WriteObjectIdentifier(id);
                    writer.WriteCharacterString(UniversalTagNumber.UTF8String, value);
                }
            }
        }
        byte[] request = Request(new X500DistinguishedName(writer.Encode()));
        FormatException error = Assert.Throws<FormatException>(() => SigningRequest.Parse(request));
        Assert.Contains("multi-valued", error.Message, StringComparison.Ordinal);
    }

    /// <summary>The approver could read one of the names, and a kubelet the other.</summary>
    [Fact]
    public void A_request_with_several_common_names_is_refused()
    {
        byte[] request = Request(new X500DistinguishedName("CN=system:node:n1, O=system:nodes, CN=kube-apiserver-kubelet-client"));
        FormatException error = Assert.Throws<FormatException>(() => SigningRequest.Parse(request));
        Assert.Contains("several common names", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_that_was_changed_after_signing_is_refused()
    {
        byte[] der = Convert.FromBase64String(string.Concat(Encoding.ASCII.GetString(Request(new("CN=alice"))).Split('\n')[1..^1]));
        der[Array.IndexOf(der, (byte)'l')] = (byte)'x';
        byte[] changed = Encoding.ASCII.GetBytes(PemEncoding.WriteString("CERTIFICATE REQUEST", der));
        Assert.Throws<FormatException>(() => SigningRequest.Parse(changed));
    }

    /// <summary>From <c>openssl req -new -newkey ed25519 -subj /CN=alice</c>.</summary>
    [Fact]
    public void The_signature_of_an_Ed25519_key_is_verified()
    {
        byte[] der = Convert.FromBase64String("""
            MIGPMEMCAQAwEDEOMAwGA1UEAwwFYWxpY2UwKjAFBgMrZXADIQDYtBagCvmZ8eS2
            W8hZJqtMrTH8b5r+SGyJzPYYXNN/z6AAMAUGAytlcANBAJDyoYKArvoqLoOrvEYI
            2wYWbEfeMjMzj4UDX/279ETtYg6Pv51R8gBkLUlJHm4WNqJle+8Edba2mEB3/q9k
            pA8=
            """);
        byte[] Pem() => Encoding.ASCII.GetBytes(PemEncoding.WriteString("CERTIFICATE REQUEST", der));
        Assert.Equal("alice", SigningRequest.Parse(Pem()).CommonName);

        der[Array.IndexOf(der, (byte)'l')] = (byte)'x';
        FormatException error = Assert.Throws<FormatException>(() => SigningRequest.Parse(Pem()));
        Assert.EndsWith("verification failure", error.Message, StringComparison.Ordinal);
    }

    private static async Task CheckAsync(IValidatingAdmission plugin, AdmissionAttributes write, string? refusal)
    {
        var error = await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask());
        if (refusal is null)
            Assert.Null(error);
        else
            Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }

    private static string Body(string signer, string subject, string status = "{}")
    {
        string request = Convert.ToBase64String(Request(new(subject)));
        return $$"""{"metadata":{"name":"r"},"spec":{"signerName":"{{signer}}","request":"{{request}}"},"status":{{status}}}""";
    }

    private static byte[] Request(X500DistinguishedName subject)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return Encoding.ASCII.GetBytes(new CertificateRequest(subject, key, HashAlgorithmName.SHA256).CreateSigningRequestPem());
    }
}
