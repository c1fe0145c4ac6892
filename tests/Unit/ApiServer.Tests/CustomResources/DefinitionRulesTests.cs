using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Resources;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Definitions that are refused, and in which words: the data says.</summary>
public sealed class DefinitionRulesTests
{
    private const string Definitions = "CustomResources/testdata/definitions.txt";
    private const string Schemas = "CustomResources/testdata/schemas.txt";
    private const string Updates = "CustomResources/testdata/updates.txt";

    private const string Valid = """
        metadata: {name: tabs.example.com}
        spec:
          group: example.com
          scope: Namespaced
          names: {plural: tabs, kind: Tab}
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
        """;

    public static TheoryData<string> Invalid => ValidationTests.Titles(Definitions);

    public static TheoryData<string> InvalidSchemas => ValidationTests.Titles(Schemas);

    public static TheoryData<string> InvalidUpdates => ValidationTests.Titles(Updates);

    private static RequestContext Context => Strategies.Context(CustomResourceDefinitionResource.Descriptor);

    [Theory]
    [MemberData(nameof(Invalid))]
    public async Task A_definition_is_refused_in_the_words_clients_know(string title)
    {
        Scenario scenario = ValidationTests.Find(Definitions, title);

        string errors = await Strategies.CreateErrorsAsync(Context, Changed(Decode(Valid), scenario.Documents[0]));

        Assert.Equal(scenario.Expected, errors);
    }

    /// <summary>The document is the schema of <c>spec</c>, which is <c>~</c> in the messages.</summary>
    [Theory]
    [MemberData(nameof(InvalidSchemas))]
    public async Task A_schema_is_refused_in_the_words_clients_know(string title)
    {
        Scenario scenario = ValidationTests.Find(Schemas, title);
        JsonObject definition = Decode(Valid);
        definition["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!["properties"] =
            new JsonObject { ["spec"] = Decode(scenario.Documents[0]) };

        string errors = await Strategies.CreateErrorsAsync(Context, definition);

        Assert.Equal(scenario.Expected, errors.Replace("spec.validation.openAPIV3Schema.properties[spec]", "~", StringComparison.Ordinal));
    }

    [Theory]
    [MemberData(nameof(InvalidUpdates))]
    public async Task A_change_of_a_definition_is_refused(string title)
    {
        Scenario scenario = ValidationTests.Find(Updates, title);
        JsonObject old = Changed(await Strategies.CreateAsync(Context, Decode(Valid)),
            """{"metadata":{"resourceVersion":"1"},"status":{"conditions":[{"type":"Established","status":"True"}]}}""");

        string errors = await Strategies.UpdateErrorsAsync(Context, new ApiObject(Changed(old, scenario.Documents[0])), new ApiObject(old));

        Assert.Equal(scenario.Expected, errors);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_estimated_cost_of_a_stored_schema_is_limited_only_if_it_changes(bool changes)
    {
        JsonObject definition = Decode(Valid);
        definition["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"] = Decode("""
            type: object
            properties: {replicas: {type: integer}}
            x-kubernetes-validations: [{rule: "self.replicas < 100", messageExpression: "'too many: ' + string(self.replicas)"}]
            """);
        JsonObject old = Changed(await Strategies.CreateAsync(Context, definition), """{"metadata":{"resourceVersion":"1"}}""");
        JsonObject now = Changed(old, "spec: {names: {shortNames: [tb]}}");
        if (changes)
            now["spec"]!["versions"]![0]!["schema"]!["openAPIV3Schema"]!["description"] = "new";

        string errors = await Strategies.UpdateErrorsAsync(Context, new ApiObject(now), new ApiObject(old));

        Assert.Equal(changes, errors.Contains("estimated messageExpression cost exceeds budget", StringComparison.Ordinal));
        Assert.Equal(changes, errors.Length > 0);
    }

    [Theory]
    [InlineData("https://example.com/1", "True")]
    [InlineData("unapproved, a test", "False")]
    public void The_status_says_whether_an_API_in_a_group_of_Kubernetes_is_approved(string approval, string expected)
    {
        JsonObject document = Changed(Decode(Valid), $$"""
            metadata: {annotations: {api-approved.kubernetes.io: "{{approval}}" } }
            spec: {group: x.k8s.io}
            """);
        CustomResourceDefinition decided = new UsedNames().Decide(ApiJson.FromDocument<CustomResourceDefinition>(document), default);
        Assert.Equal(expected, decided.Status!.Conditions!.Single(c => c.Type == ApiApproval.Condition).Status);
    }

    private static JsonObject Decode(string yaml) => JsonNode.Parse(YamlDocuments.ToJson(Encoding.UTF8.GetBytes(yaml)))!.AsObject();

    private static JsonObject Changed(JsonObject definition, string patch) =>
        MergePatch.Apply((JsonObject)definition.DeepClone(), Decode(patch));
}
