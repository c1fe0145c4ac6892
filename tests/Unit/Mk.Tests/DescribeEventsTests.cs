using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class DescribeEventsTests : ApiCommandTests
{
    [Fact]
    public async Task The_events_of_an_object_without_a_namespace_do_not_come_from_tenants() =>
        Assert.Equal("", (await SelectorAsync("""{"name": "a", "uid": "1"}""")).RequiredValue("involvedObject.namespace"));

    [Fact]
    public async Task A_name_can_contain_the_syntax_of_selectors() =>
        Assert.Equal("a,b=c", (await SelectorAsync("""{"name": "a,b=c", "uid": "1"}""")).RequiredValue("involvedObject.name"));

    private async Task<FieldSelector> SelectorAsync(string metadata)
    {
        string? selector = null;
        ServeConfigMaps(http =>
        {
            selector = http.Request.Query["fieldSelector"];
            return FakeApi.JsonAsync(http, selector is null
                ? $$"""{"kind": "ConfigMapList", "apiVersion": "v1", "items": [{"metadata": {{metadata}}}]}"""
                : """{"kind": "EventList", "apiVersion": "v1", "items": []}""");
        });
        Assert.Equal(0, (await RunAsync("describe", "configmaps")).ExitCode);
        return FieldSelector.Parse(selector);
    }
}
