namespace MiniKube.Architecture.Tests;

/// <summary>Lists where the proxy's Kubernetes code meets a rule of MiniKube.</summary>
public sealed class ProxyLayerTests() : ProtectionTests("src/Node/Proxy")
{
    protected override IReadOnlyDictionary<string, string> InlineChecks { get; } = new Dictionary<string, string>
    {
        ["Policies/PolicyObjects.cs"] = "the comparisons of selectors with pods, before they are made",
        ["Policies/PolicyRules.cs"] = "the rules of a namespace, while peers and ports multiply them",
        ["Services/ServiceTable.cs"] = "the size of a Service, before its ports are multiplied by its endpoints",
    };
}
