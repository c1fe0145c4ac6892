namespace MiniKube.Mk.Tests;

/// <summary>A verb acts only on what was named.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class ObjectChoiceTests : SmallClusterTests
{
    private const string One = "{apiVersion: v1, kind: ConfigMap, metadata: {name: one, labels: {id: one}}}";
    private const string Two = "{apiVersion: v1, kind: ConfigMap, metadata: {name: two, labels: {id: two}}}";

    [Theory]
    [InlineData("delete cm -l ''", "no name was specified")]
    [InlineData("delete cm -l _", "no name was specified")]
    [InlineData("delete cm --field-selector ''", "no name was specified")]
    [InlineData("delete cm --field-selector ,", "no name was specified")]
    [InlineData("delete cm -l id=one -l ''", "no name was specified")]
    [InlineData("delete cm, --all", "resource type \"\"")]
    [InlineData("delete cm one -l id=two", "name cannot be provided when a selector is specified")]
    [InlineData("delete cm/one -l id=two", "selectors and the all flag cannot be used")]
    [InlineData("delete cm one --all", "name cannot be provided when a selector is specified")]
    [InlineData("delete cm two -A", "cannot be retrieved by name across all namespaces")]
    [InlineData("delete cm --all -l id=two", "found a non empty selector")]
    [InlineData("delete cm --all -A -n other", "does not match the namespace")]
    [InlineData("delete -f DIR --field-selector metadata.name=two", "cannot apply --field-selector")]
    [InlineData("delete cm one -o json", "We only support '-o name'")]
    [InlineData("delete cm one --timeout soon", "invalid argument \"soon\"")]
    [InlineData("delete cm one --now --grace-period=9", "cannot be specified together")]
    [InlineData("label cm -l _ a=b", "no name was specified")]
    [InlineData("label cm one -l id=two a=b", "name cannot be provided when a selector is specified")]
    [InlineData("label cm two -f DIR a=b", "you may not specify resource arguments as well")]
    [InlineData("label cm one tier=x apps", "all resources must be specified before label changes: apps")]
    [InlineData("annotate cm one a=b a-", "can not both modify and remove")]
    [InlineData("cordon -l ''", "You must provide one or more resources")]
    [InlineData("cordon n1 -l zone=b", "cannot specify both a node name and a --selector")]
    [InlineData("cordon n1 n9", "\"n9\" not found")]
    [InlineData("cordon cm/n1", "\"n1\" not found")]
    [InlineData("taint nodes -l '' a:NoExecute", "at least one resource name")]
    [InlineData("taint nodes n1 --all a:NoExecute", "name cannot be provided")]
    [InlineData("taint nodes n1 -l zone=b a:NoExecute", "name cannot be provided")]
    [InlineData("get cm one -A", "cannot be retrieved by name across all namespaces")]
    public async Task An_empty_or_contradictory_choice_is_refused(string line, string error)
    {
        var run = await MkAsync(line, One, Two);
        Assert.Equal((1, ""), (run.ExitCode, Writes()));
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("cordon n1 -l ''", "PATCH nodes/n1")]
    [InlineData("taint nodes n1 a=b:NoExecute -l ''", "PATCH nodes/n1")]
    [InlineData("drain n1 -l ''", "PATCH nodes/n1")]
    [InlineData("label -f DIR -l id=two a=b", "PATCH configmaps/two")]
    [InlineData("label cm one --list a=b", "")]
    [InlineData("delete --dry-run cm one", "")]
    [InlineData("delete cm -l id=one -l id=two --wait=0", "DELETE configmaps/two")]
    [InlineData("delete cm one --cascade orphan --wait=false", "DELETE configmaps/one")]
    [InlineData("create --validate -f DIR -l id=two", "POST default/configmaps")]
    public async Task Only_what_was_named_is_changed(string line, string writes) =>
        Assert.Equal((0, writes), ((await MkAsync(line, One, Two)).ExitCode, Writes()));

    [Theory]
    [InlineData("label -R -f DIR a=b")]
    [InlineData("annotate -R -f DIR a=b")]
    [InlineData("patch -R -f DIR -p {}")]
    public async Task After_a_broken_file_the_others_are_handled(string line)
    {
        var run = await MkAsync(line, One, "{kind: [", Two);
        Assert.Equal((1, "PATCH configmaps/one, PATCH configmaps/two"), (run.ExitCode, Writes()));
        Assert.Contains("1.yaml", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task All_pages_of_a_list_are_read()
    {
        Intercept = http => http.Request is not { Method: "GET", Path.Value: "/api/v1/namespaces/default/configmaps" } ? null
            : FakeApi.JsonAsync(http, http.Request.Query["continue"] == "next"
                ? """{"metadata": {}, "items": [{"metadata": {"name": "two"}}]}"""
                : """{"metadata": {"continue": "next"}, "items": [{"metadata": {"name": "one"}}]}""");
        Assert.Equal("configmap/one\nconfigmap/two\n", (await MkAsync("get cm -o name")).Output);
    }

    [Fact]
    public async Task An_ambiguous_short_name_gets_a_warning() => Assert.Contains(
        "Warning: short name \"deploy\" could also match lower priority resource things.example.com\n", (await MkAsync("get deploy")).Error,
        StringComparison.Ordinal);
}
