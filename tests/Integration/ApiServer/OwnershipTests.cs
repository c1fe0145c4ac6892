using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Who owns which field after a write has passed through the whole server.</summary>
public sealed class OwnershipTests
{
    private const string Apply = "application/apply-patch+yaml";
    private const string Namespace = "/api/v1/namespaces/default";
    private const string Deployment = "/apis/apps/v1/namespaces/default/deployments/web";

    [Fact]
    public async Task AWriterOwnsWhatItHasSentAndNotWhatTheServerHasAdded()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);

        await SendAsync(HttpMethod.Post, $"{Namespace}/services?fieldManager=one",
            """{"metadata":{"name":"s"},"spec":{"ports":[{"port":80}]}}""");
        await SendAsync(HttpMethod.Patch, $"{Namespace}/services/s?fieldManager=two",
            """{"apiVersion":"v1","kind":"Service","metadata":{"name":"s"},"spec":{"ipFamilyPolicy":"PreferDualStack"}}""", Apply);

        const string Web = """
            {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"paused":false,
             "selector":{"matchLabels":{"a":"b"}},
             "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i","env":[]}]}}}}
            """;
        Answer applied = await SendAsync(HttpMethod.Patch, $"{Deployment}?fieldManager=one", Web, Apply);
        Assert.Null(applied.Body["spec"]!["paused"]);
        applied.Body["metadata"]!["managedFields"]![0]!["time"] = "2020-01-01T00:00:00Z";
        Answer aged = await SendAsync(HttpMethod.Put, Deployment, applied.Body.ToJsonString());
        Assert.Equal(aged.Version, (await SendAsync(HttpMethod.Patch, $"{Deployment}?fieldManager=one", Web, Apply)).Version);

        await SendAsync(HttpMethod.Patch, $"{Deployment}/scale?fieldManager=hpa", """{"spec":{"replicas":2}}""",
            "application/merge-patch+json");
        JsonNode? scaler = (await server.GetAsync(Deployment)).Body["metadata"]!["managedFields"]![1];
        Assert.Equal(("hpa", "scale"), ((string?)scaler!["manager"], (string?)scaler["subresource"]));

        Answer nameless = await server.SendAsync(HttpMethod.Put, Deployment, JsonNode.Parse("""{"unknown":1}"""));
        Assert.Equal(400, nameless.Code);
        Assert.Contains("unknown field", nameless.Warning, StringComparison.Ordinal);

        async Task<Answer> SendAsync(HttpMethod method, string path, string body, string type = "application/json")
        {
            Answer answer = await server.SendAsync(method, path, JsonNode.Parse(body), type);
            Assert.True(answer.Code is 200 or 201, answer.Body.ToJsonString());
            return answer;
        }
    }
}
