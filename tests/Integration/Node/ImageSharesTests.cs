using Microsoft.Extensions.Time.Testing;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Integration.Tests.Node;

/// <summary>Has its own node, because the images of other tests would count.</summary>
public sealed class ImageSharesTests(PullingNode node) : IClassFixture<PullingNode>
{
    [Fact]
    public async Task A_pull_removes_the_images_of_its_own_namespace_first_and_no_more_than_it_needs()
    {
        await using var registry = await ScriptedRegistry.StartAsync();
        var time = new FakeTimeProvider();
        var shares = node.Shares(_ => true, maxMemory: 350_000, time);
        string Publish(string name, int bytes = 0) => registry.Publish(name, [ScriptedRegistry.NewLayer()], new string(' ', bytes));
        string[] others = [Publish("a", 400_000), Publish("b", 400_000)];
        async Task<int> OthersLeftAsync() => (await node.Runtime.ListImagesAsync(default)).Count(i => others.Any(i.RepoTags.Contains));
        foreach (var name in others) await node.PullAsync(name, owner: "other");
        await node.PullAsync(Publish("guaranteed"), null, shares);
        await Assert.ThrowsAsync<RuntimeException>(() => node.PullAsync(Publish("early"), null, shares));
        time.Advance(TimeSpan.FromHours(1));

        await node.PullAsync(Publish("second"), null, shares);
        Assert.Equal(2, await OthersLeftAsync());

        await node.PullAsync(Publish("third"), null, shares);
        Assert.Equal(1, await OthersLeftAsync());
    }
}
