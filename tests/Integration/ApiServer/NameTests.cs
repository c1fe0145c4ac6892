using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>The name of a new object is final only after mutating admission.</summary>
[Trait("Part", "long")]
public sealed class NameTests
{
    private const string Admission = "/apis/admissionregistration.k8s.io/v1";
    private const string Namespaces = "/api/v1/namespaces";

    [Fact]
    public async Task APolicyCanNameAnObjectUnlessThePathOfTheRequestDoes()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await PostAsync($"{Admission}/mutatingadmissionpolicies", """
            {"metadata":{"name":"p"},"spec":{"reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["namespaces"]}]},
             "matchConditions":[{"name":"marked","expression":"object.metadata.?labels.rename.hasValue()"}],
             "mutations":[{"patchType":"ApplyConfiguration","applyConfiguration":{"expression":
               "Object{metadata: Object.metadata{name: 'team-' + object.metadata.?name.orValue('unnamed')}}"}}]}}
            """);
        await PostAsync($"{Admission}/mutatingadmissionpolicybindings", """{"metadata":{"name":"b"},"spec":{"policyName":"p"}}""");
        await server.GetAsync($"{Admission}/mutatingadmissionpolicybindings/b"); // waits until the caches are current

        Assert.Equal("team-a", await CreateAsync("""{"name":"a","labels":{"rename":""}}"""));
        Assert.Equal("team-unnamed", await CreateAsync("""{"generateName":"a-","labels":{"rename":""}}"""));
        Assert.Matches("^a-.{5}$", await CreateAsync("""{"generateName":"a-","labels":{"kubernetes.io/metadata.name":"default"}}"""));
        Answer applied = await server.SendAsync(HttpMethod.Patch, $"{Namespaces}/b?fieldManager=m",
            JsonNode.Parse("""{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"b","labels":{"rename":""}}}"""),
            "application/apply-patch+yaml");
        Assert.Contains("metadata.name must not change", (string?)applied.Body["message"], StringComparison.Ordinal);

        async Task<string?> CreateAsync(string metadata)
        {
            var name = (string?)(await PostAsync(Namespaces, $$"""{"metadata":{{metadata}}}"""))["metadata"]!["name"];
            JsonNode? labels = (await server.GetAsync($"{Namespaces}/{name}")).Body["metadata"]!["labels"];
            Assert.Equal(name, (string?)labels!["kubernetes.io/metadata.name"]);
            return name;
        }

        async Task<JsonObject> PostAsync(string path, string body)
        {
            Answer answer = await server.SendAsync(HttpMethod.Post, path, JsonNode.Parse(body));
            Assert.True(answer.Code == 201, answer.Body.ToJsonString());
            return answer.Body;
        }
    }
}
