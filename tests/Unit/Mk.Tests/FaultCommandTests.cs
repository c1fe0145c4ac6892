using System.Text.Json.Nodes;

namespace MiniKube.Mk.Tests;

[Collection(Collection)]
public sealed class FaultCommandTests : ApiCommandTests
{
    private const string Fault = """
        {"kind": "conflict", "user": "system:serviceaccount:shop:op", "userAgent": "my operator", "resource": "deploy/status",
         "namespace": "a", "verbs": ["update", "patch"], "touch": true, "atWrite": 2}
        """;

    private const string Report = $$"""{"id": "7", "state": "active", "fired": 3, "withheld": 0, "fault": {{Fault}} }""";

    [Fact]
    public async Task Add_sends_its_flags_as_members()
    {
        Api.Handler = (http, _) => FakeApi.JsonAsync(http, Report);
        var result = await RunAsync("fault", "add", "conflict", "--serviceaccount=shop:op", "--user-agent", "my operator",
            "--resource=deploy/status", "-n", "a", "--verbs=update,patch", "--touch", "--at-write=2");
        Assert.Equal((0, "fault 7 added\n", ""), result);
        var sent = JsonNode.Parse(Assert.Single(Changes()).Body);
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(Fault), sent), $"{sent}");
    }

    [Fact]
    public async Task List_shows_the_arguments_that_add_a_fault_again()
    {
        Api.Handler = (http, _) => FakeApi.JsonAsync(http, $$"""{"items": [{{Report}}]}""");
        Assert.EndsWith(
            "conflict --user-agent='my operator' --resource=deploy/status --namespace=a --verbs=update,patch --touch --at-write=2\n",
            (await RunAsync("fault", "list")).Output, StringComparison.Ordinal);
        Assert.Equal((0, "fault 7 cleared (fired: 3)\n", ""), await RunAsync("fault", "clear"));
        Assert.Equal("7\n", (await RunExactlyAsync(["__complete", "fault", "clear", KubeconfigFlag, ""])).Output);
    }

    [Theory]
    [InlineData("add lag", "exactly one of --user and --serviceaccount")]
    [InlineData("add lag --user=a --serviceaccount=b:c", "exactly one of --user and --serviceaccount")]
    [InlineData("add lag --serviceaccount=b", "<namespace>:<name>")]
    [InlineData("clear 1 ..", "\"..\" is not the ID of a fault")]
    [InlineData("clear -n shop", "unknown shorthand flag")]
    public async Task A_mistake_changes_nothing(string arguments, string error)
    {
        var result = await RunAsync(["fault", .. arguments.Split(' ')]);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
        Assert.Empty(Changes());
    }

    [Fact]
    public async Task A_real_cluster_has_no_faults()
    {
        Api.Handler = (http, _) =>
        {
            http.Response.StatusCode = 404;
            return Task.CompletedTask;
        };
        Assert.Contains("faults exist only in simulated ones", (await RunAsync("fault", "list")).Error, StringComparison.Ordinal);
    }
}
