using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;

namespace MiniKube.ApiServer.Tests.CustomResources;

/// <summary>Definitions whose parts are each acceptable, and together take long to check.</summary>
public sealed class HostileDefinitionTests
{
    /// <summary>A third of the size that the patterns of a definition may have.</summary>
    private static readonly string Pattern = string.Concat(Enumerable.Repeat("a{1000}", 40));

    [Theory]
    [InlineData(1, "")]
    [InlineData(100, "the defaults of the definition are too large together")]
    public async Task The_defaults_of_all_versions_share_a_budget(int versions, string expected)
    {
        string text = $$"""{"type":"string","default":"{{new string('x', 1000)}}"}""";
        string list = $$"""
            {"type":"array","default":[{{Repeat(1000, _ => "{}")}}],"items":{"type":"object","properties":{"a":{{text}} } } }
            """;
        AssertError(expected, await ErrorsAsync(versions, _ => $"\"list\":{list}"));
    }

    [Theory]
    [InlineData("""{"type":"string","pattern":"PATTERN"}""", "too complex together")]
    [InlineData("""{"type":"string","maxLength":1,"x-kubernetes-validations":[{"rule":"self.matches('PATTERN')"}]}""", "invalid matches")]
    public async Task The_different_patterns_of_all_versions_share_a_budget(string schema, string expected)
    {
        string Property(int number) => "\"a\":" + schema.Replace("PATTERN", Pattern + number, StringComparison.Ordinal);
        Assert.Equal("", await ErrorsAsync(4, _ => Property(0)));
        AssertError(expected, await ErrorsAsync(4, Property));
    }

    [Theory]
    [InlineData(2, "")]
    [InlineData(3, "together must have at most 200000 characters")]
    public async Task The_rules_of_all_versions_share_a_length(int versions, string expected) => AssertError(expected, await ErrorsAsync(
        versions, _ => $$""" "a":{"type":"boolean","x-kubernetes-validations":[{"rule":"self{{new string(' ', 90_000)}}"}]} """));

    [Fact]
    public async Task Patterns_for_names_are_checked_at_any_depth() => AssertError("must be a valid regular expression",
        await ErrorsAsync(1, _ => """ "metadata":{"type":"object","properties":{"name":{"type":"string","allOf":[{"pattern":"("}]}}} """));

    [Fact]
    public async Task A_list_has_few_keys() => AssertError("must have at most 16 items", await ErrorsAsync(1, _ => $$"""
        "l":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":[{{Repeat(17, i => $"\"k{i}\"")}}],
         "items":{"type":"object"} }
        """));

    [Fact]
    public async Task The_keys_of_a_list_are_short() => AssertError("1024 characters in total", await ErrorsAsync(1, _ => $$"""
        "l":{"type":"array","x-kubernetes-list-type":"map","x-kubernetes-list-map-keys":["{{new string('k', 1025)}}"],
         "items":{"type":"object"} }
        """));

    private static void AssertError(string expected, string errors)
    {
        if (expected.Length == 0)
            Assert.Equal("", errors);
        else
            Assert.Contains(expected, errors, StringComparison.Ordinal);
    }

    private static string Repeat(int count, Func<int, string> text) => string.Join(',', Enumerable.Range(0, count).Select(text));

    private static async Task<string> ErrorsAsync(int versions, Func<int, string> properties)
    {
        string Version(int i) => $$"""
            {"name":"v{{i + 1}}","served":true,"storage":{{(i == 0 ? "true" : "false")}},
             "schema":{"openAPIV3Schema":{"type":"object","properties":{ {{properties(i)}} } } } }
            """;
        return await Strategies.CreateErrorsAsync(Strategies.Context(CustomResourceDefinitionResource.Descriptor), Requests.Json($$"""
            {"metadata":{"name":"tabs.example.com"},"spec":{"group":"example.com","scope":"Cluster","names":{"plural":"tabs","kind":"Tab"},
             "versions":[{{Repeat(versions, Version)}}]} }
            """));
    }
}
