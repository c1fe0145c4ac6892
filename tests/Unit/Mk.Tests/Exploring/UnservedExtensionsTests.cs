using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Testing.Objects;

namespace MiniKube.Mk.Tests.Exploring;

public sealed class UnservedExtensionsTests
{
    [Theory]
    [InlineData("{'spec': {'service': OTHER}}", true)]
    [InlineData("{'spec': {'service': OWN}}", false)]
    [InlineData("{'spec': {'service': {'namespace': 'shop', 'name': 'created-later'}}}", false)]
    [InlineData("{'webhooks': [{'clientConfig': {'service': OTHER}}]}", true)]
    [InlineData("{'webhooks': [{'clientConfig': {'service': OTHER}}, {'clientConfig': {'service': OWN}}]}", false)]
    [InlineData("{'webhooks': [{'clientConfig': {'url': 'https://localhost'}}]}", false)]
    [InlineData("{'webhooks': []}", false)]
    public void Only_what_other_workloads_serve_is_left_out(string extension, bool isLeftOut)
    {
        JsonNode[] services =
        [
            Parse("{'metadata': OWN, 'spec': {'selector': {'app': 'manager'}}}"),
            Parse("{'metadata': OTHER, 'spec': {'selector': {'app': 'manager', 'part': 'hooks'}}}"),
        ];
        var workload = Parse("{'metadata': OWN, 'spec': {'template': {'metadata': {'labels': {'app': 'manager'}}}}}");

        Assert.Equal(isLeftOut, UnservedExtensions.Find([Manifest.Of("install.yaml", Parse(extension))], services, workload).Count == 1);
    }

    private static JsonNode Parse(string text) => JsonNode.Parse(text
        .Replace("OWN", "{'namespace': 'shop', 'name': 'own'}", StringComparison.Ordinal)
        .Replace("OTHER", "{'namespace': 'shop', 'name': 'other'}", StringComparison.Ordinal).Replace('\'', '"'))!;
}
