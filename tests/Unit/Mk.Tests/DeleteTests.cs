namespace MiniKube.Mk.Tests;

[Collection(ApiCommandTests.Collection)]
public sealed class DeleteTests : ApiCommandTests
{
    [Fact]
    public async Task A_dry_run_on_the_server_is_requested_in_the_body()
    {
        ServeConfigMaps(http => FakeApi.JsonAsync(http, """{"kind": "Status", "apiVersion": "v1", "status": "Success"}"""));
        var deleted = await RunAsync("delete", "configmap", "one", "--dry-run=server");
        Assert.Equal((0, "configmap \"one\" deleted from default namespace (server dry run)\n"), (deleted.ExitCode, deleted.Output));
        Assert.Contains("\"dryRun\":[\"All\"]", Assert.Single(Changes()).Body, StringComparison.Ordinal);
    }
}
