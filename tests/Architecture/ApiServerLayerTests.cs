using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests;

/// <summary>Lists where the API server's Kubernetes code meets a rule of MiniKube.</summary>
public sealed partial class ApiServerLayerTests() : ProtectionTests(Root)
{
    private const string Root = "src/ControlPlane/ApiServer";
    private const string Parser = "the size of a text, when it is parsed or printed";
    private const string Cel = "the steps of CEL";
    private const string Schema = "the steps of a schema's defaults and checks";
    private const string Connection = "a connection to an address that a user has chosen";

    /// <summary>The checks of Kubernetes that have a further condition while <c>RequestContext.IsStrict</c> is set.</summary>
    private static readonly string[] StricterChecks =
    [
        "Admission/AdmissionGate.cs", "Admission/PodTopologyLabels.cs", "Admission/PolicyParamAccess.cs",
        "Admission/PriorityPlugin.cs", "Admission/ResourceQuotaPlugin.cs", "Http/Pipeline/ResourceRequests.cs",
        "Http/Reading/WatchStream.cs", "Protections/Writes/WriterLimits.cs",
        "Registry/DocumentRules.cs", "Registry/FieldTracking.cs", "Registry/ObjectRegistry.Delete.cs",
        "Registry/ServerWriter.cs", "Requests/RequestContext.cs", "Requests/Validation/FieldErrors.cs",
        "Resources/ApiExtensions/SchemaKeywords.cs", "Resources/Core/NamespaceResource.cs", "Resources/Pods/PodBinding.cs",
        "Resources/Pods/PodSpecRules.cs", "Resources/Pods/PodStrategy.cs", "Resources/Services/ServiceRules.cs",
    ];

    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Objects/ObjectJson.cs"] = Parser,
        ["Storage/ObjectCodec.cs"] = Parser,
        ["Storage/Cache/DeferredObjects.cs"] = Parser,
        ["Webhooks/WebhookClient.cs"] = Parser,
        ["Http/Discovery/OpenApiEndpoints.cs"] = Parser,
        ["Http/Responses/BodyWriter.cs"] = Parser,
        ["Http/Responses/ObjectWriter.cs"] = Parser,
        ["Admission/Policies/PolicyMutation.cs"] = Cel,
        ["Admission/Policies/PolicyParams.cs"] = Cel,
        ["Admission/Policies/PolicyScope.cs"] = Cel,
        ["Resources/ApiExtensions/Rules/RuleEvaluation.cs"] = Cel,
        ["Registry/DocumentRules.cs"] = Schema,
        ["CustomResources/CustomResourceDescriptors.cs"] = Schema,
        ["CustomResources/CustomResourceStrategy.cs"] = Schema,
        ["Backends/BackendClient.cs"] = Connection,
        ["Backends/Kubelets/KubeletClient.cs"] = Connection,
        ["Aggregation/ServerConnection.cs"] = Connection,
        ["Requests/Validation/FieldErrors.cs"] = "the length of a list, before its items are validated",
        ["Requests/Validation/OwnLimits.cs"] = "the numbers for that",
        ["Resources/Core/NamespaceResource.cs"] = "the values of the annotations that protections read",
        ["Storage/VersionConversion.cs"] = "the calls to a conversion webhook, when a read needs one",
        ["Storage/Cache/PastVersions.cs"] = "the reads of earlier versions, when a list needs one",
    };

    [Fact]
    public void Inline_checks_use_no_other_protection() => Assert.DoesNotContain(InlineChecks.Keys,
        file => OtherProtection().IsMatch(File.ReadAllText(Path.Combine(Repository.Root, Root, file))));

    [Fact]
    public void Only_the_listed_checks_are_stricter_than_those_of_Kubernetes() => Assert.Equal(StricterChecks, Repository.SourceFiles()
        .Select(file => (File: file, Name: Path.GetRelativePath(Path.Combine(Repository.Root, Root), file)))
        .Where(f => !f.Name.StartsWith("..", StringComparison.Ordinal) && !f.Name.StartsWith("Composition/", StringComparison.Ordinal))
        .Where(f => Strictness().IsMatch(File.ReadAllText(f.File)))
        .Select(f => f.Name));

    [GeneratedRegex(@"\b(IsStrict|HasGuards)\b")]
    private static partial Regex Strictness();

    [GeneratedRegex(@"\bApiServer\.Protections\b")]
    private static partial Regex OtherProtection();
}
