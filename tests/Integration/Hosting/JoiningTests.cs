using System.Security.Cryptography;
using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Integration.Tests.Hosting;

/// <summary>What a token is good for, against a real API server and controller manager.</summary>
public sealed class JoiningTests : IAsyncLifetime
{
    private static readonly MachineSpec First = new() { Name = "first", Address = "192.0.2.1", IsControlPlane = true, Version = "0.1.0" };
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly HostedControlPlane _cluster = new();
    private readonly TemporaryFolder _joiner = new();

    private JoinTokens Tokens => new(_cluster.Client, _cluster.Paths, TimeProvider.System);

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync();
        await using var manifest = typeof(JoinToken).Assembly.GetManifestResourceStream("machines.yaml")!;
        using var reader = new StreamReader(manifest);
        foreach (var item in YamlDocuments.Parse(await reader.ReadToEndAsync()).Cast<JsonObject>())
        {
            var scope = item["metadata"]!["namespace"] is { } name ? $"namespaces/{name}/" : "";
            await _cluster.CreateAsync($"/apis/{item["apiVersion"]}/{scope}{((string)item["kind"]!).ToLowerInvariant()}s",
                item.ToJsonString());
        }

        await ClusterRecord.EnterAsync(_cluster.Client, new ClusterSpec().On(First), _cluster.Paths, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _joiner.Dispose();
    }

    [Fact]
    public async Task Each_token_gives_what_it_is_for_and_nothing_else()
    {
        var worker = await Tokens.CreateAsync(isForControlPlane: false, Day, "", CancellationToken.None);
        var server = await Tokens.CreateAsync(isForControlPlane: true, Day, "", CancellationToken.None);
        await _cluster.ListAsync("/api/v1/namespaces/kube-public/configmaps",
            maps => maps.Any(map => map["data"]?[$"jws-kubeconfig-{worker.Id}"] is not null
                && map["data"]![$"jws-kubeconfig-{server.Id}"] is not null));

        await OnlyTheControlPlanesTokenGetsTheKeysAsync(worker, server);
        await AWorkerGetsOnlyANewNameAsync(worker);
        await BadTokensAreRefusedAsync(worker);
    }

    private async Task OnlyTheControlPlanesTokenGetsTheKeysAsync(JoinToken worker, JoinToken server)
    {
        var (asWorker, asServer) = (await DiscoverAsync(worker), await DiscoverAsync(server));
        Assert.Equal([new ControlPlaneMachine(First.Name, First.Address)], asWorker.Record.ControlPlane);
        var refusal = await Assert.ThrowsAsync<ClusterException>(() => asWorker.ReadKeysAsync(CancellationToken.None));
        Assert.Contains("a worker's token", refusal.Message, StringComparison.Ordinal);
        await using var client = asWorker.Connect();
        var denial = await Assert.ThrowsAsync<StatusException>(() =>
            client.Resource<Secret>().GetAsync("kube-system", $"mk-keys-{server.Id}", CancellationToken.None));
        Assert.True(denial.IsForbidden);

        var paths = new ClusterPaths(_joiner.Path);
        ClusterKeys.Unseal(await asServer.ReadKeysAsync(CancellationToken.None), server.Key!, paths);
        Assert.Equal(await File.ReadAllTextAsync(_cluster.Paths.PkiFile("ca.key")), await File.ReadAllTextAsync(paths.PkiFile("ca.key")));
    }

    private async Task AWorkerGetsOnlyANewNameAsync(JoinToken worker)
    {
        await _cluster.CreateAsync("/api/v1/nodes", """{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "taken"}}""");
        await using var client = (await DiscoverAsync(worker)).Connect();
        await RequestIdentityAsync(client, "taken");
        await RequestIdentityAsync(client, "free");

        var requests = await _cluster.ListAsync("/apis/certificates.k8s.io/v1/certificatesigningrequests", all => all.Any(IsIssued));
        Assert.Equal("free-", (string?)Assert.Single(requests, IsIssued)["metadata"]!["generateName"]);

        static bool IsIssued(JsonNode request) => request["status"]?["certificate"] is not null;
    }

    private async Task BadTokensAreRefusedAsync(JoinToken good)
    {
        var expired = await Tokens.CreateAsync(isForControlPlane: false, -Day, "", CancellationToken.None);
        var wrong = JoinToken.Parse($"mk1:{good.Pin}:{good.Id}.0123456789abcdef");
        var foreign = JoinToken.Parse($"mk1:{new string('0', 64)}:{good.Bearer}");

        var messages = await Task.WhenAll(new[] { expired, wrong, foreign }
            .Select(async token => (await Assert.ThrowsAsync<ClusterException>(() => DiscoverAsync(token))).Message));
        Assert.Contains("has expired", messages[0], StringComparison.Ordinal);
        Assert.Contains("the token is wrong", messages[1], StringComparison.Ordinal);
        Assert.Contains("another certificate authority", messages[2], StringComparison.Ordinal);

        Assert.DoesNotContain(expired.Id, (await Tokens.ListAsync(CancellationToken.None)).Select(token => token.Id));
        Assert.Equal(good.Id, await Tokens.DeleteAsync(good.Text, CancellationToken.None));
        Assert.True(Assert.Single(await Tokens.ListAsync(CancellationToken.None)).IsForControlPlane);
    }

    private Task<DiscoveredCluster> DiscoverAsync(JoinToken token) =>
        new ClusterDiscovery(_cluster.Server, token, TimeProvider.System).RunAsync(CancellationToken.None);

    private async Task RequestIdentityAsync(KubeClient client, string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var credentials = new NodeCredentials(new() { Name = name, Address = "192.0.2.2" }, new(_joiner.Path), TimeProvider.System);
        await client.Resource<CertificateSigningRequest>().CreateAsync(
            credentials.Request(CertificateSigners.KubeletClient, CertificateSigners.NodeUserPrefix + name, key), CancellationToken.None);
    }
}
