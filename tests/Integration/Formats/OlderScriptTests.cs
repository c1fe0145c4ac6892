using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Integration.Tests.Formats;

/// <summary>Components can be started and stopped in the ways that the build of a recording allowed.</summary>
public sealed class OlderScriptTests
{
    [Fact]
    public async Task A_plugin_in_both_admission_lists_is_disabled_and_SIGQUIT_stops_gracefully()
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync("format-2.tar.gz");
        await using var client =
            await cluster.StartAsync("--enable-admission-plugins=ServiceAccount", "--disable-admission-plugins=ServiceAccount");

        var pod = await client.Resource<Pod>().CreateAsync(new Pod
        {
            Metadata = new() { Namespace = "kept", Name = "plain" },
            Spec = new() { Containers = [new() { Name = "web", Image = "mk-web:1" }] },
        }, default);
        foreach (var process in cluster.Processes.Reverse())
        {
            Signal.Quit.Send(process.Id);
            Assert.True(await process.WaitForExitAsync() == 0, process.Output);
        }

        Assert.Empty(pod.Spec!.ServiceAccountName ?? "");
        Assert.Contains("ServiceAccount is in both", cluster.Processes[^1].Output, StringComparison.Ordinal);
    }
}
