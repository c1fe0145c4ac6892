using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Integration.Tests.Node;

public sealed class PullMemoryTests(PullingNode node) : IClassFixture<PullingNode>
{
    private readonly PullMemory _memory = new(limit: 100_000);

    [Fact(Timeout = 60_000)]
    public async Task A_stalled_pull_above_the_limit_is_stopped()
    {
        await using var registry = await ScriptedRegistry.StartAsync();
        var layer = LayerWith(files: 2000);
        var name = registry.Publish("app", [layer], compress: archive => archive);
        registry.Routes[$"/v2/app/blobs/{Digests.Of(layer)}"] = async http =>
        {
            await http.Response.Body.WriteAsync(layer.AsMemory(..^1024));
            await Task.Delay(Timeout.Infinite, http.RequestAborted);
        };

        var error = await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(name, memory: _memory));

        Assert.Contains("share of the node's memory", error.Message, StringComparison.Ordinal);
        _memory.Require("owner");
    }

    [Fact]
    public async Task Only_a_namespace_above_an_equal_share_is_stopped_and_only_when_memory_is_short()
    {
        var done = new TaskCompletionSource();
        Task HoldAsync(string owner, int files) => _memory.CountAsync(owner, check =>
        {
            check.Add(LayerWith(files));
            return done.Task;
        });

        List<Task> pulls = [HoldAsync("small", 10), HoldAsync("large", 250)];
        _memory.Require("large");
        pulls.Add(HoldAsync("large", 250));

        Assert.Throws<IOException>(() => _memory.Require("large"));
        _memory.Require("small");
        done.SetResult();
        await Task.WhenAll(pulls);
    }

    private static byte[] LayerWith(int files) =>
        ScriptedRegistry.LayerOf([.. Enumerable.Range(0, files).Select(i => ($"{i}", Array.Empty<byte>()))]);
}
