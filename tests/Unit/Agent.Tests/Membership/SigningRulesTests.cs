using System.Security.Cryptography;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Node.Agent.Membership;
using NodeObject = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Agent.Tests.Membership;

public sealed class SigningRulesTests
{
    private static readonly ClusterPaths Paths = new("/state");
    private static readonly MachineSpec First = new() { Name = "m1", Address = "192.0.2.1", TlsSans = ["*.example", "198.51.100.1"] };

    private static readonly SigningRules Rules = new(
        new ClusterRecord(ClusterSettings.Of(new ClusterSpec().On(First), Paths), [new(First.Name, First.Address)]),
        [
            new NodeObject
            {
                Metadata = new ObjectMeta { Name = "m2" },
                Status = new NodeStatus { Addresses = [new NodeAddress { Type = "InternalIP", Address = "192.0.2.2" }] },
            },
        ]);

    [Theory]
    [InlineData("m2", "192.0.2.2", null)]
    [InlineData("m3", "192.0.2.3", null)]
    [InlineData("m3", "192.0.2.2", "the address of the node m2")]
    [InlineData("m3", "192.0.2.1", "the address of the node m1")]
    [InlineData("m3", "127.0.0.1", "cannot be the address")]
    [InlineData("m3", "10.96.0.1", "cannot be the address")]
    [InlineData("m3", "198.51.100.1", "cannot be the address")]
    [InlineData("kubernetes", "192.0.2.3", "a name of the API servers")]
    [InlineData("api.example", "192.0.2.3", "a name of the API servers")]
    [InlineData("Kubernetes", "192.0.2.3", "cannot be the name")]
    [InlineData("*.default.svc", "192.0.2.3", "cannot be the name")]
    public void A_node_cannot_pose_as_another_server(string name, string address, string? refusal)
    {
        var answer = Rules.Refuse(Request(name, address, CertificateSigners.KubeletServing, $"system:node:{name}").Spec!);

        if (refusal is null) Assert.Null(answer);
        else Assert.Contains(refusal, answer, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_gets_no_serving_certificate_in_the_name_of_another() => Assert.NotNull(Rules.Refuse(
        Request("m2", "192.0.2.2", CertificateSigners.KubeletServing, "system:node:m2").Spec! with { Username = "system:node:m3" }));

    [Theory]
    [InlineData(NodeCredentials.ProxyUser, true)]
    [InlineData("kubernetes-admin", false)]
    [InlineData("system:kube-controller-manager", false)]
    public void The_only_other_identity_of_a_node_is_that_of_the_proxy(string user, bool isApproved) =>
        Assert.Equal(isApproved, Rules.Refuse(Request("m3", "192.0.2.3", CertificateSigners.Client, user).Spec!) is null);

    [Fact]
    public void Requests_of_tokens_and_users_are_left_to_others()
    {
        var request = Request("m3", "192.0.2.3", CertificateSigners.Client, NodeCredentials.ProxyUser);

        Assert.True(SigningRules.AppliesTo(request));
        Assert.False(SigningRules.AppliesTo(request with { Spec = request.Spec! with { Username = "system:bootstrap:abcdef" } }));
        Assert.False(SigningRules.AppliesTo(request with { Spec = request.Spec with { Groups = ["system:authenticated"] } }));
        Assert.False(SigningRules.AppliesTo(request with { Metadata = new ObjectMeta() }));
    }

    private static CertificateSigningRequest Request(string name, string address, string signer, string user)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new NodeCredentials(new() { Name = name, Address = address }, Paths, TimeProvider.System).Request(signer, user, key);
        return request with { Spec = request.Spec! with { Username = $"system:node:{name}", Groups = [CertificateSigners.NodesGroup] } };
    }
}
