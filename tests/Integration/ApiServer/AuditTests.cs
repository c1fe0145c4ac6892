using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>What the request pipeline tells the audit log.</summary>
[Trait("Part", "long")]
public sealed class AuditTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";

    [Fact]
    public async Task RequestsAreRecordedInTheirStages()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["policy.yaml"],
            "{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: RequestResponse, resources: [{resources: [configmaps]}]}]}");
        var audit = new AuditOptions { PolicyFile = folder["policy.yaml"], LogPath = folder["audit.log"] };
        await using (var etcd = await EtcdProcess.StartAsync())
        await using (var server = await RunningApiServer.StartAsync(etcd.Address, o => o with { Audit = audit }))
        {
            await server.CreateConfigMapAsync("a", "first");
            await server.SendAsync(HttpMethod.Patch, $"{Maps}/a", """{"data":{"k":"second"}}"""u8.ToArray(),
                "application/merge-patch+json");
            await server.WatchAsync($"{Maps}?watch=true").FirstAsync();
            await server.SendAsync(HttpMethod.Get, $"{Maps}/b", accept: "application/vnd.kubernetes.protobuf");
        }

        JsonNode[] events = [.. (await File.ReadAllLinesAsync(folder["audit.log"])).Select(line => JsonNode.Parse(line)!)];
        JsonNode[] Of(string verb) => [.. events.Where(e => (string)e["verb"]! == verb)];
        Assert.Equal(["RequestReceived", "ResponseStarted", "ResponseComplete"], Of("watch").Select(e => (string)e["stage"]!));
        Assert.Equal(4, events.DistinctBy(e => (string)e["auditID"]!).Count());
        var (created, patched, missing) = (Of("create")[1], Of("patch")[1], Of("get")[1]);
        Assert.Equal(("a", "allow"),
            ((string?)created["objectRef"]!["name"], (string?)created["annotations"]!["authorization.k8s.io/decision"]));
        Assert.Equal(("first", null),
            ((string?)created["requestObject"]!["data"]!["k"], (string?)created["requestObject"]!["metadata"]!["uid"]));
        Assert.Equal(("second", "second"),
            ((string?)patched["requestObject"]!["data"]!["k"], (string?)patched["responseObject"]!["data"]!["k"]));
        Assert.Equal((404, "NotFound"), ((int)missing["responseStatus"]!["code"]!, (string?)missing["responseStatus"]!["reason"]));
    }
}
