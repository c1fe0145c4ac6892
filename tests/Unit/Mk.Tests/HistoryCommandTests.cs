using Microsoft.AspNetCore.Http;

namespace MiniKube.Mk.Tests;

/// <summary><c>mk diff</c> and <c>mk get --at</c>, for a user who may not read the Leases in kube-system.</summary>
[Collection(ApiCommandTests.Collection)]
public sealed class HistoryCommandTests : ApiCommandTests
{
    private const string Core = """
        {"items": [{"metadata": {}, "versions": [{"version": "v1", "resources": [
          {"resource": "configmaps", "singularResource": "configmap", "scope": "Namespaced", "responseKind": {"kind": "ConfigMap"},
           "verbs": ["list", "watch"]},
          {"resource": "nodes", "singularResource": "node", "scope": "Cluster", "responseKind": {"kind": "Node"},
           "verbs": ["list", "watch"]}]}]}]}
        """;

    private const string Custom = """
        {"items": [{"metadata": {"name": "example.com"}, "versions": [{"version": "v1", "resources": [
          {"resource": "widgets", "singularResource": "widget", "scope": "Namespaced", "responseKind": {"kind": "Widget"},
           "verbs": ["list", "watch"]}]}]}]}
        """;

    private readonly Dictionary<string, Func<HttpContext, Task>> _responses = new()
    {
        ["api"] = http => FakeApi.JsonAsync(http, Core),
        ["apis"] = http => FakeApi.JsonAsync(http, Custom),
        ["leases"] = http => FakeApi.StatusAsync(http, 403, "Forbidden", "leases are forbidden"),
        ["configmaps"] = ChangedAsync,
        ["nodes"] = ChangedAsync,
    };

    [Theory]
    [InlineData("get configmaps -o name --at 5", 0, "configmap/web")]
    [InlineData("diff configmaps --from 5", 1, "+    app: new")]
    [InlineData("get configmaps --at 5m", 1, "requires permission to list leases")]
    public Task Only_a_time_requires_the_leases(string line, int exitCode, string text) => AssertSaysAsync(line, exitCode, text);

    [Fact]
    public Task A_time_does_not_require_the_leases_of_nodes()
    {
        _responses["leases"] = http => http.Request.Path.Value!.Contains("kube-node-lease", StringComparison.Ordinal)
            ? FakeApi.StatusAsync(http, 403, "Forbidden", "leases are forbidden")
            : FakeApi.JsonAsync(http, """
                {"metadata": {"resourceVersion": "9"}, "items": [
                  {"metadata": {"annotations": {"mk.dev/usual-lease-duration": "11"}},
                   "spec": {"renewTime": "2020-01-01T00:00:00.000000Z"}}]}
                """);
        return AssertSaysAsync("diff configmaps --from 2020-01-01T00:05:00Z", 0, "Warning: no Lease was renewed for a while");
    }

    [Theory]
    [InlineData("2020-01-01T00:05:30Z", "(revision 5)")]
    [InlineData("2020-01-01T00:20:00Z", "Warning: no Lease was renewed for a while")]
    public Task Nodes_tell_the_time_while_the_leaders_are_alone(string time, string text)
    {
        _responses["leases"] = http =>
        {
            var revision = http.Request.Query["resourceVersion"] is [{ } asked] ? asked : "9";
            var lease = http.Request.Path.Value!.Contains("kube-node-lease", StringComparison.Ordinal)
                ? $$"""{"metadata": {}, "spec": {"renewTime": "2020-01-01T00:0{{revision}}:00.000000Z"} }"""
                : """
                  {"metadata": {"annotations": {"mk.dev/usual-lease-duration": "11"}}, "spec": {"renewTime": "2020-01-01T00:00:00.000000Z"}}
                  """;
            return FakeApi.JsonAsync(http, $$"""{"metadata": {"resourceVersion": "{{revision}}"}, "items": [{{lease}}]}""");
        };
        return AssertSaysAsync($"diff configmaps --from {time}", 0, text);
    }

    [Theory]
    [InlineData("get configmaps --at 0", 1)]
    [InlineData("diff configmaps --from 0", 2)]
    public Task Zero_is_not_a_moment(string line, int exitCode) => AssertSaysAsync(line, exitCode, "resource versions start at 1");

    [Theory]
    [InlineData("diff gadgets --from 5", "doesn't have a resource type")]
    [InlineData("diff --from 5 --bogus", "unknown flag")]
    [InlineData("diff", "--from")]
    [InlineData("diff --from 7 --to 5", "--from must not be later than --to: revision 7 is after revision 5")]
    public Task Errors_of_diff_have_their_own_exit_code(string line, string text) => AssertSaysAsync(line, 2, text);

    [Fact]
    public async Task A_type_that_cannot_be_listed_is_skipped()
    {
        _responses["widgets"] = http => FakeApi.StatusAsync(http, 500, "InternalError", "conversion failed");
        var text = await AssertSaysAsync("diff --from 5 -A", 2, "cannot list widgets.example.com: conversion failed");
        Assert.Contains("configmap/web", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_compacted_revision_ends_the_comparison()
    {
        _responses["configmaps"] = http => FakeApi.StatusAsync(http, 410, "Expired", "too old");
        Assert.DoesNotContain("node/web", await AssertSaysAsync("diff --from 5", 2, "too old"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get gadgets --at 5", 1, "\"gadgets\"\nTo read the earlier objects")]
    [InlineData("diff --from 5 -n default", 2, "gadgets.example.com are not served, so they are not compared. To read")]
    public async Task A_deleted_definition_is_explained(string line, int exitCode, string text)
    {
        _responses["customresourcedefinitions"] = http => FakeApi.JsonAsync(http,
            $$"""{"items": [{{Definition("gadgets")}}, {{Definition("widgets")}}]}""");
        Assert.DoesNotContain("widgets", await AssertSaysAsync(line, exitCode, text), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-n shop", "Namespaced", true, 2)]
    [InlineData("-n shop", "Namespaced", false, 0)]
    [InlineData("-n shop", "Cluster", true, 0)]
    [InlineData("-A", "Cluster", true, 2)]
    public async Task A_deleted_definition_matters_if_it_would_have_been_compared(string options, string scope, bool served, int exitCode)
    {
        _responses["customresourcedefinitions"] = http => FakeApi.JsonAsync(http,
            $$"""{"items": [{{(http.Request.Query.ContainsKey("resourceVersion") ? Definition("gadgets", scope, served) : "")}}]}""");
        await AssertSaysAsync($"diff --from 5 -l app=other {options}", exitCode, exitCode == 0 ? "No changes" : "is incomplete");
    }

    [Fact]
    public async Task A_definition_that_was_never_established_is_ignored()
    {
        _responses["customresourcedefinitions"] = http => FakeApi.JsonAsync(http,
            $$"""{"items": [{{Definition("gadgets", established: "False")}}]}""");
        await AssertSaysAsync("diff --from 5 -l app=other", 0, "No changes");
    }

    [Fact]
    public async Task An_incomplete_comparison_does_not_claim_that_nothing_has_changed()
    {
        _responses["widgets"] = http => FakeApi.StatusAsync(http, 500, "InternalError", "conversion failed");
        var text = await AssertSaysAsync("diff --from 5 -l app=other", 2, "The comparison is incomplete");
        Assert.DoesNotContain("No changes", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-n typo", "No changes in typo namespace from")]
    [InlineData("configmaps", "No changes in default namespace from")]
    [InlineData("nodes", "No changes from")]
    [InlineData("-A", "No changes from")]
    public Task The_compared_namespace_is_named(string words, string text) =>
        AssertSaysAsync($"diff --from 5 -l app=other {words}", 0, text);

    [Theory]
    [InlineData("diff --from 5", true)]
    [InlineData("diff --from 5 -n default", false)]
    public async Task A_named_namespace_excludes_cluster_scoped_objects(string line, bool hasNodes) =>
        Assert.Equal(hasNodes, (await AssertSaysAsync(line, 1, "configmap/web")).Contains("node/web", StringComparison.Ordinal));

    [Theory]
    [InlineData("diff --from 5", false)]
    [InlineData("diff configmaps --from 5", true)]
    public async Task Only_named_types_are_reported_as_deprecated(string line, bool warns)
    {
        _responses["configmaps"] = http =>
        {
            http.Response.Headers.Warning = "299 - \"deprecated\"";
            return ChangedAsync(http);
        };
        Assert.Equal(warns, (await AssertSaysAsync(line, 1, "configmap/web")).Contains("deprecated", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_object_that_existed_at_neither_moment_is_not_found()
    {
        var text = await AssertSaysAsync("diff widget nope --from 5", 2, "(NotFound): widgets.example.com \"nope\" not found");
        Assert.DoesNotContain("No changes", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("diff --from 5 --summary -l app=old", 1, "changed")]
    [InlineData("diff --from 5 --summary -l app=new", 1, "changed")]
    [InlineData("diff --from 5 --summary -l app=other", 0,
        "No changes in default namespace or in cluster-scoped objects from revision 5 to now")]
    public Task Labels_may_match_at_either_moment(string line, int exitCode, string text) => AssertSaysAsync(line, exitCode, text);

    private static string Definition(string plural, string scope = "Namespaced", bool served = true, string established = "True") => $$"""
        {"metadata": {"name": "{{plural}}.example.com"}, "status": {"conditions": [{"type": "Established", "status": "{{established}}"}]},
         "spec": {"scope": "{{scope}}", "versions": [{"name": "v1", "served": {{(served ? "true" : "false")}} }]} }
        """;

    /// <summary>The ConfigMap and the Node have had another label at every earlier revision.</summary>
    private static Task ChangedAsync(HttpContext http)
    {
        var app = http.Request.Query.ContainsKey("resourceVersion") ? "old" : "new";
        return FakeApi.JsonAsync(http, $$"""{"items": [{"metadata": {"name": "web", "labels": {"app": "{{app}}"} } }]}""");
    }

    /// <returns>The output and the errors.</returns>
    private async Task<string> AssertSaysAsync(string line, int exitCode, string text)
    {
        Api.Handler = (http, _) => _responses.TryGetValue(http.Request.Path.Value!.Split('/')[^1], out var respond)
            ? respond(http)
            : FakeApi.JsonAsync(http, """{"items": []}""");
        var result = await RunAsync(line.Split(' '));
        Assert.Contains(text, result.Output + result.Error, StringComparison.Ordinal);
        Assert.Equal(exitCode, result.ExitCode);
        return result.Output + result.Error;
    }
}
