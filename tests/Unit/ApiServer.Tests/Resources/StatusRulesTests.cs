using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>Which writes to <c>status</c> are refused or get a warning, and in which words.</summary>
public sealed class StatusRulesTests
{
    private const string File = "Resources/testdata/status-updates.txt";

    public static TheoryData<string> Scenarios => ValidationTests.Titles(File);

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task A_status_is_answered_in_the_words_clients_know(string title)
    {
        Scenario scenario = ValidationTests.Find(File, title);
        JsonObject created = await Strategies.CreateAsync(Strategies.Context(scenario.Resource), scenario.Decode());
        created["metadata"]!["resourceVersion"] = "1";
        JsonObject old = WithStatus(created, scenario.Documents[1]);
        RequestContext context = Strategies.Context(scenario.Resource, "status");

        string errors = await Strategies.UpdateErrorsAsync(context, new(WithStatus(old, scenario.Documents[2])), new(old));

        Assert.Equal(scenario.Expected, errors + string.Join('\n', context.Warnings));
    }

    [Fact]
    public async Task A_node_cannot_report_thousands_of_resources()
    {
        const string TooMany = "status.allocatable: Too many: 1001";
        ResourceDescriptor nodes = Strategies.Named("v1/nodes");
        RequestContext create = Strategies.Context(nodes), update = Strategies.Context(nodes, "status");
        JsonObject old = await Strategies.CreateAsync(create, new() { ["metadata"] = new JsonObject { ["name"] = "n" } });
        old["metadata"]!["resourceVersion"] = "1";
        JsonObject large = WithStatus(old, $"allocatable: {{{string.Join(", ", Enumerable.Range(0, 1001).Select(i => $"r{i}: '1'"))}}}");

        Assert.Contains(TooMany, await Strategies.UpdateErrorsAsync(update, new(large), new(old)), StringComparison.Ordinal);
        Assert.Contains(TooMany, await Strategies.CreateErrorsAsync(create, large), StringComparison.Ordinal);
    }

    private static JsonObject WithStatus(JsonObject obj, string yaml) => MergePatch.Apply((JsonObject)obj.DeepClone(),
        new JsonObject { ["status"] = JsonNode.Parse(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml))) });
}
