using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

[Trait("Part", "long")]
public sealed class MutatedUpdateTests
{
    private const string Admission = "/apis/admissionregistration.k8s.io/v1";
    private const string Namespaces = "/api/v1/namespaces";

    [Fact]
    public async Task NothingIsWrittenIfAPolicyUndoesTheChangeAndRepeatsAnOwner()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await PostAsync($"{Namespaces}?fieldManager=m", """
            {"metadata":{"name":"a","labels":{"team":"a"},
             "ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n","uid":"u","controller":true}]}}
            """);
        JsonObject before = await ReplaceAsync("/metadata/managedFields/0/time", "2020-01-01T00:00:00Z");
        await PostAsync($"{Admission}/mutatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":[
              {"apiGroups":[""],"apiVersions":["v1"],"operations":["UPDATE"],"resources":["namespaces"]}]},
             "mutations":[
              {"patchType":"JSONPatch","jsonPatch":{"expression":"[JSONPatch{op: 'add', path: '/metadata/labels/team', value: 'a'}]"}},
              {"patchType":"JSONPatch","jsonPatch":{"expression":
                "[JSONPatch{op: 'copy', from: '/metadata/ownerReferences/0', path: '/metadata/ownerReferences/-'}]"}}]}}
            """);
        await PostAsync($"{Admission}/mutatingadmissionpolicybindings", """{"metadata":{"name":"b"},"spec":{"policyName":"p"}}""");
        // Admission reads the cache. A list waits until that is up to date.
        await server.SendAsync(HttpMethod.Get, $"{Admission}/mutatingadmissionpolicybindings");

        JsonObject after = await ReplaceAsync("/metadata/labels/team", "b");

        Assert.True(JsonNode.DeepEquals(before, after), after.ToJsonString());

        async Task<JsonObject> ReplaceAsync(string path, string value)
        {
            Answer answer = await server.SendAsync(HttpMethod.Patch, $"{Namespaces}/a?fieldManager=m",
                JsonNode.Parse($$"""[{"op":"replace","path":"{{path}}","value":"{{value}}"}]"""), "application/json-patch+json");
            Assert.True(answer.Code == 200, answer.Body.ToJsonString());
            return answer.Body;
        }

        async Task PostAsync(string path, string body) =>
            Assert.Equal(201, (await server.SendAsync(HttpMethod.Post, path, JsonNode.Parse(body))).Code);
    }

    [Fact]
    public async Task APolicyCannotUseTheWritesOfAComponentToExceedTheSizeLimitOfANamespace()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        const string Pods = $"{Namespaces}/small/pods";
        await PostAsync(Namespaces, """{"metadata":{"name":"small","annotations":{"mk.dev/max-object-size":"16Ki"}}}""");
        await PostAsync($"{Namespaces}/small/serviceaccounts", """{"metadata":{"name":"default"}}""");
        await PostAsync(Pods, """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}}""");
        await PostAsync($"{Admission}/mutatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":[
              {"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE","UPDATE"],"resources":["pods/status","pods/binding"]}]},
             "mutations":[{"patchType":"JSONPatch","jsonPatch":{"expression":
              "[JSONPatch{op: 'copy', from: '/metadata/annotations/a', path: '/metadata/annotations/b'}]"}}]}}
            """);
        await PostAsync($"{Admission}/mutatingadmissionpolicybindings", """{"metadata":{"name":"b"},"spec":{"policyName":"p"}}""");
        await server.SendAsync(HttpMethod.Get, $"{Admission}/mutatingadmissionpolicybindings");
        server.Impersonate("system:kube-scheduler");

        Assert.Equal((413, 413), await WriteAsync(20_000));
        Assert.Equal((200, 201), await WriteAsync(1_000));

        async Task<(int Status, int Binding)> WriteAsync(int bytes)
        {
            var body = JsonNode.Parse($$"""{"metadata":{"name":"p","annotations":{"a":"{{new string('x', bytes)}}"} } }""")!;
            Answer status = await server.SendAsync(HttpMethod.Patch, $"{Pods}/p/status", body, "application/merge-patch+json");
            body["target"] = new JsonObject { ["name"] = "n" };
            return (status.Code, (await server.SendAsync(HttpMethod.Post, $"{Pods}/p/binding", body)).Code);
        }

        async Task PostAsync(string path, string body) =>
            Assert.Equal(201, (await server.SendAsync(HttpMethod.Post, path, JsonNode.Parse(body))).Code);
    }
}
